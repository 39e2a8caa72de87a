//! How the nodes of a cluster relate to each other.

pub mod disks;
pub mod islands;
pub mod links;
pub mod membership;
pub(crate) mod reach;
pub mod recipient;
pub(crate) mod running;
pub mod stale_leader;
