//! Commands about members, leadership and snapshots, and the dialog that changes members.

use crate::features::layout::Overlay;
use crate::features::members::view::Members;
use crate::features::page::Page;
use crate::features::request::{Reply, Request};
use crate::lab::command::Command;
use crate::lab::{Lab, Selection};
use crate::stage::scene::Membership;
use raft_sim::raft::Change;
use raft_sim::{Action, NodeId, Observed};
use yew::prelude::*;

#[derive(Debug)]
pub enum Msg {
    Change(Change),
}

pub fn update(Msg::Change(change): Msg, lab: &mut Lab) -> Reply {
    lab.change_members(change);
    Reply::from(Request::CloseOverlay).and(Request::RunChanged)
}

/// Runs a command about members, leadership or snapshots.
pub fn command(command: Command, lab: &mut Lab) -> Reply {
    match (command, lab.selection()) {
        (Command::AddNode, _) => {
            if lab.act(Action::AddNode) {
                // Select the new node, because the inspector then offers to add it to the cluster.
                let added = Selection::Node(NodeId(lab.cluster().nodes()));
                return Reply::from(Request::Select(Some(added))).and(Request::RunChanged);
            }
        }
        (Command::LeaveJoint, _) => lab.change_members(Change::LeaveJoint),
        (Command::ChangeMembers, _) => return Request::Open(Overlay::Members).into(),
        (command, Some(Selection::Node(node))) => node_command(command, node, lab),
        _ => return Reply::RENDER,
    }
    Request::RunChanged.into()
}

pub fn node_command(command: Command, node: NodeId, lab: &mut Lab) {
    let action = match command {
        Command::AddLearner | Command::Demote => return lab.change_member(node, Membership::Learner),
        Command::Promote => return lab.change_member(node, Membership::Voter),
        Command::Remove => return lab.change_member(node, Membership::Outside),
        Command::MakeLeader => return lab.hand_over(node),
        Command::TakeSnapshot => Action::TakeSnapshot { node },
        Command::Compact => Action::Compact { node },
        Command::Suspend => Action::Suspend { node },
        Command::Unsuspend => Action::Unsuspend { node },
        Command::ForgetLeader => Action::ForgetLeader { node },
        Command::WipeDisk => Action::WipeDisk { node },
        Command::ShutDown => Action::ShutDown { node },
        _ => return,
    };
    lab.act(action);
}

pub fn dialog(page: &Page, send: &Callback<Msg>) -> Html {
    html! {
        <Members nodes={page.lab.cluster().node_ids().collect::<Vec<_>>()} members={page.lab.members()}
                 onchange={send.reform(Msg::Change)} onclose={page.onclose()} />
    }
}
