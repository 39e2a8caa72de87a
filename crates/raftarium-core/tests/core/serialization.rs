//! Serialization: messages and writes from earlier versions stay readable.
//!
//! The expected bytes are in postcard format, which contains no names, so they change if a variant or field
//! moves. Never change the expected bytes. For a new kind of message, add a line at the end of
//! `messages_with_saved_bytes`.

use crate::status::cluster_with_busy_leader;
use crate::support::*;
use raftarium_core::{
    AppendReply, Causes, ClusterId, Config, Configuration, Entries, EntriesBuilder, Envelope, HardState,
    Index, Input, InputId, Message, Micros, NodeId, NotTaken, Payload, Round, Snapshot, Status, Term,
    TransitionRecord, Write, WriteId,
};

fn members() -> Configuration {
    Configuration::of([N1, N2, N3]).unwrap()
}

fn entries() -> Entries {
    let mut builder = EntriesBuilder::starting_at(Index(7));
    builder
        .push(Term(2), Payload::Blank)
        .push(Term(2), Payload::Command(b"x=1"))
        .push(Term(3), Payload::Configuration(&members().encode()));
    builder.finish()
}

fn snapshot() -> Box<Snapshot> {
    let (last, configuration) = (log_id(2, 6), members());
    Box::new(Snapshot { last, configuration })
}

fn messages_with_saved_bytes() -> Vec<(Message, &'static str)> {
    let (last, round, commit) = (log_id(2, 9), Round(5), Index(8));
    vec![
        (Message::PreVote { last }, "01020403000209"),
        (PRE_VOTE_GRANTED, "010204030101"),
        (Message::RequestVote { last, transfer: true }, "0102040302020901"),
        (VOTE_REFUSED, "010204030300"),
        (
            Message::AppendEntries {
                previous: log_id(2, 6),
                entries: entries(),
                commit,
            },
            "0102040304020607030200020103783d3103021201000301000000020000000300000000000008",
        ),
        (
            Message::AppendEntriesReply(AppendReply::Accepted { matched: commit }),
            "01020403050008",
        ),
        (
            Message::AppendEntriesReply(AppendReply::Refused {
                previous: commit,
                hint: last,
            }),
            "010204030501080209",
        ),
        (
            Message::InstallSnapshot(snapshot()),
            "010204030602060301020300000000",
        ),
        (Message::TimeoutNow, "0102040307"),
        (Message::ReadIndex { name: 300 }, "0102040308ac02"),
        (
            Message::ReadIndexReply {
                name: 300,
                index: commit,
            },
            "0102040309ac0208",
        ),
        (Message::Heartbeat { commit, round }, "010204030a0805"),
        (Message::HeartbeatReply { round }, "010204030b05"),
        (
            Message::HeartbeatPromise {
                round,
                lasts: Micros(150),
            },
            "010204030c059601",
        ),
        (
            Message::Propose {
                life: 1,
                number: 2,
                command: (*b"x=1").into(),
            },
            "010204030d010203783d31",
        ),
        (
            Message::ProposeReply {
                life: 1,
                number: 2,
                answer: Ok(last),
            },
            "010204030e0102000209",
        ),
        (
            Message::ProposeReply {
                life: 1,
                number: 2,
                answer: Err(NotTaken::TooLong { most: 9 }),
            },
            "010204030e0102010309",
        ),
    ]
}

pub fn to_hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

pub fn from_hex(hex: &str) -> Vec<u8> {
    let digits = hex.as_bytes().chunks(2);
    digits
        .map(|pair| u8::from_str_radix(std::str::from_utf8(pair).unwrap(), 16).unwrap())
        .collect()
}

fn envelope(message: Message) -> Envelope {
    Envelope {
        from: N1,
        to: N2,
        cluster: ClusterId(4),
        term: Term(3),
        message,
    }
}

