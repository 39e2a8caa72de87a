//! History of a run's routine writes, for its timeline.

use crate::action::Action;
use crate::cluster::Cluster;
use crate::cluster::journal::{EventKind, Record};
use crate::id::EventId;
use raft::{Instant, Term};

/// With more confirmations than this, the old ones are thinned to half this number.
const CONFIRMATIONS_MAX: usize = 4_096;
/// Number of latest confirmations that are never thinned.
const RECENT_CONFIRMATIONS: usize = 1_024;
const OUTAGES_MAX: usize = 1_024;

/// The routine writes of a run as far as it was played, including those after the current place.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Writes {
    confirmations: Vec<Confirmation>,
    outages: Vec<Outage>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Confirmation {
    event: EventId,
    at: Instant,
    term: Term,
}

/// A time in which the client that keeps writing waited, and no write was confirmed. It lasts at least
/// [`OUTAGE_MIN`](crate::traffic::OUTAGE_MIN), and either twice as long as one of the two waits before it, or
/// another node ends it. The wait for the first leader is no outage.
///
/// That is the rule of [`Action::MeasureWrites`]. After the other actions that begin the writing, an outage needs a
/// timeout or a refusal, and counts from the previous confirmation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outage {
    /// When the first write that waits was sent, or the previous confirmation if that is later.
    pub from: Instant,
    /// The next confirmation, or the end of the writing. `None` if the outage lasts to the end of the run.
    pub to: Option<Instant>,
    stalled: EventId,
    resumed: Option<EventId>,
}

impl Writes {
    /// Confirmations from `from` to `to` inclusive, oldest first, each with the term of its entry. If there are
    /// more than `max`, they are thinned evenly over time. So are the old ones of a long run.
    #[must_use]
    pub fn confirmed(&self, from: Instant, to: Instant, max: usize) -> Vec<(Instant, Term)> {
        let until = &self.confirmations[..self.confirmations.partition_point(|write| write.at <= to)];
        let within = &until[until.partition_point(|write| write.at < from)..];
        thinned(within, max)
            .iter()
            .map(|write| (write.at, write.term))
            .collect()
    }

    /// The latest 1,024 outages, oldest first.
    #[must_use]
    pub fn outages(&self) -> &[Outage] {
        &self.outages
    }

    /// Adds the events from `first` on. `elected_at` is the time of the run's first leader.
    pub(super) fn update_from(&mut self, cluster: &Cluster, first: EventId, elected_at: Option<Instant>) {
        for record in cluster.journal().since(first) {
            match record.what {
                EventKind::Answered {
                    submission, entry, ..
                } if cluster.is_routine(submission) => {
                    self.confirm(Confirmation {
                        event: record.id,
                        at: record.at,
                        term: entry.term,
                    });
                }
                EventKind::WritesStalled { since } if elected_at.is_some_and(|at| at <= since) => {
                    if self.outages.len() == OUTAGES_MAX {
                        self.outages.remove(0);
                    }
                    self.outages.push(Outage {
                        from: since,
                        to: None,
                        stalled: record.id,
                        resumed: None,
                    });
                }
                EventKind::WritesResumed { .. } => self.end_outage(record),
                EventKind::Acted(Action::StopWriting) | EventKind::Unknown { .. }
                    if !cluster.has_outage() =>
                {
                    self.end_outage(record);
                }
                _ => {}
            }
        }
    }

    fn end_outage(&mut self, record: &Record) {
        if let Some(outage) = self.outages.last_mut().filter(|outage| outage.to.is_none()) {
            outage.to = Some(record.at);
            outage.resumed = Some(record.id);
        }
    }

    fn confirm(&mut self, write: Confirmation) {
        if self.confirmations.len() == CONFIRMATIONS_MAX {
            let (old, recent) = self
                .confirmations
                .split_at(CONFIRMATIONS_MAX - RECENT_CONFIRMATIONS);
            let mut kept = thinned(old, CONFIRMATIONS_MAX / 2);
            kept.extend_from_slice(recent);
            self.confirmations = kept;
        }
        self.confirmations.push(write);
    }

    /// Discards the events from `first` on.
    pub(super) fn forget_from(&mut self, first: EventId) {
        self.confirmations.retain(|write| write.event < first);
        self.outages.retain(|outage| outage.stalled < first);
        if let Some(outage) = self.outages.last_mut()
            && outage.resumed >= Some(first)
        {
            (outage.to, outage.resumed) = (None, None);
        }
    }
}

/// Keeps the first write in each of at most `max` equal intervals. Their length is a power of two, so that the
/// same writes are chosen while the run grows.
fn thinned(mut writes: &[Confirmation], max: usize) -> Vec<Confirmation> {
    if writes.len() <= max {
        return writes.to_vec();
    }
    let (first, last) = (writes[0].at.0, writes[writes.len() - 1].at.0);
    let mut kept = Vec::new();
    if let Some(shift) = (0..u64::BITS).find(|shift| (last >> shift) - (first >> shift) < max as u64) {
        while let Some(write) = writes.first() {
            kept.push(*write);
            writes = &writes[writes.partition_point(|other| other.at.0 >> shift == write.at.0 >> shift)..];
        }
    }
    kept
}
