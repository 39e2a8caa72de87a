//! Chooses what the line says about the present state of an election.

use super::refusal::{Ground, Refusals};
use super::report::{News, Reason, Remark, Report, Victory};
use super::{Candidate, Election, End};
use crate::story::lines::late_effect::EndedFault;
use crate::story::lines::network::Network;
use crate::story::lines::{Fact, LineContent};
use raft_sim::raft::{RoleReason, VoteRefusal};
use raft_sim::{NodeId, Term};
use std::mem::discriminant;

impl Election {
    pub(in super::super) fn content(&self, network: &Network) -> LineContent {
        let mut report = self.report(network);
        let first = self.candidates[0].node;
        let fact = match (&report.news, &report.reason) {
            (News::AsksThoughRemoved { .. }, _) => Some(Fact::Removed(first)),
            (News::Leads { older, .. }, _) => Some(Fact::Won(report.nodes[0], older.len() + 1)),
            (_, Some(Reason::LoyalTo(_) | Reason::EndedPreVote(_))) => Some(Fact::ForcedInVain(first)),
            _ => None,
        };
        let is_in_progress = self.end.is_none() && matches!(report.news, News::Starts { .. });
        if let Some((transit, timeout)) = network.too_slow()
            && !matches!(self.end, Some(End::Won { .. } | End::Overtaken { .. }))
        {
            report = Report::new(&report.nodes, report.news, Reason::TooSlow { transit, timeout });
        }
        report.into_content(self.term, fact, is_in_progress)
    }

    fn report(&self, network: &Network) -> Report {
        let nodes: Vec<_> = self.candidates.iter().map(|one| one.node).collect();
        let first = &self.candidates[0];
        let is_pre_vote = !first.asks;
        let is_over = matches!(self.end, Some(End::Won { .. } | End::Stopped));
        if nodes == [first.node] && network.is_removed(first.node) && !is_over {
            let reason = (!network.has_own_removal(first.node)).then_some(Reason::UnawareOfRemoval);
            return Report::new(&nodes, News::AsksThoughRemoved { is_pre_vote }, reason);
        }
        if let Some(leader) = self.protected.filter(|_| !is_over) {
            return Report::new(&nodes, News::IsRefused, Reason::LoyalTo(leader));
        }
        if let Some(End::Overtaken {
            known_leader: Some((_, leader)),
        }) = self.end
            && nodes.len() == 1
            && first.why == RoleReason::Asked
            && is_pre_vote
            && first.has_heard_leader
        {
            return Report::new(&nodes, News::FollowsAgain(leader), Reason::EndedPreVote(leader));
        }
        let incumbent = self
            .incumbent
            .filter(|leader| network.working_leader() == Some(*leader));
        if let Some(challenge) = incumbent.and_then(|leader| self.challenge(leader, network)) {
            return challenge;
        }
        match &self.end {
            Some(End::Won { leader, older }) => self.won(*leader, older),
            &Some(End::Overtaken {
                known_leader: Some((node, leader)),
            }) => {
                let deviates = network.deviates;
                Report::new(&[node], News::GivesUp, Reason::HasHeard { leader, deviates })
            }
            Some(End::Stopped) => Report::new(&nodes, News::Starts { is_pre_vote }, Reason::Stopped),
            end if (self.repeated && end.is_none())
                || (self.again && self.candidates.iter().all(|one| !one.asks)) =>
            {
                self.keeps_asking(nodes, network)
            }
            Some(End::Failed | End::Overtaken { .. }) => self.failed(&nodes, network),
            None => self.under_way(incumbent, network),
        }
    }

    fn won(&self, leader: NodeId, older: &[(NodeId, Term)]) -> Report {
        let winner = self.candidates.iter().find(|one| one.node == leader);
        let behind = (self.refusals.iter())
            .find(|one| matches!(one.why, VoteRefusal::LogBehind { .. }) && one.candidate != leader);
        let rivals =
            (self.candidates.iter()).filter(|one| one.asks && one.node != leader && behind.is_none());
        let victory = Victory {
            voters: winner.map(|one| one.votes.clone()).unwrap_or_default(),
            rivals: rivals.map(|one| one.node).collect(),
            refusals: behind.and_then(|one| Some(self.commonest_refusal(one.candidate)?.1)),
            named: older.first().map(|_| leader),
        };
        let news = News::Leads {
            term: self.term,
            older: older.to_vec(),
        };
        Report::new(&[leader], news, Reason::Won(victory))
    }

