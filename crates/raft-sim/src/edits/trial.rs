//! Plays a script in a cluster.

use super::harm::{EVENTS_MAX, Harm, Judge, stuck_shown_until, timeouts};
use super::script::{Departed, Disturbance, Moment, Script, Step, Trigger};
use super::situation::situation;
use super::variant::Variant;
use crate::{
    Action, Cluster, Instant, MessageKind, MessageView, Micros, NodeId, Observed, PacketKind, Recording,
    Role, Stamped,
};

/// How long a step waits for its event: an election with one split vote.
pub(super) const WAIT_MAX: Micros = Micros::from_millis(650);
/// The commits after the last step: that of a new leader's no-op, and that of a write.
const FINAL_COMMITS: u64 = 2;
/// Long enough for followers to learn of the last commit.
const FINAL_WAIT: Micros = Micros::from_millis(90);
/// The keys of the writes, in turn.
const KEYS: [&str; 3] = ["x", "y", "z"];
/// After two heartbeats without any other event, it is worth checking whether anything can still happen.
const QUIET: Micros = Micros::from_millis(100);
/// A term makes a beginning as much longer as this many events.
const EVENTS_PER_TERM: u64 = 50;
/// Some rules depart at every heartbeat. Only the first departures of a step are moments.
const DEPARTURES_PER_STEP_MAX: usize = 3;

/// A script that is being played.
#[derive(Clone)]
pub(super) struct Trial {
    /// The steps that have had an effect.
    pub(super) script: Script,
    pub(super) cluster: Cluster,
    pub(super) judge: Judge,
    /// The node of the last event that a step has waited for.
    pub(super) subject: NodeId,
    pub(super) moments: Vec<Moment>,
    /// The number of departures during the current step.
    departures: usize,
    delayed_until: Instant,
    wins: Vec<(usize, NodeId)>,
    actions: Vec<Stamped>,
    edits: usize,
    writes: usize,
}

/// A script that does harm.
#[derive(Clone, Debug)]
pub(super) struct Failure {
    pub(super) script: Script,
    pub(super) harm: Harm,
    pub(super) recording: Recording,
    pub(super) actions: usize,
    /// The number of actions before shrinking.
    pub(super) actions_before: usize,
    /// The winner of each election, after the position of the step during which it won.
    pub(super) wins: Vec<(usize, NodeId)>,
    pub(super) terms: u64,
    /// A client that keeps writing counts as one more.
    pub(super) writes: u64,
}

impl Trial {
    /// Plays the steps of a script.
    pub(super) fn of(variant: &Variant, script: &Script) -> Option<Self> {
        let (settings, edits) = (
            variant.settings(script.nodes, script.sends_singly),
            variant.edits(),
        );
        let mut trial = Self {
            cluster: Cluster::new(settings, script.seed).ok()?,
            script: Script {
                steps: Vec::new(),
                ..*script
            },
            judge: Judge::default(),
            subject: NodeId(1),
            moments: Vec::new(),
            departures: 0,
            delayed_until: Instant::ZERO,
            wins: Vec::new(),
            actions: Vec::new(),
            edits: edits.len(),
            writes: 0,
        };
        // The judge needs no invariants, and a find is replayed with them.
        trial.cluster.skip_checks();
        for edit in edits {
            let (rule, text) = (edit.rule(), edit.text().to_owned());
            trial.act(Action::EditRule { rule, text })?;
        }
        trial.perform_all(&script.steps);
        Some(trial)
    }

    pub(super) fn perform_all(&mut self, steps: &[Step]) {
        steps.iter().for_each(|step| self.perform(step.clone()));
    }

    pub(super) const fn is_over(&self) -> bool {
        self.judge.harm.is_some() || self.cluster.events() >= EVENTS_MAX
    }

