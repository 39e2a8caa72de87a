//! Tests `--lab` on a skeleton of MIT's lab, in both of its layouts.

use super::{Ran, check_in, command, files, folder, verdicts};
use std::path::PathBuf;

const ELECTIONS: &str = include_str!("elections.go");
const NETWORK: &str = "package labrpc
type ClientEnd struct{ endname interface{} }
func (e *ClientEnd) Call(string, interface{}, interface{}) bool { return false }
";
const ENCODING: &str = "package labgob
import \"encoding/gob\"
var NewEncoder, NewDecoder = gob.NewEncoder, gob.NewDecoder
";
const PERSISTER: &str = "type Persister struct{}
func (*Persister) ReadRaftState() []byte { return nil }
";

fn lab(name: &str, is_since_2025: bool, raft: &str) -> PathBuf {
    let file = |path: &'static str, text: &str| (path, text.to_owned());
    let mut files = vec![
        file("go.mod", "module 6.5840\n\ngo 1.18\n"),
        file("labrpc/labrpc.go", NETWORK),
        file("labgob/labgob.go", ENCODING),
    ];
    if is_since_2025 {
        let raft = raft.replace("// more imports", "tester \"6.5840/tester1\"");
        files.extend([
            file("raft1/raft.go", &raft.replace("*Persister", "*tester.Persister")),
            file("tester1/persister.go", &format!("package tester\n{PERSISTER}")),
            // The check must not need the tester's modules, which come from the internet.
            file(
                "tester1/config.go",
                "package tester\nimport _ \"missing/module\"\n",
            ),
        ]);
    } else {
        files.extend([
            file("raft/raft.go", raft),
            file("raft/persister.go", &format!("package raft\n{PERSISTER}")),
        ]);
    }
    let directory = folder(name);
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
    let directory = lab("lab-2024", false, ELECTIONS);
    let before = files(&directory);
    let only = "--only one-vote --only majority-wins --only candidate-yields --only append";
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
    let votes_twice = ELECTIONS.replace("r.vote == -1", "true");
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

#[test]
#[ignore = "needs Go"]
fn lab_that_cannot_be_built_gets_the_reason() {
    let directory = lab("lab-typo", false, &ELECTIONS.replace("r.votes++", "r.vots++"));
    let mut without_go = command("check --lab src");
    without_go.current_dir(&directory).env("PATH", "");
    for (ran, reason) in [
        (check_in(&directory, "--lab src"), "r.vots undefined"),
        (check_in(&directory, "--lab src/labrpc"), "has no lab"),
        (Ran::from(without_go.output().unwrap()), "`go` is not on the PATH"),
    ] {
        assert_eq!(ran.status, Some(2));
        assert!(ran.err.contains(reason), "{reason}: {}", ran.err);
    }
}
