//! The tour and the challenges on the page: their buttons, addresses and keys.

use crate::browser::{address, gallery, storage, window_height};
use crate::features::command_button::CommandButton;
use crate::features::layout::{Overlay, zoom};
use crate::features::opening;
use crate::features::page::Page;
use crate::features::remedy::remedy;
use crate::features::request::{Reply, Request};
use crate::features::runs::Runs;
use crate::features::tour::chapter::switch;
use crate::features::tour::chapter::{Buttons, chapter_view, tools};
use crate::features::tour::chapters::chapters;
use crate::features::tour::texts;
use crate::features::tour::view as lesson;
use crate::features::tour::view::Press;
use crate::stage::layout::Insets;
use crate::ui::swipe::Swipe;
use raft_lab::Lab;
use raft_lab::LessonPosition;
use raft_lab::command::Command;
use raft_lab::modes::challenge::{self, CHALLENGES};
use raft_lab::modes::chapter::tour;
use raft_lab::modes::given::history_fragment;
use raft_lab::modes::presentation::Section;
use raft_lessons::GLOSSARY;
use yew::prelude::*;

#[derive(Debug)]
pub enum Msg {
    Press(Press),
    /// The text of the chapters, if it could be loaded, and the action that waits for it.
    Chapters(Option<String>, PendingAction),
}

/// An action that waits until the chapters are loaded.
#[derive(Clone, Copy, Debug)]
pub enum PendingAction {
    /// Open the address with which the page was loaded.
    Begin,
    /// Open the address after it has changed, for example because the user followed a link.
    Follow,
    /// Handle a click on this button.
    Press(Press),
}

pub struct Tour {
    /// Detects swipes on a chapter's caption.
    swipe: Swipe,
    send: Callback<Msg>,
}

impl Tour {
    pub fn new(send: Callback<Msg>) -> Self {
        Self {
            swipe: Swipe::default(),
            send,
        }
    }

    /// `in_dialog` is true if a dialog is open.
    pub fn update(&self, msg: Msg, lab: &mut Lab, runs: &mut Runs, in_dialog: bool) -> Reply {
        let pending = match msg {
            Msg::Press(press) => PendingAction::Press(press),
            Msg::Chapters(file, pending) if tour::is_loaded() || file.as_deref().is_some_and(tour::keep) => {
                pending
            }
            Msg::Chapters(_, pending) => {
                lab.show_error(texts::NOT_LOADED);
                if matches!(pending, PendingAction::Press(_)) {
                    return Reply::RENDER;
                }
                address::set_fragment(None);
                // If the page was opened with this address, it has not opened a run yet.
                if !runs.starting {
                    return Reply::RENDER;
                }
                PendingAction::Begin
            }
        };
        match pending {
            PendingAction::Begin => Request::StartAtAddress.into(),
            PendingAction::Follow => Request::FollowAddress.into(),
            // Below a card, the button with the title explains the card's rule.
            PendingAction::Press(Press::Chapters) if lab.modes().card().is_some() => Request::Open(
                Overlay::Gallery(lab.modes().card().map(|open| open.card().name.clone())),
            )
            .into(),
            PendingAction::Press(press) if needs_chapters(press) && self.awaits_chapters(pending) => {
                Reply::RENDER
            }
            PendingAction::Press(press) => {
                let request = handle(press, lab, runs);
                // While a dialog is open, the address stays the same, because it may be that of the dialog. `GoTo` sets its own.
                let in_dialog = match request {
                    Some(Request::Open(_) | Request::GoTo(_) | Request::Command(Command::Gallery)) => true,
                    Some(Request::CloseOverlay | Request::RevealStage) => false,
                    _ => in_dialog,
                };
                if !in_dialog {
                    runs.save_progress(lab);
                }
                request.map_or(Reply::RENDER, Reply::from)
            }
        }
    }

    /// Returns false if the chapters are already loaded. Otherwise starts loading them and returns true. The
    /// caller must then do nothing more, because the action `pending` runs after the chapters are loaded.
    pub fn awaits_chapters(&self, pending: PendingAction) -> bool {
        if tour::is_loaded() {
            return false;
        }
        let send = self.send.clone();
        yew::platform::spawn_local(
            async move { send.emit(Msg::Chapters(gallery::chapters().await, pending)) },
        );
        true
    }

