//! The search dialog: the request, the progress and the result. Closing it ends the search.
//!
//! The dialog has its own state, so that a progress report does not render the whole page again.

use crate::features::search::task::{SearchMsg, SearchTask};
use crate::i18n;
use crate::ui::dialogs::Dialog;
use raft_lab::command::Command;
use raft_sim::goal::Goal;
use raft_sim::{EventId, Recording};
use raftarium_worker::SearchRequest;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

/// The last request, kept while the dialog is closed.
#[derive(Clone, Default)]
pub struct Search(Rc<RefCell<Option<SearchRequest>>>);

impl PartialEq for Search {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

#[derive(Properties, PartialEq)]
pub struct FindProps {
    pub search: Search,
    /// True if the lab has rewritten rules or switches, which the search leaves out.
    pub has_other_rules: bool,
    pub expects_figure_2: bool,
    /// Called with the run to open, and with the event at which to open it.
    pub onopen: Callback<(Recording, EventId)>,
    pub onclose: Callback<()>,
}

pub enum Msg {
    Goal(String),
    Begin,
    SearchTask(SearchMsg),
    Cancel,
    /// Open the run that was found.
    Open,
}

impl From<SearchMsg> for Msg {
    fn from(msg: SearchMsg) -> Self {
        Self::SearchTask(msg)
    }
}

pub struct Find {
    task: SearchTask,
}

impl Component for Find {
    type Message = Msg;
    type Properties = FindProps;

    fn create(ctx: &Context<Self>) -> Self {
        let first = || SearchRequest {
            goal: Goal::SplitVote.to_string(),
            first: "0".to_owned(),
        };
        let last = ctx.props().search.0.borrow().clone();
        Self {
            task: SearchTask::new(last.unwrap_or_else(first)),
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Goal(goal) => self.task.choose(|request| request.goal = goal),
            Msg::Begin => self.task.begin(ctx),
            Msg::SearchTask(msg) => {
                if !self.task.handle(msg) {
                    return false;
                }
            }
            Msg::Cancel => self.task.stop(),
            Msg::Open => {
                self.task
                    .found()
                    .into_iter()
                    .for_each(|found| ctx.props().onopen.emit(found));
                return false;
            }
        }
        *ctx.props().search.0.borrow_mut() = Some(self.task.request.clone());
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let (found, running) = (self.task.has_found(), self.task.running());
        let begin = if found {
            i18n::FIND_ANOTHER
        } else {
            i18n::FIND_BEGIN
        };
        html! {
            <Dialog name="find" title={Command::Find.label().now()} onclose={ctx.props().onclose.clone()}>
                <p class="quiet">{ i18n::FIND_HELP.now() }</p>
                { field("goal", i18n::FIND_GOAL.now(), running, &link.callback(Msg::Goal), self.goals()) }
                if ctx.props().has_other_rules { <p class="rule-off-row">{ i18n::FIND_USES_PAPER.now() }</p> }
                if ctx.props().expects_figure_2 { <p class="quiet">{ i18n::SEARCH_HAS_EXTENSIONS.now() }</p> }
                { self.task.view() }
                <div class="actions">
                    if found {
                        <button type="button" class="button strong" data-command="find-open"
                                onclick={link.callback(|_| Msg::Open)}>{ i18n::OPEN_FOUND_RUN.now() }</button>
                    }
                    if running {
                        <button type="button" class="button" data-command="find-cancel"
                                onclick={link.callback(|_| Msg::Cancel)}>{ i18n::CANCEL.now() }</button>
                    } else {
                        <button type="button" class={classes!("button", (!found).then_some("strong"))}
                                data-command="find-begin" onclick={link.callback(|_| Msg::Begin)}>{ begin.now() }</button>
                    }
                </div>
            </Dialog>
        }
    }
}

impl Find {
    fn goals(&self) -> Html {
        let goals = |invariants: bool| {
            Goal::all()
                .filter(move |goal| matches!(goal, Goal::Invariant(_)) == invariants)
                .map(|goal| {
                    let name = goal.to_string();
                    choice(&name, i18n::goal(goal), name == self.task.request.goal)
                })
        };
        html! {
            <>
                <optgroup label={i18n::SITUATIONS.now()}>{ for goals(false) }</optgroup>
                <optgroup label={i18n::BROKEN_INVARIANTS.now()}>{ for goals(true) }</optgroup>
            </>
        }
    }
}

fn choice(value: &str, label: &'static str, selected: bool) -> Html {
    html! { <option value={value.to_owned()} {selected}>{ label }</option> }
}

fn field(
    name: &'static str,
    label: &'static str,
    disabled: bool,
    chosen: &Callback<String>,
    choices: Html,
) -> Html {
    let onchange = chosen.reform(|event: Event| {
        let select = event
            .target()
            .and_then(|target| target.dyn_into::<HtmlSelectElement>().ok());
        select.map(|select| select.value()).unwrap_or_default()
    });
    html! {
        <label class="find-field">
            <span>{ label }</span>
            <select class="field" data-field={name} {disabled} {onchange}>{ choices }</select>
        </label>
    }
}
