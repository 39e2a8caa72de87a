//! Repair phase: everything is repaired, or only a majority of the nodes, and then the cluster must
//! recover.

use super::cluster_settings::fair_links;
use super::scenarios::RunningScenario;
use super::{CoverageMark, Failure, FaultRun, Phase};
use crate::action::{Action, Running};
use crate::cluster::view::{Observed, SubmissionState};
use crate::id::SubmissionId;
use crate::settings::{ClockSettings, DiskSettings};
use crate::sorted::SortedSet;
use raft::{Change, Configuration, Instant, NodeId};

#[derive(Clone, Copy, Debug)]
pub(super) struct ExpectedRecovery {
    pub(super) since: Instant,
    write: Option<SubmissionId>,
    read: Option<SubmissionId>,
    /// `true` if recovery requires a successful write.
    writes: bool,
    /// `true` if the run ends after this recovery.
    pub(super) last: bool,
    /// Second deadline. It is set when the cluster has missed the first one.
    awaited: Option<Instant>,
}

impl FaultRun {
    /// Repairs everything and expects the cluster to recover.
    pub(super) fn repair(&mut self) {
        self.repair_all();
        self.expect_recovery(false);
    }

    pub(super) fn repair_all(&mut self) {
        self.repair_links();
        for node in self.cluster.ids() {
            self.repair_node(node);
        }
    }

    fn repair_links(&mut self) {
        self.later.clear();
        self.scenario = RunningScenario::default();
        self.awaited_write = None;
        self.rollout = None;
        self.act(Action::SetAllLinks { dials: fair_links() });
        self.act(Action::MendAll);
    }

    /// Performs the last repair of a run. It may repair only a majority of the nodes, and leave the others
    /// broken.
    pub(super) fn repair_finally(&mut self) {
        if !self.chance(self.profile.for_good) {
            self.repair();
            if let Phase::Recovering(wanted) = &mut self.phase {
                wanted.last = true;
            }
            return;
        }
        let (healthy, others) = self.pick_majority();
        self.repair_links();
        for node in healthy {
            self.repair_node(node);
        }
        for node in others.iter().copied() {
            // Without pre-vote or check quorum, a broken node could disturb the others.
            self.restore_settings(node);
            self.break_permanently(node);
        }
        self.lost = others;
        self.expect_recovery(true);
    }

    /// Divides the nodes at random into two lists. The first one contains a majority of every configuration
    /// that any node knows, and the second one the remaining nodes.
    fn pick_majority(&mut self) -> (Vec<NodeId>, Vec<NodeId>) {
        let configurations: Vec<Configuration> = self
            .cluster
            .ids()
            .filter_map(|node| self.cluster.node(node))
            .flat_map(|view| [view.status.configuration, view.status.configuration_committed])
            .collect();
        let mut order = self.shuffled();
        // In half of the cases, choose the leader last. It is then usually not needed for a majority, and
        // stays broken.
        if self.draws.one_in(2)
            && let Some(position) = self
                .cluster
                .leader()
                .and_then(|leader| order.iter().position(|node| *node == leader))
        {
            order.swap(0, position);
        }
        let suffices = |nodes: &SortedSet<NodeId>| {
            configurations.iter().all(|configuration| {
                [configuration.voters(), configuration.outgoing()]
                    .iter()
                    .all(|voters| {
                        voters.is_empty()
                            || voters.iter().filter(|voter| nodes.contains(voter)).count() > voters.len() / 2
                    })
            })
        };
        let mut healthy = SortedSet::new();
        while !suffices(&healthy)
            && let Some(node) = order.pop()
        {
            healthy.insert(node);
        }
        (healthy.iter().copied().collect(), order)
    }

