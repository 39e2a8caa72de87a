//! The buttons of the tour and of challenges.

use crate::i18n::Text;
use raft_lab::modes::LISTED;
use raft_lab::modes::presentation::Section;
use yew::prelude::*;

/// A button of the tour, a challenge or the navigation, named after what it does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Press {
    Continue,
    Back,
    /// Pause the motion of a chapter's step, or let it go on.
    Pause,
    /// Restart the challenge, or the current step of the chapter.
    TryAgain,
    /// Take back the last move of the challenge.
    Undo,
    /// Show the solution.
    Show,
    Hint,
    /// Choose the answer with this index.
    Guess(usize),
    /// Do what the button in the header does.
    Section(Section),
    /// Open the chapter with the first index, at the step with the second index.
    Chapter(usize, usize),
    /// Leave the chapter, and show how its table of logs could arise.
    LogsHistory,
    Challenge(usize),
    /// Copy a link to the run that solves the challenge.
    CopySolution,
    /// Go back from the first step of a card.
    LeaveCard,
    /// Compare the run of a card with correct Raft.
    Compare,
    /// Open the list of chapters, or of cards.
    Chapters,
    /// Open the glossary. If a word is given, mark it.
    Glossary(Option<&'static str>),
}

/// The links to the lessons that have no file, for the list of challenges and the end of the tour.
pub fn invitations() -> Html {
    let links = LISTED.iter().map(|lesson| {
        html! {
            <a class="invitation-card" data-command={lesson.address} href={format!("#{}", lesson.address)}>
                <b>{ lesson.title.now() }</b><span class="quiet">{ lesson.summary.now() }</span>
            </a>
        }
    });
    links.collect()
}

pub(crate) fn button<T: Copy + 'static>(
    name: &'static str,
    label: Text,
    class: &'static str,
    press: T,
    onpress: &Callback<T>,
) -> Html {
    let onclick = onpress.reform(move |_: MouseEvent| press);
    html! { <button type="button" class={classes!("button", class)} data-command={name} {onclick}>{ label.now() }</button> }
}

/// Returns the classes of what is below the stage in a lesson. Outside the frame, its parts are stacked.
pub(crate) const fn lesson_classes(is_framed: bool) -> &'static str {
    if is_framed {
        "course frame-foot"
    } else {
        "course stacked"
    }
}

/// A bar for each step of a chapter; the first `past` are filled.
pub(crate) fn bars(stops: usize, past: usize) -> Html {
    let bar = |stop| html! { <i data-past={(stop < past).then_some("true")}></i> };
    html! { <span class="course-bar" aria-hidden="true">{ for (0..stops).map(bar) }</span> }
}
