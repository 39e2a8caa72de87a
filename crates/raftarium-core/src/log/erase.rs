//! Erases the commands of clients in the state of a node, so that the state can be shown to others.
//!
//! Every struct is destructured, so a new field breaks the build until someone decides whether it contains
//! commands.

use super::Log;
use super::entries::Segment;
use crate::client::forwarding::ForwardedProposals;
use crate::client::proposals::Proposals;
use crate::client::reads::Reads;
use crate::log::cache::Loads;
use crate::log::persistence::{PersistenceState, WithheldMessage};
use crate::role::state::{Campaign, Follower, Leader, RoleState};
use crate::snapshot::PendingInstall;
use crate::{Entries, Entry, Envelope, Index, Message, Node, Output, Payload, Write};
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

impl Node {
    /// Returns this node with every byte of the clients' commands set to zero. The lengths of the commands do
    /// not change, nor do blank entries and configurations. The node behaves as before, because Raft uses
    /// only the lengths. Requires the feature `serde`.
    #[must_use]
    pub fn without_commands(mut self) -> Self {
        let Self {
            config: _,
            configuration: _,
            membership: _,
            now: _,
            inputs: _,
            causes: _,
            term: _,
            vote: _,
            log,
            snapshot: _,
            installing,
            durable,
            commit: _,
            commit_causes: _,
            handed_out: _,
            applied: _,
            state,
            election_timeout: _,
            election_started: _,
            timeouts_drawn: _,
            proposals,
            loads,
            reads,
            forwarded,
            started: _,
            leader_seen: _,
            promises: _,
            counted_as_voter: _,
            paused: _,
            halted: _,
            transitions: _,
            outbox,
            flush_causes: _,
            needs_flush: _,
            #[cfg(feature = "mutants")]
                edits: _,
        } = &mut self;
        log.erase_commands();
        loads.erase_commands();
        durable.erase_commands();
        for (output, _) in outbox {
            output.erase_commands();
        }
        // None of the following fields contains a command.
        let Proposals {
            open: _,
            oldest_term: _,
            latest_term: _,
        } = proposals;
        let Reads {
            forwarded: _,
            ids_drawn: _,
            confirmed: _,
            oldest_sent: _,
            highest: _,
        } = reads;
        let ForwardedProposals {
            waiting: _,
            last_number: _,
        } = forwarded;
        match installing {
            None
            | Some(PendingInstall {
                snapshot: _,
                until: _,
                causes: _,
            }) => {}
        }
        match state {
            RoleState::Follower(Follower {
                leader: _,
                verified: _,
            })
            | RoleState::PreCandidate(Campaign {
                answers: _,
                own_vote: _,
            })
            | RoleState::Candidate(Campaign {
                answers: _,
                own_vote: _,
            })
            | RoleState::Leader(Leader {
                peers: _,
                round: _,
                heartbeat_started: _,
                heartbeat_deadline: _,
                quorum_deadline: _,
                held_back: _,
                saved: _,
                saved_by: _,
                rounds_sent: _,
                reads: _,
                transfer: _,
                handed_over: _,
                received: _,
            }) => {}
        }
        self
    }
}

/// Copies entries, with zeros instead of the commands.
fn erased<'a>(first: Index, entries: impl Iterator<Item = Entry<'a>>) -> Segment {
    let (mut erased, mut zeros) = (Segment::new(first), Vec::new());
    for entry in entries {
        let payload = match entry.payload {
            Payload::Command(command) => {
                zeros.resize(command.len(), 0);
                Payload::Command(&zeros)
            }
            Payload::Blank | Payload::Configuration(_) => entry.payload,
        };
        erased.push(entry.id.term, payload);
    }
    erased
}

impl Entries {
    /// Returns these entries with every byte of the commands set to zero. The lengths of the commands do not
    /// change, nor do blank entries and configurations. Requires the feature `serde`.
    #[must_use]
    pub fn without_commands(&self) -> Self {
        let mut erased = erased(self.first_index(), self.iter());
        erased.shrink();
        Self::sealed(erased)
    }
}

impl Log {
    fn erase_commands(&mut self) {
        let Self {
            base: _,
            dropped: _,
            sealed,
            sealed_bytes: _,
            open,
            last: _,
            runs: _,
            revision: _,
            unjoined: _,
        } = self;
        for chunk in sealed {
            *chunk = chunk.without_commands();
        }
        *open = erased(
            open.first(),
            (0..open.len()).filter_map(|position| open.get(position)),
        );
    }
}

impl Loads {
    fn erase_commands(&mut self) {
        let Self {
            issued: _,
            under_way: _,
            loaded,
        } = self;
        for entries in loaded {
            *entries = entries.without_commands();
        }
    }
}

impl PersistenceState {
    fn erase_commands(&mut self) {
        let Self {
            saved: _,
            saved_last: _,
            issued: _,
            persisted: _,
            outstanding: _,
            written: _,
            written_last: _,
            truncate_from: _,
            snapshot: _,
            withheld,
        } = self;
        for message in withheld {
            let WithheldMessage {
                until: _,
                send,
                causes: _,
            } = message;
            send.erase_commands();
        }
    }
}

impl Output {
    fn erase_commands(&mut self) {
        match self {
            Self::Persist(Write {
                id: _,
                hard_state: _,
                snapshot: _,
                truncate_from: _,
                entries,
            })
            | Self::Apply(entries) => *entries = entries.without_commands(),
            Self::Send(envelope) | Self::SendSnapshot(envelope) => {
                let Envelope {
                    from: _,
                    to: _,
                    cluster: _,
                    term: _,
                    message,
                } = envelope;
                message.erase_commands();
            }
            Self::InstallSnapshot(_)
            | Self::Reply(_, _)
            | Self::Event(_)
            | Self::LoadEntries {
                id: _,
                from: _,
                upto: _,
                bytes_max: _,
            } => {}
        }
    }
}

impl Message {
    fn erase_commands(&mut self) {
        match self {
            Self::AppendEntries {
                previous: _,
                entries,
                commit: _,
            } => *entries = entries.without_commands(),
            Self::Propose {
                life: _,
                number: _,
                command,
            } => *command = Arc::from(vec![0; command.len()]),
            Self::PreVote { last: _ }
            | Self::PreVoteReply { granted: _ }
            | Self::RequestVote { last: _, transfer: _ }
            | Self::RequestVoteReply { granted: _ }
            | Self::AppendEntriesReply(_)
            | Self::InstallSnapshot(_)
            | Self::TimeoutNow
            | Self::ReadIndex { name: _ }
            | Self::ReadIndexReply { name: _, index: _ }
            | Self::Heartbeat { commit: _, round: _ }
            | Self::HeartbeatReply { round: _ }
            | Self::HeartbeatPromise { round: _, lasts: _ }
            | Self::ProposeReply {
                life: _,
                number: _,
                answer: _,
            } => {}
        }
    }
}
