//! Tests for the invariants: violations that are caused by injected messages are detected.

use raft_sim::raft::{ClusterId, EntriesBuilder, Envelope, Message, Payload};
use raft_sim::{
    Cluster, Endpoint, EventKind, Index, Instant, Invariant, LogId, MessageId, NodeId, Observed, Settings,
    Term, kv,
};

/// An append as node C would send it if it were the leader of term 1.
fn append(to: NodeId, command: &str) -> Envelope {
    let mut entries = EntriesBuilder::starting_at(Index(1));
    entries.push(
        Term(1),
        Payload::Command(&kv::Command::parse(command).unwrap().encode()),
    );
    Envelope {
        from: NodeId(3),
        to,
        cluster: ClusterId(1),
        term: Term(1),
        message: Message::AppendEntries {
            previous: LogId::ZERO,
            entries: entries.finish(),
            commit: Index(1),
        },
    }
}

/// Sends the command `a` to node A, and `b` to node B. Both appends come from node C, which is not the
/// leader, and mark their entry as committed.
fn cluster_with_forged_commits(a: &str, b: &str) -> Cluster {
    let settings = Settings {
        nodes: 3,
        ..Settings::plain()
    };
    let mut cluster = Cluster::new(settings, 3).unwrap();
    cluster.inject(append(NodeId(1), a)).unwrap();
    cluster.inject(append(NodeId(2), b)).unwrap();
    cluster.run_until(Instant(20_000));
    for node in [NodeId(1), NodeId(2)] {
        assert!(
            cluster.node(node).unwrap().value.is_some(),
            "{node:?} has applied it"
        );
    }
    cluster
}

fn broken(cluster: &Cluster) -> Vec<Invariant> {
    let mut invariants: Vec<_> = cluster
        .violations()
        .map(|(_, violation)| violation.invariant())
        .collect();
    invariants.sort_unstable();
    invariants.dedup();
    invariants
}

#[test]
fn different_commands_at_the_same_index_and_term_are_detected() {
    let invariants = broken(&cluster_with_forged_commits("set 1", "set 2"));
    assert!(invariants.contains(&Invariant::LogMatching), "{invariants:?}");
    assert!(
        invariants.contains(&Invariant::StateMachineSafety),
        "{invariants:?}"
    );
    assert!(
        invariants.contains(&Invariant::CommittedIsDurable),
        "{invariants:?}"
    );
}

/// The false leader marked the entry as committed before a majority had it on disk.
#[test]
fn entry_committed_before_majority_stores_it_violates_only_durability() {
    assert_eq!(
        broken(&cluster_with_forged_commits("set 1", "set 1")),
        [Invariant::CommittedIsDurable]
    );
}

#[test]
fn injected_message_does_not_change_the_names_of_later_messages() {
    let mut cluster = Cluster::new(Settings::plain(), 3).unwrap();
    let event = cluster.inject(append(NodeId(1), "set 1")).unwrap();
    let name = match cluster.journal().get(event).map(|record| &record.what) {
        Some(EventKind::Delivered(packet)) => packet.name,
        other => panic!("{other:?}"),
    };
    assert_eq!(
        name,
        MessageId::new(NodeId(3), NodeId(1), MessageId::INJECTED | 1)
    );
    assert_eq!(name.to_string(), "injected message 1 from C to A");
    cluster.run_until(Instant(2_000_000));
    let (from, to) = (Endpoint::Node(NodeId(3)), Endpoint::Node(NodeId(1)));
    let first = cluster.journal().iter().find_map(|record| match record.what {
        EventKind::Sent(packet) if packet.name.from == from && packet.name.to == to => {
            Some(packet.name.count)
        }
        _ => None,
    });
    assert_eq!(first, Some(1));
}
