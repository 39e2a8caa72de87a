//! The rows above and below the stage that first-time visitors see. Both have a fixed height, so that the
//! stage stays in place when a control appears.

use crate::features::opening::texts;
use crate::features::page::Page;
use crate::features::remedy::{focus_stage, remedy};
use crate::features::request::Request;
use raft_lab::command::Command;
use raft_lab::modes::faults::Undo;
use raft_lab::modes::opening::invitations::{Invitation, Invitations};
use raft_lab::modes::opening::script::Step;
use raft_lab::story::caption::Caption;
use raft_sim::Action;
use yew::prelude::*;

/// The sentences that first name the logs and the client.
const LOGS_SENTENCE: usize = 4;
const CLIENT_SENTENCE: usize = 6;

pub fn is_before_first_fault(invitations: &Invitations) -> bool {
    invitations.sentence.is_some()
        || invitations.open() == Some(Invitation::StopLeader) && invitations.undo.is_none()
}

/// Renders the headline, and later the explanations of signs. A notice takes their place.
pub fn head(page: &Page, invitations: &Invitations, notices: Html) -> Html {
    let gestures = if page.layout.compact {
        texts::TAP
    } else {
        texts::CLICK
    };
    let is_before = |sentence| {
        invitations
            .sentence
            .is_some_and(|number| number < sentence)
            .then_some("")
    };
    let has_headline = invitations.sentence.is_some();
    html! {
        <div class="opening-head" data-has-notice={page.lab.notice().map(|_| "")}
             data-before-logs={is_before(LOGS_SENTENCE)} data-before-client={is_before(CLIENT_SENTENCE)}>
            <div class="opening-title">
                <h2 class={(!has_headline).then_some("unseen")} data-headline="">{ texts::HEADLINE.now() }</h2>
                if let Some(sign) = invitations.sign {
                    <p class="opening-sign" data-sign="">{ sign.now() }</p>
                } else {
                    <p><span>{ texts::THIS_IS_RAFT.now() }</span>{ " " }<span>{ gestures.now() }</span></p>
                }
            </div>
            { notices }
        </div>
    }
}

/// Renders the caption, the invitations, and the ways out of the opening.
pub fn footer(page: &Page, caption: &Caption, invitations: &Invitations, ontour: &Callback<()>) -> Html {
    let (is_invited, asks_undo) = (invitations.is_asking(), invitations.asked_undo().is_some());
    let is_waiting = page.lab.playback().waits_for_reader() && !page.lab.playing();
    let is_repeated =
        |actions: &Vec<Action>| (invitations.button.as_ref()).is_some_and(|(_, same)| same == actions);
    // Whoever clicks quickly through the sentences has not read the invitation.
    let send = page.send.clone();
    let onnext = move |event: MouseEvent| {
        if !is_invited || event.detail() < 2 {
            send.emit(Request::Command(Command::Step));
        }
    };
    html! {
        <div class="opening-foot">
            <div class="caption" data-caption="">
                <p class="caption-says">{ &caption.says }</p>
                <p class="caption-why">{ &caption.why }{ remedy(page, caption.remedy.as_ref().filter(|remedy| !is_repeated(&remedy.actions))) }</p>
            </div>
            // Back and Next keep their places, whatever stands between them.
            <div class="opening-steps">
                <button type="button" class="button" data-command="previous-sentence"
                        onclick={page.on(|_: MouseEvent| Request::Command(Command::StepBack))}>{ texts::BACK.now() }</button>
                if let Some(number) = invitations.sentence {
                    { dots(page, number) }
                } else {
                    <p role="status">if let Some(says) = invitations.says { <span data-invitation="">{ says.now() }</span> }</p>
                    <div class="invitations">
                        { for invitations.button.iter().map(|(invitation, actions)| button(page, *invitation, actions, is_invited && !asks_undo)) }
                        { for invitations.undo.iter().map(|undo| undo_button(page, undo, asks_undo)) }
                    </div>
                }
                <button type="button" class={classes!("button", (is_waiting && !is_invited).then_some("strong"))} data-command="next-sentence"
                        onclick={onnext}>{ texts::NEXT.now() }</button>
            </div>
            <div class="opening-exits" data-welcome="" onclick={|_| focus_stage()}>
                <button type="button" class={classes!("button", (!is_waiting && (invitations.sentence.is_some() || invitations.says.is_some() && !is_invited)).then_some("strong"))} data-door="tour"
                        onclick={ontour.reform(|_: MouseEvent| ())}>{ texts::TAKE_TOUR.now() }</button>
                <button type="button" class="button tool" data-command="show-all"
                        onclick={page.on(|_: MouseEvent| Request::ShowAll)}>{ texts::SHOW_ALL.now() }</button>
            </div>
        </div>
    }
}

/// Renders a dot for each numbered sentence. For the keyboard, Back and Next do what a click on one does.
fn dots(page: &Page, number: usize) -> Html {
    let dots = (1..=Step::NUMBERED).map(|dot| {
        let onclick = page.on(move |_: MouseEvent| Request::Sentence(dot));
        html! { <i data-done={(dot <= number).then_some("")} {onclick}></i> }
    });
    html! { <span class="opening-dots" role="img" aria-label={texts::progress(number)}>{ for dots }</span> }
}

fn button(page: &Page, invitation: Invitation, actions: &[Action], is_asked: bool) -> Html {
    let name = match invitation {
        Invitation::StopLeader => "try-stop",
        Invitation::CutLink => "try-cut",
        Invitation::SplitNetwork => "try-split",
        Invitation::StopThree => "try-three",
        Invitation::SendCommand => "try-send",
    };
    let (label, actions) = (texts::button(invitation, actions.first()), actions.to_vec());
    let disabled = actions.is_empty().then_some("true");
    let onclick = disabled.is_none().then(|| {
        page.on(move |_: MouseEvent| match invitation {
            Invitation::SplitNetwork => Request::Command(Command::SplitNetwork),
            _ => Request::Act(actions.clone()),
        })
    });
    html! { <button type="button" class={classes!("button", (is_asked && disabled.is_none()).then_some("strong"))} data-command={name} aria-disabled={disabled} {onclick}>{ label }</button> }
}

fn undo_button(page: &Page, undo: &Undo, is_asked: bool) -> Html {
    let actions = undo.actions();
    let onclick = page.on(move |_: MouseEvent| {
        focus_stage();
        Request::Act(actions.clone())
    });
    html! { <button type="button" class={classes!("button", is_asked.then_some("strong"))} data-command="try-undo" {onclick}>{ texts::undo(undo) }</button> }
}
