//! A search for a run: its request, the worker that executes it, its progress, and the shortest run found so
//! far.
//!
//! The panel that contains the search decides what to search for.

use crate::browser::worker::Worker;
use crate::i18n;
use raft_sim::{EventId, Recording};
use raftarium_worker::{Report, SearchRequest, Stage, next_run_number};
use yew::prelude::*;

/// Messages from the worker, each with the number of its search.
pub enum SearchMsg {
    /// The worker has started, or starting it failed.
    Started(u32, Result<Worker, String>),
    /// The worker reports its progress.
    Progress(u32, Report),
}

pub struct SearchTask {
    pub request: SearchRequest,
    /// The number of the current search. Messages from earlier searches are ignored.
    serial: u32,
    running: bool,
    worker: Option<Worker>,
    report: Option<Report>,
    /// The shortest run found so far, as JSON.
    recording: Option<String>,
}

impl SearchTask {
    /// Creates a search without starting it.
    pub const fn new(request: SearchRequest) -> Self {
        Self {
            request,
            serial: 0,
            running: false,
            worker: None,
            report: None,
            recording: None,
        }
    }

    /// Changes the request. The next search starts again with the first run.
    pub fn choose(&mut self, change: impl FnOnce(&mut SearchRequest)) {
        change(&mut self.request);
        "0".clone_into(&mut self.request.first);
        self.report = None;
        self.recording = None;
    }

    /// Starts the search in a worker. Its messages must be passed to [`Self::handle`].
    pub fn begin<C: Component>(&mut self, ctx: &Context<C>)
    where
        C::Message: From<SearchMsg>,
    {
        self.serial += 1;
        self.running = true;
        self.report = None;
        self.recording = None;
        let (serial, request, link) = (self.serial, self.request.clone(), ctx.link().clone());
        ctx.link().send_future(async move {
            let on_report = move |report| link.send_message(SearchMsg::Progress(serial, report));
            SearchMsg::Started(serial, Worker::start(request.into_strings(), on_report).await)
        });
    }

    /// Handles a message from the worker. Returns true if anything has changed.
    pub fn handle(&mut self, msg: SearchMsg) -> bool {
        let (SearchMsg::Started(serial, _) | SearchMsg::Progress(serial, _)) = &msg;
        if *serial != self.serial || !self.running {
            return false;
        }
        match msg {
            SearchMsg::Started(_, Ok(worker)) => self.worker = Some(worker),
            SearchMsg::Started(_, Err(error)) => self.take(Report::failed(error)),
            SearchMsg::Progress(_, report) => self.take(report),
        }
        true
    }

    fn take(&mut self, mut report: Report) {
        if let Some(recording) = report.recording.take() {
            self.recording = Some(recording);
            self.request.first = next_run_number(&report.number);
        }
        let is_running = matches!(report.stage, Stage::Searching | Stage::Shrinking);
        self.report = Some(report);
        if !is_running {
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
            (Some(Stage::NotFound), _) => "nothing",
            (Some(Stage::Shrinking), true) => "shrinking",
            (_, true) => "searching",
            (_, false) if self.recording.is_some() => "found",
            (Some(_), false) => "cancelled",
            (None, false) => "",
        }
    }

    /// Describes the state of the search in a sentence.
    pub fn status_text(&self) -> String {
        let Some(report) = &self.report else {
            return if self.running { i18n::FIND_STARTS.now() } else { "" }.to_owned();
        };
        match (report.stage, self.running) {
            (Stage::Failed, _) => report.error.clone(),
            (Stage::NotFound, _) => i18n::FIND_NOTHING.to_owned(),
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
            i18n::find_progress(report.tried, report.kilo_events, report.events_per_second())
        })
    }

    /// Renders the state and the progress at a constant height.
    pub fn view(&self) -> Html {
        html! {
            <div class="find-state">
                <p role="status" data-find={self.state()}>{ self.status_text() }</p>
                <p class="quiet find-progress" data-find-progress="">{ self.progress() }</p>
            </div>
        }
    }
}
