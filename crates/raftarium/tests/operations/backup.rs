//! Tests what `backup` and `restore` do to files, above all when they fail.

use crate::{Cluster, CommandOutput, assert_done, assert_refused, eventually};
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::process::{Child, Stdio};

/// Starts `raftarium backup keys.raft`, and answers it as a node does, except for the end of the response. The
/// store has one key, and has applied entry `index`, which must be below 128.
pub(crate) fn partial_backup(cluster: &Cluster, headers: &str, index: u8) -> (Child, TcpStream) {
    let node = torture::listen_on(cluster.ports[0][2]).unwrap();
    let mut command = cluster.command("backup keys.raft");
    let backup = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let (mut connection, _) = node.accept().unwrap();
    let request = BufReader::new(connection.try_clone().unwrap()).lines();
    assert!(request.map_while(Result::ok).any(|line| line.is_empty()));
    let head = format!("HTTP/1.1 200 OK\r\n{headers}Transfer-Encoding: chunked\r\n\r\nb\r\n");
    let store = [2, index, index, 0, 1, index, 0, 1, 1, b'x', b'7'];
    let part = [head.as_bytes(), &store, b"\r\n"].concat();
    connection.write_all(&part).unwrap();
    (backup.unwrap(), connection)
}

pub(crate) fn complete((backup, mut connection): (Child, TcpStream)) -> CommandOutput {
    connection.write_all(b"0\r\n\r\n").unwrap();
    backup.wait_with_output().unwrap().into()
}

fn names(cluster: &Cluster) -> Vec<String> {
    let files = fs::read_dir(&cluster.directory).unwrap().flatten();
    let mut names: Vec<_> = files
        .map(|file| file.file_name().into_string().unwrap())
        .collect();
    names.sort();
    names
}

fn wait_for_partial_files(cluster: &Cluster, count: usize) {
    let is_partial = |name: &&String| {
        name.contains("unfinished")
            && fs::metadata(cluster.directory.join(name)).is_ok_and(|file| file.len() > 0)
    };
    cluster.wait_for("the partial files", || {
        names(cluster).iter().filter(is_partial).count() == count
    });
}

/// Waits until a backup ends, and checks that it has left no file.
fn end(cluster: &Cluster, mut backup: Child) -> CommandOutput {
    let _ = eventually(|| backup.try_wait().unwrap().is_some());
    let _ = backup.kill();
    let ran = CommandOutput::from(backup.wait_with_output().unwrap());
    assert_eq!(names(cluster), ["cluster.toml"], "{ran:?}");
    ran
}

#[test]
fn backup_reports_a_lost_connection_to_the_node_and_leaves_no_file() {
    let cluster = Cluster::configured("cut-off", 1, "");
    let (backup, connection) = partial_backup(&cluster, "", 5);
    drop(connection);
    let ran = end(&cluster, backup);
    assert_eq!(ran.status, Some(2), "{ran:?}");
    assert!(ran.err.contains("the node did not send all keys"), "{ran:?}");
}

#[cfg(unix)]
#[test]
fn interrupted_backup_leaves_no_file() {
    use rustix::process::{Pid, Signal, kill_process};
    let cluster = Cluster::configured("interrupted", 1, "");
    let (backup, _connection) = partial_backup(&cluster, "", 5);
    wait_for_partial_files(&cluster, 1);
    let process = Pid::from_raw(i32::try_from(backup.id()).unwrap()).unwrap();
    kill_process(process, Signal::INT).unwrap();
    assert_eq!(end(&cluster, backup).status, Some(130));
}

#[test]
fn of_overlapping_backups_the_latest_complete_one_stays() {
    // A node of an earlier version sends no headers.
    for headers in ["", "Raft-Term: 1\r\nRaft-Cluster: 00000000000000aa\r\n"] {
        let cluster = Cluster::configured("overlapping", 1, "");
        let [older, newer, (failing, connection)] =
            [5, 6, 7].map(|index| partial_backup(&cluster, headers, index));
        wait_for_partial_files(&cluster, 3);
        assert_done(&complete(newer));
        assert_refused(
            &complete(older),
            &["keys.raft was not replaced", "later", "--force"],
        );
        drop(connection);
        assert_eq!(failing.wait_with_output().unwrap().status.code(), Some(2));
        let verified = cluster.run_offline("backup --verify keys.raft");
        assert!(
            verified.out.contains("is intact, and has 1 key, up to entry 6"),
            "{verified:?}"
        );
        assert_eq!(names(&cluster), ["cluster.toml", "keys.raft"]);
    }
}

