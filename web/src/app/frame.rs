//! Fills the caption and the bar of the frame, which the opening, the lab, the lessons and a presentation share.

use crate::app::{App, Msg};
use crate::features::branches::state as branches;
use crate::features::command_button::command_button;
use crate::features::given::view as logs;
use crate::features::opening::view as opening;
use crate::features::present::state as present;
use crate::features::remedy::{continue_button, remedy};
use crate::features::request::Request;
use crate::features::scenes::view as scenes;
use crate::features::timeline::state as timeline;
use crate::features::timeline::transport::{Transport, play_button};
use crate::features::tour::state as tour;
use crate::i18n;
use crate::stage::caption;
use crate::ui::frame::Bands;
use raft_lab::command::Command;
use raft_lab::modes::presentation::Section;
use raft_narration::story::why::Question;
use yew::prelude::*;

impl App {
    /// Returns `false` in another page and on paper.
    pub(super) const fn is_framed(&self) -> bool {
        self.embed.is_none() && !self.visit.layout.is_printing
    }

    pub(super) fn frame_foot(&self, ctx: &Context<Self>) -> Html {
        let page = &self.page(ctx);
        if page.newcomer {
            return opening::footer(page, &self.shown.caption, &self.shown.opening);
        }
        let is_presented = self.visit.layout.slides;
        let mut bands = Bands::default();
        if !self.is_editing() && !self.visit.lab.is_in_chapter() {
            bands.pause = play_button(page.facts, &page.on(Request::Command));
            bands.place = match is_presented {
                true => html! { <>{ self.frames.head.clock_view() }{ present::leave_button(page) }</> },
                false => html! { <>{ self.transport(ctx) }{ self.sheet_button(ctx) }</> },
            };
        }
        if self.has_form_in_bar() {
            // The writes of the opening have been told.
            let last = self.shown.last.as_ref().filter(|_| !page.lab.is_visitors_turn());
            bands.actions = self.controls.form.view(page, last);
        }
        if let Some(lesson) = self.lesson_view(ctx, bands.clone()) {
            return lesson;
        }
        if is_presented {
            bands.actions = present::stop_buttons(page);
            bands.caption = caption::view(&self.shown.caption, Html::default());
        } else {
            bands.actions = html! { <>{ self.lab_actions(ctx) }{ bands.actions }</> };
            bands.caption = match self.visit.lab.history().compared() {
                Some(_) => branches::difference_view(page),
                None => self.lab_caption(ctx),
            };
        }
        html! { <div class="frame-foot">{ bands.html() }</div> }
    }

    pub(super) fn has_form_in_bar(&self) -> bool {
        let lab = &self.visit.lab;
        let is_wanted = match lab.is_in_chapter() {
            true => lab.is_in_exercise(),
            false => !self.visit.layout.slides && !self.is_editing(),
        };
        is_wanted && tour::has_form(lab)
    }

    /// Returns `true` if the buttons of the lab's faults and scenes are offered.
    fn has_scenes(&self) -> bool {
        self.visit.lab.presentation().section == Section::Lab
            && !self.controls.comparison.is_open()
            && self.shown.live.is_none()
    }

    /// Renders the buttons before the command field.
    fn lab_actions(&self, ctx: &Context<Self>) -> Html {
        let page = &self.page(ctx);
        let can_act = self.shown.live.as_ref().is_none_or(|live| live.acts);
        html! {
            if self.is_editing() {
            } else if self.visit.lab.presentation().section == Section::Logs {
                { logs::proof_buttons(page) }
            } else if self.has_scenes() {
                { scenes::row(page, self.controls.scenes.current(&self.visit.lab)) }
            } else if let Some(command) = scenes::undoing_command(&page.facts) {
                { command_button(page, command, "scene") }
            } else if can_act {
                { command_button(page, Command::Partition, "scene") }
            }
        }
    }

    pub(super) fn lab_caption(&self, ctx: &Context<Self>) -> Html {
        let page = &self.page(ctx);
        let caption = &self.shown.caption;
        let buttons = html! { <>
            { remedy(page, caption.remedy.as_ref()) }
            if caption.waits { { continue_button(page) } }
            if let Some(event) = caption.explained {
                <button type="button" class="why-link" data-command="why-caption" data-why={event.0.to_string()}>
                    { i18n::WHY_BUTTON.now() }
                </button>
            }
        </> };
        html! { <div class="caption" data-caption="">{ caption::lines(caption, buttons) }{ self.step_opener(ctx) }</div> }
    }

    fn transport(&self, ctx: &Context<Self>) -> Html {
        let page = &self.page(ctx);
        let time = ctx.link().callback(Msg::Timeline);
        html! {
            <Transport view={self.shown.timeline.clone()} head={self.frames.head.clone()} speed={self.shown.speed}
                       facts={self.shown.facts} oncommand={page.on(Request::Command)} onseek={time.reform(timeline::Msg::Seek)}
                       onnudge={time.reform(timeline::Msg::Nudge)} onevent={page.on(|event| Request::Ask(Question::Event(event)))}
                       onaction={time.reform(timeline::Msg::SeekAction)} onzoom={time.reform(timeline::Msg::Zoom)}
                       onspeed={time.reform(timeline::Msg::Speed)} lanes={self.controls.comparison.lanes_view(page, &self.shown.lanes)} />
        }
    }
}
