//! The routes that show a node, whatever its state machine.

use crate::server::Settings;
use crate::server::clients::Clients;
use crate::server::feed::Feed;
use crate::server::http::memory::Budget;
use crate::server::http::parameters::{Logged, check_names};
use crate::server::http::{
    Failure, check_caller, history, listener, memory, metrics, state, tape, unknown_method,
};
use crate::server::requests::Requests;
use crate::{Node, StateMachine};
use axum::Router;
use axum::extract::DefaultBodyLimit;
use axum::http::StatusCode;
use axum::middleware::from_fn_with_state;
use axum::routing::{get, post};
use std::sync::Arc;
use tokio::net::TcpListener;
use tokio::sync::Semaphore;

pub(super) struct MonitorState<M: StateMachine> {
    pub(super) node: Node<M>,
    /// These two are `None` unless the state machine is our store.
    pub(super) feed: Option<Arc<Feed>>,
    pub(super) requests: Option<Requests>,
    pub(super) settings: Arc<Settings>,
    pub(super) clients: Arc<Clients>,
    pub(super) uploads: Budget,
    pub(super) downloads: Budget,
    /// Permits for encoding a part of the tape.
    pub(super) tape_reads: Semaphore,
}

impl<M: StateMachine> MonitorState<M> {
    pub(super) fn new(
        node: Node<M>,
        feed: Option<Arc<Feed>>,
        requests: Option<Requests>,
        settings: Arc<Settings>,
        clients: Arc<Clients>,
    ) -> Arc<Self> {
        Arc::new(Self {
            node,
            feed,
            requests,
            uploads: Budget::new(settings.limit),
            downloads: Budget::new(settings.limit),
            settings,
            clients,
            tape_reads: Semaphore::new(tape::TAPE_READS_MAX),
        })
    }

    /// Serves the routes that show the node, and those of the caller. `guarded` routes need the password.
    pub(super) async fn serve(self: Arc<Self>, listener: TcpListener, open: Router, guarded: Router) {
        let guarded = Router::new()
            .route("/v1/cluster", get(state::cluster::<M>))
            .route("/v1/history", get(history::history::<M>))
            .route("/v1/tape", post(tape::read::<M>))
            .route("/v1/cut", post(tape::cut::<M>))
            .route("/metrics", get(metrics::metrics::<M>))
            .with_state(self.clone())
            .merge(guarded)
            .method_not_allowed_fallback(unknown_method)
            .layer(from_fn_with_state(self.clone(), memory::read_posted::<M>))
            .layer(from_fn_with_state(Logged::default(), check_names))
            .layer(from_fn_with_state(self.settings.clone(), check_caller));
        let all = Router::new()
            .route("/livez", get(state::live::<M>))
            .with_state(self.clone())
            .merge(open)
            .method_not_allowed_fallback(unknown_method)
            .merge(guarded)
            // This limits the JSON of operators. Values have their own limit.
            .layer(DefaultBodyLimit::max(memory::SMALL_BYTES));
        let (clients, settings) = (self.clients.clone(), self.settings.clone());
        listener::serve(listener, clients, all, settings, self.requests.clone()).await;
    }
}

pub(in crate::server) async fn serve<M: StateMachine>(
    listener: TcpListener,
    node: Node<M>,
    settings: Arc<Settings>,
) {
    let monitor = MonitorState::new(node, None, None, settings, Arc::new(Clients::new()));
    let ready = Router::new().route("/readyz", get(state::can_read::<M>)).fallback(async || {
        let text = "this is the monitor of a node with its own state machine, which only shows the node: use the API of \
                    `raft-node` in that program";
        Failure(StatusCode::NOT_FOUND, text.to_owned())
    });
    monitor
        .clone()
        .serve(listener, ready.with_state(monitor), Router::new())
        .await;
}
