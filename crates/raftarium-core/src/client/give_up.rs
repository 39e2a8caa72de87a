//! Giving up on requests that wait for an entry which this node may never apply.
//!
//! A removed node may never hear from a leader again. A node whose disk hangs still hears from its leader,
//! but applies only entries that are on its disk. A leader needs no such deadlines, because it steps down.

use crate::{Index, Instant, Micros, Node, Role};

/// The number of election timeouts for which a node waits for a leader, or for the write of a proposal.
const GIVE_UP_TIMEOUTS: u64 = 20;

impl Node {
    /// Returns when to give up on the next open request.
    pub(crate) fn answers_deadline(&self) -> Option<Instant> {
        if self.proposals.len() == 0 && self.reads.confirmed.is_empty() {
            return None;
        }
        let deadlines = [
            self.leaderless_deadline(),
            self.stalled_reads_deadline(),
            self.stalled_proposals_deadline(),
        ];
        deadlines.into_iter().flatten().min()
    }

    pub(crate) fn give_up_answers(&mut self) {
        if self.role() == Role::Leader {
            return;
        }
        let now = self.now;
        let is_due = |deadline: Option<Instant>| deadline.is_some_and(|deadline| deadline <= now);
        if is_due(self.leaderless_deadline()) {
            self.answer_unknown_from(self.commit.next());
            self.fail_confirmed_reads(self.commit.next());
        }
        if is_due(self.stalled_proposals_deadline()) {
            self.answer_unknown_from(self.last_without_write().next());
        }
        if is_due(self.stalled_reads_deadline()) {
            self.fail_confirmed_reads(self.last_without_write().next());
        }
    }

    fn leaderless_deadline(&self) -> Option<Instant> {
        let waits = self.last_proposed().max(self.reads.highest) > self.commit;
        waits.then(|| self.leader_seen.plus(self.give_up_after()))
    }

    /// A client can repeat a read at another node, so reads fail as soon as the disk counts as stalled.
    fn stalled_reads_deadline(&self) -> Option<Instant> {
        let since = self.durable.waits_since()?;
        (self.reads.highest > self.last_without_write()).then(|| since.plus(self.config.disk_stall_max))
    }

    /// An unknown outcome is worse for a client than a late one, so proposals wait longer than reads. A node
    /// that no longer hears from a leader first waits for [`Node::leaderless_deadline`], because the next
    /// leader can still supersede its proposals.
    fn stalled_proposals_deadline(&self) -> Option<Instant> {
        let since = self.durable.waits_since()?;
        let deadline = since.plus(self.give_up_after().max(self.config.disk_stall_max));
        let waits_for_leader = self.leader_seen < deadline && self.leaderless_deadline().is_some();
        (self.last_proposed() > self.last_without_write() && !waits_for_leader).then_some(deadline)
    }

    /// The last entry that this node can apply if no further write completes.
    const fn last_without_write(&self) -> Index {
        if self.installing.is_some() {
            self.handed_out
        } else {
            self.durable.last()
        }
    }

    fn last_proposed(&self) -> Index {
        self.proposals
            .last()
            .map_or(Index::ZERO, |proposed| proposed.index)
    }

    const fn give_up_after(&self) -> Micros {
        Micros(
            self.config
                .election_timeout_max
                .0
                .saturating_mul(GIVE_UP_TIMEOUTS),
        )
    }
}
