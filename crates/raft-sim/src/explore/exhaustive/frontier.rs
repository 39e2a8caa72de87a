//! Frontier of the search: states that were reached but not expanded yet. Also finds states that the search
//! can skip, because every move from them is also possible from another reached state.
//!
//! A state is stored as a few numbers: its machines, the facts observed so far, and all messages ever sent. A
//! message that was sent may or may not arrive. So if state A has all messages of state B and is otherwise
//! equal, every move that is possible from B is also possible from A. A covers B, and the search skips B.

use super::digests::FastMap;

/// Set of numbers, stored as bits.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub(super) struct BitSet(Vec<u64>);

impl BitSet {
    pub(super) fn contains(&self, number: u32) -> bool {
        let word = self.0.get(number as usize / 64);
        word.is_some_and(|word| word >> (number % 64) & 1 == 1)
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    pub(super) fn add(&mut self, number: u32) {
        let index = number as usize / 64;
        if self.0.len() <= index {
            self.0.resize(index + 1, 0);
        }
        if let Some(word) = self.0.get_mut(index) {
            *word |= 1 << (number % 64);
        }
    }

    /// Removes all numbers that the other set contains.
    pub(super) fn subtract(&mut self, other: &Self) {
        for (word, without) in self.0.iter_mut().zip(&other.0) {
            *word &= !without;
        }
    }

    /// Returns 64 bits of the set. Bit `i` is 1 if the set contains the number `64 * index + i`.
    pub(super) fn word(&self, index: usize) -> u64 {
        self.0.get(index).copied().unwrap_or(0)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = u32> {
        self.iter_without(|_| 0)
    }

    /// Returns the numbers of this set that are not in a second set. `excluded_words` returns the words of the
    /// second set, like [`BitSet::word`].
    pub(super) fn iter_without(&self, excluded_words: impl Fn(usize) -> u64) -> impl Iterator<Item = u32> {
        let words = self.0.iter().enumerate();
        let words = (0_u32..)
            .step_by(64)
            .zip(words.map(move |(index, word)| word & !excluded_words(index)));
        words.flat_map(|(first, mut word)| {
            std::iter::from_fn(move || {
                let bit = (word != 0).then(|| word.trailing_zeros())?;
                word &= word - 1;
                Some(first + bit)
            })
        })
    }

    /// Returns `true` if each of `numbers` is in this set or in a second set. `extra_words` returns the words of the
    /// second set, like [`BitSet::word`].
    pub(super) fn contains_all(&self, numbers: &Self, extra_words: impl Fn(usize) -> u64) -> bool {
        let mut words = numbers.0.iter().enumerate();
        words.all(|(index, word)| word & !(self.word(index) | extra_words(index)) == 0)
    }

    pub(super) fn len(&self) -> usize {
        self.0.iter().map(|word| word.count_ones() as usize).sum()
    }
}

/// Returns `true` if `smaller` is a subset of `larger`. Both are the words of a [`BitSet`].
fn is_subset(smaller: &[u64], larger: &[u64]) -> bool {
    let beyond = smaller.get(larger.len()..).unwrap_or_default();
    let both = smaller.iter().zip(larger);
    both.into_iter().all(|(small, large)| small & !large == 0) && beyond.iter().all(|word| *word == 0)
}

/// Sets that are not subsets of each other, each with the `state_id` of its state. All sets are stored in one
/// list, which is fast to read: the search reads all of them for most moves.
#[derive(Default)]
struct MaximalSets {
    state_ids: Vec<u32>,
    /// The words of all sets. Each set has the same number of words.
    words: Vec<u64>,
}

impl MaximalSets {
    /// Number of words for each set.
    fn width(&self) -> usize {
        self.words.len().checked_div(self.state_ids.len()).unwrap_or(1)
    }

    fn covers(&self, sent: &BitSet) -> bool {
        let mut sets = self.words.chunks_exact(self.width());
        sets.any(|larger| is_subset(&sent.0, larger))
    }

    /// Adds a set, which must not be a subset of a stored one. Removes all stored subsets of the new set, and
    /// passes their state ids to `covered`.
    fn add(&mut self, sent: &BitSet, state_id: u32, mut covered: impl FnMut(u32)) {
        let (before, width) = (self.width(), self.width().max(sent.0.len()));
        if width > before {
            let sets = self.words.chunks_exact(before);
            let padding = vec![0; width - before];
            self.words = sets.flat_map(|set| set.iter().chain(&padding)).copied().collect();
        }
        let mut retained = 0;
        for index in 0..self.state_ids.len() {
            let words = index * width..(index + 1) * width;
            if is_subset(&self.words[words.clone()], &sent.0) {
                covered(self.state_ids[index]);
            } else {
                self.words.copy_within(words, retained * width);
                self.state_ids[retained] = self.state_ids[index];
                retained += 1;
            }
        }
        self.state_ids.truncate(retained);
        self.state_ids.push(state_id);
        self.words.truncate(retained * width);
        self.words.extend_from_slice(&sent.0);
        self.words.resize((retained + 1) * width, 0);
    }
}

/// Number of crashes, commands, heartbeats and reads so far. `Scope` limits each of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub(super) struct BudgetUsed {
    pub(super) crashes: u8,
    pub(super) commands: u8,
    pub(super) heartbeats: u8,
    pub(super) reads: u8,
}

impl BudgetUsed {
    pub(super) const fn word(self) -> u32 {
        u32::from_le_bytes([self.crashes, self.commands, self.heartbeats, self.reads])
    }
}

/// State of the whole cluster.
#[derive(Clone, Debug)]
pub(super) struct State {
    pub(super) machines: [u32; 3],
    /// All messages sent so far, except those that no node can use.
    pub(super) sent: BitSet,
    pub(super) facts: u32,
    pub(super) used: BudgetUsed,
    /// Number of moves from the initial state.
    pub(super) depth: u32,
    /// Index in the list of all states reached.
    pub(super) state_id: u32,
}

/// Reached states, keyed by the hash of a state without its messages. For each key, keeps only the sets of
/// messages that are not part of another set.
#[derive(Default)]
pub(super) struct ReachedStates {
    by_key: FastMap<u128, MaximalSets>,
    /// For each state id, `true` if another state covers it.
    covered: Vec<bool>,
}

impl ReachedStates {
    /// Number of distinct states. States that differ only in their messages count as one.
    pub(super) fn len(&self) -> u64 {
        self.by_key.len() as u64
    }

