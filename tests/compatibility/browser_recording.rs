//! Checks that the recording for the browser tests, `tests/e2e/crowded.json`, is up to date.
//! `RAFTARIUM_WRITE=1` rewrites it.

use raft_sim::{Instant, Micros, Observed, Run, Settings};

/// Eleven nodes with such a high latency that hundreds of heartbeats and replies are in flight.
fn crowded_run() -> Run {
    let mut settings = Settings::plain();
    settings.nodes = 11;
    settings.link.latency = Micros::from_millis(780);
    settings.link.jitter = Micros::from_millis(100);
    settings.election_timeout_min = Micros::from_millis(5_000);
    settings.election_timeout_max = Micros::from_millis(9_000);
    let mut run = Run::new(settings, 0x2a).expect("the settings are valid");
    run.advance_to(Instant(14_000_000));
    run
}

#[test]
fn crowded_run_has_at_least_300_messages_in_flight() {
    let run = crowded_run();
    assert!(run.cluster().leader().is_some());
    let in_flight = run.cluster().messages().count();
    assert!((300..360).contains(&in_flight), "{in_flight}");
    assert_stored("e2e/crowded.json", &run);
}

fn assert_stored(file: &str, run: &Run) {
    let file = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join(file);
    let text = run.recording().to_json();
    if std::env::var_os("RAFTARIUM_WRITE").is_some() {
        std::fs::write(&file, &text).expect("the file is written");
    }
    let written = std::fs::read_to_string(&file).expect("the file exists");
    assert_eq!(
        written,
        text,
        "{} has another run: RAFTARIUM_WRITE=1 replaces it",
        file.display()
    );
}
