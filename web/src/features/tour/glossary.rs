//! The glossary: every word of the tour with its meaning, its section in the paper, and a link to its first
//! use.

use crate::features::tour::texts as words;
use crate::features::tour::view::Press;
use crate::i18n::{self, language};
use crate::ui::dialogs::Dialog;
use raft_lab::modes::chapter::tour::{self, TOUR};
use raft_lessons::{Chapter, GLOSSARY, Word};
use yew::prelude::*;

/// Lists all words in alphabetical order. The word `selected` is marked and has the focus.
pub fn glossary(selected: Option<&'static str>, onpress: &Callback<Press>, onclose: Callback<()>) -> Html {
    let chapters: Vec<Chapter> = (0..TOUR.len()).filter_map(tour::chapter).collect();
    let mut all: Vec<&Word> = GLOSSARY.iter().collect();
    all.sort_by_key(|word| word.called(language()).to_lowercase());
    let row = |word: &Word| {
        let first = chapters
            .iter()
            .enumerate()
            .find_map(|(number, chapter)| Some((number, chapter, chapter.first_with(word.name)?)));
        let chapter_link = first.map(|(number, chapter, stop)| {
            let onclick = onpress.reform(move |_: MouseEvent| Press::Chapter(number, stop));
            let title = chapter.title.plain(language());
            html! {
                <button type="button" class="button quiet-button" autofocus={selected == Some(word.name)} {onclick}>
                    { words::first_in(number + 1, &title) }
                </button>
            }
        });
        let details = word.details(language()).map(|details| format!("{details} "));
        let selected = selected == Some(word.name);
        // If the word has no link to focus, focus the word itself.
        let alone = selected && chapter_link.is_none();
        html! {
            <div data-word={word.name} aria-current={selected.then_some("true")} tabindex={alone.then_some("-1")} autofocus={alone}>
                <dt>{ word.called(language()) }</dt>
                <dd>{ word.means(language()) }{ " " }{ for details }<span class="quiet">{ format!("({})", i18n::section(word.section)) }</span>{ for chapter_link }</dd>
            </div>
        }
    };
    html! {
        <Dialog name="glossary" title={words::GLOSSARY.now()} {onclose}>
            <p class="quiet">{ words::GLOSSARY_SOURCES.now() }</p>
            <dl class="glossary">{ for all.into_iter().map(row) }</dl>
        </Dialog>
    }
}
