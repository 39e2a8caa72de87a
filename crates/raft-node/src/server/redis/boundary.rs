//! Decides where a pipeline ends, from arrivals, replies and the time.
//!
//! The protocol does not mark that place, and the node needs it twice: it rejects the rest of a pipeline after a failed
//! write, and it must not close the connection before the end. So the node watches how its client pauses:
//!
//! | client | pauses | its pipeline ends |
//! |---|---|---|
//! | waits for its replies | for as long as it gets none | after [`SILENCE`] |
//! | sends a little at a time | after less than a packet | at once, or after [`SMALL_BURSTS`] if it has sent more before |
//! | sends steadily | between commands, longer than inside them | after [`STEADY_TIME`] of that, without a reply |
//! | fills its link | anywhere, until the next packet | when it falls silent |
//!
//! Workers that share a connection fall silent only if their replies stay away: [`super::holding`] sees to that.
//!
//! Large requests that follow each other look like one pipeline. The node tells them apart only to spare them an error at
//! a stop: see [`Boundary::is_single_request`].

use std::time::Duration;
use tokio::time::Instant;

/// A client on a busy machine may take almost this long for the next piece of its pipeline.
const SILENCE: Duration = Duration::from_millis(250);
/// After a full packet, the next one may have been lost. The client's kernel resends it within this time.
const SILENCE_AFTER_FULL_PACKET: Duration = Duration::from_secs(1);
/// A client that has more to send fills its packets.
pub(super) const PACKET_BYTES_MIN: usize = 1 << 10;
/// What TCP puts into a packet on Ethernet, with and without timestamps. Such a packet ends between commands by chance.
const FULL_PACKET_BYTES: [usize; 2] = [1_448, 1_460];
/// Bytes that follow others sooner are the rest of what the client has sent at once.
const PAUSE_MIN: Duration = Duration::from_millis(2);
/// Now and then a long pipeline has a short packet too, but not so many in a row.
const SMALL_BURSTS: u8 = 3;
const STEADY_TIME: Duration = Duration::from_secs(1);
/// A pause vouches for this multiple of its length. So no single one that is shorter than [`SILENCE`] ends a pipeline.
const PAUSE_WEIGHT: u32 = 4;
/// After five silent seconds, redis-py repeats a whole pipeline and tells nobody.
const REPLY_WAIT_MAX: Duration = Duration::from_millis(4_300);

/// Where the bytes that have arrived end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Position {
    InsideCommand,
    BetweenCommands,
}

/// The held replies that cannot wait any longer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Overdue {
    All,
    /// The client still sends. If each reply made a worker send again, it would never fall silent.
    One,
}

#[derive(Default)]
pub(super) struct Boundary {
    open: Option<OpenPipeline>,
    /// The requests since the client was last idle. A transaction counts as one.
    requests: usize,
    /// Only one request came before that time.
    follows_single_request: bool,
}

struct OpenPipeline {
    burst: Burst,
    /// How many small bursts must still come before one that ends the pipeline.
    small_bursts_left: u8,
    last_arrival: Instant,
    /// Where the node has run out of input, since the last arrival.
    paused_at: Option<Position>,
    /// The time in which the client has sent steadily, less that in which it has filled its link.
    steady_time: Duration,
    /// The time of the last reply, or else of the first arrival.
    waits_since: Instant,
    next_overdue: Overdue,
}

/// What has arrived since the client last paused between commands.
struct Burst {
    /// Or the time of the last reply, if that is later.
    began: Instant,
    bytes: usize,
    /// The longest pause in it, which shows the pace of the link.
    packet_gap: Duration,
    follows_pause: bool,
}

impl Burst {
    const fn new(began: Instant, follows_pause: bool) -> Self {
        Self {
            began,
            bytes: 0,
            packet_gap: Duration::ZERO,
            follows_pause,
        }
    }

    const fn is_small(&self) -> bool {
        self.follows_pause && self.bytes < PACKET_BYTES_MIN
    }

    fn silence(&self) -> Duration {
        if self.is_full_packets() {
            SILENCE_AFTER_FULL_PACKET
        } else {
            SILENCE
        }
    }

    fn is_full_packets(&self) -> bool {
        (FULL_PACKET_BYTES.iter()).any(|bytes| self.bytes.is_multiple_of(*bytes))
    }
}

