//! Membership changes and leadership transfers, as requests to the leader.

use crate::Lab;
use raft_narration::topology::membership::Membership;
use raft_sim::raft::{Change, Configuration, Step, Transition};
use raft_sim::{Action, NodeId};

/// Asks the leader to change the members.
pub fn change_members(lab: &mut Lab, change: Change) {
    match lab.cluster().leader() {
        Some(node) => {
            lab.act(Action::ChangeMembers { node, change });
        }
        None => show_no_leader_error(lab),
    }
}

/// Asks the leader to make a node a voter or a learner, or to remove it.
pub(crate) fn change_member(lab: &mut Lab, node: NodeId, to: Membership) {
    change_members(lab, Change::one(step(node, to)));
}

/// Asks the leader to transfer leadership to the node `to`.
pub fn hand_over(lab: &mut Lab, to: NodeId) {
    match lab.cluster().leader() {
        Some(node) => {
            lab.act(Action::Transfer { node, to });
        }
        None => show_no_leader_error(lab),
    }
}

fn show_no_leader_error(lab: &mut Lab) {
    if let Some(why) = lab.facts().change_refusal() {
        lab.show_error(why);
    }
}

/// Returns the change that gives the nodes in `wanted` their new membership. Nodes that already have it are
/// left out.
pub fn change(from: &Configuration, wanted: &[(NodeId, Membership)], joint_mode: JointMode) -> Change {
    let differ = |wanted: &&(NodeId, Membership)| Membership::within(from, wanted.0) != wanted.1;
    let steps = wanted
        .iter()
        .filter(differ)
        .map(|(node, to)| step(*node, *to))
        .collect();
    let transition = match joint_mode {
        JointMode::WhereNeeded => Transition::Auto,
        JointMode::Manual => Transition::Joint { auto_leave: false },
    };
    Change::Steps { steps, transition }
}

/// When a membership change uses a joint configuration (§6).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum JointMode {
    /// Only if several voters change. The leader then leaves the joint configuration automatically.
    #[default]
    WhereNeeded,
    /// Always. The joint configuration lasts until the user ends it.
    Manual,
}

const fn step(node: NodeId, to: Membership) -> Step {
    match to {
        Membership::Voter => Step::AddVoter(node),
        Membership::Learner => Step::AddLearner(node),
        Membership::Outside => Step::Remove(node),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Selection;
    use crate::command::Command;
    use crate::playback::clock::Speed;
    use raft_sim::{Instant, Running, Settings};

    fn with_leader() -> Lab {
        let mut lab = Lab::new(Settings::plain(), raft_sim::OPENING_SEED, Speed::default()).unwrap();
        lab.advance_to(Instant(1_000_000));
        lab
    }

    #[test]
    fn new_node_can_become_learner_then_voter_and_be_removed() {
        let mut lab = with_leader();
        let node = NodeId(6);
        assert!(lab.act(Action::AddNode));
        lab.select(Some(Selection::Node(node)));
        for (command, to) in [
            (Command::AddLearner, Membership::Learner),
            (Command::Promote, Membership::Voter),
            (Command::Demote, Membership::Learner),
            (Command::Remove, Membership::Outside),
        ] {
            assert!(command.available(&lab.facts()), "{command:?}");
            change_member(&mut lab, node, to);
            assert_eq!(lab.notice(), None, "{command:?}");
            let until = lab.now().plus(raft_sim::Micros(500_000));
            lab.advance_to(until);
            assert_eq!(Membership::within(&lab.cluster().configuration(), node), to);
        }
    }

    #[test]
    fn membership_change_contains_only_nodes_with_a_new_membership() {
        let from = Configuration::of([1, 2, 3].map(NodeId)).unwrap();
        let wanted = [
            (NodeId(1), Membership::Voter),
            (NodeId(2), Membership::Outside),
            (NodeId(4), Membership::Learner),
        ];
        let made = change(&from, &wanted, JointMode::WhereNeeded);
        assert_eq!(
            made.steps(),
            [Step::Remove(NodeId(2)), Step::AddLearner(NodeId(4))]
        );
    }

    #[test]
    fn removal_without_a_majority_advises_a_restart() {
        let mut lab = with_leader();
        lab.act_all([1, 2, 3].map(|node| Action::Stop { node: NodeId(node) }));
        lab.advance_to(Instant(3_000_000));
        Command::Remove.run_on(NodeId(1), &mut lab);
        let advice = "Changing members needs a majority too. Restart or resume a node.";
        assert_eq!(lab.notice().unwrap().text, advice);
    }

    #[test]
    fn leadership_transfer_without_a_leader_shows_an_error() {
        let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
        hand_over(&mut lab, NodeId(2));
        assert!(lab.notice().is_some_and(|notice| notice.is_error));
    }

    #[test]
    fn error_names_a_stopped_leader_that_others_still_follow() {
        let mut lab = with_leader();
        let leader = lab.cluster().leader().unwrap();
        assert_eq!(lab.facts().member.followed, None);
        lab.act(Action::Stop { node: leader });
        let followed = lab.facts().member.followed.unwrap();
        assert_eq!(
            (followed.node, followed.running, followed.followers),
            (leader, Running::Stopped, 4)
        );
        hand_over(&mut lab, NodeId(2));
        let name = raft_sim::node_name(leader);
        let text = lab.notice().unwrap().text.clone();
        assert!(
            text.starts_with(&format!("Leader {name} is stopped; 4 nodes")),
            "{text}"
        );
        lab.advance_to(Instant(3_000_000));
        assert_eq!(lab.facts().member.followed, None, "another one leads");
    }
}
