//! The contents of the stage at an instant, as plain data. They depend only on the cluster, the instant and
//! the display options.
//!
//! Pausing, slow motion and scrubbing therefore need no extra code. `layout` computes the positions, and the
//! other modules of `stage` draw the scene.

mod cargo;
mod client;
mod islands;
mod late;
mod members;
mod of_lab;
mod step;

pub use crate::stage::hues::hue;
pub(crate) use cargo::request_text;
pub use cargo::{Payload, PayloadKind};
pub use client::{ClientMark, ClientState};
pub use islands::IslandMark;
pub(crate) use members::stores;
pub use members::{Joint, Quorum, ReplicaCount};
pub use of_lab::Pace;
pub(crate) use of_lab::recent_records;
pub use raft_narration::topology::links::{Cut, LinkMark, links};
pub use raft_narration::topology::membership::{Membership, authority};
pub(crate) use step::{NOT_IN_FLIGHT, Part};

use raft_lab::modes::drawing::ToldEntry;
use raft_lab::modes::proof::Answers;
use raft_narration::nouns::Marked;
use raft_narration::story::about::About;
use raft_narration::story::lines::Repair;
use raft_narration::story::step::Step;
use raft_narration::topology::disks::DiskFault;
use raft_narration::topology::membership::has_been_member;
use raft_sim::{
    Instant, LogId, LossReason, MessageId, MessageKind, MessageView, Micros, NodeId, NodeView, Observed,
    PacketKind, Role, Running,
};
use std::rc::Rc;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scene {
    /// The nodes, in the order of the ring.
    pub nodes: Vec<NodeMark>,
    pub links: Vec<LinkMark>,
    /// Messages in flight, and those that were just lost.
    pub messages: Vec<MessageMark>,
    pub client: ClientMark,
    pub second_client: Option<ClientMark>,
    /// A node on the client's side of a split, if it keeps to that side.
    pub client_side: Option<NodeId>,
    /// What the caption is about. The rest recedes.
    pub about: About,
    /// The step that the caption tells.
    pub step: Option<Rc<Step>>,
    /// The caption, whose commands decide which keys the state column shows.
    pub sentences: [Marked; 2],
    /// The entry that a lesson's sentence is about.
    pub told_entry: Option<ToldEntry>,
    /// True if the copies that would be counted are those of a routine write, and the caption has other news.
    pub hides_count: bool,
    /// True if the board leaves out how a leader finds where two logs differ. No caption of the opening tells that.
    pub hides_log_checks: bool,
    /// True in a chapter or a card, whose few entries have room for more words.
    pub is_lesson: bool,
    /// True in the opening, whose entries have large cells.
    pub is_opening: bool,
    /// The node whose part the user takes.
    pub you: Option<NodeId>,
    /// The two sets of voters that decide together during a membership change.
    pub joint: Option<Joint>,
    /// The groups of a split network.
    pub islands: Vec<IslandMark>,
    /// What the messages in flight carry. Empty while they move too fast to be read.
    pub cargo: Vec<(MessageId, Payload)>,
    /// The message that a card has delayed. It is drawn on top of the others.
    pub late: Option<MessageId>,
    /// The index of the entry that violates an invariant.
    pub broken_entry: Option<u64>,
    /// The answers to what the user has asked about given logs.
    pub answers: Answers,
    /// The entry whose loss is being played.
    pub followed: Option<LogId>,
    /// The repairs that the caption is about. Their struck entries stay in sight.
    pub repairs: Vec<Repair>,
    /// Removed nodes that the user has taken off the stage.
    pub retired: Vec<NodeId>,
    /// The simulated time for which an event stays visible.
    pub fade: Micros,
    pub pace: Pace,
}

/// Display options of a scene.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DisplayOptions {
    pub motion: Motion,
    /// The simulated time for which a lost message stays visible.
    pub fade: Micros,
}

/// The way in which messages are animated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Motion {
    /// Messages move continuously from sender to receiver.
    Smooth,
    /// Messages jump from sender to receiver halfway through their flight time. Used if the user prefers
    /// reduced motion.
    Stepped,
}

