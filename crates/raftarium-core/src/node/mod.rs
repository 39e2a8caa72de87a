//! The node: handles inputs and returns outputs.

mod inspect;
mod invariants;
mod lifecycle;
mod outbox;
mod reconfigure;
pub(crate) mod recovery;
#[cfg(feature = "serde")]
mod serialize;

pub use invariants::Violation;

use crate::client::forwarding::ForwardedProposals;
use crate::client::proposals::Proposals;
use crate::client::reads::Reads;
use crate::event::transition::Transitions;
use crate::log::cache::Loads;
use crate::log::persistence::PersistenceState;
use crate::membership::history::Membership;
use crate::role::lease::Promises;
use crate::role::state::RoleState;
use crate::snapshot::PendingInstall;
use crate::{
    AppendSource, Causes, Config, Configuration, Envelope, HaltReason, HardState, Index, Input, InputError,
    InputId, Instant, Log, LogId, Micros, NodeId, Output, Payload, ProposeError, Role, RoleReason, Snapshot,
    Term, Ticket, WriteId,
};
use alloc::collections::VecDeque;
use core::mem;

/// A node of a Raft cluster.
///
/// Pass inputs to [`Node::handle`], carry out the outputs of [`Node::poll_output`], and pass
/// [`Input::Timeout`] at [`Node::deadline`]. The [crate documentation](crate) has an example.
///
/// A clone behaves exactly like the original if it gets the same inputs.
///
/// With the feature `serde`, a node can be serialized, for example to replay only a part of a run. The
/// deserialized node behaves exactly like the original, too. Poll all outputs first, or serialization fails.
/// Use a format that names fields, such as MessagePack or CBOR, so that later versions can read it.
#[derive(Clone)]
pub struct Node {
    pub(crate) config: Config,
    /// The latest configuration in the log, committed or not.
    pub(crate) configuration: Configuration,
    pub(crate) membership: Membership,
    /// The time of the latest input. It stays the same if the host passes an earlier time.
    pub(crate) now: Instant,
    /// The number of the latest input.
    pub(crate) inputs: InputId,
    /// The input that this node is handling, as the cause of new outputs. Empty if events are off.
    pub(crate) causes: Causes,
    /// `currentTerm` in figure 2.
    pub(crate) term: Term,
    /// `votedFor` in figure 2.
    pub(crate) vote: Option<NodeId>,
    /// `log[]` in figure 2.
    pub(crate) log: Log,
    /// The latest snapshot that this node has taken or received.
    pub(crate) snapshot: Option<Snapshot>,
    pub(crate) installing: Option<PendingInstall>,
    pub(crate) durable: PersistenceState,
    /// `commitIndex` in figure 2.
    pub(crate) commit: Index,
    /// The inputs that led to the latest commit.
    pub(crate) commit_causes: Causes,
    /// The last entry that the host was asked to apply.
    pub(crate) handed_out: Index,
    /// `lastApplied` in figure 2.
    pub(crate) applied: Index,
    pub(crate) state: RoleState,
    pub(crate) election_timeout: Micros,
    pub(crate) election_started: Instant,
    pub(crate) timeouts_drawn: u64,
    pub(crate) proposals: Proposals,
    pub(crate) loads: Loads,
    pub(crate) reads: Reads,
    pub(crate) forwarded: ForwardedProposals,
    pub(crate) started: Instant,
    /// When this node last heard from a leader, or was leader itself.
    pub(crate) leader_seen: Instant,
    pub(crate) promises: Promises,
    /// `true` if a candidate with an older log has asked for this node's vote since the last message from a
    /// leader. That candidate may be unable to win without this vote, so this node may campaign itself.
    pub(crate) counted_as_voter: bool,
    pub(crate) paused: bool,
    pub(crate) halted: Option<HaltReason>,
    pub(crate) transitions: Transitions,
    pub(crate) outbox: VecDeque<(Output, Causes)>,
    /// The inputs that cause the next [`Node::flush`]. Empty if events are off.
    pub(crate) flush_causes: Causes,
    /// `true` if [`Node::flush`] must run when all other outputs are polled. `flush_causes` does not show
    /// this, because it stays empty if events are off.
    pub(crate) needs_flush: bool,
    #[cfg(feature = "mutants")]
    pub(crate) edits: crate::edits::node::Edits,
}

impl Node {
    /// Handles one input. Call [`Node::poll_output`] afterwards.
    ///
    /// # Errors
    /// The node has ignored an invalid input. See [`InputError`].
    #[allow(clippy::wildcard_enum_match_arm, reason = "the next function names the rest")]
    #[inline(always)]
    pub fn handle(&mut self, now: Instant, input: Input) -> Result<(), InputError> {
        self.check_alive().map_err(|why| InputError::Halted { why })?;
        match input {
            Input::Message(envelope) => {
                self.check_envelope(&envelope)?;
                self.begin_input(now);
                self.on_message(envelope);
            }
            Input::Persisted { upto } => {
                self.check_persisted(upto)?;
                // On a follower, a completed write leads neither to another write nor to appends, so it needs
                // no flush.
                if let RoleState::Follower(_) = self.state {
                    self.begin_completion(now);
                } else {
                    self.begin_input(now);
                }
                self.on_persisted(upto);
            }
            Input::Applied { upto } => {
                self.check_applied(upto)?;
                self.begin_completion(now);
                self.on_applied(upto);
            }
            // The other inputs are less frequent. Matching them in this function would slow down every
            // commit.
            rare_input => self.handle_rare_input(now, rare_input)?,
        }
        self.hand_out();
        Ok(())
    }