    /// Breaks a node permanently: it is stopped, paused or cut off, or its disk stalls. With pre-vote and
    /// check quorum, it may also be cut off in one direction only, because then it cannot disturb the
    /// others.
    fn break_permanently(&mut self, node: NodeId) {
        self.mark(CoverageMark::BrokenForGood);
        let settings = self.cluster.settings();
        let robust = settings.pre_vote && settings.check_quorum;
        match self.draws.up_to(if robust { 5 } else { 3 }) {
            0 => drop(self.act(Action::Stop { node })),
            1 => drop(self.act(Action::Pause { node })),
            2 => drop(self.act(Action::StallDisk { node })),
            4 | 5 => {
                let deaf = self.draws.one_in(2);
                for other in self.cluster.ids().filter(|other| *other != node) {
                    let (from, to) = if deaf { (other, node) } else { (node, other) };
                    self.act(Action::Cut { from, to });
                }
            }
            _ => {
                let groups = vec![vec![node]];
                self.act(Action::Partition { groups });
            }
        }
    }

    /// Restarts a node if necessary, and restores the normal settings of its disk, clock and Raft core.
    fn repair_node(&mut self, node: NodeId) {
        self.act(Action::Resume { node });
        let halted = self.cluster.running(node) == Some(Running::Running) && !self.cluster.is_at_work(node);
        if halted {
            self.act(Action::Stop { node });
        }
        let view = self.cluster.node(node);
        if view.as_ref().is_some_and(|view| view.disk_stalled) {
            self.act(Action::UnstallDisk { node });
        }
        if view
            .as_ref()
            .is_some_and(|view| view.clock != ClockSettings::TRUE)
        {
            let dial = ClockSettings::TRUE;
            self.act(Action::SetClock { node, dial });
        }
        let dials = DiskSettings::default();
        if self.cluster.disk_settings(node) != Some(dials) {
            self.act(Action::SetDisk { node, dials });
        }
        self.restore_timeouts(node);
        self.restore_settings(node);
        self.act(Action::Restart { node });
        if view.is_some_and(|view| view.status.paused) {
            self.act(Action::Unsuspend { node });
        }
    }

    pub(super) fn restore_timeouts(&mut self, node: NodeId) {
        let timing = self.cluster.settings().timing();
        if self.cluster.timing_of(node) != timing {
            self.act(Action::SetTiming { node, timing });
        }
    }

    /// Starts the recovery phase: within the time limit, the cluster must have a leader and answer a new read
    /// and, in most cases, a new write.
    fn expect_recovery(&mut self, last: bool) {
        let writes = !(last || self.workload.idle) || !self.chance(self.profile.read_only);
        let wanted = ExpectedRecovery {
            since: self.cluster.now(),
            write: if writes { self.want("add fresh 1") } else { None },
            read: self.want("get fresh"),
            writes,
            last,
            awaited: None,
        };
        self.phase = Phase::Recovering(wanted);
        self.next_in(5, 5);
    }

    /// Returns `true` if the cluster need not recover. Without check quorum, removed nodes that do not know
    /// of their removal can prevent every election (dissertation §4.2.3, §9.6). Also, membership changes may
    /// have left no connected majority.
    fn may_stay_dead(&self) -> bool {
        !self.cluster.settings().check_quorum && self.marks.count(CoverageMark::ChangeBegun.name()) > 0
            || !self.cluster.has_connected_majority()
    }

    /// Stops removed nodes in clusters without check quorum. A removed node that still considers itself a
    /// voter would disturb the others forever (dissertation §4.2.3), so an operator would stop it as well.
    fn stop_removed_nodes(&mut self) {
        if self.cluster.settings().check_quorum {
            return;
        }
        // Only the committed configuration counts, because an isolated leader may have removed nodes
        // without a majority.
        let cores = self.cluster.ids().filter_map(|node| self.cluster.core(node));
        let latest = cores.max_by_key(|core| core.commit_index());
        let Some(members) = latest.map(|core| core.status().configuration_committed) else {
            return;
        };
        for node in self.cluster.ids() {
            let believes = self
                .cluster
                .core(node)
                .is_some_and(|core| core.configuration().is_voter(node));
            if believes && !members.is_member(node) {
                self.act(Action::Stop { node });
            }
        }
    }

