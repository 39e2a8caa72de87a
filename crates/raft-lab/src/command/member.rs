//! Facts about membership, leadership and snapshots that decide which commands are available.

use crate::command::Facts;
use raft_narration::topology::membership::Membership;
use raft_narration::topology::running::Voters;
use raft_narration::topology::stale_leader::{StaleLeader, followed};
use raft_sim::{Cluster, NodeId, Observed, Role, Running};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools, reason = "each is asked for by itself")]
pub struct MemberFacts {
    /// The selected node's membership, if a node is selected.
    pub selected: Option<Membership>,
    /// `true` if a running node is the leader.
    pub has_leader: bool,
    /// `true` if fewer voters run than a majority.
    pub lacks_majority: bool,
    /// The node with the most followers, if no running node is the leader.
    pub followed: Option<StaleLeader>,
    /// `true` if the cluster is in a joint configuration.
    pub joint: bool,
    /// `true` if a membership change is not committed yet.
    pub pending: bool,
    /// `true` if a transfer of leadership is in progress.
    pub hands_over: bool,
    /// `true` if the selected node has applied entries that are not in its snapshot.
    pub snapshot_is_old: bool,
    /// `true` if the selected node's log contains entries that its snapshot covers.
    pub log_is_long: bool,
    /// `true` if Raft is suspended on the selected node.
    pub suspended: bool,
    /// `true` if the selected node knows a leader other than itself.
    pub follows: bool,
}

impl MemberFacts {
    /// `node` is the selected node.
    pub(super) fn of(cluster: &Cluster, node: Option<NodeId>) -> Self {
        let leader = cluster.leader().and_then(|leader| cluster.core(leader));
        let configuration = cluster.configuration();
        let status = node.and_then(|node| Some(Observed::node(cluster, node)?.status));
        let of = |fact: fn(&raft_sim::Status) -> bool| status.as_ref().is_some_and(fact);
        let leading = leader.map(raft_sim::raft::Node::status);
        Self {
            selected: node.map(|node| Membership::within(&configuration, node)),
            has_leader: leader.is_some(),
            lacks_majority: Voters::of(cluster).are_too_few(),
            followed: followed(cluster),
            joint: configuration.is_joint(),
            pending: leading
                .as_ref()
                .is_some_and(|status| status.configuration_index > status.commit),
            hands_over: leading.as_ref().is_some_and(|status| status.transfer.is_some()),
            snapshot_is_old: of(|status| {
                status.applied > status.snapshot.map_or(raft_sim::Index(0), |last| last.index)
            }),
            log_is_long: of(|status| {
                status
                    .snapshot
                    .is_some_and(|snapshot| snapshot.index > status.base.index)
            }),
            suspended: of(|status| status.paused),
            follows: of(|status| status.role != Role::Leader && status.leader.is_some()),
        }
    }

    pub(crate) const fn can_change(&self) -> bool {
        self.has_leader && !self.joint && !self.pending && !self.hands_over
    }

    pub const fn voter(&self) -> bool {
        matches!(self.selected, Some(Membership::Voter))
    }

    pub const fn learner(&self) -> bool {
        matches!(self.selected, Some(Membership::Learner))
    }

    pub const fn outside(&self) -> bool {
        matches!(self.selected, Some(Membership::Outside))
    }
}

/// Returns `true` if leadership can be transferred to the selected node.
pub(crate) fn can_take_over(facts: &Facts) -> bool {
    let member = &facts.member;
    matches!(facts.node, Some(Running::Running))
        && !facts.leads
        && member.has_leader
        && member.voter()
        && !member.hands_over
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Command;

    #[test]
    fn membership_can_be_changed_only_if_there_is_a_leader() {
        let mut facts = Facts {
            node: Some(Running::Running),
            nodes: 5,
            ..Facts::default()
        };
        facts.member.selected = Some(Membership::Outside);
        assert!(!Command::AddLearner.available(&facts) && !Command::ChangeMembers.available(&facts));
        facts.member.has_leader = true;
        assert!(Command::AddLearner.available(&facts) && Command::ChangeMembers.available(&facts));
        assert!(!Command::Promote.available(&facts) && !Command::Remove.available(&facts));
        facts.member.joint = true;
        assert!(!Command::AddLearner.available(&facts) && Command::LeaveJoint.available(&facts));
    }

    #[test]
    fn leadership_can_be_transferred_only_to_another_voter() {
        let mut facts = Facts {
            node: Some(Running::Running),
            ..Facts::default()
        };
        facts.member.has_leader = true;
        facts.member.selected = Some(Membership::Learner);
        assert!(!Command::MakeLeader.available(&facts));
        facts.member.selected = Some(Membership::Voter);
        assert!(Command::MakeLeader.available(&facts));
        facts.leads = true;
        assert!(!Command::MakeLeader.available(&facts));
    }
}
