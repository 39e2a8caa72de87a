//! Cuts a run down to the messages that matter, and works out what they prove about each log.

use crate::json::printable;
use crate::message::{Entry, Kind, Meaning, Party, Request};
use crate::report::Finding;
use crate::wire::{Event, Transcript};
use raft_tape::trace::{Cell, Row, Step, Trace};
use std::collections::{BTreeMap, BTreeSet};

/// The limits for the terminal and for the page.
const LINES_MAX: usize = 14;
const STEPS_MAX: usize = 60;
const COLUMNS: i64 = 7;

pub(crate) fn letter(node: usize) -> char {
    ['A', 'B', 'C', 'D', 'E'].get(node).copied().unwrap_or('?')
}

pub(crate) fn sentence(text: &str) -> String {
    let mut letters = text.chars();
    letters
        .next()
        .into_iter()
        .flat_map(char::to_uppercase)
        .chain(letters)
        .collect()
}

/// Chooses the events of an exam up to `proof`, without repetitions and without what nobody received.
pub(crate) fn essence(transcript: &Transcript, proof: Option<usize>) -> Vec<usize> {
    let events = &transcript.events[..proof.map_or(transcript.events.len(), |proof| proof + 1)];
    let mut replies = BTreeMap::<usize, Vec<usize>>::new();
    for (number, event) in events.iter().enumerate() {
        match &event.meaning {
            Meaning::Reply(reply) => replies.entry(reply.request).or_default().push(number),
            Meaning::Answer(asked, _) => replies.entry(*asked).or_default().push(number),
            _ => {}
        }
    }
    let answered: Vec<&Request> = replies
        .keys()
        .filter_map(|asked| events[*asked].request())
        .collect();
    let (mut shown, mut seen) = (BTreeSet::new(), BTreeSet::new());
    for (number, event) in events.iter().enumerate() {
        let answers = replies.remove(&number).unwrap_or_default();
        let is_proof = proof.is_some_and(|proof| proof == number || answers.contains(&proof));
        let matters = match &event.meaning {
            Meaning::Request(request) => {
                let words = answers
                    .iter()
                    .map(|answer| (describe(transcript, *answer), events[*answer].is_late));
                // The node sends the same to all peers. If none answers, one copy is enough.
                let to = (!answers.is_empty()).then_some(event.to);
                let is_refused = |answer: &usize| {
                    events[*answer]
                        .reply()
                        .is_some_and(|reply| reply.is_yes == Some(false) || events[*answer].is_late)
                };
                let is_routine = match request.kind {
                    Kind::PreVote => true,
                    _ if event.from != Party::Node(0) => false,
                    Kind::Vote => {
                        answers.is_empty()
                            && events[number + 1..].iter().all(|later| {
                                later.from == Party::Node(0)
                                    && later.request().is_some_and(|later| !later.kind.is_from_leader())
                            })
                    }
                    _ => {
                        request.entries.is_empty()
                            && request.kind != Kind::Snapshot
                            && !answers.iter().any(is_refused)
                            && proof.is_some()
                    }
                };
                !is_routine
                    && (to.is_some() || !answered.contains(&request))
                    && seen.insert((
                        event.from,
                        to,
                        request.to_string(),
                        words.collect::<Vec<_>>(),
                        event.is_late,
                    ))
            }
            Meaning::Restart => {
                seen.clear();
                true
            }
            Meaning::Write(_)
            | Meaning::Read
            | Meaning::Applied(..)
            | Meaning::Restored(_)
            | Meaning::TakeSnapshot => true,
            _ => false,
        };
        if matters || is_proof && event.reply().is_none() && !matches!(event.meaning, Meaning::Answer(..)) {
            shown.insert(number);
            shown.extend(
                answers
                    .into_iter()
                    .filter(|_| !matches!(event.meaning, Meaning::Restart | Meaning::TakeSnapshot)),
            );
        }
    }
    shown.into_iter().collect()
}

fn describe(transcript: &Transcript, number: usize) -> String {
    match &transcript.events[number].meaning {
        Meaning::Request(request) => request.to_string(),
        Meaning::Reply(reply) => {
            let Some((_, request)) = transcript.asked(reply) else {
                return String::new();
            };
            let word = match (reply.is_yes, request.kind.is_from_leader()) {
                _ if reply.error.is_some() => "error",
                (Some(true), true) => "success",
                (Some(true), false) => "granted",
                (Some(false), _) => "refused",
                (None, _) => "answered",
            };
            match reply.term.filter(|term| *term != request.term) {
                Some(term) => format!("{word} (term {term})"),
                None => word.to_owned(),
            }
        }
        Meaning::Write(value) => format!("write x={value}"),
        Meaning::Read => "read x".to_owned(),
        Meaning::Answer(_, answer) => answer.to_string(),
        Meaning::Applied(index, Some(value)) => format!("apply {index}: x={value}"),
        Meaning::Applied(index, None) => format!("apply {index}"),
        Meaning::Restored(index) => format!("apply the snapshot up to {index}"),
        Meaning::Restart => "crash, and restart".to_owned(),
        Meaning::TakeSnapshot => "take a snapshot".to_owned(),
        Meaning::State(..) | Meaning::Other => String::new(),
    }
}

