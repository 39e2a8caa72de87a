//! Real clusters in the lab. Each real node records its inputs on a tape. The lab replays the tapes of a
//! running cluster in real time, or those in an incident file.
//!
//! The user's first action in such a replay starts a simulated branch. If the user has chosen to act on the
//! real nodes, the action becomes an [`RealAction`] instead, which the page sends to them.

mod incident;
mod news;
mod orders;
#[cfg(test)]
mod tests;

pub use crate::modes::real::orders::RealAction;

use crate::EVENTS_PER_FRAME_MAX;
use crate::history::History;
use crate::history::branches::switch::Acted;
use crate::history::branches::{BranchId, Branches};
use crate::modes::Mode;
use crate::modes::allowed::Allowed;
use crate::modes::drawing::{AbsenceReason, Drawing};
use crate::modes::presentation::{Panel, Presentation};
use crate::modes::real::incident::OpenedIncident;
use crate::modes::real::news::Reports;
use crate::narration::notices::Offer;
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::clock::Speed;
use crate::playback::time::MINUTE_MICROS;
use crate::texts;
use raft_narration::format::set_clock_origin;
use raft_sim::{Action, Cluster, Instant, Micros, NodeId, Observed, Run};
use raft_tape::{Feed, FeedRequest, TapeError};

/// The speed at which a running cluster is replayed.
const REAL_TIME: Speed = Speed::new(1, 1);
/// The maximum speed at which a simulation that continues a replay starts, so that the user can follow it.
const WHAT_IF_SPEED: Speed = Speed::new(1, 10);
/// The replay of a running cluster stays this far behind the latest report of the nodes. Without this buffer,
/// it would have to wait for each report.
const PLAYBACK_DELAY: Micros = Micros::from_millis(300);
/// If the replay is further behind than this, it plays faster.
const SPEED_UP_LAG: Micros = Micros::from_millis(700);
/// If the replay is further behind than this, it jumps ahead.
const JUMP_LAG: Micros = Micros::from_millis(2_000);
/// If the replay is further behind than this, the page can wait before it requests the next report.
const FETCH_LAG_MAX: Micros = Micros::from_millis(5_000);

/// The running cluster that the page watches, the opened incidents, and the replay that is being prepared.
#[derive(Debug, Default)]
pub struct Real {
    live: Option<Box<Live>>,
    incidents: Vec<OpenedIncident>,
    preparing: Option<Box<PendingReplay>>,
}

/// The running cluster that the page watches.
#[derive(Debug)]
struct Live {
    /// The branch that replays the real nodes.
    branch: BranchId,
    /// The reports of the nodes so far. `None` if the next report must start a new run.
    news: Option<Reports>,
    /// The latest request for a report. `None` if the answer will start a new run.
    asked: Option<FeedRequest>,
    /// `true` while the replay follows the running cluster in real time.
    follows: bool,
    /// `true` if the user's actions apply to the real nodes.
    controls_real_cluster: bool,
    pending_actions: Vec<RealAction>,
    /// How far the replay is behind the running cluster, in seconds.
    seconds_ago: u64,
    /// `true` while the timeline shows the whole run. Once the run is longer than a minute, the timeline
    /// shows only the last minute.
    is_wide: bool,
}

/// A replay that is played in the background, one slice at a time, before it is shown.
#[derive(Debug)]
struct PendingReplay {
    run: Run,
    of: ReplaySource,
}

#[derive(Debug)]
enum ReplaySource {
    /// The replay of a running cluster, which is played up to this time.
    Live(Reports, Instant),
    /// The replay of an incident, which is played to its end.
    Incident(OpenedIncident),
}

/// The time that the stage shows, if its run replays a real cluster or continues such a replay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Moment {
    /// Nothing is shown yet, because the page waits for the first report of the nodes.
    Opening,
    Present,
    Past {
        seconds: u64,
        /// Milliseconds since 1970, rounded down to a whole second.
        at: u64,
    },
    /// A simulation that continues a replay.
    WhatIf,
    Incident {
        /// Milliseconds since 1970, rounded down to a whole second.
        at: u64,
    },
}

