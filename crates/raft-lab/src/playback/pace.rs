//! The rule of pace: slow for what is being told, quick through what is not.
//!
//! A copy of the run shows when the caption will change. Time then passes so that the caption has been read by
//! that instant. The pace never stops the picture, and it changes no run.

use raft_narration::story::caption::{Caption, STAND_MIN};
use raft_narration::story::feed::Feed;
use raft_narration::topology::running::Voters;
use raft_sim::{
    Cluster, Endpoint, Fingerprint, Instant, MessageKind, MessageView, Micros, Observed, PacketKind, Place,
    Role, Run, Running, SubmissionView,
};
use std::collections::VecDeque;

/// 240 words a minute.
const READING_MICROS_PER_WORD: u64 = 250_000;
const READING_MAX_MICROS: u64 = 4_250_000;
/// The time for a sentence that differs from a recent one only in names and numbers.
const GLANCE_MICROS: u64 = 2_000_000;
/// Two captions share the five seconds of a wait for a candidate.
const WAIT_FIRST_MICROS: u64 = 2_800_000;
const WAIT_LATER_MICROS: u64 = 1_900_000;
const RECENT_SENTENCES_MAX: usize = 6;
/// How much slower than usual time may pass. A message still crosses its link in ten seconds.
const SLOWDOWN_MAX: u64 = 10;
/// The most that one frame passes over.
const SKIP_MAX: Micros = Micros::from_millis(12);
/// How much faster than usual a wait may pass.
const SPEEDUP_MAX: u64 = 8;
/// The same for a wait that outlasts the lookahead, as with the timeouts of a slow network.
const LONG_WAIT_SPEEDUP: u64 = 24;
/// How far the copy of the run is played.
const LOOKAHEAD: Micros = Micros::from_millis(600);
const LOOKAHEAD_EVENTS_MAX: u64 = 1_000;

/// Acts in a run and describes it, as the opening does.
pub trait Script: Clone {
    /// Performs the action that is due, if there is one.
    fn act(&mut self, run: &mut Run);

    /// Plays up to `to`, or for at most `events_max` events.
    fn advance(&mut self, run: &mut Run, to: Instant, events_max: u64) {
        for _ in 0..events_max {
            self.act(run);
            if run.next_at().is_none_or(|at| at > to) {
                return run.advance_to(to);
            }
            run.step_event();
        }
    }

    /// Returns the caption, given that of the story.
    fn caption(&self, run: &Run, story: Caption) -> Caption;

    /// Returns `true` while the visitor is invited to act. That wait is not hurried.
    fn waits_for_visitor(&self, _: &Run) -> bool {
        false
    }
}

/// Leaves the run to the visitor, and the caption to the story.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NoScript;

impl Script for NoScript {
    fn act(&mut self, _: &mut Run) {}

    fn advance(&mut self, run: &mut Run, to: Instant, events_max: u64) {
        run.advance_within(to, events_max);
    }

    fn caption(&self, _: &Run, story: Caption) -> Caption {
        story
    }
}

/// The present caption, and how long it will stand if the visitor does nothing.
#[derive(Debug, Default)]
pub(crate) struct Forecast {
    caption: Caption,
    until: Instant,
    /// The start of the next caption that stands long enough to be read.
    pub next: Instant,
    /// `false` if the caption outlasts the lookahead.
    pub changes: bool,
    /// `true` if there is news at `until`, and not just routine or the end of the lookahead.
    has_news: bool,
    /// `true` if the next caption belongs to the same wait for a candidate.
    wait_goes_on: bool,
}

