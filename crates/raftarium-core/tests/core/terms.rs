//! Terms: every message contains one, a later term replaces an earlier one, and messages from older terms
//! have no effect (§5.1).

use crate::support::*;
use raftarium_core::{DropReason, Event, LogId, Message, Role, RoleReason, Term};

/// Returns replies of several kinds. All of them tell the receiver the sender's term.
fn replies() -> [Message; 5] {
    [
        VOTE_REFUSED,
        PRE_VOTE_REFUSED,
        accepted(1),
        refused(1, LogId::ZERO),
        heartbeat_reply(1),
    ]
}

/// §5.1: "if one server's current term is smaller than the other's, then it updates its current term to the
/// larger value."
#[test]
fn node_adopts_later_term_and_clears_its_vote() {
    let requests = [
        heartbeat(0),
        append(LogId::ZERO, &[7], 0),
        append(log_id(7, 9), &[], 0),
    ];
    for message in requests.into_iter().chain(replies()) {
        let mut cluster = Cluster::of(3);
        cluster.inject(N2, N1, 3, vote_request(LogId::ZERO));
        assert_eq!(cluster.nodes[&N1].vote(), Some(N2));
        cluster.inject(N3, N1, 7, message.clone());
        assert_eq!(cluster.term(N1), 7, "{message:?}");
        assert_eq!(cluster.nodes[&N1].vote(), None, "{message:?}");
    }
}

/// A later term in a reply has the same effect as in a request. etcd: `TestLeaderUpdateTermFromMessage`.
#[test]
fn leader_steps_down_after_reply_with_later_term() {
    for reply in replies() {
        let mut cluster = Cluster::of(3);
        cluster.elect(N1);
        cluster.inject(N2, N1, 2, reply.clone());
        assert_eq!(
            (cluster.role(N1), cluster.term(N1)),
            (Role::Follower, 2),
            "{reply:?}"
        );
        let why = RoleReason::HigherTerm {
            from: N2,
            theirs: Term(2),
            ours: Term(1),
        };
        assert_eq!(cluster.role_reason(N1), why);
    }
}

/// §5.1: "If a candidate or leader discovers that its term is out of date, it immediately reverts to follower
/// state."
#[test]
fn candidate_becomes_follower_after_reply_with_later_term() {
    for reply in replies() {
        let mut cluster = Cluster::of(3);
        cluster.campaign(N1);
        cluster.inject(N2, N1, 5, reply);
        assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Follower, 5));
    }
}

/// §5.1
#[test]
fn old_leader_steps_down_after_heartbeat_of_new_leader() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.campaign(N2);
    cluster.deliver_only_among(&[N2, N3]);
    assert_eq!((cluster.role(N1), cluster.role(N2)), (Role::Leader, Role::Leader));
    assert_eq!((cluster.term(N1), cluster.term(N2)), (1, 2));
    cluster.run_timers(N2, 50);
    cluster.deliver_all();
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Follower, 2));
    assert_eq!(cluster.nodes[&N1].leader(), Some(N2));
}

/// §5.1: "If a server receives a request with a stale term number, it rejects the request." The refusal
/// carries the current term, so that the sender can catch up.
#[test]
fn request_from_older_term_is_refused_with_current_term() {
    let cases = [
        (append(LogId::ZERO, &[1], 1), refused(0, LogId::ZERO)),
        (heartbeat(0), heartbeat_reply(0)),
        (vote_request(log_id(9, 9)), VOTE_REFUSED),
        (Message::PreVote { last: log_id(9, 9) }, PRE_VOTE_REFUSED),
    ];
    for (request, refusal) in cases {
        let mut cluster = Cluster::of(3);
        cluster.restart_with_disk(N1, 4, None, &[2, 2]);
        cluster.inject(N2, N1, 3, request);
        let answer = cluster.messages.pop_front().unwrap();
        assert_eq!((answer.to, answer.term, answer.message), (N2, Term(4), refusal));
        assert_eq!((cluster.log_terms(N1), cluster.commit_index(N1)), (vec![2, 2], 0));
        assert_eq!(cluster.nodes[&N1].vote(), None);
        assert_eq!(cluster.nodes[&N1].leader(), None);
    }
}

/// §5.1
#[test]
fn reply_from_older_term_is_dropped() {
    let answers = [
        accepted(1),
        refused(1, LogId::ZERO),
        heartbeat_reply(1),
        VOTE_GRANTED,
        PRE_VOTE_GRANTED,
    ];
    for answer in answers {
        let mut cluster = Cluster::of(3);
        cluster.restart_with_disk(N1, 3, None, &[]);
        cluster.campaign(N1);
        cluster.inject(N2, N1, 3, answer.clone());
        assert_eq!(cluster.role(N1), Role::Candidate, "{answer:?}");
        let why = DropReason::TermOver {
            theirs: Term(3),
            ours: Term(4),
        };
        assert_eq!(cluster.drop_reason(N1), Some(why));
    }
}

/// §5.2
#[test]
fn each_election_raises_term_by_one() {
    let mut cluster = Cluster::of(3);
    for term in 1..=4 {
        cluster.campaign(N1);
        assert_eq!((cluster.term(N1), cluster.nodes[&N1].vote()), (term, Some(N1)));
    }
    let raised = cluster.count_events(N1, |event| matches!(event, Event::TermRaised { by: N1, .. }));
    assert_eq!(raised, 4);
}
