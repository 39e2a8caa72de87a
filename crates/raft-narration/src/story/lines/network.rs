//! The state of the cluster according to the journal: running nodes, cut links, leaders and voters.

use super::late_effect::{EndedFault, LostLeader};
use super::latest_action::LatestAction;
use super::logs::Logs;
use crate::story::caption::idle::QUIET_MIN;
use crate::topology::islands::groups;
use raft_sim::raft::{AppendSource, CommitReason, Configuration, HaltReason, RoleReason};
use raft_sim::{
    Action, Event, EventKind, Index, Instant, Journal, LossReason, Micros, NodeId, PacketKind, Record, Role,
    SortedMap, Term,
};
use std::collections::{BTreeSet, VecDeque};

/// The number of commits to remember.
const COMMITS_MAX: usize = 64;

/// What has happened since the last action that was no client's request.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Unrest {
    /// The time of that action, and of the latest event.
    pub(crate) since: Instant,
    pub(crate) until: Instant,
    /// The number of leaders that reached a majority and had to step down, and when the last one did.
    pub(crate) deposed: u32,
    pub(crate) deposed_at: Instant,
    /// True if an action has followed a time in which the caption could say what the latest leader cannot commit.
    pub(crate) has_told_commit: bool,
    /// The same for the stale entries of its followers, until another node begins to follow it.
    pub(crate) has_told_tails: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Network {
    pub(super) unrest: Unrest,
    /// Every node that appears in the journal.
    nodes: BTreeSet<NodeId>,
    /// Nodes that were added during the run. They become members only through a membership change.
    added: BTreeSet<NodeId>,
    down: BTreeSet<NodeId>,
    /// The nodes that are down, but keep their state and their messages.
    paused: BTreeSet<NodeId>,
    /// Nodes that are suspended or have halted. They ignore all messages.
    inactive: BTreeSet<NodeId>,
    /// Real nodes whose state is not known, because their tapes have a gap.
    unobserved: BTreeSet<NodeId>,
    cut: BTreeSet<(NodeId, NodeId)>,
    leaders: SortedMap<NodeId, Term>,
    /// The node that stopped most recently and the term in which it was leader. `None` if that node was not
    /// leader.
    stopped_leader: Option<(NodeId, Term)>,
    /// Those of the newest leader. `None` before the first change.
    members: Option<Configuration>,
    /// The entry with those members, until it is committed.
    pending_members: Option<Index>,
    /// The members in the log of each node that has seen a change.
    members_of: SortedMap<NodeId, Configuration>,
    /// The voters and the learners before the last membership change.
    before: [Vec<NodeId>; 2],
    /// The leader that last reported its commit index to each node.
    reporters: SortedMap<NodeId, NodeId>,
    /// The latest commits: the last committed entry, and when the first node committed it.
    commits: VecDeque<(Index, Instant)>,
    /// The index of the last entry on each node's disk.
    durable: SortedMap<NodeId, Index>,
    /// The highest term that has had a leader.
    last_leader_term: Term,
    /// The highest term that has had a candidate.
    pub(super) last_election_term: Term,
    /// How long the last three messages between nodes took. One delayed message is not a slow network.
    transit_times: [Micros; 3],
    /// The election timeout that ran out last.
    timeout: Option<Micros>,
    /// The first figures that showed a round trip to outlast that timeout. A caption must not change with each message.
    too_slow: Option<(Micros, Micros)>,
    /// True if the rule is off that a read waits for the state machine.
    pub(super) reads_skip_apply: bool,
    /// See [`crate::story::deviates`].
    pub(super) deviates: bool,
    pub(super) is_figure_2_only: bool,
    /// When the latest node has begun to lead or to follow a leader.
    followed_at: Instant,
    pub(super) logs: Logs,
    /// Nodes that ask for votes or pre-votes.
    campaigning: BTreeSet<NodeId>,
    pub(super) lost_leader: Option<LostLeader>,
    pub(super) ended_fault: Option<EndedFault>,
    pub(super) latest_action: LatestAction,
    /// The last time at which the leader changed, a disk was repaired, or the leader is known to have lacked a majority.
    disturbed_at: Instant,
    /// True if the latest candidate had asked for pre-votes.
    pub(super) has_pre_votes: bool,
    /// True if no timer has started the latest election.
    pub(super) is_election_forced: bool,
    /// False if the journal may not know every node's state, or if a proof performs the actions.
    pub(super) tells_consequences: bool,
}

