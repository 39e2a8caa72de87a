//! The Raft libraries that the benchmark compares, and its workloads. Most workloads define how fast this
//! project's core must be (limit) and should be (goal), compared with noraft.

use crate::cluster::{Cluster, SteppedCluster};
use crate::measure::Sample;
use crate::peers::{noraft, ours};
#[cfg(feature = "all-peers")]
use crate::peers::{omni, openraft, raft_rs};
use crate::workload::Work;

/// A Raft library that the benchmark measures, with its settings. [`CORES`] contains this project's core
/// several times, with different settings.
pub(crate) struct Core {
    pub(crate) name: &'static str,
    run: fn(Work) -> Option<Sample>,
}

impl Core {
    const fn of<C: Cluster>(name: &'static str) -> Self {
        Self {
            name,
            run: Work::run::<C>,
        }
    }

    /// Runs a workload once. Returns `None` if this library does not support it.
    pub(crate) fn run(&self, work: Work) -> Option<Sample> {
        (self.run)(work)
    }
}

/// The index in [`CORES`] of this project's core with the settings of a real node.
pub(crate) const OURS: usize = 0;
/// The index in [`CORES`] of noraft, the fastest of the other libraries. The tables compare this project's
/// core with it.
pub(crate) const FASTEST: usize = 1;
/// The index in [`CORES`] of this project's core with event reporting enabled.
pub(crate) const WITH_EVENTS: usize = 5;
/// The index in [`CORES`] of this project's core without pre-vote.
pub(crate) const WITHOUT_PRE_VOTE: usize = 6;

#[cfg(not(feature = "all-peers"))]
pub(crate) const CORES: [Core; 2] = [
    Core::of::<SteppedCluster<ours::WithoutEvents>>("ours"),
    Core::of::<SteppedCluster<noraft::NoRaft>>("noraft"),
];

#[cfg(feature = "all-peers")]
pub(crate) const CORES: [Core; 7] = [
    Core::of::<SteppedCluster<ours::WithoutEvents>>("ours"),
    Core::of::<SteppedCluster<noraft::NoRaft>>("noraft"),
    Core::of::<SteppedCluster<omni::Omni>>("omnipaxos"),
    Core::of::<SteppedCluster<raft_rs::RaftRs>>("raft-rs"),
    Core::of::<openraft::OpenRaft>("openraft"),
    Core::of::<SteppedCluster<ours::WithEvents>>("ours-telling"),
    Core::of::<SteppedCluster<ours::WithoutPreVote>>("ours-without-pre-vote"),
];

/// Two bounds for the speed of this project's core in a workload. Its time divided by noraft's time must not
/// exceed `limit`, and should not exceed `goal`.
#[derive(Clone, Copy)]
pub(crate) struct Target {
    pub(crate) limit: f64,
    pub(crate) goal: f64,
}

pub(crate) struct Entry {
    pub(crate) name: &'static str,
    pub(crate) what: &'static str,
    pub(crate) work: Work,
    pub(crate) target: Option<Target>,
}

const fn target(limit: f64, goal: f64) -> Option<Target> {
    Some(Target { limit, goal })
}

const fn entry(name: &'static str, what: &'static str, work: Work, target: Option<Target>) -> Entry {
    Entry {
        name,
        what,
        work,
        target,
    }
}

const fn one_by_one(nodes: usize, size: usize) -> Work {
    Work::OneByOne {
        nodes,
        size,
        commits: 10_000,
    }
}

const fn batches(nodes: usize, size: usize, batches: u64) -> Work {
    Work::Batches { nodes, size, batches }
}

const fn pipelined(nodes: usize, size: usize, batches: u64) -> Work {
    Work::Pipelined { nodes, size, batches }
}

/// The workloads whose speed is measured. [`MEMORY_WORKLOAD`] measures memory instead.
pub(crate) const WORKLOADS: [Entry; 12] = [
    entry(
        "lat3x16",
        "one commit, 3 nodes, 16 B",
        one_by_one(3, 16),
        target(0.67, 0.5),
    ),
    entry(
        "lat5x16",
        "one commit, 5 nodes, 16 B",
        one_by_one(5, 16),
        target(0.67, 0.5),
    ),
    entry(
        "lat5x1k",
        "one commit, 5 nodes, 1 KiB",
        one_by_one(5, 1_024),
        target(0.67, 0.5),
    ),
    entry(
        "batch3x16",
        "one entry of a batch, 3 nodes, 16 B",
        batches(3, 16, 1_000),
        target(0.67, 0.4),
    ),
    entry(
        "batch5x16",
        "one entry of a batch, 5 nodes, 16 B",
        batches(5, 16, 1_000),
        target(0.67, 0.4),
    ),
    entry(
        "batch5x1k",
        "one entry of a batch, 5 nodes, 1 KiB",
        batches(5, 1_024, 200),
        target(1.0, 0.75),
    ),
    entry(
        "pipe5x16",
        "one pipelined entry, 5 nodes, 16 B",
        pipelined(5, 16, 1_000),
        target(0.67, 0.4),
    ),
    entry(
        "pipe5x1k",
        "one pipelined entry, 5 nodes, 1 KiB",
        pipelined(5, 1_024, 200),
        target(1.0, 0.75),
    ),
    entry(
        "elect5",
        "first election, 5 nodes",
        Work::Election { nodes: 5, seeds: 300 },
        target(1.0, 0.5),
    ),
    entry(
        "idle5",
        "one tick of an idle node, 5 nodes",
        Work::Idle {
            nodes: 5,
            ticks: 20_000,
        },
        target(0.77, 0.6),
    ),
    entry(
        "catchup",
        "one entry while catching up, 16 B",
        Work::CatchUp {
            entries: 100_000,
            size: 16,
        },
        target(1.0, 1.0),
    ),
    entry(
        "catchup1k",
        "one entry while catching up, 1 KiB",
        Work::CatchUp {
            entries: 20_000,
            size: 1_024,
        },
        target(1.0, 1.0),
    ),
];

/// A workload that measures memory per stored entry instead of time.
pub(crate) const MEMORY_WORKLOAD: Work = Work::Memory {
    nodes: 5,
    size: 16,
    batches: 1_000,
};
