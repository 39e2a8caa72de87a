//! Texts for the space-time diagram and for the explanations of why an event happened.

use crate::i18n::Text;
use raft_sim::say;

pub const SPACETIME: Text = Text::new("Space-time", "Raumzeit");

// ---- why --------------------------------------------------------------------------------------------------

pub const WHY_TITLE: Text = Text::new("Why", "Warum");
pub const CHAIN: Text = Text::new("What led to it", "Wie es dazu kam");
pub const STEP_BEFORE: Text = Text::new("Previous step", "Voriger Schritt");
pub const STEP_AFTER: Text = Text::new("Next step", "Nächster Schritt");
pub const MORE_BEFORE: Text = Text::new(
    "Earlier causes are not shown.",
    "Frühere Ursachen werden nicht gezeigt.",
);

pub fn folded(messages: u32, writes: u32) -> String {
    let messages = match messages {
        0 => String::new(),
        1 => say!("1 message", "1 Nachricht"),
        _ => say!("{messages} messages", "{messages} Nachrichten"),
    };
    let writes = match writes {
        0 => String::new(),
        1 => say!("1 write to disk", "1 Schreibvorgang"),
        _ => say!("{writes} writes to disk", "{writes} Schreibvorgänge"),
    };
    let between = if messages.is_empty() || writes.is_empty() {
        ""
    } else {
        " · "
    };
    messages + between + &writes
}
