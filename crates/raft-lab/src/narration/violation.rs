//! The violations of a run: the first one of each invariant, and the one that the page highlights.
//!
//! The journal drops old events, so the cause of a violation is stored when the violation is first seen.

use raft_narration::i18n;
use raft_sim::{Cluster, EventId, Instant, Invariant, Run, Timeline, Violation};

/// The maximum number of violations that [`last_broken`] examines in each of its two searches: forward from
/// the start of the run, and back from the current time.
const VIOLATIONS_MAX: usize = 256;

/// Returns the latest violation up to the current time. Ignores violations of `NothingGoesBack` if another
/// invariant is also violated: they cause the other violation, and the user should see this effect.
pub fn last_broken(run: &Run) -> Option<&Violation> {
    let (all, next) = (&run.timeline().broken, run.cluster().journal().end());
    let is_regression = |violation: &Violation| violation.invariant() == Invariant::NothingGoesBack;
    let only_regressions = all
        .iter()
        .take(VIOLATIONS_MAX)
        .all(|(.., violation)| is_regression(violation));
    let by_now = &all[..all.partition_point(|(_, event, _)| *event < next)];
    let mut description = by_now
        .iter()
        .rev()
        .take(VIOLATIONS_MAX)
        .filter(|(.., violation)| only_regressions || !is_regression(violation));
    let (at, _, last) = description.next()?;
    // If several violations happened at the same instant, take the first.
    let at_once = description.take_while(|(other, ..)| other == at).last();
    Some(at_once.map_or(last, |(.., first)| first))
}

/// The first violation of an invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BrokenRow {
    /// The journal event that reports the violation.
    pub event: EventId,
    pub at: Instant,
    /// A description of the violation: "A and B are both leaders of term 3".
    pub what: String,
    /// A description of the event that caused the violation. `None` if the journal does not contain that
    /// event.
    pub by: Option<String>,
    /// True if the user went back to a time before the violation.
    pub ahead: bool,
    /// The number of violations of this invariant in the whole run.
    pub times: u64,
}

/// The violated invariants, each with its first violation. Updated as the run advances.
#[derive(Debug, Default)]
pub struct Invariants {
    /// One row per violated invariant, ordered by first violation.
    broken: Vec<(Invariant, BrokenRow)>,
    /// The number of violations processed so far.
    processed: usize,
}

impl Invariants {
    /// Adds new violations. If a known violation has disappeared, the user went back and changed the run
    /// before it, so all rows are created again.
    pub fn follow(&mut self, timeline: &Timeline, cluster: &Cluster) {
        let gone = self.processed > timeline.broken.len()
            || self.broken.iter().any(|(_, row)| {
                timeline
                    .broken
                    .binary_search_by_key(&row.event, |(_, event, _)| *event)
                    .is_err()
            });
        if gone {
            *self = Self::default();
        }
        for (at, event, violation) in timeline.broken.iter().skip(self.processed) {
            let invariant = violation.invariant();
            match self.broken.iter_mut().find(|(other, _)| *other == invariant) {
                Some((_, row)) => row.times += 1,
                None => self.broken.push((
                    invariant,
                    BrokenRow {
                        event: *event,
                        at: *at,
                        what: i18n::describe_violation(violation),
                        by: None,
                        ahead: false,
                        times: 1,
                    },
                )),
            }
        }
        self.processed = timeline.broken.len();
        for (_, row) in self.broken.iter_mut().filter(|(_, row)| row.by.is_none()) {
            let Some(record) = cluster.journal().get(row.event) else {
                continue;
            };
            let cause = record.causes.as_slice().last();
            let cause = cause.and_then(|cause| cluster.journal().get(*cause));
            row.by = cause.map(|cause| i18n::describe(cause).title());
        }
    }

    /// Returns the violated invariants, ordered by first violation.
    pub fn broken(&self) -> &[(Invariant, BrokenRow)] {
        &self.broken
    }
}
