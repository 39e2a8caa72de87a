//! The run at the bare address. Every visit can start it again, so it is only kept once it has an action.

use crate::conditions::rule::Rule;
use crate::conditions::variant::Variant;
use crate::conditions::{is_cut, past_actions};
use crate::topology::reach::Reach;
use raft_sim::{ActError, Action, Cluster, EventId, Micros, Run, Settings};

/// With this seed there is one candidate, and its votes and acknowledgements arrive one by one. After the leader
/// is stopped, the next election has no split vote.
pub const SEED: u64 = 0x276;

pub fn start() -> Run {
    (Variant::Figure2Only.start(settings(), SEED, None)).expect("the settings of the opening are valid")
}

/// Returns `true` if a cluster has begun as the opening's, and still has its nodes and rules.
pub fn is_of(cluster: &Cluster) -> bool {
    (cluster.seed(), cluster.settings(), cluster.nodes()) == (SEED, &settings(), settings().nodes)
        && !cluster.is_real()
        && cluster.is_figure_2_only()
        && cluster.edits().next().is_none()
}

pub fn settings() -> Settings {
    let mut settings = Settings {
        // With the usual 300 ms, three nodes that need all their votes often split them.
        election_timeout_max: Micros::from_millis(450),
        ..Settings::plain()
    };
    settings.link.jitter = Micros::from_millis(10);
    settings.for_traffic().for_figure_2()
}

/// Returns `true` if a cluster of any size has begun with these settings.
pub fn has_its_settings(cluster: &Cluster) -> bool {
    let nodes = cluster.settings().nodes;
    *cluster.settings() == Settings { nodes, ..settings() }
}

/// Performs an action. Before the first cut in a run with these settings, switches pre-vote on, so that healing
/// topples no leader. A split that cuts the leader off does not count. `keeps_rules` forbids the switch.
pub fn act(run: &mut Run, action: Action, keeps_rules: bool) -> Result<EventId, ActError> {
    let switches_pre_vote = |action| matches!(Rule::switched_by(action), Some((Rule::PreVote, _)));
    if is_cut(&action)
        && !keeps_rules
        && has_its_settings(run.cluster())
        && !past_actions(run)
            .iter()
            .any(|done| switches_pre_vote(&done.action))
    {
        // A refused action must leave the run as it is.
        let mut after = run.cluster().clone();
        after.act(action.clone())?;
        let is_leader_cut_off =
            (after.leader()).is_some_and(|leader| !Reach::of(&after).has_majority(&after, leader));
        if !(is_leader_cut_off && matches!(action, Action::Partition { .. })) {
            for change in Rule::PreVote.switch(true, &after) {
                run.act(change)?;
            }
        }
    }
    run.act(action)
}