#[derive(Clone, Debug, PartialEq)]
pub struct NodeMark {
    pub id: NodeId,
    pub running: Running,
    pub role: Role,
    pub term: u64,
    /// The value of the key in the latest applied command.
    pub value: Option<i64>,
    /// The elapsed part of the election timeout, from 0 to 1; `None` if the timer is not running.
    pub timer: Option<f64>,
    pub fact: Fact,
    /// The votes of the current election or pre-vote, if the node is a candidate or pre-candidate.
    pub votes: Option<Votes>,
    pub membership: Membership,
    pub disk: Option<DiskFault>,
    /// True if the node violates an invariant.
    pub breaks: bool,
    pub commit: u64,
    /// The node that it has voted for in this term.
    pub vote: Option<NodeId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Votes {
    /// Votes granted, including the candidate's own vote.
    pub yes: u32,
    /// Votes refused.
    pub no: u32,
    /// Votes needed to win.
    pub needed: u32,
}

/// The most important fact about a node, which its label shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fact {
    /// No special fact. The label shows the term instead.
    Nothing,
    Stopped,
    /// The node is paused, and this number of events is waiting for it.
    Paused(u64),
    Leads,
    /// The node asks for votes.
    Votes(Votes),
    /// The node asks for pre-votes.
    PreVotes(Votes),
    /// The node has voted for this one. Outside a step, it also knows no leader yet.
    Voted(NodeId),
    /// The node is transferring its leadership to the given node.
    HandsOver(NodeId),
    /// The node has received this percentage of a snapshot.
    ReceivingSnapshot(u8),
    /// The node is a learner: it receives the log but does not vote.
    Learner,
    /// The node is not a member of the cluster.
    Outside,
    /// The node was a member. It may not know that it no longer is.
    Removed,
    /// The node's Raft instance ignores messages, timers and requests until it is resumed.
    Suspended,
    /// The node's Raft instance has halted, for example because its disk failed.
    Halted,
    /// The real node has not answered for this number of seconds.
    Silent(u64),
    /// The real node has no recording (tape) of this time.
    NoTape,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MessageMark {
    pub name: MessageId,
    pub shape: Shape,
    pub reply: bool,
    pub refusal: bool,
    /// The fraction of the way that the message has travelled, from 0 to 1.
    pub along: f64,
    /// The opacity, which falls from 1 to 0 after the message is lost.
    pub opacity: f64,
    pub lost: Option<LossReason>,
    /// The number of entries that the message carries.
    pub entries: u64,
    pub kind: PacketKind,
    /// The colour of the message's term.
    pub hue: u64,
    /// True if it goes to or comes from a second client.
    pub is_of_second_client: bool,
}

/// The shape that is drawn for a message, unless it shows its [`Payload`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Shape {
    /// An append with entries, or the reply to an append: a dot.
    Append,
    /// An append without entries, which only carries the commit index: a small dot.
    Commit,
    /// A heartbeat: a small dot.
    Heartbeat,
    /// A vote request or a vote: a diamond.
    Vote,
    /// A pre-vote request or a pre-vote: a smaller diamond.
    PreVote,
    /// A client's request or its answer, including those forwarded by a node: a bar with round ends.
    Client,
    /// A snapshot, or a part of one: a square.
    Snapshot,
    /// The request to take over leadership: a triangle.
    Transfer,
    /// A follower's request for a read index, or the reply: a hexagon.
    Read,
}

impl Scene {
    /// The contents of the stage for the current instant of `observed`.
    pub fn at(observed: &impl Observed, options: DisplayOptions) -> Self {
        Self::with_islands(observed, options, &[])
    }

    /// The same for a network that is split into `groups`. A membership change does not reach the other
    /// islands, so each island is shown with the members that it knows of.
    fn with_islands(observed: &impl Observed, options: DisplayOptions, groups: &[Vec<NodeId>]) -> Self {
        let now = observed.now();
        let nodes: Vec<NodeView> = observed
            .node_ids()
            .filter_map(|node| observed.node(node))
            .collect();
        let authority_node = authority(&nodes);
        let authority_in = |group: &Vec<NodeId>| {
            let here = authority(nodes.iter().filter(|node| group.contains(&node.id)));
            // A node that has just been created knows of no members.
            here.filter(|node| !node.status.configuration.voters().is_empty())
                .or(authority_node)
        };
        let mark = |node: &NodeView| {
            let group = groups.iter().find(|group| group.contains(&node.id));
            // A leader acts on its own configuration, even if a newer leader has removed it.
            let leads = node.running == Running::Running && node.status.role == Role::Leader;
            let view = leads
                .then_some(node)
                .or_else(|| group.map_or(authority_node, authority_in));
            let membership = Membership::of(view, node.id);
            // The sender learns only later that its snapshot is installed.
            let received = observed
                .snapshots()
                .find(|snapshot| snapshot.to == node.id && node.status.base.index < snapshot.upto);
            let received = received.map(|snapshot| percent(snapshot.confirmed, snapshot.bytes));
            NodeMark::of(node, now, membership, received)
        };
        let travelling = observed
            .messages()
            .map(|message| MessageMark::travelling(&message, now, options));
        let lost = observed
            .lost_messages()
            .filter_map(|message| MessageMark::lost(&message, now, options));
        Self {
            nodes: nodes.iter().map(mark).collect(),
            joint: authority_node.and_then(Joint::of),
            islands: (groups.iter())
                .map(|group| IslandMark::of(group, &nodes, authority_in(group)))
                .collect(),
            links: links(observed.links()),
            messages: lost.chain(travelling).collect(),
            client: ClientMark::of(observed.submissions()),
            fade: options.fade,
            ..Self::default()
        }
    }

