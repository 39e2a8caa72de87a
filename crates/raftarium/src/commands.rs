//! The commands of `raftarium`, one file for each.

pub(crate) mod backup;
pub(crate) mod certs;
pub(crate) mod cluster;
pub(crate) mod completions;
pub(crate) mod exhaust;
pub(crate) mod export;
pub(crate) mod incident;
pub(crate) mod link;
pub(crate) mod log;
pub(crate) mod measure;
pub(crate) mod members;
pub(crate) mod merge;
pub(crate) mod mutants;
pub(crate) mod node;
pub(crate) mod open;
pub(crate) mod pause;
pub(crate) mod replay;
pub(crate) mod search;
pub(crate) mod settings;
pub(crate) mod shell;
pub(crate) mod shrink;
pub(crate) mod simulate;
pub(crate) mod snapshot;
pub(crate) mod transfer;
pub(crate) mod watch;
