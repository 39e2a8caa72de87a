//! Decides which differences between etcd's output and ours are intended. Each exception has a cause, such as
//! a membership change in progress. The exception allows a difference only while this cause exists, and only
//! if the cause explains the difference.

use super::cluster::Cluster;
use super::difference::{Difference, Side, Stage};
use super::etcd_state::EtcdState;
use super::exception_causes::{
    equal_except_voter, forwarded, has_held_requests, is_change_pending, outdated_answer, refused_change,
    removed, removed_leader, waiting_vote_request, was_ever_used,
};
use super::facts::{CommandOutput, Content, LoggedEvent, Message};
use super::peer::Peer;
use crate::exceptions::Exception;
use raft::Role;

/// The current causes of intended differences, such as a membership change in progress.
#[derive(Debug, Default)]
pub(crate) struct Judge {
    /// True if a membership change was in progress at any time during this case.
    change: bool,
    /// True if a leader delays a change until it has committed an entry of its own term.
    has_held_requests: bool,
    /// Messages that only one side sent, each with the exception that explains this. The exception also
    /// explains why only that side receives the message.
    one_sided_messages: Vec<(Side, Message, Exception)>,
    /// Replies to messages from an old term: the sender and the receiver of each reply.
    stale: Vec<(u64, u64)>,
    etcd_stale_replies: Vec<(u64, u64)>,
    /// Log indexes at which our nodes have appended an empty entry instead of a change that they refused.
    /// `etcd_refused` is true if etcd's nodes have done the same.
    replaced: Vec<u64>,
    etcd_refused: bool,
    /// Removed leaders that have stepped down in etcd. Our leaders step down later, when their removal is
    /// committed.
    pending_step_downs: Vec<u64>,
}

impl Judge {
    /// Finds the causes that exist at the beginning of a case. Must be called before each case.
    pub(crate) fn begin(&mut self, cluster: &Cluster) {
        self.change = is_change_pending(cluster);
        self.has_held_requests = has_held_requests(cluster);
    }

    /// Adds the causes that appeared during a case. Must be called after each case.
    pub(crate) fn observe(&mut self, cluster: &mut Cluster, printed: &CommandOutput, got: &CommandOutput) {
        let changes = |shown: &CommandOutput| {
            let entries = shown.written.values().chain(shown.committed.values()).flatten();
            entries.into_iter().any(|entry| entry.content == Content::Change)
        };
        self.change |= is_change_pending(cluster) || changes(printed) || changes(got);
        self.has_held_requests |= has_held_requests(cluster);
        self.etcd_refused |= printed.refused_change;
        for peer in &mut cluster.peers {
            self.replaced.append(&mut peer.replaced);
            let answered = peer.stale.drain(..).map(|to| (peer.id, to));
            let answered: Vec<_> = answered.collect();
            self.stale.extend(&answered);
            self.etcd_stale_replies.extend(&answered);
        }
    }

    /// Returns the exception that explains a difference, or `None` if it is unexpected.
    pub(crate) fn excuse(
        &mut self,
        found: &Difference,
        cluster: &Cluster,
        etcd_state: &EtcdState,
    ) -> Option<Exception> {
        if let Difference::Message { stage, side, message } = found {
            let same = |(other, sent, _): &(Side, Message, Exception)| other == side && sent == message;
            if *stage != Stage::Sent
                && let Some(at) = self.one_sided_messages.iter().position(same)
            {
                return Some(self.one_sided_messages.remove(at).2);
            }
            let late = |(other, sent, why): &(Side, Message, Exception)| {
                *why == Exception::VoteRequestWaits && other != side && sent == message
            };
            if let Some(at) = self.one_sided_messages.iter().position(late) {
                return Some(self.one_sided_messages.remove(at).2);
            }
        }
        let why = self
            .stale_answer(found)
            .or_else(|| waiting_vote_request(found, cluster))
            .or_else(|| forwarded(found))
            .or_else(|| outdated_answer(found, cluster))
            .or_else(|| removed_leader(found, cluster, etcd_state))
            .or_else(|| self.late_step_down(found, cluster))
            .or_else(|| removed(found, cluster))
            .or_else(|| refused_change(found, &self.replaced, self.etcd_refused))
            .or_else(|| self.during_change(found, cluster))?;
        if let Difference::Message {
            stage: Stage::Sent,
            side,
            message,
        } = found
        {
            self.one_sided_messages.push((*side, message.clone(), why));
        }
        Some(why)
    }

