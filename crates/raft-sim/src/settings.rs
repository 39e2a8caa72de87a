//! Settings of a cluster at the start of a run: its size, timeouts, network, disks and client.
//!
//! `Settings::validate` checks them once, and other code relies on that. Changes during a run are
//! [`Action`](crate::Action)s.

mod bytes;
mod environment;
mod features;
mod host_rules;
mod node;

pub use environment::{ClientSettings, DiskSettings, LinkSettings};
pub(crate) use features::check_count;
pub use features::{ClockSettings, Limits, ReadSettings, SnapshotSettings, Timing};
pub use host_rules::HostRules;
pub use node::NodeSetting;
pub(crate) use node::ValueKind;

pub(crate) use bytes::Row;
pub(crate) use environment::check_span;

use raft::{Config, Micros, NodeId, Rules};
use serde::{Deserialize, Serialize};

/// The maximum length of a command in bytes. It applies to the text that the user types and to the log.
pub const COMMAND_BYTES_MAX: u32 = 1_024;
/// The longest entry in bytes: a command and its session data.
pub(crate) const ENTRY_BYTES_MAX: u32 = COMMAND_BYTES_MAX + 32;

/// The settings of a cluster. Together with a seed, they determine the start of a run.
///
/// ```
/// use raft_sim::{Cluster, Instant, Settings};
///
/// // Three nodes on a network that loses one message in ten.
/// let mut settings = Settings { nodes: 3, ..Settings::default() };
/// settings.link.loss_per_million = 100_000;
///
/// let mut cluster = Cluster::new(settings, 7)?;
/// cluster.run_until(Instant(2_000_000));
/// assert!(cluster.leader().is_some());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Number of nodes: 1 to [`Settings::NODES_MAX`]. Nodes are numbered from 1.
    pub nodes: u32,
    /// The shortest election timeout. Each node draws its timeout at random between the shortest and the
    /// longest one (§5.2).
    pub election_timeout_min: Micros,
    /// The longest election timeout, at most [`Settings::ELECTION_MAX`].
    pub election_timeout_max: Micros,
    /// The time between a leader's heartbeats.
    pub heartbeat_interval: Micros,
    /// Enables pre-votes, with which a node checks that it could win before it starts an election
    /// (dissertation §9.6).
    pub pre_vote: bool,
    /// Enables check-quorum: a leader that does not hear from a majority steps down (dissertation §6.2).
    pub check_quorum: bool,
    /// The initial settings of every link between two nodes.
    pub link: LinkSettings,
    /// The initial settings of every disk.
    pub disk: DiskSettings,
    /// The latency, retries and sessions of the client.
    pub client: ClientSettings,
    /// If set, all nodes are stopped at the start, each with an empty disk.
    pub all_stopped_at_start: bool,
    /// The rules that the nodes follow. Switching one off creates a mutant: a variant with a known error.
    pub rules: Rules,
    /// The rules that the disks, the state machines and the client follow.
    #[serde(default)]
    pub host_rules: HostRules,
    /// Settings for taking and sending snapshots.
    #[serde(default)]
    pub snapshots: SnapshotSettings,
    /// Enables reads under a lease, and sets the clock drift that leases allow for.
    #[serde(default)]
    pub reads: ReadSettings,
    /// Limits on memory, message sizes and sessions.
    #[serde(default)]
    pub limits: Limits,
    /// If set, a follower forwards a client's command to its leader instead of refusing it.
    #[serde(default)]
    pub forward_proposals: bool,
}

impl Default for Settings {
    /// Five nodes, the paper's timeouts (§9.3), and links with a latency of 20 ms.
    fn default() -> Self {
        Self {
            nodes: 5,
            election_timeout_min: Micros::from_millis(150),
            election_timeout_max: Micros::from_millis(300),
            heartbeat_interval: Micros::from_millis(50),
            pre_vote: true,
            check_quorum: true,
            link: LinkSettings::default(),
            disk: DiskSettings::default(),
            client: ClientSettings::default(),
            all_stopped_at_start: false,
            rules: Rules::ALL,
            host_rules: HostRules::ALL,
            snapshots: SnapshotSettings::default(),
            reads: ReadSettings::default(),
            limits: Limits::default(),
            forward_proposals: false,
        }
    }
}

