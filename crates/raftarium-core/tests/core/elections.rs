//! Elections: the conditions for campaigning, winning and losing (§5.2).

use crate::support::*;
use raftarium_core::{
    DropReason, Event, Input, Instant, LogId, MessageKind, Micros, NodeId, Role, RoleReason, TimerReason,
    VoteRefusal,
};

/// §5.2: "When servers start up, they begin as followers."
#[test]
fn node_restarts_as_follower_even_if_it_was_leader() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.restart(N1);
    assert_eq!(cluster.role(N1), Role::Follower);
    assert_eq!(cluster.role_reason(N1), RoleReason::Started);
    assert_eq!((cluster.term(N1), cluster.nodes[&N1].leader()), (1, None));
}

/// §5.2
#[test]
fn follower_campaigns_only_after_election_timeout() {
    let mut cluster = Cluster::of(3);
    let deadline = cluster.nodes[&N1].deadline().unwrap();
    cluster.now = Instant(deadline.0 - 1);
    cluster.input(N1, Input::Timeout).unwrap();
    assert_eq!(cluster.role(N1), Role::Follower);
    cluster.now = deadline;
    cluster.input(N1, Input::Timeout).unwrap();
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Candidate, 1));
    let timeout = Micros(deadline.0);
    assert_eq!(cluster.role_reason(N1), RoleReason::ElectionTimeout { timeout });
}

/// §5.2: "it increments its current term and transitions to candidate state. It then votes for itself and
/// issues RequestVote RPCs in parallel to each of the other servers".
#[test]
fn candidate_raises_term_votes_for_itself_and_requests_votes() {
    let mut cluster = Cluster::with_logs(&[&[1, 2], &[], &[]]);
    cluster.campaign(N1);
    assert_eq!((cluster.term(N1), cluster.nodes[&N1].vote()), (3, Some(N1)));
    let sent: Vec<_> = cluster
        .messages
        .iter()
        .map(|envelope| (envelope.to, &envelope.message))
        .collect();
    let request = vote_request(log_id(2, 2));
    assert_eq!(sent, [(N2, &request), (N3, &request)]);
}

/// §5.2. Each case contains the number of nodes, how many other nodes grant and refuse their vote, and the
/// candidate's role after that. etcd: `TestLeaderElectionInOneRoundRPC`.
#[test]
fn candidate_wins_with_majority_of_all_voters() {
    let cases: [(u32, u32, u32, Role); 12] = [
        (1, 0, 0, Role::Leader),
        (2, 0, 0, Role::Candidate),
        (2, 1, 0, Role::Leader),
        (3, 0, 0, Role::Candidate),
        (3, 1, 0, Role::Leader),
        (3, 1, 1, Role::Leader),
        (3, 0, 2, Role::Follower),
        (4, 1, 0, Role::Candidate),
        (4, 2, 0, Role::Leader),
        (4, 1, 2, Role::Follower),
        (5, 1, 2, Role::Candidate),
        (5, 2, 2, Role::Leader),
    ];
    for (nodes, grants, refusals, role) in cases {
        let mut cluster = Cluster::of(nodes);
        cluster.campaign(N1);
        for voter in (2..2 + grants).map(NodeId) {
            cluster.inject(voter, N1, 1, VOTE_GRANTED);
        }
        for voter in (2 + grants..2 + grants + refusals).map(NodeId) {
            cluster.inject(voter, N1, 1, VOTE_REFUSED);
        }
        assert_eq!(
            cluster.role(N1),
            role,
            "{nodes} nodes, {grants} grants, {refusals} refusals"
        );
    }
}

/// The network may deliver a message twice.
#[test]
fn duplicate_vote_counts_once() {
    let mut cluster = Cluster::of(5);
    cluster.campaign(N1);
    cluster.inject(N2, N1, 1, VOTE_GRANTED);
    cluster.inject(N2, N1, 1, VOTE_GRANTED);
    assert_eq!(cluster.role(N1), Role::Candidate);
    assert_eq!(cluster.drop_reason(N1), Some(DropReason::Overtaken));
    cluster.inject(N3, N1, 1, VOTE_GRANTED);
    assert_eq!(cluster.role(N1), Role::Leader);
    assert_eq!(
        cluster.role_reason(N1),
        RoleReason::WonElection { yes: 3, needed: 3 }
    );
}