impl Network {
    /// Notes how long a delivered message took, or which election timeout ran out.
    pub(super) fn measure(&mut self, record: &Record, journal: &Journal) {
        match &record.what {
            // What a resumed node handles has waited for it.
            EventKind::Delivered(_) if record.at == self.unrest.since => {}
            EventKind::Delivered(packet) if matches!(packet.kind, PacketKind::Raft(_)) => {
                let cause = record.causes.as_slice().first().and_then(|id| journal.get(*id));
                if let Some(sent) = cause.filter(|cause| matches!(cause.what, EventKind::Sent(_))) {
                    self.transit_times = [
                        self.transit_times[1],
                        self.transit_times[2],
                        record.at.since(sent.at),
                    ];
                }
            }
            EventKind::Node(Event::RoleChanged {
                why: RoleReason::ElectionTimeout { timeout },
                ..
            }) => {
                self.timeout = Some(*timeout);
            }
            EventKind::Acted(Action::SetTiming { .. }) => self.timeout = None,
            EventKind::Acted(_) => self.too_slow = None,
            _ => {}
        }
        let latest = self.transit_times.into_iter().min().zip(self.timeout);
        let latest = latest.filter(|(transit, timeout)| transit.0.saturating_mul(2) >= timeout.0);
        self.too_slow = latest.and(self.too_slow.or(latest)).filter(|_| !self.deviates);
    }

    /// Returns the time of a message and the election timeout, if a round trip outlasts the timeout (§5.6).
    pub(super) const fn too_slow(&self) -> Option<(Micros, Micros)> {
        self.too_slow
    }

    pub(super) const fn last_leader_term(&self) -> Term {
        self.last_leader_term
    }

    /// Adds members that have not started. The journal may never mention them.
    pub(super) fn add_stopped(&mut self, nodes: impl Iterator<Item = NodeId>) {
        for node in nodes {
            self.nodes.insert(node);
            self.down.insert(node);
        }
    }

