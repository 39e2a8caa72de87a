//! Crash recovery: after a crash, a node continues from the writes that its disk had completed (figure 2).

use crate::support::*;
use raftarium_core::{Event, HardState, Index, LogId, MessageKind, Role, Term};

/// Figure 2: currentTerm, votedFor and log[] are persistent, commitIndex is volatile.
#[test]
fn restarted_node_keeps_term_vote_and_log_but_not_commit_index() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.deliver_all();
    cluster.inject(N3, N2, 2, vote_request(log_id(1, 2)));
    cluster.restart(N2);
    assert_eq!((cluster.term(N2), cluster.nodes[&N2].vote()), (2, Some(N3)));
    assert_eq!((cluster.log_terms(N2), cluster.commit_index(N2)), (vec![1, 1], 0));
}

/// Figure 2
#[test]
fn restarted_node_does_not_vote_for_second_candidate() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, 1, vote_request(LogId::ZERO));
    assert_eq!(cluster.messages_from(N1), [&VOTE_GRANTED]);
    cluster.restart(N1);
    cluster.messages.clear();
    cluster.inject(N3, N1, 1, vote_request(LogId::ZERO));
    assert_eq!(cluster.messages_from(N1), [&VOTE_REFUSED]);
}

/// Figure 2, without the rule that votes must be saved.
#[cfg(feature = "mutants")]
#[test]
fn term_has_two_leaders_if_votes_are_not_saved() {
    let mut invariants = Invariants::default();
    let mut cluster = Cluster::with_config(3, |config| config.rules.vote_is_persisted = false);
    cluster.campaign(N1);
    cluster.campaign(N3);
    cluster.deliver_one(sent_to(N2));
    cluster.restart(N2);
    cluster.deliver_all();
    let broken = invariants.check(&cluster).unwrap_err();
    assert!(broken.starts_with("election safety"), "{broken}");
}

/// The steps are the same as in the previous test, but N2 saves its vote.
#[test]
fn term_has_one_leader_if_votes_are_saved() {
    let mut cluster = Cluster::of(3);
    cluster.campaign(N1);
    cluster.campaign(N3);
    cluster.deliver_one(sent_to(N2));
    cluster.restart(N2);
    cluster.deliver_all();
    assert_eq!(
        (cluster.role(N1), cluster.role(N3)),
        (Role::Leader, Role::Follower)
    );
}

/// A node saves a new term and its entries in one write, so a crash keeps both or neither.
#[test]
fn new_term_and_its_entries_are_saved_in_one_write() {
    for (writes, term, vote, log) in [(0, 0, None, vec![]), (1, 7, None, vec![7])] {
        let mut cluster = Cluster::with_slow_disks();
        cluster.inject(N2, N1, 7, append(LogId::ZERO, &[7], 0));
        assert_eq!(cluster.disks[&N1].queue.len(), 1);
        cluster.crash_after_writes(N1, writes);
        assert_eq!(
            (cluster.term(N1), cluster.nodes[&N1].vote(), cluster.log_terms(N1)),
            (term, vote, log)
        );
    }
}

/// If a crash kept the new term but not the vote, the node could vote twice in this term.
#[test]
fn new_term_and_vote_are_saved_in_one_write() {
    let mut cluster = Cluster::with_slow_disks();
    cluster.inject(N2, N1, 7, vote_request(LogId::ZERO));
    let hard_state = HardState {
        term: Term(7),
        vote: Some(N2),
    };
    assert_eq!(cluster.disks[&N1].queue[0].hard_state, Some(hard_state));
    cluster.crash_after_writes(N1, 1);
    cluster.inject(N3, N1, 7, vote_request(LogId::ZERO));
    cluster.flush(N1);
    assert_eq!(cluster.messages_from(N1), [&VOTE_REFUSED]);
}

