//! Layout of the page: the position of every panel.

use crate::app::{App, Msg, links};
use crate::browser;
use crate::features::cards::view::violation_line;
use crate::features::challenges::controls as challenge;
use crate::features::client::writing;
use crate::features::command_button::CommandButton;
use crate::features::embed::lesson as embed_lesson;
use crate::features::embed::state::{self as embed, Embedded};
use crate::features::given::view as logs;
use crate::features::invariants::view::rule_off;
use crate::features::layout::{Overlay, Panel};
use crate::features::live::view::{LiveBanner, LiveView};
use crate::features::menu::header::Header;
use crate::features::menu::texts as menu_texts;
use crate::features::opening::view as opening;
use crate::features::page::Page;
use crate::features::paper::state as paper;
use crate::features::present::state as present;
use crate::features::request::Request;
use crate::features::rules::texts as rules_texts;
use crate::features::scenes::view as scenes;
use crate::features::settings::state as settings;
use crate::features::share::export::clip_view;
use crate::features::share::moments;
use crate::features::table::view::ClusterTable;
use crate::i18n::{self, language};
use crate::stage::caption;
use crate::ui::frame::Bands;
use crate::ui::icons::Icon;
use raft_lab::Selection;
use raft_lab::command::Command;
use raft_lab::command::search::Choice;
use raft_lab::history::compare::Side;
use raft_lab::modes::presentation::Section;
use raft_lab::visit::layout::{FullPage, StripOf};
use raft_narration::conditions::deviations::Deviations;
use raft_narration::conditions::variant::Variant;
use yew::prelude::*;