    pub(super) fn take(&mut self, record: &Record) {
        self.logs.take(record);
        self.unrest.until = record.at;
        if let EventKind::Acted(action) = &record.what {
            self.ended_fault = EndedFault::after(action, record.at, self).filter(|_| !self.deviates);
            if self.working_leader().is_none()
                || matches!(action, Action::SplitClients | Action::UnstallDisk { .. })
            {
                self.disturbed_at = record.at;
            }
            let is_later = record.at > self.unrest.since;
            self.latest_action.replace(action, is_later, &self.transit_times);
            self.latest_action.has_healed_leader = self.has_cut_leader() || !self.campaigning.is_empty();
        } else if self
            .ended_fault
            .is_some_and(|ended| ended.is_past(record.at, self))
        {
            self.ended_fault = None;
        }
        match (&record.what, record.node) {
            (EventKind::Acted(action), _) if action.request().is_none() => {
                if record.at.since(self.unrest.since.max(self.followed_at)) >= QUIET_MIN {
                    self.unrest.has_told_commit = true;
                    self.unrest.has_told_tails = true;
                }
                (self.unrest.since, self.unrest.deposed) = (record.at, 0);
            }
            (EventKind::Node(Event::FollowsLeader { leader, .. }), Some(node)) => {
                self.followed_at = record.at;
                self.unrest.has_told_commit &= *leader != node;
                self.unrest.has_told_tails &= !self.logs.conflicts(node);
            }
            (
                EventKind::Node(Event::RoleChanged {
                    from: Role::Leader, ..
                }),
                Some(node),
            ) if self.reaches_majority(node) => {
                self.unrest.deposed = self.unrest.deposed.saturating_add(1);
                self.unrest.deposed_at = record.at;
            }
            _ => {}
        }
        if let Some(node) = record.node
            && self.nodes.insert(node)
            && record.at.0 > 0
            && matches!(record.what, EventKind::Started { restarts: 0, .. })
        {
            self.added.insert(node);
        }
        match &record.what {
            EventKind::Acted(action) => return self.act(action),
            EventKind::Node(Event::RoleChanged { from, to, .. }) if [*from, *to].contains(&Role::Leader) => {
                self.disturbed_at = record.at;
            }
            EventKind::Lost(packet, why) => {
                return self.lost(packet.name.from.node(), packet.name.to.node(), *why);
            }
            _ => {}
        }
        if let EventKind::Node(Event::Committed { upto, .. }) = &record.what
            && self.commits.back().is_none_or(|(last, _)| last < upto)
        {
            if self.commits.len() >= COMMITS_MAX {
                self.commits.pop_front();
            }
            self.commits.push_back((*upto, record.at));
        }
        let Some(node) = record.node else { return };
        self.unobserved.remove(&node);
        match &record.what {
            EventKind::Unobserved => {
                self.unobserved.insert(node);
            }
            EventKind::Started { last, .. } => {
                self.down.remove(&node);
                self.inactive.remove(&node);
                self.paused.remove(&node);
                self.durable.insert(node, last.index);
            }
            EventKind::Stopped { .. } | EventKind::Paused => {
                self.down.insert(node);
                if matches!(record.what, EventKind::Paused) {
                    self.paused.insert(node);
                } else {
                    self.paused.remove(&node);
                    self.stopped_leader = self.leaders.remove(&node).map(|term| (node, term));
                    self.lost_leader =
                        (self.stopped_leader.map(|_| LostLeader::new(node))).or(self.lost_leader);
                    self.campaigning.remove(&node);
                }
            }
            EventKind::Resumed { .. } => {
                self.down.remove(&node);
                self.paused.remove(&node);
            }
            EventKind::Installed { .. } => {
                if let Some(members) = self.members.clone() {
                    self.members_of.insert(node, members);
                }
            }
            EventKind::Flushed { last, .. } => {
                self.durable.insert(node, last.index);
            }
            EventKind::Node(event) => self.handle_node_event(node, event),
            _ => {}
        }
    }

