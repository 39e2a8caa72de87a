//! The UDP socket of a node. Other threads may keep a reference to it after it was closed.

use crate::transport::udp::receive::REPORT_INTERVAL;
use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Mutex, PoisonError, RwLock};
use std::thread;
use std::time::Duration;

/// The maximum time that sending a datagram may block. If the system's buffer is still full after this time,
/// the message is sent by TCP.
const SEND_TIMEOUT: Duration = Duration::from_millis(1);
/// Time limit for closing the port when the transport stops.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

pub(super) struct Socket {
    /// `None` once the socket is closed.
    open: RwLock<Option<UdpSocket>>,
    /// The receiving thread drops its end of this channel when it has closed its copy of the socket.
    receiving: Mutex<Option<Receiver<()>>>,
}

impl Socket {
    pub(super) fn bind(address: SocketAddr) -> io::Result<Self> {
        let socket = UdpSocket::bind(address)?;
        socket.set_read_timeout(Some(REPORT_INTERVAL))?;
        socket.set_write_timeout(Some(SEND_TIMEOUT))?;
        Ok(Self {
            open: RwLock::new(Some(socket)),
            receiving: Mutex::default(),
        })
    }

    /// Runs `receive` on a new thread. It must return soon after the transport has stopped.
    pub(super) fn receive_with(&self, receive: impl FnOnce(&UdpSocket) + Send + 'static) -> io::Result<()> {
        let open = self.open.read().unwrap_or_else(PoisonError::into_inner);
        let socket = open.as_ref().ok_or(io::ErrorKind::NotConnected)?.try_clone()?;
        let (closes, closed) = channel();
        let run = move || {
            receive(&socket);
            drop(socket);
            drop(closes);
        };
        thread::Builder::new().name("datagrams".to_owned()).spawn(run)?;
        *self.receiving.lock().unwrap_or_else(PoisonError::into_inner) = Some(closed);
        Ok(())
    }

    pub(super) fn send_to(&self, datagram: &[u8], to: SocketAddr) -> io::Result<usize> {
        let open = self.open.read().unwrap_or_else(PoisonError::into_inner);
        let socket = open.as_ref().ok_or(io::ErrorKind::NotConnected)?;
        socket.send_to(datagram, to)
    }

    /// Closes the socket, and waits until the receiving thread has closed its copy, too. A restarted node needs
    /// the same port.
    pub(super) fn close(&self) {
        let open = self.open.write().unwrap_or_else(PoisonError::into_inner).take();
        if let Some(socket) = open {
            // An empty datagram wakes the receiving thread. Without it, that thread wakes after a timeout.
            let _ = socket.local_addr().and_then(|own| socket.send_to(&[], own));
        }
        let receiving = self
            .receiving
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .take();
        if let Some(closed) = receiving {
            let _ = closed.recv_timeout(CLOSE_TIMEOUT);
        }
    }
}
