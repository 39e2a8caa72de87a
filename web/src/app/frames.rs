//! The frame loop.
//!
//! Every animation frame paints the stage, and every third moves the timeline's cursor. The panels are drawn again at most
//! ten times a second, and only if something changed. Frames are requested only while something moves and the
//! page is visible.

use crate::app::App;
use crate::browser::frames::Frames;
use crate::browser::{self, crash};
use crate::features::timeline::view::Playhead;
use crate::stage::glide::Glide;
use crate::stage::nouns;
use crate::stage::scene::{Motion, Scene};
use raft_lab::Selection;
use raft_lab::modes::focus::Focus;
use yew::Callback;

/// Minimum time between two updates of the panels.
const PANELS_MILLIS: f64 = 100.0;

/// Minimum time between two updates of the displayed time and the timeline's cursor. Faster updates would be
/// unreadable, and each makes the browser paint the bar.
const CLOCK_MILLIS: f64 = 45.0;

pub(super) struct FrameLoop {
    requests: Frames,
    /// `false` while the browser tab is hidden.
    pub(super) visible: bool,
    /// The timeline's cursor and the clock, which move without a render.
    pub(super) head: Playhead,
    glide: Glide,
    last_frame: Option<f64>,
    last_panels: f64,
    last_clock: f64,
}

impl FrameLoop {
    pub(super) fn new(onframe: Callback<f64>) -> Self {
        let requests = Frames::new(move |millis| {
            if !crash::has_panicked() {
                onframe.emit(millis);
            }
        });
        Self {
            requests,
            visible: browser::is_visible(),
            head: Playhead::default(),
            glide: Glide::default(),
            last_frame: None,
            last_panels: 0.0,
            last_clock: 0.0,
        }
    }
}

impl App {
    pub(super) fn frame(&mut self, millis: f64) -> bool {
        let elapsed = self
            .frames
            .last_frame
            .replace(millis)
            .map_or(0.0, |last| millis - last);
        let was_playing = self.visit.lab.playing();
        if !self.visit.layout.is_covered() && !self.visit.is_starting() {
            #[allow(
                clippy::cast_possible_truncation,
                clippy::cast_sign_loss,
                reason = "the clock clamps it"
            )]
            let micros = (elapsed.max(0.0) * 1_000.0) as u64;
            self.visit.lab.frame(micros);
        }
        let updates_clock = millis - self.frames.last_clock >= CLOCK_MILLIS;
        if updates_clock {
            self.frames.last_clock = millis;
        }
        self.paint(updates_clock);
        // A message that has arrived, or an entry that was folded away, may have had the focus.
        self.listeners.focus.restore();
        self.sharing
            .export
            .record_frame(millis, &self.visit.lab, &self.stage, self.preferences.motion);
        if !self.visit.lab.playing() || self.visit.layout.is_covered() {
            self.run_frames();
        }
        // `true` if the run was paused during this frame, for example by a lesson. The address and the panels
        // are then updated immediately, because there may be no later frame.
        let held = was_playing && !self.visit.lab.playing();
        // Elections and commits must appear on the stage and in the caption in the same frame.
        let moment = self.stage.take_pulse();
        if !held && !moment && millis - self.frames.last_panels < PANELS_MILLIS {
            return false;
        }
        self.frames.last_panels = millis;
        if self.shown.notice.is_some() && browser::element(".notice:is(:hover, :focus-within)").is_some() {
            self.visit.lab.change(|parts, _| parts.narration.keep_notice());
        }
        self.visit.follow();
        let changed = self.refresh();
        if !changed {
            nouns::paint(&self.visit.lab, &self.shown.caption.about);
            self.frames.head.update_aria(&self.visit.lab);
        }
        changed
    }

    /// Requests frames while something moves and the page is visible.
    pub(super) fn run_frames(&mut self) {
        let in_view = self.embed.as_ref().is_none_or(|embedded| embedded.in_view);
        let is_time_passing = self.visit.lab.playing() && !self.visit.layout.is_covered();
        let moves = self.stage.moves() || self.frames.glide.moves();
        let runs = (is_time_passing || moves) && self.frames.visible && in_view;
        if !runs {
            self.frames.last_frame = None;
        }
        self.frames.requests.run(runs);
        if let Some(clip) = &mut self.sharing.export.clip {
            clip.run(runs && is_time_passing);
        }
    }

    /// Paints the stage, and the timeline's cursor and the displayed time if `updates_clock` is set.
    pub(super) fn paint(&mut self, updates_clock: bool) {
        let mut scene = Scene::of(&self.visit.lab, self.preferences.motion);
        if !self.visit.layout.is_printing {
            scene.emphasise(&self.shown.caption, &self.visit.lab);
        }
        if self.shown.opening.has_ended {
            scene.calm_down();
        }
        // The card of a selected message would not follow it.
        let has_card = matches!(self.visit.lab.selection(), Some(Selection::Message(_)));
        self.frames.glide.apply(
            &mut scene,
            self.visit.lab.cluster().journal().end(),
            self.preferences.motion == Motion::Smooth && !has_card,
        );
        self.stage
            .set_reduced_motion(self.preferences.motion == Motion::Stepped);
        self.stage.look(if self.visit.layout.is_printing {
            Focus::default()
        } else {
            self.visit.lab.focus()
        });
        let here = self.visit.lab.history().side() == raft_lab::history::compare::Side::Current;
        self.stage.paint(
            self.visit.lab.cluster(),
            &scene,
            self.visit.lab.selection().filter(|_| here),
            self.visit.lab.history().wall(),
        );
        self.frames.glide.remember(scene);
        self.controls
            .comparison
            .paint(&self.visit.lab, self.preferences.motion);
        if updates_clock {
            let lab = &self.visit.lab;
            (self.frames.head).place(lab.now(), lab.end(), self.shown.timeline.shown);
            self.frames.head.show_time(lab.now());
        }
    }
}
