//! The edits that one tap makes. None of their questions gives the verdict away.

use crate::i18n::Text;
use raft_sim::edits::RuleName;

#[derive(Clone, Copy, Debug)]
pub struct PreparedEdit {
    pub rule: RuleName,
    pub question: Text,
    /// The part of the paper's text that is replaced, and its replacement.
    change: (&'static str, &'static str),
}

impl PreparedEdit {
    pub fn text(&self) -> String {
        self.rule.paper_text().replace(self.change.0, self.change.1)
    }
}

const fn edit(rule: RuleName, question: Text, old: &'static str, new: &'static str) -> PreparedEdit {
    PreparedEdit {
        rule,
        question,
        change: (old, new),
    }
}

#[rustfmt::skip]
pub const PREPARED_EDITS: [PreparedEdit; 17] = [
    edit(RuleName::NewTerm, Text::new("Why not start afresh at every append?", "Warum nicht bei jedem Append neu anfangen?"),
        "currentTerm", "currentTerm or term == currentTerm and message == AppendEntries"),
    edit(RuleName::NewTerm, Text::new("Why look at the term of a reply?", "Wozu auf den Term einer Antwort achten?"),
        "currentTerm", "currentTerm and message != Reply"),
    edit(RuleName::Vote, Text::new("Why not just elect the longest log?", "Warum nicht einfach das längste Log wählen?"),
        "(lastLogTerm > myLastLogTerm or lastLogTerm == myLastLogTerm and lastLogIndex >= myLastLogIndex)", "lastLogIndex >= myLastLogIndex"),
    edit(RuleName::Vote, Text::new("Why only one vote in a term?", "Warum nur eine Stimme pro Term?"),
        " and (votedFor == none or votedFor == candidateId)", ""),
    edit(RuleName::Vote, Text::new("Why not insist on a log that is both as new and as long?", "Warum nicht ein Log verlangen, das so neu und so lang ist?"),
        "(lastLogTerm > myLastLogTerm or lastLogTerm == myLastLogTerm and lastLogIndex >= myLastLogIndex)", "lastLogTerm >= myLastLogTerm and lastLogIndex >= myLastLogIndex"),
    edit(RuleName::Win, Text::new("Isn’t half of the votes enough?", "Reicht nicht die Hälfte der Stimmen?"),
        "votes > nodes / 2", "2 * votes >= nodes"),
    edit(RuleName::Win, Text::new("Why not wait for every vote?", "Warum nicht auf alle Stimmen warten?"),
        "> nodes / 2", "== nodes"),
    edit(RuleName::Accept, Text::new("Why compare the term of the previous entry?", "Wozu den Term des vorigen Eintrags vergleichen?"),
        "log[prevLogIndex].term == prevLogTerm", "prevLogIndex <= myLastLogIndex"),
    edit(RuleName::Accept, Text::new("Why not listen to an old leader?", "Warum nicht auf einen alten Leader hören?"),
        "term >= currentTerm and ", ""),
    edit(RuleName::Delete, Text::new("Why not always take what the leader sends?", "Warum nicht immer nehmen, was der Leader sendet?"),
        "log[index].term != entry.term", "true"),
    edit(RuleName::Delete, Text::new("Why delete anything?", "Wozu überhaupt etwas löschen?"),
        "log[index].term != entry.term", "false"),
    edit(RuleName::Commit, Text::new("Why not commit entries of older terms, too?", "Warum nicht auch Einträge älterer Terms committen?"),
        " and log[N].term == currentTerm", ""),
    edit(RuleName::Commit, Text::new("Isn’t half of the copies enough?", "Reicht nicht die Hälfte der Kopien?"),
        "copies > nodes / 2", "2 * copies >= nodes"),
    edit(RuleName::Commit, Text::new("Why not wait for every copy?", "Warum nicht auf alle Kopien warten?"),
        "> nodes / 2", "== nodes"),
    edit(RuleName::Follow, Text::new("Why not commit as far as my log goes?", "Warum nicht committen, so weit mein Log reicht?"),
        "lastNewIndex", "myLastLogIndex"),
    edit(RuleName::Follow, Text::new("Why not leave the new entries for later?", "Warum nicht die neuen Einträge für später lassen?"),
        "lastNewIndex", "prevLogIndex"),
    edit(RuleName::Follow, Text::new("Why wait for the leader’s word?", "Wozu auf das Wort des Leaders warten?"),
        "min(leaderCommit, lastNewIndex)", "lastNewIndex"),
];
