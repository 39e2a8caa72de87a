//! Tests clusters whose clients use TLS.

use crate::{Cluster, CommandOutput};
use std::fs;
use std::process::Command;

const SETTINGS: &str =
    "certificates = \"certs\"\nclient_tls = true\npassword = \"secret\"\nnames = [\"store.example\"]\n";

fn start(name: &str, count: usize) -> Cluster {
    let mut cluster = Cluster::configured(name, count, SETTINGS);
    succeed(&cluster, "certs");
    (1..=count).for_each(|node| cluster.start_node(node));
    cluster.wait_until_ready();
    cluster
}

#[track_caller]
fn succeed(cluster: &Cluster, arguments: &str) -> String {
    let ran = cluster.run(arguments);
    assert_eq!(ran.status, Some(0), "{arguments}: {ran:?}");
    ran.out
}

#[track_caller]
fn fail(cluster: &Cluster, arguments: &str, reason: &str) {
    let ran = cluster.run(arguments);
    assert!(
        ran.status != Some(0) && ran.err.contains(reason),
        "{arguments}: {ran:?}"
    );
}

fn edit_config(cluster: &Cluster, old: &str, new: &str) {
    let path = cluster.directory.join("cluster.toml");
    fs::write(&path, fs::read_to_string(&path).unwrap().replace(old, new)).unwrap();
}

/// Runs a program in the cluster's directory, and returns all that it prints.
fn client(cluster: &Cluster, line: &str) -> String {
    let mut words = line.split(' ');
    let mut command = Command::new(words.next().unwrap());
    let ran = CommandOutput::from(
        command
            .args(words)
            .current_dir(&cluster.directory)
            .output()
            .unwrap(),
    );
    ran.out + &ran.err
}

#[test]
fn operator_commands_and_the_shell_work_over_tls() {
    let cluster = start("tls-commands", 3);
    // This value needs many TLS records.
    let value = "x".repeat(200_000);
    assert_eq!(cluster.run_with("shell", &format!("set x {value}\n")).out, "OK\n");
    assert!(succeed(&cluster, "shell -n 2 get x").trim_end() == value);
    // Node 1 gets each request first, and redirects at least the second one.
    for node in [2, 3] {
        cluster.make_leader(node);
    }
    succeed(&cluster, "members");
    succeed(&cluster, "backup keys.raft");
    let mut save = Command::new(env!("CARGO_BIN_EXE_raftarium"));
    save.args(["incident", "save", "a.incident", "-c", "cluster.toml"]);
    let saved = CommandOutput::from(save.current_dir(&cluster.directory).output().unwrap());
    assert_eq!(saved.status, Some(0), "{saved:?}");
}

#[test]
#[ignore = "needs curl and redis-cli"]
fn standard_clients_accept_the_certificate_for_the_names_of_a_node() {
    let cluster = start("tls-clients", 1);
    let [_, redis, http] = cluster.ports[0];
    let curl = |host: &str| {
        let options = "-sS --noproxy * --cacert certs/authority.pem --oauth2-bearer secret";
        let url = format!("--connect-to ::127.0.0.1: https://{host}:{http}/metrics");
        client(&cluster, &format!("curl {options} {url}"))
    };
    for host in ["127.0.0.1", "localhost", "store.example"] {
        let metrics = curl(host);
        assert!(
            metrics.contains("\nraft_certificate_expiry_timestamp_seconds "),
            "{metrics}"
        );
    }
    assert!(curl("other.example").starts_with("curl: (60)"));
    let options = "--tls --cacert certs/authority.pem --no-auth-warning -a secret";
    assert_eq!(
        client(&cluster, &format!("redis-cli {options} -p {redis} incr n")),
        "1\n"
    );
}

#[test]
fn client_with_other_tls_settings_than_the_node_is_told_why_it_fails() {
    let mut cluster = start("tls-mismatch", 1);
    let both_fail = |cluster: &Cluster, reason| {
        fail(cluster, "shell get x", reason);
        fail(cluster, "members", reason);
    };
    edit_config(&cluster, "\"certs\"", "\"other\"");
    both_fail(&cluster, "authority.pem");
    succeed(&cluster, "certs");
    both_fail(&cluster, "its certificate is not signed by authority.pem");
    edit_config(&cluster, "client_tls = true", "client_tls = false");
    both_fail(&cluster, "this port needs TLS");

    cluster.kill(1);
    cluster.start_node(1);
    cluster.wait_until_ready();
    edit_config(&cluster, "client_tls = false", "client_tls = true");
    fail(&cluster, "members", "it does not use TLS");
}

#[test]
fn certificate_that_lacks_a_name_is_refused_and_then_replaced() {
    let cluster = Cluster::configured("tls-names", 1, SETTINGS);
    succeed(&cluster, "certs");
    edit_config(
        &cluster,
        "http = \"127.0.0.1",
        "listen = \"127.0.0.1\"\nhttp = \"moved.example",
    );
    fail(&cluster, "node -n 1", "is not valid for moved.example");
    assert!(succeed(&cluster, "certs").contains("new certificates for node 1"));
    assert!(succeed(&cluster, "certs").contains("Every node has a certificate"));
    edit_config(&cluster, "certificates = \"certs\"\n", "");
    fail(&cluster, "node -n 1", "client_tls needs certificates");
}
