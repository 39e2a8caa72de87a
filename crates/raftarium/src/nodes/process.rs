//! Runs one node in this process, with its disk and its ports.

use crate::error::Error;
use crate::interrupt::Stop;
use crate::nodes::config::{Config, NodeConfig, Protocol, host_of, is_loopback};
use crate::nodes::{certificate_files, client_tls, founding, logger, unencrypted_port};
use raft_node::kv::KeyValue;
use raft_node::raft::RecoverError;
use raft_node::server::{Feed, ServeError, Server, Settings};
use raft_node::storage::{Segments, StorageError};
#[cfg(feature = "grpc")]
use raft_node::transport::Grpc;
#[cfg(feature = "zeromq")]
use raft_node::transport::ZeroMq;
use raft_node::transport::{Tcp, Tls, TransportError, Udp};
use raft_node::{Ended, Node, NodeId, Options, StartError, Transport};
use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::net::{IpAddr, ToSocketAddrs};
use std::sync::Arc;
use std::sync::mpsc::RecvTimeoutError;
use std::time::Duration;

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// What the options of `raftarium node` allow.
#[derive(Clone, Copy)]
pub(crate) struct Permissions {
    /// HTTP clients may cut the connections to other nodes.
    pub(crate) faults: bool,
    /// Other machines may reach ports that are not encrypted.
    pub(crate) trusted_network: bool,
}

/// Runs a node until it ends, or until one of the flags is set. `cluster_stops` means that all nodes stop, so a
/// leader needs no successor.
pub(crate) fn run(
    config: &Config,
    node: u32,
    permissions: Permissions,
    stop: &Stop,
    cluster_stops: &Stop,
) -> Result<(), Error> {
    let addresses = config.node(node)?;
    config.transport.check_built_in()?;
    logger::start(node, config.debug);
    log_start(config, node, addresses);
    warn_of_loopback_names(addresses);
    founding::check_bootstrap(config, node, addresses)?;
    let mut options = config.options(node);
    options.nodes_to_meet = founding::nodes_to_meet(config);
    let tls = certificate_files::read(config, node)?;
    let start = listen(config.transport, addresses, tls, permissions).map_err(|error| match error {
        TransportError::NeedsEncryption { address } => unencrypted_port::for_nodes(config, address),
        error => start_error(error.into()),
    })?;
    let mut settings = Settings::default();
    let bind_address =
        |address: &Option<String>| address.as_deref().map(|address| addresses.bind_address(address));
    (settings.redis, settings.http) = (bind_address(&addresses.redis), bind_address(&addresses.http));
    (settings.password, settings.names) = (config.password.clone(), config.http_names());
    settings.redis_addresses = config.redis_addresses();
    settings.faults = permissions.faults;
    settings.tls = client_tls::certificate(config, node)?;
    settings.trusted_network = permissions.trusted_network;
    settings.certificate_end = certificate_files::end(config, node);
    if let Some(mib) = config.quota_mib {
        settings.set_quota(u64::from(mib.get()) << 20);
    } else if is_loopback(host_of(&addresses.raft)) {
        let nodes = config.nodes.values();
        settings.share_machine(nodes.filter(|node| is_loopback(host_of(&node.raft))).count());
    }
    // Check the ports for clients first, so that the data directory does not change if another program uses one
    // of them.
    settings.check().map_err(|error| match error {
        ServeError::NeedsEncryption { address } => unencrypted_port::for_clients(config, address),
        error => Error::Node(error.to_string()),
    })?;
    let disk = Segments::open(
        &config.data_directory_of(node),
        NodeId(node),
        options.config.cluster,
    )
    .map(|disk| disk.for_snapshot_bytes(options.snapshot_bytes))
    .map_err(|error| start_error(error.into()))?;
    let feed = Arc::new(Feed::default());
    let running = start(&options, disk, feed.store()).map_err(start_error)?;
    let server = Server::start(running.clone(), feed, settings).map_err(|error| {
        running.kill();
        Error::Node(error.to_string())
    })?;
    let ended = wait(&running, stop, cluster_stops);
    server.shut_down();
    match ended {
        Ended::Stopped => Ok(()),
        Ended::Disk(error) => Err(Error::Disk(error)),
        Ended::Halted(_) | Ended::StateMachine(_) => Err(Error::Unrecoverable(ended.to_string())),
        other => Err(Error::Node(other.to_string())),
    }
}

/// Starts a node with a transport that already has its port.
type Start = Box<dyn FnOnce(&Options, Segments, KeyValue) -> Result<Node<KeyValue>, StartError>>;

