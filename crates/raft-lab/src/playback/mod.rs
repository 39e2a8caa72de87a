//! How the run plays: whether, how fast, and which part the timeline shows.

pub(crate) mod back;
pub mod clock;
pub mod pace;
pub mod span;
pub mod time;

use crate::EVENTS_PER_FRAME_MAX;
use crate::playback::clock::{Clock, FRAME_MAX_MICROS, Speed};
use crate::playback::pace::{Pace, Script};
use crate::playback::span::Span;
use crate::playback::time::VisibleSpan;
use raft_narration::story::feed::Feed;
use raft_sim::{Instant, Micros, Observed, Run};

#[derive(Debug)]
pub struct Playback {
    clock: Clock,
    pace: Pace,
    playing: bool,
    /// True if the run pauses before each new caption.
    waits_for_reader: bool,
    /// The part of the run that the timeline shows.
    shown: Span,
    /// True if `shown` is less than the whole run.
    zoomed: bool,
    part: VisibleSpan,
    /// The speed, and whether the run played, when a lesson last set the user's run aside.
    before_lesson: (Speed, bool),
}

/// The time of one frame.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Frame {
    pub(crate) wall_micros: u64,
    /// The simulated time that it takes at a steady speed.
    pub(crate) usual: Micros,
}

impl Playback {
    pub(crate) fn new(speed: Speed) -> Self {
        Self {
            clock: Clock::at(speed),
            pace: Pace::default(),
            playing: true,
            waits_for_reader: false,
            shown: Span::default(),
            zoomed: false,
            part: VisibleSpan::default(),
            before_lesson: (speed, true),
        }
    }

    /// Updates the visible part of a run that ends at `end`.
    pub(crate) fn follow(&mut self, now: Instant, end: Instant) {
        self.shown = self.part.shown(now, end, self.playing);
        self.zoomed = self.shown != Span::whole(end);
    }

    pub const fn playing(&self) -> bool {
        self.playing
    }

    pub(crate) const fn play(&mut self, playing: bool) {
        (self.playing, self.waits_for_reader) = (playing, false);
    }

    /// Plays as long as the caption stands. A run that the user has paused stays so.
    pub(crate) const fn play_caption(&mut self) {
        self.playing |= self.waits_for_reader;
        self.waits_for_reader = self.playing;
    }

    /// The first caption has already been in sight for this wall time.
    pub(crate) const fn count_as_read(&mut self, wall_micros: u64) {
        self.pace.read_before = wall_micros;
    }

    /// Must be called when other captions take over while the run stays where it is.
    pub(crate) const fn discard_forecast(&mut self) {
        self.pace.discard_forecast();
    }

    pub(crate) const fn waits_for_reader(&self) -> bool {
        self.waits_for_reader
    }

    pub(crate) const fn stop_waiting(&mut self) {
        self.play(self.playing || self.waits_for_reader);
    }

    pub(crate) const fn pause_if(&mut self, pauses: bool) {
        self.playing &= !pauses;
    }

    pub const fn speed(&self) -> Speed {
        self.clock.speed
    }

    pub(crate) const fn set_speed(&mut self, speed: Speed) {
        self.clock.speed = speed;
    }

    pub(crate) const fn set_aside(&mut self) {
        self.stop_waiting();
        self.before_lesson = (self.clock.speed, self.playing);
    }

    pub(crate) const fn before_lesson(&self) -> (Speed, bool) {
        self.before_lesson
    }

    /// Counts the wall time since the last frame. Returns `None` while the run is paused.
    pub(crate) fn tick(&mut self, wall_micros: u64) -> Option<Frame> {
        self.playing.then(|| Frame {
            wall_micros: wall_micros.min(FRAME_MAX_MICROS),
            usual: self.clock.advance(wall_micros),
        })
    }

    /// Plays a frame, by the rule of pace unless the user has chosen a speed. Pauses if the run arrives at `pause_at`.
    pub(crate) fn advance(
        &mut self,
        run: &mut Run,
        feed: &Feed,
        script: &mut impl Script,
        frame: Frame,
        pause_at: Option<Instant>,
    ) {
        let (now, is_paced) = (run.cluster().now(), self.speed() == Speed::AUTO);
        let mut to = match is_paced {
            true => self
                .pace
                .target(run, feed, script, frame.wall_micros, frame.usual),
            false => now.plus(frame.usual),
        };
        if let Some(end) = pause_at.filter(|end| now < *end && *end <= to) {
            (to, self.playing) = (end, false);
        }
        if self.waits_for_reader
            && let Some(end) = self
                .pace
                .end_of_caption(run, feed, script)
                .filter(|end| *end <= to)
        {
            (to, self.playing) = (end.max(now), false);
        }
        script.advance(run, to, EVENTS_PER_FRAME_MAX);
        if is_paced || self.waits_for_reader {
            self.pace.end_frame(run);
        }
    }

    /// Returns the simulated time that passes in this wall time at the current speed.
    pub fn span_of(&self, wall_micros: u64) -> Micros {
        self.clock.span_of(wall_micros)
    }

    /// Returns the part of the run that the timeline shows.
    pub const fn shown_span(&self) -> Span {
        self.shown
    }

    pub(crate) const fn is_zoomed(&self) -> bool {
        self.zoomed
    }
}
