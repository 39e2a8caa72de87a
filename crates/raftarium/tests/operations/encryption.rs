//! Tests clusters whose nodes have certificates and encrypt their messages. All traffic stays on 127.0.0.1.

use rcgen::{CertificateParams, DnType, Issuer, KeyPair, date_time_ymd};
use std::fs::{self, File};
use std::io::{Read, Write};
use std::net::{TcpStream, UdpSocket};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};
use torture::reserve_ports;

const LIMIT: Duration = Duration::from_secs(30);

/// A folder with a cluster file, and its running nodes.
struct Cluster {
    folder: PathBuf,
    raft: Vec<u16>,
    redis: Vec<u16>,
    running: Vec<(usize, Child)>,
}

impl Cluster {
    fn of_three(name: &str) -> Self {
        let folder = std::env::temp_dir().join(format!("raftarium-{name}-{}", std::process::id()));
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).unwrap();
        let ports: Vec<_> = (reserve_ports().unwrap()..).take(6).collect();
        let mut text = String::new();
        for (place, ports) in ports.chunks(2).enumerate() {
            let (node, raft, redis) = (place + 1, ports[0], ports[1]);
            text += &format!("[nodes.{node}]\nraft = \"127.0.0.1:{raft}\"\nredis = \"127.0.0.1:{redis}\"\n");
        }
        fs::write(folder.join("plain.toml"), &text).unwrap();
        fs::write(
            folder.join("cluster.toml"),
            format!("certificates = \"certs\"\n{text}"),
        )
        .unwrap();
        fs::write(
            folder.join("foreign.toml"),
            format!("certificates = \"foreign\"\n{text}"),
        )
        .unwrap();
        Self {
            folder,
            raft: ports.chunks(2).map(|ports| ports[0]).collect(),
            redis: ports.chunks(2).map(|ports| ports[1]).collect(),
            running: Vec::new(),
        }
    }

    /// Runs `raftarium certs`, and returns what it prints. `arguments` is the name of a cluster file,
    /// followed by options.
    fn certs(&self, arguments: &str) -> String {
        let mut words = arguments.split(' ');
        let mut command = Command::new(env!("CARGO_BIN_EXE_raftarium"));
        let output = command
            .args(["certs", "-c"])
            .arg(self.folder.join(words.next().unwrap()))
            .args(words)
            .output()
            .unwrap();
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    }

    fn start(&mut self, node: usize, file: &str) {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raftarium"));
        command
            .args(["node", "-n", &node.to_string(), "-c"])
            .arg(self.folder.join(file));
        let report = File::create(self.folder.join(format!("{node}.txt"))).unwrap();
        let child = command.stdin(Stdio::null()).stderr(report).spawn().unwrap();
        self.running.push((node, child));
    }

    fn kill(&mut self, node: usize) {
        let place = self
            .running
            .iter()
            .position(|(running, _)| *running == node)
            .unwrap();
        let (_, mut child) = self.running.remove(place);
        child.kill().unwrap();
        child.wait().unwrap();
    }

    /// Repeats a Redis command until the answer is `expected`.
    fn expect(&self, node: usize, command: &str, expected: &str) {
        let until = Instant::now() + LIMIT;
        while ask(self.redis[node - 1], command).as_deref() != Some(expected) {
            assert!(Instant::now() < until, "{}", self.report(node));
            sleep(Duration::from_millis(20));
        }
    }

    fn report(&self, node: usize) -> String {
        fs::read_to_string(self.folder.join(format!("{node}.txt"))).unwrap()
    }

    /// Waits until one of these nodes has reported `sentence`. Any of them may be the leader, and only the
    /// leader connects to all other nodes.
    fn expect_report(&self, nodes: &[usize], sentence: &str) {
        let until = Instant::now() + LIMIT;
        loop {
            let reports: String = nodes.iter().map(|node| self.report(*node)).collect();
            if reports.contains(sentence) {
                return;
            }
            assert!(Instant::now() < until, "no node says {sentence:?}: {reports}");
            sleep(Duration::from_millis(20));
        }
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for (_, child) in &mut self.running {
            let _ = child.kill();
            let _ = child.wait();
        }
        let _ = fs::remove_dir_all(&self.folder);
    }
}

