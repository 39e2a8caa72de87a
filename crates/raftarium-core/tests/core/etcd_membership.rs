//! The scenarios of etcd's membership scripts, adapted to this library.
//!
//! The scripts cannot be replayed line by line: in this library, a configuration takes effect when it is
//! appended to the log, but in etcd only when it is applied.

use crate::support::*;
use raftarium_core::{
    Change, ChangeError, Input, InputError, MessageKind, NodeId, ProposeError, Role, RoleReason, Step, Term,
    Transition,
};

fn add(node: NodeId) -> Change {
    Change::one(Step::AddVoter(node))
}

fn joint(steps: &[Step], auto_leave: bool) -> Change {
    Change::Steps {
        steps: steps.to_vec(),
        transition: Transition::Joint { auto_leave },
    }
}

/// etcd: `confchange_v1_add_single.txt`, `confchange_v2_add_single_auto.txt`.
#[test]
fn single_voter_adds_second_voter_that_catches_up_from_snapshot() {
    let mut cluster = Cluster::of(1);
    cluster.disks_are_instant = false;
    cluster.campaign(N1);
    cluster.flush_writes(N1, 1);
    assert_eq!(cluster.role(N1), Role::Leader);
    // etcd accepts the change at once. In this library, the leader must first commit the blank entry of its
    // term.
    assert_eq!(
        cluster.change_members(N1, &add(N2)),
        Err(ChangeError::TermNotCommitted { term: Term(1) })
    );
    cluster.disks_are_instant = true;
    cluster.flush_all();
    cluster.compact(N1, 1);
    cluster.join(N2);
    cluster.change_members(N1, &add(N2)).unwrap();
    assert_eq!(
        cluster.members(N1).voters(),
        [N1, N2],
        "the change should take effect immediately"
    );
    assert_eq!(
        cluster.commit_index(N1),
        1,
        "N1 alone should not be a majority of two"
    );
    cluster.deliver_all();
    assert_eq!((cluster.commit_index(N1), cluster.commit_index(N2)), (2, 2));
    assert_eq!(cluster.members(N2).voters(), [N1, N2]);
    assert_eq!(
        cluster.nodes[&N2].log().base().index.0,
        1,
        "N2 should start from a snapshot of entry 1"
    );
}

/// In etcd, a removed leader steps down only if `StepDownOnRemoval` is set. etcd:
/// `confchange_v1_remove_leader.txt`, `confchange_v1_remove_leader_stepdown.txt`.
#[test]
fn leader_that_removes_itself_does_not_count_towards_majority() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster
        .change_members(N1, &Change::one(Step::Remove(N1)))
        .unwrap();
    cluster.propose(N1, "foo").unwrap();
    cluster.deliver(not(involving(N3)));
    cluster.propose(N1, "bar").unwrap();
    cluster.deliver(not(involving(N3)));
    assert_eq!(
        cluster.commit_index(N1),
        1,
        "N2 alone should not be a majority of N2 and N3"
    );
    assert_eq!(cluster.role(N1), Role::Leader);
    cluster.deliver_all();
    assert_eq!(
        (cluster.role(N1), cluster.role_reason(N1)),
        (Role::Follower, RoleReason::Removed)
    );
    assert!(
        cluster.commit_index(N2) >= 2 && cluster.commit_index(N3) >= 2,
        "N2 and N3 should know that the removal is committed"
    );
    assert!(matches!(
        cluster.propose(N1, "baz"),
        Err(ProposeError::NotLeader { .. })
    ));
    assert_eq!(
        cluster.input(N1, Input::Campaign),
        Err(InputError::NotAVoter { node: N1 })
    );
    cluster.elect(N2);
    assert_eq!(
        (cluster.commit_index(N2), cluster.commit_index(N3)),
        (5, 5),
        "the command after the removal should survive"
    );
}