    /// Handles the less frequent inputs. They have a separate function, because a smaller [`Node::handle`]
    /// makes commits faster.
    #[inline(never)]
    fn handle_rare_input(&mut self, now: Instant, input: Input) -> Result<(), InputError> {
        self.check_rare_input(now, &input)?;
        self.begin_input(now);
        match input {
            Input::Timeout => self.on_timeout(),
            Input::SnapshotTaken { upto } => self.on_snapshot_taken(upto),
            Input::Compact { upto } => self.on_compact(upto),
            Input::SnapshotSent { to, arrived } => self.on_snapshot_sent(to, arrived),
            Input::Unreachable { peer } => self.on_unreachable(peer),
            Input::PersistFailed => self.halt(HaltReason::DiskFailed),
            Input::ForgetLeader => self.forget_leader(),
            Input::Reconfigure(config) => self.reconfigure(*config),
            Input::Pause => self.pause(),
            Input::Resume => self.resume(),
            Input::Stop => self.halt(HaltReason::Stopped),
            Input::Campaign => self.campaign(RoleReason::Asked),
            Input::EntriesLoaded { id, entries } => self.on_loaded(id, entries),
            Input::Message(_) | Input::Persisted { .. } | Input::Applied { .. } => {}
        }
        Ok(())
    }

    /// Called when a timer has expired.
    fn on_timeout(&mut self) {
        if self.paused {
            return;
        }
        self.give_up_forwarded();
        self.give_up_reads();
        self.give_up_answers();
        if self.role() == Role::Leader {
            self.on_leader_timeout();
        } else {
            self.check_election_timer();
        }
    }

    /// Proposes a command for the log. The answer arrives as [`Output::Reply`] with `ticket`.
    ///
    /// # Errors
    /// This node is not the leader, the command is too long, or there are too many uncommitted entries. See
    /// [`ProposeError`].
    pub fn propose(&mut self, now: Instant, ticket: Ticket, command: &[u8]) -> Result<LogId, ProposeError> {
        self.check_proposal(command)?;
        self.begin_input(now);
        let id = self.append_own(Payload::Command(command), AppendSource::Proposal);
        self.proposals.open(id, ticket);
        Ok(id)
    }

    /// Checks that a command is not too long, and that this node is neither halted nor paused.
    pub(crate) fn check_command(&self, command: &[u8]) -> Result<(), ProposeError> {
        let most = self.config.command_bytes_max;
        if command.len() > most as usize {
            return Err(ProposeError::CommandTooLong {
                bytes: command.len(),
                most,
            });
        }
        self.check_alive().map_err(|why| ProposeError::Halted { why })?;
        if self.paused {
            return Err(ProposeError::Paused);
        }
        Ok(())
    }

    /// Checks that this node is a leader that can append this command.
    pub(crate) fn check_proposal(&self, command: &[u8]) -> Result<(), ProposeError> {
        self.check_command(command)?;
        let RoleState::Leader(leader) = &self.state else {
            return Err(ProposeError::NotLeader { hint: self.leader() });
        };
        if let Some(transfer) = leader.transfer {
            return Err(ProposeError::Transferring { to: transfer.to });
        }
        let (uncommitted, most) = (
            self.log.bytes_after(self.commit),
            self.config.uncommitted_bytes_max,
        );
        // Such a leader can commit nothing, so it must accept a command however much is uncommitted.
        if self.lacks_entry_of_term() {
            return Ok(());
        }
        if uncommitted > 0 && uncommitted.saturating_add(command.len() as u64) > most {
            return Err(ProposeError::Throttled { uncommitted, most });
        }
        // Empty commands do not count towards the limit in bytes, so limit the number of entries as well.
        let entries = self.log.last().index.since(self.commit);
        if entries >= Config::entries_within(most) {
            let uncommitted = entries.saturating_mul(Config::ENTRY_BYTES).max(uncommitted);
            return Err(ProposeError::Throttled { uncommitted, most });
        }
        Ok(())
    }

    /// Returns the next action for the host, with the inputs that led to it, or `None` if there is nothing
    /// left to do.
    pub fn poll_output(&mut self) -> Option<(Output, Causes)> {
        if self.needs_flush && self.outbox.is_empty() {
            self.needs_flush = false;
            self.flush();
        }
        self.outbox.pop_front()
    }

