//! State of the lab: the run, the clock, and the user's choices.
//!
//! The state depends neither on the browser nor on drawing, so tests run without them. Drawing a frame reads
//! the state without copying it.

mod act;
mod asking;
pub mod autosave;
pub mod branches;
pub mod cause;
pub mod clock;
pub mod command;
pub mod compare;
mod conditions;
pub mod control;
pub mod entry;
pub mod focus;
pub mod gallery;
mod home;
pub mod intro;
pub(crate) mod islands;
pub mod lesson;
pub mod links;
pub mod live;
mod member;
pub mod membership;
mod messages;
pub mod moments;
mod notices;
pub mod opening;
pub mod presets;
pub mod scenes;
pub mod silence;
pub mod span;
pub mod story;
pub mod texts;
pub mod time;
pub mod tour;
mod violation;
pub mod walk;
pub mod why;

pub use crate::lab::asking::Recipient;
pub use crate::lab::member::{JointMode, change};
pub use crate::lab::violation::{BrokenRow, Invariants, last_broken};

use crate::lab::branches::Branches;
use crate::lab::cause::{Cause, DiagramViewport, HoverTarget};
use crate::lab::clock::{Clock, Speed};
use crate::lab::command::{Command, Facts};
use crate::lab::compare::{Compare, Side};
use crate::lab::gallery::Card;
use crate::lab::home::StateBeforeLesson;
use crate::lab::lesson::OpenLesson;
use crate::lab::links::{Cut, links};
use crate::lab::span::Span;
use crate::lab::story::caption::Caption;
use crate::lab::story::feed::{Feed, FeedView};
use crate::ui::geometry::Line;
use raft_sim::{
    Cluster, Direction, EventId, Index, Instant, MessageId, Micros, NodeId, Observed, Recording, Role, Run,
    Settings, Timeline,
};

/// Maximum number of events per frame, so that the page stays responsive. The next frame handles the
/// remaining events.
const EVENTS_PER_FRAME_MAX: u64 = 20_000;
/// Number of lines that the feed shows initially, and that each click on "Earlier" adds.
const FEED_LINES: usize = 60;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selection {
    Node(NodeId),
    /// The node with the lower id comes first.
    Link(NodeId, NodeId),
    Client,
    Message(MessageId),
    Entry(NodeId, Index),
}

/// A notice to the user. It stays until the user closes it or does something else.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    pub text: String,
    /// A command that the notice offers as a button.
    pub offers: Option<Command>,
    /// A second command that the notice offers as a button.
    pub also: Option<Command>,
    /// `true` if the notice reports an error.
    pub is_error: bool,
}

/// A wall that the user drew to split the network. `line` is in fractions of the stage's width and height.
#[derive(Clone, Debug, PartialEq)]
pub struct Wall {
    pub line: Line,
    /// Links that the wall cuts.
    pub pairs: Vec<(NodeId, NodeId)>,
}

#[derive(Debug)]
pub struct Lab {
    run: Run,
    branches: Branches,
    compare: Option<Compare>,
    lesson: Option<OpenLesson>,
    card: Option<std::rc::Rc<Card>>,
    /// The lab's own run and branches, while a chapter, a challenge or a gallery card is open.
    home: Option<StateBeforeLesson>,
    clock: Clock,
    playing: bool,
    selection: Option<Selection>,
    notice: Option<Notice>,
    feed: Feed,
    feed_details: bool,
    feed_limit: usize,
    wall: Option<Wall>,
    /// The part of the run that the timeline has shown since the last call of [`Self::follow`].
    shown: Span,
    /// True if `shown` is less than the whole run.
    zoomed: bool,
    part: time::VisibleSpan,
    invariants: Invariants,
    cause: Cause,
    remarks: moments::RunAnnotations,
    real: live::RealClusterState,
}

impl Lab {
    /// Creates a lab in which a new run is playing. Fails if a setting is out of range.
    pub fn new(settings: Settings, seed: u64, speed: Speed) -> Result<Self, raft_sim::SettingsError> {
        Ok(Self::with(Run::new(settings, seed)?, speed))
    }

