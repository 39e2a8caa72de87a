//! Tests of the checker: nodes with prepared logs, and the violations that they cause.

use super::*;
use crate::invariants::{Invariant, MonotonicValue, WrongAnswer};
use raft::{Config, Configuration, EntriesBuilder, Input, Instant, Output, Payload, Recovered, Term};

/// Returns a node that is the only voter in its configuration, so that it can become leader without other
/// votes. Its log has these commands in term 1. If `leads` is true, the node is leader of term 2.
fn node(id: u32, commands: &[&[u8]], leads: bool) -> Node {
    let mut entries = EntriesBuilder::starting_at(Index(1));
    for command in commands {
        entries.push(Term(1), Payload::Command(command));
    }
    let recovered = Recovered {
        hard_state: HardState {
            term: Term(1),
            vote: None,
        },
        entries: entries.finish(),
        ..Recovered::fresh(Configuration::of([NodeId(id)]).unwrap())
    };
    let mut node = Node::recover(Config::new(NodeId(id), 7), recovered, Instant::ZERO).unwrap();
    if leads {
        node.handle(Instant(1), Input::Campaign).unwrap();
        while let Some((output, _)) = node.poll_output() {
            if let Output::Persist(write) = output {
                node.handle(Instant(2), Input::Persisted { upto: write.id })
                    .unwrap();
            }
        }
        assert_eq!(node.role(), Role::Leader);
    }
    node
}

/// Invariants that these nodes violate when they are observed in order. The disks of nodes 1 to `holders`
/// have every entry.
fn violations(nodes: &[Node], holders: u32) -> Vec<Invariant> {
    let (mut checker, mut violations) = (InvariantChecker::new(3, false), Vec::new());
    for node in nodes {
        checker.observe(
            node,
            DiskState::default(),
            |voter, _, _| voter.0 <= holders,
            &mut violations,
        );
    }
    violations.iter().map(Violation::invariant).collect()
}

#[test]
fn growing_log_violates_no_invariant() {
    let nodes = [
        node(1, &[b"a"], false),
        node(1, &[b"a", b"b"], false),
        node(2, &[b"a"], false),
    ];
    assert_eq!(violations(&nodes, 3), []);
}

#[test]
fn second_leader_in_a_term_is_reported() {
    let nodes = [node(1, &[b"a"], true), node(2, &[b"a"], true)];
    assert_eq!(violations(&nodes, 3), [Invariant::ElectionSafety]);
}

#[test]
fn different_commands_with_same_index_and_term_are_reported() {
    let nodes = [node(1, &[b"a"], false), node(2, &[b"b"], false)];
    assert_eq!(violations(&nodes, 3), [Invariant::LogMatching]);
}

/// The changed entry has the same index and term as before. Only its content shows the change.
#[test]
fn leader_that_replaces_an_entry_in_its_log_is_reported() {
    let longer = node(1, &[b"b", b"c"], true);
    let violations = violations(&[node(1, &[b"a"], true), longer], 3);
    assert!(
        violations.contains(&Invariant::LeaderAppendOnly),
        "{violations:?}"
    );
}

#[test]
fn common_part_of_two_logs_ends_before_first_different_entry() {
    let seen = {
        let (mut checker, mut violations) = (InvariantChecker::new(3, false), Vec::new());
        checker.observe(
            &node(1, &[b"a", b"b"], false),
            DiskState::default(),
            |_, _, _| true,
            &mut violations,
        );
        checker.nodes.remove(0)
    };
    assert_eq!(seen.common(node(1, &[b"a", b"b", b"c"], false).log()), Index(2));
    assert_eq!(seen.common(node(1, &[b"x", b"b"], false).log()), Index(0));
    assert_eq!(seen.common(node(1, &[b"a", b"x"], false).log()), Index(1));
    assert_eq!(seen.common(node(1, &[b"a"], false).log()), Index(1));
}

#[test]
fn committed_entry_on_too_few_disks_is_reported() {
    assert_eq!(violations(&[node(1, &[b"a"], true)], 1), []);
    assert_eq!(
        violations(&[node(1, &[b"a"], true)], 0),
        [Invariant::CommittedIsDurable]
    );
}

