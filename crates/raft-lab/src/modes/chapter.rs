//! A chapter of the tour, or a user's own: one sentence for each step. The code calls a step a `stop`, like the files.

mod step_pace;
#[cfg(test)]
mod step_tests;
mod subject;
pub mod tour;

use crate::history::branches::switch::Acted;
use crate::modes::chapter::step_pace::StepPace;
use crate::modes::drawing::Drawing;
use crate::modes::focus::Focus;
use crate::modes::place::{Place, Step};
use crate::modes::presentation::{Panel, Presentation, Section};
use crate::modes::{Button, Mode, moves};
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::clock::Speed;
use crate::texts;
use raft_lessons::{Chapter, Decision, Guide, GuideError, LessonAction, Progress};
use raft_narration::i18n::language;
use raft_sim::{Action, Cluster, Run};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Source {
    /// The chapter with this index in the tour.
    Tour(usize),
    Card,
    User,
}

#[derive(Debug)]
pub struct OpenChapter {
    guide: Box<Guide>,
    source: Source,
    guessed: Option<usize>,
    is_hint_shown: bool,
    /// `true` if "Show me" has performed the exercise of this step, and the user has not interfered since.
    is_shown: bool,
    /// The number of actions in the run when the step began.
    actions_before: usize,
    pace: StepPace,
    decision: Option<Decision>,
    /// The stop, its progress and the number of actions for which the decision was found.
    decided_for: Option<(usize, Progress, usize)>,
}

impl OpenChapter {
    /// Opens a chapter at the step with the index `stop`, after playing all steps before it. Shows an error if that fails.
    pub(crate) fn begin(parts: &mut Parts, chapter: Chapter, source: Source, stop: usize) -> Option<Self> {
        let title = chapter.title.plain(language());
        let begun = Guide::new(chapter, None).map_err(|error| error.to_string());
        let walked = begun.and_then(|(mut guide, mut run)| {
            walk(&mut guide, &mut run, stop).map_err(|error| error.to_string())?;
            Ok((guide, run))
        });
        let (guide, run) = walked.map_err(|error| parts.narration.show_error(error)).ok()?;
        parts.start_lesson(run, &title);
        let mut open = Self {
            guide: Box::new(guide),
            source,
            guessed: None,
            is_hint_shown: false,
            is_shown: false,
            actions_before: 0,
            pace: StepPace::default(),
            decision: None,
            decided_for: None,
        };
        open.begin_step(parts);
        Some(open)
    }

    pub fn guide(&self) -> &Guide {
        &self.guide
    }

    /// Returns the decision that the current sentence is about.
    pub const fn decision(&self) -> Option<Decision> {
        self.decision
    }

    /// Must be called after every change.
    pub(super) fn follow(&mut self, run: &Run) {
        let state = Some((self.guide.current(), self.guide.progress(), run.actions().len()));
        if std::mem::replace(&mut self.decided_for, state) != state {
            self.decision = self.guide.decision(run);
        }
    }

    /// Returns `true` while the run of this step can play and pause: it waits neither for an answer nor for the user's moves.
    pub fn is_moving(&self) -> bool {
        let asks = self.guide.stop().predict.is_some() && self.guessed.is_none();
        self.guide.progress() == Progress::Waits && !asks
    }

    /// Returns its index in the tour.
    pub const fn number(&self) -> Option<usize> {
        match self.source {
            Source::Tour(number) => Some(number),
            Source::Card | Source::User => None,
        }
    }

    /// Returns `true` for a chapter of the tour or of a card.
    pub fn is_built_in(&self) -> bool {
        self.source != Source::User
    }

    /// Returns the user's answer to the question of this step.
    pub const fn guessed(&self) -> Option<usize> {
        self.guessed
    }

    pub const fn is_hint_shown(&self) -> bool {
        self.is_hint_shown
    }

    /// Returns `true` while the solution of an exercise plays.
    pub(crate) fn is_showing(&self) -> bool {
        self.is_shown && self.guide.progress() == Progress::Tries
    }

