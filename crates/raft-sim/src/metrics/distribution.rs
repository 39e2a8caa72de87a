//! Distribution of whole numbers, for percentiles. Merging two distributions gives the same result as adding
//! all values to one.

use crate::sorted::SortedMap;
use serde::{Deserialize, Serialize};

/// Each value keeps only this number of leading bits. This limits the number of distinct values, and the
/// error is at most one part in 1,024.
const BITS: u32 = 11;

/// Whole numbers, each with the number of times it was added. Numbers below 2,048 are exact; larger ones are
/// rounded down by less than a thousandth.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Distribution {
    #[serde(with = "pairs")]
    counts: SortedMap<u64, u64>,
    /// Exact sum of all values, before rounding.
    sum: u128,
}

impl Distribution {
    /// Adds one value.
    pub fn add(&mut self, number: u64) {
        self.count(rounded(number), 1);
        self.sum = self.sum.saturating_add(u128::from(number));
    }

    fn count(&mut self, number: u64, times: u64) {
        let count = self.counts.get_or_insert_with(number, Default::default);
        *count = count.saturating_add(times);
    }

    /// Adds all values of another distribution.
    pub fn merge(&mut self, other: &Self) {
        for (number, count) in other.counts.iter() {
            self.count(*number, *count);
        }
        self.sum = self.sum.saturating_add(other.sum);
    }

    /// Number of values.
    #[must_use]
    pub fn len(&self) -> u64 {
        self.counts.values().copied().fold(0, u64::saturating_add)
    }

    /// Returns `true` if there are no values.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.counts.is_empty()
    }

    /// Percentile in thousandths: the smallest value that is at least as large as `part` of every 1,000
    /// values. 500 is the median, 990 the 99th percentile and 1,000 the maximum. `None` if there are no
    /// values.
    #[must_use]
    pub fn per_thousand(&self, part: u64) -> Option<u64> {
        let wanted = (self.len().saturating_mul(part.min(1_000)))
            .div_ceil(1_000)
            .max(1);
        let mut seen = 0_u64;
        self.counts.iter().find_map(|(number, count)| {
            seen = seen.saturating_add(*count);
            (seen >= wanted).then_some(*number)
        })
    }

    /// Mean, rounded down. `None` if there are no values.
    #[must_use]
    pub fn mean(&self) -> Option<u64> {
        let mean = self.sum.checked_div(u128::from(self.len()))?;
        u64::try_from(mean).ok()
    }

    /// Distinct values in ascending order, each with the number of times it occurred.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (u64, u64)> {
        self.counts.iter().map(|(number, count)| (*number, *count))
    }
}

/// Clears all but the leading `BITS` bits.
const fn rounded(number: u64) -> u64 {
    let length = u64::BITS - number.leading_zeros();
    let drop = length.saturating_sub(BITS);
    number >> drop << drop
}

/// Serializes the counts as pairs, because JSON keys must be text.
mod pairs {
    use crate::sorted::SortedMap;
    use serde::{Deserialize, Deserializer, Serializer};

    pub(super) fn serialize<S: Serializer>(
        counts: &SortedMap<u64, u64>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(counts.iter())
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<SortedMap<u64, u64>, D::Error> {
        Ok(Vec::<(u64, u64)>::deserialize(deserializer)?
            .into_iter()
            .collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(numbers: impl IntoIterator<Item = u64>) -> Distribution {
        let mut distribution = Distribution::default();
        numbers.into_iter().for_each(|number| distribution.add(number));
        distribution
    }

    #[test]
    fn percentiles_are_values_that_were_measured() {
        let hundred = of(1..=100);
        let percentiles = [0, 10, 500, 505, 990, 1_000].map(|part| hundred.per_thousand(part));
        assert_eq!(percentiles, [1, 1, 50, 51, 99, 100].map(Some));
        assert_eq!(of([7]).per_thousand(500), Some(7));
        assert_eq!(of([]).per_thousand(500), None);
        assert_eq!((hundred.mean(), of([]).mean()), (Some(50), None));
    }

    #[test]
    fn merged_distributions_equal_the_distribution_of_all_values() {
        let mut parts = of((1..5_000).map(|number| number * 37));
        parts.merge(&of((5_000..9_000).map(|number| number * 37)));
        assert_eq!(parts, of((1..9_000).map(|number| number * 37)));
    }

    #[test]
    fn large_numbers_are_rounded_to_save_memory() {
        for number in [0, 1, 2_047, 2_048, 123_456_789, u64::MAX] {
            assert!(number - rounded(number) <= number / 1_024, "{number}");
        }
        assert_eq!(rounded(2_047), 2_047);
        let day = of((0..1_000_000).map(|number| number * 86_400));
        assert!(day.counts.len() < 40_000, "{}", day.counts.len());
    }

    #[test]
    fn distribution_is_the_same_after_writing_and_reading_json() {
        let some = of([3, 3, 70_000]);
        let json = serde_json::to_string(&some).unwrap();
        assert_eq!(json, r#"{"counts":[[3,2],[69952,1]],"sum":70006}"#);
        assert_eq!(serde_json::from_str::<Distribution>(&json).unwrap(), some);
    }
}
