//! The five stages of the opening. A run begins each of them at most once, whether the visitor acts or the page.

use crate::modes::faults::has_led;
use crate::modes::opening::texts;
use crate::modes::opening::writes::{FIRST, is_write};
use raft_narration::conditions::past_actions;
use raft_narration::i18n::Text;
use raft_sim::{Action, NodeId, Observed, Run, Stamped};
use std::collections::BTreeSet;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Stage {
    #[default]
    Elect,
    Write,
    Fail,
    Split,
    Heal,
}

impl Stage {
    pub const ALL: [Self; 5] = [Self::Elect, Self::Write, Self::Fail, Self::Split, Self::Heal];

    pub const fn name(self) -> Text {
        texts::stage(self)
    }
}

/// The stages that a run has begun so far, each with the action that did so. A visitor's clicks can change their order.
pub(super) struct Stages<'a>(Vec<(Stage, Option<&'a Stamped>)>);

impl<'a> Stages<'a> {
    pub(super) fn of(run: &'a Run) -> Self {
        let mut stages = Self(vec![(Stage::Elect, None)]);
        let mut cuts = Cuts::default();
        for done in past_actions(run) {
            cuts.follow(&done.action, run);
            let stage = match done.action {
                _ if is_write(&done.action, FIRST) => Stage::Write,
                Action::Stop { node } if has_led(node, done, run) => Stage::Fail,
                Action::CutBoth { .. } | Action::Partition { .. } if cuts.isolate_leader(done, run) => {
                    Stage::Split
                }
                Action::MendBoth { .. } | Action::MendAll if stages.contain(Stage::Split) => Stage::Heal,
                _ => continue,
            };
            if !stages.contain(stage) {
                stages.0.push((stage, Some(done)));
            }
        }
        stages
    }

    pub(super) fn contain(&self, stage: Stage) -> bool {
        self.0.iter().any(|(begun, _)| *begun == stage)
    }

    pub(super) fn begun_by(&self, stage: Stage) -> Option<&'a Stamped> {
        self.0.iter().find(|(begun, _)| *begun == stage)?.1
    }

    pub(super) fn in_order(&self) -> Vec<Stage> {
        self.0.iter().map(|(stage, _)| *stage).collect()
    }
}

/// The directions that the actions so far have left cut.
#[derive(Default)]
struct Cuts(BTreeSet<(NodeId, NodeId)>);

impl Cuts {
    fn follow(&mut self, action: &Action, run: &Run) {
        match action {
            Action::CutBoth { a, b } => self.0.extend([(*a, *b), (*b, *a)]),
            Action::MendBoth { a, b } => self.0.retain(|way| ![(*a, *b), (*b, *a)].contains(way)),
            Action::MendAll => self.0.clear(),
            Action::Partition { groups } => {
                let side = |node| groups.iter().position(|group| group.contains(&node));
                for from in run.cluster().node_ids() {
                    let others = run.cluster().node_ids().filter(|to| side(*to) != side(from));
                    self.0.extend(others.map(|to| (from, to)));
                }
            }
            _ => {}
        }
    }

    /// Returns `true` if a node that led at the time of an action has too few links left for a majority.
    fn isolate_leader(&self, done: &Stamped, run: &Run) -> bool {
        let cluster = run.cluster();
        let majority = cluster.configuration().majority();
        let reached = |from| {
            cluster
                .node_ids()
                .filter(|to| !self.0.contains(&(from, *to)))
                .count()
        };
        (cluster.node_ids()).any(|node| reached(node) < majority && has_led(node, done, run))
    }
}
