//! Metrics of runs: how long elections, commits and answers take, and how many messages and bytes they cost.
//!
//! All values are whole numbers, so the metrics of several runs add up exactly in any order. `watch` reads
//! them from a journal, `trial` runs a cluster for a measurement, and `distribution` computes percentiles.
//! [`Samples`] contains the individual values of a run.

mod distribution;
mod trial;
mod watch;

pub use crate::cluster::journal::samples::{Kind, Sample, Samples};
pub use distribution::Distribution;
pub use trial::Trial;
pub use watch::Watch;

use serde::{Deserialize, Serialize};

/// Metrics of one or more runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Figures {
    /// Number of runs.
    pub runs: u64,
    /// Number of committed entries.
    pub committed: u64,
    /// Microseconds from the loss of a leader to the election of the next one. The time starts when the
    /// leader stops, or when a majority last heard from it. For the first election, it starts with the run.
    pub elections: Distribution,
    /// Microseconds from the time a leader appends an entry until it commits the entry.
    pub commits: Distribution,
    /// Microseconds from the client's first attempt to send a write until this write is answered.
    pub answers: Distribution,
    /// Microseconds from the client's first attempt to send a read until this read is answered.
    pub reads: Distribution,
    /// Messages between nodes per 1,000 committed entries, one value for each run. Includes heartbeats and
    /// elections.
    pub messages: Distribution,
    /// 1,000 times the number of bytes between nodes per committed entry, with one value for each run.
    pub bytes: Distribution,
}

impl Figures {
    /// Adds the metrics of other runs.
    pub fn merge(&mut self, other: &Self) {
        self.runs = self.runs.saturating_add(other.runs);
        self.committed = self.committed.saturating_add(other.committed);
        self.elections.merge(&other.elections);
        self.commits.merge(&other.commits);
        self.answers.merge(&other.answers);
        self.reads.merge(&other.reads);
        self.messages.merge(&other.messages);
        self.bytes.merge(&other.bytes);
    }
}
