//! The connection to the program that serves the page. The page requests new events of the real cluster and
//! sends the user's actions.

use crate::browser::ask::{self, RequestError};
use crate::browser::set_timeout;
use crate::features::live::texts;
use crate::features::live::view::LiveView;
use crate::features::request::{Reply, Request};
use crate::features::trace;
use raft_lab::Lab;
use raft_lab::modes::place::Place;
use raft_lab::modes::real::RealAction;
use raft_lab::visit::runs::Runs;
use raft_lessons::{Lesson, LessonLink};
use raft_tape::{Feed, Incident, Trace};
use yew::Callback;

/// Time between two requests for events while the page follows the real cluster's current state.
const FAST_POLL_MILLIS: i32 = 250;
/// Time between two requests while the page shows something else, such as the past or a simulation.
const SLOW_POLL_MILLIS: i32 = 2_000;
/// Time between two requests while the tab is hidden.
const HIDDEN_POLL_MILLIS: i32 = 5_000;
/// Time until the next request if the last one failed.
const RETRY_MILLIS: i32 = 1_000;
/// A replay is prepared in steps of this many events. The browser can update the page between two steps.
const EVENTS_PER_STEP: u64 = 20_000;

/// Yew messages about real clusters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Msg {
    /// The timer with this number has expired: request new events.
    Poll(u32),
    /// The new events, encoded, or the reason why the request failed.
    Report(Result<Vec<u8>, RequestError>),
    /// Compute the next part of a replay. The replay is shown when it is complete.
    Prepare,
    /// Apply the user's actions to the real nodes (`true`), or only to a simulation (`false`).
    Act(bool),
    /// An action on the real nodes has ended: its description, and its outcome.
    Done(String, Result<Option<String>, RequestError>),
    /// Return from a simulation to the incident from which it was started.
    ReturnToIncident,
}

/// The connection of a page that watches a running cluster.
#[derive(Debug)]
struct Connection {
    token: String,
    /// The reason why the page receives no events, if there is one.
    problem: Option<String>,
    /// `true` while a request is under way.
    request_pending: bool,
    /// The number of the latest timer. Earlier ones are ignored.
    timer: u32,
    /// The duration of the latest timer, in milliseconds.
    delay_millis: i32,
}

impl Connection {
    const fn new(token: String) -> Self {
        Self {
            token,
            problem: None,
            request_pending: false,
            timer: 0,
            delay_millis: 0,
        }
    }
}

/// Whether the user can see the stage.
#[derive(Clone, Copy, Debug)]
pub struct Visibility {
    /// `false` while the browser tab is hidden.
    pub visible: bool,
    /// `true` while a dialog covers the stage.
    pub covered: bool,
}

/// Returns the text of a lesson, which `raftarium open` serves if it is too long for a link. A value that a client
/// has stored can make a feed look like one.
fn served_lesson(file: &[u8]) -> Option<String> {
    let text = str::from_utf8(file).ok()?;
    (Lesson::is_one(text) && Feed::decode(file).is_err()).then(|| text.to_owned())
}

pub struct Live {
    connection: Option<Connection>,
    send: Callback<Msg>,
}

impl Live {
    /// With a token, the page watches a real cluster.
    pub fn new(token: Option<String>, send: Callback<Msg>) -> Self {
        Self {
            connection: token.map(Connection::new),
            send,
        }
    }

    pub const fn is_watching(&self) -> bool {
        self.connection.is_some()
    }

