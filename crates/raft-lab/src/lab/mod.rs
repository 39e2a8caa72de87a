//! The lab: the one way in for every change, and what the page reads.

mod act;
pub(crate) mod lessons;
mod opening;
mod runs;
mod steps;
#[cfg(test)]
mod tests;
mod time;

use crate::command::Facts;
use crate::history::History;
use crate::history::branches::Branches;
use crate::modes::drawing::Drawing;
use crate::modes::focus::Focus;
use crate::modes::place::Place;
use crate::modes::presentation::Presentation;
use crate::modes::proof::Proof;
use crate::modes::{Mode, Modes};
use crate::narration::Narration;
use crate::narration::notices::{Notice, Offer};
use crate::parts::Parts;
use crate::playback::Playback;
use crate::playback::clock::Speed;
use crate::selection::cause::HoverTarget;
use crate::selection::{Selected, Selection};
use raft_narration::conditions::default_run;
use raft_narration::story::caption::Caption;
use raft_narration::story::feed::FeedView;
use raft_sim::{Cluster, EventId, Instant, MessageId, Recording, Run, Settings, SettingsError};

#[derive(Debug)]
pub struct Lab {
    parts: Parts,
    modes: Modes,
}

impl Lab {
    /// Creates a lab in which a new run is playing. Fails if a setting is out of range.
    pub fn new(settings: Settings, seed: u64, speed: Speed) -> Result<Self, SettingsError> {
        Ok(Self::with(Run::new(settings, seed)?, speed))
    }

    /// Creates a lab with the run of the bare address.
    pub fn with_default_run(speed: Speed) -> Self {
        Self::with(default_run::start(), speed)
    }

    /// Creates a lab in which this run is playing.
    pub fn with(run: Run, speed: Speed) -> Self {
        let (parts, modes) = (Parts::new(run, speed), Modes::default());
        let mut lab = Self { parts, modes };
        lab.update_views();
        lab
    }

    /// The one way in: makes a change, and then brings every view up to date.
    pub fn change<T>(&mut self, change: impl FnOnce(&mut Parts, &mut Modes) -> T) -> T {
        let result = change(&mut self.parts, &mut self.modes);
        self.update_views();
        result
    }

    fn update_views(&mut self) {
        let parts = &mut self.parts;
        let is_new_run = parts.history.take_is_new_run();
        if is_new_run {
            parts.playback.zoom_out();
        }
        parts.history.remember_variant();
        self.modes.follow(parts, is_new_run);
        parts.history.sync_compared_run();
        parts.narration.follow(parts.history.run(), is_new_run);
        parts.playback.follow(parts.history.now(), parts.history.end());
        parts.selected.follow(parts.history.cluster(), is_new_run);
        steps::follow(parts, is_new_run);
    }

    pub const fn parts(&self) -> &Parts {
        &self.parts
    }

    pub const fn modes(&self) -> &Modes {
        &self.modes
    }

    pub const fn history(&self) -> &History {
        &self.parts.history
    }

    pub const fn playback(&self) -> &Playback {
        &self.parts.playback
    }

    pub const fn selected(&self) -> &Selected {
        &self.parts.selected
    }

    pub const fn narration(&self) -> &Narration {
        &self.parts.narration
    }

    /// Returns the run of the current branch.
    pub const fn run(&self) -> &Run {
        self.history().run()
    }

    pub const fn cluster(&self) -> &Cluster {
        self.history().cluster()
    }

    pub const fn branches(&self) -> &Branches {
        self.history().branches()
    }

    pub fn now(&self) -> Instant {
        self.history().now()
    }

    pub fn end(&self) -> Instant {
        self.history().end()
    }

    pub fn event(&self) -> Option<EventId> {
        self.history().event()
    }

    pub fn recording(&self) -> Recording {
        self.run().recording()
    }

    pub const fn playing(&self) -> bool {
        self.playback().playing()
    }

    pub const fn speed(&self) -> Speed {
        self.playback().speed()
    }

    pub const fn selection(&self) -> Option<Selection> {
        self.selected().selection()
    }

    /// Returns the selected message if it is still in flight.
    pub fn message(&self) -> Option<MessageId> {
        self.selected().message(self.cluster())
    }

