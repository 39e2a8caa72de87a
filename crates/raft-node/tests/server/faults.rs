//! Tests the server during failures: increments must not run twice, a replaced leader must not answer reads,
//! and the server must report changes that a watch has missed, and nodes whose data differ.

use crate::differ_at_node_3;
use crate::support::{Client, Cluster, Connection, Servers, timeouts, wait_until};
use raft::Config;
use raft_node::NodeId;
use raft_node::server::Settings;
use std::time::{Duration, Instant};

fn long_timeouts(config: &mut Config) {
    timeouts::set(config, 60_000);
}

#[test]
fn increment_with_an_unknown_outcome_is_reported_and_not_repeated() {
    let cluster = Servers::start(|settings| settings.limit = Duration::from_millis(300));
    wait_until(|| {
        cluster
            .nodes
            .iter()
            .all(|node| node.cluster_version() == raft_node::kv::VERSION)
    });
    let [_, cut, other] = cluster.leader_and_others();
    let mut client = cluster.redis(cut);
    assert_eq!(client.ask_until_known("SET x 0"), "+OK");
    // The node can send but not receive. So its commands are committed, but it does not learn the outcome.
    cluster.cut_incoming(cut);
    let mut client_with_id = cluster.redis(cut);
    client_with_id.send("ONCE order-42 INCR y");
    client.send_all(&["INCR x", "INCR x"]);
    for answer in [client_with_id.answer(), client.answer(), client.answer()] {
        assert!(answer.starts_with("-UNKNOWN"), "{answer}");
    }
    // A command with an id can be repeated safely, because it runs only once.
    assert_eq!(cluster.redis(other).ask_until_known("ONCE order-42 INCR y"), ":1");
    cluster.reconnect(cut);
    wait_until(|| client.ask("MGET x y") == "2|1");
    assert_eq!(cluster.redis(other).ask_until_known("MGET x y"), "2|1");
}

#[test]
fn replaced_leader_never_returns_stale_data() {
    let cluster = Servers::start(|settings| settings.limit = Duration::from_millis(300));
    let [old, other, _] = cluster.leader_and_others();
    // With these long timeouts, the old leader does not step down during the test. It can find out that it
    // was replaced only by asking a majority before each read.
    cluster.nodes[old].reconfigure(long_timeouts).wait().unwrap();
    let (mut client, mut writer) = (cluster.redis(old), cluster.redis(other));
    assert_eq!(client.ask_until_known("SET x old"), "+OK");
    cluster.cut_off(old);
    wait_until(|| writer.ask("SET x new") == "+OK");
    let answer = client.ask("GET x");
    assert!(answer.starts_with("-TRYAGAIN no leader is known"), "{answer}");
    cluster.http(old, "GET /v1/keys/x").assert_status(503);
    cluster.reconnect(old);
    wait_until(|| !client.ask("GET x").starts_with('-'));
    assert_eq!(client.ask_until_known("GET x"), "new");
}

#[test]
fn node_without_a_leader_is_alive_but_not_ready() {
    let cluster = Servers::start(|_| {});
    let [_, cut, _] = cluster.leader_and_others();
    let status = |path: &str| cluster.http(cut, &format!("GET {path}")).status;
    wait_until(|| status("/readyz") == 200);
    cluster.cut_off(cut);
    wait_until(|| status("/readyz") == 503);
    assert_eq!(status("/livez"), 200);
    assert_eq!(status("/v1/cluster"), 200);
    cluster.reconnect(cut);
    wait_until(|| status("/readyz") == 200);
}

