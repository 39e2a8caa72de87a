//! The pipes to a group of nodes, and the record of all that went through them.

use crate::json::{name, number, parts, printable};
use crate::message::{Answer, Endpoint, Kind, Meaning, Reply, Request};
use crate::nodes::{Nodes, Output, Problem};
use crate::spelling::{Dialect, Read, Reader};
use raft_tape::Trace;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The time in which a program must answer `init`. `cargo run` and `go run` may compile it first.
const INIT_TIMEOUT: Duration = Duration::from_secs(30);
/// If the time limit passes after this long without an answer to `init`, the missing answer is the likelier cause.
pub(crate) const SLOW_INIT_THRESHOLD: Duration = Duration::from_secs(3);
/// The limits for one exam or cluster run.
const TRANSCRIPT_EVENTS_MAX: usize = 30_000;
const TRANSCRIPT_BYTES_MAX: usize = 32 << 20;
/// The client that sends `init` and the other messages that control a node.
const CONTROL_CLIENT: u64 = 0;
/// The only key that clients use.
const CLIENT_KEY: i64 = 0;

#[derive(Clone, Debug)]
pub(crate) struct Event {
    pub(crate) at: Duration,
    pub(crate) from: Endpoint,
    pub(crate) to: Endpoint,
    pub(crate) meaning: Meaning,
    /// The message as it was written.
    pub(crate) line: String,
    /// What the sender has written to standard error since its previous message.
    pub(crate) stderr: Vec<String>,
    pub(crate) is_delivered: bool,
    /// An exam has delayed it on purpose.
    pub(crate) is_late: bool,
}

impl Event {
    pub(crate) fn body(&self) -> Value {
        serde_json::from_str::<Value>(&self.line).map_or(Value::Null, |mut message| message["body"].take())
    }

    /// Returns whether it goes from node to node, is not understood, and is no forwarded request of a client or its answer.
    pub(crate) fn is_unknown(&self) -> bool {
        let is_client_message = |body: Value| {
            let kind = body["type"].as_str().unwrap_or_default().trim_end_matches("_ok");
            ["read", "write", "error"].contains(&kind)
                || parts(&body).iter().any(|(pointer, _)| name(pointer, 1) == "key")
        };
        matches!(
            (self.from, self.to, &self.meaning),
            (Endpoint::Node(_), Endpoint::Node(_), Meaning::Other)
        ) && !is_client_message(self.body())
    }

    /// Says what is wrong with a snapshot that a node restores after it has applied this index.
    pub(crate) fn snapshot_problem(&self, applied: i64) -> Option<String> {
        match self.meaning {
            Meaning::Restored(index) if index < applied => Some(format!(
                "gave the service a snapshot up to {index}, although it had entry {applied} already"
            )),
            Meaning::Restored(_) if self.body()["is_damaged"] == true => Some(
                "gave the service a snapshot whose data is empty or damaged. The leader or the follower has lost it".to_owned(),
            ),
            _ => None,
        }
    }

    /// The `dest` of a message that has no receiver here, such as one for a service of Maelstrom.
    pub(crate) fn unknown_receiver(&self) -> Option<String> {
        let is_unknown = matches!(self.from, Endpoint::Node(_)) && self.to == Endpoint::Unknown;
        let message: Value = serde_json::from_str(is_unknown.then_some(&self.line)?).ok()?;
        Some(printable(message["dest"].as_str()?, 40))
    }

    pub(crate) const fn request(&self) -> Option<&Request> {
        match &self.meaning {
            Meaning::Request(request) => Some(request),
            _ => None,
        }
    }

    pub(crate) const fn reply(&self) -> Option<&Reply> {
        match &self.meaning {
            Meaning::Reply(reply) => Some(reply),
            _ => None,
        }
    }
}

