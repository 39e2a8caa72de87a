//! Restarts: a node that starts from its encoded writes continues where it stopped.

use crate::values;
use proptest::prelude::*;
use raftarium_core::{
    Config, Configuration, Entries, EntriesBuilder, HardState, Index, Instant, LogId, Node, NodeId, Payload,
    RecoverError, Recovered, Snapshot, Term, Write, WriteId,
};

fn members() -> Configuration {
    Configuration::of([1, 2, 3].map(NodeId)).unwrap()
}

fn entries(first: u64, commands: &[&str]) -> Entries {
    let mut builder = EntriesBuilder::starting_at(Index(first));
    for command in commands {
        builder.push(Term(1), Payload::Command(command.as_bytes()));
    }
    builder.finish()
}

fn write(truncate_from: Option<u64>, entries: Entries) -> Write {
    Write {
        id: WriteId(0),
        hard_state: None,
        snapshot: None,
        truncate_from: truncate_from.map(Index),
        entries,
    }
}

fn log(writes: Vec<Write>) -> Result<Entries, RecoverError> {
    Ok(Recovered::from_writes(members(), writes)?.entries)
}

#[test]
fn later_writes_replace_the_end_of_the_recovered_log() {
    let writes = vec![
        write(None, entries(1, &["a", "b"])),
        write(None, entries(3, &["c"])),
        write(None, entries(4, &["d"])),
        write(Some(2), entries(2, &["x"])),
        write(Some(3), Entries::EMPTY),
        write(None, entries(3, &["y"])),
    ];
    assert_eq!(log(writes), Ok(entries(1, &["a", "x", "y"])));
}

#[test]
fn snapshot_replaces_the_whole_recovered_log() {
    let snapshot = Snapshot {
        last: LogId::new(Term(1), Index(9)),
        configuration: members(),
    };
    let hard_state = HardState {
        term: Term(2),
        vote: Some(NodeId(3)),
    };
    let installed = Write {
        hard_state: Some(hard_state),
        snapshot: Some(Box::new(snapshot.clone())),
        ..write(None, entries(10, &["j"]))
    };
    let writes = [
        write(None, entries(1, &["a", "b"])),
        installed,
        write(None, entries(11, &["k"])),
    ];
    let recovered = Recovered::from_writes(members(), writes).unwrap();
    assert_eq!(recovered.entries, entries(10, &["j", "k"]));
    assert_eq!(
        (recovered.hard_state, &recovered.snapshot),
        (hard_state, &Some(snapshot))
    );
    let node = Node::recover(Config::new(NodeId(1), 7), recovered, Instant::ZERO).unwrap();
    assert_eq!(node.log().last().index, Index(11));
}

#[test]
fn recovery_fails_if_a_write_is_missing() {
    let gap = log(vec![
        write(None, entries(1, &["a"])),
        write(None, entries(3, &["c"])),
    ]);
    let (expected, found) = (Index(2), LogId::new(Term(1), Index(3)));
    assert_eq!(gap, Err(RecoverError::Gap { expected, found }));
    let cut_too_far = log(vec![
        write(None, entries(1, &["a", "b"])),
        write(Some(1), entries(2, &["b"])),
    ]);
    assert!(matches!(cut_too_far, Err(RecoverError::Gap { .. })));
}

/// After a snapshot, a host deletes the older writes one by one. After a crash, only some of them may be
/// left.
#[test]
fn recovery_needs_no_writes_from_before_the_snapshot() {
    let snapshot = Snapshot {
        last: LogId::new(Term(1), Index(4)),
        configuration: members(),
    };
    let checkpoint = Write {
        snapshot: Some(Box::new(snapshot)),
        ..write(None, entries(5, &["e"]))
    };
    let left = vec![
        write(None, entries(1, &["a"])),
        write(None, entries(3, &["c"])),
        checkpoint,
    ];
    assert_eq!(log(left), Ok(entries(5, &["e"])));
}

proptest! {
    #[test]
    fn recovery_from_random_writes_never_panics(writes in proptest::collection::vec(values::write(), 0..6)) {
        if let Ok(recovered) = Recovered::from_writes(members(), writes) {
            let _ = Node::recover(Config::new(NodeId(1), 7), recovered, Instant::ZERO);
        }
    }
}