fn shown(checker: &mut InvariantChecker, node: &Node, snapshot: u64) -> Vec<Violation> {
    let disk = DiskState {
        snapshot: Index(snapshot),
    };
    let mut violations = Vec::new();
    checker.observe(node, disk, |_, _, _| true, &mut violations);
    violations
}

fn went_back(what: MonotonicValue, from: u64, to: u64) -> Vec<Violation> {
    let node = NodeId(1);
    vec![Violation::WentBack { node, what, from, to }]
}

#[test]
fn term_that_decreases_without_crash_is_reported() {
    let mut checker = InvariantChecker::new(3, false);
    shown(&mut checker, &node(1, &[], true), 0);
    let back = shown(&mut checker, &node(1, &[], false), 0);
    assert_eq!(back[..1], went_back(MonotonicValue::Term, 2, 1));
    // The term is still too low, but this was reported before.
    assert_eq!(shown(&mut checker, &node(1, &[], false), 0), []);
}

#[test]
fn term_lost_in_crash_is_reported_only_if_it_was_sent() {
    let mut checker = InvariantChecker::new(3, false);
    let leader = node(1, &[], true);
    shown(&mut checker, &leader, 0);
    checker.restarted(NodeId(1));
    assert_eq!(shown(&mut checker, &node(1, &[], false), 0), []);
    let envelope = Envelope {
        from: NodeId(1),
        to: NodeId(2),
        cluster: raft::ClusterId(1),
        term: Term(2),
        message: raft::Message::RequestVoteReply { granted: true },
    };
    let disk = HardState {
        term: Term(2),
        vote: Some(NodeId(2)),
    };
    assert_eq!(checker.check_sent(&envelope, disk), None);
    let behind = HardState { vote: None, ..disk };
    assert!(matches!(
        checker.check_sent(&envelope, behind),
        Some(Violation::Unsaved { node: NodeId(1), .. })
    ));
    checker.restarted(NodeId(1));
    assert_eq!(
        shown(&mut checker, &node(1, &[], false), 0),
        went_back(MonotonicValue::Term, 2, 1)
    );
}

fn command(index: u64) -> Entry<'static> {
    Entry {
        id: LogId::new(Term(1), Index(index)),
        payload: Payload::Command(b"a"),
    }
}

/// Effect of the invalid command `a`, which leaves the state machine empty.
fn effect(index: u64, hash: u64) -> Effect {
    assert_eq!(crate::kv::Machine::default().hash(), 0);
    assert!(index > 0);
    Effect {
        hash,
        ran: true,
        content_hash: 0,
    }
}

#[test]
fn applied_entry_missing_after_crash_is_reported() {
    for lost in [false, true] {
        let mut checker = InvariantChecker::new(3, false);
        shown(&mut checker, &node(1, &[b"a", b"a"], false), 0);
        assert_eq!(checker.applied(NodeId(1), command(1), effect(1, 11)), None);
        assert_eq!(checker.applied(NodeId(1), command(2), effect(2, 22)), None);
        checker.restarted(NodeId(1));
        let commands: &[&[u8]] = if lost { &[b"a"] } else { &[b"a", b"a"] };
        let expected = if lost {
            went_back(MonotonicValue::Applied, 2, 1)
        } else {
            Vec::new()
        };
        assert_eq!(shown(&mut checker, &node(1, commands, false), 0), expected);
    }
}

#[test]
fn installed_snapshot_must_match_applied_entries_and_survive_crash() {
    let mut checker = InvariantChecker::new(3, false);
    checker.applied(NodeId(2), command(1), effect(1, 11));
    assert_eq!(checker.installed(NodeId(1), Index(1), 11, 0), None);
    let differs = Violation::AppliedDiffers {
        node: NodeId(1),
        index: Index(1),
    };
    assert_eq!(checker.installed(NodeId(1), Index(1), 12, 0), Some(differs));
    let differs = Violation::MachinesDiffer {
        node: NodeId(1),
        index: Index(1),
    };
    assert_eq!(checker.installed(NodeId(1), Index(1), 11, 7), Some(differs));
    assert_eq!(
        shown(&mut checker, &node(1, &[], false), 0),
        went_back(MonotonicValue::Applied, 1, 0)
    );
}

