//! The sentences of the stages *Elect* and *Write*, from the first timer to the first commit.
//!
//! After a click, the story speaks until the next sentence begins. All of it follows from the run, so *Back* and a
//! reload show the same.

use crate::modes::faults::is_unharmed;
use crate::modes::opening::step::{Step, entry_with, with_role};
use crate::modes::opening::writes::{self, FIRST, is_write};
use raft_narration::conditions::past_actions;
use raft_narration::conditions::variant::without_choice;
use raft_narration::topology::reach::Reach;
use raft_narration::topology::running::runs;
use raft_sim::{Action, Cluster, Event, EventKind, Index, NodeId, Observed, Record, Role, Run, Stamped};

/// Returns `false` for an action that changes what the sentences take for granted.
fn is_foreseen(done: &Stamped) -> bool {
    done.action.request().is_some()
        || matches!(
            done.action,
            Action::Stop { .. }
                | Action::Restart { .. }
                | Action::CutBoth { .. }
                | Action::MendBoth { .. }
                | Action::Partition { .. }
                | Action::SplitClients
                | Action::FinishWriting
                | Action::MendAll
                | Action::Configure { .. }
        )
}

/// Returns the sentence that is true of the cluster, if it has begun since the last action.
pub(super) fn step(run: &Run) -> Option<Step> {
    let step = state(run)?;
    let begins = |record: &Record| match (step, &record.what) {
        (Step::Candidate(..), EventKind::Node(Event::RoleChanged { to, .. })) => *to == Role::Candidate,
        (Step::Elected { .. }, EventKind::Node(Event::RoleChanged { to, .. })) => *to == Role::Leader,
        (Step::Committed { .. }, EventKind::Node(Event::Committed { .. })) => {
            record.node == run.cluster().leader()
        }
        (Step::Voting(_), EventKind::Node(Event::VoteGranted { .. }))
        | (Step::Copying(_), EventKind::Accepted { .. }) => true,
        _ => false,
    };
    let has_begun = match (step, without_choice(past_actions(run)).last()) {
        (_, None) => true,
        (Step::Writing(_), Some(last)) => is_write(&last.action, FIRST),
        (Step::EmptyLogs, Some(last)) => Some(last.stamp.at) < writes::logs_at(run.cluster()),
        _ => (run.cluster().journal().iter().rev())
            .take_while(|record| !matches!(record.what, EventKind::Acted(_)))
            .any(begins),
    };
    has_begun.then_some(step)
}

/// Returns `true` if a node reaches a majority, and no other one leads or is a candidate.
fn is_unrivalled(cluster: &Cluster, node: NodeId) -> bool {
    let reach = Reach::of(cluster);
    let others = || running(cluster).filter(|other| *other != node);
    others().filter(|other| reach.are_connected(node, *other)).count() >= 2
        && !others().any(|other| is_ahead(cluster, other))
}

fn is_ahead(cluster: &Cluster, node: NodeId) -> bool {
    matches!(cluster.role(node), Some(Role::Candidate | Role::Leader))
}

fn running(cluster: &Cluster) -> impl Iterator<Item = NodeId> {
    cluster.node_ids().filter(|node| runs(cluster, *node))
}

fn all_have_term_zero(cluster: &Cluster) -> bool {
    (cluster.node_ids().filter_map(|node| cluster.node(node))).all(|node| node.status.term.0 == 0)
}

/// The number of elections that have been won so far.
fn elections(run: &Run) -> usize {
    let reigns = run.timeline().reigns.iter();
    reigns
        .take_while(|reign| reign.from <= run.cluster().now())
        .count()
}

/// Returns `None` while there is other news: rival candidates or leaders, a missing majority, or a later election.
fn state(run: &Run) -> Option<Step> {
    let cluster = run.cluster();
    let statuses = || running(cluster).filter_map(|node| Some(cluster.node(node)?.status));
    if !without_choice(past_actions(run)).all(is_foreseen) {
        return None;
    }
    let Some(node) = running(cluster).find(|node| is_ahead(cluster, *node)) else {
        let asks = statuses().any(|status| status.role == Role::PreCandidate);
        return (all_have_term_zero(cluster) && !asks).then_some(Step::Waiting);
    };
    if !is_unrivalled(cluster, node) {
        return None;
    }
    let status = cluster.node(node)?.status;
    if status.role == Role::Candidate {
        let votes = statuses().filter(|voter| voter.vote == Some(node) && voter.term == status.term);
        return (elections(run) == 0).then(|| match votes.count() {
            0..3 => Step::Candidate(node, status.term),
            _ => Step::Voting(node),
        });
    }
    if writes::was_sent(run, FIRST) {
        return write_state(run, node);
    }
    if elections(run) == 1 && writes::are_logs_shown(cluster) && !writes::has_any_request(run) {
        return Some(Step::EmptyLogs);
    }
    (elections(run) == 1).then(|| Step::Elected {
        leader: node,
        reaches_all: !Reach::of(cluster).has_cuts() && with_role(cluster, Role::PreCandidate).is_empty(),
    })
}

fn write_state(run: &Run, leader: NodeId) -> Option<Step> {
    let cluster = run.cluster();
    let write = writes::find(cluster, FIRST)?;
    // A click on the client can overtake the first election, which the story then tells.
    if write.since < run.timeline().reigns.first()?.from {
        return None;
    }
    // After the answer, the cost of a fault is the greater news.
    let is_only_news = is_write(&past_actions(run).last()?.action, FIRST) && is_unharmed(cluster);
    if write.state.is_settled() && !is_only_news {
        return None;
    }
    match entry_with(cluster, leader, "x=5") {
        None => (write.node == leader && write.attempts == 1).then_some(Step::Writing(leader)),
        Some(entry) if entry.committed => {
            let mut entries = (1..).map_while(|index| cluster.entry(leader, Index(index)));
            let has_second_copy =
                entries.any(|other| other.text == entry.text && cluster.is_repeat(leader, other.id.index));
            Some(Step::Committed { has_second_copy })
        }
        Some(entry) => (entry.id.term == cluster.node(leader)?.status.term).then_some(Step::Copying(leader)),
    }
}
