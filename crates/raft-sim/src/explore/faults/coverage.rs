//! Coverage marks: each one counts how often a certain situation occurred in a fault run, such as a split
//! vote. A run without failures proves little if it reached few marks. `coverage_observer.rs` recognizes the
//! marks in the journal.

use serde::de::{Error, MapAccess, Visitor};
use serde::ser::SerializeMap;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

macro_rules! marks {
    ($($mark:ident = $name:literal),+ $(,)?) => {
        /// Situation that is counted when it occurs in a fault run, for example a split vote.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[allow(missing_docs, reason = "each has a name for people")]
        pub enum CoverageMark {
            $($mark,)+
        }

        impl CoverageMarks {
            /// Names of all marks, as shown in reports.
            pub const ALL: [&'static str; CoverageMark::ALL.len()] = [$($name,)+];
        }

        impl CoverageMark {
            /// All marks, in the order of [`CoverageMarks::ALL`].
            pub const ALL: [Self; [$($name,)+].len()] = [$(Self::$mark,)+];

            /// Returns the name that reports show, such as "a leader elected".
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$mark => $name,)+
                }
            }
        }
    };
}

marks! {
    LeaderElected = "a leader elected",
    TwoLeaders = "two leaders at once",
    SplitVote = "a split vote",
    VoteRefusedForLog = "a vote refused for a shorter log",
    LeaderWithoutMajority = "a leader stepped down for want of a majority",
    LeaderRemoved = "a removed leader stepped down",
    LeaderGaveUpDisk = "a leader gave up a stalled disk",
    LeaderIsolated = "a leader cut off from all others",
    LeaderCrashed = "a leader crashed soon after its election",
    CampaignByHand = "a campaign by hand",
    Committed = "an entry committed",
    OldEntryHeldBack = "an old entry held back",
    LogCutShort = "a log cut short",
    Crash = "a crash",
    CrashLostWrites = "a crash lost writes",
    CrashInWrite = "a crash in a write",
    WriteTorn = "a write torn",
    VoterCrashed = "a voter crashed right after its vote",
    Rival = "a rival in the same term",
    Piece = "a set piece played",
    AllRestarted = "all nodes restarted at once",
    NodeFlaps = "a node up and down",
    MessageLostByChance = "a message lost by chance",
    MessageLostAtCut = "a message lost at a cut",
    MessageDoubled = "a message doubled",
    MessageDelayed = "a message held for long",
    MessageOvertaken = "a message overtaken",
    OldAppendArrived = "an append of an old term arrived",
    OldReplyArrived = "a reply of an old term arrived",
    LateVoteArrived = "a vote arrived late",
    CutOneWay = "one way cut",
    Bridge = "two halves joined by one node",
    LinkFlaps = "a link up and down",
    LinksRough = "rough links",
    PauseWaitedOut = "a pause waited out",
    NodeAdded = "a node added",
    ChangeBegun = "a change of members begun",
    ChangeCut = "a leader cut off in a change of members",
    LearnerPromoted = "a learner promoted",
    VoterDemoted = "a voter demoted",
    NodeRemoved = "a node removed",
    JointCommitted = "a joint configuration committed",
    JointLeft = "a joint configuration left",
    ChangeCommitted = "a change of members committed",
    ChangeTakenBack = "a change of members taken back",
    SnapshotSaved = "a snapshot saved",
    LogCompacted = "a log compacted",
    SnapshotSent = "a snapshot sent",
    SnapshotPieceLost = "a piece of a snapshot lost",
    SnapshotGivenUp = "a snapshot given up",
    SnapshotInterrupted = "a snapshot interrupted by a crash",
    SnapshotInstalled = "a snapshot installed",
    TransferBegun = "a hand-over begun",
    TransferDone = "a hand-over done",
    TransferGivenUp = "a hand-over given up",
    ReadByLeader = "a read by a leader",
    ReadByFollower = "a read by a follower",
    ReadUnderLease = "a read under a lease",
    ReadAfterElection = "a read right after an election",
    SeveralAtOnce = "several requests at once",
    IdleStretch = "a stretch without writes",
    ClockSet = "a clock set",
    ClockJumped = "a clock jumped",
    DiskSlow = "a slow disk",
    DiskStalled = "a disk stalled",
    DiskFailed = "a disk failed",
    NodeSuspended = "a node suspended",
    NodeShutDown = "a node shut down",
    TimeoutsChanged = "a node's patience changed",
    LeaderForgotten = "a leader forgotten",
    SessionOpened = "a session opened",
    TriedAgain = "a command tried again",
    PassedOn = "a command passed on",
    EntriesLoaded = "entries loaded from a disk",
    BrokenForGood = "a fault for good outside a majority",
    LivedAgain = "alive again after all was mended",
    ReadAlone = "alive again with a read alone",
    OrderLate = "an order to take over held back",
    TargetSlow = "a transfer to a slow disk",
    LeaderUnaware = "a leader cut off from its successor",
    ReadWhenDeposed = "a read by a deposed leader under a lease",
    OneLinkRough = "a single link rough",
    TimeoutsUnderLease = "timeouts changed under a lease",
    RestartUnderLease = "a restart under a lease",
    LastRequest = "a request just before a node left",
}

