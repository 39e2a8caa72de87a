//! Client sessions: a command that a client sends again is applied only once (dissertation §6.3).

use proptest::prelude::*;
use raftarium_core::sessions::{Limits, Outcome, Request, RequestError, Sessions, SnapshotError};
use raftarium_core::{ClientId, ConfigError, Index, Serial};
use std::collections::BTreeSet;
use std::format;

const LIMITS: Limits = Limits {
    sessions: 2,
    replies: 3,
    reply_bytes: 100,
};

/// A state machine with client sessions. It records the commands that it has applied.
#[derive(Clone)]
struct Replica {
    sessions: Sessions,
    index: u64,
    done: Vec<Vec<u8>>,
}

impl Replica {
    fn new(limits: Limits) -> Self {
        Self {
            sessions: Sessions::new(limits).unwrap(),
            index: 0,
            done: Vec::new(),
        }
    }

    /// Applies the next entry. Returns the outcome as text, because the outcome borrows from the sessions.
    fn entry(&mut self, entry: &[u8]) -> String {
        self.index += 1;
        let done = &mut self.done;
        let outcome = self.sessions.apply_entry(Index(self.index), entry, |command| {
            done.push(command.to_vec());
            format!("answer {}", done.len()).into_bytes()
        });
        format!("{outcome:?}")
    }

    fn assert_outcome(&mut self, request: Request<'_>, outcome: Outcome<'_>) {
        assert_eq!(self.entry(&request.encode()), format!("{outcome:?}"));
    }

    /// Returns a copy of this replica whose sessions were saved in a snapshot and restored from it.
    fn restarted(&self) -> Self {
        Self {
            sessions: Sessions::from_bytes(&self.sessions.to_bytes()).unwrap(),
            ..self.clone()
        }
    }
}

fn command(client: u64, serial: u64, acknowledged: u64) -> Request<'static> {
    Request::Command {
        client: ClientId(client),
        serial: Serial(serial),
        acknowledged: Serial(acknowledged),
        command: b"x",
    }
}

const fn registered(client: u64, expired: Option<ClientId>) -> Outcome<'static> {
    Outcome::Registered {
        client: ClientId(client),
        expired,
    }
}

/// Dissertation §6.3
#[test]
fn repeated_command_is_applied_once_and_gets_the_same_answer() {
    let mut replica = Replica::new(LIMITS);
    replica.assert_outcome(Request::Register, registered(1, None));
    replica.assert_outcome(command(1, 1, 1), Outcome::Applied(b"answer 1"));
    let mut replica = replica.restarted();
    replica.assert_outcome(command(1, 1, 1), Outcome::Repeated(b"answer 1"));
    replica.assert_outcome(command(1, 2, 1), Outcome::Applied(b"answer 2"));
    assert_eq!(replica.done.len(), 2);
}

#[test]
fn commands_of_one_session_may_arrive_in_any_order() {
    let mut replica = Replica::new(LIMITS);
    replica.assert_outcome(Request::Register, registered(1, None));
    replica.assert_outcome(command(1, 7, 5), Outcome::Applied(b"answer 1"));
    replica.assert_outcome(command(1, 5, 5), Outcome::Applied(b"answer 2"));
    replica.assert_outcome(command(1, 7, 5), Outcome::Repeated(b"answer 1"));
    let stored: Vec<_> = replica.sessions.replies(ClientId(1)).collect();
    assert_eq!(stored, [(Serial(5), &b"answer 2"[..]), (Serial(7), b"answer 1")]);
}

#[test]
fn acknowledged_answer_is_deleted_and_its_command_not_applied_again() {
    let mut replica = Replica::new(LIMITS);
    replica.assert_outcome(Request::Register, registered(1, None));
    replica.assert_outcome(command(1, 1, 1), Outcome::Applied(b"answer 1"));
    replica.assert_outcome(command(1, 3, 3), Outcome::Applied(b"answer 2"));
    let (serial, acknowledged) = (Serial(1), Serial(3));
    replica.assert_outcome(command(1, 1, 1), Outcome::Acknowledged { serial, acknowledged });
    assert_eq!(replica.sessions.replies(ClientId(1)).count(), 1);
    assert_eq!(replica.done.len(), 2);
}

/// A full session must not delete an answer to make room, because the client may still ask for that answer.
#[test]
fn full_session_applies_no_new_command_until_client_acknowledges_answers() {
    let mut replica = Replica::new(LIMITS);
    replica.assert_outcome(Request::Register, registered(1, None));
    for (serial, answer) in [(1, b"answer 1"), (2, b"answer 2"), (3, b"answer 3")] {
        replica.assert_outcome(command(1, serial, 1), Outcome::Applied(answer));
    }
    let full = Outcome::Full {
        replies: 3,
        bytes: 24,
    };
    replica.assert_outcome(command(1, 4, 1), full);
    replica.assert_outcome(command(1, 2, 1), Outcome::Repeated(b"answer 2"));
    replica.assert_outcome(command(1, 4, 2), Outcome::Applied(b"answer 4"));
    let mut small = Replica::new(Limits {
        reply_bytes: 8,
        ..LIMITS
    });
    small.assert_outcome(Request::Register, registered(1, None));
    small.assert_outcome(command(1, 1, 1), Outcome::Applied(b"answer 1"));
    let full = Outcome::Full { replies: 1, bytes: 8 };
    small.assert_outcome(command(1, 2, 1), full);
    small.assert_outcome(command(1, 2, 2), Outcome::Applied(b"answer 2"));
}

