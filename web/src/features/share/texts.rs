//! Texts for sharing a run: as a link, a file, a test or an image, or embedded in another page.

use crate::i18n::Text;
use raft_sim::say;

pub const MORE_EXPORTS: Text = Text::new(
    "For a recording, a test, an SVG or a clip, search the commands for \u{201c}save\u{201d}.",
    "Aufzeichnung, Test, SVG und Clip findest du in der Befehlssuche unter \u{201e}sichern\u{201c}.",
);

pub const OPENED_AS_FILE: Text = Text::new(
    "This page was opened as a file, so links and embed code work only on this computer: send others the saved run instead.",
    "Diese Seite wurde als Datei geöffnet, daher funktionieren Links und Einbettcode nur auf diesem Computer: Schick anderen stattdessen den gesicherten Lauf.",
);

// ---- branches ---------------------------------------------------------------------------------------------

pub fn other_branches_note(others: usize) -> String {
    match others {
        0 => String::new(),
        1 => say!(
            " It does not include the other branch.",
            " Der andere Zweig ist nicht enthalten."
        ),
        _ => say!(
            " It does not include the other {others} branches.",
            " Die anderen {others} Zweige sind nicht enthalten."
        ),
    }
}

pub fn one_branch(name: &str) -> String {
    say!(
        "A link, a file or a test includes only this branch, \u{201c}{name}\u{201d}. To share another branch, open it first.",
        "Ein Link, eine Datei oder ein Test enthält nur diesen Zweig, \u{201e}{name}\u{201c}. Um einen anderen zu teilen, öffne ihn zuerst."
    )
}

pub fn saved(name: &str) -> String {
    say!(
        "Saved as {name} in your downloads.",
        "Als {name} in deinen Downloads gesichert."
    )
}

// ---- pictures ---------------------------------------------------------------------------------------------

pub const NO_PICTURE: Text = Text::new(
    "This browser could not create the image.",
    "Dieser Browser konnte das Bild nicht erzeugen.",
);

pub const NO_CLIPS: Text = Text::new(
    "This browser cannot record video.",
    "Dieser Browser kann kein Video aufnehmen.",
);
pub const EMPTY_CLIP: Text = Text::new(
    "Nothing was recorded, because the run was paused. Press Play, then record.",
    "Es wurde nichts aufgenommen, weil der Lauf angehalten war. Spiel ihn ab und nimm dann auf.",
);
pub const END_CLIP: Text = Text::new("Stop and save", "Beenden und sichern");

pub fn recording(seconds: u64, runs: bool) -> String {
    let (minutes, seconds) = (seconds / 60, seconds % 60);
    if runs {
        say!(
            "Recording {minutes}:{seconds:02}",
            "Aufnahme {minutes}:{seconds:02}"
        )
    } else {
        say!(
            "Recording {minutes}:{seconds:02}, waiting for you to press Play",
            "Aufnahme {minutes}:{seconds:02}, wartet, bis du auf Abspielen drückst"
        )
    }
}

pub fn moment(seed: u64, at: &str, term: u64) -> String {
    say!(
        "Raftarium \u{b7} seed {seed:x} \u{b7} {at} \u{b7} term {term}",
        "Raftarium \u{b7} Seed {seed:x} \u{b7} {at} \u{b7} Term {term}"
    )
}

// ---- embedding in another page ----------------------------------------------------------------------------

pub fn embed_copied(others: usize) -> String {
    let other_branches_note = other_branches_note(others);
    say!(
        "Embed code copied. Paste it into a page to show this run at this event.{other_branches_note}",
        "Einbettcode kopiert. Füge ihn in eine Seite ein, um diesen Lauf bei diesem Ereignis zu zeigen.{other_branches_note}"
    )
}
pub const EMBED_TITLE: Text = Text::new(
    "Embed this run in another page",
    "Diesen Lauf in eine andere Seite einbetten",
);
pub const EMBED_FIELD: Text = Text::new("Embed code", "Einbettcode");

