//! Story lines about elections: the candidates, the votes, the refusals with their reasons, and the winner.

mod content;
mod refusal;
mod report;
mod texts;

pub use report::Report;

use super::Effect;
use super::network::Network;
use raft_sim::raft::{RoleReason, VoteRefusal};
use raft_sim::{Action, Event, EventKind, Instant, NodeId, Record, Role, Term};

/// After a heal, the story tells of this many nodes that give up their election.
const GIVING_UP_TOLD: u32 = 2;

/// An election. It begins when a node asks for votes or, if pre-votes are enabled, for pre-votes
/// (dissertation §9.6).
#[derive(Clone, Debug)]
pub(super) struct Election {
    /// The term for which a leader is elected.
    term: Term,
    /// The candidates, oldest first.
    candidates: Vec<Candidate>,
    /// The first two that asked for real votes. The sentence names no more, so that it does not change while it is read.
    rivals: Vec<NodeId>,
    refusals: Vec<Refusal>,
    /// True if a node asked for pre-votes without success and tries again.
    again: bool,
    /// True if the only candidate has started another election while another node leads.
    repeated: bool,
    /// The leader that was at work when the first node asked for pre-votes.
    incumbent: Option<NodeId>,
    began_at: Instant,
    /// The leader that a voter has kept to, because of check-quorum, against a candidate that was told to campaign.
    protected: Option<NodeId>,
    /// The leader that the latest voter to get a request has kept to, because of check-quorum.
    ignored_for: Option<NodeId>,
    /// True if the line says what a pre-vote is for.
    explains_pre_vote: bool,
    end: Option<End>,
}

#[derive(Clone, Debug)]
struct Candidate {
    node: NodeId,
    /// True if it asks for votes, false if it only asks for pre-votes.
    asks: bool,
    has_won_pre_vote: bool,
    /// The nodes that voted for it, not counting itself.
    votes: Vec<NodeId>,
    /// The same, with the votes that have not reached it.
    granted: Vec<NodeId>,
    needed: u32,
    /// True if it is still a candidate.
    runs: bool,
    /// True if every voter that it reaches has answered, and too few have said yes.
    has_lost: bool,
    /// True if a leader's message has ended its campaign.
    has_heard_leader: bool,
    why: RoleReason,
}

#[derive(Clone, Debug)]
struct Refusal {
    from: NodeId,
    candidate: NodeId,
    why: VoteRefusal,
}

#[derive(Clone, Debug)]
enum End {
    Won {
        leader: NodeId,
        /// The nodes that are still leaders of older terms.
        older: Vec<(NodeId, Term)>,
    },
    /// No candidate won.
    Failed,
    /// The last candidate stopped.
    Stopped,
    /// The election failed, and then another node became leader. `known_leader` is that leader, once a candidate has
    /// heard from it.
    Overtaken {
        /// The candidate, and the leader.
        known_leader: Option<(NodeId, NodeId)>,
    },
}

/// If the event starts an election, returns its term, true if the node asks for votes or false if it only
/// asks for pre-votes, and the reason.
fn election_start(what: &EventKind) -> Option<(Term, bool, RoleReason)> {
    match what {
        EventKind::Node(Event::RoleChanged {
            to: Role::PreCandidate,
            term,
            why,
            ..
        }) => Some((Term(term.0.saturating_add(1)), false, *why)),
        EventKind::Node(Event::RoleChanged {
            to: Role::Candidate,
            term,
            why,
            ..
        }) => Some((*term, true, *why)),
        _ => None,
    }
}

impl Election {
    pub(super) fn topic_of(record: &Record, network: &Network) -> Option<Self> {
        let (term, asks, why) = election_start(&record.what)?;
        Some(Self {
            term,
            candidates: vec![Candidate::new(record.node?, asks, why)],
            rivals: Vec::from_iter(record.node.filter(|_| asks)),
            refusals: Vec::new(),
            again: false,
            repeated: false,
            incumbent: network.working_leader().filter(|_| !asks),
            began_at: record.at,
            protected: None,
            ignored_for: None,
            explains_pre_vote: false,
            end: None,
        })
    }

    /// Lets a line that begins with a pre-vote say what that is for. Returns `true` if the caption will show it, which it
    /// does not while no node has a majority.
    pub(super) fn explain_pre_vote(&mut self, network: &Network) -> bool {
        self.explains_pre_vote = !self.candidates[0].asks
            && !network.deviates
            && (network.voters().into_iter()).any(|node| network.reaches_majority(node));
        self.explains_pre_vote
    }

