//! Tests nodes that cannot start: the error names the cause and the remedy, and all files stay unchanged.

use crate::{Cluster, CommandOutput, eventually};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Tries to start a node, and checks that it reports an error and changes no file. Returns the error.
#[track_caller]
fn refused(cluster: &Cluster, node: usize) -> String {
    refused_with_status(2, cluster, node)
}

#[track_caller]
fn refused_with_status(status: i32, cluster: &Cluster, node: usize) -> String {
    let before = content(&cluster.directory);
    let mut command = cluster.command(&format!("node --with-parent -n {node}"));
    let mut child = command
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let _ = eventually(|| child.try_wait().unwrap().is_some());
    let _ = child.kill();
    let ran = CommandOutput::from(child.wait_with_output().unwrap());
    assert_eq!(ran.status, Some(status), "{ran:?}");
    assert!(
        content(&cluster.directory) == before,
        "a file has changed: {ran:?}"
    );
    // The first line of the log names the data directory and the addresses, too.
    ran.err.split_once("error: ").unwrap().1.to_owned()
}

/// Returns the paths and contents of all files in a directory and its subdirectories, except lock files.
pub(crate) fn content(directory: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut files = BTreeMap::new();
    for file in fs::read_dir(directory).unwrap().flatten() {
        let path = file.path();
        if path.is_dir() {
            files.extend(content(&path));
        } else if file.file_name() != "lock" {
            let bytes = fs::read(&path).unwrap();
            files.insert(path, bytes);
        }
    }
    files
}

/// Checks that an error has all of these parts.
#[track_caller]
fn assert_has(error: &str, parts: &[&str]) {
    for part in parts {
        assert!(error.contains(part), "{part:?} is missing: {error}");
    }
}

/// Returns a stopped cluster of one node, whose log has an acknowledged write.
fn cluster_with_data(name: &str) -> Cluster {
    let mut cluster = Cluster::start(name, 1);
    assert_eq!(cluster.run("shell set key value").status, Some(0));
    cluster.kill(1);
    cluster
}

#[test]
fn error_for_an_unknown_setting_lists_the_known_ones() {
    let cluster = Cluster::configured("setting", 1, "election_timeout = 5\n");
    let error = refused(&cluster, 1);
    assert_has(
        &error,
        &["cluster.toml", "`election_timeout`", "`election_timeout_ms`"],
    );
}

#[test]
fn error_for_a_port_in_use_contains_its_address() {
    let cluster = Cluster::configured("port", 1, "");
    for port in cluster.ports[0] {
        let address = format!("127.0.0.1:{port}");
        let _taken = torture::listen_on(port).unwrap();
        let error = refused(&cluster, 1);
        assert_has(&error, &[&address, "already in use", "Stop", "another port"]);
    }
}

#[test]
fn data_directory_of_another_node_is_refused() {
    let cluster = cluster_with_data("another-node");
    let description = cluster.directory.join("cluster.toml");
    let text = fs::read_to_string(&description).unwrap();
    fs::write(&description, text.replace("[nodes.1]", "[nodes.2]")).unwrap();
    fs::rename(cluster.directory.join("node-1"), cluster.directory.join("node-2")).unwrap();
    let error = refused(&cluster, 2);
    assert_has(
        &error,
        &["belongs to node 1", "this is node 2", "start node 1", "empty"],
    );
}

#[test]
fn disk_error_during_the_start_has_the_status_of_a_failed_disk() {
    // A directory with the name of a file causes an error of the operating system, as a broken disk does.
    for file in ["identity", "lock"] {
        let cluster = Cluster::configured(&format!("disk-error-{file}"), 1, "");
        fs::create_dir_all(cluster.directory.join("node-1").join(file)).unwrap();
        let error = refused_with_status(4, &cluster, 1);
        assert_has(&error, &["the disk failed", "node-1"]);
    }
}

#[test]
fn data_directory_that_is_a_file_is_not_a_failed_disk() {
    let cluster = Cluster::configured("file", 1, "");
    fs::write(cluster.directory.join("node-1"), "").unwrap();
    assert_has(
        &refused(&cluster, 1),
        &["cannot open the data directory", "node-1"],
    );
}

/// Replaces a data directory with a copy of another one.
fn replace(directory: &Path, by: &Path) {
    let files = content(by);
    let _ = fs::remove_dir_all(directory);
    fs::create_dir(directory).unwrap();
    for (path, bytes) in files {
        fs::write(directory.join(path.file_name().unwrap()), bytes).unwrap();
    }
}

