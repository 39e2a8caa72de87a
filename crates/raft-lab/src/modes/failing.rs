//! *Keep failing*: the page causes a fault, lets its story be told, heals it, and goes on to the next.

#[cfg(test)]
mod tests;

use crate::conditions::split::has_write_in_flight;
use crate::history::History;
use crate::modes::faults::{Fault, PageActions, Patience, Undo};
use crate::modes::{Mode, play_paced};
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::pace::Script;
use crate::story::caption::Caption;
use raft_sim::Run;

#[derive(Clone, Debug, Default)]
pub struct Failing {
    is_on: bool,
    /// The number of faults so far.
    caused: usize,
    page: PageActions,
}

impl Failing {
    pub const fn is_on(&self) -> bool {
        self.is_on
    }

    pub(crate) const fn switch(&mut self, is_on: bool) {
        self.is_on = is_on;
    }
}

impl Script for Failing {
    /// Never acts in the past, which would discard the future.
    fn act(&mut self, run: &mut Run) {
        if !run.is_at_end() || !Patience::PAGE.is_over(run) {
            return;
        }
        if let Some(undo) = Undo::of(run) {
            self.page.perform(run, undo.actions());
        } else if !has_write_in_flight(run.cluster()) {
            let actions = self
                .page
                .to_cause(Fault::ALL[self.caused % Fault::ALL.len()], run);
            self.page.perform(run, actions);
            self.caused += 1;
        }
    }

    fn caption(&self, run: &Run, story: Caption) -> Caption {
        self.page.credit(run, story)
    }
}

impl Mode for Failing {
    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        self.page.keeps_rules = parts.history.keeps_rules;
        play_paced(parts, self, frame, None);
    }

    fn caption(&self, history: &History, story: Caption) -> Caption {
        self.page.credit(history.run(), story)
    }
}
