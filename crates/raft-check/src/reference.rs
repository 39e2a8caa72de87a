//! Our own core as a node for Maelstrom's `lin-kv`, without I/O. With a rule switched off, it is a Raft with a known bug.

use raft::{
    AppendReply, Config, Configuration, EntriesBuilder, Envelope, Index, Input, Instant, LogId, Message,
    Micros, NodeId, Outcome, Output, Payload, Recovered, Role, Round, Rules, Snapshot, Term, Ticket, Write,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::Duration;

#[derive(Clone, Copy, Debug)]
pub struct Settings {
    pub rules: Rules,
    /// Pre-votes, and leaders that step down without a majority.
    pub extensions: bool,
    pub election_timeout: Duration,
    pub seed: u64,
}

/// A node that waits for `init`, or has got it.
pub struct Node {
    settings: Settings,
    running: Option<Box<RunningNode>>,
}

/// What survives a restart.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Disk {
    writes: Vec<Vec<u8>>,
    snapshot: BTreeMap<String, Value>,
}

struct RunningNode {
    core: raft::Node,
    ids: Vec<String>,
    disk: Disk,
    values: BTreeMap<String, Value>,
    /// The data of the snapshot that has arrived last.
    received: BTreeMap<String, Value>,
    /// The requests of clients, and the results of applied entries.
    waiting: BTreeMap<Ticket, Value>,
    results: BTreeMap<Index, Value>,
    last_id: u64,
    outbox: Vec<String>,
}

fn instant(now: Duration) -> Instant {
    Instant(u64::try_from(now.as_micros()).unwrap_or(u64::MAX))
}

impl Node {
    #[must_use]
    pub const fn new(settings: Settings) -> Self {
        Self {
            settings,
            running: None,
        }
    }

    /// Handles a line of standard input, or only the passing of time. Returns the lines for standard output.
    pub fn handle(&mut self, now: Duration, line: Option<&str>) -> Vec<String> {
        let message = line
            .and_then(|line| serde_json::from_str::<Value>(line).ok())
            .unwrap_or_default();
        let now = instant(now);
        if message["body"]["type"] == "init" {
            self.running = RunningNode::start(&self.settings, now, &message).map(Box::new);
        }
        let Some(running) = &mut self.running else {
            return Vec::new();
        };
        running.handle(now, &message);
        running.drain(now, &message);
        std::mem::take(&mut running.outbox)
    }

    /// For tests that compare a trace with what the node has done.
    #[doc(hidden)]
    #[must_use]
    pub fn core(&self) -> Option<&raft::Node> {
        Some(&self.running.as_ref()?.core)
    }

    /// The time at which [`Node::handle`] must be called, even without a line.
    #[must_use]
    pub fn deadline(&self) -> Option<Duration> {
        Some(Duration::from_micros(self.running.as_ref()?.core.deadline()?.0))
    }
}

impl RunningNode {
    fn start(settings: &Settings, now: Instant, init: &Value) -> Option<Self> {
        let ids: Vec<String> = serde_json::from_value(init["body"]["node_ids"].clone()).ok()?;
        let own = (1..).zip(&ids).find(|(_, id)| init["body"]["node_id"] == **id)?.0;
        let members = Configuration::of((1..).zip(&ids).map(|(number, _)| NodeId(number))).ok()?;
        let mut config = Config::new(NodeId(own), settings.seed);
        let timeout = instant(settings.election_timeout).0;
        (config.election_timeout_min, config.election_timeout_max) =
            (Micros(timeout), Micros(timeout.saturating_mul(2)));
        config.heartbeat_interval = Micros(timeout / 4);
        (config.pre_vote, config.check_quorum) = (settings.extensions, settings.extensions);
        // With one entry in each append, more kinds of mistakes can show.
        (config.rules, config.events, config.append_bytes_max) = (settings.rules, false, 1);
        let disk: Disk = serde_json::from_value(init["body"]["state"].clone()).unwrap_or_default();
        let writes = disk.writes.iter().filter_map(|bytes| Write::decode(bytes).ok());
        let recovered =
            Recovered::from_writes(members.clone(), writes).unwrap_or_else(|_| Recovered::fresh(members));
        Some(Self {
            core: raft::Node::recover(config, recovered, now).ok()?,
            ids,
            values: disk.snapshot.clone(),
            disk,
            received: BTreeMap::new(),
            waiting: BTreeMap::new(),
            results: BTreeMap::new(),
            last_id: 0,
            outbox: Vec::new(),
        })
    }

