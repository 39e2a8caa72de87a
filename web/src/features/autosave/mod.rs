//! Saves the current run and the recent runs in the browser's storage.

pub mod recent;
pub mod texts;

use crate::browser::{self, crash, saved_runs, set_timeout};
use crate::features::autosave::recent::RecentRuns;
use crate::features::page::Page;
use crate::i18n;
use raft_lab::Lab;
use raft_lab::narration::notices::Offer;
use raft_lab::playback::clock::Speed;
use raft_lab::saved::{Recent, SavedRun, read_recent, remember, write_recent};
use raft_sim::{EventId, Recording, Run};
use yew::prelude::*;

/// Delay between a change of the run and saving the run.
const SAVE_DELAY_MILLIS: i32 = 1_000;
/// Time after which a restored run is considered safe, because it has not crashed the page.
const CRASH_MARK_MILLIS: i32 = 1_500;

#[derive(Clone, Copy, Debug)]
pub enum Msg {
    /// Save the current run.
    Write,
    /// Allow the next visit to restore the run, because it has not crashed the page.
    RestoreSucceeded,
    /// Open a recent run, identified by its start time.
    Open(u64),
    /// Remove a recent run, identified by its start time.
    Forget(u64),
    /// Remove all recent runs.
    ForgetAll,
}

/// State for saving and restoring runs.
#[derive(Debug)]
pub struct Autosave {
    /// The run from the last visit, until it is restored.
    last: Option<Box<SavedRun>>,
    /// Start time of the current run, which identifies it among the recent runs.
    started_at: u64,
    /// While a lesson or a gallery card is shown: start time of the run to which the user returns afterwards.
    own_start_time: Option<u64>,
    /// `true` while a save is scheduled.
    save_scheduled: bool,
    /// `true` once the page has reported that it cannot save runs.
    warned: bool,
    /// `false` in an embedded page and in a page that watches a real cluster.
    pub enabled: bool,
    send: Callback<Msg>,
}

impl Autosave {
    /// Loads the run from the last visit, unless this run crashed the page. If the address asks for a run,
    /// the saved run is loaded only after a reload of the same address.
    pub fn load(requested: bool, speed: Option<Speed>, lab: &mut Lab, send: Callback<Msg>) -> Self {
        let crashed = saved_runs::take_crash_mark();
        let text = saved_runs::run();
        let last = text.as_deref().and_then(SavedRun::read);
        if crashed && text.is_some() {
            lab.offer(texts::SAVED_AFTER_CRASH, &[Offer::RecentRuns]);
        } else if text.is_some() && last.is_none() {
            saved_runs::save_run(None);
            lab.show_error(i18n::SAVED_UNREADABLE);
        }
        let is_reload_of = |last: &SavedRun| saved_runs::is_reload() && last.address == browser::query();
        let mut last = last.filter(|last| !crashed && (!requested || is_reload_of(last)));
        // After a reload, the speed chosen on the page is kept. Otherwise, the speed in the address applies.
        if let (Some(last), Some(speed)) = (&mut last, speed)
            && !is_reload_of(last)
        {
            last.speed = speed;
        }
        // Earlier releases saved their default speed although nobody had chosen it.
        if let Some(last) = &mut last
            && (last.speed, lab.speed()) == (Speed::default(), Speed::AUTO)
        {
            last.speed = Speed::AUTO;
        }
        Self {
            last: last.map(Box::new),
            started_at: saved_runs::unix_millis(),
            own_start_time: None,
            save_scheduled: false,
            warned: false,
            enabled: true,
            send,
        }
    }

    /// Returns `true` if there is a run from the last visit to restore.
    pub const fn has_last(&self) -> bool {
        self.last.is_some()
    }

    pub fn last_recording(&self) -> Option<&Recording> {
        self.last.as_ref()?.recording()
    }

    pub fn forget_last(&mut self) {
        self.last = None;
    }

    /// Handles a message, but leaves saving and opening to `Runs`, which knows when they are safe.
    pub fn update(&mut self, msg: Msg) {
        match msg {
            Msg::Write => self.save_scheduled = false,
            Msg::RestoreSucceeded => saved_runs::set_crash_mark(false),
            Msg::Forget(started_at) => {
                let mut list = recent();
                list.retain(|run| run.started_at != started_at);
                saved_runs::save_recent(&write_recent(&list));
            }
            Msg::ForgetAll => saved_runs::save_recent(""),
            Msg::Open(_) => {}
        }
    }

