//! Persistence: the state of this node's disk, and the messages that wait for a write (figure 2).
//!
//! No message may depend on a term, a vote or an entry that a crash could erase. So a message waits until
//! everything that it depends on is on disk.

use crate::{
    Causes, Entries, Envelope, HardState, Index, Instant, Log, Output, Rules, Snapshot, Term, Write, WriteId,
};
use alloc::boxed::Box;
use alloc::collections::VecDeque;

/// The initial capacity of the queues, enough for the usual number of writes and waiting messages.
const QUEUE_CAPACITY: usize = 4;

/// A write that has not completed yet, and the state of the disk after it.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct OutstandingWrite {
    pub(crate) id: WriteId,
    pub(crate) hard_state: HardState,
    pub(crate) since: Instant,
    /// The last entry of the log that is on disk after this write. If entries are removed from the log, this
    /// index is lowered: the write contains the removed entries, not those that replace them.
    pub(crate) last: Index,
}

/// A message that waits for a write.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct WithheldMessage {
    pub(crate) until: WriteId,
    #[cfg_attr(feature = "serde", serde(with = "sent"))]
    pub(crate) send: Output,
    pub(crate) causes: Causes,
}

impl WithheldMessage {
    const fn envelope(&self) -> Option<&Envelope> {
        let Output::Send(envelope) = &self.send else {
            return None;
        };
        Some(envelope)
    }
}

/// What this node knows about its disk: pending and completed writes, and the messages that wait for them.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct PersistenceState {
    pub(crate) saved: HardState,
    pub(crate) saved_last: Index,
    pub(crate) issued: WriteId,
    pub(crate) persisted: WriteId,
    pub(crate) outstanding: VecDeque<OutstandingWrite>,
    /// The term and vote that will be on disk after all issued writes.
    pub(crate) written: HardState,
    /// The last entry that will be on disk after all issued writes.
    pub(crate) written_last: Index,
    pub(crate) truncate_from: Option<Index>,
    /// A snapshot for the next write. It replaces all earlier entries.
    pub(crate) snapshot: Option<Box<Snapshot>>,
    pub(crate) withheld: VecDeque<WithheldMessage>,
}

impl PersistenceState {
    pub(crate) fn recovered(hard_state: HardState, last: Index) -> Self {
        Self {
            saved: hard_state,
            saved_last: last,
            issued: WriteId::ZERO,
            persisted: WriteId::ZERO,
            outstanding: VecDeque::with_capacity(QUEUE_CAPACITY),
            written: hard_state,
            written_last: last,
            truncate_from: None,
            snapshot: None,
            withheld: VecDeque::with_capacity(QUEUE_CAPACITY),
        }
    }

    /// The last write that was returned to the host.
    pub(crate) const fn issued(&self) -> WriteId {
        self.issued
    }

    /// The last write that is on disk.
    pub(crate) const fn persisted(&self) -> WriteId {
        self.persisted
    }

    /// The last entry that is on disk.
    pub(crate) const fn last(&self) -> Index {
        self.saved_last
    }

    pub(crate) fn knows_term(&self, term: Term) -> bool {
        self.saved.term == term
    }

    /// The time at which the oldest pending write was issued, or `None` if no write is pending.
    pub(crate) fn waits_since(&self) -> Option<Instant> {
        self.outstanding.front().map(|write| write.since)
    }

    pub(crate) fn outstanding_count(&self) -> usize {
        self.outstanding.len()
    }

    pub(crate) fn withheld_count(&self) -> usize {
        self.withheld.len()
    }

    /// Returns the id of the write that saves the current state. If this takes several writes, returns the id
    /// of the first one. Messages that wait for it are changed by `issued_all_since` to wait for the last
    /// one.
    pub(crate) fn barrier(&self, hard_state: HardState, log: &Log) -> WriteId {
        if self.is_clean(hard_state, log) {
            self.issued
        } else {
            self.issued.next()
        }
    }

    /// Returns `true` if the issued writes save the current state.
    pub(crate) fn is_clean(&self, hard_state: HardState, log: &Log) -> bool {
        self.written == hard_state
            && self.written_last == log.last().index
            && self.truncate_from.is_none()
            && self.snapshot.is_none()
    }

