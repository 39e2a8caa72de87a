//! Opens a route. It may have to wait for the chapters, the cards, or a run that is being loaded.

use crate::Lab;
use crate::modes::card::Card;
use crate::modes::chapter::tour;
use crate::modes::place::{Place, Step};
use crate::modes::presentation::Section;
use crate::modes::{LISTED, challenge};
use crate::narration::notices::{Notice, Offer};
use crate::saved::KEEPS_FAILING;
use crate::visit::host::File;
use crate::visit::layout::{FullPage, Overlay, Panel};
use crate::visit::recent;
use crate::visit::route::Route;
use crate::visit::runs::Loaded;
use crate::visit::start::shown;
use crate::visit::{AT_STEP, Cards, LOGS_KEY, LOOKS, PAUSED, TOUR_KEY, Visit, home_tab, label, texts};
use raft_lessons::{Lesson, LessonLink};
use raft_narration::conditions::default_run;
use raft_narration::i18n;
use raft_sim::given::{FIGURE_7, Table};
use raft_sim::link::Link;
use raft_sim::{EventId, Instant, Observed, Recording, Saved};
use std::rc::Rc;

impl Visit {
    /// Shows what a route names. What it leaves out is closed.
    pub fn go(&mut self, mut route: Route) {
        // A page that watches a real cluster shows nothing else.
        if self.lab.modes().real.is_live() {
            (route.place, route.full_page) = (None, None);
        }
        if let Some(place) = &route.place {
            if self.runs.is_loading() && !self.runs.is_restoring() {
                self.runs.cancel(&mut self.lab);
            }
            if self.lab.history().has_runs_aside() || !place.shows_lab() {
                route.tab.get_or_insert(Panel::Feed);
            } else if !matches!(place, Place::Link(_)) && self.layout.full_page.is_none() {
                self.runs.unlink(&mut self.lab);
            }
        }
        self.pending = Some(route);
        self.resume();
    }

    /// Goes to a place or a page, as a button does. A presentation goes on.
    pub fn open(&mut self, route: impl Into<Route>) {
        let (route, slides) = (route.into(), self.layout.slides);
        if let Some(Place::Card(step)) = &route.place {
            self.card_of_trace =
                (self.layout.full_page == Some(FullPage::Trace)).then(|| step.lesson.clone());
        }
        // After a reload, `raftarium open` serves its lesson again.
        let stored = self
            .entries
            .unopened()
            .filter(|stored| match (&stored.place, &route.place) {
                (Some(Place::Lesson(stored)), Some(Place::Lesson(served))) => stored.text == served.text,
                _ => false,
            });
        self.go(stored.cloned().unwrap_or(Route { slides, ..route }));
    }

    pub fn open_dialog(&mut self, overlay: Overlay) {
        // Only a route can wait for the chapters.
        if !matches!(overlay, Overlay::Glossary(_)) || tour::is_loaded() {
            return self.layout.overlay = Some(overlay);
        }
        self.go(Route {
            place: None,
            overlay: Some(overlay),
            ..self.route()
        });
    }

    /// Does what the button in the header does.
    pub fn open_section(&mut self, section: Section) {
        let has_begun = self.section() == Section::Tour || self.host.read(TOUR_KEY).is_some();
        if section == Section::Tour && has_begun && !self.lab.is_in_opening() {
            self.open(FullPage::Chapters);
        } else {
            self.open(section);
        }
    }

    /// Goes back from the first stop of a card: to the trace that has led to it, or else to the list.
    pub fn leave_card(&mut self) {
        match self.lab.modes().card() {
            Some(open) if self.card_of_trace.as_ref() == Some(&open.card().name) => {
                self.open(Route::from(Place::Lab).under(FullPage::Trace));
            }
            _ => self.open(Section::Cards),
        }
    }

    /// Returns the card that follows the open one in the list.
    pub fn next_card(&self) -> Option<&Rc<Card>> {
        let (Cards::Loaded(cards), Some(open)) = (&self.cards, self.lab.modes().card()) else {
            return None;
        };
        cards
            .iter()
            .skip_while(|card| card.name != open.card().name)
            .nth(1)
    }

