//! The headline, the caption and the bar of the opening.

use crate::browser::element;
use crate::features::opening::texts;
use crate::features::page::Page;
use crate::features::remedy::remedy;
use crate::features::request::Request;
use crate::features::timeline::transport::play_button;
use crate::i18n::Text;
use crate::stage::caption;
use crate::ui::frame::Bands;
use crate::ui::widgets::{filtered, focus};
use raft_lab::command::Command;
use raft_lab::modes::opening::progress::{Invitation, Progress, Stage};
use raft_lab::modes::place::{self, Place};
use raft_lab::modes::presentation::Section;
use raft_lessons::Sign;
use raft_narration::story::caption::Caption;
use raft_sim::Observed;
use std::cell::Cell;
use yew::prelude::*;

/// The chapter of the tour that goes on where the opening ends.
const NEXT_CHAPTER: &str = "repair";

/// Renders the headline, which gives its room to the log board. A notice takes its place.
pub fn head(page: &Page, progress: &Progress, notices: Html) -> Html {
    let gestures = if page.layout.compact {
        texts::TAP
    } else {
        texts::CLICK
    };
    let has_headline = page.lab.focus().hidden.contains(&Sign::Logs);
    let is_before_client = page.lab.cluster().submissions().next().is_none();
    html! {
        <div class="opening-head" data-has-notice={page.lab.notice().map(|_| "")} data-gone={(!has_headline).then_some("")}
             data-board-appears={(progress.stage == Stage::Write).then_some("")} data-before-client={is_before_client.then_some("")}>
            <div class={classes!("opening-title", (!has_headline).then_some("unseen"))}>
                <h2 data-headline="">{ texts::HEADLINE.now() }</h2>
                <p><span>{ texts::THIS_IS_RAFT.now() }</span>{ " " }<span>{ gestures.now() }</span></p>
            </div>
            { notices }
        </div>
    }
}

/// Renders the caption and the bar. At the end, two ways on take the place of the stages.
pub fn footer(page: &Page, caption: &Caption, progress: &Progress) -> Html {
    let invitation = progress.invitation.as_ref();
    let bands = Bands {
        pause: play_button(page.facts, &page.on(Request::Command)),
        place: html! {
            if progress.has_ended {
                <div class="opening-exits">
                    { door(page, "gallery", texts::TO_CARDS, || Request::go_to(Section::Cards)) }
                    { door(page, "lab", texts::TO_LAB, || Request::go_to(Section::Lab)) }
                </div>
            } else {
                { stages(progress) }
            }
        },
        actions: html! { <>
            <button type="button" class="button quiet-button frame-back" data-command="previous-sentence"
                    onclick={page.on(|_: MouseEvent| Request::Command(Command::StepBack))}>{ texts::BACK.now() }</button>
            { strong_button(page, progress) }
        </> },
        caption: caption::view(caption, remedy(page, caption.remedy.as_ref())),
    };
    html! {
        <div class="frame-foot opening-foot" data-at-start={progress.is_at_start.then_some("")} data-ending={progress.has_ended.then_some("")}
             onkeydown={|event| ignore_repeats(&event)}>
            { bands.html() }
            <p class="unseen" role="status">{ invitation.map(|invitation| texts::can_press(&invitation.label())) }</p>
        </div>
    }
}

/// Renders a bar for each stage. It is filled once the stage has begun.
fn stages(progress: &Progress) -> Html {
    let item = |stage: Stage| {
        html! {
            <li data-begun={progress.begun.contains(&stage).then_some("")} aria-current={(stage == progress.stage).then_some("step")}>
                <span>{ stage.name().now() }</span>
            </li>
        }
    };
    html! { <ol class="opening-stages" aria-label={texts::STAGES.now()}>{ for Stage::ALL.map(item) }</ol> }
}

/// Renders the button that leads on: *Next*, the invitation, or the way to the tour.
fn strong_button(page: &Page, progress: &Progress) -> Html {
    if progress.has_ended {
        return door(page, "tour", texts::TO_TOUR, || {
            Request::go_to(Place::Chapter(place::Step {
                lesson: NEXT_CHAPTER.to_owned(),
                stop: None,
            }))
        });
    }
    let Some(invitation) = &progress.invitation else {
        return html! {
            <button type="button" class="button strong" data-command="next-sentence" onclick={on_next(page)}>{ texts::NEXT.now() }</button>
        };
    };
    let name = match invitation {
        Invitation::StopLeader(_) => "try-stop",
        Invitation::SplitNetwork => "try-split",
        Invitation::Heal => "try-heal",
        Invitation::Repair(_) => "try-repair",
    };
    html! {
        <button type="button" class="button strong" data-command={name} data-invitation=""
                onclick={on_first_click(page, || Request::AcceptInvitation)}>{ invitation.label() }</button>
    }
}

fn door(page: &Page, name: &'static str, [label, help]: [Text; 2], request: fn() -> Request) -> Html {
    html! {
        <button type="button" class={classes!("button", (name == "tour").then_some("strong"))} data-door={name} onclick={on_first_click(page, request)}>
            <b>{ label.now() }</b>{ " " }<span>{ help.now() }</span>
        </button>
    }
}

/// Moves the keyboard's focus from a button that is gone to the one that leads on. Must be called after each rendering.
pub fn pass_focus() {
    let is_left = element(":is(.opening-foot, .opening-foot div, [data-at-start] .quiet-button):focus");
    is_left
        .and_then(|_| element(".frame-actions > .strong"))
        .inspect(focus);
}

/// A key that is held down must not press the button that gets the focus next.
fn ignore_repeats(event: &KeyboardEvent) {
    if event.repeat() && event.key() == "Enter" {
        event.prevent_default();
    }
}

thread_local! {
    /// `true` if the latest series of quick clicks began on a button other than *Next*.
    static BEGAN_ELSEWHERE: Cell<bool> = const { Cell::new(false) };
}

/// Ignores the second click of a double click: whoever clicks quickly on *Next* has not read what has taken its place.
fn on_first_click(page: &Page, request: impl Fn() -> Request + 'static) -> Callback<MouseEvent> {
    let send = page.send.clone();
    Callback::from(move |event: MouseEvent| {
        if event.detail() < 2 {
            BEGAN_ELSEWHERE.set(true);
            send.emit(request());
        }
    })
}

/// *Next* takes quick clicks, but not the rest of a double click on the invitation whose place it has taken.
fn on_next(page: &Page) -> Callback<MouseEvent> {
    filtered(&page.send, |event: MouseEvent| {
        if event.detail() < 2 {
            BEGAN_ELSEWHERE.set(false);
        }
        (!BEGAN_ELSEWHERE.get()).then_some(Request::Command(Command::Step))
    })
}
