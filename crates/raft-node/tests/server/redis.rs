//! Tests of the Redis commands that concern the connection or the node.

use crate::differ_at_node_3;
use crate::support::{Servers, wait_until};
use raft_node::server::Settings;
use std::io::Write;
use std::time::Duration;

#[test]
fn connection_commands_answer_as_in_redis() {
    let cluster = Servers::start(|_| {});
    let mut client = cluster.redis(0);
    for (line, start) in [
        ("CLIENT GETNAME", "$-1"),
        ("HELLO 2 SETNAME AUTH", "server|raftarium|version|7.2.0|"),
        ("CLIENT GETNAME", "AUTH"),
        ("HELLO 3 AUTH default", "-ERR Syntax error"),
        ("RESET", "+RESET"),
        ("CLIENT GETNAME", "$-1"),
        ("AUTH default any", "+OK"),
        ("AUTH someone any", "-WRONGPASS"),
        ("AUTH any", "-ERR"),
        ("ONCE a PING", "-ERR ONCE needs"),
        ("WATCH x", "+OK"),
        ("EXEC", "-ERR EXEC without MULTI"),
        ("SET x 1", "+OK"),
        ("MULTI", "+OK"),
        ("EXEC", "*-1"),
    ] {
        let answer = client.ask(line);
        assert!(answer.starts_with(start), "{line}: {answer}");
    }
    client.0.write_all(b"SET x \"a b\"\r\nGET x\n").unwrap();
    assert_eq!([client.answer(), client.answer()], ["+OK", "a b"]);
}

#[test]
fn info_has_sections_and_does_not_count_keys_without_a_majority() {
    let cluster = Servers::start(|_| {});
    let mut client = cluster.redis(0);
    client.ask("SET x 1");
    client.ask("SET y 1 EX 999");
    wait_until(|| client.ask("INFO keyspace") == "# Keyspace\r\ndb0:keys=2,expires=1,avg_ttl=0\r\n");
    cluster.cut_off(0);
    wait_until(|| !client.ask("INFO").contains("db0"));
    let info = client.ask("INFO");
    for field in [
        "used_memory:1028\r",
        "connected_clients:1\r",
        "total_commands_processed:",
    ] {
        assert!(info.contains(field), "{info}");
    }
}

#[test]
fn paused_node_fails_ping_and_exec_does_not_run_after_its_failed_watch() {
    let cluster = Servers::start(|_| {});
    let [_, paused, _] = cluster.leader_and_others();
    let mut client = cluster.redis(paused);
    for (watches_again, result) in [(false, "-EXECABORT"), (true, ":1")] {
        cluster.nodes[paused].pause().wait().unwrap();
        assert_eq!(client.ask("PING"), "-TRYAGAIN the node is paused");
        assert!(client.ask("WATCH x").starts_with("-TRYAGAIN"));
        cluster.nodes[paused].resume().wait().unwrap();
        assert_eq!(client.ask("PING"), "+PONG");
        assert_eq!(
            client.ask(if watches_again { "WATCH x" } else { "WATCH y" }),
            "+OK"
        );
        client.ask("MULTI");
        client.ask("INCR x");
        assert!(client.ask("EXEC").starts_with(result));
    }
}

#[test]
fn watch_takes_many_keys_up_to_its_limit() {
    let cluster = Servers::start(|_| {});
    let mut client = cluster.redis(0);
    let keys: Vec<_> = (0..100_000).map(|key| key.to_string()).collect();
    assert_eq!(client.ask(&format!("WATCH {}", keys.join(" "))), "+OK");
    assert_eq!(client.ask("WATCH 7"), "+OK");
    assert!(
        client
            .ask("WATCH more")
            .starts_with("-ERR a transaction can have")
    );
    client.ask("MULTI");
    assert!(client.ask("EXEC").starts_with("-EXECABORT"));
}

#[test]
fn only_the_node_that_differs_from_the_majority_stops_serving() {
    let compare_often = |settings: &mut Settings| settings.compare_every = Duration::from_millis(200);
    for first_leader in [0, 2] {
        let cluster = Servers::start_with(compare_often, differ_at_node_3);
        wait_until(|| {
            let [leader, ..] = cluster.leader_and_others();
            let _ = cluster.nodes[leader]
                .transfer_leadership(cluster.nodes[first_leader].id())
                .wait();
            leader == first_leader
        });
        let [mut first, mut second, mut differing] = [0, 1, 2].map(|node| cluster.redis(node));
        wait_until(|| {
            assert!(!first.ask("INCR x").contains("differs") && !second.ask("GET x").contains("differs"));
            differing
                .ask("GET only-here")
                .starts_with("-TRYAGAIN this node's data differs")
        });
        differing.send_all(&["SET y 1", "SET y 2", "PING"]);
        assert!((0..3).all(|_| differing.answer().contains("differs")));
        cluster.http(2, "GET /readyz").assert_status(503);
        wait_until(|| cluster.leader_and_others()[0] != 2);
        wait_until(|| {
            first.ask("DEL only-here");
            differing.ask("GET only-here") == "$-1"
        });
    }
}

#[test]
fn large_values_are_read_by_many_clients_at_once() {
    let cluster = Servers::start(|_| {});
    let value = "x".repeat(300 << 10);
    assert_eq!(cluster.redis(0).ask(&format!("SET x {value}")), "+OK");
    let mut clients: Vec<_> = (0..8).map(|_| cluster.redis(1)).collect();
    for client in &mut clients {
        client.send_all(&["GET x", "STRLEN x"]);
    }
    for client in &mut clients {
        assert!(client.answer() == value && client.answer() == ":307200");
    }
}