#[test]
fn backup_deletes_the_partial_file_of_a_killed_one() {
    let cluster = Cluster::configured("killed-backup", 1, "");
    let (mut killed, _connection) = partial_backup(&cluster, "", 5);
    wait_for_partial_files(&cluster, 1);
    killed.kill().unwrap();
    killed.wait().unwrap();
    assert_done(&complete(partial_backup(&cluster, "", 6)));
    assert_eq!(names(&cluster), ["cluster.toml", "keys.raft"]);
}

#[test]
fn backup_of_another_cluster_is_replaced_only_by_force() {
    let mut cluster = Cluster::start("other-cluster", 1);
    cluster.run("shell mset x 1 y 2");
    assert_done(&cluster.run("backup keys.raft"));
    let good = fs::read(cluster.directory.join("keys.raft")).unwrap();
    cluster.kill(1);
    fs::remove_dir_all(cluster.directory.join("node-1")).unwrap();
    cluster.start_node(1);
    cluster.wait_until_ready();
    // The new cluster has later entries than the backup.
    cluster.run_with("shell", &"incr z\n".repeat(30));
    assert_refused(
        &cluster.run("backup keys.raft"),
        &["another cluster", "2 keys", "restore", "--force"],
    );
    assert_eq!(fs::read(cluster.directory.join("keys.raft")).unwrap(), good);
    assert_done(&cluster.run("backup keys.raft --force"));
    assert_done(&cluster.run("backup keys.raft"));
}

#[cfg(unix)]
#[test]
fn backup_and_salvage_follow_links_and_replace_no_other_kind_of_file() {
    use std::os::unix::fs::{FileTypeExt, symlink};
    let mut cluster = Cluster::start("destinations", 1);
    let directory = cluster.directory.clone();
    fs::create_dir(directory.join("disk")).unwrap();
    symlink("disk/keys.raft", directory.join("link")).unwrap();
    let made = std::process::Command::new("mkfifo")
        .arg(directory.join("pipe"))
        .status();
    assert!(made.unwrap().success());
    let assert_target_has = |cluster: &Cluster, keys: &str| {
        assert!(directory.join("link").is_symlink());
        let verified = cluster.run_offline("backup --verify disk/keys.raft");
        assert!(verified.out.contains(keys), "{verified:?}");
    };
    for (key, keys) in [("x", "1 key"), ("y", "2 keys")] {
        cluster.run(&format!("shell set {key} 1"));
        assert_done(&cluster.run("backup link"));
        assert_target_has(&cluster, keys);
    }
    assert_refused(
        &cluster.run("backup cluster.toml"),
        &["cluster.toml", "not a backup"],
    );
    let wrong = [
        ("pipe", "not a regular file"),
        ("disk", "not a regular file"),
        ("-", "standard output"),
    ];
    for (file, problem) in wrong {
        assert_refused(&cluster.run(&format!("backup --force {file}")), &[problem]);
    }
    cluster.run("shell set z 1");
    cluster.kill(1);
    for (file, problem) in wrong {
        assert_refused(
            &cluster.run_offline(&format!("salvage --force node-1 {file}")),
            &[problem],
        );
    }
    assert_done(&cluster.run_offline("salvage --force node-1 link"));
    assert_target_has(&cluster, "3 keys");
    assert!(
        fs::metadata(directory.join("pipe"))
            .unwrap()
            .file_type()
            .is_fifo()
    );
    assert!(!directory.join("-").exists());
}

#[cfg(unix)]
#[test]
fn restore_ignores_lost_and_found_and_leaves_nothing_after_a_failure() {
    let cluster = Cluster::configured("failed-restore", 3, "");
    assert_done(&complete(partial_backup(&cluster, "", 5)));
    let volume = cluster.directory.join("node-1");
    fs::create_dir_all(volume.join("lost+found")).unwrap();
    // The first two nodes are restored before this fails.
    fs::write(cluster.directory.join("node-3"), "").unwrap();
    assert_refused(&cluster.run("restore keys.raft"), &["node 3"]);
    assert_eq!(names(&cluster), ["cluster.toml", "keys.raft", "node-1", "node-3"]);
    let left = fs::read_dir(&volume)
        .unwrap()
        .flatten()
        .map(|file| file.file_name());
    assert_eq!(left.collect::<Vec<_>>(), ["lost+found"]);
    fs::remove_file(cluster.directory.join("node-3")).unwrap();
    assert_done(&cluster.run("restore keys.raft"));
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

    let new = Cluster::configured("verify-new", 1, "");
    let mut bytes = fs::read(cluster.directory.join("keys.raft")).unwrap();
    let value = bytes.windows(4).position(|part| part == b"1000").unwrap();
    bytes[value] = b'9';
    fs::write(new.directory.join("keys.raft"), bytes).unwrap();
    for command in ["backup --verify keys.raft", "restore keys.raft"] {
        assert_refused(&new.run(command), &["keys.raft: it is damaged", "checksum"]);
    }
    assert!(!new.directory.join("node-1").exists());
}

