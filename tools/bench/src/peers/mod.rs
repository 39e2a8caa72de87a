//! Adapters for the compared Raft libraries, one file each.

pub(crate) mod noraft;
#[cfg(feature = "all-peers")]
pub(crate) mod omni;
#[cfg(feature = "all-peers")]
pub(crate) mod openraft;
pub(crate) mod ours;
#[cfg(feature = "all-peers")]
pub(crate) mod raft_rs;
