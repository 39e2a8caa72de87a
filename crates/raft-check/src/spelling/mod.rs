//! How a program spells the messages of Raft.

mod entries;
mod names;
mod reader;
mod template;
mod writer;

pub use names::Mapping;
pub(crate) use reader::{Read, Reader};
pub(crate) use writer::{Case, Sample, Writer, Written};

use std::time::Duration;

/// Something that a program was seen to do, and that an exam can need.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Ability {
    Campaigns,
    Votes,
    Leads,
    Follows,
    Replicates,
    Answers,
    Reads,
    Persists,
    Snapshots,
    /// The program handles clients and `init` itself. In the Go lab, our adapter does.
    OwnClients,
    /// It reports what it applies.
    ReportsApplied,
    /// Its leader was seen to send a commit index beyond the entries of an append, or beyond an empty append.
    ShortAppends,
    ShortHeartbeats,
}

impl Ability {
    /// Says what is missing. `None` if a complete Raft may lack the ability, so that the exam does not apply.
    pub(crate) const fn missing(self) -> Option<&'static str> {
        Some(match self {
            Self::Campaigns => "no node asked for votes",
            Self::Votes => "no node granted a vote",
            Self::Leads => "no node sent a heartbeat after it got the votes",
            Self::Follows => "no node answered a heartbeat",
            Self::Replicates => "no follower accepted an entry with a client's write",
            Self::Answers => "no write was committed and answered",
            Self::Reads => "no read was answered",
            Self::Persists => "the leader had persisted nothing for a restart",
            Self::Snapshots => "no leader sent a snapshot",
            Self::OwnClients | Self::ReportsApplied | Self::ShortAppends | Self::ShortHeartbeats => {
                return None;
            }
        })
    }
}

/// All that is known about a program.
pub(crate) struct Spelling {
    pub(crate) reader: Reader,
    pub(crate) writer: Writer,
    pub(crate) abilities: Vec<Ability>,
    /// The optional messages that it has named in `init_ok`.
    pub(crate) supports: Vec<String>,
    /// About how long it takes until a follower starts an election.
    pub(crate) timeout: Duration,
    pub(crate) heartbeat: Duration,
    /// A sample of each message between nodes that was not understood.
    pub(crate) unknown: Vec<serde_json::Value>,
    /// A sentence about a node that has stopped answering before the cluster had a leader.
    pub(crate) hang: Option<String>,
}

impl Spelling {
    pub(crate) fn has(&self, ability: Ability) -> bool {
        self.abilities.contains(&ability)
    }

    /// The time after which something that must happen is overdue, even on a busy machine.
    pub(crate) fn overdue(&self) -> Duration {
        6 * self.timeout + Duration::from_secs(2)
    }

    /// The time in which a leader shows what it has concluded.
    pub(crate) fn watch(&self) -> Duration {
        (5 * self.heartbeat / 2).max(Duration::from_millis(250))
    }
}
