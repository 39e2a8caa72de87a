//! Tests for partitions: two leaders, a minority that cannot commit, and what happens to its entries (§5.3,
//! §5.4).

use raft_sim::raft::RoleReason;
use raft_sim::{Action, Event, EventKind, Observed, Role, SubmissionState};
use raftarium_tests::TestCluster;

/// Elects a leader, and then separates it and one follower from the other three nodes. Returns the old
/// leader, this follower and the others. Without check-quorum, the old leader does not step down.
fn old_leader_in_the_minority(check_quorum: bool) -> (TestCluster, [raft_sim::NodeId; 5]) {
    let mut sim = TestCluster::with(21, |settings| {
        settings.check_quorum = check_quorum;
        settings.pre_vote = check_quorum;
    });
    let old = sim.elect();
    let others = sim.all_but(&[old]);
    let nodes = [old, others[0], others[1], others[2], others[3]];
    sim.partition(&[&nodes[..2], &nodes[2..]]);
    (sim, nodes)
}

/// §5.2: two leaders at the same time are safe, because they have different terms and only one has a
/// majority.
#[test]
fn only_the_leader_with_a_majority_commits_during_a_partition() {
    let (mut sim, [old, old_follower, third, ..]) = old_leader_in_the_minority(false);
    let majority_elects = sim.until(3_000, |cluster| {
        cluster.leader().is_some_and(|leader| leader != old)
    });
    assert!(majority_elects);
    let new = sim.cluster.leader().unwrap();
    sim.run_for(300);
    let mut both = sim.leaders();
    both.sort_unstable();
    let mut expected = vec![old, new];
    expected.sort_unstable();
    assert_eq!(both, expected);

    let lost = sim.submit(old, "set x 1");
    let accepted = sim.submit(new, "set 2");
    sim.run_for(400);
    let last = sim.view(old).status.last.index;
    let entry = sim.cluster.entry(old, last).unwrap();
    assert!(!entry.committed, "the minority's entry is not committed");
    assert_eq!(sim.log(old_follower), ["set x 1"]);
    assert!(matches!(sim.state(lost), SubmissionState::Waiting { .. }));
    assert!(matches!(sim.state(accepted), SubmissionState::Done { .. }));
    assert_eq!(sim.view(third).value, Some(("x".into(), Some(2))));

    sim.heal().run_for(1_000);
    for node in sim.all_but(&[]) {
        assert_eq!(
            sim.log(node),
            ["set x 2"],
            "the minority's entry is gone everywhere"
        );
    }
    assert!(
        matches!(sim.state(lost), SubmissionState::Superseded { .. }),
        "{:?}",
        sim.state(lost)
    );
    sim.assert_no_violation();
}

/// Dissertation §6.2: a leader steps down if it does not hear from a majority for an election timeout.
#[test]
fn leader_in_the_minority_steps_down_within_two_election_timeouts() {
    let (mut sim, [old, ..]) = old_leader_in_the_minority(true);
    let timeout = sim.cluster.settings().election_timeout_min;
    let in_time = sim.until(2 * timeout.0 / 1_000, |cluster| {
        cluster.role(old) != Some(Role::Leader)
    });
    assert!(in_time);
    let why = sim
        .cluster
        .journal()
        .iter()
        .rev()
        .find_map(|record| match &record.what {
            EventKind::Node(Event::RoleChanged {
                why,
                from: Role::Leader,
                ..
            }) => Some((record.node, *why)),
            _ => None,
        });
    let (node, why) = why.expect("a leader stepped down");
    assert_eq!(node, Some(old));
    assert!(
        matches!(
            why,
            RoleReason::NoQuorum {
                heard: 2,
                needed: 3,
                ..
            }
        ),
        "{why:?}"
    );
    sim.assert_no_violation();
}

/// One follower receives no messages from the leader, and another cannot reply to it.
#[test]
fn cluster_keeps_working_with_links_cut_in_one_direction() {
    for seed in 0..10 {
        let mut sim = TestCluster::of(5, seed);
        let leader = sim.elect();
        let others = sim.all_but(&[leader]);
        sim.act(Action::Cut {
            from: leader,
            to: others[0],
        });
        sim.act(Action::Cut {
            from: others[1],
            to: leader,
        });
        sim.run_for(3_000);
        let write = sim.submit(sim.cluster.leader().unwrap_or(leader), "set 9");
        sim.run_for(1_500);
        assert!(
            matches!(sim.state(write), SubmissionState::Done { .. }),
            "seed {seed}: {:?}",
            sim.state(write)
        );
        sim.assert_no_violation();
    }
}

/// Dissertation §9.6: thanks to pre-vote, a node that was isolated does not disturb the leader when it
/// returns.
#[test]
fn isolated_node_rejoins_with_an_unchanged_term() {
    let mut sim = TestCluster::of(5, 2);
    let leader = sim.elect();
    let away = sim.all_but(&[leader])[0];
    let term = sim.view(leader).status.term;
    sim.partition(&[&[away]]).run_for(3_000);
    sim.heal().run_for(1_000);
    assert_eq!(sim.leaders(), [leader]);
    assert_eq!(sim.view(away).status.term, term);
}

/// If there is no leader, the page shows how many voters are running, and how many are needed for a majority.
#[test]
fn no_leader_is_elected_while_three_of_five_nodes_are_stopped() {
    let mut sim = TestCluster::of(5, 8);
    let leader = sim.elect();
    let others = sim.all_but(&[leader]);
    sim.stop(leader).stop(others[0]).stop(others[1]).run_for(5_000);
    assert_eq!(sim.leaders(), []);
    assert_eq!(sim.cluster.running_and_majority(), (2, 3));
}
