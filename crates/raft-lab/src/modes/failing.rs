//! *Keep failing*: the page causes a fault, lets its story be told, heals it, and goes on to the next.

#[cfg(test)]
mod tests;

use crate::history::History;
use crate::modes::faults::{Fault, PageActions, Patience, Undo, event_time, has_recovered};
use crate::modes::{Mode, play_paced};
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::pace::Script;
use raft_narration::conditions::split::has_write_in_flight;
use raft_narration::story::caption::Caption;
use raft_sim::{Micros, Run};

/// The first fault waits this long after the page has repaired the visitor's, so that both get a caption.
const REPAIR_STANDS: Micros = Micros::from_millis(60);

#[derive(Clone, Debug, Default)]
pub struct Failing {
    is_on: bool,
    /// `true` from the visitor's command until the first fault, which does not wait for an earlier story to end.
    is_starting: bool,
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
        self.is_starting = false;
    }

    /// Switches on, and causes a fault as soon as the cluster works.
    pub(crate) const fn start(&mut self) {
        self.is_on = true;
        self.is_starting = true;
    }

    fn is_due(&self, run: &Run) -> bool {
        if !self.is_starting {
            return Patience::PAGE.is_over(run);
        }
        let repair = run.actions().last().filter(|last| self.page.contain(last));
        let is_told =
            repair.is_none_or(|repair| event_time(run.cluster()).since(repair.stamp.at) >= REPAIR_STANDS);
        is_told && (Undo::of(run).is_some() || has_recovered(run.cluster()))
    }
}

impl Script for Failing {
    /// Never acts in the past, which would discard the future.
    fn act(&mut self, run: &mut Run) {
        if !run.is_at_end() || !self.is_due(run) {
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
            self.is_starting = false;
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
