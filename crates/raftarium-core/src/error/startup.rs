//! Errors at startup: invalid members, settings or saved state.

use crate::{Index, LogId, Micros, NodeId, Term};
use core::error::Error;
use core::fmt;

/// The reason why a [`crate::Configuration`] (the members of a cluster) is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ConfigurationError {
    /// There is no voter.
    NoVoters,
    /// 0 is not a valid node id.
    NodeZero,
    /// A node is listed more than once.
    Twice {
        /// The repeated id.
        node: NodeId,
    },
    /// There are too many voters, or too many learners.
    TooMany {
        /// The number of voters or learners, whichever is above the limit.
        members: usize,
        /// The limit: [`crate::Configuration::MEMBERS_MAX`].
        most: usize,
    },
    /// A learner is also a voter.
    LearnerVotes {
        /// The node that has both roles.
        node: NodeId,
    },
    /// `learners_next` contains a node that is not a voter in the old configuration, or that is also a voter
    /// in the new one.
    NotOutgoing {
        /// The node that must not be in `learners_next`.
        node: NodeId,
    },
    /// `auto_leave` is `true`, but the configuration is not joint.
    NotJoint,
    /// The bytes are not an encoded configuration.
    Unreadable {
        /// The number of bytes that were passed to [`crate::Configuration::decode`].
        bytes: usize,
    },
}

impl fmt::Display for ConfigurationError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoVoters => f.write_str("a cluster needs at least one voter, and none is named"),
            Self::NodeZero => f.write_str("node 0 stands for nobody: number nodes from 1"),
            Self::Twice { node } => write!(f, "node {node} is named twice: name each voter once"),
            Self::TooMany { members, most } => {
                write!(
                    f,
                    "{members} members of one kind are named; there can be at most {most}"
                )
            }
            Self::LearnerVotes { node } => {
                write!(
                    f,
                    "node {node} is named as a learner and as a voter: it can be one of them"
                )
            }
            Self::NotOutgoing { node } => write!(
                f,
                "node {node} is to be a learner later, but is not on its way out as a voter: name it as a learner now"
            ),
            Self::NotJoint => f.write_str("the configuration is not joint, so there is nothing to leave"),
            Self::Unreadable { bytes } => {
                write!(f, "these {bytes} bytes are no encoding of a configuration")
            }
        }
    }
}

impl Error for ConfigurationError {}

/// The reason why settings are invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ConfigError {
    /// The node's id is 0.
    NodeZero,
    /// This setting cannot change while the node is running.
    Fixed {
        /// The name of the field in [`crate::Config`].
        setting: &'static str,
    },
    /// The setting must not be zero.
    Zero {
        /// The name of the field in [`crate::Config`] or [`crate::sessions::Limits`].
        setting: &'static str,
    },
    /// The shortest election timeout is less than two heartbeat intervals.
    ElectionTooShort {
        /// The shortest election timeout.
        election: Micros,
        /// The heartbeat interval.
        heartbeat: Micros,
    },
    /// The longest election timeout is not longer than the shortest.
    ElectionRange {
        /// The shortest election timeout.
        min: Micros,
        /// The longest election timeout.
        max: Micros,
    },
    /// `lease_reads` needs `check_quorum`.
    LeaseWithoutCheckQuorum,
    /// The clock drift is at least as long as the shortest election timeout, so no lease would ever be valid.
    Drift {
        /// The value of [`crate::Config::clock_drift_max`].
        drift: Micros,
        /// The shortest election timeout.
        election: Micros,
    },
    /// [`crate::Config::command_bytes_max`] is too high.
    CommandLimit {
        /// The configured value in bytes.
        bytes: u32,
        /// The highest valid value: [`crate::Config::COMMAND_BYTES_LIMIT`].
        most: u32,
    },
}

/// A setting that is valid, but probably a mistake.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ConfigWarning {
    /// The range of election timeouts is so narrow that votes may split several times in a row, which leaves
    /// the cluster without a leader for seconds (§9.3).
    NarrowElectionRange {
        /// The shortest election timeout.
        min: Micros,
        /// The longest election timeout.
        max: Micros,
        /// The lowest recommended value for the longest timeout. A common choice is twice the shortest
        /// timeout.
        advised: Micros,
    },
}

