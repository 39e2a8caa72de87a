//! HTTP API for programs that show a running cluster: they can read this node's recorded inputs (its tape),
//! and block its messages to other nodes.

use crate::StateMachine;
use crate::server::http::Failure;
use crate::server::http::monitor::MonitorState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use raft::{Instant, NodeId};
use raft_tape::{Chunk, Place};
use serde::Deserialize;
use std::sync::Arc;

/// The maximum size of a response in bytes, unless a single state of the node is larger.
const BYTES_MAX: usize = 16 << 20;
/// The number of responses that are encoded at the same time.
pub(super) const TAPE_READS_MAX: usize = 2;

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Since {
    /// Continue after this position in the tape.
    After(Place),
    /// Begin at the latest state that is at least this many seconds old.
    Seconds(u64),
}

/// Responds with the chunks of the tape since a position or a time. If the header `x-more` is `true`, the
/// chunks did not all fit into the response: send another request for the rest. Otherwise, the response is
/// complete until the time in the header `x-now`, in microseconds since 1970 by the clock of this node.
pub(super) async fn read<M: StateMachine>(
    State(monitor): State<Arc<MonitorState<M>>>,
    Json(since): Json<Since>,
) -> Result<Response, Failure> {
    let node = &monitor.node;
    let Some(tape) = node.tape().cloned() else {
        let text = "this node records no tape: set the size of its tape in its settings, then restart it";
        return Err(Failure(StatusCode::NOT_FOUND, text.to_owned()));
    };
    let _permit = monitor.tape_reads.acquire().await;
    let until = node.recorded_until();
    let now = tape.life().epoch.saturating_add(until.0);
    let encode = move || {
        let first = match since {
            Since::After(place) => tape.read(place),
            Since::Seconds(seconds) => {
                let micros = seconds.saturating_mul(1_000_000);
                tape.read_since(Instant(until.0.saturating_sub(micros)))
            }
        };
        let (pieces, has_more) = tape.read_on(first, BYTES_MAX);
        (Chunk::encode_all(&pieces), has_more)
    };
    // Encode on another thread: a state has up to 16 MiB of entries, which would delay other requests.
    let encoded = tokio::task::spawn_blocking(encode).await;
    let (bytes, has_more) =
        encoded.map_err(|error| Failure(StatusCode::INTERNAL_SERVER_ERROR, error.to_string()))?;
    let bytes = monitor.downloads.reserve(bytes.len()).await?.attach(bytes);
    let headers = [("x-now", now.to_string()), ("x-more", has_more.to_string())];
    Ok((headers, bytes).into_response())
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Cut {
    to: u32,
    cut: bool,
}

/// Stops or resumes the messages from this node to another one.
pub(super) async fn cut<M: StateMachine>(
    State(monitor): State<Arc<MonitorState<M>>>,
    Json(Cut { to, cut }): Json<Cut>,
) -> Result<StatusCode, Failure> {
    if !monitor.settings.faults {
        let text = "this node refuses to cut connections: allow faults in its settings, then restart it";
        return Err(Failure(StatusCode::FORBIDDEN, text.to_owned()));
    }
    let (node, to) = (&monitor.node, NodeId(to));
    let members = node.status().await?.configuration.members();
    if cut && (to == node.id() || !members.contains(&to)) {
        let text = format!("node {to} is not another member of this cluster");
        return Err(Failure(StatusCode::CONFLICT, text));
    }
    node.cut(to, cut).await?;
    Ok(StatusCode::NO_CONTENT)
}
