//! Cluster membership: voters, learners, quorums (§6; dissertation §4).

mod change;
mod configuration;
pub(crate) mod history;
mod proposal;
pub mod quorum;

pub use change::{Change, Step, Transition};
pub use configuration::{Configuration, Parts};
