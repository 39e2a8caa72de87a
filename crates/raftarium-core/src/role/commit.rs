//! The leader's commit index: an entry is committed when a majority stores it (§5.3, §5.4.2).

use crate::role::state::{Leader, RoleState};
use crate::{Causes, CommitReason, Event, Index, LogId, Node, NodeId, Term};
use alloc::vec::Vec;

impl Node {
    /// Figure 2, leaders: commits all entries up to the last one that a majority stores, if that entry is
    /// from the current term.
    pub(super) fn commit_by_majority(&mut self) {
        let stored = self.stored_by_majority();
        let stored = stored.and_then(|index| Some(LogId::new(self.log.term_at(index)?, index)));
        if let Some(entry) = self.last_to_commit(stored) {
            self.commit_stored(entry.index, entry.term);
        } else if let Some(entry) = stored.filter(|entry| entry.term != self.term) {
            self.report_held_back(entry);
        }
    }

    /// §5.4.2: an entry of an older term can be stored by a majority and still be overwritten, as figure 8
    /// shows. It is committed together with the first entry of the current term.
    fn last_to_commit(&mut self, stored: Option<LogId>) -> Option<LogId> {
        if_edited!(self.has_edits_for_commit() => return self.edited_commit());
        if_off!(self.commit_only_own_term => return stored);
        stored.filter(|entry| entry.term == self.term)
    }

    /// Called when a disk write has completed. The leader's own disk then stores more entries, and they may
    /// have reached a majority.
    pub(crate) fn on_own_log_saved(&mut self) {
        let (input, saved) = (self.inputs, self.durable.last());
        if let RoleState::Leader(leader) = &mut self.state
            && saved > leader.saved
        {
            leader.saved = saved;
            leader.saved_by = input;
            if saved > self.commit {
                self.commit_by_majority();
            }
        }
    }

    /// Returns the last entry that a majority stores, unless it is already committed.
    fn stored_by_majority(&self) -> Option<Index> {
        let RoleState::Leader(leader) = &self.state else {
            return None;
        };
        let (own, needs) = (self.stored_here(), self.config.rules.copies_to_commit());
        // Fast path: most acknowledgements do not complete a majority.
        let ahead = leader
            .peers
            .iter()
            .filter(|peer| peer.progress.matched > self.commit);
        if ahead.count() + usize::from(own > self.commit) < needs(self.configuration.voters().len()) {
            return None;
        }
        let mut others = Vec::new();
        if_off!(self.learners_do_not_count => others.extend(self.configuration.learners()));
        if_off!(self.removed_leader_does_not_count => others.extend(self.own_id_if_removed()));
        let stored = self.configuration.committed(
            |voter| self.stored_on(leader, own, voter),
            needs,
            &others,
            &self.config.rules,
        );
        // The fast path is only an estimate: it also counts learners, and it ignores the second majority of a
        // joint configuration. So the entry `stored` may already be committed.
        if_off!(self.commit_never_falls => return (stored != self.commit).then_some(stored));
        (stored > self.commit).then_some(stored)
    }

    /// Returns the last entry that the leader itself stores. Only entries on its disk count.
    pub(crate) fn stored_here(&self) -> Index {
        if_off!(self.own_entries_count_when_durable => return self.log.last().index);
        self.durable.last()
    }

    pub(crate) fn stored_on(&self, leader: &Leader, own: Index, voter: NodeId) -> Index {
        if voter == self.config.id {
            own
        } else {
            leader.matched(voter)
        }
    }

    fn commit_stored(&mut self, upto: Index, entry: Term) {
        if !self.config.events {
            self.commit_upto(upto, None, Causes::NONE);
            return;
        }
        let RoleState::Leader(leader) = &self.state else {
            return;
        };
        let (own, voters) = (self.stored_here(), self.configuration.voters());
        let holders = voters
            .iter()
            .filter(|voter| self.stored_on(leader, own, **voter) >= upto)
            .count();
        let acknowledged = leader.peers.iter().filter(|peer| peer.progress.matched >= upto);
        let inputs = acknowledged
            .map(|peer| peer.matched_by)
            .chain((own >= upto).then_some(leader.saved_by));
        let causes = inputs.fold(self.causes.clone(), Causes::and);
        let why = CommitReason::Majority {
            holders: u32::try_from(holders).unwrap_or(u32::MAX),
            voters: u32::try_from(voters.len()).unwrap_or(u32::MAX),
            term: self.term,
            entry,
        };
        self.commit_upto(upto, Some(why), causes);
    }

    /// Reports, once per entry, that a majority stores an entry that must not be committed yet.
    fn report_held_back(&mut self, entry: LogId) {
        let term = self.term;
        if let RoleState::Leader(leader) = &mut self.state
            && entry.index > leader.held_back
        {
            leader.held_back = entry.index;
            self.emit(|| Event::CommitHeldBack { entry, term });
        }
    }
}
