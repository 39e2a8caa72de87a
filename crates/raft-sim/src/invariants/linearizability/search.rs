//! Search for a valid order of the requests on one key (Wing and Gong 1993, with Lowe's cache of 2017). Each
//! step adds a request to the order: its call must come before all answers to the remaining requests, and its
//! own answer must be correct for the current value of the key. If no request is possible, the search goes
//! back to an earlier step and tries another request there.
//!
//! The cache contains each state that was tried: the set of placed requests, and the value after them. The
//! search does not try such a state again. The set is stored as a 128-bit hash, so a collision would cause a
//! wrong result.

use super::model::{Op, Said};
use raft::random::mix;
use std::collections::BTreeSet;

/// A request with the times of its call and of its answer.
#[derive(Clone, Copy, Debug)]
pub(super) struct Timed {
    pub(super) op: Op,
    pub(super) called: u64,
    /// Time and content of the answer; `None` if there was none.
    pub(super) returned: Option<(u64, Said)>,
}

impl Timed {
    /// Returns the key's value after the request, or `None` if the answer is wrong for the given value.
    fn follow(&self, value: Option<i64>) -> Option<Option<i64>> {
        let (after, said) = self.op.apply(value);
        let fits = self.returned.is_none_or(|(_, answer)| answer == said);
        fits.then_some(after)
    }
}

/// Result of the search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Found {
    /// A valid order exists.
    Order,
    /// No valid order exists. The request with this index does not fit into the longest valid order found.
    Stuck(usize),
    /// The budget was used up.
    Nothing,
}

/// Call or return of a request. The first value is the index of the request. The second one is `true` for the
/// return, that is, the answer.
type Moment = (usize, bool);

/// Calls and returns of all requests that are not placed yet, as a circular linked list in chronological
/// order.
struct Moments {
    moments: Vec<Moment>,
    next: Vec<usize>,
    before: Vec<usize>,
    /// Positions of each request's call and return in `moments`.
    positions: Vec<(usize, Option<usize>)>,
}

impl Moments {
    /// Sentinel before the first moment and after the last one.
    const START: usize = 0;

    fn of(requests: &[Timed]) -> Self {
        let calls = requests
            .iter()
            .enumerate()
            .map(|(request, one)| (one.called, (request, false)));
        let returns = requests
            .iter()
            .enumerate()
            .filter_map(|(request, one)| Some((one.returned?.0, (request, true))));
        let mut timed: Vec<(u64, Moment)> = calls.chain(returns).collect();
        timed.sort_unstable();
        let mut moments = vec![(usize::MAX, false)];
        moments.extend(timed.into_iter().map(|(_, moment)| moment));
        let mut positions = vec![(0, None); requests.len()];
        for (position, (request, is_return)) in moments.iter().enumerate().skip(1) {
            if *is_return {
                positions[*request].1 = Some(position);
            } else {
                positions[*request].0 = position;
            }
        }
        let count = moments.len();
        Self {
            moments,
            next: (0..count).map(|position| (position + 1) % count).collect(),
            before: (0..count)
                .map(|position| (position + count - 1) % count)
                .collect(),
            positions,
        }
    }

    fn take_out(&mut self, position: usize) {
        let (before, next) = (self.before[position], self.next[position]);
        self.next[before] = next;
        self.before[next] = before;
    }

    fn put_in(&mut self, position: usize) {
        let (before, next) = (self.before[position], self.next[position]);
        self.next[before] = position;
        self.before[next] = position;
    }

    /// Removes the call and return of a request from the list, because the request has a place in the order.
    fn lift(&mut self, request: usize) {
        let (call, back) = self.positions[request];
        self.take_out(call);
        back.into_iter().for_each(|back| self.take_out(back));
    }

    /// Reverts the latest `lift`.
    fn unlift(&mut self, request: usize) {
        let (call, back) = self.positions[request];
        back.into_iter().for_each(|back| self.put_in(back));
        self.put_in(call);
    }
}

/// Hash of one request, as two numbers of 64 bits. The hash of a set is the XOR of the hashes of its
/// requests.
fn part(request: usize) -> (u64, u64) {
    let request = request as u64;
    (mix(1, request), mix(2, request))
}

pub(super) fn search(requests: &[Timed], budget: &mut u64) -> Found {
    let mut moments = Moments::of(requests);
    let mut missing = requests.iter().filter(|one| one.returned.is_some()).count();
    let (mut value, mut set) = (None, (0, 0));
    let mut tried = BTreeSet::new();
    let mut taken: Vec<(usize, Option<i64>)> = Vec::new();
    let mut furthest = None;
    let mut position = moments.next[Moments::START];
    // Unanswered requests need not take effect, so the search ends when every answered one is placed.
    while missing > 0 {
        let (request, is_return) = moments.moments[position];
        let hash = part(request);
        if is_return {
            // None of the requests sent before this answer can be the next one, so the search goes back a
            // step.
            if furthest.is_none_or(|(count, _)| taken.len() > count) {
                furthest = Some((taken.len(), request));
            }
            let Some((last, before)) = taken.pop() else {
                return Found::Stuck(furthest.map_or(request, |(_, request)| request));
            };
            let hash = part(last);
            (value, set) = (before, (set.0 ^ hash.0, set.1 ^ hash.1));
            moments.unlift(last);
            missing += usize::from(requests[last].returned.is_some());
            position = moments.next[moments.positions[last].0];
            continue;
        }
        let Some(left) = budget.checked_sub(1) else {
            return Found::Nothing;
        };
        *budget = left;
        let with = (set.0 ^ hash.0, set.1 ^ hash.1);
        match requests[request].follow(value) {
            Some(after) if tried.insert((with, after)) => {
                taken.push((request, value));
                (value, set) = (after, with);
                moments.lift(request);
                missing -= usize::from(requests[request].returned.is_some());
                position = moments.next[Moments::START];
            }
            _ => position = moments.next[position],
        }
    }
    Found::Order
}
