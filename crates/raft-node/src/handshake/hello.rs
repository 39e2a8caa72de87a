//! The message of the handshake.
//!
//! It is a [`Message::Propose`] of term 0. Every transport can carry that, and it is no message of Raft, whose terms
//! start at 1.

use crate::Members;
use crate::engine::own::Own;
use prost::Message as _;
use raft::{Envelope, Message, NodeId, Term};

/// Never reuse the number of a removed field.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(super) struct Hello {
    /// The sender's disk, as it is.
    #[prost(message, required, tag = "1")]
    pub(super) own: DiskState,
    /// The receiver's disk, as the sender's log has it.
    #[prost(message, optional, tag = "2")]
    pub(super) yours: Option<DiskState>,
    /// The start of the receiver that the sender has accepted.
    #[prost(message, optional, tag = "3")]
    pub(super) accepted: Option<DiskState>,
    /// Why the sender refuses the receiver, if this answers a hello.
    #[prost(string, tag = "4")]
    pub(super) refusal: String,
    #[prost(bool, tag = "5")]
    pub(super) wants_answer: bool,
    /// The latest command version that the sender understands.
    #[prost(uint32, tag = "6")]
    pub(super) version: u32,
    /// The two parts of the sender's [`Identity`](crate::members::Identity).
    #[prost(fixed64, tag = "7")]
    pub(super) cluster: u64,
    #[prost(fixed64, tag = "8")]
    pub(super) backup: u64,
    /// The sender's wall clock, in milliseconds since 1970.
    #[prost(uint64, tag = "9")]
    pub(super) time_ms: u64,
    /// The command version that the sender's cluster uses.
    #[prost(uint32, tag = "10")]
    pub(super) cluster_version: u32,
    /// The sender knows that the receiver was removed from the cluster.
    #[prost(bool, tag = "11")]
    pub(super) is_removed: bool,
    /// Asks the leader for the next step that makes this node a voter.
    #[prost(uint32, optional, tag = "12")]
    pub(super) add: Option<u32>,
    /// The sender's address in its own settings. A node that has moved cannot announce it until it is reached.
    #[prost(string, tag = "13")]
    pub(super) address: String,
    /// The sender's monotonic clock, in microseconds since its start.
    #[prost(uint64, tag = "14")]
    pub(super) uptime_us: u64,
    /// The least that this clock shows at the accepted start of the receiver. It limits the delay of the hello.
    #[prost(uint64, optional, tag = "15")]
    pub(super) your_uptime_us: Option<u64>,
    /// The term of the latest timeline that the sender knows, or zero, and its time in milliseconds since 1970.
    #[prost(uint64, tag = "16")]
    pub(super) timeline: u64,
    #[prost(uint64, tag = "17")]
    pub(super) log_time_ms: u64,
    /// The start that `refusal` is about. Two nodes may run under one number, and the answer can reach the other one.
    #[prost(message, optional, tag = "18")]
    pub(super) refused: Option<DiskState>,
}

#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub(super) struct DiskState {
    #[prost(fixed64, tag = "1")]
    id_high: u64,
    #[prost(fixed64, tag = "2")]
    id_low: u64,
    /// The number of starts with this disk.
    #[prost(uint64, tag = "3")]
    pub(super) run: u64,
    /// An entry that is certainly on the disk.
    #[prost(uint64, tag = "4")]
    pub(super) has_entry: u64,
}

impl DiskState {
    #[allow(clippy::cast_possible_truncation, reason = "the id is split in two halves")]
    pub(super) const fn new(id: u128, run: u64, has_entry: u64) -> Self {
        Self {
            id_high: (id >> 64) as u64,
            id_low: id as u64,
            run,
            has_entry,
        }
    }

    pub(super) fn id(self) -> u128 {
        u128::from(self.id_high) << 64 | u128::from(self.id_low)
    }

    pub(super) fn is_same_run(self, disk: u128, run: u64) -> bool {
        (self.id(), self.run) == (disk, run)
    }
}

pub(crate) fn is_hello(envelope: &Envelope) -> bool {
    envelope.term == Term::ZERO && matches!(envelope.message, Message::Propose { .. })
}

/// Returns the message in which a node tells another one what it knows about it, for a transport that has refused
/// the connection of that node.
pub(crate) fn hello_to_refused(own: Own, to: NodeId, members: &Members) -> Envelope {
    Hello::new(own, to, members).envelope(own, to)
}

impl Hello {
    /// Creates a hello that neither accepts its receiver nor asks for an answer.
    pub(super) fn new(own: Own, to: NodeId, members: &Members) -> Self {
        let (identity, known) = (
            members.identity(),
            members.get(to).filter(|known| known.disk != 0),
        );
        Self {
            own: DiskState::new(own.disk, own.run, members.on_disk().0),
            yours: known.map(|known| DiskState::new(known.disk, known.run, known.applied.0)),
            accepted: None,
            refusal: String::new(),
            wants_answer: false,
            version: own.version,
            cluster: identity.cluster,
            backup: identity.backup,
            time_ms: u64::try_from(members.host.since_1970().as_millis()).unwrap_or(u64::MAX),
            cluster_version: members.version(),
            is_removed: members.is_removed(to),
            add: None,
            address: members.configured_address(own.node),
            uptime_us: 0,
            your_uptime_us: None,
            timeline: 0,
            log_time_ms: 0,
            refused: None,
        }
    }

    pub(super) fn read(envelope: &Envelope) -> Option<Self> {
        let Message::Propose { command, .. } = &envelope.message else {
            return None;
        };
        Self::decode(&command[..]).ok()
    }

    pub(super) fn envelope(&self, own: Own, to: NodeId) -> Envelope {
        Envelope {
            from: own.node,
            to,
            cluster: own.cluster,
            term: Term::ZERO,
            message: Message::Propose {
                life: 0,
                number: 0,
                command: self.encode_to_vec().into(),
            },
        }
    }
}
