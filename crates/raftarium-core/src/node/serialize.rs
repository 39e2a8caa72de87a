//! Serializes and deserializes a whole node, so that a replay can begin in the middle of a run.
//!
//! Later versions must read nodes that this version has serialized. So a field keeps its name and its
//! meaning, and a new field gets `#[serde(default)]`.

use super::recovery::check_hard_state;
use crate::client::forwarding::ForwardedProposals;
use crate::client::proposals::Proposals;
use crate::client::reads::Reads;
use crate::event::transition::Transitions;
use crate::log::cache::Loads;
use crate::log::persistence::PersistenceState;
use crate::membership::history::Membership;
use crate::role::lease::Promises;
use crate::role::progress::Flow;
use crate::role::state::{Leader, RoleState};
use crate::snapshot::PendingInstall;
use crate::{
    Causes, Config, Configuration, HaltReason, Index, InputId, Instant, Log, LogId, Micros, Node, NodeId,
    Output, Snapshot, Term, Violation,
};
use alloc::collections::VecDeque;
use core::iter;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};

/// The fields of a [`Node`], for serde's derive macros. The skipped ones must be empty.
#[derive(Serialize, Deserialize)]
#[serde(remote = "Node", rename = "Node")]
struct SerializedNode {
    config: Config,
    configuration: Configuration,
    membership: Membership,
    now: Instant,
    inputs: InputId,
    causes: Causes,
    term: Term,
    vote: Option<NodeId>,
    #[serde(with = "crate::log::whole")]
    log: Log,
    snapshot: Option<Snapshot>,
    installing: Option<PendingInstall>,
    durable: PersistenceState,
    commit: Index,
    commit_causes: Causes,
    handed_out: Index,
    applied: Index,
    state: RoleState,
    election_timeout: Micros,
    election_started: Instant,
    timeouts_drawn: u64,
    proposals: Proposals,
    loads: Loads,
    reads: Reads,
    forwarded: ForwardedProposals,
    started: Instant,
    leader_seen: Instant,
    promises: Promises,
    counted_as_voter: bool,
    paused: bool,
    halted: Option<HaltReason>,
    transitions: Transitions,
    #[serde(skip)]
    outbox: VecDeque<(Output, Causes)>,
    #[serde(skip)]
    flush_causes: Causes,
    #[serde(skip)]
    needs_flush: bool,
    #[cfg(feature = "mutants")]
    #[serde(skip)]
    edits: crate::edits::node::Edits,
}

impl Serialize for Node {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.needs_flush || !self.outbox.is_empty() {
            return Err(ser::Error::custom(
                "this node still has outputs: poll all of them first",
            ));
        }
        #[cfg(feature = "mutants")]
        if self.edits.rules.is_some() {
            return Err(ser::Error::custom("this node follows edited rules"));
        }
        SerializedNode::serialize(self, serializer)
    }
}

impl<'de> Deserialize<'de> for Node {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut node = SerializedNode::deserialize(deserializer)?;
        node.restore_derived_read_state();
        node.config.validate().map_err(de::Error::custom)?;
        check_hard_state(node.hard_state(), node.log.last()).map_err(de::Error::custom)?;
        node.check_invariants().map_err(de::Error::custom)?;
        node.check_deserialized().map_err(de::Error::custom)?;
        Ok(node)
    }
}

impl Node {
    /// Returns this node with events switched on or off. They have no effect on its other outputs. Requires the
    /// feature `serde`.
    #[must_use]
    pub fn with_events(mut self, events: bool) -> Self {
        self.config.events = events;
        if !events {
            self.causes = Causes::NONE;
        }
        self
    }

    /// Checks a deserialized node for invariants that [`Node::check_invariants`] does not cover. Without
    /// these checks, damaged bytes could cause a panic or an endless loop later.
    fn check_deserialized(&self) -> Result<(), Violation> {
        let (base, last, durable) = (self.log.base(), self.log.last().index, &self.durable);
        let snapshot = self
            .snapshot
            .as_ref()
            .map_or(LogId::ZERO, |snapshot| snapshot.last);
        let (history, proposals) = (&self.membership.history, &self.proposals);
        let pending = durable.outstanding.iter().map(|write| write.last);
        let ends = iter::once(durable.saved_last)
            .chain(pending)
            .chain([durable.written_last]);
        let counters = [
            self.timeouts_drawn,
            self.reads.ids_drawn,
            self.forwarded.last_number,
        ];
        let holds = [
            (
                "counters are far from their limit",
                counters.iter().all(|counter| *counter <= COUNTER_MAX),
            ),
            (
                "forgotten <= in a snapshot <= committed",
                base.index <= snapshot.index && snapshot.index <= self.commit,
            ),
            (
                "forgotten <= handed out, or a snapshot is being saved",
                base.index <= self.handed_out || self.installing.is_some(),
            ),
            (
                "the snapshot that is being saved precedes the log",
                self.installing
                    .as_ref()
                    .is_none_or(|installing| installing.snapshot.last == base),
            ),
            (
                "not in memory <= written <= last entry",
                self.log.dropped() <= durable.written_last && durable.written_last <= last,
            ),
            ("writes are in the order of the log", ends.is_sorted()),
            (
                "loaded entries are in the log",
                self.loads.loaded.iter().all(|run| self.log.matches(run)),
            ),
            (
                "configurations are in the order of the log",
                history.is_sorted_by(|(before, _), (after, _)| before < after)
                    && self.membership.index() <= last
                    && self.membership.committed < history.len(),
            ),
            (
                "proposals are in the order of the log",
                proposals.open.iter().is_sorted_by_key(|open| open.proposed.index),
            ),
            (
                "a leader's peers are in order",
                match &self.state {
                    RoleState::Leader(leader) => self.has_ordered_peers(leader),
                    RoleState::Follower(_) | RoleState::PreCandidate(_) | RoleState::Candidate(_) => true,
                },
            ),
        ];
        match holds.into_iter().find(|(_, holds)| !holds) {
            Some((invariant, _)) => Err(Violation {
                node: self.config.id,
                invariant,
            }),
            None => Ok(()),
        }
    }

    fn has_ordered_peers(&self, leader: &Leader) -> bool {
        let knows_window = |pace: &Flow| match pace {
            Flow::Stream(window) => {
                let bytes = window.flights.iter().map(|flight| u128::from(flight.bytes));
                bytes.sum::<u128>() == u128::from(window.bytes) && window.bytes <= COUNTER_MAX
            }
            Flow::Probe { .. } | Flow::Snapshot { .. } => true,
        };
        leader.peers.is_sorted_by(|before, after| before.id < after.id)
            && leader
                .peers
                .iter()
                .all(|peer| peer.id != self.config.id && knows_window(&peer.progress.pace))
    }
}

/// No node ever reaches this count. Higher counters are refused, so that a counter can be increased without
/// an overflow check.
const COUNTER_MAX: u64 = u64::MAX / 2;
