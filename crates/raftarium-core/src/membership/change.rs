//! Membership changes as pure functions: from one configuration to the next (§6; dissertation §4).
//!
//! Adding or removing one voter needs only one log entry, because any majority of the old voters overlaps
//! with any majority of the new ones. Larger changes go through a joint configuration, in which every
//! decision needs both majorities.

use crate::{ChangeError, Configuration, NodeId};
use alloc::vec::Vec;

/// A change to one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Step {
    /// Adds a voter, or promotes a learner.
    AddVoter(NodeId),
    /// Adds a learner, or demotes a voter. A learner receives the log and does not vote.
    AddLearner(NodeId),
    /// Removes the node from the cluster.
    Remove(NodeId),
}

/// How the cluster changes to a new configuration: directly, or through a joint configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub enum Transition {
    /// Uses a joint configuration only if more than one voter changes. The leader then leaves it
    /// automatically.
    #[default]
    Auto,
    /// Always uses a joint configuration.
    Joint {
        /// `true` if the leader leaves the joint configuration automatically.
        auto_leave: bool,
    },
}

/// A membership change.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub enum Change {
    /// Adds, promotes, demotes or removes one or more nodes.
    Steps {
        /// The changes to single nodes, applied in order.
        steps: Vec<Step>,
        /// Whether to use a joint configuration.
        transition: Transition,
    },
    /// Leaves a joint configuration. After that, the new voters decide alone.
    LeaveJoint,
}

impl Change {
    /// The steps, in order. Empty for [`Change::LeaveJoint`].
    #[must_use]
    pub fn steps(&self) -> &[Step] {
        match self {
            Self::Steps { steps, .. } => steps,
            Self::LeaveJoint => &[],
        }
    }

    /// The nodes that are added, promoted, demoted or removed.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.steps().iter().map(|step| step.node())
    }

    /// Creates a change with one step.
    #[must_use]
    pub fn one(step: Step) -> Self {
        Self::of([step])
    }

    /// Creates a change with these steps. It uses a joint configuration only if necessary.
    #[must_use]
    pub fn of(steps: impl IntoIterator<Item = Step>) -> Self {
        Self::Steps {
            steps: steps.into_iter().collect(),
            transition: Transition::Auto,
        }
    }
}

impl Step {
    /// The node that is added, promoted, demoted or removed.
    #[must_use]
    pub const fn node(self) -> NodeId {
        match self {
            Self::AddVoter(node) | Self::AddLearner(node) | Self::Remove(node) => node,
        }
    }
}

/// Adds a node to a sorted list if `present` is `true`, or removes it if `present` is `false`.
fn set(list: &mut Vec<NodeId>, node: NodeId, present: bool) {
    match (list.binary_search(&node), present) {
        (Err(position), true) => list.insert(position, node),
        (Ok(position), false) => {
            list.remove(position);
        }
        (Ok(_), true) | (Err(_), false) => {}
    }
}

impl Configuration {
    /// Returns this configuration after `change`.
    ///
    /// # Errors
    /// The change does not fit this configuration. See [`ChangeError`].
    pub fn changed(&self, change: &Change) -> Result<Self, ChangeError> {
        match change {
            Change::LeaveJoint => self.left(),
            Change::Steps {
                steps,
                transition: Transition::Auto,
            } => match self.simple(steps) {
                Err(ChangeError::SeveralVoters { .. }) => self.joint(steps, true),
                result => result,
            },
            Change::Steps {
                steps,
                transition: Transition::Joint { auto_leave },
            } => self.joint(steps, *auto_leave),
        }
    }

    /// Returns this configuration after these steps, without a joint configuration. At most one voter may
    /// change (dissertation §4.1).
    ///
    /// # Errors
    /// [`ChangeError::Joint`], [`ChangeError::SeveralVoters`], [`ChangeError::NodeZero`],
    /// [`ChangeError::NoVoters`], [`ChangeError::TooMany`].
    pub fn simple(&self, steps: &[Step]) -> Result<Self, ChangeError> {
        if self.is_joint() {
            return Err(ChangeError::Joint);
        }
        let changed = self.with_steps(steps)?;
        let differ = |one: &Self, other: &Self| {
            one.voters
                .iter()
                .filter(|voter| !other.voters.contains(voter))
                .count()
        };
        let voters = differ(self, &changed) + differ(&changed, self);
        if voters > 1 {
            return Err(ChangeError::SeveralVoters { voters });
        }
        Ok(changed)
    }

    /// Returns the joint configuration for these steps: the old and the new voters decide together (§6).
    ///
    /// # Errors
    /// [`ChangeError::Joint`], [`ChangeError::NodeZero`], [`ChangeError::NoVoters`],
    /// [`ChangeError::TooMany`].
    pub fn joint(&self, steps: &[Step], auto_leave: bool) -> Result<Self, ChangeError> {
        if self.is_joint() {
            return Err(ChangeError::Joint);
        }
        let joint = Self {
            outgoing: self.voters.clone(),
            auto_leave,
            ..self.clone()
        };
        joint.with_steps(steps)
    }

