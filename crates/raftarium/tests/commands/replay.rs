//! Tests what `raftarium replay` prints, where it stops, and how it reports invalid recordings.

use super::{broken, new_directory, raftarium, write_recording};
use raft_sim::{Action, Instant, NodeId, Run, Settings, generate};

#[test]
fn replay_prints_events_fingerprint_and_invariants() {
    let recording = generate::recording(3);
    let path = write_recording("told", &recording).display().to_string();
    let ran = raftarium(&format!("replay {path}"));
    assert_eq!(ran.status, Some(0), "{}", ran.err);
    assert!(ran.out.contains(&recording.fingerprint.to_string()));
    assert!(ran.out.contains("Log Matching"));
    assert!(ran.out.contains("is submitted to "), "{}", ran.out);
    let lines = |story: &str| {
        let ran = raftarium(&format!("replay {path} --story {story}"));
        ran.out.lines().count()
    };
    let (all, brief, none) = (lines("all"), lines("brief"), lines("none"));
    assert!(all > brief && brief > none && none < 5, "{all} {brief} {none}");
}

#[test]
fn replay_names_the_rule_that_is_switched_off() {
    let ran = raftarium("replay ../../tests/counterexamples/one_vote_per_term.json --story none");
    let rules: Vec<_> = ran
        .out
        .lines()
        .filter(|line| line.starts_with("rule off"))
        .collect();
    assert!(
        matches!(rules[..], [rule] if rule.contains("one_vote_per_term: ")),
        "{}",
        ran.out
    );
}

#[test]
fn violation_is_printed_with_its_event_and_gives_exit_status_1() {
    let recording = broken();
    let path = write_recording("broken", &recording).display().to_string();
    let ran = raftarium(&format!("replay {path} --json --story none"));
    assert_eq!(ran.status, Some(1), "{}", ran.err);
    let json = ran.json();
    assert_eq!(json["fingerprint"], recording.fingerprint.to_string());
    assert_eq!(json["agrees"], true);
    let event = json["broken"][0]["event"].as_u64().expect("an event");
    let invariant = json["broken"][0]["law"].as_str().expect("an invariant");
    assert!(
        !json["held"]
            .as_array()
            .expect("invariants")
            .iter()
            .any(|held| held == invariant)
    );

    // A replay that stops at this event shows the violation, and one that stops an event earlier does not.
    let upto = raftarium(&format!("replay {path} --until {event} --json")).json();
    let story = upto["story"].as_array().expect("a story");
    assert_eq!(story.last().expect("the event")["event"].as_u64(), Some(event));
    assert_eq!(upto["broken"].as_array().map(Vec::len), Some(1));
    let before = raftarium(&format!("replay {path} --until {}", event - 1));
    assert_eq!(before.status, Some(0));
}

#[test]
fn replay_stops_at_the_given_time() {
    let path = write_recording("moment", &generate::recording(3))
        .display()
        .to_string();
    let json = raftarium(&format!("replay {path} --until 0.5s --story all --json")).json();
    let last = json["story"].as_array().and_then(|story| story.last().cloned());
    let at = last.expect("something happened")["at"]
        .as_u64()
        .expect("a moment");
    assert!((100_000..=500_000).contains(&at), "{at}");
}

/// All nodes are stopped at the start, so the run has no events before the first action.
#[test]
fn replay_until_a_time_includes_the_actions_before_it() {
    let settings = Settings {
        nodes: 3,
        all_stopped_at_start: true,
        ..Settings::default()
    };
    let mut run = Run::new(settings, 3).expect("valid settings");
    run.advance_to(Instant(1_000_000));
    for node in (1..=3).map(NodeId) {
        run.act(Action::Restart { node }).expect("a stopped node");
    }
    run.advance_to(Instant(5_000_000));
    let path = write_recording("restarts", &run.recording())
        .display()
        .to_string();
    for (until, expected) in [("0.9s", 0), ("1s", 3), ("3s", 3)] {
        let json = raftarium(&format!("replay {path} --until {until} --story all --json")).json();
        let story = json["story"].as_array().expect("a story");
        let restarts = story.iter().filter(|line| line["at"] == 1_000_000);
        assert!(restarts.count() >= expected, "{until}: {story:?}");
        assert_eq!(story.is_empty(), expected == 0, "{until}: {story:?}");
    }
}

#[test]
fn invalid_recording_gives_a_one_line_error() {
    let recording = generate::recording(3);
    let json = recording.to_json();
    let directory = new_directory("refused");
    for (name, text, expected_error) in [
        ("empty", "", "is empty"),
        ("cut", &json[..json.len() / 2], "ends too early"),
        ("prose", "hello", "starts with \"hello\""),
        (
            "format",
            &json.replace("\"format\": 1", "\"format\": 99"),
            "format 99",
        ),
    ] {
        let path = directory.join(name);
        std::fs::write(&path, text).expect("written");
        let ran = raftarium(&format!("replay {}", path.display()));
        assert_eq!(ran.status, Some(2), "{name}: {}", ran.out);
        assert!(ran.err.contains(expected_error), "{name}: {}", ran.err);
        assert_eq!(ran.err.trim().lines().count(), 1, "{name}: {}", ran.err);
        let json = raftarium(&format!("replay {} --json --story none", path.display())).json();
        assert!(
            json["error"]
                .as_str()
                .is_some_and(|error| error.contains(expected_error)),
            "{json}"
        );
    }
    let path = directory.join("long");
    let length = 10 << 20;
    std::fs::write(&path, " ".repeat(length)).expect("written");
    let long = raftarium(&format!("replay {}", path.display()));
    assert_eq!(long.status, Some(2));
    assert!(long.err.contains("more than 4 MiB"), "{}", long.err);
    let missing = raftarium("replay no-such-file.json");
    assert_eq!(missing.status, Some(2));
    assert!(missing.err.contains("no-such-file.json"));
}

#[test]
fn replay_tells_a_run_with_figure_2_only() {
    let mut run = Run::new(Settings::plain().for_figure_2(), 3).expect("valid settings");
    run.act(Action::Figure2Only).expect("a new cluster");
    run.advance_to(Instant(1_000_000));
    let recording = run.recording();
    let path = write_recording("figure-2", &recording).display().to_string();
    let ran = raftarium(&format!("replay {path} --story all"));
    assert_eq!(ran.status, Some(0), "{}", ran.err);
    assert!(ran.out.contains(&recording.fingerprint.to_string()));
    assert!(ran.out.contains("runs Figure 2 only"), "{}", ran.out);
}
