//! The panel below the log board, in which the story, answers, details and settings take turns. On a phone it is
//! a sheet.

use crate::app::{App, Msg};
use crate::features::branches::state as branches;
use crate::features::challenges::{task, texts::TASK};
use crate::features::command_button::CommandButton;
use crate::features::inspector::content::Inspector;
use crate::features::inspector::view::{InspectorPanel, title};
use crate::features::invariants::view::{
    InvariantsPanel, invariant_status, short_invariant_status, status_icon,
};
use crate::features::layout::Panel;
use crate::features::legend::texts as legend_texts;
use crate::features::legend::view::Legend;
use crate::features::metrics::texts as metrics_texts;
use crate::features::metrics::view::metrics;
use crate::features::request::Request;
use crate::features::settings::state as settings;
use crate::features::side_panel;
use crate::features::step::view as step;
use crate::features::story::view::Feed;
use crate::features::why::texts as why_texts;
use crate::i18n;
use crate::ui::icons::Icon;
use crate::ui::translation;
use raft_lab::command::Command;
use raft_lab::history::compare::Side;
use raft_lab::visit::Visit;
use raft_narration::conditions::texts::variant as variant_name;
use raft_narration::story::texts;
use yew::prelude::*;

fn panel(ctx: &Context<App>) -> Callback<side_panel::Msg> {
    ctx.link().callback(Msg::SidePanel)
}

impl App {
    /// The content of a panel other than the diagram, which scrolls by itself.
    fn panel_body(&self, ctx: &Context<Self>, open: Panel) -> Html {
        let (page, link) = (&self.page(ctx), ctx.link());
        let (onseek, oncommand) = (page.on(Request::SeekEvent), page.on(Request::Command));
        match open {
            Panel::Inspector => html! { <>
                { branches::elsewhere(page) }
                { task::latest_hint(page, &self.tour.onpress()) }
                { self.panels.why.view(&self.visit.lab) }
                if self.visit.lab.selected().cause().why.is_none() || *self.shown.inspector != Inspector::Nothing {
                    <InspectorPanel view={self.shown.inspector.clone()} facts={self.shown.facts} {oncommand}
                                    preview={self.shown.inspector.preview().map(|next| step::parts(next, page)).unwrap_or_default()}
                                    has_menus={self.is_interactive() && !self.preferences.table}
                                    onact={page.on(Request::Act)} {onseek} onask={page.on(Request::Ask)} />
                }
            </> },
            Panel::Invariants => html! {
                <InvariantsPanel view={self.shown.invariants.clone()} {onseek} onenable={self.onenable(ctx)} />
            },
            Panel::Metrics => metrics(&self.shown.metrics, self.shown.facts, &onseek, &oncommand),
            Panel::Settings => settings::view(
                page,
                &self.preferences,
                &link.callback(Msg::Settings),
                &link.callback(Msg::Preferences),
            ),
            Panel::Rules => self.panels.rules.view(page),
            Panel::Legend => html! { <Legend /> },
            Panel::Task => task::view(page, &self.tour.onpress()),
            Panel::Feed | Panel::Spacetime => Html::default(),
        }
    }

    /// Returns the title of the inspector. An open explanation takes precedence over the selection.
    fn inspector_title(&self) -> String {
        match self.visit.lab.selected().cause().why {
            Some(_) => why_texts::WHY_TITLE.to_owned(),
            None => title(&self.shown.inspector),
        }
    }

    fn has_inspector_content(&self) -> bool {
        *self.shown.inspector != Inspector::Nothing || self.visit.lab.selected().cause().why.is_some()
    }

    /// Returns `true` if a panel has no control. It must then take the focus itself, so that keys can scroll it.
    fn has_only_text(&self, open: Panel) -> bool {
        match (open, &*self.shown.inspector) {
            (Panel::Inspector, _) if self.visit.lab.selected().cause().why.is_some() => false,
            (Panel::Invariants | Panel::Legend, _) | (Panel::Inspector, Inspector::Nothing) => true,
            (Panel::Metrics, _) => !self.shown.facts.has_metrics,
            (Panel::Inspector, Inspector::Entry(card)) => card.rows.iter().all(|row| row.why.is_none()),
            (Panel::Inspector, Inspector::Client(list)) => list.is_empty(),
            _ => false,
        }
    }

    /// Returns `true` if the user has asked for a panel, which then takes the place of the editor.
    pub(super) fn has_panel(&self) -> bool {
        match self.visit.layout.compact {
            true => self.visit.layout.sheet.is_some(),
            false => self.visit.layout.is_panel_open && self.visit.layout.tab != Panel::Feed,
        }
    }

