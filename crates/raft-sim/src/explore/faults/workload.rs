//! Client requests of a fault run. All clients share a few keys. Each of the remaining keys is incremented by
//! exactly one command, to detect commands that are applied twice.

use super::FaultRun;
use super::coverage::CoverageMark;
use crate::action::Action;
use crate::cluster::view::Observed;
use raft::{Micros, NodeId};

#[derive(Clone, Debug, Default)]
pub(super) struct Workload {
    /// Number of keys created so far that are incremented by only one command each. These keys are named
    /// `n1`, `n2` and so on.
    counter_keys: u64,
    /// Keys whose increment is known to be applied, so that they can be deleted. The number 5 means the key
    /// `n5`.
    pub(super) settled: Vec<u64>,
    /// `true` if clients send only reads.
    pub(super) idle: bool,
}

/// Maximum number of unanswered requests.
const OPEN_REQUESTS_MAX: usize = 24;
/// Keys that all clients share.
const SHARED_KEYS: [&str; 3] = ["x", "y", "z"];

impl FaultRun {
    /// Sends no request, one, or several at once, with the probabilities from the profile.
    pub(super) fn send_requests(&mut self) {
        if !self.chance(self.profile.load) {
            return;
        }
        let burst = if self.chance(self.profile.burst) {
            2 + self.rng.up_to(8)
        } else {
            1
        };
        for _ in 0..burst {
            let node = self.any_node();
            self.send_request_to(node);
        }
        if burst > 1 {
            self.mark(CoverageMark::SeveralAtOnce);
        }
    }

    /// Sends a request to this node, unless too many requests are unanswered already.
    pub(super) fn send_request_to(&mut self, node: NodeId) {
        let open = self.cluster.submissions().filter(|view| !view.state.is_settled());
        if open.count() >= OPEN_REQUESTS_MAX {
            return;
        }
        let command = if self.workload.idle {
            self.read()
        } else {
            self.request()
        };
        self.act(Action::Submit { node, command });
    }

    /// Sometimes sends requests to a node just before it is removed, shuts down or loses its disk. Returns a
    /// delay after which the requests have arrived, or `None` if none were sent.
    pub(super) fn send_last_requests(&mut self, node: NodeId) -> Option<Micros> {
        if !self.chance(self.profile.last_request) {
            return None;
        }
        self.mark(CoverageMark::LastRequest);
        for _ in 0..=self.rng.up_to(3) {
            self.send_request_to(node);
        }
        let latency = self.cluster.settings().client.latency;
        Some(Micros(latency.0 + self.rng.up_to(20_000)))
    }

    fn request(&mut self) -> String {
        let profile = &self.profile;
        let weights = [profile.get, profile.set, profile.cas, profile.delete, profile.add];
        match self.weighted(&weights) {
            Some(0) => self.read(),
            Some(1) => format!("set {} {}", self.key(), self.rng.up_to(9)),
            Some(2) => format!("cas {} {} {}", self.key(), self.rng.up_to(9), self.rng.up_to(9)),
            Some(3) => match self.workload.settled.pop() {
                Some(number) => format!("delete n{number}"),
                None => format!("delete {}", self.key()),
            },
            _ if self.rng.one_in(3) => format!("add {} 1", self.key()),
            _ => {
                self.workload.counter_keys += 1;
                format!("add n{} 1", self.workload.counter_keys)
            }
        }
    }

    /// Returns a command that reads a shared key or the newest of the keys that are incremented only once.
    pub(super) fn read(&mut self) -> String {
        match self.rng.up_to(4) {
            0 if self.workload.counter_keys > 0 => format!("get n{}", self.workload.counter_keys),
            _ => format!("get {}", self.key()),
        }
    }

    fn key(&mut self) -> &'static str {
        SHARED_KEYS[usize::try_from(self.rng.up_to(SHARED_KEYS.len() as u64 - 1)).unwrap_or(0)]
    }
}

/// Returns the number in the name of a key that only one command increments, and `None` for a shared key.
pub(super) fn counter_key_number(key: &str) -> Option<u64> {
    key.strip_prefix('n')?.parse().ok()
}
