//! Opens and closes lessons, and passes their buttons on.

#[cfg(test)]
mod return_tests;
#[cfg(test)]
mod tests;

use crate::lab::Lab;
use crate::modes::card::{Card, OpenCard};
use crate::modes::challenge::Game;
use crate::modes::chapter::{OpenChapter, Source};
use crate::modes::focus::Focus;
use crate::modes::logs::Logs;
use crate::modes::place::LogsPlace;
use crate::modes::presentation::Panel;
use crate::modes::{Button, OpenLesson, hand_over};
use crate::parts::Parts;
use crate::texts;
use raft_lessons::{Challenge, Chapter, Decision, Progress, Verdict};
use raft_narration::conditions::deviations::Deviations;
use raft_narration::strip::texts as strip_texts;
use raft_sim::Run;
use raft_sim::given::Table;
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
    /// What the sentence of the step is about.
    pub decision: Option<Decision>,
    /// `true` if the user has stopped so many nodes in an exercise that no majority runs.
    pub lacks_majority: bool,
}

impl Lab {
    /// Returns `true` if a place with its own run is open: a chapter, a challenge, a card or a table of logs.
    pub const fn is_in_lesson(&self) -> bool {
        self.history().is_in_lesson()
    }

    /// Returns `true` if the open lesson goes step by step, as a chapter does. The page then hides most of its other parts.
    pub fn is_in_chapter(&self) -> bool {
        self.presentation().panel == Panel::Steps
    }

    /// Returns `true` if a chapter waits for the user to do an exercise.
    pub fn is_in_exercise(&self) -> bool {
        (self.modes().chapter()).is_some_and(|open| open.guide().progress() == Progress::Tries)
    }

    /// Returns `true` during a step that is not an exercise, and during a proof. Their script needs the nodes as they are.
    pub fn is_narrated(&self) -> bool {
        self.is_in_chapter() && !self.is_in_exercise() || self.modes.logs().is_some_and(Logs::is_watching)
    }

    /// Opens the place *Logs*. If `place` names no valid table, the board shows `last`.
    pub(crate) fn begin_logs(&mut self, place: &LogsPlace, last: Table) {
        self.change(|parts, modes| {
            modes.open(Some(OpenLesson::Logs(Box::new(Logs::begin(parts, place, last)))));
        });
    }

    /// Changes the place *Logs*, if that is open.
    pub fn change_logs<T>(&mut self, change: impl FnOnce(&mut Logs, &mut Parts) -> T) -> Option<T> {
        self.change(|parts, modes| match &mut modes.lesson {
            Some(OpenLesson::Logs(logs)) => Some(change(logs, parts)),
            _ => None,
        })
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

    /// Names each rule that is off or rewritten, for a picture that leaves the page.
    pub fn changed_rules(&self) -> Vec<String> {
        let mut rules = strip_texts::rules(&Deviations::of(self.cluster()));
        let broken = self.modes().card().and_then(OpenCard::rule_without_switch);
        rules.extend(broken.map(strip_texts::switched_off));
        rules
    }

    /// Closes the lesson, and keeps its cluster in the lab, paused at the moment in sight.
    pub fn open_in_lab(&mut self) {
        self.change(|parts, modes| hand_over::open_in_lab(parts, modes));
    }

    /// Shows the step that the sentence is about, if there is one. The run enters the lab only if the user acts in it.
    pub(crate) fn look_at_step(&mut self) {
        if self.change(|parts, modes| hand_over::look_at_step(parts, modes)) {
            self.show_step();
        }
    }

    /// Must be called before the user changes the run, or starts another one from it.
    pub(crate) fn keep_looked_at_run(&mut self) {
        if self.history().look().is_some() {
            self.change(|parts, _| hand_over::keep_looked_at_run(parts));
        }
    }

    /// Closes the lesson, and returns to the user's own run in its previous state.
    pub(crate) fn go_home(&mut self) {
        if !self.history().has_runs_aside() {
            return;
        }
        let failing = self.change(|parts, modes| {
            parts.history.return_from_lesson();
            let (speed, was_playing) = parts.playback.before_lesson();
            parts.playback.play(was_playing);
            parts.playback.set_speed(speed);
            parts.history.skip_initial_wait();
            parts.selected.select(None);
            std::mem::take(&mut modes.failing)
        });
        // Any other change of the run ends the failing.
        self.modes.failing = failing;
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
                decision: None,
                lacks_majority: false,
            });
        }
        let chapter = self.modes.chapter()?;
        let (running, majority) = self.cluster().running_and_majority();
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
            decision: chapter.decision(),
            lacks_majority: chapter.is_built_in() && self.is_in_exercise() && running < majority,
        })
    }

    fn press(&mut self, button: Button) -> bool {
        self.change(|parts, modes| modes.current_mut(&parts.history).press(parts, button))
    }

    /// Goes to the end of the step, or to the next one. Returns `true` if the last step is already complete.
    pub fn go_on(&mut self) -> bool {
        self.press(Button::GoOn)
    }

    pub fn go_back(&mut self) {
        self.press(Button::GoBack);
    }

    pub fn undo(&mut self) {
        self.press(Button::Undo);
    }

    /// Restarts the current step of the chapter or the challenge, or returns to the table.
    pub fn try_again(&mut self) {
        self.press(Button::TryAgain);
    }

    /// Plays the solution of the exercise, the challenge or the question.
    pub fn show_solution(&mut self) {
        self.press(Button::ShowSolution);
    }

    /// Shows the next hint.
    pub fn hint(&mut self) {
        self.press(Button::Hint);
    }

    pub fn guess(&mut self, answer: usize) {
        self.press(Button::Guess(answer));
    }
}
