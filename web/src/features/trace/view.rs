//! The page of a trace: its messages, and the log board after the selected one.

use crate::features::gallery::page::CardsPage;
use crate::features::layout::is_compact;
use crate::features::trace::texts;
use crate::stage::board::thumbnail::Thumbnail;
use crate::stage::layout::count_as_f64;
use crate::ui::geometry::Rect;
use raft_tape::Trace;
use raft_tape::trace::Step;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct TraceProps {
    pub trace: Rc<Trace>,
    pub onclose: Callback<()>,
}

#[component]
pub fn TracePage(TraceProps { trace, onclose }: &TraceProps) -> Html {
    // The last message is the proof.
    let chosen = use_state(|| usize::MAX);
    let selected = (*chosen).min(trace.steps.len().saturating_sub(1));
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
                   onopen={Callback::noop()} onclose={onclose.clone()}>
            <div class="trace">
                if let Some(step) = trace.steps.get(selected) {
                    <figure>
                        { board(trace, step) }
                        <figcaption>{ if trace.is_exam { texts::EXAM } else { texts::CLUSTER } }</figcaption>
                    </figure>
                    <div class="trace-steps" role="radiogroup" aria-label={texts::MESSAGES} lang="en">
                        { for trace.steps.iter().enumerate().map(line) }
                    </div>
                    <div class="trace-raw">
                        <h3>{ texts::message_at(step.ms) }</h3>
                        <pre data-json="">{ &step.json }</pre>
                        if !step.stderr.is_empty() {
                            <h3>{ texts::STDERR }</h3>
                            <pre data-stderr="">{ step.stderr.join("\n") }</pre>
                        }
                    </div>
                }
                <div class="trace-advice">
                    if let Some(hint) = &trace.hint {
                        <p><b>{ texts::LIKELY_CAUSE }</b>{ " " }<span lang="en">{ hint }</span></p>
                    }
                    if let Some(card) = card {
                        <a href={format!("./#gallery/{card}")} target="_blank" data-card={card.clone()}>{ texts::CARD }</a>
                    }
                </div>
            </div>
        </CardsPage>
    }
}

fn board(trace: &Trace, step: &Step) -> Html {
    let (width, pitch) = if is_compact() {
        (360.0, 30.0)
    } else {
        (600.0, 50.0)
    };
    let height = 26.0 + pitch * count_as_f64(step.rows.len());
    let drawn = Thumbnail::of_trace(trace, step).draw(Rect::new(2.0, 0.0, width - 2.0, height - 2.0));
    html! {
        <svg class="sketch" viewBox={format!("0 0 {width} {height}")} aria-hidden="true" focusable="false">
            { Html::VRef(drawn.into()) }
        </svg>
    }
}
