//! Flow control: a leader streams appends without waiting for replies, limits how many are in flight, and
//! detects lost ones (dissertation §10.2.2).

use crate::support::*;
use raftarium_core::{
    Config, DropReason, Event, Index, Input, LogId, Message, MessageKind, Node, Recovered, Ticket,
};

/// Returns three nodes. N1 is leader and streams appends to the others.
fn leader_that_streams(configure: fn(&mut Config)) -> Cluster {
    let mut cluster = Cluster::with_config(3, configure);
    cluster.elect(N1);
    assert!(cluster.progress(N1, N2).is_streaming());
    cluster
}

/// Returns the number of entries in each append in flight to N2.
fn entries_per_append_to_n2(cluster: &Cluster) -> Vec<u64> {
    let appends = cluster
        .messages_to(N2)
        .into_iter()
        .filter_map(|message| match message {
            Message::AppendEntries { entries, .. } => Some(entries.len()),
            _ => None,
        });
    appends.collect()
}

fn propose(cluster: &mut Cluster, count: usize) {
    for _ in 0..count {
        cluster.propose(N1, "1234567890").unwrap();
    }
}

/// Dissertation §10.2.2: "the leader ... can send the next entries without waiting for the previous to be
/// acknowledged".
#[test]
fn leader_sends_appends_without_waiting_for_replies() {
    let mut cluster = leader_that_streams(|_| {});
    propose(&mut cluster, 5);
    assert_eq!(entries_per_append_to_n2(&cluster), [1; 5]);
    let known = cluster.progress(N1, N2);
    assert_eq!(
        (known.matched, known.next, known.inflight),
        (Index(1), Index(7), 5)
    );
}

/// etcd: `TestMsgAppFlowControlFull`.
#[test]
fn message_window_limits_appends_in_flight() {
    let mut cluster = leader_that_streams(|config| config.inflight_messages_max = 3);
    propose(&mut cluster, 10);
    assert_eq!(entries_per_append_to_n2(&cluster), [1; 3]);
    cluster.inject(N2, N1, 1, accepted(2));
    assert_eq!(
        entries_per_append_to_n2(&cluster).len(),
        4,
        "the acknowledgement should make room for one append"
    );
    assert_eq!(
        entries_per_append_to_n2(&cluster)[3],
        7,
        "which should carry all seven waiting entries"
    );
}

/// etcd: `TestMsgAppFlowControlMoveForward`.
#[test]
fn acknowledgement_also_acknowledges_all_earlier_appends() {
    let mut cluster = leader_that_streams(|config| config.inflight_messages_max = 3);
    propose(&mut cluster, 3);
    cluster.inject(N2, N1, 1, accepted(4));
    assert_eq!(cluster.progress(N1, N2).inflight, 0);
    cluster.inject(N2, N1, 1, accepted(2));
    let known = cluster.progress(N1, N2);
    assert_eq!(
        (known.matched, known.next),
        (Index(4), Index(5)),
        "an older acknowledgement should change nothing"
    );
}

/// The append that reaches the limit may also exceed it. Otherwise large entries could never be sent.
#[test]
fn byte_window_limits_appends_in_flight() {
    let mut cluster = leader_that_streams(|config| config.inflight_bytes_max = 25);
    propose(&mut cluster, 10);
    assert_eq!(
        entries_per_append_to_n2(&cluster),
        [1; 3],
        "the third append of 10 bytes should exceed the limit of 25 and fill the window"
    );
    cluster.inject(N2, N1, 1, accepted(4));
    assert_eq!(entries_per_append_to_n2(&cluster).len(), 4);
}

/// If each acknowledgement left a few bytes in the window, the leader would stop sending after some rounds.
#[test]
fn byte_window_is_empty_after_all_appends_are_acknowledged() {
    let mut cluster = leader_that_streams(|config| config.inflight_bytes_max = 25);
    for round in 1..=20 {
        propose(&mut cluster, 3);
        assert_eq!(entries_per_append_to_n2(&cluster), [1; 3], "round {round}");
        cluster.deliver_all();
        assert_eq!(cluster.commit_index(N2), 1 + 3 * round);
    }
}

