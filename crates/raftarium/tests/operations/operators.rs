//! Tests the commands for operators. Most tests also make a typical mistake and check the error.

use crate::{Cluster, CommandOutput, assert_done, assert_refused};
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

#[test]
fn node_joins_under_load_and_another_one_leaves() {
    let mut cluster = Cluster::start("members", 3);
    cluster.add_joining_node_to_config();

    let (stop, command) = (Arc::new(AtomicBool::new(false)), cluster.command("shell"));
    let load = std::thread::spawn({
        let stop = stop.clone();
        move || write_until(&stop, command)
    });
    assert_refused(
        &cluster.run("members add 4"),
        &["node 4 does not run at", "node -c", "-n 4"],
    );
    cluster.start_node(4);
    cluster.wait_until_listening(4);
    let added = cluster.run("members add 4");
    assert_done(&added);
    assert_eq!(added.out, "Node 4 is a learner.\nNode 4 votes.\n");
    assert_refused(&cluster.run("members add 4"), &["node 4 is a member already"]);
    let removed = cluster.run("members remove 1");
    assert_done(&removed);
    assert!(removed.out.contains("Keep its section"), "{removed:?}");
    stop.store(true, Ordering::Relaxed);
    let written = load.join().unwrap();

    assert_eq!(cluster.run("shell --node 4 get x").out, format!("{written}\n"));
    let listed = cluster.run("members");
    assert_done(&listed);
    assert!(
        !listed.out.contains("node 1 ") && listed.out.contains("node 4 "),
        "{listed:?}"
    );
    assert_refused(
        &cluster.run("members remove 1"),
        &["node 1 is not a member", "`raftarium members`"],
    );
    assert_refused(
        &cluster.run("members add 9"),
        &["not in the config file", "--address"],
    );
}

#[test]
fn members_add_refuses_the_address_of_a_running_member() {
    let cluster = Cluster::start("members-address", 1);
    for host in ["127.0.0.1", "localhost"] {
        let port = cluster.ports[0][0];
        assert_refused(
            &cluster.run(&format!("members add 2 --learner --address {host}:{port}")),
            &["is the address of node 1"],
        );
    }
    assert!(!cluster.run("members").out.contains("learner"));
}

#[test]
fn members_add_refuses_a_password_in_the_address_and_does_not_repeat_it() {
    let cluster = Cluster::start("members-password", 1);
    let ran = cluster.run("members add 2 --learner --address hunter@127.0.0.1");
    assert_refused(&ran, &["--address", "password"]);
    assert!(!format!("{ran:?}{}", cluster.node_logs()).contains("hunter"));
    assert!(!cluster.run("members").out.contains("learner"));
}

#[test]
fn members_add_says_that_a_silent_node_has_become_a_learner() {
    use std::io::{BufRead, BufReader};
    let cluster = Cluster::start("members-silent", 1);
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let mut command = cluster.command(&format!(
        "members add 2 --address {}",
        silent.local_addr().unwrap()
    ));
    let mut child = command
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let note = BufReader::new(child.stderr.take().unwrap()).lines().next();
    child.kill().unwrap();
    child.wait().unwrap();
    let note = note.unwrap().unwrap();
    assert!(
        note.contains("node 2 was added as a learner") && !note.contains("not changed"),
        "{note}"
    );
}

#[test]
fn members_names_the_last_committed_entry_only_if_a_node_knows_it() {
    let mut cluster = Cluster::start("members-committed", 3);
    cluster.wait_for("the committed entry", || {
        cluster.run("members").out.contains(", committed up to entry ")
    });
    (1..=3).for_each(|node| cluster.kill(node));
    cluster.start_node(1);
    cluster.wait_for("node 1", || cluster.run("members").out.contains(", no leader\n"));
    let listed = cluster.run("members");
    assert!(!listed.out.contains("committed"), "{listed:?}");
}