    /// Closes the page that fills the window. The list of cards leads to the lab, not to the card that was open.
    pub fn close_page(&mut self) {
        if self.layout.full_page == Some(FullPage::Cards) && self.lab.modes().card().is_some() {
            self.open(Place::Lab);
        } else if self.pending.is_some() {
            self.open(Route::default());
        } else if self.layout.full_page.take().is_some() {
            self.entries.close_page(&*self.host);
        }
    }

    /// Opens a recording in the lab.
    pub fn open_run(&mut self, recording: Recording, event: Option<EventId>) {
        self.runs.unlink(&mut self.lab);
        self.runs.open(recording, event, &mut self.lab);
        self.open(Route::default());
    }

    /// Opens a saved file in the lab, with its note and its step.
    pub fn open_saved(&mut self, saved: Saved) {
        self.runs.unlink(&mut self.lab);
        self.runs.of_source = Some((saved.note, saved.shows_step));
        self.open_run(saved.recording, saved.event);
    }

    /// Opens a hit of the search. *Continue* still leads to the step at which the visitor has left the tour.
    pub fn look_up(&mut self, route: Route) {
        self.is_looking_up = matches!(route.place, Some(Place::Chapter(_))) && route.place != self.place;
        self.open(route);
    }

    /// Replaces the lab with the recent one that has this start time.
    pub fn open_recent(&mut self, started_at: u64) {
        self.layout.overlay = None;
        let Some(chosen) = recent::get(started_at, &*self.host) else {
            return self.lab.show_error(texts::SAVED_UNREADABLE);
        };
        self.runs.replace_in_lab(&mut self.lab, |_| {});
        self.runs.cancel(&mut self.lab);
        // Saving the lab may have updated the chosen one, or dropped it.
        let chosen = recent::get(started_at, &*self.host).unwrap_or(chosen);
        self.runs.autosave.choose(chosen, self.lab.speed());
        self.runs.restore(&mut self.lab);
        self.open(Route::default());
    }

    /// Stops loading a run.
    pub fn cancel(&mut self) {
        if self.runs.is_loading() {
            self.runs.cancel(&mut self.lab);
            self.resume();
        }
    }

    /// Resets the page to its first-visit state. The old run stays among the recent ones.
    pub fn start_fresh(&mut self) {
        self.runs.replace_in_lab(&mut self.lab, |_| {});
        self.runs.cancel(&mut self.lab);
        self.runs.autosave.delete_last();
        self.lab.start_fresh();
        self.host.drop_query();
        self.open(Route::default());
    }

    /// Shows the step that the sentence of a chapter or a card is about, with the four parts in sight.
    pub fn open_step(&mut self) {
        let left = (self.current_place(), self.lab.progress_for_return());
        self.runs.replace(&mut self.lab, Lab::look_at_step);
        self.lab.change(|_, modes| modes.left_lesson = Some(left));
        self.lab.offer(texts::LEFT_LESSON, &[Offer::BackToLesson]);
        self.layout.show(Panel::Feed);
    }

    /// Returns to the sentence that [`Self::open_step`] has left.
    pub fn return_to_lesson(&mut self) {
        if let Some((place, progress)) = self.lab.modes().left_lesson.clone() {
            self.open(Route {
                progress,
                ..place.into()
            });
        }
    }

    /// Loads the cards, unless that has been done.
    pub fn fetch_cards(&mut self) {
        if matches!(self.cards, Cards::Empty | Cards::Failed) {
            self.cards = Cards::Loading;
            self.host.fetch(File::Cards);
        }
    }

    /// `text` is `None` if the file could not be loaded.
    pub fn take_file(&mut self, file: File, text: Option<&str>) {
        if file == File::Cards {
            let cards = text.and_then(|text| Card::parse_all(text).ok());
            self.cards = cards.map_or(Cards::Failed, |cards| {
                Cards::Loaded(cards.into_iter().map(Rc::new).collect())
            });
            // The page offers to try again, and the route goes on waiting.
            if self.cards == Cards::Failed {
                return;
            }
        } else if !tour::is_loaded() && !text.is_some_and(tour::keep) {
            self.lab.show_error(texts::TOUR_NOT_LOADED);
            self.pending = self.pending.take().map(|_| Route::default());
        }
        self.resume();
    }

