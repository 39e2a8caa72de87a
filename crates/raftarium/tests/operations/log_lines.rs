//! Tests what a node's log tells an operator.

use crate::{Cluster, assert_done};
use std::fs;

/// Waits until node 1 has logged a text. Returns how often it has done so.
fn expect(cluster: &Cluster, text: &str) -> usize {
    let log = || fs::read_to_string(cluster.folder.join("1.txt")).unwrap();
    cluster.wait_for(text, || log().contains(text));
    log().matches(text).count()
}

#[test]
fn lone_node_logs_whom_it_waits_for_and_why() {
    let mut cluster = Cluster::described("log-alone", 3, "");
    cluster.start_node(1);
    for line in [
        "warning: has not reached node 2 yet: ",
        "warning: is waiting for a majority of nodes 1, 2, 3; no contact with: 2, 3",
    ] {
        assert_eq!(expect(&cluster, line), 1, "{}", cluster.reports());
    }
}

#[test]
fn node_logs_lost_peers_snapshots_and_member_changes() {
    let mut cluster = Cluster::start("log-events", 3);
    cluster.wait_for("node 1 to lead", || {
        cluster.run("transfer 1").err.contains("leads already")
    });
    cluster.wait_for("node 1 to know node 3", || {
        cluster.run_offline("log node-1").out.contains("node 3 is at ")
    });
    cluster.kill(3);
    expect(&cluster, "warning: has lost contact with node 3");
    cluster.start_node(3);
    expect(&cluster, "is in contact with node 3");
    assert_done(&cluster.run("snapshot 1"));
    expect(&cluster, "saved a snapshot up to entry ");
    cluster.wait_for("the removal", || {
        let removed = cluster.run("members remove 3");
        removed.status == Some(0) || removed.err.contains("node 3 is not a member")
    });
    expect(&cluster, "the members have changed: voters 1, 2; learners none");
}
