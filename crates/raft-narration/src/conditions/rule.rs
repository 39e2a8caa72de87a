//! The extensions of Raft that a visitor can switch on and off.

use raft_sim::{Action, Cluster, NodeId, NodeSetting, Observed, Settings};

/// A Raft rule that the user can toggle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    /// A node checks whether it could win before it starts an election.
    PreVote,
    /// A leader that does not hear from a majority steps down.
    CheckQuorum,
    /// A leader answers reads immediately while it holds a lease.
    LeaseReads,
    /// Followers forward commands to the leader.
    Forward,
}

impl Rule {
    /// All rules, in the order of the settings.
    pub const ALL: [Self; 4] = [Self::PreVote, Self::CheckQuorum, Self::LeaseReads, Self::Forward];

    /// The rules that an action can switch in the middle of a run.
    const SWITCHABLE: [(Self, NodeSetting); 2] = [
        (Self::PreVote, NodeSetting::PreVote),
        (Self::CheckQuorum, NodeSetting::CheckQuorum),
    ];

    /// Returns the rule that an action switches, and `true` for on.
    pub fn switched_by(action: &Action) -> Option<(Self, bool)> {
        let Action::Configure { setting, value, .. } = action else {
            return None;
        };
        let (rule, _) = Self::SWITCHABLE.into_iter().find(|(_, own)| own == setting)?;
        Some((rule, *value == 1))
    }

    /// Returns the actions that switch the rule on every node that differs.
    pub fn switch(self, on: bool, cluster: &Cluster) -> Vec<Action> {
        let (mut actions, value) = (Vec::new(), u64::from(on));
        for (_, setting) in Self::SWITCHABLE.into_iter().filter(|(rule, _)| *rule == self) {
            let others = (cluster.node_ids()).filter(|node| cluster.setting_of(*node, setting) != value);
            actions.extend(others.map(|node| Action::Configure { node, setting, value }));
        }
        actions
    }

    pub const fn is_on(self, settings: &Settings) -> bool {
        match self {
            Self::PreVote => settings.pre_vote,
            Self::CheckQuorum => settings.check_quorum,
            Self::LeaseReads => settings.reads.lease,
            Self::Forward => settings.forward_proposals,
        }
    }

    /// Toggles the rule. Enabling lease reads also enables check-quorum, and disabling check-quorum also
    /// disables lease reads.
    pub const fn flip(self, settings: &mut Settings) {
        match self {
            Self::PreVote => settings.pre_vote = !settings.pre_vote,
            Self::CheckQuorum => {
                settings.check_quorum = !settings.check_quorum;
                // A lease relies on check-quorum.
                settings.reads.lease &= settings.check_quorum;
            }
            Self::LeaseReads => {
                settings.reads.lease = !settings.reads.lease;
                settings.check_quorum |= settings.reads.lease;
            }
            Self::Forward => settings.forward_proposals = !settings.forward_proposals,
        }
    }
}

/// Returns the run's settings, with the rules that all its nodes have been switched to.
pub fn current_settings(cluster: &Cluster) -> Settings {
    let mut settings = cluster.settings().clone();
    for (rule, _) in Rule::SWITCHABLE {
        if rule.switch(!rule.is_on(&settings), cluster).is_empty() {
            rule.flip(&mut settings);
        }
    }
    settings
}

/// Returns the actions that give the next node the rules of the others.
pub fn for_next_node(cluster: &Cluster) -> Vec<Action> {
    let (node, current) = (NodeId(cluster.nodes() + 1), current_settings(cluster));
    let mut actions = Vec::new();
    for (rule, setting) in Rule::SWITCHABLE {
        if rule.is_on(&current) != rule.is_on(cluster.settings()) {
            let value = rule.is_on(&current).into();
            actions.push(Action::Configure { node, setting, value });
        }
    }
    actions
}