impl fmt::Display for ConfigWarning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NarrowElectionRange { min, max, advised } => write!(
                f,
                "election timeouts are drawn from {min} to {max}, so votes will often be split: the longest should be at \
                 least {advised}, and better {}",
                Micros(min.0.saturating_mul(2))
            ),
        }
    }
}

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NodeZero => f.write_str("the node's id is 0, which stands for nobody: number nodes from 1"),
            Self::Fixed { setting } => {
                write!(f, "{setting} of a running node cannot change: leave it as it is")
            }
            Self::Zero { setting } => write!(f, "{setting} is 0: it must be at least 1"),
            Self::ElectionTooShort { election, heartbeat } => write!(
                f,
                "the shortest election timeout is {election} with a heartbeat every {heartbeat}: it must be at \
                 least {}",
                Micros(heartbeat.0.saturating_mul(2))
            ),
            Self::ElectionRange { min, max } => write!(
                f,
                "election timeouts are to be drawn from {min} to {max}: the longest must be longer than the shortest"
            ),
            Self::LeaseWithoutCheckQuorum => f.write_str(
                "lease_reads is on with check_quorum off: followers must be loyal for a lease to hold",
            ),
            Self::Drift { drift, election } => write!(
                f,
                "clock_drift_max is {drift}: it must be shorter than the shortest election timeout, {election}"
            ),
            Self::CommandLimit { bytes, most } => {
                write!(f, "command_bytes_max is {bytes}: it can be at most {most}")
            }
        }
    }
}

impl Error for ConfigError {}

/// The reason why a node cannot start from its saved state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RecoverError {
    /// The settings are invalid.
    Config(ConfigError),
    /// An entry is missing.
    Gap {
        /// The index of the missing entry.
        expected: Index,
        /// The entry that was found instead.
        found: LogId,
    },
    /// An entry has an earlier term than the one before it.
    TermFalls {
        /// The entry with the earlier term.
        entry: LogId,
        /// The term of the entry before it.
        before: Term,
    },
    /// The last entry has a later term than [`crate::HardState::term`], so the latest term was not saved.
    EntryBeyondTerm {
        /// The last entry.
        entry: LogId,
        /// The saved term.
        term: Term,
    },
    /// An entry contains an invalid configuration.
    Configuration {
        /// The term and index of the entry.
        entry: LogId,
        /// The error of [`crate::Configuration::decode`].
        error: ConfigurationError,
    },
    /// The saved term is the highest possible number, so the node could never start another election.
    LastTerm,
    /// The vote is for node 0.
    VoteForNobody,
    /// A vote was saved, but no term.
    VoteWithoutTerm {
        /// The node that got the vote.
        vote: NodeId,
    },
    /// An index in [`crate::Unloaded`] is out of order or out of range.
    Unloaded {
        /// The wrong index.
        index: Index,
    },
    /// The saved entries exceed 4 GiB in total.
    TooLong,
    /// The log ends with an index of 2^63 or more, which no log ever reaches.
    IndexTooHigh {
        /// The last entry.
        entry: LogId,
    },
}

impl fmt::Display for RecoverError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Config(error) => fmt::Display::fmt(error, f),
            Self::Gap { expected, found } => {
                write!(f, "the saved log has {found} where entry {expected} should come")
            }
            Self::TermFalls { entry, before } => {
                write!(
                    f,
                    "the saved log has {entry} after an entry of term {before}: terms never fall in a log"
                )
            }
            Self::EntryBeyondTerm { entry, term } => write!(
                f,
                "the saved log ends with {entry}, but the saved term is {term}: the term must be saved with or \
                 before its entries"
            ),
            Self::Configuration { entry, error } => {
                write!(
                    f,
                    "{entry} of the saved log names the members of the cluster, but {error}"
                )
            }
            Self::LastTerm => f.write_str("the last term that there is was saved, which no node ever enters"),
            Self::VoteForNobody => {
                f.write_str("a vote for node 0 is saved, which stands for nobody: save no vote instead")
            }
            Self::VoteWithoutTerm { vote } => {
                write!(
                    f,
                    "a vote for node {vote} is saved with term 0: votes begin in term 1"
                )
            }
            Self::Unloaded { index } => write!(
                f,
                "entry {index} is named out of place among the entries that are not loaded: name each term and each \
                 configuration once, ascending, within them"
            ),
            Self::IndexTooHigh { entry } => write!(
                f,
                "the saved log ends with {entry}, which no log ever reaches: the saved state is damaged"
            ),
            Self::TooLong => f.write_str(
                "the saved log has more than 4 GiB of commands: load only its end, and start with Node::recover_partly",
            ),
        }
    }
}

impl Error for RecoverError {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        let Self::Config(error) = self else { return None };
        Some(error)
    }
}

impl From<ConfigError> for RecoverError {
    fn from(error: ConfigError) -> Self {
        Self::Config(error)
    }
}
