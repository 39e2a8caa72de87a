//! Open requests: every request gets an answer, even if the node that received it is removed, stopped or
//! isolated before the outcome is known, or its disk hangs.

use crate::support::*;
use raftarium_core::{Change, Config, HaltReason, Index, Input, MessageKind, Outcome, Role, Step, Ticket};

/// A node that has had no leader for this time stops waiting and answers its open requests. The time is 20
/// times the maximum election timeout.
const GIVE_UP_MILLIS: u64 = 20 * 300;

#[test]
fn removed_leader_answers_pending_command_with_unknown_outcome() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster
        .change_members(N1, &Change::one(Step::Remove(N1)))
        .unwrap();
    cluster.propose(N1, "late").unwrap();
    cluster.deliver_all();
    assert_eq!(cluster.role(N1), Role::Follower);
    assert!(
        matches!(cluster.answer(Ticket(1)), Some(Outcome::Applied(_))),
        "the removal itself should be applied"
    );
    assert_eq!(cluster.answer(Ticket(2)), Some(Outcome::Unknown));
}

#[test]
fn removed_follower_gives_up_on_forwarded_command_and_pending_read() {
    let mut cluster = Cluster::with_config(3, |config| config.forward_proposals = true);
    cluster.elect(N1);
    let forwarded = cluster.propose_or_forward(N3, "a").unwrap();
    cluster.deliver(|envelope| envelope.to != N3 || of_kind(MessageKind::ProposeReply)(envelope));
    cluster.drop_messages(sent_to(N3));
    let read = cluster.read(N3).unwrap();
    cluster.deliver(|envelope| envelope.to != N3 || of_kind(MessageKind::ReadIndexReply)(envelope));
    cluster
        .change_members(N1, &Change::one(Step::Remove(N3)))
        .unwrap();
    cluster.deliver_only_among(&[N1, N2]);
    assert_eq!((cluster.answer(forwarded), cluster.answer(read)), (None, None));
    cluster.run_timers(N3, GIVE_UP_MILLIS + 1);
    assert_eq!(cluster.answer(forwarded), Some(Outcome::Unknown));
    assert_eq!(cluster.answer(read), Some(Outcome::ReadFailed));
}

#[test]
fn isolated_leader_answers_pending_command_with_unknown_outcome() {
    let mut cluster = Cluster::with_config(3, |config| config.check_quorum = true);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.messages.clear();
    cluster.run_timers(N1, GIVE_UP_MILLIS - 1);
    assert_eq!(
        cluster.answer(Ticket(1)),
        None,
        "N1 should still wait, because the entry may commit"
    );
    cluster.run_timers(N1, 1_000);
    assert_eq!(cluster.answer(Ticket(1)), Some(Outcome::Unknown));
}

#[test]
fn waiting_read_fails_when_node_stops_or_its_disk_fails() {
    for (end, why) in [
        (Input::Stop, HaltReason::Stopped),
        (Input::PersistFailed, HaltReason::DiskFailed),
    ] {
        let mut cluster = Cluster::of(3);
        cluster.elect(N1);
        cluster.propose(N1, "a").unwrap();
        cluster.deliver(not(sent_to(N3)));
        cluster.messages.clear();
        let read = cluster.read(N3).unwrap();
        cluster.deliver(|envelope| envelope.to != N3 || of_kind(MessageKind::ReadIndexReply)(envelope));
        assert_eq!(cluster.answer(read), None, "N3 should first apply entry 2");
        cluster.input(N3, end).unwrap();
        assert_eq!(cluster.nodes[&N3].halted(), Some(why));
        assert_eq!(cluster.answer(read), Some(Outcome::ReadFailed));
    }
}

/// Runs the timers of the leader N1 and of N3, and delivers all messages. The disk of N3 completes no write.
fn run_with_hanging_disk(cluster: &mut Cluster, millis: u64) {
    cluster.disks_are_instant = false;
    for _ in 0..millis / 50 {
        for _ in 0..3 {
            cluster.deliver_all();
            cluster.flush(N1);
            cluster.flush(N2);
        }
        cluster.run_timers(N1, 50);
        if cluster.nodes[&N3]
            .deadline()
            .is_some_and(|deadline| deadline <= cluster.now)
        {
            cluster.input(N3, Input::Timeout).unwrap();
        }
    }
    assert_eq!(cluster.nodes[&N3].leader(), Some(N1));
}

#[test]
fn follower_fails_reads_while_its_disk_is_stalled() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.disks_are_instant = false;
    cluster.propose(N1, "a").unwrap();
    run_with_hanging_disk(&mut cluster, 100);
    let early = cluster.read(N3).unwrap();
    run_with_hanging_disk(&mut cluster, 850);
    assert_eq!(cluster.answer(early), None, "the disk should have a second");
    run_with_hanging_disk(&mut cluster, 50);
    assert_eq!(cluster.answer(early), Some(Outcome::ReadFailed));
    let late = cluster.read(N3).unwrap();
    run_with_hanging_disk(&mut cluster, 50);
    assert_eq!(cluster.answer(late), Some(Outcome::ReadFailed));
    cluster.flush(N3);
    let read = cluster.read(N3).unwrap();
    cluster.deliver_all();
    assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(2))));
}

#[test]
fn follower_fails_reads_while_its_disk_stalls_on_a_snapshot() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.deliver_only_among(&[N1, N2]);
    cluster.compact(N1, 2);
    run_with_hanging_disk(&mut cluster, 300);
    assert!(cluster.nodes[&N3].snapshot().is_some());
    let read = cluster.read(N3).unwrap();
    run_with_hanging_disk(&mut cluster, 1_000);
    assert_eq!(cluster.answer(read), Some(Outcome::ReadFailed));
}

/// With a window of one append, the follower does not even learn that the command is committed.
#[test]
fn follower_whose_disk_hangs_gives_up_on_forwarded_command() {
    let settings: [fn(&mut Config); 2] = [
        |config| config.forward_proposals = true,
        |config| (config.forward_proposals, config.inflight_messages_max) = (true, 1),
    ];
    for configure in settings {
        let mut cluster = Cluster::with_config(3, configure);
        cluster.elect(N1);
        let command = cluster.propose_or_forward(N3, "a").unwrap();
        run_with_hanging_disk(&mut cluster, GIVE_UP_MILLIS - 50);
        assert_eq!(cluster.answer(command), None, "the disk may still recover");
        run_with_hanging_disk(&mut cluster, 100);
        assert_eq!(cluster.answer(command), Some(Outcome::Unknown));
    }
}
