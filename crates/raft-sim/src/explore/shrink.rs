//! Shrinking of a run that meets a goal. Shrinking removes actions and events, simplifies the settings and
//! rounds the times of the actions. The smaller run still meets the goal.
//!
//! The method is delta debugging: `plan` proposes one change of the recording at a time, and [`Replay`] runs
//! the changed recording. If the resulting run still meets the goal in the same way, it replaces the best run
//! so far. The caller can stop after any call of [`Shrink::step`], because the best run is always an exact
//! recording that ends at the event that meets the goal. `simplifications` defines simpler actions and
//! settings.
//!
//! If the given run violates an invariant only because a rule is switched off, this must also be true of the
//! smaller run: replayed with all rules on, it must violate no invariant.

mod plan;
mod simplifications;
mod unrepaired_faults;

use super::goal::Goal;
use crate::action::Action;
use crate::cluster::Cluster;
use crate::id::EventId;
use crate::invariants::Violation;
use crate::run::recording::{Recording, ReplayError, Stamp, Stamped};
use crate::run::replay::Replay;
use crate::settings::Settings;
use crate::sorted::SortedSet;
use plan::{Candidate, Plan};
use raft::Instant;
use std::mem::{Discriminant, discriminant};
use unrepaired_faults::{Fault, faults};

/// A run that is being shrunk.
#[derive(Clone, Debug)]
pub struct Shrink {
    goal: Goal,
    /// Kind of violation that the smaller run must show; `None` if any kind is accepted.
    kind: Option<Discriminant<Violation>>,
    /// `true` if the smaller run must violate no invariant when it is replayed with all rules on.
    must_pass_with_all_rules: bool,
    /// Faults that the smaller run may have when its cluster is expected to recover. `None` unless the given
    /// run violates Liveness.
    allowed: Option<SortedSet<Fault>>,
    input: Recording,
    before: Sizes,
    best: Option<BestRun>,
    plan: Plan,
    trial: Option<Trial>,
    events: u64,
    events_max: u64,
    tried: u64,
}

/// Smallest run so far.
#[derive(Clone, Debug)]
pub(crate) struct BestRun {
    settings: Settings,
    seed: u64,
    actions: Vec<Stamped>,
    recording: Recording,
    event: EventId,
    events: u64,
    /// Violation at `event`, if there is one, and `true` if it is the first violation of the run.
    violation: Option<(Violation, bool)>,
    /// Unrepaired faults at each time when the cluster was expected to recover.
    recoveries: FaultsAtRecovery,
    /// Checkpoints of the run, each with the number of actions before it.
    checkpoints: Vec<(usize, Cluster)>,
}

/// Smaller run that is being tried.
#[derive(Clone, Debug)]
struct Trial {
    replay: Replay,
    events_max: u64,
    /// Checkpoints of this run: those copied from the best run, which has the same beginning, and new ones.
    checkpoints: Vec<(usize, Cluster)>,
    spacing: u64,
    /// Unrepaired faults at each time when the cluster was expected to recover.
    recoveries: FaultsAtRecovery,
    /// The run, once it has met the goal. It is kept here while `replay` repeats it with all rules on.
    met: Option<Box<BestRun>>,
}

/// Times at which the cluster was expected to recover, each with the unrepaired faults.
type FaultsAtRecovery = Vec<(Instant, SortedSet<Fault>)>;

/// Size of a run, to compare the given run with the smallest one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, serde::Serialize)]
pub struct Sizes {
    /// Number of actions.
    pub actions: u64,
    /// Number of events.
    pub events: u64,
    /// Size of the recording in its binary encoding, in bytes.
    pub bytes: u64,
}

/// Result of one call of [`Shrink::step`] or [`Shrink::run`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShrinkProgress {
    /// There are more changes to try.
    Shrinking,
    /// No change makes the run smaller, or the budget is used up.
    Done,
    /// The given run does not meet the goal.
    NotMet,
}

impl Shrink {
    /// Default budget: the maximum number of events to simulate in all changed runs together.
    pub const EVENTS_MAX: u64 = 30_000_000;

