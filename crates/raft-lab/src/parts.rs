//! The parts of the lab, as a change gets them.

use crate::history::History;
use crate::history::branches::BranchId;
use crate::narration::Narration;
use crate::narration::notices::Offer;
use crate::playback::Playback;
use crate::playback::clock::Speed;
use crate::selection::Selected;
use crate::texts;
use raft_sim::Run;

/// Each part owns its state. A change need not keep them in step: the views follow the run afterwards.
#[derive(Debug)]
pub struct Parts {
    pub history: History,
    pub playback: Playback,
    pub selected: Selected,
    pub narration: Narration,
}

impl Parts {
    pub(crate) fn new(run: Run, speed: Speed) -> Self {
        Self {
            history: History::new(run),
            playback: Playback::new(speed),
            selected: Selected::default(),
            narration: Narration::default(),
        }
    }

    /// Starts another run in a branch of its own. Returns the way back, unless the old run was idle and is dropped.
    pub(crate) fn start_run(&mut self, run: Run) -> &'static [Offer] {
        if self.history.look().is_some() {
            self.history.return_from_lesson();
        }
        let stays = !self.history.is_idle();
        let evicted = self.history.start_root_branch(run, self.playback.playing());
        self.narration.notify_evicted(evicted.as_deref());
        if stays { &[Offer::PreviousBranch] } else { &[] }
    }

    /// Starts the run of a lesson, and sets the user's own aside.
    pub(crate) fn start_lesson(&mut self, run: Run, title: &str) {
        if !self.history.has_runs_aside() {
            self.playback.set_aside();
        }
        self.history.begin_lesson(run, title);
        self.selected.select(None);
    }

    /// Switches to another branch. A comparison goes on.
    pub(crate) fn switch(&mut self, to: BranchId) {
        let from = self.history.branches().current();
        let Some(was_playing) = self.history.switch(to) else {
            return;
        };
        self.playback.play(was_playing || self.playback.playing());
        if let Some(other) = self.history.compared().map(|compare| compare.other) {
            self.compare_with(if other == to { from } else { other });
        } else {
            let text = texts::switched(&self.history.branches().name(to));
            self.narration.notify(text, &[Offer::PreviousBranch]);
        }
    }

    pub fn compare_with(&mut self, other: BranchId) {
        if self.history.compare_with(other, self.narration.feed_details()) {
            self.narration.dismiss();
        }
    }
}
