//! Tests nodes and commands whose terminal closes, interrupts them, or accepts no output.

use crate::{Cluster, STEP_TIMEOUT, eventually};
use rustix::process::{Pid, Signal, kill_process};
use std::fs::File;
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

fn send(child: &Child, signal: Signal) {
    kill_process(Pid::from_child(child), signal).unwrap();
}

#[test]
fn node_runs_although_it_cannot_write_log_lines() {
    let mut cluster = Cluster::configured("full", 1, "");
    let full = File::options().write(true).open("/dev/full").unwrap();
    let mut command = cluster.command("node --with-parent -n 1");
    cluster.running[0] = Some(command.stderr(full).spawn().unwrap());
    cluster.wait_until_ready();
    assert_eq!(cluster.run("shell set x 5").out, "OK\n");
}

#[test]
fn node_serves_and_ends_although_nobody_reads_its_log() {
    use std::io::Write;
    let mut cluster = Cluster::configured("blocked", 1, "");
    let (mut log, _reader) = std::os::unix::net::UnixStream::pair().unwrap();
    log.set_nonblocking(true).unwrap();
    while log.write(b"\n").is_ok() {}
    log.set_nonblocking(false).unwrap();
    let start = |cluster: &Cluster| {
        let log = std::os::fd::OwnedFd::from(log.try_clone().unwrap());
        cluster
            .command("node --with-parent -n 1")
            .stderr(log)
            .spawn()
            .unwrap()
    };
    cluster.running[0] = Some(start(&cluster));
    cluster.wait_for("a write", || cluster.ask(1, "set x 5").is_some());
    // A second process finds its ports in use, and ends with an error.
    cluster.running.push(Some(start(&cluster)));
    assert_eq!(cluster.exit_status(2), Some(2));
}

#[test]
fn first_log_line_has_the_date_version_directory_and_addresses_in_one_write() {
    let mut cluster = Cluster::configured("first-line", 1, "name = \"orders\"\n");
    // Each write is a datagram. Nodes that share a log would mix lines that take several writes.
    let (log, reader) = std::os::unix::net::UnixDatagram::pair().unwrap();
    let mut command = cluster.command("node --with-parent -n 1");
    cluster.running[0] = Some(command.stderr(std::os::fd::OwnedFd::from(log)).spawn().unwrap());
    reader.set_read_timeout(Some(STEP_TIMEOUT)).unwrap();
    let mut line = [0; 4_096];
    let length = reader.recv(&mut line).unwrap();
    let line = String::from_utf8_lossy(&line[..length]);
    let [raft, redis, http] = cluster.ports[0];
    let end = format!(
        ", cluster orders, data {}, Raft 127.0.0.1:{raft}, Redis 127.0.0.1:{redis}, HTTP 127.0.0.1:{http}\n",
        cluster.directory.join("node-1").display()
    );
    assert!(line.ends_with(&end), "{line}");
    let start = concat!("Z node 1 is starting: version ", env!("CARGO_PKG_VERSION"));
    assert!(line.starts_with('2') && line.contains(start), "{line}");
}

#[test]
fn node_logs_sighup_and_keeps_running() {
    let cluster = Cluster::start("hangup", 1);
    for count in 1..=2 {
        send(cluster.running[0].as_ref().unwrap(), Signal::HUP);
        cluster.wait_for("the warning", || {
            cluster.node_logs().matches("ignores SIGHUP").count() == count
        });
    }
    assert_eq!(cluster.run("shell set x 5").out, "OK\n");
}

#[test]
fn command_started_with_nohup_survives_the_end_of_its_terminal() {
    let cluster = Cluster::start("nohup", 1);
    let watch = cluster.command("members watch");
    let mut command = Command::new("nohup");
    command.arg(watch.get_program()).args(watch.get_args());
    let output = cluster.directory.join("watch.txt");
    command.stdin(Stdio::null()).stderr(Stdio::null());
    let mut watch = command.stdout(File::create(&output).unwrap()).spawn().unwrap();
    cluster.wait_for("the first line", || output.metadata().unwrap().len() > 0);
    send(&watch, Signal::HUP);
    // A command that handles the signal needs a moment to stop.
    sleep(Duration::from_secs(1));
    let ended = watch.try_wait().unwrap();
    let _ = watch.kill();
    watch.wait().unwrap();
    assert_eq!(ended, None);
}

#[test]
fn interrupt_ends_members_commands_while_nodes_do_not_answer() {
    for (command, status) in [("members", 130), ("members remove 1", 130), ("members watch", 0)] {
        let cluster = Cluster::configured("silent", 2, "");
        let listen = |node: usize| torture::listen_on(cluster.ports[node - 1][2]).unwrap();
        let (first, second) = (listen(1), listen(2));
        let mut child = cluster.command(command).stderr(Stdio::null()).spawn().unwrap();
        let _silent = first.accept().unwrap();
        send(&child, Signal::INT);
        let _ = eventually(|| child.try_wait().unwrap().is_some());
        let _ = child.kill();
        assert_eq!(child.wait().unwrap().code(), Some(status), "{command}");
        second.set_nonblocking(true).unwrap();
        assert!(second.accept().is_err(), "{command} has continued with node 2");
    }
}
