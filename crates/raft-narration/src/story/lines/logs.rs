//! Which logs lack committed entries after a fault, according to the journal.

use crate::story::caption::STAND_MIN;
use raft_sim::raft::{AppendSource, CommitReason};
use raft_sim::{
    AskReason, Event, EventKind, Index, Instant, LogId, LossReason, NodeId, PacketKind, Record, SortedMap,
    SubmissionId, Term,
};
use std::collections::BTreeSet;

const UNCONFIRMED_WRITES_MAX: usize = 32;
const COMMITTING_TERMS_MAX: usize = 16;

/// An entry whose commit no client has been told of.
#[derive(Clone, Debug)]
pub(super) struct Write {
    pub(super) entry: LogId,
    submission: SubmissionId,
    pub(super) name: String,
    /// True if the client got its answer from another entry.
    pub(super) is_retried: bool,
    /// True if a second client has sent it, on the small side of a split.
    pub(super) is_second: bool,
    /// True if the visitor has chosen its node.
    is_pinned: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Logs {
    /// Oldest first.
    unconfirmed: Vec<Write>,
    /// The latest request of a second client.
    second: Option<SubmissionId>,
    /// The last entry of each log, where it is known.
    last: SortedMap<NodeId, LogId>,
    commit: Index,
    /// The term of the entry at `commit`.
    commit_term: Term,
    /// The last entry that the leader of each recent term has committed, at [`slot_of`] that term.
    commit_by_term: [LogId; COMMITTING_TERMS_MAX],
    /// The first entry of the latest leader, or where that will be.
    term_start: LogId,
    /// The followers that have refused entries, and have accepted none since.
    unmatched: BTreeSet<NodeId>,
    /// Nodes that a fault has kept from the leader. A follower that is merely slower than the majority is not
    /// among them.
    away: BTreeSet<NodeId>,
    /// The first index of each append that is so recent that no frame may have shown it.
    unseen: Vec<(NodeId, Index, Instant)>,
}

fn slot_of(term: Term) -> usize {
    usize::try_from(term.0 % COMMITTING_TERMS_MAX as u64).unwrap_or(0)
}

impl Logs {
    pub(super) fn take(&mut self, record: &Record) {
        if let EventKind::Answered {
            submission, entry, ..
        } = record.what
        {
            self.unconfirmed.retain_mut(|write| {
                write.is_retried |= write.submission == submission;
                write.entry != entry
            });
        }
        if let EventKind::Asked {
            submission,
            why: AskReason::SecondClient,
            ..
        } = record.what
        {
            self.second = Some(submission);
        }
        let Some(node) = record.node else { return };
        self.unseen.retain(|(.., at)| record.at.since(*at) < STAND_MIN);
        if let EventKind::Node(Event::Appended { first, source, .. }) = record.what {
            self.unseen.push((node, first.index, record.at));
            if source == AppendSource::TermStart {
                self.term_start = self.term_start.max(first);
            }
        }
        match record.what {
            EventKind::Node(Event::AppendRefused { .. }) => _ = self.unmatched.insert(node),
            EventKind::Node(Event::Appended { .. }) | EventKind::Installed { .. } => {
                self.unmatched.remove(&node);
            }
            _ => {}
        }
        match &record.what {
            EventKind::Started { last, .. } => {
                self.last.insert(node, *last);
                if record.at.0 > 0 {
                    self.away.insert(node);
                }
            }
            EventKind::Resumed { .. } | EventKind::Node(Event::Resumed) => {
                self.away.insert(node);
            }
            EventKind::Lost(packet, LossReason::Cut | LossReason::Dropped)
                if matches!(packet.kind, PacketKind::Raft(_)) =>
            {
                self.away.insert(node);
                self.away.extend(packet.name.from.node());
            }
            EventKind::Unobserved => {
                self.last.remove(&node);
            }
            EventKind::Node(Event::Appended { last, .. } | Event::SnapshotReceived { last, .. }) => {
                self.last.insert(node, *last);
            }
            // The line about the repair tells that this node is back.
            EventKind::Node(Event::Truncated { first, .. }) if self.was_in_sight(node, first.index) => {
                self.mark_back(node);
            }
            EventKind::Node(Event::Matched { peer, .. }) if !self.is_behind(*peer) => self.mark_back(*peer),
            EventKind::Node(Event::Committed {
                upto,
                why: CommitReason::Majority { entry, .. },
                ..
            }) => {
                (self.commit_term, self.commit) = (self.commit_term, self.commit).max((*entry, *upto));
                let known = &mut self.commit_by_term[slot_of(*entry)];
                (known.term, known.index) = (known.term, known.index).max((*entry, *upto));
            }
            _ => {}
        }
    }

