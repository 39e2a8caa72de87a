//! Collects the state of etcd's nodes from etcd's output so far, and compares it with the state of our nodes.

use super::cluster::{Cluster, Level};
use super::difference::Difference;
use super::facts::{CommandOutput, Entry, HardState, SoftState};
use crate::members;
use std::collections::BTreeMap;

#[derive(Debug, Default)]
pub(crate) struct EtcdState {
    pub(crate) hard_state: BTreeMap<u64, HardState>,
    pub(crate) soft_state: BTreeMap<u64, SoftState>,
    logs: BTreeMap<u64, BTreeMap<u64, Entry>>,
    committed: BTreeMap<u64, u64>,
    /// The entries that each node has passed to its state machine.
    handed_out: BTreeMap<u64, BTreeMap<u64, Entry>>,
    members: BTreeMap<u64, String>,
}

impl EtcdState {
    /// Clears the collected state. Must be called after a command that changes nodes without printing
    /// anything.
    pub(crate) fn forget(&mut self) {
        *self = Self::default();
    }

    /// Adds the output of a command to the collected state.
    pub(crate) fn learn(&mut self, printed: &CommandOutput, level: Level) {
        self.hard_state.extend(
            printed
                .hard_state
                .iter()
                .map(|(node, hard_state)| (*node, *hard_state)),
        );
        self.soft_state.extend(
            printed
                .soft_state
                .iter()
                .map(|(node, soft_state)| (*node, soft_state.clone())),
        );
        if level > Level::Info {
            self.members.clear();
        }
        self.members.extend(
            printed
                .members
                .iter()
                .map(|(node, members)| (*node, members.clone())),
        );
        for (node, snapshot) in &printed.installed {
            self.logs.remove(node);
            self.committed.insert(*node, snapshot.index);
        }
        for (node, entries) in &printed.written {
            let log = self.logs.entry(*node).or_default();
            for entry in entries {
                log.split_off(&entry.index);
                log.insert(entry.index, entry.clone());
            }
        }
        for (node, entries) in &printed.committed {
            if let Some(last) = entries.last() {
                self.committed.insert(*node, last.index);
            }
            let handed_out = entries.iter().map(|entry| (entry.index, entry.clone()));
            self.handed_out.entry(*node).or_default().extend(handed_out);
        }
    }

    pub(crate) fn differences(&self, cluster: &Cluster) -> Vec<Difference> {
        let mut found = Vec::new();
        for peer in &cluster.peers {
            let node = peer.id;
            if let Some(expected) = self
                .hard_state
                .get(&node)
                .filter(|hard_state| **hard_state != peer.hard_state)
            {
                found.push(Difference::HardState {
                    node,
                    expected: *expected,
                    got: peer.hard_state,
                });
            }
            if let Some(expected) = self
                .soft_state
                .get(&node)
                .filter(|soft_state| **soft_state != peer.soft_state)
            {
                found.push(Difference::SoftState {
                    node,
                    expected: expected.clone(),
                    got: peer.soft_state.clone(),
                });
            }
            for (index, expected) in self.handed_out.get(&node).into_iter().flatten() {
                // If our node has not applied the entry yet, compares the entry in its log.
                let got = peer.handed_out.get(index).or_else(|| peer.log_shown.get(index));
                if let Some(got) = got.filter(|got| *got != expected) {
                    found.push(Difference::Log {
                        node,
                        index: *index,
                        expected: Some(expected.clone()),
                        got: Some(got.clone()),
                    });
                }
            }
            if let Some(log) = self.logs.get(&node) {
                compare_logs(node, log, &peer.log_shown, &mut found);
            }
            if let Some(expected) = self
                .committed
                .get(&node)
                .filter(|index| **index != peer.commit_shown)
            {
                found.push(Difference::Committed {
                    node,
                    expected: *expected,
                    got: peer.commit_shown,
                });
            }
            let got = members::written(peer.applied_members.as_ref());
            if let Some(expected) = self.members.get(&node).filter(|members| **members != got) {
                found.push(Difference::Members {
                    node,
                    expected: expected.clone(),
                    got,
                });
            }
        }
        found
    }
}

/// Compares two logs, starting at the first index that etcd has printed.
pub(crate) fn compare_logs(
    node: u64,
    expected: &BTreeMap<u64, Entry>,
    got: &BTreeMap<u64, Entry>,
    found: &mut Vec<Difference>,
) {
    let Some((first, _)) = expected.first_key_value() else {
        return;
    };
    let beyond = got.range(first..).map(|(index, _)| index);
    let mut indexes: Vec<_> = expected.keys().chain(beyond).copied().collect();
    indexes.sort_unstable();
    indexes.dedup();
    for index in indexes {
        let (expected, got) = (expected.get(&index), got.get(&index));
        if expected != got {
            found.push(Difference::Log {
                node,
                index,
                expected: expected.cloned(),
                got: got.cloned(),
            });
        }
    }
}
