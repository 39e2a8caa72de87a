//! What an operator does to a running cluster: change any setting of one node or of all, with or without a
//! restart, and retire nodes.
//!
//! Right after such a change, it asks nodes to campaign or to forget their leader. It retires nodes with a checked
//! membership change, also right after an election or a transfer. It never changes `id`, `cluster`, `seed` or `rules`.
//!
//! The operator follows the core's documentation. So leases are turned on only in runs whose clocks keep to
//! the allowed drift, and never with timeouts of 10 s or more. A restarted node gets the `earlier_promise_max` that it needs.

use super::random_faults::WeightedAction;
use super::{CoverageMark, FaultRun};
use crate::action::Action;
use crate::settings::{NodeSetting, Timing, ValueKind};
use raft::{Change, Micros, NodeId, Step};

/// Election timeouts from this length on count as long. They are never combined with leases, because a
/// promise rightly blocks elections even after the timeouts have been shortened again.
const LONG_TIMEOUT: Micros = Micros::from_millis(10_000);

/// A new setting that the nodes get one after the other, one in each step.
#[derive(Clone, Debug)]
pub(super) struct Rollout {
    setting: NodeSetting,
    value: u64,
    restarts: bool,
    /// The nodes that still have the old value. The last one is next.
    remaining: Vec<NodeId>,
}

impl FaultRun {
    /// Continues the current task of the operator, or starts one with the probability from the profile.
    pub(super) fn run_operator_task(&mut self) {
        if let Some(rollout) = self.rollout.take() {
            return self.continue_rollout(rollout);
        }
        if !self.chance(self.profile.operator_activity) {
            return;
        }
        let changes_members = u16::from(self.profile.members > 0);
        let tasks: [WeightedAction; 6] = [
            (350, Self::reconfigure_one_node),
            (100, Self::reconfigure_all_nodes),
            (300, Self::start_rollout),
            (30, Self::lengthen_timeouts),
            (140 * changes_members, Self::retire_node),
            (80 * changes_members, |run| run.change_members(true)),
        ];
        self.perform_one_of(&tasks);
    }

    fn reconfigure_one_node(&mut self) {
        let node = self.any_node();
        let (setting, value) = self.random_setting(node);
        let restarts = self.rng.one_in(4);
        self.apply_with_restart(node, restarts, |run| run.configure(node, setting, value));
        self.exercise_new_settings(node);
    }

    fn reconfigure_all_nodes(&mut self) {
        let first = self.any_node();
        let (setting, value) = self.random_setting(first);
        let restarts = self.rng.one_in(6);
        for node in self.shuffled() {
            self.apply_with_restart(node, restarts, |run| run.configure(node, setting, value));
        }
        self.exercise_new_settings(first);
    }

    /// Starts a rolling change in the usual order: followers first.
    fn start_rollout(&mut self) {
        let last = self.cluster.leader().unwrap_or_else(|| self.any_node());
        let (setting, value) = self.random_setting(last);
        let mut remaining = self.shuffled();
        remaining.retain(|node| *node != last);
        remaining.insert(0, last);
        let restarts = self.rng.one_in(4);
        self.continue_rollout(Rollout {
            setting,
            value,
            restarts,
            remaining,
        });
    }

    fn continue_rollout(&mut self, mut rollout: Rollout) {
        let Some(node) = rollout.remaining.pop() else {
            return;
        };
        self.apply_with_restart(node, rollout.restarts, |run| {
            run.configure(node, rollout.setting, rollout.value);
        });
        self.exercise_new_settings(node);
        self.rollout = Some(rollout).filter(|rollout| !rollout.remaining.is_empty());
    }

    /// Gives some nodes, or all, timeouts that are longer than the time limit for a recovery. So a timer that
    /// outlives its settings shows after the next repair.
    fn lengthen_timeouts(&mut self) {
        let min_timeout = LONG_TIMEOUT.0 * (1 + self.rng.up_to(19));
        let timing = Timing {
            election_timeout_min: Micros(min_timeout),
            election_timeout_max: Micros(min_timeout * 2),
            heartbeat_interval: Micros(min_timeout / (2 + self.rng.up_to(200))),
        };
        let (all, restarts) = (self.rng.one_in(2), self.rng.one_in(2));
        for node in self.shuffled() {
            if all || self.rng.one_in(2) {
                self.apply_with_restart(node, restarts, |run| {
                    run.configure(node, NodeSetting::LeaseReads, 0);
                    run.act_and_mark(Action::SetTiming { node, timing }, CoverageMark::TimeoutsChanged);
                });
            }
        }
    }

    /// Runs `change`. If `restarts`, the node is stopped meanwhile.
    fn apply_with_restart(&mut self, node: NodeId, restarts: bool, change: impl FnOnce(&mut Self)) {
        let has_stopped = restarts && self.act(Action::Stop { node });
        change(self);
        if has_stopped {
            self.act(Action::Restart { node });
        }
    }

