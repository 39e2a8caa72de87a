//! Moves bytes between a client's stream and its buffers, in both directions at once.

use crate::server::close;
use crate::server::pipeline::now_or_never;
use crate::server::redis::boundary::{Boundary, Overdue};
use crate::server::redis::read_ahead::ReadAhead;
use crate::server::redis::{Buffer, PartialRecord};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, WriteHalf};
use tokio::sync::Semaphore;
use tokio::task::coop::unconstrained;
use tokio::time::{Instant, timeout};

const READ_BYTES: usize = 16 << 10;
/// How long a connection that is being closed, or a stop, waits for a client that makes no progress.
const PROGRESS_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) struct Socket<S> {
    pub(super) reader: ReadAhead,
    writer: WriteHalf<S>,
    received: Vec<u8>,
    pub(super) partial_record: PartialRecord,
    pub(super) boundary: Boundary,
    /// When bytes last moved, in either direction.
    last_progress: Instant,
    pub(super) input: Buffer,
    pub(super) out: Buffer,
    /// While replies are held: how many bytes of `out` come before them.
    sendable_bytes: Option<usize>,
    /// The client will send no more.
    pub(super) is_at_end: bool,
    /// TLS may hold back a part of what was written.
    needs_flush: bool,
}

impl<S: AsyncRead + AsyncWrite + Unpin> Socket<S> {
    pub(super) fn new(stream: S, partial_record: PartialRecord, read_ahead_bytes: Arc<Semaphore>) -> Self
    where
        S: Send + 'static,
    {
        let (reader, writer) = tokio::io::split(stream);
        Self {
            reader: ReadAhead::new(reader, read_ahead_bytes),
            writer,
            received: Vec::with_capacity(READ_BYTES),
            partial_record,
            boundary: Boundary::default(),
            last_progress: Instant::now(),
            input: Buffer::default(),
            out: Buffer::default(),
            sendable_bytes: None,
            is_at_end: false,
            needs_flush: false,
        }
    }

    pub(super) const fn has_unsent(&self) -> bool {
        self.needs_flush || !self.out.is_empty()
    }

    /// Returns when the end of the pipeline, or a held reply, is due.
    pub(super) fn timeout(&self) -> Option<Duration> {
        (self.boundary).timeout(self.sendable_bytes == Some(0), Instant::now())
    }

    /// Returns how long a stop still waits for a client that has perhaps gone, without closing its connection.
    pub(super) fn stall_timeout(&self) -> Duration {
        PROGRESS_TIMEOUT.saturating_sub(self.last_progress.elapsed())
    }

    /// Holds back what follows this position in `out`, unless earlier replies are held.
    pub(super) fn hold_replies_from(&mut self, position: usize) {
        self.sendable_bytes.get_or_insert(position);
    }

    pub(super) const fn release_replies(&mut self) {
        self.sendable_bytes = None;
    }

    pub(super) fn release_overdue_replies(&mut self) {
        // Otherwise the client has yet to take earlier replies.
        if self.sendable_bytes != Some(0) {
            return;
        }
        match self.boundary.take_overdue(Instant::now()) {
            Some(Overdue::All) => self.release_replies(),
            Some(Overdue::One) => {
                let mut lines = self.out.front().split_inclusive(|byte| *byte == b'\n');
                self.sendable_bytes = lines.next().map(<[u8]>::len);
            }
            None => {}
        }
    }

    /// Waits until something is written or, if `reads` is set, read. It is safe to cancel.
    pub(super) async fn transfer(&mut self, reads: bool) -> io::Result<()> {
        let sendable = (self.sendable_bytes.unwrap_or(usize::MAX)).min(self.out.front().len());
        let writes = self.needs_flush || sendable > 0;
        let write = async {
            if sendable == 0 {
                self.writer.flush().await?;
                self.needs_flush = false;
                return Ok(());
            }
            let count = self.writer.write(&self.out.front()[..sendable]).await?;
            self.out.consume(count);
            self.sendable_bytes = self.sendable_bytes.map(|bytes| bytes - count);
            self.last_progress = Instant::now();
            self.boundary.handle_reply(self.last_progress);
            self.needs_flush = true;
            if count == 0 {
                Err(io::ErrorKind::WriteZero.into())
            } else {
                Ok(())
            }
        };
        tokio::select! {
            biased;
            written = write, if writes => written,
            read = self.reader.read_buf(&mut self.received), if reads && !self.is_at_end => {
                self.is_at_end = read? == 0;
                self.take_received();
                Ok(())
            }
            else => std::future::pending().await,
        }
    }

    fn take_received(&mut self) {
        if !self.received.is_empty() {
            self.last_progress = Instant::now();
            self.boundary
                .handle_arrival(self.received.len(), self.last_progress);
        }
        self.input.push(&self.received);
        self.received.clear();
    }

    /// Returns whether the client has sent more, without waiting.
    pub(super) fn has_input(&mut self) -> bool {
        // Tokio would otherwise interrupt a busy task, which looks as if nothing had arrived.
        let read = unconstrained(self.reader.read_buf(&mut self.received));
        if self.input.is_empty() && now_or_never(read).is_some() {
            self.take_received();
        }
        !self.input.is_empty()
    }

    /// Sends the last replies. Discards what the client still sends, because it may not read until it has sent
    /// everything.
    pub(super) async fn send_rest(&mut self) -> io::Result<()> {
        self.release_replies();
        while self.has_unsent() {
            let unsent = self.out.len();
            let send_some = async {
                while self.has_unsent() && self.out.len() == unsent {
                    self.input = Buffer::default();
                    self.transfer(true).await?;
                }
                io::Result::Ok(())
            };
            timeout(PROGRESS_TIMEOUT, send_some).await??;
        }
        Ok(())
    }

    pub(super) async fn close(self) -> io::Result<()> {
        drop((self.input, self.out));
        // Closing TLS writes, so it can wait for a client that does not read.
        timeout(PROGRESS_TIMEOUT, close(tokio::io::join(self.reader, self.writer))).await?
    }
}
