//! Limits the number of client connections, so that the node can always open its own files.

use crate::server::close;
use socket2::{SockRef, TcpKeepalive};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::net::TcpStream;
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore};

/// The number of open files that clients leave to the node. It needs them for its data, for refused clients,
/// and for the other nodes: about ten for each.
const RESERVED_FILES: usize = 128;
/// The number of slots that Redis clients leave to HTTP clients. Probes and operators use HTTP, and Kubernetes
/// restarts a node that does not answer its probe.
pub(super) const RESERVED_HTTP_SLOTS: usize = 32;
/// The number of idle HTTP connections, each of which has buffers.
const IDLE_CONNECTIONS_MAX: usize = 2_048;
/// How long a new client waits until an evicted connection has closed.
const EVICTION_TIMEOUT: Duration = Duration::from_secs(5);
/// The number of refused clients whose connections may stay open until they have read the reason.
const REFUSED_CONNECTIONS_MAX: usize = 32;
/// After this time without traffic, TCP checks whether a client still exists.
const KEEPALIVE_TIME: Duration = Duration::from_secs(60);
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(15);

/// The client connections of a server.
pub(super) struct Clients {
    max: usize,
    slots: Arc<Semaphore>,
    idle: Mutex<IdleConnections>,
    refused: Arc<Semaphore>,
    has_warned: AtomicBool,
}

/// The HTTP connections that have no request in progress. They give way to new clients, so that they cannot
/// lock out a probe.
#[derive(Default)]
struct IdleConnections {
    /// The signal that closes each connection, by a ticket that rises. The first has been idle longest.
    connections: BTreeMap<u64, Arc<Notify>>,
    tickets: u64,
}

impl IdleConnections {
    fn evict_oldest(&mut self) {
        if let Some((_, close)) = self.connections.pop_first() {
            close.notify_one();
        }
    }
}

/// A connection slot, released on drop.
pub(super) type Slot = OwnedSemaphorePermit;

impl Clients {
    /// Allows as many clients as this process may have open files, without [`RESERVED_FILES`].
    pub(super) fn new() -> Self {
        let files = open_files_max().unwrap_or(Semaphore::MAX_PERMITS);
        Self::limited(files - RESERVED_FILES.min(files / 2))
    }

    fn limited(max: usize) -> Self {
        let max = max.min(Semaphore::MAX_PERMITS);
        Self {
            max,
            slots: Arc::new(Semaphore::new(max)),
            idle: Mutex::default(),
            refused: Arc::new(Semaphore::new(REFUSED_CONNECTIONS_MAX)),
            has_warned: AtomicBool::new(false),
        }
    }

    fn idle(&self) -> MutexGuard<'_, IdleConnections> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn connected(&self) -> usize {
        self.max - self.slots.available_permits()
    }

    /// Returns the number of slots that are free, or that an idle connection would give up.
    pub(super) fn spare(&self) -> usize {
        self.slots.available_permits() + self.idle().connections.len()
    }

    async fn take_slot(&self) -> Option<Slot> {
        if let Ok(slot) = self.slots.clone().try_acquire_owned() {
            return Some(slot);
        }
        self.idle().evict_oldest();
        let freed = tokio::time::timeout(EVICTION_TIMEOUT, self.slots.clone().acquire_owned());
        freed.await.ok()?.ok()
    }

    /// Returns a new client's connection and its slot. If only `left` slots are spare, sends `refusal` to the
    /// client and closes the connection.
    pub(super) async fn admit(
        &self,
        stream: TcpStream,
        left: usize,
        refusal: &[u8],
    ) -> Option<(TcpStream, Slot)> {
        let socket = SockRef::from(&stream);
        if self.spare() > left
            && let Some(slot) = self.take_slot().await
        {
            // A client that vanishes would otherwise keep its slot for ever.
            let keepalive = TcpKeepalive::new()
                .with_time(KEEPALIVE_TIME)
                .with_interval(KEEPALIVE_INTERVAL)
                .with_retries(4);
            if let Err(error) = socket.set_tcp_keepalive(&keepalive) {
                log::debug!("cannot check whether a client still exists: {error}");
            }
            return Some((stream, slot));
        }
        if !self.has_warned.swap(true, Ordering::Relaxed) {
            log::warn!(
                "{} clients are connected, and this node refuses further ones: close unused connections, or raise the limit of \
                 open files (`ulimit -n`, or `LimitNOFILE` in systemd) and restart the node",
                self.max
            );
        }
        // The buffer of a new connection has room for a sentence.
        let _ = socket.send(refusal);
        if let Ok(refused) = self.refused.clone().try_acquire_owned() {
            tokio::spawn(async move {
                let _ = close(stream).await;
                drop(refused);
            });
        }
        None
    }
}

