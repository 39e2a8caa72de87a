//! Forwarding: a follower sends a client's command to the leader, but only once, and answers the client
//! itself (dissertation §6.2).

use crate::support::*;
use raftarium_core::{
    Change, Config, DropReason, Index, Input, Message, MessageKind, NodeId, NotTaken, Outcome, ProposeError,
    Proposed, Role, Snapshot, Step, Term, Ticket,
};

/// Returns three nodes that forward commands. N1 is leader.
fn forwarding_cluster() -> Cluster {
    cluster_with_leader_n1(|config| config.forward_proposals = true)
}

fn cluster_with_leader_n1(configure: fn(&mut Config)) -> Cluster {
    let mut cluster = Cluster::with_config(3, configure);
    cluster.elect(N1);
    cluster
}

/// Returns the number of entries after the leader's blank one.
fn commands_in_log(cluster: &Cluster, node: NodeId) -> usize {
    cluster.log_terms(node).len() - 1
}

#[test]
fn forwarded_command_is_answered_after_follower_has_applied_it() {
    let mut cluster = forwarding_cluster();
    let ticket = cluster.propose_or_forward(N2, "a").unwrap();
    assert_eq!(cluster.status(N2).forwards, 1);
    cluster.deliver(of_kind(MessageKind::Propose));
    cluster.deliver(of_kind(MessageKind::ProposeReply));
    assert_eq!(
        (cluster.status(N2).forwards, cluster.status(N2).proposals),
        (0, 1)
    );
    assert_eq!(
        cluster.answer(ticket),
        None,
        "the leader has only named the entry; N2 has not applied it"
    );
    cluster.deliver_all();
    assert_eq!(cluster.answer(ticket), Some(Outcome::Applied(log_id(1, 2))));
    assert_eq!(
        cluster.applied[&N2].last(),
        Some(&(log_id(1, 2), Some(b"a".to_vec())))
    );
    assert_eq!(
        cluster.status(N1).proposals,
        0,
        "only the follower should answer the client"
    );
}

#[test]
fn caller_learns_whether_command_was_appended_or_forwarded() {
    let mut cluster = forwarding_cluster();
    let now = cluster.now;
    let mut propose = |node| {
        let node = cluster.nodes.get_mut(&node).unwrap();
        node.propose_or_forward(now, Ticket(9), b"a")
    };
    assert_eq!(propose(N1), Ok(Proposed::Appended(log_id(1, 2))));
    assert_eq!(propose(N2), Ok(Proposed::Forwarded { to: N1 }));
}

#[test]
fn follower_does_not_forward_command_if_forwarding_is_disabled() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let refused = ProposeError::NotLeader { hint: Some(N1) };
    assert_eq!(cluster.propose_or_forward(N2, "a"), Err(refused));
    assert!(cluster.messages.is_empty());
}

#[test]
fn leader_refuses_forwarded_command_if_forwarding_is_disabled() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.inject(N2, N1, 1, forwarded_command());
    let refused = Message::ProposeReply {
        life: 1,
        number: 1,
        answer: Err(NotTaken::Off),
    };
    assert_eq!(cluster.messages_to(N2), [&refused]);
    assert_eq!(commands_in_log(&cluster, N1), 0);
}

#[test]
fn candidate_refuses_command_because_it_knows_no_leader() {
    let mut cluster = forwarding_cluster();
    cluster.campaign(N2);
    let refused = ProposeError::NotLeader { hint: None };
    assert_eq!(cluster.propose_or_forward(N2, "a"), Err(refused));
}

fn forwarded_command() -> Message {
    Message::Propose {
        life: 1,
        number: 1,
        command: b"a"[..].into(),
    }
}

#[test]
fn duplicate_forwarded_command_is_appended_once() {
    let mut cluster = forwarding_cluster();
    let ticket = cluster.propose_or_forward(N2, "a").unwrap();
    let propose = cluster.intercept(of_kind(MessageKind::Propose));
    cluster.receive(propose.clone());
    cluster.receive(propose.clone());
    cluster.deliver_all();
    cluster.receive(propose);
    assert_eq!(
        (commands_in_log(&cluster, N1), cluster.answer(ticket)),
        (1, Some(Outcome::Applied(log_id(1, 2))))
    );
    assert_eq!(cluster.drop_reason(N1), Some(DropReason::Overtaken));
}

