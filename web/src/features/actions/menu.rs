//! The menu of a node: its other actions, its details, and on a phone its links.

use crate::features::actions::card::Card;
use crate::features::actions::place::Surroundings;
use crate::features::actions::state::Msg;
use crate::features::actions::texts;
use crate::features::command_button::CommandButton;
use crate::features::page::Page;
use crate::i18n;
use raft_lab::Selection;
use raft_lab::command::{Command, Facts};
use raft_lessons::Kind;
use raft_narration::story::caption::texts::TAKE_OFF_STAGE;
use raft_narration::topology::membership::is_removed;
use raft_sim::{NodeId, Observed, letter, node_name};
use yew::prelude::*;

/// Commands of the inspector that exercises ask for. The tour has no inspector.
const EXERCISE_COMMANDS: [Command; 1] = [Command::TakeSnapshot];

/// Commands of the inspector that challenges ask for. The inspector would replace their hints.
const CHALLENGE_COMMANDS: [Command; 2] = [Command::TakeSnapshot, Command::Compact];

/// Commands that the menu leaves out where they are forbidden.
const LAB_COMMANDS: [Command; 3] = [Command::SlowDisk, Command::RepairDisk, Command::Remove];

/// The CSS selector of a node on the stage.
pub(super) fn selector(node: NodeId) -> String {
    format!("[data-node=\"{}\"]", letter(node))
}

pub(super) fn view(
    page: &Page,
    node: NodeId,
    around: Surroundings,
    moves: bool,
    send: &Callback<Msg>,
) -> Html {
    let facts = Facts::of(page.lab, Some(node));
    let in_tour = page.lab.is_in_chapter();
    let is_move = |command: &Command| page.lab.modes().challenge().is_some() && command.available(&facts);
    let commands = Command::FOR_NODE
        .into_iter()
        .filter(|command| !LAB_COMMANDS.contains(command) || command.refusal(&facts).is_none())
        .chain(EXERCISE_COMMANDS.into_iter().filter(|_| in_tour))
        .chain(CHALLENGE_COMMANDS.into_iter().filter(is_move));
    // Whoever has lost a majority looks for this, and a press then says why it cannot help.
    let is_removal_blocked = facts.member.lacks_majority
        && facts.member.voter()
        && !Command::Remove.possible(&facts)
        && Command::Remove.refusal(&facts).is_none();
    let run = send.reform(move |command| Msg::Run(node, command));
    html! {
        <Card key={format!("node {}", node.0)} label={texts::node_actions(node_name(node))} of={selector(node)}
              {around} {moves} menu=true onclose={send.reform(|()| Msg::CloseMenu)}>
            <p class="card-title" aria-hidden="true">{ i18n::node_title(&node_name(node).to_string()) }</p>
            { for commands.filter(|command| command.possible(&facts)).map(|command| html! {
                <CommandButton key={command.name()} {command} {facts} onclick={run.clone()} />
            }) }
            if is_removal_blocked {
                <button type="button" class="button" data-command={Command::Remove.name()} aria-disabled="true"
                        title={Command::Remove.disabled_reason(&facts)}
                        onclick={send.reform(move |_| Msg::Run(node, Command::Remove))}>{ Command::Remove.label().now() }</button>
            }
            if is_removed(page.lab.cluster(), node) && Command::ShutDown.available(&facts) {
                <button type="button" class="button" data-command="take-off"
                        onclick={send.reform(move |_| Msg::Run(node, Command::ShutDown))}>{ TAKE_OFF_STAGE.now() }</button>
            }
            if Command::Write.refusal(&facts).is_none() {
                <button type="button" class="button" data-command="send-to"
                        onclick={send.reform(move |_| Msg::Write(node))}>{ texts::SEND_COMMAND.now() }</button>
            }
            if !in_tour || page.layout.compact { { details_button(Selection::Node(node), send) } }
            if page.layout.compact && facts.allowed.refusal(&[Kind::Cut]).is_none() { { links(page, node, send) } }
        </Card>
    }
}

pub(super) fn details_button(of: Selection, send: &Callback<Msg>) -> Html {
    let onclick = send.reform(move |_: MouseEvent| Msg::Details(of));
    html! { <button type="button" class="button" data-command="details" {onclick}>{ texts::DETAILS.now() }</button> }
}

/// A button for each link of the node, because links can be too short for a finger.
fn links(page: &Page, node: NodeId, send: &Callback<Msg>) -> Html {
    let cluster = page.lab.cluster();
    let button = |other: NodeId| {
        let directions = [(node, other), (other, node)];
        let is_cut = cluster
            .links()
            .any(|link| link.cut && directions.contains(&(link.from, link.to)));
        html! {
            <button type="button" class="button" key={other.0} data-command="cut-to" data-to={letter(other).to_string()}
                    aria-label={texts::cut_link_to(node_name(other))} aria-pressed={is_cut.to_string()}
                    onclick={send.reform(move |_| Msg::ToggleLink(node, other))}>{ node_name(other).to_string() }</button>
        }
    };
    html! {
        <div class="card-links">
            <span aria-hidden="true">{ texts::CUT_LINK_TO.now() }</span>
            { for cluster.node_ids().filter(|other| *other != node).map(button) }
        </div>
    }
}
