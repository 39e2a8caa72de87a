//! The AppendEntries RPC at its receiver (figure 2). `role/replication.rs` sends the requests.

use crate::role::state::RoleState;
use crate::{
    AppendReply, AppendSource, CommitReason, DropReason, Entries, Event, Index, LogId, Message, MessageKind,
    Node, NodeId, Term,
};

const KIND: MessageKind = MessageKind::AppendEntries;

/// The arguments of an AppendEntries, apart from the entries.
#[derive(Clone, Copy)]
pub(crate) struct AppendRequest {
    /// `leaderId`.
    pub(crate) leader: NodeId,
    pub(crate) term: Term,
    /// `prevLogTerm` and `prevLogIndex`.
    pub(crate) previous: LogId,
    /// The number of entries.
    pub(crate) count: u64,
    /// `leaderCommit`.
    pub(crate) commit: Index,
}

impl Node {
    #[inline(always)]
    pub(super) fn on_append_entries(&mut self, request: AppendRequest, entries: Entries) {
        let (leader, previous) = (request.leader, request.previous);

        // 1. Refuse if term < currentTerm (§5.1).
        if self.is_from_old_term(request) {
            return self.refuse_stale_leader(KIND, leader, request.term, previous.index);
        }
        // The sender leads this term: become its follower, and restart the election timer (§5.2).
        if !self.follow(leader, KIND) || self.drops_malformed(request, &entries) {
            return;
        }

        // 2. Refuse if the log has no entry at prevLogIndex with prevLogTerm (§5.3).
        if !self.has_previous_entry(request) {
            return self.refuse_append(request);
        }

        // After steps 3 and 4, the log matches the leader's up to here. A snapshot always matches.
        let matched = previous.index.plus(request.count).max(self.log.base().index);
        let needs_answer = !entries.is_empty() || !self.is_commit_notice(matched, request.commit);
        let first_new = self.first_new(request, &entries);
        if first_new.is_some_and(|first| self.drops_contradiction(request, first)) {
            return;
        }

        // 3. If an entry conflicts with a new one, delete it and all that follow it (§5.3).
        if let Some(conflict) = self.first_conflict(first_new, &entries) {
            self.truncate(conflict, leader);
        }

        // 4. Append the entries that are not in the log yet.
        if let Some(first) = self.first_to_append(first_new, &entries) {
            self.append_from(first, entries, leader);
        }

        // 5. Raise commitIndex to min(leaderCommit, index of the last new entry).
        self.advance_commit(request, matched);
        if needs_answer {
            self.acknowledge(leader, matched);
        }
        if !self.config.variant.has_separate_heartbeats() {
            self.repeat_reads(leader);
        }
    }
}

/// What the steps ask. The last line of each function is the paper's answer.
impl Node {
    #[inline(always)]
    fn is_from_old_term(&mut self, request: AppendRequest) -> bool {
        if_edited!(self.has_edits_for(request) => return self.edited_old_term(request));
        if_off!(self.stale_appends_refused => return false);
        request.term < self.term
    }

    #[inline(always)]
    fn has_previous_entry(&self, request: AppendRequest) -> bool {
        if_edited!(self.has_edits_for(request) => return self.edited_accept(request));
        if_off!(self.append_checks_previous_term => return request.previous.index <= self.log.last().index);
        self.has_entry(request.previous)
    }

    /// Entries that a snapshot has replaced were committed, so they match the leader's log.
    #[inline(always)]
    fn has_entry(&self, id: LogId) -> bool {
        id.index < self.log.base().index || self.log.term_at(id.index) == Some(id.term)
    }

    /// Returns the first of these entries that is missing in the log, or has another term there. So a late append
    /// that is shorter than the log removes nothing.
    #[inline(always)]
    fn first_new(&mut self, request: AppendRequest, entries: &Entries) -> Option<LogId> {
        if_edited!(self.has_edits_for(request) => return self.edited_first_new(request, entries));
        let first = entries.first()?;
        // Fast path for the usual case: all entries are new.
        if first.index > self.log.last().index {
            return Some(first);
        }
        let mut ids = entries.iter().map(|entry| entry.id);
        ids.find(|id| !self.has_entry(*id))
    }

    /// A new entry conflicts with the log if that already has an entry at its index.
    #[inline(always)]
    fn first_conflict(&self, first_new: Option<LogId>, entries: &Entries) -> Option<LogId> {
        if first_new.is_none() {
            if_off!(self.truncates_only_on_conflict => return self.first_after(entries));
        }
        if_off!(self.truncates_conflicts => return None);
        first_new.filter(|first| first.index <= self.log.last().index)
    }

    #[inline(always)]
    fn first_to_append(&self, first_new: Option<LogId>, entries: &Entries) -> Option<LogId> {
        if_off!(self.truncates_conflicts => return self.first_beyond_log(entries, first_new));
        first_new
    }

