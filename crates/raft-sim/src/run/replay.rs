//! Replay of recorded actions in a cluster. Only [`step`] decides whether an event or an action comes next.
//!
//! [`Replay`] continues if the run differs from the recording, for example because a setting was changed.
//! [`Recording::replay`] returns an error for such a run, and [`crate::Run`] can also go back.

use super::recording::{Recording, Stamp, Stamped};
use crate::action::ActError;
use crate::cluster::Cluster;
use crate::settings::{Settings, SettingsError};
use raft::Instant;

/// What [`step`] does if the run does not have the position of the next action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OnMissingPosition {
    /// Stop with [`ReplayStep::NoSuchPlace`].
    Stop,
    /// Perform the action at the next position.
    UseNext,
}

/// Result of a replay step.
#[derive(Debug)]
pub(super) enum ReplayStep {
    /// The cluster handled an event.
    Event,
    /// The next action was performed at this position, or refused by the cluster.
    Action(Stamp, Result<(), ActError>),
    /// The run does not have this position, at which the next action or the end was recorded.
    NoSuchPlace(Stamp),
    /// The run is at its end.
    End,
}

/// Performs the next step of a run: the next action if its position is reached, otherwise one event.
///
/// After the last action, further steps handle the events up to `end`. If `end` is `None`, they handle events
/// until there are no more.
pub(super) fn step(
    cluster: &mut Cluster,
    next: Option<&Stamped>,
    end: Option<Stamp>,
    missing: OnMissingPosition,
) -> ReplayStep {
    let Some(target) = next.map(|stamped| stamped.stamp).or(end) else {
        return if cluster.step() {
            ReplayStep::Event
        } else {
            ReplayStep::End
        };
    };
    if event_comes_before(cluster, target) {
        cluster.step();
        return ReplayStep::Event;
    }
    cluster.advance_time_to(target.at);
    if missing == OnMissingPosition::Stop && cluster.stamp() != target {
        return ReplayStep::NoSuchPlace(target);
    }
    let Some(Stamped { action, .. }) = next else {
        return ReplayStep::End;
    };
    let here = cluster.stamp();
    ReplayStep::Action(here, cluster.act(action.clone()).map(drop))
}

/// Returns `true` if the cluster handles another event before it reaches a position. A position can be after
/// several events of the same instant, so comparing the times is not enough.
pub(super) fn event_comes_before(cluster: &Cluster, target: Stamp) -> bool {
    let here = cluster.stamp();
    let handled = if here.at == target.at { here.after } else { 0 };
    let next = cluster.next_event_at();
    next.is_some_and(|at| at < target.at || at == target.at && handled < target.after)
}

/// Replay of recorded actions in a run that may differ from the recorded one: with a rule switched on again,
/// without some of the actions, or with other settings.
///
/// If the run does not have the position at which an action was recorded, the action is performed at the next
/// position that the run has. An action that the cluster refuses is skipped. [`Replay::recording`] returns an
/// exact recording of the resulting run.
#[derive(Clone, Debug)]
pub struct Replay {
    cluster: Cluster,
    actions: Vec<Stamped>,
    next: usize,
    /// Actions that were possible, with the positions at which they were performed.
    done: Vec<Stamped>,
    /// First action that was refused: its number, counted from 1, and the reason.
    refused: Option<(usize, ActError)>,
    end: Stamp,
}

impl Replay {
    /// Creates a replay at the start of a run. It ends at the position `until`.
    ///
    /// # Errors
    /// Returns an error for the first setting that is out of range.
    pub fn new(
        settings: Settings,
        seed: u64,
        actions: Vec<Stamped>,
        until: Stamp,
    ) -> Result<Self, SettingsError> {
        let cluster = Cluster::new(settings, seed)?;
        Ok(Self::from(cluster, Vec::new(), actions, until))
    }

    /// Creates a replay of a recording with changed settings, for example with a rule switched on again.
    ///
    /// # Errors
    /// Returns an error for the first setting that is out of range.
    pub fn of(recording: &Recording, change: impl FnOnce(&mut Settings)) -> Result<Self, SettingsError> {
        let mut settings = recording.settings.clone();
        change(&mut settings);
        Self::new(settings, recording.seed, recording.actions.clone(), recording.end)
    }

