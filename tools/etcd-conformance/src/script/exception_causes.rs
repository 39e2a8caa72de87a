//! Detects cluster states, such as a removed node, in which a difference from etcd is intended.

use super::cluster::Cluster;
use super::difference::{Difference, Side, Stage};
use super::etcd_state::EtcdState;
use super::facts::{Content, LoggedEvent, NodeStatus};
use super::ours;
use super::peer::Peer;
use crate::exceptions::Exception;
use raft::{Configuration, Role};

/// Returns the configuration of the leader with the latest term. Without a leader, returns that of the node
/// with the latest log entry.
pub(crate) fn latest_configuration(cluster: &Cluster) -> Option<&Configuration> {
    let leads = |peer: &&Peer| peer.node.role() == Role::Leader;
    let leader = cluster
        .peers
        .iter()
        .filter(leads)
        .max_by_key(|peer| peer.node.term());
    let furthest = || cluster.peers.iter().max_by_key(|peer| peer.node.log().last());
    leader.or_else(furthest).map(|peer| peer.node.configuration())
}

pub(crate) fn is_removed(cluster: &Cluster, node: u64) -> bool {
    let peer = cluster.peers.iter().find(|peer| peer.id == node);
    peer.is_some_and(|peer| {
        peer.applied_members.is_some()
            && latest_configuration(cluster).is_some_and(|members| !members.is_member(peer.node.id()))
    })
}

/// Returns true if a member has appended a configuration that it has not applied.
pub(crate) fn is_change_pending(cluster: &Cluster) -> bool {
    let is_pending = |peer: &Peer| {
        peer.applied_members
            .as_ref()
            .is_some_and(|applied| applied != peer.node.configuration())
    };
    cluster
        .peers
        .iter()
        .any(|peer| is_pending(peer) && !is_removed(cluster, peer.id))
}

pub(crate) fn has_held_requests(cluster: &Cluster) -> bool {
    cluster.peers.iter().any(|peer| !peer.held.is_empty())
}

/// Returns true if any node has used this configuration.
pub(crate) fn was_ever_used(cluster: &Cluster, members: &String) -> bool {
    cluster
        .peers
        .iter()
        .any(|peer| peer.members_seen.contains(members))
}

/// Returns true if two lines of `raft-state` are equal, except for `Voter` and `Non-Voter`.
pub(crate) fn equal_except_voter(one: &NodeStatus, other: &NodeStatus) -> bool {
    let without = |of: &NodeStatus| (of.node, of.role.clone(), of.term, of.leader);
    without(one) == without(other)
}

pub(crate) fn waiting_vote_request(found: &Difference, cluster: &Cluster) -> Option<Exception> {
    let Difference::Message {
        stage: Stage::Sent,
        side: Side::Theirs,
        message,
    } = found
    else {
        return None;
    };
    let waits = |peer: &Peer| {
        let asks = peer.id == message.from && ours::term(peer.node.term()) == message.term;
        peer.asynchronous && asks && peer.node.role() == Role::Candidate && peer.node.status().withheld > 0
    };
    (message.kind == "MsgVote" && cluster.peers.iter().any(waits)).then_some(Exception::VoteRequestWaits)
}

/// When one of our nodes enters a later term, it drops the replies that still wait for the disk. etcd sends
/// them.
pub(crate) fn outdated_answer(found: &Difference, cluster: &Cluster) -> Option<Exception> {
    let Difference::Message {
        stage: Stage::Sent,
        side: Side::Theirs,
        message,
    } = found
    else {
        return None;
    };
    let in_later_term = |peer: &Peer| {
        peer.id == message.from && peer.asynchronous && ours::term(peer.node.term()) > message.term
    };
    let waits = ["MsgAppResp", "MsgVoteResp", "MsgVote"].contains(&message.kind.as_str());
    (waits && cluster.peers.iter().any(in_later_term)).then_some(Exception::OutdatedAnswerDropped)
}

pub(crate) fn forwarded(found: &Difference) -> Option<Exception> {
    if let Difference::Message {
        side: Side::Theirs,
        message,
        ..
    } = found
    {
        let change = message
            .entries
            .iter()
            .any(|entry| entry.content == Content::Change);
        return (message.kind == "MsgProp" && change).then_some(Exception::ChangeIsNotForwarded);
    }
    let Difference::Message {
        side: Side::Ours,
        message,
        ..
    } = found
    else {
        return None;
    };
    (message.kind == "ProposeReply").then_some(Exception::ForwardedIsAnswered)
}

