//! Scope of a search: the size of the cluster, and the maximum number of events of each kind.

use super::machine::Machine;
use raft::{Config, Micros, NodeId, Rules, Variant};

/// Limits of a search. Message faults have no limit: each message may be lost, delayed, reordered or
/// duplicated any number of times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Scope {
    /// Number of nodes, from 1 to [`Scope::NODES_MAX`]. All of them are voters.
    pub nodes: u32,
    /// Highest term. A node that has reached this term starts no election.
    pub terms: u64,
    /// Maximum number of commands that leaders receive in total.
    pub commands: u8,
    /// Maximum number of crashes in total. A crashed node restarts at once, because a node that stays down
    /// behaves like one that receives no messages.
    pub crashes: u8,
    /// Maximum number of times that leaders send heartbeats in total.
    pub heartbeats: u8,
    /// Maximum number of reads that leaders receive in total. Followers receive none: each copy of a
    /// forwarded read would start another round of heartbeats, so the search would never end.
    pub reads: u8,
    /// If set, writes take time and a crash can lose any suffix of the pending ones. Otherwise writes
    /// complete at once.
    pub writes_wait: bool,
    /// If set, nodes hold a pre-vote before an election (dissertation §9.6).
    pub pre_vote: bool,
    /// If set, an append carries at most one command. Otherwise it carries all commands that the follower
    /// lacks.
    pub single_entries: bool,
    /// If set, the search expands the states with the fewest moves first, which finds the shortest traces.
    /// Otherwise it starts with the states that have the most messages, and expands fewer states in total.
    pub shortest_first: bool,
    /// Maximum number of moves from the initial state. `None` means no limit.
    pub depth: Option<u32>,
}

impl Scope {
    /// Maximum number of nodes.
    pub const NODES_MAX: u32 = 3;

    /// Three nodes, three terms, two commands, one crash, and writes that take time.
    pub const USUAL: Self = Self {
        nodes: 3,
        terms: 3,
        commands: 2,
        crashes: 1,
        heartbeats: 0,
        reads: 0,
        writes_wait: true,
        pre_vote: false,
        single_entries: false,
        shortest_first: false,
        depth: None,
    };

    pub(super) fn node_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=self.nodes.clamp(1, Self::NODES_MAX)).map(NodeId)
    }

    /// Returns the configuration of a node. Check quorum, leases and the limit for stalled disks are off,
    /// because the search has no clock.
    pub(super) fn config(&self, node: NodeId, rules: Rules) -> Config {
        Config {
            pre_vote: self.pre_vote,
            check_quorum: false,
            disk_stall_max: Micros(u64::MAX),
            append_bytes_max: if self.single_entries {
                1
            } else {
                Config::new(node, 0).append_bytes_max
            },
            events: false,
            transitions_max: 0,
            rules,
            ..Config::new(node, 0)
        }
    }

    /// Returns the command with this number, counted from 1. A command has two bytes. With `single_entries`,
    /// the limit for an append is one byte, so each append carries only one command.
    pub(super) const fn command(number: u8) -> [u8; 2] {
        [b'c', b'0' + number]
    }

    /// Returns the machines in their initial state.
    pub(super) fn initial_machines(&self, rules: Rules, variant: Variant) -> Vec<Machine> {
        self.node_ids()
            .map(|node| Config {
                variant,
                ..self.config(node, rules)
            })
            .filter_map(|config| Machine::fresh(self, config).ok())
            .collect()
    }
}
