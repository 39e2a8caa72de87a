//! Simulated network: links, messages in flight, and random delay and loss.
//!
//! When a message is sent, its delay or loss is decided at random. The decision depends only on the seed and
//! the message's identity: its sender, receiver and sequence number. `delivery` passes arrived messages to
//! their receivers.

mod delivery;
mod in_flight;
mod preview;
pub(super) mod snapshot_transfer;

use super::journal::{LossReason, Packet, PacketKind};
use super::view::MessageView;
use crate::id::{Endpoint, EventId, MessageId, SubmissionId};
use crate::kv::{Answer, ApplyOutcome};
use crate::settings::LinkSettings;
use in_flight::{InFlightMessages, LINK_COUNT, link_index};
use raft::random::{mix, within};
use raft::{Envelope, Index, Instant, LogId, Micros, NodeId, Term};
use snapshot_transfer::Chunk;
use std::collections::VecDeque;

/// For each random decision about a message, one of these numbers is mixed into the seed, so that the
/// decisions are independent.
const LATENCY_SALT: u64 = 1;
const LOSS_SALT: u64 = 2;
const LOSS_POSITION_SALT: u64 = 3;
const DUPLICATE_SALT: u64 = 4;
/// Mixed into the seed to give the network its own random numbers.
const NETWORK_SALT: u64 = 0x6e65_7477_6f72_6b00;
/// Maximum number of lost messages to keep for display.
const LOST_MESSAGES_MAX: usize = 64;

#[derive(Clone, Debug)]
pub(crate) enum Content {
    Raft(Envelope),
    Request {
        submission: SubmissionId,
        attempt: u32,
        kind: RequestKind,
    },
    Answer {
        submission: SubmissionId,
        attempt: u32,
        outcome: RequestOutcome,
    },
    Chunk(Box<Chunk>),
    ChunkReply {
        transfer: u64,
        received: u64,
    },
}

impl Content {
    const fn envelope(&self) -> Option<&Envelope> {
        match self {
            Self::Raft(envelope) => Some(envelope),
            Self::Request { .. } | Self::Answer { .. } | Self::Chunk(_) | Self::ChunkReply { .. } => None,
        }
    }
}

/// A client's request to a node.
#[derive(Clone, Debug)]
pub(crate) enum RequestKind {
    /// Appends these bytes to the log as an entry.
    Entry(Vec<u8>),
    /// Reads the value of this key.
    Read(String),
}

/// A node's answer to the client.
#[derive(Clone, Debug)]
pub(crate) enum RequestOutcome {
    SentAway { hint: Option<NodeId> },
    Applied { entry: LogId, output: ApplyOutcome },
    Read { upto: Index, answer: Answer },
    Superseded { entry: LogId, by: Term },
    Unknown,
}

#[derive(Clone, Debug)]
pub(crate) struct InFlightMessage {
    pub(crate) packet: Packet,
    pub(crate) content: Content,
    pub(crate) sent: Instant,
    pub(crate) arrives: Instant,
    /// Key of the message's arrival in the event queue. Invalid while the message waits for a paused node.
    pub(crate) key: super::QueueKey,
    /// `true` once the message has arrived at a paused node. It stays in flight until the node resumes.
    pub(crate) arrived: bool,
    /// Event that sent or duplicated the message.
    pub(crate) event: EventId,
}

#[derive(Clone, Copy, Debug)]
struct Link {
    /// Event that cut the link, if it is cut.
    cut: Option<EventId>,
    settings: LinkSettings,
}

/// Outcome of sending a message, decided when it is sent.
pub(crate) enum SendOutcome {
    Arrives {
        at: Instant,
        twice: bool,
    },
    Lost {
        at: Instant,
        arrives: Instant,
        why: LossReason,
    },
}

#[derive(Clone, Debug)]
pub(crate) struct Network {
    seed: u64,
    client_latency: Micros,
    links: Vec<Link>,
    counts: Vec<u64>,
    injected: u64,
    flights: InFlightMessages,
    lost: VecDeque<MessageView>,
}