/// Events, with each reply linked to its request.
#[derive(Default)]
pub(crate) struct Transcript {
    pub(crate) events: Vec<Event>,
    /// Requests by sender, receiver and `msg_id`. For a client, the receiver is left out: any node may answer.
    by_id: BTreeMap<(Endpoint, Endpoint, String), usize>,
    /// The latest delivered request by sender, receiver and kind.
    latest: BTreeMap<(Endpoint, Endpoint, Kind), usize>,
}

impl Transcript {
    /// Reads the same messages again, with what has been learned since.
    pub(crate) fn reread(events: &[Event], reader: &Reader) -> Self {
        let mut transcript = Self::default();
        for event in events {
            let number = transcript.push(event.clone(), &event.body(), reader);
            if event.is_delivered {
                transcript.mark_delivered(number);
            }
        }
        transcript
    }

    fn push(&mut self, mut event: Event, body: &Value, reader: &Reader) -> usize {
        let (number, id) = (self.events.len(), body["msg_id"].to_string());
        match (event.from, event.to) {
            (Endpoint::Node(_), Endpoint::Node(_)) => {
                event.meaning = self.parse_peer_message(&event, body, reader);
            }
            (Endpoint::Node(_), Endpoint::Client(_)) => {
                event.meaning = self.parse_client_message(event.to, body, reader);
            }
            (Endpoint::Client(_), _) => {
                _ = self
                    .by_id
                    .insert((event.from, Endpoint::Unknown, id.clone()), number);
            }
            _ => {}
        }
        if event.request().is_some() && !body["msg_id"].is_null() {
            self.by_id.insert((event.from, event.to, id), number);
        }
        self.events.push(event);
        number
    }

    pub(crate) fn mark_delivered(&mut self, number: usize) {
        let event = &mut self.events[number];
        event.is_delivered = true;
        if let Some(request) = event.request() {
            self.latest.insert((event.from, event.to, request.kind), number);
        }
    }

    fn parse_peer_message(&self, event: &Event, body: &Value, reader: &Reader) -> Meaning {
        let kinds = match reader.read(body) {
            Read::Request(request) => return Meaning::Request(request),
            Read::Reply(kinds) => kinds,
            Read::Other => return Meaning::Other,
        };
        let named = (self.by_id).get(&(event.to, event.from, body["in_reply_to"].to_string()));
        let latest = kinds
            .iter()
            .filter_map(|kind| self.latest.get(&(event.to, event.from, *kind)));
        let Some(&request) = named.or(latest.max()) else {
            return Meaning::Other;
        };
        self.events[request].request().map_or(Meaning::Other, |asked| {
            Meaning::Reply(reader.reply(body, event.to, asked, request, named.is_some()))
        })
    }

    fn parse_client_message(&self, client: Endpoint, body: &Value, reader: &Reader) -> Meaning {
        let (value, index) = (number(&body["value"]), number(&body["index"]));
        let (index, term) = (
            index.map(|index| index - reader.applied_offset),
            number(&body["term"]).unwrap_or(0),
        );
        let answer = match (body["type"].as_str(), number(&body["code"]), index) {
            (Some("applied"), _, Some(index)) => return Meaning::Applied(index, value),
            (Some("restored"), _, Some(index)) => return Meaning::Restored(index),
            (Some("started"), _, Some(index)) => {
                return value.map_or(Meaning::Other, |value| Meaning::Started { value, index, term });
            }
            (Some("get_state_ok"), ..) => Answer::State {
                term,
                is_leader: body["is_leader"] == true,
            },
            (Some("write_ok"), ..) => Answer::Written,
            (Some("read_ok"), ..) if value.is_some() || body["value"].is_null() => Answer::Read(value),
            // Maelstrom's code for "key does not exist".
            (Some("error"), Some(20), _) => Answer::Read(None),
            (Some("error"), code, _) => Answer::Error(code.unwrap_or(0)),
            _ => Answer::Done,
        };
        let request = self
            .by_id
            .get(&(client, Endpoint::Unknown, body["in_reply_to"].to_string()));
        request.map_or(Meaning::Other, |request| Meaning::Answer(*request, answer))
    }

