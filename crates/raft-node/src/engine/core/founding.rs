//! The first entries of a new cluster: its command version and its identity.

use crate::announcement::Announcement;
use crate::engine::core::Core;
use crate::entry::{Body, LoggedRequest};
use crate::members::Identity;
use raft::{Index, Payload, Role, Term};

#[derive(Default)]
pub(crate) struct Founding {
    /// The last term in which this node, as the leader, has checked whether the cluster is new.
    checked_term: Term,
    /// While this node leads a cluster without an identity: its term, and the entry that it must apply before it
    /// proposes one.
    identity: Option<(Term, Index)>,
}

impl Core {
    /// Lets a new cluster begin with the latest command version that the nodes met so far understand. Must be called
    /// before a new leader takes any command.
    pub(super) fn propose_first_version(&mut self) {
        let term = self.node.term();
        if self.node.role() != Role::Leader
            || std::mem::replace(&mut self.founding.checked_term, term) == term
        {
            return;
        }
        let members = self.node.configuration().members();
        let versions = members.into_iter().filter_map(|node| self.peers.version(node));
        let version = versions.fold(self.own.version, u32::min);
        if version > self.members.version() && self.is_new_cluster() {
            self.propose_own(Body::RaiseVersion(&version.to_le_bytes()), self.clock.now_ms());
        }
    }

    /// Returns whether no node has written more than no-ops since the cluster began, empty or with a backup.
    fn is_new_cluster(&self) -> bool {
        let (log, snapshot) = (self.node.log(), self.node.snapshot());
        let base = snapshot.map_or(Index::ZERO, |snapshot| snapshot.last.index);
        let is_no_op = |index| {
            log.get(Index(index))
                .is_some_and(|entry| entry.payload == Payload::Blank)
        };
        self.node.applied_index() >= base
            && self.members.all().iter().all(|(_, member)| member.disk == 0)
            && (base.next().0..=log.last().index.0).all(is_no_op)
    }

    /// Gives the cluster its identity. A leader proposes one at most once, and only after it has applied all that
    /// earlier leaders have committed, so the log never holds two.
    pub(super) fn propose_identity(&mut self) {
        let term = self.node.term();
        if self.node.role() != Role::Leader || self.founding.identity == Some((term, Index(u64::MAX))) {
            return;
        }
        let needed = self.founding.identity.filter(|(known, _)| *known == term);
        let needed = needed.map_or(self.node.log().last().index, |(_, index)| index);
        self.founding.identity = Some((term, needed));
        if self.node.applied_index() < needed {
            return;
        }
        let known = self.members.identity();
        if known.cluster == 0 {
            let time_ms = self.clock.now_ms();
            #[allow(clippy::cast_possible_truncation, reason = "the lower half is random enough")]
            let cluster = raft::draw::mix(self.own.disk as u64, time_ms).max(1);
            let body = Announcement::of_identity(Identity { cluster, ..known }).encode();
            if !self.propose_own(Body::Announce(&body), time_ms) {
                return;
            }
        }
        self.founding.identity = Some((term, Index(u64::MAX)));
    }

    /// Returns whether the protocol has taken the request.
    fn propose_own(&mut self, body: Body<'_>, time_ms: u64) -> bool {
        let ticket = self.own_ticket();
        let request = LoggedRequest {
            time_ms,
            node: self.own.node,
            run: self.own.run,
            number: ticket.0,
            body,
        };
        (self
            .node
            .propose_or_forward(self.now(), ticket, &request.encode()))
        .is_ok()
    }
}
