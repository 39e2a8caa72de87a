//! Proposals: every command gets exactly one answer, and the answer agrees with the committed log.

use crate::support::*;
use raftarium_core::{
    Index, Input, Message, Node, Outcome, Output, ProposeError, Role, Snapshot, Term, Ticket, WriteId,
};

#[test]
fn command_is_answered_after_it_is_applied() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.propose(N1, "b").unwrap();
    assert_eq!(cluster.status(N1).proposals, 2);
    cluster.deliver(sent_to(N2));
    assert!(cluster.replies.is_empty());
    cluster.deliver_all();
    let applied = |ticket, index| (Ticket(ticket), Outcome::Applied(log_id(1, index)));
    assert_eq!(cluster.replies, [applied(1, 2), applied(2, 3)]);
    assert_eq!(cluster.status(N1).proposals, 0);
}

#[test]
fn committed_command_is_not_answered_before_host_has_applied_it() {
    let mut cluster = Cluster::of(1);
    cluster.elect(N1);
    let now = cluster.now;
    let node = cluster.nodes.get_mut(&N1).unwrap();
    node.propose(now, Ticket(7), b"a").unwrap();
    let mut replies = Vec::new();
    let mut written = WriteId::ZERO;
    let mut applied = Index::ZERO;
    let mut process_outputs = |node: &mut Node| {
        while let Some((output, _)) = node.poll_output() {
            match output {
                Output::Persist(write) => written = write.id,
                Output::Apply(page) => applied = page.last().unwrap().index,
                Output::Reply(ticket, outcome) => replies.push((ticket, outcome)),
                _ => {}
            }
        }
        (written, applied, replies.len())
    };
    let (written, _, _) = process_outputs(node);
    node.handle(now, Input::Persisted { upto: written }).unwrap();
    assert_eq!(
        (node.commit_index().0, process_outputs(node)),
        (2, (written, Index(2), 0))
    );
    let upto = Index(2);
    node.handle(now, Input::Applied { upto }).unwrap();
    assert_eq!(process_outputs(node).2, 1);
    node.handle(now, Input::Applied { upto }).unwrap();
    assert_eq!(
        process_outputs(node).2,
        1,
        "a repeated report should not repeat the answer"
    );
}

/// Returns a cluster in which N1 has accepted two commands that no other node received. Then N2 has become
/// leader with the vote of N3.
fn leader_replaced_before_it_replicated() -> Cluster {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    for command in ["lost", "lost too"] {
        cluster.propose(N1, command).unwrap();
    }
    cluster.messages.clear();
    cluster.campaign(N2);
    cluster.deliver_only_among(&[N2, N3]);
    assert_eq!(cluster.role(N2), Role::Leader);
    cluster
}

#[test]
fn command_is_superseded_when_another_entry_commits_at_its_index() {
    let mut cluster = leader_replaced_before_it_replicated();
    cluster.propose(N2, "kept").unwrap();
    cluster.propose(N2, "kept").unwrap();
    cluster.deliver_only_among(&[N2, N3]);
    cluster.run_heartbeats(N2, 4);
    let answered = |ticket| {
        let answers = cluster.replies.iter().filter(|(to, _)| *to == Ticket(ticket));
        answers.map(|(_, outcome)| *outcome).collect::<Vec<_>>()
    };
    for (ticket, index) in [(1, 2), (2, 3)] {
        let superseded = Outcome::Superseded {
            proposed: log_id(1, index),
            by: Term(2),
        };
        assert_eq!(answered(ticket), [superseded]);
    }
    assert_eq!(answered(3), [Outcome::Applied(log_id(2, 3))]);
    assert_eq!(cluster.status(N1).proposals, 0);
}

/// The outcome is still open when a leader steps down: the next leader may have the entry and commit it.
#[test]
fn command_accepted_by_former_leader_can_still_be_applied() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.deliver(sent_to(N2));
    cluster.messages.clear();
    cluster.campaign(N2);
    cluster.deliver(not(involving(N1)));
    cluster.deliver_one(sent_to(N1));
    assert_eq!(cluster.role(N1), Role::Follower);
    assert_eq!(cluster.status(N1).proposals, 1);
    cluster.run_heartbeats(N2, 4);
    assert_eq!(cluster.replies, [(Ticket(1), Outcome::Applied(log_id(1, 2)))]);
}

