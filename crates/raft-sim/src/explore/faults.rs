//! Fault runs: long random runs with every fault and every feature. After each round of faults, everything is
//! repaired, and the cluster must recover.
//!
//! A fault run has several rounds. In each round, faults and membership changes happen for some seconds, at
//! random or in reaction to events. Then all faults are repaired. Within [`FaultRun::RECOVERY_TIMEOUTS`] election
//! timeouts, the cluster must have a leader and answer a new write and a new read. After that, membership
//! changes continue for a while without faults, because some of them complete only then. At the end of the
//! run, sometimes only a majority is repaired, and the other nodes stay broken. The invariants are checked
//! after every event.
//!
//! The [`FaultProfile`] sets the frequency of each fault, the [`CoverageMarks`] count the situations that
//! occurred, and the [`FaultRunOutcome`] is the result. A fault run changes its cluster only through actions,
//! so its recording replays the same run.
//!
//! ```
//! use raft_sim::{Micros, faults::{FaultProfile, FaultRun}};
//!
//! let mut run = FaultRun::begin(7, FaultRun::LENGTH, FaultProfile::swarm(7), |_| {})?;
//! while !run.advance(1_000) {}
//! assert_eq!(run.failures(), []);
//! assert!(run.marks().count("a leader elected") > 0);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod administration;
mod cluster_settings;
mod coverage;
mod coverage_observer;
mod extreme_profiles;
mod failure;
mod leases;
mod operator;
mod profile;
mod random_faults;
mod random_profiles;
mod repair;
mod rng;
mod scenarios;
mod stability;
mod summary;
mod triggers;
mod workload;

pub use coverage::{CoverageMark, CoverageMarks};
pub use failure::{Failure, FaultRunOutcome};
pub use profile::FaultProfile;
pub use summary::FaultRunSummary;

use super::generate::Rng;
use crate::action::Action;
use crate::cluster::Cluster;
use crate::cluster::view::Observed;
use crate::id::EventId;
use crate::run::recording::{Recording, Stamped};
use crate::settings::{Settings, SettingsError};
use crate::sorted::SortedMap;
use coverage_observer::CoverageObserver;
use raft::random::mix;
use raft::{Instant, Micros, NodeId};
use repair::ExpectedRecovery;
use scenarios::RunningScenario;
use workload::Workload;

/// Long random run with faults.
#[derive(Clone, Debug)]
pub struct FaultRun {
    cluster: Cluster,
    profile: FaultProfile,
    length: Micros,
    rng: Rng,
    actions: Vec<Stamped>,
    marks: CoverageMarks,
    failures: Vec<Failure>,
    /// Recovery time after each repair, in thousandths of the longest election timeout.
    recoveries: Vec<u64>,
    phase: Phase,
    /// The next step of the current phase is due at this time or at this total number of events, whichever
    /// comes first.
    next: (Instant, u64),
    /// Total number of events when the previous step was performed.
    events_at_last_step: u64,
    /// Planned actions, ordered by time and then by sequence number.
    planned_actions: SortedMap<(Instant, u64), Action>,
    /// Number of actions planned so far.
    planned: u64,
    /// Planned crash during the next write, if any. The first value is `true` if only a part of that write
    /// reaches the disk. The second value is the total number of events after which the plan is dropped if no
    /// write has begun.
    planned_write_crash: Option<(bool, u64)>,
    scenario: RunningScenario,
    rollout: Option<operator::Rollout>,
    /// Nodes that stay broken until the end of the run.
    lost: Vec<NodeId>,
    workload: Workload,
    observer: CoverageObserver,
    /// Next journal record to read.
    seen: EventId,
}

#[derive(Clone, Copy, Debug)]
enum Phase {
    /// Faults and administrative changes happen until this time.
    Faults(Instant),
    /// Everything is repaired, and the cluster must recover.
    Recovering(ExpectedRecovery),
    /// Administrative changes continue without faults until this time.
    FaultFree(Instant),
    /// The cluster has recovered. The run waits for answers to all requests, at most until this time.
    Settling(Instant),
    /// The cluster must keep its leader for a while.
    Steady,
    Over,
}

/// Salt for the random seed of a fault run, so that it draws other random numbers than a run of another kind
/// with the same number.
const FAULT_RUN_SALT: u64 = 0x0073_746f_726d;
/// Maximum number of events between two steps. If there are more, the run fails with [`Failure::Flood`].
const EVENTS_MAX: u64 = 100_000;

impl FaultRun {
    /// Time limit for the recovery of a cluster, in multiples of the longest election timeout.
    pub const RECOVERY_TIMEOUTS: u64 = 10;

