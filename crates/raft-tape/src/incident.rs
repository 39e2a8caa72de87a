//! Incidents: the tapes of all nodes of a cluster in one file, without the commands of clients.

use crate::{Chunk, TapeError, named};
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};
use raft::NodeId;
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

/// The first bytes of every incident file.
const MAGIC: &[u8] = b"Raftarium incident\n";
/// The format version of new files. Files with a later one are refused.
const FORMAT_VERSION: u32 = 1;
/// Level of compression, from 0 to 10.
const COMPRESSION_LEVEL: u8 = 6;

/// A node whose tape could not be saved.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Missing {
    /// The id of the node.
    pub node: NodeId,
    /// The reason why its tape is missing, as a text for the user.
    pub why: String,
}

/// The recent history of a cluster: the tapes of its nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Incident {
    /// The version of the core that ran on the nodes: see [`raft::VERSION`].
    pub core: u32,
    /// The time at which the incident was saved, in microseconds since 1970.
    pub saved: u64,
    /// The chunks of all tapes. Those of one node are in order.
    pub pieces: Vec<Chunk>,
    /// The nodes whose tapes could not be saved.
    pub missing: Vec<Missing>,
}

#[derive(Serialize, Deserialize)]
struct IncidentFile {
    core: u32,
    saved: u64,
    pieces: Vec<ByteBuf>,
    #[serde(default)]
    missing: Vec<Missing>,
}

impl Incident {
    /// Maximum uncompressed size for [`Incident::decode`], in bytes, so that a small file from another person
    /// cannot fill the memory.
    pub const BYTES_MAX: usize = 1 << 30;

    /// The uncompressed size of the tapes, in bytes. It is slightly smaller than that of the whole incident.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.pieces.iter().map(Chunk::bytes).sum()
    }

    /// Encodes the incident for a file. Replace the commands of clients first: see
    /// [`Chunk::without_commands`].
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let written = IncidentFile {
            core: self.core,
            saved: self.saved,
            pieces: self.pieces.iter().map(|chunk| chunk.encode().into()).collect(),
            missing: self.missing.clone(),
        };
        let mut bytes = MAGIC.to_vec();
        bytes.extend(FORMAT_VERSION.to_le_bytes());
        bytes.extend(miniz_oxide::deflate::compress_to_vec(
            &named::encode(&written),
            COMPRESSION_LEVEL,
        ));
        bytes
    }

    /// Returns `true` if a file begins like an incident.
    #[must_use]
    pub fn is_incident(bytes: &[u8]) -> bool {
        bytes.starts_with(MAGIC)
    }

    /// Decodes the content of a file.
    ///
    /// # Errors
    /// The file is not an incident file, is damaged, or needs a later version. Or its uncompressed size is
    /// greater than [`Incident::BYTES_MAX`].
    pub fn decode(bytes: &[u8]) -> Result<Self, TapeError> {
        Self::decode_up_to(bytes, Self::BYTES_MAX)
    }

    /// Like [`Incident::decode`], but with another limit for the uncompressed size, in bytes.
    ///
    /// # Errors
    /// The same as those of [`Incident::decode`].
    pub fn decode_up_to(bytes: &[u8], bytes_max: usize) -> Result<Self, TapeError> {
        let rest = bytes.strip_prefix(MAGIC).ok_or(TapeError::OtherFile)?;
        let (format, rest) = rest
            .split_first_chunk()
            .ok_or_else(|| TapeError::unreadable("incident", &"it is cut off"))?;
        let format = u32::from_le_bytes(*format);
        if format > FORMAT_VERSION {
            return Err(TapeError::Later {
                format,
                known: FORMAT_VERSION,
            });
        }
        let bytes = decompress_to_vec_with_limit(rest, bytes_max).map_err(|error| match error.status {
            TINFLStatus::HasMoreOutput => TapeError::TooLarge { bytes_max },
            _ => TapeError::unreadable("incident", &error),
        })?;
        let IncidentFile {
            core,
            saved,
            pieces,
            missing,
        } = named::decode("incident", &bytes)?;
        let pieces = pieces
            .iter()
            .map(|chunk| Chunk::decode(chunk))
            .collect::<Result<_, _>>()?;
        Ok(Self {
            core,
            saved,
            pieces,
            missing,
        })
    }
}
