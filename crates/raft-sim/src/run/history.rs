//! A run that can go back in time. It stores its actions, its current state, and checkpoints, which are
//! copies of its state at other times. The module `checkpoints` saves and copies runs, and `jumps` finds
//! places in them.
//!
//! Going back loads the latest checkpoint before the target and replays from there. The restored state is the
//! same as before, but its journal may contain fewer old records.

mod checkpoints;
mod jumps;
#[cfg(test)]
mod tests;

use super::recording::{DifferenceCause, Recording, ReplayError, Stamp, Stamped};
use super::replay::{self, OnMissingPosition, ReplayStep};
use super::timeline::{Place, Timeline};
use super::writes::Writes;
use crate::action::{ActError, Action};
use crate::cluster::{Cluster, Tapes};
use crate::fingerprint::Fingerprint;
use crate::id::EventId;
use crate::settings::{Settings, SettingsError};
use raft::Instant;
use std::sync::Arc;

/// Minimum number of events between two new checkpoints.
const EVENTS_PER_CHECKPOINT_MIN: u64 = 2_000;
/// Approximate limit for all checkpoints together, in bytes. Above it, the least useful checkpoint is
/// dropped.
const CHECKPOINT_BYTES_MAX: u64 = 80 << 20;
/// Checkpoints within the last `RECENT_EVENTS` events are about evenly spaced. Older checkpoints are further
/// apart. A busy cluster handles this many events in about ten minutes.
const RECENT_EVENTS: u64 = 2_000_000;
/// Number of recent journal records that a checkpoint stores. When the checkpoint is loaded, older records
/// are copied from the current journal if it still has them.
const RECORDS_PER_CHECKPOINT: u64 = 128;
/// Minimum number of events that are replayed to restore journal records.
const RESTORED_EVENTS_MIN: u64 = 8_000;

/// A run that can continue, go back, and accept actions at any place.
///
/// ```
/// use raft_sim::{Action, Instant, Run, Settings};
///
/// let mut run = Run::new(Settings::default(), 7)?;
/// run.advance_to(Instant(1_000_000));
/// let first = run.cluster().leader().expect("elected within a second");
/// run.act(Action::Stop { node: first })?;
/// run.advance_to(Instant(3_000_000));
/// assert_ne!(run.cluster().leader(), Some(first));
///
/// run.seek(Instant(999_000)); // Just before the crash.
/// assert_eq!(run.cluster().leader(), Some(first));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Run {
    present: Cluster,
    /// Leaders, actions and violations of the whole run, including those after the current place.
    timeline: Arc<Timeline>,
    writes: Arc<Writes>,
    /// Number of actions performed so far, which is also the index of the next one.
    next: usize,
    /// Number of events handled before each performed action.
    events_before_action: Vec<u64>,
    /// End of the run: the latest place that was played, or the end of the opened recording if that is later.
    end: Stamp,
    /// Checkpoints, from the oldest to the latest. The first is the start of the run.
    checkpoints: Vec<Arc<Cluster>>,
    /// Approximate size of all checkpoints except the first, in bytes.
    checkpoint_bytes: u64,
    /// `seen` is the latest place that the timeline covers, and `first_unseen_event` is the first event that
    /// it does not cover.
    seen: Place,
    first_unseen_event: EventId,
    /// End and fingerprint of the recording that was opened, and the cause to report if the run differs from
    /// it. `None` if no recording was opened, or if the run was changed afterwards.
    expected: Option<(Stamp, Fingerprint, DifferenceCause)>,
    /// Fingerprint at the end, once the run has reached it.
    last: Option<Fingerprint>,
}

impl Run {
    /// Starts a new run. All random numbers in it depend on `seed`.
    ///
    /// # Errors
    /// Returns an error for the first setting that is out of range.
    pub fn new(settings: Settings, seed: u64) -> Result<Self, SettingsError> {
        Ok(Self::starting_with(Cluster::new(settings, seed)?))
    }

    /// Creates a run that replays a real cluster from its tapes, which contain every input of its nodes (see
    /// [`Cluster::of_tapes`]). While the tapes are still growing, the run can be played only up to
    /// [`Cluster::playable`]. The first user action ends the replay, and the run continues as a simulation.
    ///
    /// The recording of such a run does not contain the tapes, so it cannot be replayed.
    ///
    /// # Errors
    /// Returns an error if the number of nodes is out of range.
    pub fn of_tapes(tapes: &Tapes, nodes: u32) -> Result<Self, SettingsError> {
        Ok(Self::starting_with(Cluster::of_tapes(tapes, nodes)?))
    }

