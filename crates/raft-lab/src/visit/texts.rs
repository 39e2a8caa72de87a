//! What a visit says about addresses, stored runs and links.

use crate::texts::solved;
use raft_narration::i18n::Text;
use raft_sim::say;

// ---- addresses ----

pub(super) fn address_too_long(max: usize) -> String {
    say!(
        "The part of this address after \u{201c}?\u{201d} is longer than {max} bytes, so it was ignored.",
        "Der Teil dieser Adresse nach dem \u{201e}?\u{201c} ist länger als {max} Byte und wurde deshalb ignoriert."
    )
}

pub(super) fn unknown_page(name: &str) -> String {
    say!(
        "There is no page called \u{201c}{name}\u{201d}. Check the address for typos.",
        "Es gibt keine Seite namens \u{201e}{name}\u{201c}. Prüfe die Adresse auf Tippfehler."
    )
}

pub(super) fn bad_raft(value: &str) -> String {
    say!(
        "In the address, raft must be figure-2 or extensions, not \u{201c}{value}\u{201d}.",
        "In der Adresse muss raft entweder figure-2 oder extensions sein, nicht \u{201e}{value}\u{201c}."
    )
}

pub(super) fn bad_seed(value: &str) -> String {
    say!(
        "The seed in the address must be up to 16 hexadecimal digits, not \u{201c}{value}\u{201d}.",
        "Der Seed in der Adresse muss aus bis zu 16 hexadezimalen Ziffern bestehen, nicht aus \u{201e}{value}\u{201c}."
    )
}

pub(super) fn bad_nodes(value: &str, max: u32) -> String {
    say!(
        "The number of nodes in the address must be from 1 to {max}, not \u{201c}{value}\u{201d}.",
        "Die Knotenzahl in der Adresse muss zwischen 1 und {max} liegen; \u{201e}{value}\u{201c} ist nicht möglich."
    )
}

pub(super) fn bad_speed(value: &str) -> String {
    say!(
        "The speed in the address must be a number or a fraction such as 1/50, not \u{201c}{value}\u{201d}.",
        "Das Tempo in der Adresse muss eine Zahl oder ein Bruch wie 1/50 sein, nicht \u{201e}{value}\u{201c}."
    )
}

pub(super) fn speed_range(value: &str) -> String {
    say!(
        "The speed in the address must be from 1/1000 to 10, not \u{201c}{value}\u{201d}.",
        "Das Tempo in der Adresse muss zwischen 1/1000 und 10 liegen; \u{201e}{value}\u{201c} ist nicht möglich."
    )
}

pub(super) fn bad_choice(name: &str, value: &str) -> String {
    say!(
        "The value of {name} in the address must be 0 or 1, not \u{201c}{value}\u{201d}.",
        "Der Wert von {name} in der Adresse muss 0 oder 1 sein, nicht \u{201e}{value}\u{201c}."
    )
}

pub(super) fn bad_theme(value: &str) -> String {
    say!(
        "The theme in the address must be light or dark, not \u{201c}{value}\u{201d}.",
        "Das Farbschema in der Adresse muss light oder dark sein, nicht \u{201e}{value}\u{201c}."
    )
}

pub(super) fn bad_host(value: &str) -> String {
    say!(
        "The host in the address must be an origin such as https://example.org, not \u{201c}{value}\u{201d}.",
        "Der Host in der Adresse muss ein Origin wie https://example.org sein, nicht \u{201e}{value}\u{201c}."
    )
}

pub(super) const TOUR_NOT_LOADED: Text = Text::new(
    "The tour could not be loaded. Check your connection and try again.",
    "Die Tour konnte nicht geladen werden. Prüfe deine Verbindung und versuche es noch einmal.",
);

// ---- runs ----