    /// Notes the election of a leader that appends no no-op.
    pub(super) fn begin_term(&mut self, leader: NodeId, term: Term) {
        if let Some(last) = self.last.get(&leader) {
            self.term_start = self.term_start.max(LogId::new(term, last.index.next()));
        }
    }

    pub(super) const fn term_start(&self) -> LogId {
        self.term_start
    }

    pub(super) fn is_unmatched(&self, node: NodeId) -> bool {
        self.unmatched.contains(&node)
    }

    pub(super) fn note_write(&mut self, entry: LogId, submission: SubmissionId, name: &str, is_pinned: bool) {
        if self.unconfirmed.len() >= UNCONFIRMED_WRITES_MAX {
            self.unconfirmed.remove(0);
        }
        self.unconfirmed.push(Write {
            entry,
            submission,
            name: name.to_owned(),
            is_retried: false,
            is_second: self.second == Some(submission),
            is_pinned,
        });
    }

    /// Returns the first write among the entries from `first` to `last` of one log, if possible one that is lost for good.
    pub(super) fn write_among(&self, first: LogId, last: LogId) -> Option<&Write> {
        // In the terms between the two, this log may have other entries than the leader of that term.
        let among = self.unconfirmed.iter().filter(|Write { entry, .. }| {
            *entry == first || entry.term == last.term && (first.index..=last.index).contains(&entry.index)
        });
        among.min_by_key(|write| (!write.is_pinned, !write.is_second, write.is_retried))
    }

    /// Returns `true` if the entry `first` of a log that ends with `last` was committed, and not another at its index.
    pub(super) fn was_committed(&self, first: LogId, last: LogId) -> bool {
        let covers = |term| {
            let known = self.commit_by_term[slot_of(term)];
            known.term == term && known.index >= first.index
        };
        covers(first.term) || covers(last.term)
    }

    pub(super) fn is_committed(&self, index: Index) -> bool {
        index <= self.commit
    }

    pub(super) fn has_committed(&self, submission: SubmissionId) -> bool {
        let mut copies = self
            .unconfirmed
            .iter()
            .filter(|write| write.submission == submission);
        copies.any(|write| write.entry.term == self.commit_term && self.is_committed(write.entry.index))
    }

    /// Returns `true` if the node is known to lack a committed entry.
    pub(super) fn is_behind(&self, node: NodeId) -> bool {
        let last = self.last.get(&node);
        last.is_some_and(|last| last.index < self.commit || last.term < self.commit_term)
    }

    /// Returns `true` if the node is known to have an entry that the latest leader will replace.
    pub(super) fn conflicts(&self, node: NodeId) -> bool {
        let last = self.last.get(&node);
        last.is_some_and(|last| last.term < self.term_start.term && last.index >= self.term_start.index)
    }

    /// Returns `true` if the node is known to have appended this committed entry.
    pub(super) fn has(&self, node: NodeId, entry: LogId) -> bool {
        let last = self.last.get(&node);
        last.is_some_and(|last| last.index >= entry.index && last.term >= entry.term)
    }

    /// Returns `false` for an entry that the node has only just appended. A resumed node can append one and lose it
    /// in the same instant, as it handles the messages that were waiting.
    pub(super) fn was_in_sight(&self, node: NodeId, index: Index) -> bool {
        !(self.unseen.iter()).any(|(other, first, _)| *other == node && *first <= index)
    }

    pub(super) fn was_away(&self, node: NodeId) -> bool {
        self.away.contains(&node)
    }

    pub(super) fn mark_back(&mut self, node: NodeId) {
        self.away.remove(&node);
    }
}