    fn starting_with(mut present: Cluster) -> Self {
        present.measure();
        Self {
            checkpoints: vec![Arc::new(present.clone())],
            checkpoint_bytes: 0,
            first_unseen_event: present.journal().end(),
            present,
            timeline: Arc::default(),
            writes: Arc::default(),
            next: 0,
            events_before_action: Vec::new(),
            end: Stamp::default(),
            seen: Place::default(),
            expected: None,
            last: None,
        }
    }

    /// Opens a recorded run at its start. [`Run::advance_to`] then plays it.
    ///
    /// # Errors
    /// Returns an error if the recording is invalid.
    pub fn open(recording: &Recording) -> Result<Self, ReplayError> {
        recording.validate()?;
        let mut run = Self::new(recording.settings.clone(), recording.seed)?;
        Arc::make_mut(&mut run.timeline)
            .actions
            .clone_from(&recording.actions);
        run.end = recording.end;
        run.expected = Some((recording.end, recording.fingerprint, recording.cause()));
        run.go_to(run.start());
        Ok(run)
    }

    /// The first place of the run. Given logs and the choice of figure 2 are in place there: nothing leads to the time
    /// before them.
    #[must_use]
    pub fn start(&self) -> Place {
        let is_given = |stamped: &&Stamped| {
            stamped.stamp == Stamp::default()
                && matches!(
                    stamped.action,
                    Action::StartFromLogs { .. } | Action::StartTowardsLogs { .. } | Action::Figure2Only
                )
        };
        Place {
            events: 0,
            actions: self.timeline.actions.iter().take_while(is_given).count(),
        }
    }

    /// The cluster at the current place.
    #[must_use]
    pub const fn cluster(&self) -> &Cluster {
        &self.present
    }

    /// Performs an action at the current place, and discards everything after that place. To keep the
    /// discarded part, make a copy first with [`Run::thinned`].
    ///
    /// # Errors
    /// Returns the reason if the action is refused. The run is then unchanged.
    pub fn act(&mut self, action: Action) -> Result<EventId, ActError> {
        let stamp = self.present.stamp();
        let first_unseen_event = self.present.journal().end();
        let event = self.present.act(action.clone())?;
        self.drop_future(stamp, event);
        self.first_unseen_event = first_unseen_event;
        Arc::make_mut(&mut self.timeline)
            .actions
            .push(Stamped { stamp, action });
        self.next += 1;
        self.update_timeline();
        Ok(event)
    }

    /// Makes the current place, which has this `stamp`, the end of the run. Discards everything after it, and
    /// every violation whose event is `event` or a later one.
    fn drop_future(&mut self, stamp: Stamp, event: EventId) {
        self.end = stamp;
        self.expected = None;
        let place = self.place();
        self.events_before_action.truncate(place.actions);
        self.checkpoints
            .retain(|checkpoint| checkpoint.events() < place.events || checkpoint.events() == 0);
        self.recount_checkpoint_bytes();
        let broken = self.present.violations().filter(|(id, _)| *id < event).count();
        Arc::make_mut(&mut self.timeline).forget_after(place, stamp.at, broken);
        let elected_at = self.elected_at();
        Arc::make_mut(&mut self.writes).forget_from(&self.present, event, elected_at);
        self.seen = place;
    }

    /// The time of the first leader.
    fn elected_at(&self) -> Option<Instant> {
        self.timeline.reigns.first().map(|reign| reign.from)
    }

    /// Plays up to an instant, including all events and recorded actions at that instant. Does nothing if the
    /// run is already later; [`Run::seek`] can also go back.
    pub fn advance_to(&mut self, to: Instant) {
        self.advance_within(to, u64::MAX);
    }

    /// Like [`Run::advance_to`], but handles at most `events_max` events. Returns `false` if more are needed.
    pub fn advance_within(&mut self, to: Instant, mut events_max: u64) -> bool {
        let to = to.min(self.present.playable());
        while self.next_at().is_some_and(|at| at <= to) {
            if self.event_comes_first() {
                if events_max == 0 {
                    return false;
                }
                events_max -= 1;
            }
            self.step_event();
        }
        self.present.advance_time_to(to);
        self.extend_end();
        true
    }

    /// Returns `true` if the next step is an event, not an action.
    fn event_comes_first(&self) -> bool {
        let next = self.timeline.actions.get(self.next);
        next.map_or(self.present.next_event_at().is_some(), |next| {
            replay::event_comes_before(&self.present, next.stamp)
        })
    }

