//! Log replication: leaders send entries to followers, which accept them only if their logs match (§5.3).

use crate::support::*;
use raftarium_core::{AppendSource, CommitReason, DropReason, Event, Index, LogId, MessageKind, Role, Term};

/// §8: each leader has to "commit a blank no-op entry into the log at the start of its term".
#[test]
fn new_leader_appends_blank_entry() {
    let mut cluster = Cluster::with_logs(&[&[1], &[1], &[1]]);
    cluster.elect(N1);
    assert_eq!(cluster.log_terms(N2), [1, 2]);
    assert_eq!(
        cluster.applied[&N2],
        [(log_id(1, 1), Some(b"x".to_vec())), (log_id(2, 2), None)]
    );
    let blank_appended = Event::Appended {
        first: log_id(2, 2),
        last: log_id(2, 2),
        source: AppendSource::TermStart,
    };
    assert_eq!(cluster.count_events(N1, |event| *event == blank_appended), 1);
}

/// §5.3: "The leader appends the command to its log as a new entry, then issues AppendEntries RPCs in
/// parallel". etcd: `TestLeaderStartReplication`.
#[test]
fn leader_sends_new_command_to_all_followers_immediately() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    let expected = append_entries(log_id(1, 1), entries(2, &[(Term(1), Some(b"a".to_vec()))]), 1);
    assert_eq!(cluster.messages_to(N2), [&expected]);
    assert_eq!(cluster.messages_to(N3), [&expected]);
}

/// §5.3: "A log entry is committed once the leader that created the entry has replicated it on a majority of
/// the servers". The leader counts as one of them. etcd: `TestLeaderAcknowledgeCommit`.
#[test]
fn entry_commits_after_majority_has_stored_it() {
    let cases: [(u32, u64, bool); 8] = [
        (1, 0, true),
        (2, 0, false),
        (2, 1, true),
        (3, 0, false),
        (3, 1, true),
        (4, 1, false),
        (4, 2, true),
        (5, 2, true),
    ];
    for (nodes, acks, is_committed) in cases {
        let mut cluster = Cluster::of(nodes);
        cluster.elect(N1);
        cluster.propose(N1, "a").unwrap();
        for _ in 0..acks {
            let request = cluster.intercept(of_kind(MessageKind::AppendEntries));
            cluster.receive(request);
            cluster.deliver(sent_to(N1));
        }
        assert_eq!(
            cluster.commit_index(N1) == 2,
            is_committed,
            "{nodes} nodes, {acks} acknowledgements"
        );
    }
}

/// §5.3: "Once a follower learns that a log entry is committed, it applies the entry to its local state
/// machine".
#[test]
fn followers_learn_commit_index_before_next_heartbeat() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.deliver_all();
    for node in [N1, N2, N3] {
        assert_eq!(cluster.commit_index(node), 2);
        assert_eq!(cluster.applied[&node].len(), 2);
    }
    let reported = cluster.count_events(N2, |event| {
        let why = CommitReason::LeaderSaid {
            leader: N1,
            commit: Index(2),
            verified: Index(2),
        };
        matches!(event, Event::Committed { upto: Index(2), why: reported, .. } if *reported == why)
    });
    assert_eq!(reported, 1);
}

/// The leader already knows the follower's log, so it needs no answer to an append that only raises the
/// commit index. But the follower answers an append that has no entries and does not raise the commit index:
/// the leader sends it to get an answer that was lost.
#[test]
fn follower_does_not_answer_append_that_only_raises_commit_index() {
    let mut cluster = Cluster::of(3);
    cluster.restart_with_disk(N1, 3, None, &[]);
    cluster.inject(N2, N1, 3, append(LogId::ZERO, &[3], 0));
    assert_eq!(cluster.messages_from(N1), [&accepted(1)]);
    cluster.messages.clear();
    cluster.inject(N2, N1, 3, append(log_id(3, 1), &[], 1));
    assert_eq!(cluster.commit_index(N1), 1);
    assert!(cluster.messages_from(N1).is_empty());
    for commit in [0, 1] {
        cluster.messages.clear();
        cluster.inject(N2, N1, 3, append(log_id(3, 1), &[], commit));
        assert_eq!(
            cluster.messages_from(N1),
            [&accepted(1)],
            "commit index {commit} is not new"
        );
    }
}