fn listen(
    protocol: Protocol,
    node: &NodeConfig,
    tls: Option<Tls>,
    permissions: Permissions,
) -> Result<Start, TransportError> {
    fn with(transport: impl Transport) -> Start {
        Box::new(|options, disk, store| Node::start(options, disk, transport, store))
    }
    let address = &node.bind_address(&node.raft);
    let tcp = |tls| match tls {
        Some(tls) => Tcp::listen_encrypted(address, tls),
        None if permissions.trusted_network => Tcp::listen_on_trusted_network(address),
        None => Tcp::listen(address),
    };
    Ok(match protocol {
        Protocol::Tcp => with(tcp(tls)?),
        Protocol::Udp => with(Udp::with(tcp(tls)?)?),
        #[cfg(feature = "grpc")]
        Protocol::Grpc => with(match tls {
            Some(tls) => Grpc::listen_encrypted(address, tls)?,
            None if permissions.trusted_network => Grpc::listen_on_trusted_network(address)?,
            None => Grpc::listen(address)?,
        }),
        #[cfg(feature = "zeromq")]
        Protocol::ZeroMq => {
            let zeromq = if permissions.trusted_network {
                ZeroMq::listen_on_trusted_network(address)?
            } else {
                ZeroMq::listen(address)?
            };
            with(match &node.fan_out {
                Some(fan_out) => zeromq.with_fan_out(&node.bind_address(fan_out))?,
                None => zeromq,
            })
        }
        #[cfg(not(all(feature = "grpc", feature = "zeromq")))]
        _ => unreachable!("`check_built_in` has rejected {protocol:?}"),
    })
}

/// Logs the first line, before reading the data, which can take minutes.
fn log_start(config: &Config, node: u32, addresses: &NodeConfig) {
    let mut parts = vec![format!("version {}", crate::VERSION)];
    parts.extend(config.name.as_ref().map(|name| format!("cluster {name}")));
    parts.push(format!("data {}", config.data_directory_of(node).display()));
    for (protocol, address) in [
        ("Raft", Some(&addresses.raft)),
        ("Redis", addresses.redis.as_ref()),
        ("HTTP", addresses.http.as_ref()),
        ("fan-out", addresses.fan_out.as_ref()),
    ] {
        parts.extend(address.map(|address| format!("{protocol} {}", addresses.bind_address(address))));
    }
    log::info!("is starting: {}", parts.join(", "));
    for warning in &config.warnings {
        log::warn!("{warning}");
    }
}

/// Debian resolves a machine's own name to 127.0.1.1. Listening elsewhere unasked could expose the node.
fn warn_of_loopback_names(addresses: &NodeConfig) {
    let bound = Vec::from_iter(
        addresses
            .addresses()
            .map(|address| addresses.bind_address(address)),
    );
    let hosts: BTreeSet<_> = bound.iter().map(|address| host_of(address)).collect();
    for host in hosts.into_iter().filter(|host| !is_loopback(host)) {
        let first = (host, 0).to_socket_addrs().ok().and_then(|mut all| all.next());
        if let Some(ip) = first.map(|address| address.ip()).filter(IpAddr::is_loopback) {
            log::warn!(
                "{host} resolves to {ip} on this machine, so no other machine can reach this node there: correct \
                 /etc/hosts, or set `listen` in the node's section to the machine's IP address"
            );
        }
    }
}

/// Turns the reason why a node cannot start into an error with the right exit status.
fn start_error(error: StartError) -> Error {
    use ErrorKind::{AlreadyExists, NotADirectory, PermissionDenied};
    let text = error.to_string();
    match error {
        // With the excluded errors the disk works, but the node cannot use the directory in its settings.
        StartError::Storage(StorageError::Io { error, .. })
            if !matches!(error.kind(), AlreadyExists | NotADirectory | PermissionDenied) =>
        {
            Error::Disk(text)
        }
        StartError::Recover {
            error: RecoverError::Config(_),
            ..
        } => Error::Node(text),
        StartError::Storage(
            StorageError::Damaged { .. } | StorageError::Rejected { .. } | StorageError::UnfinishedRestore,
        )
        | StartError::Snapshot(_)
        | StartError::Recover { .. } => Error::Unrecoverable(text),
        _ => Error::Node(text),
    }
}

/// Waits until the node ends, and returns the reason. Stops the node when a flag is set. Meanwhile, logs
/// each change of leader.
fn wait(node: &Node<KeyValue>, stop: &Stop, cluster_stops: &Stop) -> Ended {
    let (notices, mut leader) = (node.watch(), None);
    while !stop.is_set() && !cluster_stops.is_set() {
        match notices.recv_timeout(POLL_INTERVAL) {
            Ok(notice) => {
                if notice.leader != leader && notice.leader != Some(node.id()) {
                    match notice.leader {
                        Some(leader) => log::info!("follows node {leader} in term {}", notice.term),
                        None => log::info!("knows no leader in term {}", notice.term),
                    }
                }
                leader = notice.leader;
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return node.wait(),
        }
    }
    let ended = if stop.is_set() {
        node.shut_down()
    } else {
        node.kill()
    };
    log::info!("has stopped");
    ended
}
