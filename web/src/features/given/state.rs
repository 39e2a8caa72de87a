//! Keeps the typed text in step with the table in the lab.

use crate::browser::{address, saved_runs, window};
use crate::features::given::texts;
use crate::features::given::undo::Undo;
use crate::features::layout::{Layout, Overlay, Panel};
use crate::features::request::{Reply, Request};
use crate::features::runs::Runs;
use crate::ui::widgets::focus;
use raft_lab::Lab;
use raft_lab::command::Command;
use raft_lab::format::decoded;
use raft_lab::modes::given::{self, Given, HISTORY_SUFFIX, Question, fragment};
use raft_lab::modes::proof::Proof;
use raft_lab::parts::Parts;
use raft_sim::given::{FIGURE_7, Reading, Table, TableError};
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
    Command(Command),
}

/// Why the lab does not show what the user has asked for.
#[derive(Debug)]
pub(super) enum Problem {
    Text(TableError),
    Cluster(TableError),
}

#[derive(Debug, Default)]
pub struct Editor {
    pub(super) text: String,
    pub(super) problem: Option<Problem>,
    /// How the text was read, if the user has typed it.
    pub(super) reading: Option<Reading>,
    /// The lab's table when the editor last looked. Another one replaces the text.
    known: Option<Table>,
    was_at_table: bool,
    /// `true` while the address names the answer to how the table could arise.
    shows_history: bool,
    undo: Undo,
    saved_questions: String,
    /// `true` if a key has pressed an answer on the board, which vanishes with the focus.
    pub wants_focus: bool,
}

impl Editor {
    pub fn update(&mut self, msg: Msg, lab: &mut Lab, runs: &mut Runs) -> Reply {
        match msg {
            Msg::Text(text) => {
                let reading = Table::read(&text);
                self.show(
                    reading
                        .clone()
                        .map(|reading| reading.table)
                        .map_err(Problem::Text),
                    Given::edit,
                    lab,
                    runs,
                );
                (self.text, self.reading) = (text, reading.ok());
                return Reply::RENDER;
            }
            Msg::Step(by) => {
                let Some((text, caret)) = self.undo.step(by) else {
                    return Reply::RENDER;
                };
                write_field(&text, caret);
                return self.update(Msg::Text(text), lab, runs);
            }
            Msg::Ask(question) => lab.change(|parts, modes| modes.given.ask(parts, question)),
            Msg::AskHistory => return self.ask_history(lab),
            Msg::Prove(proof) => lab.prove(proof),
            Msg::Run => {
                lab.back_to_table();
                lab.play(true);
            }
            Msg::Command(command) => return Request::Command(command).into(),
        }
        Request::RunChanged.into()
    }

    /// Opens the logs of the cluster in sight, or an example if it has no entries yet.
    pub fn edit(&mut self, lab: &mut Lab, runs: &mut Runs) -> Reply {
        let table = match (given::origin(lab.history()), Table::of(lab.cluster())) {
            (Some(table), _) if given::is_at_table(lab.history()) => Ok(table.clone()),
            (_, Ok(table)) if table.rows().iter().all(|row| row.terms.is_empty()) => Table::parse(FIGURE_7),
            (_, table) => table,
        };
        if lab.is_in_lesson() {
            address::set_fragment(Some("logs"));
        }
        runs.settle(lab);
        self.show(table.map_err(Problem::Cluster), Given::edit, lab, runs);
        reveal()
    }

    fn ask_history(&mut self, lab: &mut Lab) -> Reply {
        let strip = lab.change(|parts, modes| modes.given.ask_history(&parts.history));
        let Some((strip, table)) = strip.zip(given::origin(lab.history())) else {
            return Reply::NOTHING;
        };
        address::set_fragment(Some(&given::history_fragment(table)));
        self.shows_history = true;
        lab.play(false);
        let ignores_rules = lab.modes().given.answers_ignore_deviations(lab.history());
        let remark = ignores_rules.then(|| given::texts::IGNORES_YOUR_RULES.into());
        Request::ShowStrip(strip, remark.unwrap_or_default()).into()
    }

    /// Opens `logs`, `logs/TABLE` or `logs/TABLE&history`.
    pub fn open_address(&mut self, fragment: &str, lab: &mut Lab, runs: &mut Runs) -> Reply {
        let asked = fragment.strip_suffix(HISTORY_SUFFIX);
        // Back from the answer must not take the user's rules or run away.
        let is_back = std::mem::take(&mut self.shows_history)
            && given::origin(lab.history()).is_some_and(|table| given::fragment(table) == fragment);
        if is_back {
            return Reply::RENDER;
        }
        let reply = self.open_table(asked.unwrap_or(fragment), lab, runs);
        match asked.filter(|_| self.problem.is_none()) {
            Some(_) => reply.and(self.ask_history(lab)),
            None => reply,
        }
    }

