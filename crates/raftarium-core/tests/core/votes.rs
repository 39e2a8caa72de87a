//! The election restriction: a candidate gets a vote only if its log is at least as up-to-date as the voter's
//! (§5.4.1).

use crate::support::*;
use raftarium_core::{Event, LogId, Message, Role, VoteRefusal};

/// Returns true if a voter with the log `ours` votes for a candidate whose last entry is `theirs`.
fn is_granted(ours: &[u64], theirs: LogId) -> bool {
    let mut cluster = Cluster::of(2);
    cluster.restart_with_disk(N1, 3, None, ours);
    cluster.inject(N2, N1, 4, vote_request(theirs));
    match cluster.messages_from(N1)[..] {
        [Message::RequestVoteReply { granted }] => *granted,
        ref others => panic!("expected one answer, got {others:?}"),
    }
}

/// §5.4.1: "If the logs have last entries with different terms, then the log with the later term is more
/// up-to-date. If the logs end with the same term, then whichever log is longer is more up-to-date."
/// etcd: `TestVoter`.
#[test]
fn vote_is_granted_only_if_candidates_log_is_at_least_as_up_to_date() {
    let cases: [(&[u64], LogId, bool); 12] = [
        (&[], LogId::ZERO, true),
        (&[1], log_id(1, 1), true),
        (&[1], log_id(1, 2), true),
        (&[1, 1], log_id(1, 1), false),
        (&[1], log_id(2, 1), true),
        (&[1], log_id(2, 2), true),
        (&[1, 1], log_id(2, 1), true),
        (&[2], log_id(1, 1), false),
        (&[2], log_id(1, 2), false),
        (&[1, 2], log_id(1, 1), false),
        (&[1, 1, 1, 1, 3], log_id(2, 99), false),
        (&[1], LogId::ZERO, false),
    ];
    for (ours, theirs, granted) in cases {
        assert_eq!(
            is_granted(ours, theirs),
            granted,
            "voter's log {ours:?}, candidate's last entry {theirs:?}"
        );
    }
}

#[test]
fn vote_refusal_reports_last_entries_of_both_logs() {
    let mut cluster = Cluster::with_logs(&[&[1, 2], &[1, 1, 1]]);
    cluster.campaign(N2);
    cluster.deliver_all();
    let why = VoteRefusal::LogBehind {
        theirs: log_id(1, 3),
        ours: log_id(2, 2),
    };
    assert_eq!(cluster.refusal_reason(N1), Some(why));
}

#[test]
fn vote_grant_reports_last_entries_of_both_logs() {
    let mut cluster = Cluster::with_logs(&[&[1, 1, 1], &[1, 2]]);
    cluster.campaign(N2);
    cluster.deliver_all();
    let granted = cluster.count_events(N1, |event| {
        matches!(event, Event::VoteGranted { theirs, ours, pre: false, .. } if (*theirs, *ours) == (log_id(2, 2), log_id(1, 3)))
    });
    assert_eq!(granted, 1);
}

/// §5.4.1
#[test]
fn vote_is_refused_if_candidate_lacks_uncommitted_entry_of_voter() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1, 1], 0));
    cluster.messages.clear();
    cluster.inject(N3, N1, 2, vote_request(log_id(1, 1)));
    assert_eq!(cluster.messages_from(N1), [&VOTE_REFUSED]);
}

/// N1 and N2 store a committed entry that N3 lacks. Then N1 becomes unreachable, and N3 asks N2 for its vote.
/// Returns the cluster, and an error if an invariant was violated.
fn election_of_outdated_candidate(mut cluster: Cluster) -> (Cluster, Result<(), String>) {
    let mut invariants = Invariants::default();
    cluster.elect(N1);
    cluster.propose(N1, "kept").unwrap();
    cluster.deliver_only_among(&[N1, N2]);
    assert_eq!(cluster.commit_index(N1), 2);
    invariants.check(&cluster).unwrap();
    cluster.campaign(N3);
    cluster.deliver_only_among(&[N2, N3]);
    let checked = invariants.check(&cluster);
    (cluster, checked)
}

/// §5.4.1
#[test]
fn candidate_that_lacks_committed_entry_is_not_elected() {
    let (cluster, checked) = election_of_outdated_candidate(Cluster::of(3));
    assert_ne!(cluster.role(N3), Role::Leader);
    assert_eq!(checked, Ok(()));
}

/// This test turns off the rule of §5.4.1 that voters compare logs.
#[cfg(feature = "mutants")]
#[test]
fn committed_entry_is_lost_if_voters_do_not_compare_logs() {
    let (cluster, checked) = election_of_outdated_candidate(Cluster::with_config(3, |config| {
        config.rules.vote_checks_log = false;
    }));
    assert_eq!(cluster.role(N3), Role::Leader);
    let broken = checked.unwrap_err();
    assert!(broken.starts_with("leader completeness"), "{broken}");
}
