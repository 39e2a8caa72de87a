//! The handlers of Raft's RPCs, one file each. `dispatch` passes every message to its handler.

mod append_entries;
mod dispatch;
mod heartbeat;
mod install_snapshot;
pub(crate) mod request_vote;
