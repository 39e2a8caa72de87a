//! A ZeroMQ connection to another node.

use crate::transport::rpc::{Chunks, Client, Identity, Queue, invalid};
use crate::transport::zeromq::{IDENTIFY, OK, SEND, SEND_SNAPSHOT, endpoint, io_error, options};
use bytes::Bytes;
use omq_tokio::{Message, MonitorEvent, MonitorStream, ReconnectPolicy, Socket, SocketType};
use prost::Message as _;
use raft::NodeId;
use std::io::{self, ErrorKind};
use std::sync::Arc;
use std::time::Duration;

/// A DEALER socket for one connection. If ZeroMQ reconnected by itself, the node would not learn of lost messages,
/// and would not notice another node at the same address.
pub(super) struct Dealer {
    socket: Socket,
    events: MonitorStream,
}

impl Dealer {
    async fn call(&mut self, name: &'static [u8], request: Vec<u8>) -> io::Result<Bytes> {
        let exchange = async {
            self.socket.send(frames(name, request)).await?;
            self.socket.recv().await
        };
        let reply = tokio::select! {
            reply = exchange => reply.map_err(io_error)?,
            error = closed(&mut self.events) => return Err(error),
        };
        let [outcome, body] = reply.try_as_parts().map_err(invalid)?;
        if outcome == OK {
            return Ok(body);
        }
        let text: String = String::from_utf8_lossy(&body).chars().take(500).collect();
        Err(io::Error::other(text.replace(char::is_control, " ")))
    }
}

fn frames(name: &'static [u8], request: Vec<u8>) -> Message {
    Message::multipart([Bytes::from_static(name), request.into()])
}

/// Waits until the connection has failed, and returns the reason.
async fn closed(events: &mut MonitorStream) -> io::Error {
    loop {
        return match events.recv().await {
            Ok(MonitorEvent::HandshakeFailed { reason, .. }) => io::Error::other(reason),
            Ok(MonitorEvent::ConnectDelayed { .. } | MonitorEvent::ConnectStopped { .. }) => {
                ErrorKind::ConnectionRefused.into()
            }
            Ok(MonitorEvent::Disconnected { .. }) | Err(_) => ErrorKind::ConnectionReset.into(),
            Ok(_) => continue,
        };
    }
}

impl Client for Dealer {
    type Settings = ();
    const PROTOCOL: &str = "ZeroMQ";

    async fn connect(
        (): &(),
        _: NodeId,
        address: &str,
        unacknowledged_max: Option<Duration>,
    ) -> io::Result<Self> {
        // The socket is dropped long before this delay ends, but only a delayed attempt is reported.
        let mut options = options().reconnect(ReconnectPolicy::Fixed(Duration::from_secs(60)));
        options.tcp_user_timeout = unacknowledged_max;
        let address = tokio::net::lookup_host(address).await?.next();
        let address = address.ok_or(ErrorKind::AddrNotAvailable)?;
        let socket = Socket::try_new(SocketType::Dealer, options).map_err(io_error)?;
        let events = socket.monitor();
        socket.connect(endpoint(address)).await.map_err(io_error)?;
        Ok(Self { socket, events })
    }

    async fn identify(&mut self) -> io::Result<Identity> {
        Identity::decode(self.call(IDENTIFY, Vec::new()).await?).map_err(invalid)
    }

    async fn send(mut self, queue: Arc<Queue>) -> io::Error {
        let sending = async {
            loop {
                if let Err(error) = self.socket.send(frames(SEND, queue.pop().await)).await {
                    return io_error(error);
                }
            }
        };
        tokio::select! {
            biased;
            error = closed(&mut self.events) => error,
            error = sending => error,
        }
    }

    async fn send_snapshot(mut self, mut chunks: Chunks) -> io::Result<()> {
        while let Some(chunk) = chunks.recv().await {
            self.call(SEND_SNAPSHOT, chunk).await?;
        }
        Ok(())
    }
}
