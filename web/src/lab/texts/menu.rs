//! Texts of the menu and the palette that the command table does not contain.

use crate::i18n::Text;
use crate::lab::command::Group;
use crate::say;
use raft_sim::Letter;

pub fn select_node(node: Letter) -> String {
    say!("Select node {node}", "Knoten {node} wählen")
}

pub fn select_link(a: Letter, b: Letter) -> String {
    say!("Select link {a}\u{2013}{b}", "Verbindung {a}\u{2013}{b} wählen")
}

pub const SELECT_CLIENT: Text = Text::new("Select the client", "Den Client wählen");

pub const fn group(group: Group) -> Text {
    match group {
        Group::Time => Text::new("Time", "Zeit"),
        Group::Node => Text::new("The selected node", "Der gewählte Knoten"),
        Group::Message => Text::new("The selected message", "Die gewählte Nachricht"),
        Group::Cluster => Text::new("The cluster", "Der Cluster"),
        Group::Run => Text::new("The run", "Der Lauf"),
        Group::Page => Text::new("The page", "Die Seite"),
    }
}
