//! Settings of a node.

use crate::{ClusterId, ConfigError, ConfigWarning, Micros, NodeId, Rules, Variant};
use alloc::vec::Vec;

/// The settings of a node. Start with [`Config::new`]; [`Config::validate`] checks them.
///
/// Every limit on the total size of entries also limits their number: see [`Config::entries_within`]. With
/// serde, durations are microseconds, and a missing setting has the value of [`Config::new`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default = "unnamed", deny_unknown_fields))]
pub struct Config {
    /// This node's id. Not 0.
    pub id: NodeId,
    /// The id of the cluster. Messages of other clusters are refused ([`crate::InputError::ForeignCluster`]).
    ///
    /// Use [`ClusterId::founded_by`]: nodes that were started with different first members then refuse each
    /// other's messages. With equal ids, they could elect two leaders that commit different entries. Default:
    /// 1.
    pub cluster: ClusterId,
    /// The seed for random numbers. Nodes with equal seeds still get different timeouts.
    ///
    /// **Safety requires a new seed at every start**, for example a random number or a saved count of starts.
    /// A follower names the reads and proposals that it forwards after its seed and the time of its start. If
    /// both repeat, as with a clock that starts at 0, a late reply to a request from before the restart can
    /// answer a new one: a read is then stale, or a command is reported with the outcome of another.
    pub seed: u64,
    /// The shortest election timeout (§5.2). At least twice the heartbeat interval. Default: 150 ms.
    ///
    /// An election takes a round trip and two disk writes, one after the other: the candidate's vote, then
    /// those of the others. Choose a timeout well above their sum (§5.6). If the sum exceeds
    /// `election_timeout_max`, no election finishes: with the defaults, that is at writes of 150 ms. Only a
    /// single voter waits for its disk.
    pub election_timeout_min: Micros,
    /// The longest election timeout. Must be more than the shortest. If it is only slightly more, votes split
    /// often ([`Config::warnings`]). Default: 300 ms.
    pub election_timeout_max: Micros,
    /// The time between two heartbeats of a leader. More than zero. Default: 50 ms.
    pub heartbeat_interval: Micros,
    /// Use pre-votes: before an election, a node asks whether it could win, so that it does not disturb a
    /// working leader (dissertation §9.6). Default: on.
    pub pre_vote: bool,
    /// A leader steps down if it cannot reach a majority, and followers refuse to vote while they hear from a
    /// leader (dissertation §6.2, §4.2.3). Default: on.
    pub check_quorum: bool,
    /// The maximum number of unanswered appends to a follower. At least 1. Default: 64.
    pub inflight_messages_max: u32,
    /// The maximum size of the entries in unanswered appends to a follower, in bytes. At least 1. Default: 16
    /// MiB.
    pub inflight_bytes_max: u64,
    /// An unanswered append counts as lost if the follower answers a heartbeat that was sent more than this
    /// number of heartbeats after the append. A follower answers a heartbeat immediately, but an append only
    /// when its entries are on disk. So use 0 only if disk writes take much less time than the heartbeat
    /// interval. Default: 1.
    pub append_patience: u32,
    /// Followers also answer appends that only raise the commit index. The answer has no new information, and
    /// costs one message per follower and commit. Turn this on to exchange the same messages as etcd's raft.
    /// Use the same setting on all nodes. Default: off.
    pub answer_commit_notices: bool,
    /// While a follower has not answered an append with entries, a leader does not send it a new commit index
    /// alone, but with its next entries or after the answer. Under load, this halves the number of messages.
    /// Followers then apply an entry up to one answer later. Default: off.
    pub combine_commit_notices: bool,
    /// The maximum size of the entries in an append, in bytes. A larger entry is sent alone. At least 1.
    /// Default: 1 MiB.
    pub append_bytes_max: u64,
    /// The maximum size of the entries in an [`crate::Output::Apply`], in bytes. A larger entry is returned
    /// alone. At least 1. Default: 16 MiB.
    pub apply_bytes_max: u64,
    /// A leader with a lease answers reads without asking its followers (dissertation §6.4.1). Requires
    /// `check_quorum`, and clocks that drift apart by at most `clock_drift_max`. After a restart, the node
    /// does not vote until an election timeout has passed, because it may have promised a leader not to vote.
    /// Default: off.
    pub lease_reads: bool,
    /// The maximum time by which two clocks of the cluster drift apart during an election timeout. With
    /// `lease_reads`, it must be less than the shortest election timeout. Default: 15 ms.
    pub clock_drift_max: Micros,
    /// The minimum time after a restart during which the node does not vote. Usually zero. If you turn
    /// `lease_reads` off or shorten [`Config::election_timeout_min`] at a restart, or less than the old
    /// `election_timeout_min` before one, set this to that old value, because a promise that the node gave
    /// with the old settings may still forbid it to vote. Default: zero.
    pub earlier_promise_max: Micros,
    /// The maximum size of uncommitted entries on a leader, in bytes. The leader refuses a command that would
    /// exceed it, unless all earlier entries are committed. At least 1. Default: 64 MiB.
    pub uncommitted_bytes_max: u64,
    /// The time after which a pending write means that the disk has stalled. A leader then steps down. A
    /// follower does not campaign, and fails the reads that wait for its disk. After 20 times
    /// `election_timeout_max`, it also answers the proposals that wait for its disk with
    /// [`crate::Outcome::Unknown`]. More than zero. Default: 1 s.
    ///
    /// Elections need much faster writes than this: see [`Config::election_timeout_min`].
    pub disk_stall_max: Micros,
    /// The maximum number of committed entries that a learner may lack when it is promoted to a voter.
    /// Default: 100.
    pub promotion_lag_max: u64,
    /// The maximum length of a command in bytes. At most 1 GiB. Default: 16 MiB.
    pub command_bytes_max: u32,
    /// A follower forwards proposals to its leader ([`crate::Node::propose_or_forward`]), and a leader
    /// accepts forwarded ones. Default: off.
    pub forward_proposals: bool,
    /// The approximate size of applied entries to keep in memory, in bytes. Each entry counts as its command
    /// plus [`Config::ENTRY_BYTES`]. If the node needs an applied entry that is not in memory, it asks the
    /// host to load the entry from disk ([`crate::Output::LoadEntries`]). Zero keeps all entries in memory.
    /// Default: zero.
    pub entry_cache_bytes_max: u64,
    /// The maximum number of unanswered forwarded proposals. At least 1. Default: 128.
    pub forwards_max: u32,
    /// The node reports events, and the causes of each output. Costs nothing when off. Default: on.
    pub events: bool,
    /// The maximum number of role and membership changes that [`crate::Node::transitions`] returns. Default:
    /// 64.
    pub transitions_max: u32,
    /// The rules of Raft that the node follows. With the feature `mutants`, a simulator can switch them off.
    /// Default: all.
    pub rules: Rules,
    /// Which Raft the node runs. It cannot be changed while the node leads. Default: with extensions.
    pub variant: Variant,
    /// An `append_bytes_max` of 1 also separates consecutive no-ops, although they have no bytes. A simulator needs this
    /// to stop a leader between two of them, as in figure 8 (c). Default: off.
    pub separate_no_ops: bool,
}

