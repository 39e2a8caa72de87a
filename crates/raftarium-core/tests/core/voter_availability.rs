//! Voter availability: a leader refuses a membership change if too few of the new voters respond
//! (dissertation §4.2.1).

use crate::support::*;
use raftarium_core::{Change, ChangeError, Input, LogId, Message, NodeId, Round, Step, Ticket};

fn change_by_n1(cluster: &mut Cluster, step: Step) -> Result<LogId, ChangeError> {
    let (now, node) = (cluster.now, cluster.nodes.get_mut(&N1).unwrap());
    node.change_membership(now, Ticket(99), &Change::one(step))
}

const fn too_few_voters(answering: usize, needed: usize) -> Result<LogId, ChangeError> {
    Err(ChangeError::NoMajorityAnswers { answering, needed })
}

fn cluster_with_leader_n1(nodes: u32) -> Cluster {
    let mut cluster = Cluster::of(nodes);
    cluster.elect(N1);
    cluster
}

/// Makes N1 send heartbeats for 350 ms, which is longer than any election timeout. Only messages between
/// `nodes` arrive.
fn run_for_350_ms_with(cluster: &mut Cluster, nodes: &[NodeId]) {
    for _ in 0..7 {
        cluster.run_timers(N1, 50);
        cluster.deliver_only_among(nodes);
    }
}

#[test]
fn single_node_refuses_to_add_unreachable_voter() {
    let mut cluster = cluster_with_leader_n1(1);
    let refused = change_by_n1(&mut cluster, Step::AddVoter(N2));
    assert_eq!(refused, too_few_voters(1, 2));
    assert_eq!(
        refused.unwrap_err().to_string(),
        "after this change only 1 of the voters would answer, and a majority is 2: add new nodes as learners first, and \
         make them voters once they hold the log"
    );
    assert_eq!(cluster.log_terms(N1), [1]);
    cluster.propose(N1, "x").unwrap();
    assert_eq!(
        cluster.commit_index(N1),
        2,
        "N1 should still be able to commit alone"
    );
}

#[test]
fn single_node_refuses_to_promote_learner_with_empty_log() {
    let mut cluster = cluster_with_leader_n1(1);
    change_by_n1(&mut cluster, Step::AddLearner(N2)).unwrap();
    cluster.run_timers(N1, 60);
    // The learner answers a heartbeat, but no append has reached it.
    cluster.inject(N2, N1, 1, Message::HeartbeatReply { round: Round(1) });
    assert_eq!(cluster.commit_index(N1), 2);
    assert_eq!(
        change_by_n1(&mut cluster, Step::AddVoter(N2)),
        too_few_voters(1, 2)
    );
}

#[test]
fn single_node_promotes_learner_with_up_to_date_log() {
    let mut cluster = cluster_with_leader_n1(1);
    cluster.join(N2);
    change_by_n1(&mut cluster, Step::AddLearner(N2)).unwrap();
    cluster.input(N1, Input::Timeout).unwrap();
    cluster.deliver_all();
    assert_eq!(change_by_n1(&mut cluster, Step::AddVoter(N2)), Ok(log_id(1, 3)));
    cluster.input(N1, Input::Timeout).unwrap();
    cluster.deliver_all();
    assert_eq!((cluster.commit_index(N1), cluster.commit_index(N2)), (3, 3));
}

/// The three old voters are a majority of the four voters after the change.
#[test]
fn three_nodes_accept_new_voter_that_has_not_responded() {
    assert_eq!(
        change_by_n1(&mut cluster_with_leader_n1(3), Step::AddVoter(N4)),
        Ok(log_id(1, 2))
    );
}

#[test]
fn leader_refuses_to_remove_the_only_reachable_follower() {
    let mut cluster = cluster_with_leader_n1(3);
    run_for_350_ms_with(&mut cluster, &[N1, N2]);
    assert_eq!(change_by_n1(&mut cluster, Step::Remove(N2)), too_few_voters(1, 2));
    assert_eq!(
        change_by_n1(&mut cluster, Step::AddVoter(N4)),
        too_few_voters(2, 3)
    );
    assert!(change_by_n1(&mut cluster, Step::Remove(N3)).is_ok());
}

#[test]
fn forced_change_skips_availability_check() {
    let mut cluster = cluster_with_leader_n1(1);
    let (now, node) = (cluster.now, cluster.nodes.get_mut(&N1).unwrap());
    let change_by_n1 = Change::one(Step::AddVoter(N2));
    assert_eq!(
        node.force_membership(now, Ticket(1), &change_by_n1),
        Ok(log_id(1, 2))
    );
}

/// Otherwise, retiring N2 right after a transfer would leave N1 with a dead N3, and no leader could be elected.
#[test]
fn new_leader_does_not_count_a_voter_that_has_not_answered() {
    let mut cluster = Cluster::of(3);
    cluster.campaign(N1);
    cluster.deliver_only_among(&[N1, N2]);
    assert_eq!(change_by_n1(&mut cluster, Step::Remove(N2)), too_few_voters(1, 2));
    cluster.run_heartbeats(N1, 1);
    assert!(change_by_n1(&mut cluster, Step::Remove(N2)).is_ok());
}

#[test]
fn leader_does_not_count_a_voter_that_it_has_just_added() {
    let mut cluster = cluster_with_leader_n1(2);
    cluster
        .change_members(N1, &Change::one(Step::AddVoter(N3)))
        .unwrap();
    cluster.deliver_only_among(&[N1, N2]);
    assert_eq!(change_by_n1(&mut cluster, Step::Remove(N2)), too_few_voters(1, 2));
}