/// The client cannot acknowledge later answers before it has the answer to its oldest open command. Refusing
/// that command would block the session forever.
#[test]
fn full_session_still_applies_oldest_unanswered_command() {
    let mut replica = Replica::new(LIMITS);
    replica.assert_outcome(Request::Register, registered(1, None));
    for (serial, answer) in [(2, b"answer 1"), (3, b"answer 2"), (4, b"answer 3")] {
        replica.assert_outcome(command(1, serial, 1), Outcome::Applied(answer));
    }
    let full = Outcome::Full {
        replies: 3,
        bytes: 24,
    };
    replica.assert_outcome(command(1, 5, 1), full);
    replica.assert_outcome(command(1, 1, 1), Outcome::Applied(b"answer 4"));
    // The session has one answer more than its limit, and must not accept another command. This is still true
    // after a restart from a snapshot.
    let mut replica = replica.restarted();
    let full = Outcome::Full {
        replies: 4,
        bytes: 32,
    };
    replica.assert_outcome(command(1, 5, 1), full);
    replica.assert_outcome(command(1, 5, 5), Outcome::Applied(b"answer 5"));
    assert_eq!(replica.sessions.replies(ClientId(1)).count(), 1);
}

/// The last use of a session is recorded as a log index, so all replicas replace the same session.
#[test]
fn new_session_replaces_least_recently_used_one() {
    let mut replica = Replica::new(LIMITS);
    replica.assert_outcome(Request::Register, registered(1, None));
    replica.assert_outcome(Request::Register, registered(2, None));
    replica.assert_outcome(command(1, 1, 1), Outcome::Applied(b"answer 1"));
    assert_eq!(replica.sessions.next_to_expire(), Some(ClientId(2)));
    let mut replica = replica.restarted();
    replica.assert_outcome(Request::Register, registered(4, Some(ClientId(2))));
    // A repeated command also counts as use.
    replica.assert_outcome(command(1, 1, 1), Outcome::Repeated(b"answer 1"));
    replica.assert_outcome(Request::Register, registered(6, Some(ClientId(4))));
    assert!(replica.sessions.clients().eq([ClientId(1), ClientId(6)]));
    assert_eq!(replica.sessions.limits(), LIMITS);
}

#[test]
fn command_of_closed_or_unknown_session_is_not_applied() {
    let mut replica = Replica::new(LIMITS);
    let client = ClientId(1);
    replica.assert_outcome(Request::Register, registered(1, None));
    replica.assert_outcome(Request::Close { client }, Outcome::Closed { client });
    replica.assert_outcome(command(1, 1, 1), Outcome::Expired { client });
    replica.assert_outcome(Request::Close { client }, Outcome::Expired { client });
    let client = ClientId(77);
    replica.assert_outcome(command(77, 1, 1), Outcome::Expired { client });
    assert!(replica.done.is_empty());
}

#[test]
fn unreadable_entry_is_not_applied() {
    let mut replica = Replica::new(LIMITS);
    replica.assert_outcome(Request::Register, registered(1, None));
    let sessions = &mut replica.sessions;
    let outcome = sessions.apply_entry(Index(5), b"", |_| unreachable!());
    let error = RequestError::CutOff { bytes: 0 };
    assert_eq!(outcome, Outcome::Unreadable(error));
    assert_eq!(sessions.applied(), Index(5));
}

#[test]
fn entry_that_was_already_applied_is_not_applied_again() {
    let mut replica = Replica::new(LIMITS);
    replica.assert_outcome(Request::Register, registered(1, None));
    replica.assert_outcome(command(1, 1, 1), Outcome::Applied(b"answer 1"));
    let sessions = &mut replica.sessions;
    let applied = Index(2);
    for entry in [b"".to_vec(), command(1, 1, 1).encode(), command(1, 2, 1).encode()] {
        let outcome = sessions.apply_entry(applied, &entry, |_| unreachable!());
        assert_eq!(outcome, Outcome::OutOfOrder { applied });
    }
    assert_eq!(sessions.applied(), applied);
}

#[test]
fn session_limits_of_zero_are_refused() {
    let refused = |limits| Sessions::new(limits).unwrap_err();
    let zero = |setting| ConfigError::Zero { setting };
    let (sessions, replies, reply_bytes) = (0, 0, 0);
    assert_eq!(refused(Limits { sessions, ..LIMITS }), zero("sessions"));
    assert_eq!(refused(Limits { replies, ..LIMITS }), zero("replies"));
    assert_eq!(
        refused(Limits {
            reply_bytes,
            ..LIMITS
        }),
        zero("reply_bytes")
    );
}