    /// Returns `true` if the panel takes the lower part of the board's column. A chapter has only the legend and the settings.
    pub(super) fn has_open_panel(&self) -> bool {
        let Visit { lab, layout, .. } = &self.visit;
        if !self.is_framed() || layout.compact || self.is_newcomer() || self.is_editing() {
            false
        } else if layout.slides {
            self.presents_step() || self.has_task()
        } else {
            layout.is_panel_open
                && (!lab.is_in_chapter() || matches!(layout.tab, Panel::Legend | Panel::Settings))
        }
    }

    /// Renders the panel, or while it is closed the row of its tabs.
    pub(super) fn aside(&self, ctx: &Context<Self>) -> Html {
        let is_open = self.has_open_panel() || self.is_editing() && self.has_panel();
        html! {
            if is_open || !self.is_editing() {
                <aside class="aside">{ self.panel_view(ctx, is_open.then_some(self.visit.layout.tab)) }</aside>
            }
        }
    }

    /// In a presentation, the panel has only the parts of a step, or the task of a challenge.
    pub(super) fn presented_panel(&self, ctx: &Context<Self>) -> Html {
        let page = &self.page(ctx);
        html! {
            if let Some(shown) = self.shown.step.as_ref().filter(|_| self.presents_step()) {
                <aside class="aside slides-step"><div class="scroll">{ step::parts(shown, page) }</div></aside>
            } else if self.visit.layout.compact {
                { self.task_band(ctx) }
            } else if self.has_open_panel() {
                <aside class="aside slides-step"><div class="scroll">{ task::view(page, &self.tour.onpress()) }</div></aside>
            }
        }
    }

    /// Renders the task of a challenge on a phone, where it is always in sight.
    pub(super) fn task_band(&self, ctx: &Context<Self>) -> Html {
        html! {
            if self.has_task() { <aside class="task-band scroll">{ task::view(&self.page(ctx), &self.tour.onpress()) }</aside> }
        }
    }

    pub(super) fn sheet_view(&self, ctx: &Context<Self>) -> Html {
        html! {
            if let Some(open) = self.visit.layout.sheet { <section class="sheet" data-sheet="">{ self.panel_view(ctx, Some(open)) }</section> }
        }
    }

    fn panel_head(&self, ctx: &Context<Self>, open: Option<Panel>) -> Html {
        let page = &self.page(ctx);
        let is_in_chapter = self.visit.lab.is_in_chapter();
        let heading = match open {
            Some(Panel::Legend) => Some(legend_texts::LEGEND_TITLE.into()),
            Some(Panel::Inspector) if self.is_editing() => Some(self.inspector_title()),
            Some(Panel::Settings) if is_in_chapter => Some(Command::Settings.label().into()),
            _ => None,
        };
        let has_status = !self.is_editing();
        let variant = (page.facts.noteworthy_variant).filter(|_| has_status && !page.facts.real.replays);
        // The task of a challenge stays.
        let can_close = open.is_some_and(|open| open != Panel::Task);
        html! {
            <header class="panel-head">
                if let Some(heading) = heading { <h2>{ heading }</h2> } else if open.is_some() || !is_in_chapter { { self.tabs(ctx, open) } }
                if let Some(variant) = variant { <p class="variant" data-variant={variant.name()}>{ variant_name(variant).now() }</p> }
                // A phone has it in the header.
                if has_status && !page.layout.compact {
                    <CommandButton command={Command::Legend} icon={Some(Icon::Legend)} icon_only={open.is_some()} class="tool"
                                   facts={page.facts} onclick={page.on(Request::Command)} />
                }
                if can_close {
                    <button type="button" class="button bare" data-command="close-panel" aria-label={i18n::CLOSE.now()}
                            onclick={panel(ctx).reform(|_| side_panel::Msg::Close)}>{ Icon::Close.html() }</button>
                }
            </header>
        }
    }