#[test]
fn messages_have_same_bytes_in_every_version() {
    let mut wrong = Vec::new();
    for (message, saved) in messages_with_saved_bytes() {
        let envelope = envelope(message);
        let written = to_hex(&postcard::to_allocvec(&envelope).unwrap());
        if written == saved {
            assert_eq!(
                postcard::from_bytes::<Envelope>(&from_hex(saved)).unwrap(),
                envelope
            );
        } else {
            wrong.push(format!(
                "{:?} should not be written as {written}",
                envelope.message.kind()
            ));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn messages_survive_json_round_trip() {
    for (message, _) in messages_with_saved_bytes() {
        let envelope = envelope(message);
        let text = serde_json::to_string(&envelope).unwrap();
        assert_eq!(
            serde_json::from_str::<Envelope>(&text).unwrap(),
            envelope,
            "{text}"
        );
    }
}

/// A later version may send such a message. The host should drop it.
#[test]
fn message_of_unknown_kind_is_refused() {
    let known = r#"{"from":1,"to":2,"cluster":4,"term":3,"message":"TimeoutNow"}"#;
    assert_eq!(
        serde_json::from_str::<Envelope>(known).unwrap(),
        envelope(Message::TimeoutNow)
    );
    assert!(serde_json::from_str::<Envelope>(&known.replace("TimeoutNow", "Unknown")).is_err());
}

#[test]
fn disk_write_has_same_bytes_in_every_version() {
    let write = Write {
        id: WriteId(4),
        hard_state: Some(HardState {
            term: Term(3),
            vote: Some(N2),
        }),
        snapshot: Some(snapshot()),
        truncate_from: Some(Index(7)),
        entries: entries(),
    };
    let saved =
        "04010301020102060301020300000000010707030200020103783d31030212010003010000000200000003000000000000";
    assert_eq!(to_hex(&postcard::to_allocvec(&write).unwrap()), saved);
    assert_eq!(postcard::from_bytes::<Write>(&from_hex(saved)).unwrap(), write);
}

#[test]
fn removing_commands_from_entries_keeps_lengths_and_configurations() {
    let mut expected = EntriesBuilder::starting_at(Index(7));
    expected
        .push(Term(2), Payload::Blank)
        .push(Term(2), Payload::Command(&[0; 3]))
        .push(Term(3), Payload::Configuration(&members().encode()));
    let expected = expected.finish();
    assert_eq!(entries().without_commands(), expected);
    let second = Index(8);
    let part = entries().starting_at(second).ending_at(second);
    assert_eq!(
        part.without_commands(),
        expected.starting_at(second).ending_at(second)
    );
}

#[test]
fn missing_settings_get_default_values() {
    let config: Config = serde_json::from_str(r#"{"id": 2, "heartbeat_interval": 20000}"#).unwrap();
    let mut expected = Config::new(N2, 0);
    expected.heartbeat_interval = Micros::from_millis(20);
    assert_eq!(config, expected);
    let text = serde_json::to_string(&config).unwrap();
    assert_eq!(serde_json::from_str::<Config>(&text).unwrap(), config);
    let without_id: Config = serde_json::from_str("{}").unwrap();
    assert_eq!(
        (without_id.id, without_id.validate().is_err()),
        (NodeId::ZERO, true)
    );
    assert!(
        serde_json::from_str::<Config>(r#"{"heartbeat": 1}"#).is_err(),
        "an unknown setting should be refused"
    );
}

#[cfg(feature = "serde")]
#[test]
fn status_and_history_survive_json_round_trip() {
    let mut cluster = cluster_with_busy_leader();
    let mut written: Vec<Status> = [N1, N2, N3].map(|node| cluster.status(node)).into();
    cluster.campaign(N3);
    written.push(cluster.status(N3));
    cluster.input(N2, Input::PersistFailed).unwrap();
    written.push(cluster.status(N2));
    for status in written {
        let text = serde_json::to_string(&status).unwrap();
        assert_eq!(serde_json::from_str::<Status>(&text).unwrap(), status);
    }
    let records: Vec<_> = cluster.nodes[&N1].transitions().cloned().collect();
    let text = serde_json::to_string(&records).unwrap();
    assert!(records.len() > 3);
    assert_eq!(
        serde_json::from_str::<Vec<TransitionRecord>>(&text).unwrap(),
        records
    );
}

#[cfg(feature = "serde")]
#[test]
fn causes_are_serialized_as_list_of_input_numbers() {
    let causes = Causes::of(InputId(3)).and(InputId(1)).and(InputId(9));
    let text = serde_json::to_string(&causes).unwrap();
    assert_eq!(text, "[1,3,9]");
    assert_eq!(serde_json::from_str::<Causes>(&text).unwrap(), causes);
}
