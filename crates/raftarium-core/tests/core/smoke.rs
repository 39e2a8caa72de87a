//! The shortest successful runs: elect a leader, commit a command.

use crate::support::*;
use raftarium_core::{Outcome, Role, Ticket};

#[test]
fn three_nodes_elect_leader_and_commit_command() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    assert_eq!([N2, N3].map(|node| cluster.role(node)), [Role::Follower; 2]);
    cluster.propose(N1, "a").unwrap();
    cluster.deliver_all();
    assert_eq!([N1, N2, N3].map(|node| cluster.commit_index(node)), [2; 3]);
    assert_eq!(
        cluster.applied[&N3].last(),
        Some(&(log_id(1, 2), Some(b"a".to_vec())))
    );
    assert_eq!(cluster.replies, [(Ticket(1), Outcome::Applied(log_id(1, 2)))]);
}

#[test]
fn single_node_elects_itself_and_commits_command() {
    let mut cluster = Cluster::with_config(1, |config| config.pre_vote = true);
    cluster.run_timers(N1, 301);
    assert_eq!(cluster.role(N1), Role::Leader);
    cluster.propose(N1, "a").unwrap();
    assert_eq!(cluster.commit_index(N1), 2);
}

#[test]
fn leader_is_elected_with_pre_vote_and_check_quorum() {
    let mut cluster = Cluster::with_config(5, |config| {
        config.pre_vote = true;
        config.check_quorum = true;
    });
    cluster.elect(N3);
    assert_eq!(cluster.term(N1), 1);
}
