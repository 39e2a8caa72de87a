//! A visit to the page: the lab, what is open on top of it, and how both are kept in the address and the storage.
//!
//! Whatever changes the lab or the layout need not know about the address. [`Visit::follow`] derives the [`Route`] from the
//! state afterwards. The start, Back, Forward, a typed address and a link all lead to [`Visit::go`].

pub mod autosave;
pub mod embedding;
mod entries;
pub mod host;
pub mod layout;
mod open;
pub mod recent;
pub mod route;
pub mod runs;
pub mod share;
pub mod start;
#[cfg(test)]
mod tests;
mod texts;

use crate::Lab;
use crate::actions::client::set_writing;
use crate::history::branches::{Branch, Kind};
use crate::modes::card::Card;
use crate::modes::place::Place;
use crate::modes::presentation::{self, Section};
use crate::playback::clock::Speed;
use crate::saved::KEEPS_FAILING;
use autosave::{Autosave, CRASH_MARK_KEY};
use entries::{Arrival, Entries};
use host::{Host, Timer};
use layout::{FullPage, Layout, Panel, StripOf};
use raft_lessons::LessonLink;
use raft_narration::conditions::default_run;
use raft_narration::conditions::variant::Variant;
use raft_narration::i18n;
use raft_sim::{Recording, Run};
use route::Route;
use runs::Runs;
use start::Start;
use std::rc::Rc;

/// `yes` from the first visit on, `no` after the visitor has asked for the full page.
const NEWCOMER_KEY: &str = "raftarium.newcomer";
pub const SPEED_KEY: &str = "raftarium.speed";
/// The address of the tour's step that was visited last.
const TOUR_KEY: &str = "raftarium.tour";
/// With the name of a chapter whose last step the visitor has reached.
const FINISHED_KEY_PREFIX: &str = "raftarium.finished.";
/// The last table that was typed in *Logs*, on one line. Each tab has the last that it has shown under the same key.
const LOGS_KEY: &str = "raftarium.logs";
/// With the name of a challenge: the fewest moves that have solved it.
const SOLVED_KEY_PREFIX: &str = "raftarium.solved.";

/// In the progress of the lab, this line or [`KEEPS_FAILING`] may follow the label of its run.
const PAUSED: &str = "\npaused";
const AT_STEP: &str = "\nat-step";
/// Follows the progress in a lesson during a look at its run. The event of the step in sight comes after it.
const LOOKS: &str = "\nlooks ";

#[derive(Clone, Debug, Default, PartialEq)]
pub enum Cards {
    /// Not requested yet.
    #[default]
    Empty,
    Loading,
    Failed,
    Loaded(Vec<Rc<Card>>),
}

pub struct Visit {
    pub lab: Lab,
    pub runs: Runs,
    pub layout: Layout,
    pub cards: Cards,
    /// The route that waits for a file, or for a run to be loaded.
    pending: Option<Route>,
    entries: Entries,
    /// The place when the visit last looked.
    place: Option<Place>,
    /// The card that was opened from the trace, which therefore comes before it.
    card_of_trace: Option<String>,
    /// `true` while a hit of the search is being opened. The tour does not go on from there.
    is_looking_up: bool,
    was_newcomer: bool,
    host: Rc<dyn Host>,
}

