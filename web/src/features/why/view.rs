//! The answer to "Why?": the rule that explains an event or a state, its section in the paper, the numbers
//! that the rule compares, and the causes as a list of steps.

use crate::features::why::texts;
use crate::i18n;
use crate::ui::icons::Icon;
use raft_narration::format::{seconds, with_capital};
use raft_narration::story::texts::cited_reason;
use raft_narration::story::why::{Step, Why};
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct WhyProps {
    pub view: Rc<Why>,
    /// Called with the index of the step to go to.
    pub onstep: Callback<usize>,
    pub onclose: Callback<()>,
}

#[component]
pub fn WhyPanel(props: &WhyProps) -> Html {
    let view = &props.view;
    let last = view.steps.len().saturating_sub(1);
    let at = view.at.unwrap_or(last);
    let answer = use_node_ref();
    {
        // Show the beginning of a new answer, and then the step that the user has gone to.
        let answer = answer.clone();
        use_effect_with((view.title.clone(), view.at), move |(_, at)| {
            let selector = if at.is_some() { "[aria-current]" } else { "header" };
            let here = answer
                .cast::<Element>()
                .and_then(|answer| answer.query_selector(selector).ok().flatten());
            if let Some(here) = here {
                crate::ui::widgets::show_nearest(&here);
            }
        });
    }
    let go = |to: usize| props.onstep.reform(move |_: MouseEvent| to);
    let section = cited_reason(Some(&view.rule), view.section);
    html! {
        <section ref={answer} class="why" data-why-panel="" aria-label={texts::WHY_TITLE.now()}>
            <header>
                <h3 tabindex="-1">{ &view.title }</h3>
                <button type="button" class="button bare" data-command="why-back" aria-label={i18n::CLOSE.now()}
                        onclick={props.onclose.reform(|_| ())}>{ Icon::Close.html() }</button>
            </header>
            if !section.is_empty() { <p class="why-rule">{ section }</p> }
            { for view.numbers.iter().map(|said| html! { <p class="why-number" key={said.clone()}>{ said }</p> }) }
            if !view.steps.is_empty() {
                <div class="why-walk">
                    <h4>{ texts::CHAIN.now() }</h4>
                    <button type="button" class="button small" data-command="why-previous" disabled={at == 0}
                            aria-label={texts::STEP_BEFORE.now()} onclick={go(at.saturating_sub(1))}>{ "\u{2191}" }</button>
                    <button type="button" class="button small" data-command="why-next" disabled={at >= last}
                            aria-label={texts::STEP_AFTER.now()} onclick={go(at + 1)}>{ "\u{2193}" }</button>
                </div>
                if view.more { <p class="quiet">{ texts::MORE_BEFORE.now() }</p> }
                <ol class="why-steps">
                    { for view.steps.iter().enumerate().map(|(number, step)| shown(step, number, at, go(number))) }
                </ol>
            }
        </section>
    }
}

fn shown(step: &Step, number: usize, at: usize, onclick: Callback<MouseEvent>) -> Html {
    let folded = texts::folded(step.messages, step.writes);
    html! {
        <li key={step.event.0} data-event={step.event.0.to_string()} data-step={number.to_string()}
            aria-current={(number == at).then_some("step")}>
            if !folded.is_empty() { <small class="why-folded">{ folded }</small> }
            <button type="button" class="why-step" tabindex={if number == at { "0" } else { "-1" }} {onclick}>
                <span class="st-time">{ seconds(step.at) }</span>
                <span>{ &step.title }
                    if !step.why.is_empty() { <small>{ with_capital(&step.why) }</small> }
                </span>
            </button>
        </li>
    }
}
