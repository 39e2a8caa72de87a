//! Followers: accepting entries and commit indexes from the leader (§5.3).

use crate::role::state::RoleState;
use crate::{
    AppendReply, AppendSource, CommitReason, Configuration, DropReason, Entries, Entry, Event, HaltReason,
    Index, LogId, Message, MessageKind, Node, NodeId, Outcome, Output, Payload, RoleReason, Round, Term,
    TimerReason,
};

impl Node {
    /// Accepts `leader` as the leader of the current term. Returns `false` if this node is the leader itself,
    /// or if it follows another leader and `leader` is not a member.
    #[inline(always)]
    pub(crate) fn follow(&mut self, leader: NodeId, kind: MessageKind) -> bool {
        match &mut self.state {
            RoleState::Leader(_) => {
                self.on_conflicting_leader(leader, kind, DropReason::TwoLeaders);
                return false;
            }
            RoleState::PreCandidate(_) | RoleState::Candidate(_) => {
                // §5.2: a candidate that hears from the leader of its term becomes a follower.
                self.become_follower(Some(leader), RoleReason::HeardLeader { leader });
            }
            RoleState::Follower(follower) => {
                let follows_another = follower.leader.is_some_and(|(known, _)| known != leader);
                if follows_another && !self.configuration.is_member(leader) {
                    self.on_conflicting_leader(leader, kind, DropReason::TwoLeaders);
                    return false;
                }
            }
        }
        let (now, term) = (self.now, self.term);
        self.leader_seen = now;
        self.counted_as_voter = false;
        if let RoleState::Follower(follower) = &mut self.state {
            let known = follower.leader.replace((leader, now)).map(|(leader, _)| leader);
            if known != Some(leader) {
                self.emit(|| Event::FollowsLeader { leader, term });
            }
        }
        if self.config.rules.leader_heard_resets_timer() {
            self.reset_election_timer(TimerReason::HeardLeader { leader });
        }
        true
    }

    /// Appends the leader's entries, if the log has the entry before them (§5.3).
    #[inline(always)]
    pub(crate) fn on_append(&mut self, leader: NodeId, previous: LogId, entries: Entries, commit: Index) {
        if !self.follow(leader, MessageKind::AppendEntries) {
            return;
        }
        if !self.is_valid_append(previous, &entries) {
            self.drop_message(MessageKind::AppendEntries, leader, DropReason::Absurd);
            return;
        }
        // Entries that a snapshot replaced were committed, so they match the leader's log.
        let base = self.log.base().index;
        if previous.index >= base && !self.has_entry(previous) {
            self.refuse_append(leader, previous);
            return;
        }
        let (has_entries, matched) = (!entries.is_empty(), previous.index.plus(entries.len()).max(base));
        if has_entries && !self.append_from_leader(leader, entries) {
            return;
        }
        let (verified, committed) = (self.verified(), self.commit);
        self.advance_commit(leader, matched, commit);
        // An append that only raises the commit index needs no answer: the leader already knows the matching
        // entries, or will learn about them when they are on disk. If an earlier answer was lost, the leader
        // sends an append without a commit index, which is always answered.
        let only_commits = !has_entries && matched <= verified && self.commit > committed;
        if !only_commits || self.config.answer_commit_notices {
            self.acknowledge(leader, matched);
        }
    }