    fn handle_node_event(&mut self, node: NodeId, event: &Event) {
        // Real nodes never start at the same instant. One that takes part is a member, however late it started.
        if matches!(
            event,
            Event::FollowsLeader { .. } | Event::RoleChanged { to: Role::Leader, .. }
        ) {
            self.added.remove(&node);
        }
        if let Event::RoleChanged {
            from,
            to: Role::Candidate,
            ..
        } = event
        {
            self.has_pre_votes = *from == Role::PreCandidate;
        }
        if let Event::RoleChanged { why, .. } = event {
            match why {
                RoleReason::Asked | RoleReason::HandedOver { .. } => self.is_election_forced = true,
                RoleReason::ElectionTimeout { .. } => self.is_election_forced = false,
                _ => {}
            }
        }
        match event {
            Event::RoleChanged { term, .. } => self.last_election_term = self.last_election_term.max(*term),
            Event::FollowsLeader { .. } => {
                self.latest_action.leaders_found = self.latest_action.leaders_found.saturating_add(1);
            }
            _ => {}
        }
        match event {
            Event::RoleChanged {
                to: Role::Candidate | Role::PreCandidate,
                ..
            } => _ = self.campaigning.insert(node),
            Event::RoleChanged { .. } => _ = self.campaigning.remove(&node),
            _ => {}
        }
        match event {
            Event::RoleChanged {
                to: Role::Leader,
                term,
                ..
            } => {
                if let Some(lost) = &mut self.lost_leader {
                    lost.replaced_at.get_or_insert(self.unrest.until);
                }
                if self.is_figure_2_only {
                    self.logs.begin_term(node, *term);
                }
                // The journal of a real cluster can lack a change that this node has.
                if self.tells_consequences && *term > self.last_leader_term {
                    self.members = self.members_of.get(&node).cloned();
                }
                self.leaders.insert(node, *term);
                self.last_leader_term = self.last_leader_term.max(*term);
            }
            Event::RoleChanged { .. } => {
                self.leaders.remove(&node);
            }
            Event::Committed {
                why: CommitReason::LeaderSaid { leader, .. },
                ..
            } => {
                self.reporters.insert(node, *leader);
            }
            // Only a leader appends such entries. Needed if the journal begins after the election of this
            // leader.
            Event::Appended {
                last,
                source: AppendSource::Proposal | AppendSource::TermStart,
                ..
            } => {
                self.leaders.insert(node, last.term);
                self.last_leader_term = self.last_leader_term.max(last.term);
            }
            Event::MembershipAppended { configuration, .. }
            | Event::MembershipReverted { configuration, .. } => {
                if self.leaders.contains_key(&node) {
                    let learners = self.members.as_ref().map(|members| members.learners().to_vec());
                    self.before = [self.voters(), learners.unwrap_or_default()];
                }
                self.members_of.insert(node, (**configuration).clone());
                // A follower that catches up passes through old configurations.
                if !self.tells_consequences || self.leads(node) == Some(self.last_leader_term) {
                    self.members = Some((**configuration).clone());
                    self.pending_members = match event {
                        Event::MembershipAppended { index, .. } => Some(*index),
                        _ => None,
                    };
                }
            }
            Event::Committed { upto, .. } => _ = self.pending_members.take_if(|index| *index <= *upto),
            Event::Halted { why } if *why != HaltReason::Stopped => _ = self.inactive.insert(node),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action) {
        let cut = &mut self.cut;
        match action {
            Action::Cut { from, to } => {
                cut.insert((*from, *to));
            }
            Action::Mend { from, to } => {
                cut.remove(&(*from, *to));
            }
            Action::CutBoth { a, b } => cut.extend([(*a, *b), (*b, *a)]),
            Action::MendBoth { a, b } => cut.retain(|way| *way != (*a, *b) && *way != (*b, *a)),
            Action::MendAll => cut.clear(),
            Action::Suspend { node } => _ = self.inactive.insert(*node),
            Action::Unsuspend { node } => _ = self.inactive.remove(node),
            Action::Partition { groups } => {
                let groups = self.sides(groups);
                let side = |node: &NodeId| groups.iter().position(|group| group.contains(node));
                for from in &self.nodes {
                    let others = self.nodes.iter().filter(|to| side(to) != side(from));
                    self.cut.extend(others.map(|to| (*from, *to)));
                }
            }
            _ => {}
        }
    }

    /// Learns of a cut link or a stopped node from a lost message. The journal may have dropped the action.
    fn lost(&mut self, from: Option<NodeId>, to: Option<NodeId>, why: LossReason) {
        match (from, to, why) {
            (Some(from), Some(to), LossReason::Cut) => {
                self.cut.insert((from, to));
            }
            (_, Some(to), LossReason::Stopped) if !self.durable.contains_key(&to) => {
                self.down.insert(to);
            }
            _ => {}
        }
    }

    /// Returns the groups of a split network. Nodes that are in none of `groups` form the last group.
    fn sides(&self, groups: &[Vec<NodeId>]) -> Vec<Vec<NodeId>> {
        let named = |node: &&NodeId| groups.iter().any(|group| group.contains(node));
        let rest: Vec<_> = self.nodes.iter().filter(|node| !named(node)).copied().collect();
        let mut all = groups.to_vec();
        all.push(rest);
        all.retain(|group| !group.is_empty());
        all
    }

    /// Returns the groups of nodes that can reach each other, directly or through others.
    pub(super) fn parts(&self) -> Vec<Vec<NodeId>> {
        groups(self.nodes.iter().copied(), |a, b| {
            self.cut.contains(&(a, b)) && self.cut.contains(&(b, a))
        })
    }

    pub(super) fn are_together(&self, a: NodeId, b: NodeId) -> bool {
        self.cut.is_empty()
            || self
                .parts()
                .iter()
                .any(|part| part.contains(&a) && part.contains(&b))
    }

    pub(super) fn runs(&self, node: NodeId) -> bool {
        !self.down.contains(&node) && !self.inactive.contains(&node)
    }

    /// Returns `true` if a request from `from` can still get an answer from `to`, now or after a pause.
    pub(super) fn may_answer(&self, to: NodeId, from: NodeId) -> bool {
        (self.runs(to) || self.paused.contains(&to)) && !self.is_cut(from, to)
    }

    /// Returns `true` if both nodes run, and their link carries messages both ways.
    pub(super) fn can_talk(&self, a: NodeId, b: NodeId) -> bool {
        self.runs(a) && self.runs(b) && !self.is_cut(a, b)
    }

    /// Returns `true` if the link is cut in either direction.
    pub(super) fn is_cut(&self, a: NodeId, b: NodeId) -> bool {
        self.cut.contains(&(a, b)) || self.cut.contains(&(b, a))
    }

    pub(super) fn has_other_cuts(&self, a: NodeId, b: NodeId) -> bool {
        self.cut.iter().any(|way| *way != (a, b) && *way != (b, a))
    }

    pub(super) fn has_cut_leader(&self) -> bool {
        (self.cut.iter()).any(|(from, to)| self.leaders.contains_key(from) || self.leaders.contains_key(to))
    }

    pub(super) fn campaigns(&self, node: NodeId) -> bool {
        self.campaigning.contains(&node)
    }

    /// Returns `true` if one leader works, and nobody challenges it.
    pub(super) fn is_calm(&self) -> bool {
        self.campaigning.is_empty() && self.leaders.len() == 1 && self.working_leader().is_some()
    }

    /// Returns `true` if a leader works, and no election is under way. A node that is cut off and cannot win does not
    /// count, since it asks for as long as the cut lasts.
    pub(super) fn has_settled_leader(&self) -> bool {
        let Some(leader) = self.working_leader() else {
            return false;
        };
        let is_hopeless =
            |node| !self.reaches_majority(node) || self.is_cut(leader, node) && self.logs.is_behind(node);
        self.campaigning
            .iter()
            .all(|node| !self.runs(*node) || is_hopeless(*node))
    }

    /// Returns `true` if nothing but new conditions explains that no write was confirmed since this instant.
    pub(super) fn has_only_slowed(&self, since: Instant) -> bool {
        self.latest_action.has_new_conditions && self.disturbed_at < since && self.working_leader().is_some()
    }

    pub(super) fn is_joint(&self) -> bool {
        self.members.as_ref().is_some_and(Configuration::is_joint)
    }

    /// Returns the leaders that are known to run, oldest term first.
    pub(super) fn running_leaders(&self) -> Vec<(NodeId, Term)> {
        let mut leaders: Vec<_> = self.leaders.iter().map(|(node, term)| (*node, *term)).collect();
        leaders.retain(|(node, _)| self.runs(*node) && !self.unobserved.contains(node));
        leaders.sort_by_cached_key(|(_, term)| term.0);
        leaders
    }

    pub(super) fn leader_in(&self, term: Term) -> Option<NodeId> {
        self.leaders
            .iter()
            .find_map(|(node, own)| (*own == term).then_some(*node))
    }

    /// Returns the term in which a node is leader, if it is leader.
    pub(super) fn leads(&self, node: NodeId) -> Option<Term> {
        self.leaders.get(&node).copied()
    }

    /// Returns the term in which `node` was leader when it stopped. `None` if it was not leader, or if
    /// another node has stopped since then.
    pub(super) fn leader_term(&self, node: NodeId) -> Option<Term> {
        let (leader, term) = self.stopped_leader?;
        (leader == node).then_some(term)
    }

    /// Returns the newest running leader other than the node `than`. Ignores nodes whose state is not known.
    pub(super) fn other_leader(&self, than: NodeId) -> Option<(NodeId, Term)> {
        self.running_leaders()
            .into_iter()
            .rfind(|(node, _)| *node != than)
    }

    /// Returns the leader of the latest term, if it runs and reaches a majority.
    pub(super) fn working_leader(&self) -> Option<NodeId> {
        let leader = self.leader_in(self.last_leader_term)?;
        (self.runs(leader) && !self.unobserved.contains(&leader) && self.reaches_majority(leader))
            .then_some(leader)
    }

    pub(super) fn is_removed(&self, node: NodeId) -> bool {
        self.pending_members.is_none()
            && (self.members.as_ref()).is_some_and(|members| !members.is_member(node))
    }

    /// Returns `true` if a node's own log says that it is no member.
    pub(super) fn has_own_removal(&self, node: NodeId) -> bool {
        (self.members_of.get(&node)).is_some_and(|members| !members.is_member(node))
    }

    /// Returns how long ago an entry was committed. `None` if the entry is not committed, or if its commit is
    /// too old to be remembered.
    pub(super) fn since_commit(&self, index: Index, now: Instant) -> Option<Micros> {
        let position = self.commits.partition_point(|(upto, _)| *upto < index);
        let (_, at) = self.commits.get(position).filter(|_| position > 0)?;
        Some(now.since(*at))
    }

    /// Returns the leader from which a node has learned what is committed. This is the node itself if it has
    /// always been the leader.
    pub(super) fn reporter(&self, node: NodeId) -> NodeId {
        self.reporters.get(&node).copied().unwrap_or(node)
    }

    pub(super) fn durable(&self, node: NodeId) -> Index {
        self.durable.get(&node).copied().unwrap_or_default()
    }

    pub(super) fn before(&self) -> &[Vec<NodeId>; 2] {
        &self.before
    }

    pub(super) fn voters(&self) -> Vec<NodeId> {
        match &self.members {
            Some(members) => members.voters().to_vec(),
            None => self.nodes.difference(&self.added).copied().collect(),
        }
    }

    /// Returns the number of voters in a majority.
    pub(super) fn needed(&self) -> u32 {
        u32::try_from(self.voters().len() / 2 + 1).unwrap_or(u32::MAX)
    }

    /// Returns the number of votes or copies that it takes. `None` if other rules may ask for another number, or if
    /// the voters are in doubt.
    pub(super) fn quorum(&self) -> Option<u32> {
        let is_in_doubt =
            self.is_joint() || self.pending_members.is_some() && self.running_leaders().len() != 1;
        let has_others = |node| self.members_of.get(node) != self.members.as_ref();
        let is_in_doubt =
            is_in_doubt || self.tells_consequences && self.leaders.iter().any(|(node, _)| has_others(node));
        (!self.deviates && !is_in_doubt).then(|| self.needed())
    }

    /// Returns the voters with which a node can exchange messages. The list begins with the node itself, if
    /// it is a running voter.
    pub(super) fn reach(&self, from: NodeId) -> Vec<NodeId> {
        let whole = |to: &NodeId| !self.cut.contains(&(from, *to)) && !self.cut.contains(&(*to, from));
        let mut reached = self.voters();
        let is_voter = reached.contains(&from);
        reached.retain(|to| *to != from && self.runs(*to) && whole(to));
        if self.runs(from) && is_voter {
            reached.insert(0, from);
        }
        reached
    }

    /// Returns the voters whose answers a node does not get, if its own messages reach at least one of them.
    pub(super) fn unheard_voters(&self, node: NodeId) -> Option<Vec<NodeId>> {
        let (reach, mut others) = (self.reach(node), self.voters());
        others.retain(|other| !reach.contains(other));
        let receives = |other: &NodeId| self.runs(*other) && !self.cut.contains(&(node, *other));
        (self.runs(node) && others.iter().any(receives)).then_some(others)
    }

    /// Returns true if a node can exchange messages with a majority.
    pub(super) fn reaches_majority(&self, from: NodeId) -> bool {
        let outgoing = self.members.as_ref().map_or(&[][..], Configuration::outgoing);
        let reached = outgoing.iter().filter(|to| self.can_talk(from, **to));
        self.reach(from).len() >= usize::try_from(self.needed()).unwrap_or(usize::MAX)
            && (outgoing.is_empty() || 2 * reached.count() > outgoing.len())
    }
}