impl Network {
    pub(crate) fn new(seed: u64, settings: LinkSettings, client_latency: Micros) -> Self {
        Self {
            seed: mix(seed, NETWORK_SALT),
            client_latency,
            links: vec![Link { cut: None, settings }; LINK_COUNT],
            counts: vec![0; LINK_COUNT],
            injected: 0,
            flights: InFlightMessages::default(),
            lost: VecDeque::new(),
        }
    }

    fn link(&self, from: NodeId, to: NodeId) -> &Link {
        &self.links[link_index(from.into(), to.into())]
    }

    pub(crate) fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.link(from, to).cut.is_some()
    }

    pub(crate) fn link_settings(&self, from: NodeId, to: NodeId) -> LinkSettings {
        self.link(from, to).settings
    }

    pub(crate) fn set_link_settings(&mut self, from: NodeId, to: NodeId, settings: LinkSettings) {
        let index = link_index(from.into(), to.into());
        self.links[index].settings = settings;
    }

    /// Event that cut the link on which a message travels; `None` if the link is open or connects the client.
    pub(crate) fn cut_by(&self, name: MessageId) -> Option<EventId> {
        self.link(name.from.node()?, name.to.node()?).cut
    }

    pub(crate) fn set_cut(&mut self, from: NodeId, to: NodeId, cut: Option<EventId>) {
        let index = link_index(from.into(), to.into());
        self.links[index].cut = cut;
    }

    /// Creates the name of the next message on a link.
    pub(crate) fn name(&mut self, from: Endpoint, to: Endpoint) -> MessageId {
        let index = link_index(from, to);
        self.counts[index] += 1;
        MessageId {
            from,
            to,
            count: self.counts[index],
        }
    }

    /// Creates a name for an injected message, which no node sent.
    pub(crate) fn next_injected_id(&mut self, from: Endpoint, to: Endpoint) -> MessageId {
        self.injected += 1;
        MessageId {
            from,
            to,
            count: MessageId::INJECTED | self.injected,
        }
    }

    fn draw(&self, name: MessageId, salt: u64) -> u64 {
        let link_seed = mix(mix(mix(self.seed, salt), name.from.number()), name.to.number());
        mix(link_seed, name.count)
    }

    fn latency(&self, name: MessageId, settings: LinkSettings) -> Micros {
        let (latency, jitter) = (settings.latency.0, settings.jitter.0.min(settings.latency.0));
        Micros(within(
            self.draw(name, LATENCY_SALT),
            latency - jitter,
            latency + jitter,
        ))
    }

    /// Decides at random whether and when a message sent at `now` arrives.
    pub(crate) fn send_outcome(&self, name: MessageId, now: Instant) -> SendOutcome {
        let (Endpoint::Node(from), Endpoint::Node(to)) = (name.from, name.to) else {
            return SendOutcome::Arrives {
                at: now.plus(self.client_latency),
                twice: false,
            };
        };
        let Link { cut, settings } = *self.link(from, to);
        let latency = self.latency(name, settings);
        let arrives = now.plus(latency);
        if cut.is_some() {
            return SendOutcome::Lost {
                at: now.plus(Micros(latency.0 / 2)),
                arrives,
                why: LossReason::Cut,
            };
        }
        let chance =
            |salt, per_million: u32| within(self.draw(name, salt), 0, 999_999) < u64::from(per_million);
        if chance(LOSS_SALT, settings.loss_per_million) {
            let percent = within(self.draw(name, LOSS_POSITION_SALT), 25, 75);
            let at = now.plus(Micros(latency.0 / 100 * percent));
            return SendOutcome::Lost {
                at,
                arrives,
                why: LossReason::Chance,
            };
        }
        SendOutcome::Arrives {
            at: arrives,
            twice: chance(DUPLICATE_SALT, settings.duplicate_per_million),
        }
    }

    pub(crate) fn put_in_flight(&mut self, flight: InFlightMessage) {
        self.flights.insert(flight);
    }

    pub(crate) fn get(&self, name: MessageId) -> Option<&InFlightMessage> {
        self.flights.get(name)
    }

    pub(crate) fn take(&mut self, name: MessageId) -> Option<InFlightMessage> {
        self.flights.remove(name)
    }

    /// Names of the messages in flight from one node to another.
    pub(crate) fn on_link(&self, from: NodeId, to: NodeId) -> Vec<MessageId> {
        let flights = self.flights.on_link(from.into(), to.into());
        flights.map(|flight| flight.packet.name).collect()
    }

    /// Keeps a lost message for display.
    pub(crate) fn remember_lost(
        &mut self,
        packet: Packet,
        sent: Instant,
        arrives: Instant,
        at: Instant,
        why: LossReason,
    ) {
        if self.lost.len() == LOST_MESSAGES_MAX {
            self.lost.pop_front();
        }
        self.lost.push_back(view(packet, sent, arrives, Some((at, why))));
    }

    /// Raft messages in flight, with their names.
    pub(crate) fn envelopes(&self) -> impl Iterator<Item = (MessageId, &Envelope)> {
        let flights = self.flights.iter();
        flights.filter_map(|flight| Some((flight.packet.name, flight.content.envelope()?)))
    }

    /// Raft messages in flight from one node to another.
    pub(crate) fn envelopes_on(&self, from: NodeId, to: NodeId) -> impl Iterator<Item = &Envelope> {
        let flights = self.flights.on_link(from.into(), to.into());
        flights.filter_map(|flight| flight.content.envelope())
    }

    pub(crate) fn flights(&self) -> impl Iterator<Item = MessageView> {
        self.flights
            .iter()
            .map(|flight| view(flight.packet, flight.sent, flight.arrives, None))
    }

    pub(crate) fn lost(&self) -> impl Iterator<Item = MessageView> {
        self.lost.iter().copied()
    }
}

