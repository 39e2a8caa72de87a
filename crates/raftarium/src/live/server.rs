//! The web server of the page. Only programs on this machine can reach it, and only those that know the token
//! in its address can watch or change a real cluster.

use crate::error::{Error, reason};
use crate::live::{LiveCluster, german, page_files};
use crate::page::files;
use axum::body::Bytes;
use axum::extract::{Request, State};
use axum::http::header::{
    ACCEPT_LANGUAGE, CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, HOST, ORIGIN, REFERRER_POLICY,
    X_CONTENT_TYPE_OPTIONS,
};
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode};
use axum::middleware::{Next, from_fn, from_fn_with_state, map_response};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Extension, Json, Router};
use raft_tape::FeedRequest;
use raft_tape::LiveAction;
use serde::de::DeserializeOwned;
use serde_json::json;
use std::net::{Ipv4Addr, TcpListener};
use std::sync::Arc;
use tokio::runtime::{Builder, Runtime};
use tokio::task::spawn_blocking;

const TOKEN_HEADER: &str = "x-raftarium-token";

/// A running server. It stops when it is dropped.
pub(crate) struct Server {
    address: String,
    runtime: Option<Runtime>,
}

struct ServerState {
    token: String,
    content: Content,
}

/// What the page shows.
enum Content {
    Cluster(Arc<LiveCluster>),
    /// The content of an incident, a trace or a lesson.
    File(Bytes),
}

impl Server {
    /// Starts the server on a port of this machine. Port 0 lets the system choose one.
    pub(crate) fn start(port: u16, cluster: LiveCluster) -> Result<Self, Error> {
        Self::show(port, Content::Cluster(Arc::new(cluster)))
    }

    /// Starts a server whose page shows an incident, a trace or a lesson with the content `file`.
    pub(crate) fn of_file(port: u16, file: Vec<u8>) -> Result<Self, Error> {
        files::all()?;
        Self::show(port, Content::File(file.into()))
    }

    /// Starts a server with only the page's files. It has no cluster to protect, so it needs no token.
    pub(crate) fn of_lab(port: u16) -> Result<Self, Error> {
        files::all()?;
        Self::serve(port, "", page())
    }

    fn show(port: u16, content: Content) -> Result<Self, Error> {
        let token = random_token()?;
        let query = format!("?live={token}");
        Self::serve(port, &query, site(Arc::new(ServerState { token, content })))
    }

    fn serve(port: u16, query: &str, site: Router) -> Result<Self, Error> {
        let failed = |error: std::io::Error| {
            Error::Node(format!("the page cannot use port {port}: {}", reason(&error)))
        };
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).map_err(failed)?;
        listener.set_nonblocking(true).map_err(failed)?;
        let port = listener.local_addr().map_err(failed)?.port();
        let runtime = Builder::new_multi_thread()
            .worker_threads(1)
            .thread_name("page")
            .enable_all()
            .build();
        let runtime = runtime.map_err(failed)?;
        let listener = runtime.block_on(async { tokio::net::TcpListener::from_std(listener) });
        let listener = listener.map_err(failed)?;
        let site = site.layer(from_fn_with_state(port, check_host));
        runtime.spawn(async move { axum::serve(listener, site).await });
        Ok(Self {
            address: format!("http://127.0.0.1:{port}/{query}"),
            runtime: Some(runtime),
        })
    }

    /// Returns the address of the page, with the token.
    pub(crate) fn address(&self) -> &str {
        &self.address
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

fn random_token() -> Result<String, Error> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).map_err(|error| {
        Error::Node(format!(
            "the system has no random numbers for the page's token: {error}"
        ))
    })?;
    Ok(bytes.iter().map(|byte| format!("{byte:02x}")).collect())
}

fn site(state: Arc<ServerState>) -> Router {
    let is_cluster = matches!(state.content, Content::Cluster(_));
    let live = Router::new()
        .route("/live/feed", post(feed))
        .route("/live/act", post(act))
        .route_layer(from_fn_with_state(state.clone(), check_token))
        .route_layer(from_fn(translate))
        .with_state(state);
    let site = live.merge(page());
    if is_cluster {
        site.layer(map_response(forbid_frames))
    } else {
        site
    }
}

/// Keeps other websites from tricking the user into clicks that stop real nodes. The rest of the page's
/// security policy is in index.html, where `frame-ancestors` would have no effect.
async fn forbid_frames(response: Response) -> impl IntoResponse {
    ([(CONTENT_SECURITY_POLICY, "frame-ancestors 'none'")], response)
}

fn page() -> Router {
    Router::new()
        .route("/", get(page_files::serve))
        .route("/{*name}", get(page_files::serve))
}

struct Failure(StatusCode, String);

