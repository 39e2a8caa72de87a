//! Prints text, JSON and errors to the terminal.

use crate::Outcome;
use crate::error::{Error, reason};
use crate::output::stderr_queue;
use anstyle::{AnsiColor, Style};
use serde::Serialize;
use std::io::Write;
use std::sync::atomic::{AtomicBool, Ordering};

/// Style of good results.
pub(crate) const GOOD: Style = AnsiColor::Green.on_default().bold();
/// Style of violations and errors.
pub(crate) const BAD: Style = AnsiColor::Red.on_default().bold();
/// Style of warnings and incomplete results.
pub(crate) const WARN: Style = AnsiColor::Yellow.on_default();
pub(crate) const BOLD: Style = Style::new().bold();
/// Style of details.
pub(crate) const DIM: Style = Style::new().dimmed();

/// True if the command writes its result to standard output (`--out -`). Reports then go to standard error.
static STDOUT_RESERVED: AtomicBool = AtomicBool::new(false);

/// Like `println!`, with colours if the terminal supports them.
macro_rules! say {
    ($($words:tt)*) => { $crate::output::terminal::line(format_args!($($words)*)) };
}
pub(crate) use say;

/// Reserves standard output for the command's result. Reports then go to standard error.
pub(crate) fn reserve_stdout() {
    STDOUT_RESERVED.store(true, Ordering::Relaxed);
}

/// Prints a line. Call it through `say!`.
pub(crate) fn line(text: std::fmt::Arguments<'_>) {
    if STDOUT_RESERVED.load(Ordering::Relaxed) {
        stderr_line(text);
    } else if let Err(error) = writeln!(anstream::stdout(), "{text}") {
        stdout_failed(&error);
    }
}

/// Prints a line on standard error. Ignores a failure, for example on a full disk: `eprintln!` would panic, and
/// end a running node.
pub(crate) fn stderr_line(text: std::fmt::Arguments<'_>) {
    // One write for the whole line, because the processes of `cluster up` share standard error. If the stream
    // had to remove the colours, it would write the parts between them one by one.
    let mut line = format!("{text}\n");
    if anstream::stderr().current_choice() == anstream::ColorChoice::Never {
        line = anstream::adapter::strip_str(&line).to_string();
    }
    stderr_queue::write(line);
}

/// Writes bytes to standard output unchanged, for example the content of a file.
pub(crate) fn bytes(bytes: &[u8]) {
    let mut stdout = std::io::stdout().lock();
    if let Err(error) = stdout.write_all(bytes).and_then(|()| stdout.flush()) {
        stdout_failed(&error);
    }
}

/// Exits after a failed write to standard output. A closed pipe, as with `| head`, is not an error.
fn stdout_failed(error: &std::io::Error) -> ! {
    if error.kind() == std::io::ErrorKind::BrokenPipe {
        std::process::exit(141);
    }
    print_error(&Error::Write {
        to: "to standard output".to_owned(),
        why: reason(error),
    });
    std::process::exit(i32::from(Error::EXIT_STATUS));
}

/// Prints the JSON document of `--json`.
pub(crate) fn json(document: &impl Serialize) {
    let text = serde_json::to_string_pretty(document).unwrap_or_default();
    say!("{text}");
}

/// Prints an error, also as JSON if `as_json` is set.
pub(crate) fn error(error: &Error, as_json: bool) {
    print_error(error);
    if as_json {
        json(&serde_json::json!({ "error": error.to_string() }));
    }
}

/// Prints a note on standard error.
pub(crate) fn note(text: &str) {
    stderr_line(format_args!("{WARN}note:{WARN:#} {text}"));
}

fn print_error(error: &impl std::fmt::Display) {
    stderr_line(format_args!("{BAD}error:{BAD:#} {error}"));
    stderr_queue::flush();
}

/// Returns the final outcome of a command. `error` says why its result could not be written to a file. If
/// there is such an error, this function prints it, and changes the outcome of a successful or inconclusive
/// command to [`Outcome::Error`].
pub(crate) fn outcome(outcome: Outcome, error: Option<&String>) -> Outcome {
    let Some(error) = error else { return outcome };
    print_error(error);
    match outcome {
        Outcome::Success | Outcome::Inconclusive => Outcome::Error,
        Outcome::Failure | Outcome::Interrupted | Outcome::Error => outcome,
    }
}
