//! Notices whether a TLS record is still arriving.
//!
//! TLS hands over only whole records, and a library may end each one between two commands. Without this, a long pipeline on
//! a slow link would seem to pause there.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::task::{Context, Poll, ready};
use tokio::io::{AsyncRead, ReadBuf};

/// A record's header ends with the length of its body, in two bytes.
const HEADER_BYTES: u8 = 5;

/// Whether only a part of a record has been read. Clones share it.
#[derive(Clone, Default)]
pub(crate) struct PartialRecord(Arc<AtomicBool>);

impl PartialRecord {
    pub(super) fn is_set(&self) -> bool {
        self.0.load(Relaxed)
    }

    pub(crate) fn set(&self, is_partial: bool) {
        self.0.store(is_partial, Relaxed);
    }
}

/// Reads the encrypted bytes of a connection, from its start.
pub(super) struct Records<R> {
    reader: R,
    partial: PartialRecord,
    /// The bytes of a header that have been read, and the last two of them.
    header_bytes: u8,
    length: [u8; 2],
    body_bytes_left: usize,
}

impl<R> Records<R> {
    pub(super) const fn new(reader: R, partial: PartialRecord) -> Self {
        Self {
            reader,
            partial,
            header_bytes: 0,
            length: [0; 2],
            body_bytes_left: 0,
        }
    }

    fn follow(&mut self, mut bytes: &[u8]) {
        loop {
            let skipped = self.body_bytes_left.min(bytes.len());
            self.body_bytes_left -= skipped;
            let Some((byte, rest)) = bytes[skipped..].split_first() else {
                break;
            };
            bytes = rest;
            self.length = [self.length[1], *byte];
            self.header_bytes = (self.header_bytes + 1) % HEADER_BYTES;
            if self.header_bytes == 0 {
                self.body_bytes_left = u16::from_be_bytes(self.length).into();
            }
        }
        self.partial
            .set(self.header_bytes > 0 || self.body_bytes_left > 0);
    }
}

impl<R: AsyncRead + Unpin> AsyncRead for Records<R> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        out: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let earlier = out.filled().len();
        ready!(Pin::new(&mut self.reader).poll_read(context, out))?;
        self.follow(&out.filled()[earlier..]);
        Poll::Ready(Ok(()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server::pipeline::now_or_never;
    use tokio::io::AsyncReadExt;

    #[test]
    fn record_is_partial_unless_a_read_ends_with_it() {
        sweep::for_seeds(200, |rng| {
            let mut bytes = Vec::new();
            let mut ends = Vec::new();
            for _ in 0..6 {
                let length = rng.u16(..600) >> rng.u8(..10);
                bytes.extend([23, 3, 3].into_iter().chain(length.to_be_bytes()));
                bytes.extend((0..length).map(|_| rng.u8(..)));
                ends.push(bytes.len());
            }
            let partial = PartialRecord::default();
            let mut records = Records::new(&bytes[..], partial.clone());
            let mut position = 0;
            while position < bytes.len() {
                let mut buffer = vec![0; 1 << rng.u8(..8)];
                position += now_or_never(records.read(&mut buffer)).unwrap().unwrap();
                assert_eq!(partial.is_set(), !ends.contains(&position));
            }
        });
    }
}
