//! What the line of an election states, as values, and the words for them.

use super::refusal::Refusals;
use super::texts;
use crate::i18n::Text;
use crate::story::about::About;
use crate::story::lines::late_effect::{Fault, texts as late};
use crate::story::lines::{Fact, LineContent, State};
use crate::story::texts::{
    IS_IGNORED, gets_no_answer, leads, link_is_cut, names, reaches_majority, too_slow,
};
use raft_sim::{Micros, NodeId, Term};

/// Two equal reports read the same.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The subject. A split vote has none.
    pub(super) nodes: Vec<NodeId>,
    pub(super) news: News,
    pub(super) reason: Option<Reason>,
    pub(super) remark: Option<Remark>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum News {
    Starts { is_pre_vote: bool },
    KeepsAsking { is_pre_vote: bool },
    AsksThoughRemoved { is_pre_vote: bool },
    IsRefused,
    FollowsAgain(NodeId),
    GivesUp,
    LacksPreVotes,
    LacksVotes(Term),
    SplitVote(Term),
    Leads { term: Term, older: Vec<(NodeId, Term)> },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Reason {
    // Why it has begun.
    WasAsked { is_plural: bool },
    HandedOver(NodeId),
    TimerRanOut { is_plural: bool, deviates: bool },
    HeardNoWinner(Term),
    HearsNothingFrom(NodeId),
    WonPreVote,
    OthersAgreed,
    UnawareOfRemoval,
    KeptHeartbeatsAway(Fault),
    LeftNoLeader(Fault),
    LedToElection(Fault),
    // Why nobody wins.
    TooSlow { transit: Micros, timeout: Micros },
    LinkIsCut(NodeId),
    NoMajority(NodeId),
    NoneReachesEnough { needed: u32 },
    TooFewInReach(NodeId, Vec<NodeId>, u32),
    NoAnswer(NodeId, Vec<NodeId>),
    TooFewAnswers,
    Refused(Refusals),
    Votes(Vec<(NodeId, usize)>, Option<u32>),
    Stopped,
    // Why this leader stays.
    LoyalTo(NodeId),
    EndedPreVote(NodeId),
    HasHeard { leader: NodeId, deviates: bool },
    LogIsBehind(NodeId),
    StillHeard(NodeId),
    Undisturbed(NodeId),
    Won(Victory),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Victory {
    pub(super) voters: Vec<NodeId>,
    /// The other candidates, unless one of them has `refusals`.
    pub(super) rivals: Vec<NodeId>,
    pub(super) refusals: Option<Refusals>,
    /// The winner, if "it" could mean another node.
    pub(super) named: Option<NodeId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Remark {
    IsIgnored,
    PreVotePurpose,
    TimersTooClose,
}

impl Report {
    pub(super) fn new(nodes: &[NodeId], news: News, reason: impl Into<Option<Reason>>) -> Self {
        Self {
            nodes: nodes.to_vec(),
            news,
            reason: reason.into(),
            remark: None,
        }
    }

    /// Returns `true` if it has given all that `other` says about the reason.
    pub(crate) fn covers_reason_of(&self, other: &Self) -> bool {
        self.reason == other.reason && (other.remark.is_none() || self.remark == other.remark)
    }

    pub(super) fn into_content(self, term: Term, fact: Option<Fact>, is_in_progress: bool) -> LineContent {
        let reason = self.reason.iter().map(Reason::words);
        let remark = self.remark.map(|remark| remark.words().into());
        LineContent {
            subject: match self.news {
                News::SplitVote(_) => texts::SPLIT_VOTE.into(),
                _ => names(&self.nodes),
            },
            says: self.news.words(self.nodes.len()),
            why: Vec::from_iter(reason.chain(remark)).join(". "),
            term: Some(term),
            state: if is_in_progress {
                State::InProgress
            } else {
                State::Idle
            },
            fact,
            about: About {
                is_election: is_in_progress,
                ..About::default()
            },
            election: Some(self),
            ..LineContent::default()
        }
    }
}

impl News {
    fn words(&self, nodes: usize) -> String {
        match self {
            Self::Starts { is_pre_vote: true } => texts::STARTS_PRE_VOTE.into(),
            Self::Starts { .. } => texts::starts_election(nodes).into(),
            Self::KeepsAsking { is_pre_vote: true } => texts::keeps_asking_for_pre_votes(nodes).into(),
            Self::KeepsAsking { .. } => texts::keeps_asking(nodes).into(),
            Self::AsksThoughRemoved { is_pre_vote } => texts::removed_but_asks(*is_pre_vote).into(),
            Self::IsRefused => texts::IS_REFUSED.into(),
            Self::FollowsAgain(leader) => texts::follows_again(*leader),
            Self::GivesUp => texts::GIVES_UP.into(),
            Self::LacksPreVotes => texts::lacks_pre_votes(nodes).into(),
            Self::LacksVotes(term) => format!("{} {}", texts::does_not_win(nodes), texts::in_term(*term)),
            Self::SplitVote(term) => texts::in_term(*term),
            Self::Leads { term, older } => leads(*term, older),
        }
    }
}

impl Reason {
    fn words(&self) -> String {
        match self {
            Self::WasAsked { is_plural } => texts::was_asked(*is_plural).into(),
            Self::HandedOver(leader) => texts::handed_over(*leader),
            Self::TimerRanOut { is_plural, deviates } => texts::timer_ran_out(*is_plural, *deviates).into(),
            Self::HeardNoWinner(term) => texts::heard_no_winner(*term),
            Self::HearsNothingFrom(leader) => texts::hears_nothing_from(*leader),
            Self::WonPreVote => texts::WON_PRE_VOTE.into(),
            Self::OthersAgreed => texts::OTHERS_AGREED.into(),
            Self::UnawareOfRemoval => texts::UNAWARE_OF_REMOVAL.into(),
            Self::KeptHeartbeatsAway(fault) => late::kept_heartbeats_away(*fault),
            Self::LeftNoLeader(fault) => late::left_no_leader(*fault),
            Self::LedToElection(fault) => late::led_to_election(*fault),
            Self::TooSlow { transit, timeout } => too_slow(*transit, *timeout),
            Self::LinkIsCut(leader) => link_is_cut(*leader),
            Self::NoMajority(node) => reaches_majority(*node, false),
            Self::NoneReachesEnough { needed } => texts::none_reaches_enough(*needed),
            Self::TooFewInReach(node, reach, needed) => texts::too_few_in_reach(*node, reach, *needed),
            Self::NoAnswer(node, others) => gets_no_answer(*node, others),
            Self::TooFewAnswers => texts::TOO_FEW_ANSWERS.into(),
            Self::Refused(refusals) => texts::refused_vote(refusals),
            Self::Votes(votes, None) => texts::votes_got(votes),
            Self::Votes(votes, Some(needed)) => texts::split_votes(votes, *needed),
            Self::Stopped => texts::STOPPED_BEFORE_THE_END.into(),
            Self::LoyalTo(leader) => texts::loyal_to(*leader),
            Self::EndedPreVote(leader) => texts::ended_pre_vote(*leader),
            Self::HasHeard { leader, deviates } => texts::hears_leader(*leader, *deviates),
            Self::LogIsBehind(leader) => texts::log_is_behind(*leader),
            Self::StillHeard(leader) => texts::still_heard(*leader),
            Self::Undisturbed(leader) => texts::undisturbed(*leader),
            Self::Won(victory) => texts::voted(victory),
        }
    }
}

impl Remark {
    const fn words(self) -> Text {
        match self {
            Self::IsIgnored => IS_IGNORED,
            Self::PreVotePurpose => texts::PRE_VOTE_PURPOSE,
            Self::TimersTooClose => texts::TIMERS_TOO_CLOSE,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::story::caption::STAND_MIN;
    use crate::story::lines::repeats::Repeats;
    use raft_sim::Instant;

    #[test]
    fn reason_counts_as_told_after_two_captions_that_stood_and_left_nothing_out() {
        let report = |news, leader, remark| Report {
            remark,
            ..Report::new(&[NodeId(1)], news, Reason::LinkIsCut(NodeId(leader)))
        };
        let has_told = |stood: Micros, remark, top: &Report| {
            let (mut repeats, mut now) = (Repeats::default(), Instant(0));
            for news in [News::Starts { is_pre_vote: false }, News::LacksVotes(Term(2))] {
                now = now.plus(stood);
                repeats.note(Some(&report(news, 2, remark)), now);
            }
            repeats.has_told(top)
        };
        let top = |leader, remark| report(News::KeepsAsking { is_pre_vote: false }, leader, remark);
        let remark = Some(Remark::IsIgnored);
        assert!(has_told(STAND_MIN, None, &top(2, None)));
        assert!(has_told(STAND_MIN, remark, &top(2, None)));
        assert!(!has_told(STAND_MIN, None, &top(2, remark)));
        assert!(!has_told(STAND_MIN, None, &top(3, None)));
        assert!(!has_told(Micros(STAND_MIN.0 - 1), None, &top(2, None)));
    }
}