    /// Returns the configuration that follows this joint one: the new voters decide alone, and demoted voters
    /// become learners.
    ///
    /// # Errors
    /// [`ChangeError::NotJoint`].
    pub fn left(&self) -> Result<Self, ChangeError> {
        if !self.is_joint() {
            return Err(ChangeError::NotJoint);
        }
        let mut left = self.clone();
        for node in core::mem::take(&mut left.learners_next) {
            set(&mut left.learners, node, true);
        }
        left.outgoing.clear();
        left.auto_leave = false;
        Ok(left)
    }

    /// Applies the steps. Any number of voters may change.
    ///
    /// # Errors
    /// [`ChangeError::NodeZero`], [`ChangeError::NoVoters`], [`ChangeError::TooMany`].
    pub(crate) fn with_steps(&self, steps: &[Step]) -> Result<Self, ChangeError> {
        let mut changed = self.clone();
        for step in steps {
            let (Step::AddVoter(node) | Step::AddLearner(node) | Step::Remove(node)) = *step;
            if node == NodeId::ZERO {
                return Err(ChangeError::NodeZero);
            }
            let Configuration {
                voters,
                outgoing,
                learners,
                learners_next,
                ..
            } = &mut changed;
            let leaves = outgoing.contains(&node);
            set(voters, node, matches!(step, Step::AddVoter(_)));
            // In a joint configuration, a demoted voter still votes as an old voter, so it becomes a learner
            // only when the joint configuration is left.
            set(learners, node, matches!(step, Step::AddLearner(_)) && !leaves);
            set(learners_next, node, matches!(step, Step::AddLearner(_)) && leaves);
        }
        if changed.voters.is_empty() {
            return Err(ChangeError::NoVoters);
        }
        // Demoted voters count, because they become learners when the joint configuration is left.
        let learners = changed.learners.len() + changed.learners_next.len();
        if let Some(members) = [changed.voters.len(), learners]
            .into_iter()
            .find(|members| *members > Self::MEMBERS_MAX)
        {
            return Err(ChangeError::TooMany {
                members,
                most: Self::MEMBERS_MAX,
            });
        }
        Ok(changed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nodes(ids: &[u32]) -> Vec<NodeId> {
        ids.iter().copied().map(NodeId).collect()
    }

    fn three() -> Configuration {
        Configuration::of([1, 2, 3].map(NodeId)).unwrap()
    }

    /// Only a change of a single voter is safe without a joint configuration (dissertation §4.1).
    #[test]
    fn change_of_several_voters_needs_joint_configuration() {
        let four = three().simple(&[Step::AddVoter(NodeId(4))]).unwrap();
        assert_eq!(four.voters(), nodes(&[1, 2, 3, 4]));
        let two = [Step::AddVoter(NodeId(4)), Step::Remove(NodeId(1))];
        assert_eq!(
            three().simple(&two),
            Err(ChangeError::SeveralVoters { voters: 2 })
        );
        let joint = three().changed(&Change::of(two)).unwrap();
        assert_eq!(
            (joint.voters(), joint.outgoing()),
            (&nodes(&[2, 3, 4])[..], &nodes(&[1, 2, 3])[..])
        );
        assert!(joint.leaves_by_itself());
        assert_eq!(joint.left().unwrap().voters(), nodes(&[2, 3, 4]));
    }

    #[test]
    fn demoted_voter_becomes_learner_after_joint_configuration() {
        let joint = three().joint(&[Step::AddLearner(NodeId(3))], false).unwrap();
        assert!(joint.is_voter(NodeId(3)) && !joint.is_learner(NodeId(3)));
        let left = joint.left().unwrap();
        assert!(!left.is_voter(NodeId(3)) && left.is_learner(NodeId(3)));
    }

    #[test]
    fn learner_becomes_voter_without_joint_configuration() {
        let with_learner = three().simple(&[Step::AddLearner(NodeId(4))]).unwrap();
        assert_eq!(
            (with_learner.learners(), with_learner.majority()),
            (&nodes(&[4])[..], 2)
        );
        let promoted = with_learner.simple(&[Step::AddVoter(NodeId(4))]).unwrap();
        assert_eq!((promoted.learners(), promoted.majority()), (&[][..], 3));
    }

    #[test]
    fn joint_configuration_must_be_left_before_the_next_change() {
        let joint = three().joint(&[], false).unwrap();
        assert_eq!(joint.simple(&[]), Err(ChangeError::Joint));
        assert_eq!(joint.joint(&[], true), Err(ChangeError::Joint));
        assert_eq!(three().left(), Err(ChangeError::NotJoint));
    }

    #[test]
    fn last_voter_cannot_be_removed() {
        let one = Configuration::of([NodeId(1)]).unwrap();
        assert_eq!(one.simple(&[Step::Remove(NodeId(1))]), Err(ChangeError::NoVoters));
        assert_eq!(
            one.joint(&[Step::AddLearner(NodeId(1))], true),
            Err(ChangeError::NoVoters)
        );
    }
}
