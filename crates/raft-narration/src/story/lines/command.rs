//! Sentences in the story about client requests. The sentence about a command is updated until the command is
//! committed or lost, and the sentence about a read until the read is answered.

pub(super) mod texts;

use super::network::Network;
use super::{Disks, Effect, Fact, Line, LineContent, State};
use crate::story::about::About;
use crate::story::texts::{CLIENT, gets_no_answer, names, reaches_majority};
use raft_sim::kv::ClientRequest;
use raft_sim::raft::{AppendSource, CommitReason, Outcome};
use raft_sim::{
    Action, AskReason, Event, EventId, EventKind, Index, LogId, MessageKind, NodeId, PacketKind, Record,
    Role, SubmissionId, Term,
};
use std::rc::Rc;

/// A client request: a command or a read.
#[derive(Clone, Debug)]
pub(super) struct Command {
    submission: Option<SubmissionId>,
    /// The event in which the client sent the request. Needed only in the replay of a real cluster.
    asked: Option<EventId>,
    /// The latest event in which the request was sent, forwarded or delivered. `None` once the request is in
    /// a leader's log. Needed if followers forward requests, and in the replay of a real cluster, where
    /// requests have no `SubmissionId`.
    last_hop_event: Option<EventId>,
    /// The text of the request, in a standard format if it is valid.
    written: String,
    /// The short form that the stage shows: "x=5", "x+2".
    name: String,
    reads: bool,
    sender: Sender,
    /// The index of its latest entry.
    index: Option<Index>,
    /// The node to which the client last sent the request.
    node: NodeId,
    /// The reason for the latest retry, if there was one.
    again: Option<AskReason>,
    answer: Option<Response>,
    /// The followers that have asked their leader for its commit index, to answer this read.
    asked_leader: Vec<NodeId>,
    /// The node whose answer to this read arrived last.
    answered_by: Option<NodeId>,
    entries: Vec<Entry>,
    /// The term of the command's log entry, if another entry has replaced that entry. The command is not
    /// finished, because the client may retry.
    lost: Option<Term>,
    /// True if the client does not know whether the command was applied. The command is not finished, because
    /// a real client may retry, and the entry of a pinned one is still in a log.
    is_outcome_unknown: bool,
    /// True if the client was told that the command succeeded. Before the commit, only a faulty node does that.
    is_acknowledged: bool,
    end: Option<End>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sender {
    Client,
    /// The client, which does not retry this request after a timeout.
    PinnedClient,
    /// The client on the small side of a split.
    SecondClient,
}

/// The response of a node that refuses or forwards the request.
#[derive(Clone, Copy, Debug)]
enum Response {
    /// The node refuses the request. `leader` is the leader that it named to the client, if it knew one.
    Refused { from: NodeId, leader: Option<NodeId> },
    /// The node forwards the request.
    Forwarded { from: NodeId, to: NodeId },
}

/// A log entry with the command. There can be several if the client retried.
#[derive(Clone, Debug)]
pub(super) struct Entry {
    pub(super) id: LogId,
    /// The leader that replicates it.
    pub(super) leader: NodeId,
    /// The nodes whose logs contain the entry.
    holders: Vec<NodeId>,
    /// The nodes that have the entry on disk, in the order in which the leader learned of them.
    stored: Vec<NodeId>,
    /// True if a committed entry rules this one out.
    pub(super) replaced: bool,
}

#[derive(Clone, Debug)]
enum End {
    Committed {
        stored: Vec<NodeId>,
        term: Term,
        /// The later entry whose commit also committed this one (§5.4.2).
        with: Option<LogId>,
        /// The leader that reported the commit, if its own events are not known because it is a real node.
        reported: Option<NodeId>,
    },
    Lost {
        term: Term,
    },
    Unknown,
    Read {
        from: NodeId,
        value: String,
    },
}

impl Command {
    /// Returns the request that a user's action submits, if it submits one. `event` is the event of the action.
    pub(super) fn submitted(action: &Action, event: EventId) -> Option<Self> {
        match action {
            Action::Submit { node, command } | Action::SubmitTo { node, command } => Some(Self {
                sender: match action {
                    Action::SubmitTo { .. } => Sender::PinnedClient,
                    _ => Sender::Client,
                },
                asked: Some(event),
                last_hop_event: Some(event),
                ..Self::new(command, *node)
            }),
            _ => None,
        }
    }

