//! Break Raft: cards that narrate what happens when one rule is switched off.
//!
//! A card plays as two chapters with the same steps. The last step belongs to the run with the rule on, all
//! others to the run without it.

pub use raft_lessons::{Card, DisabledRule};

use crate::history::branches::switch::Acted;
use crate::modes::chapter::{OpenChapter, Source};
use crate::modes::drawing::Drawing;
use crate::modes::focus::{Focus, Note};
use crate::modes::place::{Place, Step};
use crate::modes::presentation::{Presentation, Section};
use crate::modes::{Button, Mode};
use crate::parts::Parts;
use crate::playback::Frame;
use raft_lessons::Progress;
use raft_narration::i18n::language;
use raft_sim::{Action, Cluster, Run};
use std::rc::Rc;

#[derive(Debug)]
pub struct OpenCard {
    card: Rc<Card>,
    chapter: OpenChapter,
}

impl OpenCard {
    /// Opens a card at the step with the index `step`. Shows an error if that fails.
    pub(crate) fn begin(parts: &mut Parts, card: Rc<Card>, step: usize) -> Option<Self> {
        let chapters = card
            .chapters()
            .map_err(|error| parts.narration.show_error(error.to_string()));
        let [broken, correct] = chapters.ok()?;
        let is_last = step + 1 >= broken.stops.len();
        let chapter = OpenChapter::begin(parts, if is_last { correct } else { broken }, Source::Card, step)?;
        // With all violations known, the stage does not mark a minor one that precedes the card's.
        let run = parts.history.run_mut();
        let place = run.place();
        run.advance_to(run.end());
        run.go_to(place);
        Some(Self { card, chapter })
    }

    pub const fn card(&self) -> &Rc<Card> {
        &self.card
    }

    pub(super) const fn chapter(&self) -> &OpenChapter {
        &self.chapter
    }

    pub(super) fn follow(&mut self, run: &Run) {
        self.chapter.follow(run);
    }

    /// Returns `true` until the last bet is decided. A marked violation would give it away.
    pub fn has_open_bet(&self) -> bool {
        let (guide, bet) = (self.chapter.guide(), self.card.bet);
        guide.current() < bet || guide.current() == bet && guide.progress() != Progress::Done
    }

    /// Returns the rule that the run breaks, if its settings do not show that.
    pub(crate) fn rule_without_switch(&self) -> Option<&'static str> {
        (self.card.off == DisabledRule::KeepDisk && self.lesson().is_none())
            .then(|| self.card.off.says(language()))
    }

    /// Returns the card in its last step, which says why the rule exists.
    pub fn lesson(&self) -> Option<&Card> {
        self.chapter.guide().is_last().then_some(&self.card)
    }

    /// Returns the damage, from the end of the last bet to the end of the step that explains it.
    fn loss(&self) -> Option<&raft_lessons::Note> {
        (!self.has_open_bet() && self.chapter.guide().current() <= self.card.bet + 1)
            .then_some(&self.card.loss)
    }
}

impl Mode for OpenCard {
    fn refusal(&self, run: &Run, action: &Action) -> Option<String> {
        self.chapter.refusal(run, action)
    }

    fn after_action(&mut self, parts: &mut Parts, acted: &Acted) {
        self.chapter.after_action(parts, acted);
    }

    fn after_jump(&mut self, parts: &mut Parts) {
        self.chapter.after_jump(parts);
    }

    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        self.chapter.play(parts, frame);
    }

    fn focus(&self, cluster: &Cluster) -> Focus {
        let (mut focus, names) = (self.chapter.focus(cluster), self.chapter.guide().names());
        let loss = self
            .loss()
            .and_then(|loss| Note::of(loss, |node| names.find(node, cluster).ok()));
        focus.notes.extend(loss.map(|loss| Note {
            is_loss: true,
            ..loss
        }));
        focus
    }

    fn drawing(&self, parts: &Parts) -> Drawing {
        Drawing {
            hides_violations: self.has_open_bet(),
            shows_latest_request: true,
            shows_bug: true,
            ..self.chapter.drawing(parts)
        }
    }

    fn presentation(&self) -> Presentation {
        Presentation {
            section: Section::Cards,
            ..self.chapter.presentation()
        }
    }

    /// Turns to the card's other run if the new step belongs to it.
    fn press(&mut self, parts: &mut Parts, button: Button) -> bool {
        let was_last = self.chapter.guide().is_last();
        let has_ended = self.chapter.press(parts, button);
        let guide = self.chapter.guide();
        if guide.is_last() != was_last
            && let Some(other) = Self::begin(parts, Rc::clone(&self.card), guide.current())
        {
            *self = other;
        }
        has_ended
    }

    /// It names the step, except for the first one.
    fn place(&self) -> Option<Place> {
        let guide = self.chapter.guide();
        Some(Place::Card(Step {
            lesson: self.card.name.clone(),
            stop: (guide.current() > 0).then(|| guide.stop().name.clone()),
        }))
    }

    fn progress(&self, parts: &Parts) -> String {
        self.chapter.progress(parts)
    }

    fn resume(&mut self, parts: &mut Parts, progress: &str) {
        self.chapter.resume(parts, progress);
    }
}

#[cfg(test)]
pub(crate) mod tests;
