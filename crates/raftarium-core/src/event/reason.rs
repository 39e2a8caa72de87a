//! Reasons in events: the rule that the node followed, with the values that it compared.

use crate::{Index, LogId, Micros, NodeId, Role, Term};

/// Why a node has a new role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum RoleReason {
    /// The node has started. Every node starts as a follower.
    Started,
    /// The node has not heard from a leader for an election timeout.
    ElectionTimeout {
        /// The election timeout, which the node had chosen at random.
        timeout: Micros,
    },
    /// The host told the node to campaign.
    Asked,
    /// A majority has granted this node a pre-vote.
    WonPreVote {
        /// The number of granted pre-votes.
        yes: u32,
        /// The number of votes in a majority.
        needed: u32,
    },
    /// A majority has voted for this node.
    WonElection {
        /// The number of granted votes.
        yes: u32,
        /// The number of votes in a majority.
        needed: u32,
    },
    /// So many voters have refused that this node cannot win.
    LostElection {
        /// The number of refused votes.
        no: u32,
        /// The number of votes in a majority.
        needed: u32,
    },
    /// Another node has a later term.
    HigherTerm {
        /// The other node.
        from: NodeId,
        /// The other node's term.
        theirs: Term,
        /// This node's term.
        ours: Term,
    },
    /// This term already has a leader.
    HeardLeader {
        /// The leader that has sent this node a message.
        leader: NodeId,
    },
    /// The leader has chosen this node as its successor.
    HandedOver {
        /// The old leader.
        leader: NodeId,
    },
    /// The node has halted.
    Halted,
    /// The leader's disk has stalled, so another node should lead.
    DiskStalled {
        /// How long the oldest pending write has taken so far.
        stalled: Micros,
    },
    /// The leader is not a voter in the committed configuration.
    Removed,
    /// The leader has not heard from a majority for an election timeout.
    NoQuorum {
        /// The number of voters that it has heard from, including itself.
        heard: u32,
        /// The number of voters in a majority.
        needed: u32,
        /// The time since the leader last heard from a majority.
        silence: Micros,
    },
}

/// Why a vote is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum VoteRefusal {
    /// The candidate's term is older than the voter's.
    TermOver {
        /// The voter's term.
        ours: Term,
    },
    /// The voter has voted for another candidate in this term.
    AlreadyVoted {
        /// The candidate that got the vote.
        vote: NodeId,
    },
    /// This term already has a leader.
    LeaderKnown {
        /// The leader that the voter follows.
        leader: NodeId,
    },
    /// The voter's log is more up-to-date.
    LogBehind {
        /// The candidate's last entry.
        theirs: LogId,
        /// The voter's last entry.
        ours: LogId,
    },
    /// The voter has started recently. Before its restart, it may have promised a leader not to vote for
    /// another node.
    JustStarted {
        /// The time since the start.
        ago: Micros,
        /// How long the voter refuses to vote after its start.
        timeout: Micros,
    },
    /// The voter has promised a leader not to vote for another node, and the leader's lease may depend on
    /// this promise.
    Promised {
        /// The time until the promise ends.
        left: Micros,
    },
    /// The voter has recently heard from a leader, so it ignores the request and sends no answer.
    HearsLeader {
        /// The leader. If the voter is leader itself, this is its own id.
        leader: NodeId,
        /// The time since the leader's last message. On the leader itself, the time since it last heard from
        /// a majority.
        heard: Micros,
        /// The shortest election timeout. The voter ignores vote requests while `heard` is less than this
        /// timeout.
        timeout: Micros,
    },
    /// The paper's rule would grant the vote, but an edited one does not.
    #[cfg(feature = "mutants")]
    EditedRule,
}

/// Why the election timer was restarted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum TimerReason {
    /// The node has started.
    Started,
    /// The node has heard from its leader.
    HeardLeader {
        /// The leader that has sent a message.
        leader: NodeId,
    },
    /// The node has granted its vote.
    GaveVote {
        /// The candidate that got the vote.
        candidate: NodeId,
    },
    /// The node has started an election.
    Campaigns,
    /// A pause has ended.
    Resumed,
    /// The node's disk has stalled. The node does not campaign, because as leader it could not save entries.
    DiskStalled,
    /// The node has stepped down, or its campaign has failed.
    BecameFollower,
    /// The node has new settings, and its election timeout was outside their range.
    Reconfigured,
}

/// The source of appended entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum AppendSource {
    /// The first entry of a leader's term, which is blank (§8).
    TermStart,
    /// A client's command, or a new configuration.
    Proposal,
    /// The entries come from this leader.
    Leader(NodeId),
}

/// Why entries are committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum CommitReason {
    /// A majority stores the last of these entries, which has the leader's term (§5.4.2).
    Majority {
        /// The number of voters that store the last entry.
        holders: u32,
        /// The number of voters.
        voters: u32,
        /// The leader's term.
        term: Term,
        /// The entry's term. It equals the leader's term, unless a simulator has switched off the rule of
        /// §5.4.2.
        entry: Term,
    },
    /// The leader has sent its commit index, and these entries match the leader's log.
    LeaderSaid {
        /// The leader that sent its commit index.
        leader: NodeId,
        /// The leader's commit index.
        commit: Index,
        /// The last entry that is known to match the leader's log.
        verified: Index,
    },
}