impl Live {
    fn is_full(&self) -> bool {
        self.news.as_ref().is_some_and(Reports::is_full)
    }

    /// Returns `true` if a new run may replace the shown one. This is not allowed while the user is looking
    /// at the past.
    const fn may_start_new_run(&self) -> bool {
        self.follows || self.news.is_none()
    }
}

impl PendingReplay {
    /// Plays at most this many events. Returns `true` if the replay is ready.
    fn play(&mut self, events_max: u64) -> bool {
        match &self.of {
            ReplaySource::Live(_, until) => self.run.advance_within(*until, events_max),
            ReplaySource::Incident(_) => (0..events_max).any(|_| !self.run.step_event()),
        }
    }
}

impl Real {
    /// Returns the reports to which the next one can be added: first those of the run that is being prepared,
    /// then those of the shown run.
    fn news(&mut self) -> impl Iterator<Item = &mut Reports> {
        let prepared = match self.preparing.as_deref_mut().map(|preparing| &mut preparing.of) {
            Some(ReplaySource::Live(news, _)) => Some(news),
            Some(ReplaySource::Incident(_)) | None => None,
        };
        let shown = self.live.as_mut().and_then(|live| live.news.as_mut());
        prepared.into_iter().chain(shown)
    }

    pub(super) fn directs(&self, history: &History) -> bool {
        self.is_live() || history.cluster().is_real()
    }

    /// Stops watching a running cluster.
    pub fn end_live(&mut self) {
        self.live = None;
    }

    /// Returns the request for the next report. If the run has too many events to continue, the next report
    /// starts a new run. In that case, returns `None` while the user is looking at the past.
    pub fn next_feed_request(&mut self) -> Option<FeedRequest> {
        let is_prepared = self.is_preparing();
        let live = self.live.as_ref()?;
        let is_full = live.is_full() && !is_prepared;
        if is_full && !live.follows {
            return None;
        }
        let asked = self.news().next().filter(|_| !is_full).map(|news| news.request());
        if let Some(live) = &mut self.live {
            live.asked.clone_from(&asked);
        }
        Some(asked.unwrap_or_default())
    }

    fn prepare_live(&mut self, news: Reports) {
        let run = news.run();
        let until = run.cluster().playable();
        let until = Instant(until.0.saturating_sub(PLAYBACK_DELAY.0));
        let of = ReplaySource::Live(news, until);
        self.preparing = Some(Box::new(PendingReplay { run, of }));
    }

    /// Returns `true` while a replay is being prepared in the background.
    pub const fn is_preparing(&self) -> bool {
        self.preparing.is_some()
    }

    /// Returns `true` if the page watches a running cluster.
    pub const fn is_live(&self) -> bool {
        self.live.is_some()
    }

    /// Returns `true` if actions apply to the real nodes.
    pub fn controls_real_cluster(&self) -> bool {
        self.live.as_ref().is_some_and(|live| live.controls_real_cluster)
    }

    /// Returns the actions that the page must send to the real nodes, and removes them from the list.
    pub fn take_pending_actions(&mut self) -> Vec<RealAction> {
        let live = self.live.as_mut();
        live.map_or_else(Vec::new, |live| std::mem::take(&mut live.pending_actions))
    }

    /// Starts to watch a running cluster. The lab shows it once the first report has arrived.
    pub fn begin_live(&mut self, parts: &mut Parts) {
        parts.playback.play(false);
        parts.playback.set_speed(REAL_TIME);
        self.live = Some(Box::new(Live {
            branch: parts.history.branches().current(),
            news: None,
            asked: None,
            follows: true,
            controls_real_cluster: false,
            pending_actions: Vec::new(),
            seconds_ago: 0,
            is_wide: true,
        }));
    }

