//! Replaces the run in the lab without losing the user's own.

mod address;
pub mod embedding;
pub mod found;
mod load;
pub mod start;

use crate::browser::{self, crash, saved_runs};
use crate::features::autosave::{self, Autosave};
use crate::features::opening;
use crate::features::request::{Reply, Request};
use crate::features::runs::start::Start;
use crate::i18n;
use raft_lab::Lab;
use raft_lab::playback::clock::Speed;
use raft_sim::{Recording, Settings};
use yew::Callback;

#[derive(Clone, Copy, Debug)]
pub enum Msg {
    Autosave(autosave::Msg),
    /// Replay the next part of the recording that is being loaded.
    LoadMore,
}

pub struct Runs {
    pub autosave: Autosave,
    loading: Option<Box<raft_lab::history::loading::Loading>>,
    /// `true` while the page opens its first run, such as the run in the address.
    pub starting: bool,
    /// `true` if the page's address contains a link to the current run.
    pub linked: bool,
    /// The text of the last lesson that the user opened from a file or a link.
    pub lesson: Option<String>,
    /// In an embedded page: whether a run plays as soon as it is loaded.
    pub autoplay: Option<bool>,
    send: Callback<Msg>,
}

impl Runs {
    /// Creates the lab when the page starts. It contains the run to reopen after a crash, the run that the
    /// address asks for, or the run of the opening. If a run from the last visit can be restored, that run later
    /// replaces this one.
    pub(crate) fn start(start: &Start, send: Callback<Msg>) -> (Self, Lab) {
        let has_params =
            start.has_params() || !["", opening::ADDRESS].contains(&&browser::address::fragment()[..]);
        if start.embed.is_some() {
            browser::storage::disable();
        }
        let stored = || Speed::parse(&browser::storage::speed()?).ok();
        let speed = start
            .speed
            .or_else(stored)
            .unwrap_or_else(|| start.default_speed());
        let seed = start.seed.unwrap_or(raft_sim::OPENING_SEED);
        let mut lab = if has_params {
            Lab::new(start.settings.clone(), seed, speed)
                .or_else(|_| Lab::new(Settings::plain(), seed, speed))
                .expect("the usual settings are valid")
        } else {
            Lab::with_default_run(speed)
        };
        if start.writing {
            raft_lab::actions::client::set_writing(&mut lab, true);
        }
        let reopened = browser::storage::take_reopened();
        let requests_run = start.requests_run || start.live.is_some() || reopened.is_some();
        let mut autosave = Autosave::load(requests_run, start.speed, &mut lab, send.reform(Msg::Autosave));
        autosave.enabled = start.embed.is_none() && start.live.is_none();
        if !has_params && reopened.is_none() {
            opening::begin(&mut lab, autosave.last_recording());
        }
        if let Some(text) = reopened {
            autosave.forget_last();
            let opened = Recording::from_json(&text).and_then(|recording| lab.open(&recording));
            match opened {
                Ok(()) => lab.notify(i18n::REOPENED),
                Err(error) => lab.show_error(i18n::error_text(&error)),
            }
        } else if !start.errors.is_empty() {
            lab.show_error(start.errors.join(" "));
        }
        crash::set_recording(lab.history().replayable_recording());
        let autoplay = start.embed.as_ref().map(|embed| embed.autoplay);
        let runs = Self {
            autosave,
            loading: None,
            starting: false,
            linked: false,
            lesson: None,
            autoplay,
            send,
        };
        (runs, lab)
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab) -> Reply {
        let msg = match msg {
            Msg::LoadMore => return self.load_more(lab),
            Msg::Autosave(_) if !self.autosave.enabled => return Reply::NOTHING,
            Msg::Autosave(msg) => msg,
        };
        self.autosave.update(msg);
        match msg {
            autosave::Msg::Write => Reply::render_if(self.save(lab)),
            autosave::Msg::RestoreSucceeded => Reply::NOTHING,
            autosave::Msg::Forget(_) | autosave::Msg::ForgetAll => Reply::RENDER,
            autosave::Msg::Open(started_at) => {
                let close = Reply::from(Request::CloseOverlay);
                let Some(recording) = autosave::recent_run(started_at) else {
                    lab.show_error(i18n::SAVED_UNREADABLE);
                    return close;
                };
                self.save(lab);
                close.and(Request::OpenRun(Box::new(recording), None))
            }
        }
    }

