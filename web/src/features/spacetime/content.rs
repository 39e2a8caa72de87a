//! The content of the space-time diagram: nodes as lanes, time downward, messages as lines, events as dots.
//!
//! It is computed from the journal for a window of time, with at most a fixed number of messages and dots.
//! `chart` computes positions and `lanes` the states of the nodes; the painter only draws.

mod chart;
mod lanes;
#[cfg(test)]
mod tests;

pub use crate::features::spacetime::content::chart::{Chart, Direction};
pub use crate::features::spacetime::content::lanes::{LaneState, Segment};

use crate::stage::scene::{Shape, shape_of};
use raft_sim::raft::{AppendSource, CommitReason};
use raft_sim::{
    Cluster, Endpoint, Event, EventId, EventKind, Instant, Journal, MessageId, MessageKind, Micros, Observed,
    Packet, PacketKind, Record, node_name,
};
use std::collections::BTreeMap;

/// The maximum number of journal records to examine in the window. If the window contains more, the diagram
/// omits the oldest ones.
const RECORDS_MAX: usize = 8_000;
/// The maximum number of messages to draw.
const MESSAGE_LINES_MAX: usize = 360;
/// The maximum number of dots to draw.
const DOTS_MAX: usize = 480;
/// Messages sent up to this long before the window are included, because they may arrive in it.
const IN_FLIGHT_MARGIN: Micros = Micros(400_000);
/// The length of the line for a message that was lost immediately, as a fraction of the distance between the
/// lanes.
const LOST_STUB_LENGTH: f64 = 0.35;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Spacetime {
    /// The lanes from left to right, starting with the client.
    pub lanes: Vec<Lane>,
    /// The states of the nodes over time.
    pub segments: Vec<Segment>,
    /// The messages, ordered by the time they were sent.
    pub message_lines: Vec<MessageLine>,
    /// One dot for all events of a lane at an instant, ordered by time and lane.
    pub dots: Vec<Dot>,
    /// The user's actions, which are drawn across all lanes.
    pub user_actions: Vec<(EventId, Instant)>,
    pub now: Instant,
    /// The start of the diagram if earlier events are missing, because the journal has dropped them or there
    /// are too many. Otherwise zero.
    pub start_time: Instant,
    /// True if heartbeats are hidden, because there are too many messages.
    pub heartbeats_hidden: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lane {
    pub end: Endpoint,
    /// The letter of the node; empty for the client.
    pub name: String,
    pub leads: bool,
}

/// A message, drawn as a line between two lanes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MessageLine {
    pub name: MessageId,
    pub kind: PacketKind,
    pub shape: Shape,
    pub reply: bool,
    pub refusal: bool,
    pub entries: u64,
    /// The index of the sender's lane.
    pub from: usize,
    /// The index of the receiver's lane.
    pub to: usize,
    pub sent: Instant,
    /// The time when the message arrived or was lost, or the current time if it is in flight.
    pub until: Instant,
    /// The fraction of the distance between the lanes that the message had covered at the time `until`.
    pub along: f64,
    pub lost: bool,
    /// The event in which the message was sent.
    pub left: EventId,
    /// The event in which the message arrived or was lost.
    pub ended: Option<EventId>,
}

/// The events of one lane at one instant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dot {
    pub lane: usize,
    pub at: Instant,
    /// The most important event.
    pub event: EventId,
    pub weight: Weight,
    /// All events, in order.
    pub events: Vec<EventId>,
}

/// The importance of an event. It determines the size of the dot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Weight {
    /// A message is sent or arrives, or a disk write is finished.
    Step,
    /// A smaller change, such as a granted pre-vote.
    Detail,
    /// An important change of the cluster.
    Main,
    Broken,
}

