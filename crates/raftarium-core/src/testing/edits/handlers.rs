//! How a node acts on edited rules. The handler of each rule has one line that calls a function of this file.

use super::decision::Scope;
use super::{Decision, EditedRules, Inputs, Name, Rpc, RuleName, Value};
use crate::log::persistence::PersistenceState;
use crate::membership::quorum::VoteResult;
use crate::role::state::RoleState;
use crate::rpc::request_vote::VoteRequest;
use crate::{
    AppendReply, CommitReason, Config, Entries, Event, Index, Input, Instant, LogId, Message, MessageKind,
    Node, NodeId, Output, RecoverError, Recovered, RoleReason, Term, VoteRefusal,
};
use alloc::borrow::ToOwned;
use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;

/// A leader tries the match indexes as `N`, and this many entries at the end of its log. The limit keeps a rule that
/// never commits from making each reply slower than the last.
const COMMIT_CANDIDATES_MAX: u64 = 64;

/// The edited rules of a node, if it has any.
#[derive(Clone, Debug, Default)]
pub(crate) struct Edits {
    pub(crate) rules: Option<Arc<EditedRules>>,
    /// `false` if only the decisions that differ from the paper's are events.
    reports_all: bool,
}

/// The values of the names that are not the state of the node.
type Fields<'a> = &'a [(Name, Value)];

/// `leaderId`, `term`, the entry before the sent ones, and `leaderCommit`.
type Append = (NodeId, Term, LogId, Index);

struct NodeScope<'a>(&'a Node, Fields<'a>);

impl Scope for NodeScope<'_> {
    #[allow(clippy::wildcard_enum_match_arm, reason = "the other names are fields")]
    fn value_of(&self, name: Name) -> Value {
        let Self(node, fields) = self;
        match name {
            Name::CurrentTerm => node.term.into(),
            Name::VotedFor => node.vote.map_or(Value::None, Value::Node),
            Name::CommitIndex => node.commit.into(),
            Name::MyLastLogIndex => node.log.last().index.into(),
            Name::MyLastLogTerm => node.log.last().term.into(),
            Name::Nodes => Value::count(node.configuration.voters().len()),
            _ => (fields.iter().find(|(field, _)| *field == name)).map_or(Value::None, |(_, value)| *value),
        }
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        self.0.log.term_at(index)
    }
}

#[derive(Clone, Copy)]
struct Answer {
    result: Value,
    by_paper: Value,
}

impl Node {
    /// Lets these rules decide from now on. The switches of [`crate::Rules`] for the same decisions then have no
    /// effect, and the node cannot be serialized. Requires the feature `mutants`.
    pub fn follow_edits(&mut self, rules: Arc<EditedRules>) {
        self.edits.rules = Some(rules);
    }

    /// Like [`Node::recover`], followed by [`Node::follow_edits`]. It accepts a log whose terms are out of order,
    /// which edited rules can leave behind. Requires the feature `mutants`.
    ///
    /// # Errors
    /// The other errors of [`Node::recover`].
    pub fn recover_with_edits(
        config: Config,
        mut recovered: Recovered,
        now: Instant,
        rules: Arc<EditedRules>,
    ) -> Result<Self, RecoverError> {
        let base = recovered.snapshot.as_ref().map(|snapshot| snapshot.last.index);
        let follows =
            recovered.entries.first().map(|first| first.index.previous()) == Some(base.unwrap_or_default());
        let is_unchecked =
            rules.departs_from_paper() && follows && recovered.entries.last_index() <= Index::LAST;
        let unchecked = is_unchecked.then(|| core::mem::take(&mut recovered.entries));
        let mut node = Self::recover(config, recovered, now)?;
        if let Some(entries) = unchecked {
            node.log.append(entries.clone());
            node.durable = PersistenceState::recovered(node.hard_state(), node.log.last().index);
            node.adopt_from(&entries);
        }
        node.follow_edits(rules);
        Ok(node)
    }

    /// Returns what the seven rules would decide about an input, in order. Without edits, they are the paper's.
    /// Requires the feature `mutants`.
    #[must_use]
    pub fn decisions(&self, now: Instant, input: Input) -> Vec<Decision> {
        let mut copy = self.clone();
        copy.outbox.clear();
        copy.edits.rules.get_or_insert_default();
        (copy.edits.reports_all, copy.config.events) = (true, true);
        let mut decisions = Vec::new();
        if copy.handle(now, input).is_ok() {
            for (output, _) in copy.outbox {
                if let Output::Event(Event::RuleDecided(decision)) = output {
                    decisions.push(*decision);
                }
            }
        }
        decisions
    }

    /// Returns `true` unless the node's checks for impossible messages would hide the harm of an edit.
    fn keeps_guards(&self) -> bool {
        (self.edits.rules.as_ref()).is_none_or(|rules| !rules.departs_from_paper())
    }

