//! Switching between branches, and comparing two of them side by side.

use crate::browser::{later, stage_height_most};
use crate::features::branches::content::rows;
use crate::features::branches::lanes::LanesView;
use crate::features::branches::lanes_view::Lanes;
use crate::features::branches::texts;
use crate::features::branches::view::{BranchList, Wish};
use crate::features::command_button::CommandButton;
use crate::features::page::Page;
use crate::features::request::{Reply, Request};
use crate::features::runs::Runs;
use crate::i18n;
use crate::lab::branches::BranchId;
use crate::lab::command::Command;
use crate::lab::compare::{First, Side};
use crate::lab::texts as lab_texts;
use crate::lab::{Lab, Selection};
use crate::stage::Stage;
use crate::stage::layout::Insets;
use crate::stage::pointer::Target;
use crate::stage::scene::{Motion, Scene};
use crate::ui::format::seconds;
use crate::ui::geometry::Size;
use crate::ui::widgets::filtered;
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
    Seek,
}

/// Second stage, which shows the other branch during a comparison.
struct Beside {
    stage: Stage,
    host: NodeRef,
}

pub struct Comparison {
    beside: Option<Beside>,
    /// `true` while a step of the search for the first difference is scheduled.
    seeking: bool,
    send: Callback<Msg>,
}

impl Comparison {
    pub const fn new(send: Callback<Msg>) -> Self {
        Self {
            beside: None,
            seeking: false,
            send,
        }
    }

    /// Returns `true` while there is a second stage.
    pub const fn is_open(&self) -> bool {
        self.beside.is_some()
    }

    #[inline(never)]
    pub fn update(&mut self, msg: Msg, lab: &mut Lab, runs: &mut Runs) -> Reply {
        match msg {
            Msg::Switch(id) => {
                lab.switch(id);
                return Request::Acted.into();
            }
            Msg::Rename(id, name) => {
                lab.rename_branch(id, &name);
                runs.autosave.changed(lab);
            }
            Msg::Delete(id) => {
                lab.delete_branch(id);
                return Request::Acted.into();
            }
            Msg::Compare(id) => {
                if lab.compared().is_some_and(|compare| compare.other == id) {
                    lab.stop_comparing();
                } else {
                    lab.compare_with(id);
                }
                return Request::CloseOverlay.into();
            }
            Msg::Show(side) => lab.show_side(side),
            // The other branch is read-only, so every click only selects.
            Msg::Click(element) => {
                let selection = match Target::of(&element) {
                    Target::Paper => return Reply::NOTHING,
                    Target::Selection(selection) => selection,
                    Target::Link(a, b) => Selection::Link(a, b),
                };
                lab.show_side(Side::Other);
                return Request::Select(Some(selection)).into();
            }
            Msg::Seek => {
                self.seeking = false;
                return Reply::render_if(!lab.seek_difference());
            }
        }
        Reply::RENDER
    }

    /// Schedules the next step of the search for the first difference, so that the browser can redraw the
    /// page between two steps.
    pub fn seek_on(&mut self, lab: &Lab) {
        if !self.seeking && lab.seeks_difference() {
            self.seeking = true;
            let send = self.send.clone();
            later(0, move || send.emit(Msg::Seek));
        }
    }

    /// Draws the other branch, if two branches are compared.
    pub fn paint(&mut self, lab: &Lab, motion: Motion) {
        let Some(run) = lab.other_run() else {
            self.beside = None;
            return;
        };
        let chosen = lab.side() == Side::Other;
        let selection = lab.selection().filter(|_| chosen);
        if let Some(beside) = &mut self.beside {
            beside
                .stage
                .paint(run.cluster(), &Scene::of_run(lab, run, motion), selection, None);
        }
    }

    /// Resizes the second stage to fit the element that contains it.
    pub fn measure(&mut self, insets: Insets) {
        if let Some(beside) = &mut self.beside
            && let Some(host) = beside.host.cast::<Element>()
        {
            let bounds = host.get_bounding_client_rect();
            let height = bounds.height().min(stage_height_most());
            beside.stage.resize(Size::new(bounds.width(), height), insets);
        }
    }