impl Config {
    /// The maximum of [`Config::command_bytes_max`].
    pub const COMMAND_BYTES_LIMIT: u32 = 1 << 30;

    /// The maximum number of unanswered reads on a follower, which refuses further ones
    /// ([`crate::ReadError::TooManyForwarded`]). A leader keeps at most this many forwarded reads times the
    /// number of its followers.
    pub const FORWARDED_READS_MAX: u32 = 65_536;

    /// The overhead of an entry in bytes, which is added to the size of its command for
    /// [`Config::entry_cache_bytes_max`] and [`Config::entries_within`].
    pub const ENTRY_BYTES: u64 = 16;

    /// The smallest value that [`Config::entries_within`] returns, even for a limit of a few bytes.
    pub const ENTRIES_MIN: u64 = 1_024;

    /// Returns the maximum number of entries that a size limit of `bytes` allows, however short their
    /// commands are: `bytes` divided by [`Config::ENTRY_BYTES`], but at least [`Config::ENTRIES_MIN`].
    #[must_use]
    pub const fn entries_within(bytes: u64) -> u64 {
        let entries = bytes / Self::ENTRY_BYTES;
        if entries > Self::ENTRIES_MIN {
            entries
        } else {
            Self::ENTRIES_MIN
        }
    }

    /// Default settings: the paper's election timeouts of 150 to 300 ms (§9.3), pre-vote and check-quorum.
    /// Heartbeats are 50 ms apart, so that a single lost heartbeat does not cause an election.
    #[must_use]
    pub const fn new(id: NodeId, seed: u64) -> Self {
        Self {
            id,
            cluster: ClusterId(1),
            seed,
            election_timeout_min: Micros::from_millis(150),
            election_timeout_max: Micros::from_millis(300),
            heartbeat_interval: Micros::from_millis(50),
            pre_vote: true,
            check_quorum: true,
            inflight_messages_max: 64,
            inflight_bytes_max: 16 << 20,
            append_patience: 1,
            answer_commit_notices: false,
            combine_commit_notices: false,
            append_bytes_max: 1 << 20,
            apply_bytes_max: 16 << 20,
            lease_reads: false,
            clock_drift_max: Micros::from_millis(15),
            earlier_promise_max: Micros::ZERO,
            uncommitted_bytes_max: 64 << 20,
            disk_stall_max: Micros::from_millis(1_000),
            promotion_lag_max: 100,
            command_bytes_max: 16 << 20,
            forward_proposals: false,
            entry_cache_bytes_max: 0,
            forwards_max: 128,
            events: true,
            transitions_max: 64,
            rules: Rules::ALL,
            variant: Variant::WithExtensions,
            separate_no_ops: false,
        }
    }