    /// Returns true if the line is finished. A node without enough pre-votes tries again after a short time,
    /// so its line stays open until there is a leader.
    pub(super) fn is_over(&self) -> bool {
        match self.end {
            Some(End::Won { .. } | End::Overtaken { .. } | End::Stopped) => true,
            Some(End::Failed) => self.candidates.iter().any(|one| one.asks),
            None => false,
        }
    }

    pub(super) fn take(&mut self, record: &Record, network: &Network, taken: &mut bool) -> Effect {
        self.note_loyalty(record);
        let effect = self.follow(record, network, taken);
        let has_asked = self.candidates.iter().any(|one| one.asks);
        // The end of an election is no news once two more have begun.
        match self.end {
            Some(End::Failed)
                if has_asked && network.last_election_term.0 > self.term.0.saturating_add(1) =>
            {
                Effect::StaysInPlace
            }
            _ => effect,
        }
    }

    fn note_loyalty(&mut self, record: &Record) {
        self.ignored_for = match &record.what {
            EventKind::Node(Event::VoteRefused {
                candidate,
                why: VoteRefusal::HearsLeader { leader, .. },
                ..
            }) if self.is_only_candidate(*candidate) => Some(*leader),
            // That node may have adopted the candidate's term.
            EventKind::Node(Event::TermRaised { .. })
                if record.node.is_some_and(|node| !self.is_only_candidate(node)) =>
            {
                None
            }
            EventKind::Acted(Action::Configure { .. }) => None,
            _ => self.ignored_for,
        };
    }

    fn follow(&mut self, record: &Record, network: &Network, taken: &mut bool) -> Effect {
        let Some(node) = record.node else {
            return Effect::StaysInPlace;
        };
        if let Some((term, asks, why)) = election_start(&record.what) {
            if asks && !*taken && self.is_only_candidate(node) && network.other_leader(node).is_some() {
                *taken = true;
                return self.repeats(node, term, why);
            }
            // Each side of a split network has an election of its own.
            let mut others = self.candidates.iter().filter(|one| one.node != node).peekable();
            if others.peek().is_some() && !others.any(|one| network.are_together(one.node, node)) {
                return self.withdraw_candidate(node);
            }
            self.incumbent = self.incumbent.and(network.working_leader());
            return self.add_candidate(Candidate::new(node, asks, why), term, network, taken);
        }
        if let (EventKind::Node(Event::RoleChanged { why, .. }), Some(one)) =
            (&record.what, self.candidate(node))
        {
            one.has_heard_leader = matches!(why, RoleReason::HeardLeader { .. });
        }
        match &record.what {
            EventKind::Stopped { .. } => {
                self.remove_candidate(node);
                Effect::StaysInPlace
            }
            EventKind::Node(Event::RoleChanged {
                to: Role::Follower,
                why,
                ..
            }) if *why != RoleReason::Halted => match (self.withdraw_candidate(node), why) {
                (_, RoleReason::HeardLeader { .. })
                    if network.latest_action.leaders_found >= GIVING_UP_TOLD =>
                {
                    Effect::StaysInPlace
                }
                // It has met a newer term, so it does not just keep asking.
                (effect, RoleReason::HigherTerm { .. }) if matches!(self.end, Some(End::Failed)) => {
                    self.again &= self.incumbent.is_some();
                    effect
                }
                (effect, _) => effect,
            },
            EventKind::Node(Event::VoteCounted {
                from,
                granted,
                pre: false,
                yes,
                no,
                needed,
            }) => {
                let Some(candidate) = self.candidate(node) else {
                    return Effect::StaysInPlace;
                };
                candidate.needed = *needed;
                if *granted && *from != node && !candidate.votes.contains(from) {
                    candidate.votes.push(*from);
                    candidate.grant(*from);
                }
                candidate.has_lost =
                    !network.deviates && yes < needed && (yes + no) as usize >= network.reach(node).len();
                // A split vote is certain once all replies are in, long before its candidates give up.
                let asked = || self.candidates.iter().filter(|one| one.asks);
                let is_split = asked().all(|one| one.has_lost || !one.runs) && self.is_split(network);
                if !is_split || !network.reaches_majority(node) || self.end.is_some() {
                    // The candidate of figure 2 does not give up, but its defeat is as certain.
                    // A refusal of its request from an earlier term can still be followed by a vote.
                    let is_final = |one: &&Refusal| {
                        one.candidate == node && !matches!(one.why, VoteRefusal::TermOver { .. })
                    };
                    let refusals = self.refusals.iter().filter(is_final).count().min(*no as usize);
                    let is_refused = network.is_figure_2_only
                        && network.quorum().is_some()
                        && refusals + *needed as usize > network.voters().len();
                    return match is_refused {
                        true => self.withdraw_candidate(node),
                        false => Effect::StaysInPlace,
                    };
                }
                self.end = Some(End::Failed);
                Effect::MovesToTop
            }
            // All replies are in, but too few nodes have answered for the candidate to give up.
            EventKind::Node(Event::VoteCounted {
                pre: true,
                yes,
                no: no @ 1..,
                needed,
                ..
            }) if self.incumbent.is_some()
                && yes < needed
                && (yes + no) as usize >= network.reach(node).len() =>
            {
                self.withdraw_candidate(node)
            }
            EventKind::Node(Event::VoteGranted {
                candidate,
                term,
                pre: false,
                ..
            }) if *term == self.term => {
                if let Some(candidate) = self.candidate(*candidate) {
                    candidate.grant(node);
                }
                Effect::StaysInPlace
            }
            EventKind::Node(Event::VoteRefused { candidate, why, .. }) => {
                // The first reason stays, so that the line does not change while it is being read.
                let is_known =
                    (self.refusals.iter()).any(|old| (old.from, old.candidate) == (node, *candidate));
                if !is_known && self.candidate(*candidate).is_some_and(|candidate| candidate.runs) {
                    self.refusals.push(Refusal {
                        from: node,
                        candidate: *candidate,
                        why: *why,
                    });
                }
                match why {
                    VoteRefusal::HearsLeader { leader, .. }
                        if self.is_forced_in_vain(*candidate, network) =>
                    {
                        self.protected = Some(*leader);
                        Effect::MovesToTop
                    }
                    _ => Effect::StaysInPlace,
                }
            }
            EventKind::Node(Event::RoleChanged {
                to: Role::Leader,
                term,
                ..
            }) if self.candidate(node).is_some() => {
                self.term = *term;
                let mut older = network.running_leaders();
                older.retain(|(_, other)| other < term);
                self.end = Some(End::Won { leader: node, older });
                *taken = true;
                Effect::MovesToTop
            }
            EventKind::Node(Event::RoleChanged {
                to: Role::Leader,
                term,
                ..
            }) => {
                if *term >= self.term && matches!(self.end, Some(End::Failed)) {
                    self.end = Some(End::Overtaken { known_leader: None });
                }
                Effect::StaysInPlace
            }
            EventKind::Node(Event::FollowsLeader { leader, .. })
                if matches!(self.end, Some(End::Failed)) && self.candidate(node).is_some() =>
            {
                self.end = Some(End::Overtaken {
                    known_leader: Some((node, *leader)),
                });
                match network.latest_action.leaders_found {
                    0..=GIVING_UP_TOLD => Effect::MovesToTop,
                    _ => Effect::StaysInPlace,
                }
            }
            _ => Effect::StaysInPlace,
        }
    }