pub(crate) struct Evidence<'a> {
    pub(crate) transcript: &'a Transcript,
    pub(crate) nodes: usize,
    /// The events to show, in order.
    pub(crate) shown: Vec<usize>,
    /// In an exam, only the first node is the user's.
    pub(crate) is_exam: bool,
    /// The log index that the finding is about.
    pub(crate) index: Option<i64>,
}

impl Evidence<'_> {
    pub(crate) fn attach(&self, mut finding: Finding) -> Finding {
        finding.messages = self.lines();
        finding.trace = Some(Trace {
            exam: finding.rule.name.clone(),
            title: finding.rule.title.clone(),
            section: finding.rule.section.clone(),
            card: finding.rule.card.clone(),
            reason: finding.reason.clone(),
            hint: finding.hint.clone(),
            is_exam: self.is_exam,
            steps: self.steps(),
            ..Trace::default()
        });
        finding
    }

    fn name(&self, party: Party) -> String {
        match party {
            Party::Node(0) if self.is_exam => "you".to_owned(),
            Party::Node(node) => letter(node).to_string(),
            Party::Client(1..) => "client".to_owned(),
            _ => String::new(),
        }
    }

    fn route(&self, event: &Event) -> String {
        let (from, to) = (self.name(event.from), self.name(event.to));
        if from.is_empty() || to.is_empty() {
            from + &to
        } else {
            format!("{from} -> {to}")
        }
    }

    fn text(&self, number: usize) -> String {
        let event = &self.transcript.events[number];
        let fate = match event {
            Event { is_late: true, .. } => " (delayed)",
            Event {
                is_delivered: false, ..
            } if self.shown.last() != Some(&number) => " (lost)",
            _ => "",
        };
        describe(self.transcript, number) + fate
    }

    /// A line for each request, with its reply if that follows at once.
    fn lines(&self) -> Vec<(String, String)> {
        let (mut lines, mut shown) = (Vec::new(), self.shown.iter().copied().peekable());
        let event = |number: usize| &self.transcript.events[number];
        while let Some(number) = shown.next() {
            let answered = |later: usize| match &event(later).meaning {
                Meaning::Reply(reply) => Some(reply.request),
                Meaning::Answer(asked, _) => Some(*asked),
                _ => None,
            };
            let answer = shown.next_if(|next| answered(*next) == Some(number));
            let answer =
                answer.map(|answer| format!("{}: {}", self.name(event(answer).from), self.text(answer)));
            let about =
                answered(number).map(|asked| format!(", to \"{}\"", describe(self.transcript, asked)));
            let text = format!(
                "{:<13} {}{}",
                self.route(event(number)),
                self.text(number),
                about.unwrap_or_default()
            );
            lines.push((text, answer.unwrap_or_default()));
        }
        lines.split_off(lines.len().saturating_sub(LINES_MAX))
    }

    fn steps(&self) -> Vec<Step> {
        let shown = &self.shown[self.shown.len().saturating_sub(STEPS_MAX)..];
        let (mut logs, mut steps) = (vec![Log::default(); self.nodes], Vec::new());
        let mut stderr = BTreeMap::<Party, Vec<String>>::new();
        for (number, event) in self
            .transcript
            .events
            .iter()
            .enumerate()
            .take(shown.last().map_or(0, |last| last + 1))
        {
            learn(&mut logs, self.transcript, event);
            stderr
                .entry(event.from)
                .or_default()
                .extend(event.stderr.iter().cloned());
            if shown.contains(&number) {
                let mut stderr = stderr.remove(&event.from).unwrap_or_default();
                let step = Step {
                    ms: u32::try_from(event.at.as_millis()).unwrap_or(u32::MAX),
                    route: self.route(event),
                    text: self.text(number),
                    json: printable(&event.line, 4_000),
                    stderr: stderr.split_off(stderr.len().saturating_sub(20)),
                    rows: Vec::new(),
                };
                steps.push((step, logs.clone()));
                logs.iter_mut().for_each(|log| log.lost.clear());
            }
        }
        let longest = steps
            .iter()
            .flat_map(|(_, logs)| logs)
            .map(Log::last)
            .max()
            .unwrap_or(0);
        let first = (self.index.map_or(longest, |index| longest.min(index + 2)) - COLUMNS + 1).max(1);
        let with_rows = |(step, logs): (Step, Vec<Log>)| Step {
            rows: logs.iter().map(|log| log.row(first)).collect(),
            ..step
        };
        steps.into_iter().map(with_rows).collect()
    }
}