/// In etcd's raft, followers answer every append. With the setting `answer_commit_notices`, they do the same
/// here.
#[test]
fn follower_answers_commit_notification_if_configured() {
    let mut cluster = Cluster::with_config(3, |config| config.answer_commit_notices = true);
    cluster.restart_with_disk(N1, 3, None, &[]);
    cluster.inject(N2, N1, 3, append(LogId::ZERO, &[3], 0));
    cluster.messages.clear();
    cluster.inject(N2, N1, 3, append(log_id(3, 1), &[], 1));
    assert_eq!(
        (cluster.commit_index(N1), cluster.messages_from(N1)),
        (1, vec![&accepted(1)])
    );
}

/// With the setting `combine_commit_notices`, a follower that still writes entries learns the commit index with
/// the next ones, or after its answer.
#[test]
fn follower_with_pending_append_gets_no_separate_commit_notification() {
    let mut cluster = Cluster::with_config(3, |config| config.combine_commit_notices = true);
    cluster.elect(N1);
    cluster.propose(N1, "a").expect("a leader accepts commands");
    // Only one follower has answered, which is enough for a commit.
    cluster.deliver(|envelope| envelope.to == N2 || envelope.from == N2);
    let commit = cluster.commit_index(N1);
    assert_eq!(
        (cluster.commit_index(N2), cluster.commit_index(N3)),
        (commit, commit - 1)
    );
    assert_eq!(cluster.messages_to(N3).len(), 1, "only the append with the entry");
    cluster.deliver_all();
    assert_eq!(cluster.commit_index(N3), commit);
}

/// After a restart, a follower does not know which of its entries match the leader's log. So it answers the
/// first append, even if this append only raises the commit index.
#[test]
fn restarted_follower_answers_first_commit_notification() {
    let mut cluster = Cluster::of(3);
    cluster.restart_with_disk(N1, 3, None, &[3]);
    cluster.inject(N2, N1, 3, append(log_id(3, 1), &[], 1));
    assert_eq!(
        (cluster.commit_index(N1), cluster.messages_from(N1)),
        (1, vec![&accepted(1)])
    );
}

/// §5.3: "If the follower does not find an entry in its log with the same index and term, then it refuses the
/// new entries." etcd: `TestFollowerCheckMsgApp`.
#[test]
fn follower_accepts_append_only_if_previous_entry_matches() {
    let cases = [
        (LogId::ZERO, accepted(0)),
        (log_id(1, 1), accepted(1)),
        (log_id(2, 2), accepted(2)),
        // The node's entry at this index has another term. The refusal names the latest entry that can still
        // match.
        (log_id(1, 2), refused(2, log_id(1, 1))),
        // The node's log ends before this index.
        (log_id(3, 3), refused(3, log_id(2, 2))),
        (log_id(2, 3), refused(3, log_id(2, 2))),
        (log_id(1, 9), refused(9, log_id(1, 1))),
    ];
    for (previous, answer) in cases {
        let mut cluster = Cluster::of(3);
        cluster.restart_with_disk(N1, 3, None, &[1, 2]);
        cluster.inject(N2, N1, 3, append(previous, &[], 0));
        assert_eq!(
            cluster.messages_from(N1),
            [&answer],
            "after an append that follows {previous:?}"
        );
        assert_eq!(cluster.log_terms(N1), [1, 2]);
    }
}

/// Figure 2: "If an existing entry conflicts with a new one (same index but different terms), delete the
/// existing entry and all that follow it". etcd: `TestFollowerAppendEntries`.
#[test]
fn append_replaces_conflicting_entries_and_keeps_matching_ones() {
    let cases: [(LogId, &[u64], &[u64]); 6] = [
        (log_id(2, 2), &[3], &[1, 2, 3]),
        (log_id(1, 1), &[3, 4], &[1, 3, 4]),
        (LogId::ZERO, &[1], &[1, 2]),
        (LogId::ZERO, &[3], &[3]),
        (LogId::ZERO, &[1, 2, 4], &[1, 2, 4]),
        (LogId::ZERO, &[1, 4], &[1, 4]),
    ];
    for (previous, sent, expected) in cases {
        let mut cluster = Cluster::of(3);
        cluster.restart_with_disk(N1, 4, None, &[1, 2]);
        cluster.inject(N2, N1, 4, append(previous, sent, 0));
        assert_eq!(cluster.log_terms(N1), expected);
        let on_disk: Vec<_> = cluster.disks[&N1]
            .entries
            .iter()
            .map(|(term, _)| term.0)
            .collect();
        assert_eq!(on_disk, expected, "{sent:?} after {previous:?}");
    }
}

