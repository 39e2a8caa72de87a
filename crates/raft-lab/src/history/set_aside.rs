//! Sets the user's runs aside while a lesson is open.

use crate::history::branches::{BranchId, INACTIVE_BRANCH_CHECKPOINTS};
use crate::history::{History, Wall};
use raft_sim::Run;

/// The lab shows a lesson's run, but the user has not acted in it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Look {
    /// `true` for a chapter of the tour or a card.
    pub(crate) is_built_in: bool,
}

#[derive(Debug)]
pub(super) struct OwnRuns {
    current: PreviousRun,
    /// All other branches belong to lessons.
    branches: Vec<BranchId>,
    wall: Option<Wall>,
    note: super::Note,
    look: Option<Look>,
}

#[derive(Debug)]
enum PreviousRun {
    /// The run is kept as a branch.
    Branch(BranchId),
    /// The run is not a branch, because the user had not used it yet. It is kept here.
    Run(Box<Run>),
}

impl History {
    /// Returns `true` if a chapter, a challenge or a card is open.
    pub const fn is_in_lesson(&self) -> bool {
        matches!(self.own, Some(OwnRuns { look: None, .. }))
    }

    /// Returns `true` during a lesson, and during a look at one of its steps.
    pub const fn has_runs_aside(&self) -> bool {
        self.own.is_some()
    }

    pub(crate) fn look(&self) -> Option<Look> {
        self.own.as_ref()?.look
    }

    /// Closes the lesson, but keeps its run in sight, and the user's own aside.
    pub(crate) fn begin_look(&mut self, look: Look) {
        if let Some(own) = &mut self.own {
            own.look = Some(look);
        }
        self.mark_new_run();
    }

    /// Starts the run of a lesson. The run of another lesson is dropped, because it can be started again.
    pub(crate) fn begin_lesson(&mut self, run: Run, name: &str) {
        self.stop_comparing();
        let stays = !self.has_runs_aside() && self.is_worth_keeping() && !self.is_idle();
        let wall = self.wall.take();
        let note = std::mem::take(&mut self.note);
        let (before, current) = (self.replace(run), self.branches.current());
        if let Some(own) = &mut self.own {
            own.look = None;
            self.branches.keep_only(&own.branches);
        } else {
            let ids = self.branches.stored().map(|branch| branch.id);
            self.own = Some(OwnRuns {
                branches: ids.filter(|id| stays || *id != current).collect(),
                current: match stays {
                    true => PreviousRun::Branch(current),
                    false => PreviousRun::Run(Box::new(before.thinned(INACTIVE_BRANCH_CHECKPOINTS))),
                },
                wall,
                note,
                look: None,
            });
        }
        self.branches.set_aside(stays.then_some(before), name);
    }

    /// Closes the lesson. Its run stays as a branch, next to the user's own.
    pub(crate) fn leave_lesson(&mut self) {
        if self.own.take().is_some() {
            self.branches.restore_set_aside();
        }
    }

    /// Closes the lesson, drops its runs, and returns to the user's own.
    pub(crate) fn return_from_lesson(&mut self) {
        let Some(own) = self.own.take() else {
            return;
        };
        self.stop_comparing();
        self.branches.keep_only(&own.branches);
        self.branches.restore_set_aside();
        let run = match own.current {
            PreviousRun::Branch(id) => self.branches.go_back_to(id),
            PreviousRun::Run(run) => {
                self.branches.reset_current();
                Some(*run)
            }
        };
        if let Some(mut run) = run {
            run.recollect();
            self.replace(run);
        }
        (self.wall, self.note) = (own.wall, own.note);
    }
}
