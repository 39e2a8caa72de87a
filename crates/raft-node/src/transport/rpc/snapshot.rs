//! Snapshots in chunks.

use crate::transport::rpc::invalid;
use crate::transport::{Inbox, Incoming};
use prost::Message;
use raft::Envelope;
use std::io::{self, Read, Write};
use std::time::Duration;
use tokio::sync::mpsc::{Receiver, Sender};

const CHUNK_BYTES: u64 = 1 << 20;
/// The time limit for the next chunk.
pub(in crate::transport) const CHUNK_TIMEOUT: Duration = Duration::from_secs(30);

/// Encoded chunks.
pub(in crate::transport) type Chunks = Receiver<Vec<u8>>;

#[derive(Clone, PartialEq, Eq, Message)]
pub(in crate::transport) struct Chunk {
    #[prost(bytes = "vec", tag = "1")]
    envelope: Vec<u8>,
    #[prost(uint64, tag = "2")]
    length: u64,
    #[prost(bytes = "vec", tag = "3")]
    data: Vec<u8>,
}

impl Chunk {
    pub(in crate::transport) fn read(bytes: &[u8]) -> io::Result<Self> {
        Self::decode(bytes).map_err(invalid)
    }

    /// Returns the message of a first chunk.
    pub(in crate::transport) fn envelope(&self) -> io::Result<Envelope> {
        Envelope::decode(&self.envelope).map_err(invalid)
    }
}

/// Reads a snapshot into chunks, until they are all sent or nobody takes them.
pub(super) fn split(
    envelope: &Envelope,
    length: u64,
    data: &mut dyn Read,
    chunks: Sender<Vec<u8>>,
) -> io::Result<()> {
    let (mut left, mut chunk) = (length, Chunk::default());
    (chunk.envelope, chunk.length) = (envelope.encode(), length);
    loop {
        let wanted = left.min(CHUNK_BYTES);
        if (data.take(wanted).read_to_end(&mut chunk.data)? as u64) < wanted {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        left -= wanted;
        if chunks.blocking_send(chunk.encode_to_vec()).is_err() || left == 0 {
            drop(chunks);
            return Ok(());
        }
        chunk.clear();
    }
}

/// A snapshot that is not complete yet.
pub(in crate::transport) struct Download {
    envelope: Envelope,
    incoming: Incoming,
    left: u64,
}

impl Download {
    /// Writes the first chunk. Like [`Download::add`], returns `None` once the snapshot is saved.
    pub(in crate::transport) async fn begin(inbox: Inbox, chunk: Chunk) -> io::Result<Option<Self>> {
        let envelope = chunk.envelope()?;
        let begin = move || {
            let download = Self {
                incoming: inbox.snapshot_of_length(&envelope, chunk.length)?,
                envelope,
                left: chunk.length,
            };
            download.write(&chunk.data)
        };
        tokio::task::spawn_blocking(begin).await?
    }

    pub(in crate::transport) async fn add(self, chunk: Chunk) -> io::Result<Option<Self>> {
        tokio::task::spawn_blocking(move || self.write(&chunk.data)).await?
    }

    fn write(mut self, data: &[u8]) -> io::Result<Option<Self>> {
        self.incoming.write_all(data)?;
        self.left -= data.len() as u64;
        if self.left > 0 {
            return Ok(Some(self));
        }
        self.incoming.finish(self.envelope).map(|()| None)
    }
}
