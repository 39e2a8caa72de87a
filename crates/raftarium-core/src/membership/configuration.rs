//! Configurations: the members of a cluster, and the majorities that they form (§6).

use crate::quorum::{self, VoteResult};
use crate::random::mix;
use crate::{ClusterId, ConfigurationError, Index, Instant, NodeId, Round, Rules};
use alloc::borrow::Cow;
use alloc::vec::Vec;

/// The members of a cluster: voters, and learners, which receive the log without voting.
///
/// While several voters are being replaced, the configuration is *joint* (§6): there are old and new voters,
/// and every decision needs a majority in each of these two groups. There is at least one voter; every list
/// is ascending and without duplicates.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(try_from = "Parts", into = "Parts"))]
pub struct Configuration {
    pub(crate) voters: Vec<NodeId>,
    /// The old voters of a joint configuration, otherwise empty.
    pub(crate) outgoing: Vec<NodeId>,
    pub(crate) learners: Vec<NodeId>,
    /// Old voters that become learners when the joint configuration is left.
    pub(crate) learners_next: Vec<NodeId>,
    pub(crate) auto_leave: bool,
}

/// The member lists for [`Configuration::from_parts`], which validates them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct Parts {
    /// The voters; the new ones if the configuration is joint.
    pub voters: Vec<NodeId>,
    /// The old voters, if the configuration is joint.
    pub outgoing: Vec<NodeId>,
    /// Members that receive the log and do not vote.
    pub learners: Vec<NodeId>,
    /// Old voters that become learners when the joint configuration is left.
    pub learners_next: Vec<NodeId>,
    /// `true` if the leader leaves the joint configuration automatically.
    pub auto_leave: bool,
}

impl Configuration {
    /// The maximum number of nodes in each list of [`crate::ConfigurationParts`].
    pub const MEMBERS_MAX: usize = 255;

    /// Creates a configuration with these voters.
    ///
    /// # Errors
    /// There is no voter, a node is 0 or appears twice, or there are more than [`Configuration::MEMBERS_MAX`]
    /// voters.
    pub fn of(voters: impl IntoIterator<Item = NodeId>) -> Result<Self, ConfigurationError> {
        Self::from_parts(Parts {
            voters: voters.into_iter().collect(),
            ..Parts::default()
        })
    }

    /// Creates a configuration from these lists.
    ///
    /// # Errors
    /// The errors of [`Configuration::of`]. In addition: a learner is also a voter, a node in `learners_next`
    /// is not an old voter or is also a new voter, or `auto_leave` is `true` without old voters.
    pub fn from_parts(parts: Parts) -> Result<Self, ConfigurationError> {
        let Parts {
            mut voters,
            mut outgoing,
            mut learners,
            mut learners_next,
            auto_leave,
        } = parts;
        for list in [&mut voters, &mut outgoing, &mut learners, &mut learners_next] {
            if list.len() > Self::MEMBERS_MAX {
                return Err(ConfigurationError::TooMany {
                    members: list.len(),
                    most: Self::MEMBERS_MAX,
                });
            }
            list.sort_unstable();
            if list.contains(&NodeId::ZERO) {
                return Err(ConfigurationError::NodeZero);
            }
            if let Some(pair) = list.windows(2).find(|pair| pair[0] == pair[1]) {
                return Err(ConfigurationError::Twice { node: pair[0] });
            }
        }
        if voters.is_empty() {
            return Err(ConfigurationError::NoVoters);
        }
        let votes = |node: &&NodeId| voters.contains(node) || outgoing.contains(node);
        if let Some(node) = learners.iter().find(votes) {
            return Err(ConfigurationError::LearnerVotes { node: *node });
        }
        let misplaced = |node: &&NodeId| !outgoing.contains(node) || voters.contains(node);
        if let Some(node) = learners_next.iter().find(misplaced) {
            return Err(ConfigurationError::NotOutgoing { node: *node });
        }
        if auto_leave && outgoing.is_empty() {
            return Err(ConfigurationError::NotJoint);
        }
        Ok(Self {
            voters,
            outgoing,
            learners,
            learners_next,
            auto_leave,
        })
    }

    /// The voters, ascending; the new ones if the configuration is joint.
    #[must_use]
    pub fn voters(&self) -> &[NodeId] {
        &self.voters
    }

    /// The old voters, ascending, if the configuration is joint.
    #[must_use]
    pub fn outgoing(&self) -> &[NodeId] {
        &self.outgoing
    }

    /// The learners, ascending.
    #[must_use]
    pub fn learners(&self) -> &[NodeId] {
        &self.learners
    }

    /// The old voters that become learners when the joint configuration is left.
    #[must_use]
    pub fn learners_next(&self) -> &[NodeId] {
        &self.learners_next
    }

