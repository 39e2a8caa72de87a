//! The tapes of all nodes of a real cluster, merged into one list of events, sorted by time.

use crate::settings::Settings;
use raft::{Envelope, Instant, Message, Micros, Node, NodeId};
use raft_tape::{Chunk, Life, Step, TapeError};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// A message that has not arrived within this time counts as lost, unless it carries a snapshot. While the
/// tapes are growing, a run must stay at least this far behind their end. Otherwise, the run could not know
/// which messages will arrive.
const ARRIVAL_TIMEOUT: Micros = Micros::from_millis(200);
/// An event is out of order if it happened more than this time before `MergedTapes::complete` when it was added:
/// see [`Tapes::in_order`].
const LATE_THRESHOLD: Micros = Micros::from_millis(500);

/// The tapes of a real cluster's nodes, as one list of events. Clones share the list, so that it can grow
/// during a replay.
#[derive(Clone, Debug, Default)]
pub struct Tapes(Arc<Mutex<MergedTapes>>);

#[derive(Debug, Default)]
pub(super) struct MergedTapes {
    /// The beginning of the run, in microseconds since 1970.
    origin: u64,
    /// The merged events, without the oldest `dropped` ones. The position of an event counts from the
    /// beginning of the run, including dropped events.
    events: VecDeque<Arc<RealEvent>>,
    dropped: usize,
    /// Positions of arrived messages, by sender and receiver.
    arrivals: BTreeMap<(NodeId, NodeId), VecDeque<usize>>,
    node_tapes: BTreeMap<NodeId, NodeTape>,
    /// Events of nodes that have no tape: a process ended, or a node does not answer. They are not in the
    /// merged list yet.
    events_without_tape: VecDeque<RealEvent>,
    /// `events` has everything that happened before this time.
    complete: Instant,
    /// `true` if no more events will be added.
    is_closed: bool,
    /// `true` if events were added so late that the replay shows them noticeably after they happened.
    has_late_events: bool,
}

/// The tape of a node, with the events that were read but not merged yet.
#[derive(Clone, Debug)]
struct NodeTape {
    life: Life,
    /// Events at or after `complete`. They are not in the merged list yet.
    waiting: VecDeque<RealEvent>,
}

/// Something that happened to a node of a real cluster.
#[derive(Clone, Debug)]
pub(crate) struct RealEvent {
    /// When the replay shows it.
    pub(crate) at: Instant,
    /// When it happened. Earlier than `at` if the event was added late.
    happened: Instant,
    /// The time on the node's clock when the event happened.
    pub(crate) local: Instant,
    pub(crate) node: NodeId,
    pub(crate) what: RealEventKind,
}

#[derive(Clone, Debug)]
pub(crate) enum RealEventKind {
    /// The tape of a node begins, or continues after a gap. The node has this state.
    TapeStart {
        node: Box<State>,
        /// The number of earlier starts if the node has just started. `None` if it was already running.
        started: Option<u64>,
    },
    Step(Step),
    /// The node's process has ended.
    Ended,
    /// The tape has a gap from here until the node's next event.
    Gap,
}

/// Wraps a node, so that its `Debug` output is short.
#[derive(Clone)]
pub(crate) struct State(pub(crate) Node);

impl std::fmt::Debug for State {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "node {} in term {}", self.0.id(), self.0.term())
    }
}