#[test]
fn empty_store_replaces_a_backup_with_keys_only_by_force() {
    let cluster = Cluster::start("empty", 1);
    let path = cluster.directory.join("keys.raft");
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
    assert!(!names(&cluster).concat().contains("unfinished"));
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
    let earlier = cluster.directory.join("keys.raft");
    fs::write(&earlier, "").unwrap();
    fs::set_permissions(earlier, fs::Permissions::from_mode(0o644)).unwrap();
    assert_done(&cluster.run("backup keys.raft"));
    let file = fs::metadata(cluster.directory.join("keys.raft")).unwrap();
    assert_eq!(file.permissions().mode() & 0o777, 0o600);
}

#[test]
fn restore_for_several_machines_requires_the_number_of_a_node() {
    let cluster = Cluster::start("machines", 1);
    assert_eq!(cluster.run("backup keys.raft").status, Some(0));
    let backup = cluster.directory.join("keys.raft");

    let new = Cluster::configured("new-machines", 3, "");
    fs::copy(backup, new.directory.join("keys.raft")).unwrap();
    let description = new.directory.join("cluster.toml");
    let text = fs::read_to_string(&description).unwrap();
    let port = new.ports[1][0];
    let text = text.replace(&format!("127.0.0.1:{port}"), &format!("127.0.0.2:{port}"));
    fs::write(&description, text).unwrap();
    let directories = || (1..=3).filter(|node| new.directory.join(format!("node-{node}")).exists());

    let ran = new.run("restore keys.raft");
    assert_eq!(ran.status, Some(2), "{ran:?}");
    assert!(ran.err.contains("--node N"), "{ran:?}");
    assert_eq!(directories().count(), 0);
    let ran = new.run("restore keys.raft --node 2");
    assert_eq!(ran.status, Some(0), "{ran:?}");
    assert!(directories().eq([2]));
}

#[test]
fn restore_without_a_config_file_asks_for_one() {
    let ran = Cluster::configured("restore-no-config", 1, "").run_offline("restore keys.raft");
    assert_refused(&ran, &["there is no file", "Write a config file"]);
    assert!(!ran.err.contains("Start a cluster"), "{ran:?}");
}

#[test]
fn salvage_by_force_keeps_a_backup_that_has_more_than_the_sources() {
    let mut cluster = Cluster::start("salvage-force", 1);
    assert_done(&cluster.run("shell set x 1"));
    assert_done(&cluster.run("backup early.raft"));
    assert_done(&cluster.run("shell set y 1"));
    assert_done(&cluster.run("backup late.raft"));
    cluster.kill(1);
    fs::remove_dir_all(cluster.directory.join("node-1")).unwrap();
    cluster.start_node(1);
    cluster.wait_until_ready();
    assert_done(&cluster.run("shell set z 1"));
    cluster.kill(1);
    let late = || fs::read(cluster.directory.join("late.raft")).unwrap();
    let before = late();
    for (source, reason) in [("early.raft", "has later writes"), ("node-1", "may have writes")] {
        let ran = cluster.run_offline(&format!("salvage {source} late.raft --force"));
        assert_refused(&ran, &[reason, "2 keys", "name a new file"]);
        assert_eq!(late(), before);
    }
    for files in ["node-1 early.raft", "late.raft late.raft", "late.raft 1.txt"] {
        assert_done(&cluster.run_offline(&format!("salvage --force {files}")));
    }
}

