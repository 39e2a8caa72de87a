//! The script of the opening: its run, the client's writes, and the invitations that follow them.

use crate::lab::Lab;
use crate::lab::clock::Speed;
use raft_sim::{Action, Cluster, Instant, Micros, NodeId, Observed, Role, Running, Settings};

/// With this seed there is one candidate, and its votes and acknowledgements arrive one by one. If
/// the visitor stops the leader when invited, the next election has no split vote.
pub const SEED: u64 = 0x1_73b0;
/// The command that the visitor is invited to send. It is not idempotent, so a duplicate would show.
pub const EXAMPLE: &str = "add x 1";

// At the default speed, 20 ms of simulated time take one second.
const FIRST_WRITE: Instant = Instant(360_000);
/// Time between two writes while the visitor only watches.
const BETWEEN_WRITES: Micros = Micros::from_millis(500);
/// How long a write is announced before the client sends it.
const ANNOUNCED: Micros = Micros::from_millis(60);
/// Time between the commit of the first write and the first invitation.
const AFTER_COMMIT: Micros = Micros::from_millis(60);
/// Time until the next invitation if the visitor has accepted the last one.
const AFTER_ACCEPTED: Micros = Micros::from_millis(120);
/// Time until the next invitation if the visitor ignores the last one.
const AFTER_IGNORED: Micros = Micros::from_millis(240);
/// Time passes this many times as fast while a first-time visitor waits for an election to begin.
const HURRY: usize = 4;
/// Index of the first write. The leader's no-op and the client's session come before it.
const FIRST_WRITE_INDEX: u64 = 3;

pub fn settings() -> Settings {
    let mut settings = Settings {
        pre_vote: false,
        ..Settings::default()
    };
    settings.link.jitter = Micros::from_millis(10);
    // The default of one second would keep the visitor waiting for 50 s after stopping the leader.
    settings.client.retry_after = Some(Micros::from_millis(400));
    settings
}

/// Returns a lab with the run of the opening.
pub fn lab(speed: Speed) -> Lab {
    Lab::new(settings(), SEED, speed).expect("the settings of the opening are valid")
}

/// What the caption explains. Writes are counted from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    Waiting,
    Voting { candidate: NodeId },
    Elected { leader: NodeId },
    Announced { write: u64 },
    Session { leader: NodeId },
    Copying { leader: NodeId, write: u64 },
    Committed { write: u64 },
    AllStopped,
}

/// Returns the key and the value of a write. Only the first one sets `x`.
pub const fn assignment(write: u64) -> (char, u64) {
    if write == 0 { ('x', 5) } else { ('y', write) }
}

const fn due(write: u64) -> Instant {
    Instant(FIRST_WRITE.0 + write * BETWEEN_WRITES.0)
}

/// The invitations, in the order in which they appear.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Invitation {
    StopLeader,
    CutLink,
    SendCommand,
}

impl Invitation {
    pub const ALL: [Self; 3] = [Self::StopLeader, Self::CutLink, Self::SendCommand];

    /// Returns what the invitation's button does now. After a fault, it repairs the fault.
    pub fn action(self, lab: &Lab) -> Option<Action> {
        let cluster = lab.cluster();
        let is = |state, node: &NodeId| cluster.running(*node) == Some(state);
        match self {
            Self::StopLeader => match cluster.node_ids().find(|node| is(Running::Stopped, node)) {
                Some(node) => Some(Action::Restart { node }),
                None => cluster.leader().map(|node| Action::Stop { node }),
            },
            Self::CutLink if cluster.links().any(|link| link.cut) => Some(Action::MendAll),
            Self::CutLink => {
                let leader = cluster.leader()?;
                let mut running = cluster.node_ids().filter(|node| is(Running::Running, node));
                let follower = running.find(|node| *node != leader)?;
                let (a, b) = (leader.min(follower), leader.max(follower));
                Some(Action::CutBoth { a, b })
            }
            Self::SendCommand => Some(example(lab)),
        }
    }

    const fn is_accepted_by(self, action: &Action) -> bool {
        match self {
            Self::StopLeader => matches!(action, Action::Stop { .. }),
            Self::CutLink => matches!(
                action,
                Action::Cut { .. } | Action::CutBoth { .. } | Action::Partition { .. }
            ),
            Self::SendCommand => matches!(action, Action::Submit { .. }),
        }
    }
}

/// Returns the action that sends [`EXAMPLE`] to the leader, or to any running node if there is none.
pub fn example(lab: &Lab) -> Action {
    Action::Submit {
        node: lab.cluster().leader().unwrap_or_else(|| lab.client_choice()),
        command: EXAMPLE.to_owned(),
    }
}

/// Progress of the opening in the current run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Intro {
    /// Number of writes that the script has sent. They are the first actions of the run.
    writes: usize,
    /// The newest invitation. Earlier ones keep their buttons.
    offered: Option<Invitation>,
    /// Time of the last invitation, action of the visitor, or moment without a leader.
    calm_since: Instant,
    /// Number of the visitor's actions at `calm_since`.
    seen_actions: usize,
}

impl Intro {
    /// Returns `true` if the run contains nothing but the script.
    pub fn is_untouched(&self, lab: &Lab) -> bool {
        self.visitor_actions(lab).next().is_none() && lab.branches.all().len() == 1
    }

