//! Drops appends that no correct leader sends. Figure 2 has no such checks.

use crate::rpc::append_entries::AppendRequest;
use crate::{Configuration, DropReason, Entries, Entry, Index, LogId, MessageKind, Node, Payload};

const KIND: MessageKind = MessageKind::AppendEntries;

impl Node {
    #[inline(always)]
    pub(super) fn drops_malformed(&mut self, request: AppendRequest, entries: &Entries) -> bool {
        let is_malformed = !self.is_valid_append(request, entries);
        if is_malformed {
            self.drop_message(KIND, request.leader, DropReason::Absurd);
        }
        is_malformed
    }

    /// `first` is the first entry that differs from this node's log.
    #[inline(always)]
    pub(super) fn drops_contradiction(&mut self, request: AppendRequest, first: LogId) -> bool {
        if_edited!(self.skips_guards_for(request) => return false);
        let leader = request.leader;
        if first.index <= self.commit {
            self.on_conflicting_leader(leader, KIND, DropReason::AgainstCommitted { commit: self.commit });
            return true;
        }
        // Without this rule, a snapshot can have entries that are not committed. No append can replace those.
        if_off!(self.apply_waits_for_commit => if first.index <= self.log.base().index {
            self.drop_message(KIND, leader, DropReason::Absurd);
            return true;
        });
        if first.index <= self.verified() {
            // §5.3: a leader only appends to its log, so it never contradicts entries that it sent earlier.
            self.drop_message(KIND, leader, DropReason::Absurd);
            return true;
        }
        false
    }

    /// Returns `true` if a leader of this term could have sent this append: consecutive entries after
    /// `previous`, with terms that never decrease and are not later than the current one.
    #[inline(always)]
    fn is_valid_append(&self, request: AppendRequest, entries: &Entries) -> bool {
        let previous = request.previous;
        if_edited!(self.skips_guards_for(request) => return are_next(previous.index, entries));
        if previous.term > self.term || (previous.term.0 == 0) != (previous.index.0 == 0) {
            return false;
        }
        let (Some(first), Some(last)) = (entries.first(), entries.last()) else {
            return true;
        };
        let follows = are_next(previous.index, entries);
        if !follows || first.term < previous.term || first.term.0 == 0 || last.term > self.term {
            return false;
        }
        let falls = |(before, after): (Entry<'_>, Entry<'_>)| after.id.term < before.id.term;
        if !entries.are_in_order() && entries.iter().zip(entries.iter().skip(1)).any(falls) {
            return false;
        }
        let unreadable = |entry: Entry<'_>| matches!(entry.payload, Payload::Configuration(bytes) if Configuration::decode(bytes).is_err());
        !(entries.may_contain_configuration() && entries.iter().any(unreadable))
    }
}

/// Only the first index must be checked, because `Entries` always have consecutive indexes.
#[inline(always)]
fn are_next(previous: Index, entries: &Entries) -> bool {
    let follows = entries.first().is_none_or(|first| previous.next() == first.index);
    follows && previous.plus(entries.len()) <= Index::LAST
}
