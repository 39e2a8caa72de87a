//! Tests clusters whose nodes have certificates and encrypt their messages. All traffic stays on 127.0.0.1.

use crate::{Cluster, CommandOutput, eventually, redis};
use rcgen::{CertificateParams, DnType, Issuer, KeyPair, date_time_ymd};
use std::fs;
use std::io::{Read, Write};
use std::net::{TcpStream, UdpSocket};
use std::path::Path;
use std::process::{Command, Stdio};
use torture::{Reply, reserve_ports};

/// Describes three nodes in three files: with certificates, with those of another authority, and without any.
fn configured(name: &str, settings: &str) -> Cluster {
    let cluster = Cluster::configured(&format!("encryption-{name}"), 3, settings);
    cluster.copy_config("plain.toml", |text| text);
    cluster.copy_config("foreign.toml", |text| {
        format!("certificates = \"foreign\"\n{text}")
    });
    cluster.edit_config(|text| format!("certificates = \"certs\"\n{text}"));
    cluster
}

/// Runs `raftarium certs` with a config file, and returns what it prints.
fn certs(cluster: &Cluster, file: &str) -> String {
    let ran = CommandOutput::from(cluster.command_with(file, "certs").output().unwrap());
    ran.out + &ran.err
}

#[track_caller]
fn set_x(cluster: &Cluster, node: usize) {
    cluster.wait_for("a write", || cluster.ask(node, "set x 5").is_some());
}

#[track_caller]
fn expect_x(cluster: &Cluster, node: usize) {
    cluster.wait_for("the value", || cluster.ask(node, "get x").as_deref() == Some("5"));
}

#[test]
fn encrypted_cluster_refuses_nodes_without_their_own_valid_certificate() {
    let mut cluster = configured("refusals", "");
    // Node 3 gets its certificate later, from the same authority.
    cluster.copy_config("two.toml", |text| {
        text.split_once("[nodes.3]").unwrap().0.to_owned()
    });
    assert!(certs(&cluster, "two.toml").contains("for node 1, node 2."));
    assert!(certs(&cluster, "cluster.toml").contains("for node 3."));
    assert!(certs(&cluster, "cluster.toml").contains("Every node has a certificate"));
    for node in 1..=3 {
        cluster.start_node(node);
    }
    set_x(&cluster, 1);
    expect_x(&cluster, 3);

    cluster.kill(3);
    cluster.start_node_with(3, "plain.toml");
    cluster.wait_for_log(
        &[3],
        "accepts only encrypted messages, and node 3 has no certificate: the same authority must sign",
    );
    cluster.wait_for_log(&[1, 2], "node 3 does not encrypt its messages");

    cluster.kill(3);
    certs(&cluster, "foreign.toml");
    cluster.start_node_with(3, "foreign.toml");
    cluster.wait_for_log(&[3], "is from another authority: the same authority must sign");
    cluster.wait_for_log(&[1, 2], "the certificate of node 3 is from another authority");

    cluster.kill(3);
    let directory = cluster.directory.clone();
    let certificate = |node: u32, end: &str| directory.join(format!("certs/node-{node}.{end}"));
    for end in ["pem", "key"] {
        fs::copy(certificate(3, end), certificate(4, end)).unwrap();
        fs::copy(certificate(2, end), certificate(3, end)).unwrap();
    }
    cluster.start_node(3);
    cluster.wait_for_log(
        &[3],
        "node 3 uses the certificate of another node: start it with its own",
    );
    cluster.wait_for_log(
        &[1, 2],
        "the node at the address of node 3 has the certificate of another node",
    );

    cluster.kill(3);
    for end in ["pem", "key"] {
        fs::copy(certificate(4, end), certificate(3, end)).unwrap();
    }
    cluster.start_node(3);
    expect_x(&cluster, 3);
}

/// Replaces the certificate of node 3 with one that has expired.
fn expire(directory: &Path) {
    let key = |name| KeyPair::from_pem(&fs::read_to_string(directory.join(name)).unwrap()).unwrap();
    let mut authority = CertificateParams::default();
    authority.distinguished_name.push(DnType::CommonName, "raftarium");
    let authority = Issuer::new(authority, key("authority.key"));
    let mut expired = CertificateParams::new(["node-3.raft".to_owned()]).unwrap();
    expired.not_after = date_time_ymd(2001, 2, 3);
    let signed = expired.signed_by(&key("node-3.key"), &authority).unwrap();
    fs::write(directory.join("node-3.pem"), signed.pem()).unwrap();
}

