//! Starts, opens, switches, deletes and saves runs.

use crate::history::branches::BranchId;
use crate::lab::Lab;
use crate::modes::real::Real;
use crate::narration::notices::Offer;
use crate::parts::Parts;
use crate::playback::clock::Speed;
use crate::saved::{self, SavedRun};
use crate::texts;
use raft_narration::conditions::deviations::Deviations;
use raft_narration::conditions::variant::Variant;
use raft_narration::conditions::{self, default_run};
use raft_narration::i18n;
use raft_sim::given::Table;
use raft_sim::{Recording, ReplayError, Run, Settings};

impl Lab {
    /// Drops all runs, and starts that of the opening.
    pub fn start_fresh(&mut self) {
        self.change(|parts, modes| {
            *parts = Parts::new(default_run::start(), Speed::AUTO);
            parts.history.skip_initial_wait();
            modes.real = Real::default();
            modes.failing.switch(false);
            modes.opening.begin(true);
        });
    }

    /// Starts another run as a new branch. It gets the conditions that the user has set for links, disks,
    /// clocks and timeouts.
    pub fn begin(&mut self, settings: Settings, seed: u64) {
        self.begin_with(Variant::of(self.cluster()), settings, seed, true);
    }

    /// Restarts the run with its original settings and seed, without the conditions that the user has set
    /// during the run.
    pub fn reset(&mut self) {
        let cluster = self.cluster();
        self.begin_with(
            Variant::of(cluster),
            cluster.settings().clone(),
            cluster.seed(),
            false,
        );
    }

    pub(crate) fn begin_with(
        &mut self,
        variant: Variant,
        settings: Settings,
        seed: u64,
        keeps_conditions: bool,
    ) {
        self.keep_looked_at_run();
        // The timeouts of a proof are not the user's.
        let is_proof = self.modes.logs().is_some() || self.modes.given.panels(self.history()).is_some();
        let same_seed = seed == self.cluster().seed();
        let (run, has_conditions) = match conditions::next_run(
            self.cluster(),
            variant,
            settings,
            seed,
            keeps_conditions && !is_proof,
        ) {
            Ok(next) => next,
            Err(error) => return self.show_error(i18n::error_text(&error)),
        };
        let conditions_kept = (has_conditions && !is_proof).then_some(keeps_conditions);
        let is_client_resting = self.modes.opening.resting_client.rests_in(self.run());
        self.change(|parts, modes| {
            modes.opening.resting_client.set(run.cluster(), is_client_resting);
            let way_back = parts.start_run(run);
            let branches = parts.history.branches();
            let old = branches
                .previous()
                .filter(|_| !way_back.is_empty())
                .map(|id| branches.name(id));
            if old.is_some() || conditions_kept.is_some() {
                parts.narration.notify(
                    texts::run_begun(old.as_deref(), same_seed, conditions_kept),
                    way_back,
                );
            }
        });
    }

    /// Starts a run from these logs as a new branch. The user's Raft stays.
    pub(crate) fn begin_at_table(&mut self, table: &Table) {
        let deviations = match self.cluster().is_real() {
            true => Deviations::default(),
            false => Deviations::of(self.cluster()),
        };
        let variant = self.history().preferred_variant.unwrap_or(Variant::Figure2Only);
        let run = deviations.start_at(table, variant);
        self.change(|parts, _| parts.start_run(run));
    }

    /// Opens a recording as a new branch, paused. If the recording is invalid, the lab does not change.
    pub fn open(&mut self, recording: &Recording) -> Result<(), ReplayError> {
        let run = Run::open(recording)?;
        self.change(|parts, _| parts.start_run(run));
        self.play(false);
        Ok(())
    }

    /// Shows an opened run as a new branch, paused at its current instant. `of_another_core` is `true` if
    /// another version of the Raft core made the recording, and the run differs from the original one. A
    /// notice then says so.
    pub fn show_opened_run(&mut self, run: Run, of_another_core: bool) {
        self.change(|parts, _| {
            let way_back = parts.start_run(run);
            parts.playback.play(false);
            if of_another_core {
                parts.narration.notify(i18n::OPENED_OF_ANOTHER_CORE, way_back);
                parts.narration.keep_notice();
            } else if !way_back.is_empty() {
                parts.narration.notify(i18n::RECORDING_OPENED, way_back);
            }
        });
    }

    /// Switches to another branch. The current instant stays the same, unless that branch ends earlier.
    pub fn switch(&mut self, to: BranchId) {
        self.change(|parts, _| parts.switch(to));
    }

    pub fn switch_back(&mut self) {
        if let Some(previous) = self.branches().previous() {
            self.switch(previous);
        }
    }

    /// Deletes a branch unless it is the last one. If it is the current one, switches to another branch first.
    pub fn delete_branch(&mut self, id: BranchId) {
        if self.branches().all().len() < 2 {
            return;
        }
        let is_current = id == self.branches().current();
        if is_current
            || self
                .history()
                .compared()
                .is_some_and(|compare| compare.other == id)
        {
            self.stop_comparing();
        }
        if is_current {
            self.switch_back();
        }
        self.change(|parts, _| {
            if let Some(name) = parts.history.branches_mut().delete(id) {
                parts
                    .narration
                    .notify(texts::branch_deleted(&name), &[Offer::UndoDelete]);
            }
        });
    }

    pub(crate) fn undo_delete(&mut self) {
        if let Some(id) = self.change(|parts, _| parts.history.branches_mut().undo_delete()) {
            self.notify(texts::branch_restored(&self.branches().name(id)));
        }
    }

    /// Ends the comparison. Returns `true` if there was one.
    pub fn stop_comparing(&mut self) -> bool {
        self.change(|parts, _| parts.history.stop_comparing())
    }

    /// Compares with the branch that was shown before, or ends the comparison.
    pub(crate) fn toggle_compare(&mut self) {
        if !self.stop_comparing()
            && let Some(previous) = self.branches().previous()
        {
            self.change(|parts, _| parts.compare_with(previous));
        }
    }

    /// Saves the current moment for a lesson, with its caption. Returns `false` if it cannot be saved.
    pub fn keep_moment(&mut self) -> bool {
        // A lesson's run is dropped when the lesson closes.
        if self.is_in_lesson() {
            self.offer(texts::MOMENTS_NEED_LAB, &[Offer::OpenInLab]);
            return false;
        }
        let caption = self.caption();
        self.keep_looked_at_run();
        self.change(|parts, _| parts.history.keep_moment(&caption.says))
    }

    /// Returns the text that the browser stores until the next visit. A lesson has none.
    pub fn to_saved(&self, started_at: u64, address: &str) -> Option<String> {
        let mut text =
            saved::write(&self.parts, started_at, address).filter(|_| !self.history().has_runs_aside())?;
        if self.modes.failing.is_on() {
            text += saved::KEEPS_FAILING;
        }
        Some(text)
    }

    /// Restores a saved lab. `run` is the run of its current branch, opened at the saved event.
    /// `was_requested` is `true` if its address has asked for a certain run.
    pub fn restore(&mut self, saved: SavedRun, run: Run, was_requested: bool) {
        let keeps_failing = saved.keeps_failing;
        let is_of_bare_address = !was_requested && default_run::has_its_settings(run.cluster());
        self.change(|parts, _| saved.restore(run, parts));
        self.change(|parts, modes| {
            modes.failing.switch(keeps_failing);
            let cluster = parts.history.cluster();
            modes.opening.resting_client.set(cluster, is_of_bare_address);
        });
    }
}
