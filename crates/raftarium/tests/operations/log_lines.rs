//! Tests what a node's log tells an operator.

use crate::{Cluster, agent, assert_done};
use std::io::Write;
use std::net::TcpStream;

/// Waits until node 1 has logged a text. Returns how often it has done so.
fn expect(cluster: &Cluster, text: &str) -> usize {
    cluster.wait_for_log(&[1], text);
    cluster.node_log(1).matches(text).count()
}

#[test]
fn lone_node_logs_whom_it_waits_for_and_why() {
    let mut cluster = Cluster::start("log-alone", 3);
    (1..=3).for_each(|node| cluster.kill(node));
    cluster.start_node(1);
    for line in [
        "warning: has not reached node 2 yet: ",
        "warning: is waiting for a majority of nodes 1, 2, 3; no contact with: 2, 3",
    ] {
        assert_eq!(expect(&cluster, line), 1, "{}", cluster.node_logs());
    }
}

#[test]
fn node_counts_the_writes_that_it_drops_and_logs_the_first() {
    let mut cluster = Cluster::configured("log-dropped", 3, "");
    cluster.start_node(1);
    let [_, redis, http] = cluster.ports[0];
    let metrics = || {
        let response = agent().get(format!("http://127.0.0.1:{http}/metrics")).call();
        response.map_or(String::new(), |response| {
            response.into_body().read_to_string().unwrap()
        })
    };
    cluster.wait_for("the metrics", || {
        metrics().contains("\nraft_dropped_writes_total 0\n")
    });
    for _ in 0..3 {
        let mut client = TcpStream::connect(("127.0.0.1", redis)).unwrap();
        client.write_all(b"SET x 1\r\n").unwrap();
    }
    cluster.wait_for("the count", || {
        metrics().contains("\nraft_dropped_writes_total 3\n")
    });
    assert_eq!(expect(&cluster, "warning: has dropped a write "), 1);
}

#[test]
fn every_line_begins_with_the_date() {
    let mut cluster = Cluster::configured("log-date", 1, "");
    cluster.start_node(1);
    expect(&cluster, "starts for the first time");
    for line in cluster.node_log(1).lines().take(2) {
        let form = line.replace(|character: char| character.is_ascii_digit(), "0");
        assert!(form.starts_with("0000-00-00T00:00:00.000Z node 0 "), "{line}");
    }
}

#[cfg(unix)]
#[test]
fn node_warns_if_its_name_resolves_to_a_loopback_address() {
    let mut cluster = Cluster::configured("log-loopback", 1, "");
    // Rust takes `127.1` for a name, and the system resolves it without DNS.
    cluster.edit_config(|text| text.replace("raft = \"127.0.0.1", "raft = \"127.1"));
    cluster.edit_config(|text| text.replace("redis = \"127.0.0.1", "redis = \"localhost"));
    cluster.start_node(1);
    expect(&cluster, "starts for the first time");
    let log = cluster.node_log(1);
    assert!(log.contains("warning: 127.1 resolves to 127.0.0.1 "), "{log}");
    assert_eq!(log.matches(" resolves to ").count(), 1, "{log}");
}

#[test]
fn node_logs_lost_peers_snapshots_and_member_changes() {
    let mut cluster = Cluster::start("log-events", 3);
    cluster.make_leader(1);
    cluster.wait_for("node 1 to know node 3", || {
        cluster.run_offline("log node-1").out.contains("node 3 is at ")
    });
    cluster.kill(3);
    expect(&cluster, "warning: has lost contact with node 3");
    cluster.start_node(3);
    expect(&cluster, "is in contact with node 3");
    assert_done(&cluster.run("snapshot 1"));
    expect(&cluster, "saved a snapshot up to entry ");
    cluster.remove_member(3);
    expect(&cluster, "the members have changed: voters 1, 2; learners none");
}

#[test]
fn full_quota_names_the_request_ids_and_is_logged_until_writes_work_again() {
    let mut cluster = Cluster::configured("log-quota", 1, "quota_mib = 1\n");
    cluster.start_node(1);
    let memory = || cluster.ask(1, "info memory").unwrap_or_default();
    let value = "x".repeat(400_000);
    let run = |line: &str| {
        let ran = cluster.run_with("shell", &format!("{line}\n"));
        ran.out + &ran.err
    };
    cluster.wait_for("the quota", || {
        cluster.run_offline("log node-1").out.contains("SET-QUOTA") && cluster.ask(1, "dbsize").is_some()
    });
    // The reply that is kept for this id contains the value.
    run(&format!("set x {value}\nonce large getdel x\nset y {value}"));
    let ids = "of them by the ids of ONCE and Idempotency-Key, which stay for 24 hours";
    for _ in 0..3 {
        let refusal = run(&format!("set z {value}"));
        assert!(refusal.contains("OOM ") && refusal.contains(ids), "{refusal}");
    }
    assert!(memory().contains("used_memory_ids:40"), "{}", memory());
    expect(&cluster, ids);
    assert_eq!(run(&format!("del y\nset z {value}")), "1\nOK\n");
    assert_eq!(expect(&cluster, "accepts writes again"), 1);
    assert_eq!(
        expect(&cluster, "warning: refuses writes at the store's quota"),
        1
    );
    run("flushall");
    let refusal = run(&format!("set z {value}{value}"));
    assert!(
        refusal.contains(ids) && !refusal.contains("delete keys"),
        "{refusal}"
    );
}
