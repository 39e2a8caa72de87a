//! Texts for branches and comparisons.

use crate::i18n::Text;
use raft_sim::say;

// ---- branches ---------------------------------------------------------------------------------------------

pub const BRANCHES_HELP: Text = Text::new(
    "If you change the past, the run continues on a new branch, and the old one is kept.",
    "Wenn du die Vergangenheit änderst, geht der Lauf auf einem neuen Zweig weiter, und der alte bleibt.",
);
pub const BRANCH_CURRENT: Text = Text::new("current", "aktuell");
pub const BRANCH_SWITCH: Text = Text::new("Open", "Öffnen");
pub const BRANCH_DELETE: Text = Text::new("Delete", "Löschen");
pub fn branch_name_field(name: &str) -> String {
    say!("Name of {name}", "Name von {name}")
}

/// Button label for screen readers.
pub fn branch_button(verb: &str, name: &str) -> String {
    format!("{verb}: {name}")
}

pub fn branch_span(parent: Option<(&str, &str)>, end: &str) -> String {
    match parent {
        Some((parent, at)) => say!(
            "branched from \u{201c}{parent}\u{201d} at {at}, ends at {end}",
            "von \u{201e}{parent}\u{201c} abgezweigt bei {at}, endet bei {end}"
        ),
        None => say!("from the start to {end}", "vom Anfang bis {end}"),
    }
}

pub fn branch_differs(at: &str, action: &str) -> String {
    say!("differs at {at}: {action}", "anders ab {at}: {action}")
}

pub fn branch_lacks(at: &str, action: &str) -> String {
    say!(
        "differs at {at}: without \u{201c}{action}\u{201d}",
        "anders ab {at}: ohne \u{201e}{action}\u{201c}"
    )
}

pub const BRANCH_SAME: Text = Text::new("same actions", "gleiche Aktionen");

pub fn branch_cluster(nodes: u32, seed: u64) -> String {
    let nodes = crate::i18n::nodes(nodes);
    say!(
        "another run: {nodes}, seed {seed:x}",
        "ein anderer Lauf: {nodes}, Seed {seed:x}"
    )
}

pub const LANES: Text = Text::new("Branches", "Zweige");
pub fn lanes_more(count: usize) -> String {
    say!("+{count} more", "noch {count}")
}

// ---- comparing --------------------------------------------------------------------------------------------

pub const SEARCHING_FOR_DIFFERENCE: Text = Text::new(
    "Looking for the first difference \u{2026}",
    "Der erste Unterschied wird gesucht \u{2026}",
);
pub fn identical_until(at: &str) -> String {
    say!(
        "Both have the same story up to {at}. Then:",
        "Beide verlaufen gleich bis {at}. Dann:"
    )
}

pub const NOTHING_MORE: Text = Text::new("no more news", "nichts Neues mehr");
pub const NO_OUTAGE: Text = Text::new("no outage", "kein Ausfall");
pub const WRITES_WAIT: Text = Text::new("in an outage", "gerade Ausfall");
pub fn outage(total: &str) -> String {
    say!("{total} outage", "{total} Ausfall")
}
pub fn confirmed_writes(count: u64) -> String {
    match count {
        1 => say!("1 write", "1 bestätigt"),
        _ => say!("{count} writes", "{count} bestätigt"),
    }
}

pub const ACTIVE: Text = Text::new("active", "aktiv");
pub const VIEW_ONLY: Text = Text::new("view only", "nur Ansicht");
pub const SHOWN_IN_PANELS: Text = Text::new("shown in the side panel", "in der Seitenleiste gezeigt");
pub const LEAVE_COMPARE: Text = Text::new("Close", "Schließen");
pub const SWAP_COMPARED: Text = Text::new("Make active", "Aktivieren");
pub const OTHER_STAGE: Text = Text::new("The other branch", "Der andere Zweig");
pub fn view_only_notice(name: &str) -> String {
    say!(
        "View only. Your actions apply to \u{201c}{name}\u{201d}.",
        "Nur Ansicht. Deine Aktionen gelten für \u{201e}{name}\u{201c}."
    )
}
