//! Enumerates a follower's small logs against a leader's small requests.

use std::cmp::Ordering;

const LOG_LENGTH_MAX: usize = 3;
const APPEND_LENGTH_MAX: usize = 2;
/// Enough for a common prefix and two different tails. Term 1 may belong to a node that campaigns at its start.
const ENTRY_TERMS: [i64; 3] = [2, 3, 4];
const SNAPSHOT_LENGTH: usize = 2;

/// A follower's log, and a request with the leader's entries `after + 1` to `upto`. Logs are the terms of their entries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SmallCase {
    pub(super) own: Vec<i64>,
    /// The number of entries that the follower has replaced with a snapshot.
    pub(super) compacted: usize,
    pub(super) leader: Vec<i64>,
    pub(super) term: i64,
    pub(super) after: usize,
    pub(super) upto: usize,
}

/// How a request relates to the follower's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Relation {
    Gap,
    PreviousDiffers,
    Conflict,
    /// The follower has confirmed later entries, which this leader has made.
    Late,
    Overlaps,
    Continues,
}

/// All that a follower can find out by comparing a request with its state. Cases that agree in it count as one.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Comparisons {
    relation: Relation,
    is_at_start: bool,
    /// The length of the log minus the last index that the follower looks at, from -2 to 1.
    surplus: i64,
    /// The leader's terms against the follower's, up to the first that differs. `None` is beyond the log.
    terms: Vec<Option<Ordering>>,
    entries: usize,
    has_entry_of_leaders_term: bool,
    knows_leader: bool,
}

impl Comparisons {
    /// For an exam that builds on those which tell all cases apart.
    pub(super) fn coarse(self) -> Self {
        let differs = |order: Ordering| order.max(order.reverse());
        Self {
            is_at_start: false,
            surplus: self.surplus.signum(),
            terms: Vec::from_iter(self.terms.first().map(|order| order.map(differs))),
            entries: self.entries.min(1),
            has_entry_of_leaders_term: false,
            knows_leader: false,
            ..self
        }
    }
}

fn logs(length: usize) -> Vec<Vec<i64>> {
    (0..length).fold(vec![Vec::new()], |shorter, _| {
        let extended = shorter
            .iter()
            .flat_map(|log| ENTRY_TERMS.map(|term| [&log[..], &[term]].concat()));
        extended.filter(|log| log.is_sorted()).collect()
    })
}

/// Returns the cases that a correct cluster can reach, the smallest first.
pub(super) fn all_cases() -> Vec<SmallCase> {
    let all_logs: Vec<_> = (0..=LOG_LENGTH_MAX).flat_map(logs).collect();
    let mut cases = Vec::new();
    for own in &all_logs {
        for leader in &all_logs {
            let highest = own.iter().chain(leader).copied().fold(ENTRY_TERMS[0], i64::max);
            for term in [highest, highest + 1] {
                for after in 0..=leader.len() {
                    let ends = after..=leader.len().min(after + APPEND_LENGTH_MAX);
                    cases.extend(ends.map(|upto| SmallCase {
                        own: own.clone(),
                        compacted: 0,
                        leader: leader.clone(),
                        term,
                        after,
                        upto,
                    }));
                }
            }
        }
    }
    cases.retain(SmallCase::is_reachable);
    cases.sort_by_key(|case| {
        let terms = case.own.iter().chain(&case.leader).sum::<i64>();
        let size = case.own.len() + case.leader.len();
        (
            size,
            case.is_heartbeat(),
            case.upto - case.after,
            case.term,
            terms,
        )
    });
    cases
}

impl SmallCase {
    /// A term has one leader, whose log begins with the same entries throughout that term (§5.3).
    fn is_reachable(&self) -> bool {
        let start = |log: &[i64], term: i64| log.iter().position(|entry| *entry == term);
        let agrees = |term: i64| match (start(&self.own, term), start(&self.leader, term)) {
            (Some(own), Some(leader)) => own == leader && own < self.common(),
            _ => true,
        };
        ENTRY_TERMS.into_iter().all(agrees) && (!self.knows_leader() || self.common() == self.own.len())
    }

    pub(super) fn common(&self) -> usize {
        let pairs = self.own.iter().zip(&self.leader);
        pairs.take_while(|(own, leader)| own == leader).count()
    }

    fn knows_leader(&self) -> bool {
        self.own.last() == Some(&self.term)
    }

    pub(super) const fn is_heartbeat(&self) -> bool {
        self.after == self.upto
    }

    pub(super) fn is_refused(&self) -> bool {
        self.after > self.common()
    }

    pub(super) fn relation(&self) -> Relation {
        match () {
            () if self.after > self.own.len() => Relation::Gap,
            () if self.is_refused() => Relation::PreviousDiffers,
            () if self.common() < self.upto.min(self.own.len()) => Relation::Conflict,
            () if self.own.get(self.upto) == Some(&self.term) => Relation::Late,
            () if self.after < self.own.len() => Relation::Overlaps,
            () => Relation::Continues,
        }
    }

    /// Returns the same case behind some entries that the follower has in a snapshot.
    pub(super) fn after_snapshot(&self) -> Self {
        let extended = |log: &[i64]| [&[ENTRY_TERMS[0]; SNAPSHOT_LENGTH], log].concat();
        Self {
            own: extended(&self.own),
            compacted: SNAPSHOT_LENGTH,
            leader: extended(&self.leader),
            term: self.term,
            after: self.after + SNAPSHOT_LENGTH,
            upto: self.upto + SNAPSHOT_LENGTH,
        }
    }

    pub(super) fn comparisons(&self) -> Comparisons {
        // Without entries to store, the previous one is all that the follower compares.
        let (first, last) = if self.is_refused() || self.is_heartbeat() {
            (self.after.saturating_sub(1), self.after)
        } else {
            (self.after, self.upto)
        };
        let compare = |at: usize| self.own.get(at).map(|own| self.leader[at].cmp(own));
        let count = |length: usize| i64::try_from(length).unwrap_or(0);
        let entries_max = if self.is_refused() { 1 } else { APPEND_LENGTH_MAX };
        Comparisons {
            relation: self.relation(),
            is_at_start: first == 0,
            surplus: (count(self.own.len()) - count(last)).clamp(-2, 1),
            terms: (first..last.min(self.common().max(first) + 1))
                .map(compare)
                .collect(),
            entries: (self.upto - self.after).min(entries_max),
            has_entry_of_leaders_term: !self.is_refused() && self.leader[first..last].contains(&self.term),
            knows_leader: self.knows_leader() && !self.is_refused(),
        }
    }
}
