//! Tests of runs that start from a table of logs.

mod brute_force;
mod faults;
mod pasted;
mod proofs;
mod published;
mod random;
mod stray_lines;
mod sweep;

use raft_sim::given::{Row, Table};
use raft_sim::{Cluster, Index, NodeId, Observed};

fn table(text: &str) -> Table {
    Table::parse(text).unwrap_or_else(|error| panic!("{text:?}: {error}"))
}

fn terms(row: &Row) -> Vec<u64> {
    row.terms.iter().map(|term| term.0).collect()
}

fn log_of(cluster: &Cluster, node: NodeId) -> Vec<u64> {
    (1..)
        .map_while(|index| Some(cluster.entry(node, Index(index))?.id.term.0))
        .collect()
}
