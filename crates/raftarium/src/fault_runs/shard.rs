//! Splits a range of runs into shards, and finds the runs that are missing when results are merged.

use crate::arguments::values::parse_integer;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::num::NonZero;
use std::ops::Range;

/// A range of run numbers: the first one, and the one after the last. It is a tuple because the results store
/// it as a JSON array.
pub(crate) type NumberRange = (u64, u64);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Shard {
    /// The number of this shard, counted from 0.
    index: u64,
    count: NonZero<u64>,
}

impl Shard {
    /// Parses `I/N`. `I` starts at 0, like the task numbers of batch schedulers.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let numbers = text
            .split_once('/')
            .and_then(|(index, count)| Some((parse_integer(index)?, parse_integer(count)?)));
        let (index, count) = numbers.ok_or("write the shard and the number of shards, as in 0/4")?;
        let count = NonZero::new(count).ok_or("the number of shards must be at least 1, as in 0/4")?;
        if index >= count.get() {
            return Err(format!(
                "shards are counted from 0: the last of {count} is {}/{count}",
                count.get() - 1
            ));
        }
        Ok(Self { index, count })
    }

    /// Returns this shard's slice of a range. The slices cover the range, and their lengths differ by at most
    /// one.
    pub(crate) fn slice_of(self, range: &Range<u64>) -> Range<u64> {
        let length = u128::from(range.end - range.start);
        let start_of = |index: u64| {
            let offset = length * u128::from(index) / u128::from(self.count.get());
            range.start + u64::try_from(offset).unwrap_or(u64::MAX)
        };
        start_of(self.index)..start_of(self.index + 1)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ShardedRange {
    pub from: u64,
    /// The number after the last run.
    pub to: u64,
    pub shards: NonZero<u64>,
}

impl ShardedRange {
    /// Creates a range that is split into N shards if `shard` is `I/N`, and is not split if it is `None`.
    pub(crate) fn new(range: &Range<u64>, shard: Option<Shard>) -> Self {
        Self {
            from: range.start,
            to: range.end,
            shards: shard.map_or(NonZero::<u64>::MIN, |shard| shard.count),
        }
    }

    /// Returns the runs of this range that are not in `present`.
    pub(crate) fn missing(&self, present: &[NumberRange]) -> Vec<MissingRuns> {
        let missing = |runs: NumberRange| MissingRuns {
            shards: (self.shards.get() > 1).then(|| {
                let (first, last) = (self.shard(runs.0), self.shard(runs.1 - 1));
                if first == last {
                    format!("shard {first}/{}", self.shards)
                } else {
                    format!("shards {first}/{0} to {last}/{0}", self.shards)
                }
            }),
            from: runs.0,
            to: runs.1,
        };
        gaps((self.from, self.to), present)
            .into_iter()
            .map(missing)
            .collect()
    }

    /// Returns the index of the shard that contains a run: the inverse of [`Shard::slice_of`].
    fn shard(&self, run: u64) -> u128 {
        let (length, offset) = (u128::from(self.to - self.from), u128::from(run - self.from));
        ((offset + 1) * u128::from(self.shards.get()) - 1) / length
    }
}

/// Runs that are in none of the merged results.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct MissingRuns {
    /// The shards that contain these runs, such as "shard 1/3". `None` if the range is not split.
    shards: Option<String>,
    from: u64,
    to: u64,
}

impl fmt::Display for MissingRuns {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let runs = match self.to - self.from {
            1 => format!("run {}", self.from),
            _ => format!("runs {} to {}", self.from, self.to - 1),
        };
        match &self.shards {
            Some(shards) => write!(f, "{shards} ({runs})"),
            None => f.write_str(&runs),
        }
    }
}

/// Returns the parts of `full_range` that are not in `others`, which may overlap and be unsorted.
pub(crate) fn gaps(full_range: NumberRange, others: &[NumberRange]) -> Vec<NumberRange> {
    let mut others = others.to_vec();
    others.sort_unstable();
    let (mut gaps, mut next) = (Vec::new(), full_range.0);
    for (from, to) in others {
        if from.min(full_range.1) > next {
            gaps.push((next, from.min(full_range.1)));
        }
        next = next.max(to);
    }
    if next < full_range.1 {
        gaps.push((next, full_range.1));
    }
    gaps
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shard(index: u64, count: u64) -> Shard {
        Shard::parse(&format!("{index}/{count}")).unwrap()
    }

    #[test]
    fn shards_cover_their_range_without_overlap() {
        for count in 1..9 {
            let mut next = 3;
            for index in 0..count {
                let slice = shard(index, count).slice_of(&(3..50));
                assert_eq!(slice.start, next);
                assert!((slice.end - slice.start).abs_diff(47 / count) <= 1);
                let split = ShardedRange::new(&(3..50), Some(shard(index, count)));
                assert!(slice.clone().all(|run| split.shard(run) == u128::from(index)));
                next = slice.end;
            }
            assert_eq!(next, 50);
        }
    }

    #[test]
    fn invalid_shard_error_contains_a_valid_example() {
        assert!(Shard::parse("4/4").unwrap_err().contains("3/4"));
        assert!(Shard::parse("0/0").unwrap_err().contains("at least 1"));
        assert!(Shard::parse("1").unwrap_err().contains("0/4"));
    }

    #[test]
    fn missing_runs_are_listed_by_shard() {
        let split = ShardedRange::new(&(0..900), Some(shard(0, 3)));
        let missing = |present: &[NumberRange]| {
            let missing = split.missing(present).into_iter();
            missing.map(|missing| missing.to_string()).collect::<Vec<_>>()
        };
        assert_eq!(missing(&[(600, 900), (0, 300)]), ["shard 1/3 (runs 300 to 599)"]);
        assert_eq!(
            missing(&[(300, 600)]),
            ["shard 0/3 (runs 0 to 299)", "shard 2/3 (runs 600 to 899)"]
        );
        assert_eq!(missing(&[(0, 299)]), ["shards 0/3 to 2/3 (runs 299 to 899)"]);
        assert_eq!(missing(&[(0, 900)]), [""; 0]);
        let alone = ShardedRange::new(&(5..9), None);
        assert_eq!(alone.missing(&[(6, 20)])[0].to_string(), "run 5");
    }
}