/// An entry that is larger than the limit must still be sent.
#[test]
fn append_is_limited_in_size_but_contains_at_least_one_entry() {
    for (bytes, expected) in [
        (1, vec![1; 6]),
        (20, vec![2; 3]),
        (35, vec![3, 3]),
        (1_000, vec![6]),
    ] {
        let mut cluster = Cluster::with_config(3, |_| {});
        let mut config = Config::new(N1, 7);
        (config.pre_vote, config.check_quorum, config.append_bytes_max) = (false, false, bytes);
        let fresh = Recovered::fresh(cluster.nodes[&N1].configuration().clone());
        cluster
            .nodes
            .insert(N1, Node::recover(config, fresh, cluster.now).unwrap());
        cluster.elect(N1);
        // The commands are proposed together, so that the leader decides how to divide them into appends.
        let now = cluster.now;
        let node = cluster.nodes.get_mut(&N1).unwrap();
        for ticket in 0..6 {
            node.propose(now, Ticket(ticket), b"1234567890").unwrap();
        }
        cluster.input(N1, Input::Timeout).unwrap();
        assert_eq!(
            entries_per_append_to_n2(&cluster),
            expected,
            "with a limit of {bytes} bytes"
        );
    }
}

/// A follower refuses an append if an earlier one is missing. But the window is full, so the leader sends no
/// new append and can notice the loss only from heartbeat replies. etcd:
/// `TestMsgAppFlowControlRecvHeartbeat`, `replicate_pause.txt`.
#[test]
fn lost_appends_that_fill_the_window_are_resent_after_heartbeats() {
    for window in [1, 3] {
        let mut cluster = if window == 1 {
            leader_that_streams(|config| config.inflight_messages_max = 1)
        } else {
            leader_that_streams(|config| config.inflight_messages_max = 3)
        };
        propose(&mut cluster, 10);
        cluster.messages.clear();
        let mut rounds = 0;
        while cluster.log_terms(N2).len() < 11 {
            cluster.run_timers(N1, 50);
            cluster.deliver_all();
            rounds += 1;
            assert!(
                rounds < 5,
                "N2 should catch up within five heartbeats: {:?}",
                cluster.progress(N1, N2)
            );
        }
        assert_eq!(cluster.progress(N1, N2).inflight, 0);
        assert_eq!(cluster.commit_index(N2), 11);
    }
}

/// The leader sends no later append, which the follower would refuse because of the gap. So the leader can
/// notice the loss only from heartbeat replies.
#[test]
fn lost_last_append_is_resent_without_new_proposals() {
    let mut cluster = leader_that_streams(|_| {});
    propose(&mut cluster, 1);
    cluster.messages.clear();
    cluster.run_heartbeats(N1, 3);
    assert_eq!((cluster.log_terms(N2), cluster.commit_index(N2)), (vec![1, 1], 2));
}

#[test]
fn leader_recovers_from_lost_acknowledgement_without_resending_entries() {
    let mut cluster = leader_that_streams(|config| config.inflight_messages_max = 2);
    propose(&mut cluster, 2);
    cluster.deliver(of_kind(MessageKind::AppendEntries));
    cluster.messages.clear();
    assert_eq!(cluster.progress(N1, N2).inflight, 2);
    for _ in 0..3 {
        cluster.run_timers(N1, 50);
        cluster.deliver(of_kind(MessageKind::Heartbeat));
        cluster.deliver(of_kind(MessageKind::HeartbeatReply));
        assert!(
            entries_per_append_to_n2(&cluster)
                .iter()
                .all(|entries| *entries == 0)
        );
        cluster.deliver_all();
    }
    assert_eq!(
        (cluster.progress(N1, N2).inflight, cluster.commit_index(N1)),
        (0, 3)
    );
}

