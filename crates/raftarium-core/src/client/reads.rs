//! Reads: linearizable queries that need no log entry (§8; dissertation §6.4).
//!
//! The answer to a read is an index: a state machine that has applied all entries up to it may serve the
//! read. The leader uses its commit index. Then it sends a round of heartbeats, and waits until a majority
//! has answered, which proves that it is still leader. With a lease this round is unnecessary, but leases
//! depend on clocks.

use crate::random::{mix, unmix};
use crate::role::state::RoleState;
use crate::{
    Causes, Config, DropReason, Index, Instant, Message, MessageKind, Node, NodeId, Outcome, Output,
    ReadError, Role, Round, Ticket,
};
use alloc::collections::{BTreeSet, VecDeque};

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
    /// The followers' reads in `waiting`, to recognize repeated requests.
    #[cfg_attr(feature = "serde", serde(skip))]
    pub(crate) forwarded: BTreeSet<(NodeId, u64)>,
}

/// Client reads that this node has forwarded to its leader, and confirmed reads that it has not answered yet.
/// A leader's unconfirmed reads are in [`LeaderReads`].
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct Reads {
    /// In the order of their numbers.
    pub(crate) forwarded: VecDeque<ForwardedRead>,
    /// The number of the next forwarded read. Its name is computed from this number.
    pub(crate) ids_drawn: u64,
    /// Confirmed reads that wait until this node has applied enough entries.
    pub(crate) confirmed: VecDeque<(Index, Ticket, Causes)>,
    /// No read in `forwarded` was last sent before this time, so most heartbeats need not search them.
    #[cfg_attr(feature = "serde", serde(skip))]
    pub(crate) oldest_sent: Instant,
    /// The highest index in `confirmed`, or 0 if it is empty.
    #[cfg_attr(feature = "serde", serde(skip))]
    pub(crate) highest: Index,
}

impl Reads {
    /// The first number depends on the time, so that names differ after a restart even if the host has kept
    /// the seed. It is below 2^62, so counting cannot overflow.
    pub(crate) fn starting_at(now: Instant) -> Self {
        Self {
            ids_drawn: mix(READ_ID_SALT, now.0) >> 2,
            ..Self::default()
        }
    }

    fn wait_for_apply(&mut self, index: Index, ticket: Ticket, causes: Causes) {
        self.highest = self.highest.max(index);
        self.confirmed.push_back((index, ticket, causes));
    }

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
const READ_ID_SALT: u64 = 0x7265_6164_5f6e_616d;

impl Node {
    /// Requests a linearizable read. The answer arrives as [`Output::Reply`] with `ticket`:
    /// [`Outcome::Readable`] when this node's state machine may serve the read, or [`Outcome::ReadFailed`].
    ///
    /// A follower forwards the read to its leader. This is linearizable only if the follower gets a new
    /// [`Config::seed`] at every start.
    ///
    /// # Errors
    /// This node knows no leader, is paused, has halted, or is a follower with too many unanswered reads. See
    /// [`ReadError`].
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
        let most = Config::FORWARDED_READS_MAX;
        if leader.is_some() && self.reads.len() >= most as usize {
            return Err(ReadError::TooManyForwarded { most });
        }
        self.begin_input(now);
        if leader.is_some() && !self.config.rules.followers_ask_leader_for_reads() {
            self.confirm(Requester::Client(ticket), self.commit, self.causes.clone());
        } else if let Some(leader) = leader {
            let name = mix(self.read_seed(), self.reads.ids_drawn);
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

    fn read_seed(&self) -> u64 {
        mix(mix(self.config.seed, READ_ID_SALT), u64::from(self.config.id.0))
    }

    /// Computes the fields that are not serialized.
    #[cfg(feature = "serde")]
    pub(crate) fn restore_derived_read_state(&mut self) {
        let indexes = self.reads.confirmed.iter().map(|(index, ..)| *index);
        self.reads.highest = indexes.max().unwrap_or_default();
        if let RoleState::Leader(leader) = &mut self.state {
            for read in &leader.reads.waiting {
                if let Requester::Follower { node, name } = read.requester {
                    leader.reads.forwarded.insert((node, name));
                }
            }
        }
    }

    #[inline(never)]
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
        self.append_no_op_once();
        let (causes, commit) = (self.causes.clone(), self.commit);
        let is_current = self.commit_is_current();
        if is_current && (self.lease_holds() || !self.config.rules.reads_ask_a_majority()) {
            self.confirm(requester, commit, causes);
            return;
        }
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        if let Requester::Follower { node, name } = requester {
            // A follower gives up after an election timeout and can then forward new reads, so its own limit
            // does not protect a leader that cannot confirm any.
            let most = (Config::FORWARDED_READS_MAX as usize).saturating_mul(leader.peers.len().max(1));
            if leader.reads.forwarded.len() >= most {
                self.drop_message(MessageKind::ReadIndex, node, DropReason::TooManyReads);
                return;
            }
            // The follower has repeated a request that is still waiting for its answer.
            if !leader.reads.forwarded.insert((node, name)) {
                return;
            }
        }
        // §8: only heartbeats sent after the read arrived prove that this node is still leader.
        let mut round = leader.round().next();
        if_off!(self.reads_count_own_round => round = leader.round());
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
        let latest_first = leader.reads.waiting.iter_mut().rev();
        for read in latest_first.take_while(|read| read.confirmation.is_none()) {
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
            if let Requester::Follower { node, name } = requester {
                leader.reads.forwarded.remove(&(node, name));
            }
            self.confirm(requester, index, causes);
        }
    }