impl CoverageMark {
    /// Marks that runs without an extreme profile rarely reach.
    pub const OF_CORNERS: [Self; 8] = [
        Self::OrderLate,
        Self::TargetSlow,
        Self::LeaderUnaware,
        Self::ReadWhenDeposed,
        Self::OneLinkRough,
        Self::TimeoutsUnderLease,
        Self::RestartUnderLease,
        Self::LastRequest,
    ];
}

/// Number of times that each mark was reached.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct CoverageMarks([u64; CoverageMark::ALL.len()]);

impl Default for CoverageMarks {
    fn default() -> Self {
        Self([0; CoverageMark::ALL.len()])
    }
}

impl std::fmt::Debug for CoverageMarks {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_map()
            .entries(self.iter().filter(|(_, times)| *times > 0))
            .finish()
    }
}

impl CoverageMarks {
    /// Number of times that the mark with this name was reached. Returns 0 if there is no such mark.
    #[must_use]
    pub fn count(&self, name: &str) -> u64 {
        self.iter()
            .find(|(known, _)| *known == name)
            .map_or(0, |(_, times)| times)
    }

    /// Number of times that this mark was reached.
    #[must_use]
    pub const fn of(&self, mark: CoverageMark) -> u64 {
        self.0[mark as usize]
    }

    /// Names of all marks with their counts, in the order of [`CoverageMark::ALL`].
    pub fn iter(&self) -> impl Iterator<Item = (&'static str, u64)> {
        CoverageMark::ALL
            .into_iter()
            .map(|mark| (mark.name(), self.of(mark)))
    }

    /// Adds the counts of another run.
    pub fn add(&mut self, other: &Self) {
        for (count, more) in self.0.iter_mut().zip(other.0) {
            *count = count.saturating_add(more);
        }
    }

    pub(super) const fn mark(&mut self, mark: CoverageMark) {
        self.0[mark as usize] = self.0[mark as usize].saturating_add(1);
    }
}

/// Serialized as a map from names of marks to counts, without the marks that were not reached.
impl Serialize for CoverageMarks {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let reached = || self.iter().filter(|(_, times)| *times > 0);
        let mut map = serializer.serialize_map(Some(reached().count()))?;
        for (name, times) in reached() {
            map.serialize_entry(name, &times)?;
        }
        map.end()
    }
}

impl<'de> Deserialize<'de> for CoverageMarks {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Read;
        impl<'de> Visitor<'de> for Read {
            type Value = CoverageMarks;

            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("a map of marks")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<CoverageMarks, A::Error> {
                let mut marks = CoverageMarks::default();
                while let Some((name, times)) = map.next_entry::<String, u64>()? {
                    let index = CoverageMark::ALL.iter().position(|mark| mark.name() == name);
                    let index =
                        index.ok_or_else(|| A::Error::custom(format!("there is no mark {name:?}")))?;
                    marks.0[index] = times;
                }
                Ok(marks)
            }
        }
        deserializer.deserialize_map(Read)
    }
}
