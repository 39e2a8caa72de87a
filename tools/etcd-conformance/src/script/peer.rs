//! One of our nodes, with its disk and state machine. Collects the node's outputs until a script processes
//! them as one batch, which etcd calls a "Ready".
//!
//! The core returns more entries only after the previous ones are applied, but etcd does not wait. So this
//! module immediately reports to the core that the entries are applied, and stores them until the script
//! applies them.

use super::facts::{CommandOutput, Entry, HardState, LoggedEvent, SoftState};
use super::ours;
use crate::members;
use raft::{
    Change, Configuration, DropReason, Entries, Envelope, Event, Index, Input, InputError, Instant,
    MessageKind, Node, Output, Payload, Role, VoteRefusal, Write, WriteId,
};
use std::collections::{BTreeMap, VecDeque};

/// Committed entries that the core returned together.
#[derive(Clone, Debug, Default)]
pub(crate) struct ApplyPage {
    pub(crate) entries: Vec<Entry>,
    /// The configurations in `entries`.
    pub(super) configurations: Vec<Configuration>,
}

/// Work for etcd's append thread: writes, and the replies that wait for them.
#[derive(Debug)]
pub(crate) struct AppendWork {
    pub(super) number: u64,
    pub(super) writes: Vec<Write>,
    pub(super) replies: Vec<Envelope>,
}

/// A request that waits until the leader has committed an entry of its own term. Later requests wait behind
/// it.
#[derive(Clone, Debug)]
pub(crate) enum HeldRequest {
    Change(Change),
    Command(Vec<u8>),
}

pub(crate) struct Peer {
    pub(crate) id: u64,
    pub(crate) node: Node,
    pub(crate) now: Instant,
    pub(crate) asynchronous: bool,
    /// True if a Ready contains at most one page of entries to apply.
    pub(crate) pages: bool,
    pub(crate) held: VecDeque<HeldRequest>,
    /// The last applied configuration.
    pub(crate) applied_members: Option<Configuration>,
    pub(crate) applied: u64,
    /// The log entries on disk. Compacting the log or installing a snapshot removes entries.
    pub(crate) disk: BTreeMap<u64, Entry>,
    /// The log and the commit index according to this node's output so far.
    pub(crate) log_shown: BTreeMap<u64, Entry>,
    pub(crate) commit_shown: u64,
    pub(crate) handed_out: BTreeMap<u64, Entry>,
    /// All configurations that this node has used, in etcd's format.
    pub(crate) members_seen: Vec<String>,
    /// Log indexes at which this node has appended an empty entry instead of a change that it refused.
    pub(crate) replaced: Vec<u64>,
    /// Receivers of replies to messages from an old term, one for each reply.
    pub(crate) stale: Vec<u64>,
    /// An election timeout that a script has set. It lasts until the node's role changes.
    pub(crate) election_ticks: Option<u64>,
    /// The last time at which this leader checked that it reaches a majority.
    pub(crate) last_quorum_check: Option<Instant>,
    /// The state that was printed last.
    pub(crate) hard_state: HardState,
    pub(crate) soft_state: SoftState,
    pub(super) writes: Vec<Write>,
    pub(super) sends: Vec<Envelope>,
    pub(super) to_apply: VecDeque<ApplyPage>,
    pub(crate) append_work: VecDeque<AppendWork>,
    pub(crate) apply_work: VecDeque<ApplyPage>,
    /// For each message that waits for a write, the number of the Ready to which it belongs.
    pub(super) withheld: VecDeque<u64>,
    /// Messages that our node would already send, with the numbers of their Readys. etcd sends them later,
    /// when all writes of the same Ready have finished.
    pub(super) early: Vec<(u64, Envelope)>,
    /// Heartbeat replies that were sent when etcd sends them, although our node still withholds them.
    pub(super) replied_early: Vec<Envelope>,
    /// The number of Readys so far.
    pub(super) number: u64,
    /// A candidate's vote for itself. etcd counts it in the next Ready. With asynchronous writes, etcd counts
    /// it when the candidate's message to itself arrives.
    pub(crate) own_vote: Option<LoggedEvent>,
    /// The line `became follower`, for a node that has entered a later term. It is printed only if the node's
    /// role stays the same, because etcd prints a single line if both term and role change.
    term_raised_event: Option<LoggedEvent>,
}

impl Peer {
    pub(crate) fn new(
        id: u64,
        node: Node,
        members: Option<Configuration>,
        shown: &mut CommandOutput,
    ) -> Self {
        let base = node.log().base().index.get();
        let mut peer = Self {
            id,
            hard_state: ours::hard_state(&node),
            soft_state: ours::soft_state(&node),
            node,
            now: Instant::ZERO,
            asynchronous: false,
            pages: false,
            held: VecDeque::new(),
            applied_members: members,
            applied: base,
            disk: BTreeMap::new(),
            log_shown: BTreeMap::new(),
            commit_shown: base,
            handed_out: BTreeMap::new(),
            members_seen: Vec::new(),
            replaced: Vec::new(),
            stale: Vec::new(),
            election_ticks: None,
            last_quorum_check: None,
            writes: Vec::new(),
            sends: Vec::new(),
            to_apply: VecDeque::new(),
            append_work: VecDeque::new(),
            apply_work: VecDeque::new(),
            withheld: VecDeque::new(),
            early: Vec::new(),
            replied_early: Vec::new(),
            number: 0,
            own_vote: None,
            term_raised_event: None,
        };
        shown
            .members
            .insert(id, members::written(peer.applied_members.as_ref()));
        peer.poll(shown);
        peer
    }

    /// Advances the clock by a microsecond, so that each input has a different time.
    pub(crate) fn moment(&mut self) -> Instant {
        self.now = self.now.plus(raft::Micros(1));
        self.now
    }

