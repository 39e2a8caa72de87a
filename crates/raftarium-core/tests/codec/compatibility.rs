//! Format stability: `compatibility.txt` contains the expected bytes of each kind of message, a write, a snapshot and
//! some entries.

use raftarium_core::codec::DecodeError;
use raftarium_core::{
    AppendReply, ClusterId, Configuration, Entries, EntriesBuilder, Envelope, HardState, Index, LogId,
    Message, Micros, NodeId, NotTaken, Payload, Round, Snapshot, Term, Write, WriteId,
};
use std::fmt::Debug;

const STORED_ENCODINGS: &str = include_str!("compatibility.txt");

pub fn entries() -> Entries {
    let members = Configuration::of([1, 2, 3].map(NodeId)).unwrap();
    let mut builder = EntriesBuilder::starting_at(Index(7));
    builder
        .push(Term(2), Payload::Blank)
        .push(Term(2), Payload::Command(b"x=1"))
        .push(Term(3), Payload::Configuration(&members.encode()));
    builder.finish()
}

pub fn snapshot() -> Snapshot {
    Snapshot {
        last: LogId::new(Term(2), Index(6)),
        configuration: Configuration::of([1, 2, 3].map(NodeId)).unwrap(),
    }
}

pub fn envelope(message: Message) -> Envelope {
    Envelope {
        from: NodeId(1),
        to: NodeId(2),
        cluster: ClusterId(4),
        term: Term(3),
        message,
    }
}

pub fn write() -> Write {
    Write {
        id: WriteId(4),
        hard_state: Some(HardState {
            term: Term(3),
            vote: Some(NodeId(2)),
        }),
        snapshot: Some(Box::new(snapshot())),
        truncate_from: Some(Index(7)),
        entries: entries(),
    }
}

pub fn messages() -> Vec<(&'static str, Message)> {
    let (last, round, commit) = (LogId::new(Term(2), Index(9)), Round(5), Index(8));
    let (previous, lasts) = (LogId::new(Term(2), Index(6)), Micros(150));
    let accepted = AppendReply::Accepted { matched: commit };
    let refused = AppendReply::Refused {
        previous: commit,
        hint: last,
    };
    let command = (*b"x=1").into();
    let reply = |answer| Message::ProposeReply {
        life: 1,
        number: 2,
        answer,
    };
    let append = Message::AppendEntries {
        previous,
        entries: entries(),
        commit,
    };
    vec![
        ("append_entries", append),
        ("accepted", Message::AppendEntriesReply(accepted)),
        ("refused", Message::AppendEntriesReply(refused)),
        ("heartbeat", Message::Heartbeat { commit, round }),
        ("heartbeat_reply", Message::HeartbeatReply { round }),
        ("heartbeat_promise", Message::HeartbeatPromise { round, lasts }),
        ("request_vote", Message::RequestVote { last, transfer: true }),
        ("request_vote_reply", Message::RequestVoteReply { granted: true }),
        ("pre_vote", Message::PreVote { last }),
        ("pre_vote_reply", Message::PreVoteReply { granted: false }),
        ("read_index", Message::ReadIndex { name: 300 }),
        (
            "read_index_reply",
            Message::ReadIndexReply {
                name: 300,
                index: commit,
            },
        ),
        ("install_snapshot", Message::InstallSnapshot(Box::new(snapshot()))),
        ("timeout_now", Message::TimeoutNow),
        (
            "propose",
            Message::Propose {
                life: 1,
                number: 2,
                command,
            },
        ),
        ("appended", reply(Ok(last))),
        ("off", reply(Err(NotTaken::Off))),
        ("throttled", reply(Err(NotTaken::Throttled))),
        (
            "transferring",
            reply(Err(NotTaken::Transferring { to: NodeId(3) })),
        ),
        ("too_long", reply(Err(NotTaken::TooLong { most: 9 }))),
    ]
}

/// Returns the bytes that `compatibility.txt` contains for `name`.
fn stored(name: &str) -> Option<Vec<u8>> {
    let line = STORED_ENCODINGS
        .lines()
        .find_map(|line| line.strip_prefix(name)?.strip_prefix(' '))?;
    let pairs = line
        .as_bytes()
        .chunks(2)
        .map(|pair| std::str::from_utf8(pair).unwrap());
    Some(pairs.map(|pair| u8::from_str_radix(pair, 16).unwrap()).collect())
}

#[derive(Default)]
struct CompatibilityReport {
    names: usize,
    mismatches: String,
}

impl CompatibilityReport {
    fn check<T: PartialEq + Debug>(
        &mut self,
        name: &str,
        value: &T,
        encoded: &[u8],
        decode: fn(&[u8]) -> Result<T, DecodeError>,
    ) {
        self.names += 1;
        if let Some(stored) = stored(name) {
            assert_eq!(
                decode(&stored).as_ref(),
                Ok(value),
                "{name} is decoded to something else"
            );
        }
        if stored(name).as_deref() != Some(encoded) {
            let hex: String = encoded.iter().map(|byte| format!("{byte:02x}")).collect();
            self.mismatches += &format!("{name} {hex}\n");
        }
    }
}

#[test]
fn encoding_and_decoding_match_saved_bytes() {
    let mut checked = CompatibilityReport::default();
    for (name, message) in messages() {
        let envelope = envelope(message);
        checked.check(name, &envelope, &envelope.encode(), Envelope::decode);
    }
    checked.check("write", &write(), &write().encode(), Write::decode);
    checked.check("snapshot", &snapshot(), &snapshot().encode(), Snapshot::decode);
    checked.check("entries", &entries(), &entries().encode(), Entries::decode);
    assert!(
        checked.mismatches.is_empty(),
        "not as in compatibility.txt:\n{}",
        checked.mismatches
    );
    let lines = STORED_ENCODINGS
        .lines()
        .filter(|line| !line.starts_with('#'))
        .count();
    assert_eq!(lines, checked.names, "a line of compatibility.txt is not checked");
}
