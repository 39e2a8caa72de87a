//! The page with all chapters of the tour, and a button that continues at the last visited step.

use crate::features::page::Page;
use crate::features::tour::texts as words;
use crate::features::tour::view::Press;
use crate::features::tour::view::bars;
use crate::i18n::language;
use crate::ui::cards_page::CardsPage;
use crate::ui::link::on_plain_click;
use raft_lab::modes::chapter::tour::{self, TOUR};
use raft_lab::modes::place::{Place, Step};
use raft_lab::visit::{Visit, has_finished};
use raft_lessons::CORE_CHAPTERS;
use yew::prelude::*;

/// Lists all chapters, and marks how far the visitor has read them.
pub(crate) fn chapters(page: &Page, visit: &Visit, onpress: &Callback<Press>) -> Html {
    let last_visited = visit.last_step();
    let (here, onclose) = (page.lab.is_in_chapter(), page.onleave());
    let continue_button = last_visited.filter(|_| !here).and_then(|(number, stop)| {
        let chapter = tour::chapter(number)?;
        let position = format!(
            "{}. {}, {}",
            number + 1,
            chapter.title.plain(language()),
            words::stop_of(stop + 1, chapter.stops.len())
        );
        Some(html! {
            <button type="button" class="button strong" data-command="chapters-continue"
                    onclick={onpress.reform(move |_: MouseEvent| Press::Chapter(number, stop))}>
                <b>{ words::CONTINUE.now() }</b><span>{ position }</span>
            </button>
        })
    });
    let card = |number: usize| {
        let chapter = tour::chapter(number)?;
        let stop = last_visited
            .filter(|(last, _)| *last == number)
            .map(|(_, stop)| stop);
        let is_finished = has_finished(&chapter.name, &*visit.host());
        let past = if is_finished {
            chapter.stops.len()
        } else {
            stop.map_or(0, |stop| stop + 1)
        };
        let place = Place::Chapter(Step {
            lesson: chapter.name.clone(),
            stop: None,
        });
        Some(html! {
            <li>
                <a class="chapter-card" href={page.address_of.emit(place.into())} data-chapter={chapter.name.clone()} aria-current={stop.map(|_| "step")}
                   onclick={on_plain_click(onpress.reform(move |_| Press::Chapter(number, 0)))}>
                    <span class="chapter-number">{ number + 1 }if is_finished { <i data-finished="">{ words::FINISHED.now() }</i> }</span>
                    <b>{ chapter.title.plain(language()) }</b>
                    <span class="quiet">{ chapter.summary.plain(language()) }</span>
                    { bars(chapter.stops.len(), past) }
                </a>
            </li>
        })
    };
    html! {
        <CardsPage name="chapters" title={words::CHAPTERS_TITLE.now()} says={words::CHAPTERS_HELP.now()} {onclose}>
            { for continue_button }
            <ol class="chapter-cards">{ for (0..CORE_CHAPTERS).filter_map(card) }</ol>
            <h3 class="chapter-extras">{ words::EXTRAS.now() }</h3>
            <ol class="chapter-cards">{ for (CORE_CHAPTERS..TOUR.len()).filter_map(card) }</ol>
        </CardsPage>
    }
}
