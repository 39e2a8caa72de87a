//! Texts for the menus, the command palette, screen readers, and the table that shows the cluster. The names
//! of commands are in `command/table.rs`.

use crate::i18n::Text;

pub const MENU: Text = Text::new("Menu", "Menü");
pub const SEARCH: Text = Text::new("Search", "Suchen");
pub const PAPER: Text = Text::new("The Raft paper (PDF)", "Das Raft-Paper (PDF)");
pub const SOURCE: Text = Text::new("Source code", "Quellcode");
pub const PALETTE_FIELD: Text = Text::new(
    "Ask about Raft, or type a command",
    "Frag etwas zu Raft, oder tipp einen Befehl",
);
pub const PALETTE_LIST: Text = Text::new("Results", "Treffer");
pub const PALETTE_NOTHING: Text = Text::new(
    "No match. Try other words, in English.",
    "Kein Treffer. Versuch andere Wörter, auf Deutsch.",
);
pub const UNAVAILABLE: Text = Text::new("unavailable", "nicht möglich");
pub const SKIP_TO_STAGE: Text = Text::new("Skip to the stage", "Zur Bühne springen");

pub const NEW_VERSION: Text = Text::new(
    "A new version of this page is ready. You can keep using this one until you reload.",
    "Eine neue Version dieser Seite ist bereit. Bis du neu lädst, läuft die alte weiter.",
);

pub const SECTIONS: Text = Text::new("Pages", "Seiten");
pub const ON_LEADER: Text = Text::new("for the leader", "für den Leader");
