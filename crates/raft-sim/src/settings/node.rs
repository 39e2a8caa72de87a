//! Settings of the Raft core that can be changed for a single node during a run.

use super::{Settings, SettingsError, check_count, check_span};
use crate::encoding::Slot;
use raft::{Config, Micros, NodeId};
use serde::{Deserialize, Serialize};

/// The largest integer that every JSON parser reads exactly.
const JSON_INTEGER_MAX: u64 = (1 << 53) - 1;

macro_rules! node_settings {
    ($($variant:ident = $kind:ident($field:ident),)+) => {
        /// A field of the core's [`Config`], for [`Action::Configure`](crate::Action::Configure). The three
        /// timeouts depend on each other, so [`Action::SetTiming`](crate::Action::SetTiming) changes them
        /// together.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(rename_all = "snake_case")]
        #[non_exhaustive]
        pub enum NodeSetting {
            $(#[doc = concat!("[`Config::", stringify!($field), "`].")] $variant,)+
        }

        impl NodeSetting {
            /// All settings.
            pub const ALL: &[Self] = &[$(Self::$variant,)+];

            /// The name of the field.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$variant => stringify!($field),)+
                }
            }

            /// The pattern has no `..`, so a new field of `Config` breaks the build until it is listed.
            const fn slot(self, config: &mut Config) -> Slot<'_> {
                let Config {
                    // A running node refuses to change these.
                    id: _,
                    cluster: _,
                    seed: _,
                    // The same for the whole run.
                    rules: _,
                    variant: _,
                    // Set on the way to given logs.
                    separate_no_ops: _,
                    // Part of `Timing`.
                    election_timeout_min: _,
                    election_timeout_max: _,
                    heartbeat_interval: _,
                    $($field,)+
                } = config;
                match self {
                    $(Self::$variant => Slot::$kind($field),)+
                }
            }
        }
    };
}

// Links store the position in this list, so add new settings only at the end.
node_settings! {
    PreVote = Flag(pre_vote),
    CheckQuorum = Flag(check_quorum),
    InflightMessagesMax = U32(inflight_messages_max),
    InflightBytesMax = U64(inflight_bytes_max),
    AppendPatience = U32(append_patience),
    AnswerCommitNotices = Flag(answer_commit_notices),
    CombineCommitNotices = Flag(combine_commit_notices),
    AppendBytesMax = U64(append_bytes_max),
    ApplyBytesMax = U64(apply_bytes_max),
    LeaseReads = Flag(lease_reads),
    ClockDriftMax = Span(clock_drift_max),
    EarlierPromiseMax = Span(earlier_promise_max),
    UncommittedBytesMax = U64(uncommitted_bytes_max),
    DiskStallMax = Span(disk_stall_max),
    PromotionLagMax = U64(promotion_lag_max),
    CommandBytesMax = U32(command_bytes_max),
    ForwardProposals = Flag(forward_proposals),
    EntryCacheBytesMax = U64(entry_cache_bytes_max),
    ForwardsMax = U32(forwards_max),
    Events = Flag(events),
    TransitionsMax = U32(transitions_max),
}

/// The type of a setting's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ValueKind {
    Flag,
    Duration,
    Number { most: u64 },
}

impl NodeSetting {
    pub(crate) const fn kind(self) -> ValueKind {
        match self.slot(&mut Config::new(NodeId(1), 0)) {
            Slot::Flag(_) => ValueKind::Flag,
            Slot::Span(_) | Slot::OptionalSpan(_) => ValueKind::Duration,
            Slot::U32(_) => ValueKind::Number {
                most: u32::MAX as u64,
            },
            Slot::U64(_) | Slot::OptionalU64(_) => ValueKind::Number {
                most: JSON_INTEGER_MAX,
            },
        }
    }

    pub(crate) fn get(self, config: &Config) -> u64 {
        self.slot(&mut config.clone()).get()
    }

    /// Does nothing if the value does not fit the field, which [`NodeSetting::check`] reports.
    pub(crate) fn set(self, config: &mut Config, value: u64) {
        let _ = self.slot(config).set(value);
    }

    /// Checks that the value fits the field. The core checks that it is consistent with the other settings.
    pub(crate) fn check(self, value: u64) -> Result<(), SettingsError> {
        match self.kind() {
            ValueKind::Flag => check_count(self.name(), value, 0, 1),
            ValueKind::Duration => {
                check_span(self.name(), Micros(value), Micros::ZERO, Settings::ELECTION_MAX)
            }
            ValueKind::Number { most } => check_count(self.name(), value, 0, most),
        }
    }
}
