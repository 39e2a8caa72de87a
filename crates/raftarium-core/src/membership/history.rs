//! The configurations in a node's log, and the effects of a new one (§6).
//!
//! A configuration takes effect when it is appended, before it is committed. If its entry is removed, the
//! previous one takes effect again.

use crate::event::transition::Transitioned;
use crate::role::state::RoleState;
use crate::{Configuration, Entries, Event, Index, Node, NodeId, Payload, Role, RoleReason};
use alloc::vec::Vec;

/// The configurations in the log, oldest first. The first one took effect before the first entry.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Membership {
    /// The configurations with the indexes of their entries. Never empty.
    pub(crate) history: Vec<(Index, Configuration)>,
    /// The position of the latest committed configuration in `history`.
    pub(crate) committed: usize,
}

impl Membership {
    /// Creates the history of a log that starts after `index`. Its first configuration is committed.
    pub(crate) fn starting_with(index: Index, configuration: Configuration) -> Self {
        Self {
            history: alloc::vec![(index, configuration)],
            committed: 0,
        }
    }

    /// The index of the current configuration.
    pub(crate) fn index(&self) -> Index {
        self.history.last().map_or(Index::ZERO, |(index, _)| *index)
    }

    /// Returns the configuration in effect at `index`, or `None` if it was removed.
    pub(crate) fn at(&self, index: Index) -> Option<&Configuration> {
        self.history
            .iter()
            .rev()
            .find(|(from, _)| *from <= index)
            .map(|(_, configuration)| configuration)
    }

    /// Removes the configurations before the one in effect at `index`, but keeps the latest committed one.
    pub(crate) fn forget_before(&mut self, index: Index) {
        let position = self
            .history
            .iter()
            .rposition(|(from, _)| *from <= index)
            .unwrap_or(0)
            .min(self.committed);
        self.history.drain(..position);
        self.committed -= position;
    }

    /// Marks the configurations up to `commit` as committed. Returns the latest of them, or `None` if it was
    /// already marked.
    pub(crate) fn commit_upto(&mut self, commit: Index) -> Option<(Index, Configuration)> {
        if self.committed + 1 == self.history.len() {
            return None;
        }
        let position = self
            .history
            .iter()
            .rposition(|(index, _)| *index <= commit)
            .unwrap_or(0);
        if position <= self.committed {
            return None;
        }
        self.committed = position;
        self.history.get(position).cloned()
    }

    pub(crate) fn committed(&self) -> Option<&Configuration> {
        self.history
            .get(self.committed)
            .map(|(_, configuration)| configuration)
    }

    pub(crate) fn committed_has_voter(&self, node: NodeId) -> bool {
        self.committed()
            .is_some_and(|configuration| configuration.is_voter(node))
    }
}

impl Node {
    /// Uses the configurations in new entries at once, before they are committed (§6).
    pub(crate) fn adopt_from(&mut self, entries: &Entries) {
        if !entries.may_contain_configuration() {
            return;
        }
        for entry in entries.iter() {
            if let Payload::Configuration(bytes) = entry.payload
                && let Ok(configuration) = Configuration::decode(bytes)
            {
                self.adopt(entry.id.index, configuration);
            }
        }
    }

    pub(crate) fn adopt(&mut self, index: Index, configuration: Configuration) {
        self.membership.history.push((index, configuration.clone()));
        if self.config.rules.change_takes_effect_on_append() {
            self.configuration = configuration.clone();
        }
        self.record(Transitioned::MembershipAppended {
            index,
            configuration: configuration.clone(),
        });
        self.emit(|| Event::MembershipAppended {
            index,
            configuration: configuration.into(),
        });
    }

    /// Called when all entries after `last` were removed from the log. The latest remaining configuration
    /// takes effect again.
    pub(crate) fn revert_membership(&mut self, last: Index) {
        let before = self.membership.index();
        self.membership.history.retain(|(index, _)| *index <= last);
        if_off!(self.change_reverted_on_truncation => return);
        if let Some((index, configuration)) = self.membership.history.last()
            && *index < before
        {
            let (to, configuration) = (*index, configuration.clone());
            self.configuration = configuration.clone();
            self.record(Transitioned::MembershipReverted {
                from: before,
                to,
                configuration: configuration.clone(),
            });
            self.emit(|| Event::MembershipReverted {
                from: before,
                to,
                configuration: configuration.into(),
            });
        }
    }

    #[inline(always)]
    pub(crate) fn membership_committed(&mut self, commit: Index) {
        if let Some((index, configuration)) = self.membership.commit_upto(commit) {
            // Only needed if a simulator has switched off a rule: normally, the latest configuration took
            // effect when it was appended.
            if index == self.membership.index() && configuration != self.configuration {
                self.configuration = configuration.clone();
                self.sync_peers(index);
            }
            self.record(Transitioned::MembershipCommitted {
                index,
                configuration: configuration.clone(),
            });
            self.emit(|| Event::MembershipCommitted {
                index,
                configuration: configuration.into(),
            });
        }
        self.leave_joint_if_committed();
    }

    /// Any leader may leave a committed joint configuration, not only the one that created it. A new leader
    /// waits until an entry of its own term is committed.
    ///
    /// A leader that has told its successor to campaign appends nothing, because nodes with the new entry
    /// would refuse to vote for the successor.
    #[inline(always)]
    pub(crate) fn leave_joint_if_committed(&mut self) {
        let RoleState::Leader(leader) = &self.state else {
            return;
        };
        let commit = self.commit;
        let may_leave = self.configuration.leaves_by_itself()
            && !leader.transfer.is_some_and(|transfer| transfer.sent)
            && self.membership.index() <= commit
            && self.log.term_at(commit) == Some(self.term);
        if may_leave && let Ok(left) = self.configuration.left() {
            self.append_configuration(&left);
        }
    }

    /// §6: a removed leader steps down after its removal is committed and it has sent the new commit index to
    /// its followers. An entry of its own term must be committed as well: until then, this node may have the
    /// only log that can win an election.
    pub(crate) fn step_down_if_removed(&mut self) {
        let removed = self.config.rules.removed_leader_steps_down()
            && self.role() == Role::Leader
            && self.membership.index() <= self.commit
            && self.log.term_at(self.commit) == Some(self.term)
            && !self.configuration.is_voter(self.config.id);
        if removed {
            self.become_follower(None, RoleReason::Removed);
            // Do not campaign again: the voters have this node's log, so one of them can win the next
            // election.
            self.counted_as_voter = false;
            // A removed node does not learn about later commits, so it cannot find out what happens to its
            // open proposals.
            self.answer_unknown_from(self.commit.next());
        }
    }

    /// Returns `true` if this node may campaign: it is a voter in the current or in the committed
    /// configuration. Until its removal is committed, it may have the only log that can win (dissertation
    /// §4.2.2). It may also campaign after a candidate with an older log has asked for its vote, because that
    /// candidate may be unable to win without this node's vote.
    pub(crate) fn may_campaign(&self) -> bool {
        if_off!(self.only_voters_campaign => return true);
        self.configuration.is_voter(self.config.id)
            || self.membership.committed_has_voter(self.config.id)
            || self.counted_as_voter
    }

    pub(crate) fn other_voters(&self) -> Vec<NodeId> {
        let id = self.config.id;
        let mut voters = self.configuration.all_voters();
        voters.retain(|voter| *voter != id);
        voters
    }
}