    /// Returns `true` if decisions need majorities of both the old and the new voters (§6).
    #[must_use]
    pub fn is_joint(&self) -> bool {
        !self.outgoing.is_empty()
    }

    /// Returns `true` if the leader leaves the joint configuration automatically, as soon as it is committed.
    #[must_use]
    pub const fn leaves_by_itself(&self) -> bool {
        self.auto_leave
    }

    /// Returns `true` if `node` is an old or new voter.
    #[must_use]
    pub fn is_voter(&self, node: NodeId) -> bool {
        // A linear search is fastest for a handful of nodes.
        self.voters.contains(&node) || self.outgoing.contains(&node)
    }

    /// Returns `true` if `node` is a learner.
    #[must_use]
    pub fn is_learner(&self, node: NodeId) -> bool {
        self.learners.contains(&node)
    }

    /// Returns `true` if `node` is a voter or a learner.
    #[must_use]
    pub fn is_member(&self, node: NodeId) -> bool {
        self.is_voter(node) || self.is_learner(node)
    }

    /// All old and new voters, ascending.
    #[must_use]
    pub fn all_voters(&self) -> Vec<NodeId> {
        if !self.is_joint() {
            return self.voters.clone();
        }
        let mut all: Vec<_> = self.voters.iter().chain(&self.outgoing).copied().collect();
        all.sort_unstable();
        all.dedup();
        all
    }

    /// All voters and learners, ascending.
    #[must_use]
    pub fn members(&self) -> Vec<NodeId> {
        let mut all = self.all_voters();
        if !self.learners.is_empty() {
            all.extend(&self.learners);
            all.sort_unstable();
        }
        all
    }

    /// Returns the size of the smallest majority of [`Configuration::voters`]. A joint configuration also
    /// needs a majority of the old voters.
    #[must_use]
    pub fn majority(&self) -> usize {
        quorum::majority(self.voters.len())
    }

    /// The two sets of voters in a joint configuration: a decision needs a majority in each.
    fn sets(&self, rules: &Rules) -> [Cow<'_, [NodeId]>; 2] {
        if_off!(rules, joint_needs_both_majorities => return [Cow::Owned(self.all_voters()), Cow::Borrowed(&[])]);
        [Cow::Borrowed(&self.voters), Cow::Borrowed(&self.outgoing)]
    }

    /// Returns the result of a vote, given the answer of each voter. `needs` returns how many votes are
    /// needed to win, given the number of voters.
    pub(crate) fn vote_result(
        &self,
        answer: impl Fn(NodeId) -> Option<bool>,
        needs: fn(usize) -> usize,
        rules: &Rules,
    ) -> VoteResult {
        let of = |voters: &[NodeId]| quorum::vote_result_of(voters.iter().map(|voter| answer(*voter)), needs);
        if !self.is_joint() {
            return of(&self.voters);
        }
        let [one, other] = self.sets(rules);
        quorum::joint(of(&one), of(&other))
    }

    /// Returns the highest value that a majority has reached. In a joint configuration, both sets need a
    /// majority.
    #[inline]
    fn reached<T: Ord + Copy>(
        &self,
        value: impl Fn(NodeId) -> T,
        unbounded: T,
        needs: impl Fn(usize) -> usize,
        rules: &Rules,
    ) -> T {
        let by = |voters: &[NodeId]| {
            let needed = needs(voters.len());
            quorum::reached_by(needed, voters.iter().map(|voter| value(*voter)), unbounded)
        };
        if !self.is_joint() {
            return by(&self.voters);
        }
        let [one, other] = self.sets(rules);
        by(&one).min(by(&other))
    }

    /// Returns the index of the last entry that a majority stores. `matched` returns the match index of a
    /// node. Copies on the nodes in `extra_voters` count as well; this list is empty unless a simulator has
    /// switched off a rule.
    pub(crate) fn committed(
        &self,
        matched: impl Fn(NodeId) -> Index,
        needs: fn(usize) -> usize,
        extra_voters: &[NodeId],
        rules: &Rules,
    ) -> Index {
        if !extra_voters.is_empty() {
            let counted: Vec<_> = self
                .voters
                .iter()
                .chain(extra_voters)
                .copied()
                .map(matched)
                .collect();
            return quorum::reached_by(needs(self.voters.len()), counted.into_iter(), Index(u64::MAX));
        }
        self.reached(matched, Index(u64::MAX), needs, rules)
    }

    /// Returns when this node last heard from a majority. `heard` returns when it last heard from a voter.
    pub(crate) fn heard_since(&self, heard: impl Fn(NodeId) -> Instant, rules: &Rules) -> Instant {
        self.reached(heard, Instant(u64::MAX), quorum::majority, rules)
    }

