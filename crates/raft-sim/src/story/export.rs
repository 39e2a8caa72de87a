//! Exports of a run: as JSON that people can read and compare, and as a Rust test with a summary of the run's
//! events.
//!
//! The test compiles only in this workspace, because it replays the run with `raftarium_tests::exported`.
//! `recording/bytes.rs` and `link.rs` write runs as bytes and links.

use crate::cluster::Cluster;
use crate::cluster::journal::{EventKind, Record};
use crate::explore::goal::Goal;
use crate::id::EventId;
use crate::run::recording::Recording;
use crate::settings::Settings;
use crate::story::{Importance, Language, describe, invariant_name};
use std::fmt::Write as _;

/// Maximum number of lines in a summary. A longer summary loses its first lines.
const STORY_LINES_MAX: usize = 60;
/// Nesting depth down to which JSON is split into lines. Deeper values stay on one line.
const LINE_BREAK_DEPTH_MAX: usize = 2;

/// Returns a recording as readable JSON, with one setting or action per line. [`Recording::from_json`] reads
/// it.
#[must_use]
pub fn text(recording: &Recording) -> String {
    let json = serde_json::to_string(recording).unwrap_or_default();
    let mut lines = break_lines(&json);
    lines.push('\n');
    lines
}

/// Splits a JSON text into lines, down to the nesting depth `LINE_BREAK_DEPTH_MAX`.
fn break_lines(json: &str) -> String {
    let mut lines = String::with_capacity(json.len() * 2);
    let (mut depth, mut quoted, mut escaped) = (0_usize, false, false);
    let line = |lines: &mut String, depth: usize| {
        lines.push('\n');
        lines.extend(std::iter::repeat_n(' ', depth * 2));
    };
    let mut characters = json.chars().peekable();
    while let Some(character) = characters.next() {
        if quoted {
            lines.push(character);
            quoted = escaped || character != '"';
            escaped = character == '\\' && !escaped;
            continue;
        }
        match character {
            '{' | '[' => {
                depth += 1;
                lines.push(character);
                let empty = characters.peek().is_some_and(|next| matches!(next, '}' | ']'));
                if depth <= LINE_BREAK_DEPTH_MAX && !empty {
                    line(&mut lines, depth);
                }
            }
            '}' | ']' => {
                depth = depth.saturating_sub(1);
                if depth < LINE_BREAK_DEPTH_MAX && !lines.ends_with(['{', '[']) {
                    line(&mut lines, depth);
                }
                lines.push(character);
            }
            ',' if depth <= LINE_BREAK_DEPTH_MAX => {
                lines.push(character);
                line(&mut lines, depth);
            }
            ',' => lines.push_str(", "),
            ':' => lines.push_str(": "),
            '"' => {
                quoted = true;
                lines.push(character);
            }
            other => lines.push(other),
        }
    }
    lines
}

/// Returns a summary of a run: one line for each action, violation and other important event. If there are
/// too many lines, only the last ones are returned.
///
/// The summary is empty if the recording cannot be played.
#[must_use]
pub fn story(recording: &Recording) -> Vec<String> {
    recording
        .play()
        .map_or_else(|_| Vec::new(), |played| story_of(&played.cluster))
}

fn story_of(cluster: &Cluster) -> Vec<String> {
    let story: Vec<_> = cluster.journal().iter().filter_map(story_line).collect();
    let skipped = story.len().saturating_sub(STORY_LINES_MAX);
    let mut lines = Vec::new();
    if skipped > 0 || cluster.journal().start() > EventId(0) {
        lines.push("          ...".to_owned());
    }
    lines.extend(story.into_iter().skip(skipped));
    lines
}

fn story_line(record: &Record) -> Option<String> {
    let description = describe(record);
    if description.importance != Importance::Main
        && !matches!(record.what, EventKind::Acted(_) | EventKind::Broken(_))
    {
        return None;
    }
    let mut line = format!(
        "{:>6}.{:03} ms  {}",
        record.at.0 / 1_000,
        record.at.0 % 1_000,
        description.title()
    );
    if let Some(why) = description.why {
        let _ = write!(line, ": {why}");
    }
    if let Some(section) = description.section {
        let _ = write!(line, " ({section})");
    }
    // Commands come from people, so they may contain control characters.
    Some(line.replace(char::is_control, " "))
}

/// Returns the run as a Rust test, which fails as long as the run violates an invariant. One line of the test
/// lists the rules that are off.
///
/// If the goal is not a violation, the test also requires that the run still reaches the goal. `name` becomes
/// the name of the function. If the recording was edited, or made by another version of the core, the test
/// contains the run as this version plays it.
#[must_use]
pub fn rust_test(recording: &Recording, goal: &Goal, name: &str) -> String {
    let name = identifier(name);
    let played = recording.play().ok();
    let recording = played.as_ref().map_or(recording, |played| &played.recording);
    let cluster = played.as_ref().map(|played| &played.cluster);
    let off = rules_off(&recording.settings);
    let mut test = String::new();
    let _ = writeln!(test, "//! {}\n//!", headline(cluster, goal, &off));
    let _ = writeln!(
        test,
        "//! As `raftarium export --as test` writes it. What happens:\n//!\n//! ```text"
    );
    for line in cluster.map(story_of).unwrap_or_default() {
        let _ = writeln!(test, "//! {line}");
    }
    let quoted: Vec<_> = off.iter().map(|rule| format!("\"{rule}\"")).collect();
    let text = text(recording);
    let hashes = hashes(&text);
    let shows = if goal.is_invariant() {
        String::new()
    } else {
        format!("run.assert_shows(\"{goal}\");\n    ")
    };
    let _ = write!(
        test,
        "//! ```\n\
         \n\
         use raftarium_tests::exported::Exported;\n\
         \n\
         /// The rules that are off. With none off, no invariant may break.\n\
         const OFF: &[&str] = &[{}];\n\
         \n\
         #[test]\n\
         fn {name}() {{\n    \
             let run = Exported::read(RUN).without(OFF);\n    \
             {shows}run.assert_no_violation();\n\
         }}\n\
         \n\
         /// The run.\n\
         #[rustfmt::skip]\n\
         const RUN: &str = r{hashes}\"{text}\"{hashes};\n",
        quoted.join(", ")
    );
    test
}