    /// Returns `true` if the step is an exercise of the tour that is done in the menu of a node.
    pub fn needs_node_menu(&self, cluster: &Cluster) -> bool {
        let is_in_menu = |action: &Action| {
            matches!(
                action,
                Action::ChangeMembers { .. } | Action::TakeSnapshot { .. } | Action::Transfer { .. }
            )
        };
        self.is_built_in() && solution(&self.guide, cluster).iter().any(is_in_menu)
    }

    /// Stores the user's answer to a question and continues the run.
    fn guess(&mut self, parts: &mut Parts, answer: usize) {
        if self.guide.progress() != Progress::Done {
            self.guessed = Some(answer);
            parts.playback.play(true);
        }
    }

    /// Skips to the end of the current step, or to the next step if this one is complete. Does nothing during
    /// an exercise, unless its solution is playing. Returns `true` if the last step is already complete.
    fn go_on(&mut self, parts: &mut Parts) -> bool {
        let run = parts.history.run_mut();
        let has_moved = match self.guide.progress() {
            Progress::Tries if !std::mem::take(&mut self.is_shown) => return false,
            Progress::Tries | Progress::Waits => self.guide.skip(run).map(|()| false),
            Progress::Done if self.guide.is_last() => return true,
            Progress::Done => {
                (self.guessed, self.is_hint_shown) = (None, false);
                self.guide.next(run)
            }
        };
        match has_moved {
            Ok(true) => {
                if self.guide.stop().starts_over {
                    parts.history.mark_new_run();
                }
                self.begin_step(parts);
            }
            Ok(false) => {}
            Err(stuck) => parts.narration.show_error(stuck.to_string()),
        }
        false
    }

    /// The progress for a return from a step. Unlike a reload, that does not play a finished stop again.
    pub(crate) fn progress_for_return(&self, parts: &Parts) -> String {
        match self.progress(parts) {
            none if none.is_empty() && self.guide.progress() == Progress::Done => ".".into(),
            progress => progress,
        }
    }

    /// Plays the previous step again. Its sentence would not be true of a picture that stands at its beginning.
    fn go_back(&mut self, parts: &mut Parts) {
        if self.guide.stop().starts_over {
            parts.history.mark_new_run();
        }
        self.guide.previous(parts.history.run_mut());
        (self.guessed, self.is_hint_shown) = (None, false);
        self.begin_step(parts);
    }

    fn try_again(&mut self, parts: &mut Parts) {
        parts.narration.dismiss();
        self.guide.replay(parts.history.run_mut());
        self.begin_step(parts);
    }

    /// Performs the exercise, to show the user how.
    fn show_solution(&mut self, parts: &mut Parts) {
        let shown = self.guide.show(parts.history.run_mut());
        self.after_jump(parts);
        self.is_shown = shown
            .map_err(|stuck| parts.narration.show_error(stuck.to_string()))
            .is_ok();
        parts.playback.play(true);
    }

    /// Sets the speed of the current step. The run plays unless the step is complete or waits for an answer.
    fn begin_step(&mut self, parts: &mut Parts) {
        (self.is_shown, self.actions_before) = (false, parts.history.run().place().actions);
        let stop = self.guide.stop();
        parts
            .playback
            .play(self.is_moving() || self.guide.progress() == Progress::Tries);
        if let Some(speed) = Speed::slowed_by(stop.slowness.unwrap_or(self.guide.chapter().slowness)) {
            parts.playback.set_speed(speed);
        }
        parts.selected.select(None);
    }
}

/// Returns the actions that would solve the exercise of the current step now.
pub fn solution(guide: &Guide, cluster: &Cluster) -> Vec<Action> {
    let names = guide.names();
    let shown = guide.stop().exercise.iter().flat_map(|exercise| &exercise.shown);
    let actions = shown.filter_map(|action| action.actions(cluster, &names).ok());
    actions.flatten().collect()
}

