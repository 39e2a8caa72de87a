//! Chunks: consecutive steps of a tape, in the form in which they are sent and saved.

use crate::{Life, Step, TapeError, named};
use raft::{Instant, Micros, Node};
use serde::{Deserialize, Serialize};

/// A place on a tape, from which a reader can continue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Place {
    /// The run of the node: see [`Life::run`].
    pub run: u64,
    /// The number of the part of the tape, counted from 0.
    pub part: u64,
    /// The number of bytes in that part before this place.
    pub byte: u64,
}

/// Consecutive steps of a tape.
///
/// Never change the order of the fields: the encoding contains no field names, only the values in this order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chunk {
    /// The recorded node, and which of its runs this is.
    pub life: Life,
    /// The encoded state of the node before the first step. `None` if the chunk continues an earlier one.
    #[serde(with = "serde_bytes")]
    pub state: Option<Vec<u8>>,
    /// A time on the node's clock. The times in the encoded steps are relative to this time.
    pub since: Instant,
    /// The encoded steps: see [`Chunk::steps`].
    #[serde(with = "serde_bytes")]
    pub steps: Vec<u8>,
    /// The place after this chunk. Pass it to [`Tape::read`](crate::Tape::read) to get the next chunk.
    pub next: Place,
}

impl Chunk {
    pub(crate) const fn empty(life: Life) -> Self {
        Self {
            life,
            state: None,
            since: Instant::ZERO,
            steps: Vec::new(),
            // No run has the number 0, so this place is on no tape. A reader that continues from here
            // therefore gets a chunk that begins with the node's state.
            next: Place {
                run: 0,
                part: 0,
                byte: 0,
            },
        }
    }

    /// The encoded size of the steps and the state, in bytes.
    pub(crate) fn bytes(&self) -> usize {
        self.steps.len() + self.state.as_ref().map_or(0, Vec::len)
    }

    /// Encodes the chunk in the format of the crate `postcard`.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        // Writing to memory cannot fail.
        postcard::to_stdvec(self).unwrap_or_default()
    }

    /// Decodes the output of [`Chunk::encode`].
    ///
    /// # Errors
    /// The bytes are damaged.
    pub fn decode(bytes: &[u8]) -> Result<Self, TapeError> {
        postcard::from_bytes(bytes).map_err(|error| TapeError::unreadable("tape", &error))
    }

    /// Encodes several chunks as one list, in the format of the crate `postcard`.
    #[must_use]
    pub fn encode_all(pieces: &[Self]) -> Vec<u8> {
        // Writing to memory cannot fail.
        postcard::to_stdvec(pieces).unwrap_or_default()
    }

    /// Decodes the output of [`Chunk::encode_all`].
    ///
    /// # Errors
    /// The bytes are damaged.
    pub fn decode_all(bytes: &[u8]) -> Result<Vec<Self>, TapeError> {
        postcard::from_bytes(bytes).map_err(|error| TapeError::unreadable("tape", &error))
    }

    /// Returns the node as it was before the first step, or `None` if the chunk continues an earlier one. The
    /// returned node reports events, even if the recorded node did not.
    ///
    /// # Errors
    /// The state is damaged, or needs a later version.
    #[must_use]
    pub fn node(&self) -> Option<Result<Node, TapeError>> {
        let state = self.state.as_ref()?;
        let node = named::decode::<Node>("state of a node", state);
        Some(node.map(|node| node.with_events(true)))
    }

    /// The steps, with their times on the node's clock.
    ///
    /// # Errors
    /// The steps are damaged, or need a later version.
    pub fn steps(&self) -> Result<Vec<(Instant, Step)>, TapeError> {
        let (mut steps, mut rest) = (Vec::new(), self.steps.as_slice());
        while !rest.is_empty() {
            let ((offset, step), after) = postcard::take_from_bytes::<(Micros, Step)>(rest)
                .map_err(|error| TapeError::unreadable("steps of a node", &error))?;
            steps.push((self.since.plus(offset), step));
            rest = after;
        }
        Ok(steps)
    }

    /// Replaces the commands of clients by zeros of the same length.
    ///
    /// # Errors
    /// The chunk is damaged, or needs a later version.
    pub fn without_commands(&self) -> Result<Self, TapeError> {
        let state = self.state.as_ref().map(|state| {
            let node = named::decode::<Node>("state of a node", state)?;
            Ok(named::encode(&node.without_commands()))
        });
        let mut steps = Vec::with_capacity(self.steps.len());
        for (at, step) in self.steps()? {
            let step = (at.since(self.since), step.without_commands());
            steps = postcard::to_extend(&step, steps).unwrap_or_default();
        }
        Ok(Self {
            state: state.transpose()?,
            steps,
            ..self.clone()
        })
    }
}
