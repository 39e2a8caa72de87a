//! Names and texts of the invariants, and texts of the goals of a search, in each language. The English texts
//! come from `Invariant::says` and `Goal::says`.

use super::Language;
use crate::explore::goal::Goal;
use crate::invariants::Invariant;

/// Returns the name of an invariant. The first five names are from figure 3 of the Raft paper. The other
/// names have the same style.
#[must_use]
pub const fn invariant_name(invariant: Invariant, language: Language) -> &'static str {
    let (english, german) = match invariant {
        Invariant::ElectionSafety => ("Election Safety", "Wahlsicherheit"),
        Invariant::LeaderAppendOnly => ("Leader Append-Only", "Append-only-Log des Leaders"),
        Invariant::LogMatching => ("Log Matching", "Übereinstimmung der Logs"),
        Invariant::LeaderCompleteness => ("Leader Completeness", "Vollständigkeit des Leader-Logs"),
        Invariant::StateMachineSafety => ("State Machine Safety", "Sicherheit der Zustandsmaschine"),
        Invariant::CommittedIsDurable => ("Commit Durability", "Dauerhaftigkeit von Commits"),
        Invariant::ReadIsCurrent => ("Read Freshness", "Aktualität beim Lesen"),
        Invariant::CommittedStays => ("Commit Finality", "Endgültigkeit von Commits"),
        Invariant::NothingGoesBack => ("Monotonic State", "Monotoner Zustand"),
        Invariant::IndexOrder => ("Index Order", "Reihenfolge der Indizes"),
        Invariant::Linearizable => ("Linearizability", "Linearisierbarkeit"),
        Invariant::ExactlyOnce => ("Single Execution", "Einmalige Ausführung"),
        Invariant::Liveness => ("Liveness", "Lebendigkeit"),
        Invariant::RequestsAnswered => ("One Answer per Request", "Eine Antwort pro Anfrage"),
    };
    language.choose(english, german)
}

/// Returns an invariant in words, as part of a sentence.
#[must_use]
pub const fn invariant_says(invariant: Invariant, language: Language) -> &'static str {
    let german = match invariant {
        Invariant::ElectionSafety => "jeder Term hat höchstens einen Leader",
        Invariant::LeaderAppendOnly => "ein Leader ändert oder entfernt nie Einträge in seinem eigenen Log",
        Invariant::LogMatching => {
            "zwei Logs, die einen Eintrag mit gleichem Index und Term haben, sind bis dahin identisch"
        }
        Invariant::LeaderCompleteness => "jeder spätere Leader hat alle committeten Einträge in seinem Log",
        Invariant::StateMachineSafety => "keine zwei Knoten wenden am selben Index verschiedene Einträge an",
        Invariant::CommittedIsDurable => {
            "jeder committete Eintrag ist auf einer Mehrheit der Platten gespeichert"
        }
        Invariant::ReadIsCurrent => {
            "eine Leseanfrage berücksichtigt alles, was committet war, als der Client gefragt hat"
        }
        Invariant::CommittedStays => "ein committeter Eintrag geht nie verloren und wird nie ersetzt",
        Invariant::NothingGoesBack => {
            "ein Knoten vergisst nie seinen Term oder seine Stimme, auch nicht nach einem Absturz, und sein Commit-Index sinkt nie, solange er läuft"
        }
        Invariant::IndexOrder => {
            "ein Knoten kürzt sein Log nur um angewendete Einträge, wendet nur committete an und committet nur, was er hat"
        }
        Invariant::Linearizable => {
            "jede Anfrage wirkt in einem Moment zwischen Senden und Antwort, wie auf einem einzigen Rechner"
        }
        Invariant::ExactlyOnce => "ein Befehl wirkt höchstens einmal, egal wie oft er gesendet wird",
        Invariant::Liveness => {
            "sind alle Fehler behoben, committet der Cluster bald wieder Einträge und antwortet Clients"
        }
        Invariant::RequestsAnswered => {
            "ein Knoten beantwortet jede Anfrage genau einmal, es sei denn, er stürzt ab"
        }
    };
    language.choose(invariant.says(), german)
}

/// Describes a goal in a few words.
#[must_use]
pub const fn goal_says(goal: Goal, language: Language) -> &'static str {
    let german = match goal {
        Goal::Invariant(invariant) => return invariant_says(invariant, language),
        Goal::AnyInvariant => "eine Invariante wird verletzt",
        Goal::SplitVote => "die Stimmen verteilen sich auf mehrere Kandidaten, und keiner gewinnt",
        Goal::TwoLeaders => {
            "ein Leader wird gewählt, während sich ein anderer Knoten noch für den Leader hält"
        }
        Goal::Rollback => "ein Knoten entfernt Einträge aus seinem Log",
        Goal::Overwritten => "ein Knoten entfernt einen Eintrag, den eine Mehrheit gespeichert hatte",
        Goal::HeldBack => {
            "eine Mehrheit speichert einen Eintrag aus einem älteren Term, aber der Leader kann ihn noch nicht committen"
        }
        Goal::StepDown => "ein Leader, der von keiner Mehrheit hört, tritt zurück",
        Goal::DiskStall => "ein Leader, dessen Platte hängt, tritt zurück",
        Goal::Removed => "ein Leader, der entfernt wurde, tritt zurück",
        Goal::HandOver => "ein Leader übergibt die Führung an einen anderen Knoten",
        Goal::Installed => "ein Snapshot ersetzt den Zustand eines Knotens",
        Goal::Joint => "während einer Änderung entscheiden alte und neue Mitglieder gemeinsam",
        Goal::ChangeUndone => "eine Änderung der Mitglieder wird zurückgenommen",
        Goal::Superseded => "ein Client erfährt, dass sein Befehl nie angewendet wird",
        Goal::OutcomeUnknown => "ein Client kann nicht herausfinden, ob sein Befehl angewendet wurde",
        Goal::SessionExpired => "ein Client erfährt, dass seine Sitzung abgelaufen ist",
    };
    language.choose(goal.says(), german)
}

/// Translates the name of a section: `§5.2`, `figure 2`, `dissertation §6.4`.
#[must_use]
pub fn section(section: &str, language: Language) -> String {
    match language {
        Language::English => section.to_owned(),
        Language::German => section
            .replace("figure", "Abbildung")
            .replace("dissertation", "Dissertation"),
    }
}
