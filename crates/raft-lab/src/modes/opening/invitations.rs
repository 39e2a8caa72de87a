//! What the opening invites a visitor to do next. Each fault is followed to its end before the next is offered.
//!
//! All of it follows from the run, whether the visitor has acted or the page.

use crate::modes::faults::{Patience, event_time, has_recovered, is_unharmed};
use crate::modes::opening::stages::{Stage, Stages};
use crate::modes::opening::step::elected_at;
use crate::modes::opening::texts;
use crate::modes::opening::writes::{self, ON_LARGE_SIDE, ON_SMALL_SIDE, WITHOUT_LEADER, is_write};
use raft_narration::conditions::past_actions;
use raft_narration::topology::islands::is_replicating;
use raft_narration::topology::running::{Voters, repairs};
use raft_sim::{Action, Cluster, Instant, Micros, NodeId, Observed, Run};

/// How long an action or an election is told before the next invitation.
const NEWS_STANDS: Micros = Micros::from_millis(100);
/// How long an invitation stands before the page accepts it: seven seconds on the screen.
const INVITATION_STANDS: Micros = Micros::from_millis(140);
/// If the large side has no leader by then, other faults keep it from electing one.
const ELECTION_WAIT_MAX: Micros = Micros::from_millis(2_000);

#[derive(Clone, Debug, PartialEq)]
pub enum Invitation {
    StopLeader(NodeId),
    SplitNetwork,
    Heal,
    /// The actions that end all faults, of which at least one is a node's.
    Repair(Vec<Action>),
}

impl Invitation {
    pub fn label(&self) -> String {
        texts::invitation(self)
    }

    /// Returns the invitation that is open.
    pub(super) fn of(run: &Run) -> Option<Self> {
        let cluster = run.cluster();
        let repairs = repairs(cluster);
        if Voters::of(cluster).are_too_few() {
            return (!repairs.is_empty()).then_some(Self::Repair(repairs));
        }
        if !is_all_told(run) {
            return None;
        }
        let stages = Stages::of(run);
        let is_ready = stages.contain(Stage::Write) && is_settled(cluster);
        // A cut between followers need not be healed first.
        if is_ready && !stages.contain(Stage::Fail) {
            let leader = cluster.leader()?;
            return has_announced_commit(cluster, leader).then_some(Self::StopLeader(leader));
        }
        match repairs[..] {
            [] => (is_ready && !stages.contain(Stage::Split)).then_some(Self::SplitNetwork),
            _ if !has_shown_its_cost(run, Patience::VISITOR) => None,
            [Action::MendAll] => Some(Self::Heal),
            _ => Some(Self::Repair(repairs)),
        }
    }

    /// Returns the invitation that the visitor can accept. In the past, the run already has an answer.
    pub(super) fn offered(run: &Run) -> Option<Self> {
        run.is_at_end().then(|| Self::of(run))?
    }

    /// Returns `true` once the page accepts in the visitor's place. Who has stopped most nodes is left to restart them.
    pub(super) fn is_overdue(&self, run: &Run) -> bool {
        let cluster = run.cluster();
        let last_action = past_actions(run).last().map(|last| last.stamp.at);
        let since = told_at(run).max(last_action.unwrap_or_default());
        let is_late = event_time(cluster) >= since.plus(INVITATION_STANDS);
        match self {
            Self::StopLeader(_) | Self::SplitNetwork => is_late,
            Self::Heal | Self::Repair(_) => {
                is_late && !Voters::of(cluster).are_too_few() && has_shown_its_cost(run, Patience::PAGE)
            }
        }
    }
}

/// Returns `true` once all stages have been shown, and all faults are over.
pub(super) fn are_all_over(run: &Run) -> bool {
    is_all_told(run)
        && repairs(run.cluster()).is_empty()
        && Stages::of(run).in_order().len() == Stage::ALL.len()
        && is_settled(run.cluster())
}

/// Returns `true` if the cluster has no fault, and its last write has been told. A violation remains the news.
pub(super) fn is_at_rest(run: &Run) -> bool {
    let cluster = run.cluster();
    let confirmed_at = writes::named(cluster)
        .filter_map(|write| writes::done_at(&write))
        .max();
    confirmed_at.is_some_and(|at| event_time(cluster).since(at) >= NEWS_STANDS)
        && is_all_told(run)
        && repairs(cluster).is_empty()
        && is_settled(cluster)
        && cluster.violations().next().is_none()
}

/// A write that waits for the news comes before an invitation, and before the ending.
fn is_all_told(run: &Run) -> bool {
    event_time(run.cluster()) >= told_at(run) && writes::is_told(run)
}

/// Returns the time by which the latest action, election and confirmation have been told.
fn told_at(run: &Run) -> Instant {
    let cluster = run.cluster();
    let acted = (past_actions(run).last())
        .filter(|last| !matches!(last.action, Action::Submit { .. } | Action::SubmitTo { .. }))
        .map(|last| last.stamp.at.plus(NEWS_STANDS));
    let elected = elected_at(run).map(|at| at.plus(NEWS_STANDS));
    let confirmed = writes::named(cluster).filter_map(|write| writes::done_at(&write));
    confirmed.chain(acted).chain(elected).max().unwrap_or_default()
}

/// Returns `true` if all nodes follow one leader and have its entries, apart from routine writes.
fn is_settled(cluster: &Cluster) -> bool {
    let Some(leader) = cluster.leader().and_then(|leader| cluster.node(leader)) else {
        return false;
    };
    if writes::is_waiting(cluster) || !is_unharmed(cluster) {
        return false;
    }
    if cluster.is_writing() {
        return has_recovered(cluster);
    }
    let mut followers = leader
        .status
        .progress
        .iter()
        .filter(|peer| peer.peer != leader.id);
    !is_replicating(cluster) && followers.all(|peer| peer.matched >= leader.status.last.index)
}

/// Returns `true` if the leader's word of a commit has arrived. A stop before that would seem to undo the commit.
fn has_announced_commit(cluster: &Cluster, leader: NodeId) -> bool {
    let knows_commit = |node| cluster.node(node).is_some_and(|node| node.status.commit.0 > 0);
    cluster
        .node_ids()
        .any(|node| node != leader && knows_commit(node))
}

/// A fault that the opening has answered with a write has shown its cost once a write is confirmed.
fn has_shown_its_cost(run: &Run, patience: Patience) -> bool {
    let cluster = run.cluster();
    match past_actions(run).last() {
        // The page restarts the old leader unasked.
        Some(last) if is_write(&last.action, WITHOUT_LEADER) => false,
        Some(last) if is_write(&last.action, ON_SMALL_SIDE) => {
            event_time(cluster).since(last.stamp.at) >= ELECTION_WAIT_MAX
        }
        Some(last) if is_write(&last.action, ON_LARGE_SIDE) => {
            !writes::is_waiting(cluster) || event_time(cluster).since(last.stamp.at) >= ELECTION_WAIT_MAX
        }
        _ => patience.is_over(run),
    }
}
