//! The state that decides which commands are available.

use crate::Lab;
use crate::command::{Allowed, MemberFacts, RealFacts};
use crate::modes::drawing::AbsenceReason;
use crate::playback::clock::Speed;
use crate::selection::messages::in_flight;
use raft_narration::conditions::variant::Variant;
use raft_narration::topology::disks::DiskFault;
use raft_narration::topology::islands::islands;
use raft_narration::topology::running::revivals;
use raft_sim::{Direction, NodeId, Observed, Role, Running};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    pub at_start: bool,
    /// `true` if the run has started from a table of logs, in the lab or in *Logs*.
    pub has_given_logs: bool,
    /// `true` if the end of the run is shown.
    pub at_end: bool,
    pub playing: bool,
    /// `true` if the timeline shows only a part of the run.
    pub zoomed: bool,
    /// The state of the selected node, if a node is selected.
    pub node: Option<Running>,
    /// `true` if the selected node is the leader.
    pub leads: bool,
    /// `true` if the disk of the selected node is slow or stalled.
    pub has_faulty_disk: bool,
    /// `true` if a message in flight is selected.
    pub message: bool,
    /// `true` if any message is in flight.
    pub in_flight: bool,
    /// `true` if any node's timeouts differ from those in the run's settings.
    pub custom_timeouts: bool,
    /// `true` if any disk is stalled.
    pub stalled: bool,
    /// `true` if any link is cut.
    pub cut: bool,
    /// `true` if any member is stopped, paused or suspended, or if a disk is slow or stalled.
    pub has_faulty_node: bool,
    /// `true` if a partition has split the network.
    pub split: bool,
    /// `true` if the client keeps writing.
    pub writing: bool,
    /// `true` if the page keeps causing faults.
    pub failing: bool,
    pub in_lesson: bool,
    pub variant: Variant,
    /// The variant, if the page must name it.
    pub noteworthy_variant: Option<Variant>,
    /// `true` if the user has left a lesson for one of its steps.
    pub has_left_lesson: bool,
    pub nodes: u32,
    /// `true` if there is more than one branch.
    pub branched: bool,
    /// `true` if a deleted branch can be restored.
    pub can_undo_delete: bool,
    /// `true` if two branches are compared.
    pub is_comparing: bool,
    /// `true` if the explanation has a step before the current one.
    pub step_before: bool,
    /// `true` if the explanation has a step after the current one.
    pub step_after: bool,
    pub slowest: bool,
    pub fastest: bool,
    /// `true` if there are any metrics to save.
    pub has_metrics: bool,
    /// `true` if the browser can record video clips.
    pub can_record_clips: bool,
    /// `true` if a new version of the page is available.
    pub new_version: bool,
    /// `true` if a presentation is shown.
    pub slides: bool,
    /// The kinds of actions that the current challenge or the real cluster allows.
    pub allowed: Allowed,
    /// `true` if the current challenge is lost.
    pub lost: bool,
    pub real: RealFacts,
    pub member: MemberFacts,
}

impl Facts {
    /// Returns the facts as if this node were selected. Those of the page around the lab are `false`.
    pub fn of(lab: &Lab, node: Option<NodeId>) -> Self {
        let (history, cluster, real) = (lab.history(), lab.cluster(), &lab.modes().real);
        let running = |node| match real.absence(lab.parts(), node) {
            // So that the user can resume it.
            Some((AbsenceReason::Silent, _)) if real.controls_real_cluster() => Some(Running::Paused),
            _ => cluster.running(node),
        };
        // The tour speaks of the two Rafts only at its end.
        let is_in_tour = lab.modes().chapter().is_some_and(|open| open.number().is_some());
        // A table is no run yet.
        let is_at_table = lab.modes().logs().is_some_and(|logs| !logs.is_watching());
        let has_faulty_disk = |node| DiskFault::of(cluster, node).is_some();
        let samples = history.viewed().journal().samples();
        Self {
            at_start: lab.run().place() == lab.run().start(),
            has_given_logs: cluster.given().is_some()
                && (!lab.is_in_lesson() || lab.modes().logs().is_some()),
            at_end: match real.is_live() {
                true => real.follows_present(lab.parts()),
                false => lab.run().is_at_end(),
            },
            playing: lab.playing(),
            zoomed: lab.playback().is_zoomed(),
            node: node.and_then(running),
            leads: node.is_some_and(|node| cluster.role(node) == Some(Role::Leader)),
            has_faulty_disk: node.is_some_and(has_faulty_disk),
            message: lab.message().is_some(),
            in_flight: in_flight(cluster).next().is_some(),
            custom_timeouts: history.has_custom_timeouts(),
            stalled: history.has_stalled_disk(),
            cut: cluster.links().any(|link| link.cut),
            has_faulty_node: !revivals(cluster).is_empty() || cluster.node_ids().any(has_faulty_disk),
            split: !islands(lab.run()).is_empty(),
            writing: cluster.is_writing(),
            failing: lab.modes().failing.is_on() && !history.has_runs_aside(),
            in_lesson: lab.is_in_lesson(),
            variant: Variant::of(cluster),
            noteworthy_variant: history
                .noteworthy_variant()
                .filter(|_| !is_in_tour && !is_at_table),
            has_left_lesson: lab.modes().left_lesson.is_some() && !lab.is_in_lesson(),
            nodes: cluster.nodes(),
            branched: lab.branches().all().len() > 1,
            can_undo_delete: lab.branches().can_undo(),
            is_comparing: history.compared().is_some(),
            step_before: lab.selected().why_step(Direction::Back).is_some(),
            step_after: lab.selected().why_step(Direction::Forth).is_some(),
            slowest: lab.speed().stop() == 0,
            fastest: lab.speed().stop() == Speed::LAST_STOP,
            allowed: lab.allowed(),
            lost: lab.modes().challenge().is_some_and(|game| game.loss().is_some()),
            real: RealFacts {
                replays: cluster.is_real(),
                live: real.is_live(),
            },
            has_metrics: samples.is_some_and(|samples| samples.last().is_some()),
            member: MemberFacts::of(cluster, node),
            ..Self::default()
        }
    }
}
