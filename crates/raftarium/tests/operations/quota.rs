//! Tests that the quota keeps a node within its memory, and that a full store can be emptied.

use crate::{Cluster, assert_done, encode_resp};
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;

/// Sends commands whose replies have one line each, and returns the replies.
fn pipeline(cluster: &Cluster, commands: &[String]) -> Vec<String> {
    let mut stream = TcpStream::connect(("127.0.0.1", cluster.ports[0][1])).unwrap();
    let bytes: Vec<_> = commands.iter().flat_map(|command| encode_resp(command)).collect();
    stream.write_all(&bytes).unwrap();
    let replies = BufReader::new(stream).lines().take(commands.len());
    replies.map(Result::unwrap).collect()
}

fn wait_for_quota(cluster: &Cluster, mib: u64) {
    let line = format!("maxmemory:{}", mib << 20);
    cluster.wait_for(&line, || {
        (cluster.ask(1, "info memory")).is_some_and(|info| info.lines().any(|given| given.trim() == line))
    });
    cluster.wait_for("the quota in the log", || {
        (cluster.run_offline("log node-1").out).contains(&format!("SET-QUOTA {}", mib << 20))
    });
}

#[test]
#[cfg(target_os = "linux")]
fn default_quota_is_a_quarter_of_the_memory_that_the_node_may_use() {
    let mut cluster = Cluster::configured("quota-default", 1, "");
    let script = "ulimit -d 524288 && exec \"$0\" node --with-parent -c cluster.toml -n 1 2> 1.txt";
    let mut command = std::process::Command::new("sh");
    command.args(["-c", script, env!("CARGO_BIN_EXE_raftarium")]);
    cluster.running[0] = Some(command.current_dir(&cluster.directory).spawn().unwrap());
    wait_for_quota(&cluster, 128);
}

#[test]
fn store_that_is_larger_than_its_quota_says_so_and_serves_reads_and_deletes() {
    let mut cluster = Cluster::start("quota-larger", 1);
    let fill = |key| format!("SETRANGE {key} 900000 x");
    assert_eq!(pipeline(&cluster, &["a", "b", "c"].map(fill)), [":900001"; 3]);
    cluster.kill(1);
    cluster.edit_config(|text| format!("quota_mib = 1\n{text}"));
    cluster.start_node(1);
    wait_for_quota(&cluster, 1);
    cluster.wait_for_log(&[1], "has a store of 3 MiB, and a quota of 1 MiB");
    assert_eq!(cluster.ask(1, "strlen a").as_deref(), Some("900001"));
    assert_eq!(cluster.ask(1, "del a b").as_deref(), Some("2"));
    assert_done(&cluster.run("shell set d 1"));
}

#[test]
fn deletes_with_an_id_take_the_store_at_most_an_eighth_above_its_quota() {
    let cluster = Cluster::start_with("quota-ids", 1, "quota_mib = 1\n");
    wait_for_quota(&cluster, 1);
    assert_eq!(pipeline(&cluster, &["SET x 1".to_owned()]), ["+OK"]);
    let delete = |id| format!("ONCE {id:08000} DEL missing");
    let replies = pipeline(&cluster, &Vec::from_iter((0..200).map(delete)));
    let kept = replies.iter().take_while(|reply| *reply == ":0").count();
    // Each id takes 8,512 bytes and its reply.
    assert_eq!(kept, (9 << 17) / 8_512 + 1);
    assert!(
        replies[kept..].iter().all(|reply| reply.starts_with("-OOM ")),
        "{replies:?}"
    );
    assert_eq!(pipeline(&cluster, &[delete(0), "DEL x".to_owned()]), [":0", ":1"]);
}

#[test]
fn full_store_that_the_shell_empties_key_by_key_has_room_again() {
    let cluster = Cluster::start_with("quota-shell", 1, "quota_mib = 1\n");
    wait_for_quota(&cluster, 1);
    // A key takes as much room as the id of its delete would.
    pipeline(&cluster, &["SETRANGE ballast 900000 x".to_owned()]);
    let replies = pipeline(
        &cluster,
        &Vec::from_iter((0..300).map(|key| format!("SET {key} 1"))),
    );
    assert!(replies[299].starts_with("-OOM "), "{replies:?}");
    let deletes: String = (0..20).map(|key| format!("del {key}\n")).collect();
    assert_done(&cluster.run_with("shell", &deletes));
    assert_done(&cluster.run("shell set x 1"));
}
