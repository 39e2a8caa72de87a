//! Runs a [`Node`] with a [`StateMachine`], a [`Storage`] and a [`Transport`].
//!
// These override the README's links to files: the first definition of a link counts.
//! [controller.rs]: files::controller
//! [sqlite.rs]: files::sqlite
//! [transport.proto]: files::transport_proto
//!
#![doc = include_str!("../README.md")]
// Arithmetic on times panics on overflow, in release builds too. clippy.toml exempts numbers.
#![cfg_attr(not(test), warn(clippy::arithmetic_side_effects))]

mod announcement;
mod answer;
mod clock;
mod cluster_events;
mod describe;
mod engine;
mod entry;
mod error;
mod handshake;
mod host;
pub mod kv;
#[cfg(feature = "server")]
mod leader_changes;
mod members;
pub mod metrics;
#[cfg(feature = "server")]
pub mod monitor;
mod mutex;
mod node;
mod options;
mod port;
mod replica;
mod restore;
mod salvage;
#[cfg(feature = "server")]
pub mod server;
mod session;
#[cfg(feature = "testing")]
mod simulation;
mod state_machine;
pub mod storage;
#[cfg(feature = "testing")]
pub mod testing;
pub mod transport;

pub use answer::{Answer, AnswerFuture};
pub use cluster_events::{ClusterEvent, ClusterEvents};
pub use describe::describe;
pub use error::{Ended, PasswordInAddress, RequestError, StartError};
pub use members::{Member, Members};
pub use node::{MaybeStale, Node, Notice};
pub use options::Options;
pub use raft::{self, Configuration, Index, NodeId, Status};
pub use raft_tape;
pub use restore::{begin_after, begin_with};
pub use salvage::{Salvaged, salvage};
pub use session::Session;
pub use state_machine::{Command, Frozen, StateMachine};
pub use storage::Storage;
pub use transport::Transport;

/// The files that the front page links to. This module exists only in the documentation.
#[cfg(all(doc, not(doctest)))]
pub mod files {
    #[doc = concat!("`examples/controller.rs`\n````\n", include_str!("../examples/controller.rs"), "````")]
    pub mod controller {}
    #[doc = concat!("`examples/sqlite.rs`\n````\n", include_str!("../examples/sqlite.rs"), "````")]
    pub mod sqlite {}
    #[doc = concat!("`proto/transport.proto`\n```text\n", include_str!("../proto/transport.proto"), "```")]
    pub mod transport_proto {}
}
