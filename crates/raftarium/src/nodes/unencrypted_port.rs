//! Words the library's refusal of a port without encryption for an operator, who has a config file and no Rust code.

use crate::error::Error;
use crate::nodes::config::{Config, Protocol};
use std::net::SocketAddr;

const TRUST: &str = "Or, if you trust all who can reach the node's ports or read their traffic, start it with \
                     RAFTARIUM_TRUSTED_NETWORK=1 in its environment, or with --trusted-network. To upgrade a running \
                     cluster, do that, and move to TLS afterwards: it cuts off all who do not use it yet";

pub(super) fn for_nodes(config: &Config, address: SocketAddr) -> Error {
    let port = match config.transport {
        Protocol::ZeroMq => "a port for the other nodes or for `fan_out`",
        _ => "the port for the other nodes",
    };
    Error::Node(format!(
        "{address}, {port}, is not encrypted, and no password guards it: whoever reaches it gets all data. {}. {TRUST}",
        how_to_encrypt(config)
    ))
}

pub(super) fn for_clients(config: &Config, address: SocketAddr) -> Error {
    Error::Node(format!(
        "{address}, a port for clients, is not encrypted: the password and all values would travel in clear. {}. {TRUST}",
        how_to_encrypt(config)
    ))
}

fn how_to_encrypt(config: &Config) -> String {
    let transport = match config.transport {
        Protocol::ZeroMq => "choose another transport than ZeroMQ, ",
        _ => "",
    };
    let settings = match config.certificates {
        Some(_) => "`client_tls = true`",
        None => "`certificates = \"certs\"` and `client_tls = true`",
    };
    format!(
        "Either use TLS: {transport}put {settings} at the top of cluster.toml, run `raftarium certs -c cluster.toml`, \
         and restart all nodes"
    )
}
