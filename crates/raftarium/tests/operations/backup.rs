//! Tests backups that fail, are interrupted, damaged or empty, and restores for several machines.

use crate::{Cluster, LIMIT, Ran, assert_done, assert_refused};
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Child, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Starts `raftarium backup`, and answers it as a node does that has sent only the first part of the data.
fn partial_backup(cluster: &Cluster) -> (Child, TcpStream) {
    let node = TcpListener::bind(("127.0.0.1", cluster.ports[0][2])).unwrap();
    let mut command = cluster.command("backup keys.raft");
    let backup = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let (mut connection, _) = node.accept().unwrap();
    let request = BufReader::new(connection.try_clone().unwrap()).lines();
    assert!(request.map_while(Result::ok).any(|line| line.is_empty()));
    let part = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nkeys\r\n";
    connection.write_all(part.as_bytes()).unwrap();
    (backup.unwrap(), connection)
}

/// Waits until a backup ends, and checks that it has left no file.
fn end(cluster: &Cluster, mut backup: Child) -> Ran {
    let until = Instant::now() + LIMIT;
    while backup.try_wait().unwrap().is_none() && Instant::now() < until {
        sleep(Duration::from_millis(10));
    }
    let _ = backup.kill();
    let ran = Ran::from(backup.wait_with_output().unwrap());
    let files = fs::read_dir(&cluster.folder).unwrap().flatten();
    let names: Vec<_> = files.map(|file| file.file_name()).collect();
    assert_eq!(names, ["cluster.toml"], "{ran:?}");
    ran
}

#[test]
fn backup_reports_a_lost_connection_to_the_node_and_leaves_no_file() {
    let cluster = Cluster::described("cut-off", 1, "");
    let (backup, connection) = partial_backup(&cluster);
    drop(connection);
    let ran = end(&cluster, backup);
    assert_eq!(ran.status, Some(2), "{ran:?}");
    assert!(ran.err.contains("the node did not send all keys"), "{ran:?}");
}

#[cfg(unix)]
#[test]
fn interrupted_backup_leaves_no_file() {
    use rustix::process::{Pid, Signal, kill_process};
    let cluster = Cluster::described("interrupted", 1, "");
    let (backup, _connection) = partial_backup(&cluster);
    cluster.wait_for("the partial file", || {
        cluster.folder.join("keys.raft.unfinished").exists()
    });
    let process = Pid::from_raw(i32::try_from(backup.id()).unwrap()).unwrap();
    kill_process(process, Signal::INT).unwrap();
    assert_eq!(end(&cluster, backup).status, Some(130));
}

#[test]
fn damaged_backup_is_neither_verified_nor_restored() {
    let cluster = Cluster::start("verify", 1);
    cluster.run("shell mset balance 1000 x 5");
    assert_eq!(
        cluster.run("backup keys.raft").out,
        "Saved 2 keys to keys.raft.\n"
    );
    let verified = cluster.run_offline("backup --verify keys.raft");
    assert!(
        verified
            .out
            .starts_with("keys.raft is intact, and has 2 keys, up to entry "),
        "{verified:?}"
    );

    let new = Cluster::described("verify-new", 1, "");
    let mut bytes = fs::read(cluster.folder.join("keys.raft")).unwrap();
    let value = bytes.windows(4).position(|part| part == b"1000").unwrap();
    bytes[value] = b'9';
    fs::write(new.folder.join("keys.raft"), bytes).unwrap();
    for command in ["backup --verify keys.raft", "restore keys.raft"] {
        assert_refused(&new.run(command), &["keys.raft: it is damaged", "checksum"]);
    }
    assert!(!new.folder.join("node-1").exists());
}

#[test]
fn empty_store_replaces_a_backup_with_keys_only_by_force() {
    let cluster = Cluster::start("empty", 1);
    let path = cluster.folder.join("keys.raft");
    assert_done(&cluster.run("backup keys.raft"));
    assert_done(&cluster.run("backup keys.raft"));
    cluster.run("shell set x 5");
    assert_done(&cluster.run("backup keys.raft"));
    let good = fs::read(&path).unwrap();
    cluster.run("shell del x");
    assert_refused(
        &cluster.run("backup keys.raft"),
        &["store is empty", "has 1 key.", "--force"],
    );
    assert_eq!(fs::read(&path).unwrap(), good);
    assert!(!cluster.folder.join("keys.raft.unfinished").exists());
    assert_eq!(
        cluster.run("backup keys.raft --force").out,
        "Saved 0 keys to keys.raft.\n"
    );
}

#[cfg(unix)]
#[test]
fn only_the_owner_can_read_a_backup() {
    use std::os::unix::fs::PermissionsExt;
    let cluster = Cluster::start("private", 1);
    for earlier in ["keys.raft", "keys.raft.unfinished"].map(|name| cluster.folder.join(name)) {
        fs::write(&earlier, "").unwrap();
        fs::set_permissions(earlier, fs::Permissions::from_mode(0o644)).unwrap();
    }
    assert_done(&cluster.run("backup keys.raft"));
    let file = fs::metadata(cluster.folder.join("keys.raft")).unwrap();
    assert_eq!(file.permissions().mode() & 0o777, 0o600);
}

#[test]
fn restore_for_several_machines_requires_the_number_of_a_node() {
    let cluster = Cluster::start("machines", 1);
    assert_eq!(cluster.run("backup keys.raft").status, Some(0));
    let backup = cluster.folder.join("keys.raft");
    let backup = backup.display();

    let new = Cluster::described("new-machines", 3, "");
    let description = new.folder.join("cluster.toml");
    let text = fs::read_to_string(&description).unwrap();
    let port = new.ports[1][0];
    let text = text.replace(&format!("127.0.0.1:{port}"), &format!("127.0.0.2:{port}"));
    fs::write(&description, text).unwrap();
    let folders = || (1..=3).filter(|node| new.folder.join(format!("node-{node}")).exists());

    let ran = new.run(&format!("restore {backup}"));
    assert_eq!(ran.status, Some(2), "{ran:?}");
    assert!(ran.err.contains("--node N"), "{ran:?}");
    assert_eq!(folders().count(), 0);
    let ran = new.run(&format!("restore {backup} --node 2"));
    assert_eq!(ran.status, Some(0), "{ran:?}");
    assert!(folders().eq([2]));
}
