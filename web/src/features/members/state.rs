//! Changes of the members that need the page around the lab.

use crate::features::members::view::Members;
use crate::features::page::Page;
use crate::features::request::{Reply, Request};
use crate::lab::history::conditions::usual_timing;
use crate::lab::{Lab, Selection};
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

/// Starts a node outside the cluster. It is selected, because the inspector then offers to let it join.
pub fn add_spare_node(lab: &mut Lab) -> Reply {
    // In a challenge, the task stays in sight.
    if !lab.act(Action::AddNode) || lab.director.is_in_challenge() {
        return Request::RunChanged.into();
    }
    let (node, timing) = (NodeId(lab.cluster().nodes()), usual_timing(lab.cluster()));
    if timing != lab.cluster().timing_of(node) && !lab.director.is_in_lesson() {
        lab.act(Action::SetTiming { node, timing });
    }
    let added = Selection::Node(node);
    Reply::from(Request::Select(Some(added))).and(Request::RunChanged)
}

pub fn dialog(page: &Page, send: &Callback<Msg>) -> Html {
    html! {
        <Members nodes={page.lab.cluster().node_ids().collect::<Vec<_>>()} members={page.lab.members()}
                 onchange={send.reform(Msg::Change)} onclose={page.onclose()} />
    }
}
