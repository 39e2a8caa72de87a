//! A tape in memory: the recorded inputs of a node. It has several parts, each of which begins with the state
//! of the node. When the tape is full, its oldest parts are dropped.

use crate::{Chunk, Place, Step, named};
use raft::{Envelope, Instant, Micros, Node, NodeId, Ticket};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::{fmt, mem};

/// A part ends when its steps have this size in bytes, or after [`PART_MICROS_MAX`]. New readers can start only
/// at the beginning of a part.
const PART_BYTES_MAX: usize = 1 << 20;
/// The time after which a part ends, in microseconds.
const PART_MICROS_MAX: u64 = 20_000_000;
/// Estimated memory of the state at the beginning of a part, in bytes, without its entries. It counts towards
/// the size of the tape, because an idle node has many parts with few steps.
const STATE_BYTES: usize = 16 << 10;
/// The value of [`Tape::pending`] when all inputs are on the tape.
const NONE_PENDING: u64 = u64::MAX;

/// The position of [`Step::Message`] among the variants. The encoding of a step begins with this number.
const MESSAGE_VARIANT: u32 = 1;
/// The position of [`Step::Propose`].
const PROPOSE_VARIANT: u32 = 5;

/// Identifies a recorded node, and one of its runs: the time from a start until the node stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Life {
    /// The id of the node.
    pub node: NodeId,
    /// The number of times that the node has started, including this start.
    pub run: u64,
    /// The time at which the node's clock was zero, in microseconds since 1970.
    pub epoch: u64,
}

/// The tape of a node. Clones share it, so that other threads can read what one thread records.
#[derive(Clone, Debug)]
pub struct Tape {
    life: Life,
    bytes_max: usize,
    parts: Arc<Mutex<VecDeque<Part>>>,
    /// The time on the node's clock from which steps may be missing on the tape, in microseconds, or
    /// [`NONE_PENDING`].
    pending: Arc<AtomicU64>,
}

struct Part {
    /// The number of parts before this one.
    number: u64,
    /// The beginning of this part, on the node's clock.
    at: Instant,
    /// The state of the node at that time. Its entries share the memory of the running node.
    node: Node,
    steps: Vec<u8>,
}

impl Part {
    const fn bytes(&self) -> usize {
        self.steps.len() + STATE_BYTES
    }
}

impl fmt::Debug for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "part {} with {} bytes", self.number, self.steps.len())
    }
}

impl Tape {
    /// Creates an empty tape that keeps about the latest `bytes_max` bytes of steps. Even if `bytes_max` is
    /// smaller, the tape keeps the last 20 seconds or the last MiB, whichever is less. The tape also contains
    /// states of the node, which need about as much memory as the steps.
    #[must_use]
    pub fn new(life: Life, bytes_max: usize) -> Self {
        Self {
            life,
            bytes_max,
            parts: Arc::default(),
            pending: Arc::new(AtomicU64::new(NONE_PENDING)),
        }
    }

    /// The recorded node, and which of its runs this is.
    #[must_use]
    pub const fn life(&self) -> Life {
        self.life
    }

    fn parts(&self) -> MutexGuard<'_, VecDeque<Part>> {
        self.parts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The limit that was passed to [`Tape::new`], in bytes.
    #[must_use]
    pub const fn bytes_max(&self) -> usize {
        self.bytes_max
    }

