//! The tape of a node: a recording of all inputs of the protocol, from which the run can be replayed and
//! explained.

use crate::engine::Event;
use crate::engine::own::Own;
use crate::host::Host;
use crate::{Answer, Node, StateMachine};
use raft::{Config, Instant, NodeId};
use raft_tape::{Life, Tape};

/// Maximum size of the entry cache of a node with a tape, in bytes. A replay starts from a state of the node,
/// which contains all cached entries. This limit keeps the states small enough to be sent to a reader.
const CACHE_BYTES_MAX: u64 = 16 << 20;

/// Limits the entry cache if the node has a tape.
pub(super) fn limit_cache(config: &mut Config, tape_bytes: usize) {
    let cache = &mut config.entry_cache_bytes_max;
    // Zero means no limit.
    if tape_bytes > 0 && (*cache == 0 || *cache > CACHE_BYTES_MAX) {
        *cache = CACHE_BYTES_MAX;
    }
}

/// Creates the tape of a node whose clock starts now.
pub(super) fn new(host: &dyn Host, own: Own, tape_bytes: usize) -> Option<Tape> {
    let life = Life {
        node: own.node,
        run: own.run,
        epoch: u64::try_from(host.since_1970().as_micros()).unwrap_or(u64::MAX),
    };
    (tape_bytes > 0).then(|| Tape::new(life, tape_bytes))
}

impl<M: StateMachine> Node<M> {
    /// Returns the tape of this run of the node, or `None` if
    /// [`Options::tape_bytes`](crate::Options::tape_bytes) is 0. The tape stays readable after the node has
    /// ended.
    #[must_use]
    pub fn tape(&self) -> Option<&Tape> {
        self.0.tape.as_ref()
    }

    /// Returns the time until which the tape is complete, on the node's clock. Call this before you read the
    /// tape, because the node continues to record. Add [`Life::epoch`] for the time since 1970.
    #[must_use]
    pub fn recorded_until(&self) -> Instant {
        let passed = self.0.host.now().duration_since(self.0.started);
        let now = Instant(u64::try_from(passed.as_micros()).unwrap_or(u64::MAX));
        self.tape().map_or(now, |tape| tape.complete_until(now))
    }

    /// Stops (`true`) or resumes sending messages and snapshots to another node, for tests and demonstrations. This node
    /// still receives the messages of the other one.
    pub fn cut(&self, to: NodeId, cut: bool) -> Answer<()> {
        let (sender, answer) = Answer::channel();
        let _ = self.0.events.send_to_protocol_thread(Event::Cut(to, cut, sender));
        answer
    }
}