    /// Returns the request that a reply answers, with its event.
    pub(crate) fn asked(&self, reply: &Reply) -> Option<(&Event, &Request)> {
        let event = self.events.get(reply.request)?;
        Some((event, event.request()?))
    }

    /// Returns the first answer to a client's request.
    pub(crate) fn answer(&self, request: usize) -> Option<(usize, &Answer)> {
        let mut later = self.events.iter().enumerate().skip(request);
        later.find_map(|(number, event)| match &event.meaning {
            Meaning::Answer(asked, answer) if *asked == request => Some((number, answer)),
            _ => None,
        })
    }
}

pub(crate) struct Wire<'a> {
    nodes: Box<dyn Nodes + 'a>,
    reader: &'a Reader,
    size: usize,
    pub(crate) transcript: Transcript,
    bytes: usize,
    stderr_lines: BTreeMap<usize, u64>,
    /// The nodes that have answered `crash`. Their processes may end.
    crashed: BTreeSet<usize>,
    /// The optional messages that the program has named in `init_ok`.
    pub(crate) supports: Vec<String>,
    /// The number of the last client. Each request has its own, so that none looks like a retry.
    pub(crate) client: u64,
    pub(crate) init_timeout: Duration,
    /// No copy of the program is known to answer `init` yet.
    pub(crate) is_first_contact: bool,
    last_id: u64,
    lines_sent: u64,
}

impl<'a> Wire<'a> {
    pub(crate) fn new(nodes: Box<dyn Nodes + 'a>, reader: &'a Reader, size: usize) -> Self {
        Self {
            nodes,
            reader,
            size,
            transcript: Transcript::default(),
            bytes: 0,
            stderr_lines: BTreeMap::new(),
            crashed: BTreeSet::new(),
            supports: Vec::new(),
            // Entries in exams come from the first clients.
            client: 100,
            init_timeout: INIT_TIMEOUT,
            is_first_contact: false,
            last_id: 0,
            lines_sent: 0,
        }
    }

    pub(crate) fn now(&self) -> Duration {
        self.nodes.now()
    }

    pub(crate) fn take_lateness(&mut self) -> Duration {
        self.nodes.take_lateness()
    }

    pub(crate) fn event(&self, number: usize) -> &Event {
        &self.transcript.events[number]
    }

    pub(crate) fn start(&mut self, node: usize) -> Result<(), Problem> {
        self.stderr_lines.remove(&node);
        self.crashed.remove(&node);
        self.nodes.start(node)
    }

    /// Starts the nodes of a whole cluster. Returns the messages that they have sent in the meantime.
    pub(crate) fn start_all(&mut self) -> Result<Vec<usize>, Problem> {
        (0..self.size).try_for_each(|node| self.start(node))?;
        self.init(&(0..self.size).collect::<Vec<_>>(), &Value::Null)
    }

    /// Sends `init`, and waits for the answers. Returns the other messages of that time.
    pub(crate) fn init(&mut self, nodes: &[usize], state: &Value) -> Result<Vec<usize>, Problem> {
        let ids: Vec<_> = (0..self.size)
            .map(|node| self.reader.dialect.name(node))
            .collect();
        let mut waiting = BTreeMap::new();
        for node in nodes {
            let mut body = json!({ "type": "init", "node_id": ids[*node], "node_ids": ids });
            if !state.is_null() {
                body["state"] = state.clone();
            }
            waiting.insert(*node, self.control(*node, body, Meaning::Other));
        }
        let (sent, mut others) = (self.now(), Vec::new());
        while let Some(&node) = waiting.keys().next() {
            let next = match self.next(sent + self.init_timeout) {
                Err(Problem::TimeLimit)
                    if self.is_first_contact && self.now() > sent + SLOW_INIT_THRESHOLD =>
                {
                    None
                }
                next => next?,
            };
            let Some(number) = next else {
                let text = format!(
                    "the program did not answer `init` within {} s. It must read a JSON message from each line of its \
                     standard input, answer with `init_ok`, and flush its standard output",
                    self.now().saturating_sub(sent).as_secs()
                );
                return Err(Problem::Output(self.with_stderr(node, text)));
            };
            let (event, body) = (self.event(number), self.event(number).body());
            match event.from {
                Endpoint::Node(node) if body["type"] == "init_ok" => {
                    waiting.remove(&node);
                    self.supports = serde_json::from_value(body["supports"].clone()).unwrap_or_default();
                }
                _ => others.push(number),
            }
        }
        Ok(others)
    }

