//! The panel with the table's text.

use crate::features::given::state::{Editor, Msg, Problem};
use crate::features::given::texts;
use crate::i18n::{HOW_COULD_THEY_ARISE, Text};
use raft_lab::Lab;
use raft_lab::command::Command;
use raft_lab::modes::given::texts::{IGNORES_YOUR_RULES, verdict, votes};
use raft_lab::modes::given::{self, Question};
use raft_lab::modes::proof::Proof;
use raft_sim::given::TableError;
use raft_sim::{NodeId, node_name};
use wasm_bindgen::JsCast;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

impl Editor {
    pub fn view(&self, lab: &Lab, send: &Callback<Msg>) -> Html {
        let table = given::origin(lab.history()).filter(|_| self.problem.is_none());
        let on = |msg: Msg| send.reform(move |_: MouseEvent| msg.clone());
        let button = |name: &'static str, class: &'static str, label: Text, msg: Msg| {
            let disabled = table.is_none() && matches!(msg, Msg::Ask(_) | Msg::AskHistory | Msg::Run);
            html! { <button type="button" {class} data-command={name} {disabled} onclick={on(msg)}>{ label.now() }</button> }
        };
        let command =
            |command: Command, class| button(command.name(), class, command.label(), Msg::Command(command));
        let has_left = given::origin(lab.history()).is_some() && !given::is_at_table(lab.history());
        // One button takes the place of the other, so the focus stays.
        let (main, edit) = if has_left {
            (
                command(Command::BackToTable, "button strong"),
                command(Command::EditLogs, "button"),
            )
        } else {
            (
                button("run-from-here", "button strong", texts::RUN_FROM_HERE, Msg::Run),
                Html::default(),
            )
        };
        let examples = texts::EXAMPLES
            .map(|(label, text)| button("logs-example", "button", label, Msg::Text(text.to_owned())));
        let (status, cells) = match &self.problem {
            Some(Problem::Text(error)) => (texts::bad_text(error), marked_rows(error)),
            Some(Problem::Cluster(error)) => (texts::bad_cluster(error), Html::default()),
            None if lab.modes().given.answers_ignore_deviations(lab.history()) => {
                (IGNORES_YOUR_RULES.into(), Html::default())
            }
            None => (texts::good_text(self.reading.as_ref()), Html::default()),
        };
        let elections = lab.modes().given.candidates(lab.history()).iter().filter_map(|one| {
            let verdict = verdict(table?, one);
            Some(html! {
                <button type="button" class="button" data-command="watch-election" onclick={on(Msg::Prove(Proof::Election(one.node)))}>
                    <b>{ verdict + " " }</b>{ votes(one) }
                </button>
            })
        });
        let oninput = send.reform(|event: InputEvent| text_input(&event));
        let send = send.clone();
        let onkeydown = Callback::from(move |event: KeyboardEvent| {
            if let Some(by) = undo_step(&event) {
                event.prevent_default();
                send.emit(Msg::Step(by));
            }
        });
        let breaks_rule = matches!(&self.problem, Some(Problem::Text(error)) if error.section().is_some());
        let invalid = matches!(self.problem, Some(Problem::Text(_))).then_some("true");
        html! {
            <div class="logs-editor">
                <textarea class="field" data-field="logs" data-logs="" value={self.text.clone()} {oninput} {onkeydown} wrap="off" spellcheck="false"
                          autocapitalize="off" autocorrect="off" aria-label={texts::LOGS.now()} aria-invalid={invalid} aria-describedby="logs-status logs-format" />
                <div class="logs-buttons">
                    <div role="group" aria-label={texts::EXAMPLES_NAME.now()}>{ for examples }</div>
                    { button("who-can-win", "button", texts::WHO_CAN_WIN, Msg::Ask(Question::Winners)) }
                    { button("which-are-safe", "button", texts::WHICH_ARE_SAFE, Msg::Ask(Question::Safe)) }
                    { button("logs-history", "button", HOW_COULD_THEY_ARISE, Msg::AskHistory) }
                    { main }
                </div>
                <div class="logs-votes">{ for elections }</div>
                <div class="logs-status">
                    <p id="logs-status" role="status" data-occurs={breaks_rule.then_some("no")} class={self.problem.is_some().then_some("fault")}>{ status }</p>
                    { cells }
                    { edit }
                </div>
                <p id="logs-format" class="quiet">{ texts::FORMAT.now() }</p>
            </div>
        }
    }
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