    /// Saves the current run. Returns `true` if there is a new notice to show.
    fn save(&mut self, lab: &mut Lab) -> bool {
        if !self.autosave.enabled || self.starting {
            return false;
        }
        // The user has left the chapter with which the page was opened, and works in a run of their own. This
        // run replaces the one from the last visit.
        if !self.is_loading() && !lab.is_in_lesson() {
            self.autosave.forget_last();
        }
        !lab.modes().opening.is_untouched_intro(lab.history()) && self.autosave.save(lab)
    }

    /// Saves the current run, because the page is about to close.
    pub fn save_before_leaving(&self, lab: &Lab) {
        let waits_for_last = self.autosave.has_last() && (self.is_loading() || lab.is_in_lesson());
        if self.autosave.enabled
            && !self.starting
            && !waits_for_last
            && !lab.modes().opening.is_untouched_intro(lab.history())
        {
            self.autosave.write(lab);
        }
    }

    /// Saves the current run to the list of recent runs. Must be called before another run replaces it.
    pub fn before_new_run(&mut self, lab: &mut Lab) {
        // If the run from the last visit is still being loaded, finish this first. Otherwise, the next run
        // would take its place, and the user could not return to it.
        while self.autosave.has_last() && self.is_loading() {
            self.restore_more(lab);
        }
        self.save(lab);
    }

    /// Puts the user's own run into the lab at once: leaves a lesson, and restores the run of the last visit.
    pub fn settle(&mut self, lab: &mut Lab) {
        self.go_home(lab);
        if self.starting && !self.is_loading() {
            self.restore_last(lab);
        }
        self.before_new_run(lab);
        if !self.is_ready() {
            self.keep_current(lab);
        }
    }

    /// Must be called when a new run has started.
    pub fn after_new_run(&mut self, lab: &mut Lab) {
        self.autosave.new_run(lab);
        opening::leave_run(lab);
    }

    /// Shows the opening. The run in the lab goes on if it is the opening's, and else stays as a branch.
    pub fn show_opening(&mut self, lab: &mut Lab) {
        self.settle(lab);
        self.unlink(lab);
        let branch = lab.branches().current();
        lab.show_opening();
        if lab.branches().current() != branch {
            self.autosave.new_run(lab);
        }
        crash::set_recording(lab.history().replayable_recording());
    }

    /// Starts a run with these settings and this seed.
    pub fn restart(&mut self, settings: Settings, seed: u64, lab: &mut Lab) -> Reply {
        lab.begin(settings, seed);
        self.after_new_run(lab);
        Request::RunChanged.into()
    }

    /// Starts a run with the same settings and a random seed.
    pub fn reseed(&mut self, lab: &mut Lab) -> Reply {
        let Some(seed) = browser::new_seed() else {
            lab.show_error(i18n::NO_ENTROPY);
            return Reply::RENDER;
        };
        self.restart(lab.cluster().settings().clone(), seed, lab)
    }

    /// Returns from a lesson or a gallery card to the run that the lab showed before.
    pub fn go_home(&mut self, lab: &mut Lab) {
        if !lab.is_in_lesson() {
            return;
        }
        self.before_new_run(lab);
        lab.go_home();
        self.autosave.return_to_own();
        crash::set_recording(lab.history().replayable_recording());
        // If the page was opened with a lesson, the run of the last visit must still be restored.
        if self.loading.is_none() {
            self.restore_last(lab);
        }
    }

    /// Closes the lesson or the gallery card, and keeps its run in the lab.
    pub fn take_over(&mut self, lab: &mut Lab) {
        lab.open_in_lab();
        self.autosave.adopt();
        browser::address::set_fragment(None);
    }

    /// Resets the page to its first-visit state. The old run stays among the recent ones.
    pub fn start_fresh(&mut self, lab: &mut Lab) {
        self.save(lab);
        saved_runs::save_run(None);
        lab.start_fresh();
        self.loading = None;
        self.linked = false;
        browser::address::clear();
        self.autosave.new_run(lab);
        crash::set_recording(lab.history().replayable_recording());
    }
}