    /// Returns `true` if a reached state covers the given one. `key` is the hash of a state without its
    /// messages.
    pub(super) fn covers(&self, key: u128, sent: &BitSet) -> bool {
        self.by_key.get(&key).is_some_and(|known| known.covers(sent))
    }

    /// Adds a state, which must not be covered by a reached one. Marks all reached states that the new state
    /// covers.
    pub(super) fn add(&mut self, key: u128, sent: &BitSet, state_id: u32) {
        let covered = &mut self.covered;
        self.by_key
            .entry(key)
            .or_default()
            .add(sent, state_id, |smaller| {
                if let Some(covered) = covered.get_mut(smaller as usize) {
                    *covered = true;
                }
            });
        covered.resize(covered.len().max(state_id as usize + 1), false);
    }

    pub(super) fn is_covered(&self, state_id: u32) -> bool {
        self.covered.get(state_id as usize).copied().unwrap_or(false)
    }
}

/// States that were reached but not expanded yet.
#[derive(Default)]
pub(super) struct Frontier {
    /// Indexed by number of moves if `shortest_first` is set, otherwise by number of messages.
    buckets: Vec<Vec<State>>,
    length: u64,
    shortest_first: bool,
}

impl Frontier {
    pub(super) fn new(shortest_first: bool) -> Self {
        Self {
            shortest_first,
            ..Self::default()
        }
    }

    pub(super) fn len(&self) -> u64 {
        self.length
    }

    pub(super) fn push(&mut self, state: State) {
        let index = if self.shortest_first {
            state.depth as usize
        } else {
            state.sent.len()
        };
        if self.buckets.len() <= index {
            self.buckets.resize_with(index + 1, Vec::new);
        }
        if let Some(bucket) = self.buckets.get_mut(index) {
            bucket.push(state);
            self.length += 1;
        }
    }

    pub(super) fn pop(&mut self) -> Option<State> {
        let bucket = if self.shortest_first {
            self.buckets.iter_mut().find(|bucket| !bucket.is_empty())
        } else {
            self.buckets.iter_mut().rev().find(|bucket| !bucket.is_empty())
        };
        let state = bucket?.pop()?;
        self.length -= 1;
        Some(state)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(numbers: &[u32]) -> BitSet {
        let mut set = BitSet::default();
        numbers.iter().for_each(|number| set.add(*number));
        set
    }

    #[test]
    fn number_set_contains_exactly_the_added_numbers() {
        let set = set(&[130, 3, 64, 3]);
        assert_eq!(set.iter().collect::<Vec<_>>(), [3, 64, 130]);
        assert_eq!(set.len(), 3);
        assert!(set.contains(64) && !set.contains(65) && !set.contains(1_000));
    }

    #[test]
    fn subtracted_numbers_are_removed_from_a_number_set() {
        let mut set = set(&[130, 3, 64]);
        set.subtract(&self::set(&[3, 65, 1_000]));
        assert_eq!(set.iter().collect::<Vec<_>>(), [64, 130]);
    }

    #[test]
    fn state_is_skipped_if_already_reached_with_superset_of_its_messages() {
        let mut reached = ReachedStates::default();
        reached.add(7, &set(&[1, 2]), 0);
        assert!(reached.covers(7, &set(&[2])));
        assert!(!reached.covers(7, &set(&[2, 200])));
        assert!(!reached.covers(8, &set(&[2])));
        reached.add(7, &set(&[1, 2, 200]), 1);
        assert!(reached.is_covered(0) && !reached.is_covered(1));
        assert!(reached.covers(7, &set(&[1, 2])));
        // Neither of these sets covers the other one.
        reached.add(7, &set(&[1, 3]), 2);
        assert!(reached.covers(7, &set(&[3])) && reached.covers(7, &set(&[200])));
        reached.add(7, &set(&[1, 2, 4, 200]), 3);
        assert!(reached.is_covered(1) && !reached.is_covered(2) && !reached.is_covered(3));
        assert!(reached.covers(7, &set(&[1, 3])) && !reached.covers(7, &set(&[3, 4])));
    }
}
