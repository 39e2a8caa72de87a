//! Tests which nodes `cluster up` starts, and how it stops them.

use crate::{Cluster, assert_refused, eventually, free_ports, node_section};
use rustix::process::{Pid, Signal, kill_process};
use std::fs::{self, File};
use std::process::Command;

/// Runs `cluster up` until a condition is met, and ends it as Ctrl-C does. Returns what it and the nodes printed.
fn run_cluster_up_until(cluster: &Cluster, mut is_met: impl FnMut(&str) -> bool) -> String {
    let path = cluster.directory.join("up.txt");
    let (output, printed) = (File::create(&path).unwrap(), || {
        fs::read_to_string(&path).unwrap()
    });
    let mut command = Command::new(env!("CARGO_BIN_EXE_raftarium"));
    command.args(["cluster", "up", "--data"]).arg(&cluster.directory);
    let mut up = command
        .stdout(output.try_clone().unwrap())
        .stderr(output)
        .spawn()
        .unwrap();
    let was_met = eventually(|| is_met(&printed()));
    kill_process(Pid::from_child(&up), Signal::INT).unwrap();
    assert!(up.wait().unwrap().success() && was_met, "{}", printed());
    printed()
}

#[test]
fn interrupt_stops_the_cluster_without_an_election() {
    let cluster = Cluster::configured("up-interrupt", 3, "");
    let mut length = 0;
    let printed = run_cluster_up_until(&cluster, |so_far| {
        length = so_far.len();
        let is_followed = |node| so_far.contains(&format!("node {node} follows node 1 "));
        cluster.run("transfer 1").status == Some(0) && (2..=3).all(is_followed)
    });
    assert_eq!(printed.matches("has stopped").count(), 3, "{printed}");
    assert!(!printed[length..].contains("follows node"), "{printed}");
}

#[test]
fn suggested_command_quotes_a_path_with_a_space() {
    let cluster = Cluster::configured("up my data", 1, "");
    let printed = run_cluster_up_until(&cluster, |so_far| so_far.contains("set x 5"));
    let command = format!("shell -c '{}/cluster.toml' set", cluster.directory.display());
    assert!(printed.contains(&command), "{printed}");
}

#[test]
fn removed_node_is_not_started_and_no_futile_restart_is_advised() {
    let mut cluster = Cluster::start("up-replaced", 3);
    cluster.kill(3);
    cluster.remove_member(3);
    cluster.add_joining_node_to_config();
    cluster.start_node(4);
    cluster.wait_for("node 4 to vote", || {
        let added = cluster.run("members add 4");
        added.status == Some(0) || added.err.contains("is a member already")
    });
    cluster.wait_until_ready();
    [1, 2, 4].into_iter().for_each(|node| cluster.kill(node));
    fs::remove_dir_all(cluster.directory.join("node-3")).unwrap();
    fs::remove_file(cluster.directory.join("node-2/identity")).unwrap();
    // Node 5 waits to be added.
    cluster.add_joining_node_to_config();
    let printed = run_cluster_up_until(&cluster, |so_far| {
        so_far.contains("node 2 has ended")
            && so_far.contains("node 5 is starting")
            && cluster.ask(4, "dbsize").is_some()
    });
    assert!(
        printed.contains("node 3   was removed") && !printed.contains("Start it again"),
        "{printed}"
    );
    assert!(!cluster.directory.join("node-3").exists(), "{printed}");
}

#[test]
fn second_cluster_up_is_refused_even_if_the_ports_are_free() {
    let cluster = Cluster::configured("up-twice", 1, "");
    let mut second = None;
    run_cluster_up_until(&cluster, |_| {
        if cluster.ask(1, "dbsize").is_some() {
            // The ports are also free until the nodes of the first one have started.
            cluster.edit_config(|_| node_section(1, free_ports(3).try_into().unwrap()));
            second = Some(cluster.run_offline("cluster up --data ."));
        }
        second.is_some()
    });
    let second = second.unwrap();
    assert_refused(&second, &["running already"]);
    assert_eq!(second.out, "");
}