impl Tapes {
    /// Merges the first chunks of the tapes of all nodes. They must contain all events before `now`, which is
    /// in microseconds since 1970.
    ///
    /// The run begins at the first time for which the state of every running node is known. Nodes that
    /// started later join the run at their start.
    ///
    /// # Errors
    /// A chunk is damaged, or was written by a later version. Or the cluster has a node with a higher number
    /// than [`Settings::NODES_MAX`].
    pub fn new(pieces: &[Chunk], now: u64) -> Result<Self, TapeError> {
        let tapes = Self::default();
        let begins_mid_run = |chunk: &&Chunk| chunk.state.is_some() && !begins_at_node_start(chunk);
        let start_times = pieces
            .iter()
            .map(|chunk| (begins_mid_run(&chunk), unix_micros(chunk.life, chunk.since)));
        let (known, started): (Vec<_>, Vec<_>) = start_times.partition(|(is_known, _)| *is_known);
        let origin = known.iter().map(|(_, at)| *at).max();
        let origin = origin.or_else(|| started.iter().map(|(_, at)| *at).min());
        tapes.merged().origin = origin.unwrap_or(now);
        for chunk in pieces {
            tapes.add(chunk)?;
        }
        tapes.complete_until(now);
        Ok(tapes)
    }

    pub(super) fn merged(&self) -> MutexGuard<'_, MergedTapes> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The beginning of the run, in microseconds since 1970.
    #[must_use]
    pub fn origin(&self) -> u64 {
        self.merged().origin
    }

    /// Adds a later chunk of a node's tape. Its events can be played after the next call of
    /// [`Tapes::complete_until`].
    ///
    /// # Errors
    /// The same as those of [`Tapes::new`].
    pub fn add(&self, chunk: &Chunk) -> Result<(), TapeError> {
        let (state, steps) = (chunk.node().transpose()?, chunk.steps()?);
        check_node_ids(chunk.life.node, state.as_ref(), &steps)?;
        self.merged().add(chunk, state, steps);
        Ok(())
    }

    /// Reports that the process of a node has ended. The last steps before a crash are not on the tape, so
    /// the replay of the node ends with the last recorded step.
    pub fn ended(&self, node: NodeId) {
        self.merged().add_end(node, RealEventKind::Ended);
    }

    /// Reports that a node does not answer. The run contains none of its steps until its tape can be read
    /// again, so [`Cluster::is_unobserved`](crate::Cluster::is_unobserved) returns `true` for it until then.
    pub fn silent(&self, node: NodeId) {
        self.merged().add_end(node, RealEventKind::Gap);
    }

    /// Reports that all events before `now` have been added, so that they can be played. `now` is in
    /// microseconds since 1970.
    pub fn complete_until(&self, now: u64) {
        let mut merged = self.merged();
        let until = Instant(now.saturating_sub(merged.origin));
        merged.release(until);
    }

    /// Reports that no more events will be added, so that the tapes can be played to their end.
    pub fn close(&self) {
        let mut merged = self.merged();
        merged.release(Instant(u64::MAX));
        merged.is_closed = true;
    }

    /// Returns a copy of the tapes in which each event is at the time when it happened.
    ///
    /// If a node does not answer for some time, its events are added late. A replay has then already passed
    /// the time when they happened, so it shows them too late. Returns `None` if there are no such events, or
    /// if the replay of a long tape has dropped the oldest events.
    #[must_use]
    pub fn in_order(&self) -> Option<Self> {
        let merged = self.merged();
        if !merged.has_late_events || merged.dropped > 0 {
            return None;
        }
        let mut ordered = MergedTapes {
            origin: merged.origin,
            node_tapes: merged.node_tapes.clone(),
            events_without_tape: merged.events_without_tape.clone(),
            complete: merged.complete,
            is_closed: merged.is_closed,
            ..MergedTapes::default()
        };
        let mut events: Vec<_> = merged.events.iter().cloned().collect();
        drop(merged);
        for source in ordered.node_tapes.values_mut() {
            while let Some(event) = source
                .waiting
                .pop_front_if(|event| event.happened < ordered.complete)
            {
                events.push(Arc::new(event));
            }
        }
        // Remove a gap if the next event of the same node is a step: the missing part of the tape was added
        // later.
        let mut next_is_step = BTreeMap::new();
        events.reverse();
        events.retain(|event| {
            let next = next_is_step.insert(event.node, matches!(event.what, RealEventKind::Step(_)));
            !(matches!(event.what, RealEventKind::Gap) && next == Some(true))
        });
        events.reverse();
        sort_by_time(&mut events, |event| event.happened);
        for event in events {
            ordered.push(if event.at == event.happened {
                event
            } else {
                let at = event.happened;
                Arc::new(RealEvent {
                    at,
                    ..RealEvent::clone(&event)
                })
            });
        }
        Some(Self(Arc::new(Mutex::new(ordered))))
    }

