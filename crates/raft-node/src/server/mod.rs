//! The key-value store as a server, for Redis clients and for HTTP. Requires the feature `server`, and
//! `scripts` for `EVAL`.

mod clients;
mod cluster_quota;
mod connection_commands;
mod default_quota;
mod dropped_writes;
mod feed;
mod freezes;
mod http;
#[cfg(test)]
pub(crate) mod in_memory;
mod pipeline;
mod presence;
mod quota_log;
mod redis;
mod requests;
mod resp;
mod tls;
pub(crate) mod turns;

pub use connection_commands::{CONNECTION_COMMANDS, ConnectionCommand};
pub use feed::Feed;
pub use tls::Certificate;

use crate::announcement::Quota;
use crate::kv::KeyValue;
use crate::port::{Guard, Port, without_password};
use crate::server::clients::Clients;
use crate::server::requests::Requests;
use crate::{Node, NodeId, StateMachine};
use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant, SystemTime};
use thiserror::Error;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::watch;

/// After its last answer, the server reads and discards a client's data for at most this long.
const DISCARD_TIMEOUT: Duration = Duration::from_secs(1);
/// How long after the start of a node's shutdown its clients may still get answers. Kubernetes kills after 30 s.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(25);
/// A stop that takes longer is explained in the log.
const SLOW_SHUTDOWN: Duration = Duration::from_secs(3);
/// The time that HTTP connections get for a node's last answers.
const LAST_RESPONSES_WAIT: Duration = Duration::from_millis(50);

/// The settings of a server: addresses, password and limits.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Settings {
    /// The address for Redis clients, such as `127.0.0.1:7001`. `None` if the server accepts no Redis
    /// clients.
    pub redis: Option<String>,
    /// The address at which Redis clients reach each node, for the Sentinel commands. This node's default is the one
    /// that it listens on, so set this if that is `0.0.0.0`.
    pub redis_addresses: Vec<(NodeId, String)>,
    /// The address for HTTP clients. `None` if the server accepts no HTTP clients.
    pub http: Option<String>,
    /// The password that clients must send: with `AUTH` for Redis, with `Authorization: Bearer` for HTTP.
    /// Without a password, the server refuses to listen on an address that other machines can reach. An empty
    /// password counts as none.
    pub password: Option<String>,
    /// Host names that HTTP requests can use for this node, in addition to `localhost` and IP addresses.
    /// Without a password, other names are refused, so that websites cannot reach a local node.
    pub names: Vec<String>,
    /// The time limit of a request. If it is exceeded, the client is told that the outcome is unknown.
    ///
    /// Default: four seconds. After five, redis-py would repeat the request and tell nobody.
    pub limit: Duration,
    /// An HTTP connection is closed after this time if it is idle, has not completed the headers of a request,
    /// or has stopped sending or reading a body. A watch sends a keep-alive after half of it.
    pub http_timeout: Duration,
    /// If this is set, both ports accept only TLS connections. An address that other machines can reach needs this,
    /// or [`Settings::trusted_network`].
    pub tls: Option<Certificate>,
    /// Allows an address that other machines can reach without TLS. The password and all values then travel in clear.
    pub trusted_network: bool,
    /// When the node's certificate expires, for the metrics.
    pub certificate_end: Option<SystemTime>,
    /// Interval between two comparisons of the nodes' data.
    pub compare_every: Duration,
    /// The limit for [`KeyValue::bytes`]. The leader writes its setting to the log, and all nodes apply that.
    /// It needs [`Options::version`](crate::Options::version) set to [`kv::VERSION`](crate::kv::VERSION).
    ///
    /// Default: a quarter of the least of the machine's RAM, the cgroup's limit and the process's, and at most 8 GiB.
    /// If no member changes it, the cluster takes the least of their defaults.
    pub quota_bytes: u64,
    /// `quota_bytes` counts as a default while it has this value.
    pub(crate) default_quota_bytes: Option<u64>,
    /// The memory for the commands and replies of all Redis clients together. Above it, the client that holds
    /// the most is disconnected.
    pub redis_memory_bytes: usize,
    /// Allow clients to stop the messages to another node (`POST /v1/cut`), for tests and demonstrations.
    pub faults: bool,
}

impl Default for Settings {
    fn default() -> Self {
        let quota_bytes = default_quota::default_quota_bytes(1);
        Self {
            redis: None,
            redis_addresses: Vec::new(),
            http: None,
            password: None,
            names: Vec::new(),
            limit: Duration::from_secs(4),
            http_timeout: Duration::from_secs(30),
            tls: None,
            trusted_network: false,
            certificate_end: None,
            compare_every: Duration::from_secs(10),
            quota_bytes,
            default_quota_bytes: Some(quota_bytes),
            redis_memory_bytes: 128 << 20,
            faults: false,
        }
    }
}