impl Spacetime {
    pub fn of(cluster: &Cluster, window: (Instant, Instant)) -> Self {
        let journal = cluster.journal();
        let lanes = lanes_of(cluster);
        let (top, bottom) = window;
        let first = first_event_from(journal, Instant(top.0.saturating_sub(IN_FLIGHT_MARGIN.0)));
        let after = first_event_from(journal, bottom.plus(Micros(1)));
        let oldest = after.0.saturating_sub(RECORDS_MAX as u64).max(first.0);
        let mut collector = Collector::default();
        // A message can be sent inside the window and arrive after it, so examine later records, too.
        let records = journal.since(EventId(oldest)).take_while(|record| {
            record.id < after || record.at.0 <= bottom.0.saturating_add(IN_FLIGHT_MARGIN.0)
        });
        for record in records.take(2 * RECORDS_MAX) {
            collector.add_record(record, &lanes, record.at >= top && record.at <= bottom);
        }
        let start_time = match journal.get(EventId(oldest)) {
            Some(record) if oldest > 0 && record.at > top => record.at,
            _ => Instant::ZERO,
        };
        let mut message_lines = collector.message_lines(cluster, window);
        let heartbeats_hidden = limit_messages(&mut message_lines);
        let mut dots: Vec<Dot> = collector.dots.into_values().collect();
        // With cached keys of one type, dots and messages share the code of their sort.
        dots.sort_by_cached_key(|dot| (dot.at, dot.lane as u64));
        if dots.len() > DOTS_MAX {
            dots.retain(|dot| dot.weight > Weight::Step);
        }
        let excess = dots.len().saturating_sub(DOTS_MAX);
        dots.drain(..excess);
        Self {
            segments: lanes::segments(cluster, &lanes, (top.max(start_time), bottom)),
            lanes,
            message_lines,
            dots,
            user_actions: collector.user_actions,
            now: cluster.now(),
            start_time,
            heartbeats_hidden,
        }
    }

    pub fn dot_of(&self, event: EventId) -> Option<&Dot> {
        self.dots
            .iter()
            .find(|dot| dot.events.binary_search(&event).is_ok())
    }

    /// Returns the event that an arrow key selects. Up and down move along the lane. Left and right follow a
    /// message in that direction; without a message, they select the dot on the neighbouring lane that is
    /// nearest in time. If no event is selected yet, every key selects the latest important one.
    pub fn go(&self, from: Option<EventId>, direction: Direction) -> Option<EventId> {
        let main = |dot: &&Dot| dot.weight >= Weight::Main;
        let Some(here) = from.and_then(|event| self.dot_of(event)) else {
            let newest = self.dots.iter().rev();
            return newest
                .clone()
                .find(main)
                .or(self.dots.last())
                .map(|dot| dot.event);
        };
        let on = |lane: usize| self.dots.iter().filter(move |dot| dot.lane == lane);
        let found = match direction {
            Direction::Up => on(here.lane).rfind(|dot| dot.at < here.at),
            Direction::Down => on(here.lane).find(|dot| dot.at > here.at),
            Direction::Left | Direction::Right => {
                let is_in_direction = |lane: usize| {
                    if direction == Direction::Left {
                        lane < here.lane
                    } else {
                        lane > here.lane
                    }
                };
                let ends = self.message_lines.iter().filter_map(|message_line| {
                    let is_departure = message_line.from == here.lane && message_line.sent == here.at;
                    let is_arrival = message_line.to == here.lane
                        && message_line.until == here.at
                        && message_line.ended.is_some();
                    match (is_departure, is_arrival) {
                        (true, _) if is_in_direction(message_line.to) => {
                            Some((message_line.to, message_line.until))
                        }
                        (_, true) if is_in_direction(message_line.from) => {
                            Some((message_line.from, message_line.sent))
                        }
                        _ => None,
                    }
                });
                let end = ends.min_by_key(|(lane, _)| lane.abs_diff(here.lane));
                let along = end.and_then(|(lane, at)| on(lane).find(|dot| dot.at == at));
                let beside = || {
                    let lane = if direction == Direction::Left {
                        here.lane.checked_sub(1)?
                    } else {
                        here.lane + 1
                    };
                    on(lane).min_by_key(|dot| dot.at.0.abs_diff(here.at.0))
                };
                along.or_else(beside)
            }
        };
        found.map(|dot| dot.event)
    }
}

fn lanes_of(cluster: &Cluster) -> Vec<Lane> {
    let client = Lane {
        end: Endpoint::Client,
        name: String::new(),
        leads: false,
    };
    let leader = cluster.leader();
    let nodes = cluster.node_ids().map(|node| Lane {
        end: Endpoint::Node(node),
        name: node_name(node).to_string(),
        leads: leader == Some(node),
    });
    [client].into_iter().chain(nodes).collect()
}

