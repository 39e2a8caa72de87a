//! Founds a cluster: its first election, its command version and its identity.

use crate::engine::core::Core;
use crate::entry::Body;
use crate::handshake::Founding;
use crate::members::Identity;
use raft::{Index, Input, Payload};

impl Core {
    pub(super) fn waits_to_found(&self) -> bool {
        self.peers.founding.as_ref().is_some_and(Founding::must_wait)
    }

    pub(super) fn end_founding_at_first_entry(&mut self) {
        if self.node.log().last().index > Index::ZERO {
            self.peers.founding = None;
            self.wants_election = false;
        }
    }

    /// Gives the protocol a timeout that is due, unless that could start an election which has to wait.
    pub(super) fn run_timers(&mut self) {
        self.end_founding_at_first_entry();
        let is_due = (self.node.deadline()).is_some_and(|deadline| deadline <= self.now());
        if self.waits_to_found() {
            // This ends the requests that wait for a silent leader, as the timeout would.
            if is_due && self.node.leader().is_some() {
                self.input(Input::ForgetLeader);
            }
        } else if std::mem::take(&mut self.wants_election) {
            self.input(Input::Campaign);
        } else if is_due {
            self.input(Input::Timeout);
        }
    }

    /// Lets a new cluster begin with the latest command version that the nodes met so far understand. Must be called
    /// before a new leader takes any command.
    pub(super) fn propose_first_version(&mut self) {
        let members = self.node.configuration().members();
        let versions = members.into_iter().filter_map(|node| self.peers.version(node));
        let version = versions.fold(self.own.version, u32::min);
        if version > self.members.version() && self.is_new_cluster() {
            // The timeline begins with the next entry, so this one has no time.
            self.propose_own(Body::RaiseVersion(&version.to_le_bytes()), 0);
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

    /// Returns the cluster's identity, or a new one if it has none. The leader must have applied all entries of earlier
    /// terms, so that the log never holds two.
    pub(super) fn identity(&self, began_ms: u64) -> Identity {
        let mut identity = self.members.identity();
        if identity.cluster == 0 {
            #[allow(clippy::cast_possible_truncation, reason = "the lower half is random enough")]
            let disk = self.own.disk as u64;
            identity.cluster = raft::random::mix(disk, began_ms).max(1);
        }
        identity
    }
}
