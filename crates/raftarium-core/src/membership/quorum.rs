//! Majorities: the number of votes or copies that a decision needs.

use crate::Index;

/// Returns the size of the smallest majority of this many voters.
#[must_use]
pub const fn majority(voters: usize) -> usize {
    voters / 2 + 1
}

/// Returns half the number of voters, rounded down, but at least 1. That is not a majority: simulators use it
/// to show why a majority is needed.
pub(crate) fn half(voters: usize) -> usize {
    (voters / 2).max(1)
}

/// The result of a vote.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum VoteResult {
    /// A majority of the voters has granted the vote.
    Won,
    /// Too many voters have refused: a majority is no longer possible.
    Lost,
    /// More answers are needed.
    Pending,
}

/// Returns the result of a vote, given the answers of all voters. `None` means that a voter has not answered
/// yet. Without voters, the result is `Won`: a configuration that is not joint has no old voters, and that
/// must not block its decisions.
pub fn vote_result(answers: impl Iterator<Item = Option<bool>>) -> VoteResult {
    vote_result_of(answers, majority)
}

/// Like [`vote_result`], but `needs` returns how many votes are needed to win, given the number of voters.
pub(crate) fn vote_result_of(
    answers: impl Iterator<Item = Option<bool>>,
    needs: impl Fn(usize) -> usize,
) -> VoteResult {
    let (mut voters, mut granted, mut open) = (0, 0, 0);
    for answer in answers {
        voters += 1;
        match answer {
            Some(true) => granted += 1,
            Some(false) => {}
            None => open += 1,
        }
    }
    if voters == 0 || granted >= needs(voters) {
        VoteResult::Won
    } else if granted + open >= needs(voters) {
        VoteResult::Pending
    } else {
        VoteResult::Lost
    }
}

/// Combines the results of both sets of voters in a joint configuration (§6).
#[must_use]
pub const fn joint(one: VoteResult, other: VoteResult) -> VoteResult {
    match (one, other) {
        (VoteResult::Won, VoteResult::Won) => VoteResult::Won,
        (VoteResult::Lost, _) | (_, VoteResult::Lost) => VoteResult::Lost,
        (VoteResult::Pending, VoteResult::Won | VoteResult::Pending)
        | (VoteResult::Won, VoteResult::Pending) => VoteResult::Pending,
    }
}

/// The maximum number of voters that are sorted on the stack. More are sorted on the heap.
const STACK_VOTERS_MAX: usize = 9;

/// Returns the highest value that a majority has reached or passed (§5.3, §5.4.2), or `unbounded` if there
/// are no voters.
pub fn reached_by_majority<T: Ord + Copy>(values: impl ExactSizeIterator<Item = T>, unbounded: T) -> T {
    let needed = majority(values.len());
    reached_by(needed, values, unbounded)
}

/// Returns the highest value that `needed` voters have reached or passed.
#[inline]
pub(crate) fn reached_by<T: Ord + Copy>(
    needed: usize,
    values: impl ExactSizeIterator<Item = T>,
    unbounded: T,
) -> T {
    let voters = values.len();
    if voters == 0 {
        return unbounded;
    }
    let pick = |sorted: &mut [T]| {
        sorted.sort_unstable();
        sorted
            .get(sorted.len().saturating_sub(needed))
            .copied()
            .unwrap_or(unbounded)
    };
    if voters <= STACK_VOTERS_MAX {
        let mut slots = [unbounded; STACK_VOTERS_MAX];
        for (slot, value) in slots.iter_mut().zip(values) {
            *slot = value;
        }
        pick(&mut slots[..voters])
    } else {
        pick(&mut values.collect::<alloc::vec::Vec<_>>())
    }
}

/// Returns the index of the last entry that a majority stores, given the match index of each voter. Without
/// voters, returns the highest possible index.
pub fn committed(matched: impl ExactSizeIterator<Item = Index>) -> Index {
    reached_by_majority(matched, Index(u64::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::vec::Vec;
    use proptest::prelude::*;

    #[test]
    fn majority_is_more_than_half() {
        let sizes: Vec<_> = (1..=7).map(majority).collect();
        assert_eq!(sizes, [1, 2, 2, 3, 3, 4, 4]);
    }

    #[test]
    fn half_of_an_even_cluster_is_not_a_majority() {
        let answers = [Some(true), Some(true), None, None];
        assert_eq!(vote_result(answers.into_iter()), VoteResult::Pending);
        let answers = [Some(true), Some(true), Some(false), Some(false)];
        assert_eq!(vote_result(answers.into_iter()), VoteResult::Lost);
    }

    proptest! {
        /// Compares `committed` with a simple count. Some implementations kept a sorted list of the match
        /// indexes, and returned a wrong commit index after a match index had changed.
        #[test]
        fn commit_index_is_the_highest_that_a_majority_stores(matched in proptest::collection::vec(0..20_u64, 1..14)) {
            let holders = |index: u64| matched.iter().filter(|held| **held >= index).count();
            let naive = (0..=20).filter(|index| holders(*index) >= majority(matched.len())).max().unwrap();
            let counted = committed(matched.iter().map(|index| Index(*index)));
            prop_assert_eq!(counted, Index(naive));
        }

        #[test]
        fn vote_result_matches_simple_count_of_answers(
            answers in proptest::collection::vec(proptest::option::of(any::<bool>()), 1..12)
        ) {
            let granted = answers.iter().filter(|answer| **answer == Some(true)).count();
            let refused = answers.iter().filter(|answer| **answer == Some(false)).count();
            let needed = majority(answers.len());
            let expected = if granted >= needed {
                VoteResult::Won
            } else if answers.len() - refused < needed {
                VoteResult::Lost
            } else {
                VoteResult::Pending
            };
            prop_assert_eq!(vote_result(answers.iter().copied()), expected);
        }
    }
}