    /// Performs a step, unless the run is over or the step is impossible.
    pub(super) fn perform(&mut self, step: Step) {
        let now = self.cluster.now();
        self.departures = 0;
        let done = match &step {
            _ if self.is_over() => None,
            Step::Sleep(span) => {
                self.play(now.plus(*span), None);
                Some(())
            }
            Step::Await(trigger) => {
                self.play(now.plus(WAIT_MAX), Some(*trigger));
                Some(())
            }
            Step::Act(action) => self.act(action.clone()),
            Step::Write(node) => self.write(*node),
            Step::WriteToLeader => self.cluster.leader().and_then(|node| self.write(node)),
            Step::Campaign(node) => self.campaign(*node),
            Step::Disturb(from, to, disturbance) => self.disturb(*from, *to, *disturbance),
        };
        let has_waited = done.is_some() && matches!(step, Step::Sleep(_) | Step::Await(_));
        self.script.steps.extend(done.map(|()| step));
        if has_waited {
            let departed = self
                .judge
                .last_departure
                .map_or(Departed::Never, |_| Departed::Earlier);
            self.note_moment(self.subject, departed, 0);
        }
    }

    fn note_moment(&mut self, subject: NodeId, departed: Departed, departures: usize) {
        if !self.is_over() {
            self.moments.push(Moment {
                steps: self.script.steps.len(),
                departures,
                distance: self.cluster.events() + EVENTS_PER_TERM * self.highest_term(),
                has_late_message: self.cluster.now() < self.delayed_until,
                departed,
                situation: situation(&self.cluster, subject),
            });
        }
    }

    fn act(&mut self, action: Action) -> Option<()> {
        let stamp = self.cluster.stamp();
        self.cluster.act(action.clone()).ok()?;
        self.actions.push(Stamped { stamp, action });
        self.judge.follow(&self.cluster);
        Some(())
    }

    fn campaign(&mut self, node: NodeId) -> Option<()> {
        if self.cluster.role(node)? == Role::Leader {
            self.play(self.cluster.now().plus(WAIT_MAX), Some(Trigger::StepDown));
        }
        // A node that has missed a term would campaign for one in which the others have voted.
        let latest = self.highest_term();
        for _ in 0..2 {
            if !self.is_over()
                && self
                    .cluster
                    .core(node)
                    .is_some_and(|core| core.term().0 <= latest)
            {
                self.act(Action::TimeOut { node });
            }
        }
        Some(())
    }

    fn write(&mut self, node: NodeId) -> Option<()> {
        let command = format!("set {} {}", KEYS[self.writes % KEYS.len()], self.writes + 1);
        self.writes += 1;
        self.act(Action::Submit { node, command })
    }

    pub(super) fn messages(&self) -> impl Iterator<Item = MessageView> {
        self.cluster.messages().filter(|message| {
            matches!(message.kind, PacketKind::Raft(kind) if !matches!(kind, MessageKind::Heartbeat | MessageKind::HeartbeatReply))
        })
    }

    fn disturb(&mut self, from: NodeId, to: NodeId, disturbance: Disturbance) -> Option<()> {
        let names = self.messages().map(|message| message.name);
        let name = names
            .filter(|name| (name.from, name.to) == (from.into(), to.into()))
            .last()?;
        if let Disturbance::Delay(by) = disturbance {
            self.delayed_until = self.cluster.now().plus(by);
        }
        self.act(match disturbance {
            Disturbance::Drop => Action::DropMessage { name },
            Disturbance::Duplicate => Action::DuplicateMessage { name },
            Disturbance::Delay(by) => Action::DelayMessage { name, by },
        })
    }

