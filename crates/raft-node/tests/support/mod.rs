//! What the test programs share: a cluster of real nodes in one process, and clients for it.

#![allow(dead_code, unused_imports, reason = "no test program needs everything")]

mod cluster;
mod counter;
mod http;
mod open_files;
mod redis;
#[cfg(feature = "server")]
mod servers;
mod slow;
pub(crate) mod timeouts;
mod wait;

pub(crate) use cluster::{Cluster, Directory, alone, read, submit};
pub(crate) use counter::Counter;
pub(crate) use http::{Connection, Response, http};
pub(crate) use redis::Client;
#[cfg(feature = "server")]
pub(crate) use servers::Servers;
pub(crate) use slow::{Gate, SlowTransport};
pub(crate) use wait::{LIMIT, eventually, retry, wait_until};
