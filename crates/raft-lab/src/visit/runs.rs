//! Replaces the run in the lab without losing the user's own. A long recording is loaded in steps.

use crate::Lab;
use crate::history::loading::{Loading, OpenProgress, RecordingDetails};
use crate::modes::challenge;
use crate::modes::place::Watched;
use crate::modes::rewritten::Rewritten;
use crate::narration::notices::Offer;
use crate::visit::autosave::Autosave;
use crate::visit::host::{Host, Timer};
use crate::visit::texts;
use raft_lessons::{Challenge, Verdict};
use raft_narration::format::with_capital;
use raft_narration::i18n::{self, language};
use raft_narration::strip::Strip;
use raft_sim::given::Table;
use raft_sim::link::Link;
use raft_sim::{DifferenceCause, EventId, Recording, Run, Settings};
use std::rc::Rc;

/// A run is opened in steps of this many events. The browser can update the page between two steps.
const EVENTS_PER_STEP: u64 = 20_000;

/// What has been loaded into the lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Loaded {
    LastVisit,
    Recording,
}

pub struct Runs {
    pub autosave: Autosave,
    /// `true` until the page has opened its first address. Until then, the lab's run only holds the place.
    pub(super) is_starting: bool,
    /// The address that has opened the lab's run, until that changes.
    pub(super) link: Option<String>,
    /// The text of the last lesson that the user opened from a file or a link.
    pub(super) lesson: Option<String>,
    /// In an embedded page: whether a run plays as soon as it is loaded.
    pub(super) autoplay: Option<bool>,
    /// `true` from a look at a lesson's step until its run has entered the lab, or is dropped.
    pub(super) has_looked: bool,
    /// The note of the file or the link that is being loaded, and whether to show its step.
    pub(super) of_source: Option<(String, bool)>,
    pub(super) loading: Option<Box<Loading>>,
    pub(super) loaded: Option<Loaded>,
    pub(super) host: Rc<dyn Host>,
}

impl Runs {
    /// Saves the lab, and lets `change` show another run: one of the lab, or that of a lesson.
    pub fn replace<T>(&mut self, lab: &mut Lab, change: impl FnOnce(&mut Lab) -> T) -> T {
        self.finish_restoring(lab);
        if !self.is_starting {
            self.autosave.save(lab);
        }
        let result = change(lab);
        self.has_looked = lab.history().look().is_some();
        if !lab.history().has_runs_aside() {
            self.autosave.new_run();
            lab.leave_opening();
        }
        self.changed(lab);
        result
    }

    /// Like [`Self::replace`], but first returns from a lesson, so that nothing of it gets into the lab.
    pub fn replace_in_lab<T>(&mut self, lab: &mut Lab, change: impl FnOnce(&mut Lab) -> T) -> T {
        self.go_home(lab);
        self.replace(lab, change)
    }

    /// Must be called when the user has changed the run.
    pub fn changed(&mut self, lab: &mut Lab) {
        if !lab.history().has_runs_aside() {
            if std::mem::take(&mut self.has_looked) {
                self.autosave.new_run();
                lab.leave_opening();
            }
            self.unlink(lab);
        }
        self.autosave.changed(lab);
    }

    /// Must be called when the user has changed some words. That takes a lesson's step into the lab, where they are saved.
    pub fn annotated(&mut self, lab: &mut Lab) {
        if self.has_looked {
            lab.keep_looked_at_run();
            self.changed(lab);
        }
        self.autosave.edited(lab);
    }

    pub(super) fn unlink(&mut self, lab: &mut Lab) {
        self.link = None;
        let note = &lab.history().note;
        if !note.is_own && !note.text.is_empty() {
            lab.change(|parts, _| parts.history.set_note(String::new()));
        }
    }

    pub fn restart(&mut self, settings: Settings, seed: u64, lab: &mut Lab) {
        self.replace(lab, |lab| lab.begin(settings, seed));
    }

    /// Starts a run with the same settings and a random seed.
    pub fn reseed(&mut self, lab: &mut Lab) {
        match self.host.new_seed() {
            Some(seed) => self.restart(lab.cluster().settings().clone(), seed, lab),
            None => lab.show_error(texts::NO_ENTROPY),
        }
    }

    /// Lets a cluster with these logs run in the lab.
    pub fn run_table(&mut self, table: &Table, lab: &mut Lab) {
        self.replace_in_lab(lab, |lab| lab.begin_at_table(table));
        // Otherwise a timer could run out before the user has chosen a candidate.
        lab.play(self.autoplay.unwrap_or(false));
        offer_way_back(lab);
    }

    /// Closes the lesson, and keeps its run in the lab.
    pub fn take_over(&mut self, lab: &mut Lab) {
        let own = lab.branches().stored().count() - lab.branches().all().len();
        self.replace(lab, Lab::open_in_lab);
        if own > 0 {
            offer_way_back(lab);
        }
    }

    /// Brings the run of a strip into sight, paused.
    pub fn open_strip(&mut self, strip: &Strip, lab: &mut Lab) {
        let open = |lab: &mut Lab| lab.change(|parts, _| Rewritten::open(parts, strip));
        if strip.answer().is_some() {
            lab.change_logs(|logs, parts| logs.watch(parts, Watched::History));
            lab.play(false);
        } else if strip.is_of(lab.run()) {
            open(lab);
        } else {
            self.replace_in_lab(lab, open);
        }
    }

