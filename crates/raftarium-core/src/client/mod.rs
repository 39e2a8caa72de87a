//! Client requests: proposals, reads and sessions.

mod apply;
pub(crate) mod forwarding;
pub(crate) mod proposals;
pub(crate) mod reads;
pub mod sessions;