/// A leader that probes sends one append, and then waits for the reply.
#[test]
fn lost_probe_is_resent_after_heartbeats() {
    let mut cluster = Cluster::of(3);
    cluster.restart_with_disk(N1, 1, None, &[1; 10]);
    cluster.campaign(N1);
    cluster.deliver(of_kind(MessageKind::RequestVote));
    cluster.deliver(of_kind(MessageKind::RequestVoteReply));
    cluster.drop_messages(of_kind(MessageKind::AppendEntries));
    let known = cluster.progress(N1, N2);
    assert_eq!((known.is_streaming(), known.inflight), (false, 1));
    cluster.run_heartbeats(N1, 3);
    assert_eq!([N2, N3].map(|node| cluster.log_terms(node).len()), [11, 11]);
}

/// A follower answers a heartbeat at once, but answers an append only after its disk write. So if the answer
/// to an append is late, the disk may be slow.
#[test]
fn append_is_not_resent_if_heartbeat_reply_arrives_first() {
    let mut cluster = leader_that_streams(|_| {});
    cluster.disks_are_instant = false;
    propose(&mut cluster, 1);
    cluster.flush(N1);
    cluster.deliver(sent_to(N2));
    cluster.run_timers(N1, 50);
    cluster.deliver(of_kind(MessageKind::Heartbeat));
    cluster.deliver(of_kind(MessageKind::HeartbeatReply));
    assert!(entries_per_append_to_n2(&cluster).is_empty());
    cluster.flush(N2);
    cluster.deliver_all();
    assert_eq!(cluster.progress(N1, N2).inflight, 0);
}

/// The reply shows that the follower is reachable, but contains nothing about its log.
#[test]
fn heartbeat_reply_does_not_acknowledge_entries() {
    let mut cluster = leader_that_streams(|_| {});
    propose(&mut cluster, 3);
    let known = cluster.progress(N1, N2);
    for round in 0..5 {
        cluster.advance_clock(50);
        cluster.input(N1, Input::Timeout).unwrap();
        cluster.inject(N2, N1, 1, heartbeat_reply(round));
        assert_eq!(
            (cluster.progress(N1, N2).matched, cluster.commit_index(N1)),
            (known.matched, 1)
        );
    }
}

/// The first of three appends is lost, and the follower refuses the second.
#[test]
fn leader_probes_after_refused_append_and_then_streams_again() {
    let mut cluster = leader_that_streams(|_| {});
    propose(&mut cluster, 3);
    cluster.intercept(sent_to(N2));
    cluster.deliver_one(sent_to(N2));
    assert_eq!(cluster.messages_from(N2), [&refused(2, log_id(1, 1))]);
    cluster.deliver_one(sent_by(N2));
    let known = cluster.progress(N1, N2);
    assert_eq!((known.is_streaming(), known.next), (false, Index(2)));
    let probing = Event::Probing {
        peer: N2,
        next: Index(2),
    };
    assert_eq!(cluster.count_events(N1, |event| *event == probing), 1);
    cluster.deliver_all();
    assert_eq!(
        (
            cluster.log_terms(N2).len(),
            cluster.progress(N1, N2).is_streaming()
        ),
        (4, true)
    );
}

/// The follower had received the entries, but had not acknowledged them.
#[test]
fn follower_that_lost_unsaved_entries_in_crash_receives_them_again() {
    let mut cluster = leader_that_streams(|_| {});
    cluster.disks_are_instant = false;
    propose(&mut cluster, 3);
    cluster.flush(N1);
    cluster.deliver(sent_to(N2));
    cluster.restart(N2);
    assert_eq!(cluster.log_terms(N2), [1]);
    cluster.disks_are_instant = true;
    propose(&mut cluster, 1);
    cluster.deliver_all();
    assert_eq!((cluster.log_terms(N2).len(), cluster.commit_index(N2)), (5, 5));
}