impl Forecast {
    pub(crate) fn of<S: Script>(run: &Run, feed: &Feed, script: &S) -> Self {
        let (mut run, mut feed, mut script) = (run.clone(), feed.fork(), script.clone());
        let mut caption_of = |run: &Run, script: &S| {
            feed.follow(run.cluster());
            script.caption(run, Caption::of(run.cluster(), &feed))
        };
        let caption = caption_of(&run, &script);
        let (start, last_event) = (run.cluster().now(), run.place().events + LOOKAHEAD_EVENTS_MAX);
        let begins_in_wait = has_only_followers(run.cluster());
        // Plays until the caption changes, and returns the new one.
        let mut successor = |run: &mut Run, caption: &Caption, horizon: Instant| {
            while run.cluster().now() < horizon && run.place().events < last_event {
                let next = run.next_at().map_or(horizon, |at| at.min(horizon));
                script.advance(run, next.max(start.plus(Micros(1))), LOOKAHEAD_EVENTS_MAX);
                let later = caption_of(run, &script);
                if !later.reads_like(caption) {
                    return Some(later);
                }
            }
            None
        };
        let mut later = successor(&mut run, &caption, start.plus(LOOKAHEAD));
        let until = run.cluster().now();
        let changes = later.is_some();
        let has_news = later.as_ref().is_some_and(|later| !later.is_routine);
        let wait_goes_on = has_news && begins_in_wait && has_only_followers(run.cluster());
        let mut next = until;
        while let Some(fleeting) = later.filter(|_| run.cluster().now().since(until) <= SKIP_MAX) {
            next = run.cluster().now();
            later = successor(&mut run, &fleeting, next.plus(STAND_MIN));
        }
        Self {
            caption,
            until,
            next,
            changes,
            has_news,
            wait_goes_on,
        }
    }
}

#[derive(Debug, Default)]
pub struct Pace {
    forecast: Forecast,
    /// Where the last frame left the run. After an action or a jump, the forecast no longer holds.
    left_at: Option<(Instant, Place, Fingerprint)>,
    /// Wall time until the caption has been read.
    reading_micros: u64,
    /// Wall time for which the first caption was in sight before the first frame.
    pub(super) read_before: u64,
    /// `true` from when the next candidate is beyond the lookahead, until it comes.
    is_in_long_wait: bool,
    /// The latest sentences, without their names and numbers.
    recent: VecDeque<String>,
}

impl Pace {
    /// Returns the instant that a frame reaches. `usual` is the simulated time that it would take at a steady
    /// speed.
    pub fn target(
        &mut self,
        run: &Run,
        feed: &Feed,
        script: &impl Script,
        wall_micros: u64,
        usual: Micros,
    ) -> Instant {
        let now = run.cluster().now();
        self.look_ahead(run, feed, script);
        let remaining = self.forecast.until.since(now).0;
        let is_quick = self.forecast.has_news && only_timers_run(run.cluster()) || feed.is_walking_back();
        self.is_in_long_wait =
            (self.is_in_long_wait || !self.forecast.changes) && awaits_candidate(run.cluster());
        let speedup = match (self.is_in_long_wait, is_quick) {
            (true, _) => LONG_WAIT_SPEEDUP,
            (false, true) if !script.waits_for_visitor(run) => SPEEDUP_MAX,
            (false, _) => 1,
        };
        let fastest = usual.0 * speedup;
        let even = (remaining * wall_micros).checked_div(self.reading_micros);
        self.reading_micros = self.reading_micros.saturating_sub(wall_micros);
        // The caption of a visitor's action cannot be passed over, however soon the next one follows.
        let slowest = if remaining < STAND_MIN.0 {
            1
        } else {
            usual.0 / SLOWDOWN_MAX
        };
        let span = even.map_or(fastest, |even| even.max(slowest).min(fastest));
        if span < remaining {
            now.plus(Micros(span))
        } else {
            self.forecast.next
        }
    }

    /// Returns the last instant of the present caption, if that is near.
    pub(crate) fn end_of_caption(&mut self, run: &Run, feed: &Feed, script: &impl Script) -> Option<Instant> {
        self.look_ahead(run, feed, script);
        (self.forecast.changes).then(|| Instant(self.forecast.until.0.saturating_sub(1)))
    }

