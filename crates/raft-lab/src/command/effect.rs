//! Runs a command on the lab.

use crate::actions::control::choose_preset;
use crate::command::{Command, Facts};
use crate::{Lab, Selection};
use raft_narration::conditions::presets::Preset;
use raft_sim::{Action, MessageId, NodeId};

/// What a command does.
#[derive(Clone, Copy, Debug)]
pub(super) enum Effect {
    /// Shows another moment or another view of the same run.
    View(fn(&mut Lab)),
    /// Changes the run or its branches.
    Change(fn(&mut Lab)),
    /// Changes the run, given the selected node.
    OnNode(fn(&mut Lab, NodeId)),
    NodeAction(fn(NodeId) -> Action),
    MessageAction(fn(MessageId) -> Action),
    Preset(&'static Preset),
    /// Needs more than the lab, such as a dialog, a file or the browser's storage. The shell runs it.
    Page,
}

impl Command {
    /// Runs the command on the selection, or shows why it is refused. Returns `false` if it is left to the shell.
    pub fn run(self, lab: &mut Lab) -> bool {
        self.run_with(lab.selection().and_then(Selection::node), lab)
    }

    /// Runs a command of the group `Node` on this node, whatever is selected.
    pub fn run_on(self, node: NodeId, lab: &mut Lab) {
        self.run_with(Some(node), lab);
    }

    /// Returns `true` if the search offers this fault for the leader. No node is selected, and a click would stop one.
    pub fn falls_to_leader(self, facts: &Facts) -> bool {
        matches!(self, Self::PauseNode | Self::SlowDisk)
            && facts.node.is_none()
            && !facts.in_lesson
            && self.refusal(facts).is_none()
            && Self::StopLeader.available(facts)
    }

    /// Returns `true` if the run must be saved after [`Self::run`].
    pub fn changes_run(self) -> bool {
        !matches!(self.entry().effect, Effect::View(_) | Effect::Page)
    }

    fn run_with(self, node: Option<NodeId>, lab: &mut Lab) -> bool {
        if let Some(why) = self.disabled_reason(&Facts::of(lab, node)) {
            lab.notify(why);
            return true;
        }
        match self.entry().effect {
            Effect::View(run) | Effect::Change(run) => run(lab),
            Effect::OnNode(run) => {
                if let Some(node) = node {
                    run(lab, node);
                }
            }
            Effect::NodeAction(action) => lab.act_all(node.map(action)),
            Effect::MessageAction(action) => lab.act_all(lab.message().map(action)),
            Effect::Preset(preset) => choose_preset(lab, preset),
            Effect::Page => return false,
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::actions::client;
    use crate::command::TABLE;
    use crate::playback::clock::Speed;
    use raft_narration::topology::recipient::Recipient;
    use raft_sim::{Instant, Settings};

    #[test]
    fn command_keeps_the_run_unless_its_help_says_otherwise() {
        let phrases = [
            "Start another run",
            "Start again",
            "replay this run",
            "Go back to the",
            "Open a recording",
        ];
        for entry in TABLE {
            if entry.command.replaces_run() {
                assert!(
                    phrases.iter().any(|phrase| entry.help().contains(phrase)),
                    "{}",
                    entry.name
                );
            } else if entry.command.changes_run() {
                let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
                lab.advance_to(Instant(1_000_000));
                assert!(client::submit(&mut lab, "set y 42", Recipient::Leader));
                let before = lab.recording();
                entry.command.run_on(NodeId(2), &mut lab);
                let after = lab.recording();
                assert!(after.actions.starts_with(&before.actions), "{}", entry.name);
                assert_eq!(
                    (after.seed, after.settings),
                    (before.seed, before.settings),
                    "{}",
                    entry.name
                );
            }
        }
    }
}
