//! Inspector panel, with the actions for the selected node, link, message, entry or client.

mod entry;
mod link;
mod message;
mod node;
mod settings;

pub use crate::features::inspector::view::link::{
    LinkInspector, LinkSettingsForm, LinkSettingsProps, millis,
};
pub use crate::features::inspector::view::settings::{
    DiskSettingsForm, NodeSettingsForm, TimingSettingsForm,
};

use crate::features::client::list::ClientList;
use crate::features::command_button::CommandButton;
use crate::features::inspector::content::{Inspector, Row};
use crate::features::inspector::texts;
use crate::i18n;
use crate::ui::why_button::ask;
use raft_lab::command::{Command, Facts};
use raft_narration::story::why::Question;
use raft_sim::{Action, EventId, node_name};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct InspectorProps {
    pub view: Rc<Inspector>,
    /// The state that determines which commands are available.
    pub facts: Facts,
    /// False if the stage shows no menus, whose buttons then come here.
    pub has_menus: bool,
    /// What the selected message would do if it arrived now.
    pub preview: Html,
    pub oncommand: Callback<Command>,
    /// Called with actions to apply to the cluster.
    pub onact: Callback<Vec<Action>>,
    /// Called to jump to just after an event.
    pub onseek: Callback<EventId>,
    /// Called when the user asks for an explanation of a value.
    pub onask: Callback<Question>,
}

#[component]
pub fn InspectorPanel(props: &InspectorProps) -> Html {
    let body = match &*props.view {
        Inspector::Nothing => html! { <p class="quiet">{ i18n::INSPECTOR_EMPTY.now() }</p> },
        Inspector::Node(card) => node::node(card, props),
        Inspector::Link(card) => {
            html! { <LinkInspector card={*card} facts={props.facts} onact={props.onact.clone()} /> }
        }
        Inspector::Client(list) => html! { <ClientList list={list.clone()} onask={props.onask.clone()} /> },
        Inspector::Entry(card) => entry::entry(card, props),
        Inspector::Message(card) => message::message(card, props),
    };
    let commands = match &*props.view {
        Inspector::Node(_) if !props.has_menus => &Command::FOR_NODE[..],
        Inspector::Message(_) if !props.has_menus => &Command::FOR_MESSAGE[..],
        _ => &[],
    };
    let buttons = commands.iter().filter(|command| command.possible(&props.facts)).map(|&command| {
        html! { <CommandButton key={command.name()} {command} facts={props.facts} onclick={props.oncommand.clone()} /> }
    });
    html! {
        <div class="inspector" data-inspector="">
            if !commands.is_empty() { <div class="actions">{ for buttons }</div> }
            { body }
        </div>
    }
}

pub fn title(view: &Inspector) -> String {
    match view {
        Inspector::Nothing => i18n::INSPECTOR.to_owned(),
        Inspector::Node(card) => i18n::node_title(&card.name),
        Inspector::Link(card) => i18n::link_title(node_name(card.link.a), node_name(card.link.b)),
        Inspector::Client(_) => i18n::CLIENT_TITLE.to_owned(),
        Inspector::Entry(card) => texts::entry_title(card.index),
        Inspector::Message(_) => i18n::MESSAGE_TITLE.to_owned(),
    }
}

/// Maximum total length of a name and its value that share a line, in characters. Longer rows take two lines.
const ONE_LINE_CHARS_MAX: usize = 24;

fn rows(rows: &[Row], onask: &Callback<Question>) -> Html {
    let chars = |row: &Row| {
        let name = row.name.chars().count().max(row.in_paper.map_or(0, str::len));
        name + row.value.chars().count()
    };
    let has_questions = rows.iter().any(|row| row.why.is_some());
    html! {
        <dl class={classes!("rows", has_questions.then_some("asking"))}>
            { for rows.iter().map(|row| html! {
                <div key={row.name} class={(chars(row) > ONE_LINE_CHARS_MAX).then_some("long")}>
                    <dt>{ row.name }{ for row.in_paper.map(|name| html! { <code>{ name }</code> }) }</dt>
                    <dd>{ match row.why {
                        Some(question) => ask(row.name, row.value.clone(), question, onask),
                        None => row.value.clone().into(),
                    } }</dd>
                </div>
            }) }
        </dl>
    }
}

/// A button that applies one action to the cluster.
fn act(name: &'static str, label: String, onact: &Callback<Vec<Action>>, action: Action) -> Html {
    let onclick = onact.reform(move |_: MouseEvent| vec![action.clone()]);
    html! { <button type="button" class="button" data-command={name} {onclick}>{ label }</button> }
}