impl Visit {
    /// Opens the address with which the page was loaded. `reopened` is the recording to show instead, after a crash.
    pub fn start(start: &Start, reopened: Option<&str>, is_compact: bool, host: Rc<dyn Host>) -> Self {
        let (fragment, state) = host.entry();
        let mut entries = Entries::default();
        entries.is_embedded = start.embed.is_some() || host.is_in_frame();
        let mut arrival = entries.arrive((fragment, state.filter(|_| host.is_return())), &*host);
        let mut lab = first_lab(start, &*host);
        let runs = Runs {
            autosave: Autosave::load(start, &mut lab, Rc::clone(&host)),
            is_starting: true,
            link: None,
            lesson: None,
            autoplay: start.embed.as_ref().map(|embed| embed.autoplay),
            has_looked: false,
            of_source: None,
            loading: None,
            loaded: None,
            host: Rc::clone(&host),
        };
        let mut visit = Self {
            lab,
            runs,
            layout: Layout::new(is_compact),
            cards: Cards::Empty,
            pending: None,
            entries,
            place: None,
            card_of_trace: None,
            is_looking_up: false,
            was_newcomer: false,
            host,
        };
        let is_bare =
            matches!(&arrival, Arrival::Address(fragment) if ["", "opening"].contains(&&fragment[..]));
        if let Some(text) = reopened {
            visit.reopen(text);
        } else if !start.has_params() && visit.runs.autosave.last.is_none() {
            visit.lab.change(|_, modes| modes.opening.begin(false));
        }
        if start.live.is_some() || reopened.is_some() {
            arrival = Arrival::Stored(Route::default());
        } else if is_bare && !start.has_params() && visit.is_newcomer() {
            visit.host.write(NEWCOMER_KEY, Some("yes"));
            arrival = Arrival::Stored(Place::Opening.into());
        }
        // A link replaces the last visit's run, which stays among the recent ones.
        if matches!(&arrival, Arrival::Address(fragment) if matches!(Place::parse(fragment), Some(Place::Link(_))))
        {
            visit.runs.autosave.last = None;
        }
        visit.runs.restore(&mut visit.lab);
        visit.arrive(arrival);
        visit
    }

    fn reopen(&mut self, recording: &str) {
        self.runs.autosave.last = None;
        match Recording::from_json(recording).and_then(|recording| self.lab.open(&recording)) {
            Ok(()) => self.lab.notify(texts::REOPENED),
            Err(error) => self.lab.show_error(i18n::error_text(&error)),
        }
    }

    /// Returns `true` if the bare address leads to the opening.
    fn is_newcomer(&self) -> bool {
        let last = self.runs.autosave.last.as_ref().and_then(|last| last.recording());
        (self.host.is_first_visit() || self.host.read(NEWCOMER_KEY).as_deref() == Some("yes"))
            && last.is_none_or(|last| last.seed == default_run::SEED)
    }

    /// Must be called after Back and Forward, and when the address was typed or a link was followed.
    pub fn follow_address(&mut self) {
        let arrival = self.entries.arrive(self.host.entry(), &*self.host);
        self.arrive(arrival);
    }

    fn arrive(&mut self, arrival: Arrival) {
        match arrival {
            Arrival::Expected => {}
            // What was done in a dialog stays when it closes.
            Arrival::SamePlace(route) if self.pending.is_none() => self.go(Route {
                place: None,
                tab: None,
                ..route
            }),
            Arrival::SamePlace(route) | Arrival::Stored(route) => self.go(route),
            Arrival::Address(fragment) => {
                let mut route = Route::parse(&fragment)
                    .map_err(|error| self.lab.show_error(error))
                    .unwrap_or_default();
                route.slides = self.layout.slides;
                self.go(route);
            }
        }
    }

    pub fn wake(&mut self, timer: Timer) {
        match timer {
            Timer::Save => {
                self.runs.autosave.is_scheduled = false;
                if !self.runs.is_starting {
                    self.runs.autosave.save(&self.lab);
                    self.runs.autosave.report_failure(&mut self.lab);
                }
            }
            Timer::RestoreSucceeded => _ = self.host.write(CRASH_MARK_KEY, None),
            Timer::LoadMore => {
                self.runs.load_more(&mut self.lab);
                self.resume();
            }
            Timer::Entry => self.entries.wake(),
        }
    }

    /// Call it when the tab is hidden or suspended. Its timers may then rest for long, so its mark would look like a crash.
    /// A phone may also end it without notice.
    pub fn hide(&self) {
        if self.runs.autosave.is_scheduled && !self.runs.is_starting {
            self.runs.autosave.save(&self.lab);
        }
        if self.host.read(CRASH_MARK_KEY).is_some_and(|mark| mark != "1") {
            self.host.write(CRASH_MARK_KEY, None);
        }
    }

