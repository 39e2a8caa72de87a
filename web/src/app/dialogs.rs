//! Renders the open dialog.

use crate::app::{App, Msg};
use crate::features::actions::sides::proposed_side;
use crate::features::challenges::state as challenges;
use crate::features::layout::Overlay;
use crate::features::members::state as members;
use crate::features::menu::list::Menu;
use crate::features::menu::palette::Palette;
use crate::features::menu::shortcuts::Keys;
use crate::features::preferences;
use crate::features::request::Request;
use crate::features::rules::view as rules;
use crate::features::scenes::view as scenes;
use crate::features::search::view::Find;
use crate::features::settings::state as settings;
use crate::features::share::moments;
use crate::features::share::texts as share_texts;
use crate::features::share::view::share;
use crate::features::strip::state as strip;
use crate::features::tour::glossary::glossary;
use crate::features::tour::lesson::errors_view;
use crate::features::tour::recap::recap;
use crate::features::trace::view::TracePage;
use crate::i18n;
use crate::ui::dialogs::{CopyDialog, Partition};
use crate::ui::widgets::Switch;
use raft_lab::command::search::Choice;
use raft_sim::Observed;
use yew::prelude::*;

impl App {
    pub(super) fn overlay_view(&self, ctx: &Context<Self>) -> Html {
        let overlay = self.layout.overlay.as_ref();
        overlay.map_or_else(Html::default, |overlay| self.open_overlay(ctx, overlay))
    }

    /// Renders the open dialog.
    fn open_overlay(&self, ctx: &Context<Self>, overlay: &Overlay) -> Html {
        let page = &self.page(ctx);
        let link = ctx.link();
        let onclose = page.onclose();
        let onchoose = page.on(|command| Request::Choose(Choice::Command(command)));
        match overlay {
            Overlay::Find => {
                let onopen = link.batch_callback(|(recording, event)| {
                    let open = Request::OpenRun(Box::new(recording), Some(event));
                    vec![
                        Msg::Request(Request::ShowAll),
                        Msg::Request(open),
                        Msg::Strip(strip::Msg::Found),
                    ]
                });
                html! { <Find search={self.panels.search.clone()} deviations={self.shown.invariants.deviations.clone()} {onclose} {onopen} /> }
            }
            Overlay::Strip => self.panels.strip.view(page, &link.callback(Msg::Strip)),
            Overlay::Share => {
                let branches = self.lab.branches();
                let branch = branches.name(branches.current());
                share(
                    self.shown.facts,
                    &branch,
                    moments::annotations_view(page, &self.sharing.export.onannotation()),
                    onclose,
                    &onchoose,
                )
            }
            Overlay::Link(address) => html! {
                <CopyDialog text={address.clone()} title={i18n::LINK_TITLE.now()} field={i18n::LINK_FIELD.now()} {onclose} />
            },
            Overlay::Embed(code) => html! {
                <CopyDialog text={code.clone()} title={share_texts::EMBED_TITLE.now()} field={share_texts::EMBED_FIELD.now()} {onclose} />
            },
            Overlay::Menu => html! {
                <Menu compact={self.layout.compact} seed={self.shown.seed} facts={self.shown.facts} {onclose}
                      onsize={link.callback(|nodes| Msg::Settings(settings::Msg::Begin(|settings, nodes| settings.nodes = nodes, nodes)))} {onchoose} />
            },
            Overlay::Palette => html! {
                <Palette facts={self.shown.facts} {onclose}
                         onchoose={page.on(Request::Choose)} />
            },
            Overlay::Keys => html! {
                <Keys {onclose}>
                    <Switch name="letters" label={i18n::SINGLE_KEYS_SWITCH.now()} on={self.preferences.single_keys}
                            onchange={link.callback(|on| Msg::Preferences(preferences::Msg::SingleKeys(on)))} />
                </Keys>
            },
            Overlay::Partition => {
                let cluster = self.lab.cluster();
                let group = proposed_side(&cluster.node_ids().collect::<Vec<_>>(), cluster.leader());
                html! { <Partition nodes={self.shown.facts.nodes} {group} {onclose} onapply={page.on(Request::Partition)} /> }
            }
            Overlay::Scenes => scenes::dialog(page),
            Overlay::Members => members::dialog(page, &link.callback(Msg::Members)),
            Overlay::Branches => self.controls.comparison.dialog(page),
            Overlay::Recent => self.runs.autosave.view(page),
            Overlay::LessonErrors(faults) => errors_view(faults, onclose),
            Overlay::Chapters => self.lessons.tour.chapters_view(page),
            Overlay::Recap => recap(rules::invitation(), &self.lessons.tour.onpress(), onclose),
            Overlay::Glossary(word) => glossary(*word, &self.lessons.tour.onpress(), onclose),
            Overlay::Challenges => challenges::dialog(page, &self.lessons.tour.onpress()),
            Overlay::Gallery(name) => self
                .lessons
                .gallery
                .dialog(page, name.as_deref(), rules::invitation()),
            Overlay::Trace(trace, labels) => {
                html! { <TracePage trace={trace.clone()} labels={labels.clone()} {onclose} /> }
            }
        }
    }
}
