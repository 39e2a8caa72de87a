//! Tests `raftarium check` with real processes. The exams themselves are tested in `raft-check`, in virtual time.
#![cfg(unix)]

mod bad_programs;
mod lab;

use super::{CommandOutput, command, new_directory, raftarium};
use serde_json::Value;
use std::path::Path;
use std::process::Command;

const RAFTARIUM: &str = env!("CARGO_BIN_EXE_raftarium");

/// Checks again if the report asks for that, because the machine was busy.
fn check_in(directory: &Path, arguments: &str) -> CommandOutput {
    const REPEATS_MAX: usize = 10;
    let mut check = command(&format!("check {arguments}"));
    check.current_dir(directory);
    let mut run = || CommandOutput::from(check.output().unwrap());
    (0..REPEATS_MAX)
        .map(|_| run())
        .find(|ran| !ran.out.contains("the checker itself was late"))
        .unwrap_or_else(run)
}

fn verdicts(report: &Value) -> Vec<(&str, &str)> {
    let exams = report["exams"].as_array().unwrap().iter();
    exams
        .map(|exam| (exam["name"].as_str().unwrap(), exam["verdict"].as_str().unwrap()))
        .collect()
}

/// Returns the paths of all files below a directory.
fn files(directory: &Path) -> Vec<String> {
    let found = Command::new("find")
        .args([".", "-type", "f"])
        .current_dir(directory)
        .output();
    let mut files: Vec<_> = CommandOutput::from(found.unwrap())
        .out
        .lines()
        .map(str::to_owned)
        .collect();
    files.sort();
    files
}

#[test]
fn our_core_passes_and_leaves_no_file() {
    let directory = new_directory("check-core");
    let only = "--only one-vote --only late-append --only vote-survives";
    let ran = check_in(&directory, &format!("--json {only} -- {RAFTARIUM} maelstrom"));
    let expected = ["one-vote", "late-append", "vote-survives"].map(|name| (name, "passed"));
    assert_eq!(verdicts(&ran.json()), expected, "{}", ran.out);
    assert_eq!((ran.status, files(&directory)), (Some(0), Vec::new()));
}

#[test]
fn broken_rule_is_reported_with_a_trace_and_a_command_that_repeats_it() {
    let directory = new_directory("check-mutant");
    let program = format!("{RAFTARIUM} maelstrom --mutant truncates_only_on_conflict");
    let ran = check_in(&directory, &format!("--only late-append -- {program}"));
    assert_eq!(ran.status, Some(1), "{}{}", ran.out, ran.err);
    for text in [
        "BROKEN  A late append must not delete newer entries (§5.3)",
        "n2 -> n1",
        "You refused n2's append.",
        "Likely cause: You cut the log",
        "Why it matters: The card \"A late message\" shows what this rule prevents.",
        "See it: raftarium open late-append.trace",
    ] {
        assert!(ran.out.contains(text), "{text}: {}", ran.out);
    }
    assert_eq!(files(&directory), ["./late-append.trace"]);

    let again = ran.out.split_once("Again:  raftarium check").unwrap().1;
    let again = again.lines().next().unwrap();
    let ran = check_in(&directory, &format!("--no-hints {again}"));
    let trace = std::fs::read_to_string(directory.join("late-append.trace")).unwrap();
    assert!(ran.out.contains("BROKEN") && trace.contains("entry 3"));
    assert!(raft_tape::Trace::is_trace(trace.as_bytes()));
    for text in [
        "n2 -> n1",
        r#""node_ids":["n1","n2","#,
        r#""named_entry":[0,2]"#,
        "n2 sends you entry 1",
    ] {
        assert!(trace.contains(text), "{text}: {trace}");
    }
    for hint in ["You cut the log", "The card", "cut-too-much"] {
        assert!(!ran.out.contains(hint) && !trace.contains(hint), "{hint}");
    }
}

#[test]
#[ignore = "needs Go and Python"]
fn starters_answer_and_have_nothing_written_yet() {
    let directory = new_directory("check-starters");
    for (language, file) in [("python", "raft.py"), ("go", "main.go")] {
        let source = raftarium(&format!("check --starter {language}")).out;
        std::fs::write(directory.join(file), source).unwrap();
    }
    let mut go = Command::new("go");
    go.args(["build", "-o", "node", "main.go"])
        .current_dir(&directory);
    assert!(go.status().expect("Go is on the PATH").success());
    // The Rust starter is an example of `raft-check`, so clippy compiles it.
    assert!(raftarium("check --starter rust").out.contains("fn main()"));
    std::thread::scope(|scope| {
        for program in ["python3 raft.py", "./node"] {
            let directory = &directory;
            scope.spawn(move || {
                let ran = check_in(directory, &format!("--json -- {program}"));
                assert_eq!(ran.status, Some(3), "{program}: {}", ran.err);
                let report = ran.json();
                assert!(verdicts(&report).len() > 40);
                for (name, verdict) in verdicts(&report) {
                    assert_eq!(verdict, "not_written_yet", "{program}: {name}");
                }
            });
        }
    });
    assert_eq!(files(&directory), ["./main.go", "./node", "./raft.py"]);
}

#[test]
fn list_has_the_part_of_each_exam() {
    let list = raftarium("check --list --json").json();
    let part = |name: &str| {
        let mut exams = list["exams"].as_array().unwrap().iter();
        exams.find(|exam| exam["name"] == name).unwrap()["part"].clone()
    };
    let names = [
        "one-vote",
        "gap",
        "match-reset",
        "log-survives",
        "cluster-run",
        "send-snapshot",
    ];
    assert_eq!(names.map(part), ["3A", "3B", "3B", "3C", "3C", "3D"]);
}

#[test]
#[ignore = "needs Go"]
fn report_on_a_lab_has_its_parts_and_its_numbers_of_servers() {
    let directory = lab::lab(
        "lab-parts",
        false,
        &lab::ELECTIONS_SOURCE.replace("r.vote == -1", "true"),
    );
    let test = "package raft\nfunc TestInitialElection2A(t *testing.T) {}\n";
    std::fs::write(directory.join("src/raft/test_test.go"), test).unwrap();
    let ran = check_in(&directory, "--only one-vote --only 2b --lab src");
    for text in [
        "2A elections 0 of 1   2B log 0 of ",
        "(2A, §5.2)",
        "server 2 -> server 0  term 2: vote for me? My log is empty   server 0: granted",
        "You had already voted for server 1 in that term",
        "you are server 0.",
    ] {
        assert!(ran.out.contains(text), "{text}: {}{}", ran.out, ran.err);
    }
    let trace = std::fs::read_to_string(directory.join("one-vote.trace")).unwrap();
    for text in [
        "server 2 -> server 0",
        "voted for server 1",
        r#""node_ids":["0","1","#,
    ] {
        assert!(trace.contains(text), "{text}: {trace}");
    }
    assert!(!trace.contains("n3"), "{trace}");
}

#[test]
fn guide_counts_the_exams_and_names_only_those_that_exist() {
    let guide = include_str!("../../../../../docs/check.md");
    let list = raftarium("check --list").out;
    let exams = list.lines().filter(|line| !line.contains(" cluster-"));
    assert!(guide.contains(&format!(" {} short exams", exams.count())));
    for rest in guide.split("--only ").skip(1) {
        let name = rest.split([' ', '`']).next().unwrap();
        assert!(list.split_whitespace().any(|word| word == name), "{name}");
    }
}
