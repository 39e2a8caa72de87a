//! Explains each sign of the picture once, when it first matters, unless a sentence of the script has done so.

use crate::modes::opening::script::Step;
use crate::playback::clock::Speed;
use crate::topology::islands::is_replicating;
use raft_sim::{Cluster, MessageKind, Observed, PacketKind};

const SHOWN_MICROS: u64 = 7_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sign {
    Timers,
    Heartbeats,
    Dashes,
    SlowMotion,
    State,
    Pale,
}

impl Sign {
    /// The most urgent first.
    const ALL: [Self; 6] = [
        Self::Timers,
        Self::Heartbeats,
        Self::Dashes,
        Self::SlowMotion,
        Self::State,
        Self::Pale,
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
        let is_stale = |(sign, _): &mut (Sign, u64)| *sign == Sign::Heartbeats && cluster.leader().is_none();
        if let Some((sign, _)) = self.shown.take_if(is_stale) {
            self.explained[sign as usize] = false;
        }
        // The script's own sentences get all the attention.
        if step.is_some() || self.shown.is_some() {
            return;
        }
        let is_due = |sign: &Sign| !self.explained[*sign as usize] && sign.matters(cluster, speed);
        if let Some(sign) = Sign::ALL.into_iter().find(is_due) {
            (self.shown, self.explained[sign as usize]) = (Some((sign, SHOWN_MICROS)), true);
        }
    }
}
