//! Recognizes the three actions with which a forced election skips its pre-vote: pre-vote goes off at one node, the
//! node's timer runs out, and pre-vote goes on again. The story tells them as one.

use crate::conditions::forced_election::set_pre_vote;
use crate::conditions::rule::Rule;
use raft_sim::{Action, Instant, NodeId};

/// The part that an action plays in the skip.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Part {
    #[default]
    None,
    /// Only the next action shows whether this is a skip.
    SwitchesOff(NodeId),
    /// Pre-vote goes off at several nodes, so it is meant to stay off.
    SwitchesOthersOff,
    TimesOut(NodeId),
    SwitchesBack,
}

/// The latest action.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct PreVoteSkip {
    at: Instant,
    part: Part,
}

impl PreVoteSkip {
    pub(super) fn take(&mut self, at: Instant, action: &Action) -> Part {
        let before = if at == self.at { self.part } else { Part::None };
        let switches_off = Rule::switched_by(action) == Some((Rule::PreVote, false));
        let part = match (before, action) {
            (Part::SwitchesOff(_) | Part::SwitchesOthersOff, _) if switches_off => Part::SwitchesOthersOff,
            (_, Action::Configure { node, .. }) if switches_off => Part::SwitchesOff(*node),
            (Part::SwitchesOff(off), Action::TimeOut { node }) if off == *node => Part::TimesOut(off),
            (Part::TimesOut(node), _) if *action == set_pre_vote(node, true) => Part::SwitchesBack,
            _ => Part::None,
        };
        *self = Self { at, part };
        part
    }
}
