//! Chooses the sentences for the present state of an election.

use super::refusal::Ground;
use super::{Candidate, Election, End, texts};
use crate::story::about::About;
use crate::story::lines::late_effect::{EndedFault, texts as late};
use crate::story::lines::network::Network;
use crate::story::lines::{Fact, LineContent, State};
use crate::story::texts::{IS_IGNORED, leads, link_is_cut, names, reaches_majority, too_slow};
use raft_sim::raft::{RoleReason, VoteRefusal};
use raft_sim::{NodeId, Term};
use std::mem::discriminant;

impl Election {
    pub(in super::super) fn content(&self, network: &Network) -> LineContent {
        let content = self.progress(network);
        match network.too_slow() {
            Some((transit, timeout))
                if !matches!(self.end, Some(End::Won { .. } | End::Overtaken { .. })) =>
            {
                LineContent {
                    why: too_slow(transit, timeout),
                    bare_reason: None,
                    ..content
                }
            }
            _ => content,
        }
    }

    fn progress(&self, network: &Network) -> LineContent {
        let nodes: Vec<_> = self.candidates.iter().map(|one| one.node).collect();
        let content = LineContent {
            subject: names(&nodes),
            term: Some(self.term),
            ..LineContent::default()
        };
        let first = self.candidates[0].node;
        let is_over = matches!(self.end, Some(End::Won { .. } | End::Stopped));
        if nodes == [first] && network.is_removed(first) && !is_over {
            return LineContent {
                says: texts::removed_but_asks(!self.candidates[0].asks).into(),
                why: match network.has_own_removal(first) {
                    true => String::new(),
                    false => texts::UNAWARE_OF_REMOVAL.into(),
                },
                fact: Some(Fact::Removed(first)),
                ..content
            };
        }
        if let Some(leader) = self.protected.filter(|_| !is_over) {
            return LineContent {
                says: texts::IS_REFUSED.into(),
                why: texts::loyal_to(leader),
                fact: Some(Fact::ForcedInVain(first)),
                ..content
            };
        }
        if let (
            [one],
            Some(End::Overtaken {
                known_leader: Some((_, leader)),
            }),
        ) = (&self.candidates[..], &self.end)
            && one.why == RoleReason::Asked
            && !one.asks
            && one.has_heard_leader
        {
            return LineContent {
                says: texts::follows_again(*leader),
                why: texts::ended_pre_vote(*leader),
                fact: Some(Fact::ForcedInVain(first)),
                ..content
            };
        }
        let incumbent = self
            .incumbent
            .filter(|leader| network.working_leader() == Some(*leader));
        if let Some(challenge) = incumbent.and_then(|leader| self.challenge(leader, network)) {
            return LineContent {
                subject: content.subject,
                term: content.term,
                ..challenge
            };
        }
        match &self.end {
            Some(End::Won { leader, older }) => {
                let votes = self.candidates.iter().find(|one| one.node == *leader);
                let votes = votes.map_or(&[][..], |one| &one.votes);
                let behind = self
                    .refusals
                    .iter()
                    .filter(|one| matches!(one.why, VoteRefusal::LogBehind { .. }));
                let behind = behind.map(|one| one.candidate).find(|one| one != leader);
                let others = self
                    .candidates
                    .iter()
                    .filter(|one| one.asks && one.node != *leader);
                let others: Vec<_> = others.map(|one| one.node).collect();
                let others = if behind.is_some() { &[] } else { &others[..] };
                let voted = texts::voted(votes, others, older.first().map(|_| *leader));
                LineContent {
                    subject: names(&[*leader]),
                    says: leads(self.term, older),
                    fact: Some(Fact::Won(*leader, older.len() + 1)),
                    why: match behind {
                        Some(behind) => format!("{voted}; {}", self.main_refusal(behind)),
                        None => voted,
                    },
                    ..content
                }
            }
            Some(End::Overtaken {
                known_leader: Some((node, leader)),
            }) => LineContent {
                subject: names(&[*node]),
                says: texts::GIVES_UP.into(),
                why: texts::hears_leader(*leader, network.deviates),
                ..content
            },
            Some(End::Stopped) => LineContent {
                says: match self.candidates[0].asks {
                    true => texts::starts_election(1).into(),
                    false => texts::STARTS_PRE_VOTE.into(),
                },
                why: texts::STOPPED_BEFORE_THE_END.into(),
                ..content
            },
            end if (self.repeated && end.is_none())
                || (self.again && self.candidates.iter().all(|one| !one.asks)) =>
            {
                let mut nodes = nodes;
                if nodes.iter().any(|node| network.runs(*node)) {
                    nodes.retain(|node| network.runs(*node));
                }
                let first = nodes[0];
                let leader = network.other_leader(first).map(|(leader, _)| leader);
                let mut remark = None;
                let why = match leader.filter(|leader| nodes.len() == 1 && !network.can_talk(first, *leader))
                {
                    _ if !nodes.iter().any(|node| network.reaches_majority(*node)) => {
                        self.too_few(&nodes, network)
                    }
                    Some(leader) => {
                        let is_ignored = self.ignored_for == Some(leader) && self.repeated;
                        remark = (is_ignored && !network.deviates).then_some(IS_IGNORED);
                        link_is_cut(leader)
                    }
                    // Later refusals would change the sentence while it is being read.
                    None => match self.refusals.first() {
                        Some(one) => texts::refused_vote(&[one.from], one.candidate, one.why),
                        None => texts::TOO_FEW_ANSWERS.into(),
                    },
                };
                LineContent {
                    subject: names(&nodes),
                    says: match self.candidates.iter().any(|one| one.asks) {
                        true => texts::keeps_asking(nodes.len()).into(),
                        false => texts::keeps_asking_for_pre_votes(nodes.len()).into(),
                    },
                    why,
                    ..content
                }
                .with_remark(remark)
            }
            Some(End::Failed | End::Overtaken { .. }) => self.failed(content, network),
            None => {
                let running = || self.candidates.iter().filter(|one| one.runs);
                // A pre-vote that comes second often ends within moments, so it does not change the sentence.
                let first = (running().find(|one| one.asks).or_else(|| running().next()))
                    .unwrap_or(&self.candidates[0]);
                let is_alike = |rival| {
                    running()
                        .any(|one| one.node == rival && discriminant(&one.why) == discriminant(&first.why))
                };
                let nodes = match self.rivals[..] {
                    [a, b] if is_alike(a) && is_alike(b) => vec![a, b],
                    _ => vec![first.node],
                };
                if !first.asks {
                    return self.pre_vote(first, incumbent, network);
                }
                // The picture shows the votes as they arrive.
                let can_win = nodes.iter().any(|node| network.reaches_majority(*node));
                let why = match can_win {
                    true => self.reason(first, &nodes, network),
                    false => self.too_few(&nodes, network),
                };
                LineContent {
                    subject: names(&nodes),
                    says: texts::starts_election(nodes.len()).into(),
                    why,
                    state: State::InProgress,
                    about: About {
                        is_election: true,
                        ..About::default()
                    },
                    ..content
                }
            }
        }
    }