impl Settings {
    /// Checks whether a server can use these settings, for example whether its ports are free.
    ///
    /// # Errors
    /// See [`ServeError`].
    pub fn check(&self) -> Result<(), ServeError> {
        let addresses = self.redis.iter().chain(&self.http);
        addresses
            .map(|address| bind(address, self))
            .collect::<Result<Vec<_>, _>>()
            .map(drop)
    }

    const fn guard(&self) -> Guard {
        match (&self.tls, self.trusted_network) {
            (Some(_), _) => Guard::Encryption,
            (None, true) => Guard::TrustedNetwork,
            (None, false) => Guard::None,
        }
    }

    /// Sets [`Settings::quota_bytes`], so that it wins over the defaults of other members even if it equals this node's.
    pub const fn set_quota(&mut self, bytes: u64) {
        self.quota_bytes = bytes;
        self.default_quota_bytes = None;
    }

    /// Lowers the default quota, so that this many nodes on one machine take at most three quarters of its memory.
    pub fn share_machine(&mut self, nodes: usize) {
        if let Quota::Default(_) = self.quota() {
            self.quota_bytes = default_quota::default_quota_bytes(nodes as u64);
            self.default_quota_bytes = Some(self.quota_bytes);
        }
    }

    fn quota(&self) -> Quota {
        if self.default_quota_bytes == Some(self.quota_bytes) {
            Quota::Default(self.quota_bytes)
        } else {
            Quota::Set(self.quota_bytes)
        }
    }

    /// Returns the password that clients must send, if they need one.
    fn needed_password(&self) -> Option<&[u8]> {
        let password = self.password.as_deref().map(str::as_bytes);
        password.filter(|password| !password.is_empty())
    }
}

/// An error that prevented a server from starting.
#[derive(Debug, Error)]
#[non_exhaustive]
pub enum ServeError {
    /// The address cannot be used.
    #[error("cannot listen on {address}: {}", crate::error::listen_problem(.error))]
    Listen {
        address: String,
        /// The error from the operating system.
        error: io::Error,
    },
    /// A certificate or its private key cannot be used.
    #[error("cannot use {}: {problem}", .path.display())]
    Certificate { path: PathBuf, problem: String },
    /// The system could not create a thread.
    #[error("cannot start the server's threads: {0}")]
    Threads(io::Error),
    /// Other machines could reach the node without a password.
    #[error("{address} can be reached from other machines: set a password, or listen on 127.0.0.1")]
    NeedsPassword {
        /// The address that other machines can reach.
        address: SocketAddr,
    },
    /// Other machines could reach a port that is not encrypted.
    #[error(
        "{address} can be reached from other machines, and is not encrypted: set `Settings::tls`. Or, if you trust all \
         who can reach that port or read its traffic, set `Settings::trusted_network`"
    )]
    NeedsEncryption {
        /// The address that other machines can reach.
        address: SocketAddr,
    },
}

/// A running server. It stops when it is dropped.
#[derive(Debug)]
pub struct Server {
    redis: Option<SocketAddr>,
    http: Option<SocketAddr>,
    runtime: Option<Runtime>,
    stops: watch::Sender<bool>,
    shutdown_began: Arc<OnceLock<Instant>>,
}

impl Server {
    /// Starts a server for the store of a node. `feed` must be the one that created this store.
    ///
    /// The number of clients is limited by the number of files that the process may have open at this time.
    ///
    /// # Errors
    /// See [`ServeError`].
    pub fn start(node: Node<KeyValue>, feed: Arc<Feed>, mut settings: Settings) -> Result<Self, ServeError> {
        let runtime = runtime(2)?;
        let redis = listen(settings.redis.as_deref(), &settings, &runtime)?;
        let http = listen(settings.http.as_deref(), &settings, &runtime)?;
        let addresses = (address(redis.as_ref()), address(http.as_ref()));
        let own = addresses.0.map(|address| (node.id(), address.to_string()));
        settings.redis_addresses.extend(own);
        node.members().set_own_quota(settings.quota());
        runtime.spawn(quota_log::run(
            node.clone(),
            feed.gauges.clone(),
            settings.quota(),
        ));
        let shutdown_began = node.shutdown_began();
        let requests = Requests::new(node, settings.limit, feed.gauges.clone());
        let settings = Arc::new(settings);
        runtime.spawn(requests.clone().maintain(settings.clone()));
        let (clients, stops) = (Arc::new(Clients::new()), requests.stops().clone());
        if let Some(listener) = redis {
            runtime.spawn(redis::serve(
                listener,
                clients.clone(),
                requests.clone(),
                settings.clone(),
            ));
        }
        if let Some(listener) = http {
            runtime.spawn(http::serve(listener, clients, requests, feed, settings));
        }
        Ok(Self {
            redis: addresses.0,
            http: addresses.1,
            runtime: Some(runtime),
            stops,
            shutdown_began,
        })
    }

