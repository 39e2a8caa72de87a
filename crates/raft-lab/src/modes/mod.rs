//! The modes of the lab. One at a time directs the run: it decides what is allowed, and what follows an action or a frame.

pub mod card;
pub mod challenge;
pub mod chapter;
pub mod failing;
pub mod given;
pub mod logs;
pub mod opening;
pub mod practice;
pub mod real;
pub mod rewritten;

// What the modes share.
pub mod allowed;
pub mod drawing;
pub mod faults;
pub mod focus;
pub(crate) mod hand_over;
mod moves;
mod panels;
pub mod place;
pub mod presentation;
pub mod proof;

use crate::history::History;
use crate::history::branches::switch::Acted;
use crate::modes::allowed::Allowed;
use crate::modes::card::OpenCard;
use crate::modes::challenge::Game;
use crate::modes::chapter::OpenChapter;
use crate::modes::drawing::Drawing;
use crate::modes::failing::Failing;
use crate::modes::focus::Focus;
use crate::modes::given::Given;
use crate::modes::logs::Logs;
use crate::modes::opening::Opening;
use crate::modes::place::Place;
use crate::modes::practice::Round;
use crate::modes::presentation::{Listing, Presentation};
use crate::modes::proof::Proof;
use crate::modes::real::Real;
use crate::modes::rewritten::Rewritten;
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::pace::{NoScript, Script};
use raft_narration::story::caption::Caption;
use raft_sim::{Action, Cluster, Instant, Run};

/// The lessons that are listed with the challenges.
pub const LISTED: [Listing; 1] = [practice::LISTING];

/// A button below the stage. A mode ignores those that it does not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Button {
    GoOn,
    GoBack,
    Undo,
    TryAgain,
    ShowSolution,
    Hint,
    Guess(usize),
}

/// The points at which the lab asks a mode. The defaults are free play.
pub(crate) trait Mode {
    /// Returns the kinds of actions whose controls are enabled.
    fn allowed(&self, _: &Cluster) -> Allowed {
        Allowed::default()
    }

    /// Returns why the user may not perform this action now.
    fn refusal(&self, _: &Run, _: &Action) -> Option<String> {
        None
    }

    /// Takes an action in place of the simulator, and returns whether it succeeded. `None` leaves it to the simulator.
    fn intercept(&mut self, _: &mut Parts, _: &Action) -> Option<bool> {
        None
    }

    fn after_action(&mut self, _: &mut Parts, _: &Acted) {}

    /// Follows a step or a jump in time.
    fn after_jump(&mut self, _: &mut Parts) {}

    /// Follows each event on the way to the next step.
    fn while_stepping(&mut self, parts: &mut Parts) {
        self.after_jump(parts);
    }

    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        play_paced(parts, &mut NoScript, frame, None);
    }

    /// Returns the sentence under the stage, given that of the story.
    fn caption(&self, _: &History, story: Caption) -> Caption {
        story
    }

    /// Returns `true` while the caption invites the visitor's first fault in the lab.
    fn is_visitors_turn(&self, _: &Run) -> bool {
        false
    }

    fn focus(&self, _: &Cluster) -> Focus {
        Focus::default()
    }

    fn drawing(&self, _: &Parts) -> Drawing {
        Drawing::default()
    }

    fn presentation(&self) -> Presentation {
        Presentation::default()
    }

    /// Returns what a screen reader says in place of the story.
    fn announcement(&self, _: &History) -> Option<String> {
        None
    }

    /// Returns `true` if the user wants to go on, but the last step is already complete.
    fn press(&mut self, _: &mut Parts, _: Button) -> bool {
        false
    }

    /// Plays the proof of an answer on the board.
    fn prove(&mut self, _: &mut Parts, _: Proof) {}

    /// Returns the place that opens this mode as it is now. The user's own lesson has none, because that holds its text.
    fn place(&self) -> Option<Place> {
        None
    }

    /// Returns the place that shows the same to somebody who lacks the visitor's progress.
    fn shared_place(&self) -> Option<Place> {
        self.place()
    }

    /// Returns the visitor's bet, answers or moves at that place. The text must not change with every frame.
    fn progress(&self, _: &Parts) -> String {
        String::new()
    }

    /// Takes up the progress of an earlier visit. The place has just been opened.
    fn resume(&mut self, _: &mut Parts, _progress: &str) {}
}

fn play_paced(parts: &mut Parts, script: &mut impl Script, frame: Frame, pause_at: Option<Instant>) {
    let (run, feed) = (parts.history.run_mut(), parts.narration.feed());
    parts.playback.advance(run, feed, script, frame, pause_at);
}

#[derive(Debug, Default)]
struct FreePlay;

impl Mode for FreePlay {}

/// A mode that brings its own run, and sets the user's aside.
#[derive(Debug)]
pub enum OpenLesson {
    Chapter(OpenChapter),
    Card(OpenCard),
    Challenge(Game),
    Practice(Box<Round>),
    Logs(Box<Logs>),
}