#[test]
fn snapshot_missing_after_crash_is_reported() {
    let mut checker = InvariantChecker::new(3, false);
    let leader = node(1, &[b"a"], false);
    // The snapshot contains entries that the node has not applied.
    let [Violation::OutOfOrder { .. }] = shown(&mut checker, &leader, 3)[..] else {
        panic!("a snapshot ahead of what is applied");
    };
    checker.restarted(NodeId(1));
    assert_eq!(
        shown(&mut checker, &leader, 0),
        went_back(MonotonicValue::Snapshot, 3, 0)
    );
}

/// The disk of a halted node is in an unknown state, and its state machine is not updated.
#[test]
fn halted_node_is_not_checked_for_index_order() {
    let mut halted = node(1, &[b"a"], false);
    halted.handle(Instant(3), Input::PersistFailed).unwrap();
    assert!(halted.halted().is_some());
    assert_eq!(shown(&mut InvariantChecker::new(3, false), &halted, 3), []);
}

#[test]
fn different_entry_at_committed_index_is_reported() {
    let mut checker = InvariantChecker::new(3, false);
    assert_eq!(shown(&mut checker, &node(1, &[b"a"], true), 0), []);
    let invariants: Vec<_> = shown(&mut checker, &node(2, &[b"b"], true), 0)
        .iter()
        .map(Violation::invariant)
        .collect();
    assert!(invariants.contains(&Invariant::CommittedStays), "{invariants:?}");
    // A longer log is compared only up to the last entry that is already committed.
    let mut longer = InvariantChecker::new(3, false);
    shown(&mut longer, &node(1, &[b"a"], true), 0);
    let again = Violation::CommittedAgain {
        node: NodeId(2),
        index: Index(2),
    };
    assert!(shown(&mut longer, &node(2, &[b"b", b"c"], true), 0).contains(&again));
    // A leader that commits the same entries violates nothing.
    let invariants: Vec<_> = shown(&mut checker, &node(3, &[b"a"], true), 0)
        .iter()
        .map(Violation::invariant)
        .collect();
    assert!(!invariants.contains(&Invariant::CommittedStays), "{invariants:?}");
}

#[test]
fn committed_entry_lost_by_majority_is_reported() {
    let mut checker = InvariantChecker::new(3, false);
    assert_eq!(checker.lost(NodeId(2), |_, _, _| false), None);
    let leader = node(1, &[b"a"], true);
    shown(&mut checker, &leader, 0);
    assert_eq!(checker.lost(NodeId(2), |_, _, _| true), None);
    let lost = Violation::CommittedLost {
        node: NodeId(2),
        index: leader.commit_index(),
        holders: 0,
        needed: 1,
    };
    assert_eq!(checker.lost(NodeId(2), |_, _, _| false), Some(lost));
}

#[test]
fn snapshot_that_differs_from_another_at_same_index_is_reported() {
    let mut checker = InvariantChecker::new(3, false);
    assert_eq!(checker.snapshot(NodeId(1), Index(5), 55), None);
    assert_eq!(checker.snapshot(NodeId(2), Index(5), 55), None);
    assert_eq!(checker.snapshot(NodeId(2), Index(6), 66), None);
    let differs = Violation::MachinesDiffer {
        node: NodeId(3),
        index: Index(5),
    };
    assert_eq!(checker.snapshot(NodeId(3), Index(5), 56), Some(differs));
    for index in 0..2_000 {
        checker.snapshot(NodeId(1), Index(index), 1);
    }
    assert_eq!(checker.snapshots.len(), SNAPSHOTS_MAX);
}

#[test]
fn repeated_command_and_diverged_state_machine_are_reported() {
    let mut checker = InvariantChecker::new(3, true);
    let request = raft::sessions::Request::Command {
        client: ClientId(1),
        serial: Serial(1),
        acknowledged: Serial(1),
        command: b"a",
    }
    .encode();
    let entry = |index| Entry {
        payload: Payload::Command(&request),
        ..command(index)
    };
    assert_eq!(checker.applied(NodeId(1), entry(1), effect(1, 11)), None);
    // A second state machine may apply the same entry.
    assert_eq!(checker.applied(NodeId(2), entry(1), effect(1, 11)), None);
    let again = checker.applied(NodeId(1), entry(2), effect(2, 22));
    assert!(matches!(
        again,
        Some(Violation::DoneTwice { index: Index(2), .. })
    ));
    let other = Effect {
        content_hash: 5,
        ..effect(2, 22)
    };
    let differs = Violation::MachinesDiffer {
        node: NodeId(2),
        index: Index(2),
    };
    assert_eq!(checker.applied(NodeId(2), entry(2), other), Some(differs));
    let differs = Violation::AppliedDiffers {
        node: NodeId(3),
        index: Index(1),
    };
    assert_eq!(checker.applied(NodeId(3), entry(1), effect(1, 12)), Some(differs));
}

