//! Initial members: nodes detect that they were started with different lists of initial members.
//!
//! Without this check, nodes with different lists could elect separate leaders and commit different entries.

use crate::support::*;
use raftarium_core::{
    ClusterId, Config, Configuration, Envelope, HaltReason, Input, InputError, Instant, LogId, Message, Node,
    NodeId, Output, Recovered, Role,
};

fn members(nodes: &[u32]) -> Configuration {
    Configuration::of(nodes.iter().copied().map(NodeId)).unwrap()
}

/// Returns three nodes. N1 was started with itself as the only member, is leader of term 1 and has committed
/// an entry. N2 and N3 were started with all three nodes as members.
fn n1_leads_alone() -> Cluster {
    let mut cluster = Cluster::of(3);
    let mut config = Config::new(N1, 7);
    (config.pre_vote, config.check_quorum) = (false, false);
    let alone = Recovered::fresh(members(&[1]));
    cluster
        .nodes
        .insert(N1, Node::recover(config, alone, cluster.now).unwrap());
    cluster.campaign(N1);
    assert_eq!((cluster.role(N1), cluster.commit_index(N1)), (Role::Leader, 1));
    cluster
}

/// Makes N2 leader with the vote of N3. The messages from N2 to N1 stay in flight.
fn elect_n2(cluster: &mut Cluster) {
    cluster.campaign(N2);
    cluster.deliver(not(sent_to(N1)));
    assert_eq!((cluster.role(N2), cluster.commit_index(N2)), (Role::Leader, 1));
}

const HALTED: Option<HaltReason> = Some(HaltReason::OtherFirstMembers { leader: N2 });

#[test]
fn leader_halts_if_non_member_leads_same_term() {
    let mut cluster = n1_leads_alone();
    elect_n2(&mut cluster);
    cluster.drop_messages(|envelope| matches!(envelope.message, Message::RequestVote { .. }));
    assert!(cluster.deliver_one(sent_to(N1)));
    assert_eq!(cluster.nodes[&N1].halted(), HALTED);
    assert_eq!(
        HALTED.unwrap().to_string(),
        "node 2 leads too, and is not a member here: the nodes were started with different first members, and both \
         parts may have committed entries"
    );
}

#[test]
fn node_halts_if_non_member_tries_to_overwrite_committed_entry() {
    let mut cluster = n1_leads_alone();
    cluster.disks_are_instant = false;
    cluster.inject(N2, N1, 3, append(LogId::ZERO, &[3], 1));
    assert_eq!(cluster.nodes[&N1].halted(), HALTED);
}

#[test]
fn follower_halts_if_second_leader_of_its_term_is_non_member() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N2, N1, 1, heartbeat(0));
    cluster.inject(N4, N1, 1, heartbeat(0));
    let leader = N4;
    assert_eq!(
        cluster.nodes[&N1].halted(),
        Some(HaltReason::OtherFirstMembers { leader })
    );
}

/// Dissertation §4.1: the leader may be a new member that this node does not know yet.
#[test]
fn follower_accepts_leader_that_is_not_yet_in_its_configuration() {
    let mut cluster = Cluster::of(3);
    cluster.inject(N4, N1, 1, append(LogId::ZERO, &[1], 1));
    assert_eq!((cluster.nodes[&N1].halted(), cluster.commit_index(N1)), (None, 1));
    assert_eq!(cluster.nodes[&N1].log().last(), log_id(1, 1));
}

/// Returns the first message that `node` sends when it starts an election. `first` contains its initial
/// members.
fn first_message_of_campaign(first: &[u32], node: NodeId) -> Envelope {
    let mut config = Config::new(node, 7);
    config.cluster = ClusterId::founded_by(&members(first));
    let mut node = Node::recover(config, Recovered::fresh(members(first)), Instant::ZERO).unwrap();
    node.handle(Instant::ZERO, Input::Campaign).unwrap();
    loop {
        if let (Output::Send(envelope), _) = node.poll_output().expect("a pre-vote") {
            return envelope;
        }
    }
}

#[test]
fn node_refuses_messages_from_node_with_other_initial_members() {
    let mut config = Config::new(N1, 7);
    config.cluster = ClusterId::founded_by(&members(&[1, 2]));
    let fresh = Recovered::fresh(members(&[1, 2]));
    let mut node = Node::recover(config.clone(), fresh, Instant::ZERO).unwrap();
    let other_cluster = first_message_of_campaign(&[1, 2, 3], N2);
    let refused = InputError::ForeignCluster {
        theirs: other_cluster.cluster,
        ours: config.cluster,
    };
    assert_eq!(
        node.handle(Instant::ZERO, Input::Message(other_cluster)),
        Err(refused)
    );
    let same_cluster = first_message_of_campaign(&[2, 1], N2);
    assert_eq!(node.handle(Instant::ZERO, Input::Message(same_cluster)), Ok(()));
}

/// Hosts save the cluster id, so every version must compute the same one.
#[test]
fn cluster_id_from_initial_members_is_the_same_in_every_version() {
    assert_eq!(
        ClusterId::founded_by(&members(&[1, 2, 3])),
        ClusterId(2_153_042_721)
    );
    assert_eq!(
        ClusterId::founded_by(&members(&[3, 2, 1])),
        ClusterId(2_153_042_721)
    );
}