    /// Saves the lab, because the page is about to close.
    pub fn leave(&self) {
        self.host.write(CRASH_MARK_KEY, None);
        if !self.runs.is_starting {
            self.runs.autosave.save(&self.lab);
        }
    }

    /// Returns `true` until the first address is open. No time may pass meanwhile.
    pub const fn is_starting(&self) -> bool {
        self.runs.is_starting
    }

    /// Returns `true` once the lab has its first run, and no other one is being loaded.
    pub const fn is_ready(&self) -> bool {
        !self.is_starting() && !self.runs.is_loading()
    }

    /// Returns the part of the page that is open.
    pub fn section(&self) -> Section {
        match self.layout.full_page {
            Some(FullPage::Chapters) => Section::Tour,
            Some(FullPage::Challenges) => Section::Challenge,
            Some(FullPage::Cards) => Section::Cards,
            _ => self.lab.presentation().section,
        }
    }

    fn current_place(&self) -> Place {
        let lab = &self.lab;
        let of_user = || {
            let stop = lab.modes().chapter().map(|open| open.guide().stop().name.clone());
            let text = self.runs.lesson.clone().filter(|_| lab.is_in_lesson())?;
            Some(Place::Lesson(LessonLink { text, stop }))
        };
        (lab.place().or_else(of_user))
            .unwrap_or_else(|| self.runs.link.clone().map_or(Place::Lab, Place::Link))
    }

    /// Returns what is in sight.
    pub fn route(&self) -> Route {
        let (lab, layout) = (&self.lab, &self.layout);
        let branch = lab
            .branches()
            .get(lab.branches().current())
            .filter(|_| !lab.is_in_lesson());
        let marks = [
            (lab.modes().failing.is_on(), KEEPS_FAILING),
            (!lab.playing(), PAUSED),
            (lab.shown_step().is_some(), AT_STEP),
        ];
        let marks = String::from_iter(
            marks
                .into_iter()
                .filter(|(is_set, _)| *is_set)
                .map(|(_, mark)| mark),
        );
        let (place, progress) = match (&lab.modes().left_lesson, branch) {
            (Some((place, progress)), _) if lab.history().look().is_some() => {
                let event = lab.shown_step().map(|step| step.event.0.to_string());
                (
                    place.clone(),
                    format!("{progress}{LOOKS}{}", event.unwrap_or_default()),
                )
            }
            (_, Some(branch)) => (self.current_place(), label(branch, lab.run()) + &marks),
            (_, None) => (self.current_place(), lab.progress()),
        };
        Route {
            place: Some(place),
            progress,
            slides: layout.slides,
            // The inspector comes and goes with each click, and a reload clears the selection.
            tab: Some(layout.tab)
                .filter(|tab| !matches!(tab, Panel::Inspector | Panel::Task))
                .or(Some(Panel::Feed)),
            rule: None,
            sheet: layout.sheet.filter(|_| layout.compact),
            full_page: layout.full_page.clone(),
            overlay: layout.overlay.clone(),
        }
    }

    /// Brings the address, the browser's history and the storage up to date. Must be called after each change.
    pub fn follow(&mut self) {
        self.runs.autosave.report_failure(&mut self.lab);
        let (lab, layout) = (&mut self.lab, &mut self.layout);
        if !lab.is_in_lesson() && !default_run::is_of(lab.cluster()) {
            lab.end_opening();
        }
        let is_newcomer = lab.modes().opening.is_newcomer();
        if std::mem::replace(&mut self.was_newcomer, is_newcomer) && !is_newcomer {
            self.host.write(NEWCOMER_KEY, Some("no"));
        }
        layout
            .full_page
            .take_if(|page| *page == FullPage::Strip(StripOf::Table) && lab.modes().logs().is_none());
        layout.set_home(home_tab(lab));
        // The program that serves the page has not said yet what it shows.
        let awaits_report = self.lab.modes().real.is_live() && !self.lab.cluster().is_real();
        if self.pending.is_none() && !awaits_report {
            let route = self.route();
            self.remember(route.place.as_ref());
            if !self.entries.has_missed_arrival(&route, &*self.host) {
                self.entries.follow(route, &*self.host);
            }
        }
    }

