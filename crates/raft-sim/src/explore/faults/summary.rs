//! Summary of many fault runs. Summaries from several machines can be added up.

use super::{CoverageMark, CoverageMarks, FaultRun, FaultRunOutcome};
use crate::cluster::view::Observed;
use serde::{Deserialize, Serialize};

/// Outcomes, events and coverage marks of many fault runs, added up.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FaultRunSummary {
    /// Number of runs.
    #[serde(rename = "storms")]
    pub runs: u64,
    /// Number of runs with a failure, for example a violated invariant.
    pub broken: u64,
    /// Number of runs with too little activity to be meaningful.
    pub void: u64,
    /// Total number of events.
    pub events: u64,
    /// Total simulated time, in microseconds.
    pub simulated: u64,
    /// Number of times that each mark was reached.
    pub times: CoverageMarks,
    /// Number of runs that reached each mark.
    #[serde(rename = "storms_with")]
    pub runs_with: CoverageMarks,
}

impl FaultRunSummary {
    /// A mark counts as reached if at least this many runs per 1000 have reached it.
    pub const REACHED_PER_MILLE: u64 = 50;

    /// Adds a finished run.
    pub fn count(&mut self, run: &FaultRun) {
        self.runs = self.runs.saturating_add(1);
        match run.outcome() {
            FaultRunOutcome::Held => {}
            FaultRunOutcome::Broken => self.broken = self.broken.saturating_add(1),
            FaultRunOutcome::Void => self.void = self.void.saturating_add(1),
        }
        self.events = self.events.saturating_add(run.events());
        self.simulated = self.simulated.saturating_add(run.cluster().now().0);
        self.times.add(run.marks());
        for mark in CoverageMark::ALL
            .into_iter()
            .filter(|mark| run.marks().of(*mark) > 0)
        {
            self.runs_with.mark(mark);
        }
    }

    /// Adds the numbers of another summary, for example from another machine.
    pub fn add(&mut self, other: &Self) {
        self.runs = self.runs.saturating_add(other.runs);
        self.broken = self.broken.saturating_add(other.broken);
        self.void = self.void.saturating_add(other.void);
        self.events = self.events.saturating_add(other.events);
        self.simulated = self.simulated.saturating_add(other.simulated);
        self.times.add(&other.times);
        self.runs_with.add(&other.runs_with);
    }

    /// Returns the marks that too few runs have reached. Marks for extreme profiles count only if there were
    /// runs with such profiles.
    pub fn missed(&self) -> impl Iterator<Item = CoverageMark> {
        let reached = |mark: &CoverageMark| {
            u128::from(self.runs_with.of(*mark)) * 1_000
                >= u128::from(self.runs) * u128::from(Self::REACHED_PER_MILLE)
        };
        let corners = self.runs_with.of(CoverageMark::OrderLate) > 0;
        let counts = move |mark: &CoverageMark| corners || !CoverageMark::OF_CORNERS.contains(mark);
        CoverageMark::ALL
            .into_iter()
            .filter(move |mark| counts(mark) && !reached(mark))
    }

    /// Returns the outcome of all runs together. If no run failed, the outcome is `Void` if there were no
    /// runs, if too few runs reached one of the marks, or if more than a tenth of the runs were void.
    #[must_use]
    pub fn outcome(&self) -> FaultRunOutcome {
        if self.broken > 0 {
            FaultRunOutcome::Broken
        } else if self.runs == 0 || self.missed().next().is_some() || self.void > self.runs / 10 {
            FaultRunOutcome::Void
        } else {
            FaultRunOutcome::Held
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn summary_with_mark(mark: CoverageMark, runs_with: u64) -> FaultRunSummary {
        let mut tally = FaultRunSummary {
            runs: 100,
            ..FaultRunSummary::default()
        };
        for other in CoverageMark::ALL {
            for _ in 0..if other == mark { runs_with } else { 100 } {
                tally.runs_with.mark(other);
            }
        }
        tally
    }

    #[test]
    fn fault_run_summary_is_void_if_too_few_runs_reach_a_coverage_mark() {
        assert_eq!(
            summary_with_mark(CoverageMark::WriteTorn, 5).outcome(),
            FaultRunOutcome::Held
        );
        let missing = summary_with_mark(CoverageMark::WriteTorn, 4);
        assert_eq!(missing.outcome(), FaultRunOutcome::Void);
        assert!(missing.missed().eq([CoverageMark::WriteTorn]));
        assert_eq!(FaultRunSummary::default().outcome(), FaultRunOutcome::Void);
        let broken = FaultRunSummary { broken: 1, ..missing };
        assert_eq!(broken.outcome(), FaultRunOutcome::Broken);
    }

    #[test]
    fn marks_of_extreme_profiles_are_required_only_if_such_profiles_ran() {
        let mut tally = summary_with_mark(CoverageMark::OrderLate, 0);
        assert_eq!(tally.outcome(), FaultRunOutcome::Held);
        tally.runs_with.mark(CoverageMark::OrderLate);
        assert!(tally.missed().eq([CoverageMark::OrderLate]));
    }

    #[test]
    fn summaries_from_files_with_huge_numbers_saturate() {
        let most = u64::MAX;
        let marks = format!(r#"{{"a crash":{most}}}"#);
        let text = format!(
            r#"{{"storms":{most},"broken":0,"void":{most},"events":{most},"simulated":{most},"times":{marks},"storms_with":{marks}}}"#
        );
        let part: FaultRunSummary = serde_json::from_str(&text).unwrap();
        let mut sum = part.clone();
        sum.add(&part);
        assert_eq!(sum, part);
        assert!(!sum.missed().any(|mark| mark == CoverageMark::Crash));
        assert_eq!(sum.outcome(), FaultRunOutcome::Void);
    }

    #[test]
    fn summaries_are_saved_read_back_and_added_up() {
        let (mut sum, part) = (
            summary_with_mark(CoverageMark::Crash, 7),
            summary_with_mark(CoverageMark::Bridge, 8),
        );
        let text = serde_json::to_string(&part).unwrap();
        sum.add(&serde_json::from_str(&text).unwrap());
        assert_eq!((sum.runs, sum.runs_with.of(CoverageMark::Crash)), (200, 107));
        assert!(serde_json::from_str::<CoverageMarks>(r#"{"a miracle":1}"#).is_err());
    }
}
