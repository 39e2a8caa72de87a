//! Failures and outcome of a fault run.

use super::triggers::trigger;
use super::workload::counter_key_number;
use super::{CoverageMark, FaultRun, Phase};
use crate::cluster::journal::EventKind;
use crate::cluster::view::Observed;
use crate::id::EventId;
use crate::invariants::Violation;
use crate::kv::Answer;
use raft::Instant;

/// Failure found in a fault run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// An invariant was violated.
    Invariant {
        /// Journal record that reports the violation.
        event: EventId,
        /// Details of the violation.
        violation: Violation,
    },
    /// The cluster did not recover in time after a repair.
    Dead {
        /// Time of the repair.
        since: Instant,
        /// What the cluster still lacks, for example "a leader".
        lacks: &'static str,
    },
    /// The same command of a client session was applied twice.
    Twice {
        /// Time of detection.
        at: Instant,
        /// Key that only one command of the run increments.
        key: String,
        /// Value of the key, which should be 1.
        value: i64,
    },
    /// Far too many events occurred in a short time, for example because two nodes answer each other
    /// endlessly.
    Flood {
        /// Time of detection.
        at: Instant,
    },
    /// Two state machines differ although they have applied the same entries.
    Differ {
        /// Time of detection.
        at: Instant,
    },
}

/// Outcome of one fault run, or of many.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultRunOutcome {
    /// Nothing failed, and the run had enough activity to be meaningful.
    Held,
    /// Something failed.
    Broken,
    /// Nothing failed, but the run had too little activity to be meaningful.
    Void,
}

impl FaultRun {
    /// Minimum number of events for a meaningful result.
    pub(crate) const EVENTS_MIN: u64 = 500;

    /// Returns the outcome. It is void if no leader was elected, no entry was committed, or there were too
    /// few events.
    #[must_use]
    pub fn outcome(&self) -> FaultRunOutcome {
        if !self.failures.is_empty() {
            return FaultRunOutcome::Broken;
        }
        let happened = [CoverageMark::LeaderElected, CoverageMark::Committed]
            .iter()
            .all(|mark| self.marks.of(*mark) > 0);
        if happened && self.events() >= Self::EVENTS_MIN {
            FaultRunOutcome::Held
        } else {
            FaultRunOutcome::Void
        }
    }

    /// Reads the new journal records: counts coverage marks, records failures, and causes the faults that
    /// react to events.
    pub(super) fn observe(&mut self) {
        while let Some(record) = self.cluster.journal().get(self.seen) {
            self.seen.0 += 1;
            self.observer.observe(&mut self.marks, &self.cluster, record);
            let trigger = match (&record.what, self.phase) {
                (
                    EventKind::Answered {
                        answer: Answer::Value { key, value },
                        ..
                    },
                    _,
                ) => {
                    if let Some(number) = counter_key_number(key) {
                        self.workload.settled.push(number);
                        if *value != 1 && self.cluster.settings().client.sessions {
                            self.failures.push(Failure::Twice {
                                at: record.at,
                                key: key.clone(),
                                value: *value,
                            });
                        }
                    }
                    None
                }
                (EventKind::Broken(violation), _) => {
                    self.failures.push(Failure::Invariant {
                        event: record.id,
                        violation: *violation,
                    });
                    None
                }
                (_, Phase::Faults(_)) => trigger(record),
                _ => None,
            };
            if let Some(trigger) = trigger {
                self.on_trigger(trigger);
            }
        }
    }

    /// Checks that nodes with the same applied index have equal state machines. With sessions, also checks
    /// that no command was applied twice: a key that only one command increments must not exceed 1.
    pub(super) fn check_machines(&mut self) {
        let at = self.cluster.now();
        let nodes: Vec<_> = self.cluster.ids().collect();
        for node in &nodes {
            let Some(machine) = self.cluster.machine(*node) else {
                continue;
            };
            let doubled = machine
                .iter()
                .find(|(key, value)| counter_key_number(key).is_some() && *value > 1)
                .filter(|_| self.cluster.settings().client.sessions);
            if let Some((key, value)) = doubled {
                let key = key.to_owned();
                self.failures.push(Failure::Twice { at, key, value });
            }
            let same = nodes.iter().all(|other| {
                self.cluster.applied(*other) != self.cluster.applied(*node)
                    || self.cluster.machine(*other) == self.cluster.machine(*node)
            });
            if !same {
                self.failures.push(Failure::Differ { at });
                return;
            }
        }
    }
}
