//! A lint that makes the page explain every event of the core. Otherwise it would only say "the rules say so".

use super::{Source, sources};

/// Enums of the core that the page explains. The explanations are in the simulator. The compiler does not
/// report missing explanations, because the enums are `non_exhaustive`.
const EXPLAINED_ENUMS: &[&str] = &[
    "AppendSource",
    "ChangeError",
    "CommitReason",
    "ConfigError",
    "DropReason",
    "Event",
    "HaltReason",
    "InputError",
    "RoleReason",
    "Step",
    "TimerReason",
    "TransferError",
    "VoteRefusal",
];

/// Errors that only a faulty calling program gets. They never occur on the page.
const CALLER_ERRORS: &[&str] = &[
    "InputError::ForeignCluster",
    "InputError::Misaddressed",
    "InputError::BadSender",
    "InputError::UnknownWrite",
    "InputError::NotHandedOut",
    "InputError::UnknownLoad",
    "InputError::LoadMisplaced",
    "InputError::LoadMismatch",
];

#[test]
fn page_explains_every_event_of_the_core() {
    let text = |directory| {
        let files = sources(directory).into_iter().filter(|source| !source.is_test());
        files.map(|Source { text, .. }| text).collect::<String>()
    };
    let (core, story) = (
        text("crates/raftarium-core/src"),
        text("crates/raft-sim/src/story"),
    );
    let unexplained = |story: &str| {
        let cases = EXPLAINED_ENUMS.iter().flat_map(|name| variants(&core, name));
        Vec::from_iter(cases.filter(|case| !story.contains(case) && !CALLER_ERRORS.contains(&case.as_str())))
    };
    assert_eq!(
        unexplained(&story),
        [""; 0],
        "crates/raft-sim/src/story must explain these"
    );
    assert_eq!(
        unexplained(&story.replace("HaltReason::LogLost", "")),
        ["HaltReason::LogLost"]
    );
}

/// Returns the paths of the variants of a public enum.
fn variants(code: &str, name: &str) -> Vec<String> {
    let (_, after) = code.split_once(&format!("pub enum {name} {{\n")).expect(name);
    let lines = after.lines().take_while(|line| *line != "}");
    let words = lines.filter_map(|line| {
        line.strip_prefix("    ")?
            .split(|char: char| !char.is_alphanumeric())
            .next()
    });
    let variants = words.filter(|word| word.starts_with(char::is_uppercase));
    variants.map(|variant| format!("{name}::{variant}")).collect()
}

#[test]
fn variants_are_read_without_their_docs_and_fields() {
    let code = "pub enum Halt {\n    /// A doc.\n    Stopped,\n    LogLost {\n        last: Index,\n    },\n}\n    Other";
    assert_eq!(variants(code, "Halt"), ["Halt::Stopped", "Halt::LogLost"]);
}
