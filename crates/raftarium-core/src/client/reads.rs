//! Reads: linearizable queries that need no log entry (§8; dissertation §6.4).
//!
//! The answer to a read is an index: a state machine that has applied all entries up to it may serve the
//! read. The leader uses its commit index. Then it sends a round of heartbeats, and waits until a majority
//! has answered, which proves that it is still leader. With a lease this round is unnecessary, but leases
//! depend on clocks.

use crate::random::mix;
use crate::role::state::RoleState;
use crate::{
    Causes, DropReason, Index, Instant, Message, MessageKind, Node, NodeId, Outcome, Output, ReadError, Role,
    Round, Ticket,
};
use alloc::collections::VecDeque;

/// The client or follower that requested a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) enum Requester {
    Client(Ticket),
    Follower { node: NodeId, name: u64 },
}

/// A read on the leader that is not confirmed by a majority yet.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct PendingRead {
    pub(crate) requester: Requester,
    /// The commit index to answer with, and the round of heartbeats that confirms it. `None` until an entry
    /// of the leader's own term is committed: before that, the commit index may be too low.
    pub(crate) confirmation: Option<(Index, Round)>,
    pub(crate) causes: Causes,
}

/// A read that this follower has forwarded to its leader.
#[derive(Clone, Copy, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct ForwardedRead {
    pub(crate) name: u64,
    pub(crate) ticket: Ticket,
    /// When this node last sent the request to the leader.
    pub(crate) at: Instant,
    /// If the read has no answer by this time, it fails. Without this limit, a node that may not campaign
    /// could wait forever for a leader.
    pub(crate) deadline: Instant,
}

/// The reads that a leader has to confirm, oldest first.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct LeaderReads {
    pub(crate) waiting: VecDeque<PendingRead>,
    /// `true` if the leader must send a round of heartbeats with its next messages.
    pub(crate) round_wanted: bool,
}

/// Client reads that this node has forwarded to its leader, and confirmed reads that it has not answered yet.
/// A leader's unconfirmed reads are in [`LeaderReads`].
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct Reads {
    pub(crate) forwarded: VecDeque<ForwardedRead>,
    pub(crate) ids_drawn: u64,
    /// Confirmed reads that wait until this node has applied enough entries.
    pub(crate) confirmed: VecDeque<(Index, Ticket, Causes)>,
}

impl Reads {
    pub(crate) fn len(&self) -> usize {
        self.forwarded.len() + self.confirmed.len()
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.forwarded.front().map(|asked| asked.deadline)
    }
}

impl LeaderReads {
    pub(crate) fn len(&self) -> usize {
        self.waiting.len()
    }
}

/// Makes read ids differ from other random numbers with the same seed. An id must be unique even across
/// restarts: otherwise a late confirmation of an old read would confirm a new one.
const READ_ID: u64 = 0x7265_6164_5f6e_616d;

impl Node {
    /// Requests a linearizable read. The answer arrives as [`Output::Reply`] with `ticket`:
    /// [`Outcome::Readable`] when this node's state machine may serve the read, or [`Outcome::ReadFailed`].
    ///
    /// # Errors
    /// This node knows no leader, is paused or has halted. See [`ReadError`].
    pub fn read(&mut self, now: Instant, ticket: Ticket) -> Result<(), ReadError> {
        self.check_alive().map_err(|why| ReadError::Halted { why })?;
        if self.paused {
            return Err(ReadError::Paused);
        }
        let leader = match &self.state {
            RoleState::Leader(_) => None,
            RoleState::Follower(follower) => Some(
                follower
                    .leader
                    .map(|(leader, _)| leader)
                    .ok_or(ReadError::NoLeader)?,
            ),
            RoleState::PreCandidate(_) | RoleState::Candidate(_) => return Err(ReadError::NoLeader),
        };
        self.begin_input(now);
        if leader.is_some() && !self.config.rules.followers_ask_leader_for_reads() {
            self.confirm(Requester::Client(ticket), self.commit, self.causes.clone());
        } else if let Some(leader) = leader {
            let family = mix(mix(self.config.seed, READ_ID), u64::from(self.config.id.0));
            let name = mix(family, self.reads.ids_drawn);
            self.reads.ids_drawn += 1;
            let (at, deadline) = (self.now, self.now.plus(self.config.election_timeout_max));
            self.reads.forwarded.push_back(ForwardedRead {
                name,
                ticket,
                at,
                deadline,
            });
            self.send(leader, self.term, Message::ReadIndex { name });
        } else {
            self.start_read(Requester::Client(ticket));
        }
        Ok(())
    }

