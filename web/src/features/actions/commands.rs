//! Commands that act on a node or on the selected message.

use crate::features::members::state as members;
use crate::features::request::{Reply, Request};
use crate::lab::command::Command;
use crate::lab::{Lab, Selection};
use raft_sim::{Action, Micros, NodeId};

pub fn on_selected_node(command: Command, lab: &mut Lab) -> Reply {
    let Some(Selection::Node(node)) = lab.selection() else {
        return Reply::RENDER;
    };
    on_node(command, node, lab);
    Request::RunChanged.into()
}

/// Runs a command of the group `Node` on this node.
pub fn on_node(command: Command, node: NodeId, lab: &mut Lab) {
    let action = match command {
        Command::Stop => Action::Stop { node },
        Command::Restart => Action::Restart { node },
        Command::PauseNode => Action::Pause { node },
        Command::ResumeNode => Action::Resume { node },
        Command::TimeOut => Action::TimeOut { node },
        _ => return members::node_command(command, node, lab),
    };
    lab.act(action);
}

pub fn on_message(command: Command, lab: &Lab) -> Reply {
    let Some(name) = lab.message() else {
        return Reply::RENDER;
    };
    let delay = |millis| Action::DelayMessage {
        name,
        by: Micros::from_millis(millis),
    };
    let action = match command {
        Command::DeliverMessage => Action::DeliverMessage { name },
        Command::DropMessage => Action::DropMessage { name },
        Command::DelayMessage => delay(20),
        Command::DelayMessageMore => delay(100),
        _ => Action::DuplicateMessage { name },
    };
    Request::Act(vec![action]).into()
}
