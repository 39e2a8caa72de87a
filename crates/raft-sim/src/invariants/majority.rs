//! Check for a majority of the voters. A joint configuration needs a majority in each of its two sets of
//! voters (§6).

use raft::{Configuration, NodeId};

/// Returns `None` if `holds` is true for a majority of the voters. If not, returns the number of voters for
/// which it is true, and the number needed. In a joint configuration, these numbers are for the first set of
/// voters that has no majority.
pub(super) fn missing_majority(
    configuration: &Configuration,
    holds: impl Fn(NodeId) -> bool,
) -> Option<(u32, u32)> {
    let count = |length: usize| u32::try_from(length).unwrap_or(u32::MAX);
    [configuration.voters(), configuration.outgoing()]
        .into_iter()
        .filter(|voters| !voters.is_empty())
        .map(|voters| {
            let holders = voters.iter().filter(|voter| holds(**voter)).count();
            (count(holders), count(voters.len()) / 2 + 1)
        })
        .find(|(holders, needed)| holders < needed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::ConfigurationParts;

    #[test]
    fn majority_is_more_than_half() {
        let of = |voters: u32, holders: u32| {
            let configuration = Configuration::of((1..=voters).map(NodeId)).unwrap();
            missing_majority(&configuration, |voter| voter.0 <= holders)
        };
        for (voters, majority) in [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3)] {
            assert_eq!(of(voters, majority), None);
            assert_eq!(of(voters, majority - 1), Some((majority - 1, majority)));
        }
    }

    #[test]
    fn joint_configuration_needs_both_majorities() {
        let joint = Configuration::from_parts(ConfigurationParts {
            voters: [1, 2, 3].map(NodeId).to_vec(),
            outgoing: [3, 4, 5].map(NodeId).to_vec(),
            ..ConfigurationParts::default()
        })
        .unwrap();
        let of = |holders: &[u32]| missing_majority(&joint, |voter| holders.contains(&voter.0));
        assert_eq!(of(&[1, 3, 4]), None);
        assert_eq!(of(&[1, 2, 3]), Some((1, 2)));
        assert_eq!(of(&[3, 4, 5]), Some((1, 2)));
    }
}