    pub(crate) fn on_read_index(&mut self, node: NodeId, name: u64) {
        if self.role() == Role::Leader {
            self.start_read(Requester::Follower { node, name });
        } else {
            self.drop_message(
                MessageKind::ReadIndex,
                node,
                DropReason::NotAsked { role: self.role() },
            );
        }
    }

    fn start_read(&mut self, requester: Requester) {
        let (causes, commit) = (self.causes.clone(), self.commit);
        let is_current = self.commit_is_current();
        if is_current && (self.lease_holds() || !self.config.rules.reads_ask_a_majority()) {
            self.confirm(requester, commit, causes);
            return;
        }
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        // The follower has repeated a request that is still waiting for its answer, so do not add it twice.
        if matches!(requester, Requester::Follower { .. })
            && leader
                .reads
                .waiting
                .iter()
                .any(|read| read.requester == requester)
        {
            return;
        }
        // §8: only heartbeats sent after the read arrived prove that this node is still leader.
        let round = if self.config.rules.reads_count_own_round() {
            leader.round().next()
        } else {
            leader.round()
        };
        let confirmation = is_current.then_some((commit, round));
        leader.reads.round_wanted |= confirmation.is_some();
        leader.reads.waiting.push_back(PendingRead {
            requester,
            confirmation,
            causes,
        });
        self.confirm_reads();
    }

    /// Starts the reads that had to wait until an entry of the leader's own term was committed.
    pub(crate) fn start_waiting_reads(&mut self) {
        if !matches!(&self.state, RoleState::Leader(leader) if leader.reads.len() > 0)
            || !self.commit_is_current()
        {
            return;
        }
        let commit = self.commit;
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        let round = leader.round().next();
        for read in leader
            .reads
            .waiting
            .iter_mut()
            .filter(|read| read.confirmation.is_none())
        {
            read.confirmation = Some((commit, round));
            leader.reads.round_wanted = true;
        }
        self.confirm_reads();
    }

    /// Returns `true` if an entry of the leader's own term is committed. Then its commit index includes all
    /// entries that earlier leaders committed.
    fn commit_is_current(&self) -> bool {
        self.log.term_at(self.commit) == Some(self.term) || !self.config.rules.reads_wait_for_own_term()
    }

    /// Sends one round of heartbeats for all reads that arrived since the previous round.
    pub(crate) fn send_read_round(&mut self) {
        if let RoleState::Leader(leader) = &mut self.state
            && core::mem::take(&mut leader.reads.round_wanted)
        {
            self.send_heartbeats();
        }
    }

    /// Confirms each read for which a majority has replied to the round of heartbeats.
    pub(crate) fn confirm_reads(&mut self) {
        let RoleState::Leader(leader) = &self.state else {
            return;
        };
        if leader.reads.waiting.is_empty() {
            return;
        }
        let own = self.config.id;
        let (round, peers) = (leader.round(), leader);
        let answered = |voter| {
            if voter == own {
                round.next()
            } else {
                peers.answered(voter)
            }
        };
        let confirmed = self.configuration.round_reached(answered, &self.config.rules);
        loop {
            let RoleState::Leader(leader) = &mut self.state else {
                return;
            };
            let front = leader.reads.waiting.front().and_then(|read| read.confirmation);
            let Some((index, _)) = front.filter(|(_, round)| *round <= confirmed) else {
                return;
            };
            let Some(PendingRead {
                requester, causes, ..
            }) = leader.reads.waiting.pop_front()
            else {
                return;
            };
            self.confirm(requester, index, causes);
        }
    }

