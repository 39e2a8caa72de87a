//! The AppendEntries RPC at its receiver (figure 2). `role/replication.rs` sends the requests.

use crate::role::state::RoleState;
use crate::{
    AppendReply, AppendSource, CommitReason, Configuration, DropReason, Entries, Entry, Event, Index, LogId,
    Message, MessageKind, Node, NodeId, Payload, Term,
};

const KIND: MessageKind = MessageKind::AppendEntries;

impl Node {
    /// `previous` is `prevLogTerm` with `prevLogIndex`, and `commit` is `leaderCommit`.
    #[inline(always)]
    pub(super) fn on_append_entries(
        &mut self,
        leader: NodeId,
        term: Term,
        previous: LogId,
        entries: Entries,
        commit: Index,
    ) {
        with_edits!(if self
            .edited_append((leader, term, previous, commit), &entries)
            .is_some()
        {
            return;
        });

        // 1. Refuse if term < currentTerm (§5.1).
        if term < self.term && self.config.rules.stale_appends_refused() {
            return self.refuse_stale_leader(KIND, leader, term, previous.index);
        }
        // The sender leads this term: become its follower, and restart the election timer (§5.2).
        if !self.follow(leader, KIND) || self.drops_malformed(leader, previous, &entries) {
            return;
        }

        // 2. Refuse if the log has no entry at prevLogIndex with prevLogTerm (§5.3).
        let mut has_previous = self.has_entry(previous);
        if_off!(self.append_checks_previous_term => has_previous |= previous.index <= self.log.last().index);
        if !has_previous {
            return self.refuse_append(leader, previous);
        }

        // After steps 3 and 4, the log matches the leader's up to here. A snapshot always matches.
        let matched = previous.index.plus(entries.len()).max(self.log.base().index);
        let needs_answer = !entries.is_empty() || !self.is_commit_notice(matched, commit);
        let mut first_new = self.first_new(&entries);
        if first_new.is_some_and(|first| self.drops_contradiction(leader, first)) {
            return;
        }
        if_off!(self.truncates_only_on_conflict => self.truncate_after(&entries, first_new, leader));
        if_off!(self.truncates_conflicts => first_new = self.first_beyond_log(&entries, first_new));
        if let Some(first) = first_new {
            // 3. If an entry conflicts with a new one, delete it and all that follow it (§5.3).
            if first.index <= self.log.last().index {
                self.truncate(first, leader);
            }
            // 4. Append the entries that are not in the log yet.
            self.append_from(first, entries, leader);
        }

        // 5. Raise commitIndex to min(leaderCommit, index of the last new entry).
        self.advance_commit(leader, matched, commit);
        if needs_answer {
            self.acknowledge(leader, matched);
        }
    }

    /// Entries that a snapshot has replaced were committed, so they match the leader's log.
    #[inline(always)]
    fn has_entry(&self, id: LogId) -> bool {
        id.index < self.log.base().index || self.log.term_at(id.index) == Some(id.term)
    }

    /// Returns the first of these entries that is missing in the log, or has another term there. So a late append
    /// that is shorter than the log removes nothing.
    #[inline(always)]
    fn first_new(&self, entries: &Entries) -> Option<LogId> {
        let first = entries.first()?;
        // Fast path for the usual case: all entries are new.
        if first.index > self.log.last().index {
            return Some(first);
        }
        entries
            .iter()
            .map(|entry| entry.id)
            .find(|id| !self.has_entry(*id))
    }

    /// Removes the entry that differs from the leader's entry `first`, and all that follow it.
    #[inline(never)]
    pub(crate) fn truncate(&mut self, first: LogId, leader: NodeId) {
        let last = self.log.last();
        let removed = LogId::new(self.log.term_at(first.index).unwrap_or_default(), first.index);
        self.log.truncate_from(first.index);
        self.durable.truncated_from(first.index, &self.config.rules);
        self.loads.invalidate_from(first.index);
        if_off!(self.truncation_decides_nothing => self.fail_truncated(first));
        self.revert_membership(first.index.previous());
        self.emit(|| Event::Truncated {
            first: removed,
            last,
            leader,
            theirs: first.term,
        });
    }

    #[inline(always)]
    pub(crate) fn append_from(&mut self, first: LogId, entries: Entries, leader: NodeId) {
        let new = if entries.first_index() == first.index {
            entries
        } else {
            entries.starting_at(first.index)
        };
        if new.may_contain_configuration() {
            self.log.append(new.clone());
            self.adopt_from(&new);
        } else {
            self.log.append(new);
        }
        let (last, source) = (self.log.last(), AppendSource::Leader(leader));
        self.emit(|| Event::Appended { first, last, source });
    }

