//! Records the clients' requests and answers, and checks for each key that they are linearizable.
//!
//! The check takes longer if a key has many requests, especially requests with an unknown outcome. So clients
//! write to a key only for a short time, and then to a new one.

use raft_sim::SubmissionId;
use raft_sim::kv::{Answer, ClientRequest, Command};
use raft_sim::linearizability::{BUDGET, History, LinearizabilityOutcome, check};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// Number of keys that the clients write to at the same time.
const ACTIVE_KEYS: usize = 4;
/// Number of writes after which clients use a new key.
const WRITES_PER_KEY_MAX: usize = 250;
/// Number of writes with an unknown outcome after which clients use a new key.
const UNKNOWN_WRITES_PER_KEY_MAX: usize = 6;

/// The outcome of a request, as its client sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    Answered(Answer),
    /// The answer guarantees that the request has no effect.
    Refused(String),
    /// No correct node gives this answer to the request, so the history is not linearizable.
    Wrong(String),
    /// The request may take effect at any time, or never.
    Unknown(String),
}

/// A line of a printed history: a request or its outcome.
#[derive(Debug)]
struct Line {
    at: Duration,
    client: u32,
    node: u32,
    request: u64,
    text: String,
}

#[derive(Debug, Default)]
struct KeyHistory {
    history: History,
    lines: Vec<Line>,
    requests: u64,
    writes: usize,
    unknown: usize,
}

#[derive(Debug, Default)]
struct HistoriesState {
    keys: BTreeMap<String, KeyHistory>,
    /// The keys are named `key-SLOT-NUMBER`. Clients write to one key for each `SLOT` at a time. This array
    /// contains the `NUMBER` of that key, indexed by `SLOT`.
    current: [usize; ACTIVE_KEYS],
    /// The keys that were used since the last check.
    used: BTreeSet<String>,
}

/// A request whose outcome is not recorded yet.
#[derive(Debug)]
pub(crate) struct Call {
    key: String,
    request: u64,
    client: u32,
    node: u32,
    writes: bool,
}

#[derive(Debug)]
pub(crate) struct Histories {
    content: Mutex<HistoriesState>,
    started: Instant,
}

/// The results of a check.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Verdicts {
    /// Number of keys with a linearizable history.
    pub(crate) linearizable: usize,
    /// Number of keys whose check took too long.
    pub(crate) undecided: usize,
    /// Keys whose history is not linearizable, each with the history as text.
    pub(crate) broken: Vec<(String, String)>,
}

impl Histories {
    pub(crate) fn new() -> Self {
        Self {
            content: Mutex::default(),
            started: Instant::now(),
        }
    }

    fn content(&self) -> MutexGuard<'_, HistoriesState> {
        self.content.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns one of the keys that clients currently write to. `draw` can be any number, and selects the
    /// key.
    pub(crate) fn key(&self, draw: usize) -> String {
        let mut content = self.content();
        let slot = draw % ACTIVE_KEYS;
        let name = |number: usize| format!("key-{slot}-{number}");
        let current = name(content.current[slot]);
        let is_full =
            |key: &KeyHistory| key.writes >= WRITES_PER_KEY_MAX || key.unknown >= UNKNOWN_WRITES_PER_KEY_MAX;
        if !content.keys.get(&current).is_some_and(is_full) {
            return current;
        }
        content.current[slot] += 1;
        name(content.current[slot])
    }

    /// Records a request. Must be called before the request is sent.
    pub(crate) fn call(&self, client: u32, node: u32, ask: ClientRequest) -> Call {
        let key = match &ask {
            ClientRequest::Command(command) => command.key().to_owned(),
            ClientRequest::Get { key } => key.clone(),
            ClientRequest::Register => String::new(),
        };
        let mut content = self.content();
        let at = self.started.elapsed();
        content.used.insert(key.clone());
        let known = content.keys.entry(key.clone()).or_default();
        known.requests += 1;
        let (request, writes) = (known.requests, matches!(ask, ClientRequest::Command(_)));
        known.writes += usize::from(writes);
        known.lines.push(Line {
            at,
            client,
            node,
            request,
            text: describe_request(&ask),
        });
        known.history.called(SubmissionId(request), ask);
        Call {
            key,
            request,
            client,
            node,
            writes,
        }
    }

    /// Records the outcome of a request. Must be called after the answer has arrived.
    pub(crate) fn end(&self, call: Call, outcome: Outcome) {
        let mut content = self.content();
        let at = self.started.elapsed();
        content.used.insert(call.key.clone());
        let known = content.keys.entry(call.key).or_default();
        let text = match outcome {
            Outcome::Answered(answer) => {
                let text = describe_answer(&answer);
                known.history.returned(SubmissionId(call.request), answer);
                text
            }
            Outcome::Wrong(answer) => {
                known
                    .history
                    .returned(SubmissionId(call.request), Answer::Ignored);
                answer
            }
            Outcome::Refused(why) => {
                known.history.never(SubmissionId(call.request));
                format!("has no effect: {why}")
            }
            Outcome::Unknown(why) => {
                known.unknown += usize::from(call.writes);
                format!("unknown: {why}")
            }
        };
        known.lines.push(Line {
            at,
            client: call.client,
            node: call.node,
            request: call.request,
            text: format!("-> {text}"),
        });
    }