    fn with(run: Run, speed: Speed) -> Self {
        Self {
            run,
            branches: Branches::default(),
            compare: None,
            lesson: None,
            card: None,
            home: None,
            clock: Clock::at(speed),
            playing: true,
            selection: None,
            notice: None,
            feed: Feed::default(),
            feed_details: false,
            feed_limit: FEED_LINES,
            wall: None,
            shown: Span::default(),
            zoomed: false,
            part: time::VisibleSpan::default(),
            invariants: Invariants::default(),
            cause: Cause::default(),
            remarks: moments::RunAnnotations::default(),
            real: live::RealClusterState::default(),
        }
    }

    /// Returns the run of the current branch.
    pub const fn run(&self) -> &Run {
        &self.run
    }

    pub const fn cluster(&self) -> &Cluster {
        self.run.cluster()
    }

    pub fn now(&self) -> Instant {
        self.cluster().now()
    }

    /// Returns the latest instant that the run has reached. For a running cluster, this is the latest instant
    /// that the page can show, even if it has not played that far yet.
    pub fn end(&self) -> Instant {
        let end = self.run.end().max(self.now());
        match self.cluster().playable() {
            Instant(u64::MAX) => end,
            playable => end.max(playable),
        }
    }

    pub const fn playing(&self) -> bool {
        self.playing
    }

    pub const fn speed(&self) -> Speed {
        self.clock.speed
    }

    pub fn has_acted(&self) -> bool {
        !self.run.actions().is_empty()
    }

    /// Returns the simulated time that passes in this wall time at the current speed.
    pub fn span_of(&self, wall_micros: u64) -> Micros {
        Clock::at(self.speed()).span_of(wall_micros)
    }

    pub const fn selection(&self) -> Option<Selection> {
        self.selection
    }

    pub const fn notice(&self) -> Option<&Notice> {
        self.notice.as_ref()
    }

    pub fn recording(&self) -> Recording {
        self.run.recording()
    }

    /// Returns the latest event so far.
    pub fn event(&self) -> Option<EventId> {
        self.cluster().journal().end().0.checked_sub(1).map(EventId)
    }

    /// Returns the facts that decide which commands are available.
    pub fn facts(&self) -> Facts {
        self.facts_about(match self.selection {
            Some(Selection::Node(node)) => Some(node),
            _ => None,
        })
    }

    /// Returns the facts as if this node were selected.
    pub fn facts_about(&self, node: Option<NodeId>) -> Facts {
        Facts {
            at_start: self.run.place() == raft_sim::Place::default(),
            at_end: match self.is_live() {
                true => self.follows_present(),
                false => self.run.is_at_end(),
            },
            playing: self.playing,
            zoomed: self.zoomed,
            node: node.and_then(|node| match self.controls_real_cluster() {
                true => self.real_node_status(node),
                false => self.cluster().running(node),
            }),
            leads: node.is_some_and(|node| self.cluster().role(node) == Some(Role::Leader)),
            message: self.message().is_some(),
            in_flight: self.has_messages(),
            custom_timeouts: self.has_custom_timeouts(),
            stalled: self.has_stalled_disk(),
            cut: self.cluster().links().any(|link| link.cut),
            nodes: self.cluster().nodes(),
            branched: self.branches.all().len() > 1,
            can_undo_delete: self.branches.can_undo(),
            is_comparing: self.compare.is_some(),
            step_before: self.why_step(Direction::Back).is_some(),
            step_after: self.why_step(Direction::Forth).is_some(),
            slowest: self.speed().stop() == 0,
            fastest: self.speed().stop() == Speed::LAST_STOP,
            new_version: false,
            can_record_clips: false,
            allowed: self.allowed(),
            lost: self.has_lost(),
            real: self.real_facts(),
            slides: false,
            has_metrics: self
                .viewed()
                .journal()
                .samples()
                .is_some_and(|samples| samples.last().is_some()),
            member: self.member_facts(node),
        }
    }

    // ---- views ----