    /// Plays until the time, the trigger or the end of the run. It does not wait for a trigger in an idle cluster.
    fn play(&mut self, until: Instant, trigger: Option<Trigger>) {
        let mut quiet_since = self.cluster.now();
        while self.cluster.next_event_at().is_some_and(|at| at <= until) {
            let since = self.cluster.journal().end();
            self.cluster.step();
            self.judge.follow(&self.cluster);
            let (mut awaited, mut departing) = (None, None);
            for record in self.cluster.journal().since(since) {
                let Some(seen) = Trigger::of(record) else { continue };
                let node = record.node.unwrap_or(self.subject);
                awaited = awaited.or((Some(seen) == trigger).then_some(node));
                departing = departing.or((seen == Trigger::Departure).then_some(node));
                quiet_since = record.at;
                self.wins
                    .extend((seen == Trigger::Win).then_some((self.script.steps.len(), node)));
            }
            if let Some(node) = departing.filter(|_| self.departures < DEPARTURES_PER_STEP_MAX) {
                self.departures += 1;
                self.note_moment(node, Departed::Now, self.departures);
            }
            if awaited.is_some() || self.is_over() {
                self.subject = awaited.unwrap_or(self.subject);
                return;
            }
            if trigger.is_some() && self.cluster.now() >= quiet_since.plus(QUIET) {
                if self.is_idle() {
                    return;
                }
                quiet_since = self.cluster.now();
            }
        }
        self.cluster.run_until(until);
    }

    /// Returns `true` if there are only heartbeats, and they reach every running node.
    fn is_idle(&self) -> bool {
        let cluster = &self.cluster;
        let hears = |node: NodeId, leader: NodeId| {
            cluster.role(leader) == Some(Role::Leader)
                && !cluster
                    .links()
                    .any(|link| link.cut && (link.from, link.to) == (leader, node))
        };
        let mut cores = cluster.ids().filter_map(|node| cluster.core(node));
        !cluster.is_writing()
            && cores.all(|core| core.leader().is_some_and(|leader| hears(core.id(), leader)))
            && self.messages().next().is_none()
    }

    /// Lets the consequences of the steps play out. The run counts as stuck if it commits nothing for
    /// `stuck_timeouts`. With `None`, only violations of safety count.
    pub(super) fn finish(&mut self, stuck_timeouts: Option<u64>) -> Option<Failure> {
        let (commits, mut stuck) = (self.judge.commits, None);
        // No step leads to what follows, so it has no moments.
        self.departures = DEPARTURES_PER_STEP_MAX;
        while !self.is_over() && self.judge.commits < commits + FINAL_COMMITS {
            let (since, before) = (self.judge.progress_at, self.judge.commits);
            self.play(stuck_shown_until(&self.cluster, since), Some(Trigger::Commit));
            if self.judge.commits > before || self.is_over() {
                continue;
            }
            let can_commit = self.cluster.is_writing() && self.cluster.has_connected_majority();
            let Some(count) = stuck_timeouts.filter(|_| can_commit) else {
                break;
            };
            let shown = self.failure(Harm::Stuck { since });
            self.play(since.plus(timeouts(&self.cluster, count)), Some(Trigger::Commit));
            if self.judge.commits == before {
                stuck = Some(shown)
                    .filter(|shown| shown.recording.end.at == stuck_shown_until(&self.cluster, since));
                break;
            }
        }
        if !self.is_over() {
            self.play(self.cluster.now().plus(FINAL_WAIT), None);
        }
        self.judge.harm.clone().map(|harm| self.failure(harm)).or(stuck)
    }

    fn highest_term(&self) -> u64 {
        let cores = self.cluster.ids().filter_map(|node| self.cluster.core(node));
        cores.map(|core| core.term().0).max().unwrap_or_default()
    }

    fn failure(&self, harm: Harm) -> Failure {
        Failure {
            script: self.script.clone(),
            harm,
            recording: Recording::of(&self.cluster, self.actions.clone()),
            actions_before: self.actions.len() - self.edits,
            actions: self.actions.len() - self.edits,
            wins: self.wins.clone(),
            terms: self.highest_term(),
            writes: self.cluster.submissions().count() as u64 + u64::from(self.cluster.is_writing()),
        }
    }
}
