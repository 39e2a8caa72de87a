//! The members of a cluster, each with its address, the id of its disk, and other details.

use crate::PasswordInAddress;
use crate::announcement::{Announcement, Quota};
use crate::host::{Host, System};
#[cfg(feature = "server")]
use crate::leader_changes::{LeaderChanges, LeaderView};
use raft::{Index, NodeId};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};
use std::time::{Duration, Instant};

/// How long a removed node may still send messages, such as the outcome of a forwarded command that another
/// node waits for.
pub(crate) const REMOVAL_GRACE_PERIOD: Duration = Duration::from_secs(1);

/// The details that a member has announced to the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Member {
    /// The address at which the other nodes reach this one. Its format depends on the transport.
    pub address: String,
    /// The HTTP address for clients. Empty if there is none.
    pub service: String,
    /// The id of its disk, which changes if the disk is wiped or replaced. Zero if unknown.
    pub disk: u128,
    /// The number of times that the node had started when it announced these details.
    pub run: u64,
    /// The latest command version that the node understands: see
    /// [`Options::version`](crate::Options::version). Zero if unknown.
    pub version: u32,
    /// The last command that the node had applied when it announced these details. A disk without this
    /// command is an old copy.
    pub applied: Index,
}

impl Member {
    /// Creates a member with only an address.
    #[must_use]
    pub fn at(address: &str) -> Self {
        Self {
            address: address.to_owned(),
            ..Self::default()
        }
    }

    /// Checks a new address. It will be stored, logged, and told to other nodes and clients, so it must hold no secret.
    ///
    /// # Errors
    /// The address contains `@` or `=`, as a URL with a password does.
    pub fn check_address(address: &str) -> Result<(), PasswordInAddress> {
        if address.contains(['@', '=']) {
            return Err(PasswordInAddress);
        }
        Ok(())
    }
}

/// What tells clusters with the same first members apart. Each part is zero while it is unknown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Identity {
    /// A random number, which the first leader commits.
    pub(crate) cluster: u64,
    /// A hash of the backup that the cluster began with. Zero if it began empty.
    pub(crate) backup: u64,
}

impl Identity {
    /// Fills in the unknown parts.
    pub(crate) fn or(self, other: Self) -> Self {
        let or = |known, new| if known == 0 { new } else { known };
        Self {
            cluster: or(self.cluster, other.cluster),
            backup: or(self.backup, other.backup),
        }
    }
}

/// The members that a node knows, shared between its threads and its transport.
#[derive(Clone, Debug)]
pub struct Members {
    known: Arc<RwLock<MembersState>>,
    pub(crate) host: Arc<dyn Host>,
}

impl Default for Members {
    fn default() -> Self {
        Self::new([])
    }
}

#[derive(Debug, Default)]
struct MembersState {
    /// All known nodes, including those that were removed or will join.
    members: BTreeMap<NodeId, Member>,
    /// The nodes that have an announcement in the log.
    in_log: BTreeSet<NodeId>,
    needs_addresses: bool,
    /// The addresses in the settings: those of the node itself if it has called, or else those of this node.
    configured: BTreeMap<NodeId, String>,
    /// The members in the latest configuration of the log, committed or not.
    configuration: Vec<NodeId>,
    /// The members in the latest committed configuration, and when this node applied it.
    committed: Option<(Vec<NodeId>, Instant)>,
    /// The disks of nodes that this one has met, and that have not announced themselves yet.
    callers: BTreeMap<NodeId, u128>,
    /// The command version that the cluster uses.
    version: u32,
    /// This node's disk has at least the entries up to this index.
    on_disk: Index,
    /// The last command that this node has applied.
    applied: Index,
    leader: Option<NodeId>,
    #[cfg(feature = "server")]
    leader_changes: LeaderChanges,
    identity: Identity,
    /// The [`Announcement::cluster`] of each node's latest announcement.
    announced: BTreeMap<NodeId, u64>,
    /// The [`Announcement::quota`] of each node's latest announcement.
    quotas: BTreeMap<NodeId, Option<Quota>>,
    /// The quota that this node wants, once its server has started.
    own_quota: Option<Quota>,
    /// How long it takes to connect to each node.
    connect_stats: BTreeMap<NodeId, ConnectStats>,
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ConnectStats {
    /// The duration of the last successful attempt.
    pub(crate) last_duration: Option<Duration>,
    /// The number of attempts since then that have timed out.
    pub(crate) timeouts: u32,
}

impl Members {
    pub(crate) fn new(members: impl IntoIterator<Item = (NodeId, Member)>) -> Self {
        Self::on(Arc::new(System), members)
    }

    pub(crate) fn on(host: Arc<dyn Host>, members: impl IntoIterator<Item = (NodeId, Member)>) -> Self {
        let members: BTreeMap<_, _> = members.into_iter().collect();
        let address = |(node, member): (&NodeId, &Member)| (*node, member.address.clone());
        let known = Arc::new(RwLock::new(MembersState {
            configured: members.iter().map(address).collect(),
            members,
            version: 1,
            ..MembersState::default()
        }));
        Self { known, host }
    }