    /// Returns the request in a record. Used if the journal begins after the user's action.
    pub(super) fn topic_of(record: &Record) -> Option<Self> {
        let EventKind::Asked {
            submission,
            node,
            command,
            why,
            ..
        } = &record.what
        else {
            return None;
        };
        let asked = Self {
            sender: match why {
                AskReason::SecondClient => Sender::SecondClient,
                _ => Sender::Client,
            },
            submission: Some(*submission),
            ..Self::new(command, *node)
        };
        (!matches!(ClientRequest::parse(command), Ok(ClientRequest::Register)) && command != "register")
            .then_some(asked)
    }

    fn new(written: &str, node: NodeId) -> Self {
        let ask = ClientRequest::parse(written).ok();
        Self {
            submission: None,
            asked: None,
            last_hop_event: None,
            written: ask
                .as_ref()
                .map_or_else(|| written.trim().to_owned(), ToString::to_string),
            name: texts::command(ask.as_ref(), written),
            reads: matches!(ask, Some(ClientRequest::Get { .. })),
            sender: Sender::Client,
            index: None,
            node,
            again: None,
            answer: None,
            asked_leader: Vec::new(),
            answered_by: None,
            entries: Vec::new(),
            lost: None,
            is_outcome_unknown: false,
            is_acknowledged: false,
            end: None,
        }
    }

    fn is_second(&self) -> bool {
        self.sender == Sender::SecondClient
    }

    pub(super) const fn is_over(&self) -> bool {
        self.end.is_some()
    }

    pub(super) fn take(&mut self, record: &Record, network: &Network, taken: &mut bool) -> Effect {
        if self.end.is_some() {
            return Effect::StaysInPlace;
        }
        if let EventKind::Acted(action) = &record.what
            && !*taken
            && self.is_caused(record)
            && let Some(again) = Self::submitted(action, record.id)
        {
            // The command is submitted again, because it is not known to be applied.
            *taken = true;
            (self.asked, self.last_hop_event, self.node) = (again.asked, again.last_hop_event, again.node);
            (self.lost, self.is_outcome_unknown, self.entries) = (None, false, Vec::new());
            return Effect::MovesToTop;
        }
        if let (EventKind::CommandDecided { outcome }, Some(node)) = (&record.what, record.node)
            && self.is_caused(record)
        {
            return self.decided(node, outcome, network);
        }
        if let EventKind::Asked {
            submission,
            node,
            command,
            why,
            attempt,
        } = &record.what
        {
            let own = match self.submission {
                Some(own) => own == *submission,
                None => {
                    !*taken && ClientRequest::parse(command).is_ok_and(|ask| ask.to_string() == self.written)
                }
            };
            if own {
                *taken = true;
                self.last_hop_event = None;
                self.asked_leader.retain(|asked| asked != node);
                self.submission = Some(*submission);
                self.node = *node;
                self.again = (*attempt > 1).then_some(*why);
                if *why == AskReason::NoAnswer {
                    self.answer = None;
                }
                if self.lost.take().is_some() {
                    return Effect::MovesToTop;
                }
            }
            return Effect::StaysInPlace;
        }
        // The answer to a read may come from an earlier attempt, at another node.
        if let EventKind::Delivered(packet) = &record.what
            && self.reads
            && self.submission.map(PacketKind::Answer) == Some(packet.kind)
        {
            self.answered_by = packet.name.from.node();
        }
        let of = match &record.what {
            EventKind::SentAway { submission, .. }
            | EventKind::PassedOn { submission, .. }
            | EventKind::Accepted { submission, .. }
            | EventKind::ReadBegun { submission }
            | EventKind::Superseded { submission, .. }
            | EventKind::Unknown { submission }
            | EventKind::Answered { submission, .. }
            | EventKind::ReadAnswered { submission, .. } => Some(*submission),
            _ => None,
        };
        match of {
            Some(of) if Some(of) == self.submission => self.handle_record(record, network, taken),
            Some(_) => Effect::StaysInPlace,
            None if self.is_passed_on(record) => {
                *taken = true;
                Effect::MovesToTop
            }
            None => self.follows(record, network),
        }
    }

