//! A run as a list of steps that wait for events. Unlike a recording, it still makes sense when a step is removed.

use super::harm::{EVENTS_MAX, Harm, Judge, stuck_shown_until, timeouts};
use crate::{
    Action, Cluster, Event, EventKind, Instant, MessageKind, MessageView, Micros, NodeId, Observed,
    PacketKind, Record, Recording, Role, Settings, Stamped,
};
use raft::edits::Expression;
use raft::{AppendSource, CommitReason};

/// How long a step waits for its event: an election with one split vote.
pub(super) const WAIT_MAX: Micros = Micros::from_millis(650);
/// The commits after the last step: that of a new leader's no-op, and that of a write.
const FINAL_COMMITS: u64 = 2;
/// Long enough for followers to learn of the last commit.
const FINAL_WAIT: Micros = Micros::from_millis(90);
/// The keys of the writes, in turn.
const KEYS: [&str; 3] = ["x", "y", "z"];

#[derive(Clone, Debug)]
pub(super) struct Script {
    pub(super) nodes: u32,
    /// `true` if an append has one entry, so that a leader can fail between any two of them.
    pub(super) sends_singly: bool,
    pub(super) seed: u64,
    pub(super) steps: Vec<Step>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Sleep(Micros),
    Await(Trigger),
    Act(Action),
    /// The client sends this node a new write.
    Write(NodeId),
    /// Disturbs the latest message between two nodes that is no heartbeat.
    Disturb(NodeId, NodeId, Disturbance),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Trigger {
    Campaign,
    Vote,
    Win,
    /// A leader appends a write.
    Propose,
    /// A follower stores or refuses entries.
    Append,
    Commit,
    Confirm,
    /// An edited rule decides differently from the paper's.
    Departure,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Disturbance {
    Drop,
    Duplicate,
    Delay(Micros),
}

impl Trigger {
    fn of(record: &Record) -> Option<Self> {
        let EventKind::Node(event) = &record.what else {
            return matches!(record.what, EventKind::Answered { .. }).then_some(Self::Confirm);
        };
        Some(match event {
            Event::RoleChanged {
                to: Role::Candidate, ..
            } => Self::Campaign,
            Event::RoleChanged { to: Role::Leader, .. } => Self::Win,
            Event::VoteGranted { .. } => Self::Vote,
            Event::Appended {
                source: AppendSource::Proposal,
                ..
            } => Self::Propose,
            Event::Appended {
                source: AppendSource::Leader(_),
                ..
            }
            | Event::AppendRefused { .. } => Self::Append,
            Event::Committed {
                why: CommitReason::Majority { .. },
                ..
            } => Self::Commit,
            Event::RuleDecided(_) => Self::Departure,
            _ => return None,
        })
    }
}

/// A script that is being played.
pub(super) struct Trial {
    /// The steps that have had an effect.
    pub(super) script: Script,
    pub(super) cluster: Cluster,
    pub(super) judge: Judge,
    /// The node of the last event that a step has waited for.
    pub(super) subject: NodeId,
    /// The positions of the steps during which an edited rule has decided differently from the paper's.
    pub(super) departing_steps: Vec<usize>,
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
}

impl Trial {
    /// Plays the steps of a script. The cluster has only what figure 2 has: no pre-vote, check-quorum or sessions.
    pub(super) fn of(edits: &[Expression], script: &Script) -> Option<Self> {
        let mut settings = Settings::plain();
        (settings.nodes, settings.pre_vote, settings.check_quorum) = (script.nodes, false, false);
        settings.client.retry_after = None;
        if script.sends_singly {
            (settings.limits.append_bytes, settings.limits.inflight_messages) = (1, 1);
        }
        let mut trial = Self {
            cluster: Cluster::new(settings, script.seed).ok()?,
            script: Script {
                steps: Vec::new(),
                ..*script
            },
            judge: Judge::default(),
            subject: NodeId(1),
            departing_steps: Vec::new(),
            actions: Vec::new(),
            edits: edits.len(),
            writes: 0,
        };
        for edit in edits {
            let (rule, text) = (edit.rule(), edit.text().to_owned());
            trial.act(Action::EditRule { rule, text })?;
        }
        for step in &script.steps {
            trial.perform(step.clone());
        }
        Some(trial)
    }

    pub(super) const fn is_over(&self) -> bool {
        self.judge.harm.is_some() || self.cluster.events() >= EVENTS_MAX
    }

    /// Performs a step, unless the run is over or the step is impossible.
    pub(super) fn perform(&mut self, step: Step) {
        let (now, departure) = (self.cluster.now(), self.judge.last_departure);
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
            Step::Disturb(from, to, disturbance) => self.disturb(*from, *to, *disturbance),
        };
        if self.judge.last_departure != departure {
            self.departing_steps.push(self.script.steps.len());
        }
        self.script.steps.extend(done.map(|()| step));
    }

    fn act(&mut self, action: Action) -> Option<()> {
        let stamp = self.cluster.stamp();
        self.cluster.act(action.clone()).ok()?;
        self.actions.push(Stamped { stamp, action });
        self.judge.follow(&self.cluster);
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
        self.act(match disturbance {
            Disturbance::Drop => Action::DropMessage { name },
            Disturbance::Duplicate => Action::DuplicateMessage { name },
            Disturbance::Delay(by) => Action::DelayMessage { name, by },
        })
    }

    /// Plays until the time, the trigger or the end of the run.
    fn play(&mut self, until: Instant, trigger: Option<Trigger>) {
        while self.cluster.next_event_at().is_some_and(|at| at <= until) {
            let since = self.cluster.journal().end();
            self.cluster.step();
            self.judge.follow(&self.cluster);
            let mut records = self.cluster.journal().since(since);
            if let Some(record) = records.find(|record| trigger.is_some() && Trigger::of(record) == trigger) {
                self.subject = record.node.unwrap_or(self.subject);
                return;
            }
            if self.is_over() {
                return;
            }
        }
        self.cluster.run_until(until);
    }

    /// Lets the consequences of the steps play out. The run counts as stuck if it commits nothing for
    /// `stuck_timeouts`. With `None`, only violations of safety count.
    pub(super) fn finish(&mut self, stuck_timeouts: Option<u64>) -> Option<Failure> {
        let (commits, mut stuck) = (self.judge.commits, None);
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

    fn failure(&self, harm: Harm) -> Failure {
        Failure {
            script: self.script.clone(),
            harm,
            recording: Recording::of(&self.cluster, self.actions.clone()),
            actions: self.actions.len() - self.edits,
        }
    }
}
