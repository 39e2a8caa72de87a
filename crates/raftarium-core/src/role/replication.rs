//! Replication: the leader brings its followers' logs up to date (§5.3).

use crate::role::progress::Limits;
use crate::role::state::{Peer, RoleState};
use crate::{
    AppendReply, Causes, DropReason, Entries, Event, Index, LogId, Message, MessageKind, Node, NodeId, Round,
    Variant,
};
use core::mem;

/// A view of the log that is sent to several followers: its first index, its entries, and their size.
type SharedView = (Index, Entries, u64);

impl Node {
    /// Records the time of a peer's reply, and returns the peer. Returns `None` if this node is not the
    /// leader, or does not know the peer.
    #[inline(always)]
    pub(crate) fn record_peer_reply(&mut self, from: NodeId, kind: MessageKind) -> Option<&mut Peer> {
        let now = self.now;
        let position = if let RoleState::Leader(leader) = &self.state {
            leader.position_of(from).ok_or(DropReason::NotAMember)
        } else {
            Err(DropReason::NotAsked { role: self.role() })
        };
        let position = match position {
            Ok(position) => position,
            Err(why) => {
                self.drop_message(kind, from, why);
                return None;
            }
        };
        let RoleState::Leader(leader) = &mut self.state else {
            return None;
        };
        let peer = leader.peers.get_mut(position)?;
        peer.progress.heard = now;
        Some(peer)
    }

    #[inline(always)]
    pub(crate) fn on_append_reply(&mut self, from: NodeId, reply: AppendReply) {
        match self.config.variant {
            Variant::WithExtensions => self.on_reply_with_hint(from, reply),
            #[cfg(feature = "mutants")]
            Variant::Figure2Only => self.on_reply_of_figure(from, reply),
        }
    }

    #[inline(always)]
    fn on_reply_with_hint(&mut self, from: NodeId, reply: AppendReply) {
        match reply {
            AppendReply::Accepted { matched } => self.on_accepted(from, matched),
            AppendReply::Refused { previous, hint } => {
                if_off!(self.refusals_are_no_acknowledgements => return self.on_accepted(from, previous));
                self.on_refused(from, previous, hint);
            }
        }
    }

    /// Figure 2, leaders: raises the follower's `matchIndex` and `nextIndex`.
    fn on_accepted(&mut self, from: NodeId, matched: Index) {
        let (kind, input) = (MessageKind::AppendEntriesReply, self.inputs);
        let (base, last) = (self.log.base().index, self.log.last().index);
        let Some(peer) = self.record_peer_reply(from, kind) else {
            return;
        };
        if matched > last {
            self.drop_message(kind, from, DropReason::Absurd);
            return;
        }
        let was_streaming = peer.progress.is_streaming();
        let is_advance = peer.progress.accepted(matched, base);
        let next = peer.progress.next;
        let streams_now = !was_streaming && peer.progress.is_streaming();
        if is_advance {
            peer.matched_by = input;
            self.emit(|| Event::Matched { peer: from, matched });
        }
        if streams_now {
            self.emit(|| Event::Streaming { peer: from, next });
        }
        if is_advance {
            if matched > self.commit {
                self.commit_by_majority();
            }
            self.send_timeout_now();
        }
    }

    /// Figure 2, leaders: lowers the follower's `nextIndex`, so that `replicate` tries again from there.
    #[inline(never)]
    fn on_refused(&mut self, from: NodeId, previous: Index, hint: LogId) {
        let kind = MessageKind::AppendEntriesReply;
        let hint = self.log.last_within(hint.index, hint.term);
        let backs_up = self.config.rules.next_index_backs_up();
        let Some(peer) = self.record_peer_reply(from, kind) else {
            return;
        };
        let (was_streaming, before) = (peer.progress.is_streaming(), peer.progress.next);
        // The optimization at the end of §5.3: the follower has sent the last of its entries that can match
        // this log, and `hint` is now the last entry of this log that can match the follower's log. The next
        // append starts after `hint`.
        if !backs_up || !peer.progress.refused(previous, hint.index.next()) {
            self.drop_message(kind, from, DropReason::Overtaken);
            return;
        }
        let next = peer.progress.next;
        if was_streaming {
            self.emit(|| Event::Probing { peer: from, next });
        }
        self.emit(|| Event::SteppedBack {
            peer: from,
            from: before,
            to: next,
        });
    }

    /// Called when a follower has answered the heartbeat of `round`. Repeats an append that seems lost, or sends a
    /// probe that is due.
    pub(crate) fn retry_append(&mut self, follower: NodeId, round: Round) {
        let (last, now) = (self.log.last().index, self.now);
        let answers = self.config.answer_commit_notices;
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        let sent_in = leader.round;
        let Some(peer) = leader.peer_mut(follower) else {
            return;
        };
        let progress = &mut peer.progress;
        if_off!(self.heartbeat_raises_no_match => (progress.matched, progress.next) = (last, last.next()));
        if progress.seems_lost(round, now, &self.config) && self.config.rules.lost_appends_are_sent_again() {
            progress.retry_probe();
        } else if !progress.is_idle_probe(last) {
            return;
        }
        // If the leader is probing and has entries to send, `replicate` sends them. Otherwise, send an append
        // without entries here. The follower's answer shows which entries it has.
        if progress.next <= last && !progress.is_streaming() {
            return;
        }
        let previous = progress.next.previous();
        let Some(term) = self.log.term_at(previous) else {
            // A snapshot has replaced the last entry that was sent. The follower will get the snapshot.
            progress.unreachable();
            return;
        };
        progress.sent(None, 0, sent_in, now);
        // Unless `answer_commit_notices` is on, a follower does not answer an append that only raises the
        // commit index, so send 0 instead. Earlier appends may be lost, so lower `sent_commit`: `replicate`
        // then sends the commit index again.
        let commit = if answers { self.commit } else { Index::ZERO };
        progress.sent_commit = progress.sent_commit.min(progress.matched).max(commit);
        let message = Message::AppendEntries {
            previous: LogId::new(term, previous),
            entries: Entries::EMPTY,
            commit,
        };
        self.send(follower, self.term, message);
    }