    /// Starts to watch the real cluster. Called when the page loads.
    pub fn start(&mut self, lab: &mut Lab, visibility: Visibility) {
        lab.change(|parts, modes| modes.real.begin_live(parts));
        self.next_feed_request(lab, visibility);
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab, runs: &mut Runs, visibility: Visibility) -> Reply {
        match msg {
            Msg::Poll(timer) => {
                if self.connection.as_ref().is_some_and(|live| live.timer == timer) {
                    self.next_feed_request(lab, visibility);
                }
                return Reply::NOTHING;
            }
            Msg::Report(response) => return self.take_report(response, lab, runs, visibility),
            Msg::Prepare => return Reply::render_if(self.prepare(lab)),
            Msg::Act(acts) => lab.change(|parts, modes| modes.real.set_controls_real_cluster(parts, acts)),
            Msg::Done(what, Ok(None)) => return Request::Confirm(format!("{what}.")).into(),
            Msg::Done(what, Ok(Some(answer))) => return Request::Confirm(format!("{what}: {answer}")).into(),
            Msg::Done(_, Err(RequestError::Refused(why))) => lab.show_error(why),
            Msg::Done(_, Err(RequestError::StaleToken)) => lab.show_error(texts::ADDRESS_EXPIRED),
            Msg::Done(_, Err(RequestError::Unreachable)) => lab.show_error(texts::NO_CONNECTION),
            Msg::ReturnToIncident => lab.change(|parts, modes| modes.real.return_to_incident(parts)),
        }
        Reply::RENDER
    }

    /// Sends the user's actions to the real nodes. Requests new events immediately if the time between
    /// requests has become shorter, for example because the user returned to the present.
    pub fn flush_and_poll(&mut self, lab: &mut Lab, visibility: Visibility) {
        for real_action in lab.change(|_, modes| modes.real.take_pending_actions()) {
            self.perform(real_action, lab);
        }
        let interval = self.poll_interval(lab, visibility);
        if self
            .connection
            .as_ref()
            .is_some_and(|live| live.delay_millis > interval)
        {
            self.next_feed_request(lab, visibility);
        }
    }

    /// Returns the time until the next request for events, in milliseconds.
    fn poll_interval(&self, lab: &Lab, visibility: Visibility) -> i32 {
        let has_problem = self
            .connection
            .as_ref()
            .is_some_and(|live| live.problem.is_some());
        match (
            visibility.visible,
            lab.modes().real.needs_report(lab.parts()) && !visibility.covered,
        ) {
            _ if has_problem => RETRY_MILLIS,
            (false, _) => HIDDEN_POLL_MILLIS,
            (true, true) => FAST_POLL_MILLIS,
            (true, false) => SLOW_POLL_MILLIS,
        }
    }

    fn next_feed_request(&mut self, lab: &mut Lab, visibility: Visibility) {
        let Some(live) = self.connection.as_mut().filter(|live| !live.request_pending) else {
            return;
        };
        let Some(request) = lab.change(|_, modes| modes.real.next_feed_request()) else {
            return self.schedule_poll(lab, visibility);
        };
        live.request_pending = true;
        live.timer += 1;
        let token = live.token.clone();
        let send = self.send.clone();
        yew::platform::spawn_local(async move { send.emit(Msg::Report(ask::feed(&token, &request).await)) });
    }

    fn schedule_poll(&mut self, lab: &Lab, visibility: Visibility) {
        let interval = self.poll_interval(lab, visibility);
        let Some(live) = &mut self.connection else { return };
        live.timer += 1;
        live.delay_millis = interval;
        let (send, timer) = (self.send.clone(), live.timer);
        set_timeout(interval, move || send.emit(Msg::Poll(timer)));
    }

    fn take_report(
        &mut self,
        response: Result<Vec<u8>, RequestError>,
        lab: &mut Lab,
        runs: &mut Runs,
        visibility: Visibility,
    ) -> Reply {
        if let Ok(file) = &response
            && Incident::is_incident(file)
        {
            return Reply::render_if(self.show_served_incident(file, lab, runs));
        }
        if let Some(file) = response.as_ref().ok().filter(|file| Trace::is_trace(file)) {
            self.connection = None;
            lab.change(|_, modes| modes.real.end_live());
            let opened = trace::open(&String::from_utf8_lossy(file)).map_err(|error| lab.show_error(error));
            return opened.map_or(Reply::RENDER, |request| {
                Reply::from(Request::ShowAll).and(request)
            });
        }
        if let Some(text) = response.as_deref().ok().and_then(served_lesson) {
            self.connection = None;
            lab.change(|_, modes| modes.real.end_live());
            return Reply::from(Request::ShowAll)
                .and(Request::go_to(Place::Lesson(LessonLink { text, stop: None })));
        }
        let was_preparing = lab.modes().real.is_preparing();
        let taken = response.map(|bytes| {
            Feed::decode(&bytes)
                .and_then(|feed| lab.change(|parts, modes| modes.real.take_report(parts, &feed)))
        });
        let Some(live) = &mut self.connection else {
            return Reply::NOTHING;
        };
        live.request_pending = false;
        let (problem, is_final) = match taken {
            Ok(Ok(())) => (None, false),
            Ok(Err(error)) => (Some(texts::unreadable_report(&error.to_string())), true),
            Err(RequestError::StaleToken) => (Some(texts::ADDRESS_EXPIRED.to_owned()), true),
            Err(RequestError::Unreachable) => (Some(texts::NO_CONNECTION.to_owned()), false),
            Err(RequestError::Refused(why)) => (Some(why), false),
        };
        let problem_changed = live.problem != problem;
        live.problem = problem;
        if is_final {
            live.delay_millis = 0;
        } else {
            self.schedule_poll(lab, visibility);
        }
        let prepared = !was_preparing && lab.modes().real.is_preparing() && self.prepare(lab);
        // While the run plays, every animation frame updates the panels, so an update is needed only if the
        // run is paused.
        let reply = Reply::render_if(prepared || problem_changed);
        if !lab.playing() && visibility.visible {
            reply.and(Request::Refresh)
        } else {
            reply
        }
    }