/// etcd: `confchange_v2_add_double_auto.txt`, `confchange_v2_add_double_implicit.txt`.
#[test]
fn two_voters_are_added_and_removed_through_joint_configurations() {
    let mut cluster = Cluster::of(1);
    cluster.elect(N1);
    cluster.compact(N1, 1);
    cluster.join(N2);
    cluster.join(N3);
    cluster
        .change_members(N1, &Change::of([Step::AddVoter(N2), Step::AddVoter(N3)]))
        .unwrap();
    assert_eq!(cluster.members(N1).outgoing(), [N1]);
    assert_eq!(
        cluster.commit_index(N1),
        1,
        "the change should also need a majority of the new voters"
    );
    cluster.deliver(not(sent_to(N3)));
    assert_eq!(
        cluster.members(N1).outgoing(),
        [],
        "two of three new voters should be enough to leave the joint configuration"
    );
    cluster.deliver_all();
    for node in [N1, N2, N3] {
        assert_eq!(
            (cluster.members(node).voters(), cluster.commit_index(node)),
            (&[N1, N2, N3][..], 3)
        );
    }
    cluster
        .change_members(N1, &Change::of([Step::Remove(N2), Step::Remove(N3)]))
        .unwrap();
    assert!(cluster.members(N1).is_joint());
    cluster.propose(N1, "foo").unwrap();
    cluster.propose(N1, "bar").unwrap();
    assert_eq!(
        cluster.commit_index(N1),
        3,
        "the change should also need a majority of the old voters"
    );
    cluster.deliver_all();
    assert_eq!(
        (cluster.members(N1).voters(), cluster.members(N1).is_joint()),
        (&[N1][..], false)
    );
    assert_eq!(
        cluster.commit_index(N1),
        7,
        "the joint configuration should be left only once"
    );
}

/// N4 replaces the leader N1. etcd: `confchange_v2_replace_leader.txt`,
/// `confchange_v2_replace_leader_stepdown.txt`.
#[test]
fn leader_hands_over_to_new_node_in_joint_configuration() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.compact(N1, 1);
    cluster.join(N4);
    let swap = joint(&[Step::Remove(N1), Step::AddVoter(N4)], false);
    cluster.change_members(N1, &swap).unwrap();
    cluster.deliver_all();
    assert_eq!(cluster.members(N4).outgoing(), [N1, N2, N3]);
    cluster.transfer_leadership(N1, N4).unwrap();
    cluster.deliver_all();
    assert_eq!(
        (cluster.role(N4), cluster.role(N1)),
        (Role::Leader, Role::Follower)
    );
    cluster.change_members(N4, &Change::LeaveJoint).unwrap();
    cluster.deliver_all();
    for node in [N2, N3, N4] {
        assert_eq!(
            (cluster.members(node).voters(), cluster.members(node).is_joint()),
            (&[N2, N3, N4][..], false)
        );
    }
    // N1 never receives the entry that removes it. It can still request votes, but gets none.
    cluster.campaign(N1);
    cluster.deliver(not(of_kind(MessageKind::AppendEntries)));
    assert_ne!(cluster.role(N1), Role::Leader);
}

/// In contrast, etcd appends an empty entry in place of a refused change. etcd:
/// `confchange_v2_add_single_explicit.txt`.
#[test]
fn refused_membership_change_appends_no_entry() {
    let mut cluster = Cluster::of(2);
    cluster.elect(N1);
    cluster.change_members(N1, &joint(&[], false)).unwrap();
    cluster.deliver_all();
    let before = cluster.log_terms(N1).len();
    assert_eq!(cluster.change_members(N1, &add(N3)), Err(ChangeError::Joint));
    cluster.change_members(N1, &Change::LeaveJoint).unwrap();
    cluster.deliver_all();
    assert_eq!(
        cluster.change_members(N1, &Change::LeaveJoint),
        Err(ChangeError::NotJoint)
    );
    assert_eq!(cluster.log_terms(N1).len(), before + 1);
}
