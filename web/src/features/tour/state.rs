//! The tour and the challenges on the page: their buttons and keys.

use crate::features::command_button::{command_button, command_button_on};
use crate::features::layout::{FullPage, Overlay, StripOf};
use crate::features::page::Page;
use crate::features::remedy::remedy;
use crate::features::request::{Reply, Request};
use crate::features::tour::chapter::switch;
use crate::features::tour::chapter::{Buttons, chapter_view, lesson_view, step_button, tools};
use crate::features::tour::view::Press;
use crate::ui::swipe::Swipe;
use raft_lab::Lab;
use raft_lab::LessonPosition;
use raft_lab::command::Command;
use raft_lab::modes::card::OpenCard;
use raft_lab::modes::challenge;
use raft_lab::modes::chapter::tour;
use raft_lab::modes::place::{Place, Step};
use raft_lab::modes::presentation::Section;
use raft_lab::visit::route::Route;
use yew::prelude::*;

pub struct Tour {
    /// Detects swipes on a chapter's caption.
    swipe: Swipe,
    send: Callback<Press>,
}

impl Tour {
    pub fn new(send: Callback<Press>) -> Self {
        Self {
            swipe: Swipe::default(),
            send,
        }
    }

    pub fn onpress(&self) -> Callback<Press> {
        self.send.clone()
    }

    /// The caption and the buttons of a chapter. `leave_slides` renders the button that ends a presentation.
    /// `form` is the command field, if it belongs among the buttons.
    pub fn view(
        &self,
        page: &Page,
        at: &LessonPosition,
        leave_slides: fn(&Page) -> Html,
        form: Html,
    ) -> Option<Html> {
        let onpress = self.onpress();
        let chapter = page.lab.modes().chapter()?;
        let lesson = page.lab.modes().card().and_then(OpenCard::lesson);
        let step = (at.decision.filter(|_| !page.layout.slides))
            .map(|decision| step_button(decision, page.on(|_| Request::OpenStep)));
        let leave = match step {
            _ if page.layout.slides => leave_slides(page),
            Some(_) => Html::default(),
            None => command_button(page, Command::OpenInLab, "quiet-button"),
        };
        let tool = |(command, node)| command_button_on(page, command, node);
        let (guide, cluster) = (chapter.guide(), page.lab.cluster());
        let tools = (tools(guide, cluster).into_iter().map(tool))
            .chain([remedy(page, switch(guide, cluster).as_ref()), form])
            .collect();
        let can_compare = !page.layout.slides && !page.embedded;
        let buttons = Buttons {
            tools,
            leave,
            step: step.unwrap_or_default(),
            is_framed: page.is_framed,
            lesson: lesson.map(|card| lesson_view(card, Some(&onpress).filter(|_| can_compare))),
            is_playing: chapter.is_moving().then_some(page.lab.playing()),
            has_next_card: page.has_next_card,
        };
        Some(chapter_view(
            chapter.guide(),
            chapter.number(),
            at,
            buttons,
            &self.swipe,
            &onpress,
        ))
    }
}

pub fn press(press: Press, lab: &mut Lab) -> Reply {
    handle(press, lab).map_or(Reply::RENDER, Reply::from)
}

fn handle(press: Press, lab: &mut Lab) -> Option<Request> {
    match press {
        Press::Continue => {
            if lab.go_on() {
                return after_chapter(lab);
            }
        }
        Press::Back => match before_chapter(lab) {
            Some(press) => return handle(press, lab),
            None => lab.go_back(),
        },
        Press::Pause => lab.play(!lab.playing()),
        Press::TryAgain => lab.try_again(),
        Press::Undo => lab.undo(),
        Press::Show => lab.show_solution(),
        Press::Hint => lab.hint(),
        Press::Guess(answer) => lab.guess(answer),
        Press::LogsHistory => {
            let logs = Route::from(Place::of_table(lab.cluster().given()?));
            return Some(Request::GoTo(logs.under(FullPage::Strip(StripOf::Table))));
        }
        Press::Chapter(number, stop) => {
            let chapter = tour::chapter(number)?;
            let stop = chapter
                .stops
                .get(stop)
                .or(chapter.stops.last())
                .map(|stop| stop.name.clone());
            return Some(Request::go_to(Place::Chapter(Step {
                lesson: chapter.name,
                stop,
            })));
        }
        Press::Challenge(number) => {
            return Some(Request::go_to(Place::Challenge(
                challenge::built_in(number)?.name,
            )));
        }
        Press::Chapters if lab.modes().card().is_some() => return Some(Request::go_to(Section::Cards)),
        Press::Compare => return Some(Request::CompareCard),
        Press::Chapters => return Some(Request::go_to(FullPage::Chapters)),
        Press::Section(section) => return Some(Request::OpenSection(section)),
        Press::LeaveCard => return Some(Request::LeaveCard),
        Press::CopySolution => return Some(Request::CopyRunLink),
        Press::Glossary(word) => return Some(Request::Open(Overlay::Glossary(word))),
    }
    None
}

fn chapter_number(lab: &Lab) -> Option<usize> {
    lab.modes().chapter()?.number()
}

/// Returns where *Back* leads from the first step of a chapter or a card.
pub fn before_chapter(lab: &Lab) -> Option<Press> {
    lab.modes()
        .chapter()
        .filter(|open| open.is_built_in() && open.guide().current() == 0)?;
    Some(match chapter_number(lab) {
        None => Press::LeaveCard,
        Some(number @ 1..) if tour::has_next(number - 1) => Press::Chapter(number - 1, usize::MAX),
        Some(_) => Press::Chapters,
    })
}

fn after_chapter(lab: &mut Lab) -> Option<Request> {
    Some(match chapter_number(lab) {
        Some(tour::FIGURE_7) => Request::go_to(Place::of_table(lab.cluster().given()?)),
        Some(number) if tour::has_next(number) => return handle(Press::Chapter(number + 1, 0), lab),
        Some(_) => Request::Open(Overlay::Recap),
        None if lab.modes().card().is_some() => Request::NextCard,
        None => Request::go_to(Section::Lab),
    })
}

/// Returns the button for a key during a chapter: Space, Enter, the arrow keys and the page keys move between
/// the steps.
pub fn key(key: &str, lab: &Lab) -> Option<Press> {
    match key {
        _ if !lab.is_in_chapter() => None,
        " " | "Enter" | "ArrowRight" | "PageDown" if !lab.is_in_exercise() => Some(Press::Continue),
        "ArrowLeft" | "PageUp" => Some(Press::Back),
        _ => None,
    }
}

/// Like [`key`], but Space pauses a step that moves. A frame has no room for the button that shows this.
pub fn key_of_page(pressed: &str, lab: &Lab) -> Option<Press> {
    match lab.modes().chapter() {
        Some(open) if pressed == " " && open.is_moving() => Some(Press::Pause),
        _ => key(pressed, lab),
    }
}

/// Returns false in a lesson that does not need the client's command field.
pub fn has_form(lab: &Lab) -> bool {
    !lab.presentation().hides_command_field
}
