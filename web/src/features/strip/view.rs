//! The panels side by side, or on a phone below each other.

use crate::browser::fonts;
use crate::features::page::Page;
use crate::features::strip::key::key;
use crate::features::strip::state::{Msg, StripPage};
use crate::features::strip::texts;
use crate::i18n::{self, Text};
use crate::stage::board::panel::{self, Layout};
use crate::stage::scene::hue;
use crate::ui::cards_page::CardsPage;
use crate::ui::geometry::decimal;
use raft_lab::command::Command;
use raft_lab::strip::history::Verdict;
use raft_lab::strip::{Kind, Panel, Strip};
use std::rc::Rc;
use yew::prelude::*;

/// The widest logs that fit into a quarter, a third and a half of a laptop's window.
const QUARTER_WIDTH_MAX: f64 = 320.0;
const THIRD_WIDTH_MAX: f64 = 440.0;
const HALF_WIDTH_MAX: f64 = 680.0;

impl StripPage {
    /// `remark` is what the verdict adds, such as the result of a bet.
    pub fn view(&self, page: &Page, remark: String, send: &Callback<Msg>) -> Html {
        let Some(strip) = self.shown() else {
            return Html::default();
        };
        let button = |name: &'static str, label: &str, msg: Msg| {
            let class = if matches!(msg, Msg::Watch | Msg::Later | Msg::Larger) {
                "button strong"
            } else {
                "button"
            };
            html! { <button type="button" {class} data-command={name} onclick={send.reform(move |_| msg)}>{ label.to_owned() }</button> }
        };
        let (mut buttons, has_panels) = (Vec::new(), !strip.panels.is_empty());
        let watch = || button("rule-watch", i18n::WATCH.now(), Msg::Watch);
        let share = || button("rule-share", Command::Share.label().now(), Msg::Share);
        let compare = |label: Text| {
            [
                watch(),
                button("strip-compare", label.now(), Msg::Compare),
                share(),
            ]
        };
        match &strip.kind {
            Kind::Harm { .. } if !page.lab.is_in_lesson() => buttons.extend(compare(texts::WITH_PAPER)),
            Kind::WithPaper(_) => buttons.extend(compare(texts::WITH_YOURS)),
            Kind::Table(answer) => {
                match &answer.verdict {
                    Verdict::Yes(_) => buttons.extend(has_panels.then(watch)),
                    Verdict::No { later, larger, .. } => {
                        let later = later.iter().map(|table| texts::by_term(table.highest_term()));
                        buttons.extend(later.map(|label| button("logs-later", &label, Msg::Later)));
                        let larger = larger.iter().map(|table| texts::with_nodes(table.rows().len()));
                        buttons.extend(larger.map(|label| button("logs-larger", &label, Msg::Larger)));
                    }
                    Verdict::Undecided => {}
                }
                buttons.push(share());
            }
            Kind::Harm { .. } | Kind::Summary => {}
        }
        let occurs = strip.answer().map(|answer| match answer.verdict {
            Verdict::Yes(_) => "yes",
            Verdict::No { .. } => "no",
            Verdict::Undecided => "undecided",
        });
        if has_panels {
            buttons.push(button("strip-save", texts::SAVE.now(), Msg::Save));
        }
        let says = match strip.harm() {
            Some(_) => remark,
            None => texts::subtitle(strip),
        };
        html! {
            <CardsPage key={occurs.unwrap_or_default()} name="strip" title={strip.title.clone()} {says} {occurs} onclose={page.onleave()}>
                <p class="strip-rules">{ strip.rules.join("\n") }</p>
                <Panels strip={Rc::clone(strip)} send={send.clone()} />
                <div class="strip-foot"><p>{ key(strip) }</p>{ for buttons }</div>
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
    let layout = Layout::of(strip, fonts::width);
    let (width, height) = (layout.size.width, layout.size.height);
    let wide = match width {
        ..=QUARTER_WIDTH_MAX => None,
        ..=THIRD_WIDTH_MAX => Some("third"),
        ..=HALF_WIDTH_MAX => Some("half"),
        _ => Some("full"),
    };
    let item = |(position, panel): (usize, &Panel)| {
        html! {
            <li data-strip-panel={panel.event.0.to_string()} data-framed={panel.frame.map(|_| "true")} data-hue={hue(panel.term).to_string()}>
                <button type="button" data-command="strip-panel" title={i18n::GO_THERE.now()} onclick={send.reform(move |_| Msg::GoTo(position))}>
                    <span class="strip-head"><b>{ i18n::term(panel.term) }</b>{ " " }{ panel.frame }</span>
                    <svg width={decimal(width * Layout::SCALE_MAX, 0)} viewBox={format!("0 0 {} {}", decimal(width, 1), decimal(height, 1))} aria-hidden="true">
                        { Html::VRef(panel::draw(panel, &layout).into()) }
                    </svg>
                    <span class="strip-says">{ &panel.says }</span>
                    <span class="strip-why">{ &panel.why }</span>
                </button>
                <span class="unseen">{ texts::logs(&panel.logs) }</span>
            </li>
        }
    };
    html! {
        <ol class="strip" data-count={strip.panels.len().to_string()} data-wide={wide}>
            { for strip.panels.iter().enumerate().map(item) }
        </ol>
    }
}
