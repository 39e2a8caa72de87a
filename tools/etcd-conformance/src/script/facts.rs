//! Common data types for etcd's output and the behaviour of our nodes, so that the two can be compared.
//!
//! Terms and indexes are plain numbers, as in the test data.

use std::collections::BTreeMap;
use std::fmt;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Content {
    /// A command. A new leader first appends an empty one.
    Command(Vec<u8>),
    /// A membership change. Its contents are not compared, because etcd's entry contains the steps and ours
    /// contains the new configuration.
    Change,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Entry {
    pub(crate) term: u64,
    pub(crate) index: u64,
    pub(crate) content: Content,
}

/// The last entry that a snapshot covers, and the members at that point.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Snapshot {
    pub(crate) term: u64,
    pub(crate) index: u64,
    /// Members in the format of [`crate::members::written`].
    pub(crate) members: String,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Default)]
pub(crate) struct Message {
    pub(crate) from: u64,
    pub(crate) to: u64,
    /// etcd's name for the kind of message.
    pub(crate) kind: String,
    pub(crate) term: u64,
    pub(crate) log_term: u64,
    pub(crate) index: u64,
    pub(crate) commit: u64,
    pub(crate) entries: Vec<Entry>,
    /// The `Hint` that etcd prints if this message is a rejection. Otherwise `None`.
    pub(crate) refused: Option<u64>,
    pub(crate) snapshot: Option<Snapshot>,
}

/// The term and the vote that a node saves, and its commit index. etcd calls them the "hard state".
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub(crate) struct HardState {
    pub(crate) term: u64,
    pub(crate) vote: u64,
    pub(crate) commit: u64,
}

/// A node's role, with etcd's name for it (such as `Follower`), and the leader that the node knows.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub(crate) struct SoftState {
    pub(crate) role: String,
    pub(crate) leader: u64,
}

/// A leader's replication progress for one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Progress {
    pub(crate) peer: u64,
    /// `Probe`, `Replicate` or `Snapshot`.
    pub(crate) pace: String,
    pub(crate) matched: u64,
    /// The next index to send. `None` while a snapshot is in flight.
    pub(crate) next: Option<u64>,
    pub(crate) learner: bool,
    /// Number of appends in flight.
    pub(crate) inflight: u64,
    pub(crate) pending_snapshot: u64,
    pub(crate) paused: bool,
}

/// An event that etcd prints, such as a role change.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum LoggedEvent {
    RoleChanged {
        node: u64,
        role: String,
        term: u64,
    },
    VoteCast {
        node: u64,
        to: u64,
        pre: bool,
    },
    Rejected {
        node: u64,
        to: u64,
        pre: bool,
    },
    /// A node ignores a vote request because it has heard from a leader recently.
    Ignored {
        node: u64,
        to: u64,
        pre: bool,
    },
    /// The votes that a candidate has received so far.
    VoteTally {
        node: u64,
        pre: bool,
        yes: u64,
        no: u64,
    },
    /// A node refuses an append because it lacks the previous entry.
    RefusedAppend {
        node: u64,
        index: u64,
    },
    /// After a refusal, a leader tries an earlier entry.
    SteppedBack {
        node: u64,
        peer: u64,
        next: u64,
    },
}

/// A line in the output of the command `raft-state`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct NodeStatus {
    pub(crate) node: u64,
    pub(crate) role: String,
    pub(crate) voter: bool,
    pub(crate) term: u64,
    pub(crate) leader: u64,
}

/// The output of one command.
#[derive(Clone, Debug, Default)]
pub(crate) struct CommandOutput {
    pub(crate) sent: Vec<Message>,
    pub(crate) received: Vec<Message>,
    pub(crate) dropped: Vec<Message>,
    pub(crate) hard_state: BTreeMap<u64, HardState>,
    pub(crate) soft_state: BTreeMap<u64, SoftState>,
    /// Entries that each node writes, in order. A new entry replaces the one at its index and removes all
    /// later ones.
    pub(crate) written: BTreeMap<u64, Vec<Entry>>,
    /// Entries that each node applies.
    pub(crate) committed: BTreeMap<u64, Vec<Entry>>,
    pub(crate) installed: BTreeMap<u64, Snapshot>,
    pub(crate) members: BTreeMap<u64, String>,
    pub(crate) happened: Vec<LoggedEvent>,
    pub(crate) progress: Vec<Progress>,
    pub(crate) node_status: Vec<NodeStatus>,
    /// The output of the command `raft-log`.
    pub(crate) log: Option<Vec<Entry>>,
    /// Lines of other kinds, such as errors.
    pub(crate) other_lines: Vec<String>,
    /// True if etcd prints that it has refused a membership change.
    pub(crate) refused_change: bool,
    /// True if etcd delivers or drops a message from a node or one of its threads to the node itself. Our
    /// nodes have no such messages.
    pub(crate) local_message: bool,
    /// True if `sent` contains a heartbeat reply that our node still withholds.
    pub(crate) replied_early: bool,
}

