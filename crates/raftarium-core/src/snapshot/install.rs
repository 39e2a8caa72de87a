//! Snapshots: taking and installing them, and compacting the log (§7).
//!
//! The host stores the data of a snapshot. The core knows only its last entry and its configuration.

use crate::event::transition::Transitioned;
use crate::membership::history::Membership;
use crate::role::state::RoleState;
use crate::snapshot::{Installing, Snapshot};
use crate::{
    AppendReply, DropReason, Event, Index, InputError, Log, LogId, Message, MessageKind, Node, NodeId,
    Outcome, Output,
};
use alloc::boxed::Box;

impl Node {
    pub(crate) fn check_snapshot_taken(&self, upto: Index) -> Result<(), InputError> {
        if upto > self.applied {
            return Err(InputError::NotApplied {
                upto,
                applied: self.applied,
            });
        }
        Ok(())
    }

    pub(crate) fn check_compact(&self, upto: Index) -> Result<(), InputError> {
        let snapshot = self
            .snapshot
            .as_ref()
            .map_or(Index::ZERO, |snapshot| snapshot.last.index);
        if upto > snapshot {
            return Err(InputError::NotInSnapshot { upto, snapshot });
        }
        Ok(())
    }

    /// Returns the description of a snapshot that covers all entries up to and including `upto`. Save it
    /// together with the data of the state machine, then report it with [`crate::Input::SnapshotTaken`].
    ///
    /// Returns `None` if `upto` is 0 or not applied yet, or if the log has already been compacted beyond it.
    #[must_use]
    pub fn snapshot_at(&self, upto: Index) -> Option<Snapshot> {
        let term = self
            .log
            .term_at(upto)
            .filter(|_| upto <= self.applied && upto > Index::ZERO)?;
        let configuration = self.membership.at(upto)?.clone();
        let last = LogId::new(term, upto);
        Some(Snapshot { last, configuration })
    }

    pub(crate) fn on_snapshot_taken(&mut self, upto: Index) {
        let known = self
            .snapshot
            .as_ref()
            .map_or(Index::ZERO, |snapshot| snapshot.last.index);
        let (Some(term), Some(configuration)) = (self.log.term_at(upto), self.membership.at(upto)) else {
            return;
        };
        if upto <= known {
            return;
        }
        let last = LogId::new(term, upto);
        self.snapshot = Some(Snapshot {
            last,
            configuration: configuration.clone(),
        });
        self.emit(|| Event::SnapshotTaken { last });
    }

    pub(crate) fn on_compact(&mut self, upto: Index) {
        if upto <= self.log.base().index {
            return;
        }
        self.log.compact(upto);
        self.loads.void_compacted(upto);
        self.membership.forget_before(upto);
        let base = self.log.base();
        self.emit(|| Event::Compacted { base });
    }

    /// Handles a snapshot from the leader. It replaces the log and the state machine, unless the log already
    /// contains the last entry that the snapshot includes.
    pub(crate) fn on_install_snapshot(&mut self, leader: NodeId, snapshot: Snapshot) {
        if !self.follow(leader, MessageKind::InstallSnapshot) {
            return;
        }
        let last = snapshot.last;
        if !self.is_valid_snapshot(last) {
            self.drop_message(MessageKind::InstallSnapshot, leader, DropReason::Absurd);
            return;
        }
        if last.index <= self.commit && self.config.rules.older_snapshot_refused() {
            self.acknowledge(leader, self.commit);
            return;
        }
        let (found, rules) = (self.log.term_at(last.index), &self.config.rules);
        let same = found == Some(last.term) || found.is_some() && !rules.snapshot_drops_conflicting_tail();
        if same && rules.snapshot_keeps_matching_tail() {
            // §7: "If existing log entry has same index and term as snapshot's last included entry, retain
            // log entries following it". Everything up to that entry matches the leader's log, and is
            // committed.
            self.advance_commit(leader, last.index, last.index);
            self.acknowledge(leader, last.index);
            return;
        }
        // §7: "Discard the entire log". Of the old entries on disk, only the committed ones still count as
        // saved, because the others may conflict with the snapshot.
        let keep = self.commit;
        self.log = Log::starting_after(last, self.log.revision() + 1);
        self.loads.void_from(Index::ZERO);
        self.durable.replaced_by(&snapshot, keep);
        if self.config.rules.snapshot_brings_members() {
            self.configuration = snapshot.configuration.clone();
        }
        self.membership = Membership::starting_with(last.index, self.configuration.clone());
        self.record(Transitioned::MembershipInstalled {
            index: last.index,
            configuration: self.configuration.clone(),
        });
        self.snapshot = Some(snapshot.clone());
        self.commit = last.index;
        self.commit_causes = self.causes.clone();
        let until = self.durable.barrier(self.hard_state(), &self.log);
        self.installing = Some(Installing {
            snapshot,
            until,
            causes: self.causes.clone(),
        });
        if let RoleState::Follower(follower) = &mut self.state {
            follower.verified = last.index;
        }
        self.emit(|| Event::SnapshotReceived { leader, last });
        while let Some(ticket) = self.proposals.next_behind(last.index) {
            self.output(Output::Reply(ticket, Outcome::Unknown), self.causes.clone());
        }
        self.answer_superseded(last.index, &self.causes.clone());
        let reply = Message::AppendEntriesReply(AppendReply::Accepted { matched: last.index });
        self.send_when_saved(leader, reply);
    }

    /// Returns `true` if a leader of this term could have sent a snapshot that ends with `last`. It must not
    /// contradict a committed entry, nor an entry that is known to match the leader's log.
    fn is_valid_snapshot(&self, last: LogId) -> bool {
        let committed = self.log.term_at(self.commit).unwrap_or_default();
        let verified = if let RoleState::Follower(follower) = &self.state {
            follower.verified
        } else {
            Index::ZERO
        };
        let is_entry = last.term.0 > 0 && last.index.0 > 0 && last.index <= Index::LAST;
        let follows = last.index <= self.commit || last.term >= committed;
        let agrees =
            last.index > verified || self.log.term_at(last.index).is_none_or(|term| term == last.term);
        is_entry && last.term <= self.term && follows && agrees
    }

    /// If a received snapshot is on disk, asks the host to install it in the state machine.
    pub(crate) fn install_if_saved(&mut self) {
        let persisted = self.durable.persisted();
        if self
            .installing
            .as_ref()
            .is_none_or(|installing| installing.until > persisted)
        {
            return;
        }
        if let Some(Installing { snapshot, causes, .. }) = self.installing.take() {
            self.handed_out = snapshot.last.index;
            let causes = self.and_current_input(causes);
            self.output(Output::InstallSnapshot(Box::new(snapshot)), causes);
        }
    }
}
