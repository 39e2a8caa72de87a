//! Reasons why the client gets no answer: the node is stopped or paused, the request or its answer was lost,
//! or the node lags behind the commit. The client cannot know the reason, so it is taken from the cluster and
//! its journal.

pub mod texts;

use crate::format::seconds;
use raft_sim::{
    Cluster, EventKind, LogId, LossReason, NodeId, Observed, PacketKind, Running, SubmissionState,
    SubmissionView, node_name,
};

/// Maximum number of journal records to search for a lost message.
const RECORDS_MAX: usize = 2_000;

/// Reason why the client gets no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoAnswerReason {
    Stopped,
    /// The node is paused and will handle the request later.
    Paused,
    RequestLost(LossReason),
    AnswerLost(LossReason),
}

/// Reason why a node has not answered a command whose fate is decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lag {
    /// The other disks made a majority (dissertation §10.2.1), but a node applies only what is on its own.
    Disk,
    /// The node has not applied the entry yet, or has forgotten the client in a restart.
    NoAnswer,
    /// A later leader has committed the entry.
    CommittedElsewhere,
    /// A later leader has committed another entry at this index.
    LostElsewhere,
}

/// Returns why `node` has not answered the command in `entry`. `None` if nothing is committed at its index.
pub fn lag(cluster: &Cluster, node: NodeId, entry: LogId) -> Option<Lag> {
    let own = cluster.entry(node, entry.index);
    if let Some(own) = own.filter(|own| own.id == entry && own.committed) {
        return Some(if own.durable { Lag::NoAnswer } else { Lag::Disk });
    }
    let mut copies = cluster
        .node_ids()
        .filter_map(|node| cluster.entry(node, entry.index));
    let committed = copies.find(|copy| copy.committed_by_leader)?;
    if committed.id == entry {
        return Some(Lag::CommittedElsewhere);
    }
    // Under other rules, the entry can still replace the committed one.
    (!super::deviates(cluster)).then_some(Lag::LostElsewhere)
}

/// Returns why the client gets no answer to this command. `None` if the client is not waiting for an answer,
/// or if one may still arrive.
pub fn of(cluster: &Cluster, submission: &SubmissionView<'_>) -> Option<NoAnswerReason> {
    let (request, answer) = (
        PacketKind::Request(submission.id),
        PacketKind::Answer(submission.id),
    );
    let now = cluster.now();
    // Messages that wait for a paused node have already arrived, so they are not in flight.
    let is_in_flight = |kind| {
        let mut messages = cluster.messages();
        messages.any(|message| message.kind == kind && message.arrives >= now)
    };
    match submission.state {
        SubmissionState::Travelling if is_in_flight(request) => return None,
        SubmissionState::Answering if is_in_flight(answer) => return None,
        SubmissionState::Answering => return lost(cluster, answer).map(NoAnswerReason::AnswerLost),
        SubmissionState::Travelling
        | SubmissionState::Waiting { .. }
        | SubmissionState::Reading
        | SubmissionState::PassedOn { .. } => {}
        _ => return None,
    }
    match cluster.running(submission.node)? {
        Running::Stopped => Some(NoAnswerReason::Stopped),
        Running::Paused => Some(NoAnswerReason::Paused),
        Running::Running => lost(cluster, request).map(NoAnswerReason::RequestLost),
    }
}

/// Returns why the latest message of this kind was lost, or `None` if it was not lost.
fn lost(cluster: &Cluster, kind: PacketKind) -> Option<LossReason> {
    let mut records = cluster.journal().iter().rev().take(RECORDS_MAX);
    let latest = records.find_map(|record| match &record.what {
        EventKind::Lost(packet, why) if packet.kind == kind => Some(Some(*why)),
        EventKind::Sent(packet) | EventKind::Delivered(packet) if packet.kind == kind => Some(None),
        _ => None,
    });
    latest.flatten()
}

/// Explains why the client gets no answer. `None` if it is not waiting for one, or if one may still arrive.
pub fn silent(cluster: &Cluster, submission: &SubmissionView<'_>) -> Option<String> {
    let silence = of(cluster, submission)?;
    let again = submission.asks_again.map(seconds);
    Some(texts::silent(
        node_name(submission.node),
        silence,
        again.as_deref(),
    ))
}
