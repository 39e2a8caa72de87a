//! Finds out whether a client has closed its connection. The end of a stream comes after all unread commands, so these
//! are read ahead and kept for the connection.

use crate::mutex::lock;
use crate::server::pipeline::now_or_never;
use crate::server::presence::Input;
use crate::server::redis::Buffer;
use crate::server::redis::boundary::PACKET_BYTES_MIN;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt, ReadBuf};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::coop::unconstrained;
use tokio::time::Instant;

/// For all clients together. Linux holds up to 10 MiB of a connection that its client has closed.
pub(super) const SHARED_BYTES_MAX: usize = 16 << 20;
/// A client can always have one read of this size, however much the others have.
const READ_BYTES: u16 = 16 << 10;
/// How long a sender that fills its packets may take for the next one, once this node has made room.
const NEXT_PACKET_WAIT: Duration = Duration::from_millis(50);

/// The reading half of a client's stream.
pub(super) struct ReadAhead(Arc<Mutex<State>>);

struct State {
    reader: Box<dyn AsyncRead + Send + Unpin>,
    ahead: Buffer,
    is_closed: bool,
    last_full_packet: Option<Instant>,
    shared_bytes: Arc<Semaphore>,
    /// The part of `shared_bytes` that `ahead` takes.
    permits: Vec<OwnedSemaphorePermit>,
}

impl ReadAhead {
    /// `shared_bytes` has a permit for each byte that all clients may read ahead.
    pub(super) fn new(reader: impl AsyncRead + Send + Unpin + 'static, shared_bytes: Arc<Semaphore>) -> Self {
        Self(Arc::new(Mutex::new(State {
            reader: Box::new(reader),
            ahead: Buffer::default(),
            is_closed: false,
            last_full_packet: None,
            shared_bytes,
            permits: Vec::new(),
        })))
    }

    /// Returns a function that looks at the connection. It replaces the stream's waker, so
    /// call it only while the connection does not wait for input.
    pub(super) fn watcher(&self) -> impl Fn() -> Input + Send + Sync + use<> {
        let state = Arc::downgrade(&self.0);
        move || (state.upgrade()).map_or(Input::Closed, |state| lock(&state).fill())
    }

    pub(super) fn is_drained(&self) -> bool {
        let mut state = lock(&self.0);
        state.fill();
        state.ahead.is_empty()
    }
}

impl State {
    /// Reads what has arrived, without waiting.
    fn fill(&mut self) -> Input {
        let mut bytes = vec![0; READ_BYTES.into()];
        while !self.is_closed && self.reserve() {
            // Tokio would otherwise interrupt a busy task, which looks as if nothing had arrived.
            match now_or_never(unconstrained(self.reader.read(&mut bytes))) {
                Some(Ok(0) | Err(_)) => self.is_closed = true,
                Some(Ok(count)) => {
                    self.note_read(count);
                    self.ahead.push(&bytes[..count]);
                }
                None if self
                    .last_full_packet
                    .is_some_and(|at| at.elapsed() < NEXT_PACKET_WAIT) =>
                {
                    return Input::Arriving;
                }
                None => break,
            }
        }
        if self.is_closed {
            Input::Closed
        } else {
            Input::Open
        }
    }

    fn note_read(&mut self, count: usize) {
        if count >= PACKET_BYTES_MIN {
            self.last_full_packet = Some(Instant::now());
        }
    }

    fn permits_needed(&self) -> usize {
        self.ahead.len() / usize::from(READ_BYTES)
    }

    /// Returns whether there is room for another read.
    fn reserve(&mut self) -> bool {
        if self.permits.len() < self.permits_needed() {
            let permit = self
                .shared_bytes
                .clone()
                .try_acquire_many_owned(READ_BYTES.into());
            self.permits.extend(permit);
        }
        self.permits.len() >= self.permits_needed()
    }

    fn release(&mut self) {
        self.permits.truncate(self.permits_needed());
    }
}

impl AsyncRead for ReadAhead {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        out: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let mut state = lock(&self.0);
        if state.ahead.is_empty() && !state.is_closed {
            let room = out.remaining();
            let read = Pin::new(&mut state.reader).poll_read(context, out);
            state.note_read(room - out.remaining());
            return read;
        }
        let count = state.ahead.front().len().min(out.remaining());
        out.put_slice(&state.ahead.front()[..count]);
        state.ahead.consume(count);
        state.release();
        Poll::Ready(Ok(()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::AsyncWriteExt;

    #[tokio::test]
    async fn clients_share_one_limit_and_get_their_bytes_in_order() {
        let shared_bytes = Arc::new(Semaphore::new(100 << 10));
        let sent: Vec<u8> = (0..=250).cycle().take(90 << 10).collect();
        let closed_after = async |bytes: &[u8]| {
            let (mut client, server) = tokio::io::duplex(1 << 20);
            client.write_all(bytes).await.unwrap();
            ReadAhead::new(server, shared_bytes.clone())
        };
        let mut large = [closed_after(&sent).await, closed_after(&sent).await];
        assert_eq!(large[0].watcher()(), Input::Closed);
        assert_eq!(large[1].watcher()(), Input::Open);
        assert_eq!(closed_after(b"SET x 1\r\n").await.watcher()(), Input::Closed);
        for reader in &mut large {
            assert_eq!(reader.watcher()(), Input::Closed);
            let mut received = Vec::new();
            reader.read_to_end(&mut received).await.unwrap();
            assert_eq!(received, sent);
        }
        assert_eq!(shared_bytes.available_permits(), 100 << 10);
    }
}