pub fn embed_title(nodes: u32) -> String {
    let nodes = crate::i18n::nodes(nodes);
    say!(
        "Raftarium: a Raft cluster of {nodes}",
        "Raftarium: ein Raft-Cluster aus {nodes}"
    )
}

// ---- printed page -----------------------------------------------------------------------------------------

pub const EVENT: Text = Text::new("Event", "Ereignis");
pub const TIMEOUT: Text = Text::new("Election timeout", "Wahl-Timeout");
pub const HEARTBEAT: Text = Text::same("Heartbeat");

// ---- notes and lessons ------------------------------------------------------------------------------------

pub const NOTE_AND_LESSON: Text = Text::new("Note and lesson", "Notiz und Lektion");
pub const NOTE: Text = Text::new("Note", "Notiz");
pub const NOTE_EXAMPLE: Text = Text::new("Look at B and E.", "Achte auf B und E.");
pub const MOMENTS_HELP: Text = Text::new(
    "The note is shared with the link and the embed code. To build a lesson, keep moments while the run plays (key *) and write a sentence for each. The link above has no moments: play the lesson, and share that.",
    "Die Notiz wird mit dem Link und dem Einbettcode geteilt. Für eine Lektion merk dir Momente, während der Lauf abgespielt wird (Taste *), und schreib zu jedem einen Satz. Der Link oben enthält keine Momente: Spiel die Lektion ab und teile sie dann.",
);
pub const LESSON_TITLE: Text = Text::new("Title", "Titel");
pub const KEEP_MOMENT: Text = Text::new("Keep this moment", "Moment merken");
pub const PLAY_MOMENTS: Text = Text::new("Play as a lesson", "Als Lektion abspielen");
pub const SAVE_MOMENTS: Text = Text::new("Save as a lesson", "Als Lektion sichern");
/// Label for screen readers.
pub const DROP_MOMENT: Text = Text::new("Remove this moment", "Moment entfernen");
pub const MOMENT_IS_SAVED: Text =
    Text::new("This moment is already kept.", "Dieser Moment ist schon gemerkt.");

pub fn moment_saved(count: usize) -> String {
    match count {
        1 => say!(
            "Moment kept. Find it under Share.",
            "Moment gemerkt. Du findest ihn unter „Teilen“."
        ),
        _ => say!(
            "{count} moments kept. Find them under Share.",
            "{count} Momente gemerkt. Du findest sie unter „Teilen“."
        ),
    }
}

pub fn too_many_words(excess: usize, most: usize) -> String {
    let count = most + excess;
    say!(
        "{count} words. A lesson shows only the first {most}.",
        "{count} Wörter. Eine Lektion zeigt nur die ersten {most}."
    )
}

pub fn no_more_moments(most: usize) -> String {
    say!(
        "A lesson has at most {most} moments.",
        "Eine Lektion hat höchstens {most} Momente."
    )
}

pub fn text_at(at: &str) -> String {
    say!("Text at {at}", "Text bei {at}")
}

pub const COPY_RUN: Text = Text::new("Copy link to the run", "Link zum Lauf kopieren");
pub const COPY_RUN_HELP: Text = Text::new(
    "It opens the run on the stage in the lab, at this event.",
    "Er öffnet den Lauf auf der Bühne im Labor, bei diesem Ereignis.",
);

pub fn link_copied(opens: Text, others: usize) -> String {
    let other_branches_note = other_branches_note(others);
    say!(
        "Link copied. {opens}{other_branches_note}",
        "Link kopiert. {opens}{other_branches_note}"
    )
}

/// The fonts of a saved picture, which does not contain the page's. These are nearly everywhere, and no wider. Office
/// programs try only the first of a list.
pub const SANS_FONTS: &str = "Arial, sans-serif";
pub const MONO_FONTS: &str = "Courier New, monospace";
