//! A search for a run: its request, the worker that executes it, its progress, and the shortest run found so
//! far.
//!
//! The panel that contains the search decides what to search for.

use crate::browser::worker::Worker;
use crate::i18n;
use raft_sim::{EventId, Recording};
use raftarium_finder::{Report, SearchRequest, Stage, after};
use yew::prelude::*;

/// Messages from the worker, each with the number of its search.
pub enum HuntMsg {
    /// The worker has started, or starting it failed.
    Started(u32, Result<Worker, String>),
    /// The worker reports its progress.
    Heard(u32, Report),
}

pub struct Hunt {
    pub order: SearchRequest,
    /// The number of the current search. Messages from earlier searches are ignored.
    serial: u32,
    running: bool,
    worker: Option<Worker>,
    report: Option<Report>,
    /// The shortest run found so far, as JSON.
    recording: Option<String>,
}

impl Hunt {
    /// Creates a search without starting it.
    pub const fn new(order: SearchRequest) -> Self {
        Self {
            order,
            serial: 0,
            running: false,
            worker: None,
            report: None,
            recording: None,
        }
    }

    /// Changes the request. The next search starts again with the first run.
    pub fn choose(&mut self, change: impl FnOnce(&mut SearchRequest)) {
        change(&mut self.order);
        "0".clone_into(&mut self.order.first);
        self.report = None;
        self.recording = None;
    }

    /// Starts the search in a worker. Its messages must be passed to [`Self::hear`].
    pub fn begin<C: Component>(&mut self, ctx: &Context<C>)
    where
        C::Message: From<HuntMsg>,
    {
        self.serial += 1;
        self.running = true;
        self.report = None;
        self.recording = None;
        let (serial, order, link) = (self.serial, self.order.clone(), ctx.link().clone());
        ctx.link().send_future(async move {
            let heard = move |report| link.send_message(HuntMsg::Heard(serial, report));
            HuntMsg::Started(serial, Worker::start(order, heard).await)
        });
    }

    /// Handles a message from the worker. Returns true if anything has changed.
    pub fn hear(&mut self, msg: HuntMsg) -> bool {
        let (HuntMsg::Started(serial, _) | HuntMsg::Heard(serial, _)) = &msg;
        if *serial != self.serial || !self.running {
            return false;
        }
        match msg {
            HuntMsg::Started(_, Ok(worker)) => self.worker = Some(worker),
            HuntMsg::Started(_, Err(fault)) => self.take(Report::failed(fault)),
            HuntMsg::Heard(_, report) => self.take(report),
        }
        true
    }

    fn take(&mut self, mut report: Report) {
        if let Some(recording) = report.recording.take() {
            self.recording = Some(recording);
            self.order.first = after(&report.number);
        }
        let goes_on = matches!(report.stage, Stage::Searching | Stage::Shrinking);
        self.report = Some(report);
        if !goes_on {
            self.stop();
        }
    }

    /// Stops the worker, but keeps the run that it has found.
    pub fn stop(&mut self) {
        self.running = false;
        self.worker = None;
    }

    pub const fn running(&self) -> bool {
        self.running
    }

    pub const fn has_found(&self) -> bool {
        self.recording.is_some()
    }

    /// Returns the run that was found, and the event to show.
    pub fn found(&self) -> Option<(Recording, EventId)> {
        let event = self.report.as_ref().and_then(Report::event)?;
        let recording = Recording::from_json(self.recording.as_deref()?).ok()?;
        Some((recording, event))
    }

    /// Returns the state of the search, for the browser tests.
    pub fn state(&self) -> &'static str {
        match (self.report.as_ref().map(|report| report.stage), self.running) {
            (Some(Stage::Failed), _) => "failed",
            (Some(Stage::Nothing), _) => "nothing",
            (Some(Stage::Shrinking), true) => "shrinking",
            (_, true) => "searching",
            (_, false) if self.recording.is_some() => "found",
            (Some(_), false) => "cancelled",
            (None, false) => "",
        }
    }

    /// Describes the state of the search in a sentence.
    pub fn says(&self) -> String {
        let Some(report) = &self.report else {
            return if self.running { i18n::FIND_STARTS.now() } else { "" }.to_owned();
        };
        match (report.stage, self.running) {
            (Stage::Failed, _) => report.fault.clone(),
            (Stage::Nothing, _) => i18n::FIND_NOTHING.to_owned(),
            (Stage::Searching, true) => i18n::FIND_SEARCHES.to_owned(),
            (Stage::Searching, false) => i18n::FIND_CANCELLED.to_owned(),
            (Stage::Shrinking | Stage::Done, running) => {
                i18n::found(&report.number, report.actions_before, report.actions, running)
            }
        }
    }

    /// The number of runs tried, the number of events in them, and the number of events per second.
    pub fn progress(&self) -> String {
        self.report.as_ref().map_or_else(String::new, |report| {
            if report.millis == 0 {
                return String::new();
            }
            i18n::find_progress(report.tried, report.kilo_events, report.events_a_second())
        })
    }

    /// Renders the state and the progress at a constant height.
    pub fn view(&self) -> Html {
        html! {
            <div class="find-state">
                <p role="status" data-find={self.state()}>{ self.says() }</p>
                <p class="quiet find-progress" data-find-progress="">{ self.progress() }</p>
            </div>
        }
    }
}
