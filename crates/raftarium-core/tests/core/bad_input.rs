//! Invalid input: a node returns an error for impossible inputs, drops impossible messages, and does not
//! change its state.

use crate::support::*;
use raftarium_core::{
    ClusterId, DropReason, EntriesBuilder, Envelope, HaltReason, Index, Input, InputError, Instant, LogId,
    NodeId, Payload, Role, Term, WriteId,
};

fn heartbeat_between(from: NodeId, to: NodeId, cluster: u32) -> Envelope {
    Envelope {
        from,
        to,
        cluster: ClusterId(cluster),
        term: Term(9),
        message: heartbeat(0),
    }
}

/// Passes an invalid input to a leader, and returns the error. Checks that the input changes no state and
/// causes no output.
fn error_of_refused_input(input: Input) -> InputError {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let (before, outputs, input_id) = (
        cluster.status(N1),
        cluster.outputs.len(),
        cluster.nodes[&N1].last_input(),
    );
    let error = cluster.input(N1, input).unwrap_err();
    assert_eq!(
        (cluster.status(N1), cluster.nodes[&N1].last_input()),
        (before, input_id)
    );
    assert!(cluster.nodes.get_mut(&N1).unwrap().poll_output().is_none() && cluster.outputs.len() == outputs);
    error
}

#[test]
fn message_from_other_cluster_is_refused() {
    let error = error_of_refused_input(Input::Message(heartbeat_between(N2, N1, 2)));
    let (theirs, ours) = (ClusterId(2), ClusterId(1));
    assert_eq!(error, InputError::ForeignCluster { theirs, ours });
    assert_eq!(
        error.to_string(),
        "the message is from cluster 2; this node belongs to cluster 1"
    );
}

#[test]
fn message_to_other_node_is_refused() {
    let error = error_of_refused_input(Input::Message(heartbeat_between(N2, N3, 1)));
    assert_eq!(error, InputError::Misaddressed { to: N3, node: N1 });
    assert_eq!(error.to_string(), "the message is for node 3; this is node 1");
}

#[test]
fn message_from_node_zero_or_from_receiver_itself_is_refused() {
    for from in [N1, NodeId(0)] {
        let error = error_of_refused_input(Input::Message(heartbeat_between(from, N1, 1)));
        assert_eq!(error, InputError::BadSender { from });
    }
}

#[test]
fn completion_report_for_unrequested_write_is_refused() {
    let error = error_of_refused_input(Input::Persisted { upto: WriteId(99) });
    let (upto, issued) = (WriteId(99), WriteId(2));
    assert_eq!(error, InputError::UnknownWrite { upto, issued });
    assert_eq!(
        error.to_string(),
        "write 99 is said to be on disk; the last one asked for is 2"
    );
}

#[test]
fn applied_report_for_unknown_entry_is_refused() {
    let error = error_of_refused_input(Input::Applied { upto: Index(2) });
    let (upto, handed_out) = (Index(2), Index(1));
    assert_eq!(error, InputError::NotHandedOut { upto, handed_out });
    assert_eq!(
        error.to_string(),
        "entry 2 is said to be applied; the last one handed out is 1"
    );
}

/// §5.2
#[test]
fn leader_refuses_to_campaign() {
    assert_eq!(error_of_refused_input(Input::Campaign), InputError::AlreadyLeader);
}

/// §5.1: terms start at 1. Term 0 is the state before the first election.
#[test]
fn messages_of_term_zero_are_dropped() {
    let messages = [
        heartbeat(0),
        append(LogId::ZERO, &[], 0),
        vote_request(LogId::ZERO),
    ];
    for message in messages {
        let mut cluster = Cluster::of(3);
        cluster.inject(N2, N1, 0, message.clone());
        let node = &cluster.nodes[&N1];
        assert_eq!(
            (node.leader(), node.vote(), node.term()),
            (None, None, Term(0)),
            "{message:?}"
        );
        assert!(cluster.messages_from(N1).is_empty());
    }
}

/// No election could follow the largest possible term.
#[test]
fn node_does_not_adopt_largest_possible_term() {
    for message in [heartbeat(0), vote_request(LogId::ZERO), accepted(0)] {
        let mut cluster = Cluster::of(3);
        cluster.inject(N2, N1, u64::MAX, message);
        assert_eq!((cluster.term(N1), cluster.nodes[&N1].vote()), (0, None));
        cluster.campaign(N1);
        assert_eq!((cluster.term(N1), cluster.nodes[&N1].vote()), (1, Some(N1)));
    }
}

