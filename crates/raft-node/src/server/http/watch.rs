//! `GET /v1/watch`: the changes of keys as server-sent events, which a client can resume on any node.

use crate::RequestError;
use crate::kv::KeyValue;
use crate::server::clients::RESERVED_HTTP_SLOTS;
use crate::server::feed::Update;
use crate::server::http::change_event::ChangeEvent;
use crate::server::http::{ApiState, Failure, bad_request, parameters, too_many_clients};
use crate::server::requests::Requests;
use axum::body::Body;
use axum::extract::{Query, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::http::{HeaderMap, HeaderName, Uri};
use axum::response::{IntoResponse, Response};
use serde::Deserialize;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::watch::{Receiver, Sender};
use tokio::time::sleep;

/// Interval between two checks that the node follows the cluster.
const CHECK_EVERY: Duration = Duration::from_secs(1);
const WATCHES_MAX: usize = 4_096;

/// Tells the watches of a node whether it still follows the cluster. Otherwise their silence would look as if
/// nothing changed.
#[derive(Default)]
pub(super) struct Monitor {
    /// The feed has received all changes up to this index.
    confirmed: AtomicU64,
    /// The error of the last failed check. Each watch has a receiver.
    failure: Sender<String>,
}

impl Monitor {
    /// Reads the store at intervals, once for all watches.
    pub(super) async fn run(self: Arc<Self>, requests: Requests) {
        loop {
            sleep(CHECK_EVERY).await;
            if self.failure.receiver_count() == 0 {
                continue;
            }
            match requests.read(KeyValue::index).await {
                Ok(index) => self.confirmed.store(index, Ordering::Release),
                Err(RequestError::Busy { .. }) => {}
                Err(error) => drop(self.failure.send_replace(error.to_string())),
            }
        }
    }
}

#[derive(Deserialize)]
pub(super) struct WatchParams {
    /// Send the changes after this entry. The header `Last-Event-ID`, which browsers send when they
    /// reconnect, takes precedence. If both are missing, only new changes are sent.
    after: Option<u64>,
}

pub(super) async fn watch(
    State(api): State<ApiState>,
    Query(WatchParams { after }): Query<WatchParams>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, Failure> {
    let resumed = headers.get("last-event-id");
    let resumed = resumed.map(|id| id.to_str().unwrap_or_default().parse());
    let resumed = resumed
        .transpose()
        .map_err(|_| bad_request("Last-Event-ID is the number of an entry"))?;
    let latest = api.requests.read(KeyValue::index).await?;
    let from = resumed.or(after).unwrap_or(latest);
    // This cluster has not issued such an id: the client knew another one, for example before a restore.
    let is_unknown_id = from > latest && from > api.requests.node().status().await?.applied.0;
    let failure = api.monitor.failure.subscribe();
    // A watch keeps its connection busy for ever, so leave some slots to probes and operators.
    if api.monitor.failure.receiver_count() > WATCHES_MAX || api.clients.spare() < RESERVED_HTTP_SLOTS / 2 {
        return Err(too_many_clients());
    }
    let (index, first) = if is_unknown_id {
        (latest, missed(latest))
    } else {
        (from, position(from))
    };
    let headers = [
        (CONTENT_TYPE, "text/event-stream"),
        (CACHE_CONTROL, "no-cache"),
        // By default, nginx holds a response back until its buffer is full.
        (HeaderName::from_static("x-accel-buffering"), "no"),
    ];
    let events = events(api, failure, parameters::key(&uri, "prefix"), index, first);
    Ok((headers, Body::from_stream(events)).into_response())
}

/// Sends `first`, then one event for each entry after `index` that changes a key with the prefix.
fn events(
    api: ApiState,
    mut failure: Receiver<String>,
    prefix: Vec<u8>,
    mut index: u64,
    first: String,
) -> impl futures_core::Stream<Item = Result<String, &'static str>> {
    async_stream::stream! {
        yield Ok(first);
        let quiet = api.settings.http_timeout / 2;
        let mut keep_alive = Box::pin(sleep(quiet));
        loop {
            // Read this first: if the feed then has nothing new, nothing has changed up to this index.
            let confirmed = api.monitor.confirmed.load(Ordering::Acquire);
            let wake = tokio::select! {
                biased;
                _ = failure.changed() => WakeReason::Failure,
                update = api.feed.after(index, &prefix) => WakeReason::Update(update),
                () = &mut keep_alive => WakeReason::KeepAlive,
            };
            match wake {
                WakeReason::Failure => {
                    let reason = failure.borrow().replace('\n', " ");
                    yield Ok(format!(": this node cannot follow the cluster: {reason}\n\n"));
                    return;
                }
                WakeReason::Update(Update::Missed(next)) => {
                    index = next;
                    yield Ok(missed(index));
                }
                WakeReason::Update(Update::Skipped(upto)) => index = upto,
                WakeReason::Update(Update::Entry(entry)) => {
                    index = entry.index;
                    for (number, chunk) in ChangeEvent::new(entry, &prefix).enumerate() {
                        // Encoding a large value for many watches must not delay other clients.
                        if number > 0 {
                            tokio::task::yield_now().await;
                        }
                        yield chunk;
                    }
                }
                WakeReason::KeepAlive => index = index.max(confirmed),
            }
            if keep_alive.is_elapsed() {
                keep_alive.set(sleep(quiet));
                yield Ok(position(index));
            }
            // Many entries in a row may not concern this watch.
            tokio::task::coop::consume_budget().await;
        }
    }
}

enum WakeReason {
    Failure,
    Update(Update),
    KeepAlive,
}

/// Sets the id with which a client resumes. Without data, it is no event for the client's program.
fn position(index: u64) -> String {
    format!("id: {index}\n\n")
}

/// Tells the client to read all keys again.
fn missed(index: u64) -> String {
    format!("event: missed\nid: {index}\ndata: {{}}\n\n")
}