/// The follower numbers its commands from 1 again after a restart.
#[test]
fn commands_of_restarted_follower_are_not_confused_with_earlier_ones() {
    let mut cluster = forwarding_cluster();
    cluster.propose_or_forward(N2, "a").unwrap();
    cluster.deliver(of_kind(MessageKind::Propose));
    let old_answer = cluster.intercept(of_kind(MessageKind::ProposeReply));
    cluster.advance_clock(1);
    cluster.restart(N2);
    cluster.run_timers(N1, 50);
    cluster.deliver_all();
    let ticket = cluster.propose_or_forward(N2, "b").unwrap();
    cluster.receive(old_answer);
    assert_eq!(
        cluster.status(N2).forwards,
        1,
        "the old answer should not count for the new command"
    );
    cluster.deliver_all();
    assert_eq!(
        (commands_in_log(&cluster, N1), cluster.answer(ticket)),
        (2, Some(Outcome::Applied(log_id(1, 3))))
    );
}

/// The follower cannot know whether the command or the answer was lost. If it sent the command again, the
/// command could be applied twice.
#[test]
fn unanswered_forwarded_command_times_out_and_is_never_resent() {
    for lost in [MessageKind::Propose, MessageKind::ProposeReply] {
        let mut cluster = forwarding_cluster();
        cluster.advance_clock(10);
        let ticket = cluster.propose_or_forward(N2, "a").unwrap();
        for _ in 0..7 {
            cluster.deliver(not(of_kind(lost)));
            cluster.drop_messages(of_kind(lost));
            assert_eq!(cluster.answer(ticket), None);
            cluster.run_timers(N1, 40);
        }
        cluster.deliver(not(of_kind(lost)));
        cluster.run_timers(N2, 19);
        assert_eq!(cluster.answer(ticket), None);
        cluster.run_timers(N2, 1);
        assert_eq!(cluster.answer(ticket), Some(Outcome::Unknown), "{lost:?}");
        assert_eq!(cluster.role(N2), Role::Follower);
        cluster.deliver_all();
        assert_eq!(
            commands_in_log(&cluster, N1),
            usize::from(lost == MessageKind::ProposeReply)
        );
    }
}

/// A learner has no election timer, so the deadline of the command needs a timer of its own.
#[test]
fn forwarded_command_times_out_at_learner_too() {
    let mut cluster = forwarding_cluster();
    cluster
        .change_members(N1, &Change::one(Step::AddLearner(N4)))
        .unwrap();
    cluster.join(N4);
    cluster.deliver_all();
    cluster.run_timers(N1, 50);
    cluster.deliver_all();
    assert!(cluster.members(N4).is_learner(N4));
    let ticket = cluster.propose_or_forward(N4, "a").unwrap();
    cluster.drop_messages(sent_to(N1));
    cluster.run_timers(N4, 300);
    assert_eq!(cluster.answer(ticket), Some(Outcome::Unknown));
    assert_eq!(cluster.nodes[&N4].deadline(), None);
}

#[test]
fn late_answer_to_forwarded_command_does_not_change_unknown_outcome() {
    let mut cluster = forwarding_cluster();
    let ticket = cluster.propose_or_forward(N2, "a").unwrap();
    cluster.deliver(of_kind(MessageKind::Propose));
    let late = cluster.intercept(of_kind(MessageKind::ProposeReply));
    cluster.campaign(N2);
    assert_eq!(
        cluster.answer(ticket),
        Some(Outcome::Unknown),
        "N2 should give up the command when it starts an election"
    );
    let term = cluster.term(N2);
    cluster.inject(N1, N2, term, late.message);
    assert_eq!(
        (cluster.status(N2).proposals, cluster.answer(ticket)),
        (0, Some(Outcome::Unknown))
    );
}

#[test]
fn forwarded_command_has_unknown_outcome_when_term_changes() {
    let mut cluster = forwarding_cluster();
    let ticket = cluster.propose_or_forward(N2, "a").unwrap();
    cluster.drop_messages(of_kind(MessageKind::Propose));
    cluster.campaign(N3);
    cluster.deliver_only_among(&[N2, N3]);
    assert_eq!(cluster.answer(ticket), Some(Outcome::Unknown));
    assert_eq!(cluster.role(N3), Role::Leader);
}

#[test]
fn forwarded_command_is_superseded_if_new_leader_lacks_it() {
    let mut cluster = forwarding_cluster();
    let ticket = cluster.propose_or_forward(N2, "a").unwrap();
    cluster.deliver(of_kind(MessageKind::Propose));
    cluster.deliver(of_kind(MessageKind::ProposeReply));
    cluster.messages.clear();
    cluster.campaign(N3);
    cluster.deliver_only_among(&[N2, N3]);
    cluster.propose(N3, "b").unwrap();
    cluster.deliver_only_among(&[N2, N3]);
    let (proposed, by) = (log_id(1, 2), Term(2));
    assert_eq!(cluster.answer(ticket), Some(Outcome::Superseded { proposed, by }));
}

