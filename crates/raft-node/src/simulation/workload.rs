//! The part of a simulation that depends on the state machine.

use crate::simulation::cluster::{Cluster, Disk};
use crate::simulation::plan::Fault;
use crate::{Index, Node, NodeId, StateMachine};
use std::rc::Rc;

/// A state machine with its clients and its checks.
pub(super) trait Workload: Sized + 'static {
    type Machine: StateMachine;
    /// What runs next to a node, and ends with it.
    type Server;

    /// Returns [`Options::version`](crate::Options::version).
    fn version(&self) -> u32;

    /// Creates the state machine of a node that starts with this disk.
    fn machine(&self, node: NodeId, disk: &Disk) -> Self::Machine;

    fn serve(node: &Node<Self::Machine>) -> Self::Server;

    fn start_clients(cluster: &Rc<Cluster<Self>>);

    /// Tries once whether a node serves. Returns the last command that it has applied.
    async fn probe(cluster: &Cluster<Self>, node: NodeId) -> Option<Index>;

    /// Runs after each recovery.
    async fn check_recovered(_cluster: &Cluster<Self>) {}

    /// Runs after the last recovery.
    async fn finish(cluster: &Cluster<Self>);

    /// Causes a fault that no Raft survives, and builds a new cluster.
    async fn disaster(_cluster: &Cluster<Self>, _fault: Fault) -> Option<()> {
        Some(())
    }

    /// Causes [`Fault::Salvage`].
    #[cfg(test)]
    async fn salvage_in_place(_cluster: &Cluster<Self>, _node: NodeId) {}

    /// Returns whether the cluster is between a disaster and its recovery.
    fn is_lost(&self) -> bool {
        false
    }
}