    /// The size of the steps on the tape, in bytes. Dropped steps do not count.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.parts().iter().map(|part| part.steps.len()).sum()
    }

    /// Returns the time until which the tape is complete. `now` is the current time on the node's clock. Call
    /// this before you read the tape.
    #[must_use]
    pub fn complete_until(&self, now: Instant) -> Instant {
        now.min(Instant(self.pending.load(Ordering::SeqCst)))
    }

    /// Returns the next steps after `place`, at most up to the end of a part. If they have been dropped, or
    /// `place` is from another run of the node, returns the oldest part instead, with the state of the node.
    #[must_use]
    pub fn read(&self, place: Place) -> Chunk {
        let parts = self.parts();
        let known = parts
            .iter()
            .position(|part| part.number == place.part)
            .filter(|_| place.run == self.life.run);
        let Some(position) = known else {
            return self.chunk_with_state(parts, 0);
        };
        let is_read = parts
            .get(position)
            .is_some_and(|part| place.byte >= part.steps.len() as u64);
        let (position, byte) = match parts.get(position + 1) {
            Some(_) if is_read => (position + 1, 0),
            _ => (position, place.byte),
        };
        match parts.get(position) {
            Some(part) => self.chunk(part, byte),
            None => Chunk::empty(self.life),
        }
    }

    /// Returns the latest part that started at `since` or earlier, with the state of the node at its
    /// beginning. If all parts started later, returns the oldest one.
    #[must_use]
    pub fn read_since(&self, since: Instant) -> Chunk {
        let parts = self.parts();
        let position = parts.partition_point(|part| part.at <= since).saturating_sub(1);
        self.chunk_with_state(parts, position)
    }

    /// Returns `first`, which the caller has just read, and the chunks after it, up to about `bytes_max`
    /// bytes in total. Skips empty chunks. The flag is `true` if more chunks remain.
    #[must_use]
    pub fn read_on(&self, first: Chunk, bytes_max: usize) -> (Vec<Chunk>, bool) {
        let (mut pieces, mut bytes, mut chunk) = (Vec::new(), 0, first);
        loop {
            let position = chunk.next;
            bytes += chunk.bytes();
            if chunk.bytes() > 0 {
                pieces.push(chunk);
            }
            chunk = self.read(position);
            // The last part may get new steps faster than a slow reader takes them, so it is read only once.
            if (chunk.next.run, chunk.next.part) == (position.run, position.part) {
                return (pieces, false);
            }
            if bytes + chunk.bytes() > bytes_max && !pieces.is_empty() {
                return (pieces, true);
            }
        }
    }

    fn chunk_with_state(&self, parts: MutexGuard<'_, VecDeque<Part>>, position: usize) -> Chunk {
        let Some(part) = parts.get(position) else {
            return Chunk::empty(self.life);
        };
        let (node, chunk) = (part.node.clone(), self.chunk(part, 0));
        // Release the lock before encoding the state: this can take long, and the node needs the lock to
        // record its steps.
        drop(parts);
        Chunk {
            state: Some(named::encode(&node)),
            ..chunk
        }
    }

    fn chunk(&self, part: &Part, byte: u64) -> Chunk {
        let from = usize::try_from(byte).unwrap_or(usize::MAX);
        Chunk {
            life: self.life,
            state: None,
            since: part.at,
            steps: part.steps.get(from..).unwrap_or_default().to_vec(),
            next: Place {
                run: self.life.run,
                part: part.number,
                byte: part.steps.len() as u64,
            },
        }
    }
}

/// Writes steps to a tape. Readers see them after [`Writer::publish`].
pub(crate) struct Writer {
    tape: Tape,
    /// The beginning of the current part.
    since: Instant,
    steps: Vec<u8>,
    /// The time of the latest step.
    last: Instant,
    /// The nodes to which the host sends no messages.
    cut: Vec<NodeId>,
}

impl Writer {
    pub(crate) fn new(tape: &Tape, node: &Node, now: Instant) -> Self {
        let mut writer = Self {
            tape: tape.clone(),
            since: now,
            steps: Vec::new(),
            last: now,
            cut: Vec::new(),
        };
        writer.begin_part(node);
        writer
    }

    /// Begins a new part, and drops the oldest ones if the tape is full.
    fn begin_part(&mut self, node: &Node) {
        // The state of the node does not show to which nodes the host sends no messages. The part therefore
        // begins with a `Cut` step for each of them.
        let cut = self.cut.iter().map(|to| Step::Cut(*to, true));
        let mut parts = self.tape.parts();
        // A busy node fills each part. Room for a whole part avoids that a growing one is copied many times.
        let is_busy = parts
            .back()
            .is_some_and(|part| part.steps.len() >= PART_BYTES_MAX);
        let steps = Vec::with_capacity(if is_busy {
            PART_BYTES_MAX + PART_BYTES_MAX / 8
        } else {
            0
        });
        let steps = cut.fold(steps, |steps, step| append(steps, Micros::ZERO, &step));
        let number = parts.back().map_or(0, |part| part.number + 1);
        parts.push_back(Part {
            number,
            at: self.last,
            node: node.clone(),
            steps,
        });
        self.since = self.last;
        let mut bytes: usize = parts.iter().map(Part::bytes).sum();
        // The new part is still empty, so the one before it is always kept.
        while parts.len() > 2
            && bytes > self.tape.bytes_max
            && let Some(oldest) = parts.pop_front()
        {
            bytes -= oldest.bytes();
        }
    }

