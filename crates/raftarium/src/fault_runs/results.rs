//! The results of many runs. The merged results of all shards equal the results of a single machine that ran
//! everything.

use crate::CommonOptions;
use crate::fault_runs::finding::{Finding, Reproduction};
use crate::fault_runs::plan::Plan;
use crate::fault_runs::shard::{MissingRuns, NumberRange, ShardedRange, gaps};
use crate::interrupt::Stop;
use crate::recording::save::RunDirectory;
use raft_sim::Recording;
use raft_sim::faults::{self, CoverageMark, FaultRun, FaultRunOutcome};
use raft_sim::metrics::Distribution;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;

/// Maximum number of findings to store. Those with the smallest run numbers are stored, and the others are
/// only counted.
const FINDINGS_MAX: usize = 1_000;
/// Maximum number of findings to save as recordings.
const REPRODUCED_FINDINGS_MAX: usize = 3;

/// The results of many runs. This is the format of `simulate --out`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Results {
    /// The version of this format.
    pub format: u32,
    /// The version of the Raft core: `raft::VERSION`. Other versions can behave differently.
    pub core: u32,
    /// The commit that the program was built from.
    pub commit: String,
    pub plan: Plan,
    /// The numbers of the finished runs.
    pub seeds: Vec<NumberRange>,
    /// The requested ranges that are not complete yet. `None` in files from older versions.
    #[serde(default)]
    pub split: Option<Vec<ShardedRange>>,
    /// The runs that were skipped because of `--budget-events`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left_out: Vec<NumberRange>,
    /// Totals of the finished runs, such as the number of events, and how often each situation occurred.
    #[serde(rename = "storms")]
    pub totals: faults::FaultRunSummary,
    /// Times from a repair until the cluster answers requests again, in thousandths of the longest election
    /// timeout.
    pub recoveries: Distribution,
    /// The number of runs that violated each invariant.
    pub broken: BTreeMap<String, u64>,
    pub findings: Vec<Finding>,
    /// The recordings of the findings with the smallest run numbers. The key is the run number. The `simulate
    /// --out` file does not contain them.
    #[serde(skip)]
    recordings: BTreeMap<u64, Recording>,
}

/// Returns the name of a verdict in the JSON output.
pub(crate) const fn json_verdict(verdict: FaultRunOutcome) -> &'static str {
    match verdict {
        FaultRunOutcome::Held => "held",
        FaultRunOutcome::Broken => "broken",
        FaultRunOutcome::Void => "void",
    }
}

impl Results {
    /// The format version that this program writes and reads.
    pub(crate) const FORMAT_VERSION: u32 = 1;

    pub(crate) fn new(plan: Plan) -> Self {
        Self {
            format: Self::FORMAT_VERSION,
            core: Recording::CORE,
            commit: crate::COMMIT.to_owned(),
            plan,
            seeds: Vec::new(),
            split: Some(Vec::new()),
            left_out: Vec::new(),
            totals: faults::FaultRunSummary::default(),
            recoveries: Distribution::default(),
            broken: BTreeMap::new(),
            findings: Vec::new(),
            recordings: BTreeMap::new(),
        }
    }

    pub(crate) fn add(&mut self, number: u64, run: &FaultRun) {
        self.seeds.push((number, number + 1));
        self.join_seeds();
        self.totals.count(run);
        run.recoveries()
            .iter()
            .for_each(|took| self.recoveries.add(*took));
        if let Some(finding) = Finding::first(number, run) {
            *self.broken.entry(finding.invariant.clone()).or_default() += 1;
            self.findings.push(finding);
            self.recordings.insert(number, run.recording());
            self.drop_later_findings();
        }
    }

    /// Stores the requested range, the corner cases that were added to it, and the runs that were skipped
    /// because of the budget. [`Results::missing`] needs all of them.
    pub(crate) fn set_ranges(
        &mut self,
        split: ShardedRange,
        corners: &Range<u64>,
        left_out: Vec<NumberRange>,
    ) {
        self.split = Some(vec![split, ShardedRange::new(corners, None)]);
        self.left_out = left_out;
        self.drop_complete_ranges();
    }

    /// Returns the requested runs that are not in these results.
    pub(crate) fn missing(&self) -> Vec<MissingRuns> {
        let present = [self.seeds.as_slice(), &self.left_out].concat();
        let missing = |split: &ShardedRange| split.missing(&present);
        if let Some(split) = &self.split {
            return split.iter().flat_map(missing).collect();
        }
        // Without the requested range, only gaps between the finished runs can be detected.
        let (Some((from, _)), Some((_, to))) = (self.seeds.first(), self.seeds.last()) else {
            return Vec::new();
        };
        missing(&ShardedRange::new(&(*from..*to), None))
    }