    /// Computes the next part of a replay, which is shown when it is complete. Returns `true` if the page
    /// must be rendered again.
    fn prepare(&self, lab: &mut Lab) -> bool {
        lab.change(|parts, modes| modes.real.prepare(parts, EVENTS_PER_STEP));
        if lab.modes().real.is_preparing() {
            let send = self.send.clone();
            set_timeout(0, move || send.emit(Msg::Prepare));
            return self.connection.is_none();
        }
        lab.leave_opening();
        true
    }

    /// Sends an action to the real nodes.
    fn perform(&self, real_action: RealAction, lab: &mut Lab) {
        let Some(live) = &self.connection else { return };
        let token = live.token.clone();
        if real_action.takes_long() {
            lab.notify(texts::starting(&real_action.says));
        }
        let send = self.send.clone();
        yew::platform::spawn_local(async move {
            let mut outcome = Ok(None);
            for order in &real_action.orders {
                outcome = ask::act(&token, order).await;
                if outcome.is_err() {
                    break;
                }
            }
            send.emit(Msg::Done(real_action.says, outcome));
        });
    }

    /// Shows the incident of `raftarium incident open`. The program that serves the page sends the file
    /// instead of a running cluster's events. The page's URL does not change, so a reload opens the incident
    /// again.
    fn show_served_incident(&mut self, file: &[u8], lab: &mut Lab, runs: &mut Runs) -> bool {
        self.connection = None;
        lab.change(|_, modes| modes.real.end_live());
        runs.autosave.enabled = true;
        if lab
            .change(|parts, modes| modes.real.open_incident(parts, file))
            .is_err()
        {
            lab.show_error(texts::UNREADABLE_INCIDENT);
            return true;
        }
        self.prepare(lab)
    }

    /// Opens an incident file.
    pub fn open_incident(&self, bytes: &[u8], lab: &mut Lab, runs: &mut Runs) {
        let open = |lab: &mut Lab| lab.change(|parts, modes| modes.real.open_incident(parts, bytes));
        match runs.replace_in_lab(lab, open) {
            Ok(()) => {
                self.prepare(lab);
            }
            Err(_) => lab.show_error(texts::UNREADABLE_INCIDENT),
        }
    }

    /// Returns the content of the strip above the stage, or `None` if the page shows no real cluster.
    pub fn view_data(&self, lab: &Lab) -> Option<LiveView> {
        if self.connection.is_none() && !lab.cluster().is_real() {
            return None;
        }
        self.banner_view(lab)
    }

    fn banner_view(&self, lab: &Lab) -> Option<LiveView> {
        let moment = lab.modes().real.moment(lab.parts())?;
        Some(LiveView {
            moment,
            problem: self.connection.as_ref().and_then(|live| live.problem.clone()),
            acts: lab.modes().real.controls_real_cluster(),
        })
    }
}

/// Stops opening an incident.
pub fn cancel_incident(lab: &mut Lab) {
    lab.change(|_, modes| modes.real.cancel_incident());
}
