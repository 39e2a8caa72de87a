//! What each sentence of a strip claims.

use super::judge::Case;
use raft_narration::story::entry::{is_no_op, short_content};
use raft_sim::edits::{Decision, Finding, Harm, Name, RuleName};
use raft_sim::raft::{AppendSource, CommitReason, VoteRefusal};
use raft_sim::{
    Action, EntryView, Event, EventKind, Index, LogId, MessageId, NodeId, Observed, PacketKind, Record, Role,
    Term,
};

pub(super) type Claim = (&'static str, fn(&Case) -> bool);

/// Predicates. The subject is word 0.
#[rustfmt::skip]
pub(super) const CLAUSES: &[Claim] = &[
    (r"wins term {n} (?:alone|with (?:the votes of )?{nodes}(?:’s vote)?) \({n} of {n}\)", |c| c.wins() && c.voters() == c.nodes(2) && c.voters().len() as u64 + 1 == c.number(3) && c.number(4) == u64::from(c.cluster.nodes())),
    ("wins term {n} with {node}’s vote", |c| c.wins() && c.voters() == c.nodes(2)),
    ("wins term {n} with the votes of {nodes}", |c| c.wins() && c.voters() == c.nodes(2)),
    ("wins term {n} alone", |c| c.wins() && c.voters().is_empty()),
    ("wins term {n}", |c| c.wins()),
    ("has won an election", |c| c.words[0] == "No node" && !c.records().any(|record| is_win(record, None))),
    ("asks for votes in term {n}", |c| c.has(0, |event| matches!(event, Event::RoleChanged { to: Role::Candidate, term, .. } if term.0 == c.number(1)))),
    ("gives a second vote in this term to {nodes}", |c| c.nodes(1).iter().all(|node| c.vote_for(*node).is_some_and(|term| c.votes_in(term) > 1))),
    ("votes for {nodes}", |c| c.nodes(1).iter().all(|node| c.vote_for(*node).is_some())),
    ("does not vote for {nodes}", |c| c.nodes(1).iter().all(|node| c.has(0, |event| matches!(event, Event::VoteRefused { candidate, .. } if candidate == node)))),
    ("gets {entries}", |c| c.entries().all(|entry| c.changes(c.nodes(0)[0], entry, true, |event| matches!(event, Event::Appended { source: AppendSource::Proposal, .. })))),
    ("copies {entry} to {nodes}", |c| c.nodes(2).iter().all(|node| c.changes(*node, &c.words[1], true, |event| matches!(event, Event::Appended { source: AppendSource::Leader(leader), .. } if c.is(0, *leader))))),
    ("brings {entry} to {nodes}", |c| c.nodes(2).iter().all(|node| c.changes(*node, &c.words[1], true, |event| matches!(event, Event::Appended { source: AppendSource::Leader(leader), .. } if c.words[0] == format!("An earlier append from {}", raft_sim::letter(*leader)))))),
    ("overwrites {entry} on {nodes}", |c| c.nodes(2).iter().all(|node| c.changes(*node, &c.words[1], false, |event| matches!(event, Event::Truncated { leader, .. } if c.is(0, *leader))))),
    ("loses {entries}", |c| c.entries().all(|entry| c.steps_that_change(c.nodes(0)[0], entry, false).next().is_some())),
    ("commits up to entry {n}", |c| c.has(0, |event| matches!(event, Event::Committed { upto, .. } if upto.0 == c.number(1)))),
    ("commits {entries}", |c| c.entries().all(|name| c.with_entry(name, |what, entry| matches!(what, EventKind::Node(Event::Committed { from, upto, why: CommitReason::Majority { .. } }) if *from < entry.index && entry.index <= *upto)))),
    ("applies {entry} as entry {n}", |c| c.with_entry(&c.words[1], |what, entry| entry.index.0 == c.number(2) && matches!(what, EventKind::Applied { first, upto } if (*first..=*upto).contains(&entry.index)))),
    ("confirms it to the client", |c| c.records().any(|record| c.is_at(0, record) && matches!(record.what, EventKind::Sent(packet) if matches!(packet.kind, PacketKind::Answer(_)) && !packet.refusal))),
    ("is cut off", |c| c.actions().any(|action| matches!(action, Action::Partition { groups } if *groups == [c.nodes(0)]))),
    ("heals", |c| c.actions().any(|action| *action == Action::MendAll)),
    ("stops", |c| c.actions().any(|action| matches!(action, Action::Stop { node } if c.is(0, *node)))),
    ("is added", |c| c.actions().any(|action| *action == Action::AddNode) && c.before.is_none_or(|before| before.node(c.nodes(0)[0]).is_none()) && c.nodes(0)[0].0 > c.recording.settings.nodes),
    ("keeps writing", |c| c.actions().any(|action| matches!(action, Action::KeepWriting { .. } | Action::MeasureWrites { .. } | Action::StartWriting { .. }))),
    ("is delayed", |c| c.actions().any(|action| matches!(action, Action::DelayMessage { name, .. } if c.names(*name)))),
    ("is dropped", |c| c.actions().any(|action| matches!(action, Action::DropMessage { name } if c.names(*name)))),
    ("is duplicated", |c| c.actions().any(|action| matches!(action, Action::DuplicateMessage { name } if c.names(*name)))),
    ("arrives late", |c| c.records().any(|record| matches!(record.what, EventKind::Delivered(packet) if c.names(packet.name) && c.is_late(packet.name, record)))),
];

/// Whole sentences.
#[rustfmt::skip]
pub(super) const SENTENCES: &[Claim] = &[
    ("At the vote, {node}’s log (?:was empty|ended with entry {n} of term {n}), and {node}’s (?:was empty|ended with entry {n} of term {n})", |c| {
        let granted = c.all().any(|record| c.is_at(4, record) && matches!(record.what, EventKind::Node(Event::VoteGranted { candidate, theirs, ours, .. } | Event::VoteRefused { candidate, why: VoteRefusal::LogBehind { theirs, ours }, .. }) if c.is(1, candidate) && [theirs, ours] == [c.id(2), c.id(5)]));
        granted || c.decided(RuleName::Vote, 4, &[(Name::LastLogIndex, 2), (Name::LastLogTerm, 3), (Name::MyLastLogIndex, 5), (Name::MyLastLogTerm, 6)])
    }),
    ("{node} refuses under both rules, because {node}’s log is less up to date", |c| c.has(1, |event| matches!(event, Event::VoteRefused { candidate, why: VoteRefusal::LogBehind { theirs, ours }, .. } if c.is(2, *candidate) && theirs < ours))),
    ("{node} was in term {n}, and got an? [a-z ]+ of term {n} from {node}", |c| [RuleName::NewTerm, RuleName::Vote, RuleName::Accept].into_iter().any(|rule| c.decided(rule, 1, &[(Name::CurrentTerm, 2), (Name::Term, 3)]))),
    ("The client sent {n} commands? in this time", |c| {
        let sent = c.actions().filter(|action| action.request().is_some()).count() as u64;
        sent == c.number(1) || c.first == 0 && sent > c.number(1)
    }),
    ("A node first takes a later term, so here the message’s is never later than its own", |c| c.decisions.iter().all(|(_, decision)| value(decision, Name::Term) <= value(decision, Name::CurrentTerm))),
    ("In your rule, (.*)", |c| c.decisions.iter().any(|(_, decision)| raft_sim::story::own_clause(raft_narration::i18n::Language::English, decision).as_ref() == Some(&c.words[1]))),
    ("Terms? {n}(?: to {n})? had no winner", |c| (c.number(1)..=c.number(1).max(c.number(2))).all(|term| !c.all().any(|record| is_win(record, Some(term))))),
    ("{nodes} (?:has|have) moved on to term {n}(, which has no leader yet)?", |c| {
        let term = |cluster: &raft_sim::Cluster, node| cluster.node(node).map_or(0, |view| view.status.term.0);
        c.nodes(1).iter().all(|node| term(c.cluster, *node) == c.number(2) && c.before.is_none_or(|before| term(before, *node) < c.number(2)))
            && (c.words[3].is_empty() || !c.all().any(|record| is_win(record, Some(c.number(2)))))
    }),
    ("The append follows entry {n} of term {n}, but {node}’s entry {n} is of term {n}", |c| c.decided(RuleName::Accept, 3, &[(Name::PrevLogIndex, 1), (Name::PrevLogTerm, 2)]) && c.has_held(3, c.id(4))),
    ("{node}’s append has an entry {n} of term {n}", |c| c.decisions.iter().any(|(_, decision)| decision.from == Some(c.nodes(1)[0]) && [Name::Index, Name::EntryTerm].map(|name| value(decision, name)) == [c.number(2), c.number(3)])),
    ("It then stores the append, which ends with entry {n}, but {node}’s log had ended with entry {n}", |c| c.decided(RuleName::Delete, 2, &[(Name::MyLastLogIndex, 3)]) && c.decisions.iter().any(|(_, decision)| value(decision, Name::PrevLogIndex) + value(decision, Name::Entries) == c.number(1))),
    ("{node} counts {n} of {n} copies of entry {n}, which is of term {n}", |c| c.decided(RuleName::Commit, 1, &[(Name::Copies, 2), (Name::Nodes, 3), (Name::N, 4)]) && c.has_held(1, c.id(4))),
    ("{node} sends the commit index {n}", |c| c.decisions.iter().any(|(_, decision)| decision.from == Some(c.nodes(1)[0]) && value(decision, Name::LeaderCommit) == c.number(2))),
    ("{node} has checked its log against [A-Z]’s up to entry {n}", |c| c.decided(RuleName::Follow, 1, &[(Name::LastNewIndex, 2)])),
    ("Your rule also differs in this way on {nodes}", |c| c.nodes(1).iter().all(|node| c.recording.replay().unwrap().journal().iter().any(|record| is_decision(record) && record.node == Some(*node)))),
    ("{node} counts {n} copies, by replies that were sent before the loss", |c| c.has(1, |event| matches!(event, Event::Committed { why: CommitReason::Majority { holders, .. }, .. } if u64::from(*holders) == c.number(2)))),
    ("{node} had not saved it yet", |c| c.records().any(|record| c.is_at(1, record) && matches!(record.what, EventKind::Stopped { writes_lost } if writes_lost > 0))),
    ("As entry {n}, {node} has applied .+, and {node} has applied .+", |c| matches!(Harm::of(c.recording), Some((Harm::DifferentEntries { index, applied }, ..)) if index.0 == c.number(1) && c.is(2, applied[0].0) && c.is(3, applied[1].0))),
    ("Even with the paper’s rule at this moment, yours would do harm at a later one", |c| c.recording.replay().unwrap().journal().iter().filter(|record| is_decision(record)).count() > 1),
    ("This repeats: {n} times so far", |c| c.all().filter(|record| is_decision(record)).count() as u64 >= c.number(1)),
    ("The client was told that {entry} is done, but {node} has committed a log without it", |c| {
        let leader = c.cluster.node(c.nodes(2)[0]).unwrap();
        c.was_confirmed() && leader.status.role == Role::Leader && c.log(leader.id).all(|entry| name(&entry) != c.words[1])
    }),
    ("The client was not told that {entry} is done", |c| !c.was_confirmed()),
    ("{node} and {node} have both won term {n}", |c| [1, 2].iter().all(|word| c.all().any(|record| c.is_at(*word, record) && is_win(record, Some(c.number(3)))))),
    ("Nothing is committed even after 200 election timeouts, although a majority is connected", |c| c.cluster.has_connected_majority() && c.is_stuck()),
    ("Actions left out: {n}", |c| c.actions().count() as u64 > c.number(1)),
    ("{node}’s log is committed up to entry {n}", |c| c.cluster.entry(c.nodes(1)[0], Index(c.number(2))).is_some_and(|entry| entry.committed_by_leader)),
    ("{node} has lost its entries from {n} on", |c| {
        let (node, index) = (c.nodes(1)[0], Index(c.number(2)));
        let [old, new] = [c.before.unwrap(), c.cluster].map(|cluster| cluster.entry(node, index).map(|entry| entry.id));
        old.is_some() && (old != new || c.cluster.node(node).unwrap().status.last.index < index)
    }),
];

fn is_win(record: &Record, of: Option<u64>) -> bool {
    matches!(record.what, EventKind::Node(Event::RoleChanged { to: Role::Leader, term, .. }) if of.is_none_or(|of| of == term.0))
}

const fn is_decision(record: &Record) -> bool {
    matches!(record.what, EventKind::Node(Event::RuleDecided(_)))
}

fn value(decision: &Decision, name: Name) -> u64 {
    decision.inputs.get(name).number().unwrap_or(u32::MAX.into())
}

fn name(entry: &EntryView) -> String {
    match is_no_op(entry) {
        true => format!("“start” of term {}", entry.id.term),
        false => short_content(entry),
    }
}

impl Case<'_> {
    fn all(&self) -> impl Iterator<Item = &Record> {
        self.steps.iter().flat_map(|step| &step.records)
    }

    /// An empty log has no numbers, and ends with entry 0.
    fn number(&self, word: usize) -> u64 {
        self.words[word].parse().unwrap_or(0)
    }

    /// An index, and the term after it.
    fn id(&self, word: usize) -> LogId {
        LogId::new(Term(self.number(word + 1)), Index(self.number(word)))
    }

    fn nodes(&self, word: usize) -> Vec<NodeId> {
        let letters = self.words[word].bytes().filter(u8::is_ascii_uppercase);
        let mut nodes: Vec<_> = letters
            .map(|letter| NodeId(u32::from(letter - b'A') + 1))
            .collect();
        nodes.sort_unstable();
        nodes
    }

    fn entries(&self) -> impl Iterator<Item = &str> {
        self.words[1].split(", ").flat_map(|part| part.split(" and "))
    }

    fn is(&self, word: usize, node: NodeId) -> bool {
        self.words[word] == raft_sim::letter(node).to_string()
    }

    fn is_at(&self, word: usize, record: &Record) -> bool {
        record.node.is_some_and(|node| self.is(word, node))
    }

    fn has(&self, word: usize, test: impl Fn(&Event) -> bool) -> bool {
        (self.records()).any(|record| {
            self.is_at(word, record) && matches!(&record.what, EventKind::Node(event) if test(event))
        })
    }

    fn wins(&self) -> bool {
        self.records()
            .any(|record| self.is_at(0, record) && is_win(record, Some(self.number(1))))
    }

    /// The other nodes whose votes the subject has counted between its last campaign and its win.
    fn voters(&self) -> Vec<NodeId> {
        let mut voters = Vec::new();
        for record in self.all().filter(|record| self.is_at(0, record)) {
            match record.what {
                EventKind::Node(Event::RoleChanged {
                    to: Role::Candidate, ..
                }) => voters.clear(),
                EventKind::Node(Event::VoteCounted {
                    from,
                    granted: true,
                    pre: false,
                    ..
                }) if !self.is(0, from) => voters.push(from),
                _ if is_win(record, Some(self.number(1))) => break,
                _ => {}
            }
        }
        voters.sort_unstable();
        voters.dedup();
        voters
    }

    fn vote_for(&self, node: NodeId) -> Option<Term> {
        self.records()
            .filter(|record| self.is_at(0, record))
            .find_map(|record| match record.what {
                EventKind::Node(Event::VoteGranted {
                    candidate,
                    term,
                    pre: false,
                    ..
                }) if candidate == node => Some(term),
                _ => None,
            })
    }

    fn votes_in(&self, of: Term) -> usize {
        let is_vote = |record: &&Record| matches!(record.what, EventKind::Node(Event::VoteGranted { term, pre: false, .. } | Event::RoleChanged { to: Role::Candidate, term, .. }) if term == of);
        self.all()
            .filter(|record| self.is_at(0, record))
            .filter(is_vote)
            .count()
    }

    fn log_after(&self, step: usize, node: NodeId) -> &[EntryView] {
        self.steps[step]
            .logs
            .get(node.0 as usize - 1)
            .map_or(&[], Vec::as_slice)
    }

    fn log(&self, node: NodeId) -> impl Iterator<Item = EntryView> {
        self.log_after(self.steps.len() - 1, node).iter().cloned()
    }

    fn has_held(&self, word: usize, id: LogId) -> bool {
        (self.first..self.steps.len()).any(|step| {
            self.log_after(step, self.nodes(word)[0])
                .iter()
                .any(|entry| entry.id == id)
        })
    }

    /// The steps in which a node gains an entry, or loses it.
    fn steps_that_change(&self, node: NodeId, entry: &str, gains: bool) -> impl Iterator<Item = usize> {
        (self.first.max(1)..self.steps.len()).filter(move |step| {
            let (with, without) = if gains {
                (*step, step - 1)
            } else {
                (step - 1, *step)
            };
            let is_missing = |held: &EntryView| {
                self.log_after(without, node)
                    .iter()
                    .all(|other| other.id != held.id)
            };
            self.log_after(with, node)
                .iter()
                .any(|held| name(held) == entry && is_missing(held))
        })
    }

    fn changes(&self, node: NodeId, entry: &str, gains: bool, test: impl Fn(&Event) -> bool) -> bool {
        let mut records = self
            .steps_that_change(node, entry, gains)
            .flat_map(|step| &self.steps[step].records);
        records.any(|record| matches!(&record.what, EventKind::Node(event) if test(event)))
    }

    /// Tests the subject's events together with the entry of this name in its log at that time.
    fn with_entry(&self, entry: &str, test: impl Fn(&EventKind, LogId) -> bool) -> bool {
        (self.first..self.steps.len()).any(|step| {
            let mut held = self
                .log_after(step, self.nodes(0)[0])
                .iter()
                .filter(|held| name(held) == entry);
            held.any(|held| {
                self.steps[step]
                    .records
                    .iter()
                    .any(|record| self.is_at(0, record) && test(&record.what, held.id))
            })
        })
    }

    fn names(&self, message: MessageId) -> bool {
        let ends = message.from.node().zip(message.to.node());
        let [from, to] = ends.map_or([None; 2], |(from, to)| {
            [from, to].map(|node| Some(raft_sim::letter(node)))
        });
        let is_named = from.zip(to).is_some_and(|(from, to)| {
            self.words[0].starts_with(&format!("{from}’s ")) && self.words[0].ends_with(&format!(" to {to}"))
        });
        let usual = raft_sim::story::acted(
            &Action::DropMessage { name: message },
            raft_narration::i18n::Language::English,
        );
        is_named || self.words[0].eq_ignore_ascii_case(&usual.subject)
    }

    fn is_late(&self, message: MessageId, arrival: &Record) -> bool {
        self.all()
            .take_while(|record| record.id < arrival.id)
            .any(|record| match record.what {
                EventKind::Acted(Action::DelayMessage { name, .. }) => name == message,
                EventKind::Delivered(packet) => {
                    (packet.name.from, packet.name.to) == (message.from, message.to)
                        && packet.name.count > message.count
                }
                _ => false,
            })
    }

    fn decided(&self, rule: RuleName, word: usize, values: &[(Name, usize)]) -> bool {
        self.decisions.iter().any(|(node, decision)| {
            decision.rule == rule
                && self.is(word, *node)
                && values
                    .iter()
                    .all(|(name, word)| value(decision, *name) == self.number(*word))
        })
    }

    fn was_confirmed(&self) -> bool {
        let is_named = |id: LogId| {
            let mut entries = self.steps.iter().flat_map(|step| step.logs.iter().flatten());
            entries.any(|entry| entry.id == id && name(entry) == self.words[1])
        };
        self.all()
            .any(|record| matches!(record.what, EventKind::Answered { entry, .. } if is_named(entry)))
    }

    fn is_stuck(&self) -> bool {
        Finding::of(self.recording).is_some_and(|finding| matches!(finding.harm, Harm::Stuck { .. }))
    }
}