    /// Returns true if the caption is about other messages. Outside a step, one that shows an entry stays readable.
    pub(crate) fn recedes(&self, message: &MessageMark) -> bool {
        if self.step.is_some() {
            return self.part_of(message.name).is_none();
        }
        if let Some(late) = self
            .late
            .filter(|late| (late.from, late.to) == (message.name.from, message.name.to))
        {
            return late != message.name;
        }
        if message.entries > 0 || message.lost.is_some() {
            return false;
        }
        let followers = &self.about.followers;
        let mut ends = [message.name.from, message.name.to]
            .into_iter()
            .filter_map(raft_sim::Endpoint::node);
        self.hides_log_checks && message.refusal && message.shape == Shape::Append
            || self.about.is_election && !matches!(message.shape, Shape::Vote | Shape::PreVote)
            || !followers.is_empty() && !ends.any(|node| followers.contains(&node))
    }

    pub(crate) fn payload_of(&self, message: MessageId) -> Option<&Payload> {
        let found = self.cargo.iter().find(|(carrier, _)| *carrier == message);
        found.map(|(_, cargo)| cargo)
    }
}

impl NodeMark {
    fn of(node: &NodeView, now: Instant, membership: Membership, received: Option<u8>) -> Self {
        let status = &node.status;
        let votes = campaigns(status.role).then(|| Votes::of(node));
        let ticks = node.running == Running::Running;
        let timer = status.election_timer.filter(|_| ticks).map(|timer| {
            let whole = timer.deadline.since(timer.started).0.max(1);
            fraction(now.since(timer.started).0, whole)
        });
        Self {
            id: node.id,
            running: node.running,
            role: status.role,
            term: status.term.0,
            value: node.value.as_ref().and_then(|(_, value)| *value),
            timer,
            fact: Fact::of(node, votes, membership, received),
            votes: votes.filter(|_| node.running != Running::Stopped),
            membership,
            disk: None,
            breaks: false,
            commit: status.commit.0,
            vote: status.vote,
        }
    }
}

impl Votes {
    /// Of the two sets of voters in a joint configuration, counts the one that lacks more votes.
    fn of(node: &NodeView) -> Self {
        let status = &node.status;
        // The core counts the candidate's own vote only once it is on disk, and asks nobody before that.
        let own = [(node.id, true)];
        let is_saving = status.votes.is_empty() && status.writes_since.is_some();
        let answers = if is_saving { &own[..] } else { &status.votes };
        let among = |voters: &[NodeId]| {
            let count = |yes| {
                let answers = answers.iter();
                small(
                    answers
                        .filter(|(voter, granted)| *granted == yes && voters.contains(voter))
                        .count(),
                )
            };
            Self {
                yes: count(true),
                no: count(false),
                needed: small(voters.len() / 2 + 1),
            }
        };
        let members = &status.configuration;
        let (new, old) = (among(members.voters()), among(members.outgoing()));
        let lacks = |votes: Self| votes.needed.saturating_sub(votes.yes);
        if members.is_joint() && lacks(old) > lacks(new) {
            old
        } else {
            new
        }
    }
}

impl Fact {
    fn of(node: &NodeView, votes: Option<Votes>, membership: Membership, received: Option<u8>) -> Self {
        let status = &node.status;
        match (node.running, status.role, votes) {
            (Running::Stopped, ..) => Self::Stopped,
            (Running::Paused, ..) => Self::Paused(node.waiting),
            _ if status.halted.is_some() => Self::Halted,
            _ if status.paused => Self::Suspended,
            (Running::Running, Role::Leader, _) => status.transfer.map_or(Self::Leads, Self::HandsOver),
            _ if membership == Membership::Outside && has_been_member(node) => Self::Removed,
            (Running::Running, Role::PreCandidate, Some(votes)) => Self::PreVotes(votes),
            (Running::Running, _, Some(votes)) => Self::Votes(votes),
            (Running::Running, ..) => match (received, membership) {
                (Some(percent), _) => Self::ReceivingSnapshot(percent),
                (None, Membership::Learner) => Self::Learner,
                (None, Membership::Outside) => Self::Outside,
                (None, Membership::Voter) => {
                    let vote = status
                        .vote
                        .filter(|vote| status.leader.is_none() && *vote != node.id);
                    vote.map_or(Self::Nothing, Self::Voted)
                }
            },
        }
    }
}