    /// The number of events in the list so far, including those that were played and dropped.
    #[must_use]
    pub fn events(&self) -> usize {
        self.merged().end()
    }
}

/// Checks that the replay can show all nodes that a chunk of a tape mentions: the recorded node, the members
/// of the cluster, and the senders of messages.
fn check_node_ids(node: NodeId, state: Option<&Node>, steps: &[(Instant, Step)]) -> Result<(), TapeError> {
    let members = state.map(|state| state.configuration().members());
    let senders = steps.iter().filter_map(|(_, step)| match step {
        Step::Message(envelope) => Some(envelope.from),
        _ => None,
    });
    let mut nodes = members.into_iter().flatten().chain(senders).chain([node]);
    let highest = Settings::NODES_MAX;
    match nodes.find(|node| node.0 > highest) {
        Some(node) => Err(TapeError::HighNumber { node, highest }),
        None => Ok(()),
    }
}

fn unix_micros(life: Life, at: Instant) -> u64 {
    life.epoch.saturating_add(at.0)
}

/// Returns `true` if a chunk begins with the start of its node.
fn begins_at_node_start(chunk: &Chunk) -> bool {
    chunk.next.part == 0 && chunk.state.is_some()
}

impl MergedTapes {
    /// The position of the next event that will be added.
    fn end(&self) -> usize {
        self.dropped + self.events.len()
    }

    pub(super) fn get(&self, position: usize) -> Option<&Arc<RealEvent>> {
        self.events.get(position.checked_sub(self.dropped)?)
    }

    /// Adds an event directly after the last known step of a node.
    fn add_end(&mut self, node: NodeId, what: RealEventKind) {
        let waiting = match self.node_tapes.get_mut(&node) {
            Some(source) => &mut source.waiting,
            None => &mut self.events_without_tape,
        };
        let at = waiting.back().map_or(self.complete, |event| event.at);
        waiting.push_back(RealEvent {
            at,
            happened: at,
            local: Instant(at.0),
            node,
            what,
        });
    }

    fn add(&mut self, chunk: &Chunk, state: Option<Node>, steps: Vec<(Instant, Step)>) {
        let (life, node) = (chunk.life, chunk.life.node);
        let (origin, complete) = (self.origin, self.complete);
        // A replay may already have reached `complete`. So an event that happened earlier but is added only
        // now is played at `complete`.
        let time = |local| Instant(unix_micros(life, local).saturating_sub(origin));
        let starts = begins_at_node_start(chunk);
        // The epoch of a run changes if the clocks were compared again, for example after the machine has
        // slept.
        if self
            .node_tapes
            .get(&node)
            .is_some_and(|source| source.life.run != life.run)
        {
            self.add_end(node, RealEventKind::Ended);
        }
        let source = self.node_tapes.entry(node).or_insert_with(|| NodeTape {
            life,
            waiting: VecDeque::new(),
        });
        let is_new = source.life.run != life.run;
        source.life = life;
        let mut steps = steps.into_iter().peekable();
        if let Some(mut state) = state {
            let started = (starts || is_new).then(|| life.run.saturating_sub(1));
            let mut local = chunk.since;
            if started.is_none() {
                // Apply the steps that happened before the beginning of the run to `state` immediately. Stop
                // only after a `Polled` step, when the node has no pending outputs.
                let mut is_polled = true;
                while let Some((at, step)) =
                    steps.next_if(|(at, _)| !is_polled || unix_micros(life, *at) < origin)
                {
                    is_polled = matches!(step, Step::Polled);
                    step.play(&mut state, at);
                    local = at;
                }
            }
            let happened = time(local);
            source.waiting.push_back(RealEvent {
                at: happened.max(complete),
                happened,
                local,
                node,
                what: RealEventKind::TapeStart {
                    node: Box::new(State(state)),
                    started,
                },
            });
        }
        let first = steps.peek().map(|(local, _)| time(*local));
        self.has_late_events |= first.is_some_and(|first| first.plus(LATE_THRESHOLD) < complete);
        source.waiting.extend(steps.map(|(local, step)| {
            let happened = time(local);
            RealEvent {
                at: happened.max(complete),
                happened,
                local,
                node,
                what: RealEventKind::Step(step),
            }
        }));
    }