/// The cases include decreasing terms, a gap before the first entry, and an entry whose term is later than
/// the sender's.
#[test]
fn append_with_impossible_terms_or_indexes_is_dropped() {
    let hole = {
        let mut builder = EntriesBuilder::starting_at(Index(7));
        builder.push(Term(3), Payload::Blank);
        builder.finish()
    };
    let end = {
        let mut builder = EntriesBuilder::starting_at(Index(u64::MAX));
        builder
            .push(Term(3), Payload::Blank)
            .push(Term(3), Payload::Blank);
        builder.finish()
    };
    let cases = [
        append(log_id(1, 1), &[3, 2], 0),
        append(log_id(1, 1), &[6], 0),
        append(log_id(1, 1), &[0], 0),
        append_entries(log_id(1, 1), entries_of_terms(3, &[3]), 0),
        append_entries(log_id(1, 1), hole, 0),
        append_entries(log_id(3, u64::MAX - 1), end, u64::MAX),
        append(log_id(0, 1), &[3], 0),
        append(log_id(3, 0), &[3], 0),
        append(log_id(6, 1), &[], 0),
    ];
    for message in cases {
        let mut cluster = Cluster::of(3);
        cluster.restart_with_disk(N1, 4, None, &[1]);
        cluster.inject(N2, N1, 5, message.clone());
        assert_eq!(
            (cluster.log_terms(N1), cluster.commit_index(N1)),
            (vec![1], 0),
            "{message:?}"
        );
        assert_eq!(cluster.drop_reason(N1), Some(DropReason::Absurd), "{message:?}");
        assert!(cluster.messages_from(N1).is_empty());
    }
}

/// §5.3: a leader never changes its own entries, so the second append is invalid.
#[test]
fn append_that_contradicts_earlier_append_of_same_leader_is_ignored() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, 2, append(LogId::ZERO, &[2, 2, 2], 0));
    cluster.inject(N2, N1, 2, append(LogId::ZERO, &[1], 3));
    assert_eq!(cluster.log_terms(N1), [2, 2, 2]);
}

/// The commit index in a heartbeat covers only entries that the follower has acknowledged. If they are
/// missing, the follower's disk has lost data.
#[test]
fn heartbeat_with_commit_index_beyond_log_halts_follower() {
    for commit in [3, u64::MAX] {
        let mut cluster = Cluster::of(3);
        cluster.restart_with_disk(N1, 4, None, &[1, 1]);
        cluster.inject(N2, N1, 4, heartbeat(commit));
        let why = HaltReason::LogLost {
            commit: Index(commit),
            last: Index(2),
        };
        assert_eq!(
            (cluster.commit_index(N1), cluster.status(N1).halted),
            (0, Some(why))
        );
    }
}

#[test]
fn reply_from_non_member_is_ignored_even_with_later_term() {
    let answers = [accepted(2), heartbeat_reply(1), VOTE_REFUSED];
    for answer in answers {
        for term in [1, 9] {
            let mut cluster = Cluster::of(3);
            cluster.elect(N1);
            cluster.inject(N5, N1, term, answer.clone());
            assert_eq!(
                (cluster.role(N1), cluster.term(N1)),
                (Role::Leader, 1),
                "{answer:?} of term {term}"
            );
        }
    }
}

/// Dissertation §4.1: the candidate may be a new member that this node does not know yet.
#[test]
fn node_votes_for_candidate_that_is_not_yet_in_its_configuration() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N5, N1, 3, vote_request(LogId::ZERO));
    assert_eq!(cluster.nodes[&N1].vote(), Some(N5));
}

/// No election could follow the largest possible term.
#[test]
fn node_does_not_campaign_for_largest_possible_term() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, u64::MAX - 1, heartbeat(0));
    assert_eq!(cluster.term(N1), u64::MAX - 1);
    cluster.campaign(N1);
    cluster.run_timers(N1, 1_000);
    assert_eq!(
        (cluster.role(N1), cluster.term(N1)),
        (Role::Follower, u64::MAX - 1)
    );
    cluster.restart(N1);
}

#[test]
fn node_still_works_at_largest_possible_time() {
    let mut cluster = Cluster::of(1);
    cluster.now = Instant(u64::MAX);
    for _ in 0..3 {
        cluster.input(N1, Input::Timeout).unwrap();
    }
    assert_eq!(cluster.role(N1), Role::Leader);
}