/// Returns the first event at or after an instant, or the end of the journal.
fn first_event_from(journal: &Journal, at: Instant) -> EventId {
    let (mut low, mut high) = (journal.start().0, journal.end().0);
    while low < high {
        let middle = low + (high - low) / 2;
        match journal.get(EventId(middle)) {
            Some(record) if record.at < at => low = middle + 1,
            _ => high = middle,
        }
    }
    EventId(low)
}

/// The messages, dots and user actions found in the records examined so far.
#[derive(Default)]
struct Collector {
    message_lines: BTreeMap<MessageId, MessageLine>,
    dots: BTreeMap<(usize, Instant), Dot>,
    user_actions: Vec<(EventId, Instant)>,
}

impl Collector {
    fn add_record(&mut self, record: &Record, lanes: &[Lane], inside: bool) {
        match &record.what {
            EventKind::Sent(packet) => self.add_message(*packet, record, lanes),
            EventKind::Duplicated { original, copy } => {
                let packet = Packet {
                    name: *copy,
                    ..*original
                };
                self.add_message(packet, record, lanes);
            }
            EventKind::Delivered(packet) | EventKind::Lost(packet, _) => {
                let lost = matches!(record.what, EventKind::Lost(..));
                if let Some(message_line) = self.message_lines.get_mut(&packet.name) {
                    message_line.until = record.at;
                    message_line.ended = Some(record.id);
                    message_line.lost = lost;
                    message_line.along = 1.0;
                }
            }
            EventKind::Acted(_) if inside => self.user_actions.push((record.id, record.at)),
            _ => {}
        }
        let position = lane_of(record).and_then(|end| lanes.iter().position(|lane| lane.end == end));
        let (Some(lane), Some(weight)) = (position, weight(&record.what)) else {
            return;
        };
        if !inside {
            return;
        }
        let dot = self.dots.entry((lane, record.at)).or_insert_with(|| Dot {
            lane,
            at: record.at,
            event: record.id,
            weight,
            events: Vec::new(),
        });
        if weight >= dot.weight {
            (dot.weight, dot.event) = (weight, record.id);
        }
        dot.events.push(record.id);
    }

    fn add_message(&mut self, packet: Packet, record: &Record, lanes: &[Lane]) {
        let lane = |end| lanes.iter().position(|lane| lane.end == end);
        let (Some(from), Some(to)) = (lane(packet.name.from), lane(packet.name.to)) else {
            return;
        };
        let (shape, reply) = shape_of(packet.kind);
        let message_line = MessageLine {
            name: packet.name,
            kind: packet.kind,
            shape,
            reply,
            refusal: packet.refusal,
            entries: packet.entries,
            from,
            to,
            sent: record.at,
            until: record.at,
            along: 0.0,
            lost: false,
            left: record.id,
            ended: None,
        };
        self.message_lines.insert(packet.name, message_line);
    }

    /// Returns the messages that overlap the window. The lines of messages in flight end at the current time.
    fn message_lines(&mut self, cluster: &Cluster, (top, bottom): (Instant, Instant)) -> Vec<MessageLine> {
        let now = cluster.now();
        let mut message_lines = std::mem::take(&mut self.message_lines);
        for message in cluster.messages().chain(cluster.lost_messages()) {
            let Some(message_line) = message_lines.get_mut(&message.name) else {
                continue;
            };
            let span = message.arrives.since(message.sent).0.max(1);
            match message.lost {
                None if message_line.ended.is_none() => {
                    message_line.until = now;
                    message_line.along = part(now.since(message.sent).0, span);
                }
                Some((at, _)) => {
                    message_line.until = at;
                    message_line.along = part(at.since(message.sent).0, span);
                }
                None => {}
            }
        }
        let mut found: Vec<MessageLine> = message_lines
            .into_values()
            // Skip messages without a known end: they wait for a paused node, or ended after the last
            // examined record.
            .filter(|message_line| {
                message_line.sent <= bottom
                    && message_line.until >= top
                    && (message_line.ended.is_some() || message_line.along > 0.0)
            })
            .collect();
        for message_line in found.iter_mut().filter(|message_line| message_line.lost) {
            if message_line.until.since(message_line.sent).0 < 1_000 {
                message_line.along = LOST_STUB_LENGTH;
                message_line.until = message_line
                    .sent
                    .plus(Micros(4_000))
                    .min(now.max(message_line.sent));
            }
        }
        found.sort_by_cached_key(|message_line| (message_line.sent, message_line.left.0));
        found
    }
}

