//! Transitions: a node's latest role and membership changes, which are recorded even if events are off.

use crate::{Configuration, Index, InputId, Instant, Role, RoleReason, Term};
use alloc::collections::VecDeque;
use alloc::sync::Arc;

/// A change of a node's role or of its configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct TransitionRecord {
    /// The time of the change, on the host's clock.
    pub at: Instant,
    /// The input that caused the change, or 0 for the start of the node.
    pub input: InputId,
    /// The node's term at that time.
    pub term: Term,
    /// What changed: the role or the configuration.
    pub what: Transitioned,
}

/// The kinds of change that a [`TransitionRecord`] can contain.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Transitioned {
    /// The role changed (§5.1). At the start of a node, both roles are `Follower`.
    Role {
        /// The old role.
        from: Role,
        /// The new role.
        to: Role,
        /// The reason, with the values that the node compared.
        why: RoleReason,
    },
    /// A new configuration was appended (§6). It takes effect at once, but can be reverted until it is
    /// committed.
    MembershipAppended {
        /// The index of the entry with this configuration.
        index: Index,
        /// The new configuration.
        configuration: Configuration,
    },
    /// A configuration was committed, so it cannot be reverted.
    MembershipCommitted {
        /// The index of the entry with this configuration.
        index: Index,
        /// The committed configuration.
        configuration: Configuration,
    },
    /// The entry with the latest configuration was removed, so an earlier configuration takes effect again.
    MembershipReverted {
        /// The index of the removed entry.
        from: Index,
        /// The index of the earlier configuration.
        to: Index,
        /// The earlier configuration.
        configuration: Configuration,
    },
    /// A snapshot replaced the log, and the configuration in the snapshot took effect (§7).
    MembershipInstalled {
        /// The last entry in the snapshot.
        index: Index,
        /// The configuration in the snapshot.
        configuration: Configuration,
    },
}

#[derive(Clone, Debug)]
pub(crate) struct Transitions {
    /// The latest changes, oldest first. Clones of a node share this list until one of the nodes adds a
    /// record.
    pub(crate) kept: Arc<VecDeque<TransitionRecord>>,
}

impl Transitions {
    pub(crate) fn new() -> Self {
        Self {
            kept: Arc::new(VecDeque::new()),
        }
    }

    pub(crate) fn keep(&mut self, record: TransitionRecord, most: u32) {
        if most == 0 {
            return;
        }
        Arc::make_mut(&mut self.kept).push_back(record);
        self.truncate(most);
    }

    /// Drops all records except the latest `most`.
    pub(crate) fn truncate(&mut self, most: u32) {
        let excess = self.kept.len().saturating_sub(most as usize);
        if excess > 0 {
            Arc::make_mut(&mut self.kept).drain(..excess);
        }
    }
}

#[cfg(feature = "serde")]
impl serde::Serialize for Transitions {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.kept.as_ref().serialize(serializer)
    }
}

#[cfg(feature = "serde")]
impl<'de> serde::Deserialize<'de> for Transitions {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let kept = Arc::new(VecDeque::deserialize(deserializer)?);
        Ok(Self { kept })
    }
}