    fn name(&self, node: NodeId) -> Value {
        (1..)
            .zip(&self.ids)
            .find(|(number, _)| *number == node.0)
            .map(|(_, id)| id.clone())
            .into()
    }

    fn send(&mut self, to: &Value, mut body: Value) {
        self.last_id += 1;
        body["msg_id"] = self.last_id.into();
        self.outbox
            .push(json!({ "src": self.name(self.core.id()), "dest": to, "body": body }).to_string());
    }

    fn reply(&mut self, request: &Value, mut body: Value) {
        body["in_reply_to"] = request["body"]["msg_id"].clone();
        self.send(&request["src"], body);
    }

    fn input(&mut self, now: Instant, input: Input) {
        // The core drops what it cannot use.
        let _ = self.core.handle(now, input);
    }

    fn handle(&mut self, now: Instant, message: &Value) {
        let (body, ticket) = (&message["body"], Ticket(self.last_id));
        let unavailable = json!({ "type": "error", "code": 11, "text": "no leader" });
        match body["type"].as_str().unwrap_or_default() {
            "" => self.input(now, Input::Timeout),
            "init" => self.reply(
                message,
                json!({ "type": "init_ok", "supports": ["restart", "snapshot", "applied"] }),
            ),
            "crash" => self.reply(message, json!({ "type": "crash_ok", "state": self.disk })),
            "take_snapshot" => {
                self.take_snapshot(now);
                self.reply(message, json!({ "type": "take_snapshot_ok" }));
            }
            "write" | "cas" if self.core.role() != Role::Leader => match self.core.leader() {
                Some(leader) => self.outbox.push(
                    json!({ "src": message["src"], "dest": self.name(leader), "body": body }).to_string(),
                ),
                None => self.reply(message, unavailable),
            },
            kind @ ("read" | "write" | "cas") => {
                let is_accepted = match kind {
                    "read" => self.core.read(now, ticket).is_ok(),
                    _ => self
                        .core
                        .propose(now, ticket, body.to_string().as_bytes())
                        .is_ok(),
                };
                self.last_id += 1;
                if is_accepted {
                    self.waiting.insert(ticket, message.clone());
                } else {
                    self.reply(message, unavailable);
                }
            }
            _ => {
                if let Some(envelope) = self.decode(message) {
                    self.input(now, Input::Message(envelope));
                }
            }
        }
    }

    fn take_snapshot(&mut self, now: Instant) {
        let upto = self.core.applied_index();
        if let Some(write) = self.core.checkpoint(upto) {
            self.disk = Disk {
                writes: vec![write.encode()],
                snapshot: self.values.clone(),
            };
            self.input(now, Input::SnapshotTaken { upto });
            self.input(now, Input::Compact { upto });
        }
    }

