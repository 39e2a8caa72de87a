//! Tests for the core's rules. Each stored run belongs to one rule, and violates an invariant only if that
//! rule is switched off.
//!
//! `tests/counterexamples/NAME.json` is the smallest known run for the rule NAME. It was created by `raftarium mutants
//! --keep` or `raftarium exhaust`, or by hand. Rules that no invariant depends on have no run.
//!
//! After a change of the core's version, `RAFTARIUM_WRITE=1 cargo test -p raftarium-tests --test compatibility counterexamples`
//! updates the runs for that version.

use raft_sim::Replay;
use raft_sim::mutants::{self, Mutant};
use raft_sim::{Recording, Settings};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

fn directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("counterexamples")
}

/// Stored runs with the names of their rules.
fn counterexamples() -> Vec<(String, Recording)> {
    let mut counterexamples = Vec::new();
    for entry in std::fs::read_dir(directory()).expect("the directory of counterexamples") {
        let path = entry.expect("an entry").path();
        if path.extension().is_none_or(|extension| extension != "json") {
            continue;
        }
        let rule = path
            .file_stem()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        let text = std::fs::read_to_string(&path).expect("readable");
        let mut recording = Recording::from_json(&text).unwrap_or_else(|error| panic!("{rule}: {error}"));
        if recording.is_of_another_core() && std::env::var_os("RAFTARIUM_WRITE").is_some() {
            let played = recording.play().unwrap_or_else(|error| panic!("{rule}: {error}"));
            recording = played.recording;
            std::fs::write(&path, recording.to_json() + "\n").expect("written");
        }
        counterexamples.push((rule, recording));
    }
    counterexamples.sort_by(|(one, _), (other, _)| one.cmp(other));
    counterexamples
}

fn mutant(rule: &str) -> &'static Mutant {
    Mutant::named(rule).unwrap_or_else(|| panic!("there is no rule {rule}"))
}

#[test]
fn stored_run_violates_expected_invariant_if_its_raft_rule_is_disabled() {
    let mut others = Vec::new();
    for (rule, recording) in counterexamples() {
        let off: Vec<_> = mutants::off_in(&recording.settings)
            .map(|mutant| mutant.name)
            .collect();
        assert_eq!(off, [rule.as_str()]);
        let cluster = recording
            .replay()
            .unwrap_or_else(|error| panic!("{rule}: {error}"));
        let first = cluster
            .violations()
            .next()
            .map(|(_, violation)| violation.invariant());
        let expected = mutant(&rule).invariants;
        if !first.is_some_and(|invariant| expected.contains(&invariant)) {
            others.push(format!("{rule} breaks {first:?}, of {expected:?}"));
        }
    }
    assert!(
        others.is_empty(),
        "differs from the table of mutants:\n{}",
        others.join("\n")
    );
}

/// Shrunk runs often have an action and an event at the same instant. Every way to replay a run must handle
/// them in the same order.
#[test]
fn every_way_to_replay_a_stored_run_gives_the_same_final_state() {
    for (rule, recording) in counterexamples() {
        let mut player = raft_sim::Player::new(&recording).expect("a valid recording");
        while player.step().unwrap_or_else(|error| panic!("{rule}: {error}")) {}
        assert_eq!(player.agrees(), Some(true), "{rule}, step by step");
        let mut run = raft_sim::Run::open(&recording).expect("a valid recording");
        let steps = recording.replay().map_or(0, |cluster| cluster.events()) + recording.actions.len() as u64;
        for _ in 0..steps {
            if run.agrees() != Some(true) {
                run.step_event();
            }
        }
        assert_eq!(run.agrees(), Some(true), "{rule}, by single events");
        let mut run = raft_sim::Run::open(&recording).expect("a valid recording");
        run.advance_to(recording.end.at);
        assert_eq!(run.recording().actions, recording.actions, "{rule}, at once");
        assert_eq!(
            run.cluster().violations().next().map(|(event, _)| event),
            recording
                .replay()
                .ok()
                .and_then(|cluster| cluster.violations().next().map(|(event, _)| event)),
            "{rule}, at once"
        );
    }
}

#[test]
fn stored_run_violates_no_invariant_if_its_raft_rule_is_enabled() {
    for (rule, recording) in counterexamples() {
        let on = |settings: &mut Settings| mutant(&rule).switch_on(settings);
        let mut player = Replay::of(&recording, on).expect("settings in their range");
        assert!(player.finish(Recording::EVENTS_MAX), "{rule}");
        let broken: Vec<_> = player.cluster().violations().collect();
        assert!(broken.is_empty(), "{rule}, kept: {broken:?}");
    }
}

#[test]
fn each_raft_rule_has_stored_violation_or_reason_why_none_exists() {
    let stored: BTreeSet<_> = counterexamples().into_iter().map(|(rule, _)| rule).collect();
    for mutant in Mutant::ALL {
        let reasons = [stored.contains(mutant.name), mutant.equivalent.is_some()];
        let count = reasons.iter().filter(|reason| **reason).count();
        assert_eq!(count, 1, "{}: kept, equivalent: {reasons:?}", mutant.name);
    }
}