#[test]
fn node_with_a_wiped_or_outdated_disk_is_refused() {
    let mut cluster = Cluster::start("replaced", 3);
    let (disk, log) = (cluster.directory.join("node-2"), cluster.directory.join("node-1"));
    let old = cluster.directory.join("old");
    // Counts the entries in the log of node 1 in which node 2 has reported its disk or its progress.
    let announcements = || {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raftarium"));
        let shown = CommandOutput::from(command.arg("log").arg(&log).output().unwrap());
        shown.out.matches("node 2 is at ").count()
    };
    cluster.wait_for("the first announcement", || announcements() > 0);
    cluster.kill(2);
    replace(&old, &disk);
    for _ in 0..2 {
        let before = announcements();
        cluster.start_node(2);
        cluster.wait_for("another announcement", || announcements() > before);
        cluster.kill(2);
    }
    replace(&disk, &old);
    let causes = [
        "old copy of its disk",
        "disk is an old copy",
        "another disk",
        "disk was wiped",
    ];
    for state in ["an old copy", "empty"] {
        cluster.start_node(2);
        cluster.wait_for(&format!("the refusal of node 2, whose disk is {state}"), || {
            let node_log = fs::read_to_string(cluster.directory.join("2.txt")).unwrap();
            causes.iter().any(|cause| node_log.contains(cause)) && node_log.contains("under another ")
        });
        assert_eq!(cluster.exit_status(2), Some(4), "{state}");
        fs::remove_dir_all(&disk).unwrap();
    }
}

#[test]
fn data_directory_of_another_cluster_is_refused() {
    let cluster = cluster_with_data("another-cluster");
    let description = cluster.directory.join("cluster.toml");
    let text = fs::read_to_string(&description).unwrap();
    fs::write(&description, text + "[nodes.2]\nraft = \"127.0.0.1:9\"\n").unwrap();
    let error = refused(&cluster, 1);
    assert_has(
        &error,
        &[
            "belongs to cluster",
            "joins later `joins = true`",
            "first members must stay",
            "empty directory",
        ],
    );
}

#[test]
fn config_without_the_section_of_a_first_member_is_refused_with_that_advice() {
    let mut cluster = Cluster::configured("deleted-section", 2, "");
    cluster.start_node(1);
    cluster.wait_for_log(&[1], "starts for the first time");
    cluster.kill(1);
    cluster.edit_config(|text| text.split("[nodes.2]").next().unwrap().to_owned());
    let advice = "keep the section of each first member, even of a removed one";
    assert_has(&refused(&cluster, 1), &[advice]);
}

#[test]
fn data_directory_of_a_cluster_with_another_name_is_refused() {
    let cluster = cluster_with_data("another-name");
    cluster.edit_config(|text| format!("name = \"orders\"\n{text}"));
    assert_has(&refused(&cluster, 1), &["belongs to cluster", "`name`"]);
}

#[test]
fn data_directory_of_a_newer_version_is_refused() {
    let cluster = cluster_with_data("newer");
    let identity = cluster.directory.join("node-1/identity");
    let text = fs::read_to_string(&identity).unwrap();
    fs::write(&identity, text.replace("format 1", "format 7")).unwrap();
    let error = refused(&cluster, 1);
    assert_has(
        &error,
        &["identity has format 7", "newer version", "start that version"],
    );
}

#[test]
fn damaged_log_is_refused_and_kept() {
    let mut cluster = cluster_with_data("damaged");
    // Restart the node and write again. The later records show that the first write was synced, so damage to
    // it cannot be an interrupted write.
    cluster.start_node(1);
    cluster.wait_until_ready();
    cluster.run("shell set other value");
    cluster.kill(1);
    let logs = content(&cluster.directory.join("node-1"));
    let (path, mut bytes) = logs
        .into_iter()
        .find(|(_, bytes)| bytes.windows(9).any(|part| part == b"key\x05value"))
        .unwrap();
    let offset = bytes.windows(3).position(|part| part == b"key").unwrap();
    bytes[offset] ^= 1;
    fs::write(&path, bytes).unwrap();
    let error = refused_with_status(4, &cluster, 1);
    assert_has(&error, &["is damaged", "Remove the node", "a new number"]);
}

#[test]
fn data_directory_that_lost_a_file_is_refused_and_the_file_is_named() {
    let cluster = cluster_with_data("lost-file");
    let aside = cluster.directory.join("aside");
    for name in ["identity", "log-00000000000000000001"] {
        let path = cluster.directory.join("node-1").join(name);
        fs::rename(&path, &aside).unwrap();
        let error = refused_with_status(4, &cluster, 1);
        assert_has(&error, &[&format!("{name} is missing"), "Put the file back"]);
        fs::rename(&aside, &path).unwrap();
    }
}