/// Why a message is ignored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum DropReason {
    /// The message has an older term than this node.
    TermOver {
        /// The message's term.
        theirs: Term,
        /// This node's term.
        ours: Term,
    },
    /// The node does not expect this kind of message in its role.
    NotAsked {
        /// This node's role.
        role: Role,
    },
    /// The sender is not a member, and only members may send this kind of message.
    NotAMember,
    /// The message is a duplicate, or arrived too late to have an effect.
    Overtaken,
    /// The sender claims to be leader, but the term has another leader.
    TwoLeaders,
    /// The node is paused.
    Paused,
    /// No correct node can have sent the message: for example, its entries are out of order, or have a later
    /// term than the message.
    Absurd,
    /// The message contradicts a committed entry.
    AgainstCommitted {
        /// This node's commit index.
        commit: Index,
    },
    /// The leader has too many unconfirmed reads from its followers
    /// ([`crate::Config::FORWARDED_READS_MAX`]). The follower repeats its request after the next heartbeat.
    TooManyReads,
}

impl DropReason {
    /// Returns the section of the paper or the dissertation that explains the rule. See
    /// [`crate::Event::section`].
    #[must_use]
    pub const fn section(&self) -> &'static str {
        match self {
            Self::TermOver { .. } => "§5.1",
            Self::TwoLeaders => "§5.2",
            Self::Paused | Self::NotAsked { .. } | Self::NotAMember | Self::Overtaken | Self::Absurd => {
                "§5.3"
            }
            Self::AgainstCommitted { .. } => "§5.4",
            Self::TooManyReads => "§8",
        }
    }
}

impl RoleReason {
    /// Returns the section of the paper or the dissertation that explains the rule. See
    /// [`crate::Event::section`].
    #[must_use]
    pub const fn section(&self) -> &'static str {
        match self {
            Self::Started
            | Self::ElectionTimeout { .. }
            | Self::Asked
            | Self::WonElection { .. }
            | Self::LostElection { .. }
            | Self::HeardLeader { .. } => "§5.2",
            Self::WonPreVote { .. } => "dissertation §9.6",
            Self::HigherTerm { .. } => "§5.1",
            Self::Removed => "§6",
            Self::HandedOver { .. } => "dissertation §3.10",
            Self::Halted | Self::DiskStalled { .. } => "figure 2",
            Self::NoQuorum { .. } => "dissertation §6.2",
        }
    }
}

impl VoteRefusal {
    /// Returns the section of the paper or the dissertation that explains the rule. See
    /// [`crate::Event::section`]. `pre` is `true` for a pre-vote.
    #[must_use]
    pub const fn section(&self, pre: bool) -> &'static str {
        match self {
            Self::TermOver { .. } => "§5.1",
            Self::AlreadyVoted { .. } | Self::LeaderKnown { .. } => "§5.2",
            Self::LogBehind { .. } => "§5.4.1",
            Self::HearsLeader { .. } if pre => "dissertation §9.6",
            Self::HearsLeader { .. } => "dissertation §4.2.3",
            Self::JustStarted { .. } | Self::Promised { .. } => "dissertation §6.4.1",
            #[cfg(feature = "mutants")]
            Self::EditedRule => "figure 2",
        }
    }
}

/// Why a leader refuses a forwarded proposal. A refused proposal is never committed, so the client can safely
/// send the command again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum NotTaken {
    /// The leader's setting [`crate::Config::forward_proposals`] is off.
    Off,
    /// The leader has too many uncommitted entries, or the node that forwarded the command has restarted more
    /// than 4,096 times since this leader was elected.
    Throttled,
    /// Leadership is being transferred.
    Transferring {
        /// The chosen successor.
        to: NodeId,
    },
    /// The command is too long.
    TooLong {
        /// The limit in bytes.
        most: u32,
    },
}

/// Why a node has halted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum HaltReason {
    /// The host has passed [`crate::Input::Stop`].
    Stopped,
    /// A write has failed, so the state of the disk is unknown.
    DiskFailed,
    /// The node lacks entries that it has acknowledged, so its disk has lost data, perhaps also a vote. Start
    /// the node again with a new id: with the old one, it could vote twice.
    LogLost {
        /// The commit index in the leader's heartbeat. A leader sends this node only indexes that the node
        /// has acknowledged.
        commit: Index,
        /// The last entry in this node's log.
        last: Index,
    },
    /// The nodes were started with different first members, and have elected separate leaders. This node has
    /// received a message from a leader that is not a member, and that contradicts this node's own leader or
    /// committed entries. [`crate::ClusterId::founded_by`] prevents such clusters.
    OtherFirstMembers {
        /// The leader that is not a member in this node's configuration.
        leader: NodeId,
    },
}

impl core::fmt::Display for HaltReason {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        match self {
            Self::Stopped => f.write_str("it was stopped"),
            Self::DiskFailed => f.write_str("a write of its disk has failed"),
            Self::LogLost { commit, last } => write!(
                f,
                "it had acknowledged entry {commit}, and its log ends with entry {last}: its disk was wiped, so it \
                 must come back under another id"
            ),
            Self::OtherFirstMembers { leader } => write!(
                f,
                "node {leader} leads too, and is not a member here: the nodes were started with different first members, \
                 and both parts may have committed entries"
            ),
        }
    }
}