    /// Returns the wall if all links that it cut are still cut.
    pub fn wall(&self) -> Option<&Wall> {
        let wall = self.wall.as_ref()?;
        let pairs = links(self.cluster().links());
        let cut = |pair: &(NodeId, NodeId)| {
            pairs
                .iter()
                .any(|link| (link.a, link.b) == *pair && link.cut == Cut::Both)
        };
        wall.pairs.iter().all(cut).then_some(wall)
    }

    /// Updates the feed, the timeline and the other views of the run. Must be called before they are read.
    pub fn follow(&mut self) {
        self.update_naming();
        self.feed.follow(self.run.cluster());
        self.sync_compared_run();
        if self.is_live() {
            self.follow_live();
        }
        self.shown = self.part.shown(self.now(), self.end(), self.playing);
        self.zoomed = self.shown != Span::whole(self.end());
        self.invariants.follow(self.run.timeline(), self.run.cluster());
        self.cause.follow(self.run.cluster().journal());
    }

    /// Returns the sentence under the stage.
    pub fn caption(&self) -> Caption {
        Caption::of(self.cluster(), &self.feed)
    }

    /// Returns the story (a short summary of the run), newest line first.
    pub fn story(&self) -> &[std::rc::Rc<story::lines::Line>] {
        self.feed.story()
    }

    /// Returns the feed (the list of all events) of the branch that the panels show.
    pub fn feed(&self) -> FeedView {
        let feed = match &self.compare {
            Some(compare) if compare.side == Side::Other => &compare.feed,
            _ => &self.feed,
        };
        feed.view(self.feed_details, self.feed_limit)
    }

    /// Returns the invariants that the run violates.
    pub const fn invariants(&self) -> &Invariants {
        &self.invariants
    }

    /// Returns the terms, leaders, actions and violations of the whole run.
    pub fn timeline(&self) -> &Timeline {
        self.run.timeline()
    }

    /// Returns the part of the run that the timeline shows.
    pub const fn shown_span(&self) -> Span {
        self.shown
    }

    // ---- time ----

    /// Advances the run by the wall time since the last frame, converted to simulated time. Does nothing
    /// while the run is paused.
    pub fn frame(&mut self, wall_micros: u64) {
        if self.playing {
            let span = self.clock.advance(wall_micros);
            let to = self.now().plus(span);
            let to = match self.cluster().is_real() {
                true => self.real_playback_target(to),
                false => to,
            };
            if !self.follow_lesson(to) {
                self.run.advance_within(to, EVENTS_PER_FRAME_MAX);
            }
            self.sync_compared_run();
        }
    }

    pub fn play(&mut self, playing: bool) {
        self.playing = playing;
    }

    pub fn set_speed(&mut self, speed: Speed) {
        if speed.slower_than(self.clock.speed) {
            self.leave_present();
        }
        self.clock.speed = speed;
    }

    /// Jumps to an instant, but not beyond the end of the run.
    pub fn seek(&mut self, to: Instant) {
        self.leave_present();
        self.run.seek(to.min(self.end()));
        self.feed.follow(self.run.cluster());
        self.sync_compared_run();
        self.check_lesson_progress();
    }

    /// Jumps to just after an event and pauses. Shows an error if the run has no such event.
    pub fn seek_event(&mut self, event: EventId) {
        if !self.go_to_event(event) {
            self.show_error(texts::NO_SUCH_EVENT);
        }
    }

    /// Jumps to just after an event and pauses. If the run has no such event, returns `false` and only
    /// pauses.
    pub fn go_to_event(&mut self, event: EventId) -> bool {
        self.playing = false;
        let found = self.run.seek_event(event);
        self.feed.follow(self.run.cluster());
        self.sync_compared_run();
        self.check_lesson_progress();
        found
    }

    /// Advances by one event and pauses.
    pub fn step(&mut self) {
        self.playing = false;
        self.run.step_event();
        self.sync_compared_run();
        self.check_lesson_progress();
    }

