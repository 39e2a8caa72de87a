//! The protocol's part in member changes.

use crate::RequestError;
use crate::answer::Sender;
use crate::cluster_events::View;
use crate::engine::core::Core;
use crate::host::after;
use raft::{Change, ChangeError, Configuration, Index, NodeId, Role, Step, Ticket};
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// How long the promotion of a learner waits for its first answer.
const FIRST_ANSWER_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Default)]
pub(crate) struct Membership {
    /// The requests whose change is in the log.
    pub(super) proposed: HashMap<Ticket, Sender<()>>,
    /// The promotions that wait for a learner's first answer, with their deadlines.
    waiting: Vec<(Change, Sender<()>, Instant)>,
    committed: Option<Configuration>,
    was_member: bool,
    pub(super) is_removed: bool,
}

impl Core {
    pub(super) fn change_members(&mut self, change: Change, force: bool, sender: Sender<()>) {
        if !force && self.silent_learner(&change).is_some() {
            let deadline = after(self.host.now(), FIRST_ANSWER_TIMEOUT);
            return self.membership.waiting.push((change, sender, deadline));
        }
        let (ticket, now) = (self.own_ticket(), self.now());
        let result = if force {
            self.node.force_membership(now, ticket, &change)
        } else {
            self.node.change_membership(now, ticket, &change)
        };
        match result {
            Ok(_) => drop(self.membership.proposed.insert(ticket, sender)),
            Err(error) => drop(sender.send(Err(RequestError::Members(error)))),
        }
    }

    pub(super) fn retry_promotions(&mut self) {
        for (change, sender, deadline) in std::mem::take(&mut self.membership.waiting) {
            match self.silent_learner(&change) {
                None => self.change_members(change, false, sender),
                Some(_) if self.host.now() < deadline => {
                    self.membership.waiting.push((change, sender, deadline));
                }
                Some(node) => {
                    let (matched, wanted) = (Index::ZERO, self.node.commit_index());
                    let error = ChangeError::NotCaughtUp {
                        node,
                        matched,
                        wanted,
                    };
                    let _ = sender.send(Err(RequestError::Members(error)));
                }
            }
        }
    }

    /// Returns a learner that `change` promotes although it has never answered this leader. The protocol only
    /// checks how far a learner is behind, and in a short log that is never far.
    fn silent_learner(&self, change: &Change) -> Option<NodeId> {
        let status = self.node.status();
        let silent = status.progress.iter().filter(|peer| peer.matched == Index::ZERO);
        let mut silent = silent.map(|peer| peer.peer);
        silent.find(|node| {
            status.configuration.is_learner(*node) && change.steps().contains(&Step::AddVoter(*node))
        })
    }

    /// Asks the leader for the next step that makes a node a voter.
    pub(super) fn ask_to_add(&mut self, node: NodeId) {
        match self.node.leader() {
            Some(leader) if leader != self.own.node => self.peers.ask_to_add(leader, node),
            _ => self.propose_add_step(node),
        }
    }

    /// Ignores errors, because the caller asks again until the node votes.
    pub(super) fn propose_add_step(&mut self, node: NodeId) {
        let change = Change::one(if self.node.configuration().is_member(node) {
            Step::AddVoter(node)
        } else {
            Step::AddLearner(node)
        });
        // A node that has announced its disk and is no member was removed, so the request is out of date.
        let is_stale = !self.node.configuration().is_member(node)
            && self.members.get(node).is_none_or(|member| member.disk != 0);
        if self.node.role() == Role::Leader && !is_stale && self.silent_learner(&change).is_none() {
            let (ticket, now) = (self.own_ticket(), self.now());
            let _ = self.node.change_membership(now, ticket, &change);
        }
    }

    /// Tells the readers of events what has changed. Unless `is_due`, looks only at the committed members.
    pub(super) fn publish_view(&mut self, is_due: bool) {
        let (node, state) = (&self.node, &mut self.membership);
        if !is_due && state.committed.as_ref() == Some(node.configuration()) {
            return;
        }
        let committed = state.committed.insert(node.status().configuration_committed);
        let is_member = committed.is_member(node.id());
        state.was_member |= is_member;
        let knows_removal = state.was_member && !is_member && !node.configuration().is_member(node.id());
        state.is_removed = knows_removal || self.peers.report_removal(node.leader());
        let members = committed.members();
        let watched = members.iter().copied().filter(|_| !state.is_removed);
        self.subscriptions.publish(View {
            id: node.id(),
            leader: node.leader().map(|leader| (leader, node.term())),
            term: node.term(),
            unreachable: watched.filter(|peer| self.peers.is_unreachable(*peer)).collect(),
            members: members.into_iter().collect(),
            is_removed: state.is_removed,
            has_failed: false,
        });
    }
}