    pub(crate) fn monitor<M: StateMachine>(node: Node<M>, settings: Settings) -> Result<Self, ServeError> {
        // The caller may be async code, where only a `Server` can drop a runtime.
        let mut server = Self {
            redis: None,
            http: None,
            runtime: None,
            stops: watch::Sender::new(false),
            shutdown_began: node.shutdown_began(),
        };
        let runtime = server.runtime.insert(runtime(1)?);
        if let Some(listener) = listen(settings.http.as_deref(), &settings, runtime)? {
            server.http = address(Some(&listener));
            runtime.spawn(http::monitor::serve(listener, node, Arc::new(settings)));
        }
        Ok(server)
    }

    /// Returns the address for Redis clients, if the server accepts any.
    #[must_use]
    pub const fn redis(&self) -> Option<SocketAddr> {
        self.redis
    }

    /// Returns the address for HTTP clients, if the server accepts any.
    #[must_use]
    pub const fn http(&self) -> Option<SocketAddr> {
        self.http
    }

    /// Stops the server after [`Node::shut_down`]. Unlike dropping it, this lets clients get the node's last answers, so
    /// that they repeat no write that has run. Blocks until each pipeline is answered, and at most until 25 seconds
    /// after the call of [`Node::shut_down`].
    pub fn shut_down(self) {
        let started = *self.shutdown_began.get_or_init(Instant::now);
        self.stops.send_replace(true);
        std::thread::sleep(LAST_RESPONSES_WAIT);
        let closes_within = |limit| {
            while !self.stops.is_closed() && started.elapsed() < limit {
                std::thread::sleep(Duration::from_millis(1));
            }
            self.stops.is_closed()
        };
        if closes_within(SLOW_SHUTDOWN) {
            return;
        }
        let seconds = SHUTDOWN_TIMEOUT.as_secs();
        log::info!("waits for the pipelines of Redis clients to end, for up to {seconds} s");
        if !closes_within(SHUTDOWN_TIMEOUT) {
            log::warn!(
                "cuts the pipelines that have not ended: their clients may repeat writes that have run"
            );
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

fn runtime(threads: usize) -> Result<Runtime, ServeError> {
    let mut builder = Builder::new_multi_thread();
    let builder = builder.worker_threads(threads).thread_name("clients");
    builder.enable_all().build().map_err(ServeError::Threads)
}

fn bind(address: &str, settings: &Settings) -> Result<std::net::TcpListener, ServeError> {
    let failed = |error| ServeError::Listen {
        address: without_password(address),
        error,
    };
    let port = Port::resolve(address).map_err(failed)?;
    if let (Some(address), None) = (port.beyond_loopback(), settings.needed_password()) {
        return Err(ServeError::NeedsPassword { address });
    }
    let checked = port.check(settings.guard());
    let addresses = checked.map_err(|address| ServeError::NeedsEncryption { address })?;
    let listener = std::net::TcpListener::bind(&addresses[..]).map_err(failed)?;
    // The default backlog of 128 is short for a thousand clients that connect at once.
    let _ = socket2::SockRef::from(&listener).listen(1_024);
    listener.set_nonblocking(true).map_err(failed)?;
    Ok(listener)
}

fn address(listener: Option<&TcpListener>) -> Option<SocketAddr> {
    listener?.local_addr().ok()
}

fn listen(
    address: Option<&str>,
    settings: &Settings,
    runtime: &Runtime,
) -> Result<Option<TcpListener>, ServeError> {
    let _context = runtime.enter();
    let listen = |address| TcpListener::from_std(bind(address, settings)?).map_err(ServeError::Threads);
    address.map(listen).transpose()
}

/// Closes a connection after its last answer. Reads and discards what the client still sends, because the
/// client could otherwise lose that answer.
async fn close(mut stream: impl AsyncRead + AsyncWrite + Unpin) -> io::Result<()> {
    stream.shutdown().await?;
    let mut sink = tokio::io::sink();
    let discard = tokio::io::copy(&mut stream, &mut sink);
    let _ = tokio::time::timeout(DISCARD_TIMEOUT, discard).await;
    Ok(())
}

/// Compares passwords in constant time, so that the duration reveals nothing about them.
fn same_password(given: &[u8], expected: &[u8]) -> bool {
    let different = given
        .iter()
        .zip(expected)
        .fold(0, |different, (a, b)| different | (a ^ b));
    given.len() == expected.len() && different == 0
}
