//! The controls of the open challenge, below the stage.

use crate::features::challenges::{task, texts};
use crate::features::page::Page;
use crate::features::request::Request;
use crate::features::tour::texts as tour_texts;
use crate::features::tour::view::{Press, button, lesson_classes};
use crate::i18n;
use crate::ui::frame::Bands;
use crate::ui::icons::Icon;
use crate::ui::keys::target;
use raft_lab::command::Command;
use raft_lab::modes::challenge::CHALLENGES;
use raft_lab::{Lab, LessonPosition};
use raft_lessons::{Kind, Verdict};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

/// Returns `true` if the open challenge lets the player cut links, but not act on messages.
pub fn prefers_links(lab: &Lab) -> bool {
    lab.modes().challenge().is_some_and(|game| {
        let allowed = &game.referee().challenge().allowed;
        allowed.contains(&Kind::Cut) && !allowed.contains(&Kind::Message)
    })
}

/// Returns `None` if no challenge is open. In another page, the task follows the controls.
pub fn view(page: &Page, at: &LessonPosition, onpress: &Callback<Press>, of_lab: Bands) -> Option<Html> {
    let game = page.lab.modes().challenge()?;
    let (referee, number) = (game.referee(), game.number());
    let (challenge, (verdict, moves), playing) = (referee.challenge(), at.verdict?, page.facts.playing);
    let is_over = verdict != Verdict::Open || game.loss().is_some();
    // The narrator announces a step.
    let step = page.lab.shown_step().filter(|_| !is_over);
    let (state, says) = match (game.loss(), is_over, game.is_demo()) {
        (Some(loss), ..) => ("foul", loss.to_owned()),
        (None, true, true) => ("shown", texts::SHOWN.to_owned()),
        (None, true, false) => ("solved", raft_lab::texts::solved(moves, challenge.par)),
        (None, false, _) => {
            let otherwise = if playing {
                texts::TIME_RUNNING
            } else {
                texts::TIME_PAUSED
            };
            let news = step.map(|step| &step.caption.says).or(at.news.as_ref());
            ("open", news.cloned().unwrap_or_else(|| otherwise.to_owned()))
        }
    };
    let is_won = state == "solved";
    let next = number
        .map(|number| number + 1)
        .filter(|next| *next < CHALLENGES.len());
    let can_undo = !game.is_demo() && page.lab.run().place() > referee.begins();
    let main = match next {
        Some(next) if is_won => button(
            "course-next",
            texts::NEXT_CHALLENGE,
            "strong",
            Press::Challenge(next),
            onpress,
        ),
        _ if is_over => button(
            "course-again",
            tour_texts::AGAIN,
            "strong",
            Press::TryAgain,
            onpress,
        ),
        _ => html! {
            <button type="button" class="button strong" data-command="course-run" aria-keyshortcuts="Space"
                    onclick={page.on(|_| Request::Command(Command::Play))}>
                { if playing { Icon::Pause } else { Icon::Play }.html() }{ if playing { i18n::PAUSE } else { texts::RUN } }
            </button>
        },
    };
    let (name, label, press) = if is_won {
        ("course-proof", texts::COPY_SOLUTION, Press::CopySolution)
    } else if game.is_demo() && !is_over {
        ("course-again", tour_texts::AGAIN, Press::TryAgain)
    } else if game.hints() < challenge.hints.len() {
        ("course-hint", tour_texts::HINT, Press::Hint)
    } else if challenge.solution.is_empty() {
        ("course-again", tour_texts::AGAIN, Press::TryAgain)
    } else {
        ("course-show", tour_texts::SHOW_ME, Press::Show)
    };
    let help = button(name, label, "", press, onpress);
    let undo = html! {
        <button type="button" class="button" data-command="course-undo" disabled={!can_undo}
                onclick={onpress.reform(|_| Press::Undo)}>{ texts::UNDO.now() }</button>
    };
    let news = html! {
        <p class={classes!("course-news", is_won.then_some("course-solved"))} data-standing="" aria-live={if step.is_some() { "off" } else { "polite" }}>
            if is_won { { Icon::Tick.html() } }
            { says }
        </p>
    };
    let content = if page.is_framed {
        let actions = html! { <>{ of_lab.actions.clone() }{ undo }{ help }{ main }</> };
        Bands {
            actions,
            caption: news,
            ..of_lab
        }
        .html()
    } else {
        html! { <>{ news }<div class="course-buttons">{ undo }{ main }{ help }</div><div class="scroll">{ task::view(page, onpress) }</div></> }
    };
    Some(
        html! { <div class={lesson_classes(page.is_framed)} data-challenge={challenge.name.clone()} data-verdict={state}>{ content }</div> },
    )
}

/// Takes the focus from a button that a pointer has pressed, so that Space runs time instead of repeating a move.
pub fn release_focus(event: &MouseEvent) {
    let pressed = target(event).and_then(|target| target.closest(".main button").ok().flatten());
    if let Some(pressed) = pressed.filter(|_| event.detail() > 0) {
        let _ = pressed.unchecked_ref::<HtmlElement>().blur();
    }
}