/// What messages have proved about a node.
#[derive(Clone, Default)]
struct Log {
    term: i64,
    leads: bool,
    commit: i64,
    entries: BTreeMap<i64, Entry>,
    /// Entries that the node had confirmed, and has just been seen to lack.
    lost: BTreeMap<i64, Entry>,
}

impl Log {
    fn last(&self) -> i64 {
        self.entries
            .keys()
            .chain(self.lost.keys())
            .copied()
            .max()
            .unwrap_or(0)
    }

    const fn enter(&mut self, term: i64) {
        if term > self.term {
            (self.term, self.leads) = (term, false);
        }
    }

    fn lose_from(&mut self, index: i64) {
        self.lost.append(&mut self.entries.split_off(&index));
    }

    fn has(&mut self, index: i64, entry: Entry) {
        match self.entries.get(&index) {
            _ if index < 1 => return,
            Some(known) if known.term == entry.term && entry.value.is_none() => return,
            Some(known) if known.term != entry.term => self.lose_from(index),
            _ => {}
        }
        self.entries.insert(index, entry);
        self.lost.remove(&index);
    }

    fn row(&self, first: i64) -> Row {
        let unsigned = |number: i64| u32::try_from(number).unwrap_or(0);
        let cell = |index| {
            let entry = self.entries.get(&index).or(self.lost.get(&index));
            Cell {
                index: unsigned(index),
                term: entry.map(|entry| unsigned(entry.term)),
                text: entry
                    .and_then(|entry| entry.value)
                    .map(|value| format!("x={value}"))
                    .unwrap_or_default(),
                is_lost: self.lost.contains_key(&index),
            }
        };
        Row {
            term: unsigned(self.term),
            leads: self.leads,
            commit: unsigned(self.commit),
            cells: (first..=self.last().min(first + COLUMNS - 1)).map(cell).collect(),
        }
    }
}

fn learn(logs: &mut [Log], transcript: &Transcript, event: &Event) {
    let (Party::Node(from), to) = (event.from, event.to) else {
        if let (Meaning::Restart, Party::Node(node)) = (&event.meaning, event.to) {
            (logs[node].leads, logs[node].commit) = (false, 0);
        }
        return;
    };
    let sender = if let Party::Node(to) = to {
        logs[to].clone()
    } else {
        Log::default()
    };
    let log = &mut logs[from];
    match &event.meaning {
        Meaning::State(term, entries) => {
            *log = Log {
                term: *term,
                entries: (1..).zip(entries.iter().copied()).collect(),
                ..Log::default()
            };
        }
        Meaning::Applied(index, _) | Meaning::Restored(index) => log.commit = log.commit.max(*index),
        Meaning::Request(request) if request.term >= log.term && request.kind != Kind::PreVote => {
            log.enter(request.term);
            log.leads = request.kind.is_from_leader();
            log.commit = log.commit.max(request.commit.unwrap_or(0));
            log.has(
                request.index,
                Entry {
                    term: request.log_term,
                    value: None,
                },
            );
            request
                .numbered()
                .for_each(|(index, entry)| log.has(index, entry));
            if request.kind == Kind::Vote {
                log.lose_from(request.index + 1);
            }
        }
        Meaning::Reply(reply) => {
            let Some((_, request)) = transcript.asked(reply) else {
                return;
            };
            if request.kind != Kind::PreVote {
                log.enter(reply.term.unwrap_or(0));
            }
            let has_previous = log
                .entries
                .get(&request.index)
                .is_some_and(|entry| entry.term == request.log_term);
            match (request.kind, reply.is_yes) {
                (Kind::Append | Kind::Snapshot, Some(true) | None) if request.term >= log.term => {
                    // An append that is accepted proves that the logs agree up to its end (§5.3).
                    sender
                        .entries
                        .range(..=request.end())
                        .for_each(|(index, entry)| log.has(*index, *entry));
                    log.commit = log.commit.max(request.commit.unwrap_or(0).min(request.end()));
                }
                (Kind::Append, Some(false)) if has_previous && request.term >= log.term => {
                    log.lose_from(request.index);
                }
                _ => {}
            }
        }
        _ => {}
    }
}
