//! Throttling: a leader limits the number of bytes in uncommitted commands.

use crate::support::*;
use proptest::prelude::*;
use proptest::test_runner::{RngAlgorithm, TestRng, TestRunner};
use raftarium_core::{Index, Input, NodeId, ProposeError, Role};
use std::cell::Cell;

const NODES: [NodeId; 3] = [N1, N2, N3];

#[derive(Clone, Copy, Debug)]
enum Step {
    Propose { node: usize, bytes: usize },
    Deliver(u8),
    Lose(u8),
    Campaign(usize),
    Heartbeats(usize),
    Restart(usize),
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let one = prop_oneof![
        8 => (0..3_usize, 0..9_usize).prop_map(|(node, bytes)| Step::Propose { node, bytes }),
        8 => (1..6_u8).prop_map(Step::Deliver),
        2 => (1..6_u8).prop_map(Step::Lose),
        1 => (0..3_usize).prop_map(Step::Campaign),
        2 => (0..3_usize).prop_map(Step::Heartbeats),
        1 => (0..3_usize).prop_map(Step::Restart),
    ];
    proptest::collection::vec(one, 20..120)
}

/// Returns the total size of the uncommitted commands in a node's log, in bytes.
fn count_uncommitted_bytes(cluster: &Cluster, node: NodeId) -> u64 {
    let log = cluster.nodes[&node].log();
    let open = cluster.commit_index(node) + 1..=log.last().index.0;
    let commands = open.map(|index| command(log.get(Index(index)).unwrap()));
    commands
        .map(|command| command.map_or(0, |bytes| bytes.len() as u64))
        .sum()
}

/// Random runs in which entries are lost, removed and committed. If the leader's byte count had small errors,
/// they would add up until the leader refused all commands.
#[test]
fn uncommitted_bytes_always_equal_size_of_uncommitted_commands() {
    let cases = sweep::cases(300);
    let config = ProptestConfig {
        cases,
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    let mut runner = TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha));
    let throttled = Cell::new(0);
    let result = runner.run(&steps(), |steps| {
        let mut cluster = Cluster::with_config(3, |config| config.uncommitted_bytes_max = 8);
        for step in steps {
            match step {
                Step::Propose { node, bytes } => {
                    let node = NODES[node];
                    let before = count_uncommitted_bytes(&cluster, node);
                    let is_leader = cluster.role(node) == Role::Leader;
                    let result = cluster.propose(node, &"x".repeat(bytes));
                    let fits = before == 0 || before + bytes as u64 <= 8;
                    prop_assert_eq!(result.is_ok(), is_leader && fits);
                    throttled.set(
                        throttled.get() + u32::from(matches!(result, Err(ProposeError::Throttled { .. }))),
                    );
                }
                Step::Deliver(count) => {
                    for _ in 0..count {
                        cluster.deliver_one(|_| true);
                    }
                }
                Step::Lose(count) => {
                    cluster.messages.drain(..cluster.messages.len().min(count.into()));
                }
                Step::Campaign(node) => drop(cluster.input(NODES[node], Input::Campaign)),
                Step::Heartbeats(node) => cluster.run_timers(NODES[node], 50),
                Step::Restart(node) => cluster.restart(NODES[node]),
            }
            for node in NODES {
                prop_assert_eq!(
                    cluster.status(node).uncommitted_bytes,
                    count_uncommitted_bytes(&cluster, node)
                );
            }
        }
        cluster.messages.clear();
        // The network works again, so a node wins an election and commits everything.
        let mut leader = N1;
        for round in 0..60 {
            cluster.run_timers(NODES[round % 3], 50);
            cluster.deliver_all();
            leader = cluster.nodes[&N1].leader().unwrap_or(leader);
        }
        for node in NODES {
            prop_assert_eq!(cluster.status(node).uncommitted_bytes, 0);
        }
        prop_assert!(cluster.propose(leader, &"x".repeat(30)).is_ok());
        Ok(())
    });
    result.unwrap();
    assert!(
        throttled.get() > cases / 5,
        "the runs should reach the limit often: {throttled:?}"
    );
}

#[test]
fn leader_refuses_commands_while_too_many_bytes_are_uncommitted() {
    let mut cluster = Cluster::with_config(3, |config| config.uncommitted_bytes_max = 10);
    cluster.elect(N1);
    cluster.propose(N1, "123456").unwrap();
    assert_eq!(
        cluster.propose(N1, "12345"),
        Err(ProposeError::Throttled {
            uncommitted: 6,
            most: 10
        })
    );
    cluster.propose(N1, "1234").unwrap();
    cluster.deliver_all();
    assert!(
        cluster.propose(N1, "longer than ten bytes").is_ok(),
        "a single command should be accepted even if it exceeds the limit"
    );
}
