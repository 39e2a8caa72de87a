//! Requests Answered: a node answers each request exactly once, unless it crashes, as [`raft::Output::Reply`]
//! promises.
//!
//! A request may stay open while a leader can still complete it. It must not stay open at a node that has
//! halted, that has applied every entry the request could depend on, or that has not heard from a leader for
//! [`LEADERLESS_TIMEOUTS_MAX`] election timeouts. The node and its host, the program around the Raft core, must also
//! have the same open requests. A request that only the host has would never be answered, and one that only
//! the node has would be answered twice.

use super::Violation;
use crate::id::SubmissionId;
use crate::sorted::SortedMap;
use raft::{Index, Instant, Micros, NodeId, Ticket};
use serde::Serialize;

/// Number of election timeouts without a leader after which a node gives up requests that need a leader.
const LEADERLESS_TIMEOUTS_MAX: u64 = 20;
/// Interval between two checks of a node's requests.
const CHECK_INTERVAL: Micros = Micros::from_millis(100);
/// After a longer interval between two checks, all waiting times start again at zero.
const CHECK_GAP_MAX: Micros = Micros::from_millis(500);

/// The reason why a request will not be answered, or will be answered twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum UnansweredReason {
    /// The node has halted.
    Halted,
    /// The node does not know the request.
    Forgotten,
    /// The node still works on a request that it has already answered.
    Repeated,
    /// The node has applied every entry that the request could depend on, but has not answered it.
    Settled,
    /// The node has not heard from a leader for so long that it must give up the request.
    NoLeader,
}

/// Requests at one node, as counted by the node and by its host.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NodeRequests {
    pub(crate) node: NodeId,
    /// Time on the node's clock.
    pub(crate) now: Instant,
    /// The node's setting `election_timeout_max`.
    pub(crate) timeout: Micros,
    /// Pending (proposals, reads), as the host counts them.
    pub(crate) open: (u32, u32),
    /// Pending (proposals, reads), as the node counts them.
    pub(crate) known: (u32, u32),
    /// Oldest request for which the host expects an answer, with its submission if a client sent it.
    pub(crate) oldest: Option<(Ticket, Option<SubmissionId>)>,
    pub(crate) leads: bool,
    pub(crate) halted: bool,
    /// `true` if the node is suspended or paused. This time does not count as waiting.
    pub(crate) is_paused: bool,
    /// `true` if the node has not applied all committed entries yet, perhaps because its disk is stalled.
    pub(crate) is_applying: bool,
    /// `true` if a message or a snapshot from a leader is on its way to the node.
    pub(crate) leader_contact: bool,
    pub(crate) applied: Index,
}

/// Observations of one node's requests.
#[derive(Clone, Copy, Debug, Default)]
struct RequestTracker {
    /// Time of the latest check at which the node had contact with a leader, on the node's clock. Checks at
    /// which the node was suspended, paused or still applying entries count as well.
    leader_contact: Instant,
    /// `true` if, since the last check, the node was leader or a leader sent it a message.
    has_leader: bool,
    /// The highest `election_timeout_max` that the node has had since it started. The setting can change
    /// during a run, but a request keeps its original deadline.
    timeout: Micros,
    oldest: Option<Ticket>,
    /// Time at which the request in `oldest` became the oldest one.
    since: Instant,
    /// The last index in any log, read one election timeout after `since`; `None` until then. If the request
    /// was appended to a log, its entry has this index or a lower one.
    index_bound: Option<Index>,
    /// `true` if a violation was reported since the node started.
    reported: bool,
    /// Time of the last check, on the node's clock.
    last_checked: Instant,
    /// Time of the next check, in simulated time.
    next: Instant,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Requests {
    nodes: SortedMap<NodeId, RequestTracker>,
    /// No check of any node is due before this time.
    next: Instant,
}

impl Requests {
    /// Returns `true` if the requests of some node may be due for a check.
    pub(crate) fn may_be_due(&self, now: Instant) -> bool {
        now >= self.next
    }

    /// Updates the time of the next check, after all due nodes were checked.
    pub(crate) fn plan(&mut self, nodes: impl Iterator<Item = NodeId>) {
        let next = |node| {
            self.nodes
                .get(&node)
                .map_or(Instant::ZERO, |tracker| tracker.next)
        };
        self.next = nodes.map(next).min().unwrap_or_default();
    }

    /// Returns `true` if a node's requests should be checked, which is at most once per interval.
    pub(crate) fn is_due(&mut self, node: NodeId, now: Instant) -> bool {
        let tracker = self.nodes.get_or_insert_with(node, Default::default);
        let due = now >= tracker.next;
        if due {
            tracker.next = now.plus(CHECK_INTERVAL);
        }
        due
    }

    /// Records that a leader has sent a message to a node.
    pub(crate) fn record_leader_message(&mut self, leader: NodeId, node: NodeId) {
        for node in [leader, node] {
            self.nodes.get_or_insert_with(node, Default::default).has_leader = true;
        }
    }

    pub(super) fn restarted(&mut self, node: NodeId) {
        self.nodes.remove(&node);
        self.next = Instant::ZERO;
    }