    /// Says why the `named` candidates have started this election.
    fn reason(&self, first: &Candidate, named: &[NodeId], network: &Network) -> String {
        let follows_failure = network.last_leader_term().0.saturating_add(1) < self.term.0
            && network.tells_consequences
            && matches!(first.why, RoleReason::ElectionTimeout { .. });
        match self.late_cause(first, network) {
            Some(cause) => cause,
            None if named.len() == 1 && first.has_won_pre_vote => texts::WON_PRE_VOTE.into(),
            None if named.len() == 1 && follows_failure => texts::heard_no_winner(Term(self.term.0 - 1)),
            None => texts::election_reason(named, first.why, network.deviates),
        }
    }

    /// Names a fault that has ended as the reason why a candidate's timer ran out.
    fn late_cause(&self, candidate: &Candidate, network: &Network) -> Option<String> {
        let EndedFault { fault, at } = network.ended_fault?;
        Some(match candidate.why {
            RoleReason::ElectionTimeout { timeout } if self.began_at <= at.plus(timeout) => {
                late::kept_heartbeats_away(fault)
            }
            RoleReason::Asked | RoleReason::HandedOver { .. } => return None,
            _ if network.running_leaders().is_empty() => late::left_no_leader(fault),
            _ => late::led_to_election(fault),
        })
    }

    /// Describes a pre-vote against a leader that is at work. Returns `None` if it is told as any other election.
    fn challenge(&self, leader: NodeId, network: &Network) -> Option<LineContent> {
        let ([candidate], false) = (&self.candidates[..], network.deviates) else {
            return None;
        };
        let (says, why, state) = match (&self.end, self.commonest_refusal(candidate.node)) {
            (None, _) if candidate.asks => (
                texts::starts_election(1).into(),
                (self.late_cause(candidate, network)).unwrap_or_else(|| texts::OTHERS_AGREED.into()),
                State::InProgress,
            ),
            _ if candidate.asks => return None,
            (None, _) if !self.again => return Some(self.pre_vote(candidate, Some(leader), network)),
            (None | Some(End::Failed), Some((why, voters))) if network.reaches_majority(candidate.node) => {
                let why = texts::leader_stays(leader, why)
                    .unwrap_or_else(|| texts::refused_vote(&voters, candidate.node, why));
                (texts::IS_REFUSED.into(), why, State::Idle)
            }
            (Some(End::Overtaken { known_leader }), _)
                if *known_leader == Some((candidate.node, leader))
                    && network.leads(leader) >= Some(network.last_election_term) =>
            {
                (
                    texts::follows_again(leader),
                    texts::undisturbed(leader),
                    State::Idle,
                )
            }
            _ => return None,
        };
        Some(LineContent {
            says,
            why,
            state,
            about: About {
                is_election: state == State::InProgress,
                ..About::default()
            },
            ..LineContent::default()
        })
    }

