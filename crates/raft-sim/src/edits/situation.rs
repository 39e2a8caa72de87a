//! Reduces the state of a cluster to a number that similar states share.
//!
//! It keeps how the terms and logs of the nodes compare, and leaves out their names and the values themselves.

use crate::{Cluster, LogId, NodeId};
use raft::Node;

/// The number of bits of [`standing`].
const STANDING_BITS: u32 = 12;

/// Describes the cluster as `subject` relates to it. It has at most five nodes.
pub(super) fn situation(cluster: &Cluster, subject: NodeId) -> u64 {
    let cores = || cluster.ids().filter_map(|node| cluster.core(node));
    let committed = cores().filter_map(last_committed).max_by_key(|entry| entry.index);
    let Some(reference) = cluster.core(subject).or_else(|| cores().next()) else {
        return 0;
    };
    let mut standings = [0; 5];
    for (place, core) in standings.iter_mut().zip(cores()) {
        *place = standing(core, reference, committed.unwrap_or_default());
    }
    standings.sort_unstable();
    standings.iter().fold(0, |all, one| all << STANDING_BITS | one)
}

fn last_committed(core: &Node) -> Option<LogId> {
    let index = core.commit_index();
    Some(LogId {
        index,
        term: core.log().term_at(index)?,
    })
}

fn standing(core: &Node, reference: &Node, committed: LogId) -> u64 {
    let holds = |core: &Node, entry: LogId| core.log().term_at(entry.index) == Some(entry.term);
    let order = |order: std::cmp::Ordering| u64::from(order.is_ge()) + u64::from(order.is_gt());
    let (last, other) = (core.log().last(), reference.log().last());
    let is_reference = core.id() == reference.id();
    let digits = [
        (4, core.role() as u64),
        (2, u64::from(is_reference)),
        (2, u64::from(core.term() < reference.term())),
        (3, order(last.term.cmp(&other.term))),
        (3, order(last.index.cmp(&other.index))),
        (2, u64::from(holds(core, other) || holds(reference, last))),
        (2, u64::from(holds(core, committed))),
        (2, u64::from(last.term > committed.term)),
    ];
    1 + digits.iter().fold(0, |all, (base, digit)| all * base + digit)
}
