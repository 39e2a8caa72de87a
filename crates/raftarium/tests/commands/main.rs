//! Runs the program as a user does, and checks its output, exit status and files.

mod check;
mod exhaust;
mod export;
mod interrupt;
mod link_and_export;
mod measure;
mod merge;
mod open;
mod output;
mod replay;
mod scheduler_jobs;
mod schema;
mod search;
mod simulate;
mod site;
mod usage;
#[cfg(unix)]
#[path = "../support/wait.rs"]
mod wait;

use raft_sim::Recording;
use raft_sim::faults::FaultRun;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};

/// The result of running the program.
struct CommandOutput {
    status: Option<i32>,
    out: String,
    err: String,
}

impl CommandOutput {
    fn json(&self) -> serde_json::Value {
        serde_json::from_str(&self.out).unwrap_or_else(|error| panic!("{error}: {}\n{}", self.out, self.err))
    }
}

impl From<Output> for CommandOutput {
    fn from(output: Output) -> Self {
        let text = |bytes| String::from_utf8(bytes).expect("text");
        Self {
            status: output.status.code(),
            out: text(output.stdout),
            err: text(output.stderr),
        }
    }
}

/// Splits at spaces, except for those in the path of the checkout. Such a path may be in quotes, as the program prints it.
fn words(arguments: &str) -> Vec<String> {
    let mut line = arguments.to_owned();
    for path in [
        env!("CARGO_TARGET_TMPDIR"),
        env!("CARGO_MANIFEST_DIR"),
        env!("CARGO_BIN_EXE_raftarium"),
    ] {
        line = line.replace(path, &path.replace(' ', "\0"));
    }
    let unquoted = |word: &str| {
        let path = word.strip_prefix("'/").and_then(|_| word[1..].strip_suffix('\''));
        path.unwrap_or(word).replace('\0', " ")
    };
    Vec::from_iter(line.split_whitespace().map(unquoted))
}

/// Returns the command that runs the program with these arguments, separated by spaces.
fn command(arguments: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_raftarium"));
    command.args(words(arguments)).stdin(Stdio::null());
    command.env("TMPDIR", env!("CARGO_TARGET_TMPDIR"));
    command.env_remove("RAFTARIUM_PAGE");
    command
}

/// Runs the program with these arguments, separated by spaces.
fn raftarium(arguments: &str) -> CommandOutput {
    command(arguments).output().expect("the program starts").into()
}

/// Creates a new, empty directory for a test.
fn new_directory(test: &str) -> PathBuf {
    let directory = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(test);
    let _ = std::fs::remove_dir_all(&directory);
    std::fs::create_dir_all(&directory).expect("a directory");
    directory
}

/// Writes a recording to a file in a new directory.
fn write_recording(name: &str, recording: &Recording) -> PathBuf {
    let path = new_directory(name).join("run.json");
    std::fs::write(&path, recording.to_json()).expect("written");
    path
}

/// Returns a run that violates an invariant.
fn broken() -> Recording {
    let run = (0..)
        .map(|number| {
            FaultRun::run_with(number, FaultRun::LENGTH, |settings| {
                settings.rules.vote_checks_log = false;
            })
        })
        .find(|run| run.cluster().violations().next().is_some());
    run.expect("one of them violates an invariant").recording()
}

/// Simulates a full disk: the program can write to pipes, but not to files.
#[cfg(unix)]
fn with_full_disk(arguments: &str) -> Command {
    let mut command = Command::new("bash");
    // Without the trap, the limit would kill the program with a signal.
    let script = "trap '' XFSZ; ulimit -f 0; exec \"$@\"";
    command.args(["-c", script, "bash", env!("CARGO_BIN_EXE_raftarium")]);
    command.args(words(arguments)).stdin(Stdio::null());
    command.env("TMPDIR", env!("CARGO_TARGET_TMPDIR"));
    command
}
