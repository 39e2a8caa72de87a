//! Causes faults in real `raftarium node` processes while clients use them, and checks the answers that the
//! clients received.
//!
//! The seed determines the faults and their order, but not their exact times, which depend on the machine.

#[cfg(unix)]
mod clients;
#[cfg(unix)]
mod cluster;
#[cfg(unix)]
mod disk;
#[cfg(unix)]
mod faults;
#[cfg(unix)]
mod history;
#[cfg(unix)]
mod host;
#[cfg(unix)]
mod links;
#[path = "../../../crates/raft-node/tests/support/open_files.rs"]
mod open_files;
#[cfg(unix)]
mod packet_loss;
mod ports;
#[cfg(unix)]
mod redis;
#[cfg(unix)]
mod rounds;
mod script;

pub use ports::{RESERVED_PORTS, listen_on, reserve_ports};
pub use script::write_script;
#[cfg(unix)]
pub use {
    cluster::{Address, Cluster, STEP_TIMEOUT},
    faults::{FAULTS, Fault, Requirement},
    packet_loss::PacketLoss,
    redis::{Redis, Reply},
    rounds::{FaultStats, Plan, Report, TRANSPORTS, run},
};
