//! Tests nodes with more clients than they may have open files.

use crate::{Cluster, STEP_TIMEOUT, encode_resp};
use std::fs::File;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::process::{Command, Stdio};

/// Starts a cluster of one node. `limit` is a shell command that sets the node's limit of open files.
fn cluster_with_file_limit(name: &str, limit: &str) -> Cluster {
    let mut cluster = Cluster::configured(name, 1, "");
    let node = cluster.command("node --with-parent -n 1");
    let node_log = File::create(cluster.directory.join("1.txt")).unwrap();
    let mut shell = Command::new("sh");
    shell
        .args(["-c", &format!("{limit} && exec \"$@\""), "sh"])
        .arg(node.get_program())
        .args(node.get_args())
        .stdin(Stdio::null())
        .stderr(node_log);
    cluster.running[0] = Some(shell.spawn().unwrap());
    cluster.wait_until_ready();
    cluster
}

fn connect(port: u16) -> TcpStream {
    let stream = TcpStream::connect(("127.0.0.1", port)).unwrap();
    stream.set_read_timeout(Some(STEP_TIMEOUT)).unwrap();
    stream
}

/// Sends a command, and checks the answer.
#[track_caller]
fn check(cluster: &Cluster, client: &mut TcpStream, command: &[u8], expected: &str) {
    let mut answer = vec![0; expected.len()];
    let answered = client
        .write_all(command)
        .and_then(|()| client.read_exact(&mut answer));
    let answer = String::from_utf8_lossy(&answer);
    assert!(
        answered.is_ok() && answer == expected,
        "{answered:?} {answer:?}\n{}",
        cluster.node_logs()
    );
}

#[test]
fn node_with_too_many_clients_refuses_further_ones_and_keeps_writing() {
    let cluster = cluster_with_file_limit("many", "ulimit -n 256");
    let [_, redis, http] = cluster.ports[0];
    let mut writer = connect(redis);
    let mut idle: Vec<_> = (0..300).map(|_| connect(redis)).collect();
    // The node needs new files for its log and for a snapshot after 64 MiB.
    let set = encode_resp(&format!("SET x {}", "x".repeat(1 << 20)));
    for _ in 0..100 {
        check(&cluster, &mut writer, &set, "+OK\r\n");
    }
    let answer = |client: &mut TcpStream| {
        let mut answer = String::new();
        client.read_to_string(&mut answer).unwrap();
        answer
    };
    assert_eq!(
        answer(idle.last_mut().unwrap()),
        "-ERR max number of clients reached\r\n"
    );
    // Some slots are left for probes and operators, and idle HTTP connections give theirs up.
    let get = |path: &str| {
        let mut client = connect(http);
        write!(client, "GET {path} HTTP/1.0\r\n\r\n").unwrap();
        let mut status = [0; 12];
        client.read_exact(&mut status).unwrap();
        (client, status.ends_with(b" 200"))
    };
    let mut silent: Vec<_> = (0..100).map(|_| connect(http)).collect();
    assert!(get("/livez").1);
    assert_eq!(answer(&mut silent[0]), "");
    // Watches are never idle, so they cannot have the last slots.
    let watches: Vec<_> = (0..40).map(|_| get("/v1/watch")).collect();
    assert!(watches[0].1 && !watches[39].1);
    assert!(get("/livez").1);
    drop((silent, watches));
    let warnings = cluster
        .node_logs()
        .matches("raise the limit of open files")
        .count();
    assert_eq!(warnings, 1, "{}", cluster.node_logs());
    drop(idle);
    cluster.wait_until_ready();
}

#[test]
fn node_raises_its_soft_limit_of_open_files() {
    let cluster = cluster_with_file_limit("soft-limit", "ulimit -S -n 256");
    let mut clients: Vec<_> = (0..300).map(|_| connect(cluster.ports[0][1])).collect();
    for client in &mut clients {
        check(&cluster, client, &encode_resp("PING"), "+PONG\r\n");
    }
}
