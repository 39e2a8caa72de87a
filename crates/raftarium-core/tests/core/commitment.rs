//! Commitment: the conditions for committing an entry, and the counterexample of figure 8 step by step
//! (§5.4.2).

use crate::support::*;
use raftarium_core::{CommitReason, Config, Event, Index, MessageKind, NodeId, Outcome, Role, Term, Ticket};

/// §5.4.2: "Raft never commits log entries from previous terms by counting replicas."
/// etcd: `TestLeaderOnlyCommitsLogFromCurrentTerm`.
#[test]
fn entry_of_earlier_term_does_not_commit_by_counting_replicas() {
    for (matched, expected) in [(1, 0), (2, 0), (3, 3)] {
        let mut cluster = Cluster::of(3);
        cluster.restart_with_disk(N1, 2, None, &[1, 2]);
        cluster.campaign(N1);
        cluster.inject(N2, N1, 3, VOTE_GRANTED);
        cluster.inject(N2, N1, 3, accepted(matched));
        assert_eq!(
            cluster.commit_index(N1),
            expected,
            "N2 stores entries up to {matched}"
        );
    }
}

/// §5.4.2: "once an entry from the current term has been committed in this way, then all prior entries are
/// committed indirectly". etcd: `TestLeaderCommitPrecedingEntries`.
#[test]
fn first_committed_entry_of_term_commits_all_earlier_entries() {
    for log in [&[][..], &[2], &[1, 2], &[1]] {
        let mut cluster = Cluster::of(3);
        for node in [N1, N2, N3] {
            cluster.restart_with_disk(node, 2, None, log);
        }
        cluster.elect(N1);
        let expected = log.len() + 1;
        assert_eq!(cluster.commit_index(N1), expected as u64);
        assert_eq!(cluster.applied[&N1].len(), expected);
        assert_eq!(cluster.applied[&N1].last().unwrap().0.term, Term(3));
    }
}

/// §5.4.2. The event explains why an entry on a majority is not committed yet.
#[test]
fn event_reports_once_that_old_entry_cannot_commit_yet() {
    let mut cluster = Cluster::of(5);
    cluster.restart_with_disk(N1, 2, None, &[1, 2]);
    cluster.campaign(N1);
    cluster.inject(N2, N1, 3, VOTE_GRANTED);
    cluster.inject(N3, N1, 3, VOTE_GRANTED);
    for voter in [N2, N3, N4, N3] {
        cluster.inject(voter, N1, 3, accepted(2));
    }
    let held_back = Event::CommitHeldBack {
        entry: log_id(2, 2),
        term: Term(3),
    };
    assert_eq!(cluster.count_events(N1, |event| *event == held_back), 1);
    assert_eq!(cluster.commit_index(N1), 0);
    for voter in [N2, N3] {
        cluster.inject(voter, N1, 3, accepted(3));
    }
    let why = CommitReason::Majority {
        holders: 3,
        voters: 5,
        term: Term(3),
        entry: Term(3),
    };
    let committed = Event::Committed {
        from: Index(0),
        upto: Index(3),
        why,
    };
    assert_eq!(cluster.count_events(N1, |event| *event == committed), 1);
}

/// etcd: `TestCommit`.
#[test]
fn order_of_acknowledgements_does_not_affect_commit_index() {
    let mut cluster = Cluster::of(5);
    cluster.elect(N1);
    for _ in 0..4 {
        cluster.propose(N1, "a").unwrap();
    }
    cluster.messages.clear();
    let acks = [(N5, 5, 1), (N2, 3, 3), (N4, 4, 4), (N2, 2, 4), (N3, 5, 5)];
    for (from, matched, expected) in acks {
        cluster.inject(from, N1, 1, accepted(matched));
        assert_eq!(
            cluster.commit_index(N1),
            expected,
            "after {from} acknowledged entry {matched}"
        );
    }
}

/// Makes `candidate` win an election with the votes of `voters` only. Its first appends stay in flight.
fn win_election(cluster: &mut Cluster, candidate: NodeId, voters: &[NodeId]) {
    for _ in 0..3 {
        cluster.campaign(candidate);
        cluster
            .deliver(|envelope| of_kind(MessageKind::RequestVote)(envelope) && voters.contains(&envelope.to));
        cluster.drop_messages(of_kind(MessageKind::RequestVote));
        cluster.deliver(of_kind(MessageKind::RequestVoteReply));
        if cluster.role(candidate) == Role::Leader {
            return;
        }
    }
    panic!("{candidate} should have won the election");
}