    pub fn onpress(&self) -> Callback<Press> {
        self.send.reform(Msg::Press)
    }

    /// The panel that replaces the caption during a chapter. `leave_slides` renders the button
    /// that ends a presentation.
    pub fn view(&self, page: &Page, at: &LessonPosition, leave_slides: fn(&Page) -> Html) -> Option<Html> {
        let onpress = self.onpress();
        let chapter = page.lab.modes().chapter()?;
        let leave = if page.layout.slides {
            leave_slides(page)
        } else {
            let (name, label) = ("course-take-over", texts::TAKE_OVER);
            lesson::button(name, label, "quiet-button", Press::TakeOver, &onpress)
        };
        let tool = |command| {
            html! { <CommandButton {command} facts={page.facts} onclick={page.on(Request::Command)} /> }
        };
        let (guide, cluster) = (chapter.guide(), page.lab.cluster());
        let tools = (tools(guide, cluster).into_iter().map(tool))
            .chain([remedy(page, switch(guide, cluster).as_ref())])
            .collect();
        let buttons = Buttons { tools, leave };
        Some(chapter_view(
            chapter.guide(),
            chapter.number(),
            at,
            buttons,
            &self.swipe,
            &onpress,
        ))
    }

    pub fn chapters_view(&self, page: &Page) -> Html {
        let onclose = page.onclose();
        chapters(last_visited(), page.lab.is_in_chapter(), &self.onpress(), onclose)
    }
}

/// Returns the indices of the chapter and the step that the user visited last.
fn last_visited() -> Option<(usize, usize)> {
    let remembered = storage::tour()?;
    let (name, stop) = remembered.strip_prefix("tour/")?.split_once('/')?;
    tour::find(name, Some(stop))
}

/// Returns true if an address needs the chapters. The glossary needs them because it links each word to its
/// first use.
pub fn address_needs_chapters(fragment: &str) -> bool {
    matches!(fragment.split('/').next(), Some("tour" | "glossary"))
}

const fn needs_chapters(press: Press) -> bool {
    matches!(
        press,
        Press::Tour | Press::Chapters | Press::Chapter(..) | Press::Glossary(_)
    )
}

fn handle(press: Press, lab: &mut Lab, runs: &mut Runs) -> Option<Request> {
    match press {
        Press::Continue => {
            if lab.go_on() {
                if chapter_number(lab) == Some(tour::FIGURE_7) {
                    let fragment = format!("logs/{}", lab.cluster().given()?.address());
                    runs.go_home(lab);
                    return Some(Request::GoTo(fragment));
                }
                return handle(after_chapter(lab), lab, runs);
            }
        }
        Press::LogsHistory => {
            let table = lab.cluster().given()?.clone();
            runs.go_home(lab);
            return Some(Request::GoTo(history_fragment(&table)));
        }
        Press::Back => match before_chapter(lab) {
            Some(press) => return handle(press, lab, runs),
            None => lab.go_back(),
        },
        Press::TryAgain => lab.try_again(),
        Press::Undo => lab.undo(),
        Press::Show => lab.show_solution(),
        Press::Hint => lab.hint(),
        Press::Guess(answer) => lab.guess(answer),
        Press::Lab => {
            opening::end(lab);
            runs.go_home(lab);
            address::set_fragment(None);
            return Some(Request::RevealStage);
        }
        Press::TakeOver => runs.take_over(lab),
        // The list has no address, so the browser's Back would not lead from it to the opening.
        Press::Tour
            if lab.is_in_opening() || section(lab, None) != Section::Tour && last_visited().is_none() =>
        {
            let (number, stop) = last_visited().unwrap_or_default();
            return begin_chapter(number, stop, lab, runs);
        }
        Press::Tour | Press::Chapters => return Some(Request::Open(Overlay::Chapters)),
        Press::Chapter(number, stop) => return begin_chapter(number, stop, lab, runs),
        Press::Challenge(number) => {
            let challenge = challenge::built_in(number)?;
            runs.before_new_run(lab);
            lab.begin_challenge(challenge, Some(number));
            runs.after_new_run(lab);
            return Some(Request::CloseOverlay);
        }
        Press::Recap => return Some(Request::Open(Overlay::Recap)),
        Press::CopySolution => return Some(Request::Command(Command::CopyLink)),
        Press::Challenges => return Some(Request::Open(Overlay::Challenges)),
        Press::Gallery => return Some(Request::Command(Command::Gallery)),
        Press::Glossary(word) => return Some(Request::Open(Overlay::Glossary(word))),
    }
    None
}

