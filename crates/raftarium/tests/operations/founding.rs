//! Tests that a cluster is founded once, and that a node of an earlier cluster cannot stop it.

use crate::{Cluster, assert_done};
use std::fs;

fn wipe(cluster: &mut Cluster, node: usize) {
    cluster.kill(node);
    fs::remove_dir_all(cluster.directory.join(format!("node-{node}"))).unwrap();
}

/// Waits until the log of `holder` has the disks of the nodes 1 to 3, and of itself.
fn wait_for_disks(cluster: &Cluster, holder: usize) {
    cluster.wait_for("the announcements", || {
        let log = cluster.run_offline(&format!("log node-{holder}")).out;
        (1..=3).all(|node| log.contains(&format!("node {node} is at ")))
    });
}

/// Returns a running cluster with a key, whose node 4 has joined later.
fn grown_cluster(name: &str) -> Cluster {
    let mut cluster = Cluster::start(name, 3);
    assert_done(&cluster.run("shell set old 1"));
    let added = cluster.add_joining_node_to_config();
    cluster.start_node(added);
    assert_done(&cluster.run("members add 4"));
    cluster.wait_until_ready();
    wait_for_disks(&cluster, added);
    cluster
}

#[test]
fn majority_of_local_nodes_founds_a_new_cluster() {
    let mut cluster = Cluster::configured("founding-local", 5, "");
    for node in 1..=3 {
        cluster.start_node(node);
        cluster.wait_for_log(&[node], "starts for the first time");
    }
    cluster.wait_until_ready();
}

#[test]
fn local_node_that_has_run_without_getting_an_entry_is_not_waited_for() {
    let mut cluster = Cluster::configured("founding-started-once", 5, "");
    cluster.start_node(5);
    cluster.wait_for_log(&[5], "starts for the first time");
    cluster.kill(5);
    (1..=3).for_each(|node| cluster.start_node(node));
    cluster.wait_until_ready();
}

#[test]
fn wiped_nodes_wait_for_the_last_disk_and_halt_when_it_returns() {
    let mut cluster = grown_cluster("founding-wiped");
    cluster.kill(4);
    (1..=3).for_each(|node| wipe(&mut cluster, node));
    cluster.edit_config(|text| text.replace("= 1500", "= 150"));
    (1..=3).for_each(|node| cluster.start_node(node));
    for node in 1..=3 {
        cluster.wait_for_log(&[node], "once it has met all its nodes; no contact with: 4.");
    }
    assert!(
        !cluster.node_logs().contains("leads term"),
        "{}",
        cluster.node_logs()
    );

    let listed = cluster.run("members");
    assert!(
        listed.err.contains("the nodes that answer have no data"),
        "{listed:?}"
    );

    cluster.start_node(4);
    for node in 1..=3 {
        assert_eq!(cluster.exit_status(node), Some(4));
        cluster.wait_for_log(&[node], "meant to be new, node 4 is left over");
    }
}

#[test]
fn leftover_node_is_refused_and_its_number_stays_free() {
    let mut cluster = grown_cluster("founding-leftover");
    cluster.kill(4);
    (1..=3).for_each(|node| wipe(&mut cluster, node));
    fs::create_dir(cluster.directory.join("old")).unwrap();
    fs::rename(
        cluster.directory.join("node-4"),
        cluster.directory.join("old/node-4"),
    )
    .unwrap();
    cluster.copy_config("old.toml", |text| format!("data = \"old\"\n{text}"));
    (1..=3).for_each(|node| cluster.start_node(node));
    cluster.wait_until_ready();

    cluster.start_node_with(4, "old.toml");
    for node in 1..=4 {
        cluster.wait_for_log(&[node], "belong to different clusters");
    }
    assert_done(&cluster.run("shell set new 1"));
    cluster.kill(4);
    cluster.start_node(4);
    assert_done(&cluster.run("members add 4"));
    cluster.wait_until_ready();
    assert_eq!(cluster.ask(4, "dbsize").as_deref(), Some("1"));
}

#[test]
fn disk_that_a_leftover_node_has_made_an_earlier_version_reject_is_salvaged() {
    let mut cluster = Cluster::start("founding-salvage", 1);
    assert_done(&cluster.run("shell set x 1"));
    cluster.kill(1);
    let reason = "node 4 knows node 1 with another disk, so this one lacks the cluster's data and could vote twice. Check \
                  the path of the data directory.";
    fs::write(cluster.directory.join("node-1/rejected"), reason).unwrap();
    let salvaged = cluster.run_offline("salvage node-1 keys.raft");
    assert!(salvaged.out.starts_with("Saved 1 key "), "{salvaged:?}");
}