    /// Adds a report of the running cluster to its run. The first report starts a new run, which
    /// [`Self::prepare`] plays and then shows.
    pub fn take_report(&mut self, parts: &Parts, feed: &Feed) -> Result<(), TapeError> {
        let Some(live) = &mut self.live else {
            return Ok(());
        };
        if let Some(asked) = live.asked.take() {
            // If another run has replaced the one that needed this report, the report is ignored.
            let continued = self.news().find(|news| news.request() == asked);
            continued.map_or(Ok(()), |news| news.add(feed))?;
            self.order_late_steps(&parts.history);
            return Ok(());
        }
        if !live.may_start_new_run() {
            return Ok(());
        }
        self.prepare_live(Reports::begin(feed)?);
        Ok(())
    }

    /// Replays the run again if a node has reported old steps late, for example because it did not answer for
    /// a while. In the new run, these steps are at the time when they happened. Does nothing while the user
    /// looks at the past or has simulated branches, because the new run would replace them.
    fn order_late_steps(&mut self, history: &History) {
        if self.is_preparing() || history.branches().all().len() > 1 {
            return;
        }
        let live = self.live.as_ref().filter(|live| live.follows);
        let ordered = live.and_then(|live| live.news.as_ref()?.in_order());
        if let Some(news) = ordered {
            self.prepare_live(news);
        }
    }

    /// Plays at most this many events of the replay that is being prepared. Shows the replay once it is
    /// ready.
    pub fn prepare(&mut self, parts: &mut Parts, events_max: u64) {
        let Some(mut preparing) = self.preparing.take() else {
            return;
        };
        if self.live.as_ref().is_some_and(|live| !live.may_start_new_run()) {
            return;
        }
        if !preparing.play(events_max) {
            if let ReplaySource::Incident(incident) = &preparing.of {
                let percent = incident.percent(&preparing.run);
                parts
                    .narration
                    .notify(raft_narration::i18n::opening(percent), &[]);
            }
            self.preparing = Some(preparing);
            return;
        }
        let PendingReplay { run, of } = *preparing;
        match of {
            ReplaySource::Live(news, _) => self.show_live(parts, run, news),
            ReplaySource::Incident(incident) => self.show_incident(parts, run, incident),
        }
    }

    /// Shows a new run that replays the real cluster live.
    fn show_live(&mut self, parts: &mut Parts, run: Run, news: Reports) {
        let had_branches = parts.history.branches().all().len() > 1;
        parts.history.replace_all(run, Branches::default());
        let branch = parts.history.branches().current();
        parts.history.rename_current(&texts::REAL_CLUSTER);
        if let Some(live) = &mut self.live {
            (live.branch, live.news) = (branch, Some(news));
        }
        self.follow_present(parts);
        if had_branches {
            parts.narration.notify(texts::BRANCHES_DROPPED, &[]);
            parts.narration.keep_notice();
        } else {
            // Only the run is new, so the notice stays.
            parts.narration.set_notice(parts.narration.notice().cloned());
        }
    }

    /// Returns to the present of the running cluster.
    pub(crate) fn return_to_present(&mut self, parts: &mut Parts) {
        let Some(live) = &mut self.live else {
            return;
        };
        let branch = live.branch;
        if parts.history.branches().get(branch).is_none() {
            // The user has deleted the branch with the replay, so the next report must start a new run.
            live.news = None;
        } else if branch != parts.history.branches().current() {
            parts.history.stop_comparing();
            parts.switch(branch);
        }
        parts.narration.dismiss();
        if parts.history.cluster().follows_tapes() {
            let run = parts.history.run_mut();
            run.seek(run.end());
            run.recollect();
        }
        self.follow_present(parts);
    }

    fn follow_present(&mut self, parts: &mut Parts) {
        parts.selected.forget_why();
        parts.playback.set_speed(REAL_TIME);
        parts.playback.play(true);
        if let Some(live) = &mut self.live {
            (live.follows, live.is_wide) = (true, true);
        }
    }

