//! Chooses the event that the caption of a step tells.

use super::input::is_reply;
use super::turn::is_heartbeat;
use crate::i18n;
use raft_sim::raft::{AppendSource, CommitReason};
use raft_sim::story::Importance;
use raft_sim::{Action, Event, EventKind, Record, Role};

/// What an event can be, the most important first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Win,
    Election,
    Vote,
    LeaderCommit,
    Repair,
    Append,
    StepDownOrCommand,
    OwnLog,
    SnapshotSent,
    Progress,
    NewTerm,
    FollowerCommit,
    Dropped,
    ClientAnswered,
    ClientAsks,
    Main,
    Detail,
    Lost,
    /// If a disk write that counts the node's own vote is a step, then for a lost request.
    OwnVote,
    Sent,
    Delivered,
    ReplyOrHeartbeat,
    Noise,
}

/// Returns the first of the most important records.
pub(super) fn main_record<'a>(records: &[&'a Record]) -> Option<&'a Record> {
    records.iter().copied().min_by_key(|record| rank(record))
}

fn rank(record: &Record) -> Rank {
    match &record.what {
        EventKind::Node(event) => match event {
            Event::RoleChanged { to: Role::Leader, .. } => Rank::Win,
            Event::RoleChanged {
                to: Role::Candidate, ..
            } => Rank::Election,
            Event::RoleChanged {
                to: Role::PreCandidate,
                ..
            }
            | Event::VoteGranted { .. }
            | Event::VoteRefused { .. } => Rank::Vote,
            Event::Committed {
                why: CommitReason::Majority { .. },
                ..
            } => Rank::LeaderCommit,
            Event::Truncated { .. } | Event::SnapshotReceived { .. } => Rank::Repair,
            Event::Appended {
                source: AppendSource::Leader(_),
                ..
            }
            | Event::AppendRefused { .. } => Rank::Append,
            Event::RoleChanged { from, .. } if *from != Role::Follower => Rank::StepDownOrCommand,
            Event::CommitHeldBack { .. } | Event::Appended { .. } => Rank::OwnLog,
            Event::SnapshotSent { .. } => Rank::SnapshotSent,
            Event::VoteCounted { from, .. } if Some(*from) == record.node => Rank::OwnVote,
            Event::Matched { .. } | Event::SteppedBack { .. } | Event::VoteCounted { .. } => Rank::Progress,
            Event::TermRaised { from, to, .. } if from < to => Rank::NewTerm,
            Event::Committed { .. } => Rank::FollowerCommit,
            Event::MessageDropped { .. } | Event::RuleDecided(_) => Rank::Dropped,
            _ => by_importance(record),
        },
        EventKind::Accepted { .. } => Rank::StepDownOrCommand,
        EventKind::Answered { .. } | EventKind::ReadAnswered { .. } => Rank::ClientAnswered,
        EventKind::Asked { .. } => Rank::ClientAsks,
        EventKind::Lost(packet, _) if !is_heartbeat(packet) => Rank::Lost,
        EventKind::Sent(packet) if is_heartbeat(packet) || is_reply(packet) => Rank::ReplyOrHeartbeat,
        EventKind::Sent(_) => Rank::Sent,
        EventKind::Delivered(_) => Rank::Delivered,
        EventKind::Lost(..) | EventKind::Broken(_) | EventKind::Acted(Action::DeliverMessage { .. }) => {
            Rank::Noise
        }
        _ => by_importance(record),
    }
}

fn by_importance(record: &Record) -> Rank {
    match i18n::describe(record).importance {
        Importance::Main => Rank::Main,
        Importance::Detail => Rank::Detail,
        Importance::Noise => Rank::Noise,
    }
}
