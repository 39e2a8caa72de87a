//! HTTP API for the state of a node: a status page, health checks and metrics for Prometheus.

use crate::Member;
use crate::server::http::{Failure, Served};
use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::http::HeaderValue;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use raft::{NodeId, Role, Status};
use serde::Serialize;
use serde_json::json;
use std::sync::atomic::Ordering;

#[derive(Serialize)]
struct Shown {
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

pub(super) async fn cluster(State(served): State<Served>) -> Result<Response, Failure> {
    let node = served.requests.node();
    let status = node.status().await?;
    let difference = served.feed.difference();
    let member = |id: NodeId| {
        let Member { address, service, .. } = node.members().get(id).unwrap_or_default();
        Shown {
            node: id.0,
            member: Addresses {
                address,
                http: service,
            },
            votes: status.configuration.is_voter(id),
        }
    };
    let members: Vec<_> = status.configuration.members().into_iter().map(member).collect();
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
pub(super) async fn live(State(served): State<Served>) -> Result<&'static str, Failure> {
    served.requests.node().status().await?;
    Ok("alive\n")
}

/// Readiness check: succeeds if this node can read the latest data at once, which needs a leader.
pub(super) async fn ready(State(served): State<Served>) -> Result<&'static str, Failure> {
    served.requests.is_ready().await?;
    Ok("ready\n")
}

pub(super) async fn metrics(State(served): State<Served>) -> Result<Response, Failure> {
    let node = served.requests.node();
    let status = node.status().await?;
    let metrics = node.metrics();
    let mut text = String::new();
    let mut write = |name: &str, kind: &str, help: &str, value: u64| {
        text += &format!("# HELP raft_{name} {help}\n# TYPE raft_{name} {kind}\nraft_{name} {value}\n");
    };
    write("term", "gauge", "The term of this node.", status.term.0);
    write(
        "is_leader",
        "gauge",
        "Whether this node leads.",
        (status.role == Role::Leader).into(),
    );
    write(
        "has_leader",
        "gauge",
        "Whether this node knows a leader.",
        status.leader.is_some().into(),
    );
    write(
        "data_differs",
        "gauge",
        "Whether this node's data differs from another node's.",
        served.feed.difference().is_some().into(),
    );
    write(
        "commit_index",
        "gauge",
        "The last entry known to be committed.",
        status.commit.0,
    );
    write(
        "applied_index",
        "gauge",
        "The last entry that was applied.",
        status.applied.0,
    );
    write(
        "log_entries",
        "gauge",
        "Entries in the log.",
        status.last.index.since(status.base.index),
    );
    write(
        "waiting_requests",
        "gauge",
        "Requests that wait for an answer.",
        node.waiting() as u64,
    );
    write(
        "writes_total",
        "counter",
        "Log writes synced to disk.",
        metrics.writes.load(Ordering::Relaxed),
    );
    write(
        "applied_total",
        "counter",
        "Entries that were applied.",
        metrics.applied.load(Ordering::Relaxed),
    );
    write(
        "snapshots_total",
        "counter",
        "Snapshots that were taken.",
        metrics.snapshots.load(Ordering::Relaxed),
    );
    text += "# HELP raft_sync_seconds Duration of disk syncs.\n# TYPE raft_sync_seconds histogram\n";
    for (upto, count) in metrics.sync.cumulative() {
        let upto = if upto.is_finite() {
            upto.to_string()
        } else {
            "+Inf".to_owned()
        };
        text += &format!("raft_sync_seconds_bucket{{le=\"{upto}\"}} {count}\n");
    }
    let count = metrics.sync.cumulative().last().map_or(0, |(_, count)| *count);
    text += &format!(
        "raft_sync_seconds_sum {}\nraft_sync_seconds_count {count}\n",
        metrics.sync.sum().as_secs_f64()
    );
    let kind = HeaderValue::from_static("text/plain; version=0.0.4");
    Ok(([(CONTENT_TYPE, kind)], Body::from(text)).into_response())
}
