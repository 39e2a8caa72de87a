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

pub(super) type FastMap<K, V> = HashMap<K, V, BuildHasherDefault<KeyHasher>>;

/// Number of permutations of three nodes.
pub(super) const PERMUTATION_COUNT: usize = 6;

const PERMUTATIONS: [[u32; 3]; PERMUTATION_COUNT] =
    [[1, 2, 3], [1, 3, 2], [2, 1, 3], [2, 3, 1], [3, 1, 2], [3, 2, 1]];

/// The hashes of one value: one hash for each permutation of the node ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub(super) struct Digests([u128; PERMUTATION_COUNT]);

impl Digests {
    /// Hashes a value for each renaming of the nodes. `write_value` writes the value to the hasher and renames
    /// each node in it. Equal values of different `kind` have different hashes.
    pub(super) fn of(kind: u64, write_value: impl Fn(&dyn Fn(NodeId) -> NodeId, &mut Hasher128)) -> Self {
        Self(PERMUTATIONS.map(|permutation| {
            let rename = |node: NodeId| {
                let renamed = node
                    .0
                    .checked_sub(1)
                    .and_then(|index| permutation.get(index as usize));
                renamed.map_or(node, |name| NodeId(*name))
            };
            let mut hasher = Hasher128::of(kind);
            write_value(&rename, &mut hasher);
            hasher.finish_128()
        }))
    }

    /// Returns the hash of the value with its original node names.
    pub(super) const fn unpermuted(&self) -> u128 {
        self.0[0]
    }

    /// Returns the smallest hash and the index of its renaming. The smallest hash is the same for all values
    /// that differ only in the names of nodes.
    pub(super) fn canonical(&self) -> (u128, usize) {
        let digests = self.0.into_iter().zip(0..);
        digests.min().unwrap_or_default()
    }

    /// Returns the hash for one renaming.
    pub(super) fn permuted(&self, permutation: usize) -> u128 {
        self.0.get(permutation).copied().unwrap_or_default()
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
pub(super) struct Hasher128 {
    high: u64,
    low: u64,
}

impl Hasher128 {
    const fn of(kind: u64) -> Self {
        Self {
            high: mix(0x6869_6768, kind),
            low: mix(0x006c_6f77, kind),
        }
    }

    fn finish_128(&self) -> u128 {
        u128::from(mix(self.high, 0)) << 64 | u128::from(mix(self.low, 0))
    }
}

impl Hasher for Hasher128 {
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
pub(super) struct KeyHasher(u64);

impl Hasher for KeyHasher {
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

    fn pair(from: u32, to: u32) -> Digests {
        Digests::of(1, |rename, hasher| {
            hasher.write_u64(u64::from(rename(NodeId(from)).0));
            hasher.write_u64(u64::from(rename(NodeId(to)).0));
        })
    }

    #[test]
    fn smallest_hash_stays_the_same_if_nodes_are_renamed() {
        assert_eq!(pair(1, 2).canonical().0, pair(3, 1).canonical().0);
        assert_ne!(pair(1, 2).unpermuted(), pair(3, 1).unpermuted());
        assert_ne!(pair(1, 2).canonical().0, pair(2, 2).canonical().0);
    }

    /// No renaming of the nodes turns the pairs (A, B) and (B, C) into (A, B) and (A, C).
    #[test]
    fn smallest_hash_renames_nodes_consistently_in_the_whole_state() {
        let both = |mut first: Digests, second: Digests| {
            first.add(&second);
            first.canonical().0
        };
        assert_eq!(both(pair(1, 2), pair(2, 3)), both(pair(2, 1), pair(3, 2)));
        assert_ne!(both(pair(1, 2), pair(2, 3)), both(pair(1, 2), pair(1, 3)));
    }

    #[test]
    fn values_of_different_kinds_have_different_hashes() {
        assert_ne!(
            Digests::of(1, |_, _| {}).unpermuted(),
            Digests::of(2, |_, _| {}).unpermuted()
        );
    }
}