#[test]
fn expired_certificate_is_reported_and_replaced() {
    let mut cluster = configured("expired", "");
    cluster.run("certs --days 20");
    expire(&cluster.directory.join("certs"));
    (1..=2).for_each(|node| cluster.start_node(node));
    set_x(&cluster, 1);
    cluster.start_node(3);
    cluster.wait_for_log(&[1], "certs/node-1.pem is valid until 2");
    cluster.wait_for_log(
        &[3],
        "certs/node-3.pem is valid until 2001-02-03: run `raftarium certs` again",
    );
    cluster.wait_for_log(
        &[3],
        "refuses this node's certificate, which has expired: replace it",
    );
    cluster.wait_for_log(&[1, 2], "the certificate of node 3 has expired: replace it");
    cluster.kill(3);
    let printed = certs(&cluster, "cluster.toml");
    assert!(printed.contains("for node 1, node 2, node 3."), "{printed}");
    cluster.start_node(3);
    expect_x(&cluster, 3);
    for node in 1..=2 {
        cluster.kill(node);
        cluster.start_node(node);
        expect_x(&cluster, node);
    }
}

#[cfg(feature = "grpc")]
#[test]
fn encrypted_grpc_cluster_refuses_a_certificate_from_another_authority() {
    let mut cluster = configured("grpc", "transport = \"grpc\"\n");
    for file in ["cluster.toml", "foreign.toml"] {
        certs(&cluster, file);
    }
    (1..=2).for_each(|node| cluster.start_node(node));
    set_x(&cluster, 1);
    cluster.start_node_with(3, "foreign.toml");
    cluster.wait_for_log(&[1, 2], "the certificate of node 3 is from another authority");
    cluster.kill(3);
    cluster.start_node(3);
    expect_x(&cluster, 3);
}

#[test]
fn encrypted_cluster_can_use_udp() {
    let mut cluster = configured("udp", "transport = \"udp\"\n");
    certs(&cluster, "cluster.toml");
    for node in 1..=3 {
        cluster.start_node(node);
    }
    set_x(&cluster, 1);
    expect_x(&cluster, 3);
    for [port, ..] in &cluster.ports {
        assert!(
            UdpSocket::bind(("127.0.0.1", *port)).is_err(),
            "no node uses UDP port {port}"
        );
    }
}

#[test]
fn cluster_up_with_tls_refuses_plain_connections() {
    let directory = std::env::temp_dir().join(format!("raftarium-up-tls-{}", std::process::id()));
    let _ = fs::remove_dir_all(&directory);
    let base = reserve_ports().unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_raftarium"));
    command
        .args(["cluster", "up", "--tls", "--port", &base.to_string(), "--data"])
        .arg(&directory);
    let mut up = command
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    let accepts_writes = || matches!(redis(base + 1, "SET x 5"), Some(Reply::Word(_)));
    assert!(eventually(accepts_writes), "the cluster does not start");
    let mut plain = TcpStream::connect(("127.0.0.1", base + 2_001)).unwrap();
    plain.write_all(b"raftnode\0\0\0\0").unwrap();
    let mut answer = Vec::new();
    plain.read_to_end(&mut answer).unwrap();
    let answer = String::from_utf8_lossy(&answer).into_owned();
    assert!(
        answer.contains("node 1 accepts only encrypted messages"),
        "{answer}"
    );
    let process = rustix::process::Pid::from_raw(i32::try_from(up.id()).unwrap()).unwrap();
    rustix::process::kill_process(process, rustix::process::Signal::INT).unwrap();
    assert!(up.wait().unwrap().success());
    fs::remove_dir_all(&directory).unwrap();
}

#[test]
fn error_for_missing_certificate_files_says_how_to_make_them() {
    let mut cluster = configured("no-certificates", "");
    cluster.start_node(1);
    cluster.wait_for_log(
        &[1],
        "authority.pem is missing: make the certificates with `raftarium certs`",
    );
    let printed = certs(&cluster, "plain.toml");
    assert!(
        printed.contains("write certificates = \"certs\" at the top of"),
        "{printed}"
    );
    let printed = certs(&cluster, "plain.toml");
    assert!(printed.contains("do not use the certificates yet"), "{printed}");
    fs::remove_file(cluster.directory.join("certs/authority.key")).unwrap();
    let printed = certs(&cluster, "plain.toml");
    assert!(
        printed.contains("copy it from the machine that made"),
        "{printed}"
    );
}

#[test]
fn certs_command_replaces_a_certificate_whose_key_is_missing() {
    let mut cluster = configured("lost-key", "");
    certs(&cluster, "cluster.toml");
    let key = cluster.directory.join("certs/node-2.key");
    fs::remove_file(&key).unwrap();
    cluster.start_node(2);
    cluster.wait_for_log(
        &[2],
        "node-2.key is missing: make the certificates with `raftarium certs`",
    );
    let printed = certs(&cluster, "cluster.toml");
    assert!(printed.contains("new certificates for node 2."), "{printed}");
    (1..=2).for_each(|node| cluster.start_node(node));
    set_x(&cluster, 2);
}