/// N1 starts an election for term 5, crashes before its disk has saved its vote, and starts an election for
/// term 5 again. If it could win both, two different logs of term 5 would exist.
#[test]
fn node_that_crashes_with_unsaved_vote_cannot_win_same_term_twice() {
    let mut cluster = Cluster::with_logs(&[&[4], &[4], &[4]]);
    cluster.disks_are_instant = false;
    cluster.campaign(N1);
    for node in [N2, N3] {
        cluster.deliver(sent_to(node));
        cluster.flush(node);
    }
    cluster.deliver_all();
    assert_eq!(
        cluster.role(N1),
        Role::Candidate,
        "vote requests should wait for the disk"
    );
    assert!(cluster.propose(N1, "x").is_err());
    cluster.restart(N1);
    assert_eq!((cluster.term(N1), cluster.role(N1)), (4, Role::Follower));
    cluster.campaign(N1);
    cluster.flush_all();
    cluster.deliver_all();
    cluster.flush_all();
    cluster.deliver_all();
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Leader, 5));
    let elected = |event: &Event| {
        matches!(
            event,
            Event::RoleChanged {
                to: Role::Leader,
                term: Term(5),
                ..
            }
        )
    };
    assert_eq!(
        cluster.count_events(N1, elected),
        1,
        "N1 should become leader of term 5 only once"
    );
    assert_eq!(
        [N1, N2, N3].map(|node| cluster.log_terms(node)),
        [const { [4, 5] }; 3]
    );
}

/// The last entry is on the disks of N2 and N3, so it is committed, but N1 has it only in memory. If N2 voted
/// for N1 because of this entry, N1 could lose the entry in a crash and still win with that vote. Then the
/// leader would lack a committed entry.
#[test]
fn vote_request_waits_until_last_log_entry_is_on_disk() {
    let mut cluster = Cluster::with_logs(&[&[3], &[3], &[3, 3]]);
    cluster.disks_are_instant = false;
    for node in [N1, N2] {
        cluster.inject(N3, node, 3, append(log_id(3, 1), &[3], 0));
    }
    cluster.flush(N2);
    cluster.messages.clear();
    cluster.campaign(N1);
    cluster.deliver_all();
    assert_eq!(
        cluster.nodes[&N2].vote(),
        None,
        "the vote request should wait for the disk"
    );
    cluster.restart(N1);
    assert_eq!((cluster.term(N1), cluster.log_terms(N1)), (3, vec![3]));
    cluster.campaign(N1);
    cluster.flush_all();
    cluster.deliver(of_kind(MessageKind::RequestVote));
    cluster.flush_all();
    cluster.deliver(of_kind(MessageKind::RequestVoteReply));
    assert_eq!(
        cluster.nodes[&N2].vote(),
        None,
        "after the crash, N1's log should be older than N2's"
    );
    assert_ne!(cluster.role(N1), Role::Leader);
}

/// etcd: `single_node.txt`.
#[test]
fn single_node_applies_command_only_after_it_is_on_disk() {
    let mut cluster = Cluster::of(1);
    cluster.elect(N1);
    cluster.disks_are_instant = false;
    cluster.propose(N1, "a").unwrap();
    assert_eq!((cluster.commit_index(N1), cluster.applied[&N1].len()), (1, 1));
    assert!(cluster.replies.is_empty());
    cluster.crash_after_writes(N1, 0);
    assert_eq!(
        cluster.log_terms(N1),
        [1],
        "the crash should lose the command, which was not answered yet"
    );
}

/// An entry can commit on a majority of the other nodes before this follower has saved it.
#[test]
fn follower_applies_committed_entry_only_after_it_is_on_its_disk() {
    let mut cluster = Cluster::with_slow_disks();
    cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1, 1], 2));
    assert_eq!((cluster.commit_index(N1), cluster.applied[&N1].len()), (2, 0));
    cluster.flush(N1);
    assert_eq!(cluster.applied[&N1].len(), 2);
}

/// Three leaders send different entries for the same indexes. Only the third write contains the entries that
/// stay in the log. etcd: `async_storage_writes_append_aba_race.txt`.
#[test]
fn completed_write_of_replaced_entries_is_not_acknowledged() {
    let mut cluster = Cluster::with_slow_disks();
    cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1, 1, 1], 0));
    cluster.inject(N3, N1, 2, append(log_id(1, 1), &[2, 2], 0));
    cluster.inject(N2, N1, 3, append(log_id(1, 1), &[3, 3], 0));
    assert_eq!(cluster.log_terms(N1), [1, 3, 3]);
    assert_eq!(cluster.disks[&N1].queue.len(), 3);
    for (saved, answers) in [(1, 0), (1, 0), (3, 1)] {
        cluster.flush_writes(N1, 1);
        assert_eq!(cluster.status(N1).durable, Index(saved));
        assert_eq!(cluster.messages_from(N1).len(), answers);
    }
    assert_eq!(cluster.messages_from(N1), [&accepted(3)]);
}