fn walk(guide: &mut Guide, run: &mut Run, stop: usize) -> Result<(), GuideError> {
    guide.begin(run)?;
    while guide.current() < stop && !guide.is_last() {
        if guide.progress() == Progress::Tries {
            guide.show(run)?;
        }
        guide.skip(run)?;
        guide.next(run)?;
    }
    Ok(())
}

impl Mode for OpenChapter {
    /// Our own sentences describe one run, so they allow actions only in exercises.
    fn refusal(&self, _: &Run, _: &Action) -> Option<String> {
        let is_narrated = self.is_built_in() && self.guide.progress() != Progress::Tries;
        is_narrated.then(|| texts::STEP_IS_WATCH_ONLY.to_owned())
    }

    fn after_action(&mut self, parts: &mut Parts, _: &Acted) {
        self.after_jump(parts);
    }

    fn after_jump(&mut self, parts: &mut Parts) {
        self.is_shown = false;
        self.guide.look(parts.history.run());
    }

    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        let to = match self.is_built_in() {
            true => self
                .pace
                .target(parts.history.run(), &self.guide, frame.wall_micros, frame.usual),
            false => parts.history.now().plus(frame.usual),
        };
        parts
            .playback
            .pause_if(self.guide.advance(parts.history.run_mut(), to));
    }

    fn focus(&self, cluster: &Cluster) -> Focus {
        Focus::of(&self.guide, cluster, self.source)
    }

    /// Our own sentences are about the latest request.
    fn drawing(&self, _: &Parts) -> Drawing {
        Drawing {
            shows_latest_request: self.is_built_in(),
            told_entry: subject::told_entry(&self.guide),
            ..Drawing::default()
        }
    }

    /// The command field has its place in all steps if one exercise needs it.
    fn presentation(&self) -> Presentation {
        let exercises = self
            .guide
            .chapter()
            .stops
            .iter()
            .filter_map(|stop| stop.exercise.as_ref());
        let mut solutions = exercises.flat_map(|exercise| &exercise.shown);
        Presentation {
            section: Section::Tour,
            panel: Panel::Steps,
            hides_command_field: !solutions.any(|action| matches!(action, LessonAction::Submit(..))),
        }
    }

    fn press(&mut self, parts: &mut Parts, button: Button) -> bool {
        match button {
            Button::GoOn => return self.go_on(parts),
            Button::GoBack => self.go_back(parts),
            Button::TryAgain => self.try_again(parts),
            Button::ShowSolution => self.show_solution(parts),
            Button::Hint => self.is_hint_shown = true,
            Button::Guess(answer) => self.guess(parts, answer),
            Button::Undo => {}
        }
        false
    }

    fn place(&self) -> Option<Place> {
        self.number().map(|_| {
            Place::Chapter(Step {
                lesson: self.guide.chapter().name.clone(),
                stop: Some(self.guide.stop().name.clone()),
            })
        })
    }

    /// The bet, if any, with a full stop once the run has answered it. Or the moves of an exercise.
    fn progress(&self, parts: &Parts) -> String {
        let has_moves = parts.history.run().place().actions > self.actions_before;
        match self.guessed {
            Some(answer) if self.guide.progress() == Progress::Done => format!("{answer}."),
            Some(answer) => answer.to_string(),
            None if self.guide.stop().predict.is_some() && self.guide.progress() == Progress::Done => {
                ".".into()
            }
            None if has_moves && self.guide.stop().exercise.is_some() => moves::write(parts),
            None => String::new(),
        }
    }

    fn resume(&mut self, parts: &mut Parts, progress: &str) {
        let answer = progress.trim_end_matches('.').parse().ok();
        if answer.is_some() || progress == "." {
            if let Some(answer) = answer {
                self.guess(parts, answer);
            }
            if progress.ends_with('.') && self.guide.progress() == Progress::Waits {
                self.go_on(parts);
            }
        } else {
            moves::replay(progress, parts.history.run_mut(), &mut |run, _| {
                self.guide.look(run);
            });
            self.guide.look(parts.history.run());
        }
    }
}
