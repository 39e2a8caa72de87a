//! Check-quorum: a leader steps down if no majority responds, and followers ignore vote requests while they
//! hear from a leader (dissertation §6.2, §4.2.3).

use crate::support::*;
use raftarium_core::{Config, Input, Instant, Message, Micros, Role, RoleReason, VoteRefusal};

fn check_quorum(config: &mut Config) {
    config.check_quorum = true;
}

const ELECTION_TIMEOUT_MIN: Micros = Micros::from_millis(150);

/// Dissertation §6.2: "a leader in Raft steps down if an election timeout elapses without a successful round
/// of heartbeats to a majority of its cluster".
#[test]
fn leader_steps_down_after_election_timeout_without_majority() {
    let mut cluster = Cluster::with_config(5, check_quorum);
    cluster.elect(N1);
    let elected = cluster.now;
    cluster.run_timers(N1, 149);
    assert_eq!(cluster.role(N1), Role::Leader);
    cluster.run_timers(N1, 1);
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Follower, 1));
    assert_eq!(cluster.now.since(elected), ELECTION_TIMEOUT_MIN);
    let why = RoleReason::NoQuorum {
        heard: 1,
        needed: 3,
        silence: ELECTION_TIMEOUT_MIN,
    };
    assert_eq!(cluster.role_reason(N1), why);
    assert_eq!(cluster.nodes[&N1].leader(), None);
}

/// Dissertation §6.2. The leader and two followers are a majority of five.
#[test]
fn leader_of_five_nodes_steps_down_unless_two_followers_reply() {
    for (responding, stays) in [(&[N2][..], false), (&[N2, N3][..], true)] {
        let mut cluster = Cluster::with_config(5, check_quorum);
        cluster.elect(N1);
        for round in 1..=20 {
            cluster.run_timers(N1, 50);
            for follower in responding {
                if cluster.role(N1) == Role::Leader {
                    cluster.inject(*follower, N1, 1, heartbeat_reply(round));
                }
            }
        }
        assert_eq!(
            cluster.role(N1) == Role::Leader,
            stays,
            "followers that reply: {responding:?}"
        );
    }
}

/// Dissertation §6.2. Replies from different heartbeat rounds count together.
#[test]
fn leader_steps_down_one_timeout_after_majority_last_replied() {
    let mut cluster = Cluster::with_config(5, check_quorum);
    cluster.elect(N1);
    cluster.run_timers(N1, 40);
    cluster.inject(N2, N1, 1, heartbeat_reply(1));
    cluster.run_timers(N1, 40);
    cluster.inject(N3, N1, 1, heartbeat_reply(1));
    cluster.run_timers(N1, 20);
    cluster.inject(N2, N1, 1, heartbeat_reply(2));
    // N2 last replied at 100 ms, and N3 at 80 ms. Together with N1, they count as a majority until 230 ms:
    // one election timeout (150 ms) after N3's reply.
    cluster.run_timers(N1, 129);
    assert_eq!(cluster.role(N1), Role::Leader);
    cluster.run_timers(N1, 1);
    let why = RoleReason::NoQuorum {
        heard: 2,
        needed: 3,
        silence: ELECTION_TIMEOUT_MIN,
    };
    assert_eq!((cluster.role(N1), cluster.role_reason(N1)), (Role::Follower, why));
}

/// A reply from an older term does not count, because it answers a message from that term.
#[test]
fn any_reply_of_current_term_shows_that_follower_is_reachable() {
    for (message, term, role) in [
        (heartbeat_reply(1), 2, Role::Leader),
        (accepted(1), 2, Role::Leader),
        (heartbeat_reply(1), 1, Role::Follower),
    ] {
        let mut cluster = Cluster::with_config(3, check_quorum);
        cluster.restart_with_disk(N1, 1, None, &[]);
        cluster.elect(N1);
        cluster.run_timers(N1, 100);
        cluster.inject(N2, N1, term, message.clone());
        cluster.run_timers(N1, 100);
        assert_eq!(cluster.role(N1), role, "after {message:?} of term {term}");
    }
}

/// Dissertation §6.2. With check-quorum, an isolated leader steps down, so that clients look for another one.
#[test]
fn isolated_leader_does_not_step_down_if_check_quorum_is_off() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.run_timers(N1, 10_000);
    assert_eq!(cluster.role(N1), Role::Leader);
    cluster.propose(N1, "a").unwrap();
    assert_eq!(cluster.commit_index(N1), 1);
}

/// A single node is a majority without any replies.
#[test]
fn single_node_stays_leader_if_check_quorum_is_on() {
    let mut cluster = Cluster::with_config(1, check_quorum);
    cluster.elect(N1);
    cluster.run_timers(N1, 10_000);
    assert_eq!(cluster.role(N1), Role::Leader);
}