/// Runs steps (a) to (d) of figure 8, with one entry per append. Returns the cluster, and an error if an
/// invariant was violated.
fn figure_8(mut cluster: Cluster) -> (Cluster, Result<(), String>) {
    let mut invariants = Invariants::default();
    let mut checked = Ok(());
    let mut check = |cluster: &Cluster, crashed: Option<NodeId>| {
        if let Some(node) = crashed {
            invariants.restarted(node);
        }
        if checked.is_ok() {
            checked = invariants.check(cluster);
        }
    };
    for node in [N1, N2, N3, N4, N5] {
        cluster.restart_with_disk(node, 1, None, &[1]);
    }
    // (a) N1 is leader of term 2. Only N2 receives its entries before N1 crashes.
    win_election(&mut cluster, N1, &[N2, N3]);
    cluster.propose(N1, "old").unwrap();
    cluster.deliver_only_among(&[N1, N2]);
    assert_eq!([N1, N2].map(|node| cluster.log_terms(node)), [[1, 2, 2]; 2]);
    check(&cluster, None);
    cluster.restart(N1);
    // (b) N3, N4 and N5 elect N5 for term 3. N5 stores another entry at index 2 and crashes.
    win_election(&mut cluster, N5, &[N3, N4]);
    assert_eq!((cluster.term(N5), cluster.log_terms(N5)), (3, vec![1, 3]));
    cluster.messages.clear();
    check(&cluster, Some(N1));
    cluster.restart(N5);
    // (c) N1 is elected for term 4 and continues to replicate, until the entry "old" is on N1, N2 and N3.
    win_election(&mut cluster, N1, &[N2, N3]);
    assert_eq!(cluster.term(N1), 4);
    cluster.deliver(|envelope| {
        [envelope.from, envelope.to] == [N1, N2] || [envelope.from, envelope.to] == [N2, N1]
    });
    // N3 refuses an append, then stores the blank entry of term 2, then "old". The entry of term 4 is in
    // flight when N1 crashes.
    for _ in 0..3 {
        assert!(cluster.deliver_one(sent_to(N3)));
        assert!(cluster.deliver_one(sent_by(N3)));
    }
    cluster.messages.clear();
    assert_eq!(
        [N1, N2, N3].map(|node| cluster.log_terms(node)),
        [vec![1, 2, 2, 4], vec![1, 2, 2, 4], vec![1, 2, 2]]
    );
    check(&cluster, Some(N5));
    cluster.restart(N1);
    // (d) N3, N4 and N5 elect N5 for term 5, because its last entry has a later term than theirs.
    win_election(&mut cluster, N5, &[N3, N4]);
    assert_eq!(cluster.term(N5), 5);
    check(&cluster, Some(N1));
    cluster.deliver(not(involving(N1)));
    check(&cluster, None);
    (cluster, checked)
}

fn one_entry_per_append(config: &mut Config) {
    config.append_bytes_max = 1;
}

/// §5.4.2, figure 8: the overwritten entry was on a majority but not committed.
#[test]
fn uncommitted_entry_on_majority_can_be_overwritten_as_in_figure_8() {
    let (cluster, checked) = figure_8(Cluster::with_config(5, one_entry_per_append));
    assert_eq!(checked, Ok(()));
    assert!(
        [N2, N3, N4, N5]
            .iter()
            .all(|node| cluster.log_terms(*node) == [1, 3, 5])
    );
    assert_eq!(cluster.commit_index(N5), 3);
    let held_back = Event::CommitHeldBack {
        entry: log_id(2, 3),
        term: Term(4),
    };
    assert_eq!(cluster.count_events(N1, |event| *event == held_back), 1);
}

/// §5.4.2, figure 8: if entries of earlier terms committed by counting replicas, step (c) would commit "old",
/// and step (d) would overwrite it.
#[cfg(feature = "mutants")]
#[test]
fn committed_entry_is_lost_if_old_entries_commit_by_counting_replicas() {
    let (_, checked) = figure_8(Cluster::with_config(5, |config| {
        one_entry_per_append(config);
        config.rules.commit_only_own_term = false;
    }));
    let broken = checked.unwrap_err();
    assert!(broken.starts_with("leader completeness"), "{broken}");
}

/// §5.4.2, figure 8 (e): once N1 has an entry of its own term on a majority, N5 cannot win an election.
#[test]
fn current_term_entry_on_majority_survives_leader_crash() {
    let mut cluster = Cluster::of(5);
    for (node, term, log) in [
        (N1, 3, &[1, 2][..]),
        (N2, 3, &[1, 2]),
        (N3, 3, &[1]),
        (N4, 3, &[1]),
        (N5, 3, &[1, 3]),
    ] {
        cluster.restart_with_disk(node, term, None, log);
    }
    cluster.campaign(N1);
    cluster.deliver_only_among(&[N1, N2, N3]);
    assert_eq!(cluster.commit_index(N1), 3);
    cluster.restart(N1);
    for _ in 0..3 {
        cluster.campaign(N5);
        cluster.deliver_only_among(&[N2, N3, N4, N5]);
        assert_ne!(cluster.role(N5), Role::Leader);
    }
    cluster.campaign(N3);
    cluster.deliver_only_among(&[N2, N3, N4, N5]);
    assert_eq!(cluster.role(N3), Role::Leader);
    assert!(
        [N2, N3, N4, N5]
            .iter()
            .all(|node| cluster.log_terms(*node)[..3] == [1, 2, 4])
    );
}

/// Dissertation §10.2.1: an entry can commit before it is on the leader's own disk. But the leader applies it
/// only after its own write completes.
#[test]
fn entry_can_commit_before_it_is_on_leaders_own_disk() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.disks_are_instant = false;
    cluster.propose(N1, "a").unwrap();
    cluster.inject(N2, N1, 1, accepted(2));
    assert_eq!(
        cluster.commit_index(N1),
        1,
        "only one of three disks has the entry"
    );
    cluster.inject(N3, N1, 1, accepted(2));
    assert_eq!((cluster.commit_index(N1), cluster.applied[&N1].len()), (2, 1));
    cluster.flush(N1);
    assert_eq!(cluster.applied[&N1].len(), 2);
    assert_eq!(cluster.replies, [(Ticket(1), Outcome::Applied(log_id(1, 2)))]);
}