    pub const fn notice(&self) -> Option<&Notice> {
        self.narration().notice()
    }

    /// Returns the facts that decide which commands are available.
    pub fn facts(&self) -> Facts {
        Facts::of(self, self.selection().and_then(Selection::node))
    }

    fn mode(&self) -> &dyn Mode {
        self.modes.current(self.history())
    }

    /// Returns the sentence under the stage.
    pub fn caption(&self) -> Caption {
        let story = match self.shown_step() {
            // A lesson may have a result to tell.
            Some(step) if self.is_in_lesson() => step.caption.clone(),
            Some(step) => return step.caption.clone(),
            None => self.narration().caption(self.cluster()),
        };
        self.mode().caption(self.history(), story).without_marks()
    }

    /// Returns what a screen reader says in place of the story.
    pub fn announcement(&self) -> Option<String> {
        self.mode().announcement(self.history())
    }

    /// Returns what the stage emphasises.
    pub fn focus(&self) -> Focus {
        self.mode().focus(self.cluster())
    }

    pub fn drawing(&self) -> Drawing {
        self.mode().drawing(&self.parts)
    }

    pub fn presentation(&self) -> Presentation {
        self.mode().presentation()
    }

    /// Returns the place of the opening, or of a lesson that the page has.
    pub fn place(&self) -> Option<Place> {
        self.mode().place()
    }

    pub(crate) fn shared_place(&self) -> Option<Place> {
        self.mode().shared_place()
    }

    /// Returns the visitor's bet, answers or moves in the open lesson.
    pub(crate) fn progress(&self) -> String {
        self.mode().progress(&self.parts)
    }

    pub(crate) fn progress_for_return(&self) -> String {
        let of_chapter = self
            .modes
            .chapter()
            .map(|open| open.progress_for_return(&self.parts));
        of_chapter.unwrap_or_else(|| self.progress())
    }

    pub(crate) fn resume(&mut self, progress: &str) {
        self.change(|parts, modes| modes.current_mut(&parts.history).resume(parts, progress));
    }

    /// Plays the proof of an answer on the board.
    pub fn prove(&mut self, proof: Proof) {
        self.change(|parts, modes| modes.current_mut(&parts.history).prove(parts, proof));
    }

    /// Returns the feed of the branch that the panels show.
    pub fn feed(&self) -> FeedView {
        let narration = self.narration();
        narration.view(self.history().viewed_feed().unwrap_or(narration.feed()))
    }

    /// Shows every event in the feed, or only the story.
    pub fn show_details(&mut self, details: bool) {
        self.change(|parts, _| {
            parts
                .narration
                .show_details(details, parts.history.cluster().journal());
            parts.history.show_details(details);
        });
    }

    /// Selects an element; `None` clears the selection.
    pub fn select(&mut self, selection: Option<Selection>) {
        self.change(|parts, _| parts.selected.select(selection));
    }

    /// Highlights this element and everything related to it, or nothing for `None`. Returns `true` if the
    /// highlights change.
    pub fn point(&mut self, hovered: Option<HoverTarget>) -> bool {
        self.change(|parts, _| parts.selected.point(hovered, parts.history.cluster().journal()))
    }

    /// Picks an event, with its causes or its effects. `None` clears the picked event.
    pub fn pick(&mut self, event: Option<EventId>, effects: bool) {
        self.change(|parts, _| {
            parts
                .selected
                .pick(event, effects, parts.history.cluster().journal());
        });
    }

    pub fn notify(&mut self, text: impl Into<String>) {
        self.offer(text, &[]);
    }

    /// Shows a notice with buttons.
    pub fn offer(&mut self, text: impl Into<String>, offers: &'static [Offer]) {
        self.set_notice(Some(Notice::new(text, offers)));
    }

    pub fn show_error(&mut self, text: impl AsRef<str>) {
        self.set_notice(Some(Notice::error(text.as_ref())));
    }

    pub fn dismiss(&mut self) {
        self.set_notice(None);
    }

    /// Returns the notice that was shown before.
    pub fn set_notice(&mut self, notice: Option<Notice>) -> Option<Notice> {
        self.change(|parts, _| parts.narration.set_notice(notice))
    }
}