    fn drop_complete_ranges(&mut self) {
        let present = [self.seeds.as_slice(), &self.left_out].concat();
        if let Some(split) = &mut self.split {
            split.retain(|split| !gaps((split.from, split.to), &present).is_empty());
            if split.is_empty() {
                self.left_out.clear();
            }
        }
    }

    /// Checks that the counts leave room for what is computed from them: sums with other results that have
    /// passed this check, and shares in thousandths. Only a damaged or edited file fails.
    pub(crate) fn check_counts(&self) -> Result<(), String> {
        const SUM_MAX: u64 = u64::MAX / 2;
        const COUNT_MAX: u64 = SUM_MAX / 1_000;
        let runs = &self.totals;
        let marks = CoverageMark::ALL.map(|mark| runs.times.of(mark).max(runs.runs_with.of(mark)));
        let recoveries = self.recoveries.iter().map(|(_, count)| count);
        let recoveries = recoveries.fold(0, u64::saturating_add);
        let counts = [runs.runs, runs.broken, runs.void, recoveries];
        let mut counts = counts.iter().chain(&marks).chain(self.broken.values());
        let fits = counts.all(|count| *count <= COUNT_MAX)
            && runs.events.max(runs.simulated) <= SUM_MAX
            // The mean limits the distribution's sum, which is private.
            && (self.recoveries.mean().is_some() || self.recoveries == Distribution::default());
        if fits {
            Ok(())
        } else {
            Err("has counts that are too large to add: run `raftarium simulate --out` again".to_owned())
        }
    }

    /// Adds results of other runs with the same plan, core and commit. The caller puts the file's name before
    /// the error message.
    pub(crate) fn merge(&mut self, other: Self) -> Result<(), String> {
        if other.plan != self.plan {
            return Err("has runs with other settings: merge only results of the same settings".to_owned());
        }
        if (other.core, &other.commit) != (self.core, &self.commit) {
            return Err(format!(
                "was made by commit {}, the first file by {}: merge only results of the same commit",
                other.commit, self.commit
            ));
        }
        let duplicate = self
            .seeds
            .iter()
            .find_map(|(from, to)| Some(overlap((*from, *to), &other.seeds)?.start));
        if let Some(number) = duplicate {
            return Err(format!(
                "contains run {number}, which an earlier file has too: merge each shard only once"
            ));
        }
        self.seeds.extend(other.seeds);
        self.join_seeds();
        self.split = self.split.take().zip(other.split).map(|(mut split, other)| {
            split.extend(other);
            split.sort_unstable();
            split.dedup();
            split
        });
        self.left_out.extend(other.left_out);
        self.drop_complete_ranges();
        self.totals.add(&other.totals);
        self.recoveries.merge(&other.recoveries);
        for (invariant, runs) in other.broken {
            *self.broken.entry(invariant).or_default() += runs;
        }
        self.findings.extend(other.findings);
        self.recordings.extend(other.recordings);
        self.drop_later_findings();
        self.check_counts()
    }

    /// Saves the recordings of the first findings. A finding from a file has no recording, so its run is
    /// repeated first, unless the command is interrupted.
    pub(crate) fn reproduce_first(
        &self,
        directory: &RunDirectory,
        (common, stop): (&CommonOptions, &Stop),
    ) -> Vec<Reproduction> {
        let reproduce = |finding: &Finding| {
            let known = self.recordings.get(&finding.number).cloned();
            let run = known.or_else(|| Some(self.plan.run(finding.number, stop)?.recording()));
            finding.reproduce(&self.plan, run.as_ref(), directory, (common, stop))
        };
        self.findings
            .iter()
            .take(REPRODUCED_FINDINGS_MAX)
            .map(reproduce)
            .collect()
    }

    /// Returns the content of a `simulate --out` file.
    pub(crate) fn to_json(&self) -> Vec<u8> {
        (serde_json::to_string_pretty(self).unwrap_or_default() + "\n").into_bytes()
    }

    fn drop_later_findings(&mut self) {
        self.findings.sort_unstable();
        self.findings.truncate(FINDINGS_MAX);
        while self.recordings.len() > REPRODUCED_FINDINGS_MAX {
            self.recordings.pop_last();
        }
    }

