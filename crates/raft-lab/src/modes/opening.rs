//! The opening at the bare address: a script that acts and narrates, and invitations to act.

mod ending;
mod failover;
mod invitations;
mod partition;
mod pre_vote;
pub mod progress;
pub(crate) mod resting_client;
mod script;
mod stages;
mod step;
mod teaching;
#[cfg(test)]
pub(crate) mod tests;
mod texts;
mod writes;

pub use writes::next_write;

use crate::EVENTS_PER_FRAME_MAX;
use crate::history::History;
use crate::history::branches::switch::Acted;
use crate::modes::focus::Focus;
use crate::modes::opening::progress::{Invitation, Progress};
use crate::modes::opening::resting_client::RestingClient;
use crate::modes::opening::script::OpeningScript;
use crate::modes::place::Place;
use crate::modes::{Mode, play_paced};
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::back::previous_caption;
use crate::playback::clock::Speed;
use crate::playback::pace::{Forecast, Script};
use raft_lessons::Sign;
use raft_narration::conditions::default_run;
use raft_narration::story::caption::Caption;
use raft_sim::{Cluster, Instant, Observed, Run};

/// *Next* looks this many times for another caption. By then, an invitation is due.
const FORECASTS_MAX: usize = 4;

#[derive(Debug, Default)]
pub struct Opening {
    /// `true` if the visitor's run is that of the opening.
    is_intro: bool,
    script: OpeningScript,
    /// The sentence that *Next* has left for an invitation. A prompt takes its place.
    read: Option<Caption>,
    pub(crate) resting_client: RestingClient,
}

impl Opening {
    /// Directs the run from its start. A newcomer also gets captions and invitations.
    pub fn begin(&mut self, is_newcomer: bool) {
        *self = Self::default();
        self.is_intro = true;
        self.script.newcomer = is_newcomer;
        self.resting_client = RestingClient::of_opening();
    }

    /// Shows the opening. If its run is in sight, that goes on. Any other run stays as a branch.
    pub(crate) fn show(&mut self, parts: &mut Parts) {
        // The opening has no control for the speed, and at that of the lab nobody could read it.
        parts.playback.set_speed(Speed::AUTO);
        let history = &mut parts.history;
        history.stop_comparing();
        parts.selected.select(None);
        let is_in_sight = default_run::is_of(history.cluster());
        if is_in_sight && !self.is_intro {
            self.is_intro = true;
            self.script = OpeningScript::of_stored(history.run());
            self.resting_client.set(history.cluster(), true);
        } else if is_in_sight && (history.has_words() || !self.script.has_missed_its_turn(history.run())) {
            self.script.newcomer = true;
            self.script.has_visitor_taken_over = false;
        } else {
            history.keeps_rules = false;
            if is_in_sight {
                history.replace(default_run::start());
            } else if let way_back @ [_, ..] = parts.start_run(default_run::start()) {
                parts.narration.notify(texts::RUN_KEPT, way_back);
            }
            parts.playback.play(true);
            self.begin(true);
        }
        parts.history.skip_initial_wait();
        parts.playback.discard_forecast();
    }

    /// Must be called when another run has replaced that of the opening.
    pub(crate) const fn leave_run(&mut self) {
        self.is_intro = false;
    }

    /// Ends the captions and the invitations.
    pub const fn end(&mut self) {
        self.script.newcomer = false;
    }

    /// Returns `true` if the lab has the run of the opening.
    pub(crate) const fn is_intro(&self) -> bool {
        self.is_intro
    }

    /// Returns `true` while most controls are hidden.
    pub const fn is_newcomer(&self) -> bool {
        self.script.newcomer
    }

    /// Returns `true` if the run in sight is that of the opening, or a branch of it.
    pub(super) fn directs(&self, history: &History) -> bool {
        self.is_intro && !history.is_in_lesson() && history.cluster().seed() == default_run::SEED
    }

    pub(crate) fn narrates(&self, history: &History) -> bool {
        self.is_newcomer() && self.directs(history)
    }