/// The acknowledged entries may have been replaced in the meantime.
#[test]
fn acknowledgement_from_earlier_term_does_not_count() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    propose(&mut cluster, 3);
    cluster.deliver_one(sent_to(N2));
    let late = cluster.intercept(sent_by(N2));
    // N3 becomes leader and replaces the entries on all nodes. Then N1 becomes leader again.
    cluster.messages.clear();
    cluster.campaign(N3);
    cluster.inject(N2, N3, 2, VOTE_GRANTED);
    cluster.messages.clear();
    cluster.restart_with_disk(N2, 2, None, &[1]);
    cluster.run_timers(N3, 100);
    cluster.deliver_all();
    cluster.run_timers(N3, 100);
    cluster.deliver_all();
    cluster.campaign(N1);
    cluster.inject(N2, N1, 3, VOTE_GRANTED);
    cluster.messages.clear();
    propose(&mut cluster, 3);
    let commit = cluster.commit_index(N1);
    for _ in 0..3 {
        cluster.receive(late.clone());
    }
    assert_eq!(cluster.commit_index(N1), commit);
    assert_eq!(cluster.progress(N1, N2).matched, Index(0));
}

/// For example, a reply could acknowledge entries beyond the end of the leader's log.
#[test]
fn impossible_reply_does_not_corrupt_follower_progress() {
    let mut cluster = leader_that_streams(|_| {});
    propose(&mut cluster, 2);
    let known = cluster.progress(N1, N2);
    cluster.inject(N2, N1, 1, accepted(4));
    assert_eq!(cluster.progress(N1, N2), known);
    assert_eq!(cluster.drop_reason(N1), Some(DropReason::Absurd));
    cluster.inject(N2, N1, 1, refused(u64::MAX, log_id(u64::MAX, u64::MAX)));
    assert_eq!(cluster.progress(N1, N2), known);
    cluster.inject(N2, N1, 1, refused(3, log_id(u64::MAX, u64::MAX)));
    assert_eq!(
        cluster.progress(N1, N2).next,
        Index(3),
        "the leader should step back, but ignore the impossible hint"
    );
    cluster.inject(N2, N1, 1, refused(2, LogId::ZERO));
    assert_eq!(
        cluster.progress(N1, N2).next,
        Index(2),
        "the leader should not step back beyond what is known to match"
    );
}

/// The host can notice a broken connection before the leader does. etcd: `TestMsgUnreachable`.
#[test]
fn leader_resends_unacknowledged_entries_if_follower_was_unreachable() {
    let mut cluster = leader_that_streams(|_| {});
    propose(&mut cluster, 3);
    cluster.messages.clear();
    cluster.input(N1, Input::Unreachable { peer: N2 }).unwrap();
    let known = cluster.progress(N1, N2);
    assert_eq!(
        (known.is_streaming(), known.matched, known.next),
        (false, Index(1), Index(2))
    );
    assert_eq!(
        entries_per_append_to_n2(&cluster),
        [3],
        "one append should repeat everything that may be lost"
    );
    cluster.input(N1, Input::Unreachable { peer: N2 }).unwrap();
    assert_eq!(entries_per_append_to_n2(&cluster), [3]);
    assert!(cluster.progress(N1, N3).is_streaming());
}

/// Probing ends when the follower acknowledges an append. The leader has no entries left to send, so it sends
/// an empty append after the heartbeat reply. etcd: `heartbeat_resp_recovers_from_probing.txt`.
#[test]
fn heartbeat_reply_ends_probing_of_up_to_date_follower() {
    let mut cluster = leader_that_streams(|_| {});
    cluster.deliver_all();
    cluster.input(N1, Input::Unreachable { peer: N2 }).unwrap();
    assert!(!cluster.progress(N1, N2).is_streaming());
    cluster.run_timers(N1, 50);
    cluster.deliver_all();
    assert!(cluster.progress(N1, N2).is_streaming());
}

