//! Loads a recording by replaying it in steps.

use crate::browser::{crash, saved_runs, set_timeout};
use crate::features::request::{Reply, Request};
use crate::features::runs::{Msg, Runs};
use crate::i18n::{self, language};
use raft_lab::Lab;
use raft_lab::format::with_capital;
use raft_lab::history::loading::{Loading, OpenProgress, RecordingDetails};
use raft_lab::modes::challenge;
use raft_lessons::{Challenge, Verdict};
use raft_sim::{DifferenceCause, EventId, Recording, Run};

/// A run is opened in steps of this many events. The browser can update the page between two steps.
const EVENTS_PER_STEP: u64 = 20_000;

impl Runs {
    pub const fn is_loading(&self) -> bool {
        self.loading.is_some()
    }

    /// Returns `true` once the lab has its first run, and no other one is being loaded.
    pub const fn is_ready(&self) -> bool {
        !self.starting && !self.is_loading()
    }

    /// Opens a recording at an event. Without an event, opens it at its first violated invariant, or at its
    /// beginning if it violates none. A short recording opens immediately.
    pub fn open(&mut self, recording: Recording, event: Option<EventId>, lab: &mut Lab) -> Reply {
        // Do not restore the run of the last visit. It stays in the list of recent runs.
        self.autosave.forget_last();
        match Loading::new(recording, event) {
            Ok(replay) => self.loading = Some(replay),
            Err(error) => self.fail(&i18n::error_text(&error), lab),
        }
        self.load_more(lab)
    }

    /// Starts loading the run from the last visit, if there is one.
    pub fn restore_last(&mut self, lab: &mut Lab) {
        let Some((recording, event)) = self.autosave.begin_restore() else {
            return;
        };
        match Loading::new(recording, event) {
            Ok(replay) => self.loading = Some(replay),
            Err(_) => self.drop_last(lab),
        }
        self.restore_more(lab);
    }

    pub(super) fn restore_more(&mut self, lab: &mut Lab) {
        let reply = self.load_more(lab);
        debug_assert!(
            reply.requests.is_empty(),
            "a restored run needs nothing from the shell"
        );
    }

    pub(super) fn load_more(&mut self, lab: &mut Lab) -> Reply {
        let Some(replay) = self.loading.take() else {
            return Reply::RENDER;
        };
        match replay.step(EVENTS_PER_STEP) {
            Ok(OpenProgress::NotYet(replay)) => {
                lab.notify(i18n::opening(replay.percent()));
                self.loading = Some(replay);
                let send = self.send.clone();
                set_timeout(0, move || send.emit(Msg::LoadMore));
            }
            Ok(OpenProgress::Ready(run, recorded)) => {
                self.starting = false;
                if let Some(run) = self.autosave.restore(*run, lab) {
                    self.show(run, *recorded, lab);
                    return Request::Loaded.into();
                }
            }
            Err(_) if self.autosave.has_last() => self.drop_last(lab),
            Err(error) => self.fail(&i18n::error_text(&error), lab),
        }
        Reply::RENDER
    }

    fn show(&mut self, run: Run, recorded: RecordingDetails, lab: &mut Lab) {
        let RecordingDetails {
            recording,
            difference,
        } = recorded;
        let cause = difference.as_ref().map(|difference| difference.cause);
        lab.show_opened_run(run, cause == Some(DifferenceCause::OtherVersion));
        if let Some(difference) = difference.filter(|_| cause == Some(DifferenceCause::Edited)) {
            let offers = lab.notice().map_or(&[][..], |notice| notice.offers);
            let text = with_capital(&i18n::error_text(&difference));
            lab.offer(text + ".", offers);
        }
        notify_if_solved(&recording, self.lesson.as_deref(), lab);
        if let Some(autoplay) = self.autoplay {
            lab.play(autoplay);
        }
        self.after_new_run(lab);
        crash::set_recording(Some(recording));
        self.autosave.schedule();
    }

    /// Stops loading, and continues with the current run. A saved run stays in the browser: the next visit
    /// opens it, unless the user works in another one.
    pub fn cancel(&mut self, lab: &mut Lab) {
        self.autosave.forget_last();
        self.keep_current(lab);
    }

    pub(super) fn fail(&mut self, error: &str, lab: &mut Lab) {
        self.cancel(lab);
        lab.show_error(error);
    }

    /// Continues with the current run. At the start of a visit, lets it play.
    pub fn keep_current(&mut self, lab: &mut Lab) {
        self.loading = None;
        self.unlink(lab);
        if std::mem::take(&mut self.starting) {
            lab.play(self.autoplay.unwrap_or(true));
        }
    }

    /// Deletes the saved run from the last visit, because it cannot be opened, and continues with the current
    /// run.
    fn drop_last(&mut self, lab: &mut Lab) {
        self.autosave.forget_last();
        saved_runs::save_run(None);
        self.starting = false;
        lab.play(true);
        lab.show_error(i18n::SAVED_UNREADABLE);
    }
}

/// Informs the user if an opened run solves a challenge: a built-in one, or the user's own `lesson`.
fn notify_if_solved(recording: &Recording, lesson: Option<&str>, lab: &mut Lab) {
    let own = lesson.and_then(|text| Challenge::parse(text).ok());
    if let Some((challenge, Verdict::Solved { moves, .. })) = challenge::judge_recording(recording, own) {
        let title = challenge.title.plain(language());
        lab.notify(i18n::solves_challenge(&title, moves, challenge.par));
    }
}