#[test]
fn members_add_waits_until_the_new_node_is_ready() {
    use std::io::{BufRead, BufReader, Write};
    let mut cluster = Cluster::configured("slow-member", 1, "");
    cluster.edit_config(|text| text.replace(crate::SINGLE_NODE_TIMEOUT, crate::STABLE_TIMEOUT));
    cluster.start_node(1);
    cluster.wait_until_ready();
    cluster.add_joining_node_to_config();
    // Node 2 runs without HTTP. This test answers in its place, as a node that is still loading a snapshot.
    let address = format!("127.0.0.1:{}", cluster.ports[1][2]);
    let listener = torture::listen_on(cluster.ports[1][2]).unwrap();
    let line = format!("http = \"{address}\"\n");
    cluster.edit_config(|text| text.replace(&line, ""));
    cluster.start_node(2);
    cluster.wait_until_listening(2);
    cluster.edit_config(|text| text + &line);
    let (sender, probes) = std::sync::mpsc::channel();
    std::thread::spawn(move || {
        let mut statuses = [503, 503].into_iter();
        for mut connection in listener.incoming().flatten() {
            let lines = BufReader::new(&connection).lines().map_while(Result::ok);
            let head: String = lines.take_while(|line| !line.is_empty()).collect();
            if head.starts_with("GET /readyz") {
                let status = statuses.next().unwrap_or(200);
                sender.send(status).unwrap();
                let _ = write!(connection, "HTTP/1.1 {status} X\r\nConnection: close\r\n\r\n");
            }
        }
    });
    let added = cluster.run("members add 2");
    assert!(added.out.ends_with("Node 2 votes.\n"), "{added:?}");
    assert_eq!(probes.try_iter().collect::<Vec<_>>(), [503, 503, 200]);
}

#[test]
fn commands_work_with_a_password_outside_ascii() {
    let mut cluster = Cluster::configured("password", 1, "password = \"Schlüssel\"\n");
    cluster.start_node(1);
    cluster.wait_until_ready();
    let listed = cluster.run("members");
    assert_done(&listed);
    assert!(listed.out.contains("node 1 "), "{listed:?}");
    assert_done(&cluster.run("snapshot 1"));
    let mut save = Command::new(env!("CARGO_BIN_EXE_raftarium"));
    save.args(["incident", "save", "a.incident", "-c", "cluster.toml"]);
    let saved = CommandOutput::from(save.current_dir(&cluster.directory).output().unwrap());
    assert_eq!(saved.status, Some(0), "{saved:?}");
}

#[test]
fn members_commands_accept_the_cluster_file_at_the_end() {
    let cluster = Cluster::start("file-at-end", 1);
    let mut command = Command::new(env!("CARGO_BIN_EXE_raftarium"));
    command.args(["members", "remove", "9", "-c"]);
    let ran = command.arg(cluster.directory.join("cluster.toml")).output();
    assert_refused(&ran.unwrap().into(), &["node 9 is not a member"]);
}

/// Increments x until `stop` is set, and returns the number of increments.
fn write_until(stop: &AtomicBool, mut shell: Command) -> u64 {
    use std::io::{BufRead, BufReader, Write};
    let mut shell = shell
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut input = shell.stdin.take().unwrap();
    let mut answers = BufReader::new(shell.stdout.take().unwrap()).lines();
    let mut written = 0;
    while !stop.load(Ordering::Relaxed) {
        writeln!(input, "incr x").unwrap();
        written += 1;
        assert_eq!(answers.next().unwrap().unwrap(), written.to_string());
    }
    drop(input);
    assert!(shell.wait().unwrap().success());
    written
}

/// Returns the number of the leader, or 0 if there is none.
fn leader(cluster: &Cluster) -> u64 {
    let listed: serde_json::Value = serde_json::from_str(&cluster.run("members --json").out).unwrap();
    listed["leader"].as_u64().unwrap_or_default()
}

#[test]
fn leadership_moves_to_the_chosen_node() {
    let cluster = Cluster::start("transfer", 3);
    let next = leader(&cluster) % 3 + 1;
    assert_done(&cluster.run(&format!("transfer {next}")));
    cluster.wait_for("the new leader", || leader(&cluster) == next);
    let again = cluster.run(&format!("transfer {next}"));
    assert_done(&again);
    assert_eq!(again.out, format!("Node {next} is leader.\n"));
    assert_refused(&cluster.run("transfer 9"), &["node 9 does not vote"]);
    let other = next % 3 + 1;
    assert_done(&cluster.run(&format!("pause {other}")));
    assert_refused(
        &cluster.run(&format!("transfer {other}")),
        &[&format!(
            "node {other} did not become leader: node {next} is leader"
        )],
    );
}

