//! Texts about commands that are in no row of the table.

use crate::command::Group;
use crate::i18n::Text;

pub(super) const fn group(group: Group) -> Text {
    match group {
        Group::Time => Text::new("Time", "Zeit"),
        Group::Node => Text::new("The selected node", "Der gewählte Knoten"),
        Group::Message => Text::new("The selected message", "Die gewählte Nachricht"),
        Group::Cluster => Text::new("The cluster", "Der Cluster"),
        Group::Run => Text::new("The run", "Der Lauf"),
        Group::Page => Text::new("The page", "Die Seite"),
    }
}

pub(super) const FAILING_NEEDS: Text = Text::new(
    "This needs a cluster of at least three nodes in the lab.",
    "Dafür braucht es im Labor einen Cluster mit mindestens drei Knoten.",
);
