//! Pauses: a paused node ignores messages, timers and requests until it resumes.

use crate::support::*;
use raftarium_core::{
    Change, ChangeError, Input, InputError, LogId, ProposeError, ReadError, Role, Step, TransferError,
};

#[test]
fn paused_leader_sends_nothing_when_timers_fire_or_writes_complete() {
    let mut cluster = Cluster::with_config(3, |config| config.check_quorum = true);
    cluster.elect(N1);
    cluster.disks_are_instant = false;
    cluster.propose(N1, "a").unwrap();
    cluster.messages.clear();
    cluster.input(N1, Input::Pause).unwrap();
    cluster.advance_clock(400);
    cluster.input(N1, Input::Timeout).unwrap();
    cluster.flush(N1);
    assert!(cluster.messages.is_empty());
    assert_eq!(
        (cluster.role(N1), cluster.nodes[&N1].deadline()),
        (Role::Leader, None)
    );
    cluster.input(N1, Input::Resume).unwrap();
    cluster.input(N1, Input::Timeout).unwrap();
    assert_eq!(
        cluster.role(N1),
        Role::Follower,
        "after the pause, N1 should step down because no follower has replied"
    );
}

#[test]
fn paused_follower_campaigns_and_acknowledges_only_after_resume() {
    let mut cluster = Cluster::with_slow_disks();
    cluster.inject(N1, N2, 1, append(LogId::ZERO, &[1], 0));
    cluster.input(N2, Input::Pause).unwrap();
    cluster.flush(N2);
    cluster.advance_clock(1_000);
    cluster.input(N2, Input::Timeout).unwrap();
    assert_eq!((cluster.role(N2), cluster.messages.len()), (Role::Follower, 0));
    assert_eq!(cluster.input(N2, Input::Campaign), Err(InputError::Paused));
    cluster.input(N2, Input::Resume).unwrap();
    assert_eq!(
        cluster.messages_to(N1),
        [&accepted(1)],
        "N2 should acknowledge the append after the pause"
    );
}

#[test]
fn paused_node_refuses_all_requests() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.input(N1, Input::Pause).unwrap();
    let change = Change::one(Step::Remove(N3));
    assert_eq!(cluster.propose(N1, "a"), Err(ProposeError::Paused));
    assert_eq!(cluster.propose_or_forward(N1, "a"), Err(ProposeError::Paused));
    assert_eq!(cluster.read(N1), Err(ReadError::Paused));
    assert_eq!(cluster.change_members(N1, &change), Err(ChangeError::Paused));
    assert_eq!(cluster.transfer_leadership(N1, N2), Err(TransferError::Paused));
    cluster.input(N1, Input::Resume).unwrap();
    cluster.propose(N1, "a").unwrap();
    cluster.deliver_all();
    assert_eq!(cluster.commit_index(N1), 2);
}

#[test]
fn paused_follower_receives_nothing_and_catches_up_after_resume() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.input(N3, Input::Pause).unwrap();
    cluster.propose(N1, "a").unwrap();
    cluster.deliver_all();
    assert_eq!(
        (
            cluster.commit_index(N1),
            cluster.commit_index(N3),
            cluster.nodes[&N3].deadline()
        ),
        (2, 1, None)
    );
    cluster.input(N3, Input::Resume).unwrap();
    cluster.run_timers(N1, 250);
    cluster.deliver_all();
    assert_eq!(cluster.commit_index(N3), 2);
}