#[test]
fn commands_reach_the_new_leader_while_the_former_one_is_paused() {
    let cluster = Cluster::start("former", 3);
    // The program sends commands to node 1 first.
    cluster.make_leader(1);
    assert_done(&cluster.run("pause 1"));
    let mut third = 0;
    cluster.wait_for("another leader", || {
        third = 5 - leader(&cluster);
        [2, 3].contains(&third)
    });
    cluster.wait_for("the third node to lead", || {
        let ran = cluster.run(&format!("transfer {third}"));
        assert!(!ran.err.contains("paused"), "{ran:?}");
        ran.status == Some(0)
    });
}

#[cfg(unix)]
#[test]
fn members_watch_command_runs_a_program_after_each_change() {
    let cluster = Cluster::start("watch", 3);
    let mut command = cluster.command("members");
    command.args([
        "watch",
        "sh",
        "-c",
        "cat > state; echo $RAFTARIUM_LEADER of $RAFTARIUM_MEMBERS >> seen",
    ]);
    let mut watch = command.stdout(Stdio::null()).spawn().unwrap();
    let seen = || fs::read_to_string(cluster.directory.join("seen")).unwrap_or_default();
    cluster.wait_for("the first leader", || seen().contains(" of 1 2 3\n"));
    let leader: usize = seen()[..1].parse().unwrap();
    let (next, removed) = (leader % 3 + 1, (leader + 1) % 3 + 1);
    assert_done(&cluster.run(&format!("transfer {next}")));
    cluster.wait_for("the next leader", || {
        seen().contains(&format!("{next} of 1 2 3\n"))
    });
    assert_done(&cluster.run(&format!("members remove {removed}")));
    let left = format!("{next} of {} {}\n", leader.min(next), leader.max(next));
    cluster.wait_for("two members", || seen().ends_with(&left));
    let state = fs::read_to_string(cluster.directory.join("state")).unwrap();
    assert!(state.contains(&format!("\"leader\":{next}")), "{state}");
    watch.kill().unwrap();
    watch.wait().unwrap();

    let history = cluster.run("members history");
    assert_done(&history);
    for change in [
        format!("node {next} became leader: 2 nodes voted for it"),
        format!("node {next} became candidate: node {leader} handed the leadership over"),
        format!("node {leader} committed the members of entry"),
    ] {
        assert!(history.out.contains(&change), "{change}: {}", history.out);
    }
}

#[test]
fn paused_node_refuses_clients_until_the_pause_ends() {
    let cluster = Cluster::start("pause", 3);
    assert_done(&cluster.run("pause 2"));
    let listed = cluster.run("members");
    assert!(listed.out.contains(", paused\n"), "{listed:?}");
    let answer = cluster.run_with("shell --node 2", "get x\n");
    assert!(answer.err.contains("node 2: the node is paused"), "{answer:?}");
    assert_done(&cluster.run("pause 2 --end"));
    cluster.wait_for("node 2 follows again", || {
        cluster.run_with("shell --node 2", "get x\n").err.is_empty()
    });
    assert_refused(&cluster.run("pause 9"), &["no node 9", "its nodes are 1, 2, 3"]);
}

#[test]
fn members_shows_a_node_of_another_cluster_as_without_contact() {
    let mut cluster = Cluster::configured("other-name", 3, "");
    cluster.copy_config("old.toml", |text| {
        format!("name = \"old\"\ndata = \"old\"\n{text}")
    });
    // Node 1, which the program asks first, keeps the data of an earlier cluster with a high term.
    (1..=2).for_each(|node| cluster.start_node_with(node, "old.toml"));
    (1..=6).for_each(|turn| cluster.make_leader(turn % 2 + 1));
    (1..=2).for_each(|node| cluster.kill(node));
    cluster.start_node_with(1, "old.toml");
    (2..=3).for_each(|node| cluster.start_node(node));
    cluster.wait_for("`members` to show node 1, and no other", || {
        let listed = cluster.run("members");
        let mut lines = listed.out.lines();
        lines.any(|line| line.contains("node 1 ") && line.ends_with(", no contact with the leader"))
            && listed.out.matches("no contact").count() == 1
            && listed.err.contains("node 1 runs, but")
            && listed.err.contains("`name`, `transport`")
    });
}

