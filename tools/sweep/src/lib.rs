//! Says how many cases a sweep takes: a few by default, and all of them with `RAFTARIUM_CASES=all`.

use std::ops::Div;

/// By default, a sweep takes one case in this many. It is a prime, so that a sample of a grid is not one of its columns.
const STEP: u8 = 23;

/// Returns true if sweeps take all their cases. Only then can a test expect every rare situation to arise.
pub fn is_full() -> bool {
    let value = std::env::var("RAFTARIUM_CASES").unwrap_or_default();
    assert!(
        ["", "few", "all"].contains(&&value[..]),
        "RAFTARIUM_CASES is `{value}`, but must be `few` or `all`"
    );
    value == "all"
}

/// Returns the number of cases for a sweep that has `all` of them. It is at least 1.
pub fn cases<T: From<u8> + Div<Output = T> + Ord>(all: T) -> T {
    (all / T::from(step())).max(T::from(1))
}

/// Returns the cases to take, of which the first is always one.
pub fn sample<I: IntoIterator>(all: I) -> impl Iterator<Item = I::Item> {
    all.into_iter().step_by(step().into())
}

fn step() -> u8 {
    if is_full() { 1 } else { STEP }
}