    fn stale_answer(&mut self, found: &Difference) -> Option<Exception> {
        let Difference::Message {
            stage: Stage::Sent,
            side,
            message,
        } = found
        else {
            return None;
        };
        let (list, is_answer) = match side {
            Side::Ours => {
                let answer = message.refused.is_some() || message.kind == "MsgHeartbeatResp";
                (&mut self.stale, answer)
            }
            Side::Theirs => {
                let empty = message.kind == "MsgAppResp" && message.index == 0 && message.refused.is_none();
                (&mut self.etcd_stale_replies, empty)
            }
        };
        let at = list
            .iter()
            .position(|pair| is_answer && *pair == (message.from, message.to))?;
        list.remove(at);
        Some(Exception::StaleRequestAnswered)
    }

    /// Explains why our node is still leader after its removal, although etcd's node has stepped down. etcd's
    /// leaders do this only with a certain setting, and earlier than ours: our leaders wait until a majority
    /// of the other nodes has stored the removal.
    fn late_step_down(&mut self, found: &Difference, cluster: &Cluster) -> Option<Exception> {
        let leads = |node: u64| {
            let outside = |peer: &Peer| {
                peer.id == node
                    && peer.node.role() == Role::Leader
                    && !peer.node.configuration().is_voter(peer.node.id())
            };
            cluster.peers.iter().any(outside)
        };
        let covered = match found {
            Difference::SoftState { node, expected, got } => {
                expected.role == "Follower" && got.role == "Leader" && leads(*node)
            }
            Difference::NodeStatus { what, .. } => leads(what.node),
            Difference::LoggedEvent {
                side,
                what: LoggedEvent::RoleChanged { node, role, .. },
            } if role == "Follower" => {
                let owed = self.pending_step_downs.iter().position(|owed| owed == node);
                match (side, owed) {
                    (Side::Theirs, _) if leads(*node) => {
                        self.pending_step_downs.push(*node);
                        true
                    }
                    (Side::Ours, Some(at)) => {
                        self.pending_step_downs.remove(at);
                        true
                    }
                    _ => false,
                }
            }
            _ => false,
        };
        covered.then_some(Exception::MembershipOnAppend)
    }

    /// During a membership change, commit indexes and related messages may differ, but terms, votes and roles
    /// may not.
    fn during_change(&self, found: &Difference, cluster: &Cluster) -> Option<Exception> {
        if !self.change && !self.has_held_requests {
            return None;
        }
        let follows = match found {
            Difference::HardState { expected, got, .. } => {
                (expected.term, expected.vote) == (got.term, got.vote)
            }
            Difference::Log { expected, got, .. } => expected.is_none() || got.is_none(),
            Difference::Members { expected, .. } => {
                self.has_held_requests || was_ever_used(cluster, expected)
            }
            Difference::Committed { .. } | Difference::Installed { .. } | Difference::Progress { .. } => true,
            Difference::Message { message, .. } => {
                ["MsgApp", "MsgAppResp", "MsgSnap", "MsgHeartbeat"].contains(&message.kind.as_str())
            }
            Difference::LoggedEvent { what, .. } => {
                matches!(
                    what,
                    LoggedEvent::RefusedAppend { .. } | LoggedEvent::SteppedBack { .. }
                )
            }
            Difference::NodeStatus { what, .. } => cluster
                .node_status()
                .iter()
                .any(|ours| equal_except_voter(ours, what)),
            Difference::SoftState { .. } | Difference::OtherLine { .. } => false,
        };
        let why = if self.has_held_requests {
            Exception::ChangeWaitsForOwnTerm
        } else {
            Exception::MembershipOnAppend
        };
        follows.then_some(why)
    }
}
