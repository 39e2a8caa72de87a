//! The shell's prompt: history, completion, and the arguments of the command that is being typed.

use crate::Outcome;
use crate::commands::shell::notation::{self, commands};
use crate::commands::shell::session::Session;
use crate::error::{Error, reason};
use crate::interrupt::Stop;
use crate::output::terminal::{self, BOLD, DIM, say};
use rustyline::completion::Completer;
use rustyline::error::ReadlineError;
use rustyline::highlight::Highlighter;
use rustyline::hint::Hinter;
use rustyline::history::DefaultHistory;
use rustyline::validate::Validator;
use rustyline::{ColorMode, CompletionType, Config, Context, Editor, Helper};
use std::borrow::Cow;

/// Runs the commands that a person types, until Ctrl-D.
pub(super) fn run(mut session: Session, stop: &Stop, as_json: bool) -> Result<Outcome, Error> {
    let failed = |error: ReadlineError| {
        Error::Node(match error {
            ReadlineError::Io(error) => format!("cannot read from the terminal: {}", reason(&error)),
            error => format!("cannot read from the terminal: {error}"),
        })
    };
    session.ask(&[b"PING".to_vec()])?;
    let has_color = anstream::stdout().current_choice() != anstream::ColorChoice::Never;
    let config = Config::builder()
        .completion_type(CompletionType::List)
        .history_ignore_space(true)
        .color_mode(if has_color {
            ColorMode::Enabled
        } else {
            ColorMode::Disabled
        })
        .build();
    let mut editor = Editor::<Commands, DefaultHistory>::with_config(config).map_err(failed)?;
    editor.set_helper(Some(Commands));
    let history = std::env::home_dir().map(|home| home.join(".raftarium_history"));
    if let Some(history) = &history {
        // Ignore an error, because there is no history file before the first use.
        let _ = editor.load_history(history);
    }
    say!("{DIM}`help` lists the commands, Tab completes them, Ctrl-D ends the shell.{DIM:#}");
    while !stop.is_set() {
        let line = match editor.readline(&format!("node {}> ", session.node())) {
            Ok(line) => line,
            Err(ReadlineError::Interrupted) => continue,
            Err(ReadlineError::Eof) => break,
            Err(error) => return Err(failed(error)),
        };
        let words = match notation::split(line.as_bytes()) {
            Ok(words) => words,
            Err(problem) => {
                say!("error: {problem}");
                continue;
            }
        };
        let Some(name) = words.first().map(|name| name.to_ascii_uppercase()) else {
            continue;
        };
        // The history must not contain passwords.
        if name != b"AUTH" && name != b"HELLO" {
            let _ = editor.add_history_entry(&line);
            let _ = history.as_ref().map(|history| editor.append_history(history));
        }
        match &name[..] {
            b"EXIT" | b"QUIT" => break,
            b"HELP" | b"?" => help(words.get(1).map_or(&b""[..], |word| word)),
            _ => {
                let asked = stop.wait_for(move || {
                    let answer = session.ask(&words);
                    (session, answer)
                });
                let Some((returned, answer)) = asked else {
                    return Err(Error::Interrupted);
                };
                session = returned;
                match answer {
                    Ok(answer) if as_json => terminal::bytes(&notation::json_line(&answer)),
                    Ok(answer) => terminal::bytes(notation::readable(&answer, &name).as_bytes()),
                    Err(error) => terminal::error(&error, as_json),
                }
            }
        }
    }
    Ok(Outcome::Success)
}

fn help(about: &[u8]) {
    for (name, arguments) in commands() {
        if about.is_empty() || about.eq_ignore_ascii_case(name.as_bytes()) {
            say!("{BOLD}{name}{BOLD:#} {arguments}");
        }
    }
}

/// Completes names of commands, and shows their arguments.
struct Commands;

impl Helper for Commands {}
impl Validator for Commands {}

impl Completer for Commands {
    type Candidate = String;

    fn complete(
        &self,
        line: &str,
        cursor: usize,
        _: &Context<'_>,
    ) -> rustyline::Result<(usize, Vec<String>)> {
        Ok((0, completions(&line[..cursor])))
    }
}

/// Returns the commands that begin with `typed`, in capitals if the user types capitals.
fn completions(typed: &str) -> Vec<String> {
    let in_capitals = typed.starts_with(|first: char| first.is_ascii_uppercase());
    let matching = commands()
        .into_iter()
        .filter(|(name, _)| name.starts_with(&typed.to_ascii_uppercase()));
    matching
        .map(|(name, _)| {
            if in_capitals {
                format!("{name} ")
            } else {
                format!("{} ", name.to_lowercase())
            }
        })
        .collect()
}

impl Hinter for Commands {
    type Hint = String;

    fn hint(&self, line: &str, cursor: usize, _: &Context<'_>) -> Option<String> {
        hint(line).filter(|_| cursor == line.len())
    }
}

/// Returns the arguments that the user can still add to the command in `line`.
fn hint(line: &str) -> Option<String> {
    let words = notation::split(line.as_bytes()).ok()?;
    let (_, arguments) = commands().into_iter().find(|(name, _)| {
        words
            .first()
            .is_some_and(|word| word.eq_ignore_ascii_case(name.as_bytes()))
    })?;
    let given = words.len() - 1;
    // Optional arguments can come in any order, so the hint always shows all of them.
    let required = arguments.split(" [").next().unwrap_or_default();
    let required = required
        .split(' ')
        .take_while(|word| !word.starts_with('['))
        .count();
    let rest: Vec<_> = arguments.split(' ').skip(given.min(required)).collect();
    let rest = rest.join(" ");
    let space = if line.ends_with(' ') { "" } else { " " };
    (!rest.is_empty()).then(|| format!("{space}{rest}"))
}

impl Highlighter for Commands {
    fn highlight_hint<'h>(&self, hint: &'h str) -> Cow<'h, str> {
        format!("{DIM}{hint}{DIM:#}").into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shell_completion_uses_same_letter_case_as_typed_text() {
        assert_eq!(
            completions("ge"),
            ["get ", "getdel ", "getex ", "getrange ", "getset "]
        );
        assert_eq!(completions("UNW"), ["UNWATCH "]);
        assert!(completions("get x").is_empty());
    }

    #[test]
    fn shell_shows_the_remaining_arguments_of_a_command() {
        assert_eq!(
            hint("expire").as_deref(),
            Some(" key seconds [NX | XX | GT | LT]")
        );
        assert_eq!(
            hint("EXPIRE \"my key\" ").as_deref(),
            Some("seconds [NX | XX | GT | LT]")
        );
        assert_eq!(hint("expire x 5 nx").as_deref(), Some(" [NX | XX | GT | LT]"));
        assert_eq!(hint("get x"), None);
        assert_eq!(hint("nothing"), None);
    }
}
