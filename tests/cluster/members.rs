//! Tests for membership changes in a running cluster (§6; dissertation §4).

use raft_sim::raft::{Change, RoleReason, Step, Transition};
use raft_sim::{Action, EntryText, Event, EventKind, Index, NodeId, Observed, SubmissionState};
use raftarium_tests::{A, B, C, D, E, TestCluster};

const F: NodeId = NodeId(6);

fn change(sim: &mut TestCluster, change: Change) {
    let node = sim.cluster.leader().expect("a leader");
    sim.act(Action::ChangeMembers { node, change });
}

fn voters(sim: &TestCluster, node: NodeId) -> Vec<NodeId> {
    sim.view(node).status.configuration.voters().to_vec()
}

/// A new node first copies the log as a learner. It counts towards the majority only after its promotion.
#[test]
fn node_joins_as_a_learner_and_is_promoted() {
    let mut sim = TestCluster::of(3, 4);
    let leader = sim.elect();
    for value in 0..20 {
        sim.submit(leader, &format!("set {value}"));
    }
    sim.run_for(300).act(Action::AddNode);
    let new = D;
    change(&mut sim, Change::one(Step::AddLearner(new)));
    sim.run_for(500);
    assert_eq!(sim.view(new).value, Some(("x".into(), Some(19))));
    assert_eq!(
        sim.cluster.running_and_majority(),
        (3, 2),
        "a learner does not count"
    );
    change(&mut sim, Change::one(Step::AddVoter(new)));
    sim.run_for(500);
    for node in [A, B, C, D] {
        assert_eq!(voters(&sim, node), [A, B, C, D]);
    }
    assert_eq!(sim.cluster.running_and_majority(), (4, 3));
    // A majority is three of four voters. With the leader stopped, this includes the new node.
    sim.stop(leader);
    sim.elect();
    sim.assert_no_violation();
}

/// While several voters change at once, a commit needs two majorities: one of the old voters, and one of the
/// new voters. The leader leaves this joint configuration automatically.
#[test]
fn joint_configuration_replaces_all_voters_at_once() {
    let mut sim = TestCluster::of(3, 9);
    let leader = sim.elect();
    sim.submit(leader, "set 1");
    for _ in 0..3 {
        sim.act(Action::AddNode);
    }
    let new = [D, E, F].map(Step::AddVoter);
    let old = [A, B, C].map(Step::Remove);
    change(&mut sim, Change::of(new.into_iter().chain(old)));
    let in_both = sim.view(leader).status.configuration;
    assert!(in_both.is_joint());
    assert_eq!((in_both.voters().len(), in_both.outgoing().len()), (3, 3));
    sim.run_for(3_000);
    let now = sim.cluster.leader().expect("one of the new ones leads");
    assert!([D, E, F].contains(&now));
    assert_eq!(voters(&sim, now), [D, E, F]);
    let removed = |record: &raft_sim::Record| {
        let stepped_down = Event::RoleChanged {
            from: raft_sim::Role::Leader,
            to: raft_sim::Role::Follower,
            term: sim.view(leader).status.term,
            why: RoleReason::Removed,
        };
        record.node == Some(leader) && record.what == EventKind::Node(stepped_down)
    };
    assert!(
        sim.cluster.journal().iter().any(removed),
        "the old leader led until it was done, and stepped down"
    );
    for node in [A, B, C] {
        sim.stop(node);
    }
    let write = sim.submit(now, "set 2");
    sim.run_for(500);
    assert!(matches!(sim.state(write), SubmissionState::Done { .. }));
    sim.assert_no_violation();
}