    pub(super) fn resume(&mut self) {
        let Some(mut route) = self.pending.take() else {
            return;
        };
        while self.prepare(&route) {
            let Some(place) = route.place.take() else {
                return self.show(route);
            };
            if self.open_place(&place, &mut route).is_none() {
                self.lab
                    .show_error(texts::unknown_page(&shown(&place.fragment())));
            }
        }
        self.pending = Some(route);
    }

    /// Begins to load what the route needs. Returns `true` if nothing is missing.
    fn prepare(&mut self, route: &Route) -> bool {
        let is_card = matches!(route.place, Some(Place::Card(_)));
        if is_card || matches!(route.full_page, Some(FullPage::Cards | FullPage::Trace)) {
            self.fetch_cards();
        }
        if is_card && !matches!(self.cards, Cards::Loaded(_)) {
            (self.layout.full_page, self.layout.overlay) = (Some(FullPage::Cards), None);
            return false;
        }
        // The glossary links each word to its first use.
        let needs_chapters = matches!(route.place, Some(Place::Tour | Place::Chapter(_)))
            || route.full_page == Some(FullPage::Chapters)
            || matches!(route.overlay, Some(Overlay::Glossary(_)));
        if needs_chapters && !tour::is_loaded() {
            self.host.fetch(File::Chapters);
            return false;
        }
        !self.runs.is_loading()
    }

    /// Opens what is on top of the place.
    fn show(&mut self, route: Route) {
        let (lab, layout) = (&mut self.lab, &mut self.layout);
        layout.set_home(home_tab(lab));
        match route.tab {
            Some(Panel::Feed) => layout.close_panel(),
            Some(tab) => layout.open_tab(tab),
            None => {}
        }
        (layout.slides, layout.rule, layout.sheet) =
            (route.slides, route.rule, route.sheet.filter(|_| layout.compact));
        // A passing notice is about the run, which a list hides.
        let opens_list = route.full_page != layout.full_page
            && matches!(
                route.full_page,
                Some(FullPage::Chapters | FullPage::Cards | FullPage::Challenges)
            );
        let is_about_run =
            |notice: &Notice| notice.shown_micros().is_some() || notice.offers == [Offer::BackToLesson];
        if opens_list && lab.notice().is_some_and(is_about_run) {
            lab.dismiss();
        }
        (layout.full_page, layout.overlay) = (route.full_page, route.overlay);
        let is_first = std::mem::take(&mut self.runs.is_starting);
        let loaded = self.runs.loaded.take();
        if lab.history().has_runs_aside() {
            return;
        }
        if is_first && lab.modes().opening.is_intro() {
            lab.change(|parts, _| parts.history.skip_initial_wait());
        }
        if loaded == Some(Loaded::LastVisit) && route.progress.contains(AT_STEP) {
            lab.show_step();
        }
        if loaded == Some(Loaded::LastVisit) && lab.notice().is_none() && layout.full_page.is_none() {
            lab.offer(texts::RUN_RESTORED, &[Offer::StartFresh]);
        }
        if let Some(edit) = lab.cluster().edits().next().filter(|_| loaded.is_some()) {
            layout.rule.get_or_insert(edit.rule());
            if layout.tab == Panel::Feed {
                layout.open_tab(Panel::Rules);
            }
        }
    }