    /// Returns `true` if the causes of a record include the event in which the client sent this request.
    fn is_caused(&self, record: &Record) -> bool {
        self.asked
            .is_some_and(|asked| record.causes.as_slice().contains(&asked))
    }

    /// Processes the outcome that `node` has reported to a real client.
    fn decided(&mut self, node: NodeId, outcome: &Outcome, network: &Network) -> Effect {
        match outcome {
            // Reached only if the events of the leader are not known. Otherwise the line has already ended
            // with the leader's own commit.
            Outcome::Applied(entry) => {
                self.end = Some(End::Committed {
                    stored: Vec::new(),
                    term: entry.term,
                    with: None,
                    reported: Some(network.reporter(node)),
                });
            }
            Outcome::Superseded { proposed, .. } => self.lost = Some(proposed.term),
            Outcome::Unknown => self.is_outcome_unknown = true,
            _ => return Effect::StaysInPlace,
        }
        Effect::MovesToTop
    }

    /// Follows a request of a real client from node to node. Returns `true` if it has reached a leader's log.
    fn is_passed_on(&mut self, record: &Record) -> bool {
        let (Some(event), Some(node)) = (self.last_hop_event, record.node) else {
            return false;
        };
        if !record.causes.as_slice().contains(&event) {
            return false;
        }
        match &record.what {
            EventKind::Node(Event::Appended {
                first,
                source: AppendSource::Proposal,
                ..
            }) => {
                self.last_hop_event = None;
                self.entries.push(Entry::of(*first, node));
                return true;
            }
            EventKind::Sent(packet) if packet.kind == PacketKind::Raft(MessageKind::Propose) => {
                self.last_hop_event = Some(record.id);
            }
            EventKind::Sent(packet) if packet.kind == PacketKind::Raft(MessageKind::ReadIndex) => {
                self.last_hop_event = None;
                self.asked_leader.push(node);
            }
            EventKind::Delivered(_) => (self.last_hop_event, self.node) = (Some(record.id), node),
            _ => {}
        }
        false
    }

    /// Processes a journal record that contains the `SubmissionId` of this request.
    fn handle_record(&mut self, record: &Record, network: &Network, taken: &mut bool) -> Effect {
        *taken = true;
        let from = record.node.unwrap_or(self.node);
        match &record.what {
            EventKind::SentAway { hint: leader, .. } => {
                self.answer = Some(Response::Refused {
                    from,
                    leader: *leader,
                });
            }
            EventKind::PassedOn { to, .. } => {
                // The event that caused this record also causes the message that forwards the request.
                self.last_hop_event = record.causes.as_slice().first().copied();
                self.answer = Some(Response::Forwarded { from, to: *to });
            }
            EventKind::ReadBegun { .. } => {
                self.last_hop_event = record.causes.as_slice().first().copied();
                self.asked_leader.retain(|node| *node != from);
            }
            EventKind::Accepted { entry, .. } => {
                // A second copy does not run again, so the line stays about the first.
                let first = self
                    .index
                    .filter(|_| self.entries.iter().any(|entry| !entry.replaced));
                (self.lost, self.index) = (
                    None,
                    Some(first.map_or(entry.index, |first| first.min(entry.index))),
                );
                self.entries.push(Entry::of(*entry, from));
                return Effect::MovesToTop;
            }
            // Under other rules, a copy that is left can still be committed.
            EventKind::Superseded { .. } if network.deviates && self.lost.is_none() => {}
            EventKind::Superseded { entry, .. } => {
                self.end = Some(End::Lost { term: entry.term });
                if self.lost.is_some() {
                    return Effect::StaysInPlace;
                }
            }
            EventKind::Answered { .. } => self.is_acknowledged = true,
            EventKind::Unknown { .. } => {
                // The story knows more than a client that gives up.
                if let Some(term) = self.lost.filter(|_| self.sender != Sender::Client) {
                    self.end = Some(End::Lost { term });
                    return Effect::StaysInPlace;
                }
                // Its entry can still be committed or replaced.
                if self.sender == Sender::PinnedClient && !self.entries.is_empty() {
                    self.is_outcome_unknown = true;
                    return Effect::MovesToTop;
                }
                self.end = Some(End::Unknown);
            }
            EventKind::ReadAnswered { answer, .. } => {
                self.end = Some(End::Read {
                    from: self.answered_by.unwrap_or(self.node),
                    value: crate::i18n::answered(answer),
                });
            }
            _ => return Effect::StaysInPlace,
        }
        if self.end.is_some() {
            Effect::MovesToTop
        } else {
            Effect::StaysInPlace
        }
    }