/// A voter never changes its answer within a term. If a different answer arrives, the network or the voter is
/// faulty.
#[test]
fn candidate_ignores_vote_from_voter_that_has_refused_it() {
    let mut cluster = Cluster::of(3);
    cluster.campaign(N1);
    cluster.inject(N2, N1, 1, VOTE_REFUSED);
    cluster.inject(N2, N1, 1, VOTE_GRANTED);
    assert_eq!(cluster.role(N1), Role::Candidate);
}

/// §5.2
#[test]
fn candidate_counts_its_own_vote() {
    let mut cluster = Cluster::of(3);
    cluster.campaign(N1);
    assert_eq!(cluster.status(N1).votes, [(N1, true)]);
    cluster.inject(N3, N1, 1, VOTE_GRANTED);
    assert_eq!(cluster.role(N1), Role::Leader);
}

/// §5.2: "Each server will vote for at most one candidate in a given term, on a first-come-first-served
/// basis". The voter sends its vote again because the first reply may be lost. etcd: `TestFollowerVote`.
#[test]
fn voter_votes_for_one_candidate_per_term_and_resends_the_vote_on_request() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, 1, vote_request(LogId::ZERO));
    cluster.inject(N3, N1, 1, vote_request(LogId::ZERO));
    cluster.inject(N2, N1, 1, vote_request(LogId::ZERO));
    assert_eq!(cluster.messages_to(N2), [&VOTE_GRANTED, &VOTE_GRANTED]);
    assert_eq!(cluster.messages_to(N3), [&VOTE_REFUSED]);
    assert_eq!(
        cluster.refusal_reason(N1),
        Some(VoteRefusal::AlreadyVoted { vote: N2 })
    );
}

/// If stepping down cleared the vote, the node could vote twice in one term.
#[test]
fn candidate_that_follows_new_leader_does_not_vote_again_in_same_term() {
    let mut cluster = Cluster::of(3);
    cluster.campaign(N1);
    cluster.messages.clear();
    cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1], 0));
    assert_eq!(cluster.role(N1), Role::Follower);
    cluster.messages.clear();
    cluster.inject(N3, N1, 1, vote_request(log_id(1, 5)));
    assert_eq!(cluster.messages_from(N1), [&VOTE_REFUSED]);
    assert_eq!(
        cluster.refusal_reason(N1),
        Some(VoteRefusal::AlreadyVoted { vote: N1 })
    );
}

/// If losing an election cleared the vote, the node could vote twice in one term.
#[test]
fn candidate_that_lost_election_does_not_vote_again_in_same_term() {
    let mut cluster = Cluster::of(3);
    cluster.campaign(N1);
    cluster.inject(N2, N1, 1, VOTE_REFUSED);
    cluster.inject(N3, N1, 1, VOTE_REFUSED);
    assert_eq!(
        cluster.role_reason(N1),
        RoleReason::LostElection { no: 2, needed: 2 }
    );
    cluster.messages.clear();
    cluster.inject(N3, N1, 1, vote_request(LogId::ZERO));
    assert_eq!(cluster.messages_from(N1), [&VOTE_REFUSED]);
}

/// Even a follower that has not voted refuses, because a second candidate cannot win this term.
#[test]
fn follower_refuses_vote_if_term_already_has_leader() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, 4, append(LogId::ZERO, &[], 0));
    cluster.messages.clear();
    cluster.inject(N3, N1, 4, vote_request(LogId::ZERO));
    assert_eq!(cluster.messages_from(N1), [&VOTE_REFUSED]);
    assert_eq!(
        cluster.refusal_reason(N1),
        Some(VoteRefusal::LeaderKnown { leader: N2 })
    );
}

/// §5.2: "If the leader's term is at least as large as the candidate's current term, then the candidate
/// recognizes the leader as legitimate and returns to follower state." etcd: `TestCandidateFallback`.
#[test]
fn candidate_follows_leader_of_same_or_later_term() {
    for message in [append(LogId::ZERO, &[1], 0), heartbeat(0)] {
        for term in [1, 2] {
            let mut cluster = Cluster::of(3);
            cluster.campaign(N1);
            cluster.inject(N2, N1, term, message.clone());
            assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Follower, term));
            assert_eq!(cluster.nodes[&N1].leader(), Some(N2));
        }
    }
}

