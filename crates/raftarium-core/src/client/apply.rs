//! Applying entries: committed entries go to the state machine, and clients get their answers (§5.3).

use crate::{Causes, CommitReason, Event, Index, LogId, Node, Outcome, Output, Ticket};
use alloc::vec::Vec;

impl Node {
    /// Raises the commit index. `why` is `None` if events are off.
    pub(crate) fn commit_upto(&mut self, upto: Index, why: Option<CommitReason>, causes: Causes) {
        let from = core::mem::replace(&mut self.commit, upto);
        if let Some(why) = why {
            self.output(
                Output::Event(Event::Committed { from, upto, why }),
                causes.clone(),
            );
        }
        self.answer_superseded(upto, &causes);
        self.commit_causes = causes;
        self.membership_committed(upto);
        self.start_waiting_reads();
    }

    /// Answers the proposals that can no longer be committed.
    #[inline(always)]
    pub(crate) fn answer_superseded(&mut self, upto: Index, causes: &Causes) {
        while let Some((ticket, outcome)) = self.proposals.next_superseded(upto, &self.log) {
            self.output(Output::Reply(ticket, outcome), causes.clone());
        }
    }

    /// Returns the next committed entries to the host, once it has applied the previous ones. Entries that
    /// are not yet on this node's disk must wait, because a crash could erase them.
    #[inline]
    pub(crate) fn hand_out(&mut self) {
        if self.may_apply() > self.handed_out {
            self.hand_out_page();
        }
    }

    /// Returns the last entry that may be applied: the last committed one (§5.3).
    #[inline]
    fn may_apply(&self) -> Index {
        if_off!(self.apply_waits_for_commit => return self.log.last().index);
        self.commit
    }

    #[inline(never)]
    fn hand_out_page(&mut self) {
        let mut upto = self.may_apply().min(self.durable.last());
        if_off!(self.apply_waits_for_disk => upto = self.may_apply());
        // While a snapshot from the leader is being saved, later entries must wait, because the state machine
        // does not have the data of the snapshot yet.
        if self.handed_out > self.applied || upto <= self.handed_out || self.installing.is_some() {
            return;
        }
        let (first, bytes_max) = (self.handed_out.next(), self.config.apply_bytes_max);
        // Fast path: usually, the last chunk of the log has exactly these entries.
        if let Some(chunk) = self.log.last_chunk(first, upto, bytes_max) {
            self.handed_out = upto;
            let causes = self.and_current_input(self.commit_causes.clone());
            self.outbox.push_back((Output::Apply(chunk.clone()), causes));
            return;
        }
        let mut page = self.log.view_across_chunks(first, upto, bytes_max);
        if page.is_empty() {
            page = self.loads.view(first, upto, bytes_max);
            if self.is_missing(first) {
                self.request_load(first, upto, bytes_max);
            }
        }
        if !page.is_empty() {
            self.handed_out = page.last_index();
            self.output(
                Output::Apply(page),
                self.and_current_input(self.commit_causes.clone()),
            );
        }
    }

    /// Registers a forwarded proposal, which the leader has appended as entry `id`, so that the client gets
    /// its outcome. If the outcome is already known, answers at once.
    pub(crate) fn track_forwarded(&mut self, id: LogId, ticket: Ticket) {
        let committed = (id.index <= self.commit).then(|| self.log.term_at(id.index));
        let decided = match committed {
            Some(Some(by)) if by != id.term => Outcome::Superseded { proposed: id, by },
            // A snapshot has replaced the entry at this index, so it is unknown whether it was the proposal.
            Some(None) => Outcome::Unknown,
            Some(Some(_)) if id.index <= self.applied => Outcome::Applied(id),
            Some(Some(_)) | None => {
                self.proposals.open(id, ticket);
                return;
            }
        };
        self.output(Output::Reply(ticket, decided), self.causes.clone());
    }

    /// Answers the open proposals at `first` and later with an unknown outcome.
    pub(crate) fn answer_unknown_from(&mut self, first: Index) {
        let mut tickets = Vec::new();
        while let Some((_, ticket)) = self.proposals.next_from(first) {
            tickets.push(ticket);
        }
        for ticket in tickets.into_iter().rev() {
            self.output(Output::Reply(ticket, Outcome::Unknown), self.causes.clone());
        }
    }

    #[inline(always)]
    pub(crate) fn on_applied(&mut self, upto: Index) {
        self.applied = self.applied.max(upto);
        if self.loads.has_loaded_entries() {
            self.request_flush();
        }
        self.trim_cache();
        while let Some((ticket, outcome)) = self.proposals.next_applied(self.applied, &self.log) {
            self.output(
                Output::Reply(ticket, outcome),
                self.and_current_input(self.commit_causes.clone()),
            );
        }
        self.answer_reads();
    }
}