    /// Moves the end of a process to a time after the arrival of its last message at another node. The last
    /// steps before a crash are not on the tape, so the process ended later than its last known step.
    fn adjust_end_times(&mut self) {
        let arrivals = self.node_tapes.values().flat_map(|source| &source.waiting);
        let arrivals = arrivals.filter_map(|event| match &event.what {
            RealEventKind::Step(Step::Message(envelope)) => Some((envelope.from, event.at)),
            _ => None,
        });
        let ended = |source: &NodeTape| {
            let is_end = |event: &RealEvent| matches!(event.what, RealEventKind::Ended);
            source.waiting.iter().position(is_end)
        };
        let mut ends: crate::SortedMap<_, _> = self
            .node_tapes
            .iter()
            .filter_map(|(node, source)| {
                let end = ended(source)?;
                let next = source
                    .waiting
                    .get(end + 1)
                    .map_or(Instant(u64::MAX), |next| next.at);
                Some((*node, (end, source.waiting[end].at, next)))
            })
            .collect();
        if ends.is_empty() {
            return;
        }
        for (from, at) in arrivals {
            if let Some((_, end, next)) = ends.get_mut(&from)
                && at <= *next
            {
                // One microsecond later, because events of the same time are sorted by node.
                *end = at.plus(Micros(1)).max(*end).min(*next);
            }
        }
        for (&node, &(slot, at, _)) in ends.iter() {
            if let Some(source) = self.node_tapes.get_mut(&node) {
                let end = &mut source.waiting[slot];
                (end.at, end.happened) = (at, at);
            }
        }
    }

    /// Moves the waiting events before `until` to `events`, sorted by time.
    fn release(&mut self, until: Instant) {
        self.adjust_end_times();
        let mut ready = Vec::new();
        let waiting = self.node_tapes.values_mut().map(|source| &mut source.waiting);
        for waiting in waiting.chain([&mut self.events_without_tape]) {
            while let Some(event) = waiting.pop_front_if(|event| event.at < until) {
                ready.push(Arc::new(event));
            }
        }
        sort_by_time(&mut ready, |event| event.at);
        for event in ready {
            self.push(event);
        }
        self.complete = self.complete.max(until);
    }

    fn push(&mut self, event: Arc<RealEvent>) {
        if let RealEventKind::Step(Step::Message(envelope)) = &event.what {
            let link = (envelope.from, envelope.to);
            let position = self.end();
            self.arrivals.entry(link).or_default().push_back(position);
        }
        self.events.push_back(event);
    }

    /// The time until which a run can be played.
    pub(super) fn playable(&self) -> Instant {
        if self.is_closed {
            return Instant(u64::MAX);
        }
        Instant(self.complete.0.saturating_sub(ARRIVAL_TIMEOUT.0))
    }
}