/// §5.2: "If the term in the RPC is smaller than the candidate's current term, then the candidate rejects the
/// RPC and continues in candidate state."
#[test]
fn candidate_ignores_append_from_older_term() {
    let mut cluster = Cluster::of(3);
    cluster.campaign(N1);
    cluster.campaign(N1);
    cluster.inject(N2, N1, 1, append(LogId::ZERO, &[1], 0));
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Candidate, 2));
    assert_eq!(cluster.log_terms(N1), [0; 0]);
}

/// §5.2
#[test]
fn next_timeout_resolves_split_vote() {
    let mut cluster = Cluster::of(3);
    for node in [N1, N2, N3] {
        cluster.campaign(node);
    }
    cluster.deliver_all();
    let leaders = [N1, N2, N3]
        .map(|node| cluster.role(node))
        .iter()
        .filter(|role| **role == Role::Leader)
        .count();
    assert_eq!(leaders, 0, "three candidates should split the vote");
    let first = [N1, N2, N3]
        .into_iter()
        .min_by_key(|node| cluster.nodes[node].deadline())
        .unwrap();
    cluster.now = cluster.nodes[&first].deadline().unwrap();
    cluster.input(first, Input::Timeout).unwrap();
    cluster.deliver_all();
    assert_eq!((cluster.role(first), cluster.term(first)), (Role::Leader, 2));
}

/// §5.2: "election timeouts are chosen randomly from a fixed interval". All nodes of this test have the same
/// seed, as in the simulator, and must still draw different timeouts.
#[test]
fn election_timeouts_are_random_per_node_and_within_range() {
    let mut cluster = Cluster::of(5);
    let mut drawn = Vec::new();
    for _ in 0..40 {
        for node in [N1, N2, N3, N4, N5] {
            cluster.campaign(node);
            let timer = cluster.status(node).election_timer.unwrap();
            drawn.push(timer.deadline.since(timer.started).0);
        }
    }
    assert!(drawn.iter().all(|timeout| (150_000..=300_000).contains(timeout)));
    assert!(drawn.iter().any(|timeout| *timeout < 165_000) && drawn.iter().any(|timeout| *timeout > 285_000));
    drawn.sort_unstable();
    drawn.dedup();
    assert!(
        drawn.len() > 190,
        "only {} of 200 timeouts are different",
        drawn.len()
    );
}

/// Figure 2: a follower campaigns if the timeout passes "without receiving AppendEntries RPC from current
/// leader or granting vote to candidate".
#[test]
fn granting_a_vote_restarts_election_timer() {
    let mut cluster = Cluster::of(3);
    let deadline = cluster.nodes[&N1].deadline().unwrap();
    cluster.advance_clock(10);
    cluster.inject(N2, N1, 1, vote_request(LogId::ZERO));
    assert_eq!(cluster.messages_from(N1), [&VOTE_GRANTED]);
    let later = deadline.plus(Micros::from_millis(10));
    assert_eq!(cluster.nodes[&N1].deadline(), Some(later));
    assert_eq!(timer_resets_for_vote(&cluster, N2), 1);
}

/// Figure 2. If a refusal restarted the timer, a node that cannot win could prevent the others from
/// campaigning.
#[test]
fn refusing_a_vote_does_not_restart_election_timer() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, 1, vote_request(LogId::ZERO));
    let deadline = cluster.nodes[&N1].deadline();
    cluster.advance_clock(10);
    cluster.inject(N3, N1, 1, vote_request(LogId::ZERO));
    assert_eq!(cluster.messages_to(N3), [&VOTE_REFUSED]);
    assert_eq!(cluster.nodes[&N1].deadline(), deadline);
    assert_eq!(timer_resets_for_vote(&cluster, N3), 0);
}

/// Counts how often N1 restarted its election timer because it voted for `candidate`.
fn timer_resets_for_vote(cluster: &Cluster, candidate: NodeId) -> usize {
    let voted = TimerReason::GaveVote { candidate };
    cluster.count_events(
        N1,
        |event| matches!(event, Event::ElectionTimerReset { why, .. } if *why == voted),
    )
}

