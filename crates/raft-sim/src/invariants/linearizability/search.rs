//! Search for a valid order of the requests on one key (Wing and Gong 1993, with Lowe's cache of 2017). Each
//! step adds a request to the order: its call must come before all answers to the remaining requests, and its
//! own answer must be correct for the current value of the key. If no request is possible, the search goes
//! back to an earlier step and tries another request there.
//!
//! The cache contains each state that was tried: the set of placed requests, and the value after them. The
//! search does not try such a state again. The set is stored as a 128-bit hash, so a collision would cause a
//! wrong result.

use super::model::{Op, OpResult};
use raft::random::mix;
use std::collections::BTreeSet;

/// A request with the times of its call and of its answer.
#[derive(Clone, Copy, Debug)]
pub(super) struct TimedOp {
    pub(super) op: Op,
    pub(super) called: u64,
    /// Time and content of the answer; `None` if there was none.
    pub(super) returned: Option<(u64, OpResult)>,
}

impl TimedOp {
    /// Returns the key's value after the request, or `None` if the answer is wrong for the given value.
    fn value_after(&self, value: Option<i64>) -> Option<Option<i64>> {
        let (after, expected) = self.op.apply(value);
        let fits = self.returned.is_none_or(|(_, answer)| answer == expected);
        fits.then_some(after)
    }
}

/// Result of the search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SearchResult {
    /// A valid order exists.
    Linearizable,
    /// No valid order exists. The request with this index does not fit into the longest valid order found.
    NotLinearizable(usize),
    /// The budget was used up.
    OutOfBudget,
}

/// Call or return of a request. The first value is the index of the request. The second one is `true` for the
/// return, that is, the answer.
type HistoryEvent = (usize, bool);

/// Calls and returns of all requests that are not placed yet, as a circular linked list in chronological
/// order.
struct EventList {
    events: Vec<HistoryEvent>,
    next: Vec<usize>,
    before: Vec<usize>,
    /// Positions of each request's call and return in `events`.
    positions: Vec<(usize, Option<usize>)>,
}

impl EventList {
    /// Sentinel before the first moment and after the last one.
    const SENTINEL: usize = 0;

    fn of(requests: &[TimedOp]) -> Self {
        let calls = requests
            .iter()
            .enumerate()
            .map(|(request, one)| (one.called, (request, false)));
        let returns = requests
            .iter()
            .enumerate()
            .filter_map(|(request, one)| Some((one.returned?.0, (request, true))));
        let mut timed: Vec<(u64, HistoryEvent)> = calls.chain(returns).collect();
        timed.sort_unstable();
        let mut events = vec![(usize::MAX, false)];
        events.extend(timed.into_iter().map(|(_, moment)| moment));
        let mut positions = vec![(0, None); requests.len()];
        for (position, (request, is_return)) in events.iter().enumerate().skip(1) {
            if *is_return {
                positions[*request].1 = Some(position);
            } else {
                positions[*request].0 = position;
            }
        }
        let count = events.len();
        Self {
            events,
            next: (0..count).map(|position| (position + 1) % count).collect(),
            before: (0..count)
                .map(|position| (position + count - 1) % count)
                .collect(),
            positions,
        }
    }

    fn unlink(&mut self, position: usize) {
        let (before, next) = (self.before[position], self.next[position]);
        self.next[before] = next;
        self.before[next] = before;
    }

    fn relink(&mut self, position: usize) {
        let (before, next) = (self.before[position], self.next[position]);
        self.next[before] = position;
        self.before[next] = position;
    }

    /// Removes the call and return of a request from the list, because the request has a place in the order.
    fn remove_request(&mut self, request: usize) {
        let (call, return_position) = self.positions[request];
        self.unlink(call);
        return_position
            .into_iter()
            .for_each(|return_position| self.unlink(return_position));
    }

    /// Reverts the latest `remove_request`.
    fn restore_request(&mut self, request: usize) {
        let (call, return_position) = self.positions[request];
        return_position
            .into_iter()
            .for_each(|return_position| self.relink(return_position));
        self.relink(call);
    }
}

/// Hash of one request, as two numbers of 64 bits. The hash of a set is the XOR of the hashes of its
/// requests.
fn request_hash(request: usize) -> (u64, u64) {
    let request = request as u64;
    (mix(1, request), mix(2, request))
}

pub(super) fn search(requests: &[TimedOp], budget: &mut u64) -> SearchResult {
    let mut events = EventList::of(requests);
    let mut missing = requests.iter().filter(|one| one.returned.is_some()).count();
    let (mut value, mut set) = (None, (0, 0));
    let mut tried = BTreeSet::new();
    let mut taken: Vec<(usize, Option<i64>)> = Vec::new();
    let mut furthest = None;
    let mut position = events.next[EventList::SENTINEL];
    // Unanswered requests need not take effect, so the search ends when every answered one is placed.
    while missing > 0 {
        let (request, is_return) = events.events[position];
        let hash = request_hash(request);
        if is_return {
            // None of the requests sent before this answer can be the next one, so the search goes back a
            // step.
            if furthest.is_none_or(|(count, _)| taken.len() > count) {
                furthest = Some((taken.len(), request));
            }
            let Some((last, before)) = taken.pop() else {
                return SearchResult::NotLinearizable(furthest.map_or(request, |(_, request)| request));
            };
            let hash = request_hash(last);
            (value, set) = (before, (set.0 ^ hash.0, set.1 ^ hash.1));
            events.restore_request(last);
            missing += usize::from(requests[last].returned.is_some());
            position = events.next[events.positions[last].0];
            continue;
        }
        let Some(left) = budget.checked_sub(1) else {
            return SearchResult::OutOfBudget;
        };
        *budget = left;
        let with = (set.0 ^ hash.0, set.1 ^ hash.1);
        match requests[request].value_after(value) {
            Some(after) if tried.insert((with, after)) => {
                taken.push((request, value));
                (value, set) = (after, with);
                events.remove_request(request);
                missing -= usize::from(requests[request].returned.is_some());
                position = events.next[EventList::SENTINEL];
            }
            _ => position = events.next[position],
        }
    }
    SearchResult::Linearizable
}