/// Another node may store the entry, become leader and commit it.
#[test]
fn command_removed_from_leaders_log_can_still_be_applied() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.deliver(sent_to(N2));
    cluster.messages.clear();
    // A leader of term 2 replaces the entry in N1's log. No other node receives a message from that leader.
    cluster.inject(N3, N1, 2, append(log_id(1, 1), &[2], 1));
    assert_eq!(cluster.log_terms(N1), [1, 2]);
    assert!(cluster.replies.is_empty());
    // N2 still has the entry of term 1 and becomes leader of term 3.
    cluster.disks.get_mut(&N3).unwrap().hard_state.term = Term(2);
    cluster.restart(N3);
    cluster.restart_with_disk(N2, 2, None, &[1, 1]);
    cluster.disks.get_mut(&N2).unwrap().entries[0].1 = None;
    cluster.disks.get_mut(&N2).unwrap().entries[1].1 = Some(b"a".to_vec());
    cluster.restart(N2);
    cluster.messages.clear();
    cluster.campaign(N2);
    cluster.deliver_only_among(&[N2, N3]);
    assert_eq!(cluster.role(N2), Role::Leader);
    cluster.run_heartbeats(N2, 4);
    assert_eq!(cluster.log_terms(N1), [1, 1, 3]);
    assert_eq!(cluster.replies, [(Ticket(1), Outcome::Applied(log_id(1, 2)))]);
}

/// Terms never decrease along a log. So once an entry of a later term commits at a lower index, the command
/// cannot commit, and the client gets its answer immediately.
#[test]
fn command_is_superseded_when_entry_of_later_term_commits_at_lower_index() {
    let mut cluster = leader_replaced_before_it_replicated();
    cluster.run_heartbeats(N2, 4);
    assert_eq!(
        (cluster.log_terms(N1), cluster.commit_index(N1)),
        (vec![1, 2], 2),
        "the new leader should have one entry where the old one had two"
    );
    let superseded = |ticket, index| {
        let proposed = log_id(1, index);
        (
            Ticket(ticket),
            Outcome::Superseded {
                proposed,
                by: Term(2),
            },
        )
    };
    assert_eq!(cluster.replies, [superseded(1, 2), superseded(2, 3)]);
}

/// N1 is leader twice, and proposes a command at index 4 each time.
#[test]
fn commands_at_same_index_in_different_terms_get_separate_answers() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    for _ in 2..=5 {
        cluster.propose(N1, "lost").unwrap();
    }
    cluster.messages.clear();
    // A leader of term 2 replaces the four entries with one, and loses its leadership before that one
    // commits.
    cluster.inject(N3, N1, 2, append(log_id(1, 1), &[2], 1));
    cluster.messages.clear();
    cluster.campaign(N1);
    cluster.inject(N2, N1, 3, VOTE_GRANTED);
    assert_eq!(cluster.propose(N1, "kept"), Ok(log_id(3, 4)));
    assert_eq!((cluster.replies.len(), cluster.status(N1).proposals), (0, 5));
    // Once the blank entry of term 3 commits, all entries of term 1 are superseded. The command after the
    // blank entry has no answer yet.
    cluster.inject(N2, N1, 3, accepted(3));
    let superseded = |ticket, index, by| {
        let (proposed, by) = (log_id(1, index), Term(by));
        (Ticket(ticket), Outcome::Superseded { proposed, by })
    };
    let expected = [
        superseded(1, 2, 2),
        superseded(2, 3, 3),
        superseded(3, 4, 3),
        superseded(4, 5, 3),
    ];
    assert_eq!(cluster.replies, expected);
    cluster.inject(N2, N1, 3, accepted(4));
    assert_eq!(
        cluster.replies[4..],
        [(Ticket(5), Outcome::Applied(log_id(3, 4)))]
    );
}