fn begin_chapter(number: usize, stop: usize, lab: &mut Lab, runs: &mut Runs) -> Option<Request> {
    let chapter = tour::chapter(number)?;
    // A new chapter gets its own entry in the list of recent runs, another step of the same chapter does not.
    let is_new = chapter_number(lab) != Some(number);
    if is_new {
        runs.before_new_run(lab);
    }
    lab.begin_chapter(chapter, Some(number), stop);
    if is_new {
        runs.after_new_run(lab);
    }
    Some(Request::RevealStage)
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
        None => Press::Gallery,
        Some(number @ 1..) if tour::has_next(number - 1) => Press::Chapter(number - 1, usize::MAX),
        Some(_) => Press::Chapters,
    })
}

fn after_chapter(lab: &Lab) -> Press {
    match chapter_number(lab) {
        None if lab.modes().card().is_some() => Press::Gallery,
        Some(number) if tour::has_next(number) => Press::Chapter(number + 1, 0),
        Some(_) => Press::Recap,
        None => Press::Lab,
    }
}

/// Returns the button that opens the address `tour`, `tour/CHAPTER/STOP`, `challenges`, `challenge/NAME` or
/// `glossary/WORD`. Returns `None` for any other address.
pub fn route(fragment: &str) -> Option<Press> {
    let mut parts = fragment.split('/');
    Some(match (parts.next()?, parts.next(), parts.next()) {
        ("tour", None, _) => {
            let (number, stop) = last_visited().unwrap_or_default();
            Press::Chapter(number, stop)
        }
        ("tour", Some(name), stop) => {
            let (number, stop) = tour::find(name, stop)?;
            Press::Chapter(number, stop)
        }
        ("glossary", word, None) => {
            let known = |word| GLOSSARY.iter().find(|known| known.name == word);
            let word = word.map(|word| word.replace("%20", " "));
            Press::Glossary(word.as_deref().and_then(known).map(|known| known.name))
        }
        ("challenges", None, _) => Press::Challenges,
        ("challenge", Some(name), None) => {
            let named =
                |number: &usize| challenge::built_in(*number).is_some_and(|challenge| challenge.name == name);
            Press::Challenge((0..CHALLENGES.len()).find(named)?)
        }
        _ => return None,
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

/// Returns false in a lesson that does not need the client's command field.
pub fn has_form(lab: &Lab) -> bool {
    !lab.presentation().hides_command_field
}

/// Returns the part of the page that is open.
pub fn section(lab: &Lab, overlay: Option<&Overlay>) -> Section {
    match overlay {
        Some(Overlay::Chapters) => Section::Tour,
        Some(Overlay::Challenges) => Section::Challenge,
        Some(Overlay::Gallery(_)) => Section::Gallery,
        _ => lab.presentation().section,
    }
}

/// Returns how much of the stage a chapter or a challenge hides at the top and at the bottom, in pixels.
pub fn lesson_insets(lab: &Lab, compact: bool) -> Insets {
    match (lab.is_in_chapter(), compact) {
        (true, _) => sentence_insets(compact),
        (false, false) => Insets {
            top: 58.0,
            bottom: 124.0 * zoom(),
        },
        (false, true) => Insets {
            top: 52.0,
            bottom: 264.0,
        },
    }
}

/// Returns how much of the stage a chapter's sentence and its buttons hide at the top and at the bottom,
/// in pixels. This does not depend on the length of the sentence, so that neither the nodes nor the
/// buttons move. style.css contains the same sizes.
pub fn sentence_insets(compact: bool) -> Insets {
    let height = window_height();
    let bottom = match compact {
        false if height >= 860.0 => 310.0,
        false => 256.0,
        true if height >= 760.0 => 342.0,
        true => 318.0,
    };
    let top = if compact { 52.0 } else { 26.0 };
    Insets { top, bottom }
}