#[cfg(unix)]
#[test]
fn killed_restore_lets_no_node_start_until_it_is_repeated() {
    let mut cluster = Cluster::configured("killed-restore", 3, "");
    assert_done(&complete(partial_backup(&cluster, "", 5)));
    let mut killed = cluster
        .command("restore /dev/stdin")
        .stdin(Stdio::piped())
        .spawn()
        .unwrap();
    let has_begun = eventually(|| cluster.directory.join("node-3/identity").exists());
    killed.kill().unwrap();
    killed.wait().unwrap();
    assert!(has_begun);
    assert_refused(
        &cluster.run_offline("salvage node-1 saved.raft"),
        &["has not finished"],
    );
    assert_refused(&cluster.run("restore cluster.toml"), &["not a backup"]);
    for node in 1..=3 {
        if node == 3 {
            cluster.edit_config(|text| format!("bootstrap = false\n{text}"));
        }
        cluster.start_node(node);
        assert_eq!(cluster.exit_status(node), Some(4));
        assert!(
            cluster.node_log(node).contains("has not finished"),
            "{}",
            cluster.node_logs()
        );
    }
    assert_done(&cluster.run("restore keys.raft --node 1"));
    // The finished node is kept, but only with the same backup.
    fs::rename(
        cluster.directory.join("keys.raft"),
        cluster.directory.join("first.raft"),
    )
    .unwrap();
    assert_done(&complete(partial_backup(&cluster, "", 6)));
    assert_refused(&cluster.run("restore keys.raft"), &["node 1", "other data"]);
    assert_done(&cluster.run("restore first.raft"));
    assert_refused(&cluster.run("restore first.raft"), &["has the data of a node"]);
    (1..=3).for_each(|node| cluster.start_node(node));
    cluster.wait_until_ready();
    assert_eq!(cluster.run("shell get x").out, "7\n");
}

/// Runs a command that takes no `-c`, or has its own. Returns its peak memory in MiB, as last seen before its end.
#[cfg(target_os = "linux")]
fn peak_mib(cluster: &Cluster, arguments: &str) -> u64 {
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_raftarium"));
    command.args(arguments.split(' ')).current_dir(&cluster.directory);
    let (mut child, mut peak_kib) = (command.stdout(Stdio::null()).spawn().unwrap(), 0);
    while child.try_wait().unwrap().is_none() {
        let status = fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap_or_default();
        let kib = status
            .split_whitespace()
            .skip_while(|word| *word != "VmHWM:")
            .nth(1);
        peak_kib = kib.map_or(peak_kib, |kib| kib.parse().unwrap());
        std::thread::sleep(std::time::Duration::from_millis(1));
    }
    assert!(child.wait().unwrap().success(), "{arguments}");
    peak_kib >> 10
}

#[cfg(target_os = "linux")]
#[test]
fn commands_that_load_a_backup_hold_the_store_only_once() {
    const STORE_MIB: u64 = 100;
    let mut cluster = Cluster::start("backup-memory", 1);
    let sets: Vec<_> = (0..STORE_MIB)
        .map(|key| format!("setrange {key} {} x", 1 << 20))
        .collect();
    assert_done(&cluster.run_with("shell", &sets.join("\n")));
    assert_done(&cluster.run("backup keys.raft"));
    cluster.kill(1);
    fs::remove_dir_all(cluster.directory.join("node-1")).unwrap();
    for command in [
        "restore keys.raft -c cluster.toml",
        "backup --verify keys.raft",
        "salvage keys.raft saved.raft",
    ] {
        let peak = peak_mib(&cluster, command);
        assert!(peak < STORE_MIB * 7 / 4, "{command}: {peak} MiB");
    }
}

#[test]
fn salvage_never_replaces_a_file_of_a_node() {
    let mut cluster = Cluster::start("salvage-into-source", 1);
    assert_done(&cluster.run("shell set x 5"));
    cluster.kill(1);
    for name in ["log-00000000000000000001", "identity", "latest-log"] {
        let ran = cluster.run_offline(&format!("salvage --force node-1 node-1/{name}"));
        assert_refused(&ran, &["belongs to a node's data"]);
    }
    assert_done(&cluster.run_offline("salvage node-1 node-1/snapshot-1.raft"));
}

#[cfg(unix)]
#[test]
fn salvage_chooses_a_backup_from_a_pipe() {
    let mut cluster = Cluster::start("salvage-pipe", 1);
    for (key, file) in [("x", "early.raft"), ("y", "late.raft")] {
        assert_done(&cluster.run(&format!("shell set {key} 1")));
        assert_done(&cluster.run(&format!("backup {file}")));
    }
    cluster.kill(1);
    let mut salvage = std::process::Command::new(env!("CARGO_BIN_EXE_raftarium"));
    salvage
        .args(["salvage", "/dev/stdin", "early.raft", "best.raft"])
        .current_dir(&cluster.directory);
    let mut salvage = salvage.stdin(Stdio::piped()).spawn().unwrap();
    let late = fs::read(cluster.directory.join("late.raft")).unwrap();
    salvage.stdin.take().unwrap().write_all(&late).unwrap();
    assert!(salvage.wait().unwrap().success());
    assert!(
        cluster
            .run_offline("backup --verify best.raft")
            .out
            .contains("2 keys")
    );
}
