//! Tests the commands with which clients find another node.

use crate::support::{Servers, wait_until};
use raft_node::NodeId;
use std::time::{Duration, Instant};

const GET_MASTER_COMMAND: &str = "SENTINEL get-master-addr-by-name raftarium";

fn cluster() -> Servers {
    Servers::start(|settings| {
        settings.redis_addresses = (1..=3)
            .map(|node| (NodeId(node), format!("[::{node}]:7000")))
            .collect();
    })
}

/// Cuts off the leader, waits until it has stepped down, and returns its position.
fn cut_off_leader(cluster: &Servers) -> usize {
    let old = cluster.leader_and_others()[0];
    cluster.cut_off(old);
    wait_until(|| cluster.redis(old).ask("SENTINEL MASTERS").contains("s_down"));
    old
}

#[test]
fn every_node_names_the_leader_and_the_other_nodes() {
    let cluster = cluster();
    let mut client = cluster.redis(0);
    wait_until(|| client.ask(GET_MASTER_COMMAND) == format!("::{}|7000", cluster.leader_and_others()[0] + 1));
    assert_eq!(
        client.ask("SENTINEL SENTINELS raftarium"),
        "name|::2:7000|ip|::2|port|7000|flags|sentinel|name|::3:7000|ip|::3|port|7000|flags|sentinel"
    );
    assert!(
        client
            .ask("SENTINEL MASTER mymaster")
            .ends_with("its name is raftarium")
    );
    assert!(
        client
            .ask("SUBSCRIBE news")
            .starts_with("-ERR there is no pub/sub")
    );
}

#[test]
fn node_without_other_addresses_names_itself() {
    let cluster = Servers::start(|_| {});
    for (node, server) in cluster.servers.iter().enumerate() {
        let own = format!("127.0.0.1|{}", server.redis().unwrap().port());
        wait_until(|| cluster.redis(node).ask(GET_MASTER_COMMAND) == own);
    }
}

#[test]
fn new_leader_is_announced_and_the_old_one_names_no_master() {
    let cluster = cluster();
    let [_, other, _] = cluster.leader_and_others();
    let (mut by_name, mut by_pattern) = (cluster.redis(other), cluster.redis(other));
    wait_until(|| by_name.ask(GET_MASTER_COMMAND) != "*-1");
    assert_eq!(
        by_name.ask("SUBSCRIBE +switch-master"),
        "subscribe|+switch-master|:1"
    );
    assert_eq!(by_name.ask("PING"), "pong|");
    by_pattern.ask("HELLO 3");
    assert_eq!(by_pattern.ask("PSUBSCRIBE [-+]sl*"), "psubscribe|[-+]sl*|:1");

    // On a busy machine, another node may lead by now.
    let old = cluster.leader_and_others()[0];
    cluster.cut_off(old);
    wait_until(|| cluster.redis(old).ask(GET_MASTER_COMMAND) == "*-1");
    assert!(
        cluster
            .redis(old)
            .ask("SENTINEL MASTERS")
            .contains("|flags|s_down,o_down,master|")
    );
    wait_until(|| cluster.redis((old + 1) % 3).ask("SET x 1") == "+OK");
    cluster.reconnect(old);
    assert!(
        by_name
            .answer()
            .starts_with("message|+switch-master|raftarium ::")
    );
    assert!(
        by_pattern
            .answer()
            .starts_with("pmessage|[-+]sl*|+slave|slave ::")
    );
}

/// Redis's "Sentinel client spec", step 2.
#[test]
fn unknown_master_has_a_null_address() {
    let cluster = cluster();
    let (mut client, question) = (cluster.redis(0), "SENTINEL get-master-addr-by-name mymaster");
    assert_eq!(client.ask(question), "*-1");
    client.ask("HELLO 3");
    assert_eq!(client.ask(question), "_");
}

/// node-redis asks the next sentinel only after an error.
#[test]
fn node_without_a_leader_describes_the_master_with_an_error() {
    let cluster = cluster();
    let old = cut_off_leader(&cluster);
    let answer = cluster.redis(old).ask("SENTINEL MASTER raftarium");
    assert!(answer.starts_with("-MASTERDOWN "), "{answer}");
}

/// node-redis holds back all commands while it asks these questions.
#[test]
fn node_without_a_leader_does_not_delay_a_scan() {
    let cluster = cluster();
    let old = cut_off_leader(&cluster);
    let mut client = cluster.redis(old);
    // One quick scan suffices, because the machine may be busy.
    wait_until(|| {
        let started = Instant::now();
        for question in ["SENTINELS", "MASTER", "REPLICAS"] {
            client.ask(&format!("SENTINEL {question} raftarium"));
        }
        started.elapsed() < Duration::from_secs(1)
    });
}

/// node-redis listens to only one sentinel, which cannot learn of a new leader while it is cut off.
#[test]
fn node_that_stays_without_a_leader_announces_when_the_master_is_down_and_back() {
    let cluster = cluster();
    let old = cluster.leader_and_others()[0];
    let mut client = cluster.redis(old);
    client.ask("PSUBSCRIBE [-+]sdown");
    cluster.cut_off(old);
    let down = client.answer();
    assert!(down.contains("|+sdown|master raftarium ::"), "{down}");
    cluster.reconnect(old);
    assert_eq!(client.answer(), down.replace("|+sdown|", "|-sdown|"));
}

/// Jedis asks for the master once, and then relies on this message.
#[test]
fn client_that_subscribes_without_a_leader_is_notified_of_the_next_one() {
    let cluster = cluster();
    let old = cut_off_leader(&cluster);
    let mut client = cluster.redis(old);
    client.ask("SUBSCRIBE +switch-master");
    cluster.reconnect(old);
    let message = client.answer();
    assert!(
        message.starts_with("message|+switch-master|raftarium ::"),
        "{message}"
    );
}
