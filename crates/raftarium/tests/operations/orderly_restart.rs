//! Tests what clients see when a node is stopped with SIGTERM.

use crate::{Cluster, STEP_TIMEOUT, redis};
use rustix::process::{Pid, Signal, kill_process};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::thread;
use torture::{Redis, Reply};

const CLIENTS: usize = 12;

/// Repeats a command until the node refuses it or closes the connection. Returns the replies.
fn replies_until_stop(port: u16, command: [&str; 2], answered: &AtomicUsize) -> Vec<Reply> {
    let (mut client, mut replies) = (Redis::connect(port, STEP_TIMEOUT).unwrap(), Vec::new());
    while !matches!(replies.last(), Some(Reply::Error(_)))
        && let Ok(reply) = client.ask(&command)
    {
        answered.fetch_add(1, Relaxed);
        replies.push(reply);
    }
    replies
}

#[test]
fn node_that_is_stopped_answers_its_writes_and_refuses_new_ones() {
    let mut cluster = Cluster::start("orderly-restart", 3);
    for (round, leader) in [1, 2, 1].into_iter().enumerate() {
        cluster.make_leader(leader);
        let (port, answered) = (cluster.ports[0][1], &AtomicUsize::new(0));
        let keys: Vec<_> = (0..CLIENTS).map(|client| format!("{round}-{client}")).collect();
        let replies: Vec<_> = thread::scope(|scope| {
            let clients: Vec<_> = (["INCR", "INCR", "GET"].into_iter().cycle().zip(&keys))
                .map(|(name, key)| scope.spawn(move || replies_until_stop(port, [name, key], answered)))
                .collect();
            cluster.wait_for("the clients to work", || answered.load(Relaxed) > 20 * CLIENTS);
            let node = Pid::from_child(cluster.running[0].as_ref().unwrap());
            kill_process(node, Signal::TERM).unwrap();
            (clients.into_iter().map(|client| client.join().unwrap())).collect()
        });
        assert_eq!(cluster.exit_status(1), Some(0));
        cluster.start_node(1);
        cluster.wait_until_ready();
        let mut refused = 0;
        for (key, replies) in keys.iter().zip(replies) {
            if let [before @ .., Reply::Error(error)] = &replies[..] {
                assert!(error.starts_with("TRYAGAIN the node is stopping"), "{error}");
                let value = match before.last() {
                    Some(Reply::Number(count)) => Reply::Text(count.to_string()),
                    _ => Reply::Nothing,
                };
                assert_eq!(redis(port, &format!("GET {key}")), Some(value));
                refused += 1;
            }
        }
        assert!(refused > 0, "all connections were closed without a reason");
    }
}
