//! Property tests with random schedules of actions and faults.

use proptest::prelude::*;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use raft_sim::raft::random::{mix, within};
use raft_sim::{
    Action, DiskSettings, LinkSettings, Micros, NodeId, Observed, Run, Settings, SubmissionState,
};
use raftarium_tests::at;

/// Random actions, each with a waiting time in milliseconds before it.
fn steps(nodes: u32) -> impl Strategy<Value = Vec<(u64, Action)>> {
    let node = move || (1..=nodes).prop_map(NodeId);
    let action = prop_oneof![
        3 => node().prop_map(|node| Action::Stop { node }),
        4 => node().prop_map(|node| Action::Restart { node }),
        1 => node().prop_map(|node| Action::Pause { node }),
        2 => node().prop_map(|node| Action::Resume { node }),
        2 => node().prop_map(|node| Action::TimeOut { node }),
        2 => (node(), node()).prop_map(|(from, to)| Action::Cut { from, to }),
        2 => (node(), node()).prop_map(|(a, b)| Action::MendBoth { a, b }),
        2 => proptest::collection::vec(node(), 1..3).prop_map(|group| Action::Partition { groups: vec![group] }),
        3 => Just(Action::MendAll),
        6 => (node(), -9..9_i64).prop_map(|(node, by)| Action::Submit { node, command: format!("add {by}") }),
        1 => (0..300_000_u32).prop_map(|loss| Action::SetAllLinks {
            settings: LinkSettings { loss_per_million: loss, duplicate_per_million: loss / 2, ..LinkSettings::default() }
        }),
        1 => (node(), 0..60_u64).prop_map(|(node, flush)| Action::SetDisk {
            node,
            settings: DiskSettings { flush: Micros::from_millis(flush), jitter: Micros::ZERO }
        }),
    ];
    proptest::collection::vec((0..250_u64, action), 0..40)
}

/// Every test run has the same cases, because the seed is fixed. So failed cases need not be stored on disk.
fn runner(cases: u32) -> TestRunner {
    let config = Config {
        cases: sweep::cases(cases),
        failure_persistence: None,
        ..Config::default()
    };
    TestRunner::new_with_rng(config, TestRng::from_seed(RngAlgorithm::ChaCha, &[7; 32]))
}

fn run_schedule(nodes: u32, seed: u64, pre_vote: bool, steps: &[(u64, Action)]) -> Run {
    let settings = Settings {
        nodes,
        pre_vote,
        check_quorum: pre_vote,
        ..Settings::default()
    };
    let mut run = Run::new(settings, seed).unwrap();
    let mut now = 0;
    for (wait, action) in steps {
        now += wait;
        run.advance_to(at(now));
        // Ignore errors: the cluster refuses random actions that are impossible in its current state, and
        // does not change.
        let _ = run.act(action.clone());
    }
    run.advance_to(at(now + 500));
    run
}

#[test]
fn random_schedules_violate_no_invariant_and_can_be_replayed() {
    let strategy = (2..=5_u32, any::<u64>(), any::<bool>())
        .prop_flat_map(|(nodes, seed, pre_vote)| (Just((nodes, seed, pre_vote)), steps(nodes)));
    let result = runner(120).run(&strategy, |((nodes, seed, pre_vote), steps)| {
        let run = run_schedule(nodes, seed, pre_vote, &steps);
        prop_assert_eq!(run.cluster().violations().count(), 0);
        let recording = run.recording();
        prop_assert_eq!(recording.fingerprint, run.cluster().fingerprint());
        let again = recording
            .replay()
            .map_err(|error| TestCaseError::fail(error.to_string()))?;
        prop_assert_eq!(again.fingerprint(), run.cluster().fingerprint());
        Ok(())
    });
    result.unwrap();
}

#[test]
fn seeking_back_and_forth_does_not_change_a_random_run() {
    let strategy = (
        any::<u64>(),
        steps(3),
        proptest::collection::vec(0..4_000_u64, 1..5),
    );
    let result = runner(40).run(&strategy, |(seed, steps, seek_times)| {
        let mut run = run_schedule(3, seed, true, &steps);
        let (end, fingerprint) = (run.end(), run.cluster().fingerprint());
        for time in seek_times {
            run.seek(at(time).min(end));
            run.step_back();
            run.seek(end);
            prop_assert_eq!(run.cluster().fingerprint(), fingerprint);
        }
        Ok(())
    });
    result.unwrap();
}

/// Once all links are restored and all nodes are running, the cluster must soon elect a leader and answer a
/// command.
#[test]
fn cluster_recovers_after_all_faults_are_repaired() {
    let strategy = (any::<u64>(), steps(5));
    let result = runner(60).run(&strategy, |(seed, steps)| {
        let mut run = run_schedule(5, seed, true, &steps);
        let now = run.position().at.0 / 1_000;
        for node in (1..=5).map(NodeId) {
            let _ = run.act(Action::Restart { node });
            let _ = run.act(Action::Resume { node });
        }
        for action in [
            Action::MendAll,
            Action::SetAllLinks {
                settings: LinkSettings::default(),
            },
        ] {
            run.act(action).unwrap();
        }
        run.advance_to(at(now + 3_000));
        prop_assert!(run.cluster().leader().is_some(), "nobody leads");
        let node = NodeId(u32::try_from(within(mix(seed, 1), 1, 5)).unwrap());
        run.act(Action::Submit {
            node,
            command: "set 7".into(),
        })
        .unwrap();
        run.advance_to(at(now + 5_000));
        let last = run.cluster().submissions().last().map(|one| one.state.clone());
        prop_assert!(matches!(last, Some(SubmissionState::Done { .. })), "{:?}", last);
        prop_assert_eq!(run.cluster().violations().count(), 0);
        Ok(())
    });
    result.unwrap();
}