    /// Prepares to shrink a run that meets the goal.
    ///
    /// # Errors
    /// Fails if the recording is invalid. The first calls of [`Shrink::step`] check that the run meets the
    /// goal.
    pub fn new(recording: Recording, goal: Goal) -> Result<Self, ReplayError> {
        recording.validate()?;
        let replay = Replay::of(&recording, |_| {})?;
        Ok(Self {
            goal,
            kind: None,
            must_pass_with_all_rules: false,
            allowed: None,
            before: Sizes::default(),
            best: None,
            plan: Plan::new(),
            trial: Some(Trial {
                replay,
                events_max: Recording::EVENTS_MAX,
                checkpoints: Vec::new(),
                spacing: EVENTS_PER_CHECKPOINT_MIN,
                recoveries: Vec::new(),
                met: None,
            }),
            events: 0,
            events_max: Self::EVENTS_MAX,
            tried: 0,
            input: recording,
        })
    }

    /// Sets the budget: the maximum number of events to simulate in all changed runs together.
    #[must_use]
    pub const fn within(mut self, events_max: u64) -> Self {
        self.events_max = events_max;
        self
    }

    /// Returns the smallest run so far, up to the event that meets the goal. At first, this is the given run.
    #[must_use]
    pub fn recording(&self) -> &Recording {
        self.best.as_ref().map_or(&self.input, |best| &best.recording)
    }

    /// Returns the event that meets the goal in the smallest run. `None` until the given run has been
    /// checked.
    #[must_use]
    pub fn event(&self) -> Option<EventId> {
        self.best.as_ref().map(|best| best.event)
    }

    /// Returns the goal. If the given goal was "any invariant", returns the invariant that the given run
    /// violates.
    #[must_use]
    pub const fn goal(&self) -> Goal {
        self.goal
    }

    /// Size of the given run, up to the event that meets the goal. All values are 0 until the given run has
    /// been checked.
    #[must_use]
    pub const fn before(&self) -> Sizes {
        self.before
    }

    /// Size of the smallest run so far.
    #[must_use]
    pub fn after(&self) -> Sizes {
        self.best.as_ref().map_or(self.before, BestRun::sizes)
    }

    /// Number of events simulated so far, in all runs together.
    #[must_use]
    pub const fn events(&self) -> u64 {
        self.events
    }

    /// Number of changes tried.
    #[must_use]
    pub const fn tried(&self) -> u64 {
        self.tried
    }

    /// Continues until no change makes the run smaller, or the budget is used up.
    pub fn run(&mut self) -> ShrinkProgress {
        loop {
            match self.step(u64::MAX) {
                ShrinkProgress::Shrinking => {}
                done @ (ShrinkProgress::Done | ShrinkProgress::NotMet) => return done,
            }
        }
    }

    /// Tries changes until about `events_max` more events have been simulated.
    pub fn step(&mut self, events_max: u64) -> ShrinkProgress {
        let until = self.events.saturating_add(events_max.max(1));
        loop {
            if self.events >= until {
                return ShrinkProgress::Shrinking;
            }
            let Some(mut trial) = self.trial.take() else {
                if self.events >= self.events_max || !self.propose() {
                    return ShrinkProgress::Done;
                }
                continue;
            };
            match self.play(&mut trial, until) {
                Some(result) => {
                    if !self.apply_trial_result(result) {
                        return ShrinkProgress::NotMet;
                    }
                }
                None => self.trial = Some(trial),
            }
        }
    }

    /// Starts to try the next change. Returns `false` if there is none.
    fn propose(&mut self) -> bool {
        let Some(best) = &self.best else { return false };
        while let Some(candidate) = self.plan.propose(best) {
            let events_max = candidate.events_max.min(self.before.events);
            if let Some(trial) = Trial::of(candidate, best, events_max) {
                self.tried += 1;
                self.trial = Some(trial);
                return true;
            }
            self.plan.record_result(false, best);
        }
        false
    }

