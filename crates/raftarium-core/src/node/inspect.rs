//! Read access to a node's state.

use crate::role::progress::Flow;
use crate::role::state::{Leader, RoleState};
use crate::{
    Config, Configuration, HaltReason, Index, InputId, Log, Node, NodeId, PeerStatus, ProgressState, Role,
    Snapshot, Status, Term, Timer, TransitionRecord,
};

impl Node {
    /// The id of this node.
    #[must_use]
    pub const fn id(&self) -> NodeId {
        self.config.id
    }

    /// The settings.
    #[must_use]
    pub const fn config(&self) -> &Config {
        &self.config
    }

    /// The current role.
    #[must_use]
    pub const fn role(&self) -> Role {
        self.state.role()
    }

    /// The current term.
    #[must_use]
    pub const fn term(&self) -> Term {
        self.term
    }

    /// The candidate that got this node's vote in the current term, or `None` if it has not voted.
    #[must_use]
    pub const fn vote(&self) -> Option<NodeId> {
        self.vote
    }

    /// The leader of the current term, if this node knows it. A leader returns its own id.
    #[must_use]
    pub fn leader(&self) -> Option<NodeId> {
        match &self.state {
            RoleState::Leader(_) => Some(self.config.id),
            RoleState::Follower(follower) => follower.leader.map(|(leader, _)| leader),
            RoleState::PreCandidate(_) | RoleState::Candidate(_) => None,
        }
    }

    /// The log, without entries that a snapshot replaced.
    #[must_use]
    pub const fn log(&self) -> &Log {
        &self.log
    }

    /// The last entry that this node knows to be committed.
    #[must_use]
    pub const fn commit_index(&self) -> Index {
        self.commit
    }

    /// The last entry on this node's disk.
    #[must_use]
    pub const fn durable_index(&self) -> Index {
        self.durable.last()
    }

    /// The last entry that the host has applied.
    #[must_use]
    pub const fn applied_index(&self) -> Index {
        self.applied
    }

    /// The current configuration: the latest one in the log, committed or not.
    #[must_use]
    pub const fn configuration(&self) -> &Configuration {
        &self.configuration
    }

    /// The latest snapshot that this node has taken or received. A received one may not be on disk yet.
    #[must_use]
    pub const fn snapshot(&self) -> Option<&Snapshot> {
        self.snapshot.as_ref()
    }

    /// Why this node has halted, if it has.
    #[must_use]
    pub const fn halted(&self) -> Option<HaltReason> {
        self.halted
    }

    /// Returns `true` if the host has paused this node.
    #[must_use]
    pub const fn is_paused(&self) -> bool {
        self.paused
    }

    /// The number of commands and the number of reads that this node has not answered yet. A leader also
    /// counts the reads that other nodes forwarded to it.
    #[must_use]
    pub fn open_requests(&self) -> (u32, u32) {
        let forwarded = match &self.state {
            RoleState::Leader(leader) => leader.reads.len(),
            RoleState::Follower(_) | RoleState::PreCandidate(_) | RoleState::Candidate(_) => 0,
        };
        (
            count(self.proposals.len() + self.forwarded.len()),
            count(self.reads.len() + forwarded),
        )
    }

    /// The id of the latest input or request that this node has accepted.
    #[must_use]
    pub const fn last_input(&self) -> InputId {
        self.inputs
    }

    /// The latest changes of role and membership since the start, oldest first.
    /// [`crate::Config::transitions_max`] limits their number.
    pub fn transitions(&self) -> impl DoubleEndedIterator<Item = &TransitionRecord> + ExactSizeIterator {
        self.transitions.kept.iter()
    }

    /// Returns a complete status, for example for a dashboard or a log file.
    #[must_use]
    pub fn status(&self) -> Status {
        let id = self.config.id;
        let (hard_state, last) = (self.hard_state(), self.log.last());
        let mut status = Status {
            now: self.now,
            input: self.inputs,
            role: self.role(),
            leader: self.leader(),
            base: self.log.base(),
            dropped: self.log.dropped(),
            durable: self.durable.last(),
            commit: self.commit,
            handed_out: self.handed_out,
            applied: self.applied,
            configuration_index: self.membership.index(),
            write_issued: self.durable.issued(),
            write_persisted: self.durable.persisted(),
            writes: count(self.durable.outstanding_count()),
            writes_since: self.durable.waits_since(),
            withheld: count(self.durable.withheld_count()),
            proposals: count(self.proposals.len()),
            forwards: count(self.forwarded.len()),
            loads: count(self.loads.len()),
            uncommitted_bytes: self.log.bytes_after(self.commit),
            reads: count(self.reads.len()),
            snapshot: self.snapshot.as_ref().map(|snapshot| snapshot.last),
            installing: self.installing.is_some(),
            paused: self.paused,
            halted: self.halted,
            ..Status::stopped(id, hard_state, last, self.configuration.clone())
        };
        if let Some(committed) = self.membership.committed() {
            status.configuration_committed = committed.clone();
        }
        if self.role() != Role::Leader && self.configuration.is_voter(id) {
            status.election_timer = Some(Timer {
                started: self.election_started,
                deadline: self.election_deadline(),
            });
        }
        match &self.state {
            RoleState::Follower(follower) => status.verified = follower.verified,
            RoleState::PreCandidate(campaign) | RoleState::Candidate(campaign) => {
                status.votes = campaign.answers().to_vec();
            }
            RoleState::Leader(leader) => self.leader_status(leader, &mut status),
        }
        status
    }

    fn leader_status(&self, leader: &Leader, status: &mut Status) {
        status.reads = status.reads.saturating_add(count(leader.reads.len()));
        status.transfer = leader.transfer.map(|transfer| transfer.to);
        status.transfer_deadline = leader.transfer.map(|transfer| transfer.deadline);
        status.quorum_deadline = self.config.check_quorum.then_some(leader.quorum_deadline);
        status.heartbeat_timer = Some(Timer {
            started: leader.heartbeat_started,
            deadline: leader.heartbeat_deadline,
        });
        let peers = leader.peers.iter().map(|peer| PeerStatus {
            peer: peer.id,
            matched: peer.progress.matched,
            next: peer.progress.next,
            pace: match peer.progress.pace {
                Flow::Probe { .. } => ProgressState::Probe,
                Flow::Stream(_) => ProgressState::Stream,
                Flow::Snapshot { upto } => ProgressState::Snapshot { upto },
            },
            inflight: count(peer.progress.inflight()),
            inflight_bytes: peer.progress.inflight_bytes(),
            heard: peer.progress.heard,
        });
        status.progress = peers.collect();
    }
}

fn count(length: usize) -> u32 {
    u32::try_from(length).unwrap_or(u32::MAX)
}