impl CommandOutput {
    pub(crate) fn append(&mut self, mut other: Self) {
        self.sent.append(&mut other.sent);
        self.received.append(&mut other.received);
        self.dropped.append(&mut other.dropped);
        self.hard_state.append(&mut other.hard_state);
        self.soft_state.append(&mut other.soft_state);
        for (node, entries) in other.written {
            self.written.entry(node).or_default().extend(entries);
        }
        for (node, entries) in other.committed {
            self.committed.entry(node).or_default().extend(entries);
        }
        self.installed.append(&mut other.installed);
        self.members.append(&mut other.members);
        self.happened.append(&mut other.happened);
        self.progress.append(&mut other.progress);
        self.node_status.append(&mut other.node_status);
        self.log = other.log.or(self.log.take());
        self.other_lines.append(&mut other.other_lines);
        self.replied_early |= other.replied_early;
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.sent.is_empty()
            && self.received.is_empty()
            && self.dropped.is_empty()
            && self.hard_state.is_empty()
            && self.soft_state.is_empty()
            && self.written.is_empty()
            && self.committed.is_empty()
            && self.installed.is_empty()
            && self.members.is_empty()
            && self.happened.is_empty()
            && self.progress.is_empty()
            && self.node_status.is_empty()
            && self.log.is_none()
            && self.other_lines.is_empty()
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{} ", self.term, self.index)?;
        match &self.content {
            Content::Command(bytes) => write!(f, "{:?}", String::from_utf8_lossy(bytes)),
            Content::Change => f.write_str("membership change"),
        }
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}->{} {} Term:{} Log:{}/{}",
            self.from, self.to, self.kind, self.term, self.log_term, self.index
        )?;
        if let Some(hint) = self.refused {
            write!(f, " Rejected (Hint: {hint})")?;
        }
        if self.commit != 0 {
            write!(f, " Commit:{}", self.commit)?;
        }
        if !self.entries.is_empty() {
            let entries: Vec<_> = self.entries.iter().map(ToString::to_string).collect();
            write!(f, " Entries:[{}]", entries.join(", "))?;
        }
        if let Some(snapshot) = &self.snapshot {
            write!(
                f,
                " Snapshot:{}/{} {}",
                snapshot.term, snapshot.index, snapshot.members
            )?;
        }
        Ok(())
    }
}

impl fmt::Display for LoggedEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let vote = |pre: &bool| if *pre { "pre-vote" } else { "vote" };
        match self {
            Self::RoleChanged { node, role, term } => write!(f, "{node} became {role} in term {term}"),
            Self::VoteCast { node, to, pre } => write!(f, "{node} gave its {} to {to}", vote(pre)),
            Self::Rejected { node, to, pre } => write!(f, "{node} refused {to} its {}", vote(pre)),
            Self::Ignored { node, to, pre } => {
                write!(f, "{node} ignored {to}, which asked for a {}", vote(pre))
            }
            Self::VoteTally { node, pre, yes, no } => {
                write!(f, "{node} has {yes} {} and {no} refusals", vote(pre))
            }
            Self::RefusedAppend { node, index } => write!(f, "{node} lacks entry {index}"),
            Self::SteppedBack { node, peer, next } => write!(f, "{node} goes back to {next} for {peer}"),
        }
    }
}

impl fmt::Display for HardState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Term:{} Vote:{} Commit:{}", self.term, self.vote, self.commit)
    }
}

impl fmt::Display for SoftState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Lead:{} State:{}", self.leader, self.role)
    }
}

impl fmt::Display for NodeStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let voter = if self.voter { "Voter" } else { "Non-Voter" };
        write!(
            f,
            "{}: {} ({voter}) Term:{} Lead:{}",
            self.node, self.role, self.term, self.leader
        )
    }
}

impl fmt::Display for Progress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {} match={}", self.peer, self.pace, self.matched)?;
        if let Some(next) = self.next {
            write!(f, " next={next}")?;
        }
        if self.learner {
            f.write_str(" learner")?;
        }
        if self.paused {
            f.write_str(" paused")?;
        }
        if self.pending_snapshot > 0 {
            write!(f, " pendingSnap={}", self.pending_snapshot)?;
        }
        if self.inflight > 0 {
            write!(f, " inflight={}", self.inflight)?;
        }
        Ok(())
    }
}