impl OpenPipeline {
    const fn new(now: Instant) -> Self {
        Self {
            burst: Burst::new(now, true),
            small_bursts_left: 0,
            last_arrival: now,
            paused_at: None,
            steady_time: Duration::ZERO,
            waits_since: now,
            next_overdue: Overdue::All,
        }
    }

    fn end_pause(&mut self, position: Position, now: Instant) {
        let pause = now.duration_since(self.last_arrival);
        if position == Position::InsideCommand || self.burst.is_full_packets() {
            self.burst.packet_gap = self.burst.packet_gap.max(pause);
            return;
        }
        let cycle = now.duration_since(self.burst.began);
        let idle = pause.saturating_sub(self.burst.packet_gap);
        let steady = idle.saturating_mul(PAUSE_WEIGHT).min(cycle);
        let filled = cycle.saturating_sub(steady);
        self.steady_time = self.steady_time.saturating_add(steady).saturating_sub(filled);
        self.small_bursts_left = if self.burst.is_small() {
            self.small_bursts_left.saturating_sub(1)
        } else {
            SMALL_BURSTS - 1
        };
        self.burst = Burst::new(now, pause >= PAUSE_MIN);
    }

    fn ends_between_commands(&self, now: Instant) -> bool {
        let is_small = self.burst.is_small() && self.small_bursts_left == 0;
        let is_silent = now.duration_since(self.last_arrival) >= self.burst.silence();
        is_silent || is_small || self.steady_time >= STEADY_TIME
    }
}

impl Boundary {
    /// Returns whether bytes have arrived since the end of the last pipeline.
    pub(super) const fn is_open(&self) -> bool {
        self.open.is_some()
    }

    pub(super) fn handle_arrival(&mut self, bytes: usize, now: Instant) {
        let open = self.open.get_or_insert_with(|| OpenPipeline::new(now));
        if let Some(position) = open.paused_at.take() {
            open.end_pause(position, now);
        }
        open.burst.bytes = open.burst.bytes.saturating_add(bytes);
        open.last_arrival = now;
    }

    pub(super) const fn handle_reply(&mut self, now: Instant) {
        if let Some(open) = &mut self.open {
            open.waits_since = now;
            // The client may have paused for this reply, between two pipelines. That says nothing about the next one.
            open.steady_time = Duration::ZERO;
            open.burst.began = now;
        }
    }

    /// Call it when no input is left. Returns whether the pipeline ends here. The next arrival then begins another.
    pub(super) fn handle_pause(&mut self, position: Position, now: Instant) -> bool {
        let ends = |open: &mut OpenPipeline| {
            open.paused_at = Some(position);
            position == Position::BetweenCommands && open.ends_between_commands(now)
        };
        self.open.take_if(ends).is_some()
    }

    pub(super) const fn handle_request(&mut self) {
        self.requests = self.requests.saturating_add(1);
    }

    /// Call it when all requests have run, and no byte of another has arrived.
    pub(super) const fn handle_idle(&mut self) {
        if self.requests > 0 {
            self.follows_single_request = self.requests == 1;
            self.requests = 0;
        }
    }

    /// Returns whether the client has waited for the request before its latest one, and has sent both alone.
    pub(super) const fn is_single_request(&self) -> bool {
        self.follows_single_request && self.requests == 1
    }

    /// Call it while replies are held.
    pub(super) fn take_overdue(&mut self, now: Instant) -> Option<Overdue> {
        let open = self.open.as_mut()?;
        if now.duration_since(open.waits_since) < REPLY_WAIT_MAX {
            return None;
        }
        open.waits_since = now;
        Some(std::mem::replace(&mut open.next_overdue, Overdue::One))
    }

    /// Returns how long it takes until the time alone changes an answer.
    pub(super) fn timeout(&self, holds_replies: bool, now: Instant) -> Option<Duration> {
        let open = self.open.as_ref()?;
        let left = |limit: Duration, since| limit.saturating_sub(now.duration_since(since));
        let may_end = open.paused_at == Some(Position::BetweenCommands);
        let silence = may_end.then(|| left(open.burst.silence(), open.last_arrival));
        let reply = holds_replies.then(|| left(REPLY_WAIT_MAX, open.waits_since));
        silence.into_iter().chain(reply).min()
    }
}
