//! A Raft node with a disk and a network, for your own state machine.
//!
//! [`Node::start`] runs the protocol of the crate `raft` on its own threads. It needs a [`Storage`], a
//! [`Transport`] and a [`StateMachine`]:
//!
//! ```
//! use raft_node::{Command, Frozen, Node, NodeId, Options, StateMachine, storage, transport};
//! use std::io::{self, Read};
//!
//! /// Counts the commands that the cluster has agreed on.
//! struct Counter(u64);
//!
//! impl StateMachine for Counter {
//!     fn apply(&mut self, _command: Command<'_>) -> Vec<u8> {
//!         self.0 += 1;
//!         self.0.to_le_bytes().to_vec()
//!     }
//!
//!     fn freeze(&self) -> Frozen {
//!         let count = self.0.to_le_bytes();
//!         Box::new(move |file| file.write_all(&count))
//!     }
//!
//!     fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
//!         let mut count = [0; 8];
//!         data.read_exact(&mut count)?;
//!         self.0 = u64::from_le_bytes(count);
//!         Ok(())
//!     }
//! }
//!
//! let network = transport::Local::new();
//! let options = Options::new(NodeId(1), [NodeId(1)]);
//! let node = Node::start(&options, storage::Memory::new(), network.join(NodeId(1)), Counter(0))?;
//! node.wait_for_leader(std::time::Duration::from_secs(5))?;
//!
//! let answer = node.submit(b"anything").wait()?;
//! assert_eq!(answer, 1_u64.to_le_bytes());
//! assert_eq!(node.read(|counter| counter.0).wait()?, 1);
//! node.shut_down();
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Guarantees
//!
//! - A command that was answered is on the disks of a majority, and is never lost.
//! - A read on any node sees every command that was answered before the read was requested.
//! - [`RequestError::Unknown`] means that the command may or may not be applied. To repeat a command safely,
//!   use a [`Session`].
//!
//! # Threads
//!
//! One thread runs the protocol. One writes to the disk, with a single sync for all pending writes. One
//! applies commands and answers clients. No async runtime is needed: you can block on an answer or await it.
//!
//! A thread that has received a message or a request can run the protocol and write to the disk itself, because
//! waking another thread would take longer. So calls of [`Storage`] and [`Transport`] come from several threads, but
//! writes never at the same time. Only its own thread uses the state machine.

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
mod members;
pub mod metrics;
#[cfg(feature = "server")]
pub mod monitor;
mod mutex;
mod node;
mod options;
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

#[allow(deprecated)]
pub use answer::Coming;
pub use answer::{Answer, AnswerFuture};
pub use cluster_events::{ClusterEvent, ClusterEvents};
pub use describe::describe;
pub use error::{Ended, RequestError, StartError};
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

/// Compiles the example in the README.
#[cfg(doctest)]
#[doc = include_str!("../README.md")]
mod readme {}