    fn candidate(&mut self, node: NodeId) -> Option<&mut Candidate> {
        self.candidates.iter_mut().find(|one| one.node == node)
    }

    /// Returns `true` the first time that check-quorum keeps the only candidate, which was told to campaign, from a majority.
    fn is_forced_in_vain(&self, node: NodeId, network: &Network) -> bool {
        let is_loyal = |one: &&Refusal| matches!(one.why, VoteRefusal::HearsLeader { .. });
        let loyal = self.refusals.iter().filter(is_loyal).count();
        matches!(&self.candidates[..], [one] if one.node == node && one.runs && one.why == RoleReason::Asked)
            && self.protected.is_none()
            && network.runs(node)
            && network
                .quorum()
                .is_some_and(|needed| loyal + needed as usize > network.voters().len())
    }

    /// Returns `true` if several candidates have shared the votes so that nobody can win this term any more.
    fn is_split(&self, network: &Network) -> bool {
        let asked = || self.candidates.iter().filter(|one| one.asks);
        let mut free = network.voters();
        free.retain(|voter| asked().all(|one| one.node != *voter && !one.granted.contains(voter)));
        let needed = self.needed(network) as usize;
        let may_win = |one: &Candidate| {
            let has_refused =
                |voter| (self.refusals.iter()).any(|by| (by.from, by.candidate) == (voter, one.node));
            let open =
                (free.iter()).filter(|voter| network.may_answer(**voter, one.node) && !has_refused(**voter));
            one.runs && 1 + one.granted.len() + open.count() >= needed
        };
        let knows_voters = network.quorum().is_some() || network.deviates;
        asked().count() > 1 && knows_voters && free.len() < needed && !asked().any(may_win)
    }