    /// Returns warnings about settings that are valid, but probably not intended.
    #[must_use]
    pub fn warnings(&self) -> Vec<ConfigWarning> {
        let (min, max) = (self.election_timeout_min, self.election_timeout_max);
        let advised = Micros(min.0.saturating_add(min.0 / 10));
        let narrow = (max < advised).then_some(ConfigWarning::NarrowElectionRange { min, max, advised });
        narrow.into_iter().collect()
    }

    /// Checks that every setting is in its range.
    ///
    /// # Errors
    /// Returns the first invalid setting.
    pub fn validate(&self) -> Result<(), ConfigError> {
        if self.id == NodeId::ZERO {
            return Err(ConfigError::NodeZero);
        }
        if self.heartbeat_interval == Micros::ZERO {
            return Err(ConfigError::Zero {
                setting: "heartbeat_interval",
            });
        }
        let (election, heartbeat) = (self.election_timeout_min, self.heartbeat_interval);
        if election.0 < heartbeat.0.saturating_mul(2) {
            return Err(ConfigError::ElectionTooShort { election, heartbeat });
        }
        if self.election_timeout_max <= election {
            return Err(ConfigError::ElectionRange {
                min: election,
                max: self.election_timeout_max,
            });
        }
        let counts = [
            ("inflight_messages_max", u64::from(self.inflight_messages_max)),
            ("inflight_bytes_max", self.inflight_bytes_max),
            ("forwards_max", u64::from(self.forwards_max)),
            ("uncommitted_bytes_max", self.uncommitted_bytes_max),
            ("disk_stall_max", self.disk_stall_max.0),
            ("append_bytes_max", self.append_bytes_max),
            ("apply_bytes_max", self.apply_bytes_max),
        ];
        if let Some((setting, _)) = counts.into_iter().find(|(_, count)| *count == 0) {
            return Err(ConfigError::Zero { setting });
        }
        if self.lease_reads && !self.check_quorum {
            return Err(ConfigError::LeaseWithoutCheckQuorum);
        }
        if self.lease_reads && self.clock_drift_max >= election {
            return Err(ConfigError::Drift {
                drift: self.clock_drift_max,
                election,
            });
        }
        if self.command_bytes_max > Self::COMMAND_BYTES_LIMIT {
            return Err(ConfigError::CommandLimit {
                bytes: self.command_bytes_max,
                most: Self::COMMAND_BYTES_LIMIT,
            });
        }
        Ok(())
    }
}

/// Default values for missing settings. The id is 0, which [`Config::validate`] refuses.
#[cfg(feature = "serde")]
const fn unnamed() -> Config {
    Config::new(NodeId::ZERO, 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_settings_are_valid() {
        assert_eq!(Config::new(NodeId(1), 0).validate(), Ok(()));
    }

    /// §9.3: if all nodes have nearly the same election timeout, votes split often.
    #[test]
    fn narrow_range_of_election_timeouts_gives_warning() {
        let mut config = Config::new(NodeId(1), 0);
        assert_eq!(config.warnings(), []);
        config.election_timeout_max = Micros::from_millis(152);
        let warning = ConfigWarning::NarrowElectionRange {
            min: Micros::from_millis(150),
            max: Micros::from_millis(152),
            advised: Micros::from_millis(165),
        };
        assert_eq!(
            (config.warnings(), config.validate()),
            (alloc::vec![warning], Ok(()))
        );
        assert_eq!(
            alloc::string::ToString::to_string(&warning),
            "election timeouts are drawn from 150 ms to 152 ms, so votes will often be split: the longest should be at \
             least 165 ms, and better 300 ms"
        );
        config.election_timeout_max = Micros::from_millis(165);
        assert_eq!(config.warnings(), []);
    }

    #[test]
    fn each_setting_out_of_range_is_reported() {
        let with = |change: fn(&mut Config)| {
            let mut config = Config::new(NodeId(1), 0);
            change(&mut config);
            config.validate().unwrap_err()
        };
        assert_eq!(with(|config| config.id = NodeId(0)), ConfigError::NodeZero);
        assert_eq!(
            with(|config| config.heartbeat_interval = Micros::from_millis(100)),
            ConfigError::ElectionTooShort {
                election: Micros::from_millis(150),
                heartbeat: Micros::from_millis(100)
            }
        );
        assert_eq!(
            with(|config| config.election_timeout_max = Micros::from_millis(150)),
            ConfigError::ElectionRange {
                min: Micros::from_millis(150),
                max: Micros::from_millis(150)
            }
        );
        assert_eq!(
            with(|config| config.inflight_messages_max = 0),
            ConfigError::Zero {
                setting: "inflight_messages_max"
            }
        );
        assert_eq!(
            with(|config| config.heartbeat_interval = Micros::ZERO),
            ConfigError::Zero {
                setting: "heartbeat_interval"
            }
        );
        assert_eq!(
            with(|config| config.command_bytes_max = u32::MAX),
            ConfigError::CommandLimit {
                bytes: u32::MAX,
                most: 1 << 30
            }
        );
    }
}
