//! List of branches: where each one starts and ends, and how it differs from another branch.

use crate::features::branches::texts;
use crate::i18n;
use raft_lab::Lab;
use raft_lab::history::branches::start_alike;
use raft_lab::history::branches::{Branch, BranchId, divergence_so_far};
use raft_narration::conditions::texts::variant as variant_name;
use raft_narration::conditions::variant::Variant;
use raft_narration::format::{hundredths, seconds};
use raft_sim::{Micros, Observed, Run};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BranchRow {
    pub id: BranchId,
    pub name: String,
    /// True if this is the current branch.
    pub here: bool,
    /// Text with the start and end of the branch.
    pub span: String,
    /// Difference from the current branch. For the current branch itself, the difference from its parent.
    pub differs: String,
}

/// Returns the rows of the list, in the order in which the branches were created. `current` is the run of the
/// current branch.
pub fn rows(lab: &Lab) -> Vec<BranchRow> {
    let (branches, current) = (lab.branches(), lab.run());
    let of = |id: BranchId| {
        if id == branches.current() {
            return Some(current);
        }
        branches.get(id).and_then(Branch::run)
    };
    branches
        .all()
        .iter()
        .filter_map(|branch| {
            let here = branch.id == branches.current();
            let branch_run = of(branch.id)?;
            let parent = branch
                .parent
                .map(|(parent, at)| (branches.name(parent), seconds(at.at)));
            let parent = parent.as_ref().filter(|(name, _)| !name.is_empty());
            let baseline = if here {
                branch.parent.and_then(|(parent, _)| of(parent))
            } else {
                Some(current)
            };
            Some(BranchRow {
                id: branch.id,
                name: branch.name(),
                here,
                span: texts::branch_span(
                    parent.map(|(name, at)| (name.as_str(), at.as_str())),
                    &seconds(branch_run.end()),
                ),
                differs: baseline.map_or_else(String::new, |other| differs(branch_run, other)),
            })
        })
        .collect()
}

/// Describes how `run` differs from `other`. If their settings or seeds differ, names the number of nodes and
/// the seed of `run`. Otherwise names the first action that differs, or states that the runs are the same.
pub fn differs(run: &Run, other: &Run) -> String {
    if let Some(divergence) = divergence_so_far(run, other) {
        let at = seconds(divergence.action_at);
        return match (divergence.first, divergence.second) {
            (Some(action), _) => texts::branch_differs(&at, &i18n::action(action)),
            (None, Some(action)) => texts::branch_lacks(&at, &i18n::action(action)),
            (None, None) => String::new(),
        };
    }
    let (cluster, other_cluster) = (run.cluster(), other.cluster());
    if start_alike(run, other) {
        return texts::BRANCH_SAME.into();
    }
    let text = texts::branch_cluster(cluster.nodes(), cluster.seed());
    let variant = Variant::of(cluster);
    if variant == Variant::of(other_cluster) {
        return text;
    }
    format!("{text}, {}", variant_name(variant))
}

/// Describes the confirmed writes and the outages that a run has had so far. `None` if its client has not been writing.
pub fn cost(run: &Run) -> Option<String> {
    let now = run.cluster().now();
    let outages = run
        .writes()
        .outages()
        .iter()
        .take_while(|outage| outage.from <= now);
    let lengths = outages.map(|outage| Some(outage.to.filter(|to| *to <= now)?.since(outage.from).0));
    let outages = match lengths.sum() {
        None => texts::WRITES_WAIT.into(),
        Some(0) => texts::NO_OUTAGE.into(),
        Some(total) => texts::outage(&hundredths(Micros(total))),
    };
    let writes = texts::confirmed_writes(run.cluster().confirmed_writes());
    (run.cluster().has_routine_writes()).then(|| format!("{writes}, {outages}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_lab::playback::clock::Speed;
    use raft_sim::{Action, Instant, NodeId, Settings};

    #[test]
    fn cost_of_a_run_is_that_of_its_outages_so_far() {
        let mut run = Run::new(Settings::plain().for_traffic(), 7).unwrap();
        run.advance_to(Instant(1_000_000));
        assert_eq!(cost(&run), None);
        run.act(raft_narration::conditions::START_WRITING).unwrap();
        run.advance_to(Instant(2_000_000));
        let node = run.cluster().leader().unwrap();
        run.act(Action::Stop { node }).unwrap();
        run.advance_to(Instant(4_000_000));
        let outage = run.writes().outages()[0];
        let length = hundredths(outage.to.unwrap().since(outage.from));
        let writes = run.writes().confirmed(Instant::ZERO, run.end(), usize::MAX).len();
        assert_eq!(cost(&run).unwrap(), format!("{writes} writes, {length} outage"));
        run.seek(Instant(1_500_000));
        assert_eq!(cost(&run).unwrap(), "4 writes, no outage");
    }

    #[test]
    fn branch_row_shows_start_end_and_first_difference() {
        let mut lab = Lab::new(Settings::plain(), 7, Speed::parse("1").unwrap()).unwrap();
        (0..10).for_each(|_| lab.frame(100_000));
        lab.seek(Instant(300_000));
        lab.act(Action::Stop { node: NodeId(2) });
        let both = rows(&lab);
        assert_eq!((both[0].here, both[1].here), (false, true));
        assert_eq!(both[0].span, "from the start to 1.000 s");
        assert!(both[1].span.starts_with("branched from “run 1” at 0.300 s"));
        let action = i18n::action(&Action::Stop { node: NodeId(2) });
        assert_eq!(both[0].differs, texts::branch_lacks("0.300 s", &action));
        assert_eq!(both[1].differs, texts::branch_differs("0.300 s", &action));
        lab.begin(Settings::plain(), 8);
        assert_eq!(rows(&lab)[0].differs, texts::branch_cluster(5, 7));
        assert_eq!(rows(&lab)[2].differs, "");
    }
}