    /// Returns `true` if the run shows the present of a running cluster.
    pub(crate) fn follows_present(&self, parts: &Parts) -> bool {
        let live = self.live.as_ref();
        live.is_some_and(|live| {
            live.follows && parts.playback.playing() && parts.history.cluster().follows_tapes()
        })
    }

    /// Returns `true` if the page should request the next report soon.
    pub fn needs_report(&self, parts: &Parts) -> bool {
        let Some(live) = &self.live else {
            return false;
        };
        let near = parts.history.cluster().playable().since(parts.history.now()) < FETCH_LAG_MAX;
        live.news.is_none()
            || self.is_preparing()
            || (parts.playback.playing() && near && parts.history.cluster().follows_tapes())
    }

    /// Returns the time up to which a frame plays the run of a real cluster. This is `to`, unless the replay
    /// must catch up or an incident ends earlier.
    fn target(&mut self, parts: &mut Parts, to: Instant) -> Instant {
        if !parts.history.cluster().follows_tapes() {
            return to;
        }
        let playable = parts.history.cluster().playable();
        if playable == Instant(u64::MAX) {
            // This is an incident. Nothing is known about the time after it, so pause at its end.
            let end = parts.history.run().end();
            parts.playback.play(to < end);
            return to.min(end);
        }
        let (now, fast) = (parts.history.now(), REAL_TIME.slower_than(parts.playback.speed()));
        let Some(live) = &mut self.live else {
            return to;
        };
        let behind = playable.since(to);
        live.follows |= fast && behind == Micros::ZERO;
        if !live.follows {
            return to;
        }
        if fast {
            parts.playback.set_speed(REAL_TIME);
        }
        if behind > JUMP_LAG {
            Instant(playable.0 - PLAYBACK_DELAY.0)
        } else if behind > SPEED_UP_LAG {
            to.plus(Micros(to.since(now).0 / 4))
        } else {
            to
        }
    }

    /// Updates how far the replay is behind the running cluster, and which part the timeline shows.
    pub(super) fn follow(&mut self, parts: &mut Parts) {
        self.update_naming(parts);
        let (now, end) = (parts.history.now(), parts.history.end());
        let replays = parts.history.cluster().follows_tapes();
        let Some(live) = &mut self.live else {
            return;
        };
        let keeps_up = parts.playback.playing() && !parts.playback.speed().slower_than(REAL_TIME);
        live.follows &= keeps_up || live.news.is_none();
        if !replays {
            return;
        }
        if live.is_wide && end.0 > MINUTE_MICROS {
            live.is_wide = false;
            parts.playback.show_last_minute(end);
        }
        if let Some(news) = &live.news {
            // Reports arrive only every quarter of a second, so the delay varies. Ignore small changes, so
            // that the displayed number of seconds does not flicker.
            let behind = news.now().since(now).0;
            if behind.abs_diff((live.seconds_ago * 1_000_000).saturating_add(500_000)) > 800_000 {
                live.seconds_ago = behind / 1_000_000;
            }
        }
    }

    /// Makes all texts use the node numbers and clock times of a real cluster's terminal while its run is shown.
    fn update_naming(&self, parts: &mut Parts) {
        let watched = self.live.as_ref().and_then(|live| live.news.as_ref());
        let origin = watched
            .map(Reports::origin)
            .or_else(|| Some(self.incident(&parts.history)?.origin));
        let origin = origin.filter(|_| parts.history.cluster().is_real());
        if set_clock_origin(origin) {
            raft_sim::show_node_numbers(origin.is_some());
            parts.narration.discard_feed();
        }
    }

    /// Returns which time of a real cluster the stage shows, or `None` for an ordinary simulation.
    pub fn moment(&self, parts: &Parts) -> Option<Moment> {
        let replays = parts.history.cluster().follows_tapes();
        let second = |origin: u64| origin.saturating_add(parts.history.now().0) / 1_000_000 * 1_000;
        match &self.live {
            Some(live) => Some(match &live.news {
                None => Moment::Opening,
                Some(_) if !replays => Moment::WhatIf,
                Some(_) if self.follows_present(parts) && live.seconds_ago < 3 => Moment::Present,
                Some(news) => Moment::Past {
                    seconds: live.seconds_ago,
                    at: second(news.origin()),
                },
            }),
            None if !parts.history.cluster().is_real() => None,
            None if !replays => Some(Moment::WhatIf),
            None => Some(Moment::Incident {
                at: second(self.incident(&parts.history)?.origin),
            }),
        }
    }

