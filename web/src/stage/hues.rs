//! The colours of the terms.
//!
//! Eight colours take turns, so terms 1 and 9 would look alike. Where such terms meet on the board, the newer one
//! takes another colour, and keeps it.

use raft_sim::SortedMap;
use std::cell::RefCell;

/// Enough for figure 7 of the paper with its next leader.
pub(crate) const HUE_COUNT: u64 = 8;
/// Colours that are easily confused when they stand side by side.
const PURPLES: [u64; 3] = [3, 5, 8];
/// The number of terms whose other colour is remembered.
const HUE_OVERRIDES_MAX: usize = 256;

thread_local! {
    static CHANGED: RefCell<SortedMap<u64, u64>> = const { RefCell::new(SortedMap::new()) };
}

/// The number of a term's colour: 1 to 8, or 0 before the first term.
pub fn hue(term: u64) -> u64 {
    if term <= HUE_COUNT {
        return term;
    }
    CHANGED.with_borrow(|changed| changed.get(&term).copied().unwrap_or((term - 1) % HUE_COUNT + 1))
}

fn is_alike(a: u64, b: u64) -> bool {
    a == b || PURPLES.contains(&a) && PURPLES.contains(&b)
}

/// Gives the two terms of each pair different colours, as far as there are enough. Returns true if a colour has
/// changed.
pub(crate) fn separate(pairs: &[(u64, u64)]) -> bool {
    let mut has_changed = false;
    for &(a, b) in pairs {
        if a == b || a.max(b) <= HUE_COUNT || !is_alike(hue(a), hue(b)) {
            continue;
        }
        let newer = a.max(b);
        let meets = |hue_of_other: u64, is_alike: fn(u64, u64) -> bool| {
            let is_other = |one, other| one == newer && other != newer && is_alike(hue(other), hue_of_other);
            pairs.iter().any(|&(a, b)| is_other(a, b) || is_other(b, a))
        };
        let next = || (0..HUE_COUNT).map(|step| (hue(newer) + step) % HUE_COUNT + 1);
        let distinct = next().find(|next| !meets(*next, is_alike));
        let other = || next().find(|next| hue(a) == hue(b) && !meets(*next, |a, b| a == b));
        if let Some(free) = distinct.or_else(other) {
            CHANGED.with_borrow_mut(|changed| {
                if changed.len() >= HUE_OVERRIDES_MAX {
                    changed.pop_first();
                }
                changed.insert(newer, free);
            });
            has_changed = true;
        }
    }
    has_changed
}
