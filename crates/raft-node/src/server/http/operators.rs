//! HTTP API for operators: members, leadership, pauses, snapshots, backups.

use crate::RequestError;
use crate::kv::backup::{Stamp, freezer};
use crate::server::http::{ApiState, Failure, bad_request};
use axum::Json;
use axum::body::{Body, Bytes};
use axum::extract::State;
use axum::http::header::LOCATION;
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use raft::{Change as Members, NodeId, Role, Status, Step};
use serde::Deserialize;
use std::io;

/// The number of backups that a node sends at the same time. Each keeps a thread and an old state of the store.
pub(super) const BACKUPS_MAX: usize = 4;
const BACKUP_CHUNK_BYTES: usize = 256 << 10;

/// A membership change as JSON. Browsers send a preflight request before a request with JSON, so a website
/// cannot change the members.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ChangeMembers {
    /// Add this node as a learner.
    #[serde(default)]
    add: Option<u32>,
    /// The address at which the other nodes reach the added node.
    #[serde(default)]
    address: Option<String>,
    /// Turn this learner into a voter.
    #[serde(default)]
    promote: Option<u32>,
    /// Turn this voter into a learner.
    #[serde(default)]
    demote: Option<u32>,
    /// Remove this node.
    #[serde(default)]
    remove: Option<u32>,
}

/// Returns the status of this node if it is the leader. If not, returns the response for the client: a
/// redirect to the leader, or an error if the leader or its address is unknown.
async fn leader_only(api: &ApiState, path: &str) -> Result<Status, Response> {
    let node = api.requests.node();
    let status = node
        .status()
        .await
        .map_err(|error| Failure::from(error).into_response())?;
    // A paused node keeps its role, so it may regard itself as the leader after another node was elected.
    if status.paused {
        return Err(Failure::from(RequestError::Paused).into_response());
    }
    if status.role == Role::Leader {
        return Ok(status);
    }
    let Some(leader) = status.leader else {
        return Err(Failure::from(RequestError::NoLeader).into_response());
    };
    let address = node
        .members()
        .get(leader)
        .map(|member| member.service)
        .unwrap_or_default();
    if address.is_empty() {
        // A leader announces its address right after its election, so a retry may succeed.
        let text = format!(
            "node {leader} is the leader, and has announced no address for HTTP: try again, or add one to its settings"
        );
        return Err(Failure(StatusCode::SERVICE_UNAVAILABLE, text).into_response());
    }
    let text = format!("node {leader} is the leader: send the request to {address}");
    let mut response = Failure(StatusCode::TEMPORARY_REDIRECT, text).into_response();
    let scheme = if api.settings.tls.is_some() {
        "https"
    } else {
        "http"
    };
    if let Ok(location) = HeaderValue::from_str(&format!("{scheme}://{address}{path}")) {
        response.headers_mut().insert(LOCATION, location);
    }
    Err(response)
}

pub(super) async fn change_members(
    State(api): State<ApiState>,
    Json(request): Json<ChangeMembers>,
) -> Response {
    let status = match leader_only(&api, "/v1/members").await {
        Ok(status) => status,
        Err(response) => return response,
    };
    if let Some(node) = request
        .add
        .filter(|node| status.configuration.is_voter(NodeId(*node)))
    {
        // Adding a voter as a learner would take its vote away.
        let text = format!("node {node} is a voter already: `demote` takes its vote away");
        return Failure(StatusCode::CONFLICT, text).into_response();
    }
    let step = |node: Option<u32>, step: fn(NodeId) -> Step| node.map(|node| step(NodeId(node)));
    let steps = [
        step(request.add, Step::AddLearner),
        step(request.promote, Step::AddVoter),
        step(request.demote, Step::AddLearner),
        step(request.remove, Step::Remove),
    ];
    let steps: Vec<_> = steps.into_iter().flatten().collect();
    if steps.is_empty() {
        return bad_request(
            "say what to change: add, promote, demote or remove, each with the number of a node",
        )
        .into_response();
    }
    let node = api.requests.node();
    if let (Some(added), Some(address)) = (request.add, &request.address)
        && let Err(error) = node.introduce_node(NodeId(added), address).await
    {
        return Failure::from(error).into_response();
    }
    match node.change_members(Members::of(steps)).await {
        Ok(()) => StatusCode::NO_CONTENT.into_response(),
        Err(error) => Failure::from(error).into_response(),
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct To {
    to: u32,
}

pub(super) async fn transfer(State(api): State<ApiState>, Json(To { to }): Json<To>) -> Response {
    if let Err(response) = leader_only(&api, "/v1/transfer").await {
        return response;
    }
    match api.requests.node().transfer_leadership(NodeId(to)).await {
        Ok(()) => StatusCode::ACCEPTED.into_response(),
        Err(error) => Failure::from(error).into_response(),
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Paused {
    paused: bool,
}

pub(super) async fn snapshot(State(api): State<ApiState>) -> Result<StatusCode, Failure> {
    api.requests.node().take_snapshot().await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Responds with a consistent copy of all data, in the format of the store's snapshots. The headers name its term
/// and its cluster.
pub(super) async fn backup(State(api): State<ApiState>) -> Result<Response, Failure> {
    let permit = api.backups.clone().try_acquire_owned().map_err(|_| {
        let text =
            format!("this node is sending {BACKUPS_MAX} backups: use another node, or try again later");
        Failure(StatusCode::SERVICE_UNAVAILABLE, text)
    })?;
    let freeze = || api.requests.read(freezer(api.requests.node()));
    let (stamp, frozen) = Stamp::read(api.requests.node(), freeze).await?;
    let (sender, mut parts) = tokio::sync::mpsc::channel::<io::Result<Bytes>>(8);
    tokio::task::spawn_blocking(move || {
        let _permit = permit;
        let mut parts = io::BufWriter::with_capacity(BACKUP_CHUNK_BYTES, ChunkWriter(sender.clone()));
        if let Err(error) = frozen(&mut parts).and_then(|()| io::Write::flush(&mut parts)) {
            let _ = sender.blocking_send(Err(error));
        }
    });
    let parts = async_stream::stream! {
        while let Some(part) = parts.recv().await {
            yield part;
        }
    };
    Ok((stamp.headers(), Body::from_stream(parts)).into_response())
}

/// A writer whose output is sent to the client chunk by chunk, as the body of a response.
struct ChunkWriter(tokio::sync::mpsc::Sender<io::Result<Bytes>>);

impl io::Write for ChunkWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let bytes = &bytes[..bytes.len().min(BACKUP_CHUNK_BYTES)];
        let sent = self.0.blocking_send(Ok(Bytes::copy_from_slice(bytes)));
        sent.map(|()| bytes.len())
            .map_err(|_| io::ErrorKind::BrokenPipe.into())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

pub(super) async fn pause(
    State(api): State<ApiState>,
    Json(Paused { paused }): Json<Paused>,
) -> Result<StatusCode, Failure> {
    let node = api.requests.node();
    if paused {
        node.pause().await
    } else {
        node.resume().await
    }?;
    Ok(StatusCode::NO_CONTENT)
}
