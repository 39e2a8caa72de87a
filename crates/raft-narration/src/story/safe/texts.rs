//! Why an entry of a table is safe.

use super::{lacking, rank};
use crate::i18n::Text;
use crate::nouns::plain_names as names;
use raft_sim::given::Table;
use raft_sim::{LogId, say};

pub(crate) const COMMITS_ARE_UNKNOWN: Text = Text::new(
    "A table of logs does not tell who knows of a commit.",
    "Eine Tabelle von Logs sagt nicht, wer von einem Commit weiß.",
);

/// Says why no node without this safe entry can win.
pub fn why_safe(table: &Table, entry: LogId) -> String {
    let (index, lacking) = (entry.index, lacking(table, entry));
    let Some(best) = table
        .nodes()
        .filter(|(node, _)| lacking.contains(node))
        .map(|(_, row)| row)
        .map(rank)
        .max()
    else {
        return say!(
            "Entry {index} is safe: every node has it.",
            "Eintrag {index} ist sicher: Jeder Knoten hat ihn."
        );
    };
    let refusing: Vec<_> = table
        .nodes()
        .filter(|(_, row)| rank(row) > best)
        .map(|(node, _)| node)
        .collect();
    let (lacking, refusing) = (names(&lacking), names(&refusing));
    say!(
        "Entry {index} is safe: {lacking}, without it, cannot win against the more up-to-date logs of {refusing}.",
        "Eintrag {index} ist sicher: Wem er fehlt ({lacking}), der kann gegen die aktuelleren Logs von {refusing} nicht gewinnen."
    )
}