#[test]
fn difference_between_the_data_of_nodes_is_reported() {
    let compare_often = |settings: &mut Settings| settings.compare_every = Duration::ZERO;
    let cluster = Servers::start_with(compare_often, differ_at_node_3);
    let mut client = cluster.redis(0);
    let state = |node| cluster.http(node, "GET /v1/cluster").text;
    // Each follower compares its data with that of the leader. A leader whose data differs hands over.
    wait_until(|| {
        let [leader, ..] = cluster.leader_and_others();
        let _ = cluster.nodes[leader].transfer_leadership(NodeId(1)).wait();
        leader == 0
    });
    let (agreeing_node, differing_node) = (1, 2);
    wait_until(|| {
        client.ask("INCR x");
        let differs = state(differing_node);
        differs.contains(r#""differs":{"entry":"#) && differs.contains(r#""node":1}"#)
    });
    assert!(
        state(agreeing_node).contains(r#""differs":null"#),
        "{}",
        state(agreeing_node)
    );
    let metrics = cluster.http(differing_node, "GET /metrics");
    metrics.assert_contains("raft_data_differs 1\n");
    client.ask("DEL only-here");
    wait_until(|| {
        client.ask("INCR x");
        state(differing_node).contains(r#""differs":null"#)
    });
}

#[test]
fn request_with_an_id_is_sent_again_when_the_leader_is_lost() {
    let cluster = Servers::start(|_| {});
    let [leader, other, third] = cluster.leader_and_others();
    let mut client = cluster.redis(other);
    assert_eq!(client.ask("ONCE 1 INCR x"), ":1");
    // The other nodes do not know yet that the leader is gone, so they first forward the following requests
    // to it.
    cluster.cut_off(leader);
    client.send("ONCE 2 INCR x");
    let put = "PUT /v1/keys/y\nIf-None-Match: *\nIdempotency-Key: 3\n\n5";
    cluster.http(third, put).assert_status(204);
    assert_eq!(client.answer(), ":2");
    assert_eq!(client.ask("MGET x y"), "2|5");
}

#[test]
fn watch_warns_about_lost_changes_after_restart_from_snapshot() {
    let (mut cluster, id) = (
        Cluster::new(1).with(|options| options.kept_entries = 0),
        NodeId(1),
    );
    let server = cluster.serve(id, |_| {}, |_, _| {});
    cluster.leader();
    let mut client = Client::to(server.redis().unwrap());
    assert_eq!([client.ask("SET x 1"), client.ask("SET x 2")], ["+OK"; 2]);
    cluster[id].take_snapshot().wait().unwrap();
    drop(server);
    cluster.kill(id);

    let server = cluster.serve(id, |_| {}, |_, _| {});
    cluster.leader();
    let address = server.http().unwrap();
    let request = format!("GET /v1/watch HTTP/1.1\nHost: {address}\nLast-Event-ID: 1\n\n");
    let mut watch = Connection::open(address, &request);
    assert_eq!(Client::to(server.redis().unwrap()).ask("SET x 3"), "+OK");
    let text = watch.until(r#""value":"3""#) + &watch.received;
    let (missed, change) = (text.find("event: missed"), text.find("event: change"));
    assert!(
        missed.is_some() && missed < change && !text.contains(r#""value":"2""#),
        "{text}"
    );
}

#[test]
fn requests_without_a_time_limit_wait_until_there_is_a_leader() {
    let cluster = Servers::start(|settings| settings.limit = Duration::MAX);
    let [_, cut, _] = cluster.leader_and_others();
    cluster.cut_off(cut);
    wait_until(|| cluster.nodes[cut].status().wait().unwrap().leader.is_none());
    let mut client = cluster.redis(cut);
    client.send_all(&["SET x 1", "GET x"]);
    cluster.reconnect(cut);
    assert_eq!([client.answer(), client.answer()], ["+OK", "1"]);
}

/// The writes are all submitted before the first one times out.
#[test]
fn pipelined_writes_with_an_unknown_outcome_share_one_time_limit() {
    let cluster = Servers::start(|settings| settings.limit = Duration::from_secs(1));
    let [leader, ..] = cluster.leader_and_others();
    let mut client = cluster.redis(leader);
    wait_until(|| client.ask("SET x 0") == "+OK");
    // The leader does not step down, which would fail the writes that it has not appended yet.
    cluster.nodes[leader].reconfigure(long_timeouts).wait().unwrap();
    cluster.cut_off(leader);
    // One limit for each write would exceed the client's read timeout.
    client.send_all(&["INCR x"; 100]);
    for _ in 0..100 {
        let answer = client.answer();
        assert!(
            answer.starts_with("-UNKNOWN") || answer.starts_with("-TRYAGAIN"),
            "{answer}"
        );
    }
}

#[test]
fn pipeline_longer_than_the_read_buffer_waits_for_a_leader_only_once() {
    let cluster = Servers::start(|settings| settings.limit = Duration::from_secs(1));
    let [_, cut, _] = cluster.leader_and_others();
    cluster.cut_off(cut);
    wait_until(|| cluster.nodes[cut].status().wait().unwrap().leader.is_none());
    let mut client = cluster.redis(cut);
    let (started, get) = (Instant::now(), format!("GET {}", "x".repeat(8_000)));
    client.send_all(&[get.as_str(); 250]);
    for answered in 0..250 {
        assert!(client.answer().starts_with("-TRYAGAIN no leader is known"));
        assert!(
            started.elapsed() < Duration::from_secs(20),
            "only {answered} commands were answered"
        );
    }
}
