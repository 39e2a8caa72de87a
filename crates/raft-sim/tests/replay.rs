//! Replay tests for native runs: debug and release builds must compute the same fingerprints.
//! web/tests/page/simulator.rs checks them in WebAssembly.
#![cfg(not(target_arch = "wasm32"))]

use raft_sim::generate::{KEPT, reference_recording};
use raft_sim::{Action, NodeId, Observed};
use std::collections::BTreeMap;

const FINGERPRINTS_PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fingerprints.txt");

/// After an intended change of behaviour, update `fingerprints.txt` with `UPDATE=1 cargo test -p raft-sim
/// --test replay`.
#[test]
fn generated_runs_have_the_stored_fingerprints() {
    let line = |number| format!("{number} {}", reference_recording(number).fingerprint);
    if std::env::var_os("UPDATE").is_some() {
        let lines = (0..KEPT).map(|number| line(number) + "\n");
        std::fs::write(FINGERPRINTS_PATH, String::from_iter(lines)).unwrap();
    }
    let saved = std::fs::read_to_string(FINGERPRINTS_PATH).unwrap();
    for (number, stored) in (0..).zip(saved.lines()) {
        assert_eq!(stored, line(number), "a run has changed its course");
    }
    assert_eq!(saved.lines().count() as u64, KEPT);
}

#[test]
fn replay_of_recording_read_from_text_has_same_fingerprint() {
    for number in sweep::sample(0..KEPT) {
        let recording = reference_recording(number);
        let read = raft_sim::Recording::from_json(&recording.to_json()).unwrap();
        assert_eq!(read, recording, "{number}");
        let unpacked = raft_sim::Recording::from_bytes(&recording.to_bytes()).unwrap();
        assert_eq!(unpacked, recording, "{number}");
        let cluster = read.replay().unwrap_or_else(|error| panic!("{number}: {error}"));
        assert_eq!(cluster.fingerprint(), recording.fingerprint, "{number}");
    }
}

/// Each kind of action, and each situation that this test counts, must occur in at least 24 runs.
#[test]
fn stored_recordings_cover_every_kind_of_action() {
    let mut seen: BTreeMap<String, u32> = BTreeMap::new();
    let mut mark = |what: String, times: u32| *seen.entry(what).or_default() += times;
    for number in 100..KEPT {
        let recording = reference_recording(number);
        let mut kinds: Vec<_> = recording
            .actions
            .iter()
            .map(|stamped| kind_name(&stamped.action))
            .collect();
        kinds.sort();
        kinds.dedup();
        for kind in kinds {
            mark(kind, 1);
        }
        let rules = serde_json::to_value(recording.settings.rules).unwrap();
        mark("a rule is off".into(), u32::from(rules != serde_json::json!({})));
        let cluster = recording.replay().unwrap();
        let views: Vec<_> = (1..=11).filter_map(|node| cluster.node(NodeId(node))).collect();
        let any = |is: &dyn Fn(&raft_sim::NodeView) -> bool| u32::from(views.iter().any(is));
        mark("a leader".into(), u32::from(cluster.leader().is_some()));
        mark(
            "an entry is committed".into(),
            any(&|view| view.status.commit.0 > 1),
        );
        mark(
            "a log is compacted".into(),
            any(&|view| view.status.base.index.0 > 0),
        );
        mark(
            "members have changed".into(),
            any(&|view| view.status.configuration_index.0 > 0),
        );
    }
    for (what, times) in &seen {
        println!("{times:>4} {what}");
    }
    let rare: Vec<_> = seen.iter().filter(|(_, times)| **times < 24).collect();
    assert!(rare.is_empty(), "{rare:?}");
    assert!(seen.len() >= 36 + 5, "{}", seen.len());
}

fn kind_name(action: &Action) -> String {
    let written = serde_json::to_value(action).unwrap();
    written["do"].as_str().unwrap_or_default().to_owned()
}
