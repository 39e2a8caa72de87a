//! The state of the handshake with each other node.

use crate::Members;
use crate::clock::wall::{Range, WallClocks, has_stepped};
use crate::clock::{LogClock, Reading};
use crate::engine::own::Own;
use crate::handshake::checks::{
    Caller, Halt, Rejection, check_hello, is_refused_for_delay, is_stranger, refusal_to_log, refused_by,
};
use crate::handshake::founding::Founding;
use crate::handshake::hello::{DiskState, Hello};
use crate::host::{Host, after};
use raft::{Configuration, Envelope, NodeId, Term};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Interval between two hellos to each member.
const ROUND_INTERVAL: Duration = Duration::from_secs(1);
/// Shortest interval between two hellos to a node for which messages are waiting.
const RETRY_INTERVAL: Duration = Duration::from_millis(20);
/// A peer never counts as lost after fewer rounds without a message, because its hellos may just miss one round.
const LOST_AFTER_ROUNDS_MIN: u32 = 2;
/// How long the reading of a peer's clock counts.
const CLOCK_READING_TTL: Duration = Duration::from_secs(10);
/// A hello that takes this much longer than usual has waited in a queue, so its time of the log is stale.
const EXTRA_DELAY_MAX: Duration = Duration::from_millis(50);
/// The usual delay rises by at most this with each hello.
const USUAL_DELAY_STEP: Duration = Duration::from_millis(10);
/// The number of messages that wait for a peer's hello. Raft repeats the ones that are dropped.
const HELD_MESSAGES_MAX: usize = 8;
/// The number of peers that are remembered. Senders beyond it are ignored.
const PEERS_MAX: usize = 1_000;
/// Longer refusals are cut off, in characters.
const REFUSAL_LENGTH_MAX: usize = 500;

pub(crate) struct Peers {
    pub(super) own: Own,
    members: Members,
    pub(super) clock: LogClock,
    host: Arc<dyn Host>,
    peers: BTreeMap<NodeId, Peer>,
    /// For hellos. It includes forward steps of the wall clock, because a hello may have waited through a sleep.
    uptime: Reading,
    /// A copy of [`LogClock::own_wall`] that needs no lock.
    own_wall: Reading,
    next_round: Instant,
    /// A peer counts as lost after this many rounds without a message.
    lost_after: u32,
    /// `None` once this node's log has an entry.
    pub(crate) founding: Option<Founding>,
    /// The messages to send now.
    pub(crate) outbox: Vec<Envelope>,
}

#[derive(Default)]
struct Peer {
    /// Raft's messages pass, in both directions.
    is_open: bool,
    /// The start of the peer that this node has accepted.
    accepted: Option<DiskState>,
    /// The command version in the last hello that this node has accepted.
    version: Option<u32>,
    held: VecDeque<Envelope>,
    hello_sent: Option<Instant>,
    /// The peer's wall clock, and the longest that the hello with it can have been on its way.
    clock_reading: Option<(Reading, Duration)>,
    usual_delay: Option<Duration>,
    /// The monotonic clock of the accepted start.
    uptime: Option<Reading>,
    has_recent_message: bool,
    silent_rounds: u32,
    /// Its latest hello says that this node was removed.
    reports_removal: bool,
    /// The last warning about this peer, which is not repeated.
    warning: String,
}

impl Peers {
    pub(crate) fn new(
        own: Own,
        members: Members,
        clock: LogClock,
        host: Arc<dyn Host>,
        lost_after: Duration,
        founding: Option<Founding>,
    ) -> Self {
        let rounds = lost_after.as_millis().div_ceil(ROUND_INTERVAL.as_millis());
        Self {
            lost_after: u32::try_from(rounds)
                .unwrap_or(u32::MAX)
                .max(LOST_AFTER_ROUNDS_MIN),
            own,
            members,
            uptime: Reading {
                time: Duration::ZERO,
                at: clock.now(),
            },
            own_wall: clock.own_wall(),
            clock,
            next_round: host.now(),
            host,
            peers: BTreeMap::new(),
            founding,
            outbox: Vec::new(),
        }
    }

