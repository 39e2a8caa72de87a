//! Tests for partitions: two leaders, a minority that cannot commit, and what happens to its entries (§5.3,
//! §5.4).

use raft_sim::raft::RoleReason;
use raft_sim::{Action, Event, EventKind, Observed, Role, SubmissionState};
use raftarium_tests::Play;

/// Elects a leader, and then separates it and one follower from the other three nodes. Returns the old
/// leader, this follower and the others. Without check-quorum, the old leader does not step down.
fn old_leader_in_the_minority(check_quorum: bool) -> (Play, [raft_sim::NodeId; 5]) {
    let mut play = Play::with(21, |settings| {
        settings.check_quorum = check_quorum;
        settings.pre_vote = check_quorum;
    });
    let old = play.elect();
    let others = play.all_but(&[old]);
    let cast = [old, others[0], others[1], others[2], others[3]];
    play.partition(&[&cast[..2], &cast[2..]]);
    (play, cast)
}

/// §5.2: two leaders at the same time are safe, because they have different terms and only one has a
/// majority.
#[test]
fn only_the_leader_with_a_majority_commits_during_a_partition() {
    let (mut play, [old, with_old, third, ..]) = old_leader_in_the_minority(false);
    let majority_elects = play.until(3_000, |cluster| {
        cluster.leader().is_some_and(|leader| leader != old)
    });
    assert!(majority_elects);
    let new = play.cluster.leader().unwrap();
    play.run_for(300);
    let mut both = play.leaders();
    both.sort_unstable();
    let mut expected = vec![old, new];
    expected.sort_unstable();
    assert_eq!(both, expected);

    let lost = play.submit(old, "set x 1");
    let accepted = play.submit(new, "set 2");
    play.run_for(400);
    let last = play.view(old).status.last.index;
    let entry = play.cluster.entry(old, last).unwrap();
    assert!(!entry.committed, "the minority's entry is not committed");
    assert_eq!(play.log(with_old), ["set x 1"]);
    assert!(matches!(play.state(lost), SubmissionState::Waiting { .. }));
    assert!(matches!(play.state(accepted), SubmissionState::Done { .. }));
    assert_eq!(play.view(third).value, Some(("x".into(), Some(2))));

    play.heal().run_for(1_000);
    for node in play.all_but(&[]) {
        assert_eq!(
            play.log(node),
            ["set x 2"],
            "the minority's entry is gone everywhere"
        );
    }
    assert!(
        matches!(play.state(lost), SubmissionState::Superseded { .. }),
        "{:?}",
        play.state(lost)
    );
    play.assert_no_violation();
}

/// Dissertation §6.2: a leader steps down if it does not hear from a majority for an election timeout.
#[test]
fn leader_in_the_minority_steps_down_within_two_election_timeouts() {
    let (mut play, [old, ..]) = old_leader_in_the_minority(true);
    let timeout = play.cluster.settings().election_timeout_min;
    let in_time = play.until(2 * timeout.0 / 1_000, |cluster| {
        cluster.role(old) != Some(Role::Leader)
    });
    assert!(in_time);
    let why = play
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
    play.assert_no_violation();
}

/// One follower receives no messages from the leader, and another cannot reply to it.
#[test]
fn cluster_keeps_working_with_links_cut_in_one_direction() {
    for seed in 0..10 {
        let mut play = Play::of(5, seed);
        let leader = play.elect();
        let others = play.all_but(&[leader]);
        play.act(Action::Cut {
            from: leader,
            to: others[0],
        });
        play.act(Action::Cut {
            from: others[1],
            to: leader,
        });
        play.run_for(3_000);
        let write = play.submit(play.cluster.leader().unwrap_or(leader), "set 9");
        play.run_for(1_500);
        assert!(
            matches!(play.state(write), SubmissionState::Done { .. }),
            "seed {seed}: {:?}",
            play.state(write)
        );
        play.assert_no_violation();
    }
}

/// Dissertation §9.6: thanks to pre-vote, a node that was isolated does not disturb the leader when it
/// returns.
#[test]
fn isolated_node_rejoins_with_an_unchanged_term() {
    let mut play = Play::of(5, 2);
    let leader = play.elect();
    let away = play.all_but(&[leader])[0];
    let term = play.view(leader).status.term;
    play.partition(&[&[away]]).run_for(3_000);
    play.heal().run_for(1_000);
    assert_eq!(play.leaders(), [leader]);
    assert_eq!(play.view(away).status.term, term);
}

/// If there is no leader, the page shows how many voters are running, and how many are needed for a majority.
#[test]
fn no_leader_is_elected_while_three_of_five_nodes_are_stopped() {
    let mut play = Play::of(5, 8);
    let leader = play.elect();
    let others = play.all_but(&[leader]);
    play.stop(leader).stop(others[0]).stop(others[1]).run_for(5_000);
    assert_eq!(play.leaders(), []);
    assert_eq!(play.cluster.running_and_majority(), (2, 3));
}
