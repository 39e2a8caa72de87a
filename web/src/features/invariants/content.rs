//! Content of the invariants panel: the state of every Raft invariant, and its first
//! violation.

use raft_lab::narration::violation::BrokenRow;
use raft_lab::narration::violation::Invariants;
use raft_narration::conditions::deviations::Deviations;
use raft_sim::{Cluster, Invariant, Observed};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InvariantsView {
    /// Every invariant; violated ones come first.
    pub rows: Vec<InvariantRow>,
    pub deviations: Deviations,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvariantRow {
    pub invariant: Invariant,
    /// The first violation, if there is one.
    pub broken: Option<BrokenRow>,
}

impl InvariantRow {
    /// Returns true if the invariant was violated at or before the current time.
    pub fn is_broken(&self) -> bool {
        self.broken.as_ref().is_some_and(|row| !row.ahead)
    }
}

impl InvariantsView {
    /// The content of the panel at the cluster's current time.
    pub fn of(invariants: &Invariants, cluster: &Cluster) -> Self {
        let now = cluster.now();
        let broken = invariants.broken().iter().map(|(invariant, row)| InvariantRow {
            invariant: *invariant,
            broken: Some(BrokenRow {
                ahead: row.at > now,
                ..row.clone()
            }),
        });
        let holds = |invariant: &Invariant| invariants.broken().iter().all(|(other, _)| other != invariant);
        let held = Invariant::ALL
            .into_iter()
            .filter(|invariant| holds(invariant) && cluster.checks(*invariant))
            .map(|invariant| InvariantRow {
                invariant,
                broken: None,
            });
        Self {
            rows: broken.chain(held).collect(),
            deviations: Deviations::of(cluster),
        }
    }

    /// Returns `true` if a line above the stage says that this is not the paper's Raft.
    pub const fn has_warning(&self) -> bool {
        !self.deviations.is_empty()
    }

    /// Returns the number of invariants that were violated at or before the current time.
    pub fn broken(&self) -> usize {
        self.rows.iter().filter(|row| row.is_broken()).count()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{EventId, Instant, NodeId, Settings, Term, Timeline, Violation};

    fn two_leaders(term: u64) -> Violation {
        Violation::TwoLeaders {
            term: Term(term),
            first: NodeId(1),
            second: NodeId(2),
        }
    }

    fn timeline(broken: &[(u64, u64, u64)]) -> Timeline {
        let broken = broken
            .iter()
            .map(|(at, event, term)| (Instant(*at), EventId(*event), two_leaders(*term)));
        Timeline {
            broken: broken.collect(),
            ..Timeline::default()
        }
    }

    fn cluster() -> Cluster {
        cluster_at(0)
    }

    fn cluster_at(micros: u64) -> Cluster {
        let mut cluster = Cluster::new(Settings::plain(), 7).unwrap();
        cluster.run_until(Instant(micros));
        cluster
    }

    #[test]
    fn invariants_panel_lists_disabled_rules() {
        let mut settings = Settings::plain();
        settings.rules.vote_checks_log = false;
        let cluster = Cluster::new(settings, 7).unwrap();
        let off = InvariantsView::of(&Invariants::default(), &cluster)
            .deviations
            .switches;
        let sections: Vec<_> = off.iter().map(|rule| rule.section).collect();
        assert_eq!(sections, ["§5.4.1"]);
    }

    #[test]
    fn invariants_panel_shows_no_violation_in_a_correct_run() {
        let mut invariants = Invariants::default();
        invariants.follow(&Timeline::default(), &cluster());
        let view = InvariantsView::of(&invariants, &cluster());
        assert_eq!(view.broken(), 0);
        assert_eq!(view.deviations, Deviations::default());
        let order: Vec<_> = view.rows.iter().map(|row| row.invariant).collect();
        assert_eq!(order, Invariant::ALL);
    }

    #[test]
    fn violated_invariant_is_listed_first_with_its_violation_count() {
        let mut invariants = Invariants::default();
        invariants.follow(&timeline(&[(50, 9, 1)]), &cluster());
        invariants.follow(&timeline(&[(50, 9, 1), (70, 12, 1), (90, 15, 2)]), &cluster());
        let view = InvariantsView::of(&invariants, &cluster_at(60));
        assert_eq!(view.broken(), 1);
        assert_eq!(view.rows.len(), Invariant::ALL.len());
        assert_eq!(view.rows[0].invariant, Invariant::ElectionSafety);
        let row = view.rows[0].broken.as_ref().unwrap();
        assert_eq!((row.event, row.times, row.ahead), (EventId(9), 3, false));
        let before = InvariantsView::of(&invariants, &cluster_at(40));
        assert!(before.rows[0].broken.as_ref().unwrap().ahead);
        assert_eq!(before.broken(), 0, "it is not broken yet");
    }

    #[test]
    fn violations_missing_from_the_timeline_are_removed() {
        let mut invariants = Invariants::default();
        invariants.follow(&timeline(&[(50, 9, 1), (70, 12, 1)]), &cluster());
        invariants.follow(&timeline(&[(50, 9, 1)]), &cluster());
        assert_eq!(
            InvariantsView::of(&invariants, &cluster()).rows[0]
                .broken
                .as_ref()
                .unwrap()
                .times,
            1
        );
        invariants.follow(&Timeline::default(), &cluster());
        assert_eq!(InvariantsView::of(&invariants, &cluster()).broken(), 0);
    }
}
