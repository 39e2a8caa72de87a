//! Proposals: each one gets exactly one answer, with the outcome of its entry.
//!
//! Only *committed* entries decide the outcome. A proposal whose entry was removed from this log can still
//! succeed: another node may have the entry, become leader and commit it.

use crate::{Index, Log, LogId, Outcome, Term, Ticket};
use alloc::collections::VecDeque;

#[derive(Clone, Copy, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct OpenProposal {
    pub(crate) proposed: LogId,
    pub(crate) ticket: Ticket,
}

/// The proposals without an outcome, sorted by index. Several can have the same index if this node was leader
/// more than once.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct Proposals {
    pub(crate) open: VecDeque<OpenProposal>,
    /// Lower and upper bounds for the terms of the open proposals. If both are equal to the term of the last
    /// committed entry, no open proposal is superseded, and `next_superseded` does not have to search.
    pub(crate) oldest_term: Term,
    pub(crate) latest_term: Term,
}

impl Proposals {
    pub(crate) fn open(&mut self, proposed: LogId, ticket: Ticket) {
        let position = if self
            .open
            .back()
            .is_none_or(|last| last.proposed.index <= proposed.index)
        {
            self.open.len()
        } else {
            self.open
                .partition_point(|open| open.proposed.index <= proposed.index)
        };
        self.open.insert(position, OpenProposal { proposed, ticket });
        let alone = self.open.len() == 1;
        self.oldest_term = if alone {
            proposed.term
        } else {
            self.oldest_term.min(proposed.term)
        };
        self.latest_term = if alone {
            proposed.term
        } else {
            self.latest_term.max(proposed.term)
        };
    }

    pub(crate) fn len(&self) -> usize {
        self.open.len()
    }

    pub(crate) fn last(&self) -> Option<LogId> {
        self.open.back().map(|open| open.proposed)
    }

    /// Removes the next proposal that can no longer be committed, given that the log is committed up to
    /// `commit`.
    ///
    /// Terms never decrease along a log. So a committed entry of a later term also rules out proposals of
    /// older terms at higher indexes.
    #[inline(always)]
    pub(crate) fn next_superseded(&mut self, commit: Index, log: &Log) -> Option<(Ticket, Outcome)> {
        if self.open.is_empty() {
            return None;
        }
        let committed_term = log.term_at(commit)?;
        if self.oldest_term == committed_term && self.latest_term == committed_term {
            return None;
        }
        let (position, by) =
            self.open
                .iter()
                .enumerate()
                .find_map(|(position, OpenProposal { proposed, .. })| {
                    if proposed.index > commit {
                        (committed_term > proposed.term).then_some((position, committed_term))
                    } else {
                        let by = log.term_at(proposed.index)?;
                        (by != proposed.term).then_some((position, by))
                    }
                })?;
        let OpenProposal { proposed, ticket } = self.open.remove(position)?;
        self.oldest_term = self
            .open
            .iter()
            .map(|open| open.proposed.term)
            .min()
            .unwrap_or_default();
        Some((ticket, Outcome::Superseded { proposed, by }))
    }

    /// Removes the last proposal, if its entry is at `first` or later.
    pub(crate) fn next_from(&mut self, first: Index) -> Option<(LogId, Ticket)> {
        let OpenProposal { proposed, ticket } =
            *self.open.back().filter(|open| open.proposed.index >= first)?;
        self.open.pop_back();
        Some((proposed, ticket))
    }

    /// Removes the first proposal, if a snapshot up to `last` has replaced its entry.
    pub(crate) fn next_behind(&mut self, last: Index) -> Option<Ticket> {
        let front = self
            .open
            .front()
            .filter(|open| open.proposed.index <= last)?
            .ticket;
        self.open.pop_front();
        Some(front)
    }

    /// Removes the first proposal, if its entry is applied.
    pub(crate) fn next_applied(&mut self, applied: Index, log: &Log) -> Option<(Ticket, Outcome)> {
        let OpenProposal { proposed, ticket } =
            *self.open.front().filter(|open| open.proposed.index <= applied)?;
        self.open.pop_front();
        // The index of a forwarded proposal comes from the leader. This log can have an entry of another term
        // at that index.
        let outcome = match log.term_at(proposed.index) {
            Some(by) if by != proposed.term => Outcome::Superseded { proposed, by },
            Some(_) => Outcome::Applied(proposed),
            None => Outcome::Unknown,
        };
        Some((ticket, outcome))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Payload;

    #[test]
    fn committed_entry_decides_all_proposals_at_its_index() {
        let mut log = Log::after(LogId::ZERO);
        let first = log.push(Term(1), Payload::Command(b"lost"));
        let later = log.push(Term(1), Payload::Command(b"lost too"));
        let mut tickets = Proposals::default();
        tickets.open(first, Ticket(1));
        tickets.open(later, Ticket(3));
        log.truncate_from(Index(1));
        let second = log.push(Term(3), Payload::Command(b"kept"));
        tickets.open(second, Ticket(2));
        assert_eq!(tickets.next_superseded(Index(0), &log), None);
        let by_third = |proposed| Outcome::Superseded {
            proposed,
            by: Term(3),
        };
        assert_eq!(
            tickets.next_superseded(Index(1), &log),
            Some((Ticket(1), by_third(first)))
        );
        assert_eq!(
            tickets.next_superseded(Index(1), &log),
            Some((Ticket(3), by_third(later)))
        );
        assert_eq!(tickets.next_superseded(Index(1), &log), None);
        assert_eq!(
            tickets.next_applied(Index(1), &log),
            Some((Ticket(2), Outcome::Applied(second)))
        );
        assert_eq!(tickets.len(), 0);
    }
}
