//! Tests for client sessions: a retried command is applied exactly once (§8; dissertation §6.3).

use raft_sim::{Action, EntryText, Micros, Observed, PacketKind, SubmissionState};
use raftarium_tests::TestCluster;

fn retrying_cluster(sessions: bool, seed: u64) -> TestCluster {
    TestCluster::with(seed, |settings| {
        settings.nodes = 3;
        settings.client.retry_after = Some(Micros::from_millis(200));
        settings.client.sessions = sessions;
    })
}

/// Sends `add 1` and drops every answer for a second, so that the client retries. Returns the final value.
fn add_while_answers_are_lost(sessions: bool) -> Option<i64> {
    let mut sim = retrying_cluster(sessions, 4);
    let leader = sim.elect();
    if sessions {
        // Open the session with a first command, before answers are dropped.
        sim.submit(leader, "set y 1");
        sim.run_for(500);
    }
    sim.act(Action::Submit {
        node: leader,
        command: "add 1".into(),
    });
    for _ in 0..1_000 {
        let is_answer = |kind| matches!(kind, PacketKind::Answer(_));
        let answers: Vec<_> = sim
            .cluster
            .messages()
            .filter(|message| is_answer(message.kind))
            .collect();
        for answer in answers {
            sim.act(Action::DropMessage { name: answer.name });
        }
        sim.run_for(1);
    }
    sim.run_for(2_000);
    let settled = sim
        .cluster
        .submissions()
        .last()
        .is_some_and(|last| matches!(last.state, SubmissionState::Done { .. }));
    assert!(settled);
    sim.assert_no_violation();
    sim.cluster.machine(leader).and_then(|machine| machine.get("x"))
}

#[test]
fn session_prevents_a_retried_command_from_being_applied_twice() {
    assert_eq!(add_while_answers_are_lost(true), Some(1));
    let without = add_while_answers_are_lost(false);
    assert!(without > Some(1), "{without:?}");
}

/// The log contains an entry that opens the session, before the entry with the first command.
#[test]
fn client_opens_a_session_before_its_first_command() {
    let mut sim = retrying_cluster(true, 2);
    let leader = sim.elect();
    sim.act(Action::Submit {
        node: leader,
        command: "set 5".into(),
    });
    let state = |sim: &TestCluster| sim.cluster.submissions().last().map(|last| last.state.clone());
    assert_eq!(state(&sim), Some(SubmissionState::Registering));
    sim.run_for(500);
    assert!(matches!(state(&sim), Some(SubmissionState::Done { .. })));
    let texts = [2, 3].map(|index| sim.cluster.entry(leader, raft_sim::Index(index)).unwrap().text);
    assert_eq!(texts[0], EntryText::Register);
    assert_eq!(texts[1].to_string(), "set x 5");
    sim.assert_no_violation();
}

/// A snapshot contains the sessions, so a node that restarts from it knows which commands were already
/// applied.
#[test]
fn command_applied_before_a_snapshot_is_not_applied_again() {
    for seed in 0..10 {
        let mut sim = TestCluster::with(seed, |settings| {
            settings.nodes = 3;
            settings.client.retry_after = Some(Micros::from_millis(150));
            settings.client.sessions = true;
            settings.snapshots.every = Some(3);
            settings.snapshots.keep = 0;
        });
        sim.elect();
        for round in 0..12 {
            let node = sim.cluster.leader().unwrap_or(raftarium_tests::A);
            sim.act(Action::Submit {
                node,
                command: format!("add n{round} 1"),
            });
            sim.run_for(45);
            // The node that received the command crashes and restarts from its snapshot.
            sim.stop(node).run_for(150).restart(node).run_for(250);
        }
        sim.run_for(2_000);
        let machine = sim.cluster.machine(raftarium_tests::A).expect("a machine");
        let counted: Vec<_> = machine.iter().collect();
        assert_eq!(counted.len(), 12, "seed {seed}: {counted:?}");
        assert!(
            counted.iter().all(|(_, value)| *value == 1),
            "seed {seed}: {counted:?}"
        );
        sim.assert_no_violation();
    }
}