    /// Sorts the ranges in `seeds`, and joins adjacent ones.
    fn join_seeds(&mut self) {
        self.seeds.sort_unstable();
        let mut joined: Vec<NumberRange> = Vec::new();
        for (from, to) in self.seeds.drain(..) {
            match joined.last_mut() {
                Some(last) if last.1 == from => last.1 = to,
                _ => joined.push((from, to)),
            }
        }
        self.seeds = joined;
    }
}

/// Returns the first overlap of a range with others.
fn overlap((from, to): NumberRange, others: &[NumberRange]) -> Option<Range<u64>> {
    others
        .iter()
        .map(|(start, end)| from.max(*start)..to.min(*end))
        .find(|overlap| !overlap.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fault_runs::plan::Profile;
    use crate::fault_runs::shard::Shard;
    use raft_sim::Micros;

    fn plan() -> Plan {
        Plan {
            time: Micros(1_000_000),
            profile: Profile::Swarm,
            settings: BTreeMap::from([("nodes".to_owned(), 3)]),
            mutants: vec!["vote_checks_log".into()],
        }
    }

    fn of(numbers: impl IntoIterator<Item = u64>) -> Results {
        let mut results = Results::new(plan());
        for number in numbers {
            results.add(number, &plan().run(number, &Stop::default()).unwrap());
        }
        results
    }

    #[test]
    fn merging_partial_results_in_any_order_gives_complete_result() {
        let mut sum = of([4, 3]);
        sum.merge(of([0, 5])).unwrap();
        sum.merge(of([2, 1])).unwrap();
        assert_eq!(sum, of(0..6));
        assert_eq!(sum.seeds, [(0, 6)]);
        assert_eq!(sum.totals.runs, 6);
    }

    #[test]
    fn merge_refuses_duplicate_runs_and_different_settings_or_commits() {
        let mut results = of([1, 2]);
        assert!(results.merge(of([2])).unwrap_err().contains("run 2"));
        let mut other = of([3]);
        other.plan.profile = Profile::Usual;
        assert!(results.merge(other).unwrap_err().contains("settings"));
        let mut other = of([3]);
        other.commit = "another".into();
        assert!(results.merge(other).unwrap_err().contains("another"));
        assert_eq!(results, of([1, 2]));
    }

    fn shard(index: u64, numbers: Range<u64>) -> Results {
        let mut results = of(numbers);
        let shard = Shard::parse(&format!("{index}/3")).unwrap();
        results.set_ranges(ShardedRange::new(&(0..9), Some(shard)), &(0..0), Vec::new());
        results
    }

    fn missing(results: &Results) -> Vec<String> {
        results.missing().iter().map(ToString::to_string).collect()
    }

    #[test]
    fn missing_shards_are_listed_until_all_are_merged() {
        let mut sum = shard(0, 0..3);
        sum.merge(shard(2, 6..9)).unwrap();
        assert_eq!(missing(&sum), ["shard 1/3 (runs 3 to 5)"]);
        // Merged results can be saved, and merged with another shard later.
        let mut sum: Results = serde_json::from_slice(&sum.to_json()).unwrap();
        sum.merge(shard(1, 3..6)).unwrap();
        assert_eq!(missing(&sum), [""; 0]);
        assert_eq!(sum.to_json(), of(0..9).to_json());
    }

    #[test]
    fn runs_skipped_because_of_the_budget_are_not_reported_as_missing() {
        let mut results = of(0..2);
        results.set_ranges(ShardedRange::new(&(0..9), None), &(0..0), vec![(2, 9)]);
        assert_eq!(missing(&results), [""; 0]);
        let mut interrupted = of(0..2);
        interrupted.set_ranges(ShardedRange::new(&(0..9), None), &(0..0), Vec::new());
        assert_eq!(missing(&interrupted), ["runs 2 to 8"]);
    }

    #[test]
    fn unfinished_corner_cases_are_missing_unless_the_budget_was_spent() {
        let with_corners = |left_out| {
            let mut results = of((0..2).chain([20]));
            results.set_ranges(ShardedRange::new(&(0..2), None), &(20..23), left_out);
            missing(&results)
        };
        assert_eq!(with_corners(Vec::new()), ["runs 21 to 22"]);
        assert_eq!(with_corners(vec![(21, 23)]), [""; 0]);
    }

    #[test]
    fn gaps_in_run_numbers_count_as_missing_if_results_have_no_range() {
        let mut old = of([1, 2, 5]);
        old.split = None;
        assert_eq!(missing(&old), ["runs 3 to 4"]);
    }
}