    fn keeps_asking(&self, mut nodes: Vec<NodeId>, network: &Network) -> Report {
        if nodes.iter().any(|node| network.runs(*node)) {
            nodes.retain(|node| network.runs(*node));
        }
        let first = nodes[0];
        let leader = network.other_leader(first).map(|(leader, _)| leader);
        let mut remark = None;
        let reason = match leader.filter(|leader| nodes.len() == 1 && !network.can_talk(first, *leader)) {
            _ if !nodes.iter().any(|node| network.reaches_majority(*node)) => self.too_few(&nodes, network),
            Some(leader) => {
                let is_ignored = self.ignored_for == Some(leader) && self.repeated;
                remark = (is_ignored && !network.deviates).then_some(Remark::IsIgnored);
                Reason::LinkIsCut(leader)
            }
            // Later refusals would change the sentence while it is being read.
            None => match self.refusals.first() {
                Some(one) => Reason::Refused(Refusals::like(one, vec![one.from])),
                None => Reason::TooFewAnswers,
            },
        };
        let is_pre_vote = self.candidates.iter().all(|one| !one.asks);
        Report {
            remark,
            ..Report::new(&nodes, News::KeepsAsking { is_pre_vote }, reason)
        }
    }

    fn under_way(&self, incumbent: Option<NodeId>, network: &Network) -> Report {
        let running = || self.candidates.iter().filter(|one| one.runs);
        // A pre-vote that comes second often ends within moments, so it does not change the sentence.
        let first =
            (running().find(|one| one.asks).or_else(|| running().next())).unwrap_or(&self.candidates[0]);
        if !first.asks {
            return self.pre_vote(first, incumbent, network);
        }
        let is_alike = |rival| {
            running().any(|one| one.node == rival && discriminant(&one.why) == discriminant(&first.why))
        };
        let nodes = match self.rivals[..] {
            [a, b] if is_alike(a) && is_alike(b) => vec![a, b],
            _ => vec![first.node],
        };
        // The picture shows the votes as they arrive.
        let reason = match nodes.iter().any(|node| network.reaches_majority(*node)) {
            true => self.reason(first, nodes.len() > 1, network),
            false => self.too_few(&nodes, network),
        };
        Report::new(&nodes, News::Starts { is_pre_vote: false }, reason)
    }

    /// Says why `first` has started this election, and its rival if the subject `is_plural`.
    fn reason(&self, first: &Candidate, is_plural: bool, network: &Network) -> Reason {
        let follows_failure =
            network.last_leader_term().0.saturating_add(1) < self.term.0 && network.tells_consequences;
        self.late_cause(first, network)
            .unwrap_or_else(|| match first.why {
                _ if !is_plural && first.has_won_pre_vote => Reason::WonPreVote,
                RoleReason::ElectionTimeout { .. } if !is_plural && follows_failure => {
                    Reason::HeardNoWinner(Term(self.term.0 - 1))
                }
                RoleReason::Asked => Reason::WasAsked { is_plural },
                RoleReason::HandedOver { leader } => Reason::HandedOver(leader),
                _ => Reason::TimerRanOut {
                    is_plural,
                    deviates: network.deviates,
                },
            })
    }

    /// Names a fault that has ended as the reason why a candidate's timer ran out.
    fn late_cause(&self, candidate: &Candidate, network: &Network) -> Option<Reason> {
        let EndedFault { fault, at } = network.ended_fault?;
        Some(match candidate.why {
            RoleReason::ElectionTimeout { timeout } if self.began_at <= at.plus(timeout) => {
                Reason::KeptHeartbeatsAway(fault)
            }
            RoleReason::Asked | RoleReason::HandedOver { .. } => return None,
            _ if network.running_leaders().is_empty() => Reason::LeftNoLeader(fault),
            _ => Reason::LedToElection(fault),
        })
    }

    /// Describes a pre-vote against a leader that is at work. Returns `None` if it is told as any other election.
    fn challenge(&self, leader: NodeId, network: &Network) -> Option<Report> {
        let ([candidate], false) = (&self.candidates[..], network.deviates) else {
            return None;
        };
        let (news, reason) = match (&self.end, self.commonest_refusal(candidate.node)) {
            (None, _) if candidate.asks => (
                News::Starts { is_pre_vote: false },
                (self.late_cause(candidate, network)).unwrap_or(Reason::OthersAgreed),
            ),
            _ if candidate.asks => return None,
            (None, _) if !self.again => return Some(self.pre_vote(candidate, Some(leader), network)),
            (None | Some(End::Failed), Some((why, refusals))) if network.reaches_majority(candidate.node) => {
                let reason = match why {
                    VoteRefusal::LogBehind { .. } => Reason::LogIsBehind(leader),
                    VoteRefusal::LeaderKnown { .. } | VoteRefusal::HearsLeader { .. } => {
                        Reason::StillHeard(leader)
                    }
                    _ => Reason::Refused(refusals),
                };
                (News::IsRefused, reason)
            }
            (Some(End::Overtaken { known_leader }), _)
                if *known_leader == Some((candidate.node, leader))
                    && network.leads(leader) >= Some(network.last_election_term) =>
            {
                (News::FollowsAgain(leader), Reason::Undisturbed(leader))
            }
            _ => return None,
        };
        Some(Report::new(&[candidate.node], news, reason))
    }