    /// Creates a replay that continues with this cluster. The actions in `done` have already been performed
    /// in it.
    pub(crate) fn from(cluster: Cluster, done: Vec<Stamped>, actions: Vec<Stamped>, until: Stamp) -> Self {
        Self {
            cluster,
            next: done.len(),
            done,
            refused: None,
            actions,
            end: until,
        }
    }

    /// The cluster in its current state.
    #[must_use]
    pub const fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    pub(super) fn into_cluster(self) -> Cluster {
        self.cluster
    }

    /// Actions performed so far, with their positions.
    pub(crate) fn done(&self) -> &[Stamped] {
        &self.done
    }

    /// First action that was refused: its number, counted from 1, and the reason.
    pub(super) const fn refused(&self) -> Option<&(usize, ActError)> {
        self.refused.as_ref()
    }

    /// Returns `true` if the next step is an action.
    pub(crate) fn acts_next(&self) -> bool {
        let next = self.actions.get(self.next);
        next.is_some_and(|next| !event_comes_before(&self.cluster, next.stamp))
    }

    /// Time of the next step: the next event, the next action or the end, whichever comes first.
    pub(super) fn next_at(&self) -> Instant {
        let target = self.actions.get(self.next).map_or(self.end, |next| next.stamp);
        let event = self.cluster.next_event_at();
        event.map_or(target.at, |event| event.min(target.at))
    }

    /// Returns `true` if every action was performed or refused.
    pub(super) const fn has_no_more_actions(&self) -> bool {
        self.next == self.actions.len()
    }

    /// Handles the next action or event. Returns `false` at the end.
    pub fn step(&mut self) -> bool {
        let next = self.actions.get(self.next);
        match step(
            &mut self.cluster,
            next,
            Some(self.end),
            OnMissingPosition::UseNext,
        ) {
            ReplayStep::Event => true,
            ReplayStep::Action(stamp, result) => {
                self.next += 1;
                match (result, next) {
                    (Ok(()), Some(Stamped { action, .. })) => self.done.push(Stamped {
                        stamp,
                        action: action.clone(),
                    }),
                    (Ok(()), None) => {}
                    (Err(error), _) => drop(self.refused.get_or_insert((self.next, error))),
                }
                true
            }
            ReplayStep::NoSuchPlace(_) | ReplayStep::End => false,
        }
    }

    /// Plays to the end. Stops and returns `false` if the run has more than `events_max` events.
    pub fn finish(&mut self, events_max: u64) -> bool {
        while self.step() {
            if self.cluster.events() > events_max {
                return false;
            }
        }
        true
    }

    /// Returns a recording of the run so far.
    #[must_use]
    pub fn recording(&self) -> Recording {
        Recording::of(&self.cluster, self.done.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::Action;
    use crate::cluster::view::Observed;
    use raft::{Micros, NodeId};

    #[test]
    fn unchanged_replay_gives_the_same_recording() {
        for number in sweep::sample(0..30) {
            let recording = crate::explore::generate::recording(number);
            let mut replay = Replay::of(&recording, |_| {}).unwrap();
            assert!(replay.finish(u64::MAX));
            assert_eq!(replay.recording(), recording, "run {number}");
        }
    }

    #[test]
    fn replay_with_changed_settings_gives_a_replayable_recording() {
        for number in sweep::sample(0..30) {
            let mut recording = crate::explore::generate::recording(number);
            recording.actions.retain(|stamped| stamped.stamp.at.0 % 3 != 0);
            let mut replay = Replay::of(&recording, |settings| settings.disk.jitter = Micros::ZERO).unwrap();
            assert!(replay.finish(u64::MAX));
            let played = replay.recording();
            assert!(played.actions.len() <= recording.actions.len());
            let replayed = played
                .replay()
                .unwrap_or_else(|error| panic!("run {number}: {error}"));
            assert_eq!(replayed.fingerprint(), played.fingerprint);
        }
    }

    #[test]
    fn impossible_action_is_left_out_of_the_replay() {
        let restart = Stamped {
            stamp: Stamp {
                at: Instant(1_000),
                after: 7,
            },
            action: Action::Restart { node: NodeId(1) },
        };
        let end = Stamp {
            at: Instant(400_000),
            after: 0,
        };
        let mut replay = Replay::new(Settings::default(), 1, vec![restart], end).unwrap();
        assert!(replay.finish(u64::MAX));
        assert_eq!(replay.recording().actions, []);
        assert_eq!(replay.cluster().now(), Instant(400_000));
    }
}
