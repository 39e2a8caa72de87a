//! The command palette: a search field and its results. The focus stays in the field; the arrow keys select a
//! result and Enter runs it.

use crate::browser::lesson_files;
use crate::features::menu::texts;
use crate::ui::dialogs::Dialog;
use crate::ui::widgets::input;
use raft_lab::command::search::{Choice, Hit, search};
use raft_lab::command::topics::{Topic, own_lesson, topics, words_and_rules};
use raft_lab::command::{Command, Facts, key_name};
use raft_lab::modes::chapter::tour;
use raft_lab::modes::place::Place;
use raft_lessons::Card;
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct PaletteProps {
    /// The state that determines which commands are available.
    pub facts: Facts,
    /// Where the visitor is. If that is a lesson of their own, it is searched too.
    pub place: Option<Place>,
    /// Called with the chosen result. The callback must close the palette before it performs the result's
    /// action.
    pub onchoose: Callback<Choice>,
    pub onclose: Callback<()>,
}

/// Calls `onchoose` with a result, if the result is available.
fn choose_if_available(hit: &Hit, onchoose: &Callback<Choice>) {
    if hit.available {
        onchoose.emit(hit.choice.clone());
    }
}

/// Leaves out the lessons whose file cannot be fetched. The palette tries again when it is next opened.
async fn fetch_topics(place: Option<Place>) -> Vec<Topic> {
    if let Some(file) = lesson_files::chapters().await {
        tour::keep(&file);
    }
    let cards = lesson_files::cards()
        .await
        .and_then(|file| Card::parse_all(&file).ok());
    let mut topics = topics(&cards.unwrap_or_default());
    if let Some(Place::Lesson(lesson)) = place {
        topics.extend(own_lesson(&lesson.text));
    }
    topics
}

#[component]
pub fn Palette(props: &PaletteProps) -> Html {
    let words = use_state(String::new);
    let at = use_state(|| 0_usize);
    let list = use_node_ref();
    let topics = use_state(words_and_rules);
    {
        let topics = topics.clone();
        let place = props.place.clone();
        use_effect_with((), move |()| {
            yew::platform::spawn_local(async move { topics.set(fetch_topics(place).await) });
        });
    }
    let hits = search(&words, &props.facts, &topics);
    let count = hits.len();
    let here = (*at).min(count.saturating_sub(1));
    {
        let list = list.clone();
        // The list may still be scrolled from the previous search, so scroll to the selected result.
        use_effect_with((here, words.len()), move |_| {
            let chosen = list
                .cast::<Element>()
                .and_then(|list| list.query_selector("[aria-selected=true]").ok().flatten());
            if let Some(chosen) = chosen {
                crate::ui::widgets::show_nearest(&chosen);
            }
        });
    }
    let onkeydown = {
        let (at, words, facts, onchoose) = (at.clone(), words.clone(), props.facts, props.onchoose.clone());
        Callback::from(move |event: KeyboardEvent| {
            let next = match event.key().as_str() {
                "ArrowDown" => (here + 1) % count.max(1),
                "ArrowUp" => (here + count.saturating_sub(1)) % count.max(1),
                "PageDown" => (here + 8).min(count.saturating_sub(1)),
                "PageUp" => here.saturating_sub(8),
                "Enter" if !event.is_composing() => {
                    // The list may not contain the results for the last typed letters yet, so search again.
                    let typed = input(&event).map(|field| field.value()).unwrap_or_default();
                    let first = if typed == *words { here } else { 0 };
                    if let Some(hit) = search(&typed, &facts, &topics).get(first) {
                        choose_if_available(hit, &onchoose);
                    }
                    here
                }
                _ => return,
            };
            event.prevent_default();
            at.set(next);
        })
    };
    let oninput = {
        let (words, at) = (words.clone(), at.clone());
        Callback::from(move |event: InputEvent| {
            words.set(input(&event).map(|input| input.value()).unwrap_or_default());
            at.set(0);
        })
    };
    let option = |(index, hit): (usize, &Hit)| {
        let on = index == here;
        let (chosen, onchoose) = (hit.clone(), props.onchoose.clone());
        let command = match hit.choice {
            Choice::Command(command) => Some(command),
            Choice::Select(_) | Choice::Word(_) | Choice::Lesson(_) => None,
        };
        let name = command.map(Command::name);
        let disabled_reason = command.and_then(|command| command.disabled_reason(&props.facts));
        html! {
            <li role="option" class="palette-hit" id={format!("hit-{index}")} data-item={name}
                aria-selected={if on { "true" } else { "false" }} aria-disabled={(!hit.available).then_some("true")}
                onclick={move |_: MouseEvent| choose_if_available(&chosen, &onchoose)}>
                <b>{ &hit.label }</b>
                if command.is_some_and(|command| command.falls_to_leader(&props.facts)) { <i>{ texts::ON_LEADER.now() }</i> }
                if !hit.available { <i>{ disabled_reason.unwrap_or_else(|| texts::UNAVAILABLE.to_string()) }</i> }
                { for hit.key.map(|key| html! { <kbd>{ key_name(key) }</kbd> }) }
                <small>{ &hit.help }</small>
            </li>
        }
    };
    html! {
        <Dialog name="palette" title={Command::Palette.label().now()} onclose={props.onclose.clone()}>
            <input class="field wide" data-field="palette" type="text" role="combobox" autofocus=true autocomplete="off" autocorrect="off"
                   spellcheck="false" aria-label={texts::PALETTE_FIELD.now()} placeholder={texts::PALETTE_FIELD.now()}
                   aria-controls="palette-list" aria-expanded={if count > 0 { "true" } else { "false" }} aria-autocomplete="list"
                   aria-activedescendant={(count > 0).then(|| format!("hit-{here}"))} {oninput} {onkeydown} />
            <ul ref={list} class="palette-list" id="palette-list" role="listbox" aria-label={texts::PALETTE_LIST.now()}>
                { for hits.iter().enumerate().map(option) }
            </ul>
            <p class="quiet" role="status">{ if count == 0 { texts::PALETTE_NOTHING.now() } else { "" } }</p>
        </Dialog>
    }
}