    /// Describes a pre-vote that is under way. `incumbent` is the leader that is at work meanwhile.
    fn pre_vote(&self, candidate: &Candidate, incumbent: Option<NodeId>, network: &Network) -> Report {
        let nodes = [candidate.node];
        let has_timed_out = matches!(candidate.why, RoleReason::ElectionTimeout { .. });
        let incumbent = incumbent.filter(|_| has_timed_out && !network.deviates);
        let reason = match (incumbent, self.late_cause(candidate, network)) {
            (None, _) if !network.reaches_majority(candidate.node) => Some(self.too_few(&nodes, network)),
            (_, Some(cause)) => Some(cause),
            (Some(leader), None) => Some(Reason::HearsNothingFrom(leader)),
            // The usual reason and the purpose together would take too long to read.
            (None, None) if self.explains_pre_vote => None,
            (None, None) => Some(self.reason(candidate, false, network)),
        };
        Report {
            remark: self.explains_pre_vote.then_some(Remark::PreVotePurpose),
            ..Report::new(&nodes, News::Starts { is_pre_vote: true }, reason)
        }
    }

    /// Explains why no candidate can win. Candidates on different sides of a split network reach different
    /// voters.
    fn too_few(&self, candidates: &[NodeId], network: &Network) -> Reason {
        if network.quorum().is_none() {
            return Reason::NoMajority(candidates[0]);
        }
        let reach = |node: NodeId| {
            let mut reach = network.reach(node);
            reach.sort_unstable();
            reach
        };
        let first = reach(candidates[0]);
        let needed = self.needed(network);
        if first.is_empty() || candidates.iter().any(|node| reach(*node) != first) {
            return Reason::NoneReachesEnough { needed };
        }
        // A voter that receives the request can vote, even if its answer never arrives.
        match (candidates.iter()).find_map(|node| Some((*node, network.unheard_voters(*node)?))) {
            Some((node, others)) => Reason::NoAnswer(node, others),
            None => Reason::TooFewInReach(candidates[0], first, needed),
        }
    }

    fn failed(&self, nodes: &[NodeId], network: &Network) -> Report {
        let asked: Vec<_> = self.candidates.iter().filter(|one| one.asks).collect();
        let can_win = nodes.iter().any(|node| network.reaches_majority(*node));
        if can_win && self.is_split(network) && network.leader_in(self.term).is_none() {
            let timed_out = |one: &&Candidate| matches!(one.why, RoleReason::ElectionTimeout { .. });
            let votes = asked.iter().map(|one| (one.node, one.votes.len() + 1)).collect();
            let reason = Reason::Votes(votes, (!network.deviates).then(|| self.needed(network)));
            let were_close = !network.deviates && asked.iter().all(timed_out);
            return Report {
                remark: were_close.then_some(Remark::TimersTooClose),
                ..Report::new(&[], News::SplitVote(self.term), reason)
            };
        }
        // After a pre-vote alone, the term has not begun.
        let news = match asked.is_empty() {
            true => News::LacksPreVotes,
            false => News::LacksVotes(self.term),
        };
        let reason = match can_win {
            true => (self.commonest_refusal(nodes[0])).map(|(_, refusals)| Reason::Refused(refusals)),
            false => Some(self.too_few(nodes, network)),
        };
        Report::new(nodes, news, reason)
    }

    /// Returns the reason that most voters had to refuse a candidate, and their refusals.
    fn commonest_refusal(&self, candidate: NodeId) -> Option<(VoteRefusal, Refusals)> {
        let refusals = || self.refusals.iter().filter(|one| one.candidate == candidate);
        let groups = refusals().rev().map(|one| {
            let alike = refusals().filter(|other| Ground::of(other) == Ground::of(one));
            (
                one.why,
                Refusals::like(one, alike.map(|other| other.from).collect()),
            )
        });
        // A log that is behind explains more than a vote that was already given.
        groups.max_by_key(|(why, group)| (matches!(why, VoteRefusal::LogBehind { .. }), group.voters.len()))
    }
}
