//! Workloads of the benchmark, such as single commits, batches and elections. Each one starts a new cluster,
//! elects a leader, and measures its work. Workloads that propose commands then check that all nodes have
//! applied the same ones.

use crate::cluster::Cluster;
use crate::machine::{command, number};
use crate::measure::{Sample, measured};

/// The number of commands in a batch.
const BATCH: u64 = 100;
/// A workload panics if an election or catching up takes more than this number of ticks.
const TICKS_MAX: u64 = 100_000;

#[derive(Clone, Copy, Debug)]
pub(crate) enum Work {
    /// Proposes one command at a time, and waits until all nodes have applied it. The results are per commit.
    OneByOne { nodes: usize, size: usize, commits: u64 },
    /// Proposes a hundred commands at a time, and waits until all nodes have applied them. The results are
    /// per entry.
    Batches { nodes: usize, size: usize, batches: u64 },
    /// Proposes a hundred commands in each step, without waiting for earlier ones. The results are per entry.
    Pipelined { nodes: usize, size: usize, batches: u64 },
    /// Starts a new cluster, and waits until all nodes follow a leader. The results are per election.
    Election { nodes: usize, seeds: u64 },
    /// Runs an idle cluster, which sends only heartbeats. The results are per tick of one node.
    Idle { nodes: usize, ticks: u64 },
    /// Reconnects one of three nodes, which lacks `entries` entries, and waits until it has applied them. The
    /// results are per entry.
    CatchUp { entries: u64, size: usize },
    /// Measures the memory that log entries need. The results are per entry on one node.
    Memory { nodes: usize, size: usize, batches: u64 },
}

impl Work {
    /// Returns the workload at a tenth of its size, for a warm-up or a profiler.
    pub(crate) const fn tenth(self) -> Self {
        match self {
            Self::OneByOne { nodes, size, commits } => Self::OneByOne {
                nodes,
                size,
                commits: commits / 10,
            },
            Self::Batches { nodes, size, batches } => Self::Batches {
                nodes,
                size,
                batches: batches / 10,
            },
            Self::Pipelined { nodes, size, batches } => Self::Pipelined {
                nodes,
                size,
                batches: batches / 10,
            },
            Self::Election { nodes, seeds } => Self::Election {
                nodes,
                seeds: seeds / 10,
            },
            Self::Idle { nodes, ticks } => Self::Idle {
                nodes,
                ticks: ticks / 10,
            },
            Self::CatchUp { entries, size } => Self::CatchUp {
                entries: entries / 10,
                size,
            },
            Self::Memory { nodes, size, batches } => Self::Memory {
                nodes,
                size,
                batches: batches / 10,
            },
        }
    }

    /// Runs the workload once. Returns `None` if the library does not support it.
    pub(crate) fn run<C: Cluster>(self) -> Option<Sample> {
        match self {
            Self::OneByOne { nodes, size, commits } => Some(one_by_one::<C>(nodes, size, commits)),
            Self::Batches { nodes, size, batches } => Some(in_batches::<C>(nodes, size, batches)),
            Self::Pipelined { nodes, size, batches } => {
                C::CAN_STEP.then(|| pipelined::<C>(nodes, size, batches))
            }
            Self::Election { nodes, seeds } => Some(elections::<C>(nodes, seeds)),
            Self::Idle { nodes, ticks } => Some(idle::<C>(nodes, ticks)),
            Self::CatchUp { entries, size } => Some(catch_up::<C>(entries, size)),
            Self::Memory { nodes, size, batches } => Some(memory_use::<C>(nodes, size, batches)),
        }
    }
}

fn elected<C: Cluster>(nodes: usize, seed: u64) -> (C, usize) {
    let mut cluster = C::new(nodes, seed);
    for _ in 0..TICKS_MAX {
        cluster.run_until_idle();
        if let Some(leader) = cluster.leader() {
            return (cluster, leader);
        }
        cluster.tick();
    }
    panic!("no leader after {TICKS_MAX} ticks");
}

/// Checks that every node has applied the same `count` commands.
fn check<C: Cluster>(cluster: &C, count: u64) {
    let first = cluster.machine(0);
    assert_eq!(first.count, count);
    for node in 1..cluster.nodes() {
        assert_eq!(cluster.machine(node), first, "node {node} differs");
    }
}

fn propose_batch<C: Cluster>(cluster: &mut C, leader: usize, batch: u64, command: &mut [u8]) {
    for offset in 0..BATCH {
        number(command, batch * BATCH + offset);
        cluster.propose(leader, command);
    }
}