    /// Must be called after each change of the run: schedules saving it, and stores its recording for the
    /// error page.
    pub fn changed(&mut self, lab: &Lab) {
        crash::set_recording(lab.history().replayable_recording());
        self.schedule();
    }

    pub fn schedule(&mut self) {
        if self.enabled && !std::mem::replace(&mut self.save_scheduled, true) {
            let send = self.send.clone();
            set_timeout(SAVE_DELAY_MILLIS, move || send.emit(Msg::Write));
        }
    }

    /// Gives a new run its own entry in the list of recent runs.
    pub fn new_run(&mut self, lab: &Lab) {
        self.own_start_time = lab
            .is_in_lesson()
            .then_some(self.own_start_time.unwrap_or(self.started_at));
        self.started_at = saved_runs::unix_millis().max(self.started_at.saturating_add(1));
    }

    /// Continues the entry of the user's own run, after a lesson or a gallery card.
    pub fn return_to_own(&mut self) {
        self.started_at = self.own_start_time.take().unwrap_or(self.started_at);
    }

    /// Makes the run of a lesson or a gallery card the user's own.
    pub fn adopt(&mut self) {
        self.own_start_time = None;
        self.forget_last();
        self.schedule();
    }

    /// Saves the current run. Returns `true` if there is a new notice to show.
    pub fn save(&mut self, lab: &mut Lab) -> bool {
        // Until the run from the last visit is restored, its saved copy must not be overwritten.
        let has_failed = self.last.is_none() && !self.write(lab);
        let should_warn = has_failed && !std::mem::replace(&mut self.warned, true) && lab.notice().is_none();
        if should_warn {
            lab.offer(texts::NOT_SAVED, &[Offer::Save]);
        }
        should_warn
    }

    /// Returns `false` if the run is worth keeping and could not be stored.
    pub fn write(&self, lab: &Lab) -> bool {
        if !lab.history().is_worth_keeping() || lab.cluster().is_real() {
            return true;
        }
        let own_start_time = self.own_start_time.unwrap_or(self.started_at);
        let text = lab.to_saved(own_start_time, &browser::query());
        let done = text.map_or_else(|| lab.is_in_lesson(), |text| saved_runs::save_run(Some(&text)));
        if let Some(run) = Recent::of(&lab.recording(), self.started_at) {
            let mut list = recent();
            remember(&mut list, run);
            saved_runs::save_recent(&write_recent(&list));
        }
        done
    }

    /// Returns the run from the last visit and its event. If the page crashes from now on, the next visit
    /// does not restore this run.
    pub fn begin_restore(&self) -> Option<(Recording, Option<EventId>)> {
        let last = self.last.as_ref()?;
        let recording = last.recording()?.clone();
        saved_runs::set_crash_mark(true);
        Some((recording, last.event))
    }

    /// Called after `run` was opened. If `run` comes from the last visit, shows it in the lab and returns
    /// `None`. Otherwise, returns `run`.
    pub fn restore(&mut self, run: Run, lab: &mut Lab) -> Option<Run> {
        let Some(last) = self.last.take() else {
            return Some(run);
        };
        self.started_at = last.started_at;
        // If the page shows an error message, for example about an invalid address, keep this message instead
        // of reporting that the run was restored.
        let error_notice = lab.notice().filter(|notice| notice.is_error).cloned();
        lab.restore(*last, run);
        match error_notice {
            Some(notice) => lab.show_error(notice.text),
            None => lab.offer(texts::RUN_RESTORED, &[Offer::StartFresh]),
        }
        crash::set_recording(lab.history().replayable_recording());
        let send = self.send.clone();
        set_timeout(CRASH_MARK_MILLIS, move || {
            send.emit(Msg::RestoreSucceeded);
        });
        None
    }

    /// The dialog that lists the recent runs.
    pub fn view(&self, page: &Page) -> Html {
        html! {
            <RecentRuns list={recent()} onopen={self.send.reform(Msg::Open)} onforget={self.send.reform(Msg::Forget)}
                        onforgetall={self.send.reform(|()| Msg::ForgetAll)} onclose={page.onclose()} />
        }
    }
}

fn recent() -> Vec<Recent> {
    read_recent(&saved_runs::recent())
}

/// Returns the recording of the recent run with this start time.
pub fn recent_run(started_at: u64) -> Option<Recording> {
    recent()
        .into_iter()
        .find(|run| run.started_at == started_at)?
        .recording()
}
