//! Readable trace of a violation, move by move.

use super::Broken;
use super::scope::Scope;
use crate::id::letter;
use raft::{AppendReply, Envelope, Index, LogId, Message, NodeId, Role, Rules, Term};
use std::fmt;

/// A move of the search: one event in the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Move {
    /// A message arrives. It stays in flight and may arrive again.
    Hear(Envelope),
    /// The oldest pending write of a node completes.
    Flush,
    /// A node crashes after some of its pending writes have completed, and restarts.
    Crash {
        /// Number of these writes that completed before the crash.
        kept: u32,
        /// Total number of writes that were pending.
        of: u32,
    },
    /// A node's election timeout expires.
    Campaign,
    /// A leader receives a command.
    Propose {
        /// Number of the command. The first command is 1.
        number: u8,
    },
    /// A leader sends heartbeats.
    Beat,
    /// A leader receives a read.
    Read {
        /// Number of the read. The first read is 1.
        number: u8,
    },
}

/// A move, and the state of its node afterwards.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moved {
    /// The node that the move affects.
    pub node: NodeId,
    /// The move itself.
    pub what: Move,
    /// Role of the node after the move.
    pub role: Role,
    /// Term of the node after the move.
    pub term: Term,
    /// Last log entry of the node after the move.
    pub last: LogId,
    /// Commit index of the node after the move.
    pub commit: Index,
    /// Messages that the node sends. Some may be identical to earlier ones.
    pub sends: Vec<Envelope>,
}

/// Sequence of moves that ends in a violation. Every move is necessary: if one is left out, the violation
/// does not occur.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trace {
    /// Scope in which the search found the violation.
    pub scope: Scope,
    /// Rules that the nodes followed.
    pub rules: Rules,
    /// The moves, in order.
    pub moves: Vec<Moved>,
    /// Violation caused by the last move.
    pub broken: Broken,
}

impl fmt::Display for Trace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, moved) in (1..).zip(&self.moves) {
            writeln!(f, "{number:3}. {moved}")?;
        }
        write!(f, "     {}", self.broken)
    }
}

impl fmt::Display for Moved {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let node = letter(self.node);
        match &self.what {
            Move::Hear(envelope) => write!(
                f,
                "{node} hears {}: {}",
                letter(envelope.from),
                MessageSummary(envelope)
            )?,
            Move::Flush => write!(f, "{node}'s disk finishes a write")?,
            Move::Crash { kept, of } => {
                write!(f, "{node} crashes after {kept} of {of} writes, and restarts")?;
            }
            Move::Campaign => write!(f, "{node} starts an election")?,
            Move::Propose { number } => write!(f, "{node} receives command {number}")?,
            Move::Beat => write!(f, "{node} sends heartbeats")?,
            Move::Read { number } => write!(f, "{node} receives read {number}")?,
        }
        let (role, term, last, commit) = (self.role, self.term, self.last, self.commit);
        write!(
            f,
            " -> {role:?} of term {term}, log to {last:?}, committed {commit}"
        )?;
        for sent in &self.sends {
            write!(f, "\n       to {}: {}", letter(sent.to), MessageSummary(sent))?;
        }
        Ok(())
    }
}

/// One-line description of a message, without its commands.
pub(super) fn summarize(envelope: &Envelope) -> String {
    MessageSummary(envelope).to_string()
}

struct MessageSummary<'a>(&'a Envelope);

impl fmt::Display for MessageSummary<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let term = self.0.term;
        match &self.0.message {
            Message::RequestVote { last, .. } => {
                write!(f, "vote for me in term {term}, my log ends at {last:?}")
            }
            Message::PreVote { last } => {
                write!(f, "would you vote for me in term {term}, my log ends at {last:?}")
            }
            Message::RequestVoteReply { granted } | Message::PreVoteReply { granted } => {
                let (kind, verdict) = (self.0.message.kind(), if *granted { "yes" } else { "no" });
                write!(f, "{kind:?}, term {term}: {verdict}")
            }
            Message::AppendEntries {
                previous,
                entries,
                commit,
            } => {
                write!(f, "append in term {term} after {previous:?}:")?;
                for entry in entries.iter() {
                    write!(f, " {:?}", entry.id)?;
                }
                write!(f, ", committed {commit}")
            }
            Message::AppendEntriesReply(AppendReply::Accepted { matched }) => {
                write!(f, "appended in term {term}, matched to {matched}")
            }
            Message::AppendEntriesReply(AppendReply::Refused { previous, hint }) => {
                write!(f, "refused in term {term} after {previous}, try after {hint:?}")
            }
            Message::Heartbeat { commit, round } => {
                write!(f, "heartbeat {round} of term {term}, committed {commit}")
            }
            Message::HeartbeatReply { round } | Message::HeartbeatPromise { round, .. } => {
                write!(f, "heard heartbeat {round}, in term {term}")
            }
            other => write!(f, "{other:?}, in term {term}"),
        }
    }
}