    pub(crate) const fn next_round(&self) -> Instant {
        self.next_round
    }

    fn peer(&mut self, node: NodeId) -> Option<&mut Peer> {
        let has_room = self.peers.len() < PEERS_MAX || self.peers.contains_key(&node);
        has_room.then(|| self.peers.entry(node).or_default())
    }

    /// Returns whether Raft's messages pass between this node and another one. If not, asks for a hello.
    pub(crate) fn is_open(&mut self, node: NodeId) -> bool {
        if self.peers.get(&node).is_some_and(|peer| peer.is_open) {
            return true;
        }
        self.repeat_hello(node, self.host.now());
        false
    }

    fn repeat_hello(&mut self, node: NodeId, now: Instant) {
        let sent = self.peers.get(&node).and_then(|peer| peer.hello_sent);
        if sent.is_none_or(|sent| now.duration_since(sent) >= RETRY_INTERVAL) {
            self.queue_hello(node, None);
        }
    }

    /// Returns whether a message from this node may be handled.
    pub(crate) fn admits(&mut self, from: NodeId) -> bool {
        let is_open = self.peer(from).is_some_and(|peer| {
            peer.has_recent_message = true;
            peer.is_open
        });
        is_open || self.is_open(from)
    }

    /// Keeps a message until its receiver has accepted this node.
    pub(crate) fn hold(&mut self, envelope: Envelope) {
        if let Some(peer) = self.peer(envelope.to) {
            if peer.held.len() == HELD_MESSAGES_MAX {
                peer.held.pop_front();
            }
            peer.held.push_back(envelope);
        }
    }

    fn open(&mut self, node: NodeId) {
        if let Some(peer) = self.peers.get_mut(&node) {
            // While the peer stays open, a warning is about another node with its number.
            if !std::mem::replace(&mut peer.is_open, true) {
                peer.warning.clear();
            }
            self.outbox.extend(peer.held.drain(..));
        }
    }

