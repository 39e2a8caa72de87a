//! What edited rules answer to the questions of the handlers. The handlers act on the answers.

use super::node::Answer;
use super::{Name, Rpc, RuleName, Value};
use crate::membership::quorum::VoteResult;
use crate::role::state::RoleState;
use crate::rpc::append_entries::AppendRequest;
use crate::rpc::request_vote::VoteRequest;
use crate::{Entries, Index, LogId, Message, MessageKind, Node, NodeId, RoleReason, Term, VoteRefusal};
use alloc::vec::Vec;

/// A leader tries the match indexes as `N`, and this many entries at the end of its log. The limit keeps a rule that
/// never commits from making each reply slower than the last.
const COMMIT_CANDIDATES_MAX: u64 = 64;

/// Terms and elections.
impl Node {
    /// `None` leaves the decision to the handler.
    #[allow(clippy::wildcard_enum_match_arm, reason = "figure 2 has no other messages")]
    #[inline]
    pub(crate) fn edited_new_term(&mut self, from: NodeId, term: Term, kind: MessageKind) -> Option<bool> {
        use MessageKind as Kind;
        self.edits.rules.as_ref()?;
        let message = match kind {
            Kind::RequestVote => Rpc::RequestVote,
            Kind::AppendEntries | Kind::Heartbeat | Kind::InstallSnapshot => Rpc::AppendEntries,
            Kind::RequestVoteReply | Kind::AppendEntriesReply | Kind::HeartbeatReply => Rpc::Reply,
            _ => return None,
        };
        let fields = [(Name::Term, term.into()), (Name::Message, Value::Rpc(message))];
        Some(
            self.decide(RuleName::NewTerm, Some(from), &fields)?
                .result
                .is_true(),
        )
    }

    /// Returns the reason to refuse a vote. `refusal` is the handler's own.
    pub(crate) fn edited_vote(
        &mut self,
        request: VoteRequest,
        refusal: Option<VoteRefusal>,
    ) -> Option<VoteRefusal> {
        let (candidate, theirs, ours) = (request.candidate, request.last, self.log.last());
        let fields = [
            (Name::Term, request.term.into()),
            (Name::CandidateId, Value::Node(candidate)),
            (Name::LastLogIndex, theirs.index.into()),
            (Name::LastLogTerm, theirs.term.into()),
        ];
        let answer = (!request.is_pre_vote).then(|| self.decide(RuleName::Vote, Some(candidate), &fields));
        let Some(answer) = answer.flatten() else {
            return refusal;
        };
        if answer.result.is_true() {
            let leader = self.winner_of_election(request).filter(|_| !self.skips_guards());
            return leader.map(|leader| VoteRefusal::LeaderKnown { leader });
        }
        Some(match (refusal, self.vote) {
            _ if answer.by_paper.is_true() => VoteRefusal::EditedRule,
            // An edit of `new-term` has left this node in its term, with its vote.
            (_, Some(vote)) if vote != candidate && request.term > self.term => {
                VoteRefusal::AlreadyVoted { vote }
            }
            (Some(VoteRefusal::LeaderKnown { .. }), _) if self.skips_guards() => {
                VoteRefusal::LogBehind { theirs, ours }
            }
            _ => refusal.unwrap_or(VoteRefusal::EditedRule),
        })
    }

    /// `counted` is the result by a majority.
    pub(crate) fn edited_win(
        &mut self,
        votes: u32,
        refusals: u32,
        counted: VoteResult,
    ) -> Option<VoteResult> {
        let is_election = matches!(self.state, RoleState::Candidate(_)) && !self.configuration.is_joint();
        is_election.then_some(())?;
        let fields = |votes| [(Name::Votes, Value::count(votes))];
        if self.decide(RuleName::Win, None, &fields(votes))?.result.is_true() {
            return Some(VoteResult::Won);
        }
        let voters = u32::try_from(self.configuration.voters().len()).ok()?;
        let mut possible = (votes..=voters.saturating_sub(refusals))
            .filter_map(|votes| self.ask(RuleName::Win, &fields(votes)));
        let is_lost = counted == VoteResult::Lost && !possible.any(|answer| answer.result.is_true());
        Some(if is_lost {
            VoteResult::Lost
        } else {
            VoteResult::Pending
        })
    }
}

/// Appends.
impl Node {
    /// Edits do not decide about entries that a snapshot has replaced.
    #[inline]
    pub(crate) fn has_edits_for(&self, request: AppendRequest) -> bool {
        self.edits.rules.is_some() && request.previous.index >= self.log.base().index
    }

    #[inline]
    pub(crate) fn skips_guards_for(&self, request: AppendRequest) -> bool {
        self.skips_guards() && self.has_edits_for(request)
    }

    /// Step 1. `accept` is one expression for steps 1 and 2, and its decision is reported here.
    #[inline(never)]
    pub(crate) fn edited_old_term(&mut self, request: AppendRequest) -> bool {
        let leader = request.leader;
        let answer = self.decide(RuleName::Accept, Some(leader), &append_fields(request, []));
        let accepts = answer.is_some_and(|answer| answer.result.is_true());
        if accepts && self.skips_guards() && self.leader().is_some_and(|known| known != leader) {
            // What was known about another leader's log says nothing about this one.
            self.become_follower(None, RoleReason::HeardLeader { leader });
        }
        !accepts && request.term < self.term
    }

    /// Step 2.
    #[inline(never)]
    pub(crate) fn edited_accept(&self, request: AppendRequest) -> bool {
        (self.evaluate(RuleName::Accept, &append_fields(request, []))).is_some_and(Value::is_true)
    }

