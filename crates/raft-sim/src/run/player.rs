//! Player for recordings: plays from start to end, one step at a time. [`crate::Run`] can also go back.
//!
//! A recording may have been edited, or made by another version of the core. It may then refer to positions
//! that the run does not have, or contain impossible actions. The player continues anyway, and
//! [`Player::difference`] reports the difference.

use super::recording::{Difference, DifferenceCause, Recording, ReplayError};
use super::replay::Replay;
use crate::cluster::Cluster;
use raft::Instant;
use std::borrow::Cow;

/// A recording that is being played.
#[derive(Clone, Debug)]
pub struct Player<'a> {
    recording: Cow<'a, Recording>,
    replay: Replay,
    is_over: bool,
}

impl<'a> Player<'a> {
    /// Creates a player at the start of a recording.
    ///
    /// # Errors
    /// Returns an error if the recording is invalid.
    pub fn new(recording: &'a Recording) -> Result<Self, ReplayError> {
        Self::of(Cow::Borrowed(recording))
    }

    /// Like [`Player::new`], but the player owns the recording.
    ///
    /// # Errors
    /// Returns an error if the recording is invalid.
    pub fn owned(recording: Recording) -> Result<Player<'static>, ReplayError> {
        Player::of(Cow::Owned(recording))
    }

    fn of(recording: Cow<'a, Recording>) -> Result<Self, ReplayError> {
        recording.validate()?;
        let replay = Replay::of(&recording, |_| {})?;
        Ok(Self {
            recording,
            replay,
            is_over: false,
        })
    }

    /// The cluster in its current state.
    #[must_use]
    pub const fn cluster(&self) -> &Cluster {
        self.replay.cluster()
    }

    pub(crate) fn into_cluster(self) -> Cluster {
        self.replay.into_cluster()
    }

    /// Handles the next event or action. Returns `false` at the end of the recording.
    ///
    /// # Errors
    /// Returns an error if the run has more than [`Recording::EVENTS_MAX`] events.
    pub fn step(&mut self) -> Result<bool, ReplayError> {
        self.is_over = !self.replay.step();
        if self.cluster().events() > Recording::EVENTS_MAX {
            let most = Recording::EVENTS_MAX;
            return Err(ReplayError::TooLong { most });
        }
        Ok(!self.is_over)
    }

    /// Time of the next step: the next event, the next action or the end of the recording, whichever comes
    /// first.
    #[must_use]
    pub fn next_at(&self) -> Instant {
        self.replay.next_at()
    }

    /// Returns a recording of the run so far. With this version of the core, its replay gives exactly the
    /// same run.
    #[must_use]
    pub fn recording(&self) -> Recording {
        self.replay.recording()
    }

    /// Returns the difference between the run and the recorded one: `None` before the end, or if both are the
    /// same.
    #[must_use]
    pub fn difference(&self) -> Option<Difference> {
        let fingerprint = self.cluster().fingerprint();
        let first = self.replay.refused().cloned();
        let is_same = fingerprint == self.recording.fingerprint && first.is_none();
        (self.is_at_end() && !is_same).then(|| Difference {
            cause: self.recording.cause(),
            fingerprint,
            left_out: self.recording.actions.len() - self.replay.done().len(),
            first,
        })
    }

    /// Returns `true` if the run matches the recorded one, and `false` if the recording was edited. Returns
    /// `None` before the end, or if the run differs because another version of the core made the recording.
    #[must_use]
    pub fn agrees(&self) -> Option<bool> {
        if !self.is_at_end() {
            return None;
        }
        match self.difference() {
            None => Some(true),
            Some(difference) => (difference.cause == DifferenceCause::Edited).then_some(false),
        }
    }

    fn is_at_end(&self) -> bool {
        let is_done = self.replay.has_no_more_actions();
        self.is_over || is_done && self.cluster().stamp() == self.recording.end
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Action;
    use crate::explore::generate;
    use raft::NodeId;

    fn played(recording: &Recording) -> Player<'_> {
        let mut player = Player::new(recording).unwrap();
        while player.step().unwrap() {}
        player
    }

    #[test]
    fn player_and_replay_produce_the_same_run() {
        for number in sweep::sample(0..12) {
            let recording = generate::recording(number);
            assert_eq!(Player::new(&recording).unwrap().agrees(), None);
            let player = played(&recording);
            assert_eq!(player.agrees(), Some(true), "{number}");
            assert_eq!(player.difference(), None, "{number}");
            assert_eq!(player.recording(), recording, "{number}");
            assert_eq!(player.cluster().events(), recording.replay().unwrap().events());
        }
    }

    #[test]
    fn edited_recording_gets_a_new_fingerprint_when_it_is_played() {
        let mut stamp = generate::recording(3);
        stamp.actions.remove(0);
        // The run does not have this position, because it has fewer events at that instant.
        stamp.actions.last_mut().unwrap().stamp.after += 1_000;
        let mut settings = generate::recording(3);
        settings.settings.link.latency.0 /= 2;
        settings.settings.link.jitter.0 = 0;
        let mut fingerprint = generate::recording(3);
        fingerprint.fingerprint.0 ^= 1;
        for recording in [stamp, settings, fingerprint] {
            let player = played(&recording);
            assert_eq!(player.agrees(), Some(false));
            let difference = player.difference().unwrap();
            assert_eq!(difference.cause, DifferenceCause::Edited);
            // The recording of the played run can be replayed exactly.
            let exact = player.recording();
            assert_eq!(exact.fingerprint, difference.fingerprint);
            assert_eq!(exact.replay().unwrap().fingerprint(), exact.fingerprint);
        }
    }

    #[test]
    fn replay_skips_an_impossible_action_and_reports_it() {
        let mut recording = generate::recording(3);
        recording.actions[0].action = Action::Restart { node: NodeId(99) };
        let difference = played(&recording).difference().unwrap();
        assert!(difference.left_out >= 1);
        let (number, error) = difference.first.clone().unwrap();
        assert_eq!(number, 1);
        assert!(
            difference.to_string().contains(&error.to_string()),
            "{difference}"
        );
    }

    #[test]
    fn replay_difference_is_attributed_to_the_version_if_versions_differ() {
        let mut recording = generate::recording(3);
        recording.core += 1;
        assert_eq!(played(&recording).difference(), None);
        assert_eq!(played(&recording).agrees(), Some(true));
        recording.fingerprint.0 ^= 1;
        let player = played(&recording);
        assert_eq!(player.agrees(), None);
        assert_eq!(player.difference().unwrap().cause, DifferenceCause::OtherVersion);
    }
}
