//! Answers the ZeroMQ requests of other nodes.

use crate::transport::Inbox;
use crate::transport::rpc::{CHUNK_TIMEOUT, Chunk, Download, Identity, deliver, invalid};
use crate::transport::warnings::Warnings;
use crate::transport::zeromq::{ERROR, IDENTIFY, OK, SEND, SEND_SNAPSHOT};
use bytes::Bytes;
use omq_tokio::{Message, MonitorEvent, MonitorRecvError, MonitorStream, Socket};
use prost::Message as _;
use raft::Envelope;
use std::collections::HashMap;
use std::io;
use tokio::sync::mpsc::{Receiver, Sender, channel};
use tokio::time::timeout;

/// The maximum number of snapshots that are received at the same time. One whose sender has died counts until
/// [`CHUNK_TIMEOUT`] has passed, or until a new one needs its place.
const DOWNLOADS_MAX: usize = 8;

pub(super) async fn serve(socket: Socket, inbox: Inbox) {
    tokio::spawn(report_failed_handshakes(socket.monitor()));
    let mut downloads = HashMap::new();
    while let Ok(mut request) = socket.recv().await {
        let Some(id) = request.pop_front() else { continue };
        let caller = || Caller(socket.clone_shared(), id.clone());
        let handled = match request.try_as_parts() {
            Ok([name, body]) if name == SEND => receive(&inbox, &body).await,
            Ok([name, _]) if name == IDENTIFY => {
                caller().reply(Ok(Identity::of(&inbox).encode_to_vec()));
                Ok(())
            }
            Ok([name, body]) if name == SEND_SNAPSHOT => {
                Chunk::read(&body).and_then(|chunk| add_chunk(&mut downloads, caller(), &inbox, chunk))
            }
            _ => Err(invalid(
                "a request has two frames: Identify, Send or SendSnapshot, and a message of transport.proto",
            )),
        };
        if let Err(error) = handled {
            caller().reply(Err(error));
        }
    }
}

async fn receive(inbox: &Inbox, bytes: &[u8]) -> io::Result<()> {
    deliver(inbox, Envelope::decode(bytes).map_err(invalid)?).await;
    Ok(())
}

/// The ROUTER socket, and a caller's id on it.
struct Caller(Socket, Bytes);

impl Caller {
    /// A caller that does not read its replies loses them.
    fn reply(&self, reply: io::Result<Vec<u8>>) {
        let (outcome, body) = match reply {
            Ok(body) => (OK, body),
            Err(error) => (ERROR, error.to_string().into_bytes()),
        };
        let frames = [self.1.clone(), Bytes::from_static(outcome), body.into()];
        let _ = self.0.try_send(Message::multipart(frames));
    }
}

fn add_chunk(
    downloads: &mut HashMap<Bytes, Sender<Chunk>>,
    caller: Caller,
    inbox: &Inbox,
    chunk: Chunk,
) -> io::Result<()> {
    downloads.retain(|_, chunks| !chunks.is_closed());
    if downloads.len() >= DOWNLOADS_MAX && !downloads.contains_key(&caller.1) {
        downloads.clear();
    }
    let chunks = downloads.entry(caller.1.clone()).or_insert_with(|| {
        let (sender, chunks) = channel(1);
        tokio::spawn(download(caller, inbox.clone(), chunks));
        sender
    });
    let sent = chunks.try_send(chunk);
    sent.map_err(|_| invalid("wait for the reply to a chunk before sending the next one"))
}

async fn download(caller: Caller, inbox: Inbox, mut chunks: Receiver<Chunk>) {
    let mut download: Option<Download> = None;
    while let Ok(Some(chunk)) = timeout(CHUNK_TIMEOUT, chunks.recv()).await {
        let written = match download.take() {
            Some(download) => download.add(chunk).await,
            None => Download::begin(inbox.clone(), chunk).await,
        };
        caller.reply(
            written
                .map(|incomplete| download = incomplete)
                .map(|()| Vec::new()),
        );
        if download.is_none() {
            return;
        }
    }
}

async fn report_failed_handshakes(mut events: MonitorStream) {
    let warnings = Warnings::default();
    loop {
        match events.recv().await {
            Ok(MonitorEvent::HandshakeFailed { reason, .. }) => warnings.warn(format!(
                "a connection was refused ({}): all nodes need the same transport, and this one uses ZeroMQ",
                reason.escape_debug()
            )),
            Ok(_) | Err(MonitorRecvError::Lagged(_)) => {}
            Err(_) => return,
        }
    }
}
