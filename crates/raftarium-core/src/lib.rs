//! The Raft consensus algorithm as a state machine without disk, network, clock or threads.
//!
//! Your program, the *host*, owns all of these. It passes inputs to a [`Node`], and carries out the outputs
//! that the node returns. So the same code runs on a server, in a browser, and in a simulator that replays
//! every run exactly.
//!
//! # The host's loop
//!
//! 1. **Pass inputs:** call [`Node::handle`] for everything that happens, and [`Node::propose`] for commands
//!    of clients.
//! 2. **Carry out outputs:** carry out each output of [`Node::poll_output`], until it returns `None`.
//! 3. **Wake at the deadline:** pass [`Input::Timeout`] at [`Node::deadline`], unless another input comes
//!    first.
//!
//! ```
//! use raftarium_core::{
//!     Config, Configuration, Input, Instant, Node, NodeId, Output, Recovered, Role, Ticket,
//! };
//!
//! let id = NodeId(1);
//! let configuration = Configuration::of([id])?;
//! let mut node = Node::recover(Config::new(id, 7), Recovered::fresh(configuration), Instant::ZERO)?;
//! let mut applied = Vec::new();
//! let mut answered = None;
//!
//! let mut inputs = std::collections::VecDeque::new();
//! let mut now = Instant::ZERO;
//! while answered.is_none() {
//!     // Pass the next input. With a single node, that is a completed write, applied entries or the timer.
//!     match inputs.pop_front() {
//!         Some(input) => node.handle(now, input)?,
//!         None if node.role() == Role::Leader => {
//!             node.propose(now, Ticket(1), b"set x 5")?;
//!         }
//!         None => {
//!             now = node.deadline().expect("a voter always has a timer");
//!             node.handle(now, Input::Timeout)?;
//!         }
//!     }
//!     while let Some((output, _causes)) = node.poll_output() {
//!         match output {
//!             // A real host reports this after the write is flushed to the disk.
//!             Output::Persist(write) => inputs.push_back(Input::Persisted { upto: write.id }),
//!             Output::Send(envelope) => drop(envelope), // network.send(envelope)
//!             Output::Apply(entries) => {
//!                 applied.extend(entries.iter().map(|entry| entry.id));
//!                 let upto = applied.last().expect("there is at least one").index;
//!                 inputs.push_back(Input::Applied { upto });
//!             }
//!             Output::Reply(ticket, outcome) => answered = Some((ticket, outcome)),
//!             Output::Event(event) => println!("{event:?}: {}", event.section()),
//!             // Like `Send`, with the data of the snapshot. Then report `Input::SnapshotSent`.
//!             Output::SendSnapshot(envelope) => drop(envelope),
//!             // Replace the state machine with the data of the snapshot.
//!             Output::InstallSnapshot(snapshot) => inputs.push_back(Input::Applied { upto: snapshot.last.index }),
//!             // Only needed if `Config::entry_cache_bytes_max` limits the memory for entries.
//!             Output::LoadEntries { from, upto, .. } => unreachable!("{from} to {upto} are in memory"),
//!             // A later version may add outputs, and none may be skipped.
//!             other => panic!("this host does not know {other:?}"),
//!         }
//!     }
//! }
//! assert_eq!(applied.len(), 2); // the no-op entry of a new leader, and the command
//! # Ok::<(), Box<dyn core::error::Error>>(())
//! ```
//!
//! Outputs of different kinds can be carried out in any order: if a message must wait for the disk, the node
//! keeps it until you report [`Input::Persisted`]. But writes must reach the disk in order, and entries must
//! be applied in order.
//!
//! The example `three_nodes` is a complete host with files, TCP connections, snapshots and restarts.
//!
//! # After a restart
//!
//! Save every [`Write`], and start the node again with [`Node::recover`]. The node does not know which
//! entries were applied, so it returns **all entries since the latest snapshot again**. Start the state
//! machine from the data of that snapshot, or empty if there is none.
//!
//! With the feature `codec`, writes and messages have `encode` and `decode`, and `Recovered::from_writes`
//! restores the node's state from the saved writes.
//!
//! Give the node a new [`Config::seed`] at every start: with the old one, it could serve a stale read. If its
//! disk is lost, give it a new id as well: with the old one, it could vote twice.
//!
//! # Saving a snapshot
//!
//! Snapshots keep the log short. With the feature `codec`, use `Node::checkpoint`: it returns the snapshot as
//! a write that replaces all earlier ones. Without it, save one in these steps, at any time:
//!
//! ```
//! # use raftarium_core::{
//! #     Config, Configuration, Index, Input, Instant, Node, NodeId, Output, Recovered, Snapshot,
//! # };
//! # struct Disk { snapshot: Option<(Snapshot, Vec<u8>)>, first_entry: Index }
//! # impl Disk {
//! #     fn replace_snapshot(&mut self, snapshot: Snapshot, data: &[u8]) { self.snapshot = Some((snapshot, data.to_vec())); }
//! #     fn delete_entries(&mut self, upto: Index) { self.first_entry = upto.next(); }
//! # }
//! /// `data` contains the state machine after entry `upto`, which `Input::Applied` has reported.
//! fn save_snapshot(
//!     node: &mut Node,
//!     now: Instant,
//!     disk: &mut Disk,
//!     upto: Index,
//!     data: &[u8],
//! ) -> Result<(), raftarium_core::InputError> {
//!     let Some(snapshot) = node.snapshot_at(upto) else {
//!         return Ok(());
//!     };
//!     // Save `snapshot` and `data` atomically: write and flush a new file, then rename it.
//!     disk.replace_snapshot(snapshot, data);
//!     node.handle(now, Input::SnapshotTaken { upto })?;
//!     node.handle(now, Input::Compact { upto })?;
//!     disk.delete_entries(upto);
//!     Ok(())
//! }
//! # let configuration = Configuration::of([NodeId(1)])?;
//! # let mut node = Node::recover(Config::new(NodeId(1), 7), Recovered::fresh(configuration), Instant::ZERO)?;
//! # let mut disk = Disk { snapshot: None, first_entry: Index(1) };
//! # node.handle(Instant::ZERO, Input::Campaign)?;
//! # while let Some((output, _)) = node.poll_output() {
//! #     match output {
//! #         Output::Persist(write) => node.handle(Instant::ZERO, Input::Persisted { upto: write.id })?,
//! #         Output::Apply(entries) => {
//! #             node.handle(Instant::ZERO, Input::Applied { upto: entries.last().unwrap().index })?;
//! #         }
//! #         _ => {}
//! #     }
//! # }
//! # save_snapshot(&mut node, Instant::ZERO, &mut disk, Index(1), b"")?;
//! # assert_eq!((disk.first_entry, node.log().base().index), (Index(2), Index(1)));
//! # Ok::<(), Box<dyn core::error::Error>>(())
//! ```
//!
//! # Features
//!
//! None is on by default. `cargo doc --all-features` shows their items.
//!
//! | feature | adds |
//! |---|---|
//! | `codec` | `encode` and `decode`, `Node::checkpoint` and `Recovered::from_writes` |
//! | `serde` | `Serialize` and `Deserialize`, also for a whole [`Node`] |
//! | `digest` | `Node::digest`, to compare the states of two nodes |
//! | `mutants` | the switches of [`Rules`], the module `edits` and `Variant::Figure2Only`, for simulators |
//!
//! # Frequently asked questions
//!
//! | question | answer |
//! |---|---|
//! | When is a command done? | When its ticket gets [`Outcome::Applied`]. Then it is committed, and will never be lost. |
//! | Which node takes commands? | The leader. [`ProposeError::NotLeader`] names it. If [`Config::forward_proposals`] is on at all nodes, [`Node::propose_or_forward`] forwards to it. |
//! | May I send a command again? | After [`Outcome::Superseded`] and [`Outcome::NotTaken`], yes. After [`Outcome::Unknown`], it may have been executed: use [`sessions`], which recognize duplicates. |
//! | How do I read? | Call [`Node::read`], and query the state machine after [`Outcome::Readable`]. |
//! | How do I start a cluster? | Give all nodes the same first members, and a [`Config::cluster`] from [`ClusterId::founded_by`]. |
//! | How do I add a node? | Call [`Node::change_membership`] on the leader: first make the node a learner, then a voter. Repeat the second step while it returns [`ChangeError::NotCaughtUp`]. |
//! | What if a write fails? | Pass [`Input::PersistFailed`]. The node halts, because the state of the disk is unknown. |
//! | What if a message is lost? | Nothing to do. Messages may also be delayed, duplicated and reordered. |
//! | What if an input is invalid? | [`Node::handle`] returns an [`InputError`], and the node does not change. No input makes it panic. |
//! | Why did something happen? | With [`Config::events`], the node reports each [`Event`] with the reason, the numbers and the section of the paper. |
//!
//! `use raftarium_core::*` hides the `Instant` and `Write` of the standard library. Import those under other
//! names.
//!
//! # From the paper to the code
//!
//! | section | file |
//! |---|---|
//! | figure 2: the RPCs | `rpc/request_vote`, `rpc/append_entries`, `rpc/heartbeat`; `rpc/dispatch` calls them |
//! | figure 2: persistent state, and messages that wait for the disk | `log/persistence`, `node/outbox`, `node/recovery` |
//! | 5.1: terms and roles | `role/term`, `role/state`, `role/follower` |
//! | 5.2: elections | `role/election_timer`, `role/candidate`, `role/leader` |
//! | 5.3: log replication | `role/replication`, `role/progress`, `log` |
//! | 5.4: commit rules | `role/commit`, [`quorum`] |
//! | 6: membership changes | `membership` |
//! | 7: snapshots | `snapshot`, `rpc/install_snapshot` |
//! | 8: clients | `client/proposals`, `client/reads`, [`sessions`] |
//!
//! | section of the dissertation | file |
//! |---|---|
//! | 3.10: leadership transfer | `role/transfer` |
//! | 4.2.3: leader stickiness | `role/stickiness` |
//! | 6.2: check-quorum | `role/leader` |
//! | 6.4.1: leases | `role/lease` |
//! | 9.6: pre-vote | `role/candidate`, `rpc/request_vote` |
//! | 10.2.2: pipelining | `role/progress` |
//!
//! [`mistakes`] lists bugs of other implementations, with sources, and explains how this one avoids them.
#![no_std]
#![warn(missing_docs)]
// Every `match` must list all variants, so that the build fails where a new variant is not handled.
#![cfg_attr(not(test), warn(clippy::wildcard_enum_match_arm))]