    fn is_only_candidate(&self, node: NodeId) -> bool {
        matches!(&self.candidates[..], [one] if one.node == node && one.asks && one.runs)
    }

    /// Without pre-vote, a node that cannot hear the leader starts one election after the other. They share a
    /// line, so that they do not bury what the rest of the cluster does.
    fn repeats(&mut self, node: NodeId, term: Term, why: RoleReason) -> Effect {
        (self.term, self.protected) = (term, None);
        self.candidates = vec![Candidate::new(node, true, why)];
        if std::mem::replace(&mut self.repeated, true) {
            Effect::StaysInPlace
        } else {
            Effect::MovesToTop
        }
    }

    fn add_candidate(&mut self, new: Candidate, term: Term, network: &Network, taken: &mut bool) -> Effect {
        let (node, asks, why) = (new.node, new.asks, new.why);
        let alone = self.candidates.iter().all(|one| one.node == node || !one.runs);
        let member = self.candidates.iter().any(|one| one.node == node);
        // A candidate in the same term joins this line, unless the line is about another node that keeps
        // asking for pre-votes. A candidate in another term continues this line only if it is the last
        // remaining candidate of the line and no candidate of the line has asked for votes.
        let is_personal = self.again || self.repeated || self.protected.is_some();
        let belongs_here = (term == self.term && (member || !is_personal))
            || (member && alone && !self.candidates.iter().any(|one| one.asks));
        if !belongs_here || *taken {
            let effect = self.withdraw_candidate(node);
            // A split vote ends as soon as one of its candidates tries again.
            if member && self.end.is_none() && self.is_split(network) {
                self.end = Some(End::Failed);
                return Effect::MovesToTop;
            }
            return effect;
        }
        *taken = true;
        self.term = term;
        if asks && self.rivals.len() < 2 && !self.rivals.contains(&node) {
            self.rivals.push(node);
        }
        self.protected = None;
        let was_refused = self.end.take().is_some() && self.incumbent.is_some();
        match self.candidate(node) {
            Some(candidate) => {
                let again = !asks && !candidate.asks;
                candidate.asks = asks;
                candidate.runs = true;
                candidate.has_won_pre_vote = matches!(why, RoleReason::WonPreVote { .. });
                if !candidate.has_won_pre_vote {
                    candidate.why = why;
                }
                let is_first_repetition = again && !std::mem::replace(&mut self.again, true);
                if is_first_repetition && !was_refused || asks && (self.again || self.incumbent.is_some()) {
                    return Effect::MovesToTop;
                }
            }
            None => self.candidates.push(new),
        }
        Effect::StaysInPlace
    }

    /// Removes a candidate that has stopped. It has not lost the vote, and another line tells the stop.
    fn remove_candidate(&mut self, node: NodeId) {
        self.rivals.retain(|rival| *rival != node);
        if self.candidates.iter().any(|one| one.node != node && one.runs) {
            self.candidates.retain(|one| one.node != node);
        } else if self.candidate(node).is_some() {
            self.candidates.retain(|one| one.node == node);
            self.end = Some(End::Stopped);
        }
    }

    /// Withdraws a candidate. If no other is left, the election has failed.
    fn withdraw_candidate(&mut self, node: NodeId) -> Effect {
        let Some(candidate) = self.candidate(node).filter(|candidate| candidate.runs) else {
            return Effect::StaysInPlace;
        };
        candidate.runs = false;
        if self.candidates.iter().any(|one| one.runs) {
            return Effect::StaysInPlace;
        }
        self.end = Some(End::Failed);
        if self.again || self.protected.is_some() {
            Effect::StaysInPlace
        } else {
            Effect::MovesToTop
        }
    }

    /// The votes that a candidate needs. The candidates know it even if the journal has not shown every voter.
    fn needed(&self, network: &Network) -> u32 {
        let counted = self.candidates.iter().map(|one| one.needed).max();
        counted
            .filter(|needed| *needed > 0)
            .unwrap_or_else(|| network.needed())
    }
}

impl Candidate {
    fn grant(&mut self, voter: NodeId) {
        if voter != self.node && !self.granted.contains(&voter) {
            self.granted.push(voter);
        }
    }

    const fn new(node: NodeId, asks: bool, why: RoleReason) -> Self {
        Self {
            node,
            asks,
            has_won_pre_vote: false,
            votes: Vec::new(),
            granted: Vec::new(),
            needed: 0,
            runs: true,
            has_lost: false,
            has_heard_leader: false,
            why,
        }
    }
}