    /// Called when the host could not reach a follower. Appends to that follower may be lost.
    pub(crate) fn on_unreachable(&mut self, id: NodeId) {
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        let Some(peer) = leader.peer_mut(id) else { return };
        if peer.progress.unreachable() {
            let next = peer.progress.next;
            self.emit(|| Event::Probing { peer: id, next });
        }
    }

    /// Sends entries and commit indexes to every follower that can receive them. Call `Log::seal` first,
    /// because the messages share the log's entries.
    pub(crate) fn replicate(&mut self, causes: &Causes) {
        match self.config.variant {
            Variant::WithExtensions => self.stream_entries(causes),
            #[cfg(feature = "mutants")]
            Variant::Figure2Only => self.send_due_entries(causes),
        }
    }

    #[inline(always)]
    fn stream_entries(&mut self, causes: &Causes) {
        // Followers with the same next entry share one view.
        let mut shared = None;
        let mut position = 0;
        while let RoleState::Leader(leader) = &self.state
            && let Some(peer) = leader.peers.get(position)
        {
            let progress = &peer.progress;
            if progress.next <= self.log.last().index || progress.sent_commit < self.commit {
                while self.replicate_to(position, causes, &mut shared) {}
            }
            position += 1;
        }
    }

    /// Sends the next append to a follower, if there is something to send and the window allows it. Returns
    /// `true` if there may be more to send.
    fn replicate_to(&mut self, position: usize, causes: &Causes, shared: &mut Option<SharedView>) -> bool {
        let (last, commit) = (self.log.last().index, self.commit);
        let limits = Limits {
            messages: self.config.inflight_messages_max,
            bytes: self.config.inflight_bytes_max,
        };
        let RoleState::Leader(leader) = &mut self.state else {
            return false;
        };
        let (round, is_last) = (leader.round, position + 1 == leader.peers.len());
        let Some(peer) = leader.peers.get_mut(position) else {
            return false;
        };
        let (to, progress) = (peer.id, &mut peer.progress);
        // A streaming follower learns a new commit index at once. If its window is full, it may be
        // unreachable, and gets only heartbeats.
        let may_send = progress.may_send(limits);
        let has_entries = progress.next <= last && may_send;
        let waits = self.config.combine_commit_notices && progress.inflight() > 0;
        let must_notify = progress.is_streaming() && progress.sent_commit < commit && may_send && !waits;
        if !has_entries && !must_notify {
            return false;
        }
        let (next, previous) = (progress.next, progress.next.previous());
        let Some(term) = self.log.term_at(previous) else {
            // A snapshot has replaced the next entry.
            self.send_snapshot(position, causes);
            return false;
        };
        let is_missing = has_entries && next <= self.log.dropped() && !self.loads.hold(next);
        let (streams, bytes_max) = (progress.is_streaming(), self.config.append_bytes_max);
        if is_missing && streams && !must_notify {
            // The next entry is only on disk. While the host loads it, the other followers do not wait.
            self.request_load(next, Index(u64::MAX), bytes_max);
            return false;
        }
        // This probe contains no entries, because they are not in memory. It contains no commit index either,
        // so that the follower always answers it.
        let commit = if is_missing && !streams {
            Index::ZERO
        } else {
            commit
        };
        let entries = match shared {
            _ if !has_entries || is_missing => Entries::EMPTY,
            // The last follower can take the view instead of a clone.
            Some((first, entries, _)) if *first == next && is_last => mem::take(entries),
            Some((first, entries, _)) if *first == next => entries.clone(),
            _ => {
                let last = if bytes_max == 1 && self.config.separate_no_ops {
                    next
                } else {
                    last
                };
                let mut entries = self.log.view(next, last, bytes_max);
                if entries.is_empty() {
                    entries = self.loads.view(next, last, bytes_max);
                }
                *shared = Some((next, entries.clone(), entries.bytes()));
                entries
            }
        };
        let sent = (!entries.is_empty()).then(|| entries.last_index());
        let bytes = match shared {
            Some((_, _, bytes)) if sent.is_some() => *bytes,
            _ => 0,
        };
        progress.sent(sent, bytes, round, self.now);
        progress.sent_commit = progress.sent_commit.max(commit);
        let message = Message::AppendEntries {
            previous: LogId::new(term, previous),
            entries,
            commit,
        };
        self.send_with_causes(to, self.term, message, causes.clone());
        sent.map_or(is_missing, |sent| sent < last)
    }
}
