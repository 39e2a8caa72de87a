//! Collects what a harm needs to be understood: the faults, the elections, and the fate of one index.

use super::facts::{Fact, Facts, Focus, Kind, Turn, of_action};
use super::logs::held;
use super::texts::{self, Words};
use raft_sim::edits::{Harm, RuleName};
use raft_sim::raft::{AppendSource, CommitReason, VoteRefusal};
use raft_sim::{
    Action, Cluster, EntryView, Event, EventId, EventKind, LogId, MessageId, NodeId, Observed, Packet,
    PacketKind, Record, Recording, Replay, Role, SubmissionId, Term,
};

struct Vote {
    voter: NodeId,
    candidate: NodeId,
    term: Term,
    /// The last entries of the candidate and of the voter.
    logs: [LogId; 2],
    step: EventId,
    is_second: bool,
    is_counted: bool,
}

struct Scanner<'a> {
    focus: &'a Focus<'a>,
    facts: Facts,
    /// For each node, the followed entry that it has.
    held: Vec<Option<EntryView>>,
    revisions: u64,
    votes: Vec<Vote>,
    /// The nodes that have voted for themselves in the followed term.
    candidates: Vec<NodeId>,
    /// The latest refusal of each voter because of a log, since the run is stuck.
    refusals: Vec<(NodeId, Fact)>,
    submissions: Vec<SubmissionId>,
    applied: Vec<LogId>,
    delayed: Vec<MessageId>,
    /// For each link and kind, the latest of the messages that have arrived.
    arrived: Vec<Packet>,
}

pub(super) fn scan(recording: &Recording, focus: &Focus) -> Option<Facts> {
    let mut replay = Replay::of(recording, |_| {}).ok()?;
    let mut scanner = Scanner {
        focus,
        facts: Facts::default(),
        held: Vec::new(),
        revisions: 0,
        votes: Vec::new(),
        candidates: Vec::new(),
        refusals: Vec::new(),
        submissions: Vec::new(),
        applied: Vec::new(),
        delayed: Vec::new(),
        arrived: Vec::new(),
    };
    let mut events = 0;
    loop {
        let since = replay.cluster().journal().end();
        if since > focus.last || !replay.step() {
            return Some(scanner.finish());
        }
        let cluster = replay.cluster();
        let turn = focus
            .turn
            .as_ref()
            .filter(|turn| events < turn.events && turn.events == cluster.events());
        events = cluster.events();
        scanner.take_step(cluster, since, turn);
    }
}