    /// Called when the entries at `first` and later were removed from the log.
    pub(crate) fn truncated_from(&mut self, first: Index, rules: &Rules) {
        let keep = first.previous();
        self.saved_last = self.saved_last.min(keep);
        if rules.late_write_vouches_for_its_own() {
            for write in &mut self.outstanding {
                write.last = write.last.min(keep);
            }
        }
        if first <= self.written_last {
            self.truncate_from = Some(self.truncate_from.map_or(first, |earlier| earlier.min(first)));
            self.written_last = keep;
        }
    }

    /// Called when a snapshot has replaced the log. Of the old entries on disk, only the committed ones up to
    /// `keep` still count as saved, because the others may conflict with the snapshot.
    pub(crate) fn replaced_by(&mut self, snapshot: &Snapshot, keep: Index) {
        self.saved_last = self.saved_last.min(keep);
        for write in &mut self.outstanding {
            write.last = write.last.min(keep);
        }
        self.truncate_from = None;
        self.written_last = snapshot.last.index;
        self.snapshot = Some(Box::new(snapshot.clone()));
    }

    /// Returns the next write that saves the current state, if one is needed. New entries in several segments
    /// need several writes; the first one contains the term and vote.
    pub(crate) fn next_write(
        &mut self,
        now: Instant,
        hard_state: HardState,
        log: &Log,
        rules: &Rules,
    ) -> Option<Write> {
        if self.is_clean(hard_state, log) {
            return None;
        }
        self.issued = self.issued.next();
        let mut entries = log.view(self.written_last.next(), log.last().index, u64::MAX);
        let last = entries.last().map_or(self.written_last, |id| id.index);
        self.outstanding.push_back(OutstandingWrite {
            id: self.issued,
            hard_state,
            since: now,
            last,
        });
        let (mut saved, mut changed) = (hard_state, self.written != hard_state);
        self.written = hard_state;
        self.written_last = last;
        if_off!(rules, term_is_persisted => (saved, changed) = (saved.with_term_of(log.last()), true));
        if_off!(rules, vote_is_persisted => saved.vote = None);
        if_off!(rules, entries_are_persisted => entries = Entries::EMPTY);
        Some(Write {
            id: self.issued,
            hard_state: changed.then_some(saved),
            snapshot: self.snapshot.take(),
            truncate_from: self.truncate_from.take(),
            entries,
        })
    }

    /// Called when the node has issued all writes that save its current state: those after write `before`.
    /// Messages that wait for one of these writes must wait for the last one, so this function changes them.
    pub(crate) fn issued_all_since(&mut self, before: WriteId) {
        for withheld in self
            .withheld
            .iter_mut()
            .rev()
            .take_while(|withheld| withheld.until > before)
        {
            withheld.until = self.issued;
        }
    }

    /// Called when all writes up to this one are on disk. Reports may arrive late, twice or out of order.
    pub(crate) fn completed(&mut self, upto: WriteId) {
        self.persisted = self.persisted.max(upto);
        while let Some(write) = self.outstanding.front() {
            if write.id > self.persisted {
                break;
            }
            self.saved = write.hard_state;
            self.saved_last = write.last;
            self.outstanding.pop_front();
        }
    }

    /// Keeps a message until a write is on disk.
    #[inline]
    pub(crate) fn withhold(&mut self, until: WriteId, envelope: Envelope, causes: Causes) {
        let send = Output::Send(envelope);
        self.withheld.push_back(WithheldMessage { until, send, causes });
    }

    /// Returns the next message whose write has completed.
    #[inline]
    pub(crate) fn release(&mut self) -> Option<(Output, Causes)> {
        if self.withheld.front()?.until > self.persisted {
            return None;
        }
        self.withheld
            .pop_front()
            .map(|withheld| (withheld.send, withheld.causes))
    }

    /// Removes and returns the first waiting message from a term before `term`, because its receiver would
    /// ignore it.
    pub(crate) fn discard_before(&mut self, term: Term) -> Option<Envelope> {
        let position = self
            .withheld
            .iter()
            .position(|withheld| withheld.envelope().is_some_and(|envelope| envelope.term < term))?;
        self.withheld
            .remove(position)
            .and_then(|withheld| withheld.envelope().cloned())
    }
}