    /// Returns `None` if there is no such place.
    fn open_place(&mut self, place: &Place, route: &mut Route) -> Option<()> {
        match place {
            Place::Lab => {
                // The run of the bare address is dropped for another one while nothing has happened in it.
                let is_default = route
                    .progress
                    .lines()
                    .next()
                    .is_some_and(|label| label.ends_with(&format!(" {:x}", default_run::SEED)));
                if !self.return_to_run(&route.progress)
                    && is_default
                    && !default_run::is_of(self.lab.cluster())
                {
                    self.show_opening(&route.progress);
                }
                self.lab.end_opening();
            }
            Place::Opening => self.show_opening(&route.progress),
            Place::Link(link) => self.open_link(link, &route.progress),
            Place::Lesson(link) => route.overlay = self.begin_own_lesson(link).or(route.overlay.take()),
            // An embedded page has no editor.
            Place::Logs(logs) if self.runs.autoplay.is_some() => {
                route.full_page = None;
                match if logs.rows.is_empty() {
                    Table::parse(FIGURE_7)
                } else {
                    logs.table()
                } {
                    Ok(table) => {
                        self.runs.run_table(&table, &mut self.lab);
                        self.runs.link = Some(place.fragment());
                    }
                    Err(error) => self.lab.show_error(crate::modes::given::texts::bad_table(&error)),
                }
            }
            Place::Logs(logs) => {
                let last = (self.host.read_of_tab(LOGS_KEY))
                    .or_else(|| self.host.read(LOGS_KEY))
                    .and_then(|rows| Table::from_address(&rows).ok());
                let last = last.or_else(|| Table::parse(FIGURE_7).ok())?;
                self.runs.replace(&mut self.lab, |lab| lab.begin_logs(logs, last));
                route
                    .full_page
                    .take_if(|_| !logs.rows.is_empty() && logs.table().is_err());
            }
            Place::Tour => self.begin_chapter(self.last_step().unwrap_or_default())?,
            Place::Chapter(step) => self.begin_chapter(tour::find(&step.lesson, step.stop.as_deref())?)?,
            Place::Card(step) => {
                let card = self.card(&step.lesson);
                route.full_page = route
                    .full_page
                    .take()
                    .or(card.is_none().then_some(FullPage::Cards));
                let card = card?;
                let stop = step.stop.as_deref().and_then(|stop| card.step(stop));
                self.runs
                    .replace(&mut self.lab, |lab| lab.begin_card(card, stop.unwrap_or(0)));
            }
            Place::Challenge(name) => {
                let (number, challenge) = challenge::named(name)?;
                self.runs
                    .replace(&mut self.lab, |lab| lab.begin_challenge(challenge, Some(number)));
            }
            Place::Listed(address) => {
                let listed = LISTED.iter().find(|listed| address.starts_with(listed.address))?;
                let seed = self.host.new_seed().unwrap_or_else(|| self.host.unix_millis());
                self.runs.replace(&mut self.lab, |lab| {
                    lab.change(|parts, modes| {
                        (listed.open)(parts, address, seed).map(|open| modes.open(Some(open)))
                    })
                })?;
            }
        }
        if self.lab.history().look().is_none()
            && self
                .lab
                .notice()
                .is_some_and(|notice| notice.offers == [Offer::BackToLesson])
        {
            self.lab.dismiss();
        }
        if !place.shows_lab() {
            self.resume_lesson(&route.progress);
        }
        Some(())
    }

    fn resume_lesson(&mut self, progress: &str) {
        let look = progress.split_once(LOOKS).filter(|_| self.lab.is_in_chapter());
        let progress = look.map_or(progress, |(progress, _)| progress);
        if !progress.is_empty() && progress != self.lab.progress() {
            self.lab.resume(progress);
        }
        if let Some((_, event)) = look {
            self.open_step();
            if let Ok(event) = event.parse() {
                self.lab.step_to(EventId(event));
            }
        }
    }

    fn card(&self, name: &str) -> Option<Rc<Card>> {
        let Cards::Loaded(cards) = &self.cards else {
            return None;
        };
        cards.iter().find(|card| card.name == name).cloned()
    }

    /// Returns the indices of the tour's chapter and step that were visited last.
    pub fn last_step(&self) -> Option<(usize, usize)> {
        let Place::Chapter(Step { lesson, stop }) = Place::parse(&self.host.read(TOUR_KEY)?)? else {
            return None;
        };
        match (lesson.as_str(), stop.as_deref()) {
            // These addresses lead to later stops today, but their reader has not come that far.
            ("elections", Some("no-op" | "entry-term")) => tour::find("elections", Some("survives")),
            (lesson, stop) => tour::find(lesson, stop),
        }
    }

    fn begin_chapter(&mut self, (number, stop): (usize, usize)) -> Option<()> {
        let chapter = tour::chapter(number)?;
        self.runs.replace(&mut self.lab, |lab| {
            lab.begin_chapter(chapter, Some(number), stop);
        });
        Some(())
    }

