//! Texts of the simulator in the current language: events, invariants, goals, rules and errors.

use crate::i18n::language;
use raft_sim::goal::Goal;
use raft_sim::kv::Answer;
use raft_sim::mutants::Mutant;
use raft_sim::story::{self, Description, Localized};
use raft_sim::{EntryText, EntryView, Invariant, Record, StoreEntry, Violation};

pub fn describe(record: &Record) -> Description {
    story::describe_in(record, language())
}

pub fn describe_violation(violation: &Violation) -> String {
    story::broken_in(violation, language())
}

pub fn invariant_name(invariant: Invariant) -> &'static str {
    story::invariant_name(invariant, language())
}

pub fn invariant_description(invariant: Invariant) -> &'static str {
    story::invariant_says(invariant, language())
}

pub fn goal(goal: Goal) -> &'static str {
    match goal {
        Goal::Invariant(invariant) => invariant_name(invariant),
        _ => story::goal_says(goal, language()),
    }
}

pub fn rule_description(rule: &Mutant) -> &'static str {
    rule.says_in(language())
}

pub fn error_text(error: &dyn Localized) -> String {
    error.told(language())
}

/// Translates a reference to the paper, such as `§5.2` or `figure 2`.
pub fn section(section: &str) -> String {
    story::section(section, language())
}

pub fn entry_text(text: &EntryText) -> String {
    story::entry_text(text, language())
}

/// Describes the content of an entry in a node's log.
pub fn content(entry: &EntryView) -> String {
    match &entry.store {
        Some(store) => story::store_entry(store, language()),
        None => entry_text(&entry.text),
    }
}

/// Returns a short name for a log entry of a real node: the command itself, or the kind of any other entry.
pub fn short_name(entry: &StoreEntry) -> &str {
    let (english, german) = match entry {
        StoreEntry::Command(command) => return command,
        StoreEntry::Transaction => ("transaction", "Transaktion"),
        StoreEntry::Time => ("time", "Zeit"),
        StoreEntry::Comparison => ("data check", "Prüfsumme"),
        StoreEntry::Session => ("session", "Sitzung"),
        StoreEntry::Quota(_) => ("quota", "Quota"),
        StoreEntry::Member => ("member", "Mitglied"),
        StoreEntry::Given => ("given", "gegeben"),
        StoreEntry::Hidden => ("hidden", "verborgen"),
        _ => ("version", "Version"),
    };
    language().choose(english, german)
}

pub fn answered(answer: &Answer) -> String {
    story::answer(answer, language())
}
