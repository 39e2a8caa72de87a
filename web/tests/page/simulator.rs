//! The core and the simulator, compiled to WebAssembly.

use raft_sim::{Action, SubmissionState, generate};
use raftarium_tests::{TestCluster, random_rules};
use wasm_bindgen_test::wasm_bindgen_test;

/// crates/raft-sim/tests/replay.rs compares native runs with the same file.
const FINGERPRINTS: &str = include_str!("../../../crates/raft-sim/tests/fingerprints.txt");

#[wasm_bindgen_test]
fn runs_have_the_same_fingerprints_as_in_the_native_build() {
    assert_eq!(FINGERPRINTS.lines().count() as u64, generate::KEPT);
    for (number, line) in (0..).zip(FINGERPRINTS.lines()) {
        let recording = generate::reference_recording(number);
        assert_eq!(format!("{number} {}", recording.fingerprint), line);
        let cluster = recording.replay().expect("a new recording replays");
        assert_eq!(cluster.fingerprint(), recording.fingerprint);
    }
}

#[wasm_bindgen_test]
fn random_rules_decide_as_in_the_native_build() {
    assert_eq!(random_rules::digest(), random_rules::DIGEST);
}

#[wasm_bindgen_test]
fn committed_entry_survives_a_stopped_leader() {
    let mut play = TestCluster::of(5, 1);
    let first = play.elect();
    let write = play.submit(first, "set x 5");
    play.run_for(300);
    assert!(matches!(play.state(write), SubmissionState::Done { .. }));
    play.stop(first);
    assert_ne!(play.elect(), first);
    play.run_for(300).assert_no_violation();
    for node in play.all_but(&[first]) {
        assert_eq!(play.view(node).value, Some(("x".into(), Some(5))));
    }
}

#[wasm_bindgen_test]
fn follower_behind_a_cut_link_catches_up_when_the_link_heals() {
    let mut play = TestCluster::of(3, 1);
    let leader = play.elect();
    let follower = play.all_but(&[leader])[0];
    play.act(Action::CutBoth {
        a: leader,
        b: follower,
    });
    let write = play.submit(leader, "set x 5");
    play.run_for(100);
    assert!(matches!(play.state(write), SubmissionState::Done { .. }));
    assert_eq!(play.view(follower).value, None);
    play.heal().run_for(2_000).assert_no_violation();
    assert_eq!(play.view(follower).value, Some(("x".into(), Some(5))));
}