    /// Returns the keys that were used since the last check, and up to `more` older ones.
    pub(crate) fn keys_to_read(&self, more: usize, random: &mut fastrand::Rng) -> Vec<String> {
        let content = self.content();
        let mut keys: Vec<_> = content.used.iter().cloned().collect();
        let old: Vec<_> = content.keys.keys().collect();
        keys.extend((0..more).filter_map(|_| random.choice(&old).map(ToString::to_string)));
        keys
    }

    /// Checks every key that was used since the last check.
    pub(crate) fn judge(&self) -> Verdicts {
        let mut content = self.content();
        let mut verdicts = Verdicts::default();
        for key in std::mem::take(&mut content.used) {
            let known = &content.keys[&key];
            match check(&known.history, BUDGET) {
                LinearizabilityOutcome::Held => verdicts.linearizable += 1,
                LinearizabilityOutcome::Unknown => verdicts.undecided += 1,
                LinearizabilityOutcome::Broken { request, .. } => {
                    let text = transcript(&known.lines, request.0);
                    verdicts.broken.push((key, text));
                }
            }
        }
        verdicts
    }

    pub(crate) fn started(&self) -> Instant {
        self.started
    }
}

/// Writes a history as text. `stuck` is the request that cannot be placed in any valid order.
fn transcript(lines: &[Line], stuck: u64) -> String {
    let mut text = format!("Request {stuck} does not fit to the others.\n\n");
    for line in lines {
        let mark = if line.request == stuck { '*' } else { ' ' };
        let _ = writeln!(
            text,
            "{mark} {:>9.3} ms  client {:<3} node {:<3} #{:<4} {}",
            line.at.as_secs_f64() * 1_000.0,
            line.client,
            line.node,
            line.request,
            line.text
        );
    }
    text
}

/// Returns the lines of a printed history around the request that does not fit, and around its answer.
pub(crate) fn excerpt(transcript: &str) -> impl Iterator<Item = &str> {
    const CONTEXT_LINES: usize = 8;
    let lines = transcript.lines().enumerate();
    let marked = lines.clone().filter(|(_, line)| line.starts_with('*'));
    let marked: Vec<_> = marked.map(|(number, _)| number).collect();
    let near =
        lines.filter(move |(number, _)| marked.iter().any(|mark| mark.abs_diff(*number) <= CONTEXT_LINES));
    near.map(|(_, line)| line)
}

fn describe_request(ask: &ClientRequest) -> String {
    match ask {
        ClientRequest::Get { .. } => "get".to_owned(),
        ClientRequest::Register => "register".to_owned(),
        ClientRequest::Command(command) => match command {
            Command::Set { value, .. } => format!("set {value}"),
            Command::Add { amount, .. } => format!("add {amount}"),
            Command::Delete { .. } => "delete".to_owned(),
            Command::Cas { old, new, .. } => format!("replace {old} by {new}"),
        },
    }
}

fn describe_answer(answer: &Answer) -> String {
    match answer {
        Answer::Value { value, .. } => value.to_string(),
        Answer::Deleted { existed, .. } => format!("deleted, existed: {existed}"),
        Answer::Missing { .. } => "missing".to_owned(),
        other => format!("{other:?}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ask(histories: &Histories, request: &str, answer: Option<i64>) {
        let call = histories.call(1, 1, ClientRequest::parse(request).unwrap());
        let key = "k".to_owned();
        histories.end(
            call,
            match answer {
                Some(value) => Outcome::Answered(Answer::Value { key, value }),
                None => Outcome::Unknown("no answer".to_owned()),
            },
        );
    }

    #[test]
    fn lost_acknowledged_write_is_reported_with_its_history() {
        let histories = Histories::new();
        ask(&histories, "set k 1", Some(1));
        ask(&histories, "set k 2", Some(2));
        ask(&histories, "get k", Some(1));
        let verdicts = histories.judge();
        assert_eq!((verdicts.linearizable, verdicts.broken.len()), (0, 1));
        assert!(
            excerpt(&verdicts.broken[0].1).any(|line| line.contains("#3    get")),
            "{}",
            verdicts.broken[0].1
        );
        assert_eq!(histories.judge(), Verdicts::default(), "nothing is new");
    }

    #[test]
    fn reads_may_or_may_not_see_write_with_unknown_outcome() {
        for value in [1, 2] {
            let histories = Histories::new();
            ask(&histories, "set k 1", Some(1));
            ask(&histories, "set k 2", None);
            ask(&histories, "get k", Some(value));
            assert_eq!(histories.judge().linearizable, 1);
        }
    }

    #[test]
    fn key_with_many_writes_is_replaced_by_a_new_key() {
        let histories = Histories::new();
        let first = histories.key(0);
        for _ in 0..WRITES_PER_KEY_MAX {
            assert_eq!(histories.key(0), first);
            ask(&histories, &format!("add {first} 1"), Some(1));
        }
        assert_ne!(histories.key(0), first);
    }
}
