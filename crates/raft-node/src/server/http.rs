//! HTTP API: keys with compare-and-set, a watch that can be resumed, the cluster's state, and commands for
//! operators.
//!
//! Websites cannot control a local node, because the server checks `Host` and refuses a foreign `Origin`, and
//! browsers send a preflight request before every request that changes something.

mod binary;
mod change_event;
mod conditions;
mod history;
mod keys;
mod listener;
mod memory;
mod metrics;
pub(super) mod monitor;
mod operators;
mod parameters;
mod state;
mod tape;
mod watch;
mod write_timeout;

use crate::RequestError;
use crate::server::clients::Clients;
use crate::server::feed::Feed;
use crate::server::http::memory::Budget;
use crate::server::http::monitor::MonitorState;
use crate::server::requests::Requests;
use crate::server::{Settings, same_password};
use axum::extract::{Request as HttpRequest, State};
use axum::http::header::{AUTHORIZATION, HOST, ORIGIN, WWW_AUTHENTICATE};
use axum::http::{HeaderMap, HeaderValue, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post, put};
use axum::{Json, Router};
use raft::ChangeError;
use serde_json::json;
use std::net::IpAddr;
use std::sync::Arc;
use tokio::net::TcpListener;
use tokio::sync::Semaphore;

/// Another name for the header `Authorization`, for clients whose HTTP library allows only ASCII in that one.
const OTHER_AUTHORIZATION: &str = "x-authorization";
const CHALLENGE: &str = "Bearer realm=\"raftarium\"";

#[derive(Clone)]
struct ApiState {
    requests: Requests,
    feed: Arc<Feed>,
    settings: Arc<Settings>,
    clients: Arc<Clients>,
    monitor: Arc<watch::Monitor>,
    uploads: Budget,
    downloads: Budget,
    /// Permits for the backups that are being sent.
    backups: Arc<Semaphore>,
}

pub(super) async fn serve(
    listener: TcpListener,
    clients: Arc<Clients>,
    requests: Requests,
    feed: Arc<Feed>,
    settings: Arc<Settings>,
) {
    let monitor = MonitorState::new(
        requests.node().clone(),
        Some(feed.clone()),
        Some(requests.clone()),
        settings.clone(),
        clients.clone(),
    );
    let api = ApiState {
        requests,
        feed,
        settings,
        clients,
        monitor: Arc::default(),
        uploads: monitor.uploads.clone(),
        downloads: monitor.downloads.clone(),
        backups: Arc::new(Semaphore::new(operators::BACKUPS_MAX)),
    };
    tokio::spawn(api.monitor.clone().run(api.requests.clone()));
    let open = Router::new()
        .route("/readyz", get(state::ready))
        .with_state(api.clone());
    let guarded = Router::new()
        .route("/v1/keys", get(keys::list))
        .route(
            "/v1/keys/{*key}",
            put(keys::set_key).get(keys::get_key).delete(keys::delete_key),
        )
        .route("/v1/watch", get(watch::watch))
        .route("/v1/members", post(operators::change_members))
        .route("/v1/transfer", post(operators::transfer))
        .route("/v1/pause", post(operators::pause))
        .route("/v1/snapshot", post(operators::snapshot))
        .route("/v1/backup", get(operators::backup))
        .fallback(unknown_path)
        .with_state(api);
    monitor.serve(listener, open, guarded).await;
}

/// An error response.
struct Failure(StatusCode, String);

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        let challenge = (self.0 == StatusCode::UNAUTHORIZED).then_some([(WWW_AUTHENTICATE, CHALLENGE)]);
        (self.0, challenge, Json(json!({ "error": self.1 }))).into_response()
    }
}

