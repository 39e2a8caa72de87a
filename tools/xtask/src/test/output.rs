//! Runs a command of a stage, and reads from its output which tests have passed or failed.

use std::cell::Cell;
use std::io::{self, BufRead, BufReader};
use std::process::{Command, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};

use crate::shell::cmd;

/// `cargo test` names a test that has run for a minute, but never stops it. We do, if nothing follows for this long.
const HANG_TIMEOUT: Duration = Duration::from_secs(10 * 60);
/// The same for tests that are ignored because of their length.
const LONG_HANG_TIMEOUT: Duration = Duration::from_secs(40 * 60);
const SLOW_TEST: &str = " has been running for over ";

thread_local! {
    static PASSED: Cell<u64> = const { Cell::new(0) };
}

/// Returns the number of tests that have passed since the last call.
pub(super) fn take_passed() -> u64 {
    PASSED.take()
}

/// Reads the summaries of `cargo test`, wasm-bindgen and Playwright.
fn passed_in(line: &str) -> Option<u64> {
    let (before, _) = line.split_once(" passed")?;
    let number = match before.strip_prefix("test result: ") {
        Some(verdict) => verdict.split_once(". ")?.1,
        None => before.trim(),
    };
    number.parse().ok()
}

/// Knows the lines of `cargo test`, wasm-bindgen and Playwright.
pub(super) fn names_failed_test(line: &str) -> bool {
    let line = line.trim();
    line.starts_with('✘')
        || (line.starts_with("test ") && line.contains(" ... FAIL"))
        || (line.starts_with("process didn't exit successfully") && line.contains("(signal"))
}

pub(super) fn run_checked(command: impl Into<Command>) -> Result<()> {
    output_of(command).map(drop)
}

pub(super) fn run_long_tests(command: impl Into<Command>) -> Result<()> {
    output_within(command.into(), LONG_HANG_TIMEOUT).map(drop)
}

/// Runs a command with its output on the terminal, and returns its lines. The error has those that explain it.
pub(super) fn output_of(command: impl Into<Command>) -> Result<Vec<String>> {
    output_within(command.into(), HANG_TIMEOUT)
}

fn output_within(mut command: Command, hang_timeout: Duration) -> Result<Vec<String>> {
    let words = [command.get_program()].into_iter().chain(command.get_args());
    let line = Vec::from_iter(words.map(|word| word.to_string_lossy())).join(" ");
    println!("$ {line}");
    let (reader, writer) = io::pipe()?;
    command
        .stdin(Stdio::null())
        .stdout(writer.try_clone()?)
        .stderr(writer);
    let mut child = command
        .spawn()
        .with_context(|| format!("cannot start `{line}`"))?;
    // The command holds the pipe open.
    drop(command);
    let (sender, lines) = mpsc::channel();
    thread::spawn(move || {
        BufReader::new(reader)
            .split(b'\n')
            .try_for_each(|bytes| sender.send(bytes))
    });
    let mut output = Vec::new();
    loop {
        match lines.recv_timeout(hang_timeout) {
            Ok(bytes) => {
                let text = String::from_utf8_lossy(&bytes?).into_owned();
                PASSED.set(PASSED.get() + passed_in(&text).unwrap_or(0));
                // Thousands of these would hide the rest.
                if !(text.starts_with("test ") && text.ends_with(" ... ok")) {
                    println!("{text}");
                }
                output.push(text);
            }
            Err(RecvTimeoutError::Disconnected) => break,
            Err(RecvTimeoutError::Timeout) => {
                let hanging = unfinished_tests(&output);
                if !hanging.is_empty() {
                    // The test program is a child of Cargo.
                    _ = cmd!("pkill -KILL -P").arg(child.id().to_string()).quiet().run();
                    child.kill()?;
                    child.wait()?;
                    let lines = hanging
                        .iter()
                        .map(|test| format!("\n{test} ... FAILED, because it hangs"));
                    bail!("`{line}` was stopped:{}", String::from_iter(lines));
                }
            }
        }
    }
    ensure!(child.wait()?.success(), "`{line}` failed:\n{}", excerpt(&output));
    Ok(output)
}

/// Returns `test NAME` for each test that was reported as slow, and has no result yet.
fn unfinished_tests(output: &[String]) -> Vec<&str> {
    let has_result = |test: &str| {
        output
            .iter()
            .any(|line| line.starts_with(&format!("{test} ... ")))
    };
    let slow = output
        .iter()
        .filter_map(|line| Some(line.split_once(SLOW_TEST)?.0));
    slow.filter(|test| !has_result(test)).collect()
}

/// Returns the names of the failed tests, the first lines of each error, and the last lines.
fn excerpt(output: &[String]) -> String {
    let is_error =
        |line: &String| line.contains("panicked at") || line.trim_start().to_lowercase().starts_with("error");
    let is_relevant = |index: &usize| {
        let in_error = output[index.saturating_sub(4)..=*index].iter().any(is_error);
        in_error || names_failed_test(&output[*index]) || index + 10 >= output.len()
    };
    let lines = (0..output.len())
        .filter(is_relevant)
        .map(|index| output[index].chars().take(300).chain(['\n']));
    lines.flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failed_tests(error: &anyhow::Error) -> Vec<String> {
        let lines = error.to_string();
        lines
            .lines()
            .filter(|line| names_failed_test(line))
            .map(str::to_owned)
            .collect()
    }

    #[test]
    fn failed_tests_are_named_for_every_test_runner_however_long_the_output() {
        let failed = [
            "process didn't exit successfully: `replay-1f` (signal: 6, SIGABRT: process abort signal)",
            "✘   2 tour.spec.ts:3:1 › a title (1.2s)",
            "test src/lib.rs - (line 3) ... FAILED",
            "test stage::draws ... FAIL",
        ];
        let text = format!(
            "{}\ntest good ... ok\n{}",
            failed.join("\n"),
            "more\n".repeat(100)
        );
        let error = run_checked(cmd!("sh -c 'echo \"$TEXT\" >&2; exit 1'").env("TEXT", text)).unwrap_err();
        assert_eq!(failed_tests(&error), failed);
    }

    #[test]
    fn passed_tests_are_counted_for_every_test_runner() -> Result<()> {
        let text = "test result: ok. 100 passed; 0 failed; 7 ignored\ntest result: FAILED. 20 passed; 1 failed\n  \
                    3 passed (1.2m)\ntest after 9 passed ... ok";
        run_checked(cmd!("echo {text}"))?;
        assert_eq!([take_passed(), take_passed()], [123, 0]);
        Ok(())
    }

    #[test]
    fn test_that_hangs_is_stopped_and_named() {
        let text = format!("test slow{SLOW_TEST}60 s\ntest slow ... ok\ntest stuck{SLOW_TEST}60 s");
        let command = cmd!("sh -c 'echo \"$TEXT\"; sleep 600'").env("TEXT", text);
        let error = output_within(command.into(), Duration::from_millis(100)).unwrap_err();
        assert_eq!(failed_tests(&error), ["test stuck ... FAILED, because it hangs"]);
    }
}