    /// Without `open`, the panel has only its head.
    fn panel_view(&self, ctx: &Context<Self>, open: Option<Panel>) -> Html {
        // On a phone, the sheet covers the caption.
        let in_caption = self.shown.caption.line.filter(|_| {
            self.is_interactive() && !self.visit.layout.compact && !self.visit.lab.is_in_lesson()
        });
        let is_of_feed = self.visit.lab.history().side() == Side::Current;
        let shown_step = self.shown.step.as_ref().filter(|_| is_of_feed);
        html! {
            <section class="panel">
                { self.panel_head(ctx, open) }
                if open == Some(Panel::Spacetime) {
                    { self.panels.diagram.view(&self.page(ctx), &self.shown.picked) }
                } else if open == Some(Panel::Feed) {
                    <div class="scroll">
                        { shown_step.map(|shown| step::parts(shown, &self.page(ctx))).unwrap_or_default() }
                        <Feed view={self.shown.feed.clone()} {in_caption} onseek={self.page(ctx).on(Request::ShowStep)}
                              onearlier={panel(ctx).reform(|()| side_panel::Msg::Earlier)} />
                    </div>
                } else if let Some(open) = open {
                    // With its key, each panel begins at its top.
                    <div class="scroll" translate={translation::attribute(open == Panel::Task)} key={open as usize} tabindex={self.has_only_text(open).then_some("0")}>{ self.panel_body(ctx, open) }</div>
                }
            </section>
        }
    }

    fn tabs(&self, ctx: &Context<Self>, open: Option<Panel>) -> Html {
        let lists_all_events = open == Some(Panel::Feed) && self.shown.feed.details;
        let button = |name: &'static str, is_open: bool, label: Html, onclick: Callback<MouseEvent>| {
            html! {
                <button type="button" class="tab" data-command={name} aria-pressed={if is_open { "true" } else { "false" }} {onclick}>{ label }</button>
            }
        };
        let tab = |name, to: Panel, label| {
            button(
                name,
                open == Some(to) && !lists_all_events,
                label,
                panel(ctx).reform(move |_| side_panel::Msg::Tab(to)),
            )
        };
        let has_more = lists_all_events || matches!(open, Some(Panel::Spacetime | Panel::Metrics));
        let invariants = &self.shown.invariants;
        let invariant_status = html! {
            <span class="invariants-summary" data-invariants-broken={invariants.broken().to_string()}>
                { status_icon(invariants.broken() > 0) }
                <span aria-hidden="true">{ short_invariant_status(invariants) }</span>
                <span class="unseen">{ invariant_status(invariants) }</span>
            </span>
        };
        html! {
            <div class="tabs">
                if self.has_task() && !self.visit.layout.compact { { tab("tab-task", Panel::Task, TASK.into()) } }
                { tab("tab-feed", Panel::Feed, texts::STORY.into()) }
                { tab("tab-rules", Panel::Rules, Command::Rules.label().into()) }
                if open == Some(Panel::Inspector) || self.has_inspector_content() { { tab("tab-inspector", Panel::Inspector, self.inspector_title().into()) } }
                { tab("tab-settings", Panel::Settings, Command::Settings.label().into()) }
                // The menu opens these three.
                if has_more {
                    { tab("tab-spacetime", Panel::Spacetime, why_texts::SPACETIME.into()) }
                    { tab("tab-figures", Panel::Metrics, metrics_texts::METRICS.into()) }
                    { button("every-event", lists_all_events, Command::AllEvents.label().into(), self.page(ctx).on(|_| Request::Command(Command::AllEvents))) }
                }
                if open.is_some() || invariants.broken() > 0 { { tab("tab-invariants", Panel::Invariants, invariant_status) } }
            </div>
        }
    }

    /// Renders the button that opens the step in sight on a phone.
    pub(super) fn step_opener(&self, ctx: &Context<Self>) -> Html {
        if !self.visit.layout.compact || self.shown.step.is_none() {
            return Html::default();
        }
        let onclick = panel(ctx).reform(|_| side_panel::Msg::Step);
        step::opener(self.visit.layout.shows(Panel::Feed), onclick)
    }

    /// Renders the button that opens the sheet of a phone, with the story or with the details of the selection.
    pub(super) fn sheet_button(&self, ctx: &Context<Self>) -> Html {
        if !self.visit.layout.compact {
            return Html::default();
        }
        // A message stays selected after it has arrived, but must not keep the story away.
        let is_gone = matches!(&*self.shown.inspector, Inspector::Message(card) if !card.travels)
            && !self.visit.layout.shows(Panel::Inspector);
        let (name, to, label) = match self.has_inspector_content() && !is_gone {
            true => ("sheet-inspector", Panel::Inspector, self.inspector_title()),
            false => ("sheet-feed", Panel::Feed, texts::STORY.to_owned()),
        };
        html! {
            <button type="button" class="button quiet-button sheet-button" data-command={name} aria-expanded={if self.visit.layout.shows(to) { "true" } else { "false" }}
                    onclick={panel(ctx).reform(move |_| side_panel::Msg::Sheet(to))}>
                if self.shown.invariants.broken() > 0 { { status_icon(true) } }
                { label }
            </button>
        }
    }
}