fn one_by_one<C: Cluster>(nodes: usize, size: usize, commits: u64) -> Sample {
    let (mut cluster, leader) = elected::<C>(nodes, 1);
    let mut command = command(size);
    let before = cluster.messages();
    let ((), mut sample) = measured(|| {
        for commit in 0..commits {
            number(&mut command, commit);
            cluster.propose(leader, &command);
            cluster.settle();
        }
    });
    check(&cluster, commits);
    sample.units = commits;
    sample.messages = cluster.messages() - before;
    sample
}

fn in_batches<C: Cluster>(nodes: usize, size: usize, batches: u64) -> Sample {
    let (mut cluster, leader) = elected::<C>(nodes, 1);
    let mut command = command(size);
    let before = cluster.messages();
    let ((), mut sample) = measured(|| {
        for batch in 0..batches {
            propose_batch(&mut cluster, leader, batch, &mut command);
            cluster.settle();
        }
    });
    check(&cluster, batches * BATCH);
    sample.units = batches * BATCH;
    sample.messages = cluster.messages() - before;
    sample
}

fn pipelined<C: Cluster>(nodes: usize, size: usize, batches: u64) -> Sample {
    let (mut cluster, leader) = elected::<C>(nodes, 1);
    let mut command = command(size);
    let before = cluster.messages();
    let ((), mut sample) = measured(|| {
        for batch in 0..batches {
            propose_batch(&mut cluster, leader, batch, &mut command);
            cluster.step();
        }
        cluster.settle();
    });
    check(&cluster, batches * BATCH);
    sample.units = batches * BATCH;
    sample.messages = cluster.messages() - before;
    sample
}

fn elections<C: Cluster>(nodes: usize, seeds: u64) -> Sample {
    let mut sum = Sample {
        units: seeds,
        ..Sample::default()
    };
    for seed in 0..seeds {
        let mut cluster = C::new(nodes, seed);
        cluster.run_until_idle();
        let before = cluster.messages();
        let ((), sample) = measured(|| {
            let mut ticks = 0;
            while cluster.leader().is_none() {
                cluster.tick();
                cluster.run_until_idle();
                ticks += 1;
                assert!(ticks < TICKS_MAX, "no leader after {TICKS_MAX} ticks");
            }
        });
        sum.nanoseconds += sample.nanoseconds;
        sum.allocations += sample.allocations;
        sum.messages += cluster.messages() - before;
    }
    sum
}

fn idle<C: Cluster>(nodes: usize, ticks: u64) -> Sample {
    let (mut cluster, _) = elected::<C>(nodes, 1);
    for _ in 0..100 {
        cluster.tick();
        cluster.run_until_idle();
    }
    let before = cluster.messages();
    let ((), mut sample) = measured(|| {
        for _ in 0..ticks {
            cluster.tick();
            cluster.run_until_idle();
        }
    });
    sample.units = ticks * nodes as u64;
    sample.messages = cluster.messages() - before;
    sample
}

fn catch_up<C: Cluster>(entries: u64, size: usize) -> Sample {
    let (mut cluster, leader) = elected::<C>(3, 1);
    let behind = (leader + 1) % 3;
    cluster.cut(behind, true);
    let mut command = command(size);
    for batch in 0..entries / BATCH {
        propose_batch(&mut cluster, leader, batch, &mut command);
        cluster.settle();
    }
    let before = cluster.messages();
    let ((), mut sample) = measured(|| {
        cluster.cut(behind, false);
        let mut ticks = 0;
        loop {
            cluster.run_until_idle();
            if cluster.machine(behind).count >= entries {
                return;
            }
            cluster.tick();
            ticks += 1;
            assert!(ticks < TICKS_MAX, "not caught up after {TICKS_MAX} ticks");
        }
    });
    check(&cluster, entries);
    sample.units = entries;
    sample.messages = cluster.messages() - before;
    sample
}

fn memory_use<C: Cluster>(nodes: usize, size: usize, batches: u64) -> Sample {
    let (mut cluster, leader) = elected::<C>(nodes, 1);
    let mut command = command(size);
    let ((), mut sample) = measured(|| {
        for batch in 0..batches {
            propose_batch(&mut cluster, leader, batch, &mut command);
            cluster.settle();
        }
    });
    check(&cluster, batches * BATCH);
    sample.units = batches * BATCH * nodes as u64;
    sample
}
