//! Replays the tests of etcd's raft, from the checkout of its repository that the variable RAFTARIUM_PEERS names.

use std::path::PathBuf;

fn data() -> PathBuf {
    let path = std::env::var_os("RAFTARIUM_PEERS").map(PathBuf::from);
    path.expect("RAFTARIUM_PEERS names a checkout of etcd's raft")
}

#[test]
#[ignore = "needs the test data of etcd's raft"]
fn quorum_and_membership_tables_match_results_of_etcd() {
    let path = data();
    for tables in ["quorum", "confchange"] {
        let report = etcd_conformance::run(&path.join(tables)).unwrap();
        assert!(report.is_ok(), "{report}");
        let (passed, _, excepted, silent) = report.totals();
        assert!(passed > 0, "{report}");
        assert_eq!((excepted, silent), (0, 0), "{report}");
    }
}

/// Over all scripts, the number of exactly matching cases must be more than four times the number of cases
/// with intended differences.
#[test]
#[ignore = "needs the test data of etcd's raft"]
fn scripts_match_etcds_results_except_for_intended_differences() {
    let path = data();
    let report = etcd_conformance::run(&path.join("testdata")).unwrap();
    assert!(report.is_ok(), "{report}");
    let (passed, _, excepted, _) = report.totals();
    assert!(passed > 4 * excepted, "{report}");
}

/// No exception covers a wrong role, term, vote, entry or final configuration.
#[test]
#[ignore = "needs the test data of etcd's raft"]
fn wrong_expectation_fails_even_in_scripts_with_intended_differences() {
    let path = data();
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
            assert!(!report.is_ok(), "{}: {right} -> {wrong}", file.display());
            tried += 1;
        }
    }
    assert!(tried > 50, "{tried}");
}