/// Only a conflict removes entries. It is not a conflict if a delayed append ends before the last entry of
/// the log.
#[test]
fn delayed_append_does_not_remove_newer_entries() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1, 1, 1], 0));
    cluster.messages.clear();
    let delayed: [&[u64]; 3] = [&[1], &[1, 1], &[]];
    for terms in delayed {
        let matched = terms.len() as u64;
        cluster.inject(N2, N1, 1, append(LogId::ZERO, terms, 0));
        assert_eq!(cluster.log_terms(N1), [1, 1, 1]);
        let answer = cluster.messages.pop_front().unwrap();
        // The follower acknowledges only the entries in this append, because the later entries in its log may
        // differ from the leader's.
        assert_eq!(answer.message, accepted(matched));
    }
    assert_eq!(
        cluster.count_events(N1, |event| matches!(event, Event::Truncated { .. })),
        0
    );
}

/// Figure 7. etcd: `TestLeaderSyncFollowerLog`.
#[test]
fn leader_repairs_every_follower_log_of_figure_7() {
    let leader: &[u64] = &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
    let followers: [&[u64]; 6] = [
        &[1, 1, 1, 4, 4, 5, 5, 6, 6],
        &[1, 1, 1, 4],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
        &[1, 1, 1, 4, 4, 4, 4],
        &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    ];
    for follower in followers {
        // In figure 7, the other followers elect the leader. In this cluster of three nodes, N3 votes for it.
        let mut cluster = Cluster::with_logs(&[leader, follower, &[]]);
        cluster.restart_with_disk(N1, 7, None, leader);
        cluster.restart_with_disk(N2, 7, None, follower);
        cluster.elect(N1);
        assert_eq!(cluster.log_terms(N2), [leader, &[8]].concat());
        assert_eq!(cluster.log_terms(N3), cluster.log_terms(N2));
        assert_eq!([N1, N2, N3].map(|node| cluster.commit_index(node)), [11; 3]);
    }
}

/// §5.3: "the leader retries AppendEntries RPCs indefinitely".
#[test]
fn returning_follower_receives_all_missing_entries() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    for _ in 0..50 {
        cluster.propose(N1, "a").unwrap();
        cluster.deliver_only_among(&[N1, N2]);
        cluster.run_timers(N1, 50);
        cluster.deliver_only_among(&[N1, N2]);
    }
    assert_eq!((cluster.commit_index(N1), cluster.log_terms(N3).len()), (51, 1));
    cluster.run_heartbeats(N1, 4);
    assert_eq!((cluster.log_terms(N3).len(), cluster.commit_index(N3)), (51, 51));
}

/// Figure 2: commitIndex = min(leaderCommit, index of last *new* entry), which may be less than the end of
/// the log. etcd: `TestHandleMsgApp`.
#[test]
fn follower_commits_only_entries_verified_by_append() {
    let cases: [(LogId, &[u64], u64); 7] = [
        (log_id(1, 1), &[], 1),
        (log_id(1, 1), &[1], 2),
        (log_id(1, 2), &[], 2),
        (log_id(1, 2), &[3], 3),
        (log_id(2, 4), &[], 4),
        // The follower refuses these appends, so it commits nothing.
        (log_id(3, 4), &[3], 0),
        (log_id(3, 9), &[], 0),
    ];
    for (previous, sent, expected) in cases {
        let mut cluster = Cluster::of(3);
        cluster.restart_with_disk(N1, 3, None, &[1, 1, 2, 2]);
        cluster.inject(N2, N1, 3, append(previous, sent, 100));
        assert_eq!(cluster.commit_index(N1), expected, "{sent:?} after {previous:?}");
    }
}

/// The new leader may have other entries at the same indexes.
#[test]
fn follower_commits_old_entries_only_after_new_leader_verifies_them() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1, 1, 1], 0));
    cluster.inject(N3, N1, 2, append(log_id(1, 1), &[], 3));
    assert_eq!(cluster.commit_index(N1), 1);
    cluster.inject(N3, N1, 2, append(log_id(1, 3), &[], 3));
    assert_eq!(cluster.commit_index(N1), 3);
}

/// Both appends come from the same leader, so the entries of the first append still match the leader's log.
#[test]
fn later_append_commits_entries_verified_by_earlier_one() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1, 1, 1], 0));
    cluster.inject(N2, N1, 1, append(log_id(1, 1), &[], 3));
    assert_eq!(cluster.commit_index(N1), 3);
}

