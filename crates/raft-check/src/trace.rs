//! Cuts a run down to the messages that matter.

mod logs;
mod panels;
mod sentences;

pub(crate) use panels::{Ending, Failure};

use crate::json::printable;
use crate::message::{Endpoint, Kind, Meaning, Request};
use crate::report::Finding;
use crate::wire::{Event, Transcript};
use logs::Moment;
use raft_tape::trace::{Step, Trace};
use std::collections::{BTreeMap, BTreeSet};

/// The limits for the terminal and for the page.
const TERMINAL_LINES_MAX: usize = 14;
const PAGE_STEPS_MAX: usize = 60;

pub(crate) fn node_letter(node: usize) -> char {
    ['A', 'B', 'C', 'D', 'E'].get(node).copied().unwrap_or('?')
}

pub(crate) fn sentence(text: &str) -> String {
    let mut chars = text.chars();
    chars
        .next()
        .into_iter()
        .flat_map(char::to_uppercase)
        .chain(chars)
        .collect()
}

/// Chooses the events of an exam up to `proof_event`, without repetitions and without what nobody received.
pub(crate) fn relevant_events(transcript: &Transcript, proof_event: Option<usize>) -> Vec<usize> {
    let events =
        &transcript.events[..proof_event.map_or(transcript.events.len(), |proof_event| proof_event + 1)];
    let mut replies = BTreeMap::<usize, Vec<usize>>::new();
    for (number, event) in events.iter().enumerate() {
        match &event.meaning {
            Meaning::Reply(reply) => replies.entry(reply.request).or_default().push(number),
            Meaning::Answer(asked, _) => replies.entry(*asked).or_default().push(number),
            _ => {}
        }
    }
    // Two candidates of one term can send equal requests.
    let answered: Vec<(Endpoint, &Request)> = replies
        .keys()
        .filter_map(|asked| Some((events[*asked].from, events[*asked].request()?)))
        .collect();
    let (mut shown, mut seen) = (BTreeSet::new(), BTreeSet::new());
    for (number, event) in events.iter().enumerate() {
        let answers = replies.remove(&number).unwrap_or_default();
        let is_proof =
            proof_event.is_some_and(|proof_event| proof_event == number || answers.contains(&proof_event));
        let is_relevant = match &event.meaning {
            Meaning::Request(request) => {
                let words = answers.iter().map(|answer| {
                    (
                        describe(transcript, *answer),
                        events[*answer].is_late,
                        events[*answer].is_delivered,
                    )
                });
                // The node sends the same to all peers. If none answers, one copy is enough.
                let to = (!answers.is_empty()).then_some(event.to);
                let is_refused = |answer: &usize| {
                    events[*answer]
                        .reply()
                        .is_some_and(|reply| reply.is_success == Some(false) || events[*answer].is_late)
                };
                let is_routine = match request.kind {
                    Kind::PreVote => true,
                    _ if event.from != Endpoint::Node(0) => false,
                    Kind::Vote => {
                        answers.is_empty()
                            && events[number + 1..].iter().all(|later| {
                                later.from == Endpoint::Node(0)
                                    && later.request().is_some_and(|later| !later.kind.is_from_leader())
                            })
                    }
                    _ => {
                        request.entries.is_empty()
                            && request.kind != Kind::Snapshot
                            && !answers.iter().any(is_refused)
                            && proof_event.is_some()
                    }
                };
                !is_routine
                    && (to.is_some() || !answered.contains(&(event.from, request)))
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
            | Meaning::Started { .. }
            | Meaning::GetState
            | Meaning::TakeSnapshot => true,
            _ => false,
        };
        if is_relevant || is_proof && event.reply().is_none() && !matches!(event.meaning, Meaning::Answer(..))
        {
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
            let word = match (reply.is_success, request.kind.is_from_leader()) {
                _ if reply.error.is_some() => "error",
                (Some(true), true) => "success",
                (Some(true), false) => "granted",
                (Some(false), _) => "refused",
                (None, _) => "answered",
            };
            match reply.term.filter(|term| *term != request.term) {
                term if transcript.events[number].is_late => {
                    format!("{word} (term {}, delayed)", term.unwrap_or(request.term))
                }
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
        Meaning::Started { index, term, .. } => format!("Start returns index {index}, term {term}"),
        Meaning::GetState => "GetState".to_owned(),
        Meaning::TakeSnapshot => "take a snapshot".to_owned(),
        Meaning::State(..) | Meaning::Other => String::new(),
    }
}

/// Returns the first log index in a reason, before any lines of standard error.
fn first_named_index(reason: &str) -> Option<i64> {
    let line = reason.lines().next()?.to_lowercase();
    let words: Vec<_> = line.split([' ', '.', ',', ':']).collect();
    (0..words.len()).find_map(|start| match words[start..] {
        ["entry" | "index", number, ..] | ["end" | "ends", "at", number, ..] | ["up", "to", number, ..] => {
            number
                .parse::<u32>()
                .ok()
                .filter(|index| *index > 0)
                .map(i64::from)
        }
        _ => None,
    })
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
    pub(crate) failure: Failure,
}

impl Evidence<'_> {
    pub(crate) fn attach(&self, mut finding: Finding) -> Finding {
        let all = Evidence {
            shown: BTreeSet::from_iter([self.shown.clone(), self.election()].concat())
                .into_iter()
                .collect(),
            index: (self.index.or_else(|| first_named_index(&finding.reason)))
                .or_else(|| self.refused_index()),
            failure: self.failure.clone(),
            ..*self
        };
        let accused = match self.shown.last().map(|last| self.transcript.events[*last].from) {
            _ if self.is_exam => Some(0),
            Some(Endpoint::Node(node)) => Some(node),
            _ => None,
        };
        finding.messages = all.lines();
        let steps = &all.shown[all.shown.len().saturating_sub(PAGE_STEPS_MAX)..];
        let moments = logs::moments(&all, steps);
        finding.trace = Some(Trace {
            exam: finding.rule.name.clone(),
            title: finding.rule.title.clone(),
            section: finding.rule.section.clone(),
            card: finding.rule.card.clone(),
            reason: finding.reason.clone(),
            hint: finding.hint.clone(),
            is_exam: self.is_exam,
            named_entry: accused.zip(all.index.and_then(|index| u32::try_from(index).ok())),
            panels: all.panels(steps, &moments, &finding.reason),
            risk: crate::consequence::risk(&finding),
            steps: all.steps(steps, moments),
            ..Trace::default()
        });
        finding
    }

    /// Returns the previous index of the latest append that a node of a cluster run has refused.
    fn refused_index(&self) -> Option<i64> {
        let replies = self
            .shown
            .iter()
            .filter_map(|number| self.transcript.events[*number].reply());
        let refused = replies.filter(|reply| reply.is_success == Some(false) && !self.is_exam);
        let mut requests = refused.filter_map(|reply| Some(self.transcript.asked(reply)?.1));
        requests
            .rfind(|request| request.kind == Kind::Append)
            .map(|request| request.index)
    }

    /// If the evidence is that two nodes lead the same term, returns the vote requests of that term with their replies.
    fn election(&self) -> Vec<usize> {
        let events = &self.transcript.events;
        let led = |number: usize| {
            let request = events[number].request();
            request
                .filter(|request| request.kind.is_from_leader())
                .map(|request| request.term)
        };
        let (false, &[first, last]) = (self.is_exam, &self.shown[..]) else {
            return Vec::new();
        };
        let has_two_leaders =
            |term: &i64| led(last) == Some(*term) && events[first].from != events[last].from;
        let Some(term) = led(first).filter(has_two_leaders) else {
            return Vec::new();
        };
        // One request for each candidate and voter: a granted one, or else an answered one.
        let mut best = BTreeMap::new();
        for (number, event) in events[..last].iter().enumerate() {
            let asked = event.reply().map_or(number, |reply| reply.request);
            let is_vote = |request: &Request| request.kind == Kind::Vote && request.term == term;
            if events[asked].request().is_some_and(is_vote) {
                let rank = event.reply().map(|reply| (reply.is_success, event.is_delivered));
                let known =
                    (best.entry((events[asked].from, events[asked].to))).or_insert((rank, [asked, number]));
                if rank > known.0 {
                    *known = (rank, [asked, number]);
                }
            }
        }
        best.into_values().flat_map(|(_, events)| events).collect()
    }

    fn name(&self, endpoint: Endpoint) -> String {
        match endpoint {
            Endpoint::Node(0) if self.is_exam => "you".to_owned(),
            Endpoint::Node(node) => node_letter(node).to_string(),
            Endpoint::Client(1..) => "client".to_owned(),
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

    /// The last message may just not have arrived yet.
    fn is_lost(&self, number: usize) -> bool {
        !self.transcript.events[number].is_delivered && self.shown.last() != Some(&number)
    }

    fn text(&self, number: usize) -> String {
        let event = &self.transcript.events[number];
        let delivery_note = match event {
            Event { is_late: true, .. } if event.reply().is_none() => " (delayed)",
            _ if self.is_lost(number) => " (lost)",
            _ => "",
        };
        describe(self.transcript, number) + delivery_note
    }

    fn request_of(&self, reply: usize) -> Option<usize> {
        match &self.transcript.events[reply].meaning {
            Meaning::Reply(reply) => Some(reply.request),
            Meaning::Answer(asked, _) => Some(*asked),
            _ => None,
        }
    }

    /// Quotes the request of a reply, unless it is shown right before it.
    fn reply_note(&self, number: usize) -> String {
        let previous = self.shown.iter().rfind(|shown| **shown < number);
        let asked = self.request_of(number).filter(|asked| Some(asked) != previous);
        asked.map_or_else(String::new, |asked| {
            format!(", to \"{}\"", describe(self.transcript, asked))
        })
    }

    /// A line for each request, with its reply if that follows at once.
    fn lines(&self) -> Vec<(String, String)> {
        let (mut lines, mut shown) = (Vec::new(), self.shown.iter().copied().peekable());
        let event = |number: usize| &self.transcript.events[number];
        while let Some(number) = shown.next() {
            let answer = shown.next_if(|next| self.request_of(*next) == Some(number));
            let answer =
                answer.map(|answer| format!("{}: {}", self.name(event(answer).from), self.text(answer)));
            let text = format!(
                "{:<13} {}{}",
                self.route(event(number)),
                self.text(number),
                self.reply_note(number)
            );
            lines.push((text, answer.unwrap_or_default()));
        }
        lines.split_off(lines.len().saturating_sub(TERMINAL_LINES_MAX))
    }

    fn steps(&self, shown: &[usize], moments: Vec<Moment>) -> Vec<Step> {
        let (mut rows, mut steps) = (moments.into_iter().map(|moment| moment.rows), Vec::new());
        let mut stderr = BTreeMap::<Endpoint, Vec<String>>::new();
        for (number, event) in self
            .transcript
            .events
            .iter()
            .enumerate()
            .take(shown.last().map_or(0, |last| last + 1))
        {
            stderr
                .entry(event.from)
                .or_default()
                .extend(event.stderr.iter().cloned());
            if shown.contains(&number) {
                let mut stderr = stderr.remove(&event.from).unwrap_or_default();
                steps.push(Step {
                    ms: u32::try_from(event.at.as_millis()).unwrap_or(u32::MAX),
                    route: self.route(event),
                    text: self.text(number) + &self.reply_note(number),
                    json: printable(&event.line, 4_000),
                    stderr: stderr.split_off(stderr.len().saturating_sub(20)),
                    rows: rows.next().unwrap_or_default(),
                });
            }
        }
        steps
    }
}