    /// Continues a trial until it is over or [`Shrink::events`] reaches `until`. Returns `None` if the trial
    /// is not over, and `Some(None)` if the changed run does not meet the goal.
    fn play(&mut self, trial: &mut Trial, until: u64) -> Option<Option<Box<BestRun>>> {
        loop {
            if self.events >= until {
                return None;
            }
            trial.take_checkpoint(self.goal.is_invariant());
            let (before, since) = (
                trial.replay.cluster().events(),
                trial.replay.cluster().journal().end(),
            );
            let done = trial.replay.done().len();
            let more = trial.replay.step() && trial.replay.cluster().events() <= trial.events_max;
            self.events += trial.replay.cluster().events() - before;
            if trial.met.is_some() {
                // This replay has all rules on. A violation would show that the missing rule is not the only
                // cause.
                if trial.replay.cluster().violations().next().is_some() {
                    return Some(None);
                }
                if !more {
                    return Some(trial.met.take());
                }
                continue;
            }
            trial.record_unrepaired_faults(done);
            if let Some(event) = self.met(trial.replay.cluster(), since) {
                let best = trial.take_as_best(event);
                if !self.has_only_allowed_faults(&best) {
                    return Some(None);
                }
                if !self.must_pass_with_all_rules {
                    return Some(Some(Box::new(best)));
                }
                let Ok(replay) = Replay::of(&best.recording, enable_all_rules) else {
                    return Some(None);
                };
                trial.replay = replay;
                trial.events_max = u64::MAX;
                trial.met = Some(Box::new(best));
            } else if !more || self.has_other_violation(trial.replay.cluster()) {
                return Some(None);
            }
        }
    }

    /// Returns the event that meets the goal with the required kind of violation.
    fn met(&self, cluster: &Cluster, since: EventId) -> Option<EventId> {
        let event = self.goal.met(cluster, since)?;
        let violation = violation_at(cluster, event).map(|(violation, _)| violation);
        // Without a connected majority, no cluster can recover. Such a run would violate Liveness for a
        // trivial reason, not for the reason in the given run.
        if matches!(violation, Some(Violation::NotAlive { .. })) && cluster.is_excused_from_recovery() {
            return None;
        }
        let kind = violation.map(|violation| discriminant(&violation));
        (self.kind.is_none() || kind == self.kind).then_some(event)
    }

    /// Returns `true` if the run has violated another invariant first, or the same one in another way.
    fn has_other_violation(&self, cluster: &Cluster) -> bool {
        self.kind.is_some() && cluster.violations().next().is_some()
    }

    /// Returns `true` if all faults that were repaired in the given run are also repaired in the smaller run.
    /// A remaining fault could be the reason why the cluster does not recover.
    fn has_only_allowed_faults(&self, best: &BestRun) -> bool {
        match (&self.allowed, best.faults()) {
            (Some(allowed), Some(faults)) => faults.iter().all(|fault| allowed.contains(fault)),
            _ => true,
        }
    }

    /// Keeps the result of a trial if it is an improvement. The first trial is the given run itself: returns
    /// `false` if that run does not meet the goal.
    fn apply_trial_result(&mut self, result: Option<Box<BestRun>>) -> bool {
        let Some(best) = &self.best else {
            return self.begin(result);
        };
        let better = result.filter(|new| self.plan.accepts(best, new));
        let accepted = better.is_some();
        if let Some(new) = better {
            self.best = Some(*new);
        }
        if let Some(best) = &self.best {
            self.plan.record_result(accepted, best);
        }
        true
    }

    /// Handles the result of the first trial, which is the given run itself. Returns `false` if this run does
    /// not meet the goal.
    fn begin(&mut self, result: Option<Box<BestRun>>) -> bool {
        let Some(given) = result else { return false };
        self.before = given.sizes();
        if let Some((violation, first)) = given.violation {
            self.goal = Goal::Invariant(violation.invariant());
            // If other violations come before this one in the given run, `kind` is `None`: the smaller run
            // may violate the invariant in any way, and may also have earlier violations.
            self.kind = first.then(|| discriminant(&violation));
            self.allowed = given.faults().cloned();
            self.must_pass_with_all_rules =
                rules_are_off(&given.settings) && passes_with_all_rules(&given.recording);
        }
        self.best = Some(*given);
        true
    }
}

/// Minimum number of events between two checkpoints. Replaying fewer events is cheaper than a checkpoint.
const EVENTS_PER_CHECKPOINT_MIN: u64 = 100;
/// Approximate number of checkpoints per run.
const CHECKPOINTS_PER_RUN: u64 = 40;
/// Number of journal records in a checkpoint if the goal is not a violated invariant but a situation, which
/// is recognized from the latest records.
const RECORDS_PER_CHECKPOINT: u64 = 8_000;

