//! The invariants panel: every invariant with its state, and buttons that show and explain its first violation.

use crate::features::invariants::content::{InvariantRow, InvariantsView};
use crate::features::invariants::texts;
use crate::i18n;
use crate::ui::icons::Icon;
use raft_lab::narration::violation::BrokenRow;
use raft_narration::format::{seconds, with_capital};
use raft_sim::EventId;
use raft_sim::mutants::Mutant;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct InvariantsProps {
    pub view: Rc<InvariantsView>,
    pub onseek: Callback<EventId>,
    /// Called to enable the disabled rules. If it is `None`, there is no button for that.
    pub onenable: Option<Callback<MouseEvent>>,
}

/// A notice that a rule is disabled, with a button to enable it.
pub fn rule_off(mutant: &'static Mutant, onenable: Option<&Callback<MouseEvent>>) -> Html {
    html! {
        <>
            { i18n::rule_off(i18n::rule_description(mutant), mutant.section) }
            { for onenable.map(|onclick| html! {
                <>{ " " }<button type="button" class="rule-on" data-command="switch-on" {onclick}>{ i18n::SWITCH_ON.now() }</button></>
            }) }
        </>
    }
}

#[component]
pub fn InvariantsPanel(props: &InvariantsProps) -> Html {
    html! {
        <div class="invariants" data-invariants="">
            { for props.view.deviations.switches.iter().map(|mutant| html! {
                <p class="rule-off-row" data-rule-off={mutant.name}>{ rule_off(mutant, props.onenable.as_ref()) }</p>
            }) }
            <p class="quiet">{ i18n::invariants_help(props.view.broken(), props.view.rows.len()) }</p>
            <ol class="invariant-rows">
                { for props.view.rows.iter().map(|row| invariant(row, &props.onseek)) }
            </ol>
        </div>
    }
}

/// A summary such as "12 invariants hold" or "1 invariant broken".
pub fn invariant_status(view: &InvariantsView) -> String {
    match view.broken() {
        0 => i18n::invariants_hold(view.rows.len()),
        broken => i18n::invariants_broken(broken),
    }
}

/// A shorter summary, shown next to the tick or cross of [`status_icon`].
pub fn short_invariant_status(view: &InvariantsView) -> String {
    match view.broken() {
        0 => texts::invariants(view.rows.len()),
        broken => i18n::broken_count(broken),
    }
}

/// A cross if `broken` is true, otherwise a tick.
pub fn status_icon(broken: bool) -> Html {
    let (icon, class) = if broken {
        (Icon::Cross, "sign-broken")
    } else {
        (Icon::Tick, "sign-holds")
    };
    html! { <span class={classes!("sign", class)}>{ icon.html() }</span> }
}

fn invariant(row: &InvariantRow, onseek: &Callback<EventId>) -> Html {
    let invariant = row.invariant;
    let broken = row.broken.as_ref();
    let (state, word) = match broken {
        Some(broken) if broken.ahead => ("ahead", i18n::HOLDS_SO_FAR),
        Some(_) => ("broken", i18n::BROKEN),
        None => ("holds", i18n::HOLDS),
    };
    html! {
        <li key={invariant.name()} class="invariant" data-invariant={invariant.name()} data-state={state}>
            { status_icon(row.is_broken()) }
            <div>
                <h3>{ i18n::invariant_name(invariant) }{ " " }<span class="invariant-word">{ word.now() }</span></h3>
                <p class="invariant-says">{ i18n::invariant_description(invariant) }{ " (" }{ i18n::section(invariant.section()) }{ ")" }</p>
                { for broken.map(|row| violation_view(row, onseek)) }
            </div>
        </li>
    }
}

/// A description of the first violation, with buttons to see the event and to ask why it happened.
fn violation_view(row: &BrokenRow, onseek: &Callback<EventId>) -> Html {
    let event = row.event;
    let mut text = with_capital(&row.what);
    if let Some(by) = &row.by {
        text.push_str(", ");
        text.push_str(&i18n::broken_by(by));
    }
    html! {
        <div class="invariant-how">
            <p>{ text }{ "." }</p>
            <p class="quiet">
                <button type="button" class="button" data-command="see-event" data-event={event.0.to_string()}
                        onclick={onseek.reform(move |_| event)}>
                    { i18n::SEE_VIOLATION_AT }{ " " }{ seconds(row.at) }
                </button>
                <button type="button" class="button" data-command="why-broken" data-why={event.0.to_string()}>
                    { i18n::WHY_BUTTON.now() }
                </button>
                { " " }{ i18n::when_broken(row.ahead, row.times) }
            </p>
        </div>
    }
}
