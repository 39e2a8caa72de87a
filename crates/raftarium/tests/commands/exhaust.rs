//! Tests that `raftarium exhaust` explores a small cluster completely, and saves the violations that it
//! finds.

use super::{new_directory, raftarium};
use raft_sim::Recording;

#[test]
fn small_cluster_is_explored_completely() {
    let ran = raftarium("exhaust --instant-disks --crashes 0 --commands 0 --json");
    assert_eq!(ran.status, Some(0), "{}{}", ran.out, ran.err);
    let json = ran.json();
    assert_eq!(
        (&json["complete"], &json["broken"]),
        (&true.into(), &serde_json::Value::Null)
    );
    assert!(
        json["states"].as_u64().is_some_and(|states| states > 100),
        "{json}"
    );
}

#[test]
fn exploration_with_a_state_limit_is_inconclusive() {
    let ran = raftarium("exhaust --states 1000");
    assert_eq!(ran.status, Some(3), "{}{}", ran.out, ran.err);
    assert!(ran.out.contains("inconclusive"), "{}", ran.out);
}

#[test]
fn violation_is_described_and_saved_as_a_recording() {
    let path = new_directory("exhaust").join("found.json");
    let arguments = format!(
        "exhaust --instant-disks --crashes 0 --shortest --mutant vote_checks_log --out {}",
        path.display()
    );
    let ran = raftarium(&arguments);
    assert_eq!(ran.status, Some(1), "{}{}", ran.out, ran.err);
    assert!(ran.out.contains("Leader Completeness: "), "{}", ran.out);
    // The description is for users, so it must not contain Rust's debug output.
    assert!(!ran.out.contains("NodeId("), "{}", ran.out);
    let json = raftarium(&format!("{arguments} --json")).json();
    assert_eq!(json["command"], "exhaust");
    let broken = json["broken"].as_str().expect("a sentence");
    assert!(broken.starts_with("Leader Completeness is broken: "), "{broken}");
    assert!(
        !json["broken"].to_string().contains("NodeId("),
        "{}",
        json["broken"]
    );
    let text = std::fs::read_to_string(&path).expect("written");
    let cluster = Recording::from_json(&text)
        .expect("a recording")
        .replay()
        .expect("replays");
    assert!(cluster.violations().next().is_some());
}

#[test]
fn unknown_rule_is_a_usage_error() {
    let ran = raftarium("exhaust --mutant no_such_rule");
    assert_eq!(ran.status, Some(2), "{}", ran.err);
}