/// If there are more than `MESSAGE_LINES_MAX` messages, removes all heartbeats. If there are still too many, also
/// removes the oldest messages. Returns true if there were too many at first.
fn limit_messages(message_lines: &mut Vec<MessageLine>) -> bool {
    if message_lines.len() <= MESSAGE_LINES_MAX {
        return false;
    }
    message_lines.retain(|message_line| message_line.shape != Shape::Heartbeat);
    let excess = message_lines.len().saturating_sub(MESSAGE_LINES_MAX);
    message_lines.drain(..excess);
    true
}

/// Returns the node or the client in whose lane a record appears, or `None` if it appears in no lane.
fn lane_of(record: &Record) -> Option<Endpoint> {
    match (&record.what, record.node) {
        (_, Some(node)) => Some(Endpoint::Node(node)),
        (EventKind::Sent(packet), None) => Some(packet.name.from),
        (EventKind::Lost(packet, _), None) => Some(packet.name.to),
        (
            EventKind::Asked { .. }
            | EventKind::Answered { .. }
            | EventKind::Superseded { .. }
            | EventKind::Unknown { .. }
            | EventKind::ReadAnswered { .. }
            | EventKind::Registered { .. }
            | EventKind::SessionExpired { .. },
            None,
        ) => Some(Endpoint::Client),
        _ => None,
    }
}

/// Returns the importance of an event, or `None` for routine events.
pub fn weight(what: &EventKind) -> Option<Weight> {
    let is_heartbeat = |packet: &Packet| {
        matches!(
            packet.kind,
            PacketKind::Raft(MessageKind::Heartbeat | MessageKind::HeartbeatReply)
        )
    };
    match what {
        EventKind::Sent(packet) | EventKind::Delivered(packet) => {
            (!is_heartbeat(packet)).then_some(Weight::Step)
        }
        EventKind::Lost(..) | EventKind::Waits(_) | EventKind::TimerFired => None,
        EventKind::Flushed { .. } | EventKind::Duplicated { .. } => Some(Weight::Step),
        EventKind::Broken(_) => Some(Weight::Broken),
        EventKind::Node(event) => match event {
            Event::ElectionTimerReset { .. } | Event::Withheld { .. } | Event::MessageDropped { .. } => None,
            Event::RoleChanged { from, to, .. } if from == to => Some(Weight::Detail),
            Event::RoleChanged { .. }
            | Event::VoteGranted { pre: false, .. }
            | Event::VoteRefused { pre: false, .. }
            | Event::Truncated { .. }
            | Event::AppendRefused { .. }
            | Event::CommitHeldBack { .. }
            | Event::MembershipAppended { .. }
            | Event::SnapshotTaken { .. }
            | Event::SnapshotReceived { .. }
            | Event::TransferBegun { .. }
            | Event::Halted { .. }
            | Event::Appended {
                source: AppendSource::Leader(_),
                ..
            }
            | Event::Committed {
                why: CommitReason::Majority { .. },
                ..
            } => Some(Weight::Main),
            _ => Some(Weight::Detail),
        },
        EventKind::Stopped { .. }
        | EventKind::Paused
        | EventKind::Resumed { .. }
        | EventKind::Accepted { .. }
        | EventKind::Answered { .. }
        | EventKind::ReadAnswered { .. }
        | EventKind::Installed { .. }
        | EventKind::DiskFailed
        | EventKind::CannotStart { .. } => Some(Weight::Main),
        EventKind::Started { restarts, .. } if *restarts > 0 => Some(Weight::Main),
        _ => Some(Weight::Detail),
    }
}

#[allow(clippy::cast_precision_loss, reason = "spans of seconds are exact in a float")]
fn part(part: u64, whole: u64) -> f64 {
    (part as f64 / whole as f64).clamp(0.0, 1.0)
}
