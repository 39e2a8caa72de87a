//! Saves the lab and the recent runs in the browser's storage.

use crate::Lab;
use crate::narration::notices::Offer;
use crate::playback::clock::Speed;
use crate::saved::{Recent, SavedRun, read_recent, remember, write_recent};
use crate::visit::host::{Host, Timer};
use crate::visit::start::Start;
use crate::visit::texts;
use raft_sim::{EventId, Recording, Run};
use std::rc::Rc;

/// All tabs share the run that was saved last. For a reload, each has its own under the same key, or an empty text.
const LAST_RUN_KEY: &str = "raftarium.run";
const RECENT_RUNS_KEY: &str = "raftarium.recent";
/// Keeps a visit from restoring the last run. It is `1` after a crash, and the time at which a restore began during one.
pub const CRASH_MARK_KEY: &str = "raftarium.trial";

const SAVE_DELAY_MILLIS: i32 = 1_000;
/// Time after which a restored run is considered safe, because it has not crashed the page.
const CRASH_MARK_MILLIS: i32 = 1_500;
/// All tabs share the mark. One that is younger than this belongs to a tab that may still be at work.
const OTHER_TAB_MILLIS: u64 = 10_000;

pub struct Autosave {
    /// The lab of the last visit, until it is restored. Meanwhile its saved copy is not overwritten.
    pub(super) last: Option<Box<SavedRun>>,
    /// Start time of the lab's run, which identifies it among the recent runs.
    started_at: u64,
    pub(super) is_scheduled: bool,
    /// `true` once the page has reported that it cannot save runs.
    has_warned: bool,
    /// `false` in an embedded page and in a page that watches a real cluster.
    pub enabled: bool,
    host: Rc<dyn Host>,
}

impl Autosave {
    /// Loads the run from the last visit, unless this run crashed the page. If the address asks for a run, the saved one is
    /// loaded only on a return to the same address.
    pub(super) fn load(start: &Start, lab: &mut Lab, host: Rc<dyn Host>) -> Self {
        let is_young = |time: u64| host.unix_millis().abs_diff(time) < OTHER_TAB_MILLIS;
        let crashed = (host.read(CRASH_MARK_KEY)).is_some_and(|mark| !mark.parse().is_ok_and(is_young));
        if crashed {
            host.write(CRASH_MARK_KEY, None);
        }
        let of_tab = host.read_of_tab(LAST_RUN_KEY).filter(|_| host.is_return());
        let text = (of_tab.or_else(|| host.read(LAST_RUN_KEY))).filter(|text| !text.is_empty());
        let last = text.as_deref().and_then(SavedRun::read);
        host.write_of_tab(
            LAST_RUN_KEY,
            last.as_ref().and(text.as_deref()).unwrap_or_default(),
        );
        if crashed && text.is_some() {
            lab.offer(texts::SAVED_AFTER_CRASH, &[Offer::RecentRuns]);
        } else if text.is_some() && last.is_none() {
            host.write(LAST_RUN_KEY, None);
            lab.show_error(texts::SAVED_UNREADABLE);
        }
        let is_return_to = |last: &SavedRun| host.is_return() && last.address == host.query();
        let is_requested = start.requests_run || start.live.is_some();
        let mut last = last.filter(|last| !crashed && (!is_requested || is_return_to(last)));
        if let Some(last) = &mut last {
            // After a reload, the speed chosen on the page is kept. Otherwise, the speed in the address applies.
            last.speed = start.speed.filter(|_| !is_return_to(last)).unwrap_or(last.speed);
            // Earlier releases saved their default speed although nobody had chosen it.
            if (last.speed, lab.speed()) == (Speed::default(), Speed::AUTO) {
                last.speed = Speed::AUTO;
            }
        }
        Self {
            last: last.map(Box::new),
            started_at: host.unix_millis(),
            is_scheduled: false,
            has_warned: false,
            enabled: start.embed.is_none() && start.live.is_none(),
            host,
        }
    }

    /// Must be called after each change of the run.
    pub fn changed(&mut self, lab: &Lab) {
        self.host.keep_for_crash(lab.history().replayable_recording());
        if self.enabled && !std::mem::replace(&mut self.is_scheduled, true) {
            self.host.set_timer(SAVE_DELAY_MILLIS, Timer::Save);
        }
    }

    /// Gives a new run its own entry in the list of recent runs.
    pub(super) fn new_run(&mut self) {
        self.started_at = self.host.unix_millis().max(self.started_at.saturating_add(1));
    }

    /// Saves the lab, and says once if that fails.
    pub(super) fn save(&mut self, lab: &mut Lab) {
        if !self.write(lab) && !std::mem::replace(&mut self.has_warned, true) && lab.notice().is_none() {
            lab.offer(texts::NOT_SAVED, &[Offer::Save]);
        }
    }

    /// Returns `false` if the run is worth keeping and could not be stored.
    pub(super) fn write(&self, lab: &Lab) -> bool {
        let is_plain = !lab.history().is_worth_keeping()
            || lab.modes().opening.is_untouched_intro(lab.history()) && !lab.history().is_annotated();
        // The lab was saved when the lesson began.
        if !self.enabled
            || self.last.is_some()
            || is_plain
            || lab.cluster().is_real()
            || lab.history().has_runs_aside()
        {
            return true;
        }
        let text = lab.to_saved(self.started_at, &self.host.query());
        let is_saved = text.is_some_and(|text| {
            self.host.write_of_tab(LAST_RUN_KEY, &text);
            self.host.write(LAST_RUN_KEY, Some(&text))
        });
        if let Some(run) = Recent::of(&lab.recording(), self.started_at) {
            let mut list = self.recent();
            remember(&mut list, run);
            self.host.write(RECENT_RUNS_KEY, Some(&write_recent(&list)));
        }
        is_saved
    }

    /// Deletes the saved lab. Its run stays among the recent ones.
    pub(super) fn delete_last(&mut self) {
        self.last = None;
        self.host.write(LAST_RUN_KEY, None);
        self.host.write_of_tab(LAST_RUN_KEY, "");
    }

    /// Returns the run from the last visit and its event. If the page crashes from now on, the next visit does not restore it.
    pub(super) fn begin_restore(&self) -> Option<(Recording, Option<EventId>)> {
        let last = self.last.as_ref()?;
        let recording = last.recording()?.clone();
        // An earlier mark keeps its time, or quick reloads would never get past a run that ends the tab.
        if self.host.read(CRASH_MARK_KEY).is_none() {
            self.host
                .write(CRASH_MARK_KEY, Some(&self.host.unix_millis().to_string()));
        }
        Some((recording, last.event))
    }

    /// `run` is the current branch of `last`, opened at its event.
    pub(super) fn restore(&mut self, last: SavedRun, run: Run, lab: &mut Lab) {
        self.started_at = last.started_at;
        lab.restore(last, run);
        self.host.keep_for_crash(lab.history().replayable_recording());
        self.host.set_timer(CRASH_MARK_MILLIS, Timer::RestoreSucceeded);
    }

    /// Returns the recent runs, the latest first.
    pub fn recent(&self) -> Vec<Recent> {
        read_recent(&self.host.read(RECENT_RUNS_KEY).unwrap_or_default())
    }

    /// Removes the recent run with this start time, or all of them.
    pub fn forget_recent(&self, started_at: Option<u64>) {
        let mut list = self.recent();
        list.retain(|run| started_at.is_some_and(|started_at| run.started_at != started_at));
        self.host.write(
            RECENT_RUNS_KEY,
            (!list.is_empty()).then(|| write_recent(&list)).as_deref(),
        );
    }
}
