//! Collects client requests into batches, so that many clients share one message and one sync.
//!
//! Like Nagle's algorithm for TCP, this needs no timer: a batch starts at the latest when the previous one is
//! committed, and earlier if it has half as many requests as there are uncommitted entries.

use raft::{Index, Ticket};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, SendError, Sender, channel};
use std::time::{Duration, Instant};

/// With fewer uncommitted entries, requests never wait: a few clients are answered faster without batches.
const BATCHING_THRESHOLD: u64 = 16;
/// A request can wait this long in a healthy node, for example for its batch, a long script or a turn.
pub(crate) const HEALTHY_WAIT_MAX: Duration = Duration::from_secs(1);

/// A client's request, encoded for the log.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Proposal {
    pub(crate) ticket: Ticket,
    pub(crate) command: Vec<u8>,
    /// When its client was last known to wait for it, if the submitter keeps track of that.
    pub(crate) wanted_at: Option<Instant>,
}

/// Adds requests to the next batch.
#[derive(Clone)]
pub(crate) struct Proposals {
    sender: Sender<Proposal>,
    counts: Arc<ProposalCounts>,
}

/// The batches, for the protocol.
pub(crate) struct Batches {
    receiver: Receiver<Proposal>,
    /// The last entry of the previous batch. Later entries do not count as uncommitted: other nodes can forward
    /// requests all the time, and a batch must not wait for them.
    end: Index,
    counts: Arc<ProposalCounts>,
}

#[derive(Default)]
struct ProposalCounts {
    /// The number of requests in the next batch so far.
    waiting: AtomicU64,
    /// The number of uncommitted entries when the protocol last looked for a batch.
    uncommitted: AtomicU64,
}

impl Proposals {
    pub(crate) fn channel() -> (Self, Batches) {
        let (sender, receiver) = channel();
        let counts = Arc::<ProposalCounts>::default();
        let batches = Batches {
            receiver,
            end: Index::ZERO,
            counts: counts.clone(),
        };
        (Self { sender, counts }, batches)
    }

    /// Adds a request. Returns whether the batch is large enough, so that the protocol must be run.
    pub(crate) fn add(&self, proposal: Proposal) -> Result<bool, SendError<Proposal>> {
        self.sender.send(proposal)?;
        // Either this thread sees the latest number of uncommitted entries, or `next` sees this request.
        let waiting = self.counts.waiting.fetch_add(1, Ordering::SeqCst) + 1;
        Ok(is_due(waiting, self.counts.uncommitted.load(Ordering::SeqCst)))
    }
}

impl Batches {
    /// Returns the requests of the next batch, or none if it is still too small. `leads` contains the commit index
    /// and the last entry of a leader. With `None`, requests never wait.
    pub(crate) fn next(&mut self, leads: Option<(Index, Index)>) -> Vec<Proposal> {
        let (commit, last) = leads.unwrap_or_default();
        // The batch may have been removed from the log by another leader.
        self.end = self.end.min(last);
        let uncommitted = self.end.since(commit);
        self.counts.uncommitted.store(uncommitted, Ordering::SeqCst);
        let waiting = self.counts.waiting.load(Ordering::SeqCst);
        let count = if is_due(waiting, uncommitted) { waiting } else { 0 };
        self.counts.waiting.fetch_sub(count, Ordering::SeqCst);
        (0..count).filter_map(|_| self.receiver.try_recv().ok()).collect()
    }

    /// Called after a batch was proposed. `upto` is its last entry.
    pub(crate) const fn proposed(&mut self, upto: Index) {
        self.end = upto;
    }
}

const fn is_due(waiting: u64, uncommitted: u64) -> bool {
    uncommitted < BATCHING_THRESHOLD || waiting * 2 >= uncommitted
}

#[cfg(test)]
mod tests {
    use super::*;

    fn numbers(batch: &[Proposal]) -> Vec<u64> {
        batch.iter().map(|proposal| proposal.ticket.0).collect()
    }

    fn proposal(number: u64) -> Proposal {
        Proposal {
            ticket: Ticket(number),
            command: Vec::new(),
            wanted_at: None,
        }
    }

    #[test]
    fn batch_starts_when_it_has_half_as_many_requests_as_uncommitted_entries() {
        let (proposals, mut batches) = Proposals::channel();
        let add = |number| proposals.add(proposal(number));
        assert_eq!(add(1), Ok(true));
        assert_eq!(numbers(&batches.next(Some((Index(0), Index(100))))), [1]);
        batches.proposed(Index(20));
        assert!(batches.next(Some((Index(0), Index(100)))).is_empty());
        for number in 2..=10 {
            assert_eq!(add(number), Ok(false), "{number}");
            assert!(batches.next(Some((Index(0), Index(100)))).is_empty());
        }
        assert_eq!(add(11), Ok(true));
        assert_eq!(
            numbers(&batches.next(Some((Index(0), Index(100))))),
            (2..=11).collect::<Vec<_>>()
        );
    }

    #[test]
    fn batch_starts_when_the_previous_one_is_committed_even_if_it_is_small() {
        let (proposals, mut batches) = Proposals::channel();
        batches.proposed(Index(100));
        assert!(batches.next(Some((Index(50), Index(100)))).is_empty());
        assert_eq!(proposals.add(proposal(1)), Ok(false));
        assert!(batches.next(Some((Index(60), Index(100)))).is_empty());
        assert_eq!(numbers(&batches.next(Some((Index(100), Index(100))))), [1]);
        // Another leader has removed most of the batch.
        batches.proposed(Index(200));
        assert_eq!(proposals.add(proposal(3)), Ok(true));
        assert_eq!(numbers(&batches.next(Some((Index(100), Index(101))))), [3]);
        // A node that is not the leader forwards requests at once.
        batches.proposed(Index(100));
        proposals.add(proposal(2)).unwrap();
        assert_eq!(numbers(&batches.next(None)), [2]);
    }
}