    /// Returns the latest round of heartbeats that a majority has answered.
    pub(crate) fn round_reached(&self, answered: impl Fn(NodeId) -> Round, rules: &Rules) -> Round {
        self.reached(answered, Round(u64::MAX), quorum::majority, rules)
    }

    /// Returns the time until which a majority has promised not to vote for another node, or `None` if there
    /// is no such majority.
    pub(crate) fn promised_until(
        &self,
        promised: impl Fn(NodeId) -> Option<Instant>,
        rules: &Rules,
    ) -> Option<Instant> {
        self.reached(promised, Some(Instant(u64::MAX)), quorum::majority, rules)
    }

    /// Encodes the configuration as the payload of an entry: a version byte, a flag for `auto_leave`, and
    /// four lists. Each list starts with its length in one byte, followed by four bytes per node id,
    /// little-endian.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let lists = [&self.voters, &self.outgoing, &self.learners, &self.learners_next];
        let mut bytes = Vec::with_capacity(6 + 4 * lists.iter().map(|list| list.len()).sum::<usize>());
        bytes.extend([ENCODING_VERSION, u8::from(self.auto_leave)]);
        for list in lists {
            bytes.push(u8::try_from(list.len()).unwrap_or(u8::MAX));
            bytes.extend(list.iter().flat_map(|node| node.0.to_le_bytes()));
        }
        bytes
    }

    /// Decodes the output of [`Configuration::encode`].
    ///
    /// # Errors
    /// The bytes are not an encoded configuration, or not a valid one.
    pub fn decode(bytes: &[u8]) -> Result<Self, ConfigurationError> {
        let unreadable = ConfigurationError::Unreadable { bytes: bytes.len() };
        let [ENCODING_VERSION, auto_leave @ (0 | 1), lists @ ..] = bytes else {
            return Err(unreadable);
        };
        let mut rest = lists;
        let mut list = || {
            let (length, after) = rest.split_first()?;
            let (nodes, after) = after.split_at_checked(usize::from(*length) * 4)?;
            rest = after;
            Some(
                nodes
                    .chunks_exact(4)
                    .map(|node| NodeId(u32::from_le_bytes([node[0], node[1], node[2], node[3]]))),
            )
        };
        let mut parts = Parts {
            auto_leave: *auto_leave == 1,
            ..Parts::default()
        };
        for part in [
            &mut parts.voters,
            &mut parts.outgoing,
            &mut parts.learners,
            &mut parts.learners_next,
        ] {
            part.extend(list().ok_or(unreadable)?);
        }
        if !rest.is_empty() {
            return Err(unreadable);
        }
        Self::from_parts(parts)
    }
}

const ENCODING_VERSION: u8 = 1;

impl ClusterId {
    /// Derives a cluster id from the initial members, for [`crate::Config::cluster`]. Nodes that were started
    /// with different initial members then refuse each other's messages.
    ///
    /// Compute it once, when the cluster starts, and store it: the members may change, but the id must not. A
    /// node that joins later gets the stored id.
    ///
    /// ```
    /// use raftarium_core::{ClusterId, Config, Configuration, NodeId};
    ///
    /// let first = Configuration::of([1, 2, 3].map(NodeId))?;
    /// let mut config = Config::new(NodeId(1), 7);
    /// config.cluster = ClusterId::founded_by(&first);
    /// assert_ne!(config.cluster, ClusterId::founded_by(&Configuration::of([NodeId(1)])?));
    /// # Ok::<(), raftarium_core::ConfigurationError>(())
    /// ```
    #[must_use]
    pub fn founded_by(first: &Configuration) -> Self {
        let lists = [
            &first.voters,
            &first.outgoing,
            &first.learners,
            &first.learners_next,
        ];
        let members = lists.into_iter().fold(CLUSTER_ID_SALT, |id, list| {
            let counted = mix(id, list.len() as u64);
            list.iter().fold(counted, |id, node| mix(id, u64::from(node.0)))
        });
        // 0 and 1 are reserved for ids that people choose, such as the default in `Config::new`.
        #[allow(clippy::cast_possible_truncation, reason = "any 32 of the bits will do")]
        Self((members as u32).max(2))
    }
}

/// The seed for `mix`, used only for cluster ids.
const CLUSTER_ID_SALT: u64 = 0x666f_756e_6465_6472;

impl TryFrom<Parts> for Configuration {
    type Error = ConfigurationError;

    fn try_from(parts: Parts) -> Result<Self, ConfigurationError> {
        Self::from_parts(parts)
    }
}

