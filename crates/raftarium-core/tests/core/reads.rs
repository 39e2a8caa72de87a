//! Linearizable reads: the result of a read includes every write that was committed before it. A read adds no
//! entry to the log (§8, dissertation §6.4).

use crate::support::*;
use raftarium_core::{Change, DropReason, Index, MessageKind, Outcome, ReadError, Role, Step, Ticket};

/// §8: "a leader must check whether it has been deposed before processing a read-only request".
#[test]
fn leader_answers_read_after_majority_confirms_its_leadership() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let read = cluster.read(N1).unwrap();
    assert_eq!(cluster.answer(read), None);
    cluster.deliver(not(sent_to(N3)));
    assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(1))));
}

#[test]
fn single_node_answers_read_immediately() {
    let mut cluster = Cluster::of(1);
    cluster.elect(N1);
    let read = cluster.read(N1).unwrap();
    assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(1))));
}

/// §8: "a leader must have the latest information on which entries are committed", and a new leader may not
/// have it.
#[test]
fn new_leader_answers_reads_only_after_committing_in_its_term() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.deliver_one(sent_to(N2));
    cluster.deliver_one(sent_to(N1));
    assert_eq!(cluster.commit_index(N1), 2);
    cluster.messages.clear();
    cluster.campaign(N2);
    cluster.deliver(not(of_kind(MessageKind::AppendEntries)));
    assert_eq!(
        (cluster.role(N2), cluster.commit_index(N2)),
        (Role::Leader, 1),
        "N2 should not know yet that the command is committed"
    );
    let read = cluster.read(N2).unwrap();
    cluster.run_timers(N2, 60);
    cluster.deliver(not(of_kind(MessageKind::AppendEntries)));
    assert_eq!(cluster.answer(read), None);
    cluster.run_timers(N2, 200);
    cluster.deliver_all();
    assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(3))));
}

/// Rounds of heartbeats start at 1 in each term of a leader. So a round of an old term can have the number
/// that a new read waits for.
#[test]
fn reply_to_heartbeat_of_earlier_term_does_not_confirm_read() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.run_timers(N1, 60);
    let old = cluster.intercept(|envelope| of_kind(MessageKind::Heartbeat)(envelope) && envelope.to == N2);
    cluster.messages.clear();
    cluster.elect(N3);
    cluster.elect(N1);
    cluster.receive(old);
    let late = cluster.intercept(of_kind(MessageKind::HeartbeatReply));
    cluster.campaign(N3);
    cluster.deliver_only_among(&[N2, N3]);
    cluster.propose(N3, "new").unwrap();
    cluster.deliver_only_among(&[N2, N3]);
    let read = cluster.read(N1).unwrap();
    cluster.messages.clear();
    cluster.receive(late);
    assert_eq!(
        cluster.answer(read),
        None,
        "N1 should not answer, because N3 has committed a newer entry"
    );
}

/// Between the heartbeat and the read, another leader may have committed entries that the read must include.
#[test]
fn heartbeat_sent_before_read_does_not_confirm_it() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.run_timers(N1, 60);
    let old: Vec<_> = cluster.messages.drain(..).collect();
    let read = cluster.read(N1).unwrap();
    cluster.messages.clear();
    for envelope in old {
        cluster.receive(envelope);
    }
    cluster.deliver(sent_to(N1));
    assert_eq!(cluster.answer(read), None);
}

#[test]
fn simultaneous_reads_share_one_heartbeat_round() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    for _ in 0..5 {
        cluster
            .nodes
            .get_mut(&N1)
            .unwrap()
            .read(cluster.now, Ticket(90))
            .unwrap();
    }
    cluster.read(N1).unwrap();
    assert_eq!(cluster.messages_to(N2).len(), 1);
    cluster.deliver_all();
    assert_eq!(cluster.replies.len(), 6);
}

#[test]
fn reads_fail_when_leader_steps_down() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let read = cluster.read(N1).unwrap();
    cluster.messages.clear();
    cluster.elect(N2);
    assert_eq!(cluster.answer(read), Some(Outcome::ReadFailed));
}

/// §8
#[test]
fn read_fails_at_leader_that_does_not_know_it_was_replaced() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.campaign(N2);
    cluster.deliver_only_among(&[N2, N3]);
    assert_eq!((cluster.role(N1), cluster.role(N2)), (Role::Leader, Role::Leader));
    let read = cluster.read(N1).unwrap();
    cluster.deliver_all();
    assert_eq!(cluster.answer(read), Some(Outcome::ReadFailed));
}

