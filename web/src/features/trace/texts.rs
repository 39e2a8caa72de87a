//! Texts of the trace page. The report itself is in English, as in the terminal.

use crate::i18n::Text;
use raft_sim::say;

pub(super) const UNREADABLE: Text = Text::new(
    "This trace is damaged, or from a later version. Run the check again.",
    "Dieser Trace ist beschädigt oder stammt aus einer neueren Version. Starte die Prüfung noch einmal.",
);
pub(super) const KEY: Text = Text::new(
    "The logs show only what the messages prove. Filled: this node takes it for committed. Struck: lost. “?”: not shown by any message.",
    "Die Logs zeigen nur, was die Nachrichten beweisen. Gefüllt: Dieser Knoten hält es für committet. Durchgestrichen: verloren. „?“: aus keiner Nachricht bekannt.",
);
pub(super) const LIKELY_CAUSE: Text = Text::new("Likely cause:", "Wahrscheinliche Ursache:");
pub(super) const WHY_IT_MATTERS: Text = Text::new("Why it matters:", "Die Folge:");
pub(super) const WHAT_RULE_PREVENTS: Text =
    Text::new("What this rule prevents", "Was diese Regel verhindert");
pub(super) const STDERR: Text = Text::new("Standard error before it:", "Standardfehlerausgabe davor:");
pub(super) const LAST_STDERR: Text = Text::new(
    "The last lines on standard error",
    "Das Ende der Standardfehlerausgabe",
);

/// `own` is what the messages call the user's node.
pub(super) fn all_messages(count: usize, own: Option<&String>) -> String {
    let own = own.map(|own| say!(". You are node {own}", ". Du bist Knoten {own}"));
    say!("Messages ({count})", "Nachrichten ({count})") + &own.unwrap_or_default()
}
