//! HTTP endpoint that lists a node's latest role and membership changes.

use crate::StateMachine;
use crate::server::http::Failure;
use crate::server::http::monitor::MonitorState;
use axum::Json;
use axum::extract::State;
use raft::{Configuration, Role, RoleReason, TransitionRecord, Transitioned};
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

/// Responds with the latest changes, oldest first. Times are in milliseconds since 1970.
pub(super) async fn history<M: StateMachine>(
    State(monitor): State<Arc<MonitorState<M>>>,
) -> Result<Json<Value>, Failure> {
    let changes = monitor.node.history().await?;
    let now = SystemTime::now();
    let changes = changes.iter().map(|(age, record)| {
        let at = now.checked_sub(*age).unwrap_or(UNIX_EPOCH);
        let at = at.duration_since(UNIX_EPOCH).unwrap_or_default();
        let at = u64::try_from(at.as_millis()).unwrap_or(u64::MAX);
        json!({ "at": at, "term": record.term.0, "change": describe(record) })
    });
    Ok(Json(changes.collect()))
}

fn describe(record: &TransitionRecord) -> String {
    match &record.what {
        Transitioned::Role { to, why, .. } => {
            let role = match to {
                Role::Follower => "follower",
                Role::PreCandidate => "pre-candidate",
                Role::Candidate => "candidate",
                Role::Leader => "leader",
            };
            format!("became {role}: {}", reason(why))
        }
        Transitioned::MembershipAppended { index, configuration } => {
            format!("has new members from entry {index}: {}", members(configuration))
        }
        Transitioned::MembershipCommitted { index, configuration } => {
            format!(
                "committed the members of entry {index}: {}",
                members(configuration)
            )
        }
        Transitioned::MembershipReverted {
            from, configuration, ..
        } => format!(
            "lost entry {from}, and has the earlier members again: {}",
            members(configuration)
        ),
        Transitioned::MembershipInstalled { index, configuration } => format!(
            "received a snapshot up to entry {index}, with these members: {}",
            members(configuration)
        ),
        _ => "changed in a way that this version cannot describe".to_owned(),
    }
}

fn members(configuration: &Configuration) -> String {
    let members = configuration.members().into_iter().map(|node| {
        let vote = if configuration.is_voter(node) {
            ""
        } else {
            " (no vote)"
        };
        format!("{node}{vote}")
    });
    members.collect::<Vec<_>>().join(", ")
}

fn reason(why: &RoleReason) -> String {
    match why {
        RoleReason::Started => "the node has started".to_owned(),
        RoleReason::ElectionTimeout { timeout } => {
            format!("no leader was heard for {} ms", timeout.as_micros() / 1_000)
        }
        RoleReason::Asked => "it was asked to start an election".to_owned(),
        RoleReason::WonPreVote { yes, needed } => {
            format!("{yes} nodes would vote for it, and {needed} are needed")
        }
        RoleReason::WonElection { yes, needed } => {
            format!("{yes} nodes voted for it, and {needed} were needed")
        }
        RoleReason::LostElection { no, .. } => format!("{no} nodes refused their vote"),
        RoleReason::HigherTerm { from, theirs, .. } => format!("node {from} is in term {theirs}"),
        RoleReason::HeardLeader { leader } => format!("node {leader} is the leader"),
        RoleReason::HandedOver { leader } => format!("node {leader} handed the leadership over"),
        RoleReason::Halted => "the node has stopped".to_owned(),
        RoleReason::DiskStalled { stalled } => {
            format!(
                "its disk has not responded for {} ms",
                stalled.as_micros() / 1_000
            )
        }
        RoleReason::Removed => "it was removed from the cluster".to_owned(),
        RoleReason::NoQuorum { heard, needed, .. } => {
            format!("it reached only {heard} nodes, and {needed} are needed")
        }
        _ => "for a reason that this version cannot describe".to_owned(),
    }
}
