//! Translates messages to and from the JSON of a style.

use crate::message::Message;
use crate::style::{Commands, Entries, Hint, Names, NodeIdFormat, Outcome, Style};
use base64ct::{Base64, Encoding};
use serde_json::{Map, Value, json};

/// Each type and field: in full, abbreviated, and as Kleppmann has it.
const MESSAGE_TYPE_NAMES: [[&str; 3]; 8] = [
    ["pre_vote", "prevote_req", "PreVoteRequest"],
    ["pre_vote_reply", "prevote_resp", "PreVoteResponse"],
    ["request_vote", "vote_req", "VoteRequest"],
    ["request_vote_reply", "vote_resp", "VoteResponse"],
    ["append_entries", "append_req", "LogRequest"],
    ["append_entries_reply", "append_resp", "LogResponse"],
    ["install_snapshot", "snap_req", "SnapshotRequest"],
    ["install_snapshot_reply", "snap_resp", "SnapshotResponse"],
];
const FIELD_NAMES: [[&str; 3]; 19] = [
    ["term", "term", "term"],
    ["candidate_id", "cand", "cId"],
    ["last_log_index", "last_idx", "cLogLength"],
    ["last_log_term", "last_term", "cLogTerm"],
    ["vote_granted", "granted", "granted"],
    ["leader_id", "leader", "leaderId"],
    ["prev_log_index", "prev_idx", "prefixLen"],
    ["prev_log_term", "prev_term", "prefixTerm"],
    ["entries", "entries", "suffix"],
    ["leader_commit", "commit", "leaderCommit"],
    ["success", "ok", "success"],
    ["match_index", "match_idx", "ack"],
    ["log_length", "log_len", "logLength"],
    ["conflict_index", "x_idx", "conflictIndex"],
    ["conflict_term", "x_term", "conflictTerm"],
    ["next_index", "next_idx", "nextIndex"],
    ["last_included_index", "snap_idx", "snapshotLength"],
    ["last_included_term", "snap_term", "snapshotTerm"],
    ["data", "data", "data"],
];
const WRAPPER_KEY: &str = "payload";

pub(crate) struct Spelling {
    pub(crate) style: Style,
    pub(crate) node_ids: Vec<String>,
}

fn is_index(field: &str) -> bool {
    field.ends_with("index") || field == "leader_commit"
}

fn is_zero(value: &Value) -> bool {
    *value == 0 || *value == false || value.is_null() || value.as_array().is_some_and(Vec::is_empty)
}

fn scramble(bytes: &[u8]) -> Vec<u8> {
    bytes.iter().map(|byte| !byte).collect()
}

impl Spelling {
    /// Returns an index as the program counts.
    pub(crate) fn index(&self, index: i64) -> i64 {
        index - i64::from(self.style.counts_from_zero)
    }

    pub(crate) fn write(&self, message: &Message) -> Value {
        let plain = json!(message);
        let mut fields = Map::new();
        for [field, ..] in FIELD_NAMES.into_iter().filter(|[field, ..]| self.has(field)) {
            let value = plain.get(field).map(|value| self.write_field(field, value));
            if let Some(value) = value.filter(|value| !(self.style.omits_zeros && is_zero(value))) {
                fields.insert(self.name(field), value);
            }
        }
        if let Message::AppendEntries(append) = message
            && let Some(entry) = append.entries.last().filter(|_| self.style.carries_request)
        {
            let request = json!({ "type": entry.op, "key": entry.key, "value": entry.value });
            fields.insert(self.name("request"), request);
        }
        let mut body = if self.style.wraps_fields {
            json!({ WRAPPER_KEY: fields })
        } else {
            fields.into()
        };
        if self.style.repeats_term && self.style.wraps_fields {
            body[self.name("term")] = plain["term"].clone();
        }
        body["type"] = self.name(plain["type"].as_str().unwrap()).into();
        body
    }