    /// Returns a member, if it is known.
    #[must_use]
    pub fn get(&self, node: NodeId) -> Option<Member> {
        self.known().members.get(&node).cloned()
    }

    /// Returns all known nodes, sorted by id, including those that were removed or will join.
    #[must_use]
    pub fn all(&self) -> Vec<(NodeId, Member)> {
        self.known()
            .members
            .iter()
            .map(|(node, member)| (*node, member.clone()))
            .collect()
    }

    /// Returns the addresses at which a node may be reached: the one that it has announced, then the one in
    /// the settings. They differ if the node has moved. It can announce its new address only when it has a
    /// leader, which must reach it first.
    #[must_use]
    pub fn addresses(&self, node: NodeId) -> Vec<String> {
        let known = self.known();
        let announced = known.members.get(&node).map(|member| &member.address);
        let mut addresses: Vec<_> = announced
            .into_iter()
            .chain(known.configured.get(&node))
            .filter(|address| !address.is_empty())
            .cloned()
            .collect();
        addresses.dedup();
        addresses
    }

    /// Returns the address of a node in the settings. Empty if it is unknown.
    pub(crate) fn configured_address(&self, node: NodeId) -> String {
        self.known().configured.get(&node).cloned().unwrap_or_default()
    }

    /// Remembers the address that a calling node has in its own settings.
    pub(crate) fn set_configured_address(&self, node: NodeId, address: &str) {
        if !address.is_empty() && self.configured_address(node) != address {
            let mut known = self.known_mut();
            known.configured.insert(node, address.to_owned());
        }
    }

    /// Returns the command version that the cluster uses.
    pub(crate) fn version(&self) -> u32 {
        self.known().version
    }

    pub(crate) fn set_version(&self, version: u32) {
        self.known_mut().version = version;
    }

    /// Returns the latest command version that all current members understand. Zero if a member has not
    /// announced its version.
    pub(crate) fn common_version(&self) -> u32 {
        let known = self.known();
        let version = |node| known.members.get(node).map_or(0, |member| member.version);
        known.configuration.iter().map(version).min().unwrap_or(0)
    }

    pub(crate) fn connect_stats(&self, node: NodeId) -> ConnectStats {
        self.known().connect_stats.get(&node).copied().unwrap_or_default()
    }

    pub(crate) fn set_connect_stats(&self, node: NodeId, connect_stats: ConnectStats) {
        self.known_mut().connect_stats.insert(node, connect_stats);
    }

    pub(crate) fn identity(&self) -> Identity {
        self.known().identity
    }

    pub(crate) fn set_identity(&self, identity: Identity) {
        let mut known = self.known_mut();
        known.identity = known.identity.or(identity);
    }

    /// Returns the latest announcement of a node.
    pub(crate) fn announcement(&self, node: NodeId) -> Announcement {
        let known = self.known();
        let member = known.members.get(&node).cloned().unwrap_or_default();
        Announcement {
            node,
            member,
            cluster: known.announced.get(&node).copied(),
            timeline: None,
            quota: known.quotas.get(&node).copied().flatten(),
        }
    }

    pub(crate) fn own_quota(&self) -> Option<Quota> {
        self.known().own_quota
    }

    #[cfg(feature = "server")]
    pub(crate) fn set_own_quota(&self, quota: Quota) {
        self.known_mut().own_quota = Some(quota);
    }

    /// Returns the quotas that the current members have announced.
    #[cfg(feature = "server")]
    pub(crate) fn quotas(&self) -> Vec<(Quota, NodeId)> {
        let known = self.known();
        let quota = |node: &NodeId| Some(((*known.quotas.get(node)?)?, *node));
        known.configuration.iter().filter_map(quota).collect()
    }

    /// Returns what the log says about a node, unlike [`Members::get`], which also knows the settings.
    pub(crate) fn announced(&self, node: NodeId) -> Option<Member> {
        let known = self.known();
        known
            .members
            .get(&node)
            .filter(|_| known.in_log.contains(&node))
            .cloned()
    }

    /// Notes that the transport cannot call a node without its address.
    pub(crate) fn require_addresses(&self) {
        self.known_mut().needs_addresses = true;
    }

    /// Returns the other members that the transport cannot call.
    pub(crate) fn without_address(&self, own: NodeId) -> Vec<NodeId> {
        let (mut nodes, needs_addresses) = {
            let known = self.known();
            (known.configuration.clone(), known.needs_addresses)
        };
        nodes.retain(|node| needs_addresses && *node != own && self.addresses(*node).is_empty());
        nodes
    }

    /// Takes in a member's announcement, committed or not.
    pub(crate) fn announce(
        &self,
        Announcement {
            node,
            member,
            cluster,
            quota,
            ..
        }: Announcement,
    ) {
        if !self.insert(node, member) {
            return;
        }
        let mut known = self.known_mut();
        known.in_log.insert(node);
        known.quotas.insert(node, quota);
        if let Some(cluster) = cluster {
            // The node had applied the identity, so it is committed.
            known.identity = known.identity.or(Identity { cluster, backup: 0 });
            known.announced.insert(node, cluster);
        } else {
            known.announced.remove(&node);
        }
    }