    #[inline(always)]
    fn new_commit_index(&mut self, request: AppendRequest, verified: Index) -> Index {
        if_edited!(self.has_edits_for(request) => return self.edited_follow(request));
        self.committable(verified, request.commit)
    }

    /// Entries after `verified` may still be overwritten, even if the leader has committed an entry at their index.
    #[inline(always)]
    fn committable(&self, verified: Index, commit: Index) -> Index {
        if_off!(self.commit_capped_at_match => return commit.min(self.log.last().index));
        commit.min(verified)
    }
}

/// What the steps do.
impl Node {
    /// Removes the entry that differs from the leader's entry `first`, and all that follow it.
    #[inline(never)]
    fn truncate(&mut self, first: LogId, leader: NodeId) {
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
    fn append_from(&mut self, first: LogId, entries: Entries, leader: NodeId) {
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

    #[inline(always)]
    pub(super) fn advance_commit(&mut self, request: AppendRequest, matched: Index) {
        let verified = self.note_match(matched);
        let upto = self.new_commit_index(request, verified);
        self.commit_as_told(request.leader, request.commit, upto);
    }

    /// Returns how far the log is known to match the leader's: up to `matched`, or further if an earlier append of this
    /// leader has shown that.
    #[inline(always)]
    pub(super) fn note_match(&mut self, matched: Index) -> Index {
        let RoleState::Follower(follower) = &mut self.state else {
            return Index::ZERO;
        };
        if !self.config.variant.remembers_matches() {
            follower.verified = Index::ZERO;
        }
        follower.verified = follower.verified.max(matched);
        follower.verified
    }

    /// Raises the commit index to `upto`. `commit` is the leader's.
    #[inline(always)]
    pub(super) fn commit_as_told(&mut self, leader: NodeId, commit: Index, upto: Index) {
        if upto > self.commit {
            let why = self.config.events.then(|| CommitReason::LeaderSaid {
                leader,
                commit,
                verified: self.verified(),
            });
            self.commit_upto(upto, why, self.causes.clone());
        }
    }
}

/// Answers.
impl Node {
    /// Acknowledges the entries up to `matched`, once they are on disk (figure 2).
    #[inline(always)]
    pub(super) fn acknowledge(&mut self, leader: NodeId, mut matched: Index) {
        if_off!(self.acknowledges_what_matched => matched = self.log.last().index);
        let reply = Message::AppendEntriesReply(AppendReply::Accepted { matched });
        if self.durable.knows_term(self.term) && matched <= self.durable.last() {
            self.send(leader, self.term, reply);
        } else {
            self.send_when_saved(leader, reply);
        }
    }

    /// Refuses an append, because the log does not have its previous entry.
    #[inline(always)]
    fn refuse_append(&mut self, request: AppendRequest) {
        let (leader, previous) = (request.leader, request.previous);
        // The optimization at the end of §5.3: the refusal contains the last entry that can still match the
        // leader's log, so that the leader can skip all conflicting entries of a term at once.
        let hint = self.log.last_within(previous.index, previous.term);
        if_edited!(self.is_refusal_due_to_edit(request) => return self.send_refusal(leader, previous.index, hint));
        if previous.index <= self.commit {
            let against = DropReason::AgainstCommitted { commit: self.commit };
            return self.on_conflicting_leader(leader, KIND, against);
        }
        let found = self.log.term_at(previous.index);
        self.emit(|| Event::AppendRefused {
            leader,
            previous,
            found,
            hint,
        });
        self.send_refusal(leader, previous.index, hint);
    }

    /// Tells a leader from an older term the current term, so that it steps down.
    #[cold]
    pub(super) fn refuse_stale_leader(
        &mut self,
        kind: MessageKind,
        leader: NodeId,
        term: Term,
        previous: Index,
    ) {
        self.drop_stale(kind, leader, term);
        // The sender may lead the current term by now, and must not take this for a log inconsistency.
        let has_hints = self.config.variant.has_hints_in_refusals();
        let previous = if has_hints { previous } else { Index::ZERO };
        self.send_refusal(leader, previous, LogId::ZERO);
    }

    fn send_refusal(&mut self, leader: NodeId, previous: Index, hint: LogId) {
        let refused = AppendReply::Refused { previous, hint };
        self.reply(leader, Message::AppendEntriesReply(refused));
    }

    /// Returns `true` if an append without entries only raises the commit index, and so needs no answer: the leader
    /// already knows the matching entries, or will learn about them when they are on disk. If an earlier answer was
    /// lost, the leader sends an append without a commit index, which is always answered.
    #[inline(always)]
    fn is_commit_notice(&self, matched: Index, commit: Index) -> bool {
        let verified = self.verified();
        self.config.variant.has_commit_notices()
            && matched <= verified
            && self.committable(verified, commit) > self.commit
            && !self.config.answer_commit_notices
    }
}
