//! Tests how `raftarium merge` handles missing shards and different text encodings.

use super::{new_directory, raftarium};
use raft_sim::faults::CoverageMark;
use serde_json::{Value, json};
use std::path::Path;

/// Runs one of three shards, each with three runs, and returns the path of its results. The results are
/// edited as if every situation had occurred, because so few runs would otherwise be inconclusive.
fn shard(directory: &Path, index: u32) -> String {
    let path = directory.join(format!("part-{index}.json"));
    let arguments = format!("simulate --seeds 0..9 --time 1s --shard {index}/3 --out");
    raftarium(&format!("{arguments} {}", path.display()));
    let text = std::fs::read_to_string(&path).expect("written");
    let mut result: Value = serde_json::from_str(&text).expect("JSON");
    for mark in CoverageMark::ALL {
        result["storms"]["times"][mark.name()] = 3.into();
        result["storms"]["storms_with"][mark.name()] = 3.into();
    }
    result["storms"]["void"] = 0.into();
    std::fs::write(&path, result.to_string()).expect("written");
    path.display().to_string()
}

#[test]
fn missing_shard_is_listed_and_makes_the_result_inconclusive() {
    let directory = new_directory("missing");
    let [first, second, third] = [0, 1, 2].map(|index| shard(&directory, index));
    let whole = raftarium(&format!("merge {first} {second} {third}"));
    assert_eq!(whole.status, Some(0), "{}{}", whole.out, whole.err);
    let verdict = |out: &str| out.lines().last().unwrap_or_default().to_owned();
    assert!(verdict(&whole.out).starts_with("passed"), "{}", whole.out);
    for (present, named) in [
        (format!("{first} {third}"), "shard 1/3 (runs 3 to 5)"),
        (format!("{first} {second}"), "shard 2/3 (runs 6 to 8)"),
        (second.clone(), "shard 0/3 (runs 0 to 2)"),
    ] {
        let ran = raftarium(&format!("merge {present}"));
        assert_eq!(ran.status, Some(3), "{}", ran.out);
        assert!(ran.out.contains(named), "{}", ran.out);
        assert!(verdict(&ran.out).starts_with("inconclusive"), "{}", ran.out);
        let json = raftarium(&format!("merge {present} --json")).json();
        assert_eq!(json["verdict"], "void");
        assert!(json["missing"][0]["shards"].is_string(), "{}", json["missing"]);
    }
}

/// Result files of older versions do not contain the range of runs that was requested.
#[test]
fn missing_runs_are_reported_when_results_of_old_versions_are_merged() {
    let directory = new_directory("gap");
    let [first, third] = [0, 2].map(|index| {
        let path = shard(&directory, index);
        let text = std::fs::read_to_string(&path).expect("written");
        let mut result: Value = serde_json::from_str(&text).expect("JSON");
        result.as_object_mut().expect("an object").remove("split");
        std::fs::write(&path, result.to_string()).expect("written");
        path
    });
    let ran = raftarium(&format!("merge {first} {third}"));
    assert_eq!(ran.status, Some(3), "{}", ran.out);
    assert!(ran.out.contains("runs 3 to 5"), "{}", ran.out);
}

/// Notepad and PowerShell add a byte order mark or write UTF-16. Results may also be in a Markdown code
/// block.
#[test]
fn merge_accepts_results_in_utf_16_or_markdown_code_block() {
    let directory = new_directory("encodings");
    let path = shard(&directory, 0);
    let text = std::fs::read_to_string(&path).expect("written");
    let expected = raftarium(&format!("merge {path} --json")).out;
    let marked = format!("\u{feff}{text}");
    let utf16: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let fenced = format!("```json\n{text}```\n").into_bytes();
    for saved in [marked.into_bytes(), utf16, fenced] {
        std::fs::write(&path, saved).expect("written");
        let ran = raftarium(&format!("merge {path} --json"));
        assert_eq!(ran.out, expected, "{}", ran.err);
    }
}

#[test]
fn merge_rejects_counts_whose_sum_would_overflow() {
    let directory = new_directory("overflow");
    let paths = [0, 1].map(|index| shard(&directory, index));
    let texts = paths
        .each_ref()
        .map(|path| std::fs::read_to_string(path).expect("written"));
    let mark = CoverageMark::ALL[0].name();
    for (pointer, value) in [
        ("/storms/storms".to_owned(), json!(u64::MAX / 4)),
        ("/storms/broken".to_owned(), json!(u64::MAX)),
        ("/storms/void".to_owned(), json!(u64::MAX / 4)),
        ("/storms/events".to_owned(), json!(u64::MAX)),
        ("/storms/simulated".to_owned(), json!(u64::MAX)),
        (format!("/storms/times/{mark}"), json!(u64::MAX)),
        (format!("/storms/storms_with/{mark}"), json!(u64::MAX / 4)),
        ("/broken".to_owned(), json!({ "election_safety": u64::MAX })),
        ("/recoveries/counts".to_owned(), json!([[1, u64::MAX], [2, 1]])),
    ] {
        for (path, text) in paths.iter().zip(&texts) {
            let mut result: Value = serde_json::from_str(text).expect("JSON");
            *result.pointer_mut(&pointer).expect("a field") = value.clone();
            std::fs::write(path, result.to_string()).expect("written");
        }
        let ran = raftarium(&format!("merge {}", paths.join(" ")));
        assert_eq!(ran.status, Some(2), "{pointer}: {}", ran.err);
        assert!(
            ran.err.contains("counts that are too large"),
            "{pointer}: {}",
            ran.err
        );
    }
}