    /// Updates the log entries that contain the request, and detects that it is committed or lost.
    fn follows(&mut self, record: &Record, network: &Network) -> Effect {
        let Some(node) = record.node else {
            return Effect::StaysInPlace;
        };
        let was_replaced = self.entries.iter().all(|entry| entry.replaced);
        for entry in &mut self.entries {
            if let Some(end) = entry.follow(node, &record.what, network) {
                self.end = Some(end);
                return Effect::MovesToTop;
            }
        }
        match self.entries.last() {
            Some(last) if self.entries.iter().all(|entry| entry.is_lost(network)) => {
                self.lost = Some(last.id.term);
                self.entries.clear();
                Effect::MovesToTop
            }
            // The new leader and its own write are the news of a split.
            _ if self.is_second() => Effect::StaysInPlace,
            _ if !was_replaced && self.entries.iter().all(|entry| entry.replaced) => Effect::MovesToTop,
            _ => Effect::StaysInPlace,
        }
    }

    pub(super) fn content(&self, network: &Network) -> LineContent {
        let content = self.progress(network);
        LineContent {
            about: About {
                is_before_entry: self.index.is_none(),
                copy_term: content.term,
                ..About::entries_from(self.index)
            },
            ..content
        }
    }

    fn progress(&self, network: &Network) -> LineContent {
        if let Some(end) = &self.end {
            return self.ended(end, network);
        }
        if let Some(term) = self.lost {
            return self.ended(&End::Lost { term }, network);
        }
        if self.is_outcome_unknown && self.sender == Sender::PinnedClient {
            return self.ended(&End::Unknown, network);
        }
        if self.is_outcome_unknown {
            return LineContent {
                why: texts::NO_OUTCOME.into(),
                ..self.ended(&End::Unknown, network)
            };
        }
        if self.is_second()
            && !self.is_acknowledged
            && network.leads(self.node).is_some()
            && network.runs(self.node)
            && !network.reaches_majority(self.node)
        {
            return LineContent {
                subject: texts::SECOND_CLIENT.into(),
                says: texts::sends(&self.name, self.node),
                why: too_few(self.node, network),
                state: State::Stuck,
                fact: Some(Fact::SecondWrite),
                ..LineContent::default()
            };
        }
        match self.entries.iter().rev().find(|entry| !entry.is_lost(network)) {
            Some(entry) => self.replicating_content(entry, network),
            None => self.in_flight_content(network),
        }
    }