/// The position of a replay in the list of events.
#[derive(Clone, Debug)]
pub(crate) struct TapeCursor {
    pub(super) tapes: Tapes,
    /// The position of the first event that was not played.
    pub(super) next: usize,
    /// The positions of later events that were played already.
    pub(super) played: BTreeSet<usize>,
    /// Messages in flight at this point of the replay, as the positions of their arrivals in the list of
    /// events.
    pub(super) expected: BTreeMap<(NodeId, NodeId), VecDeque<usize>>,
}

impl TapeCursor {
    pub(crate) const fn new(tapes: Tapes) -> Self {
        Self {
            tapes,
            next: 0,
            played: BTreeSet::new(),
            expected: BTreeMap::new(),
        }
    }

    pub(crate) fn playable(&self) -> Instant {
        self.tapes.merged().playable()
    }

    /// Drops the events before the position of this replay from the shared list.
    pub(crate) fn forget(&self) {
        let mut merged = self.tapes.merged();
        let dropped = self.next.saturating_sub(merged.dropped).min(merged.events.len());
        merged.events.drain(..dropped);
        merged.dropped += dropped;
        let first = merged.dropped;
        for arrivals in merged.arrivals.values_mut() {
            while arrivals.pop_front_if(|position| *position < first).is_some() {}
        }
    }

    /// Returns the event at a position that [`TapeCursor::choose`] has returned.
    pub(crate) fn take(&mut self, position: usize) -> Option<Arc<RealEvent>> {
        let event = self.tapes.merged().get(position).cloned();
        self.played.insert(position);
        while self.played.remove(&self.next) {
            self.next += 1;
        }
        event
    }

    /// Returns `true` if the tape of a node continues after this point of the replay.
    pub(super) fn covers(&self, node: NodeId) -> bool {
        let merged = self.tapes.merged();
        let mut positions = self.next..merged.end();
        let next = positions.find_map(|position| {
            let event = merged.get(position)?;
            (event.node == node && !self.played.contains(&position)).then_some(event)
        });
        next.is_none_or(|next| matches!(next.what, RealEventKind::Step(_)))
    }

    /// Returns when a message that was sent at `now` arrives. `None` if it is lost.
    pub(crate) fn arrival(&mut self, envelope: &Envelope, now: Instant) -> Option<Instant> {
        let link = (envelope.from, envelope.to);
        let merged = self.tapes.merged();
        let arrivals = merged.arrivals.get(&link)?;
        let expected = self.expected.entry(link).or_default();
        while expected.pop_front_if(|position| *position < self.next).is_some() {}
        let is_snapshot = matches!(envelope.message, Message::InstallSnapshot(_));
        let first = arrivals.partition_point(|position| *position < self.next);
        for position in arrivals.range(first..) {
            let event = merged.get(*position)?;
            if !is_snapshot && event.at > now.plus(ARRIVAL_TIMEOUT) {
                return None;
            }
            let is_same = match &event.what {
                RealEventKind::Step(Step::Message(arrived)) => is_same(arrived, envelope),
                RealEventKind::Step(_)
                | RealEventKind::TapeStart { .. }
                | RealEventKind::Ended
                | RealEventKind::Gap => false,
            };
            if is_same && !expected.contains(position) && !self.played.contains(position) {
                let slot = expected.partition_point(|other| other < position);
                expected.insert(slot, *position);
                return Some(event.at);
            }
        }
        None
    }
}

/// Returns `true` if the message that arrived is the one that was sent. For snapshots, only the term is
/// compared: a host sends its latest snapshot, which may be newer than the one in the message from its core.
pub(crate) fn is_same(arrived: &Envelope, sent: &Envelope) -> bool {
    match (&arrived.message, &sent.message) {
        (Message::InstallSnapshot(_), Message::InstallSnapshot(_)) => arrived.term == sent.term,
        _ => arrived == sent,
    }
}

/// Keeps the order of events with the same time, so the events of one node stay in order.
fn sort_by_time(events: &mut [Arc<RealEvent>], time: fn(&RealEvent) -> Instant) {
    events.sort_by_cached_key(|event| time(event).0);
}