    /// Returns a node that the sender asks to add.
    ///
    /// # Errors
    /// The hello shows that this node has the wrong data, so it must end.
    pub(crate) fn handle_hello(
        &mut self,
        envelope: &Envelope,
        configuration: &Configuration,
    ) -> Result<Option<NodeId>, Halt> {
        let (from, own, now) = (envelope.from, self.own, self.clock.now());
        let Some(hello) = Hello::read(envelope) else {
            return Ok(None);
        };
        if (envelope.to, envelope.cluster) != (own.node, own.cluster) || from == own.node {
            self.warn(from, format!(
                "node {from} of cluster {:08x} looks for node {} here, and this is node {} of cluster {:08x}: check the \
                 addresses, the first members and the name of the cluster",
                envelope.cluster.0, envelope.to, own.node, own.cluster.0
            ));
            return Ok(None);
        }
        let Some(peer) = self.peer(from) else {
            return Ok(None);
        };
        let is_accepted = peer
            .accepted
            .is_some_and(|start| start.is_same_run(hello.own.id(), hello.own.run));
        let caller = Caller {
            node: from,
            disk: hello.own.id(),
            run: hello.own.run,
            // A hello may arrive after a later announcement of its sender.
            has_entry: if is_accepted {
                u64::MAX
            } else {
                hello.own.has_entry
            },
            version: hello.version,
            cluster: hello.cluster,
        };
        let is_empty = self.founding.is_some();
        let verdict = check_hello(caller, &hello, own, is_empty, &self.members);
        let Some(peer) = self.peers.get_mut(&from) else {
            return Ok(None);
        };
        peer.reports_removal = hello.is_removed && verdict.is_ok();
        let refusal = match verdict {
            Err(Rejection::Halt(reason)) => return Err(reason),
            Err(Rejection::Refuse(refusal)) => {
                // Another start of the peer holds its messages back by itself, so it need not shut out this one.
                if is_accepted || peer.accepted.is_none() {
                    (peer.is_open, peer.accepted, peer.clock_reading) = (false, None, None);
                }
                self.warn(
                    from,
                    format!("refuses node {from}: {}", refusal_to_log(from, &refusal)),
                );
                Some(refusal)
            }
            Ok(()) => {
                (peer.accepted, peer.has_recent_message, peer.version) =
                    (Some(hello.own), true, Some(hello.version));
                let time = Duration::from_micros(hello.uptime_us);
                peer.uptime = Some(Reading { time, at: now });
                self.members.set_configured_address(from, &hello.address);
                None
            }
        };
        let is_mutual = refusal.is_none()
            && hello
                .accepted
                .is_some_and(|start| start.is_same_run(own.disk, own.run));
        let opened = self.outbox.len();
        if is_mutual {
            // Only an answer shows that the hello is recent. Any other may come from a disk that is long gone.
            self.members.record_disk(from, caller.disk);
            self.open(from);
            self.read_clocks(from, &hello, configuration);
            if let Some(founding) = &mut self.founding {
                founding.meet(from, &hello);
            }
        } else if !hello.refusal.is_empty()
            && (hello.refused).is_none_or(|start| start.is_same_run(own.disk, own.run))
            && !is_stranger(hello.cluster, &self.members)
            && !is_refused_for_delay(&hello.refusal, envelope, own, &self.members)
        {
            let text: String = hello
                .refusal
                .chars()
                .filter(|c| !c.is_control())
                .take(REFUSAL_LENGTH_MAX)
                .collect();
            self.warn(from, refused_by(from, &text));
        }
        // A removed node still regards the connection as open, so it does not ask.
        if hello.wants_answer
            || (hello.refusal.is_empty() && refusal.is_some() && self.members.is_removed(from))
        {
            self.queue_hello(from, refusal.map(|text| (hello.own, text)));
            // The peer drops messages that arrive before the hello.
            self.outbox[opened..].rotate_right(1);
        }
        Ok(hello.add.map(NodeId).filter(|_| is_mutual))
    }

    pub(crate) fn ask_to_add(&mut self, leader: NodeId, node: NodeId) {
        let hello = Hello {
            add: Some(node.0),
            ..self.hello(leader)
        };
        self.outbox.push(hello.envelope(self.own, leader));
    }

    /// Returns whether the peers say that this node was removed. A leader that is heard knows best.
    pub(crate) fn report_removal(&self, leader: Option<NodeId>) -> bool {
        match leader.and_then(|leader| self.peers.get(&leader)) {
            Some(leader) if leader.silent_rounds < LOST_AFTER_ROUNDS_MIN => leader.reports_removal,
            _ => leader != Some(self.own.node) && self.peers.values().any(|peer| peer.reports_removal),
        }
    }

    /// Returns the command version that a node understands, if this node has met it.
    pub(crate) fn version(&self, node: NodeId) -> Option<u32> {
        self.peers.get(&node)?.version
    }

    pub(crate) fn is_unreachable(&self, node: NodeId) -> bool {
        (self.peers.get(&node)).is_some_and(|peer| peer.silent_rounds >= self.lost_after)
    }

    #[cfg(test)]
    pub(super) fn last_warning(&self, node: NodeId) -> &str {
        &self.peers[&node].warning
    }

    fn warn(&mut self, node: NodeId, text: String) {
        if let Some(peer) = self.peer(node).filter(|peer| peer.warning != text) {
            log::warn!("{text}");
            peer.warning = text;
        }
    }

