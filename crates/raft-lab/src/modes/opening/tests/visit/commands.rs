//! The gestures of a visitor who uses every command that changes the cluster.

use super::Visit;
use crate::Selection;
use crate::actions::member::{self, JointMode};
use crate::actions::{client, cluster};
use crate::command::{Command, Facts, Group, TABLE};
use crate::selection::messages::in_flight;
use raft_narration::topology::membership::Membership;
use raft_narration::topology::recipient::Recipient;
use raft_sim::{NodeId, Observed};

const TYPED: [&str; 6] = ["set y #", "set x #", "add z #", "cas x 5 #", "delete z", "get x"];

/// These are possible only after another command, so a visitor who can use one often does.
const FOLLOW_UPS: [Command; 11] = [
    Command::Restart,
    Command::ResumeNode,
    Command::Unsuspend,
    Command::AddLearner,
    Command::Promote,
    Command::LeaveJoint,
    Command::Compact,
    Command::HealAll,
    Command::RepairAll,
    Command::RepairDisk,
    Command::DefaultTimers,
];

/// Returns the commands of the table that change the cluster.
pub(crate) fn all() -> impl Iterator<Item = Command> {
    let commands = TABLE.iter().map(|entry| entry.command);
    // The exception only brings a branch back.
    commands.filter(|command| {
        (command.changes_run() || !command.kinds().is_empty()) && *command != Command::UndoDelete
    })
}

impl Visit {
    fn pick<T: Copy>(&mut self, items: &[T]) -> Option<T> {
        let position = self.below(items.len().max(1) as u64);
        items.get(usize::try_from(position).unwrap()).copied()
    }

    /// Runs a command that is possible now, on any node or message, and returns it.
    pub(super) fn use_command(&mut self) -> Command {
        let messages: Vec<_> = in_flight(self.lab.cluster()).map(|(_, name)| name).collect();
        let message = self.pick(&messages).map(Selection::Message);
        self.lab.select(message);
        let facts: Vec<_> = (self.lab.cluster().node_ids())
            .map(|node| (node, Facts::of(&self.lab, Some(node))))
            .collect();
        let nodes_for = |command: Command| {
            let possible = facts.iter().filter(|(_, facts)| command.available(facts));
            possible.map(|(node, _)| *node).collect::<Vec<_>>()
        };
        let mut possible: Vec<_> = all().filter(|command| !nodes_for(*command).is_empty()).collect();
        let narrowed: fn(&Command) -> bool = match self.below(8) {
            0..=2 => |command| FOLLOW_UPS.contains(command),
            3 => |command| *command == Command::TimeOut,
            4..=6 => |command| !command.replaces_run() && command.entry().group != Group::Run,
            _ => |_| true,
        };
        if possible.iter().any(narrowed) {
            possible.retain(narrowed);
        }
        let command = self.pick(&possible).unwrap();
        let node = self.pick(&nodes_for(command)).unwrap();
        if command.entry().needs_full_page {
            self.lab.end_opening();
        }
        match command.changes_run() {
            true => command.run_on(node, &mut self.lab),
            false => self.use_dialog(command, node),
        }
        self.lab.select(None);
        self.lab.play(true);
        command
    }

    /// Does what the shell does for a command, with any answer to its dialog.
    fn use_dialog(&mut self, command: Command, node: NodeId) {
        let other = self.node();
        match command {
            Command::AddSpareNode => _ = cluster::add_spare_node(&mut self.lab),
            Command::Partition => self
                .lab
                .partition(&[node, other][..1 + usize::from(node != other)], None),
            Command::Write => {
                let value = (10 + self.draws).to_string();
                let typed = self.pick(&TYPED).unwrap().replace('#', &value);
                let recipient = self.pick(&[Recipient::Leader, Recipient::Node(node)]).unwrap();
                client::submit(&mut self.lab, &typed, recipient);
            }
            Command::ChangeMembers => {
                let kinds = [Membership::Voter, Membership::Learner, Membership::Outside];
                let mut wanted = vec![
                    (node, self.pick(&kinds).unwrap()),
                    (other, self.pick(&kinds).unwrap()),
                ];
                wanted.dedup_by_key(|(node, _)| *node);
                let mode = self.pick(&[JointMode::WhereNeeded, JointMode::Manual]).unwrap();
                let members = self.lab.cluster().configuration();
                // The dialog sends nothing without a difference.
                if wanted
                    .iter()
                    .any(|(node, kind)| Membership::within(&members, *node) != *kind)
                {
                    member::change_members(&mut self.lab, member::change(&members, &wanted, mode));
                }
            }
            Command::Scene(scene) => {
                self.lab.show_opened_run(scene.stage().unwrap().run, false);
            }
            _ => panic!("say here what the shell does for {command:?}"),
        }
    }
}