#[test]
fn snapshot_command_saves_the_state_of_a_node() {
    let cluster = Cluster::start("snapshot", 1);
    cluster.run("shell set x 5");
    assert_done(&cluster.run("snapshot 1"));
    let files = fs::read_dir(cluster.directory.join("node-1")).unwrap().flatten();
    let mut names = files.map(|file| file.file_name().into_string().unwrap());
    assert!(names.any(|name| name.starts_with("snapshot")));
    assert_refused(&cluster.run("snapshot 2"), &["no node 2", "its nodes are 1"]);
}

#[test]
fn new_cluster_starts_from_the_backup_of_a_running_one() {
    let cluster = Cluster::start("backup", 3);
    // These writes increase the log index. The restored cluster must continue with higher indexes.
    let increments = "incr number\n".repeat(30);
    cluster.run_with("shell", &increments);
    cluster.run_with("shell", "set x 5\nset y \"\\x00\\xff\" ex 1000\n");
    assert_done(&cluster.run("backup keys.raft"));
    assert_refused(
        &cluster.run("backup missing/keys.raft"),
        &["missing/keys.raft", "no such file"],
    );
    let backup = cluster.directory.join("keys.raft");
    // The directories of this cluster already contain data.
    assert_refused(
        &cluster.run("restore keys.raft"),
        &["node-1", "needs an empty directory", "-c"],
    );

    let mut restored = Cluster::configured("restored", 3, "");
    let cut = fs::read(&backup).unwrap();
    fs::write(restored.directory.join("cut.raft"), &cut[..cut.len() - 1]).unwrap();
    assert_refused(&restored.run("restore cut.raft"), &["cut.raft: it is cut off"]);
    assert_refused(
        &restored.run("restore cluster.toml"),
        &["cluster.toml: it is not a backup"],
    );
    assert!(!restored.directory.join("node-1").exists());
    assert_done(&restored.command("restore").arg(&backup).output().unwrap().into());
    (1..=3).for_each(|node| restored.start_node(node));
    restored.wait_until_ready();
    assert_eq!(
        restored.run("shell --json mget x y").out,
        "[\"5\",\"\\u0000\u{fffd}\"]\n"
    );
    assert_eq!(restored.run_with("shell", "ttl x\nstrlen y").out, "-1\n2\n");
    // A new value must have a higher version than all restored ones. If versions were reused, a client could
    // mistake the new value for one that it has read before.
    let versions = restored.run_with("shell", "set x 6\nversion y\nversion x\n").out;
    let versions: Vec<u64> = versions
        .lines()
        .skip(1)
        .map(|line| line.parse().unwrap())
        .collect();
    assert!(versions[0] < versions[1], "{versions:?}");
}

#[test]
fn log_command_shows_what_a_node_has_written() {
    let cluster = Cluster::start("log", 1);
    cluster.run("shell set x 5");
    let log_from = |entry: &str, directory: &Path| -> CommandOutput {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raftarium"));
        command.args(["log", "--from", entry]).arg(directory);
        command.output().unwrap().into()
    };
    let log = |directory: &Path| log_from("1", directory);
    let shown = log(&cluster.directory.join("node-1"));
    assert_done(&shown);
    assert!(
        shown.out.contains("SET x 5") || shown.out.contains("set x 5"),
        "{shown:?}"
    );
    let later = log_from("2", &cluster.directory.join("node-1"));
    assert!(shown.out.contains("       1 term ") && !later.out.contains("       1 term "));
    assert!(later.out.contains("       2 term "), "{later:?}");
    assert_refused(&log(&cluster.directory), &["several nodes", "node-1"]);
    assert_refused(
        &log(&cluster.directory.join("missing")),
        &["missing: no such file"],
    );
    fs::create_dir(cluster.directory.join("empty")).unwrap();
    assert_refused(
        &log(&cluster.directory.join("empty")),
        &["not the data directory of a node", "node-1"],
    );
}

#[test]
fn error_for_a_stopped_cluster_says_how_to_start_it() {
    let cluster = Cluster::configured("stopped", 2, "");
    for command in [
        "members",
        "members remove 1",
        "transfer 1",
        "backup keys.raft",
        "shell get x",
    ] {
        let ran = cluster.run(command);
        assert_refused(
            &ran,
            &[
                "no node answers (node 1",
                "connection refused",
                "raftarium cluster up",
            ],
        );
    }
    for command in ["pause 2", "snapshot 2"] {
        assert_refused(
            &cluster.run(command),
            &["node 2 does not answer", "raftarium node -n 2"],
        );
    }
    fs::remove_file(cluster.directory.join("cluster.toml")).unwrap();
    assert_refused(&cluster.run("members"), &["there is no file", "cluster up", "-c"]);
}