/// By default, etcd's leaders stay leader after their removal. Ours step down.
pub(crate) fn removed_leader(
    found: &Difference,
    cluster: &Cluster,
    etcd_state: &EtcdState,
) -> Option<Exception> {
    let outside = |peer: &Peer| {
        let votes = |members: &Configuration| members.is_voter(peer.node.id());
        peer.node.role() == Role::Follower && !peer.applied_members.as_ref().is_none_or(votes)
    };
    let gone = |node: u64| {
        let led = etcd_state
            .soft_state
            .get(&node)
            .is_none_or(|soft_state| soft_state.role == "Leader");
        led && cluster.peers.iter().any(|peer| peer.id == node && outside(peer))
    };
    let nobody_leads = || {
        let leads = |peer: &Peer| peer.node.role() == Role::Leader;
        !cluster.peers.iter().any(leads) && cluster.peers.iter().any(outside)
    };
    let covered = match found {
        Difference::SoftState { node, expected, got } => {
            expected.role == "Leader" && got.role == "Follower" && gone(*node)
        }
        // While our nodes have no leader, their commit index does not increase, so it may be lower than in
        // etcd.
        Difference::HardState { expected, got, .. } => {
            (expected.term, expected.vote) == (got.term, got.vote)
                && got.commit < expected.commit
                && nobody_leads()
        }
        Difference::Committed { expected, got, .. } => got < expected && nobody_leads(),
        Difference::NodeStatus { what, .. } => gone(what.node),
        Difference::LoggedEvent {
            side: Side::Ours,
            what: LoggedEvent::RoleChanged { node, role, .. },
        } => role == "Follower" && gone(*node),
        Difference::Message {
            side: Side::Theirs,
            message,
            ..
        } => match message.kind.as_str() {
            "MsgHeartbeat" => gone(message.from),
            "MsgHeartbeatResp" => gone(message.to),
            _ => false,
        },
        _ => false,
    };
    covered.then_some(Exception::RemovedLeaderStepsDown)
}

/// Our leaders send nothing to a removed node, so it does not learn of its removal and keeps its old state.
pub(crate) fn removed(found: &Difference, cluster: &Cluster) -> Option<Exception> {
    let gone = |node: u64| is_removed(cluster, node);
    let covered = match found {
        Difference::HardState { node, expected, got } => {
            gone(*node)
                && (expected.term, expected.vote) == (got.term, got.vote)
                && got.commit < expected.commit
        }
        Difference::Log { node, got, .. } => gone(*node) && got.is_none(),
        Difference::Committed { node, expected, got } => gone(*node) && got < expected,
        Difference::Members { node, expected, .. } => gone(*node) && was_ever_used(cluster, expected),
        Difference::LoggedEvent {
            side: Side::Ours,
            what: LoggedEvent::VoteTally { node, .. },
        } => gone(*node),
        Difference::NodeStatus { what, .. } => {
            gone(what.node)
                && cluster
                    .node_status()
                    .iter()
                    .any(|ours| equal_except_voter(ours, what))
        }
        Difference::Message { side, message, .. } => {
            let replicates = ["MsgApp", "MsgAppResp", "MsgSnap"].contains(&message.kind.as_str());
            match side {
                Side::Theirs => replicates && (gone(message.from) || gone(message.to)),
                Side::Ours => message.kind.contains("Vote") && gone(message.from),
            }
        }
        Difference::LoggedEvent {
            side: Side::Ours,
            what: LoggedEvent::RoleChanged { node, role, .. },
        } => role.ends_with("Candidate") && gone(*node),
        Difference::OtherLine { text, .. } => {
            text == "raft: cannot step as peer not found" && cluster.peers.iter().any(|peer| gone(peer.id))
        }
        _ => false,
    };
    covered.then_some(Exception::RemovedIsNotNotified)
}

/// Explains a log entry that is a membership change on one side and empty on the other, because only the
/// other side has refused the change. `ours` contains the indexes of the changes that our nodes have refused.
/// `theirs` is true if etcd has refused a change.
pub(crate) fn refused_change(found: &Difference, ours: &[u64], theirs: bool) -> Option<Exception> {
    let Difference::Log {
        index,
        expected: Some(expected),
        got: Some(got),
        ..
    } = found
    else {
        return None;
    };
    let empty = Content::Command(Vec::new());
    let is_change = |content: &Content, other: &Content| *content == Content::Change && *other == empty;
    let covered = expected.term == got.term
        && (is_change(&expected.content, &got.content) && ours.contains(index)
            || is_change(&got.content, &expected.content) && theirs);
    covered.then_some(Exception::RefusedChange)
}
