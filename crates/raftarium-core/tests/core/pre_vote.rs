//! Pre-vote: a node asks whether it could win before it starts an election (dissertation §9.6).

use crate::support::*;
use raftarium_core::{
    Config, DropReason, Event, Input, LogId, Message, MessageKind, Role, RoleReason, Term, VoteRefusal,
};

fn with_pre_vote(config: &mut Config) {
    config.pre_vote = true;
}

fn with_pre_vote_and_check_quorum(config: &mut Config) {
    config.pre_vote = true;
    config.check_quorum = true;
}

fn pre_vote_request(last: LogId) -> Message {
    Message::PreVote { last }
}

/// Dissertation §9.6
#[test]
fn pre_vote_does_not_change_term_or_vote_or_write_to_disk() {
    let mut cluster = Cluster::with_config(3, with_pre_vote);
    cluster.disks_are_instant = false;
    cluster.campaign(N1);
    assert_eq!(
        (cluster.role(N1), cluster.term(N1), cluster.nodes[&N1].vote()),
        (Role::PreCandidate, 0, None)
    );
    cluster.deliver(of_kind(MessageKind::PreVote));
    assert_eq!((cluster.term(N2), cluster.nodes[&N2].vote()), (0, None));
    assert!(cluster.disks.values().all(|disk| disk.queue.is_empty()));
    let replies: Vec<_> = cluster
        .messages
        .iter()
        .map(|envelope| (envelope.term, &envelope.message))
        .collect();
    assert_eq!(
        replies,
        [(Term(1), &PRE_VOTE_GRANTED), (Term(1), &PRE_VOTE_GRANTED)],
        "a grant should have the term of the planned election"
    );
}

/// Dissertation §9.6. The node's own pre-vote counts too. etcd: `TestPreVoteFromAnyState`.
#[test]
fn majority_of_pre_votes_starts_election() {
    let mut cluster = Cluster::with_config(5, with_pre_vote);
    cluster.campaign(N1);
    cluster.messages.clear();
    cluster.inject(N2, N1, 1, PRE_VOTE_GRANTED);
    assert_eq!(cluster.role(N1), Role::PreCandidate);
    cluster.inject(N3, N1, 1, PRE_VOTE_GRANTED);
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Candidate, 1));
    assert_eq!(
        cluster.role_reason(N1),
        RoleReason::WonPreVote { yes: 3, needed: 3 }
    );
    assert_eq!(
        cluster.messages_from(N1).len(),
        4,
        "N1 should request real votes from the four others"
    );
}

#[test]
fn duplicate_pre_vote_counts_once() {
    let mut cluster = Cluster::with_config(5, with_pre_vote);
    cluster.campaign(N1);
    cluster.inject(N2, N1, 1, PRE_VOTE_GRANTED);
    cluster.inject(N2, N1, 1, PRE_VOTE_GRANTED);
    assert_eq!(cluster.role(N1), Role::PreCandidate);
}

/// A pre-vote has no lasting effect, so the request may name an entry that a crash could still lose.
#[test]
fn pre_vote_request_does_not_wait_for_disk() {
    let mut cluster = Cluster::with_config(3, with_pre_vote);
    cluster.disks_are_instant = false;
    cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1], 0));
    cluster.messages.clear();
    cluster.campaign(N1);
    assert_eq!(
        cluster.messages_from(N1),
        [&pre_vote_request(log_id(1, 1)), &pre_vote_request(log_id(1, 1))]
    );
}

/// §5.4.1. A voter would refuse its vote for the same reason, and a pre-vote must predict the vote.
#[test]
fn pre_vote_is_refused_if_log_is_outdated() {
    let mut cluster = Cluster::with_config(3, with_pre_vote);
    cluster.restart_with_disk(N1, 2, None, &[1, 2]);
    cluster.inject(N2, N1, 3, pre_vote_request(log_id(1, 9)));
    assert_eq!(cluster.messages_from(N1), [&PRE_VOTE_REFUSED]);
    assert_eq!(
        cluster.messages[0].term,
        Term(2),
        "a refusal should have the voter's current term"
    );
    let why = VoteRefusal::LogBehind {
        theirs: log_id(1, 9),
        ours: log_id(2, 2),
    };
    assert_eq!(cluster.refusal_reason(N1), Some(why));
}

