//! Saves the lab in the browser's storage: among the recent runs, for the next visit, and for a reload of its tab.

use crate::Lab;
use crate::narration::notices::Offer;
use crate::playback::clock::Speed;
use crate::saved::SavedRun;
use crate::visit::host::{Host, Timer};
use crate::visit::recent::{self, Recent, upgrade};
use crate::visit::start::Start;
use crate::visit::texts;
use raft_sim::{EventId, Instant, Recording, Run};
use std::cell::Cell;
use std::rc::Rc;

/// All tabs share the run that was saved last. For a reload, each has its own under the same key, or an empty text.
const LAST_RUN_KEY: &str = "raftarium.run";
/// [`Autosave::base`] of the tab's own run, or an empty text.
const BASE_KEY: &str = "raftarium.run-base";
/// Keeps a visit from restoring the last run. It is `1` after a crash, and the time at which a restore began during one.
pub const CRASH_MARK_KEY: &str = "raftarium.trial";

const SAVE_DELAY_MILLIS: i32 = 1_000;
/// Time after which a restored run is considered safe, because it has not crashed the page.
const CRASH_MARK_MILLIS: i32 = 1_500;
/// All tabs share the mark. One that is younger than this belongs to a tab that may still be at work.
const OTHER_TAB_MILLIS: u64 = 10_000;

/// What could not be stored.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Failure {
    Run,
    Words,
}

/// It has cells because a page that closes can save only through a shared reference.
pub struct Autosave {
    /// The lab of the last visit or a recent one, until it is restored. Meanwhile nothing is saved.
    pub(super) last: Option<Box<SavedRun>>,
    base_of_last: Option<u64>,
    /// Start time of the lab's run, which identifies it among the recent runs.
    started_at: Cell<u64>,
    /// The digest of that recent run when this tab last read or wrote it. If it has another now, another tab has changed it.
    base: Cell<Option<u64>>,
    /// `true` if the user has changed some words since the last save.
    is_edited: Cell<bool>,
    /// Until it is reported.
    failure: Cell<Option<Failure>>,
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
        let (text, base_of_last) = read_last(&*host);
        let last = text.as_deref().and_then(SavedRun::read);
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
            base_of_last,
            started_at: Cell::new(host.unix_millis()),
            base: Cell::new(None),
            is_edited: Cell::new(false),
            failure: Cell::new(None),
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

    /// Must be called when the user has changed or deleted some words.
    pub fn edited(&mut self, lab: &Lab) {
        self.is_edited.set(true);
        self.changed(lab);
    }

    /// Gives a new run its own entry in the list of recent runs.
    pub(super) fn new_run(&self) {
        let after_last = self.started_at.get().saturating_add(1);
        self.started_at.set(recent::unused(
            self.host.unix_millis().max(after_last),
            &*self.host,
        ));
        self.base.set(None);
    }

    /// Saves the lab if it is worth keeping. [`Self::report_failure`] tells the user if that fails.
    pub(super) fn save(&self, lab: &Lab) {
        let is_plain = !lab.history().is_worth_keeping()
            || lab.modes().opening.is_untouched_intro(lab.history()) && !lab.history().is_annotated();
        // The lab was saved when the lesson began.
        if !self.enabled
            || self.last.is_some()
            || is_plain
            || lab.cluster().is_real()
            || lab.history().has_runs_aside()
        {
            return;
        }
        let is_edited = self.is_edited.take();
        if self.write(lab, is_edited).is_none() {
            let failure = match is_edited && lab.history().is_annotated() {
                true => Failure::Words,
                false => Failure::Run,
            };
            self.failure.set(self.failure.get().max(Some(failure)));
        }
    }

    /// Says each time that new words could not be stored, and once that a run could not.
    pub(super) fn report_failure(&mut self, lab: &mut Lab) {
        let Some(failure) = self.failure.take() else {
            return;
        };
        let has_warned = std::mem::replace(&mut self.has_warned, true);
        match failure {
            Failure::Words => lab.offer(texts::WORDS_NOT_SAVED, &[Offer::RecentRuns]),
            Failure::Run if has_warned || lab.notice().is_some() => {}
            Failure::Run => lab.offer(texts::NOT_SAVED, &[Offer::Save]),
        }
    }