    /// Returns `None` if the node has no edited rules.
    fn ask(&self, rule: RuleName, fields: Fields<'_>) -> Option<Answer> {
        let (rules, scope) = (self.edits.rules.as_ref()?, NodeScope(self, fields));
        let by_paper = rules.papers[rule as usize].evaluate_in(&scope);
        let edit = rules.edits[rule as usize].as_ref();
        let result = edit.map_or(by_paper, |edit| edit.evaluate_in(&scope));
        Some(Answer { result, by_paper })
    }

    fn report(&mut self, rule: RuleName, from: Option<NodeId>, fields: Fields<'_>, answer: Answer) {
        let Answer { result, by_paper } = answer;
        let is_wanted = self.config.events && (self.edits.reports_all || result != by_paper);
        let Some(rules) = self.edits.rules.as_ref().filter(|_| is_wanted) else {
            return;
        };
        let decision = Decision {
            rule,
            text: rules.get(rule).text().to_owned(),
            from,
            inputs: Inputs::record(rule, &NodeScope(self, fields), &self.log),
            result,
            by_paper,
        };
        self.emit(|| Event::RuleDecided(Box::new(decision)));
    }

    fn decide(&mut self, rule: RuleName, from: Option<NodeId>, fields: Fields<'_>) -> Option<Answer> {
        let answer = self.ask(rule, fields)?;
        self.report(rule, from, fields, answer);
        Some(answer)
    }
}

/// Terms and elections. `None` leaves a decision to the handler.
impl Node {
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

