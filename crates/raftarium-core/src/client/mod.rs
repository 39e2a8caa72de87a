//! Client requests: proposals, reads and sessions.

mod apply;
pub(crate) mod forwarding;
mod give_up;
pub(crate) mod proposals;
pub(crate) mod reads;
pub mod sessions;
