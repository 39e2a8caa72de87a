//! Switching between branches, and comparing two of them side by side.

use crate::browser::{max_stage_height, set_timeout};
use crate::features::branches::content::{cost, rows};
use crate::features::branches::lanes::LanesView;
use crate::features::branches::lanes_view::Lanes;
use crate::features::branches::texts;
use crate::features::branches::view::{BranchAction, BranchList};
use crate::features::command_button::CommandButton;
use crate::features::page::Page;
use crate::features::request::{Reply, Request};
use crate::i18n;
use crate::stage::Stage;
use crate::stage::layout::Insets;
use crate::stage::pointer::Target;
use crate::stage::scene::{Motion, Scene};
use crate::ui::geometry::Size;
use crate::ui::widgets::filtered;
use raft_lab::command::Command;
use raft_lab::history::branches::BranchId;
use raft_lab::history::compare::{FirstDifference, Side};
use raft_lab::texts as lab_texts;
use raft_lab::visit::runs::Runs;
use raft_lab::{Lab, Selection};
use raft_narration::format::seconds;
use raft_sim::Record;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

/// Yew messages of the branch list, the lanes and the comparison.
#[derive(Debug)]
pub enum Msg {
    /// Make this branch the current one.
    Switch(BranchId),
    Rename(BranchId, String),
    Delete(BranchId),
    /// Compare this branch with the current one. If they are already being compared, end the comparison.
    Compare(BranchId),
    /// Show this side of the comparison in the panels.
    Show(Side),
    /// The user clicked this element in the picture of the other branch.
    Click(Element),
    /// Continue the search for the first difference.
    SearchStep,
}

/// Second stage, which shows the other branch during a comparison.
struct SecondStage {
    stage: Stage,
    host: NodeRef,
}

pub struct Comparison {
    second_stage: Option<SecondStage>,
    /// `true` while a step of the search for the first difference is scheduled.
    search_scheduled: bool,
    send: Callback<Msg>,
}

impl Comparison {
    pub const fn new(send: Callback<Msg>) -> Self {
        Self {
            second_stage: None,
            search_scheduled: false,
            send,
        }
    }

    /// Returns `true` while there is a second stage.
    pub const fn is_open(&self) -> bool {
        self.second_stage.is_some()
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab, runs: &mut Runs) -> Reply {
        match msg {
            Msg::Switch(id) => {
                lab.switch(id);
                return Request::RunChanged.into();
            }
            Msg::Rename(id, name) => {
                lab.change(|parts, _| parts.history.rename_branch(id, &name));
                runs.annotated(lab);
            }
            Msg::Delete(id) => {
                lab.delete_branch(id);
                runs.autosave.edited(lab);
                return Request::RunChanged.into();
            }
            Msg::Compare(id) => {
                if lab
                    .history()
                    .compared()
                    .is_some_and(|compare| compare.other == id)
                {
                    lab.stop_comparing();
                } else {
                    lab.change(|parts, _| parts.compare_with(id));
                }
                return Request::CloseOverlay.into();
            }
            Msg::Show(side) => lab.change(|parts, _| parts.history.show_side(side)),
            // The other branch is read-only, so every click only selects.
            Msg::Click(element) => {
                let selection = match Target::of(&element) {
                    Target::Background | Target::Proof(_) => return Reply::NOTHING,
                    Target::Selection(selection) | Target::Fold(selection) => selection,
                    Target::Link(a, b) => Selection::Link(a, b),
                };
                lab.change(|parts, _| parts.history.show_side(Side::Other));
                return Request::Select(Some(selection)).into();
            }
            Msg::SearchStep => {
                self.search_scheduled = false;
                return Reply::render_if(!lab.change(|parts, _| parts.history.advance_difference_search()));
            }
        }
        Reply::RENDER
    }

    /// Schedules the next step of the search for the first difference, so that the browser can redraw the
    /// page between two steps.
    pub fn schedule_search_step(&mut self, lab: &Lab) {
        if !self.search_scheduled && lab.history().is_searching_difference() {
            self.search_scheduled = true;
            let send = self.send.clone();
            set_timeout(0, move || send.emit(Msg::SearchStep));
        }
    }

    /// Draws the other branch, if two branches are compared.
    pub fn paint(&mut self, lab: &Lab, motion: Motion) {
        let Some(run) = lab.history().other_run() else {
            self.second_stage = None;
            return;
        };
        let chosen = lab.history().side() == Side::Other;
        let selection = lab.selection().filter(|_| chosen);
        if let Some(second_stage) = &mut self.second_stage {
            second_stage
                .stage
                .paint(run.cluster(), &Scene::of_run(lab, run, motion), selection, None);
        }
    }

    /// Resizes the second stage to fit the element that contains it.
    pub fn measure(&mut self, insets: Insets) {
        if let Some(second_stage) = &mut self.second_stage
            && let Some(host) = second_stage.host.cast::<Element>()
        {
            let bounds = host.get_bounding_client_rect();
            let height = bounds.height().min(max_stage_height());
            second_stage
                .stage
                .resize(Size::new(bounds.width(), height), insets);
        }
    }

    /// Creates the second stage when a comparison starts, and removes it when the comparison ends.
    pub fn prepare(&mut self, lab: &Lab) {
        let is_comparing = lab.history().compared().is_some();
        if is_comparing != self.second_stage.is_some() {
            self.second_stage = is_comparing.then(|| SecondStage {
                stage: Stage::new(),
                host: NodeRef::default(),
            });
        }
    }