    /// Stores what a later visit continues with.
    fn remember(&mut self, place: Option<&Place>) {
        if self.place.as_ref() != place {
            self.place = place.cloned();
            match place.filter(|_| !std::mem::take(&mut self.is_looking_up)) {
                Some(place @ Place::Chapter(step)) => {
                    self.host.write(TOUR_KEY, Some(&place.fragment()));
                    if self
                        .lab
                        .modes()
                        .chapter()
                        .is_some_and(|open| open.guide().is_last())
                    {
                        self.host
                            .write(&format!("{FINISHED_KEY_PREFIX}{}", step.lesson), Some("yes"));
                    }
                }
                Some(Place::Logs(logs)) => {
                    self.host.write_of_tab(LOGS_KEY, &logs.rows);
                    if (self.lab.modes().logs()).is_some_and(|open| matches!(open.reading(), Some(Ok(_)))) {
                        self.host.write(LOGS_KEY, Some(&logs.rows));
                    }
                }
                _ => {}
            }
        }
        if let Some(game) = self.lab.modes().challenge()
            && let Some(moves) = game.number().and(game.result())
            && let name = &game.challenge().name
            && best_result(name, &*self.host).is_none_or(|best| moves < best)
        {
            self.host
                .write(&format!("{SOLVED_KEY_PREFIX}{name}"), Some(&moves.to_string()));
        }
    }

    pub fn host(&self) -> Rc<dyn Host> {
        Rc::clone(&self.host)
    }
}

/// Returns the smallest number of moves with which the visitor has solved this challenge.
pub fn best_result(challenge: &str, host: &dyn Host) -> Option<u32> {
    host.read(&format!("{SOLVED_KEY_PREFIX}{challenge}"))?
        .parse()
        .ok()
}

/// Returns `true` if the visitor has read this chapter up to its last step.
pub fn has_finished(chapter: &str, host: &dyn Host) -> bool {
    host.read(&format!("{FINISHED_KEY_PREFIX}{chapter}")).is_some()
}

fn home_tab(lab: &Lab) -> Panel {
    match lab.presentation().panel {
        presentation::Panel::Task => Panel::Task,
        _ => Panel::Feed,
    }
}

/// Tells a run from the others in the lab, also after a reload.
fn label(branch: &Branch, run: &Run) -> String {
    match branch.kind {
        Kind::Run(number) => format!("r{number} {:x}", run.cluster().seed()),
        Kind::WhatIf(number) => format!("w{number} {:x}", run.cluster().seed()),
    }
}

/// Creates the lab with the run that the query asks for, or with that of the opening.
fn first_lab(start: &Start, host: &dyn Host) -> Lab {
    let stored = || Speed::parse(&host.read(SPEED_KEY)?).ok();
    let speed = start
        .speed
        .or_else(stored)
        .unwrap_or_else(|| start.default_speed());
    let seed = start.seed.unwrap_or(raft_sim::OPENING_SEED);
    let mut lab = match start.has_params() {
        false => Lab::with_default_run(speed),
        true => (start
            .variant
            .unwrap_or_default()
            .start(start.settings.clone(), seed, None))
        .map(|run| Lab::with(run, speed))
        .or_else(|_| Lab::new(start::standard_settings(), seed, speed))
        .expect("the usual settings are valid"),
    };
    // A frame has no choice, so its tables have extensions unless the address says otherwise.
    let preferred = start
        .variant
        .or(start.embed.as_ref().map(|_| Variant::WithExtensions));
    lab.change(|parts, _| parts.history.preferred_variant = preferred);
    if start.writing {
        set_writing(&mut lab, true);
    }
    if !start.errors.is_empty() {
        lab.show_error(start.errors.join(" "));
    }
    lab.play(start.embed.as_ref().is_none_or(|embed| embed.autoplay));
    host.keep_for_crash(lab.history().replayable_recording());
    lab
}