    /// Returns `true` if the handler's explanation of a refusal would be wrong: the paper's rule accepts the append, or
    /// the append contradicts a committed entry, which only an edit makes possible.
    pub(crate) fn is_refusal_due_to_edit(&self, request: AppendRequest) -> bool {
        let answer = || self.ask(RuleName::Accept, &append_fields(request, []));
        self.skips_guards_for(request)
            && (request.previous.index <= self.commit
                || answer().is_some_and(|answer| answer.by_paper.is_true()))
    }

    /// Steps 3 and 4. An entry is new if the log ends before it, or if `delete` says so.
    #[inline(never)]
    pub(crate) fn edited_first_new(&mut self, request: AppendRequest, entries: &Entries) -> Option<LogId> {
        let last = self.log.last().index;
        let first_new = entries.iter().map(|entry| entry.id).find(|id| {
            let own = [(Name::Index, id.index.into()), (Name::EntryTerm, id.term.into())];
            let answer = (id.index <= last).then(|| {
                self.decide(
                    RuleName::Delete,
                    Some(request.leader),
                    &append_fields(request, own),
                )
            });
            answer.flatten().is_none_or(|answer| answer.result.is_true())
        });
        // A log cannot have a gap. A node that accepts entries beyond its end acknowledges them, but stores nothing.
        first_new.filter(|first| first.index <= last.next())
    }

    /// Step 5. The new commit index neither falls nor exceeds the log.
    #[inline(never)]
    pub(crate) fn edited_follow(&mut self, request: AppendRequest) -> Index {
        let last = self.log.last().index;
        // Edits can accept entries without storing them, and delete entries that have matched.
        if let RoleState::Follower(follower) = &mut self.state {
            follower.verified = follower.verified.min(last);
        }
        let fields = append_fields(request, [(Name::LastNewIndex, self.verified().into())]);
        let Some(Answer { result, by_paper }) = self.ask(RuleName::Follow, &fields) else {
            return self.commit;
        };
        let [upto, by_paper] =
            [result, by_paper].map(|value| Index(value.number().unwrap_or(0)).min(last).max(self.commit));
        let (result, by_paper) = (upto.into(), by_paper.into());
        self.report(
            RuleName::Follow,
            Some(request.leader),
            &fields,
            Answer { result, by_paper },
        );
        upto
    }

    /// In the paper, a heartbeat is an empty append, so `accept` and `follow` also get messages that test a log but
    /// do not repair it. Our heartbeats test nothing, so a follower that is being probed gets such an append, too.
    pub(crate) fn send_heartbeat_of_paper(&mut self, follower: NodeId) -> Option<()> {
        let RoleState::Leader(leader) = &self.state else {
            return None;
        };
        let progress = &leader.peer(follower).filter(|_| self.skips_guards())?.progress;
        let previous = (!progress.is_streaming()).then(|| progress.next.previous())?;
        let message = Message::AppendEntries {
            previous: LogId::new(self.log.term_at(previous)?, previous),
            entries: Entries::EMPTY,
            commit: self.commit,
        };
        self.send(follower, self.term, message);
        Some(())
    }
}

/// The leader's commit index.
impl Node {
    #[inline]
    pub(crate) fn has_edits_for_commit(&self) -> bool {
        self.edits.rules.is_some() && !self.configuration.is_joint()
    }

    /// Returns the last entry that `commit` commits.
    #[inline(never)]
    pub(crate) fn edited_commit(&mut self) -> Option<LogId> {
        let RoleState::Leader(leader) = &self.state else {
            return None;
        };
        let voters = self.configuration.voters().iter();
        let stored: Vec<_> = voters
            .map(|voter| self.stored_on(leader, self.stored_here(), *voter))
            .collect();
        let (last, commit) = (self.log.last().index, self.commit);
        let candidates = core::iter::successors(Some(last), |n| lower_candidate(*n, last, &stored));
        let mut has_departed = false;
        for n in candidates.take_while(|n| *n > commit) {
            let copies = stored.iter().filter(|stored| **stored >= n).count();
            let fields = [(Name::N, n.into()), (Name::Copies, Value::count(copies))];
            let answer = self.ask(RuleName::Commit, &fields)?;
            // One event tells that the paper's rule would commit. Those for lower indexes would only repeat it.
            if !has_departed || self.edits.reports_all {
                self.report(RuleName::Commit, None, &fields, answer);
            }
            has_departed |= answer.by_paper.is_true();
            if answer.result.is_true() {
                return Some(LogId::new(self.log.term_at(n).unwrap_or_default(), n));
            }
        }
        None
    }
}

fn lower_candidate(n: Index, last: Index, stored: &[Index]) -> Option<Index> {
    if last.since(n) < COMMIT_CANDIDATES_MAX {
        return Some(n.previous());
    }
    stored.iter().copied().filter(|stored| *stored < n).max()
}

/// Returns the fields of an append, and at most two more.
fn append_fields<const N: usize>(request: AppendRequest, more: [(Name, Value); N]) -> [(Name, Value); 8] {
    let term = (Name::Term, request.term.into());
    let more = |position: usize| more.get(position).copied().unwrap_or(term);
    [
        term,
        (Name::LeaderId, Value::Node(request.leader)),
        (Name::PrevLogIndex, request.previous.index.into()),
        (Name::PrevLogTerm, request.previous.term.into()),
        (Name::Entries, Value::count(request.count)),
        (Name::LeaderCommit, request.commit.into()),
        more(0),
        more(1),
    ]
}