const fn view(
    packet: Packet,
    sent: Instant,
    arrives: Instant,
    lost: Option<(Instant, LossReason)>,
) -> MessageView {
    let Packet {
        name,
        kind,
        refusal,
        entries,
        term,
        bytes: _,
    } = packet;
    MessageView {
        name,
        kind,
        refusal,
        entries,
        term,
        sent,
        arrives,
        lost,
    }
}

/// Summarizes a message for the journal.
pub(crate) fn packet(name: MessageId, content: &Content) -> Packet {
    let (kind, refusal, entries, term) = match content {
        Content::Raft(envelope) => {
            let entries = match &envelope.message {
                raft::Message::AppendEntries { entries, .. } => entries.len(),
                _ => 0,
            };
            let message = &envelope.message;
            (
                PacketKind::Raft(message.kind()),
                message.is_refusal(),
                entries,
                envelope.term,
            )
        }
        Content::Request { submission, kind, .. } => {
            let entries = u64::from(matches!(kind, RequestKind::Entry(_)));
            (PacketKind::Request(*submission), false, entries, Term::ZERO)
        }
        Content::Chunk(chunk) => (PacketKind::Chunk, false, 0, chunk.term()),
        Content::ChunkReply { .. } => (PacketKind::ChunkReply, false, 0, Term::ZERO),
        Content::Answer {
            submission, outcome, ..
        } => {
            let refusal = !matches!(
                outcome,
                RequestOutcome::Applied { .. } | RequestOutcome::Read { .. }
            );
            (PacketKind::Answer(*submission), refusal, 0, Term::ZERO)
        }
    };
    Packet {
        name,
        kind,
        refusal,
        entries,
        term,
        bytes: bytes(content),
    }
}

/// Approximate size of a message in bytes. Used only to compare runs, so it need not match a real encoding.
fn bytes(content: &Content) -> u32 {
    const HEADER_BYTES: u64 = 40;
    const ENTRY_OVERHEAD_BYTES: u64 = 16;
    let payload_bytes = match content {
        Content::Raft(envelope) => match &envelope.message {
            raft::Message::AppendEntries { entries, .. } => {
                entries.len() * ENTRY_OVERHEAD_BYTES + entries.bytes()
            }
            raft::Message::Propose { command, .. } => command.len() as u64,
            _ => 0,
        },
        Content::Chunk(chunk) => chunk.len(),
        Content::Request { .. } | Content::ChunkReply { .. } | Content::Answer { .. } => 0,
    };
    u32::try_from(HEADER_BYTES + payload_bytes).unwrap_or(u32::MAX)
}