    fn look_ahead(&mut self, run: &Run, feed: &Feed, script: &impl Script) {
        let now = run.cluster().now();
        if self.left_at != Some(position(run)) || now >= self.forecast.until {
            self.adopt(Forecast::of(run, feed, script), now == self.forecast.next);
            self.end_frame(run);
        }
    }

    /// Must be called when another script takes over the run.
    pub(crate) const fn discard_forecast(&mut self) {
        self.left_at = None;
    }

    /// Must be called when a frame has advanced the run.
    pub(crate) fn end_frame(&mut self, run: &Run) {
        self.left_at = Some(position(run));
    }

    /// `is_due` is `true` if the last forecast has come true.
    fn adopt(&mut self, forecast: Forecast, is_due: bool) {
        if !forecast.caption.reads_like(&self.forecast.caption) {
            let limit = match (is_due && self.forecast.wait_goes_on, forecast.wait_goes_on) {
                (true, _) => WAIT_LATER_MICROS,
                (false, true) => WAIT_FIRST_MICROS,
                (false, false) => READING_MAX_MICROS,
            };
            self.is_in_long_wait = false;
            let read = std::mem::take(&mut self.read_before);
            self.reading_micros = self
                .reading_time(&forecast.caption)
                .min(limit)
                .saturating_sub(read);
        }
        self.forecast = forecast;
    }

    fn reading_time(&mut self, caption: &Caption) -> u64 {
        let kind: String = caption.says.chars().filter(|ch| ch.is_lowercase()).collect();
        if caption.is_routine || self.recent.contains(&kind) {
            return GLANCE_MICROS;
        }
        self.recent.truncate(RECENT_SENTENCES_MAX - 1);
        self.recent.push_front(kind);
        let words = caption
            .says
            .split_whitespace()
            .chain(caption.why.split_whitespace());
        GLANCE_MICROS.max(words.count() as u64 * READING_MICROS_PER_WORD)
    }
}

fn position(run: &Run) -> (Instant, Place, Fingerprint) {
    (run.cluster().now(), run.place(), run.cluster().fingerprint())
}

fn awaits_candidate(cluster: &Cluster) -> bool {
    !Voters::of(cluster).are_too_few() && has_only_followers(cluster)
}

pub(crate) fn has_only_followers(cluster: &Cluster) -> bool {
    let mut running = (cluster.node_ids()).filter(|node| cluster.running(*node) == Some(Running::Running));
    running.all(|node| cluster.role(node) == Some(Role::Follower))
}

/// Returns `true` if nothing but heartbeats will arrive anywhere, and no client is being served.
pub(crate) fn only_timers_run(cluster: &Cluster) -> bool {
    let will_arrive = |message: &MessageView| {
        let Endpoint::Node(to) = message.name.to else {
            return true;
        };
        let mut cut = cluster.links().filter(|link| link.cut && link.to == to);
        cluster.running(to) == Some(Running::Running)
            && !cut.any(|link| Endpoint::Node(link.from) == message.name.from)
    };
    let is_retried = |write| {
        let mut writes = cluster.submissions();
        cluster.is_routine(write) && writes.any(|one| one.id == write && one.attempts > 1)
    };
    let is_work = |message: &MessageView| match message.kind {
        PacketKind::Raft(MessageKind::Heartbeat | MessageKind::HeartbeatReply) => false,
        // The retries of a routine write are not told.
        PacketKind::Request(write) | PacketKind::Answer(write) if is_retried(write) => false,
        _ => will_arrive(message),
    };
    let is_open = |one: SubmissionView| !one.state.is_settled() && !cluster.is_pinned(one.id);
    let is_between_writes = || cluster.is_writing() && !cluster.submissions().any(is_open);
    has_only_followers(cluster)
        || !(is_between_writes() || cluster.messages().any(|message| is_work(&message)))
}
