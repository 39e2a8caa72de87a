//! What the judge asks about a cluster. It shares no code with the story.

use raft_narration::story::entry::short_content;
use raft_sim::raft::Configuration;
use raft_sim::{
    Action, Cluster, EntryView, Event, EventKind, Index, LogId, NodeId, Observed, Record, Role, Running,
};

#[derive(Clone, Copy)]
pub(crate) struct Facts<'a>(pub(crate) &'a Cluster);

impl<'a> Facts<'a> {
    pub(crate) fn nodes(self, holds: impl Fn(NodeId) -> bool) -> Vec<NodeId> {
        self.0.node_ids().filter(|node| holds(*node)).collect()
    }

    /// Returns `true` if a switch is off, or a rule is or was rewritten.
    pub(crate) fn deviates(self) -> bool {
        self.0.is_edited() || raft_sim::mutants::off_in(self.0.settings()).next().is_some()
    }

    pub(crate) fn runs(self, node: NodeId) -> bool {
        let view = self.0.node(node).filter(|view| view.running == Running::Running);
        view.is_some_and(|view| !view.status.paused && view.status.halted.is_none())
    }

    pub(crate) fn is_suspended(self, node: NodeId) -> bool {
        self.0.node(node).unwrap().status.paused
    }

    pub(crate) fn is(self, node: NodeId, role: Role) -> bool {
        self.runs(node) && self.0.role(node) == Some(role)
    }

    pub(crate) fn leads(self, node: NodeId) -> bool {
        self.is(node, Role::Leader)
    }

    pub(crate) fn campaigns(self, node: NodeId) -> bool {
        self.is(node, Role::Candidate) || self.is(node, Role::PreCandidate)
    }

    pub(crate) fn leaders(self) -> Vec<NodeId> {
        self.nodes(|node| self.leads(node))
    }

    pub(crate) fn term(self, node: NodeId) -> u64 {
        self.0.node(node).unwrap().status.term.0
    }

    pub(crate) fn last(self, node: NodeId) -> LogId {
        self.0.node(node).unwrap().status.last
    }

    pub(crate) fn members(self, node: NodeId) -> Configuration {
        self.0.node(node).unwrap().status.configuration
    }

    pub(crate) fn is_cut(self, a: NodeId, b: NodeId) -> bool {
        (self.0.links()).any(|link| link.cut && [(a, b), (b, a)].contains(&(link.from, link.to)))
    }

    pub(crate) fn has_cuts(self) -> bool {
        self.0.links().any(|link| link.cut)
    }

    pub(crate) fn can_talk(self, a: NodeId, b: NodeId) -> bool {
        self.runs(a) && self.runs(b) && !self.is_cut(a, b)
    }

    /// The running voters that `from` can talk to, with itself.
    pub(crate) fn reach(self, from: NodeId) -> Vec<NodeId> {
        let members = self.0.configuration();
        self.nodes(|to| self.can_talk(from, to) && members.is_voter(to))
    }

    /// The parts of the network that no link joins.
    pub(crate) fn groups(self) -> Vec<Vec<NodeId>> {
        let mut groups: Vec<Vec<NodeId>> = Vec::new();
        for node in self.0.node_ids() {
            let joined = groups.extract_if(.., |group| group.iter().any(|other| !self.is_cut(node, *other)));
            let group = joined.flatten().chain([node]).collect();
            groups.push(group);
        }
        groups
    }

    pub(crate) fn majority(self) -> u64 {
        self.0.configuration().voters().len() as u64 / 2 + 1
    }

    pub(crate) fn has_majority(self, node: NodeId) -> bool {
        let (members, reach) = (self.0.configuration(), self.reach(node));
        let is_enough = |voters: &[NodeId]| {
            voters.is_empty()
                || 2 * voters.iter().filter(|voter| reach.contains(voter)).count() > voters.len()
        };
        is_enough(members.voters()) && is_enough(members.outgoing())
    }

    /// The leader of the latest term, if a majority can hear it.
    pub(crate) fn working_leader(self) -> Option<NodeId> {
        self.0.leader().filter(|leader| self.has_majority(*leader))
    }

    pub(crate) fn can_win(self, node: NodeId) -> bool {
        let mut voters = self.reach(node);
        voters.retain(|voter| self.last(*voter) <= self.last(node));
        voters.contains(&node) && voters.len() as u64 >= self.majority()
    }

    pub(crate) fn copies(self, node: NodeId, command: &str) -> Vec<EntryView> {
        let entries = (1..=self.last(node).index.0).filter_map(|index| self.0.entry(node, Index(index)));
        entries.filter(|entry| short_content(entry) == command).collect()
    }

    pub(crate) fn has(self, node: NodeId, command: &str) -> bool {
        !self.copies(node, command).is_empty()
    }

    pub(crate) fn is_committed(self, command: &str) -> bool {
        // With a rewritten rule, a leader can commit a second entry at an index. The simulator marks only the first.
        self.0.node_ids().any(|node| {
            let is_committed =
                |entry: &EntryView| entry.committed_by_leader || entry.committed && self.leads(node);
            self.copies(node, command).iter().any(is_committed)
        })
    }

    /// A snapshot hides which commands were committed.
    pub(crate) fn has_snapshot(self) -> bool {
        let mut nodes = self.0.node_ids().filter_map(|node| self.0.node(node));
        nodes.any(|view| view.status.snapshot.is_some())
    }

    pub(crate) fn is_waiting(self) -> bool {
        self.0.submissions().any(|one| !one.state.is_settled())
    }

    /// Newest first.
    pub(crate) fn records(self) -> impl Iterator<Item = &'a Record> {
        self.0.journal().iter().rev()
    }

    /// The events of a node's core, newest first.
    pub(crate) fn events(self, node: NodeId) -> impl Iterator<Item = &'a Event> {
        self.records().filter_map(move |record| match &record.what {
            EventKind::Node(event) if record.node == Some(node) => Some(event),
            _ => None,
        })
    }

    /// Newest first.
    pub(crate) fn actions(self) -> impl Iterator<Item = &'a Action> {
        self.records().filter_map(|record| match &record.what {
            EventKind::Acted(action) => Some(action),
            _ => None,
        })
    }

    pub(crate) fn has_acted(self, is_it: impl Fn(&Action) -> bool) -> bool {
        self.actions().any(is_it)
    }

    pub(crate) fn has_won(self, node: NodeId, won: u64) -> bool {
        let mut events = self.events(node);
        events
            .any(|event| matches!(event, Event::RoleChanged { to: Role::Leader, term, .. } if term.0 == won))
    }

    pub(crate) fn has_voted(self, voter: NodeId, node: NodeId) -> bool {
        let mut events = self.events(voter);
        events.any(|event| matches!(event, Event::VoteGranted { candidate, .. } if *candidate == node))
    }

    pub(crate) fn has_refused(self, voter: NodeId, node: NodeId) -> bool {
        let mut events = self.events(voter);
        events.any(|event| matches!(event, Event::VoteRefused { candidate, .. } if *candidate == node))
    }
}
