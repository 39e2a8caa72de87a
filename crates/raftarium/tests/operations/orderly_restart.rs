//! Tests what clients see when a node is stopped with SIGTERM.

use crate::{Cluster, STEP_TIMEOUT, redis};
use rustix::process::{Pid, Signal, kill_process};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::thread;
use torture::{Redis, Reply};

const CLIENTS: usize = 12;

/// Repeats a command until the node closes the connection. Returns the errors.
fn errors_until_closed(port: u16, command: &[&str], answered: &AtomicUsize) -> Vec<String> {
    let (mut client, mut errors) = (Redis::connect(port, STEP_TIMEOUT).unwrap(), Vec::new());
    while let Ok(reply) = client.ask(command) {
        match reply {
            Reply::Error(error) => errors.push(error),
            _ => _ = answered.fetch_add(1, Relaxed),
        }
    }
    errors
}

#[test]
fn node_that_is_stopped_answers_its_writes_and_refuses_new_ones() {
    let mut cluster = Cluster::start("orderly-restart", 3);
    for leader in [1, 2, 1] {
        cluster.make_leader(leader);
        let (port, answered) = (cluster.ports[0][1], AtomicUsize::new(0));
        let mut errors: Vec<_> = thread::scope(|scope| {
            let (commands, answered) = ([["INCR", "x"], ["INCR", "y"], ["GET", "x"]], &answered);
            let clients: Vec<_> = (commands.into_iter().cycle().take(CLIENTS))
                .map(|command| scope.spawn(move || errors_until_closed(port, &command, answered)))
                .collect();
            cluster.wait_for("the clients to work", || answered.load(Relaxed) > 20 * CLIENTS);
            let node = Pid::from_child(cluster.running[0].as_ref().unwrap());
            kill_process(node, Signal::TERM).unwrap();
            (clients.into_iter().flat_map(|client| client.join().unwrap())).collect()
        });
        errors.retain(|error| !error.starts_with("TRYAGAIN the node is stopping"));
        errors.dedup();
        assert_eq!(errors, [""; 0], "with node {leader} as the leader");
        assert_eq!(cluster.exit_status(1), Some(0));
        cluster.start_node(1);
        cluster.wait_for("the restart", || {
            matches!(redis(port, "GET x"), Some(Reply::Text(_)))
        });
    }
}