fn ask(port: u16, line: &str) -> Option<String> {
    let mut stream = TcpStream::connect(("127.0.0.1", port)).ok()?;
    stream.set_read_timeout(Some(LIMIT)).ok()?;
    let words = line
        .split(' ')
        .map(|word| format!("${}\r\n{word}\r\n", word.len()));
    let words: Vec<_> = words.collect();
    write!(
        stream,
        "*{}\r\n{}*1\r\n$4\r\nQUIT\r\n",
        words.len(),
        words.concat()
    )
    .ok()?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer).ok()?;
    answer
        .strip_suffix("+OK\r\n")
        .map(|answer| answer.trim_end().to_owned())
}

#[test]
fn encrypted_cluster_refuses_nodes_without_their_own_valid_certificate() {
    let mut cluster = Cluster::of_three("encryption");
    // Node 3 gets its certificate later, from the same authority.
    let text = fs::read_to_string(cluster.folder.join("cluster.toml")).unwrap();
    let (first_two, _) = text.split_once("[nodes.3]").unwrap();
    fs::write(cluster.folder.join("two.toml"), first_two).unwrap();
    assert!(cluster.certs("two.toml").contains("for node 1, node 2."));
    assert!(cluster.certs("cluster.toml").contains("for node 3."));
    assert!(
        cluster
            .certs("cluster.toml")
            .contains("Every node has a certificate")
    );
    for node in 1..=3 {
        cluster.start(node, "cluster.toml");
    }
    cluster.expect(1, "SET x 5", "+OK");
    cluster.expect(3, "GET x", "$1\r\n5");

    cluster.kill(3);
    cluster.start(3, "plain.toml");
    cluster.expect_report(
        &[3],
        "accepts only encrypted messages, and node 3 has no certificate: the same authority must sign",
    );
    cluster.expect_report(&[1, 2], "node 3 does not encrypt its messages");

    cluster.kill(3);
    cluster.certs("foreign.toml");
    cluster.start(3, "foreign.toml");
    cluster.expect_report(&[3], "is from another authority: the same authority must sign");
    cluster.expect_report(&[1, 2], "the certificate of node 3 is from another authority");

    cluster.kill(3);
    let folder = cluster.folder.clone();
    let certificate = |node: u32, end: &str| folder.join(format!("certs/node-{node}.{end}"));
    for end in ["pem", "key"] {
        fs::copy(certificate(3, end), certificate(4, end)).unwrap();
        fs::copy(certificate(2, end), certificate(3, end)).unwrap();
    }
    cluster.start(3, "cluster.toml");
    cluster.expect_report(
        &[3],
        "node 3 uses the certificate of another node: start it with its own",
    );
    cluster.expect_report(
        &[1, 2],
        "the node at the address of node 3 has the certificate of another node",
    );

    cluster.kill(3);
    for end in ["pem", "key"] {
        fs::copy(certificate(4, end), certificate(3, end)).unwrap();
    }
    cluster.start(3, "cluster.toml");
    cluster.expect(3, "GET x", "$1\r\n5");
}

/// Replaces the certificate of node 3 with one that has expired.
fn expire(folder: &Path) {
    let key = |name| KeyPair::from_pem(&fs::read_to_string(folder.join(name)).unwrap()).unwrap();
    let mut authority = CertificateParams::default();
    authority.distinguished_name.push(DnType::CommonName, "raftarium");
    let authority = Issuer::new(authority, key("authority.key"));
    let mut expired = CertificateParams::new(["node-3.raft".to_owned()]).unwrap();
    expired.not_after = date_time_ymd(2001, 2, 3);
    let signed = expired.signed_by(&key("node-3.key"), &authority).unwrap();
    fs::write(folder.join("node-3.pem"), signed.pem()).unwrap();
}

#[test]
fn expired_certificate_is_reported_and_replaced() {
    let mut cluster = Cluster::of_three("expired");
    cluster.certs("cluster.toml --days 20");
    expire(&cluster.folder.join("certs"));
    for node in 1..=3 {
        cluster.start(node, "cluster.toml");
    }
    cluster.expect(1, "SET x 5", "+OK");
    cluster.expect_report(&[1], "certs/node-1.pem is valid until 2");
    cluster.expect_report(
        &[3],
        "certs/node-3.pem is valid until 2001-02-03: run `raftarium certs` again",
    );
    cluster.expect_report(
        &[3],
        "refuses this node's certificate, which has expired: replace it",
    );
    cluster.expect_report(&[1, 2], "the certificate of node 3 has expired: replace it");
    cluster.kill(3);
    let printed = cluster.certs("cluster.toml");
    assert!(printed.contains("for node 1, node 2, node 3."), "{printed}");
    cluster.start(3, "cluster.toml");
    cluster.expect(3, "GET x", "$1\r\n5");
    for node in 1..=2 {
        cluster.kill(node);
        cluster.start(node, "cluster.toml");
        cluster.expect(node, "GET x", "$1\r\n5");
    }
}