/// Like the previous test, but without the rule `late_write_vouches_for_its_own`: a late write also counts
/// for the entries that replaced the written ones.
#[cfg(feature = "mutants")]
#[test]
fn new_entries_wrongly_count_as_saved_if_late_write_rule_is_off() {
    let mut cluster = Cluster::with_config(3, |config| config.rules.late_write_vouches_for_its_own = false);
    cluster.disks_are_instant = false;
    cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1, 1, 1], 0));
    cluster.inject(N3, N1, 2, append(log_id(1, 1), &[2, 2], 0));
    cluster.flush_writes(N1, 1);
    assert_eq!(
        (cluster.log_terms(N1), cluster.status(N1).durable),
        (vec![1, 2, 2], Index(3))
    );
}

/// Without the rule `leader_waits_for_own_vote`, a candidate can win before its own vote is on disk. The test
/// adds the votes itself, because real ones cannot arrive this early.
#[cfg(feature = "mutants")]
#[test]
#[should_panic(expected = "a leader's term is on its disk")]
fn candidate_wins_with_unsaved_vote_if_it_does_not_wait_for_disk() {
    let mut cluster = Cluster::with_config(3, |config| config.rules.leader_waits_for_own_vote = false);
    cluster.disks_are_instant = false;
    cluster.campaign(N1);
    cluster.inject(N2, N1, 1, VOTE_GRANTED);
    cluster.inject(N3, N1, 1, VOTE_GRANTED);
}

/// The first and the third write contain the same entry, but the second one overwrites it on disk.
#[test]
fn reappended_entry_is_acknowledged_only_after_its_latest_write() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1], 0));
    cluster.disks_are_instant = false;
    cluster.messages.clear();
    let tail = entries(2, &[(Term(1), Some(b"A".to_vec()))]);
    cluster.inject(N2, N1, 1, append_entries(log_id(1, 1), tail.clone(), 0));
    cluster.inject(N3, N1, 2, append(log_id(1, 1), &[2], 0));
    cluster.inject(N2, N1, 3, append_entries(log_id(1, 1), tail, 0));
    assert_eq!(cluster.log_terms(N1), [1, 1]);
    for (saved, answers) in [(1, 0), (1, 0), (2, 1)] {
        cluster.flush_writes(N1, 1);
        assert_eq!(
            (cluster.status(N1).durable, cluster.messages_from(N1).len()),
            (Index(saved), answers)
        );
    }
    let last = cluster.disks[&N1].entries.last().cloned();
    assert_eq!(last, Some((Term(1), Some(b"A".to_vec()))));
}

#[test]
fn late_or_repeated_disk_reports_never_lower_saved_index() {
    let mut cluster = Cluster::of(1);
    cluster.elect(N1);
    cluster.disks_are_instant = false;
    let first = cluster.status(N1).write_issued.0;
    for _ in 0..4 {
        cluster.propose(N1, "a").unwrap();
    }
    let mut latest = first;
    for (upto, saved) in [(2, 3), (1, 3), (2, 3), (4, 5), (3, 5), (0, 5)] {
        cluster.report_persisted(N1, first + upto);
        latest = latest.max(first + upto);
        let status = cluster.status(N1);
        assert_eq!((status.durable, status.commit), (Index(saved), Index(saved)));
        // If this number decreased, messages that wait for a completed write would never be sent.
        assert_eq!(status.write_persisted.0, latest);
    }
}

/// Tries a crash after each possible number of completed writes.
#[test]
fn crash_never_loses_acknowledged_entries() {
    for flushed in 0..=4 {
        for saved in 0..=4 - flushed {
            let mut cluster = Cluster::with_slow_disks();
            for index in 0..4 {
                let previous = if index == 0 { LogId::ZERO } else { log_id(1, index) };
                cluster.inject(N2, N1, 1, append(previous, &[1], 0));
            }
            cluster.flush_writes(N1, flushed);
            let acknowledged = cluster.messages_from(N1).len();
            assert_eq!(acknowledged, flushed);
            cluster.crash_after_writes(N1, saved);
            assert_eq!(cluster.log_terms(N1).len(), flushed + saved);
        }
    }
}
