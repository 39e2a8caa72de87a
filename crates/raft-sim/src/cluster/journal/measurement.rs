//! Measures how long elections, commits and answers take, and counts messages, while events are recorded.

use super::samples::{Kind, Sample};
use super::{EventKind, PacketKind, Record};
use crate::id::SubmissionId;
use crate::sorted::{SortedMap, SortedSet};
use raft::{AppendSource, CommitReason, Event, Index, Instant, NodeId, Role, TimerReason};

/// Measurements in progress, and totals so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Measurement {
    /// Start of the current period without a leader; `None` while there is a leader.
    leaderless_since: Option<Instant>,
    /// Leader that was elected last, and the time of its election. `None` after the leader was lost.
    leader: Option<(NodeId, Instant)>,
    /// Time at which each node last received a message from the latest leader.
    last_contact: SortedMap<NodeId, Instant>,
    /// All nodes that have started at least once.
    nodes: SortedSet<NodeId>,
    /// For each leader and each entry that it has not committed yet, the time at which the leader appended
    /// the entry.
    appended: SortedMap<(NodeId, Index), Instant>,
    /// Time at which the client first sent each unanswered request.
    asked: SortedMap<SubmissionId, Instant>,
    /// Highest index committed by any leader.
    committed: Index,
    pub(crate) messages: u64,
    pub(crate) bytes: u64,
    pub(crate) entries: u64,
    /// Values of `messages` and `bytes` at the last commit.
    totals_at_last_commit: (u64, u64),
}

impl Measurement {
    /// Starts the measurements of a new run, which has no leader yet.
    pub(crate) fn new() -> Self {
        Self {
            leaderless_since: Some(Instant::ZERO),
            ..Self::default()
        }
    }

    /// Processes the next record, and calls `on_sample` with each finished measurement.
    pub(crate) fn take(&mut self, record: &Record, on_sample: &mut impl FnMut(Sample)) {
        let mut sample = |kind, value| {
            on_sample(Sample {
                at: record.at,
                event: record.id,
                kind,
                value,
            });
        };
        let (at, node) = (record.at, record.node.unwrap_or_default());
        match &record.what {
            EventKind::Node(event) => self.observe_event(node, at, event, &mut sample),
            EventKind::Started { .. } => drop(self.nodes.insert(node)),
            EventKind::Stopped { .. } => self.lost(node, at),
            EventKind::Sent(packet) => {
                let between_nodes = matches!(
                    packet.kind,
                    PacketKind::Raft(_) | PacketKind::Chunk | PacketKind::ChunkReply
                );
                if between_nodes {
                    self.messages += 1;
                    self.bytes += u64::from(packet.bytes);
                }
            }
            EventKind::Asked { submission, .. } => {
                self.asked.get_or_insert_with(*submission, || at);
            }
            EventKind::Answered { submission, .. } => {
                if let Some(asked) = self.asked.remove(submission) {
                    sample(Kind::Answer, at.since(asked).0);
                }
            }
            EventKind::ReadAnswered { submission, .. } => {
                if let Some(asked) = self.asked.remove(submission) {
                    sample(Kind::Read, at.since(asked).0);
                }
            }
            EventKind::Superseded { submission, .. } | EventKind::Unknown { submission } => {
                self.asked.remove(submission);
            }
            _ => {}
        }
    }

    fn observe_event(
        &mut self,
        node: NodeId,
        at: Instant,
        event: &Event,
        sample: &mut impl FnMut(Kind, u64),
    ) {
        match event {
            Event::RoleChanged { from, to, .. } => {
                if *from == Role::Leader {
                    let since = self.last_majority_contact(at);
                    self.lost(node, since);
                }
                if *to == Role::Leader {
                    self.elected(node, at, sample);
                }
            }
            Event::ElectionTimerReset {
                why: TimerReason::HeardLeader { leader },
                ..
            } if self.leader.is_some_and(|(present, _)| present == *leader) => {
                self.last_contact.insert(node, at);
            }
            Event::Appended {
                first,
                last,
                source: AppendSource::TermStart | AppendSource::Proposal,
            } => {
                for index in first.index.0..=last.index.0 {
                    self.appended.insert((node, Index(index)), at);
                }
            }
            Event::Committed {
                from,
                upto,
                why: CommitReason::Majority { .. },
            } => {
                for index in from.0.saturating_add(1)..=upto.0 {
                    if let Some(appended) = self.appended.remove(&(node, Index(index))) {
                        sample(Kind::Commit, at.since(appended).0);
                    }
                }
                let fresh = upto.0.saturating_sub(self.committed.0.max(from.0));
                self.entries += fresh;
                self.committed = self.committed.max(*upto);
                let (messages, bytes) =
                    std::mem::replace(&mut self.totals_at_last_commit, (self.messages, self.bytes));
                if let (Some(messages), Some(bytes)) = (
                    per_entry(self.messages - messages, fresh),
                    per_entry(self.bytes - bytes, fresh),
                ) {
                    sample(Kind::Messages, messages);
                    sample(Kind::Bytes, bytes);
                }
            }
            _ => {}
        }
    }

    /// Measures the time from the loss of the old leader to this election. A leader that is cut off counts as
    /// lost even before it steps down.
    fn elected(&mut self, node: NodeId, at: Instant, sample: &mut impl FnMut(Kind, u64)) {
        let since = self
            .leaderless_since
            .take()
            .unwrap_or_else(|| self.last_majority_contact(at));
        sample(Kind::Election, at.since(since).0);
        self.leader = Some((node, at));
        self.last_contact.clear();
    }

    /// Latest time at which the leader was in contact with a majority: each node of that majority received a
    /// message from the leader at this time or later. The leader counts as one of these nodes.
    fn last_majority_contact(&self, now: Instant) -> Instant {
        let Some((leader, elected)) = self.leader else {
            return now;
        };
        let last_contact = |node: &NodeId| match self.last_contact.get(node) {
            _ if *node == leader => now,
            Some(last_contact) => *last_contact,
            None => elected,
        };
        let mut last_contact: Vec<_> = self.nodes.iter().map(last_contact).collect();
        last_contact.sort_unstable();
        // With five nodes, the result is the third latest time, because the leader and two followers are a
        // majority.
        let needed = raft::quorum::majority(last_contact.len());
        last_contact
            .len()
            .checked_sub(needed)
            .map_or(now, |position| last_contact[position])
    }

    fn lost(&mut self, node: NodeId, at: Instant) {
        let open: Vec<_> = self
            .appended
            .range((node, Index(0))..=(node, Index(u64::MAX)))
            .map(|(key, _)| *key)
            .collect();
        for key in open {
            self.appended.remove(&key);
        }
        if self.leader.is_some_and(|(leader, _)| leader == node) {
            self.leader = None;
            self.leaderless_since.get_or_insert(at);
        }
    }
}

/// Returns `number` divided by `entries`, in thousandths. `None` if there are no entries.
pub(crate) fn per_entry(number: u64, entries: u64) -> Option<u64> {
    number.saturating_mul(1_000).checked_div(entries)
}