    /// Returns from a lesson to the lab.
    pub(super) fn go_home(&mut self, lab: &mut Lab) {
        if lab.history().has_runs_aside() {
            self.has_looked = false;
            lab.go_home();
            self.host.keep_for_crash(lab.history().replayable_recording());
        }
    }

    /// Begins to load the lab of the last visit or the chosen recent one, if there is one.
    pub(super) fn restore(&mut self, lab: &mut Lab) {
        if let Some((recording, event)) = self.autosave.begin_restore() {
            self.load(recording, event, lab);
        }
    }

    pub const fn is_loading(&self) -> bool {
        self.loading.is_some()
    }

    pub(super) const fn is_restoring(&self) -> bool {
        self.is_loading() && self.autosave.last.is_some()
    }

    fn finish_restoring(&mut self, lab: &mut Lab) {
        while self.is_restoring() {
            self.load_more(lab);
        }
    }

    /// Opens a recording in the lab: at an event, or else at its first violated invariant or its beginning.
    pub(super) fn open(&mut self, recording: Recording, event: Option<EventId>, lab: &mut Lab) {
        self.finish_restoring(lab);
        self.go_home(lab);
        self.load(recording, event, lab);
    }

    fn load(&mut self, recording: Recording, event: Option<EventId>, lab: &mut Lab) {
        match Loading::new(recording, event) {
            Ok(loading) => self.loading = Some(loading),
            Err(error) => self.fail(&i18n::error_text(&error), lab),
        }
        self.load_more(lab);
    }

    pub(super) fn load_more(&mut self, lab: &mut Lab) {
        let Some(loading) = self.loading.take() else {
            return;
        };
        match loading.step(EVENTS_PER_STEP) {
            Ok(OpenProgress::NotYet(loading)) => {
                lab.notify(i18n::opening(loading.percent()));
                self.loading = Some(loading);
                self.host.set_timer(0, Timer::LoadMore);
            }
            Ok(OpenProgress::Ready(run, recorded)) => match self.autosave.last.take() {
                Some(last) => {
                    let error = lab.notice().filter(|notice| notice.is_error).cloned();
                    self.autosave.restore(*last, *run, lab);
                    lab.set_notice(error);
                    if self.is_starting {
                        self.loaded = Some(Loaded::LastVisit);
                    } else {
                        self.loaded = Some(Loaded::Recording);
                        self.autosave.changed(lab);
                    }
                }
                None => self.show(*run, *recorded, lab),
            },
            Err(error) => self.fail(&i18n::error_text(&error), lab),
        }
    }

    fn show(
        &mut self,
        run: Run,
        RecordingDetails {
            recording,
            difference,
        }: RecordingDetails,
        lab: &mut Lab,
    ) {
        let cause = difference.as_ref().map(|difference| difference.cause);
        // It belongs to the new run, so it must outlast the change.
        let link = self.link.take();
        self.replace(lab, |lab| {
            lab.show_opened_run(run, cause == Some(DifferenceCause::OtherVersion));
        });
        (self.link, self.loaded) = (link, Some(Loaded::Recording));
        if let Some(difference) = difference.filter(|_| cause == Some(DifferenceCause::Edited)) {
            let offers = lab.notice().map_or(&[][..], |notice| notice.offers);
            lab.offer(with_capital(&i18n::error_text(&difference)) + ".", offers);
            lab.change(|parts, _| parts.narration.keep_notice());
        }
        let own = self
            .lesson
            .as_deref()
            .and_then(|text| Challenge::parse(text).ok());
        if let Some((challenge, Verdict::Solved { moves, .. })) = challenge::judge_recording(&recording, own)
        {
            let title = challenge.title.plain(language());
            lab.notify(texts::solves_challenge(&title, moves, challenge.par));
        }
        self.show_linked_moment(lab);
        if let Some((note, shows_step)) = self.of_source.take() {
            lab.change(|parts, _| parts.history.show_opened_note(note));
            if shows_step {
                lab.show_step();
            }
        }
        lab.play(self.autoplay.unwrap_or(false));
    }

    /// Shows the latest event as a step, or a later instant, if the link asks for that.
    pub(super) fn show_linked_moment(&self, lab: &mut Lab) {
        let Some(link) = &self.link else { return };
        if Link::shows_step(link) {
            lab.show_step();
        } else if let Some(at) = Link::instant_in(link).filter(|at| *at > lab.now()) {
            lab.seek(at);
        }
    }

    /// Stops loading, and continues with the current run. A saved run stays in the browser: the next visit opens it,
    /// unless the user works in another one.
    pub(super) fn cancel(&mut self, lab: &mut Lab) {
        (self.loading, self.of_source, self.autosave.last) = (None, None, None);
        self.unlink(lab);
    }

    fn fail(&mut self, error: &str, lab: &mut Lab) {
        if self.autosave.last.take().is_some() {
            if self.is_starting {
                self.autosave.delete_last();
            }
            return lab.show_error(texts::SAVED_UNREADABLE);
        }
        self.cancel(lab);
        lab.show_error(error);
    }
}

fn offer_way_back(lab: &mut Lab) {
    if lab.branches().previous().is_some() {
        lab.offer(texts::CARRIED_OVER, &[Offer::PreviousBranch]);
    }
}
