//! A program that cannot be checked gets a sentence with the cause, and leaves no process behind.

use super::{CommandOutput, RAFTARIUM, check_in, command, files, new_directory};
use crate::wait::within;
use rustix::process::{Pid, Signal, kill_process};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

const INIT_OK: &str = r#"read -r line; echo '{"src":"n1","dest":"c0","body":{"type":"init_ok"}}'"#;
/// Ignores signals and never answers. It writes its process id, and that of its child, to `pids`.
const IGNORES_SIGNALS: &str = "trap '' INT TERM HUP; sleep 600 & echo $$ $! >> pids; wait";

fn with_script(name: &str, script: &str) -> PathBuf {
    let directory = new_directory(name);
    std::fs::write(directory.join("node.sh"), script).unwrap();
    directory
}

fn pids(directory: &Path) -> Vec<String> {
    let pids = std::fs::read_to_string(directory.join("pids")).unwrap_or_default();
    pids.split_whitespace().map(str::to_owned).collect()
}

#[track_caller]
fn wait_until(what: &str, condition: impl Fn() -> bool) {
    assert!(within(Duration::from_secs(60), condition), "{what}");
}

#[track_caller]
fn assert_all_ended(directory: &Path) {
    assert!(!pids(directory).is_empty());
    // In a container, nobody may collect a killed orphan. Its state is then Z.
    let has_ended = |pid: &String| {
        let ps = Command::new("ps").args(["-o", "stat=", "-p", pid]).output();
        let state = CommandOutput::from(ps.unwrap()).out;
        state.trim().is_empty() || state.trim().starts_with('Z')
    };
    wait_until("a process is left", || pids(directory).iter().all(has_ended));
}

#[test]
fn each_cause_is_named_with_the_last_lines_of_standard_error() {
    let flood = r#"exec yes '{"src":"n1","dest":"n2","body":{"type":"hello"}}'"#;
    for (script, cause) in [
        ("exit 7".to_owned(), "the program ended (exit status: 7)"),
        (format!("{INIT_OK}; kill -SEGV $$"), "SIGSEGV"),
        (
            format!("{INIT_OK}; echo term is 1; sleep 600"),
            "is not a message: \"term is 1\"",
        ),
        (format!("{INIT_OK}; {flood}"), "floods its output"),
        ("exec cat /dev/zero".to_owned(), "more than 1 MiB"),
    ] {
        let script = format!("seq 500 >&2; {script}");
        let ran = check_in(&with_script("check-causes", &script), "-- sh node.sh");
        assert_eq!(ran.status, Some(2), "{script}: {}", ran.err);
        assert!(ran.err.contains(cause), "{script}: {}", ran.err);
        assert!(ran.err.lines().count() < 20, "{}", ran.err);
    }
    let ran = check_in(
        &with_script("check-causes", "seq 500 >&2; echo last words >&2"),
        "-- sh node.sh",
    );
    assert!(ran.err.trim_end().ends_with("last words"), "{}", ran.err);
}

#[test]
fn program_that_hangs_after_init_is_told_so() {
    let script = format!("{INIT_OK}; echo taking the lock >&2; sleep 600");
    let ran = check_in(&with_script("check-deadlock", &script), "-- sh node.sh");
    assert_eq!(ran.status, Some(3));
    let is_explained = ran.out.contains("deadlock") && ran.out.contains("taking the lock");
    assert!(is_explained, "{}", ran.out);
}

#[test]
fn program_that_cannot_start_gets_advice() {
    let directory = with_script("check-missing", "");
    for (program, advice) in [("node.sh", "write ./ before"), ("./node.sh", "chmod +x")] {
        let ran = check_in(&directory, &format!("-- {program}"));
        assert_eq!(ran.status, Some(2));
        assert!(ran.err.contains(advice), "{}", ran.err);
    }
}

#[test]
fn control_characters_do_not_reach_the_terminal() {
    let script =
        r"printf '\033]0;title\007\033[2J\r\377 on stderr\n' >&2; printf '\033[31m on stdout\n'; sleep 600";
    let ran = check_in(&with_script("check-escapes", script), "-- sh node.sh");
    assert!(ran.err.contains("on stdout"), "{}", ran.err);
    let is_control = |character: char| character.is_control() && character != '\n';
    assert!(!ran.err.contains(is_control), "{:?}", ran.err);
}