    fn ended(&self, end: &End, network: &Network) -> LineContent {
        let content = LineContent {
            subject: self.name.clone(),
            ..LineContent::default()
        };
        match end {
            End::Committed {
                stored,
                term,
                with,
                reported,
            } => LineContent {
                says: texts::COMMITTED.into(),
                fact: Some(Fact::Committed),
                why: match (with, reported) {
                    _ if network.deviates => texts::counted(stored),
                    (None, None) if stored.iter().any(|node| self.has_lost_its_copy(*node, network)) => {
                        texts::counted(stored)
                    }
                    (Some(with), _) => texts::committed_with(*with, network.is_figure_2_only),
                    (None, Some(leader)) => texts::reported_by(*leader),
                    (None, None) => texts::stored_by(stored, network.needed()),
                },
                term: Some(*term),
                ..content
            },
            End::Lost { term } => LineContent {
                says: texts::LOST.into(),
                fact: (!self.is_acknowledged).then_some(Fact::NeverCommitted),
                why: match (self.is_acknowledged, self.is_second()) {
                    (true, _) => texts::LOST_DESPITE_ANSWER.into(),
                    (false, true) => texts::nobody_was_promised(&self.name),
                    (false, false) => texts::NEVER_COMMITTED.into(),
                },
                term: Some(*term),
                state: State::Bad,
                ..content
            },
            End::Unknown if self.is_second() => LineContent {
                subject: texts::THE_SECOND_CLIENT.into(),
                says: texts::gives_up(&self.name),
                why: texts::NOT_CONFIRMED.into(),
                ..content
            },
            End::Unknown if self.sender == Sender::PinnedClient => LineContent {
                subject: CLIENT.into(),
                says: texts::gives_up(&self.name),
                why: match self.answer {
                    Some(Response::Refused { from, leader: None }) => texts::knows_no_leader(from),
                    _ => texts::OUTCOME_NOT_TOLD.into(),
                },
                ..content
            },
            End::Unknown => LineContent {
                says: texts::UNKNOWN.into(),
                why: texts::UNKNOWN_WHY.into(),
                ..content
            },
            End::Read { from, value } => LineContent {
                subject: CLIENT.into(),
                says: texts::reads(value),
                why: if self.asked_leader.contains(from) {
                    texts::asked_leader(*from, !network.reads_skip_apply)
                } else {
                    texts::read_from(*from)
                },
                ..content
            },
        }
    }

    /// A node whose disk is wiped loses a copy that it has confirmed.
    fn has_lost_its_copy(&self, node: NodeId, network: &Network) -> bool {
        let lacks = |entry: &Entry| !entry.holders.contains(&node) && network.durable(node) < entry.id.index;
        network.tells_consequences && !self.entries.is_empty() && self.entries.iter().all(lacks)
    }

    /// Describes a request that has not reached a leader yet.
    fn in_flight_content(&self, network: &Network) -> LineContent {
        let (node, runs) = (self.node, network.runs(self.node));
        let is_pinned = self.sender == Sender::PinnedClient;
        let is_stuck = !runs && is_pinned;
        let why = match (self.answer, self.again) {
            _ if is_stuck => format!("{}. {}", texts::does_not_run(node), texts::ASKS_NO_OTHER),
            _ if !runs => texts::does_not_run(node),
            _ if self.asked_leader.contains(&node) => texts::asks_leader(node, !network.reads_skip_apply),
            (Some(Response::Forwarded { from, to }), _) => texts::forwards(from, to),
            (Some(Response::Refused { from, leader }), _) if leader == Some(node) => {
                texts::named_leader(from, node)
            }
            (Some(Response::Refused { from, leader: None }), _) if is_pinned => texts::knows_no_leader(from),
            (Some(Response::Refused { from, leader }), _) => texts::refused(from, leader),
            (None, Some(AskReason::NoAnswer)) => texts::NO_ANSWER.into(),
            _ if self.reads && network.leads(node).is_some() && !network.reaches_majority(node) => {
                texts::cannot_be_sure(node)
            }
            _ if self.reads => texts::READS_WHY.into(),
            _ => match network.leads(node) {
                Some(term) => texts::is_leader(node, term),
                None => texts::ONLY_LEADERS.into(),
            },
        };
        LineContent {
            subject: if self.is_second() {
                texts::SECOND_CLIENT
            } else {
                CLIENT
            }
            .into(),
            says: if self.reads {
                texts::asks_for(&self.name, node)
            } else {
                texts::sends(&self.name, node)
            },
            why,
            state: if is_stuck { State::Stuck } else { State::InProgress },
            fact: self.is_second().then_some(Fact::SecondWrite),
            ..LineContent::default()
        }
    }

