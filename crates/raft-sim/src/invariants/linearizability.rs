//! Linearizability checker for client histories. It uses only calls and answers, not the state of the cluster
//! (Wing and Gong's search with Lowe's cache, one key at a time).
//!
//! Every run also checks linearizability with the help of the log (`invariants/answers_match_log.rs`), which
//! is fast but assumes that the log is correct. This checker assumes nothing. It may need exponential time, so
//! it has a budget and a third result, `Unknown`. An unanswered request may take effect at any later time, or
//! never. A command that is sent more than once without a session may take effect more than once; the checker
//! reports that as a violation.
//!
//! ```
//! use raft_sim::linearizability::{BUDGET, History, LinearizabilityOutcome, check};
//! use raft_sim::{Action, Cluster, Instant, NodeId, Settings};
//!
//! let mut cluster = Cluster::new(Settings::default(), 7)?;
//! for command in ["set 5", "add 2", "get"] {
//!     cluster.act(Action::Submit { node: NodeId(1), command: command.into() })?;
//! }
//! cluster.run_until(Instant(2_000_000));
//! let mut history = History::default();
//! cluster.journal().iter().for_each(|record| history.look(record));
//! assert_eq!(check(&history, BUDGET), LinearizabilityOutcome::Held);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod model;
mod search;
#[cfg(test)]
mod tests;

use crate::id::{EventId, SubmissionId};
use crate::kv::{Answer, ClientRequest};
use crate::sorted::SortedMap;
use model::{Op, OpResult};
use search::{SearchResult, TimedOp};

/// Budget for [`check`] that is enough for the history of a one-minute run with many faults.
pub const BUDGET: u64 = 1_000_000;

#[derive(Clone, Debug)]
struct Request {
    ask: ClientRequest,
    called: u64,
    returned: Option<(u64, Answer)>,
    /// `true` if the client was informed that the request will never take effect.
    never: bool,
}

/// Client requests and their answers, in chronological order.
#[derive(Clone, Debug, Default)]
pub struct History {
    requests: SortedMap<SubmissionId, Request>,
    /// Number of calls and answers recorded so far, used as the timestamp of the latest one.
    logical_time: u64,
    /// Number of journal records read.
    records: u64,
    /// `true` if the history is incomplete. The result of the check is then `Unknown`.
    has_gap: bool,
}

/// Result of a linearizability check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinearizabilityOutcome {
    /// The history is linearizable.
    Held,
    /// The history is not linearizable.
    Broken {
        /// The key whose requests have no valid order.
        key: String,
        /// The request that does not fit into the longest valid order found.
        request: SubmissionId,
    },
    /// The budget was used up, or a part of the history is missing.
    Unknown,
}

impl History {
    /// Counts a journal record, and detects whether records before it are missing.
    pub(crate) fn count(&mut self, record: EventId) {
        self.has_gap |= record.0 != self.records;
        self.records = record.0.saturating_add(1);
    }

    /// Records a request from a client. A retry of the same request changes nothing.
    pub fn called(&mut self, request: SubmissionId, ask: ClientRequest) {
        self.logical_time += 1;
        self.requests.get_or_insert_with(request, || Request {
            ask,
            called: self.logical_time,
            returned: None,
            never: false,
        });
    }

    /// Records an answer to a client. Only the first answer to a request counts.
    pub fn returned(&mut self, request: SubmissionId, answer: Answer) {
        self.logical_time += 1;
        match self.requests.get_mut(&request) {
            Some(request) if request.returned.is_none() => {
                request.returned = Some((self.logical_time, answer));
            }
            Some(_) => {}
            None => self.has_gap = true,
        }
    }

    /// Records that the client was informed that a request will never take effect.
    pub fn never(&mut self, request: SubmissionId) {
        if let Some(request) = self.requests.get_mut(&request) {
            request.never = true;
        }
    }

    /// Number of requests.
    #[must_use]
    pub fn len(&self) -> usize {
        self.requests.len()
    }

    /// Returns `true` if the history has no requests.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.requests.is_empty()
    }
}

/// Checks a history in at most `budget` steps. Each step tries one request at one position.
#[must_use]
pub fn check(history: &History, mut budget: u64) -> LinearizabilityOutcome {
    if history.has_gap {
        return LinearizabilityOutcome::Unknown;
    }
    let mut keys: SortedMap<&str, Vec<(SubmissionId, TimedOp)>> = SortedMap::new();
    for (id, request) in history.requests.iter() {
        let Some((key, op)) = Op::of(&request.ask) else {
            continue;
        };
        // A request that never takes effect does not restrict the order, and neither does an unanswered read.
        let returned = request.returned.as_ref();
        if request.never || returned.is_none() && op == Op::Get {
            continue;
        }
        let timed = TimedOp {
            op,
            called: request.called,
            returned: returned.map(|(moment, answer)| (*moment, OpResult::of(answer, key))),
        };
        keys.get_or_insert_with(key, Vec::new).push((*id, timed));
    }
    let mut verdict = LinearizabilityOutcome::Held;
    for (key, requests) in keys.iter() {
        let (ids, timed): (Vec<_>, Vec<_>) = requests.iter().copied().unzip();
        match search::search(&timed, &mut budget) {
            SearchResult::Linearizable => {}
            SearchResult::NotLinearizable(position) => {
                return LinearizabilityOutcome::Broken {
                    key: (*key).to_owned(),
                    request: ids[position],
                };
            }
            SearchResult::OutOfBudget => verdict = LinearizabilityOutcome::Unknown,
        }
    }
    verdict
}
