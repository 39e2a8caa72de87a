//! Tests `--lab` on a skeleton of MIT's lab, in the layouts of all years.

use super::{CommandOutput, check_in, command, files, new_directory, verdicts};
use raft_check::{Lab, Launch, Limits, Nodes, Output};
use serde_json::{Value, json};
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::time::Duration;

pub(super) const ELECTIONS_SOURCE: &str = include_str!("elections.go");
const LABRPC_SOURCE: &str = "package labrpc
type ClientEnd struct{ endname interface{} }
func (e *ClientEnd) Call(string, interface{}, interface{}) bool { return false }
";
const LABGOB_SOURCE: &str = "package labgob
import \"encoding/gob\"
var NewEncoder, NewDecoder = gob.NewEncoder, gob.NewDecoder
";
const PERSISTER_SOURCE: &str = "type Persister struct{}
func (*Persister) ReadRaftState() []byte { return nil }
func (*Persister) ReadSnapshot() []byte { return nil }
func (*Persister) Save(_, snapshot []byte) {
	if snapshot != nil && len(snapshot) == 0 { panic(\"the tester leaves a missing snapshot nil\") }
}
";

pub(super) fn lab(name: &str, is_since_2025: bool, raft: &str) -> PathBuf {
    let file = |path: &'static str, text: &str| (path, text.to_owned());
    let mut files = vec![
        file("go.mod", "module 6.5840\n\ngo 1.18\n"),
        file("labrpc/labrpc.go", LABRPC_SOURCE),
        file("labgob/labgob.go", LABGOB_SOURCE),
    ];
    if is_since_2025 {
        let raft = raft.replace("// more imports", "tester \"6.5840/tester1\"");
        files.extend([
            file("raft1/raft.go", &raft.replace("*Persister", "*tester.Persister")),
            file(
                "tester1/persister.go",
                &format!("package tester\n{PERSISTER_SOURCE}"),
            ),
            // The tester's own files in the package. 2026 has added the second.
            file(
                "raft1/server.go",
                "package raft\ntype rfsrv struct{ proxy *Rfproxy }\n",
            ),
            file(
                "raft1/proxy.go",
                "package raft\nimport \"6.5840/tester1\"\ntype Rfproxy struct{ dc *tester.DaemonClnt }\n",
            ),
            // The check must not need the tester's modules, which come from the internet.
            file(
                "tester1/config.go",
                "package tester\nimport _ \"missing/module\"\n",
            ),
        ]);
    } else {
        files.extend([
            file("raft/raft.go", raft),
            file("raft/persister.go", &format!("package raft\n{PERSISTER_SOURCE}")),
        ]);
    }
    let directory = new_directory(name);
    for (path, text) in files {
        let path = directory.join("src").join(path);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    }
    directory
}

#[test]
#[ignore = "needs Go"]
fn lab_with_elections_passes_those_and_stays_unchanged() {
    let directory = lab("lab-2024", false, ELECTIONS_SOURCE);
    let before = files(&directory);
    // It has no `GetState`, so that exam is left out.
    let only = "--only one-vote --only majority-wins --only candidate-yields --only get-state --only append";
    let ran = check_in(&directory, &format!("--json {only} --lab ."));
    let expected = [
        ("one-vote", "passed"),
        ("majority-wins", "passed"),
        ("candidate-yields", "passed"),
        ("append", "not_written_yet"),
    ];
    assert_eq!(verdicts(&ran.json()), expected, "{}", ran.out);
    assert_eq!((ran.status, files(&directory)), (Some(3), before));
}

#[test]
#[ignore = "needs Go"]
fn bugs_are_named_in_the_layout_of_2025() {
    let votes_twice = ELECTIONS_SOURCE.replace("r.vote == -1", "true");
    let stays_leader = votes_twice.replace(
        "r.see(ballot.Term)",
        "if ballot.Term > r.term { r.term = ballot.Term }",
    );
    let directory = lab("lab-2025", true, &stays_leader);
    let ran = check_in(
        &directory,
        "--json --only one-vote --only deposed-by-candidate --lab src",
    );
    let expected = [("one-vote", "broken"), ("deposed-by-candidate", "broken")];
    assert_eq!(verdicts(&ran.json()), expected, "{}", ran.out);
}

/// A lab that persists counts as finished.
fn persisting_lab(name: &str, raft: &str) -> PathBuf {
    let directory = lab(name, false, raft);
    let persister = format!(
        "package raft\n{}",
        PERSISTER_SOURCE.replace("nil }", "[]byte{1} }")
    );
    std::fs::write(directory.join("src/raft/persister.go"), persister).unwrap();
    directory
}

/// Returns a Raft whose voters name their choice in the first of these fields. They leave the others empty.
fn raft_with_voted_for(field: &str, others: &str) -> String {
    ELECTIONS_SOURCE
        .replace("VoteGranted bool", &format!("{field} int\n{others}"))
        .replace("*vote = Vote{r.term, isFree", "isGranted := bool(isFree")
        .replace("ballot.Term == r.term}", "ballot.Term == r.term)")
        .replace(
            "if vote.VoteGranted {",
            &format!("defer func() {{ vote.Term, vote.{field} = r.term, r.vote }}()\nif isGranted {{"),
        )
        .replace(
            "vote.VoteGranted",
            &format!("vote.Term == term && vote.{field} == r.me"),
        )
}

#[test]
#[ignore = "needs Go"]
fn vote_that_is_not_understood_is_not_called_missing() {
    for (unused, has_draft) in [("", true), ("Success bool", false)] {
        let directory = persisting_lab("lab-odd-vote", &raft_with_voted_for("Choice", unused));
        let ran = check_in(&directory, "--json --only first-vote --lab src");
        assert_eq!(
            verdicts(&ran.json()),
            [("first-vote", "cannot_tell")],
            "{}",
            ran.out
        );
        assert_eq!(ran.json()["draft_mapping"].is_string(), has_draft);
    }
}

#[test]
#[ignore = "needs Go"]
fn vote_that_names_the_candidate_is_understood() {
    let check = "--json --only one-vote --only majority-wins --only deposed-by-candidate --lab src";
    let raft = raft_with_voted_for("VotedFor", "");
    let ran = check_in(&persisting_lab("lab-voted-for", &raft), check);
    assert_eq!(ran.status, Some(0), "{}{}", ran.out, ran.err);

    let votes_twice = raft_with_voted_for("Choice", "").replace("r.vote == -1", "true");
    let directory = persisting_lab("lab-voted-for", &votes_twice);
    std::fs::write(directory.join("map.toml"), "fields.vote_granted = 'Choice'").unwrap();
    let ran = check_in(
        &directory,
        "--json --map map.toml --only first-vote --only one-vote --lab src",
    );
    let expected = [("first-vote", "passed"), ("one-vote", "broken")];
    assert_eq!(verdicts(&ran.json()), expected, "{}", ran.out);
}

#[test]
#[ignore = "needs Go"]
fn lab_that_persists_but_elects_nobody_is_broken() {
    let directory = persisting_lab("lab-no-leader", &ELECTIONS_SOURCE.replace("r.votes++", ""));
    let ran = check_in(
        &directory,
        "--json --only majority-wins --only second-win --lab src",
    );
    let expected = [("majority-wins", "broken"), ("second-win", "cannot_tell")];
    assert_eq!(verdicts(&ran.json()), expected, "{}", ran.out);
}

#[test]
#[ignore = "needs Go"]
fn lab_that_cannot_be_built_gets_the_reason() {
    let directory = lab(
        "lab-typo",
        false,
        &ELECTIONS_SOURCE.replace("r.votes++", "r.vots++"),
    );
    let mut without_go = command("check --lab src");
    without_go.current_dir(&directory).env("PATH", "");
    for (ran, reason) in [
        (check_in(&directory, "--lab src"), "r.vots undefined"),
        (check_in(&directory, "--lab src/labrpc"), "has no lab"),
        (
            CommandOutput::from(without_go.output().unwrap()),
            "`go` is not on the PATH",
        ),
    ] {
        assert_eq!(ran.status, Some(2));
        assert!(ran.err.contains(reason), "{reason}: {}", ran.err);
    }
}

#[test]
#[ignore = "needs Go"]
fn lab_of_2020_builds_without_a_module() {
    for prefix in ["../", ""] {
        let directory = lab("lab-2020", false, &ELECTIONS_SOURCE.replace("6.5840/", prefix));
        std::fs::remove_file(directory.join("src/go.mod")).unwrap();
        let lab = build(&directory);
        let mut nodes = lab.nodes();
        assert_eq!(
            init(&mut *nodes)["supports"],
            json!(["restart", "applied", "lost"])
        );
    }
}

#[test]
#[ignore = "needs Go"]
fn lab_builds_behind_a_symbolic_link() {
    // With the last prefix, the lab needs GOPATH.
    for (is_since_2025, prefix, from) in [
        (true, "6.5840/", "link/src"),
        (true, "6.5840/", "outer"),
        (false, "", "link/src"),
    ] {
        let directory = lab(
            "lab-linked",
            is_since_2025,
            &ELECTIONS_SOURCE.replace("6.5840/", prefix),
        );
        let links = new_directory("lab-links");
        std::fs::create_dir(links.join("outer")).unwrap();
        symlink(&directory, links.join("link")).unwrap();
        symlink(directory.join("src"), links.join("outer/src")).unwrap();
        // The name of an exam is checked after the build.
        let mut check = command("check --only nothing --lab .");
        check.current_dir(links.join(from)).env("PWD", links.join(from));
        let ran = CommandOutput::from(check.output().unwrap());
        assert!(ran.err.contains("there is no exam"), "{from}: {}", ran.err);

        std::fs::remove_file(directory.join("src/labgob/labgob.go")).unwrap();
        let ran = CommandOutput::from(check.output().unwrap());
        assert!(ran.err.contains("does not compile"), "{from}: {}", ran.err);
    }
}

#[test]
#[ignore = "needs Go"]
fn lab_for_a_newer_go_is_told_so() {
    let directory = lab(
        "lab-newer",
        false,
        &ELECTIONS_SOURCE.replace("// more imports", "_ \"future\""),
    );
    std::fs::write(directory.join("src/go.mod"), "module 6.5840\n\ngo 1.999\n").unwrap();
    let mut check = command("check --lab src");
    check.current_dir(&directory).env("GOTOOLCHAIN", "local");
    let ran = CommandOutput::from(check.output().unwrap());
    assert!(ran.err.contains("It is written for Go 1.999"), "{}", ran.err);
}

#[test]
#[ignore = "needs Go"]
fn lower_case_field_is_named_unless_it_is_harmless() {
    let lower = ELECTIONS_SOURCE.replace("VoteGranted", "voteGranted");
    let all_lower = ELECTIONS_SOURCE.replace(
        "Heartbeat struct{ Term, Leader int }",
        "Heartbeat struct{ term, leader int }",
    );
    for (raft, field) in [
        (lower, "`voteGranted` of Vote"),
        (
            all_lower.replace("heartbeat.Term", "heartbeat.term"),
            "`term` of Heartbeat",
        ),
    ] {
        let ran = check_in(&lab("lab-lower-case", false, &raft), "--only one-vote --lab src");
        assert_eq!((ran.status, ran.err.lines().count()), (Some(2), 1), "{}", ran.err);
        assert!(ran.err.contains(field), "{}", ran.err);
    }
    let harmless = ELECTIONS_SOURCE
        .replace("Term, Leader int", "Term, Leader, note int")
        .replace("{term, r.me}", "{term, r.me, 1}");
    let ran = check_in(
        &lab("lab-lower-case", false, &harmless),
        "--only one-vote --lab src",
    );
    assert_eq!(ran.status, Some(0), "{}{}", ran.out, ran.err);
}

/// Checks a Raft whose vote requests have one more field, with a type from `cargo.go`.
fn check_with_extra_field(name: &str, raft: &str, kind: &str, value: &str) -> CommandOutput {
    let raft = raft
        .replace("LastLogTerm int }", &format!("LastLogTerm int; Cargo {kind} }}"))
        .replace("r.me, 0, 0}", &format!("r.me, 0, 0, {value}}}"));
    let directory = lab(name, false, &raft);
    std::fs::write(directory.join("src/raft/cargo.go"), include_str!("cargo.go")).unwrap();
    check_in(&directory, "--only one-vote --only majority-wins --lab src")
}

#[test]
#[ignore = "needs Go"]
fn whatever_gob_carries_arrives_unchanged() {
    let raft = ELECTIONS_SOURCE
        .replace("r.see(ballot.Term)", "r.see(ballot.Term); ballot.Cargo.verify()")
        .replace("var vote Vote", "vote := &Vote{}");
    let ran = check_with_extra_field("lab-cargo", &raft, "Cargo", "pack()");
    assert_eq!(ran.status, Some(0), "{}{}", ran.out, ran.err);
}

#[test]
#[ignore = "needs Go"]
fn value_that_the_adapter_would_change_is_blamed_on_the_checker() {
    let ran = check_with_extra_field("lab-limit", ELECTIONS_SOURCE, "Listed", "7");
    assert_eq!((ran.status, ran.err.lines().count()), (Some(2), 1), "{}", ran.err);
    assert!(ran.err.contains("a limit of the checker"), "{}", ran.err);
}

fn build(directory: &Path) -> Lab {
    Lab::build(directory, Limits::default()).unwrap()
}

/// Sends a message, and returns the next one of a type.
fn ask(nodes: &mut dyn Nodes, body: &Value, kind: &str) -> Value {
    nodes.send(0, &json!({ "src": "c1", "body": body }).to_string());
    loop {
        let next = nodes.next(Duration::from_secs(60));
        let Ok(Some((_, Output::Line(line)))) = next else {
            panic!("no {kind}: {next:?} {:?}", nodes.stderr(0));
        };
        let body = serde_json::from_str::<Value>(&line).unwrap()["body"].take();
        if body["type"] == kind {
            return body;
        }
    }
}

fn init(nodes: &mut dyn Nodes) -> Value {
    nodes.start(0).unwrap();
    ask(
        nodes,
        &json!({ "type": "init", "node_id": "n1", "node_ids": ["n1"], "state": ["AQ==", ""] }),
        "init_ok",
    )
}

#[test]
#[ignore = "needs Go"]
fn adapter_calls_the_lab_as_its_tester_does() {
    let lab = build(&lab("lab-service", false, include_str!("single.go")));
    let nodes = &mut *lab.nodes();
    let supports = json!(["restart", "applied", "lost", "state", "snapshot"]);
    assert_eq!(init(nodes)["supports"], supports);
    let state = ask(nodes, &json!({ "type": "get_state" }), "get_state_ok");
    assert_eq!((&state["term"], &state["is_leader"]), (&json!(7), &json!(true)));

    ask(
        nodes,
        &json!({ "type": "take_snapshot", "every": 2 }),
        "take_snapshot_ok",
    );
    let started = ask(nodes, &json!({ "type": "write", "value": 70_001 }), "started");
    assert_eq!(
        json!([started["index"], started["term"], started["value"]]),
        json!([1, 7, 70_001])
    );
    let taken = ask(
        nodes,
        &json!({ "type": "write", "value": 70_002 }),
        "Raft.Install",
    );
    assert_eq!(
        json!([taken["LastIncludedIndex"], taken["Command"]]),
        json!([2, 70_002])
    );

    let (read, intact) = (json!({ "type": "read" }), taken["Data"].as_str().unwrap());
    let changed = format!("B{}", &intact[1..]);
    for (index, data, value) in [(10, "", None), (20, intact, Some(70_002)), (2, &changed, None)] {
        let install = json!({ "type": "Raft.Install", "LastIncludedIndex": index, "Data": data });
        let restored = ask(nodes, &install, "restored");
        assert_eq!(restored["index"], index);
        assert_eq!(restored["is_damaged"] == true, value.is_none(), "{index}");
        assert_eq!(ask(nodes, &read, "read_ok")["value"], json!(value));
    }

    ask(
        nodes,
        &json!({ "type": "pause_service", "ms": 200 }),
        "pause_service_ok",
    );
    let before = nodes.now();
    for value in [70_003, 70_004] {
        ask(nodes, &json!({ "type": "write", "value": value }), "write_ok");
    }
    assert!(nodes.now() >= before + Duration::from_millis(200));
}

#[test]
#[ignore = "needs Go"]
fn command_after_its_snapshot_is_reported_unless_the_lab_may_be_of_2021() {
    let overtakes = include_str!("single.go").replace(
        "SnapshotIndex: r.index}",
        "SnapshotIndex: r.index}
        r.applyCh <- ApplyMsg{CommandValid: true, CommandIndex: r.index}
        r.applyCh <- ApplyMsg{CommandValid: true, CommandIndex: r.index + 1}",
    );
    let judge = "func (r *Raft) CondInstallSnapshot(int, int, []byte) bool { return true }";
    for (method, first_reported) in [("", 5), (judge, 6)] {
        let lab = build(&lab("lab-overtaken", false, &format!("{overtakes}{method}")));
        let nodes = &mut *lab.nodes();
        init(nodes);
        let install = json!({ "type": "Raft.Install", "LastIncludedIndex": 5, "Data": "" });
        assert_eq!(ask(nodes, &install, "applied")["index"], first_reported);
    }
}

#[test]
#[ignore = "needs Go"]
fn report_begins_with_the_remedy_for_an_extra_field() {
    let raft = ELECTIONS_SOURCE
        .replace(
            "LastLogIndex, LastLogTerm int }",
            "LastLogIndex, LastLogTerm, Nonce int }",
        )
        .replace("r.me, 0, 0}", "r.me, 0, 0, rand.Intn(1000000)}")
        .replace("r.vote == -1", "true");
    let directory = lab("lab-extra-field", false, &raft);
    let ran = check_in(&directory, "--only one-vote --lab src");
    let (top, _) = ran.out.split_once("CANNOT TELL").expect(&ran.out);
    let line = top.lines().find(|line| line.contains("ignore = ")).expect(top);
    assert!(top.contains("raftarium check --map map.toml --lab src"), "{top}");
    std::fs::write(directory.join("map.toml"), line).unwrap();
    let ran = check_in(&directory, "--json --only one-vote --map map.toml --lab src");
    assert_eq!(verdicts(&ran.json()), [("one-vote", "broken")], "{}", ran.out);
}
