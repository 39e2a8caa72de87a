//! Replay tests: a recording always leads to the same run.

use raft_sim::{Action, Recording, ReplayError, Run, Settings};
use raftarium_tests::{A, C, at};

fn run_with_faults() -> Run {
    let mut run = Run::new(Settings::default(), 77).unwrap();
    run.advance_to(at(600));
    run.act(Action::Submit {
        node: A,
        command: "set 1".into(),
    })
    .unwrap();
    run.advance_to(at(750));
    run.act(Action::Partition {
        groups: vec![vec![A, C]],
    })
    .unwrap();
    run.act(Action::Submit {
        node: C,
        command: "add 4".into(),
    })
    .unwrap();
    run.advance_to(at(2_500));
    run.act(Action::MendAll).unwrap();
    run.advance_to(at(4_000));
    run
}

#[test]
fn replayed_recording_has_same_fingerprint() {
    let run = run_with_faults();
    let recording = run.recording();
    let cluster = recording.replay().unwrap();
    assert_eq!(cluster.fingerprint(), run.cluster().fingerprint());
    assert_eq!(Recording::from_json(&recording.to_json()).unwrap(), recording);
}

#[test]
fn new_action_in_a_run_does_not_change_an_earlier_copy() {
    let run = run_with_faults();
    let mut other = Run::open(&run.recording()).unwrap();
    other.advance_to(at(3_000));
    let mut old = other.thinned(4);
    other.act(Action::Stop { node: C }).unwrap();
    other.advance_to(at(4_000));
    assert_ne!(other.cluster().fingerprint(), run.cluster().fingerprint());
    old.seek(at(4_000));
    assert_eq!(
        old.cluster().fingerprint(),
        run.cluster().fingerprint(),
        "what was kept beside it is the old run"
    );
}

#[test]
fn seeking_back_and_forth_does_not_change_a_run() {
    let mut run = run_with_faults();
    let fingerprint = run.cluster().fingerprint();
    for millis in [0, 3_999, 750, 751, 2_500, 1, 600] {
        run.seek(at(millis));
        assert_eq!(run.cluster().stamp().at, at(millis));
        run.seek(at(4_000));
        assert_eq!(run.cluster().fingerprint(), fingerprint, "by way of {millis} ms");
    }
    let events = run.cluster().events();
    for back in 1..=40 {
        assert!(run.step_back());
        assert_eq!(run.cluster().events(), events - back);
    }
    for _ in 0..40 {
        assert!(run.step_event());
    }
    run.seek(at(4_000));
    assert_eq!(run.cluster().fingerprint(), fingerprint);
}

#[test]
fn seeking_back_restores_every_earlier_state() {
    let mut straight = Run::new(Settings::default(), 5).unwrap();
    let mut checkpoints = Vec::new();
    for millis in (0..1_500).step_by(7) {
        straight.advance_to(at(millis));
        checkpoints.push((millis, straight.cluster().fingerprint()));
    }
    for (millis, fingerprint) in checkpoints.into_iter().rev() {
        straight.seek(at(millis));
        assert_eq!(straight.cluster().fingerprint(), fingerprint, "at {millis} ms");
    }
}

#[test]
fn recording_with_a_changed_seed_is_rejected() {
    let mut recording = run_with_faults().recording();
    recording.seed ^= 1;
    let refused = recording.replay().map(|cluster| cluster.fingerprint());
    assert!(
        matches!(
            refused,
            Err(ReplayError::Diverged { .. } | ReplayError::NoSuchPlace { .. } | ReplayError::Action { .. })
        ),
        "{refused:?}"
    );
}
