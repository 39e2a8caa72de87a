//! Causes faults in real `raftarium node` processes while clients use them, and checks the answers that the
//! clients received.
//!
//! The seed determines the faults and their order, but not their exact times, which depend on the machine.
#![cfg(unix)]

mod clients;
mod cluster;
mod disk;
mod faults;
mod history;
mod host;
mod links;
mod redis;
mod rounds;

pub use cluster::{Address, Cluster, LIMIT};
pub use faults::{FAULTS, Fault, Needs};
pub use redis::{Redis, Reply};
pub use rounds::{Plan, Report, Row, TRANSPORTS, run};
