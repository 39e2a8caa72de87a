//! The copies that a leader counts towards a commit, in one set of voters or in both sets of a joint
//! configuration.

use raft_sim::{Index, NodeId, NodeView, Role, Running};

/// The two sets of voters of a joint configuration, which decide together (§6).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Joint {
    /// The index of the next entry to commit, or of the last entry if all are committed. `None` without a
    /// leader.
    pub entry: Option<u64>,
    /// The voters before the change.
    pub old: Quorum,
    /// The voters after the change.
    pub new: Quorum,
}

/// A set of voters, with the number of them that store the entry `Joint::entry`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quorum {
    /// The voters, sorted by id.
    pub voters: Vec<NodeId>,
    /// The number of voters that store the entry, according to the leader. 0 without a leader.
    pub have: usize,
    /// The number of voters that must store the entry.
    pub needed: usize,
}

/// Returns true if a voter's disk stores an entry, according to the leader.
pub(crate) fn stores(leader: &NodeView, voter: NodeId, entry: Index) -> bool {
    let status = &leader.status;
    if voter == leader.id {
        return status.durable >= entry;
    }
    let mut known = status.progress.iter();
    known.any(|progress| progress.peer == voter && progress.matched >= entry)
}

/// The number of disks that store the next entry that a leader will commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReplicaCount {
    /// The index of that entry.
    pub entry: u64,
    /// The number of disks that store the entry, according to the leader.
    pub stored: usize,
    /// The number of disks that must store the entry before it is committed.
    pub needed: usize,
}

impl ReplicaCount {
    /// Counts the disks that store an entry. Returns `None` if the node is not leader or has no such entry.
    pub(crate) fn by(node: &NodeView, entry: Index) -> Option<Self> {
        let status = &node.status;
        let leads = node.running != Running::Stopped && status.role == Role::Leader;
        if !leads || entry > status.last.index {
            return None;
        }
        let voters = status.configuration.voters();
        let stored = voters.iter().filter(|voter| stores(node, **voter, entry));
        Some(Self {
            entry: entry.0,
            stored: stored.count(),
            needed: voters.len() / 2 + 1,
        })
    }
}

impl Joint {
    /// Returns the two sets of voters if the configuration of `authority_node` is joint.
    pub fn of(authority_node: &NodeView) -> Option<Self> {
        let status = &authority_node.status;
        if !status.configuration.is_joint() {
            return None;
        }
        let leads = authority_node.running == Running::Running && status.role == Role::Leader;
        let entry = Index((status.commit.0 + 1).min(status.last.index.0));
        let has = |voter: &NodeId| stores(authority_node, *voter, entry);
        let quorum = |voters: &[NodeId]| Quorum {
            voters: voters.to_vec(),
            have: voters.iter().filter(|voter| leads && has(voter)).count(),
            needed: voters.len() / 2 + 1,
        };
        Some(Self {
            entry: leads.then_some(entry.0),
            old: quorum(status.configuration.outgoing()),
            new: quorum(status.configuration.voters()),
        })
    }
}

#[cfg(test)]
mod tests {
    use crate::stage::scene::{DisplayOptions, Fact, Membership, Motion, Scene};
    use raft_sim::raft::{Change, Step, Transition};
    use raft_sim::{Action, Cluster, Instant, Micros, NodeId, Settings};

    const OPTIONS: DisplayOptions = DisplayOptions {
        motion: Motion::Smooth,
        fade: Micros(10_000),
    };

    fn changed(steps: Vec<Step>, transition: Transition) -> (Cluster, NodeId) {
        let settings = Settings {
            nodes: 3,
            ..Settings::plain()
        };
        let mut cluster = Cluster::new(settings, 7).unwrap();
        cluster.run_until(Instant(1_000_000));
        let node = cluster.leader().unwrap();
        cluster.act(Action::AddNode).unwrap();
        cluster.act(Action::AddNode).unwrap();
        let change = Change::Steps { steps, transition };
        cluster.act(Action::ChangeMembers { node, change }).unwrap();
        (cluster, node)
    }

    #[test]
    fn added_node_is_not_a_member_until_membership_changes() {
        let (mut cluster, _) = changed(vec![Step::AddLearner(NodeId(4))], Transition::Auto);
        cluster.run_until(Instant(2_000_000));
        let scene = Scene::at(&cluster, OPTIONS);
        let memberships: Vec<_> = scene.nodes.iter().map(|node| node.membership).collect();
        let [voter, learner, outside] = [Membership::Voter, Membership::Learner, Membership::Outside];
        assert_eq!(memberships, [voter, voter, voter, learner, outside]);
        assert_eq!(
            (scene.nodes[3].fact, scene.nodes[4].fact),
            (Fact::Learner, Fact::Outside)
        );
        assert_eq!(scene.joint, None);
    }

    /// Joint configurations are described in §6 of the paper.
    #[test]
    fn joint_configuration_counts_stored_copies_in_both_voter_sets() {
        let others = |leader: NodeId| (1..=3).map(NodeId).find(|node| *node != leader);
        let steps = |gone| {
            vec![
                Step::AddVoter(NodeId(4)),
                Step::AddVoter(NodeId(5)),
                Step::Remove(gone),
            ]
        };
        let gone = others(changed(Vec::from([Step::AddLearner(NodeId(4))]), Transition::Auto).1).unwrap();
        let (mut cluster, leader) = changed(steps(gone), Transition::Joint { auto_leave: false });
        let joint = Scene::at(&cluster, OPTIONS).joint.unwrap();
        assert_eq!(joint.old.voters, [1, 2, 3].map(NodeId));
        assert!(joint.new.voters.contains(&NodeId(4)) && !joint.new.voters.contains(&gone));
        assert_eq!((joint.old.needed, joint.new.needed), (2, 3));
        assert_eq!((joint.old.have, joint.new.have), (0, 0), "nobody has flushed it");
        cluster.run_until(Instant(2_000_000));
        let joint = Scene::at(&cluster, OPTIONS).joint.unwrap();
        assert_eq!((joint.old.have, joint.new.have), (3, 4), "{leader:?} {joint:?}");
    }
}
