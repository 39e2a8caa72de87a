//! Explains each sign of the picture once, when it first matters, unless a sentence of the script has done so.

use crate::conditions::rule::current_settings;
use crate::modes::opening::script::Step;
use crate::playback::clock::Speed;
use crate::topology::islands::is_replicating;
use raft_sim::{Cluster, MessageKind, Observed, PacketKind};

const SHOWN_MICROS: u64 = 7_000_000;
/// A board on a laptop folds a log of this length.
const LONG_LOG: u64 = 9;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sign {
    /// The page has switched pre-vote and check-quorum.
    Rules,
    Timers,
    Heartbeats,
    Dashes,
    SlowMotion,
    State,
    Pale,
    Fold,
}

impl Sign {
    /// The most urgent first.
    const ALL: [Self; 8] = [
        Self::Rules,
        Self::Timers,
        Self::Heartbeats,
        Self::Dashes,
        Self::SlowMotion,
        Self::State,
        Self::Pale,
        Self::Fold,
    ];

    /// Returns the sign that the script has explained by the time of this step.
    const fn explained_by(step: Step) -> Option<Self> {
        match step {
            Step::Candidate(_) => Some(Self::Timers),
            Step::Writing(_) => Some(Self::Heartbeats),
            Step::Committed => Some(Self::Dashes),
            Step::KeepsWriting => Some(Self::SlowMotion),
            _ => None,
        }
    }

    fn matters(self, cluster: &Cluster, speed: Speed) -> bool {
        let leader = || cluster.node(cluster.leader()?);
        match self {
            Self::Rules => current_settings(cluster).pre_vote,
            Self::Timers => true,
            Self::Heartbeats => {
                cluster.leader().is_some()
                    && (cluster.messages())
                        .any(|message| message.kind == PacketKind::Raft(MessageKind::Heartbeat))
            }
            Self::Dashes => is_replicating(cluster),
            Self::SlowMotion => speed.slower_than(Speed::new(1, 2)),
            Self::State => leader().is_some_and(|leader| leader.value.is_some()),
            Self::Pale => leader().is_some_and(|leader| {
                let mut copies = cluster
                    .node_ids()
                    .filter_map(|node| cluster.entry(node, leader.status.commit));
                copies.any(|entry| entry.committed_by_leader && !entry.committed)
            }),
            Self::Fold => leader().is_some_and(|leader| leader.status.last.index.0 >= LONG_LOG),
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct Signs {
    explained: [bool; Sign::ALL.len()],
    /// The sign that is being explained, and the wall time that it has left.
    shown: Option<(Sign, u64)>,
}

impl Signs {
    pub(super) fn shown(&self) -> Option<Sign> {
        self.shown.map(|(sign, _)| sign)
    }

    /// Must be called after each frame and each action.
    pub(super) fn follow(&mut self, cluster: &Cluster, step: Option<Step>, speed: Speed, wall_micros: u64) {
        if let Some(sign) = step.and_then(Sign::explained_by) {
            self.explained[sign as usize] = true;
        }
        self.shown = (self.shown).and_then(|(sign, left)| Some((sign, left.checked_sub(wall_micros)?)));
        // A sign that is gone is explained when it returns.
        let is_stale = |(sign, _): &mut (Sign, u64)| match sign {
            Sign::Heartbeats => cluster.leader().is_none(),
            Sign::Rules => !sign.matters(cluster, speed),
            _ => false,
        };
        if let Some((sign, _)) = self.shown.take_if(is_stale) {
            self.explained[sign as usize] = false;
        }
        // The script's own sentences get all the attention.
        if step.is_some() {
            return;
        }
        let is_due = |sign: &Sign| {
            (self.shown.is_none() || *sign == Sign::Rules)
                && !self.explained[*sign as usize]
                && sign.matters(cluster, speed)
        };
        if let Some(sign) = Sign::ALL.into_iter().find(is_due) {
            if let Some((interrupted, _)) = self.shown.replace((sign, SHOWN_MICROS)) {
                self.explained[interrupted as usize] = false;
            }
            self.explained[sign as usize] = true;
        }
    }
}
