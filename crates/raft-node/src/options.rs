//! The settings of a node.

use crate::{Member, StartError};
use raft::{ClusterId, Config, Configuration, ConfigurationError, NodeId};
use std::time::Duration;

/// The settings with which [`Node::start`](crate::Node::start) starts a node.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Options {
    /// The protocol's settings: the node's id, its timeouts, its limits.
    pub config: Config,
    /// The members with which the cluster was founded. The list is the same on all nodes for ever, also on those that
    /// join later and after these members have left, because the cluster's id is computed from it.
    pub first_members: Vec<NodeId>,
    /// While its log is empty, this node starts no election until it has met all these nodes, and found them empty too.
    /// Otherwise a majority that has lost its disks would found the cluster again. It still votes and follows.
    ///
    /// Default: the first members. Add the nodes that have joined since, and leave out only those that you know to
    /// have no data.
    pub nodes_to_meet: Vec<NodeId>,
    /// The addresses of the nodes. If a node has announced another address in the log, that one is tried
    /// first. None may contain `@` or `=`: see [`Member::check_address`].
    pub addresses: Vec<(NodeId, String)>,
    /// The HTTP address of this node for clients. Other nodes redirect clients to it when this node is the
    /// leader.
    pub service: String,
    /// The command version of this program, counted from 1. It tells the other nodes which commands this
    /// program understands. Raise it when the state machine gets new kinds of commands, or changes what an
    /// existing command does. Once all members have been updated, the new version becomes the
    /// [`Command::version`](crate::Command::version). So the nodes can be updated one by one. A new cluster
    /// begins with the lowest version of the nodes that its first leader has met.
    pub version: u32,
    /// The node takes a snapshot when the entries applied since the last snapshot have at least this total
    /// size, in bytes.
    ///
    /// The default is [`Options::ADAPTIVE_SNAPSHOT_BYTES`]. With any other value, the interval is fixed.
    pub snapshot_bytes: u64,
    /// After a snapshot, the log keeps at most this number of entries that the snapshot already contains, for
    /// followers that are slightly behind. Entries that the previous snapshot contains, too, are always
    /// deleted, so that large entries do not fill the disk.
    pub kept_entries: u64,
    /// The maximum number of requests that wait for an answer. Further requests fail with
    /// [`RequestError::Busy`](crate::RequestError::Busy).
    pub requests_max: usize,
    /// The size of the tape in bytes: see [`Node::tape`](crate::Node::tape). 0 means no tape. The tape needs
    /// up to three times as much memory as this setting. A node with a tape keeps at most 16 MiB of applied
    /// entries in memory.
    pub tape_bytes: usize,
    /// A member that is silent for this long is reported as unreachable: see [`Node::events`](crate::Node::events).
    /// Members call each other once a second, so this is rounded up to whole seconds, and is at least two.
    pub unreachable_after: Duration,
    /// Whether the node runs with a rule of Raft switched off in [`Config::rules`], to show what then breaks. Such a
    /// node can lose data, and logs a warning. Default: `false`.
    pub allow_broken_rules: bool,
}

impl Options {
    /// As [`snapshot_bytes`](Self::snapshot_bytes), lets the node choose the interval: an eighth of the latest snapshot,
    /// up to half of it while the state grows, and at least 64 MiB. A durable state machine gets 64 MiB.
    // Programs compute with the default, and set exactly 64 MiB for a fixed interval, so it can be no other number.
    pub const ADAPTIVE_SNAPSHOT_BYTES: u64 = (64 << 20) + 1;

    /// Creates the default settings for the node `id` of a cluster with these first members.
    ///
    /// Five settings differ from [`Config::new`]: `forward_proposals` and `combine_commit_notices` are on, `events`
    /// is off, `forwards_max` is 65,536, and `entry_cache_bytes_max` is 64 MiB. `cluster` is computed from the first
    /// members.
    #[must_use]
    pub fn new(id: NodeId, first_members: impl IntoIterator<Item = NodeId>) -> Self {
        let first_members: Vec<_> = first_members.into_iter().collect();
        let mut config = Config::new(id, 0);
        config.forward_proposals = true;
        config.forwards_max = 65_536;
        config.combine_commit_notices = true;
        config.events = false;
        config.entry_cache_bytes_max = 64 << 20;
        if let Ok(first) = Configuration::of(first_members.iter().copied()) {
            config.cluster = ClusterId::founded_by(&first);
        }
        Self {
            config,
            nodes_to_meet: first_members.clone(),
            first_members,
            addresses: Vec::new(),
            service: String::new(),
            version: 1,
            snapshot_bytes: Self::ADAPTIVE_SNAPSHOT_BYTES,
            kept_entries: 10_000,
            requests_max: 65_536,
            tape_bytes: 0,
            unreachable_after: Duration::from_secs(3),
            allow_broken_rules: false,
        }
    }

    /// Creates the default settings for a node that joins a running cluster: see
    /// [`Node::add_member`](crate::Node::add_member). `founders` are the [`first_members`](Self::first_members) of the
    /// other nodes, not the current members.
    #[must_use]
    pub fn joining(id: NodeId, founders: impl IntoIterator<Item = NodeId>) -> Self {
        Self::new(id, founders)
    }

    /// Returns the first configuration of the cluster.
    pub(crate) fn configuration(&self) -> Result<Configuration, ConfigurationError> {
        Configuration::of(self.first_members.iter().copied())
    }

    pub(crate) fn check_addresses(&self) -> Result<(), StartError> {
        let check = |node, address| {
            Member::check_address(address).map_err(|error| StartError::Address { node, error })
        };
        check(self.config.id, &self.service)?;
        (self.addresses.iter()).try_for_each(|(node, address)| check(*node, address))
    }

    /// Returns the nodes that have an initial address, each as a [`Member`] with only that address.
    pub(crate) fn members(&self) -> Vec<(NodeId, Member)> {
        let member = |(node, address): &(NodeId, String)| (*node, Member::at(address));
        self.addresses.iter().map(member).collect()
    }
}