/// Tracks whether an HTTP connection is idle. It starts idle.
pub(super) struct Activity {
    clients: Arc<Clients>,
    close: Arc<Notify>,
    /// The connection's latest key in [`IdleConnections`].
    ticket: AtomicU64,
}

/// A request in progress. Its connection is idle again when this is dropped.
pub(super) struct BusyGuard(Arc<Activity>);

impl Activity {
    pub(super) fn new(clients: Arc<Clients>) -> Arc<Self> {
        let activity = Self {
            clients,
            close: Arc::default(),
            ticket: AtomicU64::new(0),
        };
        activity.enter_idle();
        Arc::new(activity)
    }

    /// Starts a request. Returns `None` if the connection has been evicted.
    pub(super) fn begin(self: &Arc<Self>) -> Option<BusyGuard> {
        self.leave_idle().then(|| BusyGuard(self.clone()))
    }

    /// Waits until the connection has to close.
    pub(super) async fn evicted(&self) {
        self.close.notified().await;
    }

    fn enter_idle(&self) {
        let mut idle = self.clients.idle();
        if idle.connections.len() >= IDLE_CONNECTIONS_MAX {
            idle.evict_oldest();
        }
        idle.tickets += 1;
        let ticket = idle.tickets;
        self.ticket.store(ticket, Ordering::Relaxed);
        idle.connections.insert(ticket, self.close.clone());
    }

    fn leave_idle(&self) -> bool {
        let ticket = self.ticket.load(Ordering::Relaxed);
        self.clients.idle().connections.remove(&ticket).is_some()
    }
}

impl Drop for Activity {
    fn drop(&mut self) {
        self.leave_idle();
    }
}

impl Drop for BusyGuard {
    fn drop(&mut self) {
        self.0.enter_idle();
    }
}

#[cfg(unix)]
fn open_files_max() -> Option<usize> {
    let limit = rustix::process::getrlimit(rustix::process::Resource::Nofile);
    limit.current.and_then(|files| usize::try_from(files).ok())
}

/// Other systems have no such limit.
#[cfg(not(unix))]
const fn open_files_max() -> Option<usize> {
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::AsyncReadExt;
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn surplus_client_is_refused_until_another_one_leaves() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let clients = Clients::limited(2);
        let connect = async || {
            let client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
            let (accepted, _) = listener.accept().await.unwrap();
            (client, clients.admit(accepted, 1, b"full").await)
        };
        let (_first, admitted) = connect().await;
        let (stream, slot) = admitted.unwrap();
        assert!(SockRef::from(&stream).keepalive().unwrap());
        let (mut second, refused) = connect().await;
        assert!(refused.is_none());
        let mut answer = String::new();
        second.read_to_string(&mut answer).await.unwrap();
        assert_eq!(answer, "full");
        drop(slot);
        assert!(connect().await.1.is_some());
    }

    #[test]
    fn surplus_idle_connection_evicts_the_oldest_idle_one_but_no_busy_one() {
        let clients = Arc::new(Clients::limited(10_000));
        let open = || Activity::new(clients.clone());
        let busy = open();
        let request = busy.begin().unwrap();
        let idle: Vec<_> = (0..=IDLE_CONNECTIONS_MAX).map(|_| open()).collect();
        assert!(idle[0].begin().is_none() && idle[1].begin().is_some());
        drop((idle, request));
        assert!(busy.begin().is_some());
        drop(busy);
        assert_eq!(clients.spare(), 10_000);
    }
}