    fn confirm(&mut self, requester: Requester, index: Index, causes: Causes) {
        let causes = self.and_current_input(causes);
        match requester {
            Requester::Client(ticket) => {
                self.reads.confirmed.push_back((index, ticket, causes));
                self.answer_reads();
            }
            Requester::Follower { node, name } => {
                self.send_with_causes(node, self.term, Message::ReadIndexReply { name, index }, causes);
            }
        }
    }

    pub(crate) fn on_read_index_reply(&mut self, from: NodeId, name: u64, index: Index) {
        let position = self.reads.forwarded.iter().position(|asked| asked.name == name);
        let Some(ForwardedRead { ticket, .. }) =
            position.and_then(|position| self.reads.forwarded.remove(position))
        else {
            self.drop_message(MessageKind::ReadIndexReply, from, DropReason::Overtaken);
            return;
        };
        self.reads
            .confirmed
            .push_back((index, ticket, self.causes.clone()));
        self.answer_reads();
    }

    /// Repeats read requests that may have been lost, at most once per heartbeat interval. Without this
    /// limit, read requests and heartbeats would trigger each other endlessly.
    pub(crate) fn repeat_reads(&mut self, leader: NodeId) {
        let (now, interval) = (self.now, self.config.heartbeat_interval);
        for position in 0..self.reads.forwarded.len() {
            let asked = &mut self.reads.forwarded[position];
            if now.since(asked.at) < interval {
                continue;
            }
            asked.at = now;
            let name = asked.name;
            self.send(leader, self.term, Message::ReadIndex { name });
        }
    }

    pub(crate) fn give_up_reads(&mut self) {
        let now = self.now;
        while let Some(asked) = self.reads.forwarded.pop_front_if(|asked| asked.deadline <= now) {
            self.output(
                Output::Reply(asked.ticket, Outcome::ReadFailed),
                self.causes.clone(),
            );
        }
    }

    /// Answers the confirmed reads that this node's state machine may serve.
    pub(crate) fn answer_reads(&mut self) {
        let applied = self.applied;
        let mut position = 0;
        while position < self.reads.confirmed.len() {
            if self.reads.confirmed[position].0 > applied && self.config.rules.reads_wait_for_apply() {
                position += 1;
            } else if let Some((index, ticket, causes)) = self.reads.confirmed.remove(position) {
                let causes = self.and_current_input(causes);
                self.output(Output::Reply(ticket, Outcome::Readable(index)), causes);
            }
        }
    }

    /// Fails the confirmed reads that need the entry at `first` or a later one.
    pub(crate) fn fail_confirmed_reads(&mut self, first: Index) {
        let waiting = core::mem::take(&mut self.reads.confirmed);
        for (index, ticket, causes) in waiting {
            if index >= first {
                let causes = self.and_current_input(causes);
                self.output(Output::Reply(ticket, Outcome::ReadFailed), causes);
            } else {
                self.reads.confirmed.push_back((index, ticket, causes));
            }
        }
    }

    /// Fails all requests that only the old leader could have answered.
    pub(crate) fn fail_requests(&mut self) {
        self.fail_forwarded();
        let mut failed = VecDeque::new();
        if let RoleState::Leader(leader) = &mut self.state {
            let waiting = core::mem::take(&mut leader.reads.waiting);
            failed.extend(waiting.into_iter().filter_map(|read| match read.requester {
                Requester::Client(ticket) => Some(ticket),
                Requester::Follower { .. } => None,
            }));
        }
        failed.extend(self.reads.forwarded.drain(..).map(|asked| asked.ticket));
        for ticket in failed {
            self.output(Output::Reply(ticket, Outcome::ReadFailed), self.causes.clone());
        }
    }
}
