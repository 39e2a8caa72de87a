//! Texts for the tour, the glossary and challenges.

use crate::i18n::Text;
pub use crate::i18n::{AGAIN, BACK, CONTINUE};
use raft_lessons::{Decision, DecisionKind as Kind};
use raft_sim::say;

pub const SKIP: Text = Text::new("Skip ahead", "Vorspulen");
pub const NEXT_CHAPTER: Text = Text::new("Next chapter", "Nächstes Kapitel");
pub const NEXT_CARD: Text = Text::new("Next card", "Nächste Karte");
pub const RULE_PURPOSE: Text = Text::new("Why the rule exists:", "Wozu die Regel dient:");
pub const COMPARE_WITH_RAFT: Text = Text::new("Compare with correct Raft", "Vergleich mit korrektem Raft");
pub const FINISH: Text = Text::new("Finish", "Fertig");
pub const EDIT_LOGS: Text = Text::new("Edit the logs", "Logs bearbeiten");
pub const TO_FIGURE_7: Text = Text::new(
    "Extra: the seven logs of figure 7",
    "Extra: die sieben Logs aus Abbildung 7",
);
pub const REPLAY: Text = Text::new("Replay this step", "Diesen Schritt wiederholen");
pub const PAUSE: Text = Text::new("Pause (Space)", "Anhalten (Leertaste)");
pub const PLAY: Text = Text::new("Play (Space)", "Abspielen (Leertaste)");
pub const SHOW_STEP: Text = Text::new("Show step:", "Zum Schritt:");
pub const SHOW_STEP_HELP: Text = Text::new(
    "Open the lab at this step: what the node gets, checks, changes and sends.",
    "Öffnet das Labor an diesem Schritt: was der Knoten erhält, prüft, ändert und sendet.",
);
pub const NEW_CLUSTER: Text = Text::new("A new cluster", "Ein neuer Cluster");
pub const SHOW_ME: Text = Text::new("Show me", "Zeig es mir");
pub const SHOWING: Text = Text::new("Watch: the solution is playing.", "Sieh zu: Die Lösung läuft.");
pub const HINT: Text = Text::new("Hint", "Tipp");
pub const DONE: Text = Text::new("Done.", "Geschafft.");
pub const RIGHT: Text = Text::new("You were right.", "Du hattest recht.");
pub const WRONG: Text = Text::new("Your answer was wrong.", "Deine Antwort war falsch.");
pub const CHAPTERS_TITLE: Text = Text::new("The tour", "Die Tour");
pub const CHAPTERS_HELP: Text = Text::new(
    "The core of Raft, in about fifteen minutes. Each chapter builds on those before it.",
    "Der Kern von Raft in etwa fünfzehn Minuten. Jedes Kapitel baut auf den vorigen auf.",
);
pub const EXTRAS: Text = Text::same("Extras");
pub const EXTRAS_HELP: Text = Text::new(
    "Disks, pre-vote, members, snapshots, reads, sessions, figure 7 and partial failures, in any order.",
    "Platten, Vorabstimmung, Mitglieder, Snapshots, Lesen, Sitzungen, Abbildung 7 und Teilausfälle, in beliebiger Folge.",
);
pub const FINISHED: Text = Text::new(" \u{2713} finished", " \u{2713} gelesen");
pub const NO_MAJORITY: Text = Text::new(
    "Too few nodes run for a majority. Click a stopped one to restart it.",
    "Für eine Mehrheit laufen zu wenige Knoten. Ein Klick startet einen gestoppten neu.",
);
pub const GLOSSARY: Text = Text::new("Glossary", "Glossar");
pub const GLOSSARY_SOURCES: Text = Text::new(
    "\u{a7} is a section of the Raft paper; the dissertation is Diego Ongaro's.",
    "\u{a7} steht für einen Abschnitt des Raft-Papers; die Dissertation ist die von Diego Ongaro.",
);
pub const LESSON_ERRORS: Text = Text::new(
    "This lesson cannot be opened",
    "Diese Lektion lässt sich nicht öffnen",
);
pub const LESSON_ERRORS_HELP: Text = Text::new(
    "Correct these lines, then open the file again:",
    "Korrigiere diese Zeilen und öffne die Datei dann noch einmal:",
);

