//! Administration in a fault run: changes of members, leadership, snapshots and timeouts.

use super::profile::TOTAL_NODES_MAX;
use super::random_faults::WeightedAction;
use super::{CoverageMark, FaultRun};
use crate::action::Action;
use crate::settings::Timing;
use raft::{Change, Configuration, Micros, NodeId, Role, Step, Transition};

impl FaultRun {
    /// Performs a random administrative change, or none.
    pub(super) fn random_admin_change(&mut self) {
        let profile = &self.profile;
        let changes: [WeightedAction; 11] = [
            (profile.members, |run| run.change_members(false)),
            (profile.add_node, Self::add_node),
            (profile.transfer, Self::transfer),
            (profile.snapshot, Self::take_a_snapshot),
            (profile.compact, Self::compact),
            (profile.suspend, Self::suspend),
            (profile.suspend * 3, Self::unsuspend),
            (profile.shut_down, Self::shut_down),
            (profile.forget_leader, Self::forget_leader),
            (profile.change_timeouts, Self::change_timeouts),
            (profile.operator_activity, Self::change_timeouts_under_lease),
        ];
        self.perform_one_of(&changes);
        self.run_operator_task();
    }

    fn add_node(&mut self) {
        if self.cluster.nodes() < TOTAL_NODES_MAX {
            self.act_and_mark(Action::AddNode, CoverageMark::NodeAdded);
        }
    }

    fn transfer(&mut self) {
        let to = if self.profile.late_order > 0 {
            self.any_follower()
        } else {
            Some(self.any_node())
        };
        if let (Some(node), Some(to)) = (self.cluster.leader(), to) {
            self.act(Action::Transfer { node, to });
        }
    }

    /// Lets a new leader transfer leadership to a follower after 30 to 150 ms.
    pub(super) fn transfer_leadership_soon(&mut self, node: NodeId) {
        if let Some(to) = self.any_follower() {
            let by = Micros(30_000 + self.rng.up_to(120_000));
            self.after(by, Action::Transfer { node, to });
        }
    }

    fn any_follower(&mut self) -> Option<NodeId> {
        let mut followers = self.shuffled();
        followers.retain(|node| self.cluster.role(*node) == Some(Role::Follower));
        followers.first().copied()
    }

    fn take_a_snapshot(&mut self) {
        let node = self.leader_or_any();
        self.act(Action::TakeSnapshot { node });
    }

    fn compact(&mut self) {
        let node = self.leader_or_any();
        self.act(Action::Compact { node });
    }

    fn suspend(&mut self) {
        let node = self.leader_or_any();
        self.act_and_mark(Action::Suspend { node }, CoverageMark::NodeSuspended);
    }

    fn unsuspend(&mut self) {
        let suspended: Vec<_> = self
            .cluster
            .ids()
            .filter(|node| self.cluster.is_suspended(*node))
            .collect();
        if let Some(node) = self.pick(&suspended) {
            self.act(Action::Unsuspend { node });
        }
    }

    fn shut_down(&mut self) {
        let node = self.leader_or_any();
        if let Some(by) = self.send_last_requests(node) {
            self.after(by, Action::ShutDown { node });
        } else {
            self.act_and_mark(Action::ShutDown { node }, CoverageMark::NodeShutDown);
        }
    }

    fn forget_leader(&mut self) {
        let node = self.any_node();
        self.act(Action::ForgetLeader { node });
    }

    /// Changes the timeouts of a random node, but not in runs with leases: with a shorter election timeout,
    /// the node could break a promise on which a lease depends.
    fn change_timeouts(&mut self) {
        if !self.cluster.settings().reads.lease {
            self.set_timeouts(CoverageMark::TimeoutsChanged);
        }
    }

    fn change_timeouts_under_lease(&mut self) {
        if self.cluster.settings().reads.lease {
            self.set_timeouts(CoverageMark::TimeoutsUnderLease);
        }
    }

    fn set_timeouts(&mut self, mark: CoverageMark) {
        let node = self.any_node();
        let heartbeat = 10 + self.rng.up_to(60);
        let min_timeout = heartbeat * 2 + self.rng.up_to(200);
        let timing = Timing {
            heartbeat_interval: Micros::from_millis(heartbeat),
            election_timeout_min: Micros::from_millis(min_timeout),
            election_timeout_max: Micros::from_millis(min_timeout + 1 + self.rng.up_to(200)),
        };
        self.act_and_mark(Action::SetTiming { node, timing }, mark);
    }

    /// Lets the leader change one member, or several at once.
    pub(super) fn change_members(&mut self, is_checked: bool) {
        let Some(node) = self.cluster.leader() else {
            return;
        };
        let Some(before) = self.cluster.core(node).map(|core| core.configuration().clone()) else {
            return;
        };
        let change = if before.is_joint() {
            Change::LeaveJoint
        } else {
            self.random_change(&before)
        };
        let steps = change.steps().to_vec();
        let action = if is_checked {
            Action::ChangeMembersChecked { node, change }
        } else {
            Action::ChangeMembers { node, change }
        };
        if self.act(action) {
            self.mark(CoverageMark::ChangeBegun);
            for step in steps {
                match step {
                    Step::AddVoter(node) if before.is_learner(node) => {
                        self.mark(CoverageMark::LearnerPromoted);
                    }
                    Step::AddLearner(node) if before.is_voter(node) => self.mark(CoverageMark::VoterDemoted),
                    Step::Remove(_) => self.mark(CoverageMark::NodeRemoved),
                    Step::AddVoter(_) | Step::AddLearner(_) => {}
                }
            }
        }
    }

    /// Without check quorum, a removed node that does not know of its removal disturbs the others forever
    /// (dissertation §4.2.3).
    pub(super) fn may_remove_from(&self, members: &Configuration) -> bool {
        self.cluster.settings().check_quorum && members.voters().len() > 2
    }

    fn random_change(&mut self, before: &Configuration) -> Change {
        let may_remove = self.may_remove_from(before);
        let count = if self.rng.one_in(3) {
            2 + self.rng.up_to(1)
        } else {
            1
        };
        let steps = (0..count).map(|_| {
            let node = self.pick_node_to_change();
            match self.rng.up_to(5) {
                0 | 1 if may_remove => Step::Remove(node),
                2 if before.voters().len() > 2 => Step::AddLearner(node),
                3 if !before.is_member(node) => Step::AddLearner(node),
                _ => Step::AddVoter(node),
            }
        });
        let steps: Vec<_> = steps.collect();
        let transition = match self.rng.up_to(3) {
            0 => Transition::Joint { auto_leave: true },
            1 => Transition::Joint { auto_leave: false },
            _ => Transition::Auto,
        };
        Change::Steps { steps, transition }
    }

    /// Picks a random node. The leader is more likely than the others, because its removal is a special case
    /// (§6).
    fn pick_node_to_change(&mut self) -> NodeId {
        let leader = self.cluster.leader().filter(|_| self.rng.one_in(6));
        leader.unwrap_or_else(|| self.any_node())
    }
}
