//! Lanes below the timeline. Each lane shows where another branch separates from the current one, and where
//! it ends. Positions are fractions of the visible part of the timeline.

use crate::features::branches::content::differs;
use crate::features::branches::texts;
use raft_lab::Lab;
use raft_lab::history::branches::{Branch, BranchId, Branches, divergence_so_far};
use raft_lab::history::walk::Difference;
use raft_narration::format::shortened;
use raft_sim::{Instant, Run};

/// Maximum number of lanes. The other branches have no lane, and the page shows how many there are.
pub const LANES_MAX: usize = 2;
/// If a lane ends after this position, there is no space for its name to the right.
const NAME_RIGHT_LIMIT: f64 = 0.7;
/// If a lane starts before this position, there is no space for its name to the left.
const NAME_LEFT_LIMIT: f64 = 0.3;
/// Maximum length of a name, in characters.
const NAME_CHARS_MAX: usize = 18;

/// Position of a lane's name relative to the lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NamePosition {
    /// To the right of the lane.
    Right,
    /// To the left of the lane.
    Left,
    /// On the lane, because there is no space on either side.
    On,
}

impl NamePosition {
    fn of(from: f64, to: f64) -> Self {
        match (to > NAME_RIGHT_LIMIT, from >= NAME_LEFT_LIMIT) {
            (false, _) => Self::Right,
            (true, true) => Self::Left,
            (true, false) => Self::On,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct LanesView {
    /// At most [`LANES_MAX`] branches: the compared one, if any, then the most recently used ones.
    pub lanes: Vec<Lane>,
    /// Number of branches without a lane.
    pub more: usize,
    /// Position of the first difference between the two compared branches. `None` if no branches are
    /// compared, or if no difference has been found.
    pub difference: Option<f64>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    pub id: BranchId,
    pub name: String,
    /// Position where the lane starts: the first action that differs between this branch and the current one.
    /// If no action differs, the start of the run.
    pub from: f64,
    /// Position of the branch's end.
    pub to: f64,
    /// True if the branch separates from the current one at `from`.
    pub diverges: bool,
    pub name_position: NamePosition,
    /// True if the branch is being compared with the current one.
    pub beside: bool,
    /// Tooltip.
    pub title: String,
}

/// Returns the branches as lanes of the timeline. `position` converts an instant to a position on it.
pub fn lanes_of(lab: &Lab, position: impl Fn(Instant) -> f64) -> LanesView {
    let compare = lab.history().compared();
    // Each attempt at a challenge is a branch, and their lanes would shrink the stage.
    if lab.modes().challenge().is_some() && compare.is_none() {
        return LanesView::default();
    }
    let difference = compare.and_then(|compare| compare.first.found());
    let beside = compare.map(|compare| compare.other);
    LanesView::of(
        lab.branches(),
        lab.run(),
        beside,
        difference.map(Difference::at),
        position,
    )
}

impl LanesView {
    /// Creates the lanes. `current` is the run of the current branch. `beside` is the branch that is compared
    /// with it. `position` converts a time to a position on the timeline.
    pub fn of(
        branches: &Branches,
        current: &Run,
        beside: Option<BranchId>,
        difference: Option<Instant>,
        position: impl Fn(Instant) -> f64,
    ) -> Self {
        let mut others: Vec<&Branch> = branches.others().collect();
        others.sort_by_key(|branch| (beside != Some(branch.id), std::cmp::Reverse(branch.used())));
        let more = others.len().saturating_sub(LANES_MAX);
        let lanes = others.into_iter().take(LANES_MAX).filter_map(|branch| {
            let run = branch.run()?;
            let divergence = divergence_so_far(run, current).map(|divergence| divergence.at.at);
            let from = position(divergence.unwrap_or(Instant::ZERO));
            let to = position(run.end()).max(from);
            Some(Lane {
                id: branch.id,
                name: shortened(&branch.name(), NAME_CHARS_MAX),
                from,
                to,
                diverges: divergence.is_some(),
                name_position: NamePosition::of(from, to),
                beside: beside == Some(branch.id),
                title: texts::branch_button(&branch.name(), &differs(run, current)),
            })
        });
        Self {
            lanes: lanes.collect(),
            more,
            difference: difference.map(position),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::NamePosition;
    use raft_lab::Lab;
    use raft_lab::modes::challenge;
    use raft_lab::playback::clock::Speed;
    use raft_sim::{Action, Instant, NodeId, Settings};

    #[test]
    #[allow(clippy::cast_precision_loss, reason = "a place on the timeline")]
    fn branch_lanes_start_at_the_first_different_action() {
        let mut lab = Lab::new(Settings::plain(), 7, Speed::parse("1").unwrap()).unwrap();
        (0..10).for_each(|_| lab.frame(100_000));
        let lanes = |lab: &Lab| super::lanes_of(lab, |at| at.0 as f64 / 1_000_000.0);
        assert!(lanes(&lab).lanes.is_empty());
        for part in [300_000, 200_000, 100_000] {
            lab.seek(Instant(part));
            lab.act(Action::Stop { node: NodeId(2) });
            lab.seek(lab.end());
        }
        let view = lanes(&lab);
        assert_eq!((view.lanes.len(), view.more), (2, 1));
        assert!(
            view.lanes
                .iter()
                .all(|lane| lane.diverges && (lane.from - 0.1).abs() < 1e-6)
        );
        lab.begin(Settings::plain(), 8);
        let view = lanes(&lab);
        assert!(view.lanes.iter().all(|lane| !lane.diverges && lane.from == 0.0));
    }

    #[test]
    #[allow(clippy::cast_precision_loss, reason = "a place on the timeline")]
    fn branch_lane_ends_where_its_run_ends() {
        let mut lab = Lab::new(Settings::plain(), 7, Speed::parse("1").unwrap()).unwrap();
        (0..10).for_each(|_| lab.frame(100_000));
        lab.begin(Settings::plain(), 7);
        (0..12).for_each(|_| lab.frame(100_000));
        lab.act(Action::Stop { node: NodeId(2) });
        let view = super::lanes_of(&lab, |at| at.0 as f64 / 1_000_000.0);
        let [lane] = view.lanes.as_slice() else {
            panic!("{view:?}")
        };
        assert_eq!((lane.from, lane.to, lane.diverges), (0.0, 1.0, false));
    }

    #[test]
    fn branch_name_is_placed_where_its_lane_has_room() {
        assert_eq!(NamePosition::of(0.1, 0.5), NamePosition::Right);
        assert_eq!(NamePosition::of(0.9, 1.0), NamePosition::Left);
        assert_eq!(NamePosition::of(0.1, 0.95), NamePosition::On);
    }

    #[test]
    fn challenge_has_no_lanes_for_the_users_run_or_for_earlier_attempts() {
        let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
        lab.frame(1_000_000);
        lab.act(Action::MendAll);
        lab.begin_challenge(challenge::built_in(1).unwrap(), None);
        assert!(super::lanes_of(&lab, |_| 0.0).lanes.is_empty());
        lab.toggle_link(NodeId(1), NodeId(2));
        lab.try_again();
        assert!(lab.facts().branched && super::lanes_of(&lab, |_| 0.0).lanes.is_empty());
    }
}