/// §6: in a joint configuration, a commit needs a majority of the old voters and a majority of the new
/// voters.
#[test]
fn joint_configuration_commits_nothing_without_both_majorities() {
    let mut sim = TestCluster::of(3, 2);
    let leader = sim.elect();
    for _ in 0..2 {
        sim.act(Action::AddNode);
    }
    let others = sim.all_but(&[leader, D, E]);
    let steps = vec![
        Step::AddVoter(D),
        Step::AddVoter(E),
        Step::Remove(others[0]),
        Step::Remove(others[1]),
    ];
    let transition = Transition::Joint { auto_leave: false };
    change(&mut sim, Change::Steps { steps, transition });
    sim.run_for(500);
    assert!(
        sim.view(leader).status.configuration.is_joint(),
        "nobody leaves it by itself"
    );
    sim.partition(&[&[D, E]]);
    let commit = sim.view(leader).status.commit;
    let held = sim.submit(leader, "set 1");
    sim.run_for(100);
    assert_eq!(
        sim.view(leader).status.commit,
        commit,
        "the old ones alone decide nothing"
    );
    sim.heal().run_for(1_500);
    let held = sim.state(held);
    assert!(
        matches!(
            held,
            SubmissionState::Done { .. } | SubmissionState::Superseded { .. }
        ),
        "{held:?}"
    );
    sim.elect();
    change(&mut sim, Change::LeaveJoint);
    sim.run_for(1_000);
    let leader = sim.cluster.leader().expect("a leader");
    assert!(!sim.view(leader).status.configuration.is_joint());
    sim.assert_no_violation();
}

/// A membership change takes effect as soon as its entry is in the log, so removing the entry must revert it
/// (known mistake 33).
#[test]
fn log_truncation_reverts_an_uncommitted_membership_change() {
    let mut sim = TestCluster::with(6, |settings| {
        settings.check_quorum = false;
        settings.pre_vote = false;
    });
    let old = sim.elect();
    sim.partition(&[&[old]]);
    let removed = sim.all_but(&[old])[0];
    change(&mut sim, Change::one(Step::Remove(removed)));
    assert_eq!(voters(&sim, old).len(), 4, "in force at once");
    sim.run_for(1_000).heal().run_for(1_000);
    assert_eq!(voters(&sim, old).len(), 5);
    let reverted = |record: &raft_sim::Record| {
        record.node == Some(old) && matches!(record.what, EventKind::Node(Event::MembershipReverted { .. }))
    };
    assert!(sim.cluster.journal().iter().any(reverted));
    sim.assert_no_violation();
}

/// The caller gets the error, and the log does not change (known mistake 37).
#[test]
fn invalid_membership_change_is_rejected_with_a_reason() {
    let mut sim = TestCluster::of(3, 1);
    let leader = sim.elect();
    let follower = sim.all_but(&[leader])[0];
    let mut refused = |node, change: Change| {
        let before = (sim.cluster.fingerprint(), sim.cluster.journal().end());
        let action = Action::ChangeMembers { node, change };
        let error = sim.cluster.act(action).expect_err("refused").to_string();
        assert_eq!((sim.cluster.fingerprint(), sim.cluster.journal().end()), before);
        error
    };
    let error = refused(follower, Change::one(Step::Remove(leader)));
    assert!(error.contains("not the leader"), "{error}");
    let error = refused(leader, Change::one(Step::AddVoter(leader)));
    assert!(
        error.contains("changes nothing") || error.contains("nothing"),
        "{error}"
    );
    let error = refused(leader, Change::of([A, B, C].map(Step::Remove)));
    assert!(error.contains("voter"), "{error}");
    let error = refused(leader, Change::LeaveJoint);
    assert!(error.contains("joint"), "{error}");
    let error = refused(leader, Change::one(Step::AddVoter(D)));
    assert_eq!(error, "there is no node 4; nodes are numbered from 1 to 3");
}

#[test]
fn text_of_a_membership_entry_lists_the_members() {
    let mut sim = TestCluster::of(3, 1);
    sim.elect();
    change(&mut sim, Change::one(Step::Remove(C)));
    sim.run_for(300);
    let leader = sim.cluster.leader().expect("a leader");
    let entry = sim.cluster.entry(leader, Index(2)).expect("the change");
    let EntryText::Configuration(configuration) = &entry.text else {
        panic!("{entry:?}");
    };
    assert_eq!(configuration.voters(), [A, B]);
    assert_eq!(entry.text.to_string(), "the members A and B");
}
