//! Events that a lesson can wait for: their names, and functions that recognise them in the journal. To add
//! an event, add a line to `EVENTS`.

use raft_sim::raft::{CommitReason, MessageKind, RoleReason, VoteRefusal};
use raft_sim::{Event, EventKind, PacketKind, Record, Role};

#[derive(Clone, Copy)]
pub(crate) struct LessonEvent {
    /// The name in a lesson file, such as `is elected` in `wait: B is elected`.
    pub(crate) written: &'static str,
    /// Returns whether an event of the journal is of this kind, at any node.
    pub(crate) is: fn(&EventKind) -> bool,
}

const fn event(written: &'static str, is: fn(&EventKind) -> bool) -> LessonEvent {
    LessonEvent { written, is }
}

#[rustfmt::skip]
pub(crate) const EVENTS: &[LessonEvent] = &[
    // Elections.
    event("pre-campaigns", |what| becomes(what, Role::PreCandidate)),
    event("campaigns", |what| becomes(what, Role::Candidate)),
    event("is elected", |what| becomes(what, Role::Leader)),
    event("steps down", |what| matches!(what, EventKind::Node(Event::RoleChanged { from: Role::Leader, .. }))),
    event("gives up", |what| matches!(what, EventKind::Node(Event::RoleChanged { from: Role::Candidate | Role::PreCandidate, to: Role::Follower, .. }))),
    event("votes", |what| matches!(what, EventKind::Node(Event::VoteGranted { pre: false, .. }))),
    event("refuses a vote", |what| matches!(what, EventKind::Node(Event::VoteRefused { pre: false, .. }))),
    event("refuses a pre-vote", |what| matches!(what, EventKind::Node(Event::VoteRefused { pre: true, .. }))),
    event("grants a pre-vote", |what| matches!(what, EventKind::Node(Event::VoteGranted { pre: true, .. }))),
    event("counts a vote", |what| matches!(what, EventKind::Node(Event::VoteCounted { granted: true, pre: false, .. }))),
    event("follows", |what| matches!(what, EventKind::Node(Event::FollowsLeader { .. }))),
    event("raises its term", |what| matches!(what, EventKind::Node(Event::TermRaised { .. }))),
    event("forgets its leader", |what| matches!(what, EventKind::Node(Event::ForgotLeader { .. }))),
    event("resets its timer", |what| matches!(what, EventKind::Node(Event::ElectionTimerReset { .. }))),
    event("hands over", |what| matches!(what, EventKind::Node(Event::TransferBegun { .. }))),
    // Entries.
    event("appends", |what| matches!(what, EventKind::Node(Event::Appended { .. }))),
    event("refuses an append", |what| matches!(what, EventKind::Node(Event::AppendRefused { .. }))),
    event("truncates", |what| matches!(what, EventKind::Node(Event::Truncated { .. }))),
    event("steps back", |what| matches!(what, EventKind::Node(Event::SteppedBack { .. }))),
    event("learns a match", |what| matches!(what, EventKind::Node(Event::Matched { .. }))),
    event("commits by counting", |what| matches!(what, EventKind::Node(Event::Committed { why, .. }) if !leader_reported(why))),
    event("learns a commit", |what| matches!(what, EventKind::Node(Event::Committed { why, .. }) if leader_reported(why))),
    event("commits", |what| matches!(what, EventKind::Node(Event::Committed { .. }))),
    event("holds back", |what| matches!(what, EventKind::Node(Event::CommitHeldBack { .. }))),
    event("applies", |what| matches!(what, EventKind::Applied { .. })),
    // The disk.
    event("withholds", |what| matches!(what, EventKind::Node(Event::Withheld { .. }))),
    event("flushes", |what| matches!(what, EventKind::Flushed { .. })),
    event("starts", |what| matches!(what, EventKind::Started { .. })),
    event("stops", |what| matches!(what, EventKind::Stopped { .. })),
    event("loses writes", |what| matches!(what, EventKind::Stopped { writes_lost, .. } if *writes_lost > 0)),
    event("cannot start", |what| matches!(what, EventKind::CannotStart { .. })),
    event("halts", |what| matches!(what, EventKind::Node(Event::Halted { .. }))),
    // Messages. These events happen at the node to which the message was sent.
    event("hears a heartbeat", |what| arrives(what, MessageKind::Heartbeat)),
    event("hears an append", |what| arrives(what, MessageKind::AppendEntries)),
    event("hears an answer", |what| arrives(what, MessageKind::AppendEntriesReply)),
    event("hears a vote request", |what| arrives(what, MessageKind::RequestVote)),
    event("hears a vote", |what| arrives(what, MessageKind::RequestVoteReply)),
    event("hears a pre-vote request", |what| arrives(what, MessageKind::PreVote)),
    event("loses a message", |what| matches!(what, EventKind::Lost(..))),
    event("drops a message", |what| matches!(what, EventKind::Node(Event::MessageDropped { .. }))),
    // Members and snapshots.
    event("begins a joint configuration", |what| matches!(what, EventKind::Node(Event::MembershipAppended { configuration, .. }) if configuration.is_joint())),
    event("commits members", |what| matches!(what, EventKind::Node(Event::MembershipCommitted { configuration, .. }) if !configuration.is_joint())),
    event("commits a joint configuration", |what| matches!(what, EventKind::Node(Event::MembershipCommitted { configuration, .. }) if configuration.is_joint())),
    event("changes members", |what| matches!(what, EventKind::Node(Event::MembershipAppended { .. }))),
    event("takes members back", |what| matches!(what, EventKind::Node(Event::MembershipReverted { .. }))),
    event("saves a snapshot", |what| matches!(what, EventKind::SnapshotSaved { .. })),
    event("sends a snapshot", |what| matches!(what, EventKind::Node(Event::SnapshotSent { .. }))),
    event("installs a snapshot", |what| matches!(what, EventKind::Installed { .. })),
    event("compacts", |what| matches!(what, EventKind::Node(Event::Compacted { .. }))),
    // The client, its requests, and violated invariants.
    event("client asks", |what| matches!(what, EventKind::Asked { .. })),
    event("client asks again", |what| matches!(what, EventKind::Asked { attempt, .. } if *attempt > 1)),
    event("client is answered", |what| matches!(what, EventKind::Answered { .. })),
    event("client is sent away", |what| matches!(what, EventKind::SentAway { .. })),
    event("client reads", |what| matches!(what, EventKind::ReadAnswered { .. })),
    event("client has a session", |what| matches!(what, EventKind::Registered { .. })),
    event("client is superseded", |what| matches!(what, EventKind::Superseded { .. })),
    event("client cannot know", |what| matches!(what, EventKind::Unknown { .. })),
    event("accepts a command", |what| matches!(what, EventKind::Accepted { .. })),
    event("begins a read", |what| matches!(what, EventKind::ReadBegun { .. })),
    event("breaks a law", |what| matches!(what, EventKind::Broken(_))),
    // Programs see an event's position in this list, so new ones go at the end.
    event("sends entries", |what| matches!(what, EventKind::Sent(packet) if packet.entries > 0)),
    event("writes stall", |what| matches!(what, EventKind::WritesStalled { .. })),
    event("writes resume", |what| matches!(what, EventKind::WritesResumed { .. })),
    event("hears a heartbeat reply", |what| arrives(what, MessageKind::HeartbeatReply)),
    event("times out", |what| matches!(what, EventKind::Node(Event::RoleChanged { why: RoleReason::ElectionTimeout { .. }, .. }))),
    event("misses a majority", |what| matches!(what, EventKind::Node(Event::RoleChanged { why: RoleReason::NoQuorum { .. }, .. }))),
    event("keeps its vote", |what| matches!(what, EventKind::Node(Event::VoteRefused { why: VoteRefusal::AlreadyVoted { .. }, .. }))),
    event("keeps its leader", |what| matches!(what, EventKind::Node(Event::VoteRefused { why: VoteRefusal::HearsLeader { .. } | VoteRefusal::LeaderKnown { .. }, .. }))),
    event("sees an older log", |what| matches!(what, EventKind::Node(Event::VoteRefused { why: VoteRefusal::LogBehind { .. }, .. }))),
];