/// Dissertation §4.2.3: "if a server receives a RequestVote request within the minimum election timeout of
/// hearing from a current leader, it does not update its term or grant its vote."
#[test]
fn follower_ignores_vote_requests_while_it_hears_its_leader() {
    for pre in [false, true] {
        let mut cluster = Cluster::with_config(3, check_quorum);
        cluster.elect(N1);
        let heard = cluster.now;
        let last = log_id(9, 9);
        let request = if pre {
            Message::PreVote { last }
        } else {
            vote_request(last)
        };
        cluster.now = Instant(heard.0 + ELECTION_TIMEOUT_MIN.0 - 1);
        cluster.inject(N3, N2, 5, request.clone());
        assert_eq!((cluster.term(N2), cluster.nodes[&N2].leader()), (1, Some(N1)));
        assert!(cluster.messages_from(N2).is_empty());
        let why = VoteRefusal::HearsLeader {
            leader: N1,
            heard: Micros(ELECTION_TIMEOUT_MIN.0 - 1),
            timeout: ELECTION_TIMEOUT_MIN,
        };
        assert_eq!(cluster.refusal_reason(N2), Some(why));
        cluster.advance_clock(1);
        cluster.inject(N3, N2, 5, request);
        assert_eq!(
            cluster.messages_from(N2).len(),
            1,
            "N2 should answer after an election timeout without a heartbeat"
        );
    }
}

/// Dissertation §4.2.3. If the leader adopted the later term, a removed node could force it to step down.
#[test]
fn leader_ignores_vote_requests_while_majority_replies() {
    let mut cluster = Cluster::with_config(3, check_quorum);
    cluster.elect(N1);
    cluster.inject(N3, N1, 5, vote_request(log_id(9, 9)));
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Leader, 1));
    assert!(cluster.messages_from(N1).is_empty());
}

/// Without check-quorum, a leader may not notice that it has lost its majority, so followers must be free to
/// replace it.
#[test]
fn follower_votes_while_it_hears_leader_if_check_quorum_is_off() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.inject(N3, N2, 5, vote_request(log_id(9, 9)));
    assert_eq!((cluster.term(N2), cluster.nodes[&N2].vote()), (5, Some(N3)));
}

/// The candidate has raised its term while the others ignored it. Its reply to a heartbeat makes the leader
/// adopt that term. etcd: `TestFreeStuckCandidateWithCheckQuorum`.
#[test]
fn ignored_candidate_rejoins_after_leader_heartbeat() {
    let mut cluster = Cluster::with_config(3, check_quorum);
    cluster.elect(N1);
    for _ in 0..3 {
        cluster.campaign(N3);
        cluster.deliver_all();
    }
    assert_eq!(
        (cluster.role(N3), cluster.term(N3), cluster.term(N1)),
        (Role::Candidate, 4, 1)
    );
    cluster.run_timers(N1, 50);
    cluster.deliver_all();
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Follower, 4));
    cluster.advance_clock(150);
    cluster.elect(N1);
    assert_eq!((cluster.role(N3), cluster.term(N3)), (Role::Follower, 5));
}

/// Dissertation §6.2
#[test]
fn only_majority_side_of_partition_keeps_its_leader() {
    let mut cluster = Cluster::with_config(5, check_quorum);
    cluster.elect(N1);
    let majority = [N3, N4, N5];
    cluster.advance_clock(150);
    cluster.campaign(N3);
    cluster.deliver_only_among(&majority);
    assert_eq!((cluster.role(N1), cluster.role(N3)), (Role::Leader, Role::Leader));
    for _ in 0..10 {
        cluster.advance_clock(50);
        for (leader, side) in [(N1, &[N1, N2][..]), (N3, &majority[..])] {
            cluster.input(leader, Input::Timeout).unwrap();
            cluster.deliver_only_among(side);
        }
    }
    assert_ne!(cluster.role(N1), Role::Leader);
    assert_eq!(cluster.role(N3), Role::Leader);
}

/// All links are cut except those of N2. The leader N1 reaches only N2, so it has to step down and N2 has to
/// take over, although N2 still hears N1.
#[test]
fn node_that_reaches_majority_replaces_leader_without_quorum() {
    let mut cluster = Cluster::with_config(5, |config| (config.pre_vote, config.check_quorum) = (true, true));
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.deliver_all();
    let cut_off = cluster.now;
    while cluster.now.since(cut_off) < Micros(10 * 300_000) {
        let deadlines = cluster
            .nodes
            .iter()
            .map(|(id, node)| (node.deadline().unwrap(), *id));
        let (deadline, next) = deadlines.min().unwrap();
        let wait = deadline.since(cluster.now);
        cluster.run_timers(next, wait.0.div_ceil(1_000));
        cluster.deliver(involving(N2));
        cluster.messages.clear();
        let is_leader = cluster.role(N2) == Role::Leader;
        if is_leader && cluster.propose(N2, "b").is_ok() {
            cluster.deliver(involving(N2));
            break;
        }
    }
    let committed = [N1, N2, N3, N4, N5].map(|node| cluster.commit_index(node));
    assert!(
        committed.iter().filter(|commit| **commit >= 4).count() >= 3,
        "three nodes should commit N2's command: {committed:?}"
    );
}

/// A follower that has heard from a leader ignores vote requests for an election timeout, unless its host
/// makes it forget that leader.
#[test]
fn follower_votes_immediately_after_host_makes_it_forget_leader() {
    let mut cluster = Cluster::with_config(3, |config| config.check_quorum = true);
    cluster.elect(N1);
    cluster.campaign(N2);
    cluster.deliver_only_among(&[N2, N3]);
    assert_eq!(cluster.role(N2), Role::Candidate);
    cluster.input(N3, Input::ForgetLeader).unwrap();
    cluster.campaign(N2);
    cluster.deliver_only_among(&[N2, N3]);
    assert_eq!(cluster.role(N2), Role::Leader);
}