#[test]
fn follower_refuses_command_and_names_leader_if_known() {
    let mut cluster = Cluster::of(3);
    let refused = |cluster: &mut Cluster, node| {
        let before = cluster.status(node);
        let error = cluster.propose(node, "a").unwrap_err();
        assert_eq!(cluster.status(node), before);
        error
    };
    assert_eq!(refused(&mut cluster, N1), ProposeError::NotLeader { hint: None });
    cluster.elect(N1);
    assert_eq!(
        refused(&mut cluster, N2),
        ProposeError::NotLeader { hint: Some(N1) }
    );
    cluster.campaign(N2);
    assert_eq!(refused(&mut cluster, N2), ProposeError::NotLeader { hint: None });
}

#[test]
fn command_may_be_empty_or_as_long_as_limit() {
    let mut cluster = Cluster::with_config(1, |config| config.command_bytes_max = 4);
    cluster.elect(N1);
    cluster.propose(N1, "").unwrap();
    cluster.propose(N1, "1234").unwrap();
    let error = cluster.propose(N1, "12345").unwrap_err();
    assert_eq!(error, ProposeError::CommandTooLong { bytes: 5, most: 4 });
    assert_eq!(
        error.to_string(),
        "the command is 5 bytes long; at most 4 are taken"
    );
    let applied: Vec<_> = cluster.applied[&N1]
        .iter()
        .map(|(_, command)| command.clone())
        .collect();
    assert_eq!(applied, [None, Some(Vec::new()), Some(b"1234".to_vec())]);
}

#[test]
fn committed_commands_are_applied_in_batches_of_limited_size() {
    let mut cluster = Cluster::with_config(1, |config| config.apply_bytes_max = 4);
    cluster.elect(N1);
    cluster.disks_are_instant = false;
    for number in 10..20 {
        cluster.propose(N1, &number.to_string()).unwrap();
    }
    cluster.flush(N1);
    let batches = cluster
        .outputs
        .iter()
        .filter_map(|emitted| match &emitted.output {
            Output::Apply(entries) => Some(entries.len()),
            _ => None,
        });
    assert_eq!(batches.collect::<Vec<_>>(), [1, 2, 2, 2, 2, 2]);
    let applied: Vec<_> = cluster.applied[&N1]
        .iter()
        .map(|(entry, _)| entry.index.0)
        .collect();
    assert_eq!(applied, (1..=11).collect::<Vec<_>>());
}

/// A snapshot does not show which commands it covers, so the old leader cannot know whether its own command
/// is among them.
#[test]
fn command_covered_by_snapshot_of_new_leader_has_unknown_outcome() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.messages.clear();
    let snapshot = Snapshot {
        last: log_id(3, 9),
        configuration: cluster.members(N1).clone(),
    };
    cluster.inject(N2, N1, 3, Message::InstallSnapshot(Box::new(snapshot)));
    assert_eq!(cluster.replies, [(Ticket(1), Outcome::Unknown)]);
}

/// N1 proposed four commands that no other node stored. The snapshot of the next leader covers only the
/// indexes of the first two.
#[test]
fn snapshot_of_later_term_supersedes_commands_after_its_last_index() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    for command in ["a", "b", "c", "d"] {
        cluster.propose(N1, command).unwrap();
    }
    cluster.messages.clear();
    cluster.advance_clock(400);
    cluster.campaign(N2);
    cluster.deliver_only_among(&[N2, N3]);
    cluster.propose(N2, "e").unwrap();
    cluster.deliver_only_among(&[N2, N3]);
    cluster.compact(N2, 3);
    cluster.messages.clear();
    for _ in 0..10 {
        cluster.run_timers(N2, 60);
        cluster.deliver_all();
    }
    assert_eq!(cluster.nodes[&N1].log().last().index, Index(3));
    for (ticket, decided) in [(1, false), (2, false), (3, true), (4, true)] {
        let answer = cluster.answer(Ticket(ticket));
        let expected = if decided {
            matches!(answer, Some(Outcome::Superseded { .. }))
        } else {
            answer == Some(Outcome::Unknown)
        };
        assert!(expected, "ticket {ticket}: {answer:?}");
    }
}
