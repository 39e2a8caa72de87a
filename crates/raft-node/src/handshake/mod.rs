//! The handshake between two nodes, which keeps a node with the wrong data out of the cluster.
//!
//! It travels as ordinary messages, so it protects every transport. A message does not show which disk its
//! sender has, so each node holds its own messages back until the peer has accepted this start of it. The nodes
//! repeat their hello every second, which also gives them each other's clocks and the time of the log.

mod checks;
mod founding;
mod hello;
mod peers;
#[cfg(test)]
mod tests;

#[cfg(any(feature = "grpc", feature = "zeromq"))]
pub(crate) use checks::check_cluster;
pub(crate) use checks::{
    Caller, Halt, check_caller, check_member, is_refused_for_delay, refusal_to_log, refused_by, refused_with,
};
pub(crate) use founding::Founding;
pub(crate) use hello::{hello_to_refused, is_hello};
pub(crate) use peers::Peers;
