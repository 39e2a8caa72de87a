//! Announcements of a node to its cluster: its address, the id of its disk, the last command that it has
//! applied, and the latest command version that it understands.

use crate::entry::Body;
use crate::{Member, Node, Options, RequestError, StateMachine};
use raft::{Index, Role};
use std::sync::Arc;
use std::thread;
use std::time::Duration;

/// How long a node waits for a leader before it tries again to announce itself to the cluster.
const INTRODUCE: Duration = Duration::from_millis(500);
/// How long a node waits for the answer to an announcement.
const ANSWER: Duration = Duration::from_secs(2);
/// Pause between two attempts to announce.
const PAUSE: Duration = Duration::from_millis(100);
/// Interval at which a node announces the last command that it has applied. It announces nothing if there are
/// no new commands.
const PROGRESS: Duration = Duration::from_secs(2);

impl<M: StateMachine> Node<M> {
    /// Raises the command version that the cluster uses if all members understand a later version. Does
    /// nothing unless this node is the leader.
    fn raise_version(&self) {
        let version = self.members().common_version();
        let is_leader = || {
            let status = self.status().wait_for(INTRODUCE);
            status.is_ok_and(|status| status.role == Role::Leader)
        };
        if version > self.cluster_version() && is_leader() {
            let _ = self.request(Body::Raise(&version.to_le_bytes())).wait_for(ANSWER);
        }
    }

    /// Announces this node's address and disk to the cluster as soon as there is a leader, and later its
    /// progress, so that the other nodes recognize an old copy of the disk.
    pub(super) fn introduce(&self, options: &Options) {
        let own = self.0.own;
        let mut addresses = options.addresses.iter();
        let address = addresses.find(|(node, _)| *node == own.node);
        let mut member = Member {
            address: address.map(|(_, address)| address.clone()).unwrap_or_default(),
            service: options.service.clone(),
            disk: own.disk,
            run: own.run,
            version: own.version,
            applied: Index::ZERO,
        };
        let weak = Arc::downgrade(&self.0);
        let introduce = move || {
            while let Some(node) = weak.upgrade().map(Self) {
                let known = node.members().get(own.node).unwrap_or_default();
                // Before a restart, this node may have announced a higher index than `member.applied`.
                member.applied = member.applied.max(known.applied);
                if known == member {
                    node.raise_version();
                    drop(node);
                    thread::sleep(PROGRESS);
                    let Some(members) = weak.upgrade().map(|node| node.members.clone()) else {
                        return;
                    };
                    member.applied = member.applied.max(members.applied());
                    // Set this before the announcement. Another node may apply the announcement earlier than
                    // this node. If this node then connected with a lower value, its disk would look like an
                    // old copy.
                    members.set_on_disk(member.applied);
                    continue;
                }
                // Drop the handle while this thread waits. Otherwise the node would keep running after the
                // program has dropped its own handles, and its port would not be free for a restart.
                let notices = node.watch();
                drop(node);
                let knows_leader = notices
                    .recv_timeout(INTRODUCE)
                    .is_ok_and(|notice| notice.leader.is_some());
                let Some(node) = weak.upgrade().map(Self) else {
                    return;
                };
                let asked = knows_leader.then(|| node.request(Body::Introduce(&member.encode(own.node))));
                let status = node.status();
                drop(node);
                if matches!(status.wait_for(INTRODUCE), Err(RequestError::Stopped)) {
                    return;
                }
                if let Some(asked) = asked {
                    let _ = asked.wait_for(ANSWER);
                }
                thread::sleep(PAUSE);
            }
        };
        let _ = thread::Builder::new()
            .name(format!("introduce {}", own.node))
            .spawn(introduce);
    }
}
