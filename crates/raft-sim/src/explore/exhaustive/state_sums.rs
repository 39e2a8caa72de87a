//! Hashes of states, and the tables that use them as keys. The tables are never iterated, so their order does
//! not matter.
//!
//! The hash of a state is the sum of the 128-bit hashes of its parts. So the hash of a set of messages does
//! not depend on their order, and after a move, only the changed parts must be hashed. A state is hashed once
//! for each renaming of its nodes, and the smallest hash is its key. So states that differ only in the names
//! of nodes have the same key.

#![allow(
    clippy::disallowed_types,
    reason = "millions of states: these are looked into only, so their order decides nothing"
)]

use raft::NodeId;
use raft::random::mix;
use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};

pub(super) type Table<K, V> = HashMap<K, V, BuildHasherDefault<Mixed>>;

/// Number of permutations of three nodes.
pub(super) const NAMINGS: usize = 6;

const NAMES: [[u32; 3]; NAMINGS] = [[1, 2, 3], [1, 3, 2], [2, 1, 3], [2, 3, 1], [3, 1, 2], [3, 2, 1]];

/// The hashes of one value: one hash for each permutation of the node ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub(super) struct Sums([u128; NAMINGS]);

impl Sums {
    /// Hashes a value for each renaming of the nodes. `feed` writes the value to the hasher and renames
    /// each node in it. Equal values of different `kind` have different hashes.
    pub(super) fn of(kind: u64, feed: impl Fn(&dyn Fn(NodeId) -> NodeId, &mut Words)) -> Self {
        Self(NAMES.map(|naming| {
            let named = |node: NodeId| {
                let renamed = node.0.checked_sub(1).and_then(|index| naming.get(index as usize));
                renamed.map_or(node, |name| NodeId(*name))
            };
            let mut words = Words::of(kind);
            feed(&named, &mut words);
            words.sum()
        }))
    }

    /// Returns the hash of the value with its original node names.
    pub(super) const fn as_named(&self) -> u128 {
        self.0[0]
    }

    /// Returns the smallest hash and the index of its renaming. The smallest hash is the same for all values
    /// that differ only in the names of nodes.
    pub(super) fn smallest(&self) -> (u128, usize) {
        let sums = self.0.into_iter().zip(0..);
        sums.min().unwrap_or_default()
    }

    /// Returns the hash for one renaming.
    pub(super) fn under(&self, naming: usize) -> u128 {
        self.0.get(naming).copied().unwrap_or_default()
    }

    /// Adds the hash of a value that contains no node names, so its hash is the same for every renaming.
    pub(super) fn add_to_all(&mut self, other: u128) {
        for sum in &mut self.0 {
            *sum = sum.wrapping_add(other);
        }
    }

    pub(super) fn add(&mut self, other: &Self) {
        for (sum, more) in self.0.iter_mut().zip(other.0) {
            *sum = sum.wrapping_add(more);
        }
    }
}

/// Hasher with a 128-bit result.
pub(super) struct Words {
    high: u64,
    low: u64,
}

impl Words {
    const fn of(kind: u64) -> Self {
        Self {
            high: mix(0x6869_6768, kind),
            low: mix(0x006c_6f77, kind),
        }
    }

    fn sum(&self) -> u128 {
        u128::from(mix(self.high, 0)) << 64 | u128::from(mix(self.low, 0))
    }
}

impl Hasher for Words {
    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let word = chunk
                .iter()
                .rev()
                .fold(1, |word: u64, byte| word << 8 | u64::from(*byte));
            self.write_u64(word);
        }
    }

    fn write_u64(&mut self, word: u64) {
        self.high = mix(self.high, word);
        self.low = mix(self.low, word);
    }

    fn finish(&self) -> u64 {
        self.low
    }
}

/// Hasher of the tables. A 128-bit key is already a hash, so its lower half is used unchanged. Smaller keys
/// are mixed.
#[derive(Default)]
pub(super) struct Mixed(u64);

impl Hasher for Mixed {
    fn write(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.write_u64(u64::from(*byte));
        }
    }

    fn write_u64(&mut self, word: u64) {
        self.0 = mix(self.0, word);
    }

    #[allow(
        clippy::cast_possible_truncation,
        reason = "a part of a sum is as good as all of it"
    )]
    fn write_u128(&mut self, sum: u128) {
        self.0 = sum as u64;
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pair(from: u32, to: u32) -> Sums {
        Sums::of(1, |named, words| {
            words.write_u64(u64::from(named(NodeId(from)).0));
            words.write_u64(u64::from(named(NodeId(to)).0));
        })
    }

    #[test]
    fn smallest_hash_stays_the_same_if_nodes_are_renamed() {
        assert_eq!(pair(1, 2).smallest().0, pair(3, 1).smallest().0);
        assert_ne!(pair(1, 2).as_named(), pair(3, 1).as_named());
        assert_ne!(pair(1, 2).smallest().0, pair(2, 2).smallest().0);
    }

    /// No renaming of the nodes turns the pairs (A, B) and (B, C) into (A, B) and (A, C).
    #[test]
    fn smallest_hash_renames_nodes_consistently_in_the_whole_state() {
        let both = |mut first: Sums, second: Sums| {
            first.add(&second);
            first.smallest().0
        };
        assert_eq!(both(pair(1, 2), pair(2, 3)), both(pair(2, 1), pair(3, 2)));
        assert_ne!(both(pair(1, 2), pair(2, 3)), both(pair(1, 2), pair(1, 3)));
    }

    #[test]
    fn values_of_different_kinds_have_different_hashes() {
        assert_ne!(
            Sums::of(1, |_, _| {}).as_named(),
            Sums::of(2, |_, _| {}).as_named()
        );
    }
}
