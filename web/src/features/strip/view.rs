//! The panels side by side, or on a phone below each other.

use crate::features::page::Page;
use crate::features::strip::state::{Msg, StripPage, later_table};
use crate::features::strip::texts;
use crate::i18n::{self, Text};
use crate::stage::board::panel;
use crate::stage::scene::hue;
use crate::ui::cards_page::CardsPage;
use raft_lab::command::Command;
use raft_lab::strip::history::Verdict;
use raft_lab::strip::{Panel, Strip};
use std::rc::Rc;
use yew::prelude::*;

impl StripPage {
    /// `remark` is what the verdict adds, such as the result of a bet.
    pub fn view(&self, page: &Page, remark: String, send: &Callback<Msg>) -> Html {
        let Some(strip) = self.shown() else {
            return Html::default();
        };
        let button = |name: &'static str, label: Text, msg: Msg| {
            let class = if matches!(msg, Msg::Watch | Msg::Later) {
                "button strong"
            } else {
                "button"
            };
            html! { <button type="button" {class} data-command={name} onclick={send.reform(move |_| msg)}>{ label.now() }</button> }
        };
        let mut buttons = Vec::new();
        if self.strip.as_ref().is_some_and(|strip| strip.harm.is_some()) && !page.lab.is_in_lesson() {
            let compare = if strip.harm.is_some() {
                texts::WITH_PAPER
            } else {
                texts::WITH_YOURS
            };
            buttons.push(button("rule-watch", i18n::WATCH, Msg::Watch));
            buttons.push(button("strip-compare", compare, Msg::Compare));
            buttons.push(button("rule-share", Command::Share.label(), Msg::Share));
        }
        let occurs = strip.answer.as_ref().map(|answer| match answer.verdict {
            Verdict::Yes => "yes",
            Verdict::No { .. } => "no",
            Verdict::Undecided => "undecided",
        });
        let has_panels = !strip.panels.is_empty();
        if occurs.is_some() {
            if has_panels && strip.recording.is_some() {
                buttons.push(button("rule-watch", i18n::WATCH, Msg::Watch));
            }
            if later_table(strip).is_some() {
                buttons.push(button("logs-later", texts::WITH_LATER_TERM, Msg::Later));
            }
            buttons.push(button("rule-share", Command::Share.label(), Msg::Share));
        }
        if has_panels {
            buttons.push(button("strip-save", texts::SAVE, Msg::Save));
        }
        let says = match strip.harm {
            Some(_) => remark,
            None => texts::subtitle(strip),
        };
        html! {
            <CardsPage key={occurs.unwrap_or_default()} name="strip" title={strip.title.clone()} {says} {occurs} onclose={page.onleave()}>
                <p class="strip-rules">{ strip.rules.join("\n") }</p>
                <Panels strip={Rc::clone(strip)} send={send.clone()} />
                <div class="strip-foot"><p>{ texts::key(strip) }</p>{ for buttons }</div>
            </CardsPage>
        }
    }
}

#[derive(Properties)]
struct PanelsProps {
    strip: Rc<Strip>,
    send: Callback<Msg>,
}

impl PartialEq for PanelsProps {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.strip, &other.strip)
    }
}

/// A component, so that the progress of a search does not draw the logs again.
#[component]
fn Panels(PanelsProps { strip, send }: &PanelsProps) -> Html {
    let width = panel::width(strip);
    let item = |(position, panel): (usize, &Panel)| {
        html! {
            <li data-strip-panel={panel.event.0.to_string()} data-framed={panel.frame.map(|_| "true")} data-hue={hue(panel.term).to_string()}>
                <button type="button" data-command="strip-panel" title={i18n::GO_THERE.now()} onclick={send.reform(move |_| Msg::GoTo(position))}>
                    <span class="strip-head"><b>{ i18n::term(panel.term) }</b>{ " " }{ panel.frame }</span>
                    <svg width={width.to_string()} viewBox={format!("0 0 {width} {}", panel::height(&panel.logs))} aria-hidden="true">
                        { Html::VRef(panel::draw(panel, width).into()) }
                    </svg>
                    <span class="strip-says">{ &panel.says }</span>
                    <span class="strip-why">{ &panel.why }</span>
                </button>
                <span class="unseen">{ texts::logs(&panel.logs) }</span>
            </li>
        }
    };
    html! {
        <ol class="strip" data-count={strip.panels.len().to_string()} data-wide={(width > panel::WIDTH).then_some("true")}>
            { for strip.panels.iter().enumerate().map(item) }
        </ol>
    }
}