    /// Returns the time limit for the recovery of this cluster. It is three times as long without pre-vote,
    /// because a node that lacks entries can then depose leaders several times although it cannot win an
    /// election itself (dissertation §9.6). A few of 100,000 runs without pre-vote need twice the usual time.
    pub(crate) fn recovery_time(&self) -> Micros {
        let settings = self.cluster.settings();
        let times = if settings.pre_vote { 1 } else { 3 };
        Micros(settings.election_timeout_max.0 * Self::RECOVERY_TIMEOUTS * times)
    }
    /// Usual length of a run in a search for failures. Such a run has thousands of events.
    pub const LENGTH: Micros = Micros::from_millis(10_000);

    /// Plays the fault run with this number for at least this long, with the default profile.
    ///
    /// # Panics
    /// Never, because the drawn settings are valid.
    #[must_use]
    pub fn run(number: u64, length: Micros) -> Self {
        Self::run_with(number, length, |_| {})
    }

    /// Like [`FaultRun::run`], but with changed settings, for example with a rule off.
    ///
    /// # Panics
    /// If a changed setting is invalid.
    #[must_use]
    pub fn run_with(number: u64, length: Micros, change: impl FnOnce(&mut Settings)) -> Self {
        let begun = Self::begin(number, length, FaultProfile::default(), change);
        let mut run = begun.expect("drawn settings are within their ranges");
        while !run.advance(u64::MAX) {}
        run
    }

    /// Starts a fault run, which continues with [`FaultRun::advance`]. All random choices depend only on its
    /// number, and the profile sets the probabilities. `change` can modify the settings that were drawn.
    ///
    /// # Errors
    /// Returns the parameter of the profile or the changed setting that is out of range.
    pub fn begin(
        number: u64,
        length: Micros,
        profile: FaultProfile,
        change: impl FnOnce(&mut Settings),
    ) -> Result<Self, SettingsError> {
        profile.validate()?;
        let mut rng = Rng::new(mix(number, FAULT_RUN_SALT));
        let mut settings = cluster_settings::draw(&profile, &mut rng);
        change(&mut settings);
        let mut run = Self {
            cluster: Cluster::new(settings, mix(number, 1))?,
            profile,
            length,
            rng,
            actions: Vec::new(),
            marks: CoverageMarks::default(),
            failures: Vec::new(),
            recoveries: Vec::new(),
            phase: Phase::Over,
            next: (Instant::ZERO, 0),
            events_at_last_step: 0,
            planned_actions: SortedMap::new(),
            planned: 0,
            planned_write_crash: None,
            scenario: RunningScenario::default(),
            rollout: None,
            lost: Vec::new(),
            workload: Workload::default(),
            observer: CoverageObserver::default(),
            seen: EventId(0),
        };
        run.start_faults();
        Ok(run)
    }

    /// Like [`FaultRun::begin`], but the cluster runs [figure 2 only](Action::Figure2Only). It has no leases. Pre-vote and
    /// check quorum are drawn as usual.
    ///
    /// # Errors
    /// Returns the parameter of the profile or the changed setting that is out of range.
    pub fn begin_figure_2(
        number: u64,
        length: Micros,
        profile: FaultProfile,
        change: impl FnOnce(&mut Settings),
    ) -> Result<Self, SettingsError> {
        let mut run = Self::begin(number, length, profile, |settings| {
            change(settings);
            settings.reads.lease = false;
        })?;
        let is_chosen = run.act(Action::Figure2Only);
        debug_assert!(is_chosen, "the cluster is new, and has no leases");
        Ok(run)
    }

    /// Continues for at least this many events. Returns `true` if the run is over. The number of events per
    /// call does not affect the run.
    pub fn advance(&mut self, events_max: u64) -> bool {
        let end = self.cluster.events().saturating_add(events_max.max(1));
        while !self.is_over() && self.cluster.events() < end {
            self.step();
        }
        self.is_over()
    }

    /// Returns `true` if the run is over, because it has reached its length or something has failed.
    #[must_use]
    pub fn is_over(&self) -> bool {
        matches!(self.phase, Phase::Over) || !self.failures.is_empty()
    }

    /// Handles one event, or performs a planned action or the next step.
    fn step(&mut self) {
        let planned = self
            .planned_actions
            .first_key_value()
            .map_or(Instant(u64::MAX), |((at, _), _)| *at);
        let until = planned.min(self.next.0);
        let events = self.cluster.events();
        if events < self.next.1 && self.cluster.next_event_at().is_some_and(|at| at <= until) {
            self.cluster.step();
            self.observe();
            self.crash_if_writing();
            if self.scenario.is_running() {
                self.advance_scenario();
            }
            if events - self.events_at_last_step > EVENTS_MAX {
                let at = self.cluster.now();
                self.failures.push(Failure::Flood { at });
            }
            return;
        }
        if events < self.next.1 && planned <= self.next.0 {
            self.cluster.run_until(planned);
            if let Some((_, action)) = self.planned_actions.pop_first() {
                self.act(action);
            }
        } else {
            if events < self.next.1 {
                self.cluster.run_until(self.next.0);
            }
            self.events_at_last_step = events;
            self.run_phase_step();
        }
        self.observe();
    }

