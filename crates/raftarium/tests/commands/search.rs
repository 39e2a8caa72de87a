//! Tests that `raftarium search` finds a run for a goal, and that a run still violates its invariant after
//! `raftarium shrink`.

use super::{broken, new_directory, raftarium, write_recording};
use raft_sim::{Recording, generate};

#[test]
fn run_found_by_search_is_saved_and_meets_its_goal_in_a_replay() {
    let out = new_directory("search").join("found.json");
    let arguments = format!("search rollback --out {}", out.display());
    let ran = raftarium(&arguments);
    assert_eq!(ran.status, Some(0), "{}", ran.err);
    for word in ["found", "where", "commit", "replay", "#run="] {
        assert!(ran.out.contains(word), "{word}: {}", ran.out);
    }
    let recording =
        Recording::from_json(&std::fs::read_to_string(&out).expect("written")).expect("a recording");
    recording.replay().expect("the run");
    let json = raftarium(&format!("{arguments} --json")).json();
    assert_eq!(json["found"], true);
    // The number of threads does not change the result.
    let alone = raftarium(&format!("{arguments} --json --jobs 1")).json();
    assert_eq!(json["number"], alone["number"]);
    // The reported event meets the goal.
    let replayed = raftarium(&format!("replay {} --json --story all", out.display())).json();
    let story = replayed["story"].as_array().expect("a story");
    assert!(
        story
            .iter()
            .any(|line| line["event"] == json["event"] && line["says"].to_string().contains("remove")),
        "{}",
        story[story.len() - 3..]
            .iter()
            .map(ToString::to_string)
            .collect::<String>()
    );
}

#[test]
fn unsuccessful_search_gives_exit_status_1() {
    let ran = raftarium("search election-safety --seeds 0..2 --time 1s");
    assert_eq!(ran.status, Some(1), "{}", ran.err);
    assert!(ran.out.contains("not found"));
    let json = raftarium("search election-safety --seeds 0..2 --time 1s --json").json();
    assert_eq!(json["found"], false);
    assert_eq!(json["tried"], 2);
}

#[test]
fn shrunk_run_violates_the_same_invariant() {
    let run = broken();
    let invariant = run
        .replay()
        .expect("it replays")
        .violations()
        .next()
        .map(|(_, violation)| violation.invariant());
    let path = write_recording("shrink", &run);
    let out = path.with_file_name("small.json");
    let ran = raftarium(&format!(
        "shrink {} --out {} --budget-events 2M --json",
        path.display(),
        out.display()
    ));
    assert_eq!(ran.status, Some(0), "{}", ran.err);
    let json = ran.json();
    let actions = |which: &str| json[which]["actions"].as_u64().expect("a number");
    assert!(actions("after") < actions("before") / 2, "{json}");
    let small = Recording::from_json(&std::fs::read_to_string(&out).expect("written")).expect("a recording");
    assert_eq!(small.actions.len() as u64, actions("after"));
    let cluster = small.replay().expect("it replays");
    assert!(
        cluster
            .violations()
            .any(|(_, violation)| Some(violation.invariant()) == invariant)
    );
    let ran = raftarium(&format!("replay {} --story none", out.display()));
    assert_eq!(ran.status, Some(1));
}

#[test]
fn shrink_needs_a_goal_for_a_run_without_a_violation() {
    let path = write_recording("no-violation", &generate::recording(3));
    let ran = raftarium(&format!("shrink {}", path.display()));
    assert_eq!(ran.status, Some(2));
    assert!(ran.err.contains("violates no invariant"), "{}", ran.err);
}

#[test]
fn rewritten_rule_gets_a_verdict_and_a_run_that_replays() {
    let keep = new_directory("rewritten");
    let ran = raftarium(&format!(
        "mutants --rule win=2*votes>=nodes --rule delete=false --json --keep {}",
        keep.display()
    ));
    let json = ran.json();
    assert_eq!(
        (ran.status, &json["verdict"]),
        (Some(1), &"unsafe".into()),
        "{}",
        ran.err
    );
    let recording = Recording::from_json(
        &std::fs::read_to_string(json["file"].as_str().expect("a file")).expect("written"),
    );
    assert!(
        recording
            .expect("a recording")
            .replay()
            .expect("the run")
            .violations()
            .next()
            .is_some()
    );

    let stuck = raftarium(&format!(
        "mutants --rule win=false --budget-events 30k --json --keep {}",
        keep.display()
    ));
    assert_eq!(
        (stuck.status, &stuck.json()["verdict"]),
        (Some(1), &"stuck".into())
    );
    let safe = raftarium("mutants --rule win=2*votes>nodes --budget-events 30k");
    assert!(
        safe.status == Some(0) && safe.out.starts_with("No failure in "),
        "{}",
        safe.out
    );
}

#[test]
fn invalid_rule_gets_one_sentence_and_exit_status_2() {
    for (arguments, says) in [
        (
            "--rule win=vots>1",
            "at character 1: this rule does not know “vots”; did you mean “votes”?",
        ),
        ("--rule wins=true", "the names are new-term, vote, win"),
        ("--rule win=true --rule win=false", "given twice"),
        ("--rule win=true --nodes 3", "cannot be used with"),
    ] {
        let ran = raftarium(&format!("mutants {arguments}"));
        assert!(
            ran.status == Some(2) && ran.err.contains(says),
            "{arguments}: {}",
            ran.err
        );
    }
}