    /// Checks whether the cluster has recovered. If not, the run waits, extends the deadline once, or
    /// fails.
    pub(super) fn check_recovery(&mut self, mut wanted: ExpectedRecovery) {
        self.stop_removed_nodes();
        // A write may be superseded, or its outcome may stay unknown. Both answers are valid, but recovery
        // needs a completed write, so try another one.
        if wanted.writes
            && matches!(
                self.state(wanted.write),
                Some(SubmissionState::Superseded { .. } | SubmissionState::Unknown { .. })
            )
        {
            wanted.write = self.want("add fresh 1");
        }
        let (now, lacks) = (self.cluster.now(), self.lacks(&wanted));
        let recovery_time = self.recovery_time();
        match (wanted.awaited, lacks) {
            (None, None) => return self.recovered(wanted),
            (None, Some(_)) if now >= wanted.since.plus(recovery_time) && self.may_stay_dead() => {
                self.finish();
            }
            // Extend the deadline once. `AwaitLife` starts the liveness check for the new deadline. It is an
            // action, so a replay of the recording repeats the check.
            (None, Some(_)) if now >= wanted.since.plus(recovery_time) => {
                self.act(Action::AwaitLife {
                    within: recovery_time,
                });
                wanted.awaited = Some(now.plus(recovery_time));
                self.phase = Phase::Recovering(wanted);
            }
            (Some(due), None) if now > due => return self.recovered(wanted),
            (Some(due), Some(_)) if now > due && self.may_stay_dead() => self.finish(),
            (Some(due), Some(lacks)) if now > due => {
                let since = wanted.since;
                self.failures.push(Failure::Dead { since, lacks });
            }
            _ => self.phase = Phase::Recovering(wanted),
        }
        self.next_in(5, 5);
    }

    fn recovered(&mut self, wanted: ExpectedRecovery) {
        let timeout = self.cluster.settings().election_timeout_max.0;
        let took = self.cluster.now().since(wanted.since).0;
        self.recoveries.push(took.saturating_mul(1_000) / timeout);
        self.mark(if wanted.writes {
            CoverageMark::LivedAgain
        } else {
            CoverageMark::ReadAlone
        });
        self.calm_down(wanted.last);
    }

    /// Leaves a joint configuration, which would otherwise block all later membership changes.
    pub(super) fn leave_joint(&mut self) {
        if let Some(node) = self.cluster.leader()
            && self.cluster.configuration().is_joint()
        {
            let change = Change::LeaveJoint;
            self.act(Action::ChangeMembers { node, change });
        }
    }

    /// Sends a request to a random member that is not permanently broken. Returns the id of the request.
    fn want(&mut self, command: &str) -> Option<SubmissionId> {
        let node = self.member();
        let command = command.into();
        self.act(Action::Submit { node, command });
        self.cluster.submissions().last().map(|view| view.id)
    }

    fn state(&self, submission: Option<SubmissionId>) -> Option<&SubmissionState> {
        let view = self
            .cluster
            .submissions()
            .find(|view| Some(view.id) == submission);
        view.map(|view| view.state)
    }

    fn lacks(&self, wanted: &ExpectedRecovery) -> Option<&'static str> {
        if self.cluster.leader().is_none() {
            return Some("a leader");
        }
        if wanted.writes && !matches!(self.state(wanted.write), Some(SubmissionState::Done { .. })) {
            return Some("a fresh write");
        }
        if !matches!(self.state(wanted.read), Some(SubmissionState::Read { .. })) {
            return Some("a fresh read");
        }
        None
    }

    /// Returns a random member that is not permanently broken. Without sessions, every write that is sent to
    /// a broken node could end with an unknown outcome, and then the cluster would not count as recovered.
    fn member(&mut self) -> NodeId {
        let mut members = self.cluster.configuration().members();
        members.retain(|member| !self.lost.contains(member));
        self.pick(&members).unwrap_or(NodeId(1))
    }
}
