//! Heartbeats, from the leader's request to the follower's answer (§5.2).
//!
//! They are messages of their own, so that they never wait behind entries or for the disk.

use crate::role::state::RoleState;
use crate::rpc::append_entries::AppendRequest;
use crate::{HaltReason, Index, LogId, Message, MessageKind, Micros, Node, NodeId, Round, Term};

impl Node {
    pub(crate) fn send_heartbeats(&mut self) {
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        leader.round = leader.round.next();
        let round = leader.round;
        if self.config.lease_reads {
            leader.record_round(self.now, self.config.election_timeout_min);
        }
        for position in 0..leader.peers.len() {
            let RoleState::Leader(leader) = &self.state else {
                return;
            };
            let Some(peer) = leader.peers.get(position) else {
                return;
            };
            // A heartbeat carries no previous entry to compare, so it commits only what the follower has
            // acknowledged.
            let mut commit = self.commit.min(peer.progress.matched);
            if_off!(self.heartbeat_capped_at_match => commit = self.commit);
            self.send(peer.id, self.term, Message::Heartbeat { commit, round });
        }
    }

    /// Handles a heartbeat. Its commit index is never higher than the last entry that this node has
    /// acknowledged.
    #[inline(never)]
    pub(super) fn on_heartbeat(&mut self, leader: NodeId, term: Term, commit: Index, round: Round) {
        if term < self.term {
            self.drop_stale(MessageKind::Heartbeat, leader, term);
            // Rounds restart in each term, so the old number could confirm a round of the current term.
            return self.reply(leader, Message::HeartbeatReply { round: Round::ZERO });
        }
        if !self.follow(leader, MessageKind::Heartbeat) {
            return;
        }
        let last = self.log.last().index;
        if self.has_lost_entries(commit) {
            return self.halt(HaltReason::LogLost { commit, last });
        }
        // It commits as an empty append would, after the last entry that is known to match.
        let matched = self.verified().max(commit).min(last);
        if matched > Index::ZERO {
            let request = AppendRequest {
                leader,
                term,
                previous: LogId::new(self.log.term_at(matched).unwrap_or_default(), matched),
                count: 0,
                commit,
            };
            self.advance_commit(request, matched);
        }
        let answer = if self.config.lease_reads {
            let lasts = self.config.election_timeout_min;
            self.promises.give(leader, self.now.plus(lasts));
            Message::HeartbeatPromise { round, lasts }
        } else {
            Message::HeartbeatReply { round }
        };
        self.reply(leader, answer);
        self.repeat_reads(leader);
    }

    /// This node has acknowledged the entries up to `commit`. If its log lacks some, its disk has lost data.
    fn has_lost_entries(&self, commit: Index) -> bool {
        if_edited!(self.skips_guards() => return false);
        commit > self.log.last().index
    }

    #[inline(never)]
    pub(super) fn on_heartbeat_reply(&mut self, from: NodeId, round: Round, promise: Option<Micros>) {
        if self
            .record_peer_reply(from, MessageKind::HeartbeatReply)
            .is_some()
        {
            self.round_answered(from, round, promise);
            if self.config.variant.has_separate_heartbeats() {
                with_edits!(let _ = self.send_heartbeat_of_paper(from));
                self.retry_append(from, round);
            }
        }
    }

    /// An answered heartbeat confirms reads and, with a promise, extends the lease.
    fn round_answered(&mut self, from: NodeId, round: Round, promise: Option<Micros>) {
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        if round > leader.round {
            return;
        }
        let mut sent = leader.round_sent(round);
        if_off!(self.lease_counts_from_send => sent = Some(self.now));
        // `clock_drift_max` covers only one election timeout, so a promise counts for at most that time.
        let promise = promise.map(|lasts| lasts.min(self.config.election_timeout_min));
        let promised = sent.zip(promise).map(|(sent, lasts)| sent.plus(lasts));
        let Some(peer) = leader.peer_mut(from) else { return };
        peer.promised = peer.promised.max(promised);
        if round > peer.answered {
            peer.answered = round;
            self.confirm_reads();
        }
    }
}