#[test]
fn damaged_or_inconsistent_saved_sessions_are_refused() {
    let mut replica = Replica::new(LIMITS);
    replica.assert_outcome(Request::Register, registered(1, None));
    replica.assert_outcome(Request::Register, registered(2, None));
    replica.assert_outcome(command(1, 4, 1), Outcome::Applied(b"answer 1"));
    let bytes = replica.sessions.to_bytes();
    let refused = |change: &dyn Fn(&mut Vec<u8>)| {
        let mut bytes = bytes.clone();
        change(&mut bytes);
        Sessions::from_bytes(&bytes).unwrap_err()
    };
    let version = 9;
    assert_eq!(refused(&|bytes| bytes[0] = 9), SnapshotError::Version { version });
    let setting = "sessions";
    assert_eq!(
        refused(&|bytes| bytes[1] = 0),
        SnapshotError::Limits(ConfigError::Zero { setting })
    );
    let (sessions, most) = (2, 1);
    assert_eq!(
        refused(&|bytes| bytes[1] = 1),
        SnapshotError::TooManySessions { sessions, most }
    );
    assert_eq!(
        refused(&|bytes| bytes.push(0)),
        SnapshotError::TooLong { bytes: 1 }
    );
    // Each of these changes makes the session of client 1 invalid: its last use is after the last applied
    // entry, it contains an answer that the client has acknowledged, or it has too many answers.
    let client = ClientId(1);
    for (position, byte) in [(37, 9), (45, 5), (53, 4)] {
        assert_eq!(
            refused(&|bytes| bytes[position] = byte),
            SnapshotError::Session { client }
        );
    }
    for length in 0..bytes.len() {
        let error = Sessions::from_bytes(&bytes[..length]).unwrap_err();
        assert_eq!(error, SnapshotError::CutOff { bytes: length });
    }
}

fn requests() -> impl Strategy<Value = Vec<Vec<u8>>> {
    let number = || 0..6_u64;
    let request = prop_oneof![
        1 => Just(Request::Register.encode()),
        1 => (0..20_u64).prop_map(|client| Request::Close { client: ClientId(client) }.encode()),
        12 => (prop_oneof![4 => Just(1), 1 => 0..20_u64], number(), number()).prop_map(|(client, one, other)| {
            command(client, one.max(other), one.min(other)).encode()
        }),
        1 => proptest::collection::vec(any::<u8>(), 0..30),
    ];
    // Register client 1 first, because most commands are from this client.
    proptest::collection::vec(request, 0..60).prop_map(|mut requests| {
        requests.insert(0, Request::Register.encode());
        requests
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sweep::cases(256), failure_persistence: None, ..ProptestConfig::default() })]

    /// Sessions are deterministic, and a snapshot contains their whole state.
    #[test]
    fn replica_restarted_from_snapshot_agrees_with_others(requests in requests(), restart_at in 0..60_usize) {
        let (mut one, mut other) = (Replica::new(LIMITS), Replica::new(LIMITS));
        for (position, request) in requests.iter().enumerate() {
            if position == restart_at {
                other = other.restarted();
            }
            prop_assert_eq!(one.entry(request), other.entry(request));
        }
        prop_assert_eq!(one.sessions.to_bytes(), other.sessions.to_bytes());
        prop_assert_eq!(&one.sessions, &other.sessions);
        prop_assert!(one.sessions.clients().len() <= 2);
    }

    /// Collects all applied commands in a set, and checks that each of them is new.
    #[test]
    fn no_command_is_ever_applied_twice(requests in requests()) {
        let mut replica = Replica::new(LIMITS);
        let mut done = BTreeSet::new();
        for request in requests {
            let before = replica.done.len();
            replica.entry(&request);
            if replica.done.len() > before {
                let Ok(Request::Command { client, serial, .. }) = Request::decode(&request) else {
                    panic!("only commands should be applied");
                };
                prop_assert!(done.insert((client, serial)), "command {serial:?} of {client:?} should be applied once");
            }
        }
    }

    #[test]
    fn valid_saved_sessions_are_unchanged_after_decoding_and_encoding(
        requests in requests(),
        position in any::<prop::sample::Index>(),
        byte in any::<u8>(),
        garbage in proptest::collection::vec(any::<u8>(), 0..200),
    ) {
        let mut replica = Replica::new(LIMITS);
        for request in &requests {
            replica.entry(request);
        }
        let mut bytes = replica.sessions.to_bytes();
        let read = Sessions::from_bytes(&bytes);
        prop_assert_eq!(read, Ok(replica.sessions.clone()));
        let position = position.index(bytes.len());
        bytes[position] = byte;
        for bytes in [bytes, garbage] {
            if let Ok(sessions) = Sessions::from_bytes(&bytes) {
                prop_assert_eq!(sessions.to_bytes(), bytes);
            }
        }
    }
}