#[test]
fn forwarded_command_is_answered_even_if_applied_before_leaders_reply() {
    let mut cluster = forwarding_cluster();
    let ticket = cluster.propose_or_forward(N2, "a").unwrap();
    cluster.deliver(of_kind(MessageKind::Propose));
    cluster.deliver(not(of_kind(MessageKind::ProposeReply)));
    assert_eq!(cluster.commit_index(N2), 2);
    assert_eq!(cluster.answer(ticket), None);
    cluster.deliver_all();
    assert_eq!(cluster.answer(ticket), Some(Outcome::Applied(log_id(1, 2))));
}

/// The follower has compacted the entry that the leader named, so it cannot check the term of that entry.
#[test]
fn forwarded_command_has_unknown_outcome_if_compacted_before_reply() {
    let mut cluster = forwarding_cluster();
    let ticket = cluster.propose_or_forward(N2, "a").unwrap();
    cluster.deliver(of_kind(MessageKind::Propose));
    cluster.deliver(not(of_kind(MessageKind::ProposeReply)));
    cluster.propose(N1, "b").unwrap();
    cluster.deliver(not(of_kind(MessageKind::ProposeReply)));
    cluster.compact(N2, 3);
    cluster.deliver_all();
    assert_eq!(cluster.answer(ticket), Some(Outcome::Unknown));
}

/// A faulty leader could name the wrong entry. The clients of later commands must still get their answers.
#[test]
fn answer_that_names_wrong_entry_does_not_block_later_commands() {
    let mut cluster = forwarding_cluster();
    let (first, second) = (
        cluster.propose_or_forward(N2, "a").unwrap(),
        cluster.propose_or_forward(N2, "b").unwrap(),
    );
    cluster.deliver(of_kind(MessageKind::Propose));
    let mut envelope = cluster.intercept(of_kind(MessageKind::ProposeReply));
    let mut answer_with = |entry| {
        if let Message::ProposeReply { answer, .. } = &mut envelope.message {
            *answer = Ok(entry);
        }
        cluster.receive(envelope.clone());
        cluster.drop_reason(N2)
    };
    assert_eq!(answer_with(log_id(2, 2)), Some(DropReason::Absurd));
    assert_eq!(answer_with(log_id(1, 0)), Some(DropReason::Absurd));
    // Entry 1 is not the command, but the follower cannot know that: the entry has the right term and is
    // applied.
    answer_with(log_id(1, 1));
    cluster.deliver_all();
    assert_eq!(cluster.answer(first), Some(Outcome::Applied(log_id(1, 1))));
    assert_eq!(cluster.answer(second), Some(Outcome::Applied(log_id(1, 3))));
}

#[test]
fn leader_explains_why_it_refused_forwarded_command() {
    let refused = |configure: fn(&mut Config), prepare: fn(&mut Cluster), command: &str| {
        let mut cluster = cluster_with_leader_n1(configure);
        prepare(&mut cluster);
        let before = commands_in_log(&cluster, N1);
        let ticket = cluster.propose_or_forward(N2, command).unwrap();
        cluster.deliver(of_kind(MessageKind::Propose));
        cluster.deliver(of_kind(MessageKind::ProposeReply));
        assert_eq!(commands_in_log(&cluster, N1), before);
        cluster.answer(ticket).unwrap()
    };
    let not_taken = |why| Outcome::NotTaken { why };
    let fill = |cluster: &mut Cluster| {
        cluster.propose(N1, "1234").unwrap();
    };
    let tight: fn(&mut Config) =
        |config| (config.forward_proposals, config.uncommitted_bytes_max) = (true, 4);
    let forwarding: fn(&mut Config) = |config| config.forward_proposals = true;
    let throttled = refused(tight, fill, "5");
    assert_eq!(throttled, not_taken(NotTaken::Throttled));
    let hand_over = |cluster: &mut Cluster| cluster.transfer_leadership(N1, N3).unwrap();
    let to = N3;
    let transferring = refused(forwarding, hand_over, "a");
    assert_eq!(transferring, not_taken(NotTaken::Transferring { to }));
    let shorten = |cluster: &mut Cluster| {
        let mut config = Config::new(N1, 7);
        (config.forward_proposals, config.command_bytes_max) = (true, 2);
        cluster.input(N1, Input::Reconfigure(Box::new(config))).unwrap();
    };
    let too_long = refused(forwarding, shorten, "abc");
    assert_eq!(too_long, not_taken(NotTaken::TooLong { most: 2 }));
}