    /// Goes back or forward to an instant, to the place after all events and recorded actions at that
    /// instant.
    pub fn seek(&mut self, to: Instant) {
        let (here, events) = (self.present.stamp().at, self.present.events());
        // A jump forward loads a checkpoint only if that skips many events, because a checkpoint has few
        // journal records.
        let jumps = |checkpoint: &Arc<Cluster>| {
            checkpoint.stamp().at < to
                && checkpoint.events() > events.saturating_add(EVENTS_PER_CHECKPOINT_MIN)
        };
        if to < here || self.checkpoints.iter().any(jumps) {
            self.load_checkpoint(|checkpoint| checkpoint.stamp().at < to);
        }
        self.advance_to(to);
    }

    /// Restores older journal records that a jump has dropped, by replaying the events before the current
    /// place. The current place does not change.
    pub fn recollect(&mut self) {
        let (here, stamp) = (self.place(), self.present.stamp());
        let journal = self.present.journal();
        if journal.start().0 == 0
            || journal.end().0 - journal.start().0 > RECORDS_PER_CHECKPOINT + RESTORED_EVENTS_MIN
        {
            return;
        }
        self.load_checkpoint(|checkpoint| checkpoint.events() + RESTORED_EVENTS_MIN <= here.events);
        while self.place() < here && self.step_event() {}
        // The replay stops at the time of the last event. The original time may be later, so restore it.
        self.present.advance_time_to(stamp.at);
    }

    /// Goes to just after an event, where its causes and effects are visible. If the run does not have the
    /// event, returns `false` and changes nothing.
    pub fn seek_event(&mut self, event: EventId) -> bool {
        let here = self.place();
        let events = self.present.events().saturating_add(EVENTS_PER_CHECKPOINT_MIN);
        let jumps =
            |checkpoint: &Arc<Cluster>| checkpoint.journal().end() <= event && checkpoint.events() > events;
        if self.present.journal().end() > event || self.checkpoints.iter().any(jumps) {
            self.load_checkpoint(|checkpoint| checkpoint.journal().end() <= event);
        }
        // The search stops at the known end of the run. Playing further would move the end, so the search
        // might never stop.
        while self.present.journal().end() <= event && self.has_future() && self.step_event() {}
        let found = self.present.journal().end() > event;
        if !found {
            self.go_to(here);
        }
        found
    }

    /// Handles the next event or action. Returns `false` if there is none.
    pub fn step_event(&mut self) -> bool {
        let next = self.timeline.actions.get(self.next);
        let played = replay::step(&mut self.present, next, None, OnMissingPosition::Stop);
        match played {
            ReplayStep::Event | ReplayStep::End => {}
            // The result is ignored: the cluster refuses a recorded action only if the run differs from its
            // recording. A refused action is skipped.
            ReplayStep::Action(..) => self.next += 1,
            ReplayStep::NoSuchPlace(_) => {
                // The run differs from its recording, so the remaining actions are skipped.
                self.next = self.timeline.actions.len();
                return true;
            }
        }
        self.update_timeline();
        !matches!(played, ReplayStep::End)
    }

    /// Goes back by one event or action, which reverts [`Run::step_event`]. Returns `false` at the start of
    /// the run.
    pub fn step_back(&mut self) -> bool {
        let here = self.place();
        let last = here.actions.checked_sub(1);
        let before = match last {
            Some(last)
                if self
                    .events_before_action
                    .get(last)
                    .is_none_or(|events| *events == here.events) =>
            {
                Place {
                    actions: last,
                    ..here
                }
            }
            _ if here.events == 0 => return false,
            _ => Place {
                events: here.events - 1,
                ..here
            },
        };
        self.go_to(before)
    }

    /// Index of the latest checkpoint for which `fits` returns `true`, or of the first one if there is none.
    fn latest(&self, fits: impl Fn(&Cluster) -> bool) -> usize {
        let index = self.checkpoints.iter().rposition(|checkpoint| fits(checkpoint));
        index.unwrap_or(0)
    }

    /// Place of a checkpoint. An action with the same stamp comes after the checkpoint.
    fn place_of(&self, checkpoint: &Cluster) -> Place {
        let stamp = checkpoint.stamp();
        let actions = &self.timeline.actions;
        Place {
            events: checkpoint.events(),
            actions: actions.partition_point(|stamped| stamped.stamp < stamp),
        }
    }

    /// Loads the latest checkpoint for which `fits` returns `true`. It may be later than the current place.
    fn load_checkpoint(&mut self, fits: impl Fn(&Cluster) -> bool) {
        self.load_checkpoint_at(self.latest(fits));
    }

    fn load_checkpoint_at(&mut self, index: usize) {
        if let Some(checkpoint) = self.checkpoints.get(index) {
            let mut cluster = Cluster::clone(checkpoint);
            cluster.restore_records(self.present.journal());
            self.present = cluster;
        }
        self.next = self.place_of(&self.present).actions;
    }

