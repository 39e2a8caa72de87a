//! Simulator of a whole Raft cluster: nodes with disks and clocks, the network between them, and a client.
//!
//! A queue of scheduled events drives the same Raft core that real nodes run. The [`Settings`], a seed and
//! the [`Action`]s determine a run completely: replayed on any machine, native or wasm, it has the same
//! [`Fingerprint`].
//!
//! ```
//! use raft_sim::{Action, Cluster, Instant, Settings};
//!
//! let mut cluster = Cluster::new(Settings::default(), 7)?; // Five nodes, and the seed 7.
//! cluster.run_until(Instant(1_000_000)); // Times are microseconds.
//! let first = cluster.leader().expect("elected within a second");
//!
//! cluster.act(Action::Stop { node: first })?;
//! cluster.run_until(Instant(3_000_000));
//! assert!(cluster.leader().is_some_and(|leader| leader != first));
//! assert_eq!(cluster.violations().count(), 0); // Invariants are checked after every event.
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! | to | use |
//! |---|---|
//! | run a cluster, and break it | [`Cluster`], [`Settings`], [`Action`] |
//! | look at nodes, logs and messages | [`Observed`] |
//! | read what happened, and why | [`Journal`], [`story`] |
//! | go back in time | [`Run`] |
//! | save, share and replay a run | [`Recording`], [`link`] |
//! | start from the logs of a figure or an exercise | [`given`] |
//! | run clusters with random faults | [`faults`] |
//! | find a run in which something happens, and make it small | [`search`], [`shrink`] |
//! | switch off a rule of Raft | [`Settings::rules`], [`mutants`] |
//! | rewrite a rule of figure 2, and search for its harm | [`edits`] |
//! | try every order of events | [`exhaustive`] |
//!
//! The crate has no features. It re-exports the core as [`raft`], with `serde`, `digest` and `mutants` on.
#![warn(missing_docs)]

#[macro_use]
mod language;

mod action;
mod append_list;
mod cluster;
pub mod edits;
mod encoding;
mod explore;
mod fingerprint;
pub mod given;
mod id;
mod invariants;
pub mod kv;
pub mod metrics;
mod run;
mod settings;
#[doc(hidden)]
mod sorted;
pub mod story;
pub mod text_file;
pub mod traffic;

pub use action::{ActError, Action, Lacking, Refusal, Running};
#[doc(hidden)]
pub use cluster::Handled;
pub use cluster::journal::{AskReason, Causes, EventKind, Journal, LossReason, Packet, PacketKind, Record};
pub use cluster::view::{
    EntryText, EntryView, LinkView, MessageContent, MessagePreview, MessageView, NodeView, Observed,
    SnapshotView, StoreEntry, SubmissionState, SubmissionView,
};
pub use cluster::{Cluster, Tapes};
pub use explore::{exhaustive, faults, generate, goal, mutants, search, shrink};
pub use fingerprint::Fingerprint;
pub use id::{
    Endpoint, EventId, Letter, MessageId, SubmissionId, letter, node_name, show_node_labels,
    show_node_numbers,
};
pub use invariants::{
    Invariant, LogPosition, MissingProgress, MonotonicValue, UnansweredReason, Violation, WrongAnswer,
    linearizability,
};
pub use run::history::Run;
pub use run::link;
pub use run::player::Player;
pub use run::recording::{
    Difference, DifferenceCause, FileError, Played, Recording, ReplayError, Saved, Stamp, Stamped,
};
pub use run::replay::Replay;
pub use run::timeline::{Direction, JumpTo, Milestone, Place, Reign, Stride, Timeline};
pub use settings::{
    ClientSettings, ClockSettings, DiskSettings, HostRules, Limits, LinkSettings, NodeSetting, OPENING_SEED,
    ReadSettings, Settings, SettingsError, SnapshotSettings, Timing,
};
#[doc(hidden)]
pub use sorted::SortedMap;
pub use story::export;

pub use raft::{
    self, Event, Index, Instant, LogId, MessageKind, Micros, NodeId, Role, RuleSet, Rules, Status, Term,
    Timer,
};

/// Runs the examples in the README as doc tests.
#[cfg(doctest)]
#[doc = include_str!("../README.md")]
mod readme {}
