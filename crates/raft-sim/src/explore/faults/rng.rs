//! Random choices during a fault run, such as whether a fault happens and which node it affects.

use super::FaultRun;
use raft::NodeId;

impl FaultRun {
    /// Returns `true` with this probability, in thousandths.
    pub(super) fn chance(&mut self, per_mille: u16) -> bool {
        per_mille > 0 && self.rng.up_to(999) < u64::from(per_mille)
    }

    /// Returns a random index, chosen by these weights. `None` if all weights are 0.
    pub(super) fn weighted(&mut self, weights: &[u16]) -> Option<usize> {
        let total: u64 = weights.iter().map(|weight| u64::from(*weight)).sum();
        let mut drawn = self.rng.up_to(total.checked_sub(1)?);
        weights
            .iter()
            .position(|weight| match drawn.checked_sub(u64::from(*weight)) {
                Some(rest) => {
                    drawn = rest;
                    false
                }
                None => true,
            })
    }

    pub(super) fn any_node(&mut self) -> NodeId {
        NodeId(1 + self.rng.up_to_u32(self.cluster.nodes() - 1))
    }

    /// Returns the leader with a probability of 1/2. Otherwise, or without a leader, returns a random node.
    pub(super) fn leader_or_any(&mut self) -> NodeId {
        let leader = self.cluster.leader().filter(|_| self.rng.one_in(2));
        leader.unwrap_or_else(|| self.any_node())
    }

    /// Returns one of these nodes at random, or `None` if the list is empty.
    pub(super) fn pick(&mut self, nodes: &[NodeId]) -> Option<NodeId> {
        let index = self.rng.up_to((nodes.len() as u64).checked_sub(1)?);
        usize::try_from(index)
            .ok()
            .and_then(|index| nodes.get(index))
            .copied()
    }

    /// Returns all nodes in random order.
    pub(super) fn shuffled(&mut self) -> Vec<NodeId> {
        let mut nodes: Vec<_> = self.cluster.ids().collect();
        for last in (1..nodes.len()).rev() {
            let index = usize::try_from(self.rng.up_to(last as u64)).unwrap_or(0);
            nodes.swap(index, last);
        }
        nodes
    }
}