    /// Checks the requests of a node that has finished its current work. `last` is the last entry in any log.
    pub(crate) fn check(&mut self, node_requests: &NodeRequests, last: Index) -> Option<Violation> {
        let tracker = self
            .nodes
            .get_or_insert_with(node_requests.node, Default::default);
        // After a long time without a check, assume that the node was suspended.
        let is_paused =
            node_requests.is_paused || node_requests.now.since(tracker.last_checked).0 > CHECK_GAP_MAX.0;
        tracker.last_checked = node_requests.now;
        if std::mem::take(&mut tracker.has_leader)
            || node_requests.leader_contact
            || node_requests.leads
            || node_requests.is_applying
            || is_paused
        {
            tracker.leader_contact = node_requests.now;
        }
        tracker.timeout = tracker.timeout.max(node_requests.timeout);
        let oldest = node_requests.oldest.map(|(ticket, _)| ticket);
        if tracker.oldest != oldest || is_paused {
            (tracker.oldest, tracker.since, tracker.index_bound) = (oldest, node_requests.now, None);
        }
        // A node gives up a forwarded request after one election timeout. If the request is not in any log by
        // then, it will never be in one.
        if tracker.index_bound.is_none()
            && node_requests.now.since(tracker.since).0 > tracker.timeout.0 + 2 * CHECK_INTERVAL.0
        {
            tracker.index_bound = Some(last);
        }
        let why = tracker.unanswered_reason(node_requests)?;
        if std::mem::replace(&mut tracker.reported, true) {
            return None;
        }
        Some(Violation::Unanswered {
            node: node_requests.node,
            submission: node_requests.oldest.and_then(|(_, submission)| submission),
            why,
        })
    }
}

impl RequestTracker {
    fn unanswered_reason(&self, node_requests: &NodeRequests) -> Option<UnansweredReason> {
        let ((commands, reads), (known_commands, known_reads)) = (node_requests.open, node_requests.known);
        if node_requests.halted {
            return (commands + reads > 0).then_some(UnansweredReason::Halted);
        }
        if commands > known_commands || reads > known_reads {
            return Some(UnansweredReason::Forgotten);
        }
        // A leader also works on reads that other nodes have forwarded, so it may know more reads than its
        // host.
        if commands < known_commands || reads < known_reads && !node_requests.leads {
            return Some(UnansweredReason::Repeated);
        }
        if node_requests.oldest.is_none() || node_requests.leads {
            return None;
        }
        // Once the node has applied an entry after `index_bound`, the outcome of the request is certain, even if the
        // request's own entry was overwritten.
        if self
            .index_bound
            .is_some_and(|index_bound| node_requests.applied > index_bound)
        {
            return Some(UnansweredReason::Settled);
        }
        // For a recent request, the time without a leader does not count: the request may have been
        // forwarded, and its reply may still arrive.
        let silent = node_requests.now.since(self.leader_contact).0 * u64::from(self.index_bound.is_some());
        // The `+ 1` is for a leader that cannot reach a majority: it may take one timeout to step down, and
        // starts to wait for a new leader only after that.
        (silent > self.timeout.0.saturating_mul(LEADERLESS_TIMEOUTS_MAX + 1) + 3 * CHECK_INTERVAL.0)
            .then_some(UnansweredReason::NoLeader)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: NodeId = NodeId(1);

    fn node_requests() -> NodeRequests {
        NodeRequests {
            node: A,
            now: Instant(1_000_000),
            timeout: Micros::from_millis(300),
            open: (1, 0),
            known: (1, 0),
            oldest: Some((Ticket(7), Some(SubmissionId(3)))),
            leads: false,
            halted: false,
            is_paused: false,
            is_applying: false,
            leader_contact: false,
            applied: Index(5),
        }
    }

    fn why(requests: &mut Requests, node_requests: &NodeRequests) -> Option<UnansweredReason> {
        match requests.check(node_requests, Index(9)) {
            Some(Violation::Unanswered { node: A, why, .. }) => Some(why),
            None => None,
            other => panic!("{other:?}"),
        }
    }

    /// Simulates a node whose request is never answered and whose last applied entry is `applied`, and checks
    /// it every 100 ms. Returns the time of the first violation, in milliseconds, and its reason.
    fn first(applied: u64) -> Option<(u64, UnansweredReason)> {
        let mut requests = Requests::default();
        (1_000..20_000).step_by(100).find_map(|millis| {
            let (now, applied) = (Instant(millis * 1_000), Index(applied));
            let node_requests = NodeRequests {
                now,
                applied,
                ..node_requests()
            };
            Some((millis, why(&mut requests, &node_requests)?))
        })
    }

    #[test]
    fn open_request_is_reported_after_a_long_time_without_leader() {
        assert_eq!(first(9), Some((7_700, UnansweredReason::NoLeader)));
    }

    #[test]
    fn open_request_is_reported_after_a_later_entry_is_applied() {
        assert_eq!(first(10), Some((1_600, UnansweredReason::Settled)));
    }

    #[test]
    fn request_that_a_node_forgot_or_would_answer_twice_is_reported() {
        let of = |change: fn(&mut NodeRequests)| {
            let mut node_requests = node_requests();
            change(&mut node_requests);
            why(&mut Requests::default(), &node_requests)
        };
        assert_eq!(of(|_| {}), None);
        assert_eq!(
            of(|node_requests| node_requests.halted = true),
            Some(UnansweredReason::Halted)
        );
        assert_eq!(
            of(|node_requests| node_requests.known = (0, 1)),
            Some(UnansweredReason::Forgotten)
        );
        assert_eq!(
            of(|node_requests| node_requests.known = (2, 0)),
            Some(UnansweredReason::Repeated)
        );
        assert_eq!(
            of(|node_requests| node_requests.known = (1, 1)),
            Some(UnansweredReason::Repeated)
        );
        assert_eq!(
            of(|node_requests| (node_requests.known, node_requests.leads) = ((1, 1), true)),
            None,
            "a follower reads"
        );
    }
}