    pub(crate) fn supports_feature(&self, feature: &str) -> bool {
        self.supports.iter().any(|supported| supported == feature)
    }

    pub(crate) fn control(&mut self, node: usize, body: Value, meaning: Meaning) -> usize {
        self.ask(CONTROL_CLIENT, node, body, meaning)
    }

    pub(crate) fn write(&mut self, node: usize, value: i64) -> usize {
        self.client += 1;
        let body = json!({ "type": "write", "key": CLIENT_KEY, "value": value });
        self.ask(self.client, node, body, Meaning::Write(value))
    }

    pub(crate) fn read(&mut self, node: usize) -> usize {
        self.client += 1;
        self.ask(
            self.client,
            node,
            json!({ "type": "read", "key": CLIENT_KEY }),
            Meaning::Read,
        )
    }

    fn ask(&mut self, client: u64, node: usize, mut body: Value, meaning: Meaning) -> usize {
        body["msg_id"] = self.next_id().into();
        let number = self.record(Endpoint::Client(client), Endpoint::Node(node), &body, meaning);
        self.deliver(number);
        number
    }

    /// Ids are far from all indexes and terms, so that a copy of one in an entry is not taken for those.
    pub(crate) const fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        100_000 + 13 * self.last_id
    }

    /// Records a message that the checker has made. It is not delivered yet.
    pub(crate) fn record(&mut self, from: Endpoint, to: Endpoint, body: &Value, meaning: Meaning) -> usize {
        let id = |endpoint| match endpoint {
            Endpoint::Node(node) => self.reader.dialect.name(node),
            Endpoint::Client(client) => format!("c{client}"),
            Endpoint::Unknown => String::new(),
        };
        let line = json!({ "src": id(from), "dest": id(to), "body": body }).to_string();
        let event = Event {
            meaning,
            ..self.new_event(from, to, line)
        };
        self.transcript.push(event, body, self.reader)
    }

    fn new_event(&mut self, from: Endpoint, to: Endpoint, line: String) -> Event {
        self.bytes += line.len();
        Event {
            at: self.now(),
            from,
            to,
            meaning: Meaning::Other,
            line,
            stderr: Vec::new(),
            is_delivered: matches!(to, Endpoint::Client(_)),
            is_late: false,
        }
    }

    pub(crate) fn deliver(&mut self, number: usize) {
        if let Endpoint::Node(node) = self.event(number).to {
            self.transcript.mark_delivered(number);
            self.send(node, self.event(number).line.clone());
        }
    }

    fn send(&mut self, node: usize, mut line: String) {
        self.lines_sent += 1;
        if self.reader.dialect == Dialect::Maelstrom
            && let Ok(mut message) = serde_json::from_str::<Value>(&line)
        {
            message["id"] = self.lines_sent.into();
            line = message.to_string();
        }
        self.nodes.send(node, &line);
    }

    /// Drops a message. A program that blocks in its calls learns that this one has failed.
    pub(crate) fn drop_message(&mut self, number: usize) {
        let request = self.event(number).reply().map_or(number, |reply| reply.request);
        let event = self.event(request);
        if let (Endpoint::Node(node), true) = (event.from, self.supports_feature("lost")) {
            let body = json!({ "type": "lost", "in_reply_to": event.body()["msg_id"] });
            let line = json!({ "src": "c0", "dest": self.reader.dialect.name(node), "body": body });
            self.send(node, line.to_string());
        }
    }

    /// Waits for a node's next message, and returns the number of its event.
    pub(crate) fn next(&mut self, until: Duration) -> Result<Option<usize>, Problem> {
        let (node, line) = match self.nodes.next(until)? {
            None => return Ok(None),
            Some((node, Output::Line(line))) => (node, line),
            Some((node, Output::LongLine)) => {
                let text =
                    "the program wrote a line of more than 1 MiB. End each message with a newline".to_owned();
                return Err(Problem::Flood(self.with_stderr(node, text)));
            }
            Some((node, Output::Exit(_))) if self.crashed.remove(&node) => return self.next(until),
            Some((node, Output::Exit(status))) => {
                let text = format!("the program ended ({status})");
                return Err(Problem::Exit(self.with_stderr(node, text)));
            }
        };
        let message = serde_json::from_str::<Value>(&line).unwrap_or_default();
        let (Some(to), true) = (message["dest"].as_str(), message["body"].is_object()) else {
            if line.matches("\"dest\"").count() > 1 && message.is_null() {
                let text = "the program wrote two messages on one line. If several threads print, let each hold a lock \
                            while it writes a message with its newline";
                return Err(Problem::Output(self.with_stderr(node, text.to_owned())));
            }
            let text = format!(
                "the program wrote this to standard output, and it is not a message: \"{}\". A message is one line of JSON \
                 with `src`, `dest` and `body`. Print everything else to standard error",
                printable(&line, 120)
            );
            return Err(Problem::Output(self.with_stderr(node, text)));
        };
        if self.transcript.events.len() >= TRANSCRIPT_EVENTS_MAX || self.bytes >= TRANSCRIPT_BYTES_MAX {
            let text = format!(
                "the program floods its output: {} messages with {} MiB in {:.1} s. Look for a loop that sends without \
                 waiting. The last one was: {}",
                self.transcript.events.len(),
                self.bytes >> 20,
                self.now().as_secs_f64(),
                printable(&line, 120)
            );
            return Err(Problem::Flood(self.with_stderr(node, text)));
        }
        self.crashed
            .extend((message["body"]["type"] == "crash_ok").then_some(node));
        // The pipe tells who sent it. A forwarded message may have a client as its `src`.
        let mut event = self.new_event(Endpoint::Node(node), self.endpoint(to), line);
        let (mut lines, count) = self.nodes.stderr(node);
        let new = count.saturating_sub(self.stderr_lines.insert(node, count).unwrap_or(0));
        event.stderr = lines.split_off(
            lines
                .len()
                .saturating_sub(usize::try_from(new).unwrap_or(usize::MAX)),
        );
        self.bytes += event.stderr.iter().map(String::len).sum::<usize>() / 4;
        Ok(Some(self.transcript.push(event, &message["body"], self.reader)))
    }

    fn endpoint(&self, id: &str) -> Endpoint {
        let node = (0..self.size)
            .find(|node| self.reader.dialect.name(*node) == id)
            .map(Endpoint::Node);
        let client = id.strip_prefix('c').and_then(|number| number.parse().ok());
        node.or(client.map(Endpoint::Client)).unwrap_or(Endpoint::Unknown)
    }

    pub(crate) fn with_stderr(&self, node: usize, mut text: String) -> String {
        let (lines, _) = self.nodes.stderr(node);
        text += ".";
        if !lines.is_empty() {
            text += Trace::STDERR_HEADING;
        }
        lines.iter().fold(text, |text, line| {
            format!("{text}\n{}{line}", Trace::STDERR_INDENT)
        })
    }
}
