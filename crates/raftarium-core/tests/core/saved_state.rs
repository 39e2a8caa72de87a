//! Saved state: a node refuses to start from a disk whose contents are inconsistent.

use crate::support::*;
use raftarium_core::{
    Config, Configuration, ConfigurationError, Entries, EntriesBuilder, HardState, Index, Instant, LogId,
    Node, NodeId, Payload, RecoverError, Recovered, Term, Unloaded,
};

#[test]
fn inconsistent_metadata_of_unloaded_entries_prevents_node_start() {
    let start = |unloaded: Unloaded, last: u64| {
        let mut recovered = Recovered::fresh(Configuration::of([N1]).unwrap());
        recovered.hard_state.term = Term(9);
        recovered.entries = entries(last, &[(Term(3), None)]);
        let mut config = Config::new(N1, 7);
        config.events = false;
        Node::recover_partly(config, recovered, unloaded, Instant::ZERO).map(|node| node.log().last())
    };
    let unloaded = |terms: &[LogId], upto: u64, configurations: &[u64]| Unloaded {
        terms: terms.to_vec(),
        upto: Index(upto),
        configurations: configurations
            .iter()
            .map(|index| (Index(*index), Configuration::of([N1]).unwrap()))
            .collect(),
    };
    assert_eq!(
        start(unloaded(&[log_id(1, 1), log_id(3, 4)], 6, &[2, 5]), 7),
        Ok(log_id(3, 7))
    );
    let unloaded_error = |index| Err(RecoverError::Unloaded { index: Index(index) });
    assert_eq!(start(unloaded(&[], 6, &[]), 7), unloaded_error(6));
    assert_eq!(
        start(unloaded(&[log_id(1, 1), log_id(3, 4)], 3, &[]), 4),
        unloaded_error(4)
    );
    assert_eq!(start(unloaded(&[log_id(1, 1)], 6, &[7]), 7), unloaded_error(7));
    assert_eq!(start(unloaded(&[log_id(1, 1)], 6, &[3, 3]), 7), unloaded_error(3));
    assert_eq!(
        start(unloaded(&[log_id(1, 1)], u64::MAX, &[]), 7),
        unloaded_error(u64::MAX)
    );
    let gap = |expected, found| {
        let expected = Index(expected);
        Err(RecoverError::Gap { expected, found })
    };
    assert_eq!(start(unloaded(&[log_id(1, 2)], 6, &[]), 7), gap(1, log_id(1, 2)));
    assert_eq!(start(unloaded(&[log_id(1, 1)], 6, &[]), 9), gap(7, log_id(3, 9)));
    let falls = Err(RecoverError::TermFalls {
        entry: log_id(2, 4),
        before: Term(3),
    });
    assert_eq!(start(unloaded(&[log_id(3, 1), log_id(2, 4)], 6, &[]), 7), falls);
}

fn recover(term: u64, vote: Option<NodeId>, entries: Entries) -> Result<Node, RecoverError> {
    let recovered = Recovered {
        snapshot: None,
        configuration: Configuration::of([N1, N2, N3]).unwrap(),
        hard_state: HardState {
            term: Term(term),
            vote,
        },
        entries,
    };
    Node::recover(Config::new(N1, 7), recovered, Instant(0))
}

#[test]
fn saved_state_with_impossible_terms_or_indexes_is_refused() {
    let error = |result: Result<Node, RecoverError>| result.err().unwrap();
    let gap = error(recover(3, None, entries_of_terms(2, &[1])));
    assert_eq!(
        gap,
        RecoverError::Gap {
            expected: Index(1),
            found: log_id(1, 2)
        }
    );
    let falls = error(recover(3, None, entries_of_terms(1, &[2, 1])));
    assert_eq!(
        falls,
        RecoverError::TermFalls {
            entry: log_id(1, 2),
            before: Term(2)
        }
    );
    let zero = error(recover(3, None, entries_of_terms(1, &[0])));
    assert!(matches!(zero, RecoverError::TermFalls { .. }));
    let beyond = error(recover(3, None, entries_of_terms(1, &[1, 4])));
    assert_eq!(
        beyond,
        RecoverError::EntryBeyondTerm {
            entry: log_id(4, 2),
            term: Term(3)
        }
    );
    let vote = error(recover(0, Some(N2), Entries::EMPTY));
    assert_eq!(vote, RecoverError::VoteWithoutTerm { vote: N2 });
    for error in [gap, falls, beyond, vote] {
        assert!(error.to_string().contains("saved"), "{error}");
    }
    assert!(recover(3, Some(N2), entries_of_terms(1, &[1, 1, 3])).is_ok());
}

/// Node ids start at 1.
#[test]
fn saved_vote_for_node_zero_is_refused() {
    let error = recover(3, Some(NodeId(0)), Entries::EMPTY).err().unwrap();
    assert_eq!(error, RecoverError::VoteForNobody);
}

/// No node ever enters the largest possible term, because no election could follow it.
#[test]
fn largest_possible_term_on_disk_is_refused() {
    let error = recover(u64::MAX, None, Entries::EMPTY).err().unwrap();
    assert_eq!(error, RecoverError::LastTerm);
}

#[test]
fn unreadable_saved_configuration_is_refused() {
    let mut builder = EntriesBuilder::starting_at(Index(1));
    builder.push(Term(1), Payload::Configuration(b"no"));
    let mut recovered = Recovered::fresh(Configuration::of([N1]).unwrap());
    recovered.hard_state.term = Term(1);
    recovered.entries = builder.finish();
    let refused = Node::recover(Config::new(N1, 7), recovered, Instant(0)).map(|node| node.id());
    let entry = LogId::new(Term(1), Index(1));
    let error = ConfigurationError::Unreadable { bytes: 2 };
    assert_eq!(refused, Err(RecoverError::Configuration { entry, error }));
}
