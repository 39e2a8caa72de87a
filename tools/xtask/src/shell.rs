//! Runs other programs. Their output goes to the terminal, to a log, or to the caller.

use std::fs::File;
use std::io::{BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};
use std::thread;

use crate::failure::Failure;
use crate::root;

/// Creates a command that runs in the top directory of the checkout. This project's tools come first on its
/// PATH.
pub(crate) fn command(program: &str) -> Command {
    // On Windows, `Command` finds a batch file such as `npm.cmd` only by its full name.
    let found = cfg!(windows).then(|| crate::tools::find(program)).flatten();
    let mut command = Command::new(found.unwrap_or_else(|| program.into()));
    command.current_dir(root::root()).env("PATH", path_with_tools());
    // Cargo has set these for xtask. Some build scripts watch them, and so `cargo xtask test` and `cargo test`
    // would make each other compile ring and everything that uses it again.
    for (name, _) in std::env::vars_os() {
        let is_about_xtask =
            |name: &str| name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_");
        if name.to_str().is_some_and(is_about_xtask) {
            command.env_remove(name);
        }
    }
    command
}

/// Returns PATH with this project's tools first.
pub(crate) fn path_with_tools() -> std::ffi::OsString {
    let mut directories = vec![
        root::tools().join("bin"),
        root::tools().join("conda/bin"),
        root::tools().join("npm/node_modules/.bin"),
    ];
    if let Some(path) = std::env::var_os("PATH") {
        directories.extend(std::env::split_paths(&path));
    }
    std::env::join_paths(&directories).unwrap_or_else(|_| std::env::var_os("PATH").unwrap_or_default())
}

/// Returns the command line, for messages.
pub(crate) fn line(command: &Command) -> String {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    let quoted = words.map(|word| {
        let word = word.to_string_lossy();
        if word.contains(char::is_whitespace) {
            format!("\"{word}\"")
        } else {
            word.into_owned()
        }
    });
    quoted.collect::<Vec<_>>().join(" ")
}

fn ended(status: ExitStatus) -> String {
    match status.code() {
        Some(code) => format!("failed (exit code {code})"),
        None => String::from("was stopped by a signal"),
    }
}

fn not_started(command: &Command, source: &std::io::Error) -> Failure {
    Failure::missing(
        format!(
            "`{}` could not be started: {source}",
            command.get_program().to_string_lossy()
        ),
        "`cargo xtask doctor` lists missing tools.",
    )
}

/// Runs the command with its output on the terminal.
pub(crate) fn run(mut command: Command) -> Result<(), Failure> {
    let status = command
        .status()
        .map_err(|source| not_started(&command, &source))?;
    if status.success() {
        return Ok(());
    }
    Err(Failure::Program {
        line: line(&command),
        how: ended(status),
        log: None,
        tail: String::new(),
    })
}

/// Replaces this process with the command where the system can, so that a signal to us ends the command.
pub(crate) fn hand_over(command: Command) -> Result<(), Failure> {
    #[cfg(unix)]
    {
        let mut command = command;
        let error = std::os::unix::process::CommandExt::exec(&mut command);
        Err(not_started(&command, &error))
    }
    #[cfg(not(unix))]
    run(command)
}

/// Runs the command with its output in `log`. The error contains the end of the log.
pub(crate) fn run_logged(mut command: Command, log: &Path) -> Result<(), Failure> {
    if let Some(directory) = log.parent() {
        std::fs::create_dir_all(directory).map_err(Failure::file("making the folder", directory))?;
    }
    let file = File::create(log).map_err(Failure::file("writing", log))?;
    let copy = file.try_clone().map_err(Failure::file("writing", log))?;
    let status = command
        .stdin(Stdio::null())
        .stdout(file)
        .stderr(copy)
        .status()
        .map_err(|source| not_started(&command, &source))?;
    if status.success() {
        return Ok(());
    }
    let tail = last_lines(&std::fs::read_to_string(log).unwrap_or_default(), 25);
    Err(Failure::Program {
        line: line(&command),
        how: ended(status),
        log: Some(PathBuf::from(log)),
        tail,
    })
}

/// Returns the same command, but it runs only on CPU time that no other program wants.
pub(crate) fn at_low_priority(command: Command) -> Command {
    if cfg!(not(unix)) {
        return command;
    }
    let mut nice = Command::new("nice");
    nice.args(["-n", "19"]).arg(command.get_program());
    nice.args(command.get_args());
    nice.current_dir(command.get_current_dir().unwrap_or(Path::new(".")));
    for (name, value) in command.get_envs() {
        match value {
            Some(value) => nice.env(name, value),
            None => nice.env_remove(name),
        };
    }
    nice
}

fn last_lines(text: &str, count: usize) -> String {
    let lines: Vec<&str> = text.lines().collect();
    lines[lines.len().saturating_sub(count)..].join("\n")
}

/// Returns the program's standard output, or `None` if the program fails or is missing.
pub(crate) fn answer(mut command: Command) -> Option<String> {
    let output = command.stdin(Stdio::null()).stderr(Stdio::null()).output().ok()?;
    output
        .status
        .success()
        .then(|| String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Returns the program's standard output, followed by its standard error output. Returns an error if the
/// program fails.
pub(crate) fn both_outputs(mut command: Command) -> Result<String, Failure> {
    let output = command
        .stdin(Stdio::null())
        .output()
        .map_err(|source| not_started(&command, &source))?;
    let text = [output.stdout, output.stderr].map(|text| String::from_utf8_lossy(&text).into_owned());
    let text = text.concat();
    if output.status.success() {
        return Ok(text);
    }
    Err(Failure::Program {
        line: line(&command),
        how: ended(output.status),
        log: None,
        tail: last_lines(&text, 25),
    })
}

/// Runs the command with its output on the terminal. Returns the output, and whether the command succeeded.
pub(crate) fn run_and_keep(mut command: Command) -> Result<(String, bool), Failure> {
    let mut child = command
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .map_err(|source| not_started(&command, &source))?;
    let out = child
        .stdout
        .take()
        .map(|pipe| thread::spawn(move || pass_on(pipe, std::io::stdout())));
    let err = child
        .stderr
        .take()
        .map(|pipe| thread::spawn(move || pass_on(pipe, std::io::stderr())));
    let status = child.wait().map_err(|source| not_started(&command, &source))?;
    let text: String = [out, err]
        .into_iter()
        .flatten()
        .map(|reader| reader.join().unwrap_or_default())
        .collect();
    Ok((text, status.success()))
}

fn pass_on(pipe: impl Read, mut to: impl Write) -> String {
    let mut kept = String::new();
    let mut reader = BufReader::new(pipe);
    let mut bytes = Vec::new();
    while reader.read_until(b'\n', &mut bytes).is_ok_and(|count| count > 0) {
        // Ignores errors, so that the program continues if the terminal is closed.
        let _ = to.write_all(&bytes);
        kept.push_str(&String::from_utf8_lossy(&bytes));
        bytes.clear();
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::{command, last_lines, line};

    #[test]
    fn printed_command_line_has_quotes_around_arguments_with_spaces() {
        let mut cargo = command("cargo");
        cargo.args(["test", "two words"]);
        assert_eq!(line(&cargo), "cargo test \"two words\"");
    }

    #[test]
    fn last_lines_returns_the_end_of_a_text() {
        assert_eq!(last_lines("a\nb\nc\n", 2), "b\nc");
        assert_eq!(last_lines("a", 2), "a");
    }
}
