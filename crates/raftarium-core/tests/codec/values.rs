//! Round trips: random messages and writes are unchanged after encoding and decoding.

use proptest::collection::{btree_set, vec};
use proptest::prelude::*;
use raftarium_core::{
    AppendReply, ClusterId, Configuration, Entries, EntriesBuilder, Envelope, HardState, Index, LogId,
    Message, Micros, NodeId, NotTaken, Payload, Round, Snapshot, Term, Write, WriteId,
};

/// Mostly small numbers, and sometimes large ones, whose encoding is longer.
fn number() -> impl Strategy<Value = u64> {
    prop_oneof![4 => 0..300_u64, 1 => any::<u64>(), 1 => Just(u64::MAX)]
}

fn node() -> impl Strategy<Value = NodeId> {
    prop_oneof![4 => 0..9_u32, 1 => any::<u32>()].prop_map(NodeId)
}

fn log_id() -> impl Strategy<Value = LogId> {
    (number(), number()).prop_map(|(term, index)| LogId::new(Term(term), Index(index)))
}

pub fn entries() -> impl Strategy<Value = Entries> {
    let entry = (number(), 0..3, vec(any::<u8>(), 0..200));
    (number(), vec(entry, 0..12)).prop_map(|(first, entries)| {
        let mut builder = EntriesBuilder::starting_at(Index(first));
        for (term, kind, bytes) in &entries {
            let payload = match kind {
                0 => Payload::Blank,
                1 => Payload::Command(bytes),
                _ => Payload::Configuration(bytes),
            };
            builder.push(Term(*term), payload);
        }
        builder.finish()
    })
}

pub fn snapshot() -> impl Strategy<Value = Snapshot> {
    (log_id(), btree_set(1..400_u32, 1..9)).prop_map(|(last, voters)| Snapshot {
        last,
        configuration: Configuration::of(voters.into_iter().map(NodeId)).unwrap(),
    })
}

fn answer() -> impl Strategy<Value = Result<LogId, NotTaken>> {
    prop_oneof![
        log_id().prop_map(Ok),
        Just(Err(NotTaken::Off)),
        Just(Err(NotTaken::Throttled)),
        node().prop_map(|to| Err(NotTaken::Transferring { to })),
        any::<u32>().prop_map(|most| Err(NotTaken::TooLong { most })),
    ]
}

fn message() -> impl Strategy<Value = Message> {
    let votes = prop_oneof![
        log_id().prop_map(|last| Message::PreVote { last }),
        any::<bool>().prop_map(|granted| Message::PreVoteReply { granted }),
        (log_id(), any::<bool>()).prop_map(|(last, transfer)| Message::RequestVote { last, transfer }),
        any::<bool>().prop_map(|granted| Message::RequestVoteReply { granted }),
        Just(Message::TimeoutNow),
    ];
    let log = prop_oneof![
        (log_id(), entries(), number()).prop_map(|(previous, entries, commit)| Message::AppendEntries {
            previous,
            entries,
            commit: Index(commit),
        }),
        number().prop_map(|matched| {
            let matched = Index(matched);
            Message::AppendEntriesReply(AppendReply::Accepted { matched })
        }),
        (number(), log_id()).prop_map(|(previous, hint)| {
            let previous = Index(previous);
            Message::AppendEntriesReply(AppendReply::Refused { previous, hint })
        }),
        snapshot().prop_map(|snapshot| Message::InstallSnapshot(Box::new(snapshot))),
    ];
    let rest = (number(), number()).prop_flat_map(|(one, other)| {
        let round = Round(one);
        prop_oneof![
            Just(Message::ReadIndex { name: one }),
            Just(Message::ReadIndexReply {
                name: one,
                index: Index(other),
            }),
            Just(Message::Heartbeat {
                commit: Index(other),
                round,
            }),
            Just(Message::HeartbeatReply { round }),
            Just(Message::HeartbeatPromise {
                round,
                lasts: Micros(other),
            }),
            vec(any::<u8>(), 0..200).prop_map(move |command| Message::Propose {
                life: one,
                number: other,
                command: command.into(),
            }),
            answer().prop_map(move |answer| Message::ProposeReply {
                life: one,
                number: other,
                answer,
            }),
        ]
    });
    prop_oneof![votes, log, rest]
}

pub fn envelope() -> impl Strategy<Value = Envelope> {
    (node(), node(), any::<u32>(), number(), message()).prop_map(|(from, to, cluster, term, message)| {
        Envelope {
            from,
            to,
            cluster: ClusterId(cluster),
            term: Term(term),
            message,
        }
    })
}

pub fn write() -> impl Strategy<Value = Write> {
    let hard_state = (number(), proptest::option::of(node())).prop_map(|(term, vote)| HardState {
        term: Term(term),
        vote,
    });
    let (hard_state, snapshot) = (
        proptest::option::of(hard_state),
        proptest::option::of(snapshot().prop_map(Box::new)),
    );
    (
        number(),
        hard_state,
        snapshot,
        proptest::option::of(number()),
        entries(),
    )
        .prop_map(|(id, hard_state, snapshot, truncate_from, entries)| Write {
            id: WriteId(id),
            hard_state,
            snapshot,
            truncate_from: truncate_from.map(Index),
            entries,
        })
}

/// Checks that a value is unchanged after a round trip, that `encoded_len` is correct, and that `encode_to`
/// appends the same bytes to a buffer.
macro_rules! check {
    ($type:ident, $value:expr) => {
        let bytes = $value.encode();
        prop_assert_eq!(&$type::decode(&bytes).unwrap(), &$value);
        prop_assert_eq!($value.encoded_len(), bytes.len());
        let mut buffer = vec![7];
        $value.encode_to(&mut buffer);
        prop_assert_eq!(&buffer[1..], &bytes);
    };
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sweep::cases(500), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn envelope_is_the_same_after_encoding_and_decoding(envelope in envelope()) {
        check!(Envelope, envelope);
    }

    #[test]
    fn write_is_the_same_after_encoding_and_decoding(write in write()) {
        check!(Write, write);
    }

    #[test]
    fn snapshot_and_entries_are_the_same_after_encoding_and_decoding(snapshot in snapshot(), entries in entries()) {
        check!(Snapshot, snapshot);
        check!(Entries, entries);
    }
}