    /// Heading above each stage during a comparison.
    pub fn pane_head(&self, page: &Page, side: Side) -> Html {
        let Some(compare) = page.lab.history().compared() else {
            return html! {};
        };
        let other = compare.other;
        let history = page.lab.history();
        let [own_title, other_title] = history.compared_names().unwrap_or_default();
        let (title, run, name, status) = match side {
            Side::Current => (own_title, Some(page.lab.run()), "current", texts::ACTIVE),
            Side::Other => (other_title, history.other_run(), "other", texts::VIEW_ONLY),
        };
        let shown = compare.side == side;
        // A narrow heading cuts off the end of this line, so the cost comes first.
        let mut facts = Vec::from_iter(run.and_then(cost));
        facts.push(status.into());
        facts.extend(shown.then(|| texts::SHOWN_IN_PANELS.into()));
        html! {
            <header class="pane-head">
                <button type="button" class="button quiet-button" data-command="show-side" data-value={name}
                        aria-pressed={if shown { "true" } else { "false" }}
                        onclick={self.send.reform(move |_| Msg::Show(side))}>
                    <b>{ title }</b>
                    <small>{ facts.join(" \u{b7} ") }</small>
                </button>
                if side == Side::Other {
                    <button type="button" class="button" data-command="act-here"
                            onclick={self.send.reform(move |_| Msg::Switch(other))}>{ texts::SWAP_COMPARED.now() }</button>
                    <button type="button" class="button" data-command="leave-compare"
                            onclick={page.on(|_| Request::Command(Command::Compare))}>{ texts::LEAVE_COMPARE.now() }</button>
                }
            </header>
        }
    }

    /// Renders the second stage during a comparison.
    pub fn second_stage_view(&self, page: &Page) -> Html {
        let Some(second_stage) = &self.second_stage else {
            return html! {};
        };
        let onclick = filtered(&self.send, |event: MouseEvent| {
            let target = event
                .target()
                .and_then(|target| target.dyn_into::<Element>().ok());
            target.map(Msg::Click)
        });
        html! {
            <section class="pane" data-side="other" aria-label={texts::OTHER_STAGE.now()}>
                { self.pane_head(page, Side::Other) }
                <div class="stage-host" ref={second_stage.host.clone()} {onclick}>
                    { Html::VRef(second_stage.stage.element().clone().into()) }
                </div>
            </section>
        }
    }

    pub fn dialog(&self, page: &Page) -> Html {
        let onaction = self.send.reform(|(id, action)| match action {
            BranchAction::Switch => Msg::Switch(id),
            BranchAction::Rename(name) => Msg::Rename(id, name),
            BranchAction::Compare => Msg::Compare(id),
            BranchAction::Delete => Msg::Delete(id),
        });
        html! {
            <BranchList rows={rows(page.lab)} can_rename={!page.lab.is_in_lesson()} facts={page.facts} {onaction}
                        oncommand={page.on(Request::Command)} onclose={page.onclose()} />
        }
    }

    pub fn lanes_view(&self, page: &Page, lanes: &Rc<LanesView>) -> Html {
        html! {
            <Lanes view={lanes.clone()} oncommand={page.on(Request::Command)}
                   onswitch={self.send.reform(Msg::Switch)}
                   oncompare={self.send.reform(Msg::Compare)} />
        }
    }
}

/// Renders the first difference between the compared branches: its time, and the event that each branch
/// has there.
pub fn difference_view(page: &Page) -> Html {
    let Some(compare) = page.lab.history().compared() else {
        return html! {};
    };
    let label = |record: &Option<Record>| {
        record.as_ref().map_or_else(
            || texts::NOTHING_MORE.into(),
            |record| format!("{}: {}", seconds(record.at), i18n::describe(record).title()),
        )
    };
    let names = page.lab.history().compared_names().unwrap_or_default();
    html! {
        <div class="difference" data-first-difference={if compare.first.found().is_some() { "found" } else { "" }}>
            { match &compare.first {
                FirstDifference::Searching(_) => html! { <p>{ texts::SEARCHING_FOR_DIFFERENCE.now() }</p> },
                FirstDifference::None => html! { <p>{ lab_texts::NO_DIFFERENCE.now() }</p> },
                FirstDifference::Found(difference) => html! {
                    <>
                        <div>
                        <p>{ texts::identical_until(&seconds(difference.at())) }</p>
                        <dl>
                            { for names.iter().zip(&difference.sides).map(|(name, record)| html! {
                                <div><dt>{ name }</dt><dd>{ label(record) }</dd></div>
                            }) }
                        </dl>
                        </div>
                        <CommandButton command={Command::FirstDifference} facts={page.facts}
                                       onclick={page.on(Request::Command)} />
                    </>
                },
            } }
        </div>
    }
}

/// A notice for the time while the panels display the other branch. Actions still apply to the current
/// one.
pub fn elsewhere(page: &Page) -> Html {
    if page.lab.history().side() == Side::Current {
        return html! {};
    }
    let [name, _] = page.lab.history().compared_names().unwrap_or_default();
    html! { <p class="elsewhere" data-elsewhere="">{ texts::view_only_notice(&name) }</p> }
}
