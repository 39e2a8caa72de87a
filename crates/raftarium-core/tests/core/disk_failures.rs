//! Disk failures: a node whose disk stalls, fails or loses data must not disturb the cluster.

use crate::support::*;
use raftarium_core::{
    Config, HaltReason, Index, Input, InputError, MessageKind, Outcome, Role, RoleReason, Ticket,
};

/// The node has lost entries that it had acknowledged, so its vote could elect a leader without them. It
/// notices the loss when a heartbeat contains a commit index beyond its log.
#[test]
fn node_with_wiped_disk_halts_after_heartbeat_from_leader() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.deliver_all();
    cluster.restart_with_disk(N3, 0, None, &[]);
    cluster.propose(N1, "b").unwrap();
    cluster.deliver_all();
    assert_eq!(
        (
            cluster.commit_index(N1),
            cluster.commit_index(N2),
            cluster.status(N3).halted
        ),
        (3, 3, None)
    );
    cluster.run_timers(N1, 50);
    cluster.deliver(sent_to(N3));
    let (commit, last) = (Index(2), Index(0));
    let why = HaltReason::LogLost { commit, last };
    assert_eq!(
        (cluster.status(N3).halted, cluster.commit_index(N3)),
        (Some(why), 0)
    );
    assert_eq!(
        cluster.input(N3, Input::Timeout).unwrap_err().to_string(),
        "the node has halted, so it accepts no inputs: it had acknowledged entry 2, and its log ends with entry 0: \
         its disk was wiped, so it must come back under another id"
    );
    cluster.propose(N1, "c").unwrap();
    cluster.deliver(not(sent_to(N3)));
    assert_eq!(cluster.commit_index(N2), 4);
}

/// If this node stayed leader, its heartbeats would prevent the election of a leader that can save entries.
#[test]
fn leader_with_stalled_disk_steps_down_and_does_not_campaign() {
    let mut cluster = Cluster::with_config(3, |config| config.check_quorum = false);
    cluster.elect(N1);
    cluster.disks_are_instant = false;
    cluster.propose(N1, "a").unwrap();
    for _ in 0..30 {
        cluster.run_timers(N1, 50);
        for node in [N2, N3] {
            cluster.flush(node);
        }
        cluster.deliver(|envelope| {
            of_kind(MessageKind::Heartbeat)(envelope) || of_kind(MessageKind::HeartbeatReply)(envelope)
        });
    }
    assert_eq!(cluster.role(N1), Role::Follower);
    assert!(matches!(cluster.role_reason(N1), RoleReason::DiskStalled { .. }));
    assert_eq!(cluster.term(N1), 1);
    cluster.flush(N1);
    cluster.run_timers(N1, 700);
    assert_eq!(
        cluster.role(N1),
        Role::Candidate,
        "N1 should campaign again once its disk works"
    );
}

/// After a failed write, a node does not know what is on its disk, so it must not continue.
#[test]
fn failed_write_halts_node() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.input(N1, Input::PersistFailed).unwrap();
    let why = HaltReason::DiskFailed;
    assert_eq!(cluster.input(N1, Input::Timeout), Err(InputError::Halted { why }));
    assert_eq!(cluster.nodes[&N1].deadline(), None);
}

#[test]
fn waiting_clients_get_answers_if_a_write_fails() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    let read = cluster.read(N1).unwrap();
    cluster.input(N1, Input::PersistFailed).unwrap();
    assert_eq!(cluster.answer(Ticket(1)), Some(Outcome::Unknown));
    assert_eq!(cluster.answer(read), Some(Outcome::ReadFailed));
}

#[test]
fn status_shows_that_host_has_stopped_node() {
    let mut cluster = Cluster::of(3);
    cluster.input(N2, Input::Stop).unwrap();
    assert_eq!(cluster.status(N2).halted, Some(HaltReason::Stopped));
}

/// Another campaign would need another write, which would take as long.
#[test]
fn only_voter_waits_for_its_vote_if_writes_take_longer_than_election_timeout() {
    let settings: [fn(&mut Config); 2] = [|_| {}, |config| config.pre_vote = true];
    for configure in settings {
        let mut cluster = Cluster::with_config(1, configure);
        cluster.disks_are_instant = false;
        cluster.campaign(N1);
        cluster.run_timers(N1, 900);
        cluster.flush_writes(N1, 1);
        assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Leader, 1));
    }
}