    /// Returns why the state of a node is not known, and for how long it has not been known.
    pub(crate) fn absence(&self, parts: &Parts, node: NodeId) -> Option<(AbsenceReason, Micros)> {
        if !parts.history.cluster().follows_tapes() {
            return None;
        }
        let news = self.live.as_ref().and_then(|live| live.news.as_ref());
        if let Some(news) = news {
            return news.absence(node, parts.history.now());
        }
        let is_missing = self.incident(&parts.history)?.missing.contains(&node);
        is_missing.then_some((AbsenceReason::NoTape, Micros::ZERO))
    }

    /// Chooses whether the user's actions apply to the real nodes (`true`) or start a simulation (`false`).
    pub fn set_controls_real_cluster(&mut self, parts: &mut Parts, controls_real_cluster: bool) {
        if controls_real_cluster && !self.follows_present(parts) {
            self.return_to_present(parts);
        }
        if let Some(live) = &mut self.live {
            live.controls_real_cluster = controls_real_cluster;
        }
        parts.narration.dismiss();
    }
}

impl Mode for Real {
    fn presentation(&self) -> Presentation {
        Presentation {
            panel: if self.is_live() {
                Panel::LiveCaption
            } else {
                Panel::Caption
            },
            ..Presentation::default()
        }
    }

    fn drawing(&self, parts: &Parts) -> Drawing {
        let absence = |node| self.absence(parts, node).map(|(why, since)| (node, why, since));
        Drawing {
            absent: parts.history.cluster().node_ids().filter_map(absence).collect(),
            ..Drawing::default()
        }
    }

    fn allowed(&self, cluster: &Cluster) -> Allowed {
        if self.controls_real_cluster() && cluster.is_real() {
            Allowed::on_real_nodes()
        } else if cluster.follows_tapes() {
            Allowed::in_replay()
        } else {
            Allowed::default()
        }
    }

    /// Requests the action on the real nodes, if the user controls them.
    fn intercept(&mut self, parts: &mut Parts, action: &Action) -> Option<bool> {
        let is_present = self.follows_present(parts);
        let live = self.live.as_mut().filter(|live| live.controls_real_cluster)?;
        match RealAction::of(action, parts.history.cluster()) {
            _ if !is_present => parts.narration.notify(texts::ONLY_AT_PRESENT, &[Offer::GoLive]),
            None => parts.narration.notify(texts::NOT_ON_REAL_NODES, &[]),
            Some(real_action) => {
                parts.narration.dismiss();
                live.pending_actions.push(real_action);
                return Some(true);
            }
        }
        Some(false)
    }

    /// Slows a replay down that has become a simulation, so that the user can follow it.
    fn after_action(&mut self, parts: &mut Parts, acted: &Acted) {
        if !acted.has_left_replay {
            return;
        }
        if WHAT_IF_SPEED.slower_than(parts.playback.speed()) {
            parts.playback.set_speed(WHAT_IF_SPEED);
        }
        match self.is_live() {
            true => parts
                .narration
                .notify(texts::WHAT_IF_BEGINS, &[Offer::GoLive, Offer::Compare]),
            false => parts
                .narration
                .notify(texts::INCIDENT_WHAT_IF, &[Offer::PreviousBranch, Offer::Compare]),
        }
    }

    fn after_jump(&mut self, _: &mut Parts) {
        if let Some(live) = &mut self.live {
            live.follows = false;
        }
    }

    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        let to = self.target(parts, parts.history.now().plus(frame.usual));
        parts.history.run_mut().advance_within(to, EVENTS_PER_FRAME_MAX);
    }
}
