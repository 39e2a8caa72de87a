//! The config file of a cluster. All nodes of the cluster use the same file.

mod file;
mod ini_keys;
mod legacy;

use crate::error::Error;
use raft_node::raft::ClusterId;
use raft_node::{NodeId, Options};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::num::NonZeroU32;
use std::path::{Path, PathBuf};

/// Default size of a node's tape, in MiB.
const TAPE_MIB: usize = 32;

/// The contents of a config file, usually `cluster.toml`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Config {
    /// Tells this cluster from others whose first members have the same numbers. It cannot change later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) name: Option<String>,
    /// With `false`, a first member without data refuses to start.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) bootstrap: Option<bool>,
    /// The directory with the data of the nodes, relative to this file.
    #[serde(default = "here")]
    pub(crate) data: PathBuf,
    /// The password that Redis and HTTP clients must send. Without one, the nodes refuse to listen for
    /// clients on addresses that other machines can reach.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) password: Option<String>,
    /// The directory with the nodes' certificates, relative to this file. If it is set, the nodes encrypt what
    /// they send each other, and accept only nodes with a certificate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) certificates: Option<PathBuf>,
    /// Redis and HTTP clients must use TLS. The nodes show them the certificates in `certificates`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) client_tls: bool,
    #[serde(default, skip_serializing_if = "Protocol::is_tcp")]
    pub(crate) transport: Protocol,
    /// Host names that clients may use, in addition to localhost and the hosts of the nodes' own addresses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) names: Vec<String>,
    /// A follower starts an election after this time without a leader. The actual timeout is random, up to
    /// twice as long.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) election_timeout_ms: Option<u64>,
    /// Interval between two heartbeats of a leader.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) heartbeat_interval_ms: Option<u64>,
    /// A node saves a snapshot after this amount of new entries. Smaller values need less disk space and more
    /// writes. Without it, the amount grows with the store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) snapshot_mib: Option<NonZeroU32>,
    /// The size of each node's tape, which the live page and incidents need. The node uses up to three times as
    /// much memory for it. 0 means no tape.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) tape_mib: Option<usize>,
    /// The size up to which the store accepts writes. The leader's value applies to all nodes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) quota_mib: Option<NonZeroU32>,
    /// Log more details.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) debug: bool,
    /// The nodes, by number.
    pub(crate) nodes: BTreeMap<String, NodeConfig>,
    /// Parts of the file that may not do what its author meant.
    #[serde(skip)]
    pub(crate) warnings: Vec<String>,
    /// The data directories of nodes for which an earlier version read `data` differently.
    #[serde(skip)]
    former_data: BTreeMap<u32, PathBuf>,
}

/// The protocol between the nodes. Only TCP and UDP can be mixed, because nodes with UDP also use TCP.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Protocol {
    #[default]
    Tcp,
    Udp,
    Grpc,
    ZeroMq,
}

impl Protocol {
    fn is_tcp(&self) -> bool {
        *self == Self::Tcp
    }

    /// Fails if this binary cannot run a node with this protocol. It can still be a client of such nodes.
    pub(crate) fn check_built_in(self) -> Result<(), Error> {
        let feature = match self {
            Self::Grpc if !cfg!(feature = "grpc") => "grpc",
            Self::ZeroMq if !cfg!(feature = "zeromq") => "zeromq",
            _ => return Ok(()),
        };
        Err(Error::Node(format!(
            "transport = \"{feature}\" needs the feature `{feature}`, and this raftarium was built without it. \
             Install it again with `--features {feature}`, or with its default features"
        )))
    }
}

fn here() -> PathBuf {
    PathBuf::from(".")
}

/// The addresses of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct NodeConfig {
    /// Address at which the other nodes reach this one.
    pub(crate) raft: String,
    /// Address for Redis clients. Without one, the node accepts no Redis clients.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) redis: Option<String>,
    /// Address for HTTP clients. Without one, the node accepts no HTTP clients.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) http: Option<String>,
    /// Address at which ZeroMQ subscribers get all commands, without a password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) fan_out: Option<String>,
    /// Host on which the node listens, such as `0.0.0.0` in a container. By default the hosts of its
    /// addresses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) listen: Option<String>,
    /// True if the node joins a running cluster.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) joins: bool,
}

impl NodeConfig {
    /// Returns the addresses of all ports of the node.
    pub(crate) fn addresses(&self) -> impl Iterator<Item = &String> {
        let optional = [&self.redis, &self.http, &self.fan_out];
        std::iter::once(&self.raft).chain(optional.into_iter().flatten())
    }

