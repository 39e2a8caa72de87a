//! Tests the output formats of `raftarium measure`, and that `raftarium mutants` finds a violation if a rule
//! is switched off.

use super::{new_directory, raftarium};
use raft_sim::Recording;

#[test]
fn measure_reports_election_and_commit_times_in_every_format() {
    let arguments = "measure --seeds 0..4 --time 10s --nodes 3 --latency 10ms --jitter 0s --crash-every 4s";
    let ran = raftarium(arguments);
    assert_eq!(ran.status, Some(0), "{}", ran.err);
    for word in ["election, ms", "commit, ms", "messages per commit", "p99"] {
        assert!(ran.out.contains(word), "{word}: {}", ran.out);
    }
    let json = raftarium(&format!("{arguments} --json")).json();
    let commit = json["percentiles"]["commit"]["p50"].as_u64().expect("a number");
    // A round trip of 20 ms, plus a disk write.
    assert!((20_000..=30_000).contains(&commit), "{commit}");
    assert_eq!(json["figures"]["runs"], 4);
    assert!(
        json["percentiles"]["election"]["max"].as_u64() > json["percentiles"]["election"]["p50"].as_u64()
    );

    let one = raftarium(&format!("{arguments} --jobs 1 --json")).json();
    assert_eq!(
        one["figures"], json["figures"],
        "the number of threads makes no difference"
    );

    let svg = raftarium(&format!("{arguments} --as svg")).out;
    assert!(
        svg.starts_with("<svg ") && svg.trim_end().ends_with("</svg>"),
        "{svg}"
    );
    assert!(svg.contains("prefers-color-scheme: dark") && svg.contains("election"));
    let csv = raftarium(&format!("{arguments} --as csv")).out;
    assert_eq!(csv.lines().next(), Some("figure,unit,value,count,share"));
    assert!(csv.lines().all(|line| line.split(',').count() == 5));
    let out = new_directory("figures").join("figures.json");
    raftarium(&format!("{arguments} --as json --out {}", out.display()));
    let saved_output: serde_json::Value =
        serde_json::from_str(&std::fs::read_to_string(out).expect("written")).expect("JSON");
    assert_eq!(saved_output, json["figures"]);
}

#[test]
fn csv_and_json_cannot_share_standard_output() {
    let ran = raftarium("measure --seeds 0..1 --time 1s --as csv --json");
    assert_eq!(ran.status, Some(2), "{}", ran.out);
    assert!(
        ran.json()["error"].to_string().contains("--out FILE"),
        "{}",
        ran.out
    );
}

#[test]
fn default_jitter_is_not_greater_than_a_small_latency() {
    let ran = raftarium("measure --nodes 3 --latency 2ms --seeds 0..1 --time 1s");
    assert_eq!(ran.status, Some(0), "{}", ran.err);
}

#[test]
fn jitter_greater_than_latency_is_refused() {
    let ran = raftarium("measure --latency 5ms --jitter 6ms");
    assert_eq!(ran.status, Some(2));
    assert!(ran.err.contains("jitter"), "{}", ran.err);
}

#[test]
fn mutants_violate_invariants_and_correct_raft_does_not() {
    let keep = new_directory("kills");
    let arguments = "mutants vote_checks_log replies_wait_for_disk --catches 2 --budget-events 500k";
    let ran = raftarium(&format!("{arguments} --json --keep {}", keep.display()));
    assert_eq!(ran.status, Some(0), "{}{}", ran.out, ran.err);
    let json = ran.json();
    assert_eq!(json["caught"], 2);
    assert_eq!(json["sound_findings"].as_array().map(Vec::len), Some(0));
    assert!(json["sound_events"].as_u64() >= json["rows"][0]["events"].as_u64());
    for row in json["rows"].as_array().expect("rows") {
        assert_eq!(row["catches"], 2);
        assert!(row["median_events"].as_u64().is_some_and(|events| events > 0));
        let file = row["file"].as_str().expect("a file");
        let text = std::fs::read_to_string(file).expect("written");
        let run = Recording::from_json(&text).expect("a recording");
        let rule = row["rule"].as_str().expect("a rule");
        assert!(text.contains(rule), "{rule}");
        assert!(run.replay().expect("it replays").violations().next().is_some());
    }
    let list = raftarium("mutants --list");
    assert!(
        list.out.contains("vote_checks_log") && list.out.contains("§5.4.1"),
        "{}",
        list.out
    );
    assert_eq!(raftarium("mutants miracle").status, Some(2));
}

/// A budget of one event is too small to find a violation.
#[test]
fn mutant_that_is_not_caught_gives_exit_status_1() {
    let ran = raftarium("mutants vote_checks_log --budget-events 1 --time 1s");
    assert_eq!(ran.status, Some(1), "{}", ran.out);
    assert!(ran.out.contains("not caught") && ran.out.contains("vote_checks_log"));
}
