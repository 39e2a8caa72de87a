//! Texts of the log board and of the labels in the network.

use crate::i18n::Text;
use crate::stage::scene::ClientState;
use raft_narration::topology::disks::DiskFault;
use raft_sim::say;
use std::fmt::Display;

pub const LOGS: Text = Text::new("The logs", "Die Logs");
pub const LOG: Text = Text::new("log", "Log");
pub const STATE: Text = Text::new("state", "Zustand");
pub const DISK: Text = Text::new("disk", "Platte");
pub const LYING_DISK: Text = Text::new(
    "\u{2014} on disk \u{a0} \u{b7}\u{b7}\u{b7} confirmed, but not written",
    "\u{2014} auf der Platte \u{a0} \u{b7}\u{b7}\u{b7} bestätigt, aber nicht geschrieben",
);
pub const COMMITTED: Text = Text::new("committed", "committet");
pub const PROGRESS_KEY: Text = Text::new(
    "square: matchIndex, triangle: nextIndex",
    "Quadrat: matchIndex, Dreieck: nextIndex",
);
pub const MATCH_INDEX_KEY: Text = Text::new("square: matchIndex", "Quadrat: matchIndex");
pub const NEXT_INDEX_KEY: Text = Text::new("triangle: nextIndex", "Dreieck: nextIndex");
pub const SNAPSHOT: Text = Text::new("snapshot", "Snapshot");
pub const VOTE: Text = Text::new("vote?", "Stimme?");
pub const LATE_VOTE: Text = Text::new("vote", "Stimme");
pub const LATE_YES: Text = Text::new("yes", "ja");
pub const PRE_VOTE: Text = Text::new("pre-vote?", "vorab?");
pub const PRE_VOTING: Text = Text::new("pre-vote", "vorab");
pub const READ: Text = Text::new("read?", "lesen?");
pub const TAKE_OVER: Text = Text::new("take over", "übernimm");
pub const OVERWRITTEN: Text = Text::new("overwritten", "überschrieben");
pub const MATCH: Text = Text::new("same term: match", "gleicher Term: passt");
pub const COMPARED_NEXT: Text = Text::new("compared next", "nächster Vergleich");
pub const SAME_LAST: Text = Text::new("same last entry: vote", "gleicher letzter Eintrag: Stimme");
pub const STOPPED: Text = Text::new("stopped", "gestoppt");
pub const REMOVED: Text = Text::new("removed", "entfernt");
pub const VOTES: Text = Text::new("votes", "Stimmen");
pub const SAFE: Text = Text::new("safe", "sicher");
pub const UNSAFE: Text = Text::new("can be lost: show how", "kann verloren gehen: zeigen, wie");
pub const TERMS_KEY: Text = Text::new(
    "each cell shows its entry's term",
    "jede Zelle zeigt den Term ihres Eintrags",
);
pub const UNSAFE_KEY: Text = Text::new("hollow entries are not safe", "hohle Einträge sind nicht sicher");

/// The result of a node's election, in full and for a narrow board.
pub fn election(can_win: bool, votes: usize) -> [String; 2] {
    let short = if can_win {
        say!("can win: {votes}", "wählbar: {votes}")
    } else {
        say!("cannot: {votes}", "verliert: {votes}")
    };
    let unit = if votes == 1 {
        Text::new("vote", "Stimme")
    } else {
        VOTES
    };
    [format!("{short} {unit}"), short]
}

pub fn play_election(node: impl Display, result: &str) -> String {
    say!(
        "{node} {result}. Play this election",
        "{node} {result}. Diese Wahl abspielen"
    )
}

pub fn safe(last: u64) -> String {
    match last {
        0 => Text::new("no entry is safe", "kein Eintrag ist sicher").into(),
        1 => Text::new(
            "safe: every future leader has entry 1",
            "sicher: jeder künftige Leader hat Eintrag 1",
        )
        .into(),
        _ => say!(
            "safe: every future leader has entries 1 to {last}",
            "sicher: jeder künftige Leader hat Eintrag 1 bis {last}"
        ),
    }
}

pub fn copies_left(index: u64, term: u64, copies: usize) -> String {
    let left = match copies {
        0 => Text::new("lost", "verloren").into(),
        1 => Text::new("1 copy", "1 Kopie").into(),
        _ => say!("{copies} copies", "{copies} Kopien"),
    };
    say!(
        "entry {index} of term {term}: {left}",
        "Eintrag {index} aus Term {term}: {left}"
    )
}

pub fn short_term(term: u64) -> String {
    format!("t{term}")
}

