//! The sentences of the stage *Fail*. They go on for as long as only its own actions follow the leader's stop.

use crate::modes::faults::{event_time, is_unharmed};
use crate::modes::opening::step::{Step, entry_with, with_role};
use crate::modes::opening::writes::{WITHOUT_LEADER, confirmed_at, is_write};
use raft_narration::conditions::past_actions;
use raft_sim::raft::RoleReason;
use raft_sim::{Action, Cluster, Event, EventKind, Instant, Micros, NodeId, Record, Role, Run, Stamped};

/// From the client's answer to the old leader's restart. The followers learn of the commit meanwhile.
const RETURN_AFTER: Micros = Micros::from_millis(60);

pub(super) fn step(run: &Run) -> Option<Step> {
    let cluster = run.cluster();
    let past = past_actions(run);
    if let Some((stopped, since)) = failure(past) {
        return match with_role(cluster, Role::Leader)[..] {
            [] => before_election(cluster, stopped, since),
            [leader] => after_election(cluster, stopped, leader),
            _ => None,
        };
    }
    let (last, earlier) = past.split_last()?;
    let (node, _) = failure(earlier)?;
    let has_missed_write = confirmed_at(cluster, WITHOUT_LEADER)? <= last.stamp.at;
    (last.action == Action::Restart { node } && has_missed_write && is_unharmed(cluster))
        .then_some(Step::Returned(node))
}

/// Returns the restart of the old leader, once the others have committed without it.
pub(super) fn due_return(run: &Run) -> Option<Action> {
    let (node, _) = failure(past_actions(run))?;
    let due = confirmed_at(run.cluster(), WITHOUT_LEADER)?.plus(RETURN_AFTER);
    (event_time(run.cluster()) >= due).then_some(Action::Restart { node })
}

/// Returns the leader and the time of its stop, if the actions end with that stop and the write that waits.
fn failure(actions: &[Stamped]) -> Option<(NodeId, Instant)> {
    let [stop, write] = actions.last_chunk()?;
    match stop.action {
        Action::Stop { node } if is_write(&write.action, WITHOUT_LEADER) => Some((node, stop.stamp.at)),
        _ => None,
    }
}

fn before_election(cluster: &Cluster, stopped: NodeId, since: Instant) -> Option<Step> {
    let is_timeout = |record: &&Record| {
        matches!(
            record.what,
            EventKind::Node(Event::RoleChanged {
                why: RoleReason::ElectionTimeout { .. },
                ..
            })
        )
    };
    let recent = (cluster.journal().iter().rev()).take_while(|record| record.at > since);
    let timed_out: Vec<_> = recent
        .filter(is_timeout)
        .filter_map(|record| record.node)
        .collect();
    match timed_out[..] {
        [] => with_role(cluster, Role::Candidate)
            .is_empty()
            .then_some(Step::Stopped(stopped)),
        [node] => (cluster.role(node) == Some(Role::Candidate)).then_some(Step::CandidateAgain(node)),
        _ => None,
    }
}

fn after_election(cluster: &Cluster, stopped: NodeId, leader: NodeId) -> Option<Step> {
    entry_with(cluster, leader, "x=5")?;
    match entry_with(cluster, leader, "y=2") {
        Some(entry) if entry.committed => Some(Step::CommittedWithout(stopped)),
        _ => confirmed_at(cluster, WITHOUT_LEADER)
            .is_none()
            .then_some(Step::TookOver(leader)),
    }
}