/// An open lesson directs its run. Without one, the origin of the run decides, unless the page keeps failing.
/// The failing waits while the opening is shown.
#[derive(Debug, Default)]
pub struct Modes {
    pub(crate) lesson: Option<OpenLesson>,
    /// The place and the progress of the lesson that the user has left last for one of its steps.
    pub(crate) left_lesson: Option<(Place, String)>,
    pub real: Real,
    pub given: Given,
    pub opening: Opening,
    pub failing: Failing,
    pub rewritten: Rewritten,
    free_play: FreePlay,
}

/// Where a run outside a lesson has come from.
enum Origin {
    RealCluster,
    Table,
    /// The search for the harm of rewritten rules, or of a switch.
    Search,
    Opening,
    User,
}

/// Borrows the mode that directs the run, with or without `mut`.
macro_rules! current {
    ($modes:ident, $history:ident $(, $mut:tt)?) => {
        match ($modes.origin($history), &$($mut)? $modes.lesson) {
            (_, Some(OpenLesson::Chapter(chapter))) => chapter,
            (_, Some(OpenLesson::Card(card))) => card,
            (_, Some(OpenLesson::Challenge(game))) => game,
            (_, Some(OpenLesson::Practice(round))) => &$($mut)? **round,
            (_, Some(OpenLesson::Logs(logs))) => &$($mut)? **logs,
            (Origin::RealCluster, None) => &$($mut)? $modes.real,
            (_, None) if $history.look().is_some() => &$($mut)? $modes.free_play,
            (_, None) if $modes.failing.is_on() && !$modes.opening.is_newcomer() => &$($mut)? $modes.failing,
            (Origin::Table, None) => &$($mut)? $modes.given,
            (Origin::Search, None) => &$($mut)? $modes.rewritten,
            (Origin::Opening, None) => &$($mut)? $modes.opening,
            (Origin::User, None) => &$($mut)? $modes.free_play,
        }
    };
}

impl Modes {
    /// A run begins with tapes, with a table or with an edit, so it has at most one of the first three origins. The
    /// opening is known only by its seed, which any of those runs can have, too.
    fn origin(&self, history: &History) -> Origin {
        let is_real = self.real.directs(history);
        let is_table = history.cluster().given().is_some();
        let is_found = self.rewritten.strip(history).is_some();
        match (is_real, is_table, is_found) {
            // Until the first report of a running cluster has arrived, the earlier run is still in sight.
            (true, _, _) => Origin::RealCluster,
            (false, true, _) => Origin::Table,
            (false, false, true) => Origin::Search,
            (false, false, false) if self.opening.directs(history) => Origin::Opening,
            (false, false, false) => Origin::User,
        }
    }

    pub(crate) fn current(&self, history: &History) -> &dyn Mode {
        current!(self, history)
    }

    pub(crate) fn current_mut(&mut self, history: &History) -> &mut dyn Mode {
        current!(self, history, mut)
    }

    /// Makes this the open lesson, unless it could not begin.
    pub fn open(&mut self, lesson: Option<OpenLesson>) {
        self.lesson = lesson.or(self.lesson.take());
    }

    /// Must be called after every change.
    pub(crate) fn follow(&mut self, parts: &mut Parts, is_new_run: bool) {
        if is_new_run {
            self.rewritten.judge(parts.history.run());
        }
        self.rewritten.follow_language();
        let has_left_lesson = !parts.history.is_in_lesson() && self.lesson.take().is_some();
        if !parts.history.has_runs_aside() && (has_left_lesson || is_new_run) {
            self.failing = Failing::default();
        }
        self.real.follow(parts);
        if raft_sim::show_node_labels(parts.history.cluster().given()) {
            parts.narration.discard_feed();
        }
        match &mut self.lesson {
            None => self.given.follow(&parts.history),
            Some(OpenLesson::Logs(logs)) => logs.given.follow(&parts.history),
            Some(OpenLesson::Chapter(chapter)) => chapter.follow(parts.history.run()),
            Some(OpenLesson::Card(card)) => card.follow(parts.history.run()),
            Some(_) => {}
        }
    }

    /// Returns the open chapter, or the one that narrates the open card.
    pub const fn chapter(&self) -> Option<&OpenChapter> {
        match &self.lesson {
            Some(OpenLesson::Chapter(chapter)) => Some(chapter),
            Some(OpenLesson::Card(card)) => Some(card.chapter()),
            _ => None,
        }
    }

    pub const fn card(&self) -> Option<&OpenCard> {
        match &self.lesson {
            Some(OpenLesson::Card(card)) => Some(card),
            _ => None,
        }
    }

    pub const fn challenge(&self) -> Option<&Game> {
        match &self.lesson {
            Some(OpenLesson::Challenge(game)) => Some(game),
            _ => None,
        }
    }

    pub const fn logs(&self) -> Option<&Logs> {
        match &self.lesson {
            Some(OpenLesson::Logs(logs)) => Some(logs),
            _ => None,
        }
    }

    pub const fn practice(&self) -> Option<&Round> {
        match &self.lesson {
            Some(OpenLesson::Practice(round)) => Some(round),
            _ => None,
        }
    }
}