    /// Returns `true` if the script decides when the client starts: in the opening, and in the lab until x=5 is sent.
    pub(crate) fn directs_client(&self, history: &History) -> bool {
        self.directs(history) && (self.is_newcomer() || !writes::has_any_request(history.run()))
    }

    /// Returns `true` if the run contains only the script. Every visit starts with it, so it is not saved.
    pub(crate) fn is_untouched_intro(&self, history: &History) -> bool {
        self.is_intro && self.script.is_untouched(history.run()) && history.branches().all().len() == 1
    }

    /// Skips to the next sentence, or to an invitation that comes before it.
    pub(crate) fn next_sentence(&mut self, parts: &mut Parts) {
        let sentence = self.sentence(parts);
        let run = parts.history.run_mut();
        let feed = parts.narration.feed();
        'search: for _ in 0..FORECASTS_MAX {
            let forecast = Forecast::of(run, feed, &self.script);
            while run.cluster().now() < forecast.next {
                let next = run.next_at().map_or(forecast.next, |at| at.min(forecast.next));
                self.script.advance(run, next, EVENTS_PER_FRAME_MAX);
                if Invitation::offered(run).is_some() {
                    self.read = Some(sentence);
                    break 'search;
                }
            }
            if forecast.changes {
                break;
            }
        }
        parts.playback.play_caption();
    }

    /// Returns to the start of the previous sentence.
    pub(crate) fn previous_sentence(&mut self, parts: &mut Parts) {
        let has_prompt = self.prompt(parts.history.run(), &self.sentence(parts)).is_some();
        self.read = None;
        if !has_prompt {
            let start = previous_caption(parts.history.run(), parts.narration.feed(), &self.script);
            // Nothing happens before the first timer is about to run out.
            let first = Instant(default_run::settings().election_timeout_min.0 / 10 * 9);
            parts.history.seek(start.max(first));
        }
        parts.playback.play_caption();
    }

    fn sentence(&self, parts: &Parts) -> Caption {
        let story = parts.narration.caption(parts.history.cluster());
        self.script.caption(parts.history.run(), story)
    }

    /// Without this, *Next* would change only the button. Who watches needs no prompt, since the page goes on by itself.
    fn prompt(&self, run: &Run, sentence: &Caption) -> Option<Caption> {
        (self.read.as_ref()).filter(|read| self.is_newcomer() && read.reads_like(sentence))?;
        let (says, why) = texts::prompt(&Invitation::offered(run)?);
        Some(Caption {
            says,
            why,
            ..Caption::default()
        })
    }

    pub(crate) fn progress(&self, history: &History) -> Progress {
        match self.narrates(history) {
            true => Progress::of(history.run()),
            false => Progress::default(),
        }
    }
}

impl Mode for Opening {
    fn after_action(&mut self, parts: &mut Parts, _: &Acted) {
        self.read = None;
        self.script.has_visitor_taken_over = !self.is_newcomer();
        parts.playback.stop_waiting();
        self.script.answer_stop(parts.history.run_mut());
    }

    fn after_jump(&mut self, parts: &mut Parts) {
        self.script.act(parts.history.run_mut());
    }

    fn while_stepping(&mut self, parts: &mut Parts) {
        self.script.act_while_stepping(parts.history.run_mut());
    }

    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        self.script.page.keeps_rules = parts.history.keeps_rules;
        play_paced(parts, &mut self.script, frame, None);
    }

    /// The ring has the whole stage until the first write is near.
    fn focus(&self, cluster: &Cluster) -> Focus {
        let mut focus = Focus::default();
        if self.is_newcomer() && !writes::are_logs_shown(cluster) {
            focus.hidden.push(Sign::Logs);
        }
        focus
    }

    fn is_visitors_turn(&self, run: &Run) -> bool {
        self.script.is_visitors_turn(run)
    }

    fn place(&self) -> Option<Place> {
        self.is_newcomer().then_some(Place::Opening)
    }

    fn caption(&self, history: &History, story: Caption) -> Caption {
        let sentence = self.script.caption(history.run(), story);
        self.prompt(history.run(), &sentence).unwrap_or(sentence)
    }
}
