//! Recording of a run: its settings, seed and actions, but no state. A replay produces the same run on every
//! machine.

mod bytes;
mod difference;
mod file;
mod saved;
#[cfg(test)]
mod schema_tests;

pub use difference::{Difference, DifferenceCause};
pub use file::FileError;
pub use saved::Saved;

use super::player::Player;
use super::replay::{self, OnMissingPosition, ReplayStep};
use crate::action::{ActError, Action};
use crate::cluster::Cluster;
use crate::fingerprint::Fingerprint;
pub use crate::id::Stamp;
use crate::settings::{Settings, SettingsError};
use serde::{Deserialize, Serialize};

/// An action, and the position at which it was performed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stamped {
    /// The time of the action, and how many events at that same time were handled before it.
    pub stamp: Stamp,
    /// The user action, for example a crash of a node.
    pub action: Action,
}

/// Everything that is needed to replay a run, and a fingerprint to check the result.
///
/// ```
/// use raft_sim::{Action, Instant, NodeId, Recording, Run, Settings};
///
/// let mut run = Run::new(Settings::default(), 7)?;
/// run.act(Action::Stop { node: NodeId(1) })?;
/// run.advance_to(Instant(1_000_000));
///
/// let text = run.recording().to_json(); // `raftarium open` shows a file with this text.
/// let replayed = Recording::from_json(&text)?.replay()?;
/// assert_eq!(replayed.fingerprint(), run.cluster().fingerprint());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recording {
    /// Version of the recording format. Only [`Recording::FORMAT`] is supported.
    pub format: u32,
    /// Version of the core that made the recording: [`Recording::CORE`]. Another version may replay the run
    /// differently.
    pub core: u32,
    /// Settings of the cluster at the start.
    pub settings: Settings,
    /// Seed of all random numbers.
    pub seed: u64,
    /// Actions in the order in which they were performed.
    pub actions: Vec<Stamped>,
    /// End of the run, which may be later than the last action.
    pub end: Stamp,
    /// Fingerprint of the run at its end.
    pub fingerprint: Fingerprint,
}

/// The result of playing a recording.
#[derive(Clone, Debug)]
pub struct Played {
    /// The cluster at the end.
    pub cluster: Cluster,
    /// An exact recording of the run, as played by this version of the core.
    pub recording: Recording,
    /// The difference between the run and the recording that was played; `None` if they agree.
    pub difference: Option<Difference>,
}

/// The reason why a recording cannot be read or replayed.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ReplayError {
    /// The recording has more than [`Recording::BYTES_MAX`] bytes.
    #[error("the recording has {bytes} bytes; the limit is {most}")]
    TooLarge {
        /// The size in bytes.
        bytes: usize,
        /// The limit in bytes.
        most: usize,
    },
    /// The JSON text of the recording ends too early.
    #[error("the recording ends too early, at line {line}, column {column}")]
    CutShort {
        /// The line at which it ends.
        line: usize,
        /// The column at which it ends.
        column: usize,
    },
    /// The input is not a recording. The string is the complete message.
    #[error("{0}")]
    Malformed(String),
    /// The recording has an unsupported format version.
    #[error("the recording has format {format}, but this version of Raftarium reads format {ours}")]
    Format {
        /// The version of the recording.
        format: u64,
        /// The supported version.
        ours: u32,
    },
    /// The checksum does not match.
    #[error("the recording is damaged or incomplete: its checksum does not match")]
    Damaged,
    /// The binary encoding has an unsupported version.
    #[error("the recording has binary version {version}, but this version of Raftarium reads version {ours}")]
    Version {
        /// The version of the recording.
        version: u8,
        /// The supported version.
        ours: u8,
    },
    /// The recording needs more than `most` bytes when it is unpacked.
    #[error("the unpacked recording has more than {most} bytes, which is the limit")]
    UnpacksTooLarge {
        /// The limit in bytes.
        most: usize,
    },
    /// The recording has more than [`Recording::ACTIONS_MAX`] actions.
    #[error("the recording has {actions} actions; the limit is {most}")]
    TooManyActions {
        /// The number of actions.
        actions: usize,
        /// The limit, which is [`Recording::ACTIONS_MAX`].
        most: usize,
    },
    /// The settings are invalid.
    #[error("the recording has invalid settings: {0}")]
    Settings(#[from] SettingsError),
    /// The position of an action is before that of the previous action in the list, or after the end of the
    /// run.
    #[error("action {number} is out of order: list actions in the order in which they happened")]
    OutOfOrder {
        /// The number of the action, counted from 1.
        number: usize,
    },
    /// A text or a list in an action is too long.
    #[error("action {number} is too long: shorten its command, groups or membership change")]
    ActionTooLong {
        /// The number of the action, counted from 1.
        number: usize,
    },
    /// An action was refused in the replay, so it cannot have happened.
    #[error("action {number} is impossible: {error}")]
    Action {
        /// The number of the action, counted from 1.
        number: usize,
        /// The reason why the cluster refused the action.
        error: ActError,
    },
    /// An action or the end was recorded at a position that the replay does not have, because the replay has
    /// fewer events at that instant.
    #[error("the run has no moment after {} events at {}", .stamp.after, .stamp.at)]
    NoSuchPlace {
        /// The position that the run does not have.
        stamp: Stamp,
    },
    /// The run has too many events to replay.
    #[error("the recording has more than {most} events, which would take too long to replay")]
    TooLong {
        /// The limit, which is [`Recording::EVENTS_MAX`].
        most: u64,
    },
    /// The replay differs although the version of the core is the same, so the recording was edited.
    /// [`Recording::play`] accepts it.
    #[error("the replay differs from the recording: its fingerprint is {found}, not {expected}")]
    Diverged {
        /// The fingerprint in the recording.
        expected: Fingerprint,
        /// The fingerprint of the replay.
        found: Fingerprint,
    },
}

