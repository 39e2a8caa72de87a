//! Descriptions of events as sentences, such as "B commits entry 6". A description may also contain the
//! reason for the event and a section of the paper. English and German texts are next to each other, so a
//! missing translation is easy to see.
//!
//! `node_events` and `commits` describe what happens inside a node, and `reasons` explains it. `messages`,
//! `actions` and `clients` cover messages, actions and client requests; `environment` covers all other
//! events. `invariants` names and explains the invariants, `violations` describes their violations, and
//! `errors` and `refusals` translate errors.

mod actions;
mod clients;
mod commits;
mod edits;
mod environment;
mod errors;
pub mod export;
mod invariants;
mod messages;
mod node_events;
mod reasons;
mod refusals;
mod rule_errors;
mod stepping_down;
#[cfg(test)]
mod tests;
mod violations;

pub use crate::language::{Language, language, set_language};
pub use actions::acted;
use clients::command;
pub use clients::{answer, entry_text, store_entry};
pub use edits::{
    decision_matter, decision_says, departure_behind, harm_says, paper_says, quote_clause, rule_title,
    rule_value, verdict,
};
#[doc(hidden)]
pub use edits::{disputed_clause, own_clause};
pub use errors::Localized;
pub use invariants::{goal_says, invariant_name, invariant_says, section};
pub use messages::route;
pub(crate) use reasons::members;
pub use stepping_down::stepping_down;
pub use violations::{broken, broken_in};

use crate::cluster::journal::{EventKind, Journal, Record};
use crate::id::node_name;
use raft::{LogId, Micros};

/// A write that takes longer is mentioned in explanations, because it can delay a commit noticeably.
const SLOW_WRITE_THRESHOLD: Micros = Micros::from_millis(50);

/// The description of an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Description {
    /// The subject: "B", "the client", "the link from A to B".
    pub subject: String,
    /// The predicate: "commits entry 6".
    pub says: String,
    /// The reason: "by its count, the entry is on 3 of 5 disks".
    pub why: Option<String>,
    /// The section that explains the event, such as `§5.3` of the Raft paper, or `dissertation §6.3`.
    pub section: Option<&'static str>,
    /// The importance of the event. Short summaries contain only events with [`Importance::Main`].
    pub importance: Importance,
}

/// The importance of an event for the viewer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Importance {
    /// A routine event, such as a heartbeat or a restarted timer.
    Noise,
    /// One step of something larger, such as a single vote that a candidate counts.
    Detail,
    /// An important event, such as a vote, a commit or a restart.
    Main,
}

impl Description {
    /// The whole sentence: "B commits entry 6".
    #[must_use]
    pub fn title(&self) -> String {
        format!("{} {}", self.subject, self.says)
    }
}

/// Describes an event in English.
#[must_use]
pub fn describe(record: &Record) -> Description {
    describe_in(record, Language::English)
}

/// Describes an event in a given language.
#[must_use]
pub fn describe_in(record: &Record, language: Language) -> Description {
    let who = record
        .node
        .map_or_else(String::new, |node| node_name(node).to_string());
    let description = environment::describe(language, &who, &record.what);
    match record.what {
        // Only the stop of a real node can have no recorded cause.
        EventKind::Stopped { .. } if record.causes.as_slice().is_empty() => {
            description.because(language.choose(
                "its process ended; the recording does not show why",
                "sein Prozess endete; die Aufzeichnung zeigt nicht, warum",
            ))
        }
        _ => description,
    }
}

/// Describes an event with details from earlier records, such as the command that an answer belongs to.
#[must_use]
pub fn describe_from(journal: &Journal, record: &Record, language: Language) -> Description {
    match &record.what {
        EventKind::Superseded { submission, .. } => {
            let mut description = describe_in(record, language);
            if let Some(command) = clients::asked(journal, record, *submission) {
                description.says = say!(
                    language,
                    "learns that {command} will never be applied",
                    "erfährt, dass {command} nie angewendet wird"
                );
            }
            description
        }
        EventKind::Delivered(packet) if messages::is_duplicate(journal, record, packet) => {
            messages::delivered_again(language, packet)
        }
        EventKind::Flushed { .. } => {
            let mut description = describe_in(record, language);
            if let Some(waited) = slow_write(journal, record) {
                let waited = language.rounded(waited);
                description.says = say!(
                    language,
                    "confirms a write after {waited}",
                    "bestätigt einen Schreibvorgang nach {waited}"
                );
                description.importance = Importance::Detail;
            }
            description
        }
        _ => {
            let mut description = describe_in(record, language);
            edits::explain_by_edit(language, journal, record, &mut description);
            description
        }
    }
}

/// Returns how long a write waited for the disk if that explains a delay. `None` for a fast write, or if
/// `record` is not the end of a write.
#[must_use]
pub fn slow_write(journal: &Journal, record: &Record) -> Option<Micros> {
    let EventKind::Flushed { .. } = &record.what else {
        return None;
    };
    // The first cause of a write is the event in which the node requested it.
    let requested = journal.get(*record.causes.as_slice().first()?)?.at;
    Some(record.at.since(requested)).filter(|waited| *waited >= SLOW_WRITE_THRESHOLD)
}

fn description(subject: impl Into<String>, says: impl Into<String>, importance: Importance) -> Description {
    Description {
        subject: subject.into(),
        says: says.into(),
        why: None,
        section: None,
        importance,
    }
}

impl Description {
    fn because(mut self, why: impl Into<String>) -> Self {
        self.why = Some(why.into());
        self
    }

    const fn by(mut self, section: &'static str) -> Self {
        self.section = Some(section);
        self
    }
}

/// Joins names: "A, B and C".
#[must_use]
pub fn and(language: Language, names: &[String]) -> String {
    match names.split_last() {
        Some((last, rest)) if !rest.is_empty() => {
            let rest = rest.join(", ");
            say!(language, "{rest} and {last}", "{rest} und {last}")
        }
        _ => names.concat(),
    }
}

/// Formats an entry: "entry 4 of term 2".
fn entry(language: Language, entry: LogId) -> String {
    let (index, term) = (entry.index, entry.term);
    say!(
        language,
        "entry {index} of term {term}",
        "Eintrag {index} aus Term {term}"
    )
}

/// Formats a range of entries: "entry 4", "entries 4 and 5", "entries 4 to 6".
fn entries(language: Language, first: u64, last: u64) -> String {
    match last.saturating_sub(first) {
        0 => say!(language, "entry {first}", "Eintrag {first}"),
        1 => say!(
            language,
            "entries {first} and {last}",
            "die Einträge {first} und {last}"
        ),
        _ => say!(
            language,
            "entries {first} to {last}",
            "die Einträge {first} bis {last}"
        ),
    }
}
