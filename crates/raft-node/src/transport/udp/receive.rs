//! Receives datagrams. Only nodes that were accepted over TCP have a session for them.

use crate::transport::Inbox;
use crate::transport::tcp::{Stream, check_member};
use crate::transport::udp::datagram::{Opener, Secret, SessionId, session_of};
use raft::{Envelope, NodeId};
use std::collections::HashMap;
use std::io;
use std::net::UdpSocket;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

/// The time between two reports of a receiver. Each contains the number of datagrams that have arrived.
pub(super) const REPORT_INTERVAL: Duration = Duration::from_millis(200);

/// The sessions of the nodes that may send datagrams.
#[derive(Default)]
pub(in crate::transport) struct Sessions(Mutex<HashMap<SessionId, (NodeId, Opener)>>);

impl Sessions {
    fn open(&self) -> MutexGuard<'_, HashMap<SessionId, (NodeId, Opener)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Opens a session for the node at the other end of a connection. The session lasts as long as the
    /// connection.
    pub(in crate::transport) fn serve(
        &self,
        stream: &mut dyn Stream,
        from: NodeId,
        inbox: &Inbox,
    ) -> io::Result<()> {
        let mut secret = [0; Secret::LENGTH];
        stream.read_exact(&mut secret)?;
        let secret = Secret::from_bytes(secret);
        self.open().insert(secret.session, (from, Opener::new(&secret)));
        let ended = loop {
            thread::sleep(REPORT_INTERVAL);
            let count = self
                .open()
                .get(&secret.session)
                .map_or(0, |(_, opener)| opener.count);
            if let Err(error) = check_member(from, inbox)
                .and_then(|()| stream.write_all(&count.to_le_bytes()))
                .and_then(|()| stream.flush())
            {
                break error;
            }
        };
        self.open().remove(&secret.session);
        Err(ended)
    }

    fn message(&self, datagram: &mut [u8]) -> Option<Envelope> {
        let session = session_of(datagram)?;
        let mut sessions = self.open();
        let (from, opener) = sessions.get_mut(&session)?;
        let envelope = Envelope::decode(opener.open(datagram)?).ok()?;
        (envelope.from == *from).then_some(envelope)
    }

    /// Passes the messages that arrive to `inbox`, until `stopped` is set.
    pub(super) fn receive(&self, socket: &UdpSocket, inbox: &Inbox, stopped: &AtomicBool) {
        let mut buffer = vec![0; 1 << 16];
        while !stopped.load(Ordering::SeqCst) {
            // All errors can be ignored. A timeout lets the loop check `stopped`. Other errors mean that an
            // earlier datagram was sent to a node that is not running.
            let Ok((length, _)) = socket.recv_from(&mut buffer) else {
                continue;
            };
            if let Some(envelope) = self.message(&mut buffer[..length]) {
                inbox.message(envelope);
            }
        }
    }
}
