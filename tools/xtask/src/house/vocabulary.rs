//! Lints on the page's vocabulary: German texts must use the words in docs/translating.md, and the page must
//! explain every event of the core.

use super::text_places::has_texts;
use super::{Finding, Source};

/// German words to avoid, with the word to use instead.
const AVOIDED: &[(&str, &str)] = &[
    ("Anführer", "Leader"),
    ("Amtszeit", "Term"),
    ("Gefolgs", "Follower"),
    ("Herzschl", "Heartbeat"),
    ("Wahlfrist", "Wahl-Timeout"),
    ("Frist", "Wahl-Timeout, or Lease"),
    ("Abbild", "Snapshot"),
    ("Schnappschuss", "Snapshot"),
    ("estgeschrieben", "committet"),
    ("estzuschreiben", "committen"),
    ("estschreib", "committen"),
    ("Wähler", "Stimmberechtigte"),
    ("Pre-Vote", "Vorabstimmung"),
    ("Eingriff", "Aktion"),
    ("Zustandsautomat", "Zustandsmaschine"),
    ("Protokolleintr", "Eintrag"),
    ("Nachfolger", "Follower"),
];

fn contains_german(source: &Source) -> bool {
    let places = [
        "web/net.js",
        "crates/raft-sim/src/story",
        "tools/page-build/src/boot.js",
    ];
    source.name == "index.html"
        || has_texts(&source.name)
        || places.iter().any(|place| source.name.starts_with(place))
}

/// Reports German words that docs/translating.md replaces with others.
pub(super) fn german_follows_glossary(sources: &[Source]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for source in sources.iter().filter(|source| contains_german(source)) {
        for (number, line) in source.lines() {
            for (word, said) in AVOIDED {
                if is_said(line, word) {
                    let said = format!("`{word}`: use {said}, as docs/translating.md says");
                    findings.push(source.finding(Some(number), said));
                }
            }
        }
    }
    findings
}

fn is_said(line: &str, word: &str) -> bool {
    line.match_indices(word)
        // "Abbildung" means "figure". It begins with "Abbild", but is allowed.
        .any(|(at, _)| !line[at..].starts_with("Abbildung"))
}

/// Enums of the core that the page explains. The explanations are in the simulator. The compiler does not
/// report missing explanations, because the enums are `non_exhaustive`.
const EXPLAINED: &[&str] = &[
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

/// Reports events and reasons that the simulator does not explain. For these, the page would only say "the
/// rules say so".
pub(super) fn core_events_are_explained(sources: &[Source]) -> Vec<Finding> {
    let tells = |source: &&Source| {
        source.name.starts_with("crates/raft-sim/src/story") && !source.name.contains("tests")
    };
    let story: String = sources
        .iter()
        .filter(tells)
        .map(|source| source.text.as_str())
        .collect();
    let mut findings = Vec::new();
    for name in EXPLAINED {
        let Some((source, variants)) = sources.iter().find_map(|source| {
            let of_the_core = source.name.starts_with("crates/raftarium-core/src");
            Some((source, variants(&source.text, name).filter(|_| of_the_core)?))
        }) else {
            findings.push(Finding {
                file: "crates/raftarium-core/src".to_owned(),
                line: None,
                said: format!("there is no enum {name}: correct the list in house/vocabulary.rs"),
            });
            continue;
        };
        for variant in variants {
            let case = format!("{name}::{variant}");
            if !story.contains(&case) && !CALLER_ERRORS.contains(&case.as_str()) {
                findings.push(source.finding(
                    None,
                    format!("{case} has no explanation in crates/raft-sim/src/story"),
                ));
            }
        }
    }
    findings
}

/// Returns the variants of a public enum, or `None` if the text does not declare it.
fn variants<'a>(text: &'a str, name: &str) -> Option<Vec<&'a str>> {
    let (_, after) = text.split_once(&format!("pub enum {name} {{\n"))?;
    let body = after.split("\n}").next()?;
    let variant = |line: &'a str| {
        let line = line.strip_prefix("    ")?;
        let end = line
            .find(|sign: char| !sign.is_alphanumeric())
            .unwrap_or(line.len());
        line.starts_with(char::is_uppercase).then(|| &line[..end])
    };
    Some(body.lines().filter_map(variant).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(name: &str, text: &str) -> Vec<String> {
        let source = Source {
            name: name.into(),
            text: text.into(),
        };
        let findings = german_follows_glossary(&[source]);
        findings.into_iter().map(|finding| finding.said).collect()
    }

    #[test]
    fn german_word_is_reported_if_the_glossary_names_a_better_one() {
        let text = "Text::new(\"Make leader\", \"Zum Anführer machen\")";
        assert_eq!(
            found("web/src/lab/command/table.rs", text),
            ["`Anführer`: use Leader, as docs/translating.md says"]
        );
        assert_eq!(found("web/src/lab/mod.rs", text), Vec::<String>::new());
        assert_eq!(
            found(
                "web/src/features/members/texts.rs",
                "\"im Abbild, wie in Abbildung 7\""
            )
            .len(),
            1
        );
    }

    #[test]
    fn glossary_check_allows_the_german_word_for_figure() {
        assert_eq!(
            found("web/src/features/settings/texts.rs", "\"wie in Abbildung 7\""),
            Vec::<String>::new()
        );
    }

    #[test]
    fn core_event_without_an_explanation_is_reported() {
        let source = |name: &str, text: &str| Source {
            name: name.into(),
            text: text.into(),
        };
        let core = source(
            "crates/raftarium-core/src/reason.rs",
            "pub enum HaltReason {\n    /// A doc.\n    Stopped,\n    LogLost {\n        /// Where.\n        last: Index,\n    },\n}\n",
        );
        let story = source("crates/raft-sim/src/story/reasons.rs", "HaltReason::Stopped => ");
        let findings = core_events_are_explained(&[core, story]);
        let said: Vec<_> = findings.into_iter().map(|finding| finding.said).collect();
        assert!(
            said.contains(&"HaltReason::LogLost has no explanation in crates/raft-sim/src/story".to_owned())
        );
        assert!(!said.iter().any(|said| said.contains("HaltReason::Stopped")));
        // The other enums are missing in these sources, and each missing enum is a finding.
        assert_eq!(said.len(), EXPLAINED.len());
    }
}
