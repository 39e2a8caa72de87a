//! Opens and closes lessons, and passes their buttons on.

#[cfg(test)]
mod return_tests;
#[cfg(test)]
mod tests;

use crate::lab::Lab;
use crate::modes::card::{Card, OpenCard};
use crate::modes::challenge::Game;
use crate::modes::chapter::focus::Focus;
use crate::modes::chapter::{OpenChapter, Source};
use crate::modes::practice::{Button, Plan, Round};
use crate::modes::{OpenLesson, hand_over};
use crate::parts::Parts;
use crate::texts;
use raft_lessons::{Challenge, Chapter, Progress, Verdict};
use raft_sim::{Instant, Run};
use std::rc::Rc;

/// The state of the open chapter or challenge, as the page shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonPosition {
    /// Index of the current step of the chapter.
    pub stop: usize,
    pub progress: Progress,
    /// Index of the correct answer to the question, once the run has shown it.
    pub answer: Option<usize>,
    pub guessed: Option<usize>,
    pub is_hint_shown: bool,
    /// `true` while the solution of an exercise or a challenge plays.
    pub showing: bool,
    /// Verdict on the challenge, and the cost of the moves so far.
    pub verdict: Option<(Verdict, u32)>,
    /// Number of hints that are shown.
    pub hints: usize,
    /// The move or the event at which the challenge has paused.
    pub news: Option<String>,
    pub focus: Focus,
}

impl Lab {
    /// Returns `true` if a chapter, a challenge or a card is open.
    pub const fn is_in_lesson(&self) -> bool {
        self.history().is_in_lesson()
    }

    /// Opens a chapter at the step with the index `stop`. `number` is its index in the tour.
    pub fn begin_chapter(&mut self, chapter: Chapter, number: Option<usize>, stop: usize) {
        let source = number.map_or(Source::User, Source::Tour);
        self.change(|parts, modes| {
            modes.open(OpenChapter::begin(parts, chapter, source, stop).map(OpenLesson::Chapter));
        });
    }

    /// Opens a card at the step with the index `step`.
    pub fn begin_card(&mut self, card: Rc<Card>, step: usize) {
        self.change(|parts, modes| modes.open(OpenCard::begin(parts, card, step).map(OpenLesson::Card)));
    }

    pub fn begin_challenge(&mut self, challenge: Challenge, number: Option<usize>) {
        self.change(|parts, modes| {
            modes.open(Game::begin(parts, challenge, number).map(OpenLesson::Challenge));
        });
    }

    /// Opens a round of practice, as far as its [`Round::progress`] says.
    pub fn begin_practice(&mut self, plan: Plan, progress: &str) {
        self.change(|parts, modes| {
            modes.open(Some(OpenLesson::Practice(Box::new(Round::begin(
                parts, plan, progress,
            )))));
        });
    }

    /// Presses a button of the open round of practice.
    pub fn practise(&mut self, button: Button) {
        self.change(|parts, modes| {
            if let Some(OpenLesson::Practice(round)) = &mut modes.lesson {
                round.press(parts, button);
            }
        });
    }

    /// Compares the two runs of a card side by side from their beginning, without its sentences.
    pub fn compare_card(&mut self, card: &Rc<Card>) {
        self.begin_card(Rc::clone(card), 0);
        let correct = card.chapters().ok().and_then(|[_, correct]| correct.recording);
        let Some(mut run) = correct.and_then(|recording| Run::open(&recording).ok()) else {
            return;
        };
        run.advance_to(run.end());
        self.change(|parts, _| {
            parts.history.leave_lesson();
            let branch = parts
                .history
                .branches_mut()
                .add_for_comparison(run, texts::CORRECT_RAFT.now());
            parts.compare_with(branch);
        });
    }

    /// Closes the lesson, and lets its cluster run at the lab's speed.
    pub fn open_in_lab(&mut self) {
        self.change(|parts, modes| hand_over::open_in_lab(parts, modes));
    }

    /// Closes the lesson, and returns to the user's own run in its previous state.
    pub fn go_home(&mut self) {
        self.change(|parts, _| {
            if !parts.history.return_from_lesson() {
                return;
            }
            let (speed, was_playing) = parts.playback.before_lesson();
            // If the page was opened with a lesson, the user's own run has not started yet.
            parts
                .playback
                .play(was_playing || parts.history.run().end() == Instant::ZERO);
            parts.playback.set_speed(speed);
            parts.history.skip_initial_wait();
            parts.selected.select(None);
        });
    }

    /// Returns the state of the open chapter or challenge.
    pub fn lesson_position(&self) -> Option<LessonPosition> {
        if let Some(game) = self.modes.challenge() {
            return Some(LessonPosition {
                stop: 0,
                progress: Progress::Tries,
                answer: None,
                guessed: None,
                is_hint_shown: false,
                showing: game.is_demo(),
                verdict: Some((game.referee().verdict(), game.referee().moves(self.run()))),
                hints: game.hints(),
                news: game.news(self.run()),
                focus: Focus::default(),
            });
        }
        let chapter = self.modes.chapter()?;
        Some(LessonPosition {
            stop: chapter.guide().current(),
            progress: chapter.guide().progress(),
            answer: chapter.guide().answer(self.run()),
            guessed: chapter.guessed(),
            is_hint_shown: chapter.is_hint_shown(),
            showing: chapter.is_showing(),
            verdict: None,
            hints: 0,
            news: None,
            focus: self.focus(),
        })
    }

    /// Presses a button of the open chapter or card, or else of the open challenge.
    fn press(
        &mut self,
        in_chapter: &mut dyn FnMut(&mut OpenChapter, &mut Parts),
        in_game: fn(&mut Game, &mut Parts),
    ) {
        self.change(|parts, modes| match &mut modes.lesson {
            Some(OpenLesson::Chapter(chapter)) => in_chapter(chapter, parts),
            Some(OpenLesson::Card(card)) => card.in_chapter(parts, in_chapter),
            Some(OpenLesson::Challenge(game)) => in_game(game, parts),
            _ => {}
        });
    }

    /// Goes to the end of the step, or to the next one. Returns `true` if the last step is already complete.
    pub fn go_on(&mut self) -> bool {
        let mut has_ended = false;
        self.press(&mut |chapter, parts| has_ended = chapter.go_on(parts), |_, _| {});
        has_ended
    }

    pub fn go_back(&mut self) {
        self.press(&mut OpenChapter::go_back, |_, _| {});
    }

    pub fn undo(&mut self) {
        self.press(&mut |_, _| {}, Game::undo);
    }

    /// Restarts the current step of the chapter, or the challenge.
    pub fn try_again(&mut self) {
        self.press(&mut OpenChapter::try_again, Game::try_again);
    }

    /// Performs the exercise or solves the challenge, to show the user how.
    pub fn show_solution(&mut self) {
        self.press(&mut OpenChapter::show_solution, Game::show_solution);
    }

    /// Shows the next hint.
    pub fn hint(&mut self) {
        self.press(&mut |chapter, _| chapter.hint(), |game, _| game.hint());
    }

    pub fn guess(&mut self, answer: usize) {
        self.press(&mut |chapter, parts| chapter.guess(parts, answer), |_, _| {});
    }
}
