//! The InstallSnapshot RPC at its receiver (figure 13). `snapshot/send.rs` sends the requests.

use crate::event::transition::Transitioned;
use crate::membership::history::Membership;
use crate::role::state::RoleState;
use crate::snapshot::{PendingInstall, Snapshot};
use crate::{
    AppendReply, DropReason, Event, Index, Log, LogId, Message, MessageKind, Node, NodeId, Outcome, Output,
    Term,
};
use alloc::boxed::Box;

const KIND: MessageKind = MessageKind::InstallSnapshot;

impl Node {
    /// The host has already done steps 2 to 5: it has received the chunks, and saved them.
    #[inline(never)]
    pub(super) fn on_install_snapshot(&mut self, leader: NodeId, term: Term, snapshot: Snapshot) {
        let last = snapshot.last;

        // 1. Refuse if term < currentTerm.
        if term < self.term {
            return self.refuse_stale_leader(KIND, leader, term, last.index);
        }
        if !self.follow(leader, KIND) {
            return;
        }
        if !self.is_valid_snapshot(last) {
            return self.drop_message(KIND, leader, DropReason::Absurd);
        }
        if last.index <= self.commit && self.config.rules.older_snapshot_refused() {
            return self.acknowledge(leader, self.commit);
        }

        // 6. If the log has the snapshot's last entry, keep the entries after it. All up to it are committed.
        let mut keeps_log = self.log.term_at(last.index) == Some(last.term);
        if_off!(self.snapshot_drops_conflicting_tail => keeps_log = self.log.term_at(last.index).is_some());
        if_off!(self.snapshot_keeps_matching_tail => keeps_log = false);
        if keeps_log {
            self.note_match(last.index);
            self.commit_as_told(leader, last.index, last.index);
            return self.acknowledge(leader, last.index);
        }

        // 7. Discard the whole log.
        self.replace_log(&snapshot);

        // 8. Load the snapshot's configuration, and reset the state machine once the write is on disk.
        self.load_configuration(&snapshot);
        let (until, causes) = (
            self.durable.barrier(self.hard_state(), &self.log),
            self.causes.clone(),
        );
        self.installing = Some(PendingInstall {
            snapshot,
            until,
            causes,
        });
        self.emit(|| Event::SnapshotReceived { leader, last });
        self.answer_replaced_proposals(last.index);
        let reply = Message::AppendEntriesReply(AppendReply::Accepted { matched: last.index });
        self.send_when_saved(leader, reply);
    }

    fn replace_log(&mut self, snapshot: &Snapshot) {
        self.log = Log::starting_after(snapshot.last, self.log.revision() + 1);
        self.loads.invalidate_from(Index::ZERO);
        // Of the old entries on disk, only the committed ones still count as saved, because the others may
        // conflict with the snapshot.
        self.durable.replaced_by(snapshot, self.commit);
        self.snapshot = Some(snapshot.clone());
        self.commit = snapshot.last.index;
        self.commit_causes = self.causes.clone();
        if let RoleState::Follower(follower) = &mut self.state {
            follower.verified = snapshot.last.index;
        }
    }

    fn load_configuration(&mut self, snapshot: &Snapshot) {
        if self.config.rules.snapshot_brings_members() {
            self.configuration = snapshot.configuration.clone();
        }
        let (index, configuration) = (snapshot.last.index, self.configuration.clone());
        self.membership = Membership::starting_with(index, configuration.clone());
        self.record(Transitioned::MembershipInstalled { index, configuration });
    }

    /// A snapshot does not show which commands it includes.
    fn answer_replaced_proposals(&mut self, upto: Index) {
        while let Some(ticket) = self.proposals.next_behind(upto) {
            self.output(Output::Reply(ticket, Outcome::Unknown), self.causes.clone());
        }
        self.answer_superseded(upto, &self.causes.clone());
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
        if let Some(PendingInstall { snapshot, causes, .. }) = self.installing.take() {
            self.handed_out = snapshot.last.index;
            let causes = self.and_current_input(causes);
            self.output(Output::InstallSnapshot(Box::new(snapshot)), causes);
        }
    }

    /// Returns `true` if a leader of this term could have sent a snapshot that ends with `last`. It must not
    /// contradict a committed entry, nor an entry that is known to match the leader's log.
    fn is_valid_snapshot(&self, last: LogId) -> bool {
        let committed = self.log.term_at(self.commit).unwrap_or_default();
        let is_entry = last.term.0 > 0 && last.index.0 > 0 && last.index <= Index::LAST;
        let follows = last.index <= self.commit || last.term >= committed;
        let agrees =
            last.index > self.verified() || self.log.term_at(last.index).is_none_or(|term| term == last.term);
        is_entry && last.term <= self.term && follows && agrees
    }
}
