//! The editor, which takes the place of the network, and the buttons that lead out of a proof.

use crate::features::command_button::command_button;
use crate::features::given::state::Msg;
use crate::features::given::texts;
use crate::features::page::Page;
use crate::i18n::{HOW_COULD_THEY_ARISE, Text};
use raft_lab::Lab;
use raft_lab::command::Command;
use raft_lab::modes::given::texts::{LOGS, bad_table, verdict, votes};
use raft_lab::modes::place::{Place, Question};
use raft_lab::modes::proof::Proof;
use raft_sim::given::{Table, TableError};
use raft_sim::{NodeId, node_name};
use wasm_bindgen::JsCast;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

pub fn editor(lab: &Lab, send: &Callback<Msg>) -> Option<Html> {
    let logs = lab.modes().logs()?;
    let error = logs.reading().and_then(|reading| reading.as_ref().err());
    let on = |msg: Msg| send.reform(move |_: MouseEvent| msg.clone());
    let button = |name: &'static str, label: Text, msg: Msg| {
        let disabled = error.is_some();
        html! { <button type="button" class="button" data-command={name} {disabled} onclick={on(msg)}>{ label.now() }</button> }
    };
    // As links, they leave the visitor's table in the browser's history.
    let examples = texts::EXAMPLES.into_iter().filter_map(|(label, text)| {
        let href = format!("#{}", Place::of_table(&Table::parse(text).ok()?).fragment());
        Some(html! { <a class="button" data-command="logs-example" {href}>{ label.now() }</a> })
    });
    let status = error.map_or_else(
        || texts::good_text(logs.reading().and_then(|reading| reading.as_ref().ok())),
        bad_table,
    );
    let elections = logs.candidates().iter().map(|one| {
        html! {
            <button type="button" class="button" data-command="watch-election" onclick={on(Msg::Prove(Proof::Election(one.node)))}>
                <b>{ verdict(logs.table(), one) + " " }</b>{ votes(one) }
            </button>
        }
    });
    let oninput = send.reform(|event: InputEvent| text_input(&event));
    let undo = send.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if let Some(by) = undo_step(&event) {
            event.prevent_default();
            undo.emit(Msg::Step(by));
        }
    });
    let breaks_rule = error.is_some_and(|error| error.section().is_some());
    Some(html! {
        <section class="logs-editor" translate="no" aria-label={LOGS.now()}>
            <div class="logs-examples" role="group" aria-label={texts::EXAMPLES_NAME.now()}>
                { for examples }{ button("run-from-here", texts::RUN_FROM_HERE, Msg::Run) }
            </div>
            <textarea class="field" data-field="logs" data-logs="" value={logs.text().to_owned()} {oninput} {onkeydown} wrap="off" spellcheck="false"
                      autocapitalize="off" autocorrect="off" aria-label={LOGS.now()} aria-invalid={error.map(|_| "true")} aria-describedby="logs-status logs-format" />
            <div class="logs-status">
                <p id="logs-status" role="status" data-occurs={breaks_rule.then_some("no")} class={error.map_or("quiet", |_| "fault")}>{ status }</p>
                { for error.map(marked_rows) }
            </div>
            <div class="logs-questions">
                { button("who-can-win", texts::WHO_CAN_WIN, Msg::Ask(Question::Winners)) }
                { button("which-are-safe", texts::WHICH_ARE_SAFE, Msg::Ask(Question::Safe)) }
                { button("logs-history", HOW_COULD_THEY_ARISE, Msg::AskHistory) }
            </div>
            <div class="logs-votes">{ for elections }</div>
            <p id="logs-format" class="quiet">{ texts::FORMAT.now() }</p>
        </section>
    })
}

pub fn proof_buttons(page: &Page) -> Html {
    let back = command_button(page, Command::BackToTable, "scene strong");
    let lab = command_button(page, Command::OpenInLab, "scene");
    html! { <>{ lab }{ back }</> }
}

fn text_input(event: &InputEvent) -> Msg {
    // An event that a script has sent may have no input type.
    match event.dyn_ref().map(InputEvent::input_type).as_deref() {
        Some("historyUndo") => Msg::Step(-1),
        Some("historyRedo") => Msg::Step(1),
        _ => Msg::Text(event.target_unchecked_into::<HtmlTextAreaElement>().value()),
    }
}

fn undo_step(event: &KeyboardEvent) -> Option<isize> {
    if event.alt_key() || !(event.ctrl_key() || event.meta_key()) {
        return None;
    }
    match &*event.key() {
        "z" | "Z" if !event.shift_key() => Some(-1),
        "z" | "Z" | "y" => Some(1),
        _ => None,
    }
}

/// Shows the rows that break a rule. The board cannot, because no cluster has them.
fn marked_rows(error: &TableError) -> Html {
    let rows = error.rows().iter().enumerate().zip(1..);
    rows.filter(|((at, _), _)| error.cells().iter().any(|(row, _)| row == at))
        .map(|((at, row), node)| {
            let label = row
                .label
                .clone()
                .unwrap_or_else(|| node_name(NodeId(node)).to_string());
            let cells = row.terms.iter().enumerate().map(|(column, term)| {
                let tag = if error.cells().contains(&(at, column)) {
                    "mark"
                } else {
                    "span"
                };
                html! { <@{tag}>{ term.to_string() }</@> }
            });
            html! { <p class="logs-row"><b>{ label }</b>{ for cells }</p> }
        })
        .collect()
}