    fn fields<'a>(&self, body: &'a mut Value) -> &'a mut Value {
        if self.style.wraps_fields {
            &mut body[WRAPPER_KEY]
        } else {
            body
        }
    }

    fn is_chunked(&self, body: &Value) -> bool {
        self.style.chunks_snapshots && body["type"] == self.name("install_snapshot")
    }

    /// Returns the messages in which a request travels. Only the last gets a reply.
    pub(crate) fn split(&self, mut body: Value) -> Vec<Value> {
        if !self.is_chunked(&body) {
            return vec![body];
        }
        let data = self.fields(&mut body)[self.name("data")].take();
        let (start, end) = data.as_str().unwrap().split_at(1);
        let chunk = |(offset, data): (usize, &str)| {
            let mut body = body.clone();
            let fields = self.fields(&mut body);
            fields[self.name("offset")] = offset.into();
            (fields[self.name("data")], fields[self.name("done")]) = (data.into(), (offset > 0).into());
            if offset == 0 && !body["msg_id"].is_null() {
                body["msg_id"] = 0.into();
            }
            body
        };
        [start, end].into_iter().enumerate().map(chunk).collect()
    }

    /// Returns the whole request, if this is the last chunk. `received` has the data of those before it.
    pub(crate) fn join(&self, mut body: Value, received: &mut String) -> Option<Value> {
        if self.is_chunked(&body) {
            let fields = self.fields(&mut body);
            let offset = usize::try_from(fields[self.name("offset")].as_u64()?).ok()?;
            *received = received.get(..offset)?.to_owned() + fields[self.name("data")].as_str()?;
            fields[self.name("data")] = received.clone().into();
            if fields[self.name("done")] != true {
                return None;
            }
        }
        Some(body)
    }

    /// Like a typed program, it rejects a message with a missing or impossible field.
    pub(crate) fn read(&self, body: &Value) -> Option<Message> {
        let [kind, ..] = MESSAGE_TYPE_NAMES
            .into_iter()
            .find(|[kind, ..]| body["type"] == self.name(kind))?;
        let fields = if self.style.wraps_fields {
            &body[WRAPPER_KEY]
        } else {
            body
        };
        let mut plain = json!({ "type": kind });
        for [field, ..] in FIELD_NAMES {
            let value = match fields.get(self.name(field)) {
                _ if !self.has(field) => Some(0.into()),
                Some(value) => self.read_field(field, value, &plain),
                None if self.style.omits_zeros => [json!(0), json!(false), json!([])]
                    .iter()
                    .find_map(|zero| self.read_field(field, zero, &plain)),
                None => None,
            };
            plain[field] = value.into();
        }
        if self.style.carries_request
            && let Some(entry) = plain["entries"].as_array().and_then(|entries| entries.last())
            && self.style.batch_max == Some(1)
            && fields[self.name("request")]["value"] != entry["value"]
        {
            return None;
        }
        serde_json::from_value(plain).ok()
    }

    fn has(&self, field: &str) -> bool {
        match field {
            "match_index" => self.style.match_index,
            "log_length" => self.style.hint == Hint::LogLength,
            "conflict_index" => matches!(self.style.hint, Hint::Conflict | Hint::TermStart),
            "conflict_term" => self.style.hint == Hint::Conflict,
            "next_index" => self.style.hint == Hint::AfterCommit,
            _ => true,
        }
    }

    fn name(&self, plain: &str) -> String {
        if let Some((_, odd)) = self.style.unknown_field_name.filter(|(field, _)| *field == plain) {
            return odd.to_owned();
        }
        if self.style.has_odd_sender_field && ["candidate_id", "leader_id"].contains(&plain) {
            return "origin".to_owned();
        }
        let is_enum = self.style.outcome == Outcome::Enum && ["vote_granted", "success"].contains(&plain);
        let plain = if is_enum { "status" } else { plain };
        let listed = |column: usize| {
            let row = MESSAGE_TYPE_NAMES
                .iter()
                .chain(&FIELD_NAMES)
                .find(|row| row[0] == plain);
            row.map_or(plain, |row| row[column]).to_owned()
        };
        let capitalised = || {
            let words = plain.split('_');
            words
                .map(|word| word[..1].to_uppercase() + &word[1..])
                .collect::<String>()
        };
        match self.style.names {
            Names::Snake => plain.to_owned(),
            Names::Camel => plain[..1].to_owned() + &capitalised()[1..],
            Names::Go => capitalised(),
            Names::Short => listed(1),
            Names::Kleppmann => listed(2),
        }
    }

    fn write_field(&self, field: &str, value: &Value) -> Value {
        match (field, value) {
            ("candidate_id" | "leader_id", _) => {
                let node = usize::try_from(value.as_u64().unwrap()).unwrap();
                match self.style.ids {
                    NodeIdFormat::Text => json!(self.node_ids[node]),
                    NodeIdFormat::Position => json!(node),
                    NodeIdFormat::NumberInName => self.node_ids[node][1..].parse().unwrap(),
                }
            }
            (_, Value::Bool(is_yes)) => match (self.style.outcome, is_yes) {
                (Outcome::Bool, _) => json!(is_yes),
                (Outcome::Number, _) => json!(u8::from(*is_yes)),
                (Outcome::Enum, true) => json!("Accepted"),
                (Outcome::Enum, false) => json!("Rejected"),
            },
            ("data", _) if !self.style.data_as_object => value.to_string().into(),
            // Go writes a nil slice as null.
            ("entries", Value::Array(entries)) if entries.is_empty() && self.style.names == Names::Go => {
                Value::Null
            }
            ("entries", Value::Array(entries)) => {
                entries.iter().map(|entry| self.write_entry(entry)).collect()
            }
            _ if is_index(field) => self.index(value.as_i64().unwrap()).into(),
            _ => value.clone(),
        }
    }

    /// `earlier` has the fields that come before this one.
    fn read_field(&self, field: &str, value: &Value, earlier: &Value) -> Option<Value> {
        let encodes_to_value = |plain: &Value| self.write_field(field, plain) == *value;
        match field {
            "candidate_id" | "leader_id" => (0..self.node_ids.len()).map(Value::from).find(encodes_to_value),
            "vote_granted" | "success" => [true, false].map(Value::from).into_iter().find(encodes_to_value),
            "data" if !self.style.data_as_object => serde_json::from_str(value.as_str()?).ok(),
            "entries" if value.is_null() => Some(json!([])),
            "entries" => (value.as_array()?.iter())
                .zip(earlier["prev_log_index"].as_i64()? + 1..)
                .map(|(entry, index)| self.read_entry(entry, index))
                .collect(),
            _ if is_index(field) => Some((value.as_i64()? - self.index(0)).into()),
            _ => Some(value.clone()),
        }
    }

    fn write_entry(&self, plain: &Value) -> Value {
        let part = |field: &str| self.write_field(field, &plain[field]);
        let command = json!({ "op": plain["op"], "key": plain["key"], "value": plain["value"] });
        let command = self.write_command(command);
        let mut object = json!({ self.name("term"): plain["term"], self.name("command"): command });
        match self.style.entries {
            Entries::List(fields) => return fields.iter().map(|field| part(field)).collect(),
            Entries::ObjectWithIndex => object[self.name("index")] = part("index"),
            Entries::Object => {}
        }
        object
    }

    fn write_command(&self, command: Value) -> Value {
        let bytes = || command.to_string().into_bytes();
        match self.style.commands {
            Commands::Object => command,
            Commands::Base64 => Base64::encode_string(&bytes()).into(),
            Commands::Hex => bytes()
                .iter()
                .map(|byte| format!("{byte:02x}"))
                .collect::<String>()
                .into(),
            Commands::Scrambled => Base64::encode_string(&scramble(&bytes())).into(),
        }
    }

    fn read_command(&self, command: &Value) -> Option<Map<String, Value>> {
        let text = command.as_str().unwrap_or_default();
        let bytes = match self.style.commands {
            Commands::Object => return command.as_object().cloned(),
            Commands::Base64 => Base64::decode_vec(text).ok()?,
            Commands::Hex => (0..text.len())
                .step_by(2)
                .map(|at| u8::from_str_radix(&text[at..at + 2], 16).ok())
                .collect::<Option<_>>()?,
            Commands::Scrambled => scramble(&Base64::decode_vec(text).ok()?),
        };
        serde_json::from_slice(&bytes).ok()
    }

    fn read_entry(&self, entry: &Value, index: i64) -> Option<Value> {
        let mut plain = if let Entries::List(fields) = self.style.entries {
            fields.iter().copied().zip(entry.as_array()?.clone()).collect()
        } else {
            let mut command = self.read_command(&entry[self.name("command")])?;
            command.insert("term".to_owned(), entry[self.name("term")].clone());
            Value::from(command)
        };
        plain["index"] = index.into();
        // An entry with an index must be at that index.
        (self.write_entry(&plain) == *entry).then_some(plain)
    }
}
