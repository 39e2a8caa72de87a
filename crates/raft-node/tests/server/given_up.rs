//! Tests which writes still run when their client has closed the connection.

use crate::support::{Client, Servers, wait_until};
use std::io::Read;
use std::net::Shutdown;

/// Returns the last reply that a client gets after it has closed its sending side.
fn last_reply(mut client: Client) -> String {
    let mut replies = String::new();
    client.0.read_to_string(&mut replies).unwrap();
    replies.lines().last().unwrap().to_owned()
}

fn send_and_close(cluster: &Servers, node: usize, commands: &[&str]) -> Client {
    let mut client = cluster.redis(node);
    client.send_all(commands);
    client.0.shutdown(Shutdown::Write).unwrap();
    client
}

/// Each list of commands sets the key `late`, and waits in another place.
fn ways_to_write() -> Vec<Vec<&'static str>> {
    let mut ways = vec![
        vec!["SET late 1"],
        vec!["SET late 1 GET"],
        vec!["SET late 1 EXAT 99999999999"],
        vec!["GET other", "SET late 1"],
        vec!["SET other 1", "PING", "SET late 1"],
        vec!["WATCH other", "MULTI", "SET late 1", "EXEC"],
        // The end of the stream is far behind the first command.
        vec!["SET late 1"; 3_000],
    ];
    if cfg!(feature = "scripts") {
        let script = "EVAL return(redis.call('INCR','late')) 0";
        ways.extend([vec![script], vec![script; 2], vec!["MULTI", script, "EXEC"]]);
    }
    ways
}

#[test]
fn writes_that_wait_for_a_leader_are_dropped_only_for_clients_that_have_closed() {
    let cluster = Servers::start(|settings| settings.limit = std::time::Duration::MAX);
    let [_, cut, other] = cluster.leader_and_others();
    cluster.cut_off(cut);
    wait_until(|| cluster.nodes[cut].status().wait().unwrap().leader.is_none());
    let mut staying = cluster.redis(cut);
    staying.send("INCR wanted");
    let clients: Vec<_> = (ways_to_write().iter())
        .map(|commands| send_and_close(&cluster, cut, commands))
        .collect();
    let reader = send_and_close(&cluster, cut, &["EXISTS late"]);
    // Clients are accepted in order. So once this one has met the outage a few times, so have the others.
    for _ in 0..5 {
        let reply = last_reply(send_and_close(&cluster, cut, &["ONCE 1 SET late 1"]));
        assert!(reply.starts_with("-TRYAGAIN the write was dropped"), "{reply}");
    }
    cluster.reconnect(cut);
    for (client, commands) in clients.into_iter().zip(ways_to_write()) {
        let reply = last_reply(client);
        assert!(
            reply.starts_with("-TRYAGAIN the write was dropped"),
            "{}: {reply}",
            commands[0]
        );
    }
    assert_eq!(last_reply(reader), ":0");
    let answer = staying.answer();
    assert!(answer == ":1" || answer.starts_with("-UNKNOWN"), "{answer}");
    assert_eq!(cluster.redis(other).ask_until_known("EXISTS late"), ":0");
}

#[test]
fn healthy_node_runs_what_a_client_sends_just_before_it_closes() {
    let cluster = Servers::start(|_| {});
    for node in cluster.leader_and_others().into_iter().take(2) {
        for commands in ways_to_write() {
            cluster.redis(node).ask_until_known("DEL late");
            let reply = last_reply(send_and_close(&cluster, node, &commands));
            assert!(!reply.starts_with('-'), "{}: {reply}", commands[0]);
            assert_eq!(cluster.redis(node).ask("EXISTS late"), ":1");
        }
        cluster.redis(node).send(&format!("SET unanswered-{node} 1"));
        wait_until(|| cluster.redis(node).ask(&format!("GET unanswered-{node}")) == "1");
    }
}
