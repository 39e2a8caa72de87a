//! Finds out whether this node's data is that of the majority.
//!
//! The leader's [`Request::Compare`] only shows that two nodes differ. A node that
//! differs therefore writes its own hash to the log, and the others then do the same. None of this is
//! replicated state.

use crate::kv::{Checkpoint, Request};
use raft::NodeId;
use std::collections::{BTreeMap, VecDeque};

/// The name of the command with a node's hash. Only the server sends it, so it is not in the command table.
const REPORT_HASH: &[u8] = b"REPORT-HASH";
/// Reports can arrive after the next comparisons have begun.
const ROUNDS_MAX: usize = 32;

/// The latest comparisons, newest first.
#[derive(Debug, Default)]
pub(crate) struct Votes(VecDeque<Round>);

#[derive(Debug)]
struct Round {
    own_hash: u64,
    leader: Checkpoint,
    reports: BTreeMap<u32, u64>,
}

impl Votes {
    pub(super) fn begin(&mut self, own_hash: u64, leader: Checkpoint) {
        let reports = BTreeMap::new();
        self.0.truncate(ROUNDS_MAX - 1);
        self.0.push_front(Round {
            own_hash,
            leader,
            reports,
        });
    }

    /// Counts a report. Returns `None` if the request is not one.
    pub(super) fn count(request: &Request<'_>, votes: &std::sync::Mutex<Self>) -> Option<()> {
        let Request::Run(words) = request else { return None };
        let [REPORT_HASH, node, index, hash] = words[..] else {
            return None;
        };
        let number = |word| str::from_utf8(word).ok()?.parse::<u64>().ok();
        let (node, index, hash) = (u32::try_from(number(node)?).ok()?, number(index)?, number(hash)?);
        let mut votes = votes.lock().ok()?;
        if let Some(round) = votes.0.iter_mut().find(|round| round.leader.index == index) {
            round.reports.insert(node, hash);
        }
        Some(())
    }

    /// Returns the encoded report that this node still has to submit. A node that has stopped serving always
    /// reports, so that it learns when its data is right again.
    pub(crate) fn report(&self, own: NodeId, has_stopped: bool) -> Option<Vec<u8>> {
        let is_disputed =
            |round: &&Round| has_stopped || round.own_hash != round.leader.hash || !round.reports.is_empty();
        let round = self.0.iter().find(is_disputed)?;
        if round.reports.contains_key(&own.0) {
            return None;
        }
        let numbers = [own.0.into(), round.leader.index, round.own_hash].map(|number| number.to_string());
        let words = [REPORT_HASH]
            .into_iter()
            .chain(numbers.iter().map(String::as_bytes));
        Some(Request::Run(words.collect()).encode())
    }

    /// Returns whether a majority of the voters has other data than this node, by the latest comparison that
    /// decides it.
    pub(crate) fn is_outvoted(&self, own: NodeId, voters: &[NodeId]) -> Option<bool> {
        self.0.iter().find_map(|round| {
            let hash = |node: &NodeId| match node.0 {
                node if node == own.0 => Some(round.own_hash),
                node if node == round.leader.node => Some(round.leader.hash),
                node => round.reports.get(&node).copied(),
            };
            let is_majority = |differs: &bool| {
                let hashes = voters.iter().filter_map(hash);
                hashes
                    .filter(|hash| (*hash != round.own_hash) == *differs)
                    .count()
                    > voters.len() / 2
            };
            [true, false].into_iter().find(is_majority)
        })
    }
}