    /// Performs the next step of the current phase.
    fn run_phase_step(&mut self) {
        match self.phase {
            Phase::Faults(_) if self.scenario.is_running() => self.advance_scenario(),
            Phase::Faults(until) => {
                if self.cluster.now() < until {
                    self.schedule_step_or_earlier(5, 300);
                    self.send_requests();
                    self.random_admin_change();
                    self.inject_random_fault();
                } else if self.cluster.now().0 < self.length.0 {
                    self.repair();
                } else {
                    self.final_repair();
                }
            }
            Phase::Recovering(expected) => self.check_recovery(expected),
            Phase::FaultFree(until) => {
                if self.cluster.now() < until {
                    self.send_requests();
                    self.random_admin_change();
                    self.schedule_step_or_earlier(20, 300);
                } else {
                    self.check_machines();
                    self.start_faults();
                }
            }
            Phase::Settling(until) => self.check_settled(until),
            Phase::Steady => self.finish(),
            Phase::Over => {}
        }
    }

    fn start_faults(&mut self) {
        self.workload.idle = self.chance(self.profile.idle);
        if self.workload.idle {
            self.mark(CoverageMark::IdleStretch);
        }
        let until = self.until(2_000, 6_000);
        let end = Instant(self.length.0.max(self.cluster.now().0.saturating_add(500_000)));
        self.phase = Phase::Faults(until.min(end));
        self.schedule_step_or_earlier(5, 300);
    }

    /// Ends the recovery phase. The run continues with administrative changes but no faults, or with the
    /// stability check if this was the last repair.
    fn end_recovery(&mut self, last: bool) {
        if last {
            self.settle();
            return;
        }
        self.leave_joint();
        self.workload.idle = false;
        self.phase = Phase::FaultFree(self.until(500, 2_000));
        self.schedule_step_or_earlier(20, 300);
    }

    fn until(&mut self, min: u64, max: u64) -> Instant {
        let millis = min + self.rng.up_to(max - min);
        self.cluster.now().plus(Micros::from_millis(millis))
    }

    /// Schedules the next step after a random time from `min` to `max` milliseconds.
    fn schedule_step(&mut self, min: u64, max: u64) {
        self.next = (self.until(min, max), u64::MAX);
    }

    /// Like `schedule_step`, but sometimes the next step comes earlier, after a random number of events. It can
    /// then happen between two events with the same time.
    fn schedule_step_or_earlier(&mut self, min: u64, max: u64) {
        self.schedule_step(min, max);
        if self.rng.one_in(4) {
            self.next.1 = self.cluster.events() + self.rng.up_to(60);
        }
    }

    /// Plans an action that is performed after this delay. It is skipped if it is not possible at that time.
    fn after(&mut self, by: Micros, action: Action) {
        self.planned += 1;
        self.planned_actions
            .insert((self.cluster.now().plus(by), self.planned), action);
    }

    /// Performs an action. Returns `false` if it is not possible.
    fn act(&mut self, action: Action) -> bool {
        let stamp = self.cluster.stamp();
        let done = self.cluster.act(action.clone()).is_ok();
        if done {
            self.actions.push(Stamped { stamp, action });
        }
        done
    }

    /// Like `act`, but also counts the mark if the action was possible.
    fn act_and_mark(&mut self, action: Action, mark: CoverageMark) {
        if self.act(action) {
            self.mark(mark);
        }
    }

    fn mark(&mut self, mark: CoverageMark) {
        self.marks.mark(mark);
    }

    /// Returns the profile, which sets the frequency of each fault in this run.
    #[must_use]
    pub const fn profile(&self) -> &FaultProfile {
        &self.profile
    }

    /// Failures of this run. The run ends with the first one.
    #[must_use]
    pub fn failures(&self) -> &[Failure] {
        &self.failures
    }

    /// Returns the coverage marks that the run has reached.
    #[must_use]
    pub const fn marks(&self) -> &CoverageMarks {
        &self.marks
    }

    /// Number of events so far.
    #[must_use]
    pub const fn events(&self) -> u64 {
        self.cluster.events()
    }

    /// Recovery times, in thousandths of the longest election timeout. Each one is measured from a repair
    /// until the cluster has a leader and has answered a write and a read.
    #[must_use]
    pub fn recoveries(&self) -> &[u64] {
        &self.recoveries
    }

    /// Returns the cluster in its current state.
    #[must_use]
    pub const fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// Returns the recording of the run so far. The recording of a long run may have too many actions to be
    /// opened.
    #[must_use]
    pub fn recording(&self) -> Recording {
        Recording::of(&self.cluster, self.actions.clone())
    }
}