/// The text of an error. It is attached to the response, so that [`translate`] can replace it.
#[derive(Clone)]
struct Message(String);

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        let Self(status, text) = self;
        let body = Json(json!({ "error": text }));
        (status, Extension(Message(text)), body).into_response()
    }
}

/// Translates errors if the page is German. The page names its language in each request.
async fn translate(request: Request, next: Next) -> Response {
    let is_german = text(request.headers(), ACCEPT_LANGUAGE).is_some_and(|asked| asked.starts_with("de"));
    let response = next.run(request).await;
    match response.extensions().get() {
        Some(Message(text)) if is_german => {
            Failure(response.status(), german::translated(text)).into_response()
        }
        _ => response,
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        let status = match error {
            Error::Usage(_) => StatusCode::BAD_REQUEST,
            _ => StatusCode::CONFLICT,
        };
        Self(status, error.to_string())
    }
}

fn text(headers: &HeaderMap, name: impl axum::http::header::AsHeaderName) -> Option<&str> {
    headers.get(name)?.to_str().ok()
}

/// Refuses requests for any host that is not a loopback name. Otherwise, a website could point its own
/// name to this machine, and its scripts could use this server.
async fn check_host(State(port): State<u16>, request: Request, next: Next) -> Response {
    let host = text(request.headers(), HOST).unwrap_or_default();
    // Any port will do: behind a tunnel such as `ssh -L`, the browser sees another one than ours.
    let name = match host.rsplit_once(':') {
        Some((name, port)) if port.parse::<u16>().is_ok() => name,
        _ => host,
    };
    let is_known = ["127.0.0.1", "[::1]", "localhost"].contains(&name);
    let mut response = if is_known {
        next.run(request).await
    } else {
        let text = format!("open this page as http://127.0.0.1:{port}");
        Failure(StatusCode::MISDIRECTED_REQUEST, text).into_response()
    };
    let headers = response.headers_mut();
    let mut set = |name: HeaderName, value| headers.insert(name, HeaderValue::from_static(value));
    set(X_CONTENT_TYPE_OPTIONS, "nosniff");
    set(REFERRER_POLICY, "no-referrer");
    response
}

/// Refuses requests from other websites, and those without the token.
async fn check_token(
    State(state): State<Arc<ServerState>>,
    request: Request,
    next: Next,
) -> Result<Response, Failure> {
    let headers = request.headers();
    let (host, origin) = (text(headers, HOST).unwrap_or_default(), text(headers, ORIGIN));
    if origin.is_some_and(|origin| origin.strip_prefix("http://") != Some(host)) {
        let text = "another website cannot use this cluster".to_owned();
        return Err(Failure(StatusCode::FORBIDDEN, text));
    }
    let token = text(headers, TOKEN_HEADER).unwrap_or_default();
    if !is_same(token.as_bytes(), state.token.as_bytes()) {
        let text = "open the address that the program has printed: it contains a new token after each start";
        return Err(Failure(StatusCode::UNAUTHORIZED, text.to_owned()));
    }
    let mut response = next.run(request).await;
    let headers = response.headers_mut();
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    Ok(response)
}

/// Compares in constant time, so that the duration reveals nothing about the token.
fn is_same(given: &[u8], expected: &[u8]) -> bool {
    let pairs = given.iter().zip(expected);
    given.len() == expected.len() && pairs.fold(0, |different, (a, b)| different | (a ^ b)) == 0
}

fn read<T: DeserializeOwned>(body: &Bytes) -> Result<T, Failure> {
    serde_json::from_slice(body).map_err(|error| Failure(StatusCode::BAD_REQUEST, error.to_string()))
}

async fn feed(State(state): State<Arc<ServerState>>, body: Bytes) -> Result<Response, Failure> {
    let request: FeedRequest = read(&body)?;
    let bytes = match &state.content {
        Content::Cluster(cluster) => cluster.clone().feed(request).await?.encode().into(),
        // The page recognizes the kind of a file by its first bytes.
        Content::File(file) => file.clone(),
    };
    Ok(([(CONTENT_TYPE, "application/octet-stream")], bytes).into_response())
}

async fn act(State(state): State<Arc<ServerState>>, body: Bytes) -> Result<Response, Failure> {
    let action: LiveAction = read(&body)?;
    let Content::Cluster(cluster) = &state.content else {
        let text = "this page shows an incident, not a running cluster".to_owned();
        return Err(Failure(StatusCode::CONFLICT, text));
    };
    let cluster = cluster.clone();
    let action_result = spawn_blocking(move || cluster.act(action)).await;
    // `spawn_blocking` fails only if its closure panics.
    let action_result =
        action_result.map_err(|error| Failure(StatusCode::INTERNAL_SERVER_ERROR, error.to_string()))?;
    Ok(match action_result? {
        Some(answer) => Json(json!({ "answer": answer })).into_response(),
        None => Json(json!({})).into_response(),
    })
}
