//! Leadership transfer: a leader hands over to a follower of its choice (dissertation §3.10).

use crate::support::*;
use raftarium_core::{
    Change, DropReason, Event, Message, MessageKind, ProposeError, Role, RoleReason, Step, TransferError,
    Transition,
};

/// With pre-vote and check-quorum, followers that hear from their leader normally refuse to vote for another
/// node.
#[test]
fn transfer_succeeds_despite_pre_vote_and_check_quorum() {
    let mut cluster = Cluster::with_config(3, |config| {
        config.pre_vote = true;
        config.check_quorum = true;
    });
    cluster.elect(N1);
    cluster.transfer_leadership(N1, N2).unwrap();
    cluster.deliver_all();
    assert_eq!(
        (cluster.role(N1), cluster.role(N2)),
        (Role::Follower, Role::Leader)
    );
    let handed = cluster.events(N2).any(|event| {
        matches!(
            event,
            Event::RoleChanged {
                why: RoleReason::HandedOver { leader: N1 },
                ..
            }
        )
    });
    assert!(handed);
}

/// Dissertation §3.10: "The prior leader fully updates the target server's log to match its own".
#[test]
fn transfer_waits_until_target_has_complete_log() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.transfer_leadership(N1, N3).unwrap();
    assert!(!cluster.messages_to(N3).contains(&&Message::TimeoutNow));
    cluster.deliver_all();
    assert_eq!(cluster.role(N3), Role::Leader);
    assert_eq!(cluster.log_terms(N3), [1, 1, 2]);
}

/// Dissertation §3.10: "The prior leader stops accepting new client requests."
#[test]
fn leader_refuses_commands_during_transfer() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.transfer_leadership(N1, N3).unwrap();
    let refused = ProposeError::Transferring { to: N3 };
    assert_eq!(cluster.propose(N1, "a"), Err(refused));
}

/// Dissertation §3.10: "If leadership transfer does not complete after about an election timeout, the prior
/// leader aborts the transfer and resumes accepting client requests."
#[test]
fn transfer_is_given_up_after_election_timeout() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.transfer_leadership(N1, N2).unwrap();
    cluster.messages.clear();
    cluster.run_timers(N1, 149);
    assert!(cluster.propose(N1, "a").is_err());
    cluster.run_timers(N1, 1);
    assert!(cluster.propose(N1, "a").is_ok());
}

#[test]
fn transfer_ends_when_leader_loses_leadership() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.transfer_leadership(N1, N2).unwrap();
    cluster.messages.clear();
    cluster.elect(N3);
    cluster.elect(N1);
    assert!(cluster.propose(N1, "a").is_ok());
}

#[test]
fn second_transfer_is_refused_while_first_is_in_progress() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.transfer_leadership(N1, N2).unwrap();
    let refused = TransferError::UnderWay { to: N2 };
    assert_eq!(cluster.transfer_leadership(N1, N3), Err(refused));
}

#[test]
fn leader_transfers_only_to_another_voter() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    assert_eq!(
        cluster.transfer_leadership(N1, N1),
        Err(TransferError::LeadsAlready { node: N1 })
    );
    assert_eq!(
        cluster.transfer_leadership(N1, N4),
        Err(TransferError::NotAVoter { node: N4 })
    );
}

#[test]
fn follower_refuses_to_transfer_leadership() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    assert_eq!(
        cluster.transfer_leadership(N2, N3),
        Err(TransferError::NotLeader { hint: Some(N1) })
    );
}

#[test]
fn follower_ignores_timeout_now_message_from_other_follower() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.inject(N3, N2, 1, Message::TimeoutNow);
    assert_eq!(cluster.role(N2), Role::Follower);
}

/// No node ever enters the largest possible term, because no election could follow it.
#[test]
fn transfer_target_does_not_enter_largest_possible_term() {
    let mut cluster = Cluster::of(3);
    let term = u64::MAX - 1;
    cluster.inject(N1, N2, term, heartbeat(0));
    cluster.inject(N1, N2, term, Message::TimeoutNow);
    assert_eq!((cluster.role(N2), cluster.term(N2)), (Role::Follower, term));
    assert_eq!(cluster.drop_reason(N2), Some(DropReason::Absurd));
}

/// Returns five nodes whose leader N1 has started to remove N4 and N5, and then told N2 to take over. The
/// joint configuration is committed while that message is in flight.
fn transfer_after_joint_change() -> Cluster {
    let mut cluster = Cluster::of(5);
    cluster.elect(N1);
    let change = Change::Steps {
        steps: vec![Step::Remove(N4), Step::Remove(N5)],
        transition: Transition::Auto,
    };
    let joint = cluster.change_members(N1, &change).unwrap();
    cluster.transfer_leadership(N1, N2).unwrap();
    assert!(cluster.deliver_one(sent_to(N2)));
    cluster.deliver(not(sent_to(N2)));
    assert!(cluster.messages_to(N2).contains(&&Message::TimeoutNow));
    assert!(cluster.commit_index(N1) >= joint.index.0);
    cluster
}

#[test]
fn transfer_directly_after_joint_change_succeeds_and_successor_completes_the_change() {
    let mut cluster = transfer_after_joint_change();
    // N2 campaigns before it receives any later append.
    cluster.deliver_one(of_kind(MessageKind::TimeoutNow));
    cluster.deliver_all();
    assert_eq!(cluster.role(N2), Role::Leader);
    assert!(!cluster.members(N2).is_joint());
    assert_eq!(cluster.members(N2).voters(), [N1, N2, N3]);
}

#[test]
fn leader_leaves_joint_configuration_when_it_gives_up_transfer() {
    let mut cluster = transfer_after_joint_change();
    cluster.messages.clear();
    cluster.run_timers(N1, 149);
    assert!(
        cluster.members(N1).is_joint(),
        "the successor should keep the latest log"
    );
    cluster.run_timers(N1, 1);
    assert!(!cluster.members(N1).is_joint());
}