/// Serde format of a waiting message: its envelope.
#[cfg(feature = "serde")]
mod sent {
    use crate::{Envelope, Output};
    use serde::ser::Error;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    pub(super) fn serialize<S: Serializer>(output: &Output, serializer: S) -> Result<S::Ok, S::Error> {
        let Output::Send(envelope) = output else {
            return Err(S::Error::custom("only messages wait for a write"));
        };
        envelope.serialize(serializer)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Output, D::Error> {
        Envelope::deserialize(deserializer).map(Output::Send)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ClusterId, LogId, Message, NodeId, Payload};

    fn hard_state_in_term(term: u64) -> HardState {
        HardState {
            term: Term(term),
            vote: None,
        }
    }

    fn write(durable: &mut PersistenceState, term: u64, log: &mut Log) -> WriteId {
        log.seal();
        durable
            .next_write(Instant::ZERO, hard_state_in_term(term), log, &Rules::ALL)
            .unwrap()
            .id
    }

    fn log(terms: &[u64]) -> Log {
        let mut log = Log::after(LogId::ZERO);
        for term in terms {
            log.push(Term(*term), Payload::Blank);
        }
        log
    }

    /// A removed entry and its replacement have the same index, so a late write could seem to contain the new
    /// one.
    #[test]
    fn late_write_does_not_confirm_replaced_entries() {
        let mut durable = PersistenceState::recovered(hard_state_in_term(1), Index(0));
        let mut log = log(&[1, 1, 1]);
        let first = write(&mut durable, 1, &mut log);
        log.truncate_from(Index(2));
        durable.truncated_from(Index(2), &Rules::ALL);
        log.push(Term(2), Payload::Blank);
        log.push(Term(2), Payload::Blank);
        let second = write(&mut durable, 2, &mut log);
        durable.completed(first);
        assert_eq!(durable.last(), Index(1));
        durable.completed(second);
        assert_eq!(durable.last(), Index(3));
    }

    #[test]
    fn writes_reported_out_of_order_never_lower_the_saved_index() {
        let mut durable = PersistenceState::recovered(hard_state_in_term(1), Index(0));
        let mut log = log(&[1]);
        let first = write(&mut durable, 1, &mut log);
        log.push(Term(1), Payload::Blank);
        let second = write(&mut durable, 1, &mut log);
        durable.completed(second);
        durable.completed(first);
        assert_eq!((durable.last(), durable.persisted()), (Index(2), second));
    }

    /// If the term, the vote and the entries were in separate writes, a crash could leave only some of them
    /// on disk.
    #[test]
    fn entries_are_in_same_write_as_term_and_vote() {
        let mut durable = PersistenceState::recovered(hard_state_in_term(1), Index(0));
        let mut log = log(&[2]);
        log.seal();
        let vote = Some(NodeId(3));
        let write = durable
            .next_write(
                Instant::ZERO,
                HardState { term: Term(2), vote },
                &log,
                &Rules::ALL,
            )
            .unwrap();
        assert_eq!(write.hard_state, Some(HardState { term: Term(2), vote }));
        assert_eq!(write.entries.last(), Some(LogId::new(Term(2), Index(1))));
    }

    #[test]
    fn message_waits_for_its_write_or_is_discarded_when_term_rises() {
        let mut durable = PersistenceState::recovered(hard_state_in_term(1), Index(0));
        let envelope = |term| Envelope {
            from: NodeId(1),
            to: NodeId(2),
            cluster: ClusterId(1),
            term: Term(term),
            message: Message::RequestVoteReply { granted: true },
        };
        durable.withhold(WriteId(1), envelope(1), Causes::NONE);
        durable.withhold(WriteId(2), envelope(2), Causes::NONE);
        assert!(durable.release().is_none());
        assert_eq!(durable.discard_before(Term(2)), Some(envelope(1)));
        durable.completed(WriteId(1));
        assert!(durable.release().is_none());
        durable.completed(WriteId(2));
        let released = durable.release().map(|(output, _)| output);
        assert!(matches!(released, Some(Output::Send(sent)) if sent == envelope(2)));
    }
}
