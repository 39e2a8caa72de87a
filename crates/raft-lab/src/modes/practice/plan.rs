//! The questions of a round follow from its seed, so that a class can share one.

use super::Question;
use super::mistakes::Mistake;
use raft_sim::raft::random::mix;

/// In this many questions of a round, a common wrong rule gives another answer than the right one.
const TRAPS: usize = 7;
const FIRST_QUESTION: &str = "&question=";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Vote,
    Accept,
    Delete,
    Commit,
    Winners,
    Safe,
}

impl Kind {
    pub const ALL: [Self; 6] = [
        Self::Vote,
        Self::Accept,
        Self::Delete,
        Self::Commit,
        Self::Winners,
        Self::Safe,
    ];

    /// Its name in an address.
    pub const fn name(self) -> &'static str {
        ["vote", "accept", "delete", "commit", "winners", "safe"][self as usize]
    }

    /// Returns `true` if an answer has one bit for each chosen node or entry.
    pub const fn asks_for_set(self) -> bool {
        matches!(self, Self::Delete | Self::Winners)
    }
}

/// A set of kinds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Kinds(u8);

impl Kinds {
    pub const NONE: Self = Self(0);
    pub const ALL: Self = Self((1 << Kind::ALL.len()) - 1);

    pub(super) const fn with(self, kind: Kind) -> Self {
        Self(self.0 | 1 << kind as u8)
    }

    pub fn iter(self) -> impl Iterator<Item = Kind> {
        Kind::ALL.into_iter().filter(move |kind| self.with(*kind) == self)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Plan {
    pub seed: u64,
    pub kinds: Kinds,
    /// The question that is asked first, from 0. Those before it come last.
    first: usize,
}

impl Plan {
    pub const QUESTIONS: usize = 10;

    /// Takes four digits of a random number, because those are easy to write on a board.
    pub const fn new(kinds: Kinds, random: u64) -> Self {
        Self {
            seed: random & 0xffff,
            kinds,
            first: 0,
        }
    }

    /// Returns the same questions, beginning with this one.
    pub(super) const fn beginning_with(self, number: usize) -> Self {
        let first = (self.first + number) % Self::QUESTIONS;
        Self { first, ..self }
    }

    /// Reads `practice/SEED` or `practice/SEED/vote,commit`. `&question=4` may follow.
    pub fn from_address(fragment: &str) -> Option<Self> {
        let rest = fragment.strip_prefix("practice/")?;
        let (rest, first) = rest.split_once(FIRST_QUESTION).unwrap_or((rest, "1"));
        let (seed, names) = rest.split_once('/').unwrap_or((rest, ""));
        let mut kinds = if names.is_empty() { Kinds::ALL } else { Kinds::NONE };
        for name in names.split_terminator(',') {
            kinds = kinds.with(Kind::ALL.into_iter().find(|kind| kind.name() == name)?);
        }
        Some(Self {
            seed: u64::from_str_radix(seed, 16).ok()?,
            kinds,
            first: (first.parse::<usize>().ok()?.checked_sub(1)).filter(|first| *first < Self::QUESTIONS)?,
        })
    }

    pub fn address(self) -> String {
        let names: Vec<_> = self.kinds.iter().map(Kind::name).collect();
        let round = match self.kinds {
            Kinds::ALL => format!("practice/{:x}", self.seed),
            _ => format!("practice/{:x}/{}", self.seed, names.join(",")),
        };
        match self.first {
            0 => round,
            first => format!("{round}{FIRST_QUESTION}{}", first + 1),
        }
    }

    /// A round with all kinds goes from the voter to the examiner, and then once more.
    pub(super) fn kind(self, number: usize) -> Kind {
        use Kind::{Accept, Commit, Delete, Safe, Vote, Winners};
        let kinds = match self.kinds {
            Kinds::ALL | Kinds::NONE => vec![
                Vote, Accept, Commit, Winners, Delete, Safe, Vote, Accept, Commit, Safe,
            ],
            some => some.iter().collect(),
        };
        kinds[self.beginning_with(number).first % kinds.len()]
    }

    pub(super) fn question(self, number: usize) -> Question {
        let (kind, number) = (self.kind(number), self.beginning_with(number).first);
        let mut rng = Rng(self.seed);
        let mut order: Vec<_> = (0..Self::QUESTIONS).map(|number| (rng.next(), number)).collect();
        // Its own numbers must not be a part of another question's sequence.
        let own_seed = mix(order[number].0, 2);
        order.sort_by_cached_key(|(key, _)| *key);
        let mut rng = Rng(own_seed);
        let is_trap = order[..TRAPS].iter().any(|(_, trap)| *trap == number);
        let trap = is_trap.then(|| rng.pick(Mistake::of(kind)));
        Question::draw(kind, trap, &mut rng)
    }
}

/// Its numbers are the same on every machine.
pub(super) struct Rng(u64);

impl Rng {
    pub(super) fn next(&mut self) -> u64 {
        self.0 = mix(self.0, 1);
        self.0
    }

    pub(super) fn below(&mut self, end: u32) -> u32 {
        u32::try_from(self.next() % u64::from(end)).unwrap_or(0)
    }

    pub(super) fn one_in(&mut self, times: u32) -> bool {
        self.below(times) == 0
    }

    pub(super) fn pick<T: Copy>(&mut self, all: &[T]) -> T {
        all[self.below(u32::try_from(all.len()).unwrap_or(1)) as usize]
    }
}