    /// Returns the address on which the node listens: `address`, but with the host in `listen` if that is
    /// set.
    pub(crate) fn bind_address(&self, address: &str) -> String {
        match (&self.listen, address.rsplit_once(':')) {
            (Some(host), Some((_, port))) => format!("{host}:{port}"),
            _ => address.to_owned(),
        }
    }

    /// Returns the address that Sentinel names. No client can connect to "all interfaces", so the host of `raft`
    /// replaces that.
    pub(crate) fn announced_redis(&self) -> Option<String> {
        let redis = self.redis.as_ref()?;
        Some(match (redis.parse::<SocketAddr>(), self.raft.rsplit_once(':')) {
            // 0.0.0.0 includes no IPv6 address.
            (Ok(all), Some((host, _)))
                if all.ip().is_unspecified() && (all.is_ipv6() || !host.contains(':')) =>
            {
                format!("{host}:{}", all.port())
            }
            _ => redis.clone(),
        })
    }
}

/// Returns the host of `HOST:PORT`, without the brackets of IPv6.
pub(crate) fn host_of(address: &str) -> &str {
    let (host, _) = address.rsplit_once(':').unwrap_or_default();
    host.trim_matches(['[', ']'])
}

/// Returns whether a host means "this machine" wherever it is used.
pub(crate) fn is_loopback(host: &str) -> bool {
    host.eq_ignore_ascii_case("localhost") || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
}

impl Config {
    /// Describes a cluster on this machine. Node 1 has the port `first + 1` for Redis, `first + step + 1` for
    /// HTTP, and `first + 2 * step + 1` for messages from other nodes.
    pub(crate) fn local(nodes: u32, first: u16, step: u32) -> Result<Self, Error> {
        let addresses = |node: u32| {
            let at = |offset: u32| {
                let port = u16::try_from(u32::from(first) + offset + node).ok();
                let port = port.ok_or_else(|| {
                    Error::Usage(format!("there are no ports for {nodes} nodes from {first} on"))
                })?;
                Ok::<_, Error>(format!("127.0.0.1:{port}"))
            };
            let addresses = NodeConfig {
                redis: Some(at(0)?),
                http: Some(at(step)?),
                raft: at(2 * step)?,
                fan_out: None,
                listen: None,
                joins: false,
            };
            Ok((node.to_string(), addresses))
        };
        Ok(Self {
            data: here(),
            nodes: (1..=nodes).map(addresses).collect::<Result<_, Error>>()?,
            ..Self::default()
        })
    }

    /// Returns the addresses of a node. If the node does not exist, the error lists those that do.
    pub(crate) fn node(&self, node: u32) -> Result<&NodeConfig, Error> {
        let found = self.nodes.iter().find(|(name, _)| number(name) == Some(node));
        found.map(|(_, addresses)| addresses).ok_or_else(|| {
            let known: Vec<_> = self.nodes.keys().map(String::as_str).collect();
            Error::Usage(format!(
                "the cluster has no node {node}; its nodes are {}",
                known.join(", ")
            ))
        })
    }

    /// Returns all nodes, sorted by number.
    pub(crate) fn nodes_by_number(&self) -> Vec<(u32, &NodeConfig)> {
        let mut nodes: Vec<_> = self
            .nodes
            .iter()
            .filter_map(|(name, addresses)| Some((number(name)?, addresses)))
            .collect();
        nodes.sort_by_key(|(node, _)| *node);
        nodes
    }

    /// Returns the host names that HTTP requests to the nodes may use: those in `names`, and those in the
    /// nodes' own addresses.
    pub(crate) fn http_names(&self) -> Vec<String> {
        let addresses = self
            .nodes
            .values()
            .filter_map(|addresses| addresses.http.as_deref());
        let hosts = addresses.filter_map(|address| Some(address.rsplit_once(':')?.0.to_owned()));
        self.names.iter().cloned().chain(hosts).collect()
    }

    /// Returns the URL of `path` at a node's HTTP address.
    pub(crate) fn url(&self, address: &str, path: &str) -> String {
        let scheme = if self.client_tls { "https" } else { "http" };
        format!("{scheme}://{address}{path}")
    }