extern crate alloc;
#[cfg(test)]
extern crate std;

/// The version of the node's behaviour. It is increased when a change to the code makes the same inputs lead
/// to different outputs. So a recording of inputs should contain this version.
pub const VERSION: u32 = 3;

// First, because the other modules use its macro.
#[macro_use]
mod mutants;

mod causes;
mod client;
#[cfg(feature = "codec")]
pub mod codec;
mod config;
#[cfg(feature = "digest")]
mod digest;
mod error;
mod event;
mod id;
mod io;
mod log;
mod membership;
mod message;
#[doc = include_str!("mistakes.md")]
pub mod mistakes {}
mod node;
pub mod random;
mod role;
mod rpc;
mod snapshot;
mod status;
mod time;
mod variant;

pub use causes::Causes;
pub use client::sessions;
pub use config::Config;
pub use error::{
    ChangeError, ConfigError, ConfigWarning, ConfigurationError, InputError, ProposeError, ReadError,
    RecoverError, TransferError,
};
pub use event::{
    AppendSource, CommitReason, DropReason, Event, HaltReason, NotTaken, RoleReason, TimerReason,
    TransitionRecord, Transitioned, VoteRefusal,
};
pub use id::{
    ClientId, ClusterId, Index, InputId, LoadId, LogId, NodeId, Round, Serial, Term, Ticket, WriteId,
};
pub use io::{HardState, Input, Outcome, Output, Proposed, Recovered, Unloaded, Write};
pub use log::{Entries, EntriesBuilder, Entry, Log, Payload};
pub use membership::{Change, Configuration, Parts as ConfigurationParts, Step, Transition, quorum};
pub use message::{AppendReply, Envelope, Message, MessageKind};
pub use mutants::Rules;
#[cfg(feature = "mutants")]
pub use mutants::{Rule, RuleSet, edits};
pub use node::{Node, Violation};
pub use role::Role;
pub use snapshot::Snapshot;
pub use status::{PeerStatus, ProgressState, Status, Timer};
pub use time::{Instant, Micros};
pub use variant::Variant;
