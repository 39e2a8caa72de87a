//! The buttons of the tour and of challenges, and the navigation.

use crate::features::gallery::texts as gallery_texts;
use crate::features::tour::texts as words;
use crate::i18n::{Language, Text};
use raft_lab::modes::practice::{Button, Kinds, Plan};
use yew::prelude::*;

/// A button of the tour, a challenge or the navigation, named after what it does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Press {
    Continue,
    Back,
    /// Restart the challenge, or the current step of the chapter.
    TryAgain,
    /// Take back the last move of the challenge.
    Undo,
    /// Show the solution.
    Show,
    Hint,
    /// Choose the answer with this index.
    Guess(usize),
    /// Return to the run that the lab showed before.
    Lab,
    /// Keep the run of the chapter or the challenge, and continue with it in the lab.
    TakeOver,
    /// Open the list of chapters, or the first chapter if the user has not opened any yet.
    Tour,
    /// Open the chapter with the first index, at the step with the second index.
    Chapter(usize, usize),
    Challenge(usize),
    /// Copy a link to the run that solves the challenge.
    CopySolution,
    /// Open the list of chapters.
    Chapters,
    /// Open the summary that ends the tour.
    Recap,
    /// Start a round of practice with a new seed.
    Practice(Kinds),
    /// Open the round that the address names.
    Round(Plan),
    /// A button of the open round.
    InRound(Button),
    /// Open the list of challenges.
    Challenges,
    /// Open the gallery: runs in which a part of Raft is switched off.
    Gallery,
    /// Open the glossary. If a word is given, mark it.
    Glossary(Option<&'static str>),
}

/// The main parts of the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Section {
    Lab,
    Tour,
    Challenge,
    Gallery,
}

impl Section {
    /// Finds the section whose tab has this name in either language, such as `lab` or `Break%20Raft`.
    pub(crate) fn named(fragment: &str) -> Option<Self> {
        let name = fragment.replace("%20", " ").replace('-', " ");
        [Self::Lab, Self::Tour, Self::Challenge, Self::Gallery]
            .into_iter()
            .find(|section| {
                [Language::English, Language::German]
                    .into_iter()
                    .any(|language| section.label().of(language).eq_ignore_ascii_case(&name))
            })
    }

    /// Returns the fragment of the section's address. The lab has none.
    pub(crate) const fn fragment(self) -> Option<&'static str> {
        match self {
            Self::Lab => None,
            Self::Tour => Some("tour"),
            Self::Challenge => Some("challenges"),
            Self::Gallery => Some("gallery"),
        }
    }

    pub const fn label(self) -> Text {
        match self {
            Self::Lab => words::LAB,
            Self::Tour => words::TOUR,
            Self::Challenge => words::CHALLENGES,
            Self::Gallery => gallery_texts::GALLERY,
        }
    }
}

/// The navigation between the main parts of the page.
pub fn sections(at: Section, onpress: &Callback<Press>) -> Html {
    let button = |name: &'static str, section: Section, press: Press| {
        html! {
            <button type="button" class="button quiet-button" data-place={name} aria-current={(at == section).then_some("page")}
                    onclick={onpress.reform(move |_: MouseEvent| press)}>{ section.label().now() }</button>
        }
    };
    html! {
        <nav class="places" aria-label={words::SECTIONS.now()}>
            { button("tour", Section::Tour, Press::Tour) }
            { button("lab", Section::Lab, Press::Lab) }
            { button("gallery", Section::Gallery, Press::Gallery) }
            { button("challenges", Section::Challenge, Press::Challenges) }
        </nav>
    }
}

pub(crate) fn button(
    name: &'static str,
    label: Text,
    class: &'static str,
    press: Press,
    onpress: &Callback<Press>,
) -> Html {
    let onclick = onpress.reform(move |_: MouseEvent| press);
    html! { <button type="button" class={classes!("button", class)} data-command={name} {onclick}>{ label.now() }</button> }
}
