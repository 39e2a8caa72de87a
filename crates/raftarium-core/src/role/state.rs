//! The state of each role (figure 2). It is dropped when the role changes.

use crate::client::forwarding::ReceivedProposals;
use crate::client::reads::LeaderReads;
use crate::event::transition::Transitioned;
use crate::role::progress::Progress;
use crate::{Event, Index, InputId, Instant, Node, NodeId, Role, RoleReason, Round, WriteId};
use alloc::collections::VecDeque;
use alloc::vec::Vec;

/// A node's role with its state.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) enum RoleState {
    Follower(Follower),
    PreCandidate(Campaign),
    Candidate(Campaign),
    Leader(Leader),
}

impl RoleState {
    pub(crate) const fn role(&self) -> Role {
        match self {
            Self::Follower(_) => Role::Follower,
            Self::PreCandidate(_) => Role::PreCandidate,
            Self::Candidate(_) => Role::Candidate,
            Self::Leader(_) => Role::Leader,
        }
    }
}

impl Node {
    pub(crate) fn change_role(&mut self, state: RoleState, why: RoleReason) {
        let (from, to, term) = (self.state.role(), state.role(), self.term);
        self.state = state;
        self.record(Transitioned::Role { from, to, why });
        self.emit(|| Event::RoleChanged { from, to, term, why });
    }
}

#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct Follower {
    /// The leader of the current term, and when its last message arrived.
    pub(crate) leader: Option<(NodeId, Instant)>,
    /// The last entry that is known to match the leader's log. Later entries may still be overwritten, so
    /// this node does not commit them, even if the leader's commit index is higher.
    pub(crate) verified: Index,
}

/// The state of a candidate or pre-candidate.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct Campaign {
    /// The first answer of each voter. Later ones are duplicates.
    pub(crate) answers: Vec<(NodeId, bool)>,
    /// The pending write that saves this node's own vote, or `None` once it is on disk. The candidate must
    /// not win earlier: it could crash, forget its vote, and win the same term again with a different log.
    pub(crate) own_vote: Option<WriteId>,
}

impl Campaign {
    pub(crate) fn answers(&self) -> &[(NodeId, bool)] {
        &self.answers
    }

    pub(crate) fn answer_of(&self, node: NodeId) -> Option<bool> {
        self.answers
            .iter()
            .find(|(from, _)| *from == node)
            .map(|(_, granted)| *granted)
    }

    #[allow(
        clippy::cast_possible_truncation,
        reason = "a configuration has at most 255 voters"
    )]
    pub(crate) fn count(&self, granted: bool) -> u32 {
        self.answers
            .iter()
            .filter(|(_, answer)| *answer == granted)
            .count() as u32
    }
}

#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Leader {
    /// The other members, ascending by id.
    pub(crate) peers: Vec<Peer>,
    /// The latest round of heartbeats.
    pub(crate) round: Round,
    pub(crate) heartbeat_started: Instant,
    pub(crate) heartbeat_deadline: Instant,
    /// When to check that the leader still reaches a majority.
    pub(crate) quorum_deadline: Instant,
    /// The index in the latest [`crate::Event::CommitHeldBack`], so that each entry is reported only once.
    pub(crate) held_back: Index,
    /// The last entry on the leader's own disk.
    pub(crate) saved: Index,
    /// The input that reported that the entries up to `saved` are on disk.
    pub(crate) saved_by: InputId,
    /// When recent rounds of heartbeats were sent, oldest first. See [`Leader::record_round`].
    pub(crate) rounds_sent: VecDeque<(Round, Instant)>,
    pub(crate) reads: LeaderReads,
    pub(crate) transfer: Option<Transfer>,
    /// `true` if the leader has told a node to campaign in this term. That message can arrive late, and
    /// voters then ignore their promises, so this leader has no lease for the rest of its term.
    pub(crate) handed_over: bool,
    /// The proposals that followers have forwarded in this term.
    pub(crate) received: ReceivedProposals,
}

/// Another member, as seen by the leader.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Peer {
    pub(crate) id: NodeId,
    pub(crate) progress: Progress,
    /// The input that raised the match index.
    pub(crate) matched_by: InputId,
    /// The latest round of heartbeats that this member answered.
    pub(crate) answered: Round,
    /// The time when this member's promise not to vote for another node ends, or `None` if it has made no
    /// promise. A promise begins when the leader sends the heartbeat, not when the reply arrives.
    pub(crate) promised: Option<Instant>,
}

impl Peer {
    /// Returns `true` if this member has accepted an append or answered a heartbeat of this leader. Until
    /// then, `progress.heard` may only be the time of the election, or of the change that added the member.
    pub(crate) fn has_answered(&self) -> bool {
        self.progress.matched > Index::ZERO || self.answered > Round::ZERO
    }
}

impl Leader {
    // A linear search is fast enough for a handful of peers.
    pub(crate) fn position_of(&self, id: NodeId) -> Option<usize> {
        self.peers.iter().position(|peer| peer.id == id)
    }

    pub(crate) fn peer(&self, id: NodeId) -> Option<&Peer> {
        self.peers.iter().find(|peer| peer.id == id)
    }

    /// The match index of a peer (figure 2), or 0 if the node is not a peer.
    pub(crate) fn matched(&self, id: NodeId) -> Index {
        self.peer(id).map_or(Index::ZERO, |peer| peer.progress.matched)
    }

    pub(crate) fn answered(&self, id: NodeId) -> Round {
        self.peer(id).map_or(Round::ZERO, |peer| peer.answered)
    }

    pub(crate) fn promised(&self, id: NodeId) -> Option<Instant> {
        self.peer(id).and_then(|peer| peer.promised)
    }

    pub(crate) const fn round(&self) -> Round {
        self.round
    }

    pub(crate) fn peer_mut(&mut self, id: NodeId) -> Option<&mut Peer> {
        self.peers.iter_mut().find(|peer| peer.id == id)
    }
}

/// A running transfer of leadership.
#[derive(Clone, Copy, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Transfer {
    pub(crate) to: NodeId,
    /// When the leader cancels the transfer and accepts proposals again.
    pub(crate) deadline: Instant,
    /// `true` if the successor was told to campaign.
    pub(crate) sent: bool,
}
