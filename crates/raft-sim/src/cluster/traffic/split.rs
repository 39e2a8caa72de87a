//! The clients of a split network. Neither reaches a node on the other's side.

use super::set;
use crate::cluster::journal::{AskReason, Causes};
use crate::cluster::{Cluster, QueueKey, ScheduledEvent};
use crate::id::{EventId, SubmissionId};
use crate::kv::ClientRequest;
use crate::traffic::SPLIT_KEY;
use raft::{Micros, NodeId};

/// The values of the first split: of the second client, and of the first. Each later split adds `VALUE_STEP`.
const VALUES: (i64, i64) = (3, 8);
const VALUE_STEP: i64 = 10;
/// The time from the split to the second client's write, and between two looks for a new leader.
const STEP: Micros = Micros::from_millis(20);
/// With the usual links, the logs are repaired by then.
const REST_AFTER_HEAL: Micros = Micros::from_millis(200);

#[derive(Clone, Debug, Default)]
pub(super) struct Split {
    /// The nodes that the first client can reach. Empty if it reaches all.
    side: Vec<NodeId>,
    phase: Phase,
    /// Key of the next step in the event queue.
    timer: Option<QueueKey>,
    /// The latest write of a second client.
    second_write: Option<SubmissionId>,
    /// What the present split adds to `VALUES`.
    offset: i64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Phase {
    #[default]
    RoutineWrites,
    /// The second client is about to write at this leader.
    SecondWrite(NodeId),
    /// The first client writes as soon as its side has a leader.
    FirstWrite,
    Rest,
}

impl Split {
    pub(super) fn rests(&self) -> bool {
        self.phase != Phase::RoutineWrites
    }

    pub(super) const fn end_rest(&mut self) {
        self.phase = Phase::RoutineWrites;
    }

    pub(super) fn reaches(&self, node: NodeId) -> bool {
        self.side.is_empty() || self.side.contains(&node)
    }
}

impl Cluster {
    /// Returns the nodes on the client's side after [`SplitClients`](crate::Action::SplitClients), or none if the
    /// client reaches all nodes.
    #[must_use]
    pub fn client_side(&self) -> &[NodeId] {
        &self.traffic.split.side
    }

    /// Returns the latest submission of a second client.
    #[must_use]
    pub const fn second_client(&self) -> Option<SubmissionId> {
        self.traffic.split.second_write
    }

    pub(in crate::cluster) fn split_clients(&mut self, event: EventId) {
        let members = self.configuration();
        let has_majority = |side: &Vec<NodeId>| {
            side.iter().filter(|node| members.is_voter(**node)).count() >= members.majority()
        };
        let large = self.ids().map(|node| self.side_of(node)).find(has_majority);
        let stranded =
            (self.leader()).filter(|leader| large.as_ref().is_some_and(|side| !side.contains(leader)));
        let side = large.unwrap_or_else(|| self.side_of(self.leader().unwrap_or(NodeId(1))));
        if side.len() == self.ids().count() {
            return;
        }
        self.traffic.split.side = side;
        if let Some(write) = &self.traffic.pending {
            let submission = write.submission;
            let asked = self.client.get_mut(submission).filter(|one| one.attempts > 0);
            if asked.is_some_and(|one| !self.traffic.split.reaches(one.node)) {
                // An answer that is on its way still arrives.
                let at = self.now.plus(self.settings.client.latency).plus(Micros(1));
                self.schedule_retry(submission, at, AskReason::NoAnswer, event);
            }
        }
        if let Some(leader) = stranded.filter(|_| self.is_writing() && self.open_second_write().is_none()) {
            self.traffic.split.phase = Phase::SecondWrite(leader);
            self.schedule_split_step(STEP, event);
        }
    }

    /// Must be called after every action.
    pub(in crate::cluster) fn notice_healed_split(&mut self, event: EventId) {
        let side = self.client_side();
        let is_open = |node: &NodeId| !self.side_of(*node).iter().all(|other| side.contains(other));
        if side.first().is_some_and(is_open) {
            self.traffic.split.side.clear();
            if self.traffic.split.rests() {
                self.traffic.split.phase = Phase::Rest;
                self.schedule_split_step(REST_AFTER_HEAL, event);
            }
        }
    }