impl MessageMark {
    /// The part of its way after which a message meets a cut.
    pub(crate) const CUT_FRACTION: f64 = 0.35;

    fn travelling(message: &MessageView, now: Instant, options: DisplayOptions) -> Self {
        let along = fraction(
            now.since(message.sent).0,
            message.arrives.since(message.sent).0.max(1),
        );
        let along = match options.motion {
            Motion::Smooth => along,
            Motion::Stepped if along < 0.5 => 0.0,
            Motion::Stepped => 1.0,
        };
        Self::of(message, along, 1.0)
    }

    fn lost(message: &MessageView, now: Instant, options: DisplayOptions) -> Option<Self> {
        let (at, why) = message.lost?;
        let gone = fraction(now.since(at).0, options.fade.0.max(1));
        if gone >= 1.0 {
            return None;
        }
        let along = fraction(
            at.since(message.sent).0,
            message.arrives.since(message.sent).0.max(1),
        );
        // A cut link loses a message as it is sent. It is shown on its way to the cut.
        let along = match (why, options.motion) {
            (LossReason::Cut, Motion::Smooth) => along.max((gone * 1.5).min(Self::CUT_FRACTION)),
            (LossReason::Cut, Motion::Stepped) => along.max(Self::CUT_FRACTION),
            _ => along,
        };
        Some(Self::of(message, along, 1.0 - gone))
    }

    fn of(message: &MessageView, along: f64, opacity: f64) -> Self {
        let (mut shape, reply) = shape_of(message.kind);
        if shape == Shape::Append && !reply && message.entries == 0 {
            shape = Shape::Commit;
        }
        Self {
            name: message.name,
            shape,
            reply,
            refusal: message.refusal,
            along,
            opacity,
            lost: message.lost.map(|(_, why)| why),
            entries: message.entries,
            kind: message.kind,
            hue: hue(message.term.0),
            is_of_second_client: false,
        }
    }

    /// A message of this kind halfway between two nodes, for the legend.
    pub fn sample(kind: PacketKind, refusal: bool) -> Self {
        let view = MessageView {
            name: MessageId::new(NodeId(1), NodeId(2), 1),
            kind,
            refusal,
            entries: 1,
            term: raft_sim::Term(1),
            sent: Instant::ZERO,
            arrives: Instant::ZERO,
            lost: None,
        };
        Self::of(&view, 0.5, 1.0)
    }
}

/// The shape for a message of this kind, and `true` if the message is a reply.
pub const fn shape_of(kind: PacketKind) -> (Shape, bool) {
    match kind {
        PacketKind::Raft(kind) => (Shape::of(kind), kind.is_reply()),
        PacketKind::Request(_) => (Shape::Client, false),
        PacketKind::Answer(_) => (Shape::Client, true),
        PacketKind::Chunk => (Shape::Snapshot, false),
        PacketKind::ChunkReply => (Shape::Snapshot, true),
    }
}

impl Shape {
    const fn of(kind: MessageKind) -> Self {
        match kind {
            MessageKind::PreVote | MessageKind::PreVoteReply => Self::PreVote,
            MessageKind::RequestVote | MessageKind::RequestVoteReply => Self::Vote,
            MessageKind::Heartbeat | MessageKind::HeartbeatReply => Self::Heartbeat,
            MessageKind::InstallSnapshot => Self::Snapshot,
            MessageKind::TimeoutNow => Self::Transfer,
            MessageKind::ReadIndex | MessageKind::ReadIndexReply => Self::Read,
            MessageKind::Propose | MessageKind::ProposeReply => Self::Client,
            // Appends, their replies, and message kinds that later versions of the core may add.
            _ => Self::Append,
        }
    }
}

const fn campaigns(role: Role) -> bool {
    matches!(role, Role::PreCandidate | Role::Candidate)
}

/// Converts a voter count, which is at most 11.
fn small(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

/// `part` of `whole` in percent, at most 100.
fn percent(part: u64, whole: u64) -> u8 {
    u8::try_from(part.min(whole) * 100 / whole.max(1)).unwrap_or(100)
}

/// `part` divided by `whole`, at most 1.
#[allow(clippy::cast_precision_loss, reason = "spans of minutes are exact in a float")]
fn fraction(part: u64, whole: u64) -> f64 {
    (part as f64 / whole as f64).min(1.0)
}

#[cfg(test)]
pub(crate) mod tests;
