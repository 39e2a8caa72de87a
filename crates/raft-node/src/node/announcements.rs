//! Announcements of a node to its cluster: its address, the id of its disk, the last command that it has
//! applied, the latest command version that it understands, and the quota that it wants.

use crate::announcement::Announcement;
use crate::entry::Body;
use crate::host::{Next, after};
use crate::node::{Node, Shared};
use crate::{Answer, Member, Options, StateMachine};
use raft::Index;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

/// How long a node waits for the answer to an announcement.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
/// Pause between two attempts to announce.
const RETRY_DELAY: Duration = Duration::from_millis(100);
/// Interval at which a node announces the last command that it has applied. It announces nothing if there are
/// no new commands.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);
/// After this time, a node warns that other members hold the command version back.
const MISSING_MEMBER_WARNING_DELAY: Duration = Duration::from_secs(30);

/// Announces a node's address and disk as soon as there is a leader, and later its progress, so that the other
/// nodes recognize an old copy of the disk.
pub(super) struct Announcer<M> {
    /// A strong handle would keep the node running after the program has dropped its own.
    node: Weak<Shared<M>>,
    member: Member,
    is_founder: bool,
    /// The open request, and its time limit.
    pending: Option<(Answer<Vec<u8>>, Instant)>,
    progress_due: Instant,
    warning_due: Option<Instant>,
}

impl<M: StateMachine> Announcer<M> {
    pub(super) fn new(node: &Node<M>, options: &Options) -> Self {
        let own = node.0.own;
        let address = options.addresses.iter().find(|(node, _)| *node == own.node);
        Self {
            node: Arc::downgrade(&node.0),
            member: Member {
                address: address.map(|(_, address)| address.clone()).unwrap_or_default(),
                service: options.service.clone(),
                disk: own.disk,
                run: own.run,
                version: own.version,
                applied: Index::ZERO,
            },
            is_founder: options.first_members.contains(&own.node),
            pending: None,
            progress_due: after(node.0.host.now(), PROGRESS_INTERVAL),
            warning_due: Some(after(node.0.host.now(), MISSING_MEMBER_WARNING_DELAY)),
        }
    }

    pub(super) fn step(&mut self) -> Next {
        let Some(node) = self
            .node
            .upgrade()
            .map(Node)
            .filter(|node| node.ended().is_none())
        else {
            return Next::Done;
        };
        let (now, members) = (node.0.host.now(), node.members());
        let retry = Next::At(after(now, RETRY_DELAY));
        if (self.pending.as_ref()).is_some_and(|(answer, limit)| !answer.has_arrived() && now < *limit) {
            return retry;
        }
        self.pending = None;
        // A node that joins without knowing its address keeps the one under which it was added. It applies that
        // before the entry that makes it a member, so membership must be read first.
        let is_added = self.is_founder || members.is_applied_member(node.id());
        let known = members.announcement(node.id());
        if self.member.address.is_empty() {
            if !is_added || !members.is_member(node.id()) {
                return retry;
            }
            self.member.address.clone_from(&known.member.address);
        }
        // Before a restart, this node may have announced a higher index.
        self.member.applied = self.member.applied.max(known.member.applied);
        if known.member == self.member && now >= self.progress_due {
            self.progress_due = after(now, PROGRESS_INTERVAL);
            self.member.applied = self.member.applied.max(members.applied());
            // Set this before the announcement. Another node may apply the announcement earlier than this node.
            // If this node then connected with a lower value, its disk would look like an old copy.
            members.set_on_disk(self.member.applied);
        }
        let (version, leader) = (members.common_version(), members.leader());
        let own = Announcement {
            node: node.id(),
            member: self.member.clone(),
            cluster: Some(members.identity().cluster),
            timeline: None,
            // The server starts a moment after its node.
            quota: members.own_quota().or(known.quota),
        };
        let answer = if known != own {
            leader.map(|_| node.request(Body::Announce(&own.encode()), None))
        } else if version > members.version() {
            (leader == Some(node.id()))
                .then(|| node.request(Body::RaiseVersion(&version.to_le_bytes()), None))
        } else if self.member.version > members.version() {
            if self.warning_due.take_if(|due| now >= *due).is_some() {
                let (old, new) = (members.version(), self.member.version);
                log::warn!(
                    "uses command version {old} instead of {new} until every member has started with this version"
                );
            }
            // The announcement of the last member may arrive at any moment.
            None
        } else {
            return Next::At(self.progress_due);
        };
        self.pending = answer.map(|answer| (answer, after(now, ANSWER_TIMEOUT)));
        retry
    }
}
