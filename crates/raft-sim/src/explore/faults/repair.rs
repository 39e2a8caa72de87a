//! Repair phase: everything is repaired, or only a majority of the nodes, and then the cluster must
//! recover.

use super::cluster_settings::healthy_links;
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
    extended_deadline: Option<Instant>,
}

impl FaultRun {
    /// Repairs everything and expects the cluster to recover.
    pub(super) fn repair(&mut self) {
        self.repair_all();
        self.expect_recovery(false);
    }

    pub(super) fn repair_all(&mut self) {
        self.heal_links();
        for node in self.cluster.ids() {
            self.repair_node(node);
        }
    }

    fn heal_links(&mut self) {
        self.planned_actions.clear();
        self.scenario = RunningScenario::default();
        self.planned_write_crash = None;
        self.rollout = None;
        self.act(Action::SetAllLinks {
            settings: healthy_links(),
        });
        self.act(Action::MendAll);
    }

    /// Performs the last repair of a run. It may repair only a majority of the nodes, and leave the others
    /// broken.
    pub(super) fn final_repair(&mut self) {
        if !self.chance(self.profile.for_good) {
            self.repair();
            if let Phase::Recovering(expected) = &mut self.phase {
                expected.last = true;
            }
            return;
        }
        let (healthy, others) = self.pick_majority();
        self.heal_links();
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
        if self.rng.one_in(2)
            && let Some(position) = self
                .cluster
                .leader()
                .and_then(|leader| order.iter().position(|node| *node == leader))
        {
            order.swap(0, position);
        }
        let has_all_majorities = |nodes: &SortedSet<NodeId>| {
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
        while !has_all_majorities(&healthy)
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
        match self.rng.up_to(if robust { 5 } else { 3 }) {
            0 => drop(self.act(Action::Stop { node })),
            1 => drop(self.act(Action::Pause { node })),
            2 => drop(self.act(Action::StallDisk { node })),
            4 | 5 => {
                let cut_incoming = self.rng.one_in(2);
                for other in self.cluster.ids().filter(|other| *other != node) {
                    let (from, to) = if cut_incoming {
                        (other, node)
                    } else {
                        (node, other)
                    };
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
            let settings = ClockSettings::TRUE;
            self.act(Action::SetClock { node, settings });
        }
        let settings = DiskSettings::default();
        if self.cluster.disk_settings(node) != Some(settings) {
            self.act(Action::SetDisk { node, settings });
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
        let expected = ExpectedRecovery {
            since: self.cluster.now(),
            write: if writes {
                self.submit_to_member("add fresh 1")
            } else {
                None
            },
            read: self.submit_to_member("get fresh"),
            writes,
            last,
            extended_deadline: None,
        };
        self.phase = Phase::Recovering(expected);
        self.schedule_step(5, 5);
    }

    /// Returns `true` if the cluster need not recover. Without check quorum, removed nodes that do not know
    /// of their removal can prevent every election (dissertation §4.2.3, §9.6). Also, membership changes may
    /// have left no connected majority.
    fn is_excused_from_recovery(&self) -> bool {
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
            let considers_itself_voter = self
                .cluster
                .core(node)
                .is_some_and(|core| core.configuration().is_voter(node));
            if considers_itself_voter && !members.is_member(node) {
                self.act(Action::Stop { node });
            }
        }
    }

    /// Checks whether the cluster has recovered. If not, the run waits, extends the deadline once, or
    /// fails.
    pub(super) fn check_recovery(&mut self, mut expected: ExpectedRecovery) {
        self.stop_removed_nodes();
        // A write may be superseded, or its outcome may stay unknown. Both answers are valid, but recovery
        // needs a completed write, so try another one.
        if expected.writes
            && matches!(
                self.state(expected.write),
                Some(SubmissionState::Superseded { .. } | SubmissionState::Unknown { .. })
            )
        {
            expected.write = self.submit_to_member("add fresh 1");
        }
        let (now, lacks) = (self.cluster.now(), self.lacks(&expected));
        let recovery_time = self.recovery_time();
        match (expected.extended_deadline, lacks) {
            (None, None) => return self.recovered(expected),
            (None, Some(_))
                if now >= expected.since.plus(recovery_time) && self.is_excused_from_recovery() =>
            {
                self.finish();
            }
            // Extend the deadline once. `AwaitLife` starts the liveness check for the new deadline. It is an
            // action, so a replay of the recording repeats the check.
            (None, Some(_)) if now >= expected.since.plus(recovery_time) => {
                self.act(Action::AwaitLife {
                    within: recovery_time,
                });
                expected.extended_deadline = Some(now.plus(recovery_time));
                self.phase = Phase::Recovering(expected);
            }
            (Some(due), None) if now > due => return self.recovered(expected),
            (Some(due), Some(_)) if now > due && self.is_excused_from_recovery() => self.finish(),
            (Some(due), Some(lacks)) if now > due => {
                let since = expected.since;
                self.failures.push(Failure::Dead { since, lacks });
            }
            _ => self.phase = Phase::Recovering(expected),
        }
        self.schedule_step(5, 5);
    }

    fn recovered(&mut self, expected: ExpectedRecovery) {
        let timeout = self.cluster.settings().election_timeout_max.0;
        let took = self.cluster.now().since(expected.since).0;
        self.recoveries.push(took.saturating_mul(1_000) / timeout);
        self.mark(if expected.writes {
            CoverageMark::LivedAgain
        } else {
            CoverageMark::ReadAlone
        });
        self.end_recovery(expected.last);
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
    fn submit_to_member(&mut self, command: &str) -> Option<SubmissionId> {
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

    fn lacks(&self, expected: &ExpectedRecovery) -> Option<&'static str> {
        if self.cluster.leader().is_none() {
            return Some("a leader");
        }
        if expected.writes && !matches!(self.state(expected.write), Some(SubmissionState::Done { .. })) {
            return Some("a fresh write");
        }
        if !matches!(self.state(expected.read), Some(SubmissionState::Read { .. })) {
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