/// Dissertation §6.4
#[test]
fn follower_answers_read_after_it_has_applied_leaders_commit_index() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.deliver(not(sent_to(N3)));
    cluster.messages.clear();
    let read = cluster.read(N3).unwrap();
    cluster.deliver(|envelope| {
        of_kind(MessageKind::ReadIndex)(envelope)
            || of_kind(MessageKind::Heartbeat)(envelope) && envelope.to == N2
            || of_kind(MessageKind::HeartbeatReply)(envelope)
            || of_kind(MessageKind::ReadIndexReply)(envelope)
    });
    assert_eq!(cluster.answer(read), None, "N3 should first apply entry 2");
    cluster.run_timers(N1, 250);
    cluster.deliver_all();
    assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(2))));
}

#[test]
fn follower_repeats_lost_read_request() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let read = cluster.read(N2).unwrap();
    cluster.messages.clear();
    cluster.run_timers(N1, 60);
    cluster.deliver_all();
    assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(1))));
}

#[test]
fn follower_without_leader_refuses_read() {
    assert_eq!(Cluster::of(3).read(N1), Err(ReadError::NoLeader));
}

/// Without this limit, each heartbeat would make the follower repeat its read request, and each request would
/// make the leader send another heartbeat, in an endless loop.
#[test]
fn follower_repeats_read_request_at_most_once_per_heartbeat_interval() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let read = cluster.read(N2).unwrap();
    let requests = |cluster: &Cluster| {
        cluster
            .messages
            .iter()
            .filter(|envelope| of_kind(MessageKind::ReadIndex)(envelope))
            .count()
    };
    assert_eq!(requests(&cluster), 1);
    cluster.drop_messages(of_kind(MessageKind::ReadIndex));
    for _ in 0..5 {
        cluster.inject(N1, N2, 1, heartbeat(1));
    }
    assert_eq!(requests(&cluster), 0, "N2 should wait an interval for the answer");
    cluster.advance_clock(50);
    for _ in 0..5 {
        cluster.inject(N1, N2, 1, heartbeat(1));
    }
    assert_eq!(requests(&cluster), 1);
    let request = cluster.intercept(of_kind(MessageKind::ReadIndex));
    cluster.messages.clear();
    for _ in 0..5 {
        cluster.receive(request.clone());
    }
    let rounds = cluster.messages_to(N3).len();
    assert_eq!(
        rounds, 1,
        "repeated requests for one read should start only one heartbeat round"
    );
    cluster.deliver_all();
    assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(1))));
}

/// A learner starts no election and may never find a new leader, so its reads must not wait for one.
#[test]
fn read_at_learner_fails_if_leader_is_lost() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.join(N4);
    cluster
        .change_members(N1, &Change::one(Step::AddLearner(N4)))
        .unwrap();
    cluster.deliver_all();
    let read = cluster.read(N4).unwrap();
    cluster.messages.clear();
    cluster.run_timers(N4, 200);
    assert_eq!(
        cluster.answer(read),
        None,
        "N4 should wait for the leader at first"
    );
    cluster.run_timers(N4, 200);
    assert_eq!(cluster.answer(read), Some(Outcome::ReadFailed));
    cluster.run_timers(N4, 2_000);
    assert_eq!(
        cluster.answer(read),
        Some(Outcome::ReadFailed),
        "the read should fail only once"
    );
}

/// The harness gives a node the same seed at every start.
#[test]
fn confirmation_from_before_a_restart_does_not_confirm_new_read() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.read(N3).unwrap();
    cluster.deliver(not(of_kind(MessageKind::ReadIndexReply)));
    let late = cluster.intercept(of_kind(MessageKind::ReadIndexReply));
    cluster.advance_clock(1);
    cluster.restart(N3);
    cluster.run_heartbeats(N1, 1);
    cluster.propose(N1, "a").unwrap();
    cluster.deliver_only_among(&[N1, N2]);
    let read = cluster.read(N3).unwrap();
    cluster.receive(late);
    assert_eq!(cluster.answer(read), None, "N3 lacks the committed command");
}

#[test]
fn each_confirmation_answers_its_own_read_in_any_order_and_only_once() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let reads: Vec<_> = (0..7).map(|_| cluster.read(N2).unwrap()).collect();
    cluster.deliver(not(of_kind(MessageKind::ReadIndexReply)));
    let confirmations: Vec<_> = cluster.messages.drain(..).collect();
    let order = [3, 6, 0, 4, 1, 5, 2];
    for position in order {
        cluster.receive(confirmations[position].clone());
        cluster.receive(confirmations[position].clone());
        assert_eq!(cluster.drop_reason(N2), Some(DropReason::Overtaken));
    }
    let expected = order.map(|position| (reads[position], Outcome::Readable(Index(1))));
    assert_eq!(cluster.replies, expected);
}

#[test]
fn leader_confirms_read_again_if_its_confirmation_was_lost() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let read = cluster.read(N2).unwrap();
    cluster.deliver(not(of_kind(MessageKind::ReadIndexReply)));
    cluster.messages.clear();
    cluster.run_heartbeats(N1, 1);
    assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(1))));
}