fn malformed(what: impl std::fmt::Display) -> ReplayError {
    ReplayError::Malformed(format!("this is not a recording: {what}"))
}

impl Recording {
    /// The version of the format that is written and read.
    pub const FORMAT: u32 = 1;
    /// The version of the core's behaviour. It changes when the same recording leads to a different run.
    pub const CORE: u32 = raft::VERSION;
    /// The maximum number of actions.
    pub const ACTIONS_MAX: usize = 10_000;
    /// The maximum size of a recording that is read, in bytes.
    pub const BYTES_MAX: usize = 4 << 20;
    /// The maximum number of events in a replay. A recording with more events is refused.
    pub const EVENTS_MAX: u64 = 50_000_000;

    /// Creates a recording that ends at the current position of `cluster`. `actions` are all actions of the
    /// run.
    pub(crate) fn of(cluster: &Cluster, actions: Vec<Stamped>) -> Self {
        Self {
            format: Self::FORMAT,
            core: Self::CORE,
            settings: cluster.settings().clone(),
            seed: cluster.seed(),
            actions,
            end: cluster.stamp(),
            fingerprint: cluster.fingerprint(),
        }
    }

    /// Returns `true` if another version of the core made the recording. Its replay may then differ.
    #[must_use]
    pub const fn is_of_another_core(&self) -> bool {
        self.core != Self::CORE
    }

    /// Checks everything that can be checked without a replay.
    ///
    /// # Errors
    /// Returns an error if the recording is invalid.
    pub fn validate(&self) -> Result<(), ReplayError> {
        if self.format != Self::FORMAT {
            return Err(ReplayError::Format {
                format: u64::from(self.format),
                ours: Self::FORMAT,
            });
        }
        if self.actions.len() > Self::ACTIONS_MAX {
            return Err(ReplayError::TooManyActions {
                actions: self.actions.len(),
                most: Self::ACTIONS_MAX,
            });
        }
        self.settings.validate()?;
        let mut before = Stamp::default();
        for (number, stamped) in (1..).zip(&self.actions) {
            if stamped.stamp < before || stamped.stamp > self.end {
                return Err(ReplayError::OutOfOrder { number });
            }
            if !stamped.action.is_short() {
                return Err(ReplayError::ActionTooLong { number });
            }
            before = stamped.stamp;
        }
        Ok(())
    }

    /// Replays the recorded run, and returns the cluster at the end. The replay can differ from the recorded
    /// run only if another version of the core made the recording.
    ///
    /// # Errors
    /// Returns an error if the recording is invalid or was edited. [`Recording::play`] accepts an edited one.
    pub fn replay(&self) -> Result<Cluster, ReplayError> {
        if self.is_of_another_core() {
            return self.play().map(|played| played.cluster);
        }
        self.validate()?;
        let mut cluster = Cluster::new(self.settings.clone(), self.seed)?;
        let mut number = 0;
        loop {
            let next = self.actions.get(number);
            match replay::step(&mut cluster, next, Some(self.end), OnMissingPosition::Stop) {
                ReplayStep::Event if cluster.events() > Self::EVENTS_MAX => {
                    let most = Self::EVENTS_MAX;
                    return Err(ReplayError::TooLong { most });
                }
                ReplayStep::Event => {}
                ReplayStep::Action(_, result) => {
                    number += 1;
                    result.map_err(|error| ReplayError::Action { number, error })?;
                }
                ReplayStep::NoSuchPlace(stamp) => return Err(ReplayError::NoSuchPlace { stamp }),
                ReplayStep::End => break,
            }
        }
        let (expected, found) = (self.fingerprint, cluster.fingerprint());
        if expected != found {
            return Err(ReplayError::Diverged { expected, found });
        }
        Ok(cluster)
    }

    /// Plays the whole recording, even if it was edited or made by another version of the core.
    ///
    /// # Errors
    /// Returns an error if the settings are invalid, the actions are out of order, or the run has too many
    /// events.
    pub fn play(&self) -> Result<Played, ReplayError> {
        let mut player = Player::new(self)?;
        while player.step()? {}
        Ok(Played {
            recording: player.recording(),
            difference: player.difference(),
            cluster: player.into_cluster(),
        })
    }

    /// Reads a recording from JSON. Ignores the optional event to show, which [`Saved::from_json`] returns.
    ///
    /// # Errors
    /// Returns an error if the text is too long, ends too early, has an unsupported format version, or is not
    /// a recording.
    pub fn from_json(text: &str) -> Result<Self, ReplayError> {
        Saved::from_json(text).map(|saved| saved.recording)
    }

    /// Returns the recording as JSON.
    #[must_use]
    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).unwrap_or_default()
    }
}