    pub(in crate::cluster) fn take_split_step(&mut self, cause: EventId) {
        self.traffic.split.timer = None;
        let is_free = self.is_writing() && self.traffic.pending.is_none();
        match self.traffic.split.phase {
            Phase::RoutineWrites => {}
            Phase::SecondWrite(_) if !self.client.can_send_command() => self.schedule_split_step(STEP, cause),
            Phase::SecondWrite(leader) => {
                let split = &mut self.traffic.split;
                split.offset += split.second_write.map_or(0, |_| VALUE_STEP);
                split.phase = Phase::FirstWrite;
                let request = set(SPLIT_KEY, VALUES.0 + split.offset);
                self.submit_once(request, leader, cause);
                self.traffic.outages.second_write = self.second_client();
                self.begin_wait(cause);
                self.abandon_wait_if_idle();
                self.schedule_split_step(STEP, cause);
            }
            Phase::FirstWrite => match self.ready_leader().filter(|_| is_free) {
                Some(leader) => {
                    self.traffic.split.phase = Phase::Rest;
                    let request = set(SPLIT_KEY, VALUES.1 + self.traffic.split.offset);
                    let submission = self.add_submission(request, leader);
                    self.send_until_answered(submission, leader, AskReason::Told, cause);
                }
                None => self.schedule_split_step(STEP, cause),
            },
            Phase::Rest if is_free && self.traffic.timer.is_none() => self.resume_writing(cause),
            Phase::Rest => self.traffic.split.end_rest(),
        }
    }

    /// Sends the second client's request. Only its latest one is kept from being retried, so an earlier one must end.
    pub(in crate::cluster) fn submit_once(&mut self, request: ClientRequest, node: NodeId, cause: EventId) {
        if let Some(earlier) = self.open_second_write() {
            self.give_up(earlier, cause);
        }
        let submission = self.add_submission(request, node);
        self.traffic.split.second_write = Some(submission);
        self.ask(submission, node, AskReason::SecondClient, Causes::one(cause));
        // It shares the first client's session, which must not fill up while it waits.
        self.client.release_serial(submission);
    }

    /// Returns the node to ask in place of `wanted`. Only the client's own writes keep to its side.
    pub(in crate::cluster) fn node_in_reach(&mut self, submission: SubmissionId, wanted: NodeId) -> NodeId {
        if self.traffic.split.reaches(wanted) || self.routine_timeout(submission).is_none() {
            return wanted;
        }
        let attempts = self.client.get_mut(submission).map_or(0, |one| one.attempts);
        self.client_side()[attempts as usize % self.client_side().len()]
    }

    /// The second client never asks again, so it stops waiting once the cluster works.
    pub(super) fn give_up_second_write(&mut self, cause: EventId) {
        if let Some(submission) = self.open_second_write().filter(|_| self.client_side().is_empty()) {
            self.give_up(submission, cause);
        }
    }

    fn open_second_write(&mut self) -> Option<SubmissionId> {
        let submission = self.second_client()?;
        (!self.client.get_mut(submission)?.state.is_settled()).then_some(submission)
    }

    fn schedule_split_step(&mut self, after: Micros, cause: EventId) {
        let key = self.schedule(self.now.plus(after), ScheduledEvent::SplitStep(cause));
        if let Some(earlier) = self.traffic.split.timer.replace(key) {
            self.queue.remove(earlier);
        }
    }

    /// The leader on the client's side, once it has committed all that it can without a write.
    fn ready_leader(&self) -> Option<NodeId> {
        let leader = self
            .leader()
            .filter(|leader| self.traffic.split.reaches(*leader))?;
        let core = self.core(leader)?;
        let last = core.log().last();
        let needs_write = self.is_figure_2_only() && last.term != core.term();
        (needs_write || core.commit_index() == last.index).then_some(leader)
    }

    /// The nodes that can reach `node`, directly or through others.
    fn side_of(&self, node: NodeId) -> Vec<NodeId> {
        let is_cut = |a, b| self.network.is_cut(a, b) && self.network.is_cut(b, a);
        let mut side = vec![node];
        while let Some(next) = (self.ids())
            .find(|other| !side.contains(other) && side.iter().any(|known| !is_cut(*known, *other)))
        {
            side.push(next);
        }
        side
    }
}