    pub(crate) fn write(&mut self, now: Instant, step: &Step) {
        self.encode(now, step);
    }

    /// Writes the same as [`Step::Propose`], but does not copy the command first.
    pub(crate) fn write_proposal(&mut self, now: Instant, ticket: Ticket, command: &[u8]) {
        self.encode(now, &(PROPOSE_VARIANT, ticket, serde_bytes::Bytes::new(command)));
    }

    /// Writes the same as [`Step::Message`], but does not copy the message first.
    pub(crate) fn write_message(&mut self, now: Instant, envelope: &Envelope) {
        self.encode(now, &(MESSAGE_VARIANT, envelope));
    }

    fn encode(&mut self, now: Instant, step: &impl Serialize) {
        self.last = self.last.max(now);
        let offset = self.last.since(self.since);
        self.steps = append(mem::take(&mut self.steps), offset, step);
    }

    /// Returns the size of the steps that are not published yet, in bytes. Pass it to [`Writer::roll_back`]
    /// to remove the steps that are written later.
    pub(crate) const fn mark(&self) -> usize {
        self.steps.len()
    }

    /// Removes the steps that were written after the call of [`Writer::mark`] that returned `mark`.
    pub(crate) fn roll_back(&mut self, mark: usize) {
        self.steps.truncate(mark);
    }

    pub(crate) fn cut(&mut self, now: Instant, to: NodeId, cut: bool) {
        self.cut.retain(|known| *known != to);
        if cut {
            self.cut.push(to);
        }
        self.write(now, &Step::Cut(to, cut));
    }

    /// Called before the host takes inputs. Until the next [`Writer::publish`], the tape counts as complete
    /// only up to `now`.
    pub(crate) fn mark_pending(&self, now: Instant) {
        self.tape.pending.store(now.0, Ordering::SeqCst);
    }

    /// Makes the new steps visible to readers of the tape. Call this when the node has no output left.
    pub(crate) fn publish(&mut self, node: &Node) {
        if !self.steps.is_empty() {
            self.publish_steps(node);
        }
        self.tape.pending.store(NONE_PENDING, Ordering::SeqCst);
    }

    fn publish_steps(&mut self, node: &Node) {
        self.write(self.last, &Step::Polled);
        let is_full = match self.tape.parts().back_mut() {
            Some(part) => {
                part.steps.extend_from_slice(&self.steps);
                part.steps.len() >= PART_BYTES_MAX || self.last.since(self.since).0 >= PART_MICROS_MAX
            }
            None => true,
        };
        self.steps.clear();
        if is_full {
            self.begin_part(node);
        }
    }
}

fn append(steps: Vec<u8>, offset: Micros, step: &impl Serialize) -> Vec<u8> {
    // Appending to memory cannot fail.
    postcard::to_extend(&(offset, step), steps).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::{ClusterId, Message, Term};

    #[test]
    fn borrowed_messages_and_proposals_are_encoded_like_owned_steps() {
        let envelope = Envelope {
            from: NodeId(2),
            to: NodeId(1),
            cluster: ClusterId::default(),
            term: Term(300),
            message: Message::TimeoutNow,
        };
        let encode = |step: &Step| append(Vec::new(), Micros(200), step);
        assert_eq!(
            append(Vec::new(), Micros(200), &(MESSAGE_VARIANT, &envelope)),
            encode(&Step::Message(envelope.clone()))
        );
        let command = serde_bytes::Bytes::new(b"x=5");
        assert_eq!(
            append(Vec::new(), Micros(200), &(PROPOSE_VARIANT, Ticket(500), command)),
            encode(&Step::Propose(Ticket(500), command.to_vec()))
        );
    }
}
