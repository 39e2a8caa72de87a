//! Persistence: some messages must wait until a write is on disk (figure 2: "Updated on stable storage before
//! responding to RPCs").

use crate::support::*;
use raftarium_core::{
    ClusterId, EntriesBuilder, Envelope, Event, Index, Input, LogId, MessageKind, NodeId, Output, Payload,
    Role, Term, Ticket,
};

/// Figure 2
#[test]
fn acknowledgements_and_votes_wait_for_their_disk_writes() {
    for (message, answer) in [
        (append(LogId::ZERO, &[1], 0), accepted(1)),
        (vote_request(LogId::ZERO), VOTE_GRANTED),
    ] {
        let mut cluster = Cluster::with_slow_disks();
        cluster.inject(N2, N1, 1, message);
        assert!(
            cluster.messages_from(N1).is_empty(),
            "{answer:?} should wait for its write"
        );
        let withheld = cluster.count_events(N1, |event| matches!(event, Event::Withheld { to: N2, .. }));
        assert_eq!((withheld, cluster.status(N1).withheld), (1, 1));
        cluster.flush(N1);
        assert_eq!(cluster.messages_from(N1), [&answer]);
    }
}

/// This test turns off the rule of figure 2 that replies wait for the disk.
#[cfg(feature = "mutants")]
#[test]
fn entry_commits_too_early_if_replies_do_not_wait_for_disk() {
    let mut cluster = Cluster::with_config(3, |config| config.rules.replies_wait_for_disk = false);
    cluster.elect(N1);
    let mut invariants = Invariants::default();
    invariants.check(&cluster).unwrap();
    cluster.disks_are_instant = false;
    cluster.propose(N1, "a").unwrap();
    cluster.flush(N1);
    cluster.deliver_one(sent_to(N2));
    cluster.deliver_one(sent_to(N1));
    assert_eq!(cluster.commit_index(N1), 2);
    let broken = invariants.check(&cluster).unwrap_err();
    assert!(broken.starts_with("durability"), "{broken}");
}

/// A leader whose own vote is not saved could crash, forget that vote, and vote for another candidate in the
/// same term.
#[test]
fn candidate_becomes_leader_only_after_its_own_vote_is_on_disk() {
    let mut cluster = Cluster::with_slow_disks();
    cluster.campaign(N1);
    // The test injects these votes. Real votes cannot arrive before N1's write completes, because N1 sends
    // its vote requests only after that write.
    cluster.inject(N2, N1, 1, VOTE_GRANTED);
    cluster.inject(N3, N1, 1, VOTE_GRANTED);
    assert_eq!(cluster.role(N1), Role::Candidate);
    cluster.flush_writes(N1, 1);
    assert_eq!(cluster.role(N1), Role::Leader);
}

#[test]
fn vote_request_waits_until_candidates_term_and_vote_are_on_disk() {
    let mut cluster = Cluster::with_slow_disks();
    cluster.campaign(N1);
    assert!(cluster.messages.is_empty());
    cluster.flush(N1);
    assert_eq!(
        cluster.messages_from(N1),
        [&vote_request(LogId::ZERO), &vote_request(LogId::ZERO)]
    );
}

/// Dissertation §10.2.1: the leader writes to its disk in parallel with replicating to its followers.
#[test]
fn leader_sends_appends_and_heartbeats_before_its_own_write_completes() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.disks_are_instant = false;
    cluster.propose(N1, "a").unwrap();
    assert_eq!(cluster.messages_from(N1).len(), 2);
    cluster.messages.clear();
    cluster.run_timers(N1, 50);
    assert_eq!(cluster.messages_from(N1).len(), 2);
    assert!(!cluster.disks[&N1].queue.is_empty());
}

/// These replies acknowledge no entry, and their term is already on disk.
#[test]
fn refusals_and_heartbeat_replies_do_not_wait_for_pending_writes() {
    let answers = [
        (append(log_id(1, 9), &[], 0), refused(9, log_id(1, 2))),
        (heartbeat(0), heartbeat_reply(1)),
    ];
    for (message, answer) in answers {
        let mut cluster = Cluster::of(3);
        cluster.restart_with_disk(N1, 1, None, &[1]);
        cluster.disks_are_instant = false;
        // This append causes a write, which stays pending.
        cluster.inject(N2, N1, 1, append(log_id(1, 1), &[1], 0));
        cluster.inject(N2, N1, 1, message);
        assert_eq!(cluster.messages_from(N1), [&answer]);
    }
}

/// Every reply contains the node's term. The node must save a new term first, because it must not return to
/// an older one after a crash.
#[test]
fn replies_in_new_term_wait_until_term_is_on_disk() {
    let messages = [
        heartbeat(0),
        append(log_id(1, 9), &[], 0),
        append(LogId::ZERO, &[], 0),
    ];
    for message in messages {
        let mut cluster = Cluster::with_slow_disks();
        cluster.inject(N2, N1, 5, message.clone());
        assert!(
            cluster.messages_from(N1).is_empty(),
            "the reply to {message:?} should wait for the disk"
        );
        cluster.flush(N1);
        assert_eq!(cluster.messages_from(N1).len(), 1);
        assert_eq!(cluster.messages[0].term, Term(5));
    }
}