    fn open_table(&mut self, fragment: &str, lab: &mut Lab, runs: &mut Runs) -> Reply {
        let is_reload = runs.starting && saved_runs::is_reload();
        let questions = address::state().filter(|_| is_reload).unwrap_or_default();
        let rows = decoded(fragment.strip_prefix("logs/").unwrap_or_default());
        if runs.starting || !rows.is_empty() {
            runs.settle(lab);
        }
        if rows.is_empty() {
            return self.edit(lab, runs);
        }
        let table = Table::from_address(&rows);
        match &table {
            // The restored run began with this table, and may have gone on.
            Ok(table) if is_reload && given::origin(lab.history()) == Some(table) => {
                set_questions(lab, &questions);
                return Reply::RENDER;
            }
            // An embedded page has no editor.
            Err(error) if runs.autoplay.is_some() => lab.show_error(texts::bad_text(error)),
            _ => self.text = rows.replace('/', "\n"),
        }
        self.show(table.map_err(Problem::Text), Given::open, lab, runs);
        set_questions(lab, &questions);
        if let Some(autoplay) = runs.autoplay {
            lab.play(autoplay);
        }
        reveal()
    }

    fn show(
        &mut self,
        table: Result<Table, Problem>,
        open: fn(&mut Given, &mut Parts, &Table),
        lab: &mut Lab,
        runs: &mut Runs,
    ) {
        if let Ok(table) = &table {
            let is_new_run = !given::is_draft(lab.history());
            if is_new_run {
                runs.before_new_run(lab);
            }
            lab.change(|parts, modes| open(&mut modes.given, parts, table));
            if is_new_run {
                runs.after_new_run(lab);
            }
            address::set_fragment(Some(&fragment(table)));
            runs.unlink(lab);
            runs.autosave.changed(lab);
            self.text = table.to_string();
        } else {
            set_questions(lab, "");
        }
        (self.problem, self.reading) = (table.err(), None);
        self.known = given::origin(lab.history()).cloned();
    }

    /// Must be called after each rendering.
    pub fn pass_focus(&mut self) {
        if std::mem::take(&mut self.wants_focus)
            && let Some(document) = window().document()
            && let Ok(Some(button)) = document.query_selector("[data-command=back-to-table]")
        {
            focus(&button);
        }
    }

    /// Follows what other controls have done to the run.
    pub fn follow(&mut self, lab: &Lab, layout: &mut Layout) {
        let (table, is_at_table) = (given::origin(lab.history()), given::is_at_table(lab.history()));
        if layout.home_tab != Panel::Task {
            layout.home_tab = if table.is_some() { Panel::Logs } else { Panel::Feed };
        }
        let has_left = std::mem::replace(&mut self.was_at_table, is_at_table) && !is_at_table;
        // On a phone, the editor covers the network.
        let mut closes = has_left && layout.compact || lab.is_in_lesson();
        if self.known.as_ref() != table {
            self.known = table.cloned();
            self.text = table.map(Table::to_string).unwrap_or_default();
            (self.problem, self.reading) = (None, None);
            closes |= table.is_none();
            if is_at_table {
                layout.show(Panel::Logs);
            }
            if address::names_logs(&address::fragment()) && !self.shows_history {
                address::without_history_entry(|| address::set_fragment(table.map(fragment).as_deref()));
            }
        }
        if layout.overlay != Some(Overlay::Strip)
            && std::mem::take(&mut self.shows_history)
            && address::names_history(&address::fragment())
        {
            address::set_fragment(table.map(fragment).as_deref());
            self.saved_questions.clear();
        }
        self.undo.record(&self.text);
        let questions = lab.modes().given.questions(lab.history()).iter();
        let letters: String = questions.map(|question| letter(*question)).collect();
        if letters != self.saved_questions {
            address::set_state(&letters);
            self.saved_questions = letters;
        }
        if closes && layout.shows(Panel::Logs) {
            layout.close_panel();
        }
    }
}

/// Lets a click that stops a node change the table. Only a page with an editor may do that.
pub fn allow_edits(lab: &mut Lab) {
    lab.change(|_, modes| modes.given.allow_edits());
}

/// Returns from given logs to the latest other run.
pub fn leave(lab: &mut Lab) {
    lab.change(|parts, _| given::leave(parts));
}

/// Returns the letter under which the browser's history stores a question.
const fn letter(question: Question) -> char {
    match question {
        Question::Winners => 'w',
        Question::Safe => 's',
    }
}

fn set_questions(lab: &mut Lab, letters: &str) {
    let named = |stored| {
        [Question::Winners, Question::Safe]
            .into_iter()
            .find(|question| letter(*question) == stored)
    };
    let questions: Vec<_> = letters.chars().filter_map(named).collect();
    lab.change(|parts, modes| modes.given.set_questions(&parts.history, &questions));
}

/// Rendering the text would move the caret to its end.
fn write_field(text: &str, caret: u32) {
    if let Some(document) = window().document()
        && let Ok(Some(field)) = document.query_selector("textarea[data-logs]")
    {
        let field: HtmlTextAreaElement = field.unchecked_into();
        field.set_value(text);
        let _ = field.set_selection_range(caret, caret);
    }
}

fn reveal() -> Reply {
    Reply::from(Request::ShowAll).and(Request::Show(Panel::Logs))
}