    /// Goes back by one event and pauses.
    pub fn step_back(&mut self) {
        self.playing = false;
        self.run.step_back();
        self.feed.follow(self.run.cluster());
        self.sync_compared_run();
        self.check_lesson_progress();
    }

    // ---- the user's choices ----

    /// Selects an element; `None` clears the selection.
    pub fn select(&mut self, selection: Option<Selection>) {
        self.selection = selection;
    }

    /// Returns the highlights, the picked event and the explanation, which all views of the page share.
    pub const fn cause(&self) -> &Cause {
        &self.cause
    }

    /// Highlights this element and everything related to it, or nothing for `None`. Returns `true` if the
    /// highlights change.
    pub fn point(&mut self, hovered: Option<HoverTarget>) -> bool {
        self.cause.point(hovered, self.run.cluster().journal())
    }

    /// Picks an event, with its causes or its effects. `None` clears the picked event.
    pub fn pick(&mut self, event: Option<EventId>, effects: bool) {
        self.cause.pick(event, effects, self.run.cluster().journal());
    }

    /// Explains why something happened, and highlights its causes. If the journal does not contain the event,
    /// because it is in the future or too far back, jumps to the event first.
    pub fn ask(&mut self, question: why::Question) {
        // The explanation is about the current moment, so pause if the page follows a running cluster.
        self.playing &= !self.follows_present();
        if let why::Question::Event(event) = question
            && self.viewed().journal().get(event).is_none()
        {
            self.go_to_event(event);
            self.run.recollect();
        }
        let why = why::Why::of(self.viewed(), question);
        let event = why.steps.last().map(|step| step.event);
        self.pick_if_current_branch(event);
        self.cause.why = Some(std::rc::Rc::new(why));
    }

    /// Picks an event if the panels show the current branch. Otherwise clears the picked event, because the
    /// diagram shows only the current branch.
    fn pick_if_current_branch(&mut self, event: Option<EventId>) {
        let here = self.side() == Side::Current;
        self.pick(event.filter(|_| here), false);
    }

    /// Goes to the explanation's step with the index `to`, and to the time of its event.
    pub fn go_to_why_step(&mut self, to: usize) {
        let Some(why) = self.cause.why.take() else { return };
        let mut why = std::rc::Rc::unwrap_or_clone(why);
        if let Some(step) = why.steps.get(to) {
            if self.side() == Side::Current {
                self.seek_event(step.event);
            } else {
                self.playing = false;
                self.seek(step.at);
            }
            self.pick_if_current_branch(Some(step.event));
            why.at = Some(to);
        }
        self.cause.why = Some(std::rc::Rc::new(why));
    }

    /// Returns the index of the previous or the next step of the explanation, or `None` if there is none.
    pub fn why_step(&self, direction: Direction) -> Option<usize> {
        let why = self.cause.why.as_deref()?;
        let last = why.steps.len().checked_sub(1)?;
        let at = why.at.unwrap_or(last);
        match direction {
            Direction::Back => at.checked_sub(1),
            Direction::Forth => (at < last).then_some(at + 1),
        }
    }

    pub fn forget_why(&mut self) {
        self.cause.why = None;
    }

    pub fn look(&mut self, look: DiagramViewport) {
        self.cause.look = look;
    }

    pub const fn feed_details(&self) -> bool {
        self.feed_details
    }

    /// Shows all details in the feed, or only events that change the cluster.
    pub fn show_details(&mut self, details: bool) {
        self.feed_details = details;
        self.feed.list_every_event(details, self.run.cluster().journal());
        if let Some(compare) = &mut self.compare {
            compare.feed = Feed::description(details);
        }
        self.feed_limit = FEED_LINES;
    }

    /// Shows older lines of the feed.
    pub fn show_earlier(&mut self) {
        self.feed_limit += FEED_LINES;
    }

    /// Discards the notice and all stored texts after a change of language. [`Self::follow`] then writes the
    /// texts again.
    pub fn discard_texts(&mut self) {
        self.feed.clear();
        self.invariants = Invariants::default();
        self.notice = None;
    }
}

#[cfg(test)]
mod tests;
