//! Renders what covers the stage: the open dialog, and the page that fills the window.

use crate::app::{App, Msg};
use crate::features::actions::sides::proposed_side;
use crate::features::autosave;
use crate::features::cards::state as cards;
use crate::features::challenges::state as challenges;
use crate::features::layout::{FullPage, Overlay, has_wide_header};
use crate::features::members::state as members;
use crate::features::menu::list::Menu;
use crate::features::menu::palette::Palette;
use crate::features::menu::shortcuts::Keys;
use crate::features::preferences;
use crate::features::request::Request;
use crate::features::rules::view as rules;
use crate::features::scenes::view as scenes;
use crate::features::search::view::Find;
use crate::features::share::moments;
use crate::features::share::texts as share_texts;
use crate::features::share::view::share;
use crate::features::tour::chapters::chapters;
use crate::features::tour::glossary::glossary;
use crate::features::tour::lesson::errors_view;
use crate::features::tour::recap::recap;
use crate::features::trace;
use crate::i18n;
use crate::ui::dialogs::{CopyDialog, Partition};
use crate::ui::widgets::Switch;
use raft_lab::command::search::Choice;
use raft_sim::Observed;
use yew::prelude::*;

impl App {
    pub(super) fn overlay_view(&self, ctx: &Context<Self>) -> Html {
        let overlay = self.visit.layout.overlay.as_ref();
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
                    vec![Msg::Request(Request::ShowAll), Msg::Request(open)]
                });
                html! { <Find search={self.panels.search.clone()} has_other_rules={!self.shown.invariants.deviations.is_empty()}
                expects_figure_2={self.shown.facts.noteworthy_variant.is_some()} {onclose} {onopen} /> }
            }
            Overlay::Share => share(
                page,
                self.subject(),
                moments::annotations_view(page, &self.sharing.export.onannotation()),
            ),
            Overlay::Link(address) => html! {
                <CopyDialog text={address.clone()} title={i18n::LINK_TITLE.now()} field={i18n::LINK_FIELD.now()} {onclose} />
            },
            Overlay::Embed(code) => html! {
                <CopyDialog text={code.clone()} title={share_texts::EMBED_TITLE.now()} field={share_texts::EMBED_FIELD.now()} {onclose} />
            },
            Overlay::Menu => html! {
                <Menu lists_sections={!has_wide_header()} lists_legend={page.newcomer} facts={self.shown.facts}
                      address_of={page.address_of.clone()} {onclose} {onchoose} />
            },
            Overlay::Palette => html! {
                <Palette facts={self.shown.facts} place={self.visit.route().place} {onclose}
                         onchoose={page.on(Request::Choose)} />
            },
            Overlay::Keys => html! {
                <Keys {onclose}>
                    <Switch name="letters" label={i18n::SINGLE_KEYS_SWITCH.now()} on={self.preferences.single_keys}
                            onchange={link.callback(|on| Msg::Preferences(preferences::Msg::SingleKeys(on)))} />
                </Keys>
            },
            Overlay::Partition => {
                let cluster = self.visit.lab.cluster();
                let group = proposed_side(&cluster.node_ids().collect::<Vec<_>>(), cluster.leader());
                html! { <Partition nodes={self.shown.facts.nodes} {group} {onclose} onapply={page.on(Request::Partition)} /> }
            }
            Overlay::Scenes => scenes::dialog(page),
            Overlay::Members => members::dialog(page, &link.callback(Msg::Members)),
            Overlay::Branches => self.controls.comparison.dialog(page),
            Overlay::Recent => autosave::dialog(page, &self.visit, &link.callback(Msg::Recent)),
            Overlay::LessonErrors(faults) => errors_view(faults, onclose),
            Overlay::Recap => recap(rules::invitation(), &self.tour.onpress(), onclose),
            Overlay::Glossary(word) => glossary(*word, &self.tour.onpress(), onclose),
        }
    }

    pub(super) fn full_page_view(&self, ctx: &Context<Self>) -> Option<Html> {
        let (page, link, strip) = (&self.page(ctx), ctx.link(), &self.panels.strip);
        Some(match self.visit.layout.full_page.as_ref()? {
            FullPage::Cards => cards::list(
                page,
                &self.visit.cards,
                rules::invitation(),
                link.callback(Msg::Cards),
            ),
            FullPage::Chapters => chapters(page, &self.visit, &self.tour.onpress()),
            FullPage::Challenges => challenges::list(page, self.visit.host(), &self.tour.onpress()),
            FullPage::Strip(_) => {
                let remark = self.panels.rules.remark_for(page.lab, strip.strip()?);
                strip.view(page, remark.unwrap_or_default(), &link.callback(Msg::Strip))
            }
            FullPage::Trace => {
                let trace = self.panels.trace.as_deref()?;
                let card = cards::single(
                    page,
                    &self.visit.cards,
                    trace.card.as_deref(),
                    &link.callback(Msg::Cards),
                );
                trace::view::page(trace, card, page.onleave())
            }
        })
    }
}
