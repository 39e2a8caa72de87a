//! Texts about the client that keeps writing.

use super::{Series, Writes};
use crate::format::{hundredths, with_capital};
use crate::i18n::Text;
use crate::story::lines::late_effect::{Fault, texts::delayed};
use crate::story::lines::{Fact, LineContent, State};
use crate::story::texts::{CLIENT, names, number};
use raft_sim::traffic::KEY;
use raft_sim::{Micros, Term, say};

const WRITES: Text = Text::new("Writes", "Das Schreiben");
const HAVE_STOPPED: Text = Text::new("have stopped", "stockt");
const TAKE_LONGER: Text = Text::new("take longer", "dauert länger");

pub(super) fn starts() -> LineContent {
    let key = KEY;
    LineContent {
        subject: CLIENT.into(),
        says: say!("starts writing", "beginnt zu schreiben"),
        fact: Some(Fact::WritesBegin),
        why: say!(
            "It counts {key} up, one write at a time",
            "Er zählt {key} hoch, Schritt für Schritt"
        ),
        ..LineContent::default()
    }
}

pub(super) fn stops() -> LineContent {
    LineContent {
        subject: CLIENT.into(),
        says: say!("stops writing", "hört auf zu schreiben"),
        ..LineContent::default()
    }
}

pub(super) fn leaves_writing() -> LineContent {
    LineContent {
        subject: CLIENT.into(),
        says: say!("leaves the writing to you", "überlässt dir das Schreiben"),
        why: say!(
            "It begins no more writes of its own",
            "Er beginnt keine eigenen Schreibzugriffe mehr"
        ),
        ..LineContent::default()
    }
}

pub(super) fn stalled(write: &str, cause: Option<Fault>, has_only_slowed: bool) -> LineContent {
    LineContent {
        subject: WRITES.into(),
        says: if has_only_slowed {
            TAKE_LONGER
        } else {
            HAVE_STOPPED
        }
        .into(),
        why: match cause {
            Some(fault) => delayed(fault, write),
            None => say!(
                "{write} is not confirmed, so the client keeps trying",
                "{write} ist nicht bestätigt, also versucht es der Client weiter"
            ),
        },
        state: State::Stuck,
        ..LineContent::default()
    }
}

pub(super) fn slowed(wait: Micros) -> LineContent {
    let wait = hundredths(wait);
    LineContent {
        subject: WRITES.into(),
        says: TAKE_LONGER.into(),
        fact: Some(Fact::Slowed),
        why: say!(
            "The client waited {wait} for one",
            "Der Client hat einmal {wait} gewartet"
        ),
        ..LineContent::default()
    }
}

/// `is_safe` is true if the simulator has found no violation, which the loss of a confirmed write would be.
pub(super) fn resumed(series: Series, is_safe: bool) -> LineContent {
    let count = number(series.count);
    let total = hundredths(series.total);
    LineContent {
        subject: WRITES.into(),
        says: match series.count {
            1 => say!("resumed after {total}", "ging nach {total} weiter"),
            _ => say!(
                "resumed after {count} outages, {total} in all",
                "ging nach {count} Ausfällen von zusammen {total} weiter"
            ),
        },
        why: if is_safe {
            say!("No confirmed write was lost", "Nichts Bestätigtes ging verloren")
        } else {
            say!(
                "An invariant is broken, so confirmed writes may be lost",
                "Eine Invariante ist verletzt, also kann Bestätigtes verloren sein"
            )
        },
        state: if is_safe { State::Idle } else { State::Bad },
        ..LineContent::default()
    }
}

pub(super) fn confirmed(writes: &Writes, term: Option<Term>) -> LineContent {
    let Writes {
        count,
        first,
        last,
        without,
    } = writes;
    let (subject, says, mut why) = if *count == 1 {
        (
            say!("One write", "Ein Schreibzugriff"),
            say!("is confirmed", "ist bestätigt"),
            first.clone(),
        )
    } else {
        let count = with_capital(&number(*count));
        (
            say!("{count} writes", "{count} Schreibzugriffe"),
            say!("are confirmed", "sind bestätigt"),
            say!("{first} to {last}", "{first} bis {last}"),
        )
    };
    if !without.is_empty() {
        let who = names(without);
        why += &say!(", without {who}", ", ohne {who}");
    }
    LineContent {
        subject,
        says,
        why,
        term,
        ..LineContent::default()
    }
}
