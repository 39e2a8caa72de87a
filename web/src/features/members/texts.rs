//! Texts for members, leadership transfer, snapshots and reads.

use crate::i18n::Text;
use raft_sim::say;

// ---- changing the members ---------------------------------------------------------------------------------

pub const MEMBERS_HELP: Text = Text::new(
    "Choose a role for each node. If more than one voter changes, every decision needs majorities of both the old and the new voters until the change is complete.",
    "Wähle für jeden Knoten eine Rolle. Wechselt mehr als ein Stimmberechtigter, braucht jede Entscheidung eine Mehrheit der alten und eine der neuen, bis die Änderung abgeschlossen ist.",
);
pub const VOTER_CHOICE: Text = Text::new("voter", "stimmt ab");
pub const LEARNER_CHOICE: Text = Text::new("learner", "lernt");
pub const STAY_JOINT: Text = Text::new(
    "Stay in the joint configuration",
    "In der gemeinsamen Konfiguration bleiben",
);
pub const STAY_JOINT_HELP: Text = Text::new(
    "Old and new voters decide together until you end it.",
    "Alte und neue Stimmberechtigte entscheiden gemeinsam, bis du das beendest.",
);
pub const MEMBERS_APPLY: Text = Text::new("Change the members", "Mitglieder ändern");
pub const NO_VOTERS: Text = Text::new(
    "At least one node must be a voter.",
    "Mindestens ein Knoten muss abstimmen.",
);

pub fn members_chosen(voters: usize, learners: usize) -> String {
    let majority = voters / 2 + 1;
    say!(
        "Voters: {voters}, majority: {majority}, learners: {learners}.",
        "Stimmberechtigt: {voters}, Mehrheit: {majority}, Lernende: {learners}."
    )
}
