//! Texts of the menu and the palette that the command table does not contain.

use raft_narration::i18n::Text;
use raft_sim::{Letter, say};

pub fn select_node(node: Letter) -> String {
    say!("Select node {node}", "Knoten {node} wählen")
}

pub(crate) fn select_link(a: Letter, b: Letter) -> String {
    say!("Select link {a}\u{2013}{b}", "Verbindung {a}\u{2013}{b} wählen")
}

pub(crate) const SELECT_CLIENT: Text = Text::new("Select the client", "Den Client wählen");

pub(crate) const ALREADY_SPLIT: Text = Text::new(
    "The network is already split. Heal it first.",
    "Das Netz ist schon getrennt. Verbinde es zuerst wieder.",
);
pub(crate) const ONLY_ONE_NODE: Text = Text::new(
    "There is only one node. Add another first.",
    "Es gibt nur einen Knoten. Füge zuerst einen weiteren hinzu.",
);
pub(crate) const NO_MORE_NODES: Text = Text::new(
    "There is no room for more nodes.",
    "Für weitere Knoten ist kein Platz.",
);
pub(crate) const ONLY_SIMULATED: Text = Text::new(
    "This needs a simulated cluster, and this one is real.",
    "Das braucht einen simulierten Cluster, und dieser ist echt.",
);