#[cfg(feature = "grpc")]
#[test]
fn encrypted_grpc_cluster_refuses_a_certificate_from_another_authority() {
    let mut cluster = Cluster::of_three("grpc");
    for file in ["cluster.toml", "foreign.toml"] {
        cluster.certs(file);
        let text = fs::read_to_string(cluster.folder.join(file)).unwrap();
        fs::write(cluster.folder.join(file), format!("transport = \"grpc\"\n{text}")).unwrap();
    }
    for (node, file) in [(1, "cluster.toml"), (2, "cluster.toml"), (3, "foreign.toml")] {
        cluster.start(node, file);
    }
    cluster.expect(1, "SET x 5", "+OK");
    cluster.expect_report(&[1, 2], "the certificate of node 3 is from another authority");
    cluster.kill(3);
    cluster.start(3, "cluster.toml");
    cluster.expect(3, "GET x", "$1\r\n5");
}

#[test]
fn encrypted_cluster_can_use_udp() {
    let mut cluster = Cluster::of_three("udp");
    cluster.certs("cluster.toml");
    let text = fs::read_to_string(cluster.folder.join("cluster.toml")).unwrap();
    fs::write(
        cluster.folder.join("udp.toml"),
        format!("transport = \"udp\"\n{text}"),
    )
    .unwrap();
    for node in 1..=3 {
        cluster.start(node, "udp.toml");
    }
    cluster.expect(1, "SET x 5", "+OK");
    cluster.expect(3, "GET x", "$1\r\n5");
    for port in &cluster.raft {
        assert!(
            UdpSocket::bind(("127.0.0.1", *port)).is_err(),
            "no node uses UDP port {port}"
        );
    }
}

#[test]
fn cluster_up_with_tls_refuses_plain_connections() {
    let folder = std::env::temp_dir().join(format!("raftarium-up-tls-{}", std::process::id()));
    let _ = fs::remove_dir_all(&folder);
    let base = reserve_ports().unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_raftarium"));
    command
        .args(["cluster", "up", "--tls", "--port", &base.to_string(), "--data"])
        .arg(&folder);
    let mut up = command
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    let until = Instant::now() + LIMIT;
    while ask(base + 1, "SET x 5").as_deref() != Some("+OK") {
        assert!(Instant::now() < until, "the cluster does not start");
        sleep(Duration::from_millis(50));
    }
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
    fs::remove_dir_all(&folder).unwrap();
}

#[test]
fn error_for_missing_certificate_files_says_how_to_make_them() {
    let mut cluster = Cluster::of_three("no-certificates");
    cluster.start(1, "cluster.toml");
    cluster.expect_report(
        &[1],
        "authority.pem is missing: make the certificates with `raftarium certs`",
    );
    let printed = cluster.certs("plain.toml");
    assert!(
        printed.contains("write certificates = \"certs\" at the top of"),
        "{printed}"
    );
    let printed = cluster.certs("plain.toml");
    assert!(printed.contains("do not use the certificates yet"), "{printed}");
    fs::remove_file(cluster.folder.join("certs/authority.key")).unwrap();
    let printed = cluster.certs("plain.toml");
    assert!(
        printed.contains("copy it from the machine that made"),
        "{printed}"
    );
}

#[test]
fn certs_command_replaces_a_certificate_whose_key_is_missing() {
    let mut cluster = Cluster::of_three("lost-key");
    cluster.certs("cluster.toml");
    let key = cluster.folder.join("certs/node-2.key");
    fs::remove_file(&key).unwrap();
    cluster.start(2, "cluster.toml");
    cluster.expect_report(
        &[2],
        "node-2.key is missing: make the certificates with `raftarium certs`",
    );
    let printed = cluster.certs("cluster.toml");
    assert!(printed.contains("new certificates for node 2."), "{printed}");
    (1..=2).for_each(|node| cluster.start(node, "cluster.toml"));
    cluster.expect(2, "SET x 5", "+OK");
}
