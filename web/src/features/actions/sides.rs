//! Dialog for choosing the two sides of a network partition by clicking nodes on the stage.

use crate::browser;
use crate::browser::listen::Listener;
use crate::features::actions::card::set_position;
use crate::features::actions::texts;
use crate::ui::geometry::{Point, decimal};
use crate::ui::widgets::select_all;
use raft_sim::{NodeId, node_name};
use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlDialogElement, HtmlElement, KeyboardEvent};
use yew::prelude::*;

/// A node's position, in pixels relative to the stage's top left corner.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct NodeCircle {
    pub node: NodeId,
    pub centre: Point,
    pub radius: f64,
    /// True if the node is a voter.
    pub votes: bool,
}

#[derive(Properties, PartialEq)]
pub struct SidesProps {
    pub circles: Vec<NodeCircle>,
    pub leader: Option<NodeId>,
    /// Called with the nodes of one side when the user confirms the partition.
    pub onsplit: Callback<Vec<NodeId>>,
    pub oncancel: Callback<()>,
}

/// Proposes one side: the leader and as many neighbors as possible, while a majority remains on the other
/// side. That majority can then elect a new leader.
pub fn proposed_side(nodes: &[NodeId], leader: Option<NodeId>) -> Vec<NodeId> {
    let first = nodes.iter().position(|node| Some(*node) == leader).unwrap_or(0);
    let count = (nodes.len().saturating_sub(1) / 2).max(1);
    let mut side: Vec<NodeId> = nodes.iter().copied().cycle().skip(first).take(count).collect();
    side.sort_unstable();
    side
}

/// Transparent modal dialog that covers the stage. Only its buttons and texts are visible.
#[component]
pub fn Sides(props: &SidesProps) -> Html {
    let dialog = use_node_ref();
    let nodes: Vec<NodeId> = props.circles.iter().map(|circle| circle.node).collect();
    let side = use_state(|| proposed_side(&nodes, props.leader));
    {
        let dialog = dialog.clone();
        use_effect_with(props.circles.clone(), move |circles| {
            if let Some(dialog) = dialog.cast::<HtmlDialogElement>() {
                cover_stage(&dialog, circles);
            }
        });
    }
    {
        let dialog = dialog.clone();
        use_effect_with((), move |()| {
            let dialog = dialog.cast::<HtmlDialogElement>();
            if let Some(dialog) = &dialog {
                let _ = dialog.show_modal();
            }
            // Disable the page's keyboard shortcuts while the dialog is open.
            let keys = dialog.as_ref().map(|dialog| {
                Listener::new(dialog, "keydown", |event: KeyboardEvent| event.stop_propagation())
            });
            move || {
                drop(keys);
                // The browser restores the focus only if the dialog is closed explicitly.
                if let Some(dialog) = dialog {
                    dialog.close();
                }
            }
        });
    }
    let toggle = |node: NodeId| {
        let side = side.clone();
        Callback::from(move |_: MouseEvent| {
            let mut chosen = (*side).clone();
            match chosen.binary_search(&node) {
                Ok(at) => drop(chosen.remove(at)),
                Err(at) => chosen.insert(at, node),
            }
            side.set(chosen);
        })
    };
    let onsplit = {
        let chosen = (*side).clone();
        props.onsplit.reform(move |_: MouseEvent| chosen.clone())
    };
    let oncancel = props.oncancel.reform(|_: Event| ());
    let (this_side, others): (Vec<NodeCircle>, Vec<NodeCircle>) = props
        .circles
        .iter()
        .partition(|circle| side.contains(&circle.node));
    let voters = props.circles.iter().filter(|circle| circle.votes).count();
    let empty = this_side.is_empty() || others.is_empty();
    html! {
        <dialog ref={dialog} class="sides-choice" translate="no" data-dialog="partition" aria-labelledby="sides-title" {oncancel}>
            { for props.circles.iter().map(|circle| {
                let name = node_name(circle.node);
                let pressed = side.contains(&circle.node);
                html! {
                    <button type="button" key={circle.node.0} class="side-node" data-side={raft_sim::letter(circle.node).to_string()}
                            aria-label={texts::on_this_side(name)} aria-pressed={if pressed { "true" } else { "false" }}
                            onclick={toggle(circle.node)}></button>
                }
            }) }
            <div class="sides-panel">
                <h2 id="sides-title">{ texts::SELECT_ONE_SIDE.now() }</h2>
                <p class="quiet sides-leader">{ props.leader.map_or_else(|| texts::NO_LEADER.to_owned(), |leader| texts::leader_is(node_name(leader))) }</p>
                <p class="sides-groups" role="status">
                    if empty { { texts::EMPTY_SIDE_ERROR } } else {
                        { group(&this_side, voters, "this") }{ " " }{ group(&others, voters, "other") }
                    }
                </p>
                <div class="sides-buttons">
                    <button type="button" class="button strong" data-command="partition-apply" disabled={empty} autofocus=true
                            onclick={onsplit}>{ texts::SPLIT.now() }</button>
                    <button type="button" class="button" data-command="partition-cancel"
                            onclick={props.oncancel.reform(|_: MouseEvent| ())}>{ texts::CANCEL.now() }</button>
                </div>
            </div>
        </dialog>
    }
}

/// Lists the nodes of a side and their number of votes.
fn group(circles: &[NodeCircle], voters: usize, name: &'static str) -> Html {
    let names: Vec<String> = circles
        .iter()
        .map(|circle| node_name(circle.node).to_string())
        .collect();
    let votes = circles.iter().filter(|circle| circle.votes).count();
    html! {
        <span class="sides-group" data-group={name}>
            <b>{ names.join("\u{a0}") }</b>{ " " }<small>{ texts::votes(votes, voters, votes * 2 > voters) }</small>
        </span>
    }
}

/// Places the dialog over the stage, and its buttons over the nodes.
fn cover_stage(dialog: &HtmlDialogElement, circles: &[NodeCircle]) {
    let pixels = |value: f64| decimal(value, 0) + "px";
    let size = |element: &HtmlElement, width: f64, height: f64| {
        for (name, value) in [("width", width), ("height", height)] {
            let _ = element.style().set_property(name, &pixels(value));
        }
    };
    let stage = browser::element("#stage");
    if let Some(bounds) = stage.map(|stage| stage.get_bounding_client_rect()) {
        set_position(dialog, Point::new(bounds.left(), bounds.top()));
        size(dialog, bounds.width(), bounds.height());
    }
    for (button, circle) in select_all(dialog, ".side-node").into_iter().zip(circles) {
        if let Ok(button) = button.dyn_into::<HtmlElement>() {
            let NodeCircle { centre, radius, .. } = *circle;
            set_position(&button, Point::new(centre.x - radius, centre.y - radius));
            size(&button, 2.0 * radius, 2.0 * radius);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nodes(count: u32) -> Vec<NodeId> {
        (1..=count).map(NodeId).collect()
    }

    #[test]
    fn proposed_partition_isolates_the_leader_from_a_majority() {
        for count in 2..=11 {
            let nodes = nodes(count);
            for leader in &nodes {
                let side = proposed_side(&nodes, Some(*leader));
                assert!(side.contains(leader), "{leader:?} of {count}");
                assert!(side.is_sorted(), "{side:?}");
                let rest = nodes.len() - side.len();
                assert!(count == 2 || rest * 2 > nodes.len(), "{side:?} of {count}");
            }
        }
    }

    #[test]
    fn proposed_partition_isolates_first_nodes_if_there_is_no_leader() {
        assert_eq!(proposed_side(&nodes(5), None), [NodeId(1), NodeId(2)]);
    }
}
