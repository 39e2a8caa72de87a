//! Invariants, checked after every event: the five of figure 3, and others that follow from the rest of the
//! paper. Each has its own file.

pub(crate) mod answers_match_log;
mod checker;
mod command_counts;
pub(crate) mod committed_is_durable;
pub(crate) mod committed_stays;
pub(crate) mod election_safety;
mod exactly_once;
mod index_order;
pub(crate) mod leader_append_only;
pub(crate) mod leader_completeness;
pub mod linearizability;
pub(crate) mod liveness;
pub(crate) mod log_matching;
mod majority;
mod membership;
pub(crate) mod nothing_goes_back;
pub(crate) mod observed_logs;
pub(crate) mod read_is_current;
mod reference_machine;
pub(crate) mod requests_answered;
pub(crate) mod state_machine_safety;
mod violation;

pub use answers_match_log::WrongAnswer;
pub(crate) use checker::{DiskState, Effect, InvariantChecker};
pub use index_order::LogPosition;
pub use liveness::MissingProgress;
pub use nothing_goes_back::MonotonicValue;
pub use requests_answered::UnansweredReason;
pub use violation::Violation;

use serde::Serialize;

/// An invariant of Raft: one of the five of figure 3, or one that follows from the rest of the paper.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Invariant {
    /// A term has at most one leader (§5.2).
    ElectionSafety,
    /// A leader never overwrites or deletes entries of its log; it only appends (§5.3).
    LeaderAppendOnly,
    /// Two logs that have an entry with the same index and term are identical up to that entry (§5.3).
    LogMatching,
    /// An entry committed in one term is in the log of every leader of a later term (§5.4).
    LeaderCompleteness,
    /// No two nodes apply different entries at the same index (§5.4.3).
    StateMachineSafety,
    /// A committed entry is on the disks of a majority (figure 2).
    CommittedIsDurable,
    /// The result of a read includes every write that was committed when the client asked (§8).
    ReadIsCurrent,
    /// A committed entry is never lost or replaced (§5.4).
    CommittedStays,
    /// A node never forgets its term or vote, even after a crash, and its commit index never decreases while
    /// it runs (figure 2).
    NothingGoesBack,
    /// The positions in a node's log are in order: compacted, snapshot, applied, committed, last (§5.3, §7).
    IndexOrder,
    /// To clients, the cluster behaves like a single machine: each request takes effect at one moment between
    /// call and answer (§8).
    Linearizable,
    /// A command takes effect at most once, even if it is sent several times (§8).
    ExactlyOnce,
    /// After all faults are repaired, the cluster elects a leader, commits entries and answers clients (§5.2,
    /// §9.3).
    Liveness,
    /// A node answers each request exactly once, unless it crashes (§8).
    RequestsAnswered,
}

impl Invariant {
    /// All invariants: those of figure 3 in the order of the paper, then the others.
    pub const ALL: [Self; 14] = [
        Self::ElectionSafety,
        Self::LeaderAppendOnly,
        Self::LogMatching,
        Self::LeaderCompleteness,
        Self::StateMachineSafety,
        Self::CommittedIsDurable,
        Self::ReadIsCurrent,
        Self::CommittedStays,
        Self::NothingGoesBack,
        Self::IndexOrder,
        Self::Linearizable,
        Self::ExactlyOnce,
        Self::Liveness,
        Self::RequestsAnswered,
    ];

    /// Identifier in JSON output and, in lower case, in the names of goals. It never changes.
    /// [`invariant_name`](crate::story::invariant_name) returns the name to display.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::ElectionSafety => "Election Safety",
            Self::LeaderAppendOnly => "Leader Append-Only",
            Self::LogMatching => "Log Matching",
            Self::LeaderCompleteness => "Leader Completeness",
            Self::StateMachineSafety => "State Machine Safety",
            Self::CommittedIsDurable => "Committed Is Durable",
            Self::ReadIsCurrent => "Read Is Current",
            Self::CommittedStays => "Committed Stays",
            Self::NothingGoesBack => "Nothing Goes Back",
            Self::IndexOrder => "Marks in Order",
            Self::Linearizable => "Linearizable",
            Self::ExactlyOnce => "Exactly Once",
            Self::Liveness => "Liveness",
            Self::RequestsAnswered => "Requests Answered",
        }
    }

    /// Describes the invariant in words, as part of a sentence.
    #[must_use]
    pub const fn says(self) -> &'static str {
        match self {
            Self::ElectionSafety => "every term has at most one leader",
            Self::LeaderAppendOnly => "a leader never changes or removes entries in its own log",
            Self::LogMatching => {
                "two logs that have an entry with the same index and term are identical up to that entry"
            }
            Self::LeaderCompleteness => "every later leader has all committed entries in its log",
            Self::StateMachineSafety => "no two nodes apply different entries at the same index",
            Self::CommittedIsDurable => "every committed entry is stored on a majority of disks",
            Self::ReadIsCurrent => "a read reflects everything that was committed when the client asked",
            Self::CommittedStays => "a committed entry is never lost or replaced",
            Self::NothingGoesBack => {
                "a node never forgets its term or vote, even after a crash, and its commit index never falls while it runs"
            }
            Self::IndexOrder => {
                "a node compacts only applied entries, applies only committed ones and commits only entries it has"
            }
            Self::Linearizable => {
                "each request takes effect at one moment after it is sent and before it is answered, as on a single machine"
            }
            Self::ExactlyOnce => "a command takes effect at most once, no matter how often it is sent",
            Self::Liveness => {
                "when all faults are repaired, the cluster soon commits entries and answers clients"
            }
            Self::RequestsAnswered => "a node answers each request exactly once, unless it crashes",
        }
    }

    /// The section or figure of the paper that the invariant comes from.
    #[must_use]
    pub const fn section(self) -> &'static str {
        match self {
            Self::ElectionSafety | Self::Liveness => "§5.2",
            Self::LeaderAppendOnly | Self::LogMatching => "§5.3",
            Self::LeaderCompleteness | Self::CommittedStays => "§5.4",
            Self::StateMachineSafety => "§5.4.3",
            Self::CommittedIsDurable | Self::NothingGoesBack => "figure 2",
            Self::ReadIsCurrent | Self::Linearizable | Self::ExactlyOnce | Self::RequestsAnswered => "§8",
            Self::IndexOrder => "§7",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn every_invariant_has_its_own_name_and_cites_the_raft_paper() {
        let all = |word: fn(Invariant) -> &'static str| {
            Invariant::ALL.map(word).into_iter().collect::<BTreeSet<_>>()
        };
        assert_eq!(
            Invariant::ALL.into_iter().collect::<BTreeSet<_>>().len(),
            Invariant::ALL.len()
        );
        assert_eq!(all(Invariant::name).len(), Invariant::ALL.len());
        assert_eq!(all(Invariant::says).len(), Invariant::ALL.len());
        assert!(
            all(Invariant::section)
                .iter()
                .all(|section| section.starts_with('§') || *section == "figure 2")
        );
    }
}