/// Dissertation §9.6: an isolated server "would not be able to increment its term", so "it will not cause
/// disruptions" when it returns.
#[test]
fn isolated_node_keeps_its_term_and_rejoins_without_election() {
    let mut cluster = Cluster::with_config(3, with_pre_vote_and_check_quorum);
    cluster.elect(N1);
    for _ in 0..20 {
        cluster.run_timers(N1, 50);
        cluster.deliver_only_among(&[N1, N2]);
        cluster.run_timers(N3, 50);
        cluster.messages.clear();
    }
    assert_eq!((cluster.role(N3), cluster.term(N3)), (Role::PreCandidate, 1));
    cluster.campaign(N3);
    cluster.run_timers(N1, 50);
    cluster.deliver_all();
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Leader, 1));
    assert_eq!(
        (cluster.role(N3), cluster.nodes[&N3].leader()),
        (Role::Follower, Some(N1))
    );
}

/// Dissertation §9.6. This is the problem that pre-vote solves.
#[test]
fn returning_node_deposes_leader_if_pre_vote_is_off() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    for _ in 0..5 {
        cluster.campaign(N3);
        cluster.messages.clear();
    }
    cluster.run_timers(N1, 50);
    cluster.deliver_all();
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Follower, 6));
}

/// If each grant restarted the timer, a node that repeats its requests could prevent the others from
/// replacing a failed leader.
#[test]
fn granting_pre_votes_does_not_restart_election_timer() {
    let mut cluster = Cluster::with_config(5, with_pre_vote);
    cluster.elect(N1);
    cluster.run_timers(N1, 50);
    cluster.deliver_all();
    cluster.messages.clear();
    let deadline = cluster.nodes[&N2].deadline().unwrap();
    while cluster.now < deadline {
        cluster.inject(N5, N2, 2, pre_vote_request(log_id(1, 1)));
        assert_eq!(cluster.nodes[&N2].deadline(), Some(deadline));
        cluster.advance_clock(5);
    }
    assert!(
        cluster.messages_from(N2).len() > 20,
        "N2 should have granted the pre-votes"
    );
    cluster.messages.clear();
    cluster.input(N2, Input::Timeout).unwrap();
    cluster.deliver(not(sent_to(N1)));
    assert_eq!((cluster.role(N2), cluster.term(N2)), (Role::Leader, 2));
}

/// etcd: `TestCandidateDeliversPreCandidateSelfVoteAfterBecomingCandidate`.
#[test]
fn candidate_does_not_count_late_pre_votes_as_votes() {
    let mut cluster = Cluster::with_config(5, with_pre_vote);
    cluster.campaign(N1);
    cluster.messages.clear();
    cluster.inject(N2, N1, 1, PRE_VOTE_GRANTED);
    cluster.inject(N3, N1, 1, PRE_VOTE_GRANTED);
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Candidate, 1));
    for voter in [N2, N3, N5] {
        cluster.inject(voter, N1, 1, PRE_VOTE_GRANTED);
    }
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Candidate, 1));
    let role = Role::Candidate;
    assert_eq!(cluster.drop_reason(N1), Some(DropReason::NotAsked { role }));
    for voter in [N2, N3] {
        cluster.inject(voter, N1, 1, VOTE_GRANTED);
    }
    assert_eq!(cluster.role(N1), Role::Leader);
    cluster.inject(N5, N1, 2, PRE_VOTE_GRANTED);
    assert_eq!(
        (cluster.role(N1), cluster.term(N1)),
        (Role::Leader, 1),
        "a pre-vote grant for a later term should not raise the leader's term"
    );
}

/// A late answer to an earlier request must not count for the current one.
#[test]
fn pre_vote_counts_only_for_requested_term() {
    let mut cluster = Cluster::with_config(3, with_pre_vote);
    cluster.campaign(N1);
    cluster.restart_with_disk(N1, 4, None, &[]);
    cluster.campaign(N1);
    for term in [1, 4, 6] {
        cluster.inject(N2, N1, term, PRE_VOTE_GRANTED);
        assert_eq!(
            (cluster.role(N1), cluster.term(N1)),
            (Role::PreCandidate, 4),
            "after a grant for term {term}"
        );
    }
    cluster.inject(N2, N1, 5, PRE_VOTE_GRANTED);
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Candidate, 5));
}