/// If `append_patience` is 0, an append counts as lost as soon as the follower answers a later heartbeat.
#[test]
fn append_patience_setting_determines_when_append_counts_as_lost() {
    let answers = |configure: fn(&mut Config)| {
        let mut cluster = leader_that_streams(configure);
        propose(&mut cluster, 1);
        cluster.messages.clear();
        cluster.run_timers(N1, 50);
        cluster.inject(N2, N1, 1, heartbeat_reply(1));
        entries_per_append_to_n2(&cluster)
    };
    assert_eq!(
        answers(|config| config.append_patience = 0),
        [0],
        "an empty append should ask for the lost acknowledgement"
    );
    assert_eq!(answers(|_| {}), Vec::<u64>::new());
}

/// The acknowledgements and the new commit index were both lost. etcd: `lagging_commit.txt`.
#[test]
fn lost_commit_index_is_resent_after_one_heartbeat() {
    let mut cluster = leader_that_streams(|config| config.append_patience = 0);
    cluster.deliver_all();
    propose(&mut cluster, 2);
    cluster.deliver(not(sent_to(N1)));
    cluster.drop_messages(sent_by(N2));
    cluster.deliver(sent_to(N1));
    cluster.drop_messages(sent_to(N2));
    assert_eq!((cluster.commit_index(N1), cluster.commit_index(N2)), (3, 1));
    cluster.run_timers(N1, 50);
    cluster.deliver_all();
    assert_eq!(cluster.commit_index(N2), 3, "one heartbeat should be enough");
}

/// Each read starts a round of heartbeats, so many rounds can be answered before a disk has saved an append.
#[test]
fn reads_do_not_make_unanswered_append_count_as_lost() {
    let mut cluster = leader_that_streams(|_| {});
    cluster.deliver_all();
    cluster.disks_are_instant = false;
    propose(&mut cluster, 1);
    cluster.flush(N1);
    cluster.deliver(sent_to(N2));
    for _ in 0..20 {
        cluster.read(N1).unwrap();
        cluster.deliver(of_kind(MessageKind::Heartbeat));
        cluster.deliver(of_kind(MessageKind::HeartbeatReply));
        assert!(entries_per_append_to_n2(&cluster).is_empty());
    }
}

/// A follower that does not reply must not get a message for every commit. etcd: `replicate_pause.txt`.
#[test]
fn follower_with_full_append_window_gets_no_commit_notifications() {
    let mut cluster = leader_that_streams(|config| config.inflight_messages_max = 3);
    cluster.deliver_all();
    for _ in 0..6 {
        propose(&mut cluster, 1);
        cluster.deliver(not(sent_to(N2)));
    }
    assert_eq!(
        (cluster.commit_index(N1), entries_per_append_to_n2(&cluster).len()),
        (7, 5),
        "three appends with entries, and two commit notifications sent while there was room"
    );
    cluster.deliver_all();
    assert_eq!(cluster.commit_index(N2), 7);
}

/// The window is full of lost appends, and the leader has already compacted their entries.
/// etcd: `slow_follower_after_compaction.txt`.
#[test]
fn lost_appends_of_compacted_entries_are_replaced_by_snapshot() {
    let mut cluster = leader_that_streams(|config| config.inflight_messages_max = 2);
    cluster.deliver_all();
    for _ in 0..4 {
        propose(&mut cluster, 1);
        cluster.deliver(not(sent_to(N2)));
    }
    cluster.drop_messages(sent_to(N2));
    cluster.compact(N1, 4);
    assert_eq!(cluster.progress(N1, N2).next, Index(4));
    cluster.run_heartbeats(N1, 3);
    assert_eq!(
        (cluster.commit_index(N2), cluster.nodes[&N2].log().base().index),
        (5, Index(4))
    );
}