    fn hello(&self, to: NodeId) -> Hello {
        let (peer, now) = (self.peers.get(&to), self.clock.now());
        let micros = |time: Duration| u64::try_from(time.as_micros()).unwrap_or(u64::MAX);
        let (timeline, log_time_ms) = self.clock.latest().unwrap_or_default();
        Hello {
            accepted: peer.and_then(|peer| peer.accepted),
            uptime_us: micros(self.uptime.time_at(now)),
            your_uptime_us: peer.and_then(|peer| Some(micros(peer.uptime?.time_at(now)))),
            timeline: timeline.0,
            log_time_ms,
            ..Hello::new(self.own, to, &self.members)
        }
    }

    fn queue_hello(&mut self, to: NodeId, refusal: Option<(DiskState, String)>) {
        let (own, now, hello) = (self.own, self.host.now(), self.hello(to));
        let steady_now = self.clock.now();
        let Some(peer) = self.peer(to) else { return };
        peer.hello_sent = Some(now);
        let hello = Hello {
            accepted: peer.accepted.filter(|_| refusal.is_none()),
            wants_answer: (!peer.is_open || peer.wall_clock(steady_now).is_none()) && refusal.is_none(),
            refused: refusal.as_ref().map(|(start, _)| *start),
            refusal: refusal.map(|(_, text)| text).unwrap_or_default(),
            ..hello
        };
        self.outbox.push(hello.envelope(own, to));
    }

    pub(crate) fn greet_members(&mut self, configuration: &Configuration) {
        for node in configuration.members() {
            if node != self.own.node {
                self.queue_hello(node, None);
            }
        }
    }

    /// Sends a hello to all members if a round is due. Returns whether it was.
    pub(crate) fn run_round(&mut self, configuration: &Configuration) -> bool {
        let now = self.host.now();
        if now < self.next_round {
            return false;
        }
        self.next_round = after(now, ROUND_INTERVAL);
        for (node, peer) in &mut self.peers {
            peer.end_round(*node, configuration.is_member(*node), self.lost_after);
        }
        self.greet_members(configuration);
        self.greet_unmet(configuration);
        self.compare_clocks(configuration);
        true
    }

    /// A node that has joined since the founding is no member in an empty log, but it may be the only survivor.
    fn greet_unmet(&mut self, configuration: &Configuration) {
        if let Some(founding) = self.founding.clone()
            && configuration.is_voter(self.own.node)
        {
            for node in founding.unmet {
                if !configuration.is_member(node) {
                    self.queue_hello(node, None);
                }
            }
        }
    }

    /// Returns the voters with which no messages pass.
    pub(crate) fn missing(&self, configuration: &Configuration) -> Vec<NodeId> {
        let is_in_contact = |node: &NodeId| {
            *node == self.own.node
                || self
                    .peers
                    .get(node)
                    .is_some_and(|peer| peer.is_open && peer.silent_rounds == 0)
        };
        configuration
            .all_voters()
            .into_iter()
            .filter(|node| !is_in_contact(node))
            .collect()
    }

    fn read_clocks(&mut self, from: NodeId, hello: &Hello, configuration: &Configuration) {
        let (time, at) = (Duration::from_millis(hello.time_ms), self.clock.now());
        let sent = hello.your_uptime_us.map_or(Duration::MAX, Duration::from_micros);
        // The times in a hello are rounded down.
        let delay = (self.uptime.time_at(at).saturating_sub(sent)).saturating_add(Duration::from_millis(1));
        let Some(peer) = self.peers.get_mut(&from) else {
            return;
        };
        peer.clock_reading = Some((Reading { time, at }, delay));
        let usual =
            (peer.usual_delay).map_or(delay, |usual| delay.min(usual.saturating_add(USUAL_DELAY_STEP)));
        peer.usual_delay = Some(usual);
        if hello.timeline > 0 && delay.saturating_sub(usual) <= EXTRA_DELAY_MAX {
            let is_from_leader = self.members.leader() == Some(from);
            (self.clock).hear(Term(hello.timeline), hello.log_time_ms, delay, is_from_leader);
        }
        self.compare_clocks(configuration);
    }