fn becomes(what: &EventKind, role: Role) -> bool {
    matches!(what, EventKind::Node(Event::RoleChanged { to, .. }) if *to == role)
}

const fn leader_reported(reason: &CommitReason) -> bool {
    matches!(reason, CommitReason::LeaderSaid { .. })
}

fn arrives(what: &EventKind, kind: MessageKind) -> bool {
    matches!(what, EventKind::Delivered(packet) if packet.kind == PacketKind::Raft(kind))
}

impl LessonEvent {
    /// Returns the index in `EVENTS` of the event with this name.
    pub(crate) fn find(written: &str) -> Option<usize> {
        EVENTS.iter().position(|event| event.written == written)
    }

    pub(crate) fn matches(&self, record: &Record) -> bool {
        (self.is)(&record.what)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn names_of_lesson_events_are_unique() {
        let written: BTreeSet<_> = EVENTS.iter().map(|event| event.written).collect();
        assert_eq!(written.len(), EVENTS.len());
        for (number, event) in EVENTS.iter().enumerate() {
            assert_eq!(LessonEvent::find(event.written), Some(number));
        }
    }

    #[test]
    fn lesson_documentation_lists_every_event() {
        let documentation = include_str!("../../../docs/lessons.md");
        for event in EVENTS {
            let named = format!("`{}`", event.written);
            assert!(
                documentation.contains(&named),
                "{named} is not in docs/lessons.md"
            );
        }
    }
}
