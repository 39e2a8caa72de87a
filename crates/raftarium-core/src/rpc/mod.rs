//! The handlers of Raft's RPCs, one file each. `dispatch` passes every message to its handler.

pub(crate) mod append_entries;
mod dispatch;
mod heartbeat;
mod impossible_appends;
mod install_snapshot;
pub(crate) mod request_vote;
