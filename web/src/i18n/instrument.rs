//! Texts for recordings, links to runs, invariants (the Raft invariants that are checked) and the search for runs.

use crate::i18n::{Text, language};
use raft_narration::format::with_capital;
use raft_sim::say;

// ---- opening recordings ----

pub const DROP_HERE: Text = Text::new(
    "Drop the file to open it",
    "Datei hier loslassen, um sie zu öffnen",
);
pub const UNREADABLE_FILE: Text = Text::new(
    "The browser could not read this file.",
    "Der Browser konnte diese Datei nicht lesen.",
);
pub const NOT_SAVED: Text = Text::new(
    "The browser could not save the file.",
    "Der Browser konnte die Datei nicht sichern.",
);
pub const ONLY_ONE_FILE: Text = Text::new(
    "Drop only one file at a time.",
    "Zieh immer nur eine Datei auf die Seite.",
);

pub fn file_too_large(bytes: u64, max: u64) -> String {
    let mebibytes = |bytes: u64| bytes.div_ceil(1 << 20);
    let (size, max) = (mebibytes(bytes), mebibytes(max));
    say!(
        "This file is {size} MiB; the limit is {max} MiB.",
        "Diese Datei ist {size} MiB groß; erlaubt sind höchstens {max} MiB."
    )
}

// ---- links ----

pub const LINK_TITLE: Text = Text::new("Your link", "Dein Link");
pub const LINK_HELP: Text = Text::new(
    "This browser does not let the page copy text. Copy it from this field.",
    "Dieser Browser erlaubt der Seite kein Kopieren. Kopiere den Text aus diesem Feld.",
);
pub const LINK_FIELD: Text = Text::same("Link");

// ---- invariants ----

pub fn invariants_hold(count: usize) -> String {
    say!("{count} invariants hold", "{count} Invarianten gelten")
}

pub fn invariants_broken(count: usize) -> String {
    if count == 1 {
        say!("1 invariant broken", "1 Invariante verletzt")
    } else {
        say!("{count} invariants broken", "{count} Invarianten verletzt")
    }
}

pub fn broken_count(count: usize) -> String {
    say!("{count} broken", "{count} verletzt")
}

pub fn invariants_help(broken: usize, count: usize) -> String {
    match broken {
        0 => say!(
            "All {count} hold so far. They are checked after every event.",
            "Alle {count} gelten bis jetzt. Sie werden nach jedem Ereignis geprüft."
        ),
        broken => say!(
            "{broken} of {count} broken so far. They are checked after every event.",
            "{broken} von {count} bis jetzt gebrochen. Sie werden nach jedem Ereignis geprüft."
        ),
    }
}
pub const HOLDS: Text = Text::new("holds", "gilt");
pub const HOLDS_SO_FAR: Text = Text::new("holds so far", "gilt bis jetzt");
pub const BROKEN: Text = Text::new("broken", "gebrochen");
pub const SEE_VIOLATION_AT: Text = Text::new("See it at", "Ansehen bei");
/// Describes when an invariant is violated. `ahead` is true if that is later in the run, and `times` is the
/// number of violations. Returns an empty text for a single violation that has already happened.
pub fn when_broken(ahead: bool, times: u64) -> String {
    match (ahead, times > 1) {
        (false, false) => String::new(),
        (true, false) => say!("later in this run", "später in diesem Lauf"),
        (false, true) => say!(
            "{times} times in this run; this is the first",
            "{times}-mal in diesem Lauf, hier zum ersten Mal"
        ),
        (true, true) => say!(
            "later in this run, {times} times; this is the first",
            "später in diesem Lauf, {times}-mal, hier zum ersten Mal"
        ),
    }
}

pub fn broken_by(event: &str) -> String {
    // German writes a sentence after a colon with a capital letter.
    let sentence = with_capital(event);
    say!("when {event}", "Auslöser: {sentence}")
}

pub fn rule_off(description: &str, section: &str) -> String {
    let section = crate::i18n::section(section);
    // German writes a sentence after a colon with a capital letter.
    let sentence = with_capital(description);
    say!(
        "This rule is off: {description} ({section}).",
        "Diese Regel ist aus: {sentence} ({section})."
    )
}

pub const SWITCH_ON: Text = Text::new("Switch it on", "Einschalten");

// ---- search for runs ----