impl App {
    pub(super) fn page(&self, ctx: &Context<Self>) -> Page<'_> {
        Page {
            lab: &self.visit.lab,
            layout: &self.visit.layout,
            facts: self.shown.facts,
            newcomer: self.is_newcomer(),
            is_framed: self.is_framed(),
            embedded: self.embed.is_some(),
            has_next_card: self.visit.next_card().is_some(),
            address_of: Callback::from(|route| links::address_of(&route)),
            send: ctx.link().callback(Msg::Request),
        }
    }

    pub(super) fn full_view(&self, ctx: &Context<Self>) -> Html {
        let page = &self.page(ctx);
        let link = ctx.link();
        let wide =
            self.panels.diagram.wide && self.has_open_panel() && self.visit.layout.shows(Panel::Spacetime);
        let flag = |on: bool| if on { "true" } else { "false" };
        let is_before_fault = page.newcomer && self.shown.opening.is_before_fault;
        let mut header_facts = self.shown.facts;
        // The header stays above a verdict, whose run has extensions.
        if matches!(
            self.visit.layout.full_page,
            Some(FullPage::Strip(StripOf::Harm(_)))
        ) {
            header_facts.noteworthy_variant =
                header_facts.noteworthy_variant.and(Some(Variant::WithExtensions));
        } else {
            // It stands beside the tabs.
            header_facts.noteworthy_variant = None;
        }
        // The link that skips to the stage must not change the address, because the address may name a run.
        let skip = |event: MouseEvent| {
            event.prevent_default();
            browser::element("#stage [tabindex='0']").inspect(crate::ui::widgets::focus);
        };
        let onclick =
            (self.has_task()).then(|| Callback::from(|event: MouseEvent| challenge::release_focus(&event)));
        html! {
            <div class="app" {onclick} key={language() as usize} data-playing={flag(self.visit.lab.playing())} data-compact={flag(self.visit.layout.compact)}
                 data-size={self.visit.lab.cluster().nodes().to_string()} data-has={self.contents()}
                 data-frame={page.is_framed.then_some("")} data-panel={self.has_open_panel().then_some("")} data-wide={wide.then_some("true")} data-tour={self.visit.lab.is_in_chapter().then_some("true")}
                 data-real={self.shown.live.as_ref().map(LiveView::name)} data-acts={self.shown.live.as_ref().is_some_and(LiveView::controls_real_cluster).then_some("true")}
                 data-newcomer={self.is_newcomer().then_some("true")} data-slides={self.visit.layout.slides.then_some("true")}>
                if !self.visit.layout.slides {
                <a class="skip" href="#stage" onclick={skip}>{ menu_texts::SKIP_TO_STAGE.now() }</a>
                <Header compact={self.visit.layout.compact} has_sections={crate::features::layout::has_wide_header()} menu={self.visit.layout.overlay == Some(Overlay::Menu)} seed={self.shown.seed} facts={header_facts}
                        section={Some(self.visit.section()).filter(|section| !page.newcomer || *section != Section::Lab)}
                        hides_share={is_before_fault} has_legend={self.visit.layout.compact && !page.newcomer} address_of={page.address_of.clone()} onsection={page.on(Request::OpenSection)}
                        oncommand={page.on(Request::Command)} />
                if !page.newcomer { { self.notice_view(ctx) } }
                }
                <main class="main">
                    if page.newcomer { { opening::head(page, &self.shown.opening, self.notice_view(ctx)) } }
                    if self.is_editing() && !self.has_panel() { { logs::editor(page.lab, &link.callback(Msg::Given)) } }
                    // Tab reaches the bar before the nodes.
                    if page.is_framed { { self.frame_foot(ctx) } }
                    { self.stage_view(ctx) }
                    if page.newcomer {
                    } else if self.visit.layout.slides {
                        { self.presented_panel(ctx) }
                    } else if self.visit.layout.compact {
                        { self.task_band(ctx) }{ self.sheet_view(ctx) }
                    } else { { self.aside(ctx) } }
                </main>
                if self.visit.layout.is_printing { { paper::view(&self.visit.lab, self.rules_off(None)) } }
                { self.full_page_view(ctx).unwrap_or_default() }
                { self.overlay_view(ctx) }
                { self.sharing.import.view() }
                // A translation would be spoken a second time.
                <p class="unseen" translate="no" aria-live="polite" data-spoken="">{ &self.shown.narration }</p>
            </div>
        }
    }

    fn stage_view(&self, ctx: &Context<Self>) -> Html {
        let page = &self.page(ctx);
        html! {
            <section class="stage" id="stage" tabindex="-1" aria-label={i18n::STAGE.now()}
                     data-view={if self.preferences.table { "table" } else { "ring" }}>
                if let Some(view) = self.shown.live.as_ref().filter(|_| !present::is_inert(page) && !self.is_editing()) {
                    <div class="stage-tools">{ self.live_banner(ctx, view) }</div>
                }
                if let Some(line) = violation_line(&self.visit.lab, &self.shown.invariants) { { line } }
                else if self.shown.invariants.has_warning() { { self.rules_off(self.onenable(ctx).as_ref()) } }
                if !self.visit.lab.history().note().is_empty() { { moments::note_view(page, &self.sharing.export.onannotation()) } }
                if self.has_writing_switch() { { writing::switch(page) } }
                <div class="panes" translate="no" data-compare={self.controls.comparison.is_open().then_some("true")} inert={present::is_inert(page)}>
                    <div class="pane" data-side="current">
                        if self.visit.lab.history().compared().is_some() { { self.controls.comparison.pane_head(page, Side::Current) } }
                        { self.controls.pointer.view(&self.stage) }
                    </div>
                    if self.controls.comparison.is_open() { { self.controls.comparison.second_stage_view(page) } }
                </div>
                if self.is_interactive() && !self.preferences.table && !self.is_editing() { { self.controls.popovers.view(page, &self.stage) } }
                if self.preferences.table { { self.table_view(ctx) } }
                <div class="stage-foot">
                    if self.visit.layout.is_printing { { self.lesson_view(ctx, Bands::default()).unwrap_or_else(|| self.lab_caption(ctx)) } }
                    if let Some(seconds) = self.shown.clip { { clip_view(page, seconds) } }
                    if self.visit.layout.slides { { self.notice_view(ctx) } }
                </div>
                if present::is_inert(page) { { embed::node_list(&self.shown.table) } }
            </section>
        }
    }

    fn live_banner(&self, ctx: &Context<Self>, view: &LiveView) -> Html {
        let link = ctx.link();
        html! {
            <LiveBanner view={view.clone()} facts={self.shown.facts} compact={self.visit.layout.compact}
                   oncommand={self.page(ctx).on(Request::Command)} onlive={link.callback(Msg::Live)} />
        }
    }

    /// Renders what the open lesson has below the stage.
    pub(super) fn lesson_view(&self, ctx: &Context<Self>, of_lab: Bands) -> Option<Html> {
        (self.shown.lesson.as_ref()?).view(&self.page(ctx), &self.shown.caption, &self.tour, of_lab)
    }

    /// Renders the line that says how this Raft differs from the paper's.
    fn rules_off(&self, onenable: Option<&Callback<MouseEvent>>) -> Html {
        let Deviations { switches, edits } = &self.shown.invariants.deviations;
        let off = switches.iter().map(|switch| rule_off(switch, onenable));
        if edits.is_empty() {
            return off
                .map(|line| html! { <p class="rule-off">{ line }</p> })
                .collect();
        }
        let off = off.take(1).map(|line| html! { <>{ " " }{ line }</> });
        html! { <p class="rule-off" data-rewritten="">{ rules_texts::rewritten(edits) }{ for off }</p> }
    }

    /// Returns a callback that replays the run with all rules enabled. Returns `None` if no rule is disabled,
    /// in a presentation, and for lessons and cards, whose runs need the disabled rule.
    pub(super) fn onenable(&self, ctx: &Context<Self>) -> Option<Callback<MouseEvent>> {
        let deviations = &self.shown.invariants.deviations;
        if deviations.switches.is_empty() || self.visit.layout.slides || self.visit.lab.is_in_lesson() {
            return None;
        }
        let settings = deviations.without_switches(self.visit.lab.cluster().settings().clone());
        let onclick =
            move |_: MouseEvent| Msg::Settings(settings::Msg::PlayAgain(Box::new(settings.clone())));
        Some(ctx.link().callback(onclick))
    }

    fn table_view(&self, ctx: &Context<Self>) -> Html {
        let page = &self.page(ctx);
        let selected = match self.visit.lab.selection() {
            Some(Selection::Node(node)) => Some(node),
            _ => None,
        };
        html! {
            <ClusterTable rows={self.shown.table.clone()} {selected} allowed={self.shown.facts.allowed}
                          oncommand={page.on(|(command, node)| Request::CommandOn(command, node))}
                          onselect={page.on(|node| Request::Choose(Choice::Select(Selection::Node(node))))} />
        }
    }

    pub(super) fn notice_view(&self, ctx: &Context<Self>) -> Html {
        let hint = self.scene_hint();
        html! {
            <div class="notices" role="status">
                if self.shown.notice.is_some() { { self.current_notice_view(ctx) } } else if let Some(hint) = hint { { scenes::hint(&self.page(ctx), hint) } }
            </div>
        }
    }

    pub(super) fn scene_hint(&self) -> Option<&str> {
        let is_seen =
            self.visit.section() == Section::Lab && self.is_interactive() && !self.visit.layout.is_covered();
        self.controls.scenes.hint(&self.visit.lab).filter(|_| is_seen)
    }

    /// Renders the current notice.
    fn current_notice_view(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        html! {
            <>
                if let Some(notice) = &self.shown.notice {
                    <div class={classes!("notice", notice.is_error.then_some("mistake"))} data-notice="">
                        <p>{ &notice.text }</p>
                        if !notice.offers.is_empty() && self.embed.is_none() {
                            <span class="notice-buttons">
                                { for notice.offers.iter().map(|offer| Command::from(*offer)).map(|command| html! {
                                    <CommandButton {command} facts={self.shown.facts} onclick={self.page(ctx).on(Request::Command)} />
                                }) }
                            </span>
                        }
                        <button type="button" class="button bare" data-command="dismiss" aria-label={i18n::CLOSE.now()}
                                onclick={link.callback(|_| Msg::Request(Request::Dismiss))}>{ Icon::Close.html() }</button>
                    </div>
                }
            </>
        }
    }

    pub(super) fn embedded_view(&self, ctx: &Context<Self>, embedded: &Embedded) -> Html {
        let page = &self.page(ctx);
        let controls = embedded.controls;
        let lesson = self.lesson_view(ctx, Bands::default()).filter(|_| controls);
        let hands_on = controls && embed_lesson::is_hands_on(&self.visit.lab);
        let has_bar = controls && !self.visit.lab.is_in_chapter();
        html! {
            <div class="app embed" translate="no" data-embed={if controls { "controls" } else { "stage" }} data-has={self.contents()}
                 data-playing={if self.visit.lab.playing() { "true" } else { "false" }}
                 data-ended={embed_lesson::has_ended(&self.visit.lab).then_some("true")}>
                { self.rules_off(None) }
                { moments::note_view(page, &self.sharing.export.onannotation()) }
                // Without buttons, the stage itself must be focusable to receive key presses.
                <main class="stage" id="stage" tabindex={(!controls).then_some("0")} aria-label={i18n::STAGE.now()} data-view="ring"
                      onclick={(controls && !hands_on).then(|| embedded.on_inert_click())}>
                    <div inert={!hands_on}>{ self.controls.pointer.view(&self.stage) }</div>
                    if hands_on { { self.controls.popovers.view(page, &self.stage) } }
                    <div class="stage-foot">{ self.notice_view(ctx) }</div>
                    { embed::node_list(&self.shown.table) }
                </main>
                if controls && embed_lesson::needs_client(&self.visit.lab) { { self.controls.form.view(page, self.shown.last.as_ref()) } }
                if let Some(lesson) = lesson {
                    <div class="embed-lesson">{ lesson }if !has_bar { { embedded.full_page_link() } }</div>
                } else if controls { { caption::view(&self.shown.caption, Html::default()) } }
                if has_bar {
                    { embedded.bar(page, &self.shown.timeline, &self.frames.head, &ctx.link().callback(Msg::Timeline)) }
                }
                if matches!(self.visit.layout.overlay, Some(Overlay::LessonErrors(_))) { { self.overlay_view(ctx) } }
                <p class="unseen" aria-live="polite" data-spoken="">{ &self.shown.narration }</p>
            </div>
        }
    }
}
