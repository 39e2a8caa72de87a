//! Feeds: messages with the latest steps of all nodes, which a program that watches a cluster receives
//! regularly.

use crate::{Chunk, Place, TapeError};
use raft::NodeId;
use serde::{Deserialize, Serialize};

/// For each node of a cluster, the state of the connection to the node, and the new chunks of the node's
/// tape.
///
/// Never change the order of the fields: the encoding contains no field names, only the values in this order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Feed {
    /// The chunks are complete until this time, in microseconds since 1970.
    pub now: u64,
    /// All nodes, in the order of their numbers.
    pub nodes: Vec<WatchedNode>,
}

/// A node that is being watched.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchedNode {
    /// The id of the node.
    pub node: NodeId,
    /// Whether the node answered the last request for its tape.
    pub contact: Contact,
    /// The new chunks of the node's tape, in order. Their [`Life::epoch`](crate::Life::epoch) is converted to
    /// the clock of the program that sends the feed, because the clock of the node's machine may differ.
    pub pieces: Vec<Chunk>,
}

/// Whether a node can be reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Contact {
    /// The node has answered.
    Answers,
    /// The node does not answer: it is paused, cut off, or its machine is down.
    Silent,
    /// The process of the node has ended.
    Ended,
}

/// A request for the steps since the last feed, encoded as JSON.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedRequest {
    /// The place up to which each tape was read: [`Chunk::next`] of its last chunk. For a node that is not in
    /// this list, the feed contains the last minute.
    pub after: Vec<(NodeId, Place)>,
}

impl Feed {
    /// Encodes the feed in the format of the crate `postcard`.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        // Writing to memory cannot fail.
        postcard::to_stdvec(self).unwrap_or_default()
    }

    /// Decodes the output of [`Feed::encode`].
    ///
    /// # Errors
    /// The bytes are damaged, or a later version wrote them.
    pub fn decode(bytes: &[u8]) -> Result<Self, TapeError> {
        postcard::from_bytes(bytes).map_err(|error| TapeError::unreadable("news of the cluster", &error))
    }
}
