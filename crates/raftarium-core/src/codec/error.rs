//! Decoding errors.

use crate::ConfigurationError;
use alloc::string::{String, ToString};
use core::error::Error;
use core::fmt;

/// The reason why bytes cannot be decoded.
///
/// Drop a message that cannot be decoded, as if the network had lost it. On disk, a crash may have cut off
/// the last record; if any other record cannot be decoded, the disk has lost data.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum DecodeError {
    /// The bytes are damaged or cut off, or encode a value of another type.
    Damaged {
        /// The length of the given data, in bytes.
        bytes: usize,
        /// The field that cannot be decoded, and the reason.
        detail: String,
    },
    /// The bytes use a feature of a later version of this crate.
    NeedsVersion {
        /// The format version that is needed to decode the bytes.
        needed: u32,
        /// The format version that this crate supports: [`VERSION`](super::VERSION).
        known: u32,
    },
    /// A required field is missing, or has a kind that this version does not know.
    Missing {
        /// The name of the field in `proto/raft.proto`.
        part: &'static str,
    },
    /// A snapshot contains an invalid configuration.
    Configuration(ConfigurationError),
    /// The commands of the entries exceed 4 GiB in total.
    TooLong,
}

impl DecodeError {
    pub(super) fn damaged(bytes: &[u8], error: &prost::DecodeError) -> Self {
        let text = error.to_string();
        let detail = text.strip_prefix("failed to decode Protobuf message: ");
        Self::Damaged {
            bytes: bytes.len(),
            detail: detail.unwrap_or(&text).into(),
        }
    }
}

impl fmt::Display for DecodeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Damaged { bytes, detail } => {
                write!(
                    f,
                    "cannot decode {bytes} bytes, which are damaged or cut off: {detail}"
                )
            }
            Self::NeedsVersion { needed, known } => write!(
                f,
                "cannot decode data that needs version {needed} of the format: this program knows version {known}, \
                 so update it"
            ),
            Self::Missing { part } => write!(
                f,
                "cannot decode data without a valid {part}: it is damaged, or was encoded by another program"
            ),
            Self::Configuration(error) => {
                write!(f, "cannot decode a snapshot with invalid members: {error}")
            }
            Self::TooLong => f.write_str("cannot decode entries with more than 4 GiB of commands together"),
        }
    }
}

impl Error for DecodeError {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        match self {
            Self::Configuration(error) => Some(error),
            Self::Damaged { .. } | Self::NeedsVersion { .. } | Self::Missing { .. } | Self::TooLong => None,
        }
    }
}

impl From<ConfigurationError> for DecodeError {
    fn from(error: ConfigurationError) -> Self {
        Self::Configuration(error)
    }
}