/// A setting that is out of range.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum SettingsError {
    /// Too few or too many nodes.
    #[error("a cluster cannot have {nodes} nodes; it can have 1 to {most}")]
    Nodes {
        /// The requested number of nodes.
        nodes: u32,
        /// The largest number allowed.
        most: u32,
    },
    /// A duration that is out of range.
    #[error("{setting} must be between {least} and {most}, but is {value}")]
    Span {
        /// The setting's name, for example `link.jitter`.
        setting: &'static str,
        /// The refused value.
        value: Micros,
        /// The smallest value allowed.
        least: Micros,
        /// The largest value allowed.
        most: Micros,
    },
    /// A probability above one.
    #[error("{setting} is in parts per million, so it can be at most 1000000, but is {value}")]
    Chance {
        /// The setting's name, for example `link.loss_per_million`.
        setting: &'static str,
        /// The refused value, in parts per million.
        value: u32,
    },
    /// A number that is out of range.
    #[error("{setting} must be between {least} and {most}, but is {value}")]
    Count {
        /// The setting's name, for example `limits.sessions`.
        setting: &'static str,
        /// The refused value.
        value: u64,
        /// The smallest value allowed.
        least: u64,
        /// The largest value allowed.
        most: u64,
    },
    /// The Raft core refuses the timeouts or another setting.
    #[error(transparent)]
    Timeouts(#[from] raft::ConfigError),
}

/// The seed of a cluster on the page whose address has parameters, but no seed. With the default settings, its first
/// election ends after 227 ms of simulated time, which takes 11 s to watch at 1/50 of real speed.
pub const OPENING_SEED: u64 = 0x26f;

impl Settings {
    /// Turns pre-vote, check-quorum and leases off, for a run that begins with [`Action::Figure2Only`](crate::Action::Figure2Only).
    #[must_use]
    pub const fn for_figure_2(mut self) -> Self {
        self.pre_vote = false;
        self.check_quorum = false;
        self.reads.lease = false;
        self
    }

    /// The largest number of nodes. More would not fit around the ring on the page.
    pub const NODES_MAX: u32 = 11;
    /// The longest latency, flush time or retry delay.
    pub const DELAY_MAX: Micros = Micros::from_millis(60_000);
    /// The shortest heartbeat interval. With a shorter one, a cluster would do nothing but send heartbeats.
    pub const HEARTBEAT_MIN: Micros = Micros::from_millis(1);
    /// The longest election timeout.
    pub const ELECTION_MAX: Micros = Micros::from_millis(600_000);
    /// A client timeout that is about as long as an election with the default settings.
    pub(crate) const TRAFFIC_TIMEOUT: Micros = Micros::from_millis(200);

    /// The default settings without client sessions, so that the log contains only the client's commands.
    #[must_use]
    pub fn plain() -> Self {
        let mut settings = Self::default();
        settings.client.sessions = false;
        settings
    }

    /// Makes the client known to every state machine from the start. Its commands have serial numbers and are
    /// applied once (§8), and the log needs no entry that opens a session.
    #[must_use]
    pub const fn with_known_client(mut self) -> Self {
        self.client.sessions = true;
        self.limits.sessions = 0;
        self
    }

    /// Returns `true` if the client has a session from the start: see [`Settings::with_known_client`].
    #[must_use]
    pub const fn has_known_client(&self) -> bool {
        self.client.sessions && self.limits.sessions == 0
    }

    /// Adapts the settings to a client that keeps writing ([`traffic`](crate::traffic)). It is known from the
    /// start and times out after 200 ms, and a snapshot every 200 entries keeps the logs short.
    #[must_use]
    pub const fn for_traffic(mut self) -> Self {
        self.client.retry_after = Some(Self::TRAFFIC_TIMEOUT);
        self.snapshots.every = Some(200);
        self.snapshots.keep = 100;
        self.with_known_client()
    }

    /// Checks every value against its range.
    ///
    /// # Errors
    /// Returns an error for the first value that is out of range.
    pub fn validate(&self) -> Result<(), SettingsError> {
        if self.nodes == 0 || self.nodes > Self::NODES_MAX {
            return Err(SettingsError::Nodes {
                nodes: self.nodes,
                most: Self::NODES_MAX,
            });
        }
        self.timing().validate()?;
        self.snapshots.validate()?;
        self.limits.validate()?;
        self.config(NodeId(1), 0).validate()?;
        self.link.validate()?;
        self.disk.validate()?;
        self.client.validate()
    }