pub fn range(from: u64, upto: u64) -> String {
    if from == upto {
        return from.to_string();
    }
    format!("{from}\u{2013}{upto}")
}

pub fn log_of(node: impl Display) -> String {
    say!("Log of {node}", "Log von {node}")
}

pub fn folded(range: &str, terms: &str, term_count: usize) -> String {
    if term_count == 1 {
        say!(
            "Show entries {range}, of term {terms}",
            "Einträge {range} zeigen, aus Term {terms}"
        )
    } else {
        say!(
            "Show entries {range}, of terms {terms}",
            "Einträge {range} zeigen, aus den Terms {terms}"
        )
    }
}

pub fn snapshot_key(range: &str) -> String {
    say!("block: snapshot {range}", "Block: Snapshot {range}")
}

pub fn second_copy(command: &str) -> String {
    say!("a second copy of {command}", "eine zweite Kopie von {command}")
}

/// A node's lag, from the longest wording to the shortest.
pub fn behind(count: u64) -> [String; 3] {
    let (long, short) = if count == 1 {
        (
            say!("{count} entry missing", "{count} Eintrag fehlt"),
            say!("{count} missing", "{count} fehlt"),
        )
    } else {
        (
            say!("{count} entries missing", "{count} Einträge fehlen"),
            say!("{count} missing", "{count} fehlen"),
        )
    };
    [long, short, format!("\u{2212}{count}")]
}

pub fn with_term(fact: &str, term: u64) -> String {
    say!("{fact}, term {term}", "{fact}, Term {term}")
}

pub fn disk_fault(fault: DiskFault) -> String {
    match fault {
        DiskFault::Slow(flush) => {
            let flush = raft_narration::format::span(flush).replace(' ', "\u{a0}");
            say!("disk {flush}", "Platte {flush}")
        }
        DiskFault::Stalled => say!("disk stalled", "Platte hängt"),
    }
}

pub fn voted(term: u64, candidate: impl Display) -> String {
    say!(
        "term {term}, voted for {candidate}",
        "Term {term}, wählte {candidate}"
    )
}

pub fn after(index: u64, term: u64) -> String {
    say!(
        "after entry {index}, term {term}",
        "nach Eintrag {index}, Term {term}"
    )
}

pub fn copies(leader: impl Display, stored: usize, needed: usize) -> String {
    match stored {
        0 => say!(
            "{leader} waits for a majority",
            "{leader} wartet auf eine Mehrheit"
        ),
        1 => say!(
            "{leader} knows of 1 copy, needs {needed}",
            "{leader} kennt 1 Kopie, braucht {needed}"
        ),
        _ => say!(
            "{leader} knows of {stored} copies, needs {needed}",
            "{leader} kennt {stored} Kopien, braucht {needed}"
        ),
    }
}

pub fn about_entry(index: u64, text: &str) -> String {
    say!("entry {index}: {text}", "Eintrag {index}: {text}")
}

pub fn progress(matched: u64, next: u64) -> [String; 2] {
    [format!("matchIndex {matched}"), format!("nextIndex {next}")]
}

pub fn missing(node: impl Display, index: u64) -> String {
    say!(
        "{node} has no entry {index}: no match",
        "{node} hat keinen Eintrag {index}: passt nicht"
    )
}

pub fn other_term(leaders: u64, followers: u64) -> String {
    say!(
        "term {followers} is not term {leaders}: no match",
        "Term {followers} ist nicht Term {leaders}: passt nicht"
    )
}

pub fn newer(newer: u64, older: u64) -> String {
    say!(
        "last term {newer} is newer than {older}",
        "letzter Term {newer} neuer als {older}"
    )
}

pub fn longer(node: impl Display) -> String {
    say!("{node}'s log is longer", "das Log von {node} ist länger")
}

pub const YOUR_RULE: Text = Text::new("your rule", "deine Regel");

pub fn vote_result(reason: &str, voter: impl Display, granted: bool) -> String {
    if granted {
        say!("{reason}: {voter} says yes", "{reason}: {voter} sagt Ja")
    } else {
        say!("{reason}: {voter} says no", "{reason}: {voter} sagt Nein")
    }
}

pub const YOU: Text = Text::new("you", "du");
pub const SECOND_CLIENT: Text = Text::new("client 2", "Client 2");

pub fn second_client_label(command: &str, state: ClientState) -> String {
    match state {
        ClientState::Done => say!(
            "client 2: {command} is confirmed",
            "Client 2: {command} ist bestätigt"
        ),
        _ => say!(
            "client 2: {command} is not confirmed",
            "Client 2: {command} ist nicht bestätigt"
        ),
    }
}
