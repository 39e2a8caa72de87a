//! Tapes: recordings of all inputs of a node.
//!
//! A [`raft::Node`] is a pure function of its inputs. A replay of the tape therefore does exactly what the
//! node did. The replay also reports events, which explain each step. The recorded node reports no events, to
//! save time.
//!
//! ```
//! use raft::{Config, Configuration, Input, Instant, Node, NodeId, Recovered};
//! use raft_tape::{Life, RecordedNode, Tape};
//!
//! let id = NodeId(1);
//! let recovered = Recovered::fresh(Configuration::of([id])?);
//! let mut node = Node::recover(Config::new(id, 7), recovered, Instant::ZERO)?;
//! while node.poll_output().is_some() {} // A tape begins with a node that has no outputs left.
//! let tape = Tape::new(Life { node: id, run: 1, epoch: 0 }, 1 << 20);
//! let mut node = RecordedNode::new(node, Some(&tape), Instant::ZERO);
//!
//! node.handle(Instant(300_000), Input::Campaign)?;
//! while node.poll_output().is_some() {}
//!
//! let chunk = tape.read_since(Instant::ZERO);
//! let mut replayed = chunk.node().expect("the first chunk begins with the node's state")?;
//! for (now, step) in chunk.steps()? {
//!     step.play(&mut replayed, now);
//! }
//! assert_eq!((replayed.term(), replayed.role()), (node.term(), node.role()));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
#![warn(missing_docs)]

mod chunk;
mod error;
mod feed;
mod incident;
mod live_action;
mod named;
mod recorded;
mod step;
mod tape;
#[allow(missing_docs, reason = "the names of the other fields say it all")]
pub mod trace;

pub use chunk::{Chunk, Place};
pub use error::TapeError;
pub use feed::{Contact, Feed, FeedRequest, WatchedNode};
pub use incident::{Incident, Missing};
pub use live_action::LiveAction;
pub use recorded::RecordedNode;
pub use step::Step;
pub use tape::{Life, Tape};
pub use trace::Trace;