impl Scanner<'_> {
    /// Leaves out the second votes that have helped nobody to win.
    fn finish(mut self) -> Facts {
        let is_idle = |fact: &Fact| {
            let mut votes = self.votes.iter();
            fact.frame.is_none()
                && votes.any(|vote| vote.step == fact.step && vote.is_second && !vote.is_counted)
        };
        self.facts
            .list
            .retain(|fact| fact.kind != Kind::Election || !is_idle(fact));
        self.facts
    }

    fn add(&mut self, kind: Kind, words: Words) -> &mut Fact {
        let Facts { list, last, .. } = &mut self.facts;
        list.push(Fact::new(*last, kind, words));
        let position = list.len() - 1;
        &mut list[position]
    }

    fn take_step(&mut self, cluster: &Cluster, since: EventId, turn: Option<&Turn>) {
        let journal = cluster.journal();
        self.facts.last = journal.last().map_or(since, |record| record.id);
        let (first, mut late) = (self.facts.list.len(), None);
        for record in journal.since(since) {
            match (&record.what, record.node) {
                (EventKind::Acted(action), _) => self.take_action(cluster, action),
                (EventKind::Delivered(packet), _) => late = self.is_late(packet).then_some(*packet),
                (EventKind::Node(event), Some(node)) => self.take_election(cluster, record, node, event),
                (EventKind::Accepted { submission, entry }, Some(node)) => {
                    let Some(entry) = cluster.entry(node, entry.index) else {
                        continue;
                    };
                    let is_followed = self.focus.follows(&entry);
                    self.submissions.extend(is_followed.then_some(*submission));
                    if is_followed || !cluster.is_routine(*submission) {
                        self.add(Kind::Log, texts::gets(node, &entry));
                    }
                }
                _ => {}
            }
        }
        self.take_logs(cluster, since);
        let stored = self.facts.list.len();
        for record in journal.since(since) {
            self.take_commit(cluster, record);
        }
        if let Some(turn) = turn {
            let is_after_storing = turn.decision.rule == RuleName::Follow;
            self.take_turn(cluster, turn, if is_after_storing { stored } else { first });
        }
        // A late message matters only if it changes something.
        if let Some(packet) = late
            && let Some(effect) = self.facts.list.get(first)
            && (turn.is_some() || self.delayed.contains(&packet.name))
        {
            let kind = if matches!(effect.kind, Kind::Election | Kind::Win(_)) {
                Kind::Election
            } else {
                Kind::Log
            };
            let mut fact = Fact::new(self.facts.last, kind, texts::arrives_late(&packet));
            (fact.is_decisive, fact.message) = (true, packet.name.from.node().zip(packet.name.to.node()));
            self.facts.list.insert(first, fact);
        }
    }

    /// Returns `true` for a message that was delayed, or that a later one of its kind has overtaken.
    fn is_late(&mut self, packet: &Packet) -> bool {
        let route = |packet: &Packet| (packet.name.from, packet.name.to, packet.kind);
        let is_later = |other: &Packet| route(other) == route(packet) && other.name.count > packet.name.count;
        let is_overtaken = self.arrived.iter().any(is_later);
        if !is_overtaken && matches!(packet.kind, PacketKind::Raft(_)) {
            self.arrived.retain(|other| route(other) != route(packet));
            self.arrived.push(*packet);
        }
        is_overtaken || self.delayed.contains(&packet.name)
    }

    fn take_action(&mut self, cluster: &Cluster, action: &Action) {
        if let Action::DelayMessage { name, .. } = action {
            self.delayed.push(*name);
        }
        // These are told by what they lead to.
        if action.request().is_none() && !matches!(action, Action::TimeOut { .. }) {
            self.facts.list.extend(of_action(
                cluster,
                self.facts.last,
                action,
                NodeId(cluster.nodes()),
            ));
        }
    }

    fn take_election(&mut self, cluster: &Cluster, record: &Record, node: NodeId, event: &Event) {
        let is_followed = |term: Term| self.focus.election() == Some(term);
        match *event {
            Event::RoleChanged {
                to: Role::Candidate,
                term,
                ..
            } if is_followed(term) => {
                self.candidates.push(node);
                self.add(Kind::Election, texts::stands(node, term));
            }
            Event::VoteGranted {
                candidate,
                term,
                pre: false,
                theirs,
                ours,
            } if candidate != node => {
                let is_second = self.candidates.contains(&node)
                    || (self.votes.iter())
                        .any(|vote| (vote.voter, vote.term) == (node, term) && vote.candidate != candidate);
                if is_followed(term) {
                    let fact = self.add(Kind::Election, texts::votes(node, candidate, is_second));
                    (fact.is_decisive, fact.message) = (is_second, Some((node, candidate)));
                }
                self.votes.push(Vote {
                    voter: node,
                    candidate,
                    term,
                    logs: [theirs, ours],
                    step: self.facts.last,
                    is_second,
                    is_counted: false,
                });
            }
            Event::VoteRefused {
                candidate,
                term,
                pre: false,
                why: VoteRefusal::AlreadyVoted { vote },
            } if is_followed(term) && vote != node => {
                self.add(Kind::Election, texts::refuses(node, candidate));
            }
            Event::VoteCounted {
                from,
                granted: true,
                pre: false,
                ..
            } => {
                let mut votes = self.votes.iter_mut();
                if let Some(vote) = votes.rfind(|vote| (vote.voter, vote.candidate) == (from, node)) {
                    vote.is_counted = true;
                }
            }
            Event::VoteRefused {
                candidate,
                pre: false,
                why: VoteRefusal::LogBehind { .. },
                ..
            } if matches!(self.focus.harm, Harm::Stuck { since } if *since <= record.at) => {
                let mut fact = Fact::new(self.facts.last, Kind::Election, texts::refuses(node, candidate));
                fact.note = texts::refuses_by_paper(node, candidate);
                self.refusals.retain(|(voter, _)| *voter != node);
                self.refusals.push((node, fact));
            }
            // This is how the paper protects the entry.
            Event::VoteRefused {
                candidate,
                pre: false,
                why: VoteRefusal::LogBehind { theirs, ours },
                ..
            } if self.focus.is_by_paper && self.focus.entry_of(cluster, node).is_some() => {
                let fact = self.add(Kind::Election, texts::refuses(node, candidate));
                fact.note = texts::compare_logs([candidate, node], [theirs, ours]);
            }
            Event::RoleChanged {
                to: Role::Leader,
                term,
                ..
            } => self.take_win(cluster, node, term),
            _ => {}
        }
    }

    fn take_win(&mut self, cluster: &Cluster, leader: NodeId, term: Term) {
        let (mut voters, mut note) = (Vec::new(), String::new());
        let own = self.focus.entry_of(cluster, leader).map(|entry| entry.id);
        for vote in &self.votes {
            if vote.is_counted
                && (vote.candidate, vote.term) == (leader, term)
                && !voters.contains(&vote.voter)
            {
                voters.push(vote.voter);
                // The reader wonders how it could win without the entry.
                if self
                    .focus
                    .entry_of(cluster, vote.voter)
                    .is_some_and(|entry| Some(entry.id) != own)
                {
                    note = texts::compare_logs([leader, vote.voter], vote.logs);
                }
            }
        }
        // After a framed vote that came too late to count, other voters would read like a contradiction.
        let is_framed_vote_late = self.facts.list.iter().any(|fact| {
            let vote = fact
                .message
                .filter(|_| fact.frame.is_some() && fact.kind == Kind::Election);
            (self.votes.iter())
                .any(|one| one.term == term && !one.is_counted && vote == Some((one.voter, leader)))
        });
        let words = match self.focus.election() == Some(term) {
            true => texts::wins_with_count(leader, term, &voters, cluster.nodes()),
            false => texts::wins(leader, term, (!is_framed_vote_late).then_some(&voters)),
        };
        self.add(Kind::Win(term), words).note = note;
    }

    /// Compares each log with what it has held before this step.
    fn take_logs(&mut self, cluster: &Cluster, since: EventId) {
        let revisions = cluster.node_ids().map(|node| cluster.log_revision(node)).sum();
        if std::mem::replace(&mut self.revisions, revisions) != revisions {
            self.facts.changes.push(self.facts.last);
        }
        let sender = cluster
            .journal()
            .since(since)
            .find_map(|record| match record.what {
                EventKind::Node(Event::Appended {
                    source: AppendSource::Leader(leader),
                    ..
                }) => Some(leader),
                _ => None,
            });
        let has_lost_writes = (cluster.journal().since(since))
            .any(|record| matches!(record.what, EventKind::Stopped { writes_lost } if writes_lost > 0));
        self.held.resize(cluster.node_ids().count(), None);
        for (position, node) in cluster.node_ids().enumerate() {
            let now = self.focus.entry_of(cluster, node);
            let before = std::mem::replace(&mut self.held[position], now.clone());
            if before.as_ref().map(|entry| entry.id) == now.as_ref().map(|entry| entry.id) {
                continue;
            }
            // A snapshot keeps what it replaces.
            let is_compacted = cluster
                .node(node)
                .is_some_and(|node| node.status.base.index >= self.focus.entries.0);
            let is_replaced = held(cluster, node, self.focus.entries.0.0).is_some();
            match (before.filter(|_| !is_compacted), sender) {
                (Some(entry), Some(leader)) if is_replaced => {
                    self.add(Kind::Loss, texts::overwrites(leader, &entry, node));
                }
                (Some(entry), _) if has_lost_writes => {
                    self.add(Kind::Fault, texts::loses(node, &entry)).note = texts::was_unsaved(node);
                }
                (Some(entry), _) => {
                    self.add(Kind::Loss, texts::loses(node, &entry)).message =
                        sender.map(|sender| (sender, node));
                }
                (None, _) => {}
            }
            if let Some((entry, sender)) = now.zip(sender) {
                let has_it = self
                    .focus
                    .entry_of(cluster, sender)
                    .is_some_and(|own| own.id == entry.id);
                let words = if has_it { texts::copies } else { texts::brings };
                self.add(Kind::Log, words(sender, &entry, node));
            }
        }
    }

    fn take_commit(&mut self, cluster: &Cluster, record: &Record) {
        let Some(node) = record.node else { return };
        let (index, entry) = (self.focus.entries.0, self.focus.entry_of(cluster, node));
        let is_about_a_write = matches!(self.focus.harm, Harm::LostWrite { .. });
        let words = match (&record.what, entry) {
            (
                EventKind::Node(Event::Committed {
                    from,
                    upto,
                    why: CommitReason::Majority { holders, .. },
                }),
                entry,
            ) => match (self.focus.harm, entry) {
                (Harm::Stuck { since }, _) if record.at > *since => texts::commits_up_to(node, *upto),
                (_, Some(entry)) if *from < index && index <= *upto && !self.applied.contains(&entry.id) => {
                    let copies = self
                        .held
                        .iter()
                        .flatten()
                        .filter(|held| held.id == entry.id)
                        .count();
                    let has_loss = self.facts.list.iter().any(|fact| fact.kind == Kind::Loss);
                    let fact = self.add(Kind::Log, texts::commits(node, &entry));
                    if has_loss && copies < *holders as usize {
                        fact.note = texts::counts_lost_copies(node, *holders);
                    }
                    return;
                }
                _ => return,
            },
            (EventKind::Applied { first, upto }, Some(entry))
                if (*first..=*upto).contains(&index) && !self.applied.contains(&entry.id) =>
            {
                self.applied.push(entry.id);
                if is_about_a_write {
                    return;
                }
                texts::applies(node, &entry)
            }
            (
                EventKind::Sent(Packet {
                    kind: PacketKind::Answer(submission),
                    refusal: false,
                    ..
                }),
                Some(_),
            ) if is_about_a_write && self.submissions.contains(submission) => {
                self.facts.is_confirmed = true;
                texts::confirms(node)
            }
            _ => return,
        };
        self.add(Kind::Log, words);
    }

    /// `first` is the position of the first fact that follows from the decision.
    fn take_turn(&mut self, cluster: &Cluster, turn: &Turn, first: usize) {
        let Turn { node, decision, .. } = turn;
        let (rule, is_stuck) = (decision.rule, !self.focus.harm.is_unsafe());
        let is_election = matches!(rule, RuleName::NewTerm | RuleName::Vote | RuleName::Win);
        let is_told = (decision.result.is_true() || rule == RuleName::Vote)
            && first < self.facts.list.len()
            && matches!(rule, RuleName::Vote | RuleName::Win | RuleName::Commit);
        if !is_told {
            let kind = if is_election { Kind::Election } else { Kind::Log };
            (self.facts.list).insert(
                first,
                Fact::new(self.facts.last, kind, texts::decides(*node, decision)),
            );
        }
        let fact = &mut self.facts.list[first];
        fact.note = texts::reason(cluster, *node, decision) + &turn.remark;
        fact.frame = Some(turn.frame);
        fact.is_decisive |= is_stuck || !matches!(rule, RuleName::Win | RuleName::Commit);
        let is_vote = rule == RuleName::Vote && decision.result.is_true();
        fact.message = decision
            .from
            .map(|from| if is_vote { (*node, from) } else { (from, *node) });
        // The other half of a deadlock.
        for (voter, mut fact) in std::mem::take(&mut self.refusals) {
            if voter != *node && decision.result != decision.by_paper {
                fact.step = self.facts.last;
                self.facts.list.push(fact);
            }
        }
    }
}