#[test]
fn first_member_without_data_is_refused_if_bootstrap_is_forbidden() {
    let mut cluster = cluster_with_data("bootstrap");
    cluster.edit_config(|text| format!("bootstrap = false\n{text}"));
    cluster.add_joining_node_to_config();
    (1..=2).for_each(|node| cluster.start_node(node));
    cluster.wait_for("the value", || {
        cluster.ask(1, "get key").as_deref() == Some("value")
    });
    cluster.wait_for("the empty node to join", || {
        let added = cluster.run("members add 2");
        added.status == Some(0) || added.err.contains("is a member already")
    });
    (1..=2).for_each(|node| cluster.kill(node));
    let directory = cluster.directory.join("node-1");
    fs::remove_dir_all(&directory).unwrap();
    let parts = [
        "node-1 has no data",
        "`bootstrap = false`",
        "`joins = true`",
        "replace node 1",
    ];
    assert_has(&refused_with_status(4, &cluster, 1), &parts);
    fs::create_dir_all(directory.join("lost+found")).unwrap();
    fs::write(directory.join("README"), "").unwrap();
    assert_has(&refused_with_status(4, &cluster, 1), &parts);
}

#[test]
fn port_for_clients_beyond_loopback_needs_tls_or_a_trusted_network() {
    for key in ["redis", "http"] {
        let cluster = Cluster::configured("in-clear", 1, "password = \"secret\"\ncertificates = \"certs\"\n");
        cluster.edit_config(|text| {
            text.replace(&format!("{key} = \"127.0.0.1"), &format!("{key} = \"192.0.2.1"))
        });
        let certs = cluster.run("certs");
        assert_has(
            &refused(&cluster, 1),
            &["client_tls = true", "RAFTARIUM_TRUSTED_NETWORK=1"],
        );
        assert_has(&certs.err, &["write client_tls = true"]);
        // No machine has this address, so a node that may listen there fails for that reason.
        let trusted = cluster.run("node --with-parent -n 1 --trusted-network");
        assert_has(&trusted.err, &["error: cannot listen on 192.0.2.1"]);
        cluster.edit_config(|text| format!("client_tls = true\n{text}"));
        assert_has(&refused(&cluster, 1), &["cannot listen on 192.0.2.1"]);
    }
}

/// No machine has the address 192.0.2.1, so a node that may listen there fails for that reason.
#[test]
fn port_that_the_password_does_not_guard_needs_certificates_or_a_trusted_network() {
    let cluster = Cluster::configured("unguarded", 1, "password = \"secret\"\n");
    let cannot_listen = |options: &str, variable: Option<&str>| {
        let mut command = cluster.command(&format!("node --with-parent -n 1 {options}"));
        command.envs(variable.map(|value| ("RAFTARIUM_TRUSTED_NETWORK", value)));
        let ran = CommandOutput::from(command.output().unwrap());
        ran.err.contains("error: cannot listen on 192.0.2.1")
    };
    cluster.edit_config(|text| text.replace("raft = \"127.0.0.1", "raft = \"192.0.2.1"));
    let ways_out = [
        "raftarium certs",
        "client_tls = true",
        "--trusted-network",
        "RAFTARIUM_TRUSTED_NETWORK=1",
    ];
    assert_has(&refused(&cluster, 1), &ways_out);
    assert!(cannot_listen("--trusted-network", None));
    assert!(cannot_listen("", Some("1")));
    for value in ["0", ""] {
        let mut command = cluster.command("node --with-parent -n 1");
        let ran = CommandOutput::from(command.env("RAFTARIUM_TRUSTED_NETWORK", value).output().unwrap());
        assert_has(&ran.err, &ways_out);
    }

    assert_eq!(cluster.run("certs").status, Some(0));
    cluster.edit_config(|text| format!("certificates = \"certs\"\n{text}"));
    assert!(cannot_listen("", None));

    if cfg!(feature = "zeromq") {
        cluster.edit_config(|text| {
            let text = text.replace("certificates = \"certs\"", "transport = \"zeromq\"");
            text.replace("192.0.2.1", "127.0.0.1") + "fan_out = \"192.0.2.1:6001\"\n"
        });
        assert_has(&refused(&cluster, 1), &["`fan_out`", "--trusted-network"]);
        assert!(cannot_listen("--trusted-network", None));
    }
}