    fn confirm(&mut self, requester: Requester, index: Index, causes: Causes) {
        let causes = self.and_current_input(causes);
        match requester {
            Requester::Client(ticket) => self.answer_when_applied(index, ticket, causes),
            Requester::Follower { node, name } => {
                self.send_with_causes(node, self.term, Message::ReadIndexReply { name, index }, causes);
            }
        }
    }

    #[inline(never)]
    pub(crate) fn on_read_index_reply(&mut self, from: NodeId, name: u64, index: Index) {
        let (seed, forwarded) = (self.read_seed(), &mut self.reads.forwarded);
        let position = forwarded.binary_search_by_key(&unmix(seed, name), |asked| unmix(seed, asked.name));
        let Some(ForwardedRead { ticket, .. }) =
            position.ok().and_then(|position| forwarded.remove(position))
        else {
            self.drop_message(MessageKind::ReadIndexReply, from, DropReason::Overtaken);
            return;
        };
        self.answer_when_applied(index, ticket, self.causes.clone());
    }

    /// Repeats read requests that may have been lost, at most once per heartbeat interval. Without this
    /// limit, read requests and heartbeats would trigger each other endlessly.
    pub(crate) fn repeat_reads(&mut self, leader: NodeId) {
        let (now, interval) = (self.now, self.config.heartbeat_interval);
        if now.since(self.reads.oldest_sent) < interval {
            return;
        }
        self.reads.oldest_sent = now;
        for position in 0..self.reads.forwarded.len() {
            let asked = &mut self.reads.forwarded[position];
            if now.since(asked.at) < interval {
                self.reads.oldest_sent = self.reads.oldest_sent.min(asked.at);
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

    /// Answers a confirmed read, or keeps it until the state machine has applied the entry at `index`.
    fn answer_when_applied(&mut self, index: Index, ticket: Ticket, causes: Causes) {
        if index > self.applied && self.config.rules.reads_wait_for_apply() {
            self.reads.wait_for_apply(index, ticket, causes);
        } else {
            let causes = self.and_current_input(causes);
            self.output(Output::Reply(ticket, Outcome::Readable(index)), causes);
        }
    }

    /// Answers the confirmed reads that this node's state machine may serve.
    pub(crate) fn answer_reads(&mut self) {
        self.reads.highest = Index::ZERO;
        for _ in 0..self.reads.confirmed.len() {
            if let Some((index, ticket, causes)) = self.reads.confirmed.pop_front() {
                self.answer_when_applied(index, ticket, causes);
            }
        }
    }

    /// Fails the confirmed reads that need the entry at `first` or a later one.
    pub(crate) fn fail_confirmed_reads(&mut self, first: Index) {
        self.reads.highest = Index::ZERO;
        for (index, ticket, causes) in core::mem::take(&mut self.reads.confirmed) {
            if index >= first {
                let causes = self.and_current_input(causes);
                self.output(Output::Reply(ticket, Outcome::ReadFailed), causes);
            } else {
                self.reads.wait_for_apply(index, ticket, causes);
            }
        }
    }

    /// Fails all requests that only the old leader could have answered.
    pub(crate) fn fail_requests(&mut self) {
        self.fail_forwarded();
        let mut failed = VecDeque::new();
        if let RoleState::Leader(leader) = &mut self.state {
            let waiting = core::mem::take(&mut leader.reads).waiting;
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
