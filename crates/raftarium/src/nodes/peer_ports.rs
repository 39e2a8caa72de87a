//! Keeps other machines away from the ports that the password does not guard.

use crate::error::Error;
use crate::nodes::config::{Config, NodeConfig, Protocol};
use raft_node::transport::TransportError;
use std::net::ToSocketAddrs;

const TRUST: &str =
    "start the node with --trusted-network, or with RAFTARIUM_TRUSTED_NETWORK=1 in its environment";

/// Fails if a node would let other machines read or change the data without a certificate.
pub(super) fn check_guarded(config: &Config, node: &NodeConfig) -> Result<(), Error> {
    if config.certificates.is_some() {
        return Ok(());
    }
    if let Some(address) = beyond_loopback(node.bind_address(&node.raft))? {
        let transport = match config.transport {
            Protocol::ZeroMq => "choose another transport than ZeroMQ, ",
            _ => "",
        };
        return Err(Error::Node(format!(
            "whoever reaches {address}, the port for the other nodes, could read and change all data: a password does \
             not guard it. Either give the nodes certificates: {transport}run `raftarium certs -c cluster.toml`, add \
             `certificates = \"certs\"` at the top of that file, and restart all nodes. Or, if only the nodes can reach \
             that port, {TRUST}. That also works while other nodes keep running"
        )));
    }
    if let Some(fan_out) = &node.fan_out
        && let Some(address) = beyond_loopback(node.bind_address(fan_out))?
    {
        return Err(Error::Node(format!(
            "`fan_out` would show every write to whoever reaches {address}, without a password. Put it on 127.0.0.1. Or, \
             if you trust all who can reach that port, {TRUST}"
        )));
    }
    Ok(())
}

/// Returns the address, if other machines can reach it.
fn beyond_loopback(address: String) -> Result<Option<String>, Error> {
    match address.to_socket_addrs() {
        Ok(mut all) => Ok(all.any(|one| !one.ip().is_loopback()).then_some(address)),
        Err(error) => Err(Error::Node(TransportError::Listen { address, error }.to_string())),
    }
}