/// §5.2: a leader of an older term must not delay the next election.
#[test]
fn append_from_older_term_does_not_restart_election_timer() {
    let mut cluster = Cluster::of(3);
    cluster.restart_with_disk(N1, 5, None, &[]);
    let deadline = cluster.nodes[&N1].deadline();
    cluster.advance_clock(10);
    cluster.inject(N2, N1, 4, append(LogId::ZERO, &[], 0));
    assert_eq!(cluster.nodes[&N1].deadline(), deadline);
}

/// §5.2: "each candidate will time out and start a new election".
#[test]
fn candidate_starts_new_election_if_vote_requests_are_lost() {
    let mut cluster = Cluster::of(3);
    cluster.campaign(N1);
    cluster.messages.clear();
    cluster.run_timers(N1, 300);
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Candidate, 2));
    cluster.deliver(of_kind(MessageKind::RequestVote));
    cluster.deliver(sent_to(N1));
    assert_eq!(cluster.role(N1), Role::Leader);
}

/// §5.2
#[test]
fn five_nodes_elect_leader_only_while_three_are_running() {
    let mut cluster = Cluster::of(5);
    let is_elected = |cluster: &mut Cluster, candidate, running: &[NodeId]| {
        // The first attempts may fail because the other nodes have already voted for themselves in that term.
        for _ in 0..3 {
            if cluster.role(candidate) != Role::Leader {
                cluster.campaign(candidate);
                cluster.deliver_only_among(running);
            }
        }
        cluster.role(candidate) == Role::Leader
    };
    assert!(
        !is_elected(&mut cluster, N1, &[N1]),
        "one of five nodes is running"
    );
    assert!(
        !is_elected(&mut cluster, N2, &[N1, N2]),
        "two of five nodes are running"
    );
    assert!(
        is_elected(&mut cluster, N3, &[N1, N2, N3]),
        "three of five nodes are running"
    );
    for _ in 0..3 {
        // N4 and N5 have just started. Once they answer heartbeats, the leader sends them the entries that
        // they lack.
        cluster.run_timers(N3, 50);
        cluster.deliver_only_among(&[N1, N2, N3, N4, N5]);
    }
    assert_eq!(
        cluster.role(N3),
        Role::Leader,
        "the leader should stay when the other nodes start"
    );
    assert!(cluster.nodes.values().all(|node| node.leader() == Some(N3)));
    cluster.restart(N3);
    assert!(
        is_elected(&mut cluster, N4, &[N1, N2, N4, N5]),
        "four of five nodes are running"
    );
    cluster.restart(N4);
    assert!(
        is_elected(&mut cluster, N5, &[N1, N2, N5]),
        "three of five nodes are running"
    );
    cluster.restart(N5);
    assert!(
        !is_elected(&mut cluster, N1, &[N1, N2]),
        "two of five nodes are running"
    );
    assert!(
        !is_elected(&mut cluster, N2, &[N1, N2]),
        "still, only two of five nodes are running"
    );
}

#[test]
fn follower_drops_vote_that_it_did_not_request() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, 1, vote_request(LogId::ZERO));
    cluster.inject(N2, N1, 1, VOTE_GRANTED);
    let role = Role::Follower;
    assert_eq!(cluster.role(N1), role);
    assert_eq!(cluster.drop_reason(N1), Some(DropReason::NotAsked { role }));
}

#[test]
fn candidate_drops_vote_from_non_member() {
    let mut cluster = Cluster::of(3);
    cluster.campaign(N1);
    cluster.inject(N5, N1, 1, VOTE_GRANTED);
    assert_eq!(cluster.role(N1), Role::Candidate);
    assert_eq!(cluster.drop_reason(N1), Some(DropReason::NotAMember));
}

/// A single node is a majority, so it sends no messages.
#[test]
fn single_node_becomes_leader_after_its_vote_is_on_disk() {
    for pre_vote in [false, true] {
        let mut cluster = if pre_vote {
            Cluster::with_config(1, |config| config.pre_vote = true)
        } else {
            Cluster::of(1)
        };
        cluster.disks_are_instant = false;
        cluster.run_timers(N1, 300);
        assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Candidate, 1));
        cluster.flush_writes(N1, 1);
        assert_eq!(cluster.role(N1), Role::Leader);
        assert!(cluster.messages.is_empty());
    }
}
