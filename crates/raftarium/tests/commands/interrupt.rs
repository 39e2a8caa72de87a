//! Ctrl-C and SIGTERM end every command quickly, with a partial result.
#![cfg(unix)]

mod activity;

use super::{CommandOutput, broken, command, new_directory, write_recording};
use crate::wait::within;
use serde_json::Value;
use std::io::Read;
use std::process::{Child, Stdio};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// Time limit for a command to end. It should take one second, but test machines are busy.
const EXIT_TIMEOUT: Duration = Duration::from_secs(5);
const READY_TIMEOUT: Duration = Duration::from_secs(60);

/// A sign that a process has reached the work that a test wants to interrupt.
type Sign = fn(u32) -> bool;

/// Starting takes a small part of this CPU time, and so does a short run.
fn is_computing(process: u32) -> bool {
    activity::cpu_time(process) >= Some(Duration::from_millis(600))
}

/// The second thread starts once the signal handler is installed.
fn is_blocked(process: u32) -> bool {
    activity::sleeping_threads(process).is_some_and(|sleeps| sleeps.len() > 1 && !sleeps.contains(&false))
}

fn start(arguments: &str) -> Child {
    let mut command = command(arguments);
    command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    command.spawn().expect("it starts")
}

/// Starts a command, sends a signal as soon as it is ready, and waits until it exits.
fn interrupt(arguments: &str, is_ready: Sign, signal: &str) -> CommandOutput {
    let mut child = start(arguments);
    let input = child.stdin.take();
    // Read both pipes in parallel: the program blocks if one is full.
    let out = read(child.stdout.take());
    let err = read(child.stderr.take());
    let was_ready = within(READY_TIMEOUT, || is_ready(child.id()));
    let sent = Instant::now();
    // The shell's own `kill`, because small systems lack the program.
    let kill = std::process::Command::new("sh")
        .args(["-c", &format!("kill {signal} {}", child.id())])
        .status();
    assert!(kill.is_ok_and(|status| status.success()));
    let has_ended = || child.try_wait().expect("a process").is_some();
    if !within(EXIT_TIMEOUT.saturating_sub(sent.elapsed()), has_ended) {
        child.kill().expect("killed");
    }
    drop(input);
    let ran = CommandOutput {
        status: child.wait().expect("it ends").code(),
        out: out.join().expect("text"),
        err: err.join().expect("text"),
    };
    assert!(was_ready, "{arguments} never got ready: {}{}", ran.out, ran.err);
    ran
}

fn read(from: Option<impl Read + Send + 'static>) -> JoinHandle<String> {
    std::thread::spawn(move || {
        let mut text = String::new();
        let read = from.map(|mut from| from.read_to_string(&mut text));
        read.expect("a pipe").expect("text");
        text
    })
}

#[test]
fn signal_ends_every_command_within_seconds() {
    let directory = new_directory("signals");
    let mut endless = broken();
    endless.end.at.0 = 1 << 53;
    let endless = write_recording("endless", &endless);
    // A command that opens one of these pipes is blocked, because the other end is never opened.
    let [no_writer, no_reader] =
        ["no-writer", "no-reader"].map(|name| directory.join(name).display().to_string());
    let made = std::process::Command::new("mkfifo")
        .args([&no_writer, &no_reader])
        .status();
    assert!(made.is_ok_and(|status| status.success()));
    let endless = endless.display();
    let long = "--seeds 0..1000000000 --jobs 1";
    let computing = [
        format!("simulate {long}"),
        format!("simulate {long} --time 10000h --profile calm"),
        format!("search liveness {long}"),
        format!("search liveness {long} --time 10000h --profile calm"),
        format!("measure {long}"),
        format!("measure {long} --time 10000h"),
        "mutants --budget-events 1G --jobs 1".to_owned(),
        "exhaust --terms 5 --commands 5 --crashes 5".to_owned(),
        format!("shrink {endless} --goal session-expired"),
        format!("replay {endless} --story none"),
        format!("link {endless}"),
        format!("open {endless} --page https://example.org/"),
        format!("export {endless} --as bytes"),
    ];
    let blocked = [
        "replay -".to_owned(),
        format!("merge {no_writer}"),
        format!("simulate --count 1 --time 1s --out {no_reader}"),
    ];
    for (commands, is_ready) in [(&computing[..], is_computing as Sign), (&blocked, is_blocked)] {
        for arguments in commands {
            for signal in ["-INT", "-TERM"] {
                let ran = interrupt(arguments, is_ready, signal);
                assert_eq!(
                    ran.status,
                    Some(130),
                    "{arguments} {signal}: {}{}",
                    ran.out,
                    ran.err
                );
            }
        }
    }
}

#[test]
fn interrupted_command_reports_its_finished_runs() {
    let out = new_directory("interrupt").join("out.json");
    let simulate = format!(
        "simulate --seeds 0..10000000 --time 1s --json --jobs 1 --out {}",
        out.display()
    );
    let search = "search liveness --seeds 0..10000000 --time 1s --json --jobs 1";
    let measure = "measure --seeds 0..10000000 --time 1s --json --jobs 1";
    let [simulate, search, measure] = [simulate.as_str(), search, measure]
        .map(|arguments| interrupt(arguments, is_computing, "-INT").json());
    for json in [&simulate, &search, &measure] {
        assert_eq!(json["interrupted"], true, "{json}");
    }
    for done in [
        &simulate["storms"]["storms"],
        &search["tried"],
        &measure["figures"]["runs"],
    ] {
        assert!(done.as_u64().is_some_and(|done| done > 0), "{done}");
    }
    let saved: Value = serde_json::from_str(&std::fs::read_to_string(out).expect("written")).expect("JSON");
    assert_eq!(saved["seeds"], simulate["seeds"]);
}
