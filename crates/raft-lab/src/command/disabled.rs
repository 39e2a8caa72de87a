//! Reasons why a command is unavailable, as texts for the user: the current challenge forbids the command, or
//! the state of the cluster does not allow it.

use crate::command::texts::{CHANGE_NEEDS_MAJORITY, LEADER_NEEDS_MAJORITY};
use crate::command::{Command, Facts};
use crate::texts;
use raft_lessons::Kind;
use raft_narration::conditions::texts::{HAS_VARIANT, VARIANT_IS_FIXED};
use raft_narration::i18n::Text;
use raft_narration::topology::membership::Membership;
use raft_narration::topology::stale_leader::texts::no_leader_to_ask;
use raft_sim::Running;

impl Facts {
    /// Returns the reason why members cannot be changed and leadership cannot be transferred, if there is
    /// one.
    pub fn change_refusal(&self) -> Option<String> {
        let member = &self.member;
        Some(if !member.has_leader && member.lacks_majority {
            LEADER_NEEDS_MAJORITY.into()
        } else if !member.has_leader {
            let times_out = self.allowed.refusal(&[Kind::TimeOut]).is_none();
            no_leader_to_ask(member.followed, times_out)
        } else if member.hands_over {
            texts::TRANSFER_IN_PROGRESS.into()
        } else if member.pending {
            texts::CHANGE_PENDING.into()
        } else if member.joint {
            texts::JOINT_IN_PROGRESS.into()
        } else {
            return None;
        })
    }

    /// The same for a change of members. Without a majority, it does not help to wait.
    pub(crate) fn member_change_refusal(&self) -> Option<String> {
        let why = self.change_refusal()?;
        Some(match self.member.lacks_majority {
            true => CHANGE_NEEDS_MAJORITY.into(),
            false => why,
        })
    }
}

impl Command {
    /// Returns the reason why the command is unavailable, as a sentence for the user. `None` if the command
    /// is available, or if the reason is obvious.
    pub fn disabled_reason(self, facts: &Facts) -> Option<String> {
        if let Some(refusal) = self.refusal(facts) {
            return Some(refusal);
        }
        if self.possible(facts) {
            return None;
        }
        (self.entry().why_not)(facts)
    }
}

/// Returns the reason if no running node is selected.
pub(super) fn not_running(facts: &Facts) -> Option<String> {
    let why = match facts.node {
        None => texts::SELECT_A_NODE,
        Some(Running::Stopped) => texts::IS_STOPPED,
        Some(Running::Paused) => texts::IS_PAUSED,
        Some(Running::Running) => return None,
    };
    Some(why.into())
}

pub(super) fn not_running_or(facts: &Facts, why: Text) -> Option<String> {
    not_running(facts).or_else(|| Some(why.into()))
}

pub(super) fn not_stopped(facts: &Facts) -> Option<String> {
    match facts.node {
        Some(Running::Paused) => Some(texts::IS_ONLY_PAUSED.into()),
        _ => not_running_or(facts, texts::RUNS_ALREADY),
    }
}

pub(super) fn member_change(facts: &Facts) -> Option<String> {
    let unselected = || facts.node.is_none().then(|| texts::SELECT_A_NODE.into());
    facts.member_change_refusal().or_else(unselected)
}

pub(super) fn variant(facts: &Facts) -> Option<String> {
    Some(
        if facts.in_lesson {
            VARIANT_IS_FIXED
        } else {
            HAS_VARIANT
        }
        .into(),
    )
}

pub(super) fn transfer(facts: &Facts) -> Option<String> {
    let member = &facts.member;
    if facts.leads {
        Some(texts::LEADS_ALREADY.into())
    } else if member.has_leader && !member.hands_over && member.selected != Some(Membership::Voter) {
        not_running_or(facts, texts::LEADER_MUST_BE_VOTER)
    } else {
        not_running(facts).or_else(|| facts.change_refusal())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Allowed, Group, TABLE};

    fn selected(running: Running) -> Facts {
        Facts {
            node: Some(running),
            nodes: 5,
            ..Facts::default()
        }
    }

    #[test]
    fn every_unavailable_node_command_gives_a_reason() {
        for facts in [
            Facts::default(),
            selected(Running::Running),
            selected(Running::Paused),
            selected(Running::Stopped),
        ] {
            for entry in TABLE {
                let why = entry.command.disabled_reason(&facts);
                if entry.command.available(&facts) {
                    assert_eq!(why, None, "{}", entry.name);
                } else if matches!(entry.group, Group::Node) {
                    // `Unsuspend` needs no reason, because its button appears only for suspended nodes.
                    let is_explained = why.is_some() || entry.command == Command::Unsuspend;
                    assert!(is_explained, "{} while {:?}", entry.name, facts.node);
                }
            }
        }
    }

    #[test]
    fn error_about_missing_leader_suggests_only_allowed_commands() {
        let mut facts = selected(Running::Running);
        facts.member.selected = Some(Membership::Voter);
        let why = Command::MakeLeader.disabled_reason(&facts).unwrap();
        assert!(
            why.starts_with("There is no leader.") && why.contains("Start an election"),
            "{why}"
        );
        facts.allowed = Allowed::only(&[Kind::Members]);
        let why = Command::Demote.disabled_reason(&facts).unwrap();
        assert!(
            why.contains("Let time run until a leader is elected") && !why.contains("Start an election"),
            "{why}"
        );
        facts.member.has_leader = true;
        assert_eq!(Command::MakeLeader.disabled_reason(&facts), None);
    }

    #[test]
    fn membership_command_asks_for_a_node_if_none_is_selected() {
        let mut facts = Facts::default();
        facts.member.has_leader = true;
        for command in [
            Command::AddLearner,
            Command::Promote,
            Command::Demote,
            Command::Remove,
        ] {
            let why = command.disabled_reason(&facts);
            assert_eq!(why, Some(texts::SELECT_A_NODE.to_string()), "{command:?}");
        }
    }

    #[test]
    fn non_voter_error_takes_precedence_over_pending_change_error() {
        let mut facts = selected(Running::Running);
        (facts.member.has_leader, facts.member.pending) = (true, true);
        facts.member.selected = Some(Membership::Learner);
        let why = Command::MakeLeader.disabled_reason(&facts).unwrap();
        assert!(why.contains("Only a voter can become leader"), "{why}");
    }

    #[test]
    fn challenge_restriction_takes_precedence_over_other_reasons() {
        let mut facts = selected(Running::Stopped);
        facts.allowed = Allowed::only(&[Kind::Cut]);
        let why = Command::TimeOut.disabled_reason(&facts).unwrap();
        assert!(why.contains("Not part of this challenge"), "{why}");
    }
}