    /// Returns `None` if the lab could not be stored.
    fn write(&self, lab: &Lab, is_edited: bool) -> Option<()> {
        let host = &*self.host;
        let as_text = || lab.to_saved(self.started_at.get(), &host.query());
        let mut text = as_text()?;
        let saved = SavedRun::read(&text)?;
        let digest = saved.digest();
        let mut stored = recent::get(saved.started_at, host);
        let is_ours = (stored.as_ref()).is_none_or(|stored| Some(stored.digest()) == self.base.get());
        if !is_ours && self.base.get() == Some(digest) {
            // Another tab has gone on with this lab, and ours has nothing to add.
            write_of_tab(&text, self.base.get(), host);
            return Some(());
        }
        // Only the user's own edit removes words from a stored lab.
        if stored
            .take_if(|stored| !is_ours || !is_edited && !saved.has_words_of(stored))
            .is_some()
        {
            self.new_run();
            text = as_text()?;
        }
        let is_stored = recent::put(self.started_at.get(), host.unix_millis(), &text, host);
        if is_stored {
            self.base.set(Some(digest));
            set_last(Some(&text), host);
            if stored.is_none() || is_edited {
                recent::trim(host);
            }
        }
        write_of_tab(&text, self.base.get(), host);
        is_stored.then_some(())
    }

    /// Lets the next visit start afresh. The lab stays among the recent runs.
    pub(super) fn delete_last(&mut self) {
        self.last = None;
        set_last(None, &*self.host);
        write_of_tab("", None, &*self.host);
    }

    /// Makes this recent run the one to restore: paused, where a recording would open.
    pub(super) fn choose(&mut self, mut lab: SavedRun, speed: Speed) {
        lab.at = Instant::ZERO;
        lab.event = None;
        lab.playing = false;
        lab.keeps_failing = false;
        lab.speed = speed;
        self.base_of_last = Some(lab.digest());
        self.last = Some(Box::new(lab));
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
        let is_stored = self.base_of_last == Some(last.digest());
        self.started_at.set(last.started_at);
        self.base.set(self.base_of_last);
        self.is_edited.set(false);
        let was_requested = Start::from_query(&last.address).requests_run;
        lab.restore(last, run, was_requested);
        if !is_stored {
            self.edited(lab);
        }
        self.host.keep_for_crash(lab.history().replayable_recording());
        self.host.set_timer(CRASH_MARK_MILLIS, Timer::RestoreSucceeded);
    }

    pub fn recent(&self) -> Vec<Recent> {
        recent::list(&*self.host)
    }

    /// Removes the recent run with this start time, or all that have no heading.
    pub fn forget_recent(&self, started_at: Option<u64>) {
        recent::remove(started_at, &*self.host);
    }
}

/// Returns the text of the lab that this visit may restore, and its base. From now on, that is the tab's own.
fn read_last(host: &dyn Host) -> (Option<String>, Option<u64>) {
    let adopt = |text: String| upgrade::adopt(text.clone(), host).unwrap_or(text);
    let stored = host.read(LAST_RUN_KEY);
    let shared = stored.clone().map(adopt);
    if shared != stored {
        host.write(LAST_RUN_KEY, shared.as_deref());
    }
    let of_tab = host
        .read_of_tab(LAST_RUN_KEY)
        .map(adopt)
        .filter(|_| host.is_return());
    upgrade::adopt_list(host);
    let base_of_tab = host.read_of_tab(BASE_KEY).filter(|_| of_tab.is_some());
    let text = of_tab.or(shared).filter(|text| !text.is_empty());
    let last = text.as_deref().and_then(SavedRun::read);
    let base = base_of_tab.map_or_else(|| last.as_ref().map(SavedRun::digest), |base| base.parse().ok());
    write_of_tab(last.and(text.as_deref()).unwrap_or_default(), base, host);
    (text, base)
}

/// Stores the lab that the next visit opens. If it does not fit, that visit opens none.
fn set_last(text: Option<&str>, host: &dyn Host) {
    // A tab may still run an earlier release, which has its lab only here.
    let is_free = (host.read(LAST_RUN_KEY)).is_none_or(|last| upgrade::adopt(last, host).is_some());
    if is_free && !host.write(LAST_RUN_KEY, text) {
        host.write(LAST_RUN_KEY, None);
    }
}

fn write_of_tab(text: &str, base: Option<u64>, host: &dyn Host) {
    host.write_of_tab(LAST_RUN_KEY, text);
    host.write_of_tab(BASE_KEY, &base.map(|base| base.to_string()).unwrap_or_default());
}