#[test]
fn answers_to_clients_are_checked_against_committed_entries() {
    let mut checker = InvariantChecker::new(3, false);
    let leader = node(1, &[b"a"], true);
    shown(&mut checker, &leader, 0);
    checker.applied(NodeId(1), command(1), effect(1, 11));
    let (one, two) = (SubmissionId(1), SubmissionId(2));
    let entry = LogId::new(Term(1), Index(1));
    let missing = Answer::Missing { key: "x".into() };
    let mut heard =
        |submission, answer| checker.answered(submission, (None, b"a"), (entry, answer), Index::ZERO);
    assert_eq!(heard(one, &Answer::Ignored), None);
    assert!(matches!(
        heard(one, &missing),
        Some(Violation::Misled {
            why: WrongAnswer::Answer,
            ..
        })
    ));
    let twice = Violation::AnsweredTwice {
        index: Index(1),
        first: one,
        second: two,
    };
    assert_eq!(heard(two, &Answer::Ignored), Some(twice));
    assert_eq!(checker.latest(), Index(1));
    let read =
        |checker: &mut InvariantChecker, after| checker.read(two, ("x", &missing), Index(1), Index(after));
    assert_eq!(read(&mut checker, 1), None);
    assert!(read(&mut checker, 2).is_some());
    assert!(checker.superseded(one, entry).is_some());
    assert_eq!(checker.superseded(one, LogId::new(Term(2), Index(1))), None);
    assert_eq!(checker.superseded(one, LogId::new(Term(1), Index(9))), None);
}

/// If the checker has dropped the hash of the last entry that a node's snapshot covers, it cannot compare the
/// node's log with other logs.
#[test]
fn log_is_not_compared_after_its_hashes_were_discarded() {
    let mut checker = InvariantChecker::new(3, false);
    let commands: Vec<&[u8]> = vec![b"a"; 10_600];
    let long = node(1, &commands, true);
    assert_eq!(shown(&mut checker, &long, 0), []);
    checker.forget_upto(Index(10_600));
    assert!(checker.log_hashes.has_forgotten(Index(512)));
    assert!(!checker.log_hashes.has_forgotten(Index(513)));
    assert_eq!(checker.committed.hash_at(Index(512)), None);
    assert!(checker.committed.hash_at(Index(601)).is_some());
    let snapshot = raft::Snapshot {
        last: LogId::new(Term(1), Index(500)),
        configuration: Configuration::of([NodeId(2)]).unwrap(),
    };
    let mut entries = EntriesBuilder::starting_at(Index(501));
    for _ in 501..530 {
        entries.push(Term(1), Payload::Command(b"b"));
    }
    let recovered = Recovered {
        snapshot: Some(snapshot),
        hard_state: HardState {
            term: Term(1),
            vote: None,
        },
        entries: entries.finish(),
        ..Recovered::fresh(Configuration::of([NodeId(2)]).unwrap())
    };
    let old = Node::recover(Config::new(NodeId(2), 7), recovered, Instant::ZERO).unwrap();
    assert_eq!(shown(&mut checker, &old, 500), []);
    // The checker stores no hashes of this node's log.
    assert_eq!(checker.log_hashes.get(Index(501), Term(1)), None);
    shown(&mut checker, &node(3, &[b"a", b"a"], false), 0);
    assert_eq!(checker.log_hashes.get(Index(1), Term(1)), None);
    // The checker still records the node's commit index and snapshot, and checks the order of its log
    // positions.
    assert_eq!(checker.nodes[1].progress.committed, Index(500));
    assert_eq!(checker.promised[1].snapshot, Index(500));
    assert!(
        shown(&mut checker, &old, 501)
            .iter()
            .any(|one| one.invariant() == Invariant::IndexOrder)
    );
}