    /// Carries out the core's outputs. `cause` is the message that has led to them.
    fn drain(&mut self, now: Instant, cause: &Value) {
        while let Some((output, _)) = self.core.poll_output() {
            match output {
                Output::Persist(write) => {
                    if write.snapshot.is_some() {
                        self.disk.snapshot = self.received.clone();
                    }
                    self.disk.writes.push(write.encode());
                    self.input(now, Input::Persisted { upto: write.id });
                }
                Output::Send(envelope) => self.send_envelope(&envelope, cause),
                Output::SendSnapshot(envelope) => {
                    self.send_envelope(&envelope, cause);
                    self.input(
                        now,
                        Input::SnapshotSent {
                            to: envelope.to,
                            arrived: true,
                        },
                    );
                }
                Output::InstallSnapshot(snapshot) => {
                    self.values = self.received.clone();
                    self.send(
                        &"c0".into(),
                        json!({ "type": "restored", "index": snapshot.last.index.0 }),
                    );
                    self.input(
                        now,
                        Input::Applied {
                            upto: snapshot.last.index,
                        },
                    );
                }
                Output::Apply(entries) => {
                    entries
                        .iter()
                        .for_each(|entry| self.apply(entry.id.index, entry.payload.bytes()));
                    self.input(
                        now,
                        Input::Applied {
                            upto: entries.last().map_or(Index::ZERO, |last| last.index),
                        },
                    );
                }
                Output::Reply(ticket, outcome) => self.answer(ticket, outcome),
                _ => {}
            }
        }
    }

    fn apply(&mut self, index: Index, command: &[u8]) {
        let command: Value = serde_json::from_slice(command).unwrap_or_default();
        let key = command["key"].to_string();
        let result = match (command["type"].as_str(), self.values.get(&key)) {
            (Some("write"), _) => Ok((&command["value"], "write_ok")),
            (Some("cas"), Some(value)) if *value == command["from"] => Ok((&command["to"], "cas_ok")),
            (_, Some(_)) => Err(22),
            (_, None) => Err(20),
        };
        let result = result.map(|(value, kind)| (self.values.insert(key, value.clone()), kind).1);
        self.results.insert(
            index,
            result.map_or_else(
                |code| json!({ "type": "error", "code": code }),
                |kind| json!({ "type": kind }),
            ),
        );
        self.results.retain(|known, _| known.0 + 10_000 > index.0);
        self.send(
            &"c0".into(),
            json!({ "type": "applied", "index": index.0, "value": command["value"] }),
        );
    }

    fn answer(&mut self, ticket: Ticket, outcome: Outcome) {
        let Some(request) = self.waiting.remove(&ticket) else {
            return;
        };
        let error = |code| json!({ "type": "error", "code": code });
        let body = match outcome {
            Outcome::Applied(entry) => self.results.remove(&entry.index).unwrap_or(error(13)),
            Outcome::Readable(_) => match self.values.get(&request["body"]["key"].to_string()) {
                Some(value) => json!({ "type": "read_ok", "value": value }),
                None => error(20),
            },
            Outcome::Unknown => error(13),
            _ => error(11),
        };
        self.reply(&request, body);
    }

    fn send_envelope(&mut self, envelope: &Envelope, cause: &Value) {
        let id = |kind: &str, name: &str, id: LogId| json!({ "type": kind, format!("{name}_index"): id.index.0, format!("{name}_term"): id.term.0 });
        let mut body = match &envelope.message {
            Message::PreVote { last } => id("pre_vote", "last_log", *last),
            Message::RequestVote { last, .. } => id("request_vote", "last_log", *last),
            Message::PreVoteReply { granted } => json!({ "type": "pre_vote_res", "vote_granted": granted }),
            Message::RequestVoteReply { granted } => {
                json!({ "type": "request_vote_res", "vote_granted": granted })
            }
            Message::AppendEntries {
                previous,
                entries,
                commit,
            } => {
                let command = |bytes| serde_json::from_slice::<Value>(bytes).unwrap_or_default();
                let entries = entries
                    .iter()
                    .map(|entry| json!({ "term": entry.id.term.0, "op": command(entry.payload.bytes()) }));
                let mut body = id("append_entries", "prev_log", *previous);
                (body["entries"], body["leader_commit"]) = (entries.collect(), commit.0.into());
                body
            }
            Message::AppendEntriesReply(AppendReply::Accepted { matched }) => {
                json!({ "type": "append_entries_res", "success": true, "match_index": matched.0 })
            }
            Message::AppendEntriesReply(AppendReply::Refused { previous, hint }) => {
                let mut body = id("append_entries_res", "hint", *hint);
                (body["success"], body["refused"]) = (false.into(), previous.0.into());
                body
            }
            Message::Heartbeat { commit, round } => {
                json!({ "type": "heartbeat", "leader_commit": commit.0, "round": round.0 })
            }
            Message::HeartbeatReply { round } => json!({ "type": "heartbeat_res", "round": round.0 }),
            Message::InstallSnapshot(snapshot) => {
                let mut body = id("install_snapshot", "last_included", snapshot.last);
                body["data"] = json!(self.disk.snapshot).to_string().into();
                body
            }
            Message::ReadIndex { name } => json!({ "type": "ask_read_index", "name": name.to_string() }),
            Message::ReadIndexReply { name, index } => {
                json!({ "type": "read_index", "name": name.to_string(), "index": index.0 })
            }
            _ => return,
        };
        let to = self.name(envelope.to);
        body["term"] = envelope.term.0.into();
        if body["type"].as_str().is_some_and(|kind| kind.ends_with("_res")) && cause["src"] == to {
            body["in_reply_to"] = cause["body"]["msg_id"].clone();
        }
        self.send(&to, body);
    }

