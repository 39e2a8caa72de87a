//! Tests for membership changes in a running cluster (§6; dissertation §4).

use raft_sim::raft::{Change, RoleReason, Step, Transition};
use raft_sim::{Action, EntryText, Event, EventKind, Index, NodeId, Observed, SubmissionState};
use raftarium_tests::{A, B, C, D, E, Play};

const F: NodeId = NodeId(6);

fn change(play: &mut Play, change: Change) {
    let node = play.cluster.leader().expect("a leader");
    play.act(Action::ChangeMembers { node, change });
}

fn voters(play: &Play, node: NodeId) -> Vec<NodeId> {
    play.view(node).status.configuration.voters().to_vec()
}

/// A new node first copies the log as a learner. It counts towards the majority only after its promotion.
#[test]
fn node_joins_as_a_learner_and_is_promoted() {
    let mut play = Play::of(3, 4);
    let leader = play.elect();
    for value in 0..20 {
        play.submit(leader, &format!("set {value}"));
    }
    play.run_for(300).act(Action::AddNode);
    let new = D;
    change(&mut play, Change::one(Step::AddLearner(new)));
    play.run_for(500);
    assert_eq!(play.view(new).value, Some(("x".into(), Some(19))));
    assert_eq!(
        play.cluster.running_and_majority(),
        (3, 2),
        "a learner does not count"
    );
    change(&mut play, Change::one(Step::AddVoter(new)));
    play.run_for(500);
    for node in [A, B, C, D] {
        assert_eq!(voters(&play, node), [A, B, C, D]);
    }
    assert_eq!(play.cluster.running_and_majority(), (4, 3));
    // A majority is three of four voters. With the leader stopped, this includes the new node.
    play.stop(leader);
    play.elect();
    play.assert_no_violation();
}

/// While several voters change at once, a commit needs two majorities: one of the old voters, and one of the
/// new voters. The leader leaves this joint configuration automatically.
#[test]
fn joint_configuration_replaces_all_voters_at_once() {
    let mut play = Play::of(3, 9);
    let leader = play.elect();
    play.submit(leader, "set 1");
    for _ in 0..3 {
        play.act(Action::AddNode);
    }
    let new = [D, E, F].map(Step::AddVoter);
    let old = [A, B, C].map(Step::Remove);
    change(&mut play, Change::of(new.into_iter().chain(old)));
    let in_both = play.view(leader).status.configuration;
    assert!(in_both.is_joint());
    assert_eq!((in_both.voters().len(), in_both.outgoing().len()), (3, 3));
    play.run_for(3_000);
    let now = play.cluster.leader().expect("one of the new ones leads");
    assert!([D, E, F].contains(&now));
    assert_eq!(voters(&play, now), [D, E, F]);
    let removed = |record: &raft_sim::Record| {
        let stepped_down = Event::RoleChanged {
            from: raft_sim::Role::Leader,
            to: raft_sim::Role::Follower,
            term: play.view(leader).status.term,
            why: RoleReason::Removed,
        };
        record.node == Some(leader) && record.what == EventKind::Node(stepped_down)
    };
    assert!(
        play.cluster.journal().iter().any(removed),
        "the old leader led until it was done, and stepped down"
    );
    for node in [A, B, C] {
        play.stop(node);
    }
    let write = play.submit(now, "set 2");
    play.run_for(500);
    assert!(matches!(play.state(write), SubmissionState::Done { .. }));
    play.assert_no_violation();
}

/// §6: in a joint configuration, a commit needs a majority of the old voters and a majority of the new
/// voters.
#[test]
fn joint_configuration_commits_nothing_without_both_majorities() {
    let mut play = Play::of(3, 2);
    let leader = play.elect();
    for _ in 0..2 {
        play.act(Action::AddNode);
    }
    let others = play.all_but(&[leader, D, E]);
    let steps = vec![
        Step::AddVoter(D),
        Step::AddVoter(E),
        Step::Remove(others[0]),
        Step::Remove(others[1]),
    ];
    let transition = Transition::Joint { auto_leave: false };
    change(&mut play, Change::Steps { steps, transition });
    play.run_for(500);
    assert!(
        play.view(leader).status.configuration.is_joint(),
        "nobody leaves it by itself"
    );
    play.partition(&[&[D, E]]);
    let commit = play.view(leader).status.commit;
    let held = play.submit(leader, "set 1");
    play.run_for(100);
    assert_eq!(
        play.view(leader).status.commit,
        commit,
        "the old ones alone decide nothing"
    );
    play.heal().run_for(1_500);
    let held = play.state(held);
    assert!(
        matches!(
            held,
            SubmissionState::Done { .. } | SubmissionState::Superseded { .. }
        ),
        "{held:?}"
    );
    play.elect();
    change(&mut play, Change::LeaveJoint);
    play.run_for(1_000);
    let leader = play.cluster.leader().expect("a leader");
    assert!(!play.view(leader).status.configuration.is_joint());
    play.assert_no_violation();
}

/// A membership change takes effect as soon as its entry is in the log, so removing the entry must revert it
/// (known mistake 33).
#[test]
fn log_truncation_reverts_an_uncommitted_membership_change() {
    let mut play = Play::with(6, |settings| {
        settings.check_quorum = false;
        settings.pre_vote = false;
    });
    let old = play.elect();
    play.partition(&[&[old]]);
    let gone = play.all_but(&[old])[0];
    change(&mut play, Change::one(Step::Remove(gone)));
    assert_eq!(voters(&play, old).len(), 4, "in force at once");
    play.run_for(1_000).heal().run_for(1_000);
    assert_eq!(voters(&play, old).len(), 5);
    let reverted = |record: &raft_sim::Record| {
        record.node == Some(old) && matches!(record.what, EventKind::Node(Event::MembershipReverted { .. }))
    };
    assert!(play.cluster.journal().iter().any(reverted));
    play.assert_no_violation();
}

/// The caller gets the error, and the log does not change (known mistake 37).
#[test]
fn invalid_membership_change_is_rejected_with_a_reason() {
    let mut play = Play::of(3, 1);
    let leader = play.elect();
    let follower = play.all_but(&[leader])[0];
    let mut refused = |node, change: Change| {
        let before = (play.cluster.fingerprint(), play.cluster.journal().end());
        let action = Action::ChangeMembers { node, change };
        let error = play.cluster.act(action).expect_err("refused").to_string();
        assert_eq!((play.cluster.fingerprint(), play.cluster.journal().end()), before);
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
    let mut play = Play::of(3, 1);
    play.elect();
    change(&mut play, Change::one(Step::Remove(C)));
    play.run_for(300);
    let leader = play.cluster.leader().expect("a leader");
    let entry = play.cluster.entry(leader, Index(2)).expect("the change");
    let EntryText::Configuration(configuration) = &entry.text else {
        panic!("{entry:?}");
    };
    assert_eq!(configuration.voters(), [A, B]);
    assert_eq!(entry.text.to_string(), "the members A and B");
}