impl Trial {
    fn of(candidate: Candidate, best: &BestRun, events_max: u64) -> Option<Self> {
        let spacing = (best.events / CHECKPOINTS_PER_RUN).max(EVENTS_PER_CHECKPOINT_MIN);
        let until = Stamp {
            at: Instant(u64::MAX),
            after: 0,
        };
        let shared = |checkpoint: &&(usize, Cluster)| {
            let (done, cluster) = checkpoint;
            let next = candidate.actions.get(*done);
            candidate.shared.is_some_and(|shared| *done <= shared)
                && next.is_none_or(|next| next.stamp >= cluster.stamp())
        };
        if let Some((done, cluster)) = best.checkpoints.iter().rev().find(shared) {
            let checkpoints = best.checkpoints.iter().filter(shared).cloned().collect();
            let done = best.actions.get(..*done)?.to_vec();
            let before = best.recoveries.iter().filter(|(at, _)| *at <= cluster.stamp().at);
            let recoveries = before.cloned().collect();
            let replay = Replay::from(cluster.clone(), done, candidate.actions, until);
            return Some(Self {
                replay,
                events_max,
                checkpoints,
                spacing,
                recoveries,
                met: None,
            });
        }
        Some(Self {
            replay: Replay::new(candidate.settings, candidate.seed, candidate.actions, until).ok()?,
            events_max,
            checkpoints: Vec::new(),
            spacing,
            recoveries: Vec::new(),
            met: None,
        })
    }

    /// Stores a checkpoint before the next action if there were enough events since the last checkpoint.
    /// Later trials can start from it.
    fn take_checkpoint(&mut self, invariant: bool) {
        if self.met.is_some() || !self.replay.acts_next() {
            return;
        }
        let (events, done) = (self.replay.cluster().events(), self.replay.done().len());
        let last = self.checkpoints.last().map_or(0, |(_, cluster)| cluster.events());
        if events >= last + self.spacing {
            let records = if invariant { 1 } else { RECORDS_PER_CHECKPOINT };
            self.checkpoints
                .push((done, self.replay.cluster().checkpoint(records)));
        }
    }

    /// Records the unrepaired faults if the last action was `AwaitLife`, after which the cluster must
    /// recover.
    fn record_unrepaired_faults(&mut self, done: usize) {
        if self.replay.done().len() > done
            && let Some(last) = self.replay.done().last()
            && let Action::AwaitLife { .. } = last.action
        {
            self.recoveries
                .push((last.stamp.at, faults(self.replay.cluster())));
        }
    }

    fn take_as_best(&mut self, event: EventId) -> BestRun {
        let recording = self.replay.recording();
        let violation = violation_at(self.replay.cluster(), event);
        BestRun {
            recoveries: std::mem::take(&mut self.recoveries),
            settings: recording.settings.clone(),
            seed: recording.seed,
            actions: recording.actions.clone(),
            event,
            events: self.replay.cluster().events(),
            violation,
            checkpoints: std::mem::take(&mut self.checkpoints),
            recording,
        }
    }
}

impl BestRun {
    /// Returns the faults that were unrepaired when the cluster was expected to recover, if it did not
    /// recover.
    fn faults(&self) -> Option<&SortedSet<Fault>> {
        let Some((Violation::NotAlive { since, .. }, _)) = self.violation else {
            return None;
        };
        let recovery = self.recoveries.iter().find(|(at, _)| *at == since);
        recovery.map(|(_, faults)| faults)
    }

    fn sizes(&self) -> Sizes {
        Sizes {
            actions: self.actions.len() as u64,
            events: self.events,
            bytes: self.recording.to_bytes().len() as u64,
        }
    }
}

/// Returns the violation at an event, and `true` if it is the first one of the run. Returns `None` if the
/// event violates no invariant.
fn violation_at(cluster: &Cluster, event: EventId) -> Option<(Violation, bool)> {
    let mut violations = (0_u64..).zip(cluster.violations());
    violations
        .find(|(_, (broken, _))| *broken == event)
        .map(|(before, (_, violation))| (*violation, before == 0))
}

fn rules_are_off(settings: &Settings) -> bool {
    settings.rules != raft::Rules::ALL || settings.host_rules != crate::HostRules::ALL
}

pub(crate) fn enable_all_rules(settings: &mut Settings) {
    settings.rules = raft::Rules::ALL;
    settings.host_rules = crate::HostRules::ALL;
}

/// Returns `true` if the run violates no invariant when all rules are on.
fn passes_with_all_rules(recording: &Recording) -> bool {
    Replay::of(recording, enable_all_rules).is_ok_and(|mut replay| {
        replay.finish(u64::MAX);
        replay.cluster().violations().next().is_none()
    })
}