/// §5.1: the receiver would ignore an acknowledgement from an older term.
#[test]
fn waiting_acknowledgement_is_discarded_when_term_rises() {
    let mut cluster = Cluster::with_slow_disks();
    cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1], 0));
    cluster.inject(N3, N1, 2, vote_request(LogId::ZERO));
    let discarded = Event::Discarded {
        kind: MessageKind::AppendEntriesReply,
        to: N2,
        term: Term(1),
    };
    assert_eq!(cluster.count_events(N1, |event| *event == discarded), 1);
    cluster.flush(N1);
    assert!(!cluster.messages.iter().any(|envelope| envelope.term == Term(1)));
}

/// §5.1: the receiver would ignore a vote from an older term.
#[test]
fn waiting_vote_is_discarded_when_term_rises() {
    let mut cluster = Cluster::with_slow_disks();
    cluster.inject(N2, N1, 1, vote_request(LogId::ZERO));
    cluster.inject(N3, N1, 2, vote_request(LogId::ZERO));
    cluster.flush(N1);
    let sent: Vec<(NodeId, Term)> = cluster
        .messages
        .iter()
        .map(|envelope| (envelope.to, envelope.term))
        .collect();
    assert_eq!(sent, [(N3, Term(2))]);
}

#[test]
fn proposals_made_together_share_one_write_and_one_append() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let (now, issued) = (cluster.now, cluster.status(N1).write_issued);
    let node = cluster.nodes.get_mut(&N1).unwrap();
    for ticket in 10..20 {
        node.propose(now, Ticket(ticket), b"a").unwrap();
    }
    cluster.input(N1, Input::Timeout).unwrap();
    assert_eq!(cluster.status(N1).write_issued.0, issued.0 + 1);
    assert_eq!(
        cluster.messages_to(N2).len(),
        1,
        "all commands should be in one append"
    );
    cluster.deliver_all();
    assert_eq!((cluster.commit_index(N2), cluster.replies.len()), (11, 10));
}

/// Each large entry needs a separate write. A crash between the writes must leave a log from which the node
/// can restart.
#[test]
fn vote_request_waits_for_last_of_several_writes() {
    let large = |first: u64| {
        let mut builder = EntriesBuilder::starting_at(Index(first));
        builder.push(Term(1), Payload::Command(&[b'x'; 100_000]));
        builder.finish()
    };
    for saved in 0..=2 {
        let mut cluster = Cluster::with_slow_disks();
        // The node handles two appends and starts an election before the harness collects its writes.
        let now = cluster.now;
        let node = cluster.nodes.get_mut(&N1).unwrap();
        for (previous, first) in [(LogId::ZERO, 1), (log_id(1, 1), 2)] {
            let envelope = Envelope {
                from: N2,
                to: N1,
                cluster: ClusterId(1),
                term: Term(1),
                message: append_entries(previous, large(first), 0),
            };
            node.handle(now, Input::Message(envelope)).unwrap();
        }
        cluster.campaign(N1);
        assert_eq!(cluster.disks[&N1].queue.len(), 2);
        assert!(cluster.messages.is_empty());
        if saved == 2 {
            cluster.flush_writes(N1, 1);
            assert!(
                cluster.messages.is_empty(),
                "the request should wait, because its last entry is not on disk"
            );
            cluster.flush_writes(N1, 1);
            assert_eq!(cluster.messages_from(N1), [&vote_request(log_id(1, 2)); 2]);
        } else {
            cluster.crash_after_writes(N1, saved);
            assert_eq!(
                (cluster.log_terms(N1).len(), cluster.term(N1)),
                (saved, 2 * saved as u64)
            );
        }
    }
}

/// The voters saved the term when they voted for the leader. So their heartbeat replies do not wait for the
/// disk, and a majority can confirm a read at once.
#[test]
fn voters_that_elected_leader_answer_heartbeats_while_disks_are_busy() {
    let mut cluster = Cluster::with_slow_disks();
    cluster.campaign(N1);
    cluster.flush(N1);
    cluster.deliver(sent_to(N2));
    cluster.flush(N2);
    cluster.deliver(sent_to(N1));
    cluster.deliver(sent_to(N2));
    assert_eq!(
        cluster.status(N2).writes,
        1,
        "N2 should still be writing the leader's first entry"
    );
    let earlier = cluster.outputs.len();
    cluster.run_timers(N1, 50);
    cluster.deliver(of_kind(MessageKind::Heartbeat));
    let answers = cluster.outputs[earlier..]
        .iter()
        .filter_map(|emitted| match &emitted.output {
            Output::Send(envelope) if of_kind(MessageKind::HeartbeatReply)(envelope) => Some(emitted.node),
            _ => None,
        });
    assert_eq!(
        answers.collect::<Vec<_>>(),
        [N2],
        "only N2 should answer, because N3 has not saved the term"
    );
    let earlier = cluster.outputs.len();
    cluster.flush(N3);
    assert!(
        cluster.outputs[earlier..]
            .iter()
            .any(|emitted| emitted.node == N3)
    );
}
