//! What the controls of the editor do.

use crate::browser::element;
use crate::features::given::texts;
use crate::features::given::undo::Undo;
use crate::features::layout::{FullPage, StripOf};
use crate::features::request::{Reply, Request};
use crate::ui::widgets::focus;
use raft_lab::Lab;
use raft_lab::modes::place::{Place, Question};
use raft_lab::modes::presentation::Section;
use raft_lab::modes::proof::Proof;
use raft_lab::visit::runs::Runs;
use raft_sim::given::Table;
use wasm_bindgen::JsCast;
use web_sys::HtmlTextAreaElement;

#[derive(Clone, Debug)]
pub enum Msg {
    Text(String),
    /// Undo with -1, redo with 1.
    Step(isize),
    Ask(Question),
    AskHistory,
    Prove(Proof),
    Run,
}

#[derive(Debug, Default)]
pub struct Editor {
    undo: Undo,
    /// `true` if a key has pressed an answer, which vanishes with the focus.
    pub wants_focus: bool,
}

impl Editor {
    pub fn update(&mut self, msg: Msg, lab: &mut Lab, runs: &mut Runs) -> Reply {
        match msg {
            Msg::Text(text) => _ = lab.change_logs(|logs, parts| logs.set_text(parts, text)),
            Msg::Step(by) => {
                if let Some((text, caret)) = self.undo.step(by) {
                    write_field(&text, caret);
                    return self.update(Msg::Text(text), lab, runs);
                }
            }
            Msg::Ask(question) => _ = lab.change_logs(|logs, _| logs.ask(question)),
            Msg::AskHistory => return Request::ShowPage(FullPage::Strip(StripOf::Table)).into(),
            Msg::Prove(proof) => lab.prove(proof),
            Msg::Run => {
                if let Some(table) = lab.cluster().given().cloned() {
                    runs.run_table(&table, lab);
                }
            }
        }
        Reply::RENDER
    }

    /// Must be called after each change.
    pub fn follow(&mut self, lab: &Lab) {
        if let Some(logs) = lab.modes().logs() {
            self.undo.record(logs.text());
        }
    }

    /// Must be called after each rendering.
    pub fn pass_focus(&mut self) {
        if std::mem::take(&mut self.wants_focus)
            && let Some(button) = element("[data-command=back-to-table]")
        {
            focus(&button);
        }
    }
}

/// Opens the logs of the cluster in sight, or the last table if it has no entries yet.
pub fn edit(lab: &mut Lab) -> Request {
    match Table::of(lab.cluster()) {
        Ok(table) if table.rows().iter().any(|row| !row.terms.is_empty()) => {
            return Request::go_to(Place::of_table(&table));
        }
        Ok(_) => {}
        Err(error) => lab.show_error(texts::bad_cluster(&error)),
    }
    Request::go_to(Section::Logs)
}

/// Returns from a proof, or from a run in the lab, to its table.
pub fn back_to_table(lab: &mut Lab) -> Reply {
    if let Some(table) = lab.cluster().given().filter(|_| !lab.is_in_lesson()) {
        Request::go_to(Place::of_table(table)).into()
    } else {
        lab.try_again();
        Request::RevealStage.into()
    }
}

/// Rendering the text would move the caret to its end.
fn write_field(text: &str, caret: u32) {
    if let Some(field) = element("textarea[data-logs]") {
        let field: HtmlTextAreaElement = field.unchecked_into();
        field.set_value(text);
        let _ = field.set_selection_range(caret, caret);
    }
}
