//! Binary encoding of messages, writes, snapshots and entries, for the network and the disk.
//! Requires the feature `codec`.
//!
//! ```
//! use raftarium_core::{ClusterId, Envelope, Message, NodeId, Term};
//!
//! let envelope = Envelope {
//!     from: NodeId(1),
//!     to: NodeId(2),
//!     cluster: ClusterId(7),
//!     term: Term(3),
//!     message: Message::TimeoutNow,
//! };
//! let bytes = envelope.encode();
//! assert_eq!(Envelope::decode(&bytes)?, envelope);
//!
//! let error = Envelope::decode(&bytes[..3]).unwrap_err();
//! assert_eq!(
//!     error.to_string(),
//!     "cannot decode 3 bytes, which are damaged or cut off: Envelope.to: invalid varint",
//! );
//! # Ok::<(), raftarium_core::codec::DecodeError>(())
//! ```
//!
//! The format is Protocol Buffers. The file `proto/raft.proto` in this crate describes it, so programs in
//! other languages can read it as well.
//!
//! # Responsibilities of the host
//!
//! - **A length prefix**: the encoding does not mark its own end. Check the length of a message from the
//!   network against a limit before you allocate memory for it. Decoding can need up to sixteen times the
//!   length of the message in memory.
//! - **A checksum** on disk: after a crash, a record can have its full length but wrong contents. TCP has its
//!   own checksums.
//! - **The data of a snapshot**: save it together with [`Snapshot`], and send it together with
//!   [`Message::InstallSnapshot`](crate::Message::InstallSnapshot).
//!
//! # Versions
//!
//! This version can decode the output of all earlier versions. Earlier versions can decode the output of this
//! one, unless it uses a feature that they do not know; then [`DecodeError::NeedsVersion`] contains the
//! version that they need. So update all nodes before you use a new feature.

mod entries;
mod error;
mod message;
mod replay;
mod wire;
mod write;

pub use error::DecodeError;

use crate::{Entries, Envelope, Snapshot, Write};
use alloc::vec::Vec;
use prost::Message;

/// The format version that this crate supports. See [`DecodeError::NeedsVersion`].
pub const VERSION: u32 = 1;

fn read<M: Message + Default>(bytes: &[u8], needs_version: fn(&M) -> u32) -> Result<M, DecodeError> {
    let message = M::decode(bytes).map_err(|error| DecodeError::damaged(bytes, &error))?;
    match needs_version(&message) {
        0..=VERSION => Ok(message),
        needed => Err(DecodeError::NeedsVersion {
            needed,
            known: VERSION,
        }),
    }
}

macro_rules! encoded {
    ($($type:ident, $message:ty, $new:expr, $needs_version:expr, $finish:expr;)*) => { $(
        /// Requires the feature `codec`.
        impl $type {
            /// Encodes this value. [`codec`](crate::codec) describes the format.
            #[must_use]
            pub fn encode(&self) -> Vec<u8> {
                <$message>::encode_to_vec(&$new(self))
            }

            /// Appends the encoded bytes to `buffer`.
            pub fn encode_to(&self, buffer: &mut Vec<u8>) {
                let message: $message = $new(self);
                buffer.reserve(message.encoded_len());
                message.encode_raw(buffer);
            }

            /// Returns the length of the encoded value in bytes, without encoding it.
            #[must_use]
            pub fn encoded_len(&self) -> usize {
                <$message>::encoded_len(&$new(self))
            }

            /// Decodes the output of [`encode`](Self::encode), also from other versions.
            ///
            /// # Errors
            /// The bytes are damaged, or need a later version.
            pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
                $finish(read::<$message>(bytes, $needs_version)?)
            }
        }
    )* };
}

encoded! {
    Envelope, wire::Envelope, wire::Envelope::from, |envelope| envelope.needs_version, Self::try_from;
    Write, wire::Write, wire::Write::from, |write| write.needs_version, Self::try_from;
    Snapshot, wire::Snapshot, wire::Snapshot::from, |snapshot| snapshot.needs_version, Self::try_from;
    Entries, entries::Entries, entries::Entries::new, entries::Entries::needs_version, entries::Entries::finish;
}
