//! UDP route to another node: opens a session over TCP, and checks whether datagrams arrive.

use crate::transport::Inbox;
use crate::transport::tcp::{Connect, Purpose, call};
use crate::transport::udp::datagram::{Sealer, Secret};
use crate::transport::udp::receive::REPORT_INTERVAL;
use crate::transport::udp::socket::Socket;
use raft::NodeId;
use std::io::{self, Read, Write};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

/// The pause before the next attempt to open a session. Meanwhile, messages travel by TCP.
const RETRY_DELAY: Duration = Duration::from_secs(1);

/// A session ends if no message is sent during this many reports in a row.
const UNUSED_REPORTS_MAX: u32 = 10;

struct Session {
    sealer: Sealer,
    to: SocketAddr,
    /// False until datagrams arrive, and while a firewall blocks them.
    is_usable: bool,
}

pub(super) struct Route {
    session: Mutex<Option<Session>>,
    /// Set whenever a message is sent to the node. If no messages are sent, for example because the node was
    /// removed, the session ends.
    is_needed: AtomicBool,
}

impl Route {
    pub(super) const fn new() -> Self {
        Self {
            session: Mutex::new(None),
            is_needed: AtomicBool::new(true),
        }
    }

    fn session(&self) -> MutexGuard<'_, Option<Session>> {
        self.session.lock().unwrap_or_else(PoisonError::into_inner)
    }

    #[cfg(test)]
    pub(super) fn is_usable(&self) -> bool {
        self.session().as_ref().is_some_and(|session| session.is_usable)
    }

    /// Sends a datagram. Returns false if this is not possible at the moment. The message must then be sent
    /// by TCP.
    pub(super) fn send(&self, socket: &Socket, content: &[u8]) -> bool {
        self.is_needed.store(true, Ordering::Relaxed);
        match &mut *self.session() {
            Some(session) if session.is_usable => {
                socket.send_to(&session.sealer.seal(content), session.to).is_ok()
            }
            _ => false,
        }
    }

    pub(super) fn run(
        &self,
        to: NodeId,
        socket: &Socket,
        connect: &dyn Connect,
        inbox: &Inbox,
        stopped: &AtomicBool,
    ) {
        while !stopped.load(Ordering::SeqCst) {
            if self.is_needed.load(Ordering::Relaxed) {
                if let Err(error) = self.run_session(to, socket, connect, inbox, stopped) {
                    log::debug!("no datagrams to node {to}: {error}");
                }
                *self.session() = None;
            }
            thread::sleep(RETRY_DELAY);
        }
    }

    fn run_session(
        &self,
        to: NodeId,
        socket: &Socket,
        connect: &dyn Connect,
        inbox: &Inbox,
        stopped: &AtomicBool,
    ) -> io::Result<()> {
        let mut stream = call(connect, to, Purpose::Datagrams, inbox)?;
        stream
            .socket()
            .set_read_timeout(Some(REPORT_INTERVAL.saturating_mul(4)))?;
        let secret = Secret::random()?;
        stream.write_all(&secret.to_bytes())?;
        stream.flush()?;
        *self.session() = Some(Session {
            sealer: Sealer::new(&secret),
            to: stream.socket().peer_addr()?,
            is_usable: false,
        });
        let (mut arrived, mut unused) = (0, 0);
        while !stopped.load(Ordering::SeqCst) && unused < UNUSED_REPORTS_MAX {
            unused = if self.is_needed.swap(false, Ordering::Relaxed) {
                0
            } else {
                unused + 1
            };
            // Without this empty datagram, an idle session would look like one that loses all datagrams.
            if let Some(session) = &mut *self.session() {
                socket.send_to(&session.sealer.seal(&[]), session.to)?;
            }
            let mut report = [0; 8];
            stream.read_exact(&mut report)?;
            let report = u64::from_le_bytes(report);
            if let Some(session) = &mut *self.session() {
                session.is_usable = report > arrived;
            }
            arrived = report;
        }
        Ok(())
    }
}
