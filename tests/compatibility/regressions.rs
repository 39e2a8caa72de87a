//! Regression tests for fixed bugs of the core. Each `tests/regressions/NAME.json` is a run that violated an
//! invariant in an earlier version.

use raft_sim::Recording;
use std::path::Path;

#[test]
fn runs_that_exposed_fixed_bugs_violate_no_invariant() {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("regressions");
    let mut played = 0;
    for entry in std::fs::read_dir(directory).expect("the directory of mended runs") {
        let path = entry.expect("an entry").path();
        let name = path.display();
        let text = std::fs::read_to_string(&path).expect("readable");
        let recording = Recording::from_json(&text).unwrap_or_else(|error| panic!("{name}: {error}"));
        let run = recording.play().unwrap_or_else(|error| panic!("{name}: {error}"));
        let broken: Vec<_> = run.cluster.violations().collect();
        assert!(broken.is_empty(), "{name}: {broken:?}");
        played += 1;
    }
    assert!(played >= 5, "{played}");
}
