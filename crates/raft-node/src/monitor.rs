//! Shows a node with any state machine to `raftarium watch`, `raftarium incident`, `raftarium members` and Prometheus.
//! Requires the feature `server`.
//!
//! The routes are those of the key-value server that change nothing: `/v1/cluster`, `/v1/history`, `/v1/tape`,
//! `/metrics`, `/livez` and `/readyz`. The page and incidents need a tape: see
//! [`Options::tape_bytes`](crate::Options::tape_bytes). A tape contains the commands.

use crate::server::{ServeError, Server, Settings};
use crate::{Node, StateMachine};

/// Serves a node's status, metrics and tape over HTTP, until the result is dropped.
///
/// # Errors
/// The address is in use, or other machines can reach it. That needs a password, and TLS or a trusted network:
/// see [`serve_with`].
pub fn serve<M: StateMachine>(node: &Node<M>, address: &str) -> Result<Server, ServeError> {
    let settings = Settings {
        http: Some(address.to_owned()),
        ..Settings::default()
    };
    serve_with(node, settings)
}

/// Like [`serve`], at [`Settings::http`], with a password or TLS. The settings for Redis and the store are ignored.
///
/// # Errors
/// See [`ServeError`].
pub fn serve_with<M: StateMachine>(node: &Node<M>, settings: Settings) -> Result<Server, ServeError> {
    Server::monitor(node.clone(), settings)
}