    /// Compares the clocks again if this machine's was set, or the machine has slept. Returns how much time its steady
    /// clock may have missed.
    pub(crate) fn notice_step(&mut self, configuration: &Configuration, now: Instant) -> Option<Duration> {
        if !has_stepped(&*self.host, self.own_wall, now) {
            return self.clock.take_lag().inspect(|lag| self.age_clock_readings(*lag));
        }
        let before = std::mem::replace(&mut self.own_wall, self.clock.record_step());
        let slept = self
            .own_wall
            .time
            .saturating_sub(before.time_at(self.own_wall.at));
        self.uptime.time = self.uptime.time.saturating_add(slept);
        self.age_clock_readings(slept);
        for node in configuration.members() {
            if node != self.own.node {
                let hello = Hello {
                    wants_answer: true,
                    ..self.hello(node)
                };
                self.outbox.push(hello.envelope(self.own, node));
            }
        }
        self.compare_clocks(configuration);
        Some(slept)
    }

    fn age_clock_readings(&mut self, missed: Duration) {
        for (_, delay) in self
            .peers
            .values_mut()
            .filter_map(|peer| peer.clock_reading.as_mut())
        {
            *delay = delay.saturating_add(missed);
        }
    }

    fn compare_clocks(&self, configuration: &Configuration) {
        if let Some(wall) = self.wall_clocks(configuration) {
            self.clock.set_wall_clocks(wall);
        }
    }

    /// Returns the clocks of the voters, if those of a quorum are known.
    pub(crate) fn wall_clocks(&self, configuration: &Configuration) -> Option<WallClocks> {
        let (now, own) = (self.clock.now(), self.host.since_1970());
        let clock = |node: &NodeId| {
            if *node == self.own.node {
                return Some(Range { low: own, high: own });
            }
            self.peers.get(node)?.wall_clock(now)
        };
        let has_majority = |voters: &[NodeId]| {
            voters.is_empty() || voters.iter().filter_map(clock).count() > voters.len() / 2
        };
        let voters = configuration.all_voters();
        WallClocks::new(
            &voters.iter().filter_map(clock).collect::<Vec<_>>(),
            voters.len(),
            now,
        )
        .filter(|_| has_majority(configuration.voters()) && has_majority(configuration.outgoing()))
    }

    pub(crate) fn ask_for_clocks(&mut self, configuration: &Configuration) {
        let (now, own) = (self.host.now(), self.own.node);
        for node in configuration.all_voters().into_iter().filter(|node| *node != own) {
            self.repeat_hello(node, now);
        }
    }

    /// Returns how far this machine's clock is certainly ahead, and how far the clocks disagree, in seconds.
    pub(crate) fn clock_errors(&self, configuration: &Configuration) -> Option<(i64, u64)> {
        let wall = self.wall_clocks(configuration)?;
        Some((
            wall.error_seconds(self.host.since_1970()),
            wall.uncertainty().as_secs(),
        ))
    }
}

impl Peer {
    fn wall_clock(&self, now: Instant) -> Option<Range> {
        let (reading, delay) = self.clock_reading?;
        let low = reading.time_at(now);
        let high = low.saturating_add(delay);
        (now.duration_since(reading.at) < CLOCK_READING_TTL).then_some(Range { low, high })
    }

    fn end_round(&mut self, node: NodeId, is_member: bool, lost_after: u32) {
        let has_recent_message = std::mem::take(&mut self.has_recent_message);
        let was_lost = self.silent_rounds >= lost_after;
        self.silent_rounds = if has_recent_message {
            0
        } else {
            self.silent_rounds.saturating_add(1)
        };
        if is_member && self.accepted.is_some() {
            if self.silent_rounds == lost_after {
                log::warn!("has lost contact with node {node}");
            } else if was_lost && has_recent_message {
                log::info!("is in contact with node {node}");
            }
        }
    }
}
