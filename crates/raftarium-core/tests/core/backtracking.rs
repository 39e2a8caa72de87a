//! Backtracking: a leader needs only a few round trips to find the last entry that it shares with a follower
//! (§5.3).

use crate::support::*;
use raftarium_core::{DropReason, Event, Index, MessageKind};

/// Returns the term of each entry of a log. Each block contains a term and the number of entries with this
/// term.
fn repeated_terms(blocks: &[(u64, usize)]) -> Vec<u64> {
    blocks
        .iter()
        .flat_map(|(term, count)| vec![*term; *count])
        .collect()
}

/// Returns the number of appends that the follower refuses until its log equals the leader's. A third node
/// votes for the leader.
fn refusals(leader: &[u64], follower: &[u64]) -> usize {
    let term = leader.iter().chain(follower).max().copied().unwrap_or(0);
    let mut cluster = Cluster::of(3);
    cluster.restart_with_disk(N1, term, None, leader);
    cluster.restart_with_disk(N2, term, None, follower);
    cluster.elect(N1);
    assert_eq!(cluster.log_terms(N2), cluster.log_terms(N1));
    cluster.count_events(N2, |event| matches!(event, Event::AppendRefused { .. }))
}

/// The refusal contains the id of the last entry in the follower's log, so the leader continues after that
/// entry.
#[test]
fn follower_with_short_log_is_repaired_after_one_refusal() {
    assert_eq!(refusals(&[1; 5_000], &[]), 1);
    assert_eq!(refusals(&[1; 5_000], &[1; 17]), 1);
    assert_eq!(refusals(&[1; 17], &[1; 17]), 0);
}

/// §5.3: "With this approach, one AppendEntries RPC will be required for each term with conflicting entries,
/// rather than one RPC per entry."
#[test]
fn follower_with_conflicting_term_is_repaired_after_one_refusal() {
    let (leader, follower) = (
        repeated_terms(&[(1, 10), (3, 4_000)]),
        repeated_terms(&[(1, 10), (2, 4_000)]),
    );
    assert_eq!(refusals(&leader, &follower), 1);
}

#[test]
fn follower_with_many_conflicting_terms_is_repaired_after_one_refusal() {
    let follower: Vec<_> = (1..=50).flat_map(|term| [term; 20]).collect();
    let leader = repeated_terms(&[(1, 20), (60, 1_000)]);
    // The refusal contains the id of the last entry in the follower's log, which has term 50. The leader has
    // no entries of the terms 2 to 59, so it continues after its last entry of term 1.
    assert_eq!(refusals(&leader, &follower), 1);
}

#[test]
fn leader_with_many_newer_terms_repairs_follower_after_one_refusal() {
    let leader: Vec<_> = [vec![1; 20], (3..=50).flat_map(|term| [term; 20]).collect()].concat();
    let follower = repeated_terms(&[(1, 20), (2, 1_000)]);
    assert_eq!(refusals(&leader, &follower), 1);
}

/// The worst case: the two logs have no common term after the first entry, so each refusal skips only one
/// term in each log.
#[test]
fn logs_with_different_terms_need_one_refusal_per_term() {
    let alternating = |from: u64| -> Vec<u64> {
        [1].into_iter()
            .chain((from..40).step_by(2).flat_map(|term| [term; 25]))
            .collect()
    };
    let (odd, even) = (alternating(3), alternating(2));
    assert_eq!((odd.len(), even.len()), (476, 476));
    assert_eq!(refusals(&odd, &even), 19);
    assert!(refusals(&even, &odd) <= 20);
}

/// etcd: `TestFastLogRejection`.
#[test]
fn logs_from_etcd_test_are_repaired_after_at_most_two_refusals() {
    let cases: [(&[u64], &[u64], usize); 4] = [
        (&[1, 3, 3, 3, 5, 5, 5, 5, 5], &[1, 1, 1, 1, 2, 2], 1),
        (&[1, 3, 3, 3, 3, 3, 3, 3, 7], &[1, 3, 3, 4, 4, 5, 5, 5, 6], 2),
        (&[1, 1, 1, 1], &[1, 1, 1, 1, 1, 1], 0),
        (&[1, 1, 4, 5], &[1, 1, 3, 3], 1),
    ];
    for (leader, follower, expected) in cases {
        let found = refusals(leader, follower);
        assert!(
            found <= expected,
            "leader {leader:?}, follower {follower:?}: expected at most {expected} refusals, got {found}"
        );
    }
}

