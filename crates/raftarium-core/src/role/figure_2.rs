//! The leader of figure 2, without our extensions. A simulator can run it in place of `replication.rs` and the
//! heartbeats of `rpc/heartbeat.rs`. The commit rule and storage are the same for both. `variant.rs` lists
//! where followers and candidates differ.

use crate::role::progress::{Flow, Progress};
use crate::role::state::{Peer, RoleState};
use crate::{
    AppendReply, Causes, DropReason, Entries, Event, Index, LogId, Message, MessageKind, Node, NodeId, Round,
};

const REPLY: MessageKind = MessageKind::AppendEntriesReply;

/// The box "Leaders", in its order.
impl Node {
    /// Upon election: send empty AppendEntries to each server.
    pub(crate) fn begin_term_of_figure(&mut self) {
        self.send_empty_appends();
        // Not in the figure: a change of members that was begun must not wait for a client's write (§6).
        let is_settled = self.membership.index() <= self.commit
            && !self.configuration.is_joint()
            && self.configuration.is_voter(self.config.id);
        if !is_settled {
            self.append_no_op_once();
        }
    }

    /// Repeat them at each interval, to prevent election timeouts.
    pub(crate) fn send_empty_appends(&mut self) {
        for position in 0..self.peers_mut().len() {
            let Peer { id, progress, .. } = &self.peers_mut()[position];
            let (follower, next) = (*id, progress.next);
            // Entries before the start of the log are in a snapshot, and their terms are forgotten.
            let previous = next.previous().max(self.log.base().index);
            self.send_append(follower, previous, Entries::EMPTY, self.causes.clone());
        }
        self.repeat_read_round();
    }

    /// If a command is appended, send it to each follower.
    pub(crate) fn mark_entries_due(&mut self) {
        let base = self.log.base().index;
        // A follower that needs a snapshot gets it after its next reply.
        for peer in self
            .peers_mut()
            .iter_mut()
            .filter(|peer| peer.progress.next > base)
        {
            peer.progress.retry_probe();
        }
    }

    /// If last log index >= nextIndex for a follower: send AppendEntries with the entries from nextIndex.
    pub(crate) fn send_due_entries(&mut self, causes: &Causes) {
        let (last, bytes_max) = (self.log.last().index, self.config.append_bytes_max);
        for position in 0..self.peers_mut().len() {
            let Peer { id, progress, .. } = &self.peers_mut()[position];
            let (follower, next) = (*id, progress.next);
            if next > last || !is_due(progress) {
                continue;
            }
            if next <= self.log.base().index {
                self.send_snapshot(position, causes);
            } else if self.is_missing(next) {
                self.request_load(next, last, bytes_max);
            } else {
                let mut entries = self.log.view(next, last, bytes_max);
                if entries.is_empty() {
                    entries = self.loads.view(next, last, bytes_max);
                }
                let (sent, now) = (entries.last_index(), self.now);
                self.peers_mut()[position]
                    .progress
                    .sent(Some(sent), 0, Round::ZERO, now);
                self.send_append(follower, next.previous(), entries, causes.clone());
            }
        }
    }

    pub(crate) fn on_reply_of_figure(&mut self, follower: NodeId, reply: AppendReply) {
        let (now, interval) = (self.now, self.config.heartbeat_interval);
        let repeats = self.config.rules.lost_appends_are_sent_again();
        let Some(Peer { progress, .. }) = self.record_peer_reply(follower, REPLY) else {
            return;
        };
        // The follower is there, so entries that it has not answered for an interval were lost.
        if repeats && now.since(progress.sent_at) >= interval {
            progress.retry_probe();
        }
        match reply {
            AppendReply::Accepted { matched } => self.on_success(follower, matched),
            AppendReply::Refused { previous, .. } => {
                if_off!(self.refusals_are_no_acknowledgements => return self.on_success(follower, previous));
                self.on_failure(follower, previous);
            }
        }
    }

    /// If successful: update nextIndex and matchIndex. Then commit what a majority stores (`commit.rs`).
    fn on_success(&mut self, follower: NodeId, matched: Index) {
        if matched > self.log.last().index {
            return self.drop_message(REPLY, follower, DropReason::Absurd);
        }
        let (input, base) = (self.inputs, self.log.base().index);
        let Some(peer) = self.peer_mut(follower) else {
            return;
        };
        let is_advance = matched > peer.progress.matched;
        let progress = &mut peer.progress;
        progress.matched = progress.matched.max(matched);
        let next = progress.matched.next();
        let has_moved = match is_sending_snapshot(progress) {
            true => next > base,
            false => next != progress.next,
        };
        if has_moved {
            set_next(progress, next);
        }
        if is_advance {
            peer.matched_by = input;
            self.emit(|| Event::Matched {
                peer: follower,
                matched,
            });
            if matched > self.commit {
                self.commit_by_majority();
            }
        }
        self.send_timeout_now();
    }

    /// If it fails because of log inconsistency: decrement nextIndex and retry.
    fn on_failure(&mut self, follower: NodeId, previous: Index) {
        let backs_up = self.config.rules.next_index_backs_up();
        let Some(Peer { progress, .. }) = self.peer_mut(follower) else {
            return;
        };
        // Not in the figure: a refusal of an earlier request says nothing about the present nextIndex.
        let from = progress.next;
        let is_current = previous.next() == from && previous > Index::ZERO;
        if !is_current || !backs_up || is_sending_snapshot(progress) {
            return self.drop_message(REPLY, follower, DropReason::Overtaken);
        }
        set_next(progress, previous);
        self.emit(|| Event::SteppedBack {
            peer: follower,
            from,
            to: previous,
        });
    }
}

/// What the figure leaves open.
impl Node {
    /// A reply to AppendEntries confirms no read, and the round of a waiting one may be lost.
    fn repeat_read_round(&mut self) {
        if let RoleState::Leader(leader) = &mut self.state {
            let oldest = leader.reads.waiting.front();
            leader.reads.round_wanted |= oldest.is_some_and(|read| read.confirmation.is_some());
        }
    }

    fn send_append(&mut self, follower: NodeId, previous: Index, entries: Entries, causes: Causes) {
        let message = Message::AppendEntries {
            previous: LogId::new(self.log.term_at(previous).unwrap_or_default(), previous),
            entries,
            commit: self.commit,
        };
        self.send_with_causes(follower, self.term, message, causes);
    }

    fn peers_mut(&mut self) -> &mut [Peer] {
        match &mut self.state {
            RoleState::Leader(leader) => &mut leader.peers,
            RoleState::Follower(_) | RoleState::PreCandidate(_) | RoleState::Candidate(_) => &mut [],
        }
    }

    fn peer_mut(&mut self, id: NodeId) -> Option<&mut Peer> {
        self.peers_mut().iter_mut().find(|peer| peer.id == id)
    }
}

/// This leader never streams: it probes each follower for as long as it leads.
const fn is_due(progress: &Progress) -> bool {
    matches!(progress.pace, Flow::Probe { sent: None })
}

const fn is_sending_snapshot(progress: &Progress) -> bool {
    matches!(progress.pace, Flow::Snapshot { .. })
}

/// The entries from there are due at once.
fn set_next(progress: &mut Progress, next: Index) {
    progress.next = next;
    progress.pace = Flow::Probe { sent: None };
}