#[test]
fn removed_node_cannot_connect_although_its_certificate_is_valid() {
    let mut cluster = Cluster::configured("removed", 3, "certificates = \"certs\"\n");
    assert_done(&cluster.run("certs"));
    (1..=3).for_each(|node| cluster.start_node(node));
    cluster.wait_for("the announcements of all nodes", || {
        let listed: serde_json::Value =
            serde_json::from_str(&cluster.run("members --json").out).unwrap_or_default();
        let members = listed["members"].as_array().into_iter().flatten();
        members.filter(|member| member["http"] != "").count() == 3
    });
    cluster.kill(3);
    cluster.remove_member(3);
    cluster.start_node(3);
    cluster.wait_for_log(&[3], "node 3 was removed from the cluster: stop it");
}

#[cfg(unix)]
#[test]
fn resumed_leader_serves_no_stale_read_and_loses_no_confirmed_write() {
    use crate::encode_resp;
    use rustix::process::{Pid, Signal, WaitOptions, kill_process, waitpid};
    use std::io::{Read, Write};
    use std::net::TcpStream;
    use std::ops::Range;

    let mut cluster = Cluster::configured("frozen", 3, "");
    (2..=3).for_each(|node| cluster.start_node(node));
    cluster.wait_until_ready();
    // With a timeout of 20 seconds, node 1 still regards itself as the leader when it resumes.
    let description = cluster.directory.join("cluster.toml");
    let text = fs::read_to_string(&description).unwrap();
    let with_long_timeout = text.replace(crate::STABLE_TIMEOUT, "election_timeout_ms = 20000");
    fs::write(&description, with_long_timeout).unwrap();
    cluster.start_node(1);
    cluster.make_leader(1);
    assert_eq!(cluster.run("shell set x old").out, "OK\n");

    let connect = || {
        let mut client = TcpStream::connect(("127.0.0.1", cluster.ports[0][1])).unwrap();
        client.write_all(&encode_resp("PING")).unwrap();
        client.read_exact(&mut [0; 7]).unwrap();
        client
    };
    let set = |number| encode_resp(&format!("SET key-{number} 1"));
    let sets = |numbers: Range<u32>| numbers.flat_map(set).collect::<Vec<_>>();
    let (mut reader, mut writer) = (connect(), connect());
    let process = i32::try_from(cluster.running[0].as_ref().unwrap().id()).unwrap();
    let process = Pid::from_raw(process).unwrap();
    // Node 1 is paused while it handles the first writes. It reads the other requests when it resumes.
    writer.write_all(&sets(0..500)).unwrap();
    kill_process(process, Signal::STOP).unwrap();
    // Wait until the process is paused: its threads continue for a moment after the signal, and could still
    // answer the read.
    waitpid(Some(process), WaitOptions::UNTRACED).unwrap();
    writer
        .write_all(&[sets(500..1_000), encode_resp("QUIT")].concat())
        .unwrap();
    reader
        .write_all(&["GET x", "QUIT"].map(encode_resp).concat())
        .unwrap();
    let written = cluster.run("shell --node 2 set x new");
    kill_process(process, Signal::CONT).unwrap();
    assert_eq!(written.out, "OK\n", "{written:?}");

    let (mut read, mut confirmed) = (String::new(), String::new());
    reader.read_to_string(&mut read).unwrap();
    assert!(
        read.starts_with("$3\r\nnew\r\n") || read.starts_with("-TRYAGAIN"),
        "{read}"
    );
    writer.read_to_string(&mut confirmed).unwrap();
    let stored: Vec<String> =
        serde_json::from_str(&cluster.run("shell --node 2 --json keys key-*").out).unwrap();
    let lost = (0..1_000)
        .zip(confirmed.lines())
        .filter(|(number, answer)| *answer == "+OK" && !stored.contains(&format!("key-{number}")));
    let lost: Vec<_> = lost.map(|(number, _)| number).collect();
    assert!(lost.is_empty(), "writes were confirmed and are lost: {lost:?}");
}