impl From<Configuration> for Parts {
    fn from(configuration: Configuration) -> Self {
        let Configuration {
            voters,
            outgoing,
            learners,
            learners_next,
            auto_leave,
        } = configuration;
        Self {
            voters,
            outgoing,
            learners,
            learners_next,
            auto_leave,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Without voters, every entry would count as committed.
    #[test]
    fn configuration_without_any_voter_is_refused() {
        assert_eq!(Configuration::of([]), Err(ConfigurationError::NoVoters));
    }

    #[test]
    fn configuration_with_node_zero_or_duplicates_is_refused() {
        assert_eq!(
            Configuration::of([NodeId(1), NodeId(0)]),
            Err(ConfigurationError::NodeZero)
        );
        let twice = Configuration::of([NodeId(2), NodeId(1), NodeId(2)]);
        assert_eq!(twice, Err(ConfigurationError::Twice { node: NodeId(2) }));
        let many = Configuration::of((1..=256).map(NodeId));
        assert_eq!(
            many,
            Err(ConfigurationError::TooMany {
                members: 256,
                most: 255
            })
        );
    }

    fn nodes(ids: &[u32]) -> Vec<NodeId> {
        ids.iter().copied().map(NodeId).collect()
    }

    fn committed(configuration: &Configuration, held: impl Fn(NodeId) -> Index) -> Index {
        configuration.committed(held, quorum::majority, &[], &Rules::ALL)
    }

    fn vote_result(configuration: &Configuration, vote: impl Fn(NodeId) -> Option<bool>) -> VoteResult {
        configuration.vote_result(vote, quorum::majority, &Rules::ALL)
    }

    fn joint(voters: &[u32], outgoing: &[u32]) -> Configuration {
        let parts = Parts {
            voters: nodes(voters),
            outgoing: nodes(outgoing),
            ..Parts::default()
        };
        Configuration::from_parts(parts).unwrap()
    }

    #[test]
    fn joint_configuration_needs_majority_of_both_sets() {
        let configuration = joint(&[1, 2, 3], &[3, 4, 5]);
        let held = |index: u64, by: &'static [u32]| {
            move |node: NodeId| {
                if by.contains(&node.0) {
                    Index(index)
                } else {
                    Index(0)
                }
            }
        };
        assert_eq!(committed(&configuration, held(7, &[1, 2, 3])), Index(0));
        assert_eq!(committed(&configuration, held(7, &[1, 3, 4])), Index(7));
        let vote = |by: &'static [u32]| move |node: NodeId| Some(by.contains(&node.0));
        assert_eq!(vote_result(&configuration, vote(&[1, 2, 3])), VoteResult::Lost);
        assert_eq!(vote_result(&configuration, vote(&[2, 3, 5])), VoteResult::Won);
    }

    #[test]
    fn configuration_with_inconsistent_member_lists_is_refused() {
        let parts = |voters: &[u32], outgoing: &[u32], learners: &[u32], next: &[u32]| Parts {
            voters: nodes(voters),
            outgoing: nodes(outgoing),
            learners: nodes(learners),
            learners_next: nodes(next),
            auto_leave: false,
        };
        let refused = |parts| Configuration::from_parts(parts).unwrap_err();
        assert_eq!(
            refused(parts(&[1], &[], &[1], &[])),
            ConfigurationError::LearnerVotes { node: NodeId(1) }
        );
        assert_eq!(
            refused(parts(&[1], &[2], &[2], &[])),
            ConfigurationError::LearnerVotes { node: NodeId(2) }
        );
        assert_eq!(
            refused(parts(&[1], &[], &[], &[2])),
            ConfigurationError::NotOutgoing { node: NodeId(2) }
        );
        assert_eq!(
            refused(parts(&[1], &[1], &[], &[1])),
            ConfigurationError::NotOutgoing { node: NodeId(1) }
        );
        let left = Parts {
            auto_leave: true,
            ..parts(&[1], &[], &[], &[])
        };
        assert_eq!(refused(left), ConfigurationError::NotJoint);
    }

    #[test]
    fn configuration_with_missing_or_extra_bytes_cannot_be_decoded() {
        let parts = Parts {
            voters: nodes(&[1, 2, 70_000]),
            outgoing: nodes(&[2, 3]),
            learners: nodes(&[9]),
            learners_next: nodes(&[3]),
            auto_leave: true,
        };
        let configuration = Configuration::from_parts(parts).unwrap();
        let bytes = configuration.encode();
        assert_eq!(Configuration::decode(&bytes), Ok(configuration));
        for length in 0..bytes.len() {
            assert!(Configuration::decode(&bytes[..length]).is_err());
        }
        let longer = [&bytes[..], &[0]].concat();
        assert_eq!(
            Configuration::decode(&longer),
            Err(ConfigurationError::Unreadable { bytes: longer.len() })
        );
    }
}