/// N3 has a later term but a shorter log, so it cannot win. Its refusals must contain the later term, or N1
/// cannot win either. etcd: `TestPreVoteMigrationCanCompleteElection`, `TestPreVoteWithSplitVote`.
#[test]
fn node_with_later_term_and_shorter_log_does_not_block_elections() {
    for check_quorum in [false, true] {
        let mut cluster = if check_quorum {
            Cluster::with_config(3, with_pre_vote_and_check_quorum)
        } else {
            Cluster::with_config(3, with_pre_vote)
        };
        cluster.restart_with_disk(N1, 1, None, &[1, 1, 1]);
        cluster.restart_with_disk(N3, 5, None, &[1]);
        // N2 is unreachable.
        for _ in 0..2 {
            for candidate in [N3, N1] {
                if cluster.role(N1) != Role::Leader {
                    cluster.campaign(candidate);
                    cluster.deliver_only_among(&[N1, N3]);
                    assert_ne!(cluster.role(N3), Role::Leader);
                }
            }
        }
        assert_eq!(
            (cluster.role(N1), cluster.term(N1)),
            (Role::Leader, 6),
            "check-quorum {check_quorum}"
        );
        assert_eq!(cluster.log_terms(N3), [1, 1, 1, 6]);
    }
}

/// If followers ignored heartbeats from older terms, leader and follower would never agree on a term again.
/// etcd: `TestNodeWithSmallerTermCanCompleteElection`.
#[test]
fn leader_learns_later_term_from_follower_reply() {
    let mut cluster = Cluster::with_config(3, with_pre_vote_and_check_quorum);
    cluster.elect(N1);
    cluster.restart_with_disk(N3, 7, None, &[1]);
    cluster.run_timers(N1, 50);
    cluster.deliver_all();
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Follower, 7));
    cluster.advance_clock(200);
    cluster.campaign(N1);
    cluster.deliver_all();
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Leader, 8));
}

/// The follower has recently heard from its leader, so it refuses pre-votes to other nodes. But if that
/// leader itself requests a pre-vote, it has stepped down, so the follower grants it.
#[test]
fn follower_grants_pre_vote_to_its_own_former_leader() {
    let mut cluster = Cluster::with_config(3, with_pre_vote_and_check_quorum);
    cluster.elect(N1);
    // N3 is down. N2 receives every heartbeat, but its replies are lost, so the leader steps down.
    while cluster.role(N1) == Role::Leader {
        cluster.run_timers(N1, 50);
        cluster.deliver(sent_to(N2));
        cluster.messages.clear();
    }
    assert!(matches!(cluster.role_reason(N1), RoleReason::NoQuorum { .. }));
    assert_eq!(cluster.nodes[&N2].leader(), Some(N1));
    cluster.campaign(N1);
    cluster.deliver_only_among(&[N1, N2]);
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Leader, 2));
}

#[test]
fn pre_candidate_returns_to_follower_when_it_hears_its_leader() {
    for message in [heartbeat(0), append(log_id(1, 1), &[], 0)] {
        let mut cluster = Cluster::with_config(3, with_pre_vote);
        cluster.elect(N1);
        cluster.campaign(N2);
        assert_eq!(cluster.role(N2), Role::PreCandidate);
        cluster.inject(N1, N2, 1, message);
        assert_eq!((cluster.role(N2), cluster.term(N2)), (Role::Follower, 1));
        assert_eq!(cluster.role_reason(N2), RoleReason::HeardLeader { leader: N1 });
    }
}

/// Unlike a vote, a pre-vote can be granted to several nodes.
#[test]
fn pre_candidates_grant_each_other_pre_votes() {
    let mut cluster = Cluster::with_config(3, with_pre_vote);
    cluster.campaign(N1);
    cluster.campaign(N2);
    cluster.deliver(of_kind(MessageKind::PreVote));
    let granted = cluster
        .messages
        .iter()
        .filter(|envelope| envelope.message == PRE_VOTE_GRANTED)
        .count();
    assert_eq!(granted, 4);
}

#[test]
fn pre_candidate_returns_to_follower_after_refusals() {
    let mut cluster = Cluster::with_config(3, with_pre_vote);
    cluster.restart_with_disk(N2, 1, None, &[1]);
    cluster.restart_with_disk(N3, 1, None, &[1]);
    cluster.restart_with_disk(N1, 1, None, &[]);
    cluster.campaign(N1);
    cluster.deliver_all();
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Follower, 1));
    assert_eq!(
        cluster.role_reason(N1),
        RoleReason::LostElection { no: 2, needed: 2 }
    );
    let counted = cluster.count_events(N1, |event| matches!(event, Event::VoteCounted { pre: true, .. }));
    assert_eq!(counted, 3);
}
