//! The question, its answers and the feedback. Each has a fixed place, so that no button moves under the pointer.

use crate::browser;
use crate::features::page::Page;
use crate::features::practice::texts;
use crate::features::request::Request;
use crate::features::tour::view::{Press, bars, button, lesson_classes};
use crate::ui::frame::Bands;
use crate::ui::translation::translatable;
use crate::ui::widgets::focus;
use raft_lab::command::Command;
use raft_lab::modes::place::Place;
use raft_lab::modes::practice::{Choice, Kind, Kinds, Plan, RoundView};
use raft_lab::modes::presentation::Section;
use raft_narration::story::caption::Caption;
use web_sys::Element;
use yew::prelude::*;

pub fn view(page: &Page, round: &RoundView, caption: &Caption, onpress: &Callback<Press>) -> Html {
    // A single decision needs no story.
    let story =
        (round.is_watching && matches!(round.kind, Kind::Winners | Kind::Safe)).then(|| caption.says.clone());
    let onround = page.on(|kinds| {
        let plan = Plan::new(kinds, browser::new_seed().unwrap_or_default());
        Request::go_to(Place::Listed(plan.address()))
    });
    html! { <Panel round={round.clone()} {story} {onround} is_framed={page.is_framed} onpress={onpress.clone()} /> }
}

#[derive(Properties, PartialEq)]
struct PanelProps {
    round: RoundView,
    /// The caption of the run that is being watched.
    story: Option<String>,
    onpress: Callback<Press>,
    /// Starts a new round.
    onround: Callback<Kinds>,
    is_framed: bool,
}

#[component]
fn Panel(
    PanelProps {
        round,
        story,
        onpress,
        onround,
        is_framed,
    }: &PanelProps,
) -> Html {
    let panel = use_node_ref();
    // The button that had the focus is disabled now.
    use_effect_with(
        (round.number, round.feedback.is_some(), panel.clone()),
        |(_, is_answered, panel)| {
            let selector = if *is_answered { ".strong" } else { ".practice-asks" };
            if let Some(target) = panel
                .cast::<Element>()
                .and_then(|panel| panel.query_selector(selector).ok()?)
            {
                focus(&target);
            }
        },
    );
    let is_over = round.number == Plan::QUESTIONS;
    let (asks, facts) = if is_over {
        texts::result(&round.marks, round.missed)
    } else {
        (round.asks.clone(), round.facts.clone())
    };
    let mark = |is_right: &bool| html! { <i data-right={is_right.to_string()}>{ if *is_right { "\u{2713}" } else { "\u{2717}" } }</i> };
    let question = html! {
        <div class="practice-asks" tabindex="-1" id="practice-asks">
            <p class="course-caption" data-caption="">{ asks }</p>
            <p data-facts="">{ facts }</p>
        </div>
    };
    let options = html! {
        if is_over {
            <p class="practice-options" aria-hidden="true">{ for round.marks.iter().map(mark) }</p>
        } else {
            <div class="practice-options" role="group" aria-labelledby="practice-asks">
                { for round.options.iter().map(|choice| option(choice, onpress)) }
            </div>
        }
    };
    let feedback = html! {
        <div class="practice-feedback" role="status">
            if let Some(feedback) = &round.feedback {
                <p data-mark={feedback.is_right.to_string()}>
                    <b>{ if feedback.is_right { texts::RIGHT } else { texts::WRONG }.now() }</b>{ " " }{ &feedback.says }
                </p>
                if let Some(story) = story { <p class="quiet" aria-hidden="true">{ story }</p> } else { <code>{ &feedback.detail }</code> }
            }
        </div>
    };
    let [other, main, last] = match is_over {
        true => end_buttons(round.missed, onround, onpress),
        false => buttons(round, onpress),
    };
    let content = if *is_framed {
        let bands = Bands {
            place: html! { <div class="lesson-place">{ bars(Plan::QUESTIONS, round.number + 1) }{ last }</div> },
            actions: html! { <>{ other }<div class="frame-offers">{ options }</div>{ main }</> },
            caption: html! { <div class="caption">{ question }{ feedback }</div> },
            ..Bands::default()
        };
        bands.html()
    } else {
        html! { <>{ question }{ options }{ feedback }<div class="course-buttons">{ other }{ main }{ last }</div></> }
    };
    translatable(html! {
        <div class={classes!(lesson_classes(*is_framed), "practice")} ref={panel} data-practice={if is_over { "end" } else { round.kind.name() }}>{ content }</div>
    })
}

fn option(choice: &Choice, onpress: &Callback<Press>) -> Html {
    let value = choice.value;
    let onclick = onpress.reform(move |_: MouseEvent| Press::Guess(value));
    html! {
        <button type="button" class="button" data-command="practice-answer" aria-pressed={choice.is_chosen.to_string()}
                data-right={choice.is_right.map(|is_right| is_right.to_string())} disabled={choice.is_right.is_some()} {onclick}>
            { &choice.label }if choice.is_right == Some(true) { <span class="unseen">{ texts::IS_RIGHT.now() }</span> }
        </button>
    }
}

/// Returns a second button, the strong one, and the number of the question.
fn buttons(round: &RoundView, onpress: &Callback<Press>) -> [Html; 3] {
    let is_open = round.feedback.is_none();
    let has_chosen = round.options.iter().any(|choice| choice.is_chosen);
    let (label, disabled) = match round.kind {
        Kind::Delete if is_open && !has_chosen => (texts::NONE, false),
        kind if is_open && kind.asks_for_set() => (texts::CHECK, !has_chosen),
        _ => (texts::NEXT, is_open),
    };
    // The same button answers the next question with "None", so a double click must count once.
    let next = onpress.clone();
    let onclick = move |event: MouseEvent| {
        if event.detail() < 2 {
            next.emit(Press::Continue);
        }
    };
    [
        html! { <span>if round.can_watch { { button("practice-watch", texts::WATCH, "", Press::Show, onpress) } }</span> },
        html! { <button type="button" class="button strong" data-command="practice-next" {disabled} {onclick}>{ label.now() }</button> },
        html! { <span class="quiet">{ texts::position(round.number) }</span> },
    ]
}

/// Returns a second button, the strong one, and the way out.
fn end_buttons(missed: Kinds, onround: &Callback<Kinds>, onpress: &Callback<Press>) -> [Html; 3] {
    let new = |class| button("practice-new", texts::NEW_ROUND, class, Kinds::ALL, onround);
    let leave = Press::Section(Section::Challenge);
    let leave = button(
        "course-challenges",
        Command::Challenges.label(),
        "quiet-button",
        leave,
        onpress,
    );
    match missed == Kinds::NONE {
        true => [html! { <span /> }, new("strong"), leave],
        false => [
            new(""),
            button("practice-more", texts::MORE, "strong", missed, onround),
            leave,
        ],
    }
}
