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

#[cfg(target_os = "linux")]
fn start_with_memory(cluster: &mut Cluster, node: usize, mib: u64) {
    let kib = mib << 10;
    let script =
        format!("ulimit -d {kib} && exec \"$0\" node --with-parent -c cluster.toml -n {node} 2> {node}.txt");
    let mut command = std::process::Command::new("sh");
    command.args(["-c", &script, env!("CARGO_BIN_EXE_raftarium")]);
    cluster.running[node - 1] = Some(command.current_dir(&cluster.directory).spawn().unwrap());
}

#[test]
#[cfg(target_os = "linux")]
fn default_quota_is_a_quarter_of_the_memory_that_the_node_may_use() {
    let mut cluster = Cluster::configured("quota-default", 1, "");
    start_with_memory(&mut cluster, 1, 512);
    wait_for_quota(&cluster, 128);
}

#[test]
#[cfg(target_os = "linux")]
fn default_quota_is_that_of_the_smallest_member_unless_one_sets_a_quota() {
    let mut cluster = Cluster::configured("quota-least", 3, "");
    (1..=2).for_each(|node| start_with_memory(&mut cluster, node, 1_024));
    wait_for_quota(&cluster, 256);
    start_with_memory(&mut cluster, 3, 512);
    wait_for_quota(&cluster, 128);

    cluster.kill(3);
    cluster.edit_config(|text| format!("quota_mib = 300\n{text}"));
    start_with_memory(&mut cluster, 3, 1_200);
    wait_for_quota(&cluster, 300);
    cluster.remove_member(3);
    wait_for_quota(&cluster, 256);
}

#[test]
#[cfg(target_os = "linux")]
fn default_quotas_of_local_nodes_take_at_most_three_quarters_of_the_memory() {
    let number = |text: &str, name: &str| -> u64 {
        let rest = text.split_once(name).unwrap().1;
        rest.split_whitespace().next().unwrap().parse().unwrap()
    };
    let memory = number(&std::fs::read_to_string("/proc/meminfo").unwrap(), "MemTotal:") << 10;
    let cluster = Cluster::start("quota-local", 5);
    cluster.wait_for("a fifth of three quarters", || {
        let info = cluster.ask(1, "info memory");
        info.is_some_and(|info| 5 * number(&info, "maxmemory:") <= memory / 4 * 3)
    });
}

/// Returns one node with 1 GiB of memory, whose store of 137.3 MiB is too large for one with 512 MiB.
#[cfg(target_os = "linux")]
fn large_store(name: &str) -> Cluster {
    let mut cluster = Cluster::configured(name, 1, "");
    start_with_memory(&mut cluster, 1, 1_024);
    wait_for_quota(&cluster, 256);
    for key in 0..18 {
        let fill = format!("SETRANGE {key} 7999999 x");
        assert_eq!(pipeline(&cluster, &[fill]), [":8000000"]);
    }
    cluster
}

#[test]
#[cfg(target_os = "linux")]
fn default_quota_falls_no_lower_than_an_eighth_above_the_store_and_warns() {
    let mut cluster = large_store("quota-floor");
    cluster.kill(1);
    start_with_memory(&mut cluster, 1, 512);
    wait_for_quota(&cluster, 155);
    cluster.wait_for_log(&[1], "node 1 has memory for a quota of only 128 MiB");
    assert_done(&cluster.run("shell set x 1"));
    assert_done(&cluster.run("shell del 0 1 2 3"));
    wait_for_quota(&cluster, 128);
}

#[test]
#[cfg(target_os = "linux")]
fn node_that_is_too_small_for_the_store_is_not_added() {
    let mut cluster = large_store("quota-add");
    let added = cluster.add_joining_node_to_config();
    start_with_memory(&mut cluster, added, 512);
    cluster.wait_for_log(&[added], "starts for the first time");
    crate::assert_refused(
        &cluster.run("members add 2"),
        &["128 MiB", "138 MiB", "more memory"],
    );
    assert!(!cluster.run("members").out.contains("node 2"));

    assert_done(&cluster.run("shell del 0 1 2 3"));
    let ran = cluster.run("members add 2");
    assert_eq!(ran.status, Some(0), "{ran:?}");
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