    pub(crate) fn handle(&mut self, input: Input, shown: &mut CommandOutput) -> Result<(), InputError> {
        let now = self.moment();
        self.node.handle(now, input)?;
        self.poll(shown);
        Ok(())
    }

    /// Collects the node's outputs. Must be called after every input, because etcd creates its messages at
    /// that time.
    pub(crate) fn poll(&mut self, shown: &mut CommandOutput) {
        self.poll_with(shown, 0, &mut Vec::new());
        while let Some(held) = self.held.pop_front() {
            if self.node.role() != Role::Leader {
                self.held.clear();
                return;
            }
            let request = held.clone();
            if super::requests::make(self, request).is_none() {
                self.held.push_front(held);
                return;
            }
            self.poll_with(shown, 0, &mut Vec::new());
        }
    }

    /// Collects the node's outputs. The first `released` messages go into `out`, and the others into `sends`.
    pub(super) fn poll_with(
        &mut self,
        shown: &mut CommandOutput,
        mut released: usize,
        out: &mut Vec<Envelope>,
    ) {
        let mut reply_waits_for = None;
        while let Some((output, _)) = self.node.poll_output() {
            match output {
                Output::Persist(write) => {
                    if let Some(snapshot) = &write.snapshot {
                        self.applied_members = Some(snapshot.configuration.clone());
                        let members = members::written(Some(&snapshot.configuration));
                        shown.members.insert(self.id, members);
                    }
                    self.writes.push(write);
                }
                Output::Send(envelope) if released > 0 => {
                    released -= 1;
                    out.push(envelope);
                }
                Output::Send(envelope) | Output::SendSnapshot(envelope) => self.sends.push(envelope),
                Output::InstallSnapshot(snapshot) => {
                    self.applied = snapshot.last.index.get();
                    self.commit_shown = self.applied;
                    self.applied_at_once(snapshot.last.index);
                }
                Output::Apply(page) => {
                    let last = page.last().map_or(Index::ZERO, |last| last.index);
                    self.to_apply.push_back(read_page(&page));
                    self.applied_at_once(last);
                }
                Output::Event(event) => {
                    if let Event::Withheld {
                        kind: MessageKind::HeartbeatReply,
                        to,
                        until,
                    } = event
                        && self.asynchronous
                        && self.node.leader() == Some(to)
                    {
                        reply_waits_for = Some(until);
                    }
                    self.event(&event, shown);
                }
                _ => {}
            }
        }
        if let Some(write) = reply_waits_for {
            self.reply_early(write);
        }
        if let Some(term_raised_event) = self.term_raised_event.take() {
            shown.happened.push(term_raised_event);
        }
    }

    /// Sends the latest heartbeat reply that waits for `write`, as etcd does. A copy of the node, whose write
    /// has finished, shows what the reply is.
    fn reply_early(&mut self, write: WriteId) {
        let mut copy = self.node.clone();
        // This cannot fail, because the core has issued the write.
        let _ = copy.handle(self.now, Input::Persisted { upto: write });
        let replies = std::iter::from_fn(|| copy.poll_output()).filter_map(|(output, _)| match output {
            Output::Send(sent) if sent.message.kind() == MessageKind::HeartbeatReply => Some(sent),
            _ => None,
        });
        if let Some(reply) = replies.last() {
            self.sends.push(reply.clone());
            self.replied_early.push(reply);
        }
    }

    fn applied_at_once(&mut self, upto: Index) {
        let now = self.moment();
        // This cannot fail, because the core has just returned these entries.
        let _ = self.node.handle(now, Input::Applied { upto });
    }

    fn event(&mut self, event: &Event, shown: &mut CommandOutput) {
        match event {
            Event::TermRaised { to, by, .. } if *by != self.node.id() => {
                self.election_ticks = None;
                self.term_raised_event = Some(LoggedEvent::RoleChanged {
                    node: self.id,
                    role: ours::role(Role::Follower).to_owned(),
                    term: ours::term(*to),
                });
                return;
            }
            Event::RoleChanged { to, .. } => {
                self.election_ticks = None;
                self.last_quorum_check = (*to == Role::Leader).then_some(self.now);
                self.term_raised_event = None;
            }
            Event::VoteCounted { from, pre, .. }
                if *from == self.node.id() && (*pre || self.asynchronous) =>
            {
                self.own_vote = ours::happened(self.id, event);
                return;
            }
            Event::MembershipAppended { configuration, .. } => {
                self.members_seen.push(members::written(Some(configuration)));
            }
            Event::Withheld { .. } => self.withheld.push_back(self.number),
            Event::Discarded { .. } => {
                self.withheld.pop_front();
            }
            Event::MessageDropped {
                why: DropReason::TermOver { .. },
                from,
                ..
            }
            | Event::VoteRefused {
                why: VoteRefusal::TermOver { .. },
                candidate: from,
                ..
            } => self.stale.push(ours::node(*from)),
            Event::MessageDropped {
                why: DropReason::NotAMember,
                ..
            } => shown
                .other_lines
                .push("raft: cannot step as peer not found".to_owned()),
            _ => {}
        }
        if self.term_raised_event.is_some()
            && !matches!(event, Event::Discarded { .. } | Event::ElectionTimerReset { .. })
            && let Some(term_raised_event) = self.term_raised_event.take()
        {
            shown.happened.push(term_raised_event);
        }
        shown.happened.extend(ours::happened(self.id, event));
    }
}

fn read_page(page: &Entries) -> ApplyPage {
    let configurations = page.iter().filter_map(|entry| match entry.payload {
        Payload::Configuration(bytes) => Configuration::decode(bytes).ok(),
        _ => None,
    });
    ApplyPage {
        configurations: configurations.collect(),
        entries: ours::entries(page),
    }
}
