//! History of a run's routine writes, for its timeline.

use crate::cluster::Cluster;
use crate::cluster::journal::EventKind;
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
/// [`OUTAGE_MIN`](crate::traffic::OUTAGE_MIN), and twice as long as the messages of a write take on the quickest
/// link. The wait for the first leader is no outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outage {
    /// When the first write that waits was sent, or the previous confirmation if that is later.
    pub from: Instant,
    /// The next confirmation, or the end of the writing. `None` if the outage lasts to the end of the run.
    pub to: Option<Instant>,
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
            if let EventKind::Answered {
                submission, entry, ..
            } = record.what
                && cluster.is_routine(submission)
            {
                self.confirm(Confirmation {
                    event: record.id,
                    at: record.at,
                    term: entry.term,
                });
            }
        }
        self.end_with_latest_outage(cluster, elected_at);
    }

    /// Makes the cluster's latest outage the last one here.
    fn end_with_latest_outage(&mut self, cluster: &Cluster, elected_at: Option<Instant>) {
        let latest =
            (cluster.latest_outage()).filter(|outage| elected_at.is_some_and(|at| at <= outage.from));
        let earlier =
            (self.outages).partition_point(|outage| latest.is_some_and(|latest| outage.from < latest.from));
        self.outages.truncate(earlier);
        self.outages.extend(latest);
        if self.outages.len() > OUTAGES_MAX {
            self.outages.remove(0);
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

    /// Discards the events from `first` on, and the outages that `cluster` has not had yet.
    pub(super) fn forget_from(&mut self, cluster: &Cluster, first: EventId, elected_at: Option<Instant>) {
        self.confirmations.retain(|write| write.event < first);
        self.end_with_latest_outage(cluster, elected_at);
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
