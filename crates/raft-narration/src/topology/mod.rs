//! How the nodes of a cluster relate to each other.

pub mod disks;
pub mod islands;
pub mod links;
pub mod membership;
pub mod reach;
pub mod recipient;
pub mod running;
pub mod stale_leader;
