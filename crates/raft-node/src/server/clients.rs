//! Limits the number of client connections, so that the node can always open its own files.

use crate::server::close;
use socket2::{SockRef, TcpKeepalive};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::net::TcpStream;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The number of open files that clients leave to the node. It needs them for its data, for refused clients,
/// and for the other nodes: about ten for each.
const RESERVE: usize = 128;
/// The number of places that Redis clients leave to HTTP clients. Probes and operators use HTTP, and Kubernetes
/// restarts a node that does not answer its probe.
pub(super) const FOR_HTTP: usize = 32;
/// The number of refused clients whose connections may stay open until they have read the reason.
const REFUSED_MAX: usize = 32;
/// After this time without traffic, TCP checks whether a client still exists.
const IDLE: Duration = Duration::from_secs(60);
const PROBE_EVERY: Duration = Duration::from_secs(15);

/// The client connections of a server.
pub(super) struct Clients {
    max: usize,
    places: Arc<Semaphore>,
    refused: Arc<Semaphore>,
    has_warned: AtomicBool,
}

/// The place of a client. Drop it when the connection is closed.
pub(super) type Place = OwnedSemaphorePermit;

impl Clients {
    /// Allows as many clients as this process may have open files, without [`RESERVE`].
    pub(super) fn new() -> Self {
        let files = open_files_max().unwrap_or(Semaphore::MAX_PERMITS);
        Self::limited(files - RESERVE.min(files / 2))
    }

    fn limited(max: usize) -> Self {
        let max = max.min(Semaphore::MAX_PERMITS);
        Self {
            max,
            places: Arc::new(Semaphore::new(max)),
            refused: Arc::new(Semaphore::new(REFUSED_MAX)),
            has_warned: AtomicBool::new(false),
        }
    }

    /// Returns a new client's connection and its place. If only `left` places are free, sends `refusal` to the
    /// client and closes the connection.
    pub(super) fn admit(&self, stream: TcpStream, left: usize, refusal: &[u8]) -> Option<(TcpStream, Place)> {
        let socket = SockRef::from(&stream);
        if self.places.available_permits() > left
            && let Ok(place) = self.places.clone().try_acquire_owned()
        {
            // A client that vanishes would otherwise keep its place for ever.
            let keepalive = TcpKeepalive::new()
                .with_time(IDLE)
                .with_interval(PROBE_EVERY)
                .with_retries(4);
            if let Err(error) = socket.set_tcp_keepalive(&keepalive) {
                log::debug!("cannot check whether a client still exists: {error}");
            }
            return Some((stream, place));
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
            (client, clients.admit(accepted, 1, b"full"))
        };
        let (_first, admitted) = connect().await;
        let (stream, place) = admitted.unwrap();
        assert!(SockRef::from(&stream).keepalive().unwrap());
        let (mut second, refused) = connect().await;
        assert!(refused.is_none());
        let mut answer = String::new();
        second.read_to_string(&mut answer).await.unwrap();
        assert_eq!(answer, "full");
        drop(place);
        assert!(connect().await.1.is_some());
    }
}