/// The message may be a duplicate: when it first arrived, this node may have been leader and may have
/// appended the command. So the node must not answer that it refused the command.
#[test]
fn follower_drops_command_that_another_node_forwards_to_it() {
    let mut cluster = forwarding_cluster();
    cluster.inject(N3, N2, 1, forwarded_command());
    assert!(cluster.messages.is_empty());
    let role = Role::Follower;
    assert_eq!(cluster.drop_reason(N2), Some(DropReason::NotAsked { role }));
}

#[test]
fn leader_drops_forwarded_command_from_non_member() {
    let mut cluster = forwarding_cluster();
    cluster.inject(N4, N1, 1, forwarded_command());
    assert_eq!(cluster.drop_reason(N1), Some(DropReason::NotAMember));
    assert_eq!(commands_in_log(&cluster, N1), 0);
}

#[test]
fn follower_limits_number_of_unanswered_forwarded_commands() {
    let mut cluster =
        cluster_with_leader_n1(|config| (config.forward_proposals, config.forwards_max) = (true, 2));
    cluster.propose_or_forward(N2, "a").unwrap();
    cluster.propose_or_forward(N2, "b").unwrap();
    let error = cluster.propose_or_forward(N2, "c").unwrap_err();
    assert_eq!(error, ProposeError::TooManyForwarded { most: 2 });
    assert!(
        error.to_string().starts_with("2 commands were passed on"),
        "{error}"
    );
    cluster.deliver_all();
    cluster.propose_or_forward(N2, "c").unwrap();
    cluster.deliver_all();
    assert_eq!((commands_in_log(&cluster, N1), cluster.replies.len()), (3, 3));
}

#[test]
fn follower_refuses_to_forward_command_that_is_too_long() {
    let mut cluster = forwarding_cluster();
    let long = "x".repeat((16 << 20) + 1);
    let error = cluster.propose_or_forward(N2, &long).unwrap_err();
    assert!(matches!(error, ProposeError::CommandTooLong { .. }));
}

#[test]
fn leader_accepts_commands_from_follower_that_restarts_often() {
    let mut cluster = forwarding_cluster();
    for _ in 0..17 {
        cluster.advance_clock(1);
        cluster.restart(N2);
        cluster.run_timers(N1, 50);
        cluster.deliver_all();
        cluster.propose_or_forward(N2, "a").unwrap();
        cluster.deliver_all();
    }
    assert_eq!(commands_in_log(&cluster, N1), 17);
}

/// The leader cannot recognize duplicates from an incarnation that it has not recorded, so it appends none of
/// its commands.
#[test]
fn leader_refuses_commands_from_follower_after_4096_restarts() {
    let mut cluster = forwarding_cluster();
    for incarnation in 0..=4096 {
        cluster.messages.clear();
        let command = b"".as_slice().into();
        let number = 1;
        cluster.inject(
            N2,
            N1,
            1,
            Message::Propose {
                life: incarnation,
                number,
                command,
            },
        );
    }
    let refusal = Message::ProposeReply {
        life: 4096,
        number: 1,
        answer: Err(NotTaken::Throttled),
    };
    assert_eq!(cluster.messages_to(N2), [&refusal]);
    assert_eq!(commands_in_log(&cluster, N1), 4096);
}

#[test]
fn forwarded_command_has_unknown_outcome_if_node_stops() {
    let mut cluster = forwarding_cluster();
    let ticket = cluster.propose_or_forward(N2, "a").unwrap();
    cluster.input(N2, Input::Stop).unwrap();
    assert_eq!(cluster.answer(ticket), Some(Outcome::Unknown));
}

/// A snapshot does not show which commands it covers, so the follower cannot know whether this one is among
/// them.
#[test]
fn forwarded_command_has_unknown_outcome_if_snapshot_replaces_log() {
    let mut cluster = forwarding_cluster();
    let ticket = cluster.propose_or_forward(N2, "a").unwrap();
    cluster.deliver(of_kind(MessageKind::Propose));
    cluster.deliver(of_kind(MessageKind::ProposeReply));
    let configuration = cluster.members(N2).clone();
    let last = log_id(1, 9);
    let snapshot = Snapshot { last, configuration };
    cluster.inject(N1, N2, 1, Message::InstallSnapshot(Box::new(snapshot)));
    assert_eq!(cluster.answer(ticket), Some(Outcome::Unknown));
    cluster.inject(N1, N2, 1, append(last, &[1], 10));
    assert_eq!(cluster.nodes[&N2].applied_index(), Index(10));
}
