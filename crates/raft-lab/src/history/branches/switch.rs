//! Creates, switches, deletes and restores branches. An action at an earlier moment of a run starts a new branch.

use crate::history::History;
use crate::history::branches::{BranchId, Branches, INACTIVE_BRANCH_CHECKPOINTS};
use raft_narration::conditions::variant::without_choice;
use raft_narration::conditions::{START_WRITING, default_run, sets_conditions, starts_writing};
use raft_sim::{ActError, Action, EventId, Place, Run, Stamp};

/// An action that the simulator has performed.
#[derive(Debug)]
pub(crate) struct Acted {
    pub(crate) event: EventId,
    /// Where the run was before it.
    pub(crate) before: Place,
    /// The branch that keeps the run without the action, if the action has started a new one.
    pub(crate) left_branch: Option<BranchId>,
    /// `true` if the action has turned the replay of a real cluster into a simulation.
    pub(crate) has_left_replay: bool,
    /// The name of a branch that was deleted to make room.
    pub(crate) evicted: Option<String>,
}

impl History {
    #[cfg(test)]
    pub(crate) fn run_of(&self, id: BranchId) -> Option<&Run> {
        Some(self.branches.get(id)?.run().unwrap_or(&self.run))
    }

    /// Performs an action. It only extends a simulated run at its end. Anywhere else, the old run stays as a branch.
    pub(crate) fn act(&mut self, action: Action) -> Result<Acted, ActError> {
        self.act_with(|run, keeps_rules| default_run::act(run, action, keeps_rules))
    }

    /// Like [`Self::act`], but starts the client at the same instant. That comes first, so the action is the news.
    pub(crate) fn start_writing_and_act(&mut self, action: Action) -> Result<Acted, ActError> {
        // A refused action must leave the run as it is.
        self.cluster().clone().act(action.clone())?;
        self.act_with(|run, keeps_rules| {
            run.act(START_WRITING)?;
            default_run::act(run, action, keeps_rules)
        })
    }

    fn act_with(
        &mut self,
        act: impl FnOnce(&mut Run, bool) -> Result<EventId, ActError>,
    ) -> Result<Acted, ActError> {
        let (at, before, branch) = (self.run.position(), self.run.place(), self.branches.current());
        let has_left_replay = self.cluster().follows_tapes();
        let stays = !self.run.is_at_end() || has_left_replay;
        let old = stays.then(|| self.run.thinned(INACTIVE_BRANCH_CHECKPOINTS));
        let event = act(&mut self.run, self.keeps_rules)?;
        let evicted = old.and_then(|old| {
            let mut shared = self.moments().to_vec();
            shared.retain(|moment| moment.event < event && moment.at <= at.at);
            let evicted = self.fork(old, at);
            self.branches.set_moments(shared);
            evicted
        });
        self.restart_comparison();
        Ok(Acted {
            event,
            before,
            left_branch: stays.then_some(branch),
            has_left_replay,
            evicted,
        })
    }

    /// Keeps `old` as a branch, from which the current run has split off at `at`. Returns the name of a branch that was
    /// deleted to make room.
    pub(crate) fn fork(&mut self, old: Run, at: Stamp) -> Option<String> {
        self.branches.fork(old, at)
    }

    /// Returns `true` if the run has had no leader yet, and the user has only set conditions.
    pub(crate) fn is_idle(&self) -> bool {
        let mut actions = without_choice(self.run.actions());
        let has_begun =
            !self.run.timeline().reigns.is_empty() || self.cluster().is_real() || self.has_words();
        !has_begun && actions.all(|done| sets_conditions(&done.action) || starts_writing(&done.action))
    }

    /// Replaces the run with one that has no parent branch, and closes the lesson. The old run stays as a branch,
    /// unless it is idle. Returns the name of a branch that was deleted to make room.
    pub(crate) fn start_root_branch(&mut self, run: Run, was_playing: bool) -> Option<String> {
        self.stop_comparing();
        self.leave_lesson();
        let stays = !self.is_idle();
        let before = self.replace(run);
        self.branches
            .start_root_branch(stays.then_some(before), was_playing)
    }

    /// Replaces the run and all branches.
    pub(crate) fn replace_all(&mut self, run: Run, branches: Branches) {
        self.replace(run);
        (self.branches, self.compare, self.own) = (branches, None, None);
    }

    /// Switches to another branch, and closes the lesson. The instant stays the same, unless that branch ends earlier.
    /// Returns whether it was playing when the user left it, or `None` if there is nothing to switch to.
    pub(crate) fn switch(&mut self, to: BranchId) -> Option<bool> {
        self.branches.get(to)?.run()?;
        self.leave_lesson();
        self.mark_new_run();
        let now = self.now();
        Some(self.branches.switch(to, |mut run| {
            // `end` is the end of the branch's recording, even if the branch has not been played that far yet.
            run.seek(now.min(run.end()));
            run.recollect();
            std::mem::replace(&mut self.run, run)
        }))
    }

    /// Renames a branch. An empty name restores the default one.
    pub fn rename_branch(&mut self, id: BranchId, name: &str) {
        self.branches.rename(id, name, true);
    }

    pub(crate) fn rename_current(&mut self, name: &str) {
        self.branches.rename(self.branches.current(), name, false);
    }

    pub(crate) const fn branches_mut(&mut self) -> &mut Branches {
        &mut self.branches
    }
}