    pub(crate) fn edited_vote(&mut self, request: VoteRequest) -> Option<()> {
        let (candidate, theirs, ours) = (request.candidate, request.last, self.log.last());
        let fields = [
            (Name::Term, request.term.into()),
            (Name::CandidateId, Value::Node(candidate)),
            (Name::LastLogIndex, theirs.index.into()),
            (Name::LastLogTerm, theirs.term.into()),
        ];
        (!request.is_pre_vote).then_some(())?;
        let answer = self.decide(RuleName::Vote, Some(candidate), &fields)?;
        let leader = self.winner_of_election(request).filter(|_| self.keeps_guards());
        let leader_known = leader.map(|leader| VoteRefusal::LeaderKnown { leader });
        let refusal = if answer.result.is_true() {
            leader_known.or_else(|| self.lease_forbids_vote(request))
        } else if answer.by_paper.is_true() {
            Some(VoteRefusal::EditedRule)
        } else if request.term < self.term {
            Some(VoteRefusal::TermOver { ours: self.term })
        } else if let Some(vote) = self.vote.filter(|vote| *vote != candidate) {
            Some(VoteRefusal::AlreadyVoted { vote })
        } else {
            leader_known.or(Some(VoteRefusal::LogBehind { theirs, ours }))
        };
        match refusal {
            Some(why) => self.refuse_vote(request, why),
            None => self.grant_vote(request),
        }
        Some(())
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

/// Replication. `None` leaves a decision to the handler.
impl Node {
    /// The steps of AppendEntries in figure 2, with the rules `accept`, `delete` and `follow`.
    #[inline]
    pub(crate) fn edited_append(&mut self, append: Append, entries: &Entries) -> Option<()> {
        self.edits.rules.as_ref()?;
        self.append_by_edits(append, entries)
    }

    #[inline(never)]
    fn append_by_edits(&mut self, append: Append, entries: &Entries) -> Option<()> {
        let (leader, term, previous, commit) = append;
        let matched = previous.index.plus(entries.len());
        let follows = entries
            .first()
            .is_none_or(|first| first.index == previous.index.next());
        (previous.index >= self.log.base().index && follows && matched <= Index::LAST).then_some(())?;
        let fields = append_fields(append, entries.len());
        let answer = self.decide(RuleName::Accept, Some(leader), &fields)?;
        let (accepts, keeps_guards) = (answer.result.is_true(), self.keeps_guards());
        if !accepts && term < self.term {
            self.refuse_stale_leader(MessageKind::AppendEntries, leader, term, previous.index);
            return Some(());
        }
        if accepts && !keeps_guards && self.leader().is_some_and(|known| known != leader) {
            // What was known about another leader's log says nothing about this one.
            self.become_follower(None, RoleReason::HeardLeader { leader });
        }
        if !self.follow(leader, MessageKind::AppendEntries)
            || keeps_guards && self.drops_malformed(leader, previous, entries)
        {
            return Some(());
        }
        if !accepts {
            self.refuse_by_edit(leader, previous, answer);
            return Some(());
        }
        let needs_answer = !entries.is_empty() || !self.is_commit_notice(matched, commit);
        let last = self.log.last().index;
        let first_new = entries.iter().map(|entry| entry.id).find(|id| {
            let own = [(Name::Index, id.index.into()), (Name::EntryTerm, id.term.into())];
            let answer = (id.index <= last)
                .then(|| self.decide(RuleName::Delete, Some(leader), &[&own, &fields[..]].concat()));
            answer.flatten().is_none_or(|answer| answer.result.is_true())
        });
        // A log cannot have a gap. A node that accepts entries beyond its end acknowledges them, but stores nothing.
        if let Some(first) = first_new.filter(|first| first.index <= last.next()) {
            if keeps_guards && self.drops_contradiction(leader, first) {
                return Some(());
            }
            if first.index <= last {
                self.truncate(first, leader);
            }
            self.append_from(first, entries.clone(), leader);
        }
        self.follow_by_edit(append, entries.len(), matched);
        if needs_answer {
            self.acknowledge(leader, matched);
        }
        Some(())
    }

    fn refuse_by_edit(&mut self, leader: NodeId, previous: LogId, answer: Answer) {
        if !answer.by_paper.is_true() && (self.keeps_guards() || previous.index > self.commit) {
            return self.refuse_append(leader, previous);
        }
        let (hint, previous) = (
            self.log.last_within(previous.index, previous.term),
            previous.index,
        );
        self.reply(
            leader,
            Message::AppendEntriesReply(AppendReply::Refused { previous, hint }),
        );
    }

    fn follow_by_edit(&mut self, append: Append, entries: u64, matched: Index) -> Option<()> {
        let ((leader, _, _, commit), last) = (append, self.log.last().index);
        let RoleState::Follower(follower) = &mut self.state else {
            return None;
        };
        follower.verified = follower.verified.max(matched).min(last);
        let verified = follower.verified;
        let fields = [
            &[(Name::LastNewIndex, verified.into())],
            &append_fields(append, entries)[..],
        ]
        .concat();
        let Answer { result, by_paper } = self.ask(RuleName::Follow, &fields)?;
        let [upto, by_paper] =
            [result, by_paper].map(|value| Index(value.number().unwrap_or(0)).min(last).max(self.commit));
        let (result, by_paper) = (upto.into(), by_paper.into());
        self.report(
            RuleName::Follow,
            Some(leader),
            &fields,
            Answer { result, by_paper },
        );
        if upto > self.commit {
            let why = self.config.events.then_some(CommitReason::LeaderSaid {
                leader,
                commit,
                verified,
            });
            self.commit_upto(upto, why, self.causes.clone());
        }
        Some(())
    }

    /// Applies `follow` as if the heartbeat were an empty append after the last accepted entry. Returns the commit
    /// index that is left for the handler.
    pub(crate) fn edited_heartbeat(&mut self, leader: NodeId, term: Term, commit: Index) -> Option<Index> {
        self.edits.rules.as_ref()?;
        let last = self.log.last().index;
        (commit <= last || !self.keeps_guards()).then_some(())?;
        let matched = self.verified().max(commit).min(last);
        if let Some(previous) = self.log.term_at(matched).filter(|_| matched > Index::ZERO) {
            self.follow_by_edit((leader, term, LogId::new(previous, matched), commit), 0, matched);
        }
        Some(Index::ZERO)
    }

    /// In the paper, a heartbeat is an empty append, so `accept` and `follow` also get messages that test a log but
    /// do not repair it. Our heartbeats test nothing, so a follower that is being probed gets such an append, too.
    pub(crate) fn send_heartbeat_of_paper(&mut self, follower: NodeId) -> Option<()> {
        let RoleState::Leader(leader) = &self.state else {
            return None;
        };
        let progress = &leader.peer(follower).filter(|_| !self.keeps_guards())?.progress;
        let previous = (!progress.is_streaming()).then(|| progress.next.previous())?;
        let message = Message::AppendEntries {
            previous: LogId::new(self.log.term_at(previous)?, previous),
            entries: Entries::EMPTY,
            commit: self.commit,
        };
        self.send(follower, self.term, message);
        Some(())
    }

    #[inline]
    pub(crate) fn edited_commit(&mut self) -> Option<()> {
        self.edits.rules.as_ref()?;
        self.commit_by_edit()
    }

    #[inline(never)]
    fn commit_by_edit(&mut self) -> Option<()> {
        let RoleState::Leader(leader) = &self.state else {
            return None;
        };
        (!self.configuration.is_joint()).then_some(())?;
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
                self.commit_stored(n, self.log.term_at(n).unwrap_or_default());
                return Some(());
            }
        }
        let entry =
            (self.stored_by_majority()).and_then(|index| Some(LogId::new(self.log.term_at(index)?, index)));
        if let Some(entry) = entry.filter(|entry| entry.term != self.term) {
            self.report_held_back(entry);
        }
        Some(())
    }
}

fn lower_candidate(n: Index, last: Index, stored: &[Index]) -> Option<Index> {
    if last.since(n) < COMMIT_CANDIDATES_MAX {
        return Some(n.previous());
    }
    stored.iter().copied().filter(|stored| *stored < n).max()
}

fn append_fields(append: Append, entries: u64) -> [(Name, Value); 6] {
    let (leader, term, previous, commit) = append;
    [
        (Name::Term, term.into()),
        (Name::LeaderId, Value::Node(leader)),
        (Name::PrevLogIndex, previous.index.into()),
        (Name::PrevLogTerm, previous.term.into()),
        (Name::Entries, Value::count(entries)),
        (Name::LeaderCommit, commit.into()),
    ]
}
