//! Tests `raftarium export --as test`, which converts a recording to a Rust test. One exported test is stored
//! in tests/exported, where it is compiled and run.

use crate::raftarium;

const STORED_TEST_PATH: &str = "../../tests/exported/a_forgotten_vote.rs";
const RECORDING_PATH: &str = "../../tests/counterexamples/vote_is_persisted.json";

/// Removes the comment at the start, because its sentences come from the simulator and may change.
fn code(test: &str) -> String {
    let lines = test.lines().filter(|line| !line.starts_with("//!"));
    lines.collect::<Vec<_>>().join("\n")
}

/// The stored test differs in one line: it does not switch off the rule `vote_is_persisted`, so it passes.
#[test]
fn exported_test_has_the_same_code_as_the_stored_test() {
    let written = raftarium(&format!(
        "export {RECORDING_PATH} --as test --name a_forgotten_vote"
    ));
    assert_eq!(written.status, Some(0), "{}", written.err);
    let off = "const OFF: &[&str] = &[\"vote_is_persisted\"];";
    assert!(written.out.contains(off), "{}", written.out);
    let with_rule_on = written.out.replace(off, "const OFF: &[&str] = &[];");
    let stored = std::fs::read_to_string(STORED_TEST_PATH).expect("the kept test");
    assert_eq!(code(&with_rule_on), code(&stored));
    let comment = [
        "//! A run without the rule `vote_is_persisted`",
        "//!    193.156 ms  B starts an election",
    ];
    for line in comment {
        assert!(written.out.contains(line), "{line}: {}", written.out);
    }
}

#[test]
fn exported_test_expects_the_run_to_meet_the_goal() {
    let written = raftarium(&format!("export {RECORDING_PATH} --as test --goal split-vote"));
    assert!(
        written.out.contains("run.assert_shows(\"split-vote\");"),
        "{}",
        written.out
    );
    assert!(written.out.contains("fn a_kept_run()"), "{}", written.out);
}