#[test]
#[ignore = "needs ps"]
fn program_that_hangs_is_killed_with_its_child_at_the_time_limit() {
    let directory = with_script("check-hangs", IGNORES_SIGNALS);
    let ran = check_in(&directory, "--time-limit 8s -- sh node.sh");
    assert_eq!(ran.status, Some(2));
    assert!(ran.err.contains("`init`"), "{}", ran.err);
    assert_all_ended(&directory);
}

#[test]
#[ignore = "needs ps"]
fn ctrl_c_leaves_no_process() {
    let directory = with_script("check-interrupted", IGNORES_SIGNALS);
    let mut check = command("check -- sh node.sh");
    let check = check.current_dir(&directory).stderr(Stdio::piped()).spawn();
    let check = check.unwrap();
    wait_until("no node has started", || !pids(&directory).is_empty());
    kill_process(Pid::from_child(&check), Signal::INT).unwrap();
    assert_eq!(check.wait_with_output().unwrap().status.code(), Some(130));
    assert_all_ended(&directory);
}

#[test]
fn lines_before_and_after_a_panic_are_kept() {
    let script = "seq 500 >&2; echo 'panic: no luck' >&2; seq 1000 1500 >&2";
    let ran = check_in(&with_script("check-panic", script), "-- sh node.sh");
    assert!(
        ran.err.contains("500\n    panic: no luck\n    1000"),
        "{}",
        ran.err
    );
}

#[test]
fn state_files_are_not_shared_between_exams() {
    // The node refuses to start with the state of another group, or without its settings.
    let script = format!(
        "read -r init; id=${{init#*node_id\\\":\\\"}}; id=${{id%%\\\"*}}
        test ! -e data/state-$id.json && test -e settings && mkdir -p data && echo new > data/state-$id.json || exit 9
        (printf '%s\\n' \"$init\"; cat) | '{RAFTARIUM}' maelstrom"
    );
    let directory = with_script("check-state", &script);
    let (work, old) = (directory.join("work"), directory.join("work/data/state-n1.json"));
    std::fs::create_dir(&work).unwrap();
    std::fs::write(work.join("settings"), "").unwrap();
    let check = || {
        let mut check = command("check --only one-vote --only late-append -- sh ../node.sh");
        let temporary = new_directory("check-state-temporary");
        let ran = CommandOutput::from(
            check
                .current_dir(&work)
                .env("TMPDIR", &temporary)
                .output()
                .unwrap(),
        );
        assert_eq!(ran.status, Some(0), "{}{}", ran.out, ran.err);
        assert_eq!(temporary.read_dir().unwrap().count(), 0);
    };
    check();
    let after_first = files(&work);
    std::fs::write(&old, "old").unwrap();
    check();
    assert_eq!(files(&work), after_first);
    assert_eq!(std::fs::read_to_string(old).unwrap(), "old");
}

#[test]
fn ctrl_c_leaves_no_working_directory() {
    let directory = with_script("check-state-interrupted", IGNORES_SIGNALS);
    let temporary = new_directory("check-state-interrupted-temporary");
    for name in ["state-n1.json", "pids"] {
        std::fs::write(directory.join(name), "").unwrap();
    }
    let mut check = command("check -- sh node.sh");
    let check = check.current_dir(&directory).env("TMPDIR", &temporary);
    let check = check.stderr(Stdio::piped()).spawn().unwrap();
    wait_until("no node has started", || !pids(&directory).is_empty());
    let count = || temporary.read_dir().unwrap().count();
    let during = count();
    kill_process(Pid::from_child(&check), Signal::INT).unwrap();
    check.wait_with_output().unwrap();
    assert!(during > 0 && count() == 0, "{during}");
}

#[test]
fn script_that_saves_next_to_itself_leaves_an_old_state_file_alone() {
    let script = r#"echo new > "$(dirname "$(readlink -f "$0")")/state-n1.json" && echo saved >&2"#;
    let directory = with_script("check-state-beside", script);
    let old = directory.join("state-n1.json");
    std::fs::write(&old, "old").unwrap();
    assert!(check_in(&directory, "-- sh node.sh").err.contains("saved"));
    assert_eq!(std::fs::read_to_string(old).unwrap(), "old");
}