    /// Refuses an append, because the log does not have the entry `previous`.
    #[inline(never)]
    fn refuse_append(&mut self, leader: NodeId, previous: LogId) {
        if previous.index <= self.commit {
            let against = DropReason::AgainstCommitted { commit: self.commit };
            self.on_conflicting_leader(leader, MessageKind::AppendEntries, against);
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
        !(entries.may_configure() && entries.iter().any(unreadable))
    }

    /// Appends the entries that are not in the log yet. Returns `false` if a leader of this term cannot have
    /// sent them.
    fn append_from_leader(&mut self, leader: NodeId, entries: Entries) -> bool {
        // §5.3: entries are removed only if one of them differs from the leader's. A late append that is
        // shorter than the log removes nothing.
        let Some(first) = self.first_new(&entries) else {
            self.truncate_without_conflict(entries.last_index(), leader);
            return true;
        };
        if first.index <= self.commit {
            let against = DropReason::AgainstCommitted { commit: self.commit };
            self.on_conflicting_leader(leader, MessageKind::AppendEntries, against);
            return false;
        }
        if first.index <= self.verified() {
            // §5.3: a leader only appends to its log, so it never contradicts entries that it sent earlier.
            self.drop_message(MessageKind::AppendEntries, leader, DropReason::Absurd);
            return false;
        }
        let Some(first) = self.resolve_conflict(first, &entries, leader) else {
            return true;
        };
        let new = if entries.first_index() == first.index {
            entries
        } else {
            entries.starting_at(first.index)
        };
        if new.may_configure() {
            self.log.append(new.clone());
            self.adopt_from(&new);
        } else {
            self.log.append(new);
        }
        let last = self.log.last();
        self.emit(|| Event::Appended {
            first,
            last,
            source: AppendSource::Leader(leader),
        });
        true
    }

    /// Returns the first of these entries that is missing in the log, or has another term there.
    fn first_new(&self, entries: &Entries) -> Option<LogId> {
        match entries.first() {
            // Fast path for the usual case: all entries are new.
            Some(first) if first.index > self.log.last().index => Some(first),
            _ => {
                let base = self.log.base().index;
                let differs = |id: &LogId| id.index >= base && self.log.term_at(id.index) != Some(id.term);
                entries.iter().map(|entry| entry.id).find(differs)
            }
        }
    }

    /// The last entry that is known to match the leader's log.
    pub(crate) const fn verified(&self) -> Index {
        if let RoleState::Follower(follower) = &self.state {
            follower.verified
        } else {
            Index::ZERO
        }
    }

    /// Removes the entry that differs from the leader's entry `first`, and all that follow it.
    #[inline(never)]
    fn truncate(&mut self, first: LogId, leader: NodeId) {
        let last = self.log.last();
        let removed = LogId::new(self.log.term_at(first.index).unwrap_or_default(), first.index);
        self.log.truncate_from(first.index);
        self.durable.truncated_from(first.index, &self.config.rules);
        self.loads.void_from(first.index);
        self.answer_truncated(first);
        self.revert_membership(first.index.previous());
        self.emit(|| Event::Truncated {
            first: removed,
            last,
            leader,
            theirs: first.term,
        });
    }

    /// Acknowledges the entries up to `matched`, once they are on disk (figure 2).
    #[inline(always)]
    pub(crate) fn acknowledge(&mut self, leader: NodeId, matched: Index) {
        let matched = self.confirmed(matched);
        let reply = Message::AppendEntriesReply(AppendReply::Accepted { matched });
        if self.durable.knows_term(self.term) && matched <= self.durable.last() {
            self.send(leader, self.term, reply);
        } else {
            self.send_when_saved(leader, reply);
        }
    }

    /// Called when a message comes from a second leader in the same term, or conflicts with committed
    /// entries. If the sender is not in this node's configuration, the two nodes were started with different
    /// first members, and this node must halt.
    #[inline(never)]
    pub(crate) fn on_conflicting_leader(&mut self, leader: NodeId, kind: MessageKind, why: DropReason) {
        self.drop_message(kind, leader, why);
        if !self.configuration.is_member(leader) {
            self.halt(HaltReason::OtherFirstMembers { leader });
        }
    }

    /// Handles a heartbeat. Its commit index is never higher than the last entry that this node has
    /// acknowledged.
    pub(crate) fn on_heartbeat(&mut self, leader: NodeId, commit: Index, round: Round) {
        if !self.follow(leader, MessageKind::Heartbeat) {
            return;
        }
        let last = self.log.last().index;
        if commit > last {
            // The log lacks entries that this node has acknowledged, so its disk has lost data.
            self.halt(HaltReason::LogLost { commit, last });
            return;
        }
        self.advance_commit(leader, commit, commit);
        let answer = if self.config.lease_reads {
            let lasts = self.config.election_timeout_min;
            self.promises.give(leader, self.now.plus(lasts));
            Message::HeartbeatPromise { round, lasts }
        } else {
            Message::HeartbeatReply { round }
        };
        self.reply(leader, answer);
        self.repeat_reads(leader);
    }

    /// Raises the commit index. The log matches the leader's up to `matched`, and `commit` is the leader's
    /// commit index.
    pub(crate) fn advance_commit(&mut self, leader: NodeId, matched: Index, commit: Index) {
        let RoleState::Follower(follower) = &mut self.state else {
            return;
        };
        follower.verified = follower.verified.max(matched);
        let verified = follower.verified;
        // §5.3: commitIndex = min(leaderCommit, index of last new entry).
        let upto = commit.min(self.may_commit_upto(verified));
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
}

/// The rules for appends. A simulator can switch each of them off ([`crate::Rules`]).
impl Node {
    /// Returns `true` if the log has this entry, with the same term.
    fn has_entry(&self, id: LogId) -> bool {
        let found: Option<Term> = self.log.term_at(id.index);
        found == Some(id.term) || found.is_some() && !self.config.rules.append_checks_previous_term()
    }

    /// Removes entries that conflict with the leader's. Returns the first entry to append, or `None` if there
    /// is none.
    fn resolve_conflict(&mut self, first: LogId, entries: &Entries, leader: NodeId) -> Option<LogId> {
        let last = self.log.last().index;
        if first.index > last {
            return Some(first);
        }
        if self.config.rules.truncates_conflicts() {
            self.truncate(first, leader);
            return Some(first);
        }
        // Without the rule `truncates_conflicts`, keep the conflicting entries, and append only after the end
        // of the log.
        let first = LogId::new(first.term, last.next());
        (entries.last_index() >= first.index).then_some(first)
    }

    /// Does nothing, unless a simulator has switched off the rule `truncates_only_on_conflict`. Without that
    /// rule, an append removes all entries after its last one.
    fn truncate_without_conflict(&mut self, last: Index, leader: NodeId) {
        let is_shorter = last >= self.log.base().index && last < self.log.last().index;
        if is_shorter && !self.config.rules.truncates_only_on_conflict() {
            self.truncate(LogId::new(self.term, last.next()), leader);
        }
    }

    /// Does nothing, because another node may still commit a removed entry. If a simulator has switched off
    /// the rule `truncation_decides_nothing`, tells the clients of the removed entries that their commands
    /// were superseded.
    fn answer_truncated(&mut self, first: LogId) {
        if self.config.rules.truncation_decides_nothing() {
            return;
        }
        while let Some((proposed, ticket)) = self.proposals.next_from(first.index) {
            let outcome = Outcome::Superseded {
                proposed,
                by: first.term,
            };
            self.output(Output::Reply(ticket, outcome), self.causes.clone());
        }
    }

    /// Returns the last entry to acknowledge: the last one that matches the leader's log, not the end of this
    /// log.
    fn confirmed(&self, matched: Index) -> Index {
        if self.config.rules.acknowledges_what_matched() {
            matched
        } else {
            self.log.last().index
        }
    }

    /// Returns the last entry that a follower may commit: the last one that matches the leader's log.
    fn may_commit_upto(&self, verified: Index) -> Index {
        if self.config.rules.commit_capped_at_match() {
            verified
        } else {
            self.log.last().index
        }
    }
}
