//! Tests gRPC and ZeroMQ between real processes, and with the standard clients of both.

use crate::{Cluster, STEP_TIMEOUT, assert_done, free_ports, node_section};
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::channel;

fn start(mut cluster: Cluster) -> Cluster {
    (1..=3).for_each(|node| cluster.start_node(node));
    cluster.wait_until_ready();
    cluster
}

fn with_transport(name: &str, transport: &str) -> Cluster {
    Cluster::configured(
        &format!("{name}-{transport}"),
        3,
        &format!("transport = \"{transport}\"\n"),
    )
}

#[test]
fn node_with_a_wiped_disk_ends_on_every_transport() {
    for transport in ["tcp", "udp", "grpc", "zeromq"] {
        let mut cluster = start(with_transport("wiped", transport));
        let knows_disk = || cluster.run_offline("log node-1").out.contains("node 3 is at");
        cluster.wait_for("node 3 announces itself", knows_disk);
        cluster.kill(3);
        std::fs::remove_dir_all(cluster.directory.join("node-3")).unwrap();
        cluster.start_node(3);
        assert_eq!(
            cluster.exit_status(3),
            Some(4),
            "{transport}: {}",
            cluster.node_logs()
        );
        assert!(cluster.node_logs().contains("with another disk"), "{transport}");
        cluster.wait_for("a write", || cluster.run("shell set x 1").status == Some(0));
    }
}

#[test]
fn leftover_node_that_runs_beside_the_real_one_learns_that_it_is_a_stranger() {
    for transport in ["grpc", "zeromq"] {
        let mut cluster = start(with_transport("beside", transport));
        assert_done(&cluster.run("snapshot 3"));
        (1..=3).for_each(|node| cluster.kill(node));
        let old = cluster.directory.join("old");
        std::fs::create_dir(&old).unwrap();
        for name in ["node-1", "node-2", "node-3"] {
            std::fs::rename(cluster.directory.join(name), old.join(name)).unwrap();
        }
        let cluster = start(cluster);

        let section = node_section(3, free_ports(3).try_into().unwrap());
        cluster.copy_config("old.toml", |text| {
            let others = text.split_once("[nodes.3]").unwrap().0;
            format!("data = \"old\"\n{others}{section}")
        });
        let log = old.join("3.txt");
        let mut stranger = cluster.command_with("old.toml", "node --with-parent -n 3");
        stranger.stderr(std::fs::File::create(&log).unwrap());
        let _stranger = KillOnDrop(stranger.spawn().unwrap());
        cluster.wait_for("the stranger's warning", || {
            (std::fs::read_to_string(&log).unwrap()).contains("belong to different clusters")
        });
        let logs = cluster.node_logs();
        assert!(!logs.contains("refuses this node"), "{logs}");
    }
}

#[test]
fn nodes_with_different_transports_say_so() {
    for (ours, theirs, warning) in [
        ("grpc", "tcp", "give all nodes the same transport"),
        ("zeromq", "grpc", "this one uses ZeroMQ"),
        ("tcp", "zeromq", "uses another transport"),
    ] {
        let mut cluster = with_transport("mixed", ours);
        cluster.start_node(1);
        cluster.wait_for("the start", || cluster.node_logs().contains("is starting: "));
        cluster.edit_config(|text| text.replace(ours, theirs));
        cluster.start_node(2);
        cluster.wait_for(warning, || cluster.node_logs().contains(warning));
    }
}

#[test]
#[ignore = "needs grpcurl"]
fn grpcurl_can_call_a_node_with_a_certificate_but_not_in_the_name_of_another() {
    let cluster = with_transport("grpcurl", "grpc");
    assert_eq!(cluster.run("certs").status, Some(0));
    cluster.edit_config(|text| format!("certificates = \"certs\"\n{text}"));
    let cluster = start(cluster);
    let call = |method: &str, message: &str| {
        let mut grpcurl = Command::new("grpcurl");
        for name in ["raft-node", "raftarium-core"] {
            let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("../{name}/proto"));
            grpcurl.arg("-import-path").arg(directory);
        }
        let flags = "-proto transport.proto -cacert authority.pem -cert node-2.pem -key node-2.key -servername node-1.raft -d";
        grpcurl.args(flags.split(' ')).arg(message);
        grpcurl.args([
            format!("127.0.0.1:{}", cluster.ports[0][0]),
            format!("raft.v1.Transport/{method}"),
        ]);
        let output = grpcurl
            .current_dir(cluster.directory.join("certs"))
            .output()
            .unwrap();
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    };
    let identity = call("Identify", "{}");
    assert!(identity.contains("\"node\": 1"), "{identity}");
    let heartbeat = |from| format!(r#"{{"from": {from}, "to": 1, "term": 1, "heartbeat": {{}}}}"#);
    assert_eq!(call("Send", &heartbeat(2)).trim(), "{}");
    assert!(call("Send", &heartbeat(3)).contains("PermissionDenied"));
    assert!(call("Send", "{}").contains("InvalidArgument"));
}

struct KillOnDrop(Child);

impl Drop for KillOnDrop {
    fn drop(&mut self) {
        let _ = (self.0.kill(), self.0.wait());
    }
}

#[test]
#[ignore = "needs Python with pyzmq"]
fn documented_subscriber_follows_the_writes_with_pyzmq() {
    let python = std::env::var("RAFTARIUM_PYTHON").unwrap_or_else(|_| "python3".to_owned());
    let cluster = with_transport("pyzmq", "zeromq");
    let address = format!("127.0.0.1:{}", free_ports(1)[0]);
    cluster.edit_config(|text| format!("{text}fan_out = \"{address}\"\n"));
    let cluster = start(cluster);
    let identify = format!(
        "import zmq; s = zmq.Context().socket(zmq.DEALER); s.rcvtimeo = 30000; s.connect('tcp://127.0.0.1:{}'); \
         s.send_multipart([b'Identify', b'']); ok, node = s.recv_multipart(); assert ok + node[:2] == b'ok\\x08\\x01'",
        cluster.ports[0][0]
    );
    assert_done(
        &Command::new(&python)
            .args(["-c", &identify])
            .output()
            .unwrap()
            .into(),
    );

    let mut subscriber = Command::new(&python);
    subscriber.arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/nodes/subscribe.py"));
    let mut subscriber = KillOnDrop(
        (subscriber
            .arg(format!("tcp://{address}"))
            .stdout(Stdio::piped())
            .spawn())
        .unwrap(),
    );
    let ((sender, lines), output) = (channel(), BufReader::new(subscriber.0.stdout.take().unwrap()));
    std::thread::spawn(move || output.lines().try_for_each(|line| sender.send(line.unwrap())));
    assert!(
        lines
            .recv_timeout(STEP_TIMEOUT)
            .unwrap()
            .starts_with("following after")
    );
    cluster.run_with("shell", "SET x 5\nMULTI\nINCR x\nDEL y\nEXEC\n");
    for command in ["[b'SET', b'x', b'5']", "[b'INCR', b'x']", "[b'DEL', b'y']"] {
        let line = lines.recv_timeout(STEP_TIMEOUT).unwrap();
        assert!(line.ends_with(command), "{line}");
    }
}