impl From<RequestError> for Failure {
    fn from(error: RequestError) -> Self {
        let status = match error {
            RequestError::Address(_) => StatusCode::BAD_REQUEST,
            RequestError::TooLong { .. } => StatusCode::PAYLOAD_TOO_LARGE,
            RequestError::Busy { .. } => StatusCode::TOO_MANY_REQUESTS,
            // These membership changes can succeed if the client sends them again later.
            RequestError::Members(
                ChangeError::Pending { .. }
                | ChangeError::TermNotCommitted { .. }
                | ChangeError::NotCaughtUp { .. }
                | ChangeError::NoMajorityAnswers { .. }
                | ChangeError::Transferring { .. },
            ) => StatusCode::SERVICE_UNAVAILABLE,
            RequestError::Members(_) | RequestError::Transfer(_) | RequestError::Settings(_) => {
                StatusCode::CONFLICT
            }
            // The request may have succeeded, so the status must not be one that means a definite failure.
            ref error if error.is_outcome_unknown() => StatusCode::GATEWAY_TIMEOUT,
            _ => StatusCode::SERVICE_UNAVAILABLE,
        };
        Self(status, error.to_string())
    }
}

fn bad_request(text: impl Into<String>) -> Failure {
    Failure(StatusCode::BAD_REQUEST, text.into())
}

async fn unknown_path() -> Failure {
    let text =
        "there is no such path: keys are at /v1/keys/KEY, and the state of the cluster is at /v1/cluster";
    Failure(StatusCode::NOT_FOUND, text.to_owned())
}

async fn unknown_method() -> Failure {
    let text = "this path does not take this method: use one that the header `Allow` names";
    Failure(StatusCode::METHOD_NOT_ALLOWED, text.to_owned())
}

fn too_many_clients() -> Failure {
    let text = "too many clients are connected to this node: use another node, or try again later";
    Failure(StatusCode::SERVICE_UNAVAILABLE, text.to_owned())
}

async fn check_caller(
    State(settings): State<Arc<Settings>>,
    request: HttpRequest,
    next: Next,
) -> Result<Response, Failure> {
    check(&settings, request.headers())?;
    Ok(next.run(request).await)
}

/// Refuses requests from other websites. If a password is set, also refuses requests without it.
fn check(settings: &Settings, headers: &HeaderMap) -> Result<(), Failure> {
    let text = |name| {
        headers
            .get(name)
            .and_then(|value: &HeaderValue| value.to_str().ok())
    };
    let host = text(HOST).unwrap_or_default();
    let port = host
        .rsplit_once(':')
        .filter(|(_, port)| port.bytes().all(|byte| byte.is_ascii_digit()));
    let name = port.map_or(host, |(name, _)| name);
    // A website can point its own name at this node (DNS rebinding). It cannot do that with an IP address, and
    // it does not know the password.
    let is_address = name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
    let mut names = settings.names.iter().map(String::as_str).chain(["localhost", ""]);
    let is_known = is_address || names.any(|known| known.eq_ignore_ascii_case(name));
    if !is_known && settings.needed_password().is_none() {
        let text = format!("this node is not known as {name}: add the name to its settings");
        return Err(Failure(StatusCode::MISDIRECTED_REQUEST, text));
    }
    if text(ORIGIN).is_some_and(|origin| {
        origin
            .split_once("://")
            .is_none_or(|(_, from)| !from.eq_ignore_ascii_case(host))
    }) {
        return Err(Failure(
            StatusCode::FORBIDDEN,
            "another website may not use this node".to_owned(),
        ));
    }
    if let Some(password) = settings.needed_password() {
        // Compare bytes, because a header with non-ASCII characters cannot be read as text.
        let given = headers
            .get(AUTHORIZATION)
            .or_else(|| headers.get(OTHER_AUTHORIZATION))
            .and_then(|value| value.as_bytes().split_at_checked("Bearer ".len()))
            .filter(|(scheme, _)| scheme.eq_ignore_ascii_case(b"Bearer "))
            .map_or(&[][..], |(_, token)| token);
        if !same_password(given, password) && !same_password(given.trim_ascii_start(), password) {
            let text = "send the password as `Authorization: Bearer PASSWORD`".to_owned();
            return Err(Failure(StatusCode::UNAUTHORIZED, text));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn request_with_an_unknown_outcome_gets_status_504() {
        let status = |error: RequestError| Failure::from(error).0.as_u16();
        assert_eq!(status(RequestError::Unknown), 504);
        // The other nodes may still apply the command.
        assert_eq!(status(RequestError::Stopped), 504);
        assert_eq!(status(RequestError::NoLeader), 503);
        assert_eq!(status(RequestError::NotAMember), 503);
    }
}