/// A heartbeat contains no entry that the follower could compare with its log. So its commit index covers
/// only entries that the follower has acknowledged, and the reply acknowledges none.
#[test]
fn heartbeat_does_not_commit_conflicting_entries() {
    let mut cluster = Cluster::with_logs(&[&[1], &[1], &[1, 1, 1]]);
    cluster.restart_with_disk(N3, 1, None, &[1, 1, 1]);
    cluster.restart_with_disk(N1, 2, None, &[1, 2, 2]);
    cluster.restart_with_disk(N2, 2, None, &[1, 2, 2]);
    cluster.campaign(N1);
    cluster.deliver_only_among(&[N1, N2]);
    assert_eq!(cluster.commit_index(N1), 4);
    cluster.run_timers(N1, 50);
    cluster.deliver(of_kind(MessageKind::Heartbeat));
    assert_eq!(
        (cluster.log_terms(N3), cluster.commit_index(N3)),
        (vec![1, 1, 1], 0)
    );
    cluster.deliver(of_kind(MessageKind::HeartbeatReply));
    assert_eq!(cluster.progress(N1, N3).matched, Index(0));
    cluster.deliver_all();
    cluster.run_heartbeats(N1, 3);
    assert_eq!(
        (cluster.log_terms(N3), cluster.commit_index(N3)),
        (vec![1, 2, 2, 3], 4)
    );
}

/// The first acknowledgement may have been lost.
#[test]
fn duplicate_append_is_acknowledged_again_but_stored_once() {
    let mut cluster = Cluster::of(3);
    for _ in 0..2 {
        cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1, 1], 0));
    }
    assert_eq!(cluster.messages_from(N1), [&accepted(2), &accepted(2)]);
    assert_eq!(
        cluster.count_events(N1, |event| matches!(event, Event::Appended { .. })),
        1
    );
}

/// §5.4: committed entries never change. No correct leader sends such an append.
#[test]
fn append_that_conflicts_with_committed_entry_is_dropped() {
    let against = DropReason::AgainstCommitted { commit: Index(2) };
    for (previous, terms) in [(LogId::ZERO, &[2]), (log_id(2, 1), &[2]), (log_id(1, 1), &[3])] {
        let mut cluster = Cluster::of(3);
        cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1, 1, 1], 2));
        cluster.messages.clear();
        cluster.inject(N3, N1, 3, append(previous, terms, 0));
        assert_eq!(
            (cluster.log_terms(N1), cluster.commit_index(N1)),
            (vec![1, 1, 1], 2)
        );
        assert_eq!(cluster.drop_reason(N1), Some(against));
        assert!(cluster.messages_from(N1).is_empty());
    }
}

#[test]
fn truncation_event_reports_removed_entries_and_leader() {
    let mut cluster = Cluster::of(3);
    cluster.restart_with_disk(N1, 2, None, &[1, 2, 2]);
    cluster.inject(N3, N1, 3, append(log_id(1, 1), &[3], 0));
    let truncated = Event::Truncated {
        first: log_id(2, 2),
        last: log_id(2, 3),
        leader: N3,
        theirs: Term(3),
    };
    assert_eq!(cluster.count_events(N1, |event| *event == truncated), 1);
}

/// §5.2: a term has at most one leader. No correct node sends such a message.
#[test]
fn leader_ignores_other_leader_of_same_term() {
    for message in [append(LogId::ZERO, &[1, 1], 0), heartbeat(0)] {
        let mut cluster = Cluster::of(3);
        cluster.elect(N1);
        cluster.inject(N2, N1, 1, message);
        assert_eq!((cluster.role(N1), cluster.log_terms(N1)), (Role::Leader, vec![1]));
        assert_eq!(cluster.drop_reason(N1), Some(DropReason::TwoLeaders));
    }
}

/// The log copies blocks of entries up to 4 KiB, but moves larger ones without copying them. The test uses
/// both sizes.
#[test]
fn long_commands_reach_followers_unchanged() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let commands = ["x".repeat(5_000), "y".repeat(3), "z".repeat(70_000)];
    for command in &commands {
        cluster.propose(N1, command).unwrap();
    }
    cluster.deliver_all();
    let applied: Vec<_> = cluster.applied[&N3]
        .iter()
        .filter_map(|(_, command)| command.clone())
        .collect();
    assert!(applied.iter().eq(commands.iter().map(String::as_bytes)));
}

#[test]
fn getting_entry_outside_index_range_returns_none() {
    let entries = entries_of_terms(5, &[1]);
    let found = [4, 5, 6].map(|index| entries.get(Index(index)).map(|entry| entry.id));
    assert_eq!(found, [None, Some(log_id(1, 5)), None]);
}