    fn visitor_actions<'a>(&self, lab: &'a Lab) -> impl Iterator<Item = &'a Action> + use<'a> {
        let all = lab.run.actions().iter();
        all.skip(self.writes).map(|stamped| &stamped.action)
    }

    /// Advances the run by one frame. Until the visitor acts, the client writes at fixed simulated times, so
    /// the run is the same at any frame rate. It writes only once, and never hurries, unless the visitor is a
    /// `newcomer`. Returns `true` if it has written in this frame.
    pub fn frame(&mut self, lab: &mut Lab, wall_micros: u64, newcomer: bool) -> bool {
        let writes = self.writes;
        if lab.playing && self.is_untouched(lab) && (newcomer || writes == 0) {
            let to = lab.now().plus(lab.clock.advance(wall_micros));
            // Stepping by hand may have passed the time of the write. Writing in the past would branch.
            let at = due(writes as u64).max(lab.end());
            if at <= to {
                lab.run.advance_to(at);
                self.write(lab);
            }
            lab.advance_to(to);
        } else {
            lab.frame(wall_micros);
            for _ in 1..HURRY {
                if newcomer && lab.clock.speed == Speed::default() && awaits_timeout(lab.cluster()) {
                    lab.frame(wall_micros);
                }
            }
        }
        self.invite(lab);
        self.writes > writes
    }

    fn write(&mut self, lab: &mut Lab) {
        let Some(node) = lab.cluster().leader() else {
            return;
        };
        let (key, value) = assignment(self.writes as u64);
        let command = format!("set {key} {value}");
        self.writes += usize::from(lab.run.act(Action::Submit { node, command }).is_ok());
    }

    /// Offers the next invitation once the cluster has been calm for a while.
    fn invite(&mut self, lab: &Lab) {
        let (now, actions) = (lab.now(), self.visitor_actions(lab).count());
        let is_busy = match self.step(lab) {
            Some(step) if self.offered.is_none() => !matches!(step, Step::Committed { .. }),
            _ => lab.cluster().leader().is_none(),
        };
        if is_busy || actions != self.seen_actions || now < self.calm_since {
            (self.calm_since, self.seen_actions) = (now, actions);
        }
        let calm = now.since(self.calm_since);
        let is_time = match self.offered {
            None => calm >= AFTER_COMMIT,
            Some(last) if !self.has_accepted(last, lab) => calm >= AFTER_IGNORED,
            _ => calm >= AFTER_ACCEPTED,
        };
        let next = Invitation::ALL
            .into_iter()
            .find(|next| Some(*next) > self.offered);
        if is_time && next.is_some() {
            (self.offered, self.calm_since) = (next, now);
        }
    }

    pub const fn offered(&self) -> Option<Invitation> {
        self.offered
    }

    /// Returns `true` if the visitor has done what the invitation asks, with its button or on the stage.
    pub fn has_accepted(&self, invitation: Invitation, lab: &Lab) -> bool {
        self.visitor_actions(lab)
            .any(|action| invitation.is_accepted_by(action))
    }

    /// Returns the step that the cluster is in. Once the visitor has acted, the story takes over, unless all
    /// nodes are stopped.
    pub fn step(&self, lab: &Lab) -> Option<Step> {
        let is_stopped = |node| lab.cluster().running(node) == Some(Running::Stopped);
        if lab.cluster().node_ids().all(is_stopped) {
            return Some(Step::AllStopped);
        }
        let sent = lab
            .run
            .actions()
            .iter()
            .filter(|write| write.stamp.at <= lab.now());
        self.is_untouched(lab)
            .then(|| step(lab.cluster(), sent.count() as u64))
    }
}

/// Returns `true` if nodes are running, and all of them are followers. Only their timers move then.
fn awaits_timeout(cluster: &Cluster) -> bool {
    let runs = |node: &NodeId| cluster.running(*node) == Some(Running::Running);
    let mut running = cluster.node_ids().filter(runs).peekable();
    running.peek().is_some() && running.all(|node| cluster.role(node) == Some(Role::Follower))
}

/// `sent` is the number of writes that the client has sent so far.
fn step(cluster: &Cluster, sent: u64) -> Step {
    let Some(core) = cluster.leader().and_then(|leader| cluster.core(leader)) else {
        let mut nodes = cluster.node_ids();
        let candidate = nodes.find(|node| cluster.role(*node) == Some(Role::Candidate));
        return candidate.map_or(Step::Waiting, |candidate| Step::Voting { candidate });
    };
    if cluster.now().plus(ANNOUNCED) >= due(sent) {
        return Step::Announced { write: sent };
    }
    let status = core.status();
    let leader = status.id;
    let Some(write) = sent.checked_sub(1) else {
        return Step::Elected { leader };
    };
    let index = FIRST_WRITE_INDEX + write;
    if status.commit.0 >= index {
        Step::Committed { write }
    } else if status.last.index.0 >= index {
        Step::Copying { leader, write }
    } else if write > 0 {
        Step::Announced { write }
    } else {
        Step::Session { leader }
    }
}

#[cfg(test)]
mod tests;
