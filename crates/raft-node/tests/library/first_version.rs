//! Tests the command version with which a cluster begins.

use crate::{FOUNDERS, LIMIT, eventually};
use raft_node::storage::Memory;
use raft_node::transport::Local;
use raft_node::{Command, Frozen, Node, Options, RequestError, StateMachine, begin_with};
use std::io::{self, Read};

/// Answers each command with its version.
struct Versions;

impl StateMachine for Versions {
    fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
        command.version.to_string().into_bytes()
    }

    fn freeze(&self) -> Frozen {
        Box::new(|_| Ok(()))
    }

    fn restore(&mut self, _: &mut dyn Read) -> io::Result<()> {
        Ok(())
    }
}

fn start(network: &Local, position: usize, version: u32, disk: &Memory) -> Node<Versions> {
    let mut options = Options::new(FOUNDERS[position], FOUNDERS);
    options.version = version;
    options.nodes_to_meet.truncate(2);
    Node::start(&options, disk.clone(), network.join(FOUNDERS[position]), Versions).unwrap()
}

fn first_answer(node: &Node<Versions>) -> Vec<u8> {
    eventually(|| node.submit(b"").wait_for(LIMIT).ok())
}

#[test]
fn new_cluster_has_its_version_from_the_first_command_and_refuses_an_older_member() {
    for is_restored in [false, true] {
        let (network, disks) = (Local::new(), FOUNDERS.map(|_| Memory::new()));
        for (id, disk) in FOUNDERS.iter().zip(&disks).filter(|_| is_restored) {
            begin_with(&Options::new(*id, FOUNDERS), disk, Versions).unwrap();
        }
        let nodes = [0, 1].map(|position| start(&network, position, 3, &disks[position]));
        assert_eq!(first_answer(&nodes[0]), b"3");
        let old = start(&network, 2, 2, &disks[2]);
        eventually(|| (old.status().wait().err()).filter(|error| *error == RequestError::Stopped));
        let ended = old.wait().to_string();
        assert!(
            ended.contains("the cluster uses version 3: update this node"),
            "{ended}"
        );
    }
}

#[test]
fn new_cluster_of_two_versions_begins_with_the_lower_one() {
    let network = Local::new();
    let nodes =
        [(0, 3), (1, 2)].map(|(position, version)| start(&network, position, version, &Memory::new()));
    assert!(nodes.iter().all(|node| first_answer(node) == b"2"));
}

#[test]
fn updated_cluster_waits_for_a_member_that_has_never_started() {
    let (network, disks) = (Local::new(), FOUNDERS.map(|_| Memory::new()));
    for version in [1, 3] {
        let nodes = [0, 1].map(|position| start(&network, position, version, &disks[position]));
        assert_eq!(first_answer(&nodes[0]), b"1");
        nodes.iter().for_each(|node| _ = node.kill());
    }
}