    fn decode(&mut self, message: &Value) -> Option<Envelope> {
        let body = &message["body"];
        let number = |name: &str| body[name].as_u64();
        let id = |name: &str| {
            Some(LogId::new(
                Term(number(&format!("{name}_term"))?),
                Index(number(&format!("{name}_index"))?),
            ))
        };
        let (granted, name) = (
            body["vote_granted"] == true,
            body["name"].as_str().and_then(|name| name.parse().ok()),
        );
        let content = match body["type"].as_str()? {
            "pre_vote" => Message::PreVote {
                last: id("last_log")?,
            },
            "request_vote" => Message::RequestVote {
                last: id("last_log")?,
                transfer: false,
            },
            "pre_vote_res" => Message::PreVoteReply { granted },
            "request_vote_res" => Message::RequestVoteReply { granted },
            "append_entries" => {
                let previous = id("prev_log")?;
                let mut entries = EntriesBuilder::starting_at(previous.index.next());
                for entry in body["entries"].as_array()? {
                    let command = entry["op"].to_string();
                    let payload = if entry["op"].is_null() {
                        Payload::Blank
                    } else {
                        Payload::Command(command.as_bytes())
                    };
                    entries.push(Term(entry["term"].as_u64()?), payload);
                }
                Message::AppendEntries {
                    previous,
                    entries: entries.finish(),
                    commit: Index(number("leader_commit")?),
                }
            }
            "append_entries_res" => Message::AppendEntriesReply(match number("match_index") {
                Some(matched) if body["success"] == true => AppendReply::Accepted {
                    matched: Index(matched),
                },
                _ => AppendReply::Refused {
                    previous: Index(number("refused")?),
                    hint: id("hint")?,
                },
            }),
            "heartbeat" => Message::Heartbeat {
                commit: Index(number("leader_commit")?),
                round: Round(number("round")?),
            },
            "heartbeat_res" => Message::HeartbeatReply {
                round: Round(number("round")?),
            },
            "install_snapshot" => {
                self.received = serde_json::from_str(body["data"].as_str()?).ok()?;
                let configuration = self.core.configuration().clone();
                Message::InstallSnapshot(Box::new(Snapshot {
                    last: id("last_included")?,
                    configuration,
                }))
            }
            "ask_read_index" => Message::ReadIndex { name: name? },
            "read_index" => Message::ReadIndexReply {
                name: name?,
                index: Index(number("index")?),
            },
            _ => return None,
        };
        Some(Envelope {
            from: NodeId((1..).zip(&self.ids).find(|(_, id)| message["src"] == **id)?.0),
            to: self.core.id(),
            cluster: self.core.config().cluster,
            term: Term(number("term")?),
            message: content,
        })
    }
}