/// Describes the run in one sentence.
fn headline(cluster: Option<&Cluster>, goal: &Goal, off: &[String]) -> String {
    let without = match off {
        [] => String::new(),
        [one] => format!(" without the rule `{one}`"),
        more => format!(" without the rules `{}`", more.join("`, `")),
    };
    match cluster.filter(|_| goal.is_invariant()).map(first_violated) {
        Some(Some(invariant)) => {
            format!(
                "A run{without} that breaks {} ({}): {}.",
                invariant_name(invariant, Language::English),
                invariant.section(),
                invariant.says()
            )
        }
        Some(None) => format!("A run{without} that violates no invariant."),
        None => format!("A run{without} in which {}.", goal.says()),
    }
}

fn first_violated(cluster: &Cluster) -> Option<crate::Invariant> {
    cluster
        .violations()
        .next()
        .map(|(_, violation)| violation.invariant())
}

/// Returns the names of the rules that are off.
#[must_use]
pub fn rules_off(settings: &Settings) -> Vec<String> {
    let Ok(serde_json::Value::Object(all)) = serde_json::to_value(settings) else {
        return Vec::new();
    };
    let sets = ["rules", "host_rules"]
        .into_iter()
        .filter_map(|set| all.get(set)?.as_object());
    let off = sets
        .flatten()
        .filter(|(_, enabled)| **enabled == serde_json::Value::Bool(false));
    off.map(|(rule, _)| rule.clone()).collect()
}

/// Turns a text into a valid function name.
fn identifier(name: &str) -> String {
    let plain = |character: char| {
        if character.is_ascii_alphanumeric() {
            character.to_ascii_lowercase()
        } else {
            '_'
        }
    };
    let name: String = name.chars().take(64).map(plain).collect();
    // A name with an underscore cannot be a Rust keyword, and a name must not start with a digit.
    if name.contains('_') && !name.starts_with(|first: char| first.is_ascii_digit() || first == '_') {
        name
    } else {
        format!("run_{name}")
    }
}

/// Returns as many `#` characters as a raw string with this text needs.
fn hashes(text: &str) -> String {
    let mut hashes = String::from("#");
    while text.contains(&format!("\"{hashes}")) {
        hashes.push('#');
    }
    hashes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn readable_json_is_read_back_as_the_same_recording() {
        for number in sweep::sample(0..20) {
            let recording = crate::explore::generate::recording(number);
            let text = text(&recording);
            assert_eq!(Recording::from_json(&text).unwrap(), recording);
            let actions = text.lines().filter(|line| line.contains("\"do\":")).count();
            assert_eq!(actions, recording.actions.len());
        }
    }

    #[test]
    fn adding_line_breaks_to_json_leaves_quoted_text_unchanged() {
        let json = r#"{"a":["\\",",:{[",{"b":"\"}"}],"c":{}}"#;
        let lines = break_lines(json);
        let read: serde_json::Value = serde_json::from_str(&lines).unwrap();
        assert_eq!(read, serde_json::from_str::<serde_json::Value>(json).unwrap());
        assert!(lines.contains("\n    \",:{[\","), "{lines}");
    }

    #[test]
    fn exported_test_of_correct_run_has_heading_without_violation() {
        let mut run = crate::Run::new(Settings::plain(), 7).unwrap();
        run.advance_to(crate::Instant(400_000));
        let test = rust_test(&run.recording(), &Goal::AnyInvariant, "seed_7");
        assert_eq!(test.lines().next(), Some("//! A run that violates no invariant."));
    }

    #[test]
    fn exported_test_of_an_edited_run_has_a_summary_and_new_fingerprint() {
        let mut recording = crate::explore::generate::recording(3);
        recording.seed += 1;
        let test = rust_test(&recording, &Goal::AnyInvariant, "edited_run");
        let fingerprint = recording.play().unwrap().recording.fingerprint;
        assert!(test.contains(&fingerprint.to_string()));
        assert!(!story(&recording).is_empty());
        assert!(test.contains(&story(&recording).join("\n//! ")));
    }

    #[test]
    fn any_text_becomes_a_valid_function_name() {
        assert_eq!(identifier("Split vote, again!"), "split_vote__again_");
        assert_eq!(identifier("loop"), "run_loop");
        assert_eq!(identifier("7_up"), "run_7_up");
        assert_eq!(identifier(""), "run_");
    }

    #[test]
    fn raw_string_delimiter_does_not_occur_in_the_text() {
        assert_eq!(hashes("{}"), "#");
        assert_eq!(hashes("\"#\"##"), "###");
    }

    #[test]
    fn exported_run_lists_its_disabled_rules() {
        let mut settings = Settings::default();
        assert_eq!(rules_off(&settings), Vec::<String>::new());
        settings.rules.vote_checks_log = false;
        assert_eq!(rules_off(&settings), ["vote_checks_log"]);
    }
}