    /// Returns when to call [`Node::handle`] with [`Input::Timeout`], unless another input comes first.
    /// Returns `None` if no timer is running.
    ///
    /// The deadline may have passed already. With very long timeouts it is as late as `Instant(u64::MAX)`, so
    /// use checked arithmetic to convert it to the host's clock.
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        if self.halted.is_some() || self.paused {
            return None;
        }
        if let RoleState::Leader(leader) = &self.state {
            return Some(self.leader_deadline(leader));
        }
        let waits = [
            self.may_campaign().then(|| self.election_deadline()),
            self.forwarded.deadline(),
            self.reads.deadline(),
            self.answers_deadline(),
        ];
        waits.into_iter().flatten().min()
    }

    fn check_envelope(&self, envelope: &Envelope) -> Result<(), InputError> {
        let (node, cluster) = (self.config.id, self.config.cluster);
        if envelope.cluster != cluster {
            return Err(InputError::ForeignCluster {
                theirs: envelope.cluster,
                ours: cluster,
            });
        }
        if envelope.to != node {
            return Err(InputError::Misaddressed {
                to: envelope.to,
                node,
            });
        }
        if envelope.from == NodeId::ZERO || envelope.from == node {
            return Err(InputError::BadSender { from: envelope.from });
        }
        Ok(())
    }

    fn check_persisted(&self, upto: WriteId) -> Result<(), InputError> {
        let issued = self.durable.issued();
        if upto > issued {
            return Err(InputError::UnknownWrite { upto, issued });
        }
        Ok(())
    }

    fn check_applied(&self, upto: Index) -> Result<(), InputError> {
        let handed_out = self.handed_out;
        if upto > handed_out {
            return Err(InputError::NotHandedOut { upto, handed_out });
        }
        Ok(())
    }

    fn check_rare_input(&self, now: Instant, input: &Input) -> Result<(), InputError> {
        let node = self.config.id;
        match input {
            Input::SnapshotTaken { upto } => self.check_snapshot_taken(*upto),
            Input::Compact { upto } => self.check_compact(*upto),
            // Forgetting the leader would break this node's promise to vote for no other node, on which the
            // leader's lease depends.
            Input::ForgetLeader if self.config.lease_reads => Err(InputError::LeasePromised),
            Input::EntriesLoaded { id, entries } => self.check_loaded(*id, entries),
            Input::Campaign if self.paused => Err(InputError::Paused),
            Input::Campaign if self.role() == Role::Leader => Err(InputError::AlreadyLeader),
            Input::Campaign if !self.may_campaign() => Err(InputError::NotAVoter { node }),
            // A candidate votes for itself, which would break its promise to the leader.
            Input::Campaign if self.lease_forbids_campaign(now) => Err(InputError::LeasePromised),
            Input::Message(_)
            | Input::Persisted { .. }
            | Input::Applied { .. }
            | Input::Timeout
            | Input::SnapshotSent { .. }
            | Input::Unreachable { .. }
            | Input::PersistFailed
            | Input::ForgetLeader
            | Input::Pause
            | Input::Resume
            | Input::Stop
            | Input::Campaign => Ok(()),
            Input::Reconfigure(config) => self.check_config(config).map_err(InputError::Config),
        }
    }

    /// Called before this node handles an input that may cause a write or messages to followers.
    #[inline]
    pub(crate) fn begin_input(&mut self, now: Instant) {
        self.begin_completion(now);
        self.request_flush();
    }

    /// Records the time and the number of an input. Inputs that may cause a write or messages to followers
    /// need [`Node::begin_input`] instead. If the host passes an earlier time than before, the node keeps the
    /// later one.
    #[inline]
    fn begin_completion(&mut self, now: Instant) {
        self.now = self.now.max(now);
        self.inputs = self.inputs.next();
        if self.config.events {
            self.causes = Causes::of(self.inputs);
        }
    }

    #[inline]
    pub(crate) fn request_flush(&mut self) {
        self.needs_flush = true;
        if self.config.events {
            self.flush_causes = mem::take(&mut self.flush_causes).and(self.inputs);
        }
    }

    /// Creates the next write and the messages to followers. One flush covers all inputs since the previous
    /// flush, so a busy node batches automatically.
    fn flush(&mut self) {
        let causes = mem::take(&mut self.flush_causes);
        if !self.durable.is_clean(self.hard_state(), &self.log) {
            self.write(&causes);
        }
        if let (RoleState::Leader(_), false) = (&self.state, self.paused) {
            self.replicate(&causes);
            self.send_read_round();
            self.step_down_if_removed();
        }
        self.drop_loaded();
    }

    fn write(&mut self, causes: &Causes) {
        self.log.seal();
        let (hard_state, before) = (self.hard_state(), self.durable.issued());
        while let Some(write) = self
            .durable
            .next_write(self.now, hard_state, &self.log, &self.config.rules)
        {
            self.output(Output::Persist(write), causes.clone());
        }
        self.durable.issued_all_since(before);
    }

    #[inline(always)]
    fn on_persisted(&mut self, upto: WriteId) {
        self.durable.completed(upto);
        self.release_saved();
        self.install_if_saved();
        self.on_own_vote_saved();
        self.on_own_log_saved();
    }

    pub(crate) const fn hard_state(&self) -> HardState {
        HardState {
            term: self.term,
            vote: self.vote,
        }
    }
}