    /// Describes an entry that is in a leader's log but not committed.
    fn replicating_content(&self, entry: &Entry, network: &Network) -> LineContent {
        let needed = network.needed();
        let stored = u32::try_from(entry.stored.len()).unwrap_or(u32::MAX).min(needed);
        let content = LineContent {
            subject: self.name.clone(),
            term: Some(entry.id.term),
            disks: network.quorum().map(|needed| Disks { stored, needed }),
            ..LineContent::default()
        };
        if entry.replaced && !network.deviates {
            return LineContent {
                says: texts::WILL_BE_REPLACED.into(),
                why: texts::REPLACED_ELSEWHERE.into(),
                state: State::Stuck,
                ..content
            };
        }
        if network.leads(entry.leader).is_none() || !network.runs(entry.leader) {
            return Self::waiting_content(entry, network, content);
        }
        if !network.reaches_majority(entry.leader) {
            return LineContent {
                says: if network.deviates {
                    texts::NOT_COMMITTED
                } else {
                    texts::STUCK
                }
                .into(),
                why: match network.unheard_voters(entry.leader) {
                    Some(others) if !network.deviates => gets_no_answer(entry.leader, &others),
                    _ => too_few(entry.leader, network),
                },
                state: State::Stuck,
                ..content
            };
        }
        let older = network.leads(entry.leader).filter(|term| *term > entry.id.term);
        LineContent {
            subject: names(&[entry.leader]),
            says: texts::copies(&self.name),
            why: match older {
                _ if network.quorum().is_none() => String::new(),
                Some(term) if stored >= needed => {
                    texts::of_older_term(entry.id.term, term, network.is_figure_2_only)
                }
                _ => texts::committed_once(entry.leader, needed, network.voters().len()),
            },
            state: State::InProgress,
            ..content
        }
    }

    /// Describes an entry whose leader has stopped or stepped down.
    fn waiting_content(entry: &Entry, network: &Network, content: LineContent) -> LineContent {
        let running: Vec<_> = entry
            .holders
            .iter()
            .copied()
            .filter(|node| network.runs(*node))
            .collect();
        let without = network
            .other_leader(entry.leader)
            .filter(|(leader, _)| !entry.holders.contains(leader));
        let says = match without {
            Some(_) => texts::MAY_BE_LOST,
            None => texts::WAITS,
        };
        LineContent {
            says: says.into(),
            why: match without {
                Some((leader, _)) => texts::leads_without(leader),
                None if running.is_empty() => texts::holders_stopped(&entry.holders),
                None => texts::held_by(&running),
            },
            disks: None,
            state: State::Stuck,
            ..content
        }
    }
}

fn too_few(leader: NodeId, network: &Network) -> String {
    let reach = network.reach(leader);
    match network.quorum().filter(|_| reach.contains(&leader)) {
        Some(needed) => texts::too_few_can_store(&reach, needed),
        None => reaches_majority(leader, false),
    }
}

/// Joins the lines of commands that one event has lost: "y=1 and y=2 are lost". Newest line first.
pub(super) fn merge_losses(lines: Vec<Rc<Line>>) -> Vec<Rc<Line>> {
    let is_loss = |line: &Line| line.content.fact == Some(Fact::NeverCommitted);
    if !lines.iter().any(|line| is_loss(line)) {
        return lines;
    }
    let groups = lines.chunk_by(|a, b| a.event == b.event && is_loss(a) && is_loss(b));
    let merge = |group: &[Rc<Line>]| {
        if let [line] = group {
            return Rc::clone(line);
        }
        let commands: Vec<_> = group
            .iter()
            .rev()
            .map(|line| crate::nouns::command(&line.content.subject))
            .collect();
        let mut line = Line::clone(&group[0]);
        line.content.subject = texts::commands(&commands);
        let is_of_other_term = |term: &mut Term| group.iter().any(|one| one.content.term != Some(*term));
        line.content.about.copy_term.take_if(is_of_other_term);
        line.content.says = texts::ARE_LOST.into();
        line.content.why = texts::NEVER_COMMITTED_PLURAL.into();
        line.content = line.content.without_marks();
        Rc::new(line)
    };
    groups.map(merge).collect()
}

impl Entry {
    /// A new entry in the log of a leader.
    pub(super) fn of(id: LogId, leader: NodeId) -> Self {
        Self {
            id,
            leader,
            holders: vec![leader],
            stored: Vec::new(),
            replaced: false,
        }
    }

