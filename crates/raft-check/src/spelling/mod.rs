//! How a program spells the messages of Raft.

mod calibrate;
mod carried;
mod chunks;
mod commands;
mod doubts;
mod entries;
mod names;
mod reader;
mod template;
mod writer;

pub(crate) use calibrate::{calibrate, find_voted_for};
pub(crate) use commands::writes_in;
pub(crate) use doubts::Doubts;
pub use names::Mapping;
pub(crate) use reader::{Dialect, Read, Reader};
pub(crate) use template::Id;
pub(crate) use writer::{EncodedMessage, ReplyCase, Sample, Writer};

use crate::message::{Kind, Request};
use crate::wire::{Event, Transcript};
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
    /// Its vote requests say where its log ends.
    NamesLastEntry,
    Answers,
    Reads,
    Persists,
    Snapshots,
    /// The program handles clients and `init` itself. In the Go lab, our adapter does.
    OwnClients,
    /// It reports what it applies.
    ReportsApplied,
    /// It is a lab: our adapter reports what `Start` returns, and takes snapshots while it applies.
    Adapter,
    /// It is a lab with `GetState`.
    ReportsState,
    /// Its leader was seen to send a commit index beyond the entries of an append, or beyond an empty append.
    ShortAppends,
    ShortHeartbeats,
    /// Its leader was seen to send a heartbeat with a commit index beyond what the receiver had confirmed.
    UnconfirmedHeartbeats,
}

impl Ability {
    /// The simplest exam that needs it, if it comes before persistence in the lab.
    pub(crate) const fn first_exam(self) -> Option<&'static str> {
        Some(match self {
            Self::Campaigns => "first-election",
            Self::Votes => "first-vote",
            Self::Leads => "majority-wins",
            Self::Follows => "quiet-follower",
            Self::Replicates => "append",
            Self::Answers => "majority-commits",
            _ => return None,
        })
    }

    /// Says what is missing. `None` if a complete Raft may lack the ability, so that the exam does not apply.
    pub(crate) const fn missing(self) -> Option<&'static str> {
        Some(match self {
            Self::Campaigns => "no node asked for votes",
            Self::Votes => "no node granted a vote",
            Self::Leads => "no node sent a heartbeat after it got the votes",
            Self::Follows => "no node answered a heartbeat",
            Self::Replicates => "no follower accepted an entry with a client's write",
            Self::NamesLastEntry => "no vote request said where the candidate's log ends",
            Self::Answers => "no write was committed and answered",
            Self::Reads => "no read was answered",
            Self::Persists => "no node had persisted anything for a restart",
            Self::Snapshots => "no leader sent a snapshot",
            Self::OwnClients
            | Self::ReportsApplied
            | Self::Adapter
            | Self::ReportsState
            | Self::ShortAppends
            | Self::ShortHeartbeats
            | Self::UnconfirmedHeartbeats => {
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
    pub(crate) measured_timeout: Duration,
    /// The same, but at least the heartbeat interval. The checker's time limits go by this one.
    pub(crate) timeout: Duration,
    pub(crate) heartbeat: Duration,
    pub(crate) doubts: Doubts,
    /// The kinds of request that its followers mostly leave without a reply if they have no entries.
    pub(crate) unanswered: Vec<Kind>,
    /// Its followers may store only the first entry of an append, so they get one at a time.
    pub(crate) takes_one_entry: bool,
    /// A follower was seen to install a snapshot that the checker has written.
    pub(crate) installs_snapshots: bool,
    /// The kinds of request from which its followers take only the term if that is newer. They get those twice.
    pub(crate) unread_in_new_term: Vec<Kind>,
    /// A sentence about something that it relies on, and that a check does not provide. Any exam may fail for that.
    pub(crate) obstacle: Option<String>,
    /// Exams that need this may also pass because of the obstacle, so they are not given.
    pub(crate) obstructed: Option<Ability>,
    /// Why the calm run has ended early: a crash or a flood.
    pub(crate) early_end: Option<String>,
    /// A sentence about a node that has stopped answering in the calm run.
    pub(crate) hang: Option<String>,
    /// The checker was late in the calm run, so the program may be able to do more than it has shown.
    pub(crate) was_late: bool,
    /// The run from which all this was learned.
    pub(crate) fault_free_run: Transcript,
}

impl Spelling {
    pub(crate) fn has(&self, ability: Ability) -> bool {
        self.abilities.contains(&ability)
    }

    pub(crate) fn supports(&self, feature: &str) -> bool {
        self.supports.iter().any(|known| known == feature)
    }

    pub(crate) fn may_skip_reply(&self, request: &Request) -> bool {
        request.is_idle() && self.unanswered.contains(&request.kind)
    }

    /// A program whose entry 1 was a no-op in the calm run need not apply that entry, whatever an exam puts there.
    pub(crate) fn begins_with_no_op(&self) -> bool {
        let mut entries = self
            .fault_free_run
            .events
            .iter()
            .filter_map(Event::request)
            .flat_map(Request::numbered);
        entries
            .find(|(index, _)| *index == 1)
            .is_some_and(|(_, entry)| entry.value.is_none())
    }

    /// The time after which something that must happen is overdue, even on a busy machine.
    pub(crate) fn overdue(&self) -> Duration {
        6 * self.timeout + Duration::from_secs(2)
    }

    /// The time in which a leader shows what it has concluded.
    pub(crate) fn observation_time(&self) -> Duration {
        (5 * self.heartbeat / 2).max(Duration::from_millis(250))
    }
}