pub const FIND_HELP: Text = Text::new(
    "The search runs clusters with random faults until one reaches your goal, then removes every action that is not needed for it.",
    "Die Suche lässt Cluster mit zufälligen Fehlern laufen, bis einer dein Ziel erreicht, und streicht dann jede Aktion, die dafür nicht nötig ist.",
);
pub const FIND_USES_PAPER: Text = Text::new(
    "This search uses correct Raft, without your rules and switches. Test those under Rules.",
    "Diese Suche nimmt korrektes Raft, ohne deine Regeln und Schalter. Teste sie unter „Regeln“.",
);
pub const SEARCH_HAS_EXTENSIONS: Text = Text::new(
    "The search runs with extensions, not Figure 2 only.",
    "Die Suche läuft mit Erweiterungen, nicht nur nach Abbildung 2.",
);
pub const FIND_GOAL: Text = Text::new("Goal", "Ziel");
pub const SITUATIONS: Text = Text::new("Situations", "Situationen");
pub const BROKEN_INVARIANTS: Text = Text::new("Broken invariants", "Verletzte Invarianten");
pub const FIND_BEGIN: Text = Text::new("Search", "Suchen");
pub const FIND_ANOTHER: Text = Text::new("Find another run", "Weitersuchen");
pub const WATCH: Text = Text::new("Watch", "Ansehen");
pub const CONTINUE: Text = Text::new("Continue", "Weiter");
pub const AGAIN: Text = Text::new("Try again", "Noch einmal");
pub const BACK: Text = Text::new("Back", "Zurück");
pub const HOW_COULD_THEY_ARISE: Text = Text::new("How could these logs arise?", "Wie entstehen diese Logs?");
pub const CANCEL: Text = Text::new("Cancel", "Abbrechen");
pub const OPEN_FOUND_RUN: Text = Text::new("Open", "Öffnen");
pub const FIND_STARTS: Text = Text::new("Starting the search.", "Die Suche beginnt.");
pub const FIND_SEARCHES: Text = Text::new("Nothing found yet.", "Noch nichts gefunden.");
pub const FIND_CANCELLED: Text = Text::new(
    "Cancelled. Nothing was found.",
    "Abgebrochen. Es wurde nichts gefunden.",
);
pub const FIND_NOTHING: Text = Text::new("No such run was found.", "Kein solcher Lauf gefunden.");
pub const NO_WORKER: Text = Text::new(
    "The search could not be started. Reload the page, or try another browser.",
    "Die Suche konnte nicht gestartet werden. Lade die Seite neu oder nimm einen anderen Browser.",
);
pub const WORKER_STOPPED: Text = Text::new(
    "The search hit a bug and stopped. Search again, or choose another goal.",
    "Die Suche ist auf einen Fehler im Programm gestoßen und läuft nicht mehr. Suche noch einmal oder wähle ein anderes Ziel.",
);

pub fn find_progress(runs_tried: u32, kilo_events: u32, per_second: u64) -> String {
    let runs = if runs_tried == 1 {
        Text::new("1 run", "1 Lauf").now().to_owned()
    } else {
        let runs_tried = grouped(u64::from(runs_tried));
        say!("{runs_tried} runs", "{runs_tried} Läufe")
    };
    // After fewer than 1,000 events, the speed is not meaningful.
    if kilo_events == 0 {
        return runs;
    }
    let events = grouped(u64::from(kilo_events) * 1_000);
    let per_second = grouped(per_second);
    say!(
        "{runs}, {events} events, {per_second} events per second",
        "{runs}, {events} Ereignisse, {per_second} Ereignisse pro Sekunde"
    )
}

pub fn found(number: &str, before: u32, now: u32, is_shrinking: bool) -> String {
    const STILL_SHRINKING: Text = Text::new(", still removing more", ", es wird noch gekürzt");
    let still = if is_shrinking { STILL_SHRINKING.now() } else { "" };
    let before = grouped(u64::from(before));
    match now {
        0 => say!(
            "Found in run {number}: none of its {before} actions is needed{still}.",
            "Gefunden in Lauf {number}: Keine der {before} Aktionen ist nötig{still}."
        ),
        1 => say!(
            "Found in run {number}: 1 of its {before} actions is needed{still}.",
            "Gefunden in Lauf {number}: Nötig ist 1 von {before} Aktionen{still}."
        ),
        now => {
            let now = grouped(u64::from(now));
            say!(
                "Found in run {number}: {now} of its {before} actions are needed{still}.",
                "Gefunden in Lauf {number}: Nötig sind {now} von {before} Aktionen{still}."
            )
        }
    }
}

/// Formats a number with thousands separators: `12,345`, in German `12.345`.
pub fn grouped(number: u64) -> String {
    language().grouped(number)
}
