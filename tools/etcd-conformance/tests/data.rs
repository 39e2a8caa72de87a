//! Replays the tests of etcd's raft. They must be in `../shared/peers/etcd-raft` next to the checkout, or in
//! the directory whose path is in the environment variable RAFTARIUM_PEERS.

use std::io::Write;
use std::path::PathBuf;

/// Returns the directory with the tests. If it does not exist, prints that the test is skipped.
fn data() -> Option<PathBuf> {
    let beside = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../../shared/peers/etcd-raft");
    let path = std::env::var_os("RAFTARIUM_PEERS").map_or(beside, PathBuf::from);
    if path.is_dir() {
        return Some(path);
    }
    // Does not use `eprintln!`, because the test runner hides its output if the test passes.
    let _ = writeln!(
        std::io::stderr(),
        "skipped: {} does not contain the tests of etcd's raft; set RAFTARIUM_PEERS to their folder",
        path.display()
    );
    None
}

#[test]
fn quorum_and_membership_tables_match_results_of_etcd() {
    let Some(path) = data() else { return };
    for tables in ["quorum", "confchange"] {
        let report = etcd_conformance::run(&path.join(tables)).unwrap();
        assert!(report.is_sound(), "{report}");
        let (passed, _, excepted, silent) = report.totals();
        assert!(passed > 0, "{report}");
        assert_eq!((excepted, silent), (0, 0), "{report}");
    }
}

/// Over all scripts, the number of exactly matching cases must be more than four times the number of cases
/// with intended differences.
#[test]
fn scripts_match_etcds_results_except_for_intended_differences() {
    let Some(path) = data() else { return };
    let report = etcd_conformance::run(&path.join("testdata")).unwrap();
    assert!(report.is_sound(), "{report}");
    let (passed, _, excepted, _) = report.totals();
    assert!(passed > 4 * excepted, "{report}");
}

/// No exception covers a wrong role, term, vote, entry or final configuration.
#[test]
fn wrong_expectation_fails_even_in_scripts_with_intended_differences() {
    let Some(path) = data() else { return };
    let mut tried = 0;
    for file in std::fs::read_dir(path.join("testdata")).unwrap() {
        let file = file.unwrap().path();
        let text = std::fs::read_to_string(&file).unwrap();
        for (right, wrong) in [
            ("HardState Term:1", "HardState Term:7"),
            ("HardState Term:1 Vote:1 ", "HardState Term:1 Vote:2 "),
            ("State:StateLeader", "State:StateCandidate"),
            ("became leader at", "became candidate at"),
            ("\n  Entries:\n  1/", "\n  Entries:\n  2/"),
            ("\n  CommittedEntries:\n  1/", "\n  CommittedEntries:\n  2/"),
            (
                "switched to configuration voters=(",
                "switched to configuration voters=(9 ",
            ),
            ("MsgVote Term:", "MsgVote Term:9"),
            (": StateReplicate match=1", ": StateReplicate match=9"),
            ("(Voter) Term:1 Lead:1", "(Voter) Term:1 Lead:2"),
        ] {
            let Some(at) = text.rfind(right) else { continue };
            let changed = format!("{}{wrong}{}", &text[..at], &text[at + right.len()..]);
            let report = etcd_conformance::replay(file.clone(), &changed);
            assert!(!report.is_sound(), "{}: {right} -> {wrong}", file.display());
            tried += 1;
        }
    }
    assert!(tried > 50, "{tried}");
}