    /// Returns the dialog with the lesson's errors, if it has any.
    fn begin_own_lesson(&mut self, LessonLink { text, stop }: &LessonLink) -> Option<Overlay> {
        let lesson = match Lesson::check(text) {
            Ok(lesson) => lesson,
            Err(errors) => {
                return Some(Overlay::LessonErrors(
                    errors.iter().map(ToString::to_string).collect(),
                ));
            }
        };
        self.runs.lesson = Some(text.clone());
        self.runs.replace(&mut self.lab, |lab| match lesson {
            Lesson::Chapter(chapter) => {
                let stop = stop.as_deref().and_then(|stop| chapter.stop(stop));
                lab.begin_chapter(*chapter, None, stop.unwrap_or(0));
            }
            Lesson::Challenge(challenge) => lab.begin_challenge(*challenge, None),
        });
        None
    }

    /// Shows the lab's run with this label, where it was left. Returns `false` if the lab does not have it.
    fn return_to_run(&mut self, progress: &str) -> bool {
        let was_in_lesson = self.lab.history().has_runs_aside();
        self.runs.go_home(&mut self.lab);
        let wanted = progress.lines().next().unwrap_or_default();
        let (lab, branches) = (&self.lab, self.lab.branches());
        let found = branches
            .all()
            .iter()
            .find(|branch| label(branch, branch.run().unwrap_or(lab.run())) == wanted);
        let Some((id, run)) = found.and_then(|branch| Some((branch.id, branch.run()?))) else {
            let is_current = found.is_some();
            if is_current && was_in_lesson && progress.contains(AT_STEP) {
                self.lab.show_step();
            }
            return is_current;
        };
        // After a reload, the other runs are at their start.
        let at = Some(run.cluster().now())
            .filter(|now| *now > Instant::ZERO)
            .unwrap_or(run.end());
        let event = run.cluster().journal().last().map(|record| record.id);
        self.lab.switch(id);
        self.lab.seek(at);
        if let Some(event) = event.filter(|_| progress.contains(AT_STEP)) {
            self.lab.go_to_row(event);
        }
        self.lab.dismiss();
        self.resume_failing(progress);
        self.lab.play(!progress.contains(PAUSED));
        self.runs.changed(&mut self.lab);
        true
    }

    fn resume_failing(&mut self, progress: &str) {
        self.lab
            .change(|_, modes| modes.failing.switch(progress.contains(KEEPS_FAILING)));
    }

    /// The run in the lab goes on if it is the opening's, and else stays as a branch.
    fn show_opening(&mut self, run: &str) {
        let is_return = self.return_to_run(run);
        self.runs.unlink(&mut self.lab);
        if !self.is_starting() {
            self.runs.autosave.save(&self.lab);
        }
        let branch = self.lab.branches().current();
        self.lab.show_opening();
        if self.lab.branches().current() != branch {
            self.runs.autosave.new_run();
        }
        if !is_return && run.contains(KEEPS_FAILING) {
            self.resume_failing(run);
        }
        self.host
            .keep_for_crash(self.lab.history().replayable_recording());
    }

    fn open_link(&mut self, link: &str, run: &str) {
        let Link { recording, event } = match Link::from_fragment(link) {
            Ok(link) => link,
            Err(error) => return self.lab.show_error(i18n::error_text(&error)),
        };
        let is_return = self.return_to_run(run);
        let history = self.lab.history();
        // The visitor has gone on with this run under another entry, so the link no longer names it.
        if is_return && history.begins_with(&recording) && !history.has_run_of(&recording) {
            self.runs.unlink(&mut self.lab);
            return self.lab.end_opening();
        }
        self.runs.link = Some(link.to_owned());
        if let Some(lesson) = link
            .split('&')
            .find_map(|part| LessonLink::from_fragment(part).ok())
        {
            self.runs.lesson = Some(lesson.text);
        }
        let has_run = self.lab.history().has_run_of(&recording);
        let keeps_note = has_run && self.lab.history().note.is_own;
        let note = (!keeps_note).then(|| Link::note_in(link).unwrap_or_default());
        if !has_run || self.is_starting() && !is_return {
            self.runs.of_source = note.map(|note| (note, false));
            return self.runs.open(recording, event, &mut self.lab);
        }
        if let Some(note) = note {
            self.lab.change(|parts, _| parts.history.show_opened_note(note));
        }
        self.lab.end_opening();
        if let Some(event) = event.filter(|_| !is_return) {
            self.lab.go_to_event(event);
            self.runs.show_linked_moment(&mut self.lab);
        }
    }
}