pub(super) const LEFT_LESSON: Text = Text::new(
    "This is the lesson's run, until you change it.",
    "Das ist der Lauf der Lektion, bis du eingreifst.",
);
pub(super) const CARRIED_OVER: Text = Text::new(
    "This cluster is now in the lab. Your earlier run is kept.",
    "Dieser Cluster ist jetzt im Labor. Dein früherer Lauf bleibt erhalten.",
);
pub(super) const REOPENED: Text = Text::new(
    "Your run is open again, at its start. Press Play to see your actions again.",
    "Dein Lauf ist wieder offen, an seinem Anfang. Spiel ihn ab, um deine Aktionen wiederzusehen.",
);
pub(super) const SAVED_UNREADABLE: Text = Text::new(
    "Your last run could not be restored, because its data is damaged.",
    "Dein letzter Lauf ließ sich nicht wiederherstellen, weil seine Daten beschädigt sind.",
);
pub(super) const RUN_RESTORED: Text = Text::new(
    "Your last run is open again, as you left it.",
    "Dein letzter Lauf ist wieder offen, so wie du ihn verlassen hast.",
);
pub(super) const SAVED_AFTER_CRASH: Text = Text::new(
    "The page crashed last time. You can find your run under Recent runs.",
    "Die Seite ist beim letzten Mal abgestürzt. Deinen Lauf findest du unter \u{201e}Letzte Läufe\u{201c}.",
);
pub(super) const NOT_SAVED: Text = Text::new(
    "This browser cannot store your run. Save it as a file before you leave.",
    "Dieser Browser kann deinen Lauf nicht speichern. Sichere ihn als Datei, bevor du gehst.",
);
pub(super) const WORDS_NOT_SAVED: Text = Text::new(
    "This browser has no room for what you have written. Delete some recent runs, or save it under Share.",
    "Dieser Browser hat keinen Platz für das, was du geschrieben hast. Lösche einige der letzten Läufe, oder sichere es unter \u{201e}Teilen\u{201c}.",
);
pub(super) const NO_ENTROPY: Text = Text::new(
    "This browser has no source of random numbers, so the seed was kept.",
    "Dieser Browser liefert keine Zufallszahlen, deshalb bleibt der Seed gleich.",
);

pub(super) fn solves_challenge(title: &str, moves: u32, par: u32) -> String {
    let solved = solved(moves, par);
    say!(
        "This run solves the challenge \u{201c}{title}\u{201d}. {solved}",
        "Dieser Lauf löst die Aufgabe \u{201e}{title}\u{201c}. {solved}"
    )
}

// ---- links ----

pub(super) fn link_too_long(max_kib: usize) -> String {
    say!(
        "This run is too long for a link of {max_kib} KiB. Save it as a file instead.",
        "Dieser Lauf ist zu lang für einen Link von {max_kib} KiB. Sichere ihn stattdessen als Datei."
    )
}

pub(super) const OPENS_RUN: Text = Text::new(
    "It opens this run at this event.",
    "Er öffnet diesen Lauf bei diesem Ereignis.",
);
pub(super) const OPENS_STEP: Text = Text::new("It opens this step.", "Er öffnet diesen Schritt.");
pub(super) const OPENS_CHALLENGE: Text = Text::new(
    "It opens this challenge, without your moves.",
    "Er öffnet diese Aufgabe, ohne deine Züge.",
);
pub(super) const OPENS_QUESTIONS: Text = Text::new(
    "It opens the same questions without your answers, the one in sight first.",
    "Er öffnet dieselben Fragen ohne deine Antworten, die sichtbare zuerst.",
);
pub(super) const OPENS_TABLE: Text = Text::new("It opens these logs.", "Er öffnet diese Logs.");
pub(super) const OPENS_ANSWER: Text = Text::new("It opens this answer.", "Er öffnet diese Antwort.");
pub(super) const OPENS_PAGE: Text = Text::new("It opens this page.", "Er öffnet diese Seite.");
pub(super) const OPENS_STRIP: Text = Text::new(
    "It opens these pictures, and their run.",
    "Er öffnet diese Bilder und ihren Lauf.",
);
pub(super) const OPENS_VERDICT: Text = Text::new(
    "It opens this verdict, and the run that shows it.",
    "Er öffnet dieses Urteil und den Lauf, der es zeigt.",
);
pub(super) const TRACE_HAS_NO_LINK: Text = Text::new(
    "A trace has no link. Send its file instead.",
    "Ein Trace hat keinen Link. Schick stattdessen seine Datei.",
);
