//! Former names of public items, kept so that programs that use them still compile.
//!
//! Former enum names are re-exported with `pub use`, because variants cannot be imported through a type
//! alias. Re-exports cannot have a deprecation warning. They need their own `doc(hidden)`: that of the glob
//! import does not hide them.

use crate::exhaustive::Broken;
use crate::faults::{FaultProfile, FaultRun};
use crate::goal::Goal;
use crate::{
    ClientSettings, ClockSettings, DiskSettings, Invariant, JumpTo, LinkSettings, LogPosition, MessageId,
    MessagePreview, Packet, ReadSettings, Record, SnapshotSettings, Violation,
};

/// Former name of `MessagePreview`.
#[deprecated(note = "renamed to `MessagePreview`")]
pub type Carried<'a> = MessagePreview<'a>;

/// Former name of `DifferenceCause`.
#[doc(hidden)]
pub use crate::DifferenceCause as Cause;

/// Former name of `ClientSettings`.
#[deprecated(note = "renamed to `ClientSettings`")]
pub type ClientDials = ClientSettings;

/// Former name of `ClockSettings`.
#[deprecated(note = "renamed to `ClockSettings`")]
pub type ClockDial = ClockSettings;

/// Former name of `DiskSettings`.
#[deprecated(note = "renamed to `DiskSettings`")]
pub type DiskDials = DiskSettings;

/// Former name of `MissingProgress`.
#[doc(hidden)]
pub use crate::MissingProgress as Lack;

/// Former name of `Invariant`.
#[doc(hidden)]
pub use crate::Invariant as Law;

/// Former name of `LinkSettings`.
#[deprecated(note = "renamed to `LinkSettings`")]
pub type LinkDials = LinkSettings;

/// Former name of `LogPosition`.
#[deprecated(note = "renamed to `LogPosition`")]
pub type Mark = LogPosition;

/// Former name of `MonotonicValue`.
#[doc(hidden)]
pub use crate::MonotonicValue as Measure;

/// Former name of `MessageId`.
#[deprecated(note = "renamed to `MessageId`")]
pub type MessageName = MessageId;

/// Former name of `UnansweredReason`.
#[doc(hidden)]
pub use crate::UnansweredReason as Neglect;

/// Former name of `Packet`.
#[deprecated(note = "renamed to `Packet`")]
pub type Parcel = Packet;

/// Former name of `PacketKind`.
#[doc(hidden)]
pub use crate::PacketKind as ParcelKind;

/// Former name of `ReadSettings`.
#[deprecated(note = "renamed to `ReadSettings`")]
pub type ReadDials = ReadSettings;

/// Former name of `MessageContent`.
#[doc(hidden)]
pub use crate::MessageContent as Says;

/// Former name of `SnapshotSettings`.
#[deprecated(note = "renamed to `SnapshotSettings`")]
pub type SnapshotDials = SnapshotSettings;

/// Former name of `WrongAnswer`.
#[doc(hidden)]
pub use crate::WrongAnswer as Untruth;

/// Former name of `EventKind`.
#[doc(hidden)]
pub use crate::EventKind as What;

/// Former name of [`crate::faults`].
#[deprecated(note = "renamed to `faults`")]
pub mod storm {
    use crate::faults;

    /// Former name of `faults::Failure`.
    pub use faults::Failure as Lapse;

    /// Former name of `faults::CoverageMark`.
    pub use faults::CoverageMark as Mark;

    /// Former name of `faults::CoverageMarks`.
    #[deprecated(note = "renamed to `faults::CoverageMarks`")]
    pub type Marks = faults::CoverageMarks;

    /// Former name of `faults::FaultRun`.
    #[deprecated(note = "renamed to `faults::FaultRun`")]
    pub type Storm = faults::FaultRun;

    /// Former name of `faults::FaultProfile`.
    #[deprecated(note = "renamed to `faults::FaultProfile`")]
    pub type StormDials = faults::FaultProfile;

    /// Former name of `faults::FaultRunSummary`.
    #[deprecated(note = "renamed to `faults::FaultRunSummary`")]
    pub type Tally = faults::FaultRunSummary;

    /// Former name of `faults::FaultRunOutcome`.
    pub use faults::FaultRunOutcome as Verdict;
}

/// Former name of [`crate::metrics`].
#[deprecated(note = "renamed to `metrics`")]
pub mod measure {
    pub use crate::metrics::*;
}

/// Former name of [`crate::text_file`].
#[deprecated(note = "renamed to `text_file`")]
pub mod outside {
    pub use crate::text_file::*;
}

/// Former module of `Replay`.
#[deprecated(note = "use `Replay`")]
pub mod lenient {
    /// Former name of `Replay`.
    #[deprecated(note = "renamed to `Replay`")]
    pub type Player = crate::Replay;
}

impl Violation {
    /// Former name of `invariant`.
    #[deprecated(note = "renamed to `invariant`")]
    #[doc(hidden)]
    #[must_use]
    pub const fn law(&self) -> Invariant {
        self.invariant()
    }
}

impl Broken {
    /// Former name of `invariant`.
    #[deprecated(note = "renamed to `invariant`")]
    #[doc(hidden)]
    #[must_use]
    pub const fn law(&self) -> Option<Invariant> {
        self.invariant()
    }
}

impl Goal {
    /// Former name of `is_invariant`.
    #[deprecated(note = "renamed to `is_invariant`")]
    #[doc(hidden)]
    #[must_use]
    pub const fn is_a_law(&self) -> bool {
        self.is_invariant()
    }
}

impl JumpTo {
    /// Former name of `matches`.
    #[deprecated(note = "renamed to `matches`")]
    #[doc(hidden)]
    #[must_use]
    pub fn is_told_by(self, record: &Record) -> bool {
        self.matches(record)
    }
}

impl FaultRun {
    /// Former name of `RECOVERY_TIMEOUTS`.
    #[deprecated(note = "renamed to `RECOVERY_TIMEOUTS`")]
    #[doc(hidden)]
    pub const PATIENCE: u64 = Self::RECOVERY_TIMEOUTS;
}

impl FaultProfile {
    /// Former name of `FIRST_EXTREME_RUN`.
    #[deprecated(note = "renamed to `FIRST_EXTREME_RUN`")]
    #[doc(hidden)]
    pub const CORNER_STORMS: u64 = Self::FIRST_EXTREME_RUN;
}
