//! Says how many seeds, offsets or moments a sweep takes: a few by default, and all of them with `RAFTARIUM_CASES=all`.
//!
//! A test cannot ask which of the two it is, so it has the same assertions in both.

mod bound;
mod damage;

use std::iter::{Chain, StepBy};
use std::ops::{Div, Range};

pub use bound::Bound;
pub use damage::{bytes, damaged, damaged_text};
pub use fastrand::Rng;

/// By default, a sweep takes one case in this many. It is a prime, so that a sample of a grid is not one of its columns.
const STEP: u8 = 23;

/// Seeds, offsets or moments. Lists are left out on purpose: a sample of a short list is only its first item.
pub trait Numbers: Iterator {}
impl<T> Numbers for Range<T> where Self: Iterator {}
impl<N: Numbers> Numbers for StepBy<N> {}
impl<A: Numbers, B: Numbers<Item = A::Item>> Numbers for Chain<A, B> {}

/// Returns the number of random cases for a sweep that has `all` of them. It is at least 1.
pub fn cases<T: From<u8> + Div<Output = T> + Ord>(all: T) -> T {
    (all / T::from(step())).max(T::from(1))
}

/// Checks a property for a [`sample`] of so many seeds. A failed test has printed its seed last.
pub fn for_seeds(all: u64, mut check: impl FnMut(&mut Rng)) {
    for seed in sample(0..all) {
        println!("seed {seed}");
        check(&mut Rng::with_seed(seed));
    }
}

/// Returns the numbers to take, of which the first is always one.
pub fn sample<N: Numbers>(all: N) -> StepBy<N> {
    all.step_by(step().into())
}

fn step() -> u8 {
    match &std::env::var("RAFTARIUM_CASES").unwrap_or_default()[..] {
        "" | "few" => STEP,
        "all" => 1,
        value => panic!("RAFTARIUM_CASES is `{value}`, but must be `few` or `all`"),
    }
}