    /// Makes a node use its new settings while it still has state from the old ones.
    fn exercise_new_settings(&mut self, node: NodeId) {
        match self.rng.up_to(5) {
            0..=2 => self.force_election(node),
            3 => {
                let by = self.short_delay();
                self.after(by, Action::TimeOut { node });
            }
            4 => self.send_request_to(node),
            _ => {}
        }
    }

    /// Asks all nodes to forget their leader and this one to campaign. Nodes must refuse where that is unsafe.
    fn force_election(&mut self, node: NodeId) {
        if let Some(leader) = self.cluster.leader().filter(|leader| *leader != node)
            && self.rng.one_in(2)
        {
            self.cut_off(leader);
        }
        for node in self.cluster.ids() {
            self.act(Action::ForgetLeader { node });
        }
        self.act_and_mark(Action::TimeOut { node }, CoverageMark::CampaignByHand);
    }

    fn configure(&mut self, node: NodeId, setting: NodeSetting, value: u64) {
        let config = self.cluster.config_of(node);
        let allows_leases = self.cluster.settings().reads.lease && config.election_timeout_min < LONG_TIMEOUT;
        if setting.get(&config) == value || setting == NodeSetting::LeaseReads && value == 1 && !allows_leases
        {
            return;
        }
        // Leases require check-quorum.
        if setting == NodeSetting::CheckQuorum && value == 0 {
            self.configure(node, NodeSetting::LeaseReads, 0);
        }
        self.act(Action::Configure { node, setting, value });
    }

    /// Draws a setting and a new value for it. The switches that decide who may vote for whom are drawn as
    /// often as all settings together.
    fn random_setting(&mut self, node: NodeId) -> (NodeSetting, u64) {
        const ELECTION_SETTINGS: &[NodeSetting] = &[
            NodeSetting::PreVote,
            NodeSetting::CheckQuorum,
            NodeSetting::LeaseReads,
        ];
        let settings = if self.rng.one_in(2) {
            ELECTION_SETTINGS
        } else {
            NodeSetting::ALL
        };
        let setting = settings[usize::try_from(self.rng.up_to(settings.len() as u64 - 1)).unwrap_or(0)];
        let value = match setting.kind() {
            ValueKind::Flag => 1 - setting.get(&self.cluster.config_of(node)),
            // The clocks of the run need the initial allowance.
            ValueKind::Duration if setting == NodeSetting::ClockDriftMax => self
                .cluster
                .settings()
                .reads
                .clock_drift_max
                .0
                .saturating_add(self.rng.up_to(30_000)),
            ValueKind::Duration => 1_000 << self.rng.up_to(9),
            // Mostly small, so that limits are reached. The core refuses 0 where it is invalid.
            ValueKind::Number { .. } => {
                let most = 1 << self.rng.up_to(12);
                self.rng.up_to(most)
            }
        };
        (setting, value)
    }

    /// Gives a node the settings of the run again.
    pub(super) fn restore_settings(&mut self, node: NodeId) {
        if !self.cluster.has_overrides(node) {
            return;
        }
        // Shorten the timeouts before leases are turned on.
        self.restore_timeouts(node);
        let initial = self.cluster.settings().config(node, 0);
        for setting in NodeSetting::ALL.iter().copied() {
            self.configure(node, setting, setting.get(&initial));
        }
    }

    /// Removes a node. A leader first transfers leadership, and its successor is asked until it accepts.
    fn retire_node(&mut self) {
        let (Some(leader), retired) = (self.cluster.leader(), self.leader_or_any()) else {
            return;
        };
        let members = self.cluster.configuration();
        if !self.may_remove_from(&members) {
            return;
        }
        let mut node = leader;
        if retired == leader {
            let mut others = members.voters().to_vec();
            others.retain(|voter| *voter != leader);
            let Some(to) = self.pick(&others) else { return };
            self.act(Action::Transfer { node, to });
            node = to;
        }
        self.ask_to_remove(node, retired);
    }

    /// Sometimes asks a new leader to remove a node, as a script does that has been waiting for a leader.
    pub(super) fn retire_node_after_election(&mut self, leader: NodeId) {
        if self.profile.members > 0
            && self.chance(self.profile.operator_activity / 2)
            && self.may_remove_from(&self.cluster.configuration())
        {
            let retired = self.any_node();
            self.ask_to_remove(leader, retired);
        }
    }

    fn ask_to_remove(&mut self, node: NodeId, retired: NodeId) {
        let change = Change::one(Step::Remove(retired));
        let interval = 20_000 + self.rng.up_to(80_000);
        for attempt in 0..6 {
            let change = change.clone();
            self.after(
                Micros(attempt * interval),
                Action::ChangeMembersChecked { node, change },
            );
        }
    }
}