    /// Returns the name and the value of the HTTP header with the password, if the nodes need one.
    pub(crate) fn authorization(&self) -> Option<(&'static str, Vec<u8>)> {
        let password = self.password.as_ref()?;
        // `ureq` refuses an `Authorization` header with non-ASCII characters, so the nodes accept another
        // name.
        let name = if password.is_ascii() {
            "authorization"
        } else {
            "x-authorization"
        };
        Some((name, format!("Bearer {password}").into_bytes()))
    }

    pub(crate) fn data_directory_of(&self, node: u32) -> PathBuf {
        let former = self.former_data.get(&node).cloned();
        former.unwrap_or_else(|| node_directory(&self.data, node))
    }

    pub(crate) fn redis_addresses(&self) -> Vec<(NodeId, String)> {
        let nodes = self.nodes_by_number().into_iter();
        nodes
            .filter_map(|(node, addresses)| Some((NodeId(node), addresses.announced_redis()?)))
            .collect()
    }

    pub(crate) fn options(&self, node: u32) -> Options {
        let nodes = self.nodes_by_number();
        let first = nodes
            .iter()
            .filter(|(_, addresses)| !addresses.joins)
            .map(|(node, _)| NodeId(*node));
        let mut options = Options::new(NodeId(node), first);
        let config = &mut options.config;
        if let Some(name) = &self.name {
            // The ids 0 and 1 are reserved.
            config.cluster = ClusterId(crc32c::crc32c_append(config.cluster.0, name.as_bytes()).max(2));
        }
        let millis = |millis: u64| raft_node::raft::Micros::from_millis(millis);
        if let Some(heartbeat) = self.heartbeat_interval_ms {
            config.heartbeat_interval = millis(heartbeat);
        }
        if let Some(election) = self.election_timeout_ms {
            config.election_timeout_min = millis(election);
            config.election_timeout_max = millis(election.saturating_mul(2));
            // Slow disks need a long timeout, and must not count as stalled then.
            config.disk_stall_max = config.disk_stall_max.max(config.election_timeout_max);
        }
        // A follower that is further behind gets its entries from the disk.
        config.entry_cache_bytes_max = 16 << 20;
        options.version = raft_node::kv::VERSION;
        if let Some(mib) = self.snapshot_mib {
            options.snapshot_bytes = u64::from(mib.get()) << 20;
        }
        options.tape_bytes = self.tape_mib.unwrap_or(TAPE_MIB).saturating_mul(1 << 20);
        options.addresses = nodes
            .iter()
            .map(|(node, addresses)| (NodeId(*node), addresses.raft.clone()))
            .collect();
        options.service = self
            .node(node)
            .ok()
            .and_then(|addresses| addresses.http.clone())
            .unwrap_or_default();
        options
    }
}

fn node_directory(data: &Path, node: u32) -> PathBuf {
    data.join(format!("node-{node}"))
}

fn number(name: &str) -> Option<u32> {
    name.parse().ok().filter(|number| *number > 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn options(settings: &str) -> Result<Options, toml::de::Error> {
        let text = format!(
            "{settings}\n[nodes.1]\nraft = \"a:1\"\n[nodes.2]\nraft = \"a:2\"\n[nodes.3]\nraft = \"a:3\""
        );
        Ok(toml::from_str::<Config>(&text)?.options(1))
    }

    #[test]
    fn config_is_the_same_after_writing_and_reading() {
        let config = Config::local(3, 7_000, 1_000).unwrap();
        let read: Config = toml::from_str(&toml::to_string(&config).unwrap()).unwrap();
        assert_eq!(read, config);
        assert_eq!(read.node(2).unwrap().http.as_deref(), Some("127.0.0.1:8002"));
    }

    #[test]
    fn config_sets_the_amount_of_data_between_two_snapshots() {
        assert_eq!(options("snapshot_mib = 2").unwrap().snapshot_bytes, 2 << 20);
        // Only the default lets the interval grow.
        assert_ne!(
            options("snapshot_mib = 64").unwrap().snapshot_bytes,
            options("").unwrap().snapshot_bytes
        );
        assert!(options("snapshot_mib = 0").is_err());
    }

    /// Data directories store the id, so these numbers must never change.
    #[test]
    fn name_changes_the_id_of_the_cluster() {
        let id = |settings| options(settings).unwrap().config.cluster.0;
        assert_eq!(id(""), 0x8054_d321);
        assert_eq!(id("name = \"orders\""), 0x4f46_7ba1);
        assert_ne!(id("name = \"staging\""), id("name = \"orders\""));
    }
}
