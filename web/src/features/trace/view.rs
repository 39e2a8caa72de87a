//! The page of a trace: its messages, and the log board after the selected one.

use crate::browser::address;
use crate::features::layout::TraceLabels;
use crate::features::layout::is_compact;
use crate::features::trace::texts;
use crate::stage::board::thumbnail::Thumbnail;
use crate::stage::layout::count_as_f64;
use crate::stage::svg::set;
use crate::ui::cards_page::CardsPage;
use crate::ui::geometry::Rect;
use raft_tape::Trace;
use raft_tape::trace::Step;
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct TraceProps {
    pub trace: Rc<Trace>,
    pub labels: TraceLabels,
    pub onclose: Callback<()>,
}

#[component]
pub fn TracePage(
    TraceProps {
        trace,
        labels,
        onclose,
    }: &TraceProps,
) -> Html {
    // The last message is the proof.
    let chosen = use_state(|| usize::MAX);
    let selected = (*chosen).min(trace.steps.len().saturating_sub(1));
    let list = use_node_ref();
    {
        let (list, chosen) = (list.clone(), chosen.clone());
        use_effect_with(trace.clone(), move |_| {
            chosen.set(usize::MAX);
            // `scrollIntoView` would scroll the page too, and hide its heading on a phone.
            if let Some(list) = list.cast::<Element>() {
                list.set_scroll_top(list.scroll_height());
            }
        });
    }
    // Radio buttons bring the arrow keys with them.
    let line = |(number, step): (usize, &Step)| {
        let chosen = chosen.clone();
        let onchange = Callback::from(move |_: Event| chosen.set(number));
        html! {
            <label data-step={(number + 1).to_string()} data-proof={(number + 1 == trace.steps.len()).then_some("true")}>
                <input type="radio" name="step" checked={number == selected} {onchange} />
                <b>{ step.route.replace("->", "\u{2192}") }</b>
                <span>{ &step.text }</span>
            </label>
        }
    };
    let card = trace.card.as_ref().filter(|card| {
        card.bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    });
    html! {
        <CardsPage name="trace" title={format!("{} ({})", trace.title, trace.section)} says={trace.reason.clone()}
                   onclose={onclose.clone()}>
            <div class="trace">
                if let Some(step) = trace.steps.get(selected) {
                    <figure>
                        { board(trace, step, labels, selected + 1 == trace.steps.len()) }
                        <figcaption>{ if trace.is_exam { texts::EXAM_HELP } else { texts::CLUSTER }.now() }</figcaption>
                    </figure>
                    <div ref={list} class="trace-steps" role="radiogroup" aria-label={texts::MESSAGES.now()} lang="en">
                        { for trace.steps.iter().enumerate().map(line) }
                    </div>
                    <div class="trace-raw">
                        <h3>{ texts::message_at(step.ms) }</h3>
                        <pre data-json="">{ &step.json }</pre>
                        if !step.stderr.is_empty() {
                            <h3>{ texts::STDERR.now() }</h3>
                            <pre data-stderr="">{ step.stderr.join("\n") }</pre>
                        }
                    </div>
                }
                <div class="trace-advice">
                    if let Some(hint) = &trace.hint {
                        <p><b>{ texts::LIKELY_CAUSE.now() }</b>{ " " }<span lang="en">{ hint }</span></p>
                    }
                    if let Some(card) = card {
                        <a href={format!("{}#gallery/{card}", address::page())} target="_blank" data-card={card.clone()}>{ texts::CARD.now() }</a>
                    }
                </div>
            </div>
        </CardsPage>
    }
}

fn board(trace: &Trace, step: &Step, labels: &TraceLabels, is_proof: bool) -> Html {
    let (width, pitch) = if is_compact() {
        (360.0, 30.0)
    } else {
        (600.0, 50.0)
    };
    let height = 26.0 + pitch * count_as_f64(step.rows.len());
    let thumbnail = Thumbnail::of_trace(trace, step, labels.named_entry.filter(|_| is_proof));
    let drawn = thumbnail.draw(Rect::new(2.0, 0.0, width - 2.0, height - 2.0));
    let you = (trace.is_exam && labels.node_ids.is_empty()).then_some(texts::YOU);
    for (row, id) in (thumbnail.rows().iter()).zip(labels.node_ids.iter().map(String::as_str).chain(you)) {
        let Ok(Some(name)) = drawn.query_selector(&format!("[data-row={}] .row-name", row.head.name)) else {
            continue;
        };
        name.set_text_content(Some(id));
        let (size, shift) = if is_compact() {
            ("9", "-2.5")
        } else {
            ("12", "-1.5")
        };
        set(&name, "font-size", size);
        set(&name, "dy", shift);
    }
    html! {
        <svg class="sketch" viewBox={format!("0 0 {width} {height}")} aria-hidden="true" focusable="false">
            { Html::VRef(drawn.into()) }
        </svg>
    }
}
