//! The test harness: a cluster in which the test controls all messages, writes and clocks.

mod cluster;
mod disk;
mod fixtures;
mod invariants;
#[cfg(feature = "serde")]
mod twins;

pub use cluster::Cluster;
pub use disk::{Disk, Load};
pub use fixtures::*;
pub use invariants::Invariants;
#[cfg(feature = "serde")]
pub use twins::{Twin, deserialize_node, serialize_node};
