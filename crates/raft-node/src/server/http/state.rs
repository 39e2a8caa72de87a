//! HTTP API for the state of a node: its status and its health checks.

use crate::announcement::Quota;
use crate::server::http::monitor::MonitorState;
use crate::server::http::{ApiState, Failure};
use crate::server::requests::READINESS_TIMEOUT;
use crate::{Member, RequestError, StateMachine};
use axum::Json;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use raft::{NodeId, Role, Status};
use serde::Serialize;
use serde_json::json;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

#[derive(Serialize)]
struct MemberInfo {
    node: u32,
    #[serde(flatten)]
    member: Addresses,
    votes: bool,
}

#[derive(Serialize)]
struct Addresses {
    address: String,
    http: String,
}

pub(super) async fn cluster<M: StateMachine>(
    State(monitor): State<Arc<MonitorState<M>>>,
) -> Result<Response, Failure> {
    let node = &monitor.node;
    let status = node.status().await?;
    let difference = monitor.feed.as_ref().and_then(|feed| feed.difference());
    let member = |id: NodeId| {
        let Member { address, service, .. } = node.members().get(id).unwrap_or_default();
        MemberInfo {
            node: id.0,
            member: Addresses {
                address,
                http: service,
            },
            votes: status.configuration.is_voter(id),
        }
    };
    let members: Vec<_> = status.configuration.members().into_iter().map(member).collect();
    let store = monitor.feed.as_ref().map(|feed| {
        json!({
            "bytes": feed.gauges.bytes.load(Relaxed),
            "quota_bytes": feed.gauges.quota_bytes.load(Relaxed),
            "default_quota_bytes": match monitor.settings.quota() {
                Quota::Default(bytes) => Some(bytes),
                Quota::Set(_) => None,
            },
        })
    });
    Ok(Json(json!({
        "node": status.id.0,
        "role": role(&status),
        "term": status.term.0,
        "leader": status.leader.map(|leader| leader.0),
        "last": status.last.index.0,
        "committed": status.commit.0,
        "applied": status.applied.0,
        "snapshot": status.snapshot.map(|last| last.index.0),
        "paused": status.paused,
        "differs": difference.map(|found| json!({ "node": found.node, "entry": found.index })),
        "members": members,
        "store": store,
    }))
    .into_response())
}

const fn role(status: &Status) -> &'static str {
    match status.role {
        Role::Follower => "follower",
        Role::PreCandidate => "pre-candidate",
        Role::Candidate => "candidate",
        Role::Leader => "leader",
    }
}

/// Liveness check: succeeds if the process responds, even without a leader, because restarting the node would
/// not help.
pub(super) async fn live<M: StateMachine>(
    State(monitor): State<Arc<MonitorState<M>>>,
) -> Result<&'static str, Failure> {
    monitor.node.status().await?;
    Ok("alive\n")
}

/// Readiness check: succeeds if this node can read the latest data at once, which needs a leader.
pub(super) async fn ready(State(api): State<ApiState>) -> Result<&'static str, Failure> {
    api.requests.is_ready().await?;
    Ok("ready\n")
}

/// Like [`ready`], for any state machine.
pub(super) async fn can_read<M: StateMachine>(
    State(monitor): State<Arc<MonitorState<M>>>,
) -> Result<&'static str, Failure> {
    let read = tokio::time::timeout(READINESS_TIMEOUT, monitor.node.barrier()).await;
    read.unwrap_or(Err(RequestError::NoLeader))?;
    Ok("ready\n")
}
