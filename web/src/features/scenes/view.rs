//! What there is to try: a row of actions on the cluster, and a dialog that adds the scenes.

use crate::features::command_button::CommandButton;
use crate::features::layout::{Overlay, has_wide_bar};
use crate::features::page::Page;
use crate::features::request::Request;
use crate::features::scenes::texts;
use crate::i18n;
use crate::ui::dialogs::Dialog;
use crate::ui::icons::Icon;
use crate::ui::widgets::filtered;
use raft_lab::command::search::Choice;
use raft_lab::command::{Command, Facts};
use raft_lab::scenes::Scene;
use yew::prelude::*;

const IN_ROW: [Command; 2] = [Command::StopLeader, Command::SplitNetwork];
const IN_DIALOG: [Command; 3] = [Command::KeepFailing, Command::AddNode, Command::EditLogs];
/// The other scenes show what the row's buttons show. The search has them.
const SCENES: [Scene; 3] = [Scene::SplitVote, Scene::UnevenLogs, Scene::LoseMessages];

/// Returns the commands of the bar. One that undoes a fault has the place of the one that causes it.
fn in_bar(facts: &Facts) -> [Command; 2] {
    let can_repair = facts.has_faulty_node && Command::RepairAll.available(facts);
    [
        if can_repair {
            Command::RepairAll
        } else {
            Command::StopLeader
        },
        if facts.cut {
            Command::HealAll
        } else {
            Command::SplitNetwork
        },
    ]
}

/// Returns a command that undoes a present fault.
pub fn undoing_command(facts: &Facts) -> Option<Command> {
    in_bar(facts)
        .into_iter()
        .find(|command| !IN_ROW.contains(command))
}

/// Renders the row. `shown` is the current scene, and `true` if there is an earlier run to return to.
pub fn row(page: &Page, shown: Option<(Scene, bool)>) -> Html {
    let undoing = undoing_command(&page.facts);
    // An unavailable button keeps the focus, and a press on it shows the reason.
    let button = |command: Command| {
        let reason = command.disabled_reason(&page.facts);
        // The second click of a double click would undo the first.
        let onclick = filtered(&page.send, move |event: MouseEvent| {
            (event.detail() < 2).then_some(Request::Command(command))
        });
        html! {
            <button type="button" class="button scene" data-command={command.name()} {onclick} data-undoes={(undoing == Some(command)).then_some("")}
                    aria-disabled={reason.is_some().then_some("true")} title={reason.unwrap_or_else(|| command.entry().help().to_string())}>
                { command.label().now() }
            </button>
        }
    };
    let back = if page.facts.has_given_logs {
        Some((Command::BackToTable, Command::BackToTable.label()))
    } else {
        shown
            .filter(|(_, back)| *back)
            .map(|_| (Command::PreviousBranch, texts::BACK))
    };
    html! {
        <div class="scenes" role="group" aria-label={texts::SCENES.now()} data-scenes="">
            if let Some((command, label)) = back {
                <CommandButton {command} label={label.now()} facts={page.facts}
                               class="scene" onclick={page.on(Request::Command)} />
            }
            if page.facts.failing {
                <CommandButton command={Command::KeepFailing} label={texts::STOP_FAILING.now()} facts={page.facts}
                               class="scene" onclick={page.on(Request::Command)} />
                { for undoing.map(button) }
            } else {
                <span class="scenes-first">{ for in_bar(&page.facts).map(button) }</span>
            }
            <button type="button" class="button scene" data-command="scenes" aria-haspopup="dialog" aria-current={shown.is_some().then_some("true")}
                    onclick={page.on(|_: MouseEvent| Request::Open(Overlay::Scenes))}>{ texts::MORE.now() }</button>
        </div>
    }
}

pub fn dialog(page: &Page) -> Html {
    let item = |command: Command| {
        let help = command.disabled_reason(&page.facts);
        html! {
            <li>
                <CommandButton {command} facts={page.facts} onclick={page.on(|command| Request::Choose(Choice::Command(command)))} />
                <p class="quiet">{ help.unwrap_or_else(|| command.entry().help().to_string()) }</p>
            </li>
        }
    };
    // In a narrow window, the row may have no room for its buttons.
    let in_bar = in_bar(&page.facts);
    let is_in_sight = |command: &Command| has_wide_bar() && !page.facts.failing && in_bar.contains(command);
    let undoing = in_bar.into_iter().filter(|command| !IN_ROW.contains(command));
    let hidden = IN_ROW
        .into_iter()
        .chain(undoing)
        .filter(|command| !is_in_sight(command));
    let is_offered = |command: &Command| *command != Command::KeepFailing || !page.facts.failing;
    html! {
        <Dialog name="scenes" title={texts::SCENES.now()} onclose={page.onclose()}>
            <h3 class="scene-title">{ texts::THIS_CLUSTER.now() }</h3>
            <ul class="scene-list">{ for hidden.chain(IN_DIALOG).filter(is_offered).map(item) }</ul>
            <h3 class="scene-title">{ texts::PREPARED.now() }</h3>
            <ul class="scene-list" data-prepared="">{ for SCENES.map(Command::Scene).map(item) }</ul>
        </Dialog>
    }
}

pub fn hint(page: &Page, text: &str) -> Html {
    html! {
        <div class="notice scene-hint" data-notice="">
            <p>{ text }</p>
            <button type="button" class="button bare" data-command="dismiss" aria-label={i18n::CLOSE.now()}
                    onclick={page.on(|_: MouseEvent| Request::Dismiss)}>{ Icon::Close.html() }</button>
        </div>
    }
}