    /// Updates the entry. Returns `true` if this event commits it.
    pub(super) fn is_committed_by(&mut self, node: NodeId, what: &EventKind, network: &Network) -> bool {
        self.follow(node, what, network).is_some()
    }

    /// Updates the entry. Returns the outcome of the command once it is decided.
    fn follow(&mut self, node: NodeId, what: &EventKind, network: &Network) -> Option<End> {
        let index = self.id.index;
        let holds = self.holders.contains(&node);
        let leads = node == self.leader;
        match what {
            EventKind::Started { last, .. } if last.index < index => self.drop_from(node),
            EventKind::Flushed { last, .. } if leads && holds && last.index >= index => self.store(node),
            EventKind::Node(event) => match event {
                Event::Appended {
                    first,
                    last,
                    source: AppendSource::Leader(from),
                } if !holds
                    && first.index <= index
                    && index <= last.index
                    && (*first == self.id || *last == self.id || self.holders.contains(from)) =>
                {
                    self.holders.push(node);
                }
                Event::Truncated { first, .. } if first.index <= index => self.drop_from(node),
                Event::Matched { peer, matched } if leads && holds && *matched >= index => self.store(*peer),
                Event::RoleChanged { to: Role::Leader, .. } if holds => {
                    self.leader = node;
                    self.stored.clear();
                    if network.durable(node) >= index {
                        self.store(node);
                    }
                }
                // Under other rules, a follower may commit an entry that its leader has not, or does not even have.
                Event::Committed {
                    why: CommitReason::LeaderSaid { .. },
                    ..
                } if network.deviates => {}
                // A follower's commit. It is reached only if the events of the leader are not known.
                // Otherwise the leader's own commit has already decided the outcome.
                Event::Committed {
                    upto,
                    why: CommitReason::LeaderSaid { leader, .. },
                    ..
                } if *upto >= index => {
                    return holds.then(|| End::Committed {
                        stored: Vec::new(),
                        term: self.id.term,
                        with: None,
                        reported: Some(*leader),
                    });
                }
                Event::Committed { upto, why, .. } if *upto >= index => {
                    if holds {
                        let later =
                            matches!(why, CommitReason::Majority { term, .. } if *term > self.id.term);
                        let term = network.leads(node).unwrap_or(self.id.term);
                        return Some(End::Committed {
                            stored: self.stored.clone(),
                            term: self.id.term,
                            with: (later && *upto > index).then_some(LogId { index: *upto, term }),
                            reported: None,
                        });
                    }
                    self.replaced = true;
                }
                // Terms never fall within a log, so this entry cannot follow a committed one of a later term.
                Event::Committed {
                    why: CommitReason::Majority { term, .. },
                    ..
                } if *term > self.id.term && !holds => {
                    self.replaced = true;
                }
                _ => {}
            },
            _ => {}
        }
        None
    }

    /// Returns true if a committed entry rules this one out and no running node stores this one. Under other rules,
    /// a stopped node can bring it back.
    fn is_lost(&self, network: &Network) -> bool {
        self.replaced
            && !self
                .holders
                .iter()
                .any(|node| network.deviates || network.runs(*node))
    }

    fn drop_from(&mut self, node: NodeId) {
        self.holders.retain(|holder| *holder != node);
        self.stored.retain(|holder| *holder != node);
    }

    fn store(&mut self, node: NodeId) {
        if !self.stored.contains(&node) {
            self.stored.push(node);
        }
    }
}
