//! Leaders: from the start of a term to stepping down (§5.2, §8; dissertation §6.2).

use crate::client::forwarding::ReceivedProposals;
use crate::client::reads::LeaderReads;
use crate::role::progress::Progress;
use crate::role::state::{Leader, Peer, RoleState};
use crate::{
    AppendSource, Event, Index, InputId, Instant, LogId, Node, NodeId, Payload, RoleReason, Round, Variant,
};
use alloc::collections::VecDeque;
use alloc::vec::Vec;

impl Node {
    /// Returns when the leader last heard from a majority, including itself.
    pub(crate) fn last_quorum_contact(&self, leader: &Leader) -> Instant {
        let heard = |voter| {
            if voter == self.config.id {
                self.now
            } else {
                leader
                    .peer(voter)
                    .map_or(Instant::ZERO, |peer| peer.progress.heard)
            }
        };
        self.configuration.heard_since(heard, &self.config.rules)
    }

    pub(crate) fn become_leader(&mut self, why: RoleReason) {
        let (now, id) = (self.now, self.config.id);
        let leader = Leader {
            peers: Vec::new(),
            round: Round::ZERO,
            heartbeat_started: now,
            heartbeat_deadline: now.plus(self.config.heartbeat_interval),
            quorum_deadline: now.plus(self.config.election_timeout_min),
            held_back: Index::ZERO,
            saved: Index::ZERO,
            saved_by: InputId::ZERO,
            rounds_sent: VecDeque::new(),
            reads: LeaderReads::default(),
            transfer: None,
            handed_over: false,
            received: ReceivedProposals::default(),
        };
        self.change_role(RoleState::Leader(leader), why);
        self.sync_peers(self.log.last().index.next());
        let term = self.term;
        self.emit(|| Event::FollowsLeader { leader: id, term });
        match self.config.variant {
            Variant::WithExtensions => self.append_no_op(),
            #[cfg(feature = "mutants")]
            Variant::Figure2Only => self.begin_term_of_figure(),
        }
    }

    /// §8: a new leader appends a no-op entry, because committing an entry of its own term also commits all earlier
    /// entries.
    fn append_no_op(&mut self) {
        if self.config.rules.leader_appends_blank() {
            self.append_own(Payload::Blank, AppendSource::TermStart);
        }
    }

    /// Returns `true` if this leader has begun its term without a no-op, and has appended nothing since.
    pub(crate) fn lacks_entry_of_term(&self) -> bool {
        !self.config.variant.begins_term_with_no_op() && self.log.last().term != self.term
    }

    /// A read or a change of members needs a committed entry of the leader's term, and no write may come (§8).
    pub(crate) fn append_no_op_once(&mut self) {
        if self.lacks_entry_of_term() {
            self.append_no_op();
        }
    }

    /// Adds and removes peers, so that they match the current configuration. For new peers, replication
    /// starts at `next`.
    pub(crate) fn sync_peers(&mut self, next: Index) {
        let (id, now) = (self.config.id, self.now);
        let members = self.configuration.members();
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        leader.peers.retain(|peer| members.contains(&peer.id));
        leader
            .peers
            .reserve_exact(members.len().saturating_sub(leader.peers.len()));
        for member in members.into_iter().filter(|member| *member != id) {
            if let Err(position) = leader.peers.binary_search_by_key(&member, |peer| peer.id) {
                let mut progress = Progress::new(next, now);
                if_off!(self.match_starts_at_zero => progress.matched = next.previous());
                leader.peers.insert(
                    position,
                    Peer {
                        id: member,
                        progress,
                        matched_by: InputId::ZERO,
                        answered: Round::ZERO,
                        promised: None,
                    },
                );
            }
        }
    }

    pub(crate) fn append_own(&mut self, payload: Payload<'_>, source: AppendSource) -> LogId {
        let id = self.log.push(self.term, payload);
        self.emit(|| Event::Appended {
            first: id,
            last: id,
            source,
        });
        match self.config.variant {
            Variant::WithExtensions => {}
            #[cfg(feature = "mutants")]
            Variant::Figure2Only => self.mark_entries_due(),
        }
        id
    }

    pub(crate) fn on_leader_timeout(&mut self) {
        let now = self.now;
        if let Some(stalled) = self.disk_stall()
            && self.config.rules.leader_with_stalled_disk_steps_down()
        {
            // Step down, because heartbeats from this node would prevent the election of a leader that can
            // commit.
            self.become_follower(None, RoleReason::DiskStalled { stalled });
            return;
        }
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        if self.config.check_quorum && now >= leader.quorum_deadline {
            self.check_quorum();
        }
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        if leader.transfer.is_some() {
            self.give_up_transfer();
        }
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        if now >= leader.heartbeat_deadline {
            leader.heartbeat_started = now;
            leader.heartbeat_deadline = now.plus(self.config.heartbeat_interval);
            if self.config.rules.leader_beats_when_idle() {
                match self.config.variant {
                    Variant::WithExtensions => self.send_heartbeats(),
                    #[cfg(feature = "mutants")]
                    Variant::Figure2Only => self.send_empty_appends(),
                }
            }
        }
    }

    /// Dissertation §6.2: a leader that has not heard from a majority for an election timeout steps down, so
    /// that clients look for another one.
    fn check_quorum(&mut self) {
        let RoleState::Leader(leader) = &self.state else {
            return;
        };
        let heard_since = self.last_quorum_contact(leader);
        let silence = self.now.since(heard_since);
        let timeout = self.config.election_timeout_min;
        let mut next_check = (silence < timeout).then(|| heard_since.plus(timeout));
        if_off!(self.leader_without_majority_steps_down => next_check = Some(self.now.plus(timeout)));
        if let Some(next_check) = next_check {
            if let RoleState::Leader(leader) = &mut self.state {
                leader.quorum_deadline = next_check;
            }
            return;
        }
        let recent = |voter: &&NodeId| {
            **voter == self.config.id
                || leader
                    .peer(**voter)
                    .is_some_and(|peer| self.now.since(peer.progress.heard) < timeout)
        };
        let heard = self.configuration.voters().iter().filter(recent).count();
        let why = RoleReason::NoQuorum {
            heard: u32::try_from(heard).unwrap_or(u32::MAX),
            needed: u32::try_from(self.configuration.majority()).unwrap_or(u32::MAX),
            silence,
        };
        self.become_follower(None, why);
    }

    pub(crate) fn leader_deadline(&self, leader: &Leader) -> Instant {
        let mut deadline = leader.heartbeat_deadline;
        if self.config.check_quorum {
            deadline = deadline.min(leader.quorum_deadline);
        }
        if let Some(transfer) = leader.transfer {
            deadline = deadline.min(transfer.deadline);
        }
        deadline
    }
}