    /// Adds the current place to the timeline if it is new. Takes a checkpoint if the last one is at least
    /// `EVENTS_PER_CHECKPOINT_MIN` events older.
    fn update_timeline(&mut self) {
        self.extend_end();
        let stamp = self.present.stamp();
        let place = self.place();
        if place <= self.seen {
            return;
        }
        self.seen = place;
        let since = std::mem::replace(&mut self.first_unseen_event, self.present.journal().end());
        Arc::make_mut(&mut self.timeline).update_from(&self.present, place, since);
        if self.present.has_routine_writes() {
            let elected_at = self.elected_at();
            Arc::make_mut(&mut self.writes).update_from(&self.present, since, elected_at);
        }
        self.events_before_action
            .resize(self.events_before_action.len().max(self.next), place.events);
        let last = self.checkpoints.last().map_or(0, |last| last.events());
        let has_other_stamp = |stamped: &Stamped| stamped.stamp != stamp;
        let actions = &self.timeline.actions;
        let undone = actions.get(self.next).is_none_or(has_other_stamp);
        let done = self.next.checked_sub(1).and_then(|index| actions.get(index));
        if place.events >= last + EVENTS_PER_CHECKPOINT_MIN && undone && done.is_none_or(has_other_stamp) {
            let checkpoint = self.present.checkpoint(RECORDS_PER_CHECKPOINT);
            self.checkpoint_bytes += checkpoint.checkpoint_bytes(RECORDS_PER_CHECKPOINT);
            self.checkpoints.push(Arc::new(checkpoint));
            while self.checkpoint_bytes > CHECKPOINT_BYTES_MAX && self.drop_least_useful_checkpoint() {}
        }
    }

    fn recount_checkpoint_bytes(&mut self) {
        let weights = self.checkpoints.iter().skip(1);
        self.checkpoint_bytes = weights
            .map(|checkpoint| checkpoint.checkpoint_bytes(RECORDS_PER_CHECKPOINT))
            .sum();
    }

    /// Drops the least useful checkpoint: one that is close to its neighbours, preferably an old one. Returns
    /// `false` if there is none to drop.
    fn drop_least_useful_checkpoint(&mut self) -> bool {
        let end = self.checkpoints.last().map_or(0, |last| last.events());
        let usefulness = |around: &[Arc<Cluster>]| {
            let (before, after) = (around[0].events(), around[2].events());
            (u128::from(after - before) << 64) / u128::from(end - around[1].events() + RECENT_EVENTS)
        };
        let least = self.checkpoints.windows(3).enumerate();
        let Some((index, _)) = least.min_by_key(|(_, around)| usefulness(around)) else {
            return false;
        };
        let dropped = self.checkpoints.remove(index + 1);
        self.checkpoint_bytes -= dropped
            .checkpoint_bytes(RECORDS_PER_CHECKPOINT)
            .min(self.checkpoint_bytes);
        true
    }

    /// The number of checkpoints, including the start of the run.
    #[must_use]
    pub const fn checkpoints(&self) -> usize {
        self.checkpoints.len()
    }

    /// The current place, as the number of events and actions before it.
    #[must_use]
    pub const fn place(&self) -> Place {
        Place {
            events: self.present.events(),
            actions: self.next,
        }
    }

    /// Returns `true` if the known part of the run continues after the current place.
    fn has_future(&self) -> bool {
        self.next < self.timeline.actions.len() || replay::event_comes_before(&self.present, self.end)
    }

    /// The current instant, and the number of events that were handled at that instant. Actions are not
    /// counted.
    #[must_use]
    pub const fn position(&self) -> Stamp {
        self.present.stamp()
    }

    /// The end of the run: the latest instant that was played, or the end of the opened recording if that is
    /// later.
    #[must_use]
    pub const fn end(&self) -> Instant {
        self.end.at
    }

    /// The timeline of the whole run.
    #[must_use]
    pub fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    /// The confirmations and outages of the routine writes of the whole run.
    #[must_use]
    pub fn writes(&self) -> &Writes {
        &self.writes
    }

    /// Returns `true` if the run matches the recording from which it was opened, and `false` if the recording
    /// was edited. Returns `None` before the end of the run, if the run was not opened from a recording or
    /// was changed afterwards, or if it differs because another version of the core made the recording.
    #[must_use]
    pub fn agrees(&self) -> Option<bool> {
        let (end, fingerprint, cause) = self.expected?;
        let agrees = self.present.fingerprint() == fingerprint;
        (self.present.stamp() == end && (agrees || cause == DifferenceCause::Edited)).then_some(agrees)
    }
}