    /// Creates the second stage when a comparison starts, and removes it when the comparison ends.
    pub fn prepare(&mut self, lab: &Lab) {
        let compares = lab.compared().is_some();
        if compares != self.beside.is_some() {
            self.beside = compares.then(|| Beside {
                stage: Stage::new(),
                host: NodeRef::default(),
            });
        }
    }

    /// Heading above each stage during a comparison.
    #[inline(never)]
    pub fn pane_head(&self, page: &Page, side: Side) -> Html {
        let Some(compare) = page.lab.compared() else {
            return html! {};
        };
        let other = compare.other;
        let (id, name, says) = match side {
            Side::Current => (page.lab.branches().current(), "current", texts::ACTS_HERE),
            Side::Other => (other, "other", texts::LOOKED_AT),
        };
        let shown = compare.side == side;
        html! {
            <header class="pane-head">
                <button type="button" class="button quiet-button" data-command="show-side" data-value={name}
                        aria-pressed={if shown { "true" } else { "false" }}
                        onclick={self.send.reform(move |_| Msg::Show(side))}>
                    <b>{ page.lab.branches().name(id) }</b>
                    <small>{ says }{ if shown { format!(" \u{b7} {}", texts::SHOWN_IN_PANELS) } else { String::new() } }</small>
                </button>
                if side == Side::Other {
                    <button type="button" class="button" data-command="act-here"
                            onclick={self.send.reform(move |_| Msg::Switch(other))}>{ texts::SWAP_COMPARED }</button>
                    <button type="button" class="button" data-command="leave-compare"
                            onclick={page.on(|_| Request::Command(Command::Compare))}>{ texts::LEAVE_COMPARE }</button>
                }
            </header>
        }
    }

    /// Renders the second stage during a comparison.
    #[inline(never)]
    pub fn beside_view(&self, page: &Page) -> Html {
        let Some(beside) = &self.beside else {
            return html! {};
        };
        let onclick = filtered(&self.send, |event: MouseEvent| {
            let target = event
                .target()
                .and_then(|target| target.dyn_into::<Element>().ok());
            target.map(Msg::Click)
        });
        html! {
            <section class="pane" data-side="other" aria-label={texts::OTHER_STAGE}>
                { self.pane_head(page, Side::Other) }
                <div class="stage-host" ref={beside.host.clone()} {onclick}>
                    { Html::VRef(beside.stage.element().clone().into()) }
                </div>
            </section>
        }
    }

    pub fn dialog(&self, page: &Page) -> Html {
        let onwish = self.send.reform(|(id, wish)| match wish {
            Wish::Switch => Msg::Switch(id),
            Wish::Rename(name) => Msg::Rename(id, name),
            Wish::Compare => Msg::Compare(id),
            Wish::Delete => Msg::Delete(id),
        });
        html! {
            <BranchList rows={rows(page.lab)} facts={page.facts} {onwish}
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
#[inline(never)]
pub fn difference_view(page: &Page) -> Html {
    let Some(compare) = page.lab.compared() else {
        return html! {};
    };
    let label = |record: &Option<Record>| {
        record.as_ref().map_or_else(
            || texts::NOTHING_MORE.into(),
            |record| format!("{}: {}", seconds(record.at), i18n::describe(record).title()),
        )
    };
    let names = [page.lab.branches().current(), compare.other].map(|id| page.lab.branches().name(id));
    html! {
        <div class="difference" data-first-difference={if compare.first.found().is_some() { "found" } else { "" }}>
            { match &compare.first {
                First::Sought(_) => html! { <p>{ texts::DIFFERENCE_SOUGHT }</p> },
                First::None => html! { <p>{ lab_texts::NO_DIFFERENCE }</p> },
                First::Found(difference) => html! {
                    <>
                        <div>
                        <p>{ texts::alike_until(&seconds(difference.at())) }</p>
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
    if page.lab.side() == Side::Current {
        return html! {};
    }
    let name = page.lab.branches().name(page.lab.branches().current());
    html! { <p class="elsewhere" data-elsewhere="">{ texts::acts_elsewhere(&name) }</p> }
}