    /// Describes a pre-vote that is under way. `incumbent` is the leader that is at work meanwhile.
    fn pre_vote(&self, candidate: &Candidate, incumbent: Option<NodeId>, network: &Network) -> LineContent {
        let nodes = [candidate.node];
        let has_timed_out = matches!(candidate.why, RoleReason::ElectionTimeout { .. });
        let incumbent = incumbent.filter(|_| has_timed_out && !network.deviates);
        let reason = match (incumbent, self.late_cause(candidate, network)) {
            (None, _) if !network.reaches_majority(candidate.node) => Some(self.too_few(&nodes, network)),
            (_, Some(cause)) => Some(cause),
            (Some(leader), None) => Some(texts::hears_nothing_from(leader)),
            // The usual reason and the purpose together would take too long to read.
            (None, None) if self.explains_pre_vote => None,
            (None, None) => Some(self.reason(candidate, &nodes, network)),
        };
        LineContent {
            subject: names(&nodes),
            says: texts::STARTS_PRE_VOTE.into(),
            why: reason.unwrap_or_default(),
            term: Some(self.term),
            state: State::InProgress,
            about: About {
                is_election: true,
                ..About::default()
            },
            ..LineContent::default()
        }
        .with_remark(self.explains_pre_vote.then_some(texts::PRE_VOTE_PURPOSE))
    }

    /// Explains why no candidate can win. Candidates on different sides of a split network reach different
    /// voters.
    fn too_few(&self, candidates: &[NodeId], network: &Network) -> String {
        if network.quorum().is_none() {
            return reaches_majority(candidates[0], false);
        }
        let reach = |node: NodeId| {
            let mut reach = network.reach(node);
            reach.sort_unstable();
            reach
        };
        let first = reach(candidates[0]);
        if first.is_empty() || candidates.iter().any(|node| reach(*node) != first) {
            return texts::none_reaches_enough(self.needed(network));
        }
        // A voter that receives the request can vote, even if its answer never arrives.
        match (candidates.iter()).find_map(|node| Some((*node, network.unheard_voters(*node)?))) {
            Some((node, others)) => crate::story::texts::gets_no_answer(node, &others),
            None => texts::too_few_in_reach(candidates[0], &first, self.needed(network)),
        }
    }

    fn failed(&self, content: LineContent, network: &Network) -> LineContent {
        let asked: Vec<_> = self.candidates.iter().filter(|one| one.asks).collect();
        let can_win = self
            .candidates
            .iter()
            .any(|one| network.reaches_majority(one.node));
        if can_win && self.is_split(network) && network.leader_in(self.term).is_none() {
            let timed_out = |one: &&Candidate| matches!(one.why, RoleReason::ElectionTimeout { .. });
            let votes: Vec<_> = asked.iter().map(|one| (one.node, one.votes.len() + 1)).collect();
            let were_close = !network.deviates && asked.iter().all(timed_out);
            return LineContent {
                subject: texts::SPLIT_VOTE.into(),
                says: texts::in_term(self.term),
                why: match network.deviates {
                    true => texts::votes_got(&votes),
                    false => texts::split_votes(&votes, self.needed(network)),
                },
                ..content
            }
            .with_remark(were_close.then_some(texts::TIMERS_TOO_CLOSE));
        }
        let first = self.candidates[0].node;
        LineContent {
            // After a pre-vote alone, the term has not begun.
            says: if asked.is_empty() {
                texts::lacks_pre_votes(self.candidates.len()).into()
            } else {
                format!(
                    "{} {}",
                    texts::does_not_win(self.candidates.len()),
                    texts::in_term(self.term)
                )
            },
            why: if can_win {
                self.main_refusal(first)
            } else {
                self.too_few(
                    &Vec::from_iter(self.candidates.iter().map(|one| one.node)),
                    network,
                )
            },
            ..content
        }
    }

    /// Returns the reason that most voters had to refuse a candidate, and these voters.
    fn commonest_refusal(&self, candidate: NodeId) -> Option<(VoteRefusal, Vec<NodeId>)> {
        let refusals = || self.refusals.iter().filter(|one| one.candidate == candidate);
        let groups = refusals().rev().map(|refusal| {
            let alike = refusals().filter(|other| Ground::of(other.why) == Ground::of(refusal.why));
            (refusal.why, alike.map(|other| other.from).collect::<Vec<_>>())
        });
        // A log that is behind explains more than a vote that was already given.
        groups.max_by_key(|(why, voters)| (matches!(why, VoteRefusal::LogBehind { .. }), voters.len()))
    }

    fn main_refusal(&self, candidate: NodeId) -> String {
        let refusal = self.commonest_refusal(candidate);
        refusal.map_or_else(String::new, |(why, voters)| {
            texts::refused_vote(&voters, candidate, why)
        })
    }
}