pub fn decision(decision: Decision) -> String {
    let verb = match decision.kind {
        Some(Kind::Wins) => Text::new("wins", "gewinnt"),
        Some(Kind::StepsDown) => Text::new("steps down", "tritt zurück"),
        Some(Kind::Votes) => Text::new("votes", "stimmt zu"),
        Some(Kind::Refuses) => Text::new("refuses", "lehnt ab"),
        Some(Kind::SendsSnapshot) => Text::new("sends", "sendet"),
        Some(Kind::AdoptsTerm) => Text::new("follows", "folgt"),
        Some(Kind::Counts) => Text::new("counts", "zählt"),
        Some(Kind::Retries) => Text::new("retries", "wiederholt"),
        Some(Kind::Deletes) => Text::new("deletes", "löscht"),
        Some(Kind::Commits) => Text::new("commits", "committet"),
        Some(Kind::HoldsBack) => Text::new("waits", "wartet"),
        Some(Kind::Ignores) => Text::new("ignores", "ignoriert"),
        None => Text::new("acts", "handelt"),
    };
    format!("{} {}", raft_sim::node_name(decision.node), verb.now())
}

pub fn stop_of(stop: usize, stops: usize) -> String {
    say!("{stop} of {stops}", "{stop} von {stops}")
}

pub fn chapter_of(chapter: usize) -> String {
    let chapters = raft_lessons::CORE_CHAPTERS;
    if chapter > chapters {
        return say!("extra", "Extra");
    }
    say!(
        "chapter {chapter} of {chapters}",
        "Kapitel {chapter} von {chapters}"
    )
}

pub fn first_in(chapter: usize, title: &str) -> String {
    say!(
        "see chapter {chapter}: {title}",
        "siehe Kapitel {chapter}: {title}"
    )
}

// ---- the recap ----

pub const RECAP_TITLE: Text = Text::new("That is Raft", "Das ist Raft");
pub const RECAP_NEXT: Text = Text::new("What next?", "Wie geht es weiter?");
pub const RECAP_POINTS: [Text; 5] = [
    Text::new(
        "A majority elects the leader. Each node has one vote per term, so no term has two leaders.",
        "Eine Mehrheit wählt den Leader. Jeder Knoten hat pro Term eine Stimme, also hat kein Term zwei Leader.",
    ),
    Text::new(
        "A leader commits a new entry once it knows that a majority has it. Only then is the entry applied.",
        "Ein Leader committet einen neuen Eintrag, sobald er weiß, dass eine Mehrheit ihn hat. Erst dann wird er angewendet.",
    ),
    Text::new(
        "The leader finds the last entry that matches a follower's. Uncommitted entries stay if the leader has them; conflicting ones are replaced.",
        "Der Leader sucht rückwärts die Stelle, bis zu der das Log eines Followers passt. Nicht committete Einträge bleiben, wenn der Leader sie hat; abweichende werden ersetzt.",
    ),
    Text::new(
        "Rule 1: no node votes for a log that is less up-to-date than its own, so a leader has all committed entries.",
        "Regel 1: Kein Knoten stimmt für ein Log, das weniger aktuell ist als seines, also hat ein Leader alle committeten Einträge.",
    ),
    Text::new(
        "Rule 2: a leader counts copies only of entries from its own term. Older ones commit with a new write, or a no-op.",
        "Regel 2: Ein Leader zählt nur Kopien von Einträgen aus seinem eigenen Term. Ältere werden mit einem neuen Wert oder einem No-op committet.",
    ),
];
pub const RECAP_CARDS: Text = Text::new(
    "Switch off a rule and see what is lost.",
    "Schalte eine Regel ab und sieh, was verloren geht.",
);
pub const RECAP_CHALLENGES: Text = Text::new(
    "Reach a goal in as few moves as you can.",
    "Erreiche ein Ziel mit möglichst wenigen Zügen.",
);
pub const RECAP_LAB: Text = Text::new(
    "Stop nodes, cut links, go back in time.",
    "Stoppe Knoten, trenne Verbindungen, spule zurück.",
);

pub fn had_this_bug(project: &str) -> String {
    say!("{project} had this bug.", "{project} hatte diesen Fehler.")
}