    /// The maximum number of client sessions that this node's state machine stores, or `None` if the client
    /// uses no sessions. It is the same for all nodes unless the rule `sessions_alike_everywhere` is off.
    pub(crate) fn sessions(&self, node: NodeId) -> Option<u32> {
        let more = u32::from(!self.host_rules.sessions_alike_everywhere && node.0.is_multiple_of(2));
        self.client.sessions.then_some(self.limits.sessions.max(1) + more)
    }

    /// The initial timeouts of every node.
    #[must_use]
    pub const fn timing(&self) -> Timing {
        Timing {
            election_timeout_min: self.election_timeout_min,
            election_timeout_max: self.election_timeout_max,
            heartbeat_interval: self.heartbeat_interval,
        }
    }

    /// The Raft configuration of one node. Nodes with equal seeds still draw different timeouts, because the
    /// core combines the seed with the node's number.
    pub(crate) fn config(&self, node: NodeId, seed: u64) -> Config {
        self.config_with(node, seed, self.timing())
    }

    /// Like [`Settings::config`], but with the timeouts in `timing`.
    pub(crate) fn config_with(&self, node: NodeId, seed: u64, timing: Timing) -> Config {
        Config {
            election_timeout_min: timing.election_timeout_min,
            election_timeout_max: timing.election_timeout_max,
            heartbeat_interval: timing.heartbeat_interval,
            pre_vote: self.pre_vote,
            check_quorum: self.check_quorum,
            command_bytes_max: ENTRY_BYTES_MAX,
            lease_reads: self.reads.lease,
            clock_drift_max: self.reads.clock_drift_max,
            uncommitted_bytes_max: self.limits.uncommitted_bytes,
            inflight_messages_max: self.limits.inflight_messages,
            append_bytes_max: self.limits.append_bytes,
            apply_bytes_max: self.limits.apply_bytes,
            promotion_lag_max: self.limits.promotion_lag,
            disk_stall_max: self.limits.disk_stall,
            entry_cache_bytes_max: self.limits.entry_cache_bytes,
            forward_proposals: self.forward_proposals,
            rules: self.rules,
            ..Config::new(node, seed)
        }
    }

    /// The initial nodes in order. All of them are voters.
    pub fn node_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=self.nodes).map(NodeId)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with(change: impl Fn(&mut Settings)) -> Result<(), SettingsError> {
        let mut settings = Settings::default();
        change(&mut settings);
        settings.validate()
    }

    #[test]
    fn default_settings_are_valid() {
        assert_eq!(Settings::default().validate(), Ok(()));
    }

    #[test]
    fn cluster_must_have_one_to_eleven_nodes() {
        assert_eq!(
            with(|settings| settings.nodes = 0),
            Err(SettingsError::Nodes { nodes: 0, most: 11 })
        );
        assert_eq!(
            with(|settings| settings.nodes = 12),
            Err(SettingsError::Nodes { nodes: 12, most: 11 })
        );
        assert_eq!(with(|settings| settings.nodes = 11), Ok(()));
    }

    #[test]
    fn out_of_range_error_names_the_allowed_range() {
        let error = with(|settings| settings.link.jitter = Micros::from_millis(21)).unwrap_err();
        assert_eq!(
            error.to_string(),
            "link.jitter must be between 0 ms and 20 ms, but is 21 ms"
        );
        let error = with(|settings| settings.link.loss_per_million = 1_000_001).unwrap_err();
        assert_eq!(
            error.to_string(),
            "link.loss_per_million is in parts per million, so it can be at most 1000000, but is 1000001"
        );
        let error = with(|settings| settings.election_timeout_min = Micros::from_millis(99)).unwrap_err();
        assert!(matches!(error, SettingsError::Timeouts(_)), "{error}");
        assert!(with(|settings| settings.heartbeat_interval = Micros(0)).is_err());
        assert!(with(|settings| settings.disk.jitter = Micros(2_001)).is_err());
        assert!(with(|settings| settings.client.retry_after = Some(Micros(0))).is_err());
        assert!(with(|settings| settings.link.latency = Micros(u64::MAX)).is_err());
        assert!(with(|settings| settings.election_timeout_max = Micros(u64::MAX)).is_err());
    }
}