    /// Raises the commit index. The log matches the leader's up to `matched`, or further if an earlier append of this
    /// leader has shown that. `commit` is the leader's commit index.
    pub(super) fn advance_commit(&mut self, leader: NodeId, matched: Index, commit: Index) {
        let RoleState::Follower(follower) = &mut self.state else {
            return;
        };
        follower.verified = follower.verified.max(matched);
        let verified = follower.verified;
        let upto = self.committable(verified, commit);
        if upto > self.commit {
            let causes = self.causes.clone();
            let why = self.config.events.then_some(CommitReason::LeaderSaid {
                leader,
                commit,
                verified,
            });
            self.commit_upto(upto, why, causes);
        }
    }

    /// Entries after `verified` may still be overwritten, even if the leader has committed an entry at their index.
    #[inline(always)]
    fn committable(&self, verified: Index, commit: Index) -> Index {
        if_off!(self.commit_capped_at_match => return commit.min(self.log.last().index));
        commit.min(verified)
    }
}

/// Answers.
impl Node {
    /// Acknowledges the entries up to `matched`, once they are on disk (figure 2).
    #[inline(always)]
    pub(crate) fn acknowledge(&mut self, leader: NodeId, mut matched: Index) {
        if_off!(self.acknowledges_what_matched => matched = self.log.last().index);
        let reply = Message::AppendEntriesReply(AppendReply::Accepted { matched });
        if self.durable.knows_term(self.term) && matched <= self.durable.last() {
            self.send(leader, self.term, reply);
        } else {
            self.send_when_saved(leader, reply);
        }
    }

    /// Refuses an append, because the log does not have the entry `previous`.
    #[inline(never)]
    pub(crate) fn refuse_append(&mut self, leader: NodeId, previous: LogId) {
        if previous.index <= self.commit {
            let against = DropReason::AgainstCommitted { commit: self.commit };
            self.on_conflicting_leader(leader, KIND, against);
            return;
        }
        // The optimization at the end of §5.3: the refusal contains the last entry that can still match the
        // leader's log, so that the leader can skip all conflicting entries of a term at once.
        let hint = self.log.last_within(previous.index, previous.term);
        let found = self.log.term_at(previous.index);
        self.emit(|| Event::AppendRefused {
            leader,
            previous,
            found,
            hint,
        });
        let previous = previous.index;
        self.reply(
            leader,
            Message::AppendEntriesReply(AppendReply::Refused { previous, hint }),
        );
    }

    /// Tells a leader from an older term the current term, so that it steps down.
    #[cold]
    pub(crate) fn refuse_stale_leader(
        &mut self,
        kind: MessageKind,
        leader: NodeId,
        term: Term,
        previous: Index,
    ) {
        self.drop_stale(kind, leader, term);
        let hint = LogId::ZERO;
        self.reply(
            leader,
            Message::AppendEntriesReply(AppendReply::Refused { previous, hint }),
        );
    }

    /// Returns `true` if an append without entries only raises the commit index, and so needs no answer: the leader
    /// already knows the matching entries, or will learn about them when they are on disk. If an earlier answer was
    /// lost, the leader sends an append without a commit index, which is always answered.
    #[inline(always)]
    pub(crate) fn is_commit_notice(&self, matched: Index, commit: Index) -> bool {
        let verified = self.verified();
        matched <= verified
            && self.committable(verified, commit) > self.commit
            && !self.config.answer_commit_notices
    }
}

/// Checks for appends that no correct leader sends.
impl Node {
    #[inline(always)]
    pub(crate) fn drops_malformed(&mut self, leader: NodeId, previous: LogId, entries: &Entries) -> bool {
        let is_malformed = !self.is_valid_append(previous, entries);
        if is_malformed {
            self.drop_message(KIND, leader, DropReason::Absurd);
        }
        is_malformed
    }

    /// `first` is the first entry that differs from this node's log.
    #[inline(always)]
    pub(crate) fn drops_contradiction(&mut self, leader: NodeId, first: LogId) -> bool {
        if first.index <= self.commit {
            self.on_conflicting_leader(leader, KIND, DropReason::AgainstCommitted { commit: self.commit });
            return true;
        }
        if first.index <= self.verified() {
            // §5.3: a leader only appends to its log, so it never contradicts entries that it sent earlier.
            self.drop_message(KIND, leader, DropReason::Absurd);
            return true;
        }
        false
    }

    /// Returns `true` if a leader of this term could have sent this append: consecutive entries after
    /// `previous`, with terms that never decrease and are not later than the current one.
    fn is_valid_append(&self, previous: LogId, entries: &Entries) -> bool {
        if previous.term > self.term || (previous.term.0 == 0) != (previous.index.0 == 0) {
            return false;
        }
        let (Some(first), Some(last)) = (entries.first(), entries.last()) else {
            return true;
        };
        // Only the first index must be checked, because `Entries` always have consecutive indexes.
        let follows =
            previous.index.next() == first.index && previous.index.plus(entries.len()) <= Index::LAST;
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
