//! The modes of the lab. One at a time directs the run: it decides what is allowed, and what follows an action or a frame.

pub mod allowed;
pub mod card;
pub mod challenge;
pub mod chapter;
pub mod given;
pub(crate) mod hand_over;
pub mod opening;
pub mod practice;
pub mod real;
pub mod rewritten;

use crate::history::History;
use crate::history::branches::switch::Acted;
use crate::modes::allowed::Allowed;
use crate::modes::card::OpenCard;
use crate::modes::challenge::Game;
use crate::modes::chapter::OpenChapter;
use crate::modes::chapter::focus::Focus;
use crate::modes::given::{Given, Proof};
use crate::modes::opening::Opening;
use crate::modes::practice::Round;
use crate::modes::real::Real;
use crate::modes::rewritten::Rewritten;
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::pace::{NoScript, Script};
use crate::story::caption::Caption;
use raft_sim::{Action, Cluster, Instant, Run};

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

    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        play_paced(parts, &mut NoScript, frame, None);
    }

    /// Returns the sentence under the stage, given that of the story.
    fn caption(&self, _: &History, story: Caption) -> Caption {
        story
    }

    fn focus(&self, _: &Cluster) -> Focus {
        Focus::default()
    }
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
}

/// An open lesson directs its run. Without one, the mode follows from where the run in sight has come from.
#[derive(Debug, Default)]
pub struct Modes {
    pub(crate) lesson: Option<OpenLesson>,
    pub real: Real,
    pub given: Given,
    pub opening: Opening,
    pub rewritten: Rewritten,
    free_play: FreePlay,
}

/// Borrows the mode that directs the run, with or without `mut`.
macro_rules! current {
    ($modes:ident, $history:ident $(, $mut:tt)?) => {
        match &$($mut)? $modes.lesson {
            Some(OpenLesson::Chapter(chapter)) => chapter,
            Some(OpenLesson::Card(card)) => card,
            Some(OpenLesson::Challenge(game)) => game,
            Some(OpenLesson::Practice(round)) => &$($mut)? **round,
            None if $modes.real.directs($history) => &$($mut)? $modes.real,
            None if given::origin($history).is_some() => &$($mut)? $modes.given,
            None if $modes.rewritten.finding($history).is_some() => &$($mut)? $modes.rewritten,
            None if $modes.opening.directs($history) => &$($mut)? $modes.opening,
            None => &$($mut)? $modes.free_play,
        }
    };
}

impl Modes {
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
    pub(crate) fn follow(&mut self, parts: &mut Parts) {
        self.lesson.take_if(|_| !parts.history.is_in_lesson());
        self.real.follow(parts);
        if raft_sim::show_node_labels(parts.history.cluster().given()) {
            parts.narration.discard_feed();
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

    pub const fn practice(&self) -> Option<&Round> {
        match &self.lesson {
            Some(OpenLesson::Practice(round)) => Some(round),
            _ => None,
        }
    }

    /// Plays the proof of an answer on the board.
    pub fn prove(&mut self, parts: &mut Parts, proof: Proof) {
        match &mut self.lesson {
            Some(OpenLesson::Practice(round)) => round.prove(parts, proof),
            _ => self.given.prove(parts, proof),
        }
    }

    /// Returns the address of the open lesson, without the `#`. The user's own has none, because its link holds its text.
    pub fn lesson_address(&self) -> Option<String> {
        let chapter = || self.chapter()?.address();
        let challenge = || self.challenge()?.address();
        self.card()
            .map(OpenCard::address)
            .or_else(chapter)
            .or_else(challenge)
            .or_else(|| self.practice().map(Round::address))
    }
}