    /// Returns whether a node is in the latest configuration of the log.
    pub(crate) fn is_member(&self, node: NodeId) -> bool {
        self.known().configuration.contains(&node)
    }

    /// Returns whether a node is in the latest configuration that this node has applied.
    pub(crate) fn is_applied_member(&self, node: NodeId) -> bool {
        (self.known().committed.as_ref()).is_some_and(|(nodes, _)| nodes.contains(&node))
    }

    pub(crate) fn leader(&self) -> Option<NodeId> {
        self.known().leader
    }

    #[cfg(feature = "server")]
    pub(crate) fn leader_view(&self) -> LeaderView {
        self.known().leader_changes.view(self.host.now())
    }

    pub(crate) fn set_leader_of(&self, node: &raft::Node) {
        let mut known = self.known_mut();
        #[cfg(feature = "server")]
        known.leader_changes.note_leader(node, self.host.now());
        known.leader = node.leader();
    }

    #[cfg(feature = "server")]
    pub(crate) fn note_message(&self, message: &raft::Message) {
        use raft::Message::{RequestVote, TimeoutNow};
        if matches!(message, TimeoutNow | RequestVote { transfer: true, .. }) {
            self.known_mut().leader_changes.note_transfer(self.host.now());
        }
    }

    pub(crate) fn set_configuration(&self, nodes: Vec<NodeId>) {
        self.known_mut().configuration = nodes;
    }

    pub(crate) fn set_committed_configuration(&self, nodes: Vec<NodeId>) {
        self.known_mut().committed = Some((nodes, self.host.now()));
    }

    /// Returns whether a node was removed from the cluster, at least [`REMOVAL_GRACE_PERIOD`] ago.
    ///
    /// A node that is not in the configuration may also be a new member, which this node does not know yet.
    /// So only a node that has announced its disk, as every member does, counts as removed.
    pub(crate) fn is_removed(&self, node: NodeId) -> bool {
        let known = self.known();
        let was_member = known.members.get(&node).is_some_and(|member| member.disk != 0);
        let is_missing = |(nodes, since): &(Vec<NodeId>, Instant)| {
            !nodes.contains(&node) && self.host.now().duration_since(*since) >= REMOVAL_GRACE_PERIOD
        };
        was_member && !known.configuration.contains(&node) && known.committed.as_ref().is_some_and(is_missing)
    }

    /// Returns whether a node has the disk that it announced or, before its announcement, the disk with which
    /// this node first met it.
    pub(crate) fn has_same_disk(&self, node: NodeId, disk: u128) -> bool {
        let known = self.known();
        match known.members.get(&node) {
            Some(member) if member.disk != 0 => member.disk == disk,
            _ => known.callers.get(&node).is_none_or(|first| *first == disk),
        }
    }

    /// Notes that a node runs with this disk now.
    pub(crate) fn record_disk(&self, node: NodeId, disk: u128) {
        self.known_mut().callers.entry(node).or_insert(disk);
    }

    /// Returns the last entry that this node certainly has on its disk. Other nodes use it to detect an old
    /// copy of the disk.
    pub(crate) fn on_disk(&self) -> Index {
        self.known().on_disk
    }

    pub(crate) fn set_on_disk(&self, upto: Index) {
        let mut known = self.known_mut();
        known.on_disk = known.on_disk.max(upto);
    }

    /// Returns the last command that this node has applied. Entries that announce members are not commands.
    pub(crate) fn applied(&self) -> Index {
        self.known().applied
    }

    pub(crate) fn set_applied(&self, upto: Index) {
        self.known_mut().applied = upto;
    }

    fn known(&self) -> RwLockReadGuard<'_, MembersState> {
        self.known.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn known_mut(&self) -> RwLockWriteGuard<'_, MembersState> {
        self.known.write().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds or replaces a member, unless a later announcement of the same disk is known. Returns whether it did.
    pub(crate) fn insert(&self, node: NodeId, member: Member) -> bool {
        let mut known = self.known_mut();
        known.callers.remove(&node);
        let is_later = |known: &Member| {
            known.disk == member.disk && (known.run, known.applied) > (member.run, member.applied)
        };
        let is_latest = !known.members.get(&node).is_some_and(is_later);
        if is_latest {
            known.members.insert(node, member);
        }
        is_latest
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_version_is_the_lowest_version_of_all_members() {
        let with_version = |version| Member {
            version,
            ..Member::default()
        };
        let members = Members::new([(NodeId(1), with_version(3)), (NodeId(2), with_version(2))]);
        for (configuration, version) in [(vec![1], 3), (vec![1, 2], 2), (vec![1, 2, 4], 0), (vec![], 0)] {
            members.set_configuration(configuration.iter().copied().map(NodeId).collect());
            assert_eq!(members.common_version(), version, "nodes {configuration:?}");
        }
    }
}