#[test]
fn append_refusal_names_last_entry_that_can_match_leaders_log() {
    let log = &[1, 1, 2, 2, 5, 5];
    let cases = [
        (log_id(6, 20), log_id(5, 6)),
        (log_id(4, 20), log_id(2, 4)),
        (log_id(4, 6), log_id(2, 4)),
        (log_id(4, 3), log_id(2, 3)),
        (log_id(1, 9), log_id(1, 2)),
    ];
    for (asked, hint) in cases {
        let mut cluster = Cluster::of(3);
        cluster.restart_with_disk(N1, 6, None, log);
        cluster.inject(N2, N1, 6, append(asked, &[], 0));
        assert_eq!(
            cluster.messages_from(N1),
            [&refused(asked.index.0, hint)],
            "append that follows {asked:?}"
        );
    }
}

/// Returns a cluster in which N1 is leader of term 2 and does not know yet what N2 stores. N1's log has ten
/// entries of term 1 and one of term 2.
fn leader_that_probes_n2() -> Cluster {
    let mut cluster = Cluster::of(3);
    cluster.restart_with_disk(N1, 1, None, &[1; 10]);
    cluster.campaign(N1);
    cluster.inject(N3, N1, 2, VOTE_GRANTED);
    cluster.messages.clear();
    cluster
}

/// etcd: `TestLogReplicationWithReorderedMessage`.
#[test]
fn duplicate_refusal_does_not_lower_next_index_again() {
    let mut cluster = leader_that_probes_n2();
    cluster.inject(N2, N1, 2, refused(10, log_id(1, 4)));
    assert_eq!(cluster.progress(N1, N2).next, Index(5));
    for _ in 0..3 {
        cluster.inject(N2, N1, 2, refused(10, log_id(1, 4)));
    }
    assert_eq!(cluster.progress(N1, N2).next, Index(5));
    assert_eq!(cluster.drop_reason(N1), Some(DropReason::Overtaken));
    assert_eq!(
        cluster.messages_to(N2).len(),
        1,
        "repeated refusals should cause no further appends"
    );
}

#[test]
fn refusal_older_than_acknowledgement_is_ignored() {
    let mut cluster = leader_that_probes_n2();
    cluster.inject(N2, N1, 2, refused(10, log_id(1, 4)));
    cluster.inject(N2, N1, 2, accepted(11));
    let known = cluster.progress(N1, N2);
    assert_eq!(
        (known.matched, known.next, known.is_streaming()),
        (Index(11), Index(12), true)
    );
    for stale in [refused(10, log_id(1, 4)), refused(4, log_id(1, 1)), accepted(4)] {
        cluster.inject(N2, N1, 2, stale);
        assert_eq!(cluster.progress(N1, N2), known);
    }
}

#[test]
fn logs_become_equal_even_if_messages_arrive_in_reverse_order() {
    let mut cluster = Cluster::of(2);
    cluster.restart_with_disk(N1, 3, None, &repeated_terms(&[(1, 5), (3, 10)]));
    cluster.restart_with_disk(N2, 3, None, &repeated_terms(&[(1, 5), (2, 10)]));
    cluster.elect(N1);
    for _ in 0..5 {
        cluster.propose(N1, "a").unwrap();
    }
    for _ in 0..20 {
        while let Some(latest) = cluster.messages.pop_back() {
            cluster.receive(latest);
        }
        cluster.run_timers(N1, 50);
    }
    cluster.deliver_all();
    assert_eq!(cluster.log_terms(N1), cluster.log_terms(N2));
    assert_eq!(cluster.commit_index(N2), 21);
}

#[test]
fn leader_probes_with_one_append_at_a_time() {
    let mut cluster = leader_that_probes_n2();
    cluster.inject(N2, N1, 2, refused(10, log_id(1, 4)));
    assert_eq!(cluster.messages_to(N2).len(), 1);
    for _ in 0..3 {
        cluster.propose(N1, "a").unwrap();
    }
    cluster.deliver(sent_to(N3));
    assert_eq!(cluster.messages_to(N2).len(), 1);
    let known = cluster.progress(N1, N2);
    assert_eq!((known.is_streaming(), known.inflight), (false, 1));
    cluster.deliver(of_kind(MessageKind::AppendEntries));
    cluster.deliver_all();
    assert_eq!(cluster.log_terms(N2), cluster.log_terms(N1));
}

#[test]
fn event_reports_how_far_leader_lowers_next_index() {
    let mut cluster = leader_that_probes_n2();
    cluster.inject(N2, N1, 2, refused(10, log_id(1, 4)));
    let back = Event::SteppedBack {
        peer: N2,
        from: Index(11),
        to: Index(5),
    };
    assert_eq!(cluster.count_events(N1, |event| *event == back), 1);
    cluster.inject(N2, N1, 2, accepted(11));
    let streaming = Event::Streaming {
        peer: N2,
        next: Index(12),
    };
    assert_eq!(cluster.count_events(N1, |event| *event == streaming), 1);
}
