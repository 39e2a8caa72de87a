//! The list of important events with explanations, and the list of all events, both newest first.

use crate::i18n;
use crate::stage::scene::hue;
use crate::ui::translation::{passage, translatable};
use raft_narration::format::seconds;
use raft_narration::story::feed::{FeedView, Line};
use raft_narration::story::lines::{self, Disks, State};
use raft_narration::story::texts;
use raft_sim::EventId;
use raft_sim::story::Importance;
use std::rc::Rc;
use yew::prelude::*;

/// The longest time that fits into the narrow column, such as `99.999 s`.
const SHORT_TIME_CHARS: usize = 8;

#[derive(Properties, PartialEq)]
pub struct FeedProps {
    pub view: Rc<FeedView>,
    /// The line that the caption tells. The story leaves out its reason.
    pub in_caption: Option<EventId>,
    /// Called to show older lines.
    pub onearlier: Callback<()>,
    /// Called to go to the event of a line.
    pub onseek: Callback<EventId>,
}

#[component]
pub fn Feed(props: &FeedProps) -> Html {
    let view = &props.view;
    let onearlier = props.onearlier.reform(|_| ());
    let newest = view.story.first().map(|line| line.id);
    let latest = (view.story.first().map(|line| line.at)).max(view.lines.first().map(|line| line.at));
    let has_long_times = latest.is_some_and(|at| seconds(at).len() > SHORT_TIME_CHARS);
    translatable(html! {
        <div class="feed" data-long-times={has_long_times.then_some("true")}>
            if view.lines.is_empty() && view.story.is_empty() { <p class="quiet">{ texts::EMPTY.now() }</p> }
            // Each keyed list needs its own parent element. In a shared parent, every new line would rebuild
            // the whole list.
            if view.details {
                <ol class="feed-lines" data-feed="every">
                    { for view.lines.iter().map(|line| html! {
                        <FeedLine key={line.id.0} line={line.clone()} onseek={props.onseek.clone()} />
                    }) }
                </ol>
            } else {
                <ol class="story" data-feed="story">
                    { for view.story.iter().map(|line| html! {
                        <StoryLine key={line.id.0} line={line.clone()} newest={newest == Some(line.id)}
                                   is_in_caption={props.in_caption == Some(line.id)} onseek={props.onseek.clone()} />
                    }) }
                </ol>
            }
            if view.more {
                <button type="button" class="button quiet-button" data-command="earlier" onclick={onearlier}>
                    { i18n::EARLIER.now() }
                </button>
            }
        </div>
    })
}

#[derive(Properties)]
struct StoryLineProps {
    line: Rc<lines::Line>,
    /// True if this is the newest line. Only that line can show "now" instead of its time.
    newest: bool,
    is_in_caption: bool,
    onseek: Callback<EventId>,
}

impl PartialEq for StoryLineProps {
    fn eq(&self, other: &Self) -> bool {
        // An updated line is a new object, so comparing pointers is enough.
        Rc::ptr_eq(&self.line, &other.line)
            && (self.newest, self.is_in_caption) == (other.newest, other.is_in_caption)
            && self.onseek == other.onseek
    }
}

#[component]
fn StoryLine(props: &StoryLineProps) -> Html {
    let line = &props.line;
    let (event, content) = (line.event, &line.content);
    let onclick = props.onseek.reform(move |_| event);
    let is_ongoing = content.state == State::InProgress;
    let state = match content.state {
        State::Idle => "still",
        State::InProgress => "goes-on",
        State::Stuck => "stuck",
        State::Bad => "bad",
    };
    let hue = content.term.map(|term| hue(term.0).to_string());
    translatable(html! {
        <li class="story-line" data-state={state} data-hue={hue} data-in-caption={props.is_in_caption.then_some("true")} data-event={event.0.to_string()}>
            <button type="button" class="story-go" {onclick} title={i18n::GO_THERE.now()}>
                <span class="story-time" translate="no">
                    { if is_ongoing && props.newest { texts::NOW.to_owned() } else { seconds(line.at) } }
                </span>
                <span class="story-title">{ title(&content.subject, &format!("{}.", content.says)) }</span>
                { for content.disks.map(disks) }
                if !content.why.is_empty() { <span class="story-why">{ format!("{}.", content.why) }</span> }
            </button>
            if line.has_causes {
                <button type="button" class="why-link" data-command="why" data-why={event.0.to_string()}>{ i18n::WHY_BUTTON.now() }</button>
            }
        </li>
    })
}

/// A sentence with its subject in bold, which a browser translates as a whole.
fn title(subject: &str, says: &str) -> Html {
    let content = html! { <><b>{ subject }</b>{ format!(" {says}") }</> };
    passage(&format!("{subject}|{says}"), content)
}

/// Renders as many boxes as a majority has nodes, and fills one box for each node that has the entry on disk.
/// Screen readers skip the boxes, because the text of the line contains the same information.
fn disks(disks: Disks) -> Html {
    html! {
        <span class="story-disks" aria-hidden="true">
            { for (0..disks.needed).map(|disk| html! { <i data-stored={(disk < disks.stored).then_some("true")} /> }) }
        </span>
    }
}

#[derive(Properties)]
struct FeedLineProps {
    line: Rc<Line>,
    onseek: Callback<EventId>,
}

impl PartialEq for FeedLineProps {
    fn eq(&self, other: &Self) -> bool {
        // A line never changes, so comparing pointers is enough.
        Rc::ptr_eq(&self.line, &other.line) && self.onseek == other.onseek
    }
}

#[component]
fn FeedLine(props: &FeedLineProps) -> Html {
    let Line { id, at, description } = &*props.line;
    let id = *id;
    let onclick = props.onseek.reform(move |_| id);
    let importance = match description.importance {
        Importance::Main => "main",
        Importance::Detail => "detail",
        Importance::Noise => "noise",
    };
    translatable(html! {
        <li data-importance={importance} data-event={id.0.to_string()}>
            <button type="button" class="feed-time" translate="no" {onclick} title={i18n::GO_THERE.now()}>{ seconds(*at) }</button>
            <p class="feed-title">{ title(&description.subject, &description.says) }</p>
            if description.why.is_some() || description.section.is_some() {
                <p class="feed-why">{ texts::cited_reason(description.why.as_deref(), description.section) }</p>
            }
            <button type="button" class="why-link" data-command="why" data-why={id.0.to_string()}>{ i18n::WHY_BUTTON.now() }</button>
        </li>
    })
}
