//! Texts about commands that are in no row of the table.

use crate::command::Group;
use raft_narration::i18n::Text;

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
pub(super) const DISK_IS_FAULTY: Text = Text::new(
    "Its disk is already slow or stalled.",
    "Seine Platte ist schon langsam oder hängt.",
);
pub(super) const DISK_WORKS: Text = Text::new("Its disk works as usual.", "Seine Platte arbeitet normal.");
pub(super) const CHANGE_NEEDS_MAJORITY: Text = Text::new(
    "Changing members needs a majority too. Restart or resume a node.",
    "Auch eine Änderung der Mitglieder braucht eine Mehrheit. Hole einen Knoten zurück.",
);
pub(super) const LEADER_NEEDS_MAJORITY: Text = Text::new(
    "There is no leader, and electing one needs a majority. Restart or resume a node.",
    "Es gibt keinen Leader, und eine Wahl braucht eine Mehrheit. Hole einen Knoten zurück.",
);
