//! Tests what clients see when a node is stopped with SIGTERM.

use crate::{Cluster, STEP_TIMEOUT, encode_resp, redis};
use rustix::process::{Pid, Signal, kill_process};
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::mpsc::sync_channel;
use std::thread;
use torture::Reply;

/// The commands that a client repeats, and how many of them it sends ahead of the replies.
const CLIENTS: &[(&[&str], usize)] = &[
    (&["INCR KEY"], 0),
    (&["INCR KEY"], 200),
    (&["GET KEY"], 0),
    (&["PING", "INFO clients"], 0),
    (&["INCR KEY", "ECHO text", "GET KEY"], 30),
    (&["MULTI", "INCR KEY", "EXEC"], 30),
    #[cfg(feature = "scripts")]
    (&["EVAL return(redis.call('INCR','KEY')) 0"], 30),
];

/// Sends commands until the node closes the connection, which must be an orderly end. Returns the lines of the replies.
fn lines_until_stop(port: u16, commands: &[Vec<u8>], ahead: usize, answered: &AtomicUsize) -> Vec<String> {
    let stream = TcpStream::connect(("127.0.0.1", port)).unwrap();
    stream.set_read_timeout(Some(STEP_TIMEOUT)).unwrap();
    let (sent, unanswered) = sync_channel(ahead);
    thread::scope(|scope| {
        let mut writer = &stream;
        scope.spawn(move || {
            (commands.iter().cycle())
                .any(|command| writer.write_all(command).is_err() || sent.send(()).is_err())
        });
        let mut lines = Vec::new();
        for line in BufReader::new(&stream).lines().map(Result::unwrap) {
            if line.starts_with(['+', '-', ':', '$']) {
                let _ = unanswered.recv_timeout(std::time::Duration::from_millis(10));
                answered.fetch_add(1, Relaxed);
            }
            lines.push(line);
        }
        drop(unanswered);
        lines
    })
}

#[test]
fn node_that_is_stopped_answers_each_write_that_has_run_and_closes_without_an_error() {
    let mut cluster = Cluster::start("orderly-restart", 3);
    for (round, leader) in [1, 2, 1].into_iter().enumerate() {
        cluster.make_leader(leader);
        let port = cluster.ports[0][1];
        let clients: Vec<_> = (CLIENTS.iter().enumerate())
            .map(|(number, client)| (format!("{round}-{number}"), client, AtomicUsize::new(0)))
            .collect();
        let replies: Vec<_> = thread::scope(|scope| {
            let threads: Vec<_> = (clients.iter())
                .map(|(key, (commands, ahead), answered)| {
                    let encode = |command: &&str| encode_resp(&command.replace("KEY", key));
                    let commands: Vec<_> = commands.iter().map(encode).collect();
                    scope.spawn(move || lines_until_stop(port, &commands, *ahead, answered))
                })
                .collect();
            cluster.wait_for("the clients to work", || {
                clients.iter().all(|(.., answered)| answered.load(Relaxed) > 20)
            });
            let node = Pid::from_child(cluster.running[0].as_ref().unwrap());
            kill_process(node, Signal::TERM).unwrap();
            (threads.into_iter().map(|client| client.join().unwrap())).collect()
        });
        assert_eq!(cluster.exit_status(1), Some(0));
        cluster.start_node(1);
        cluster.wait_until_ready();
        for ((key, client, _), lines) in clients.iter().zip(replies) {
            assert_eq!(
                lines.iter().find(|line| line.starts_with('-')),
                None,
                "{client:?}"
            );
            let count = lines.iter().rev().find_map(|line| line.strip_prefix(':'));
            let value = count.map_or(Reply::Nothing, |count| Reply::Text(count.to_owned()));
            assert_eq!(redis(port, &format!("GET {key}")), Some(value), "{client:?}");
        }
    }
}

/// Starts a single node whose commits take 0.1 s, and connects to it.
#[cfg(target_os = "linux")]
fn slow_node(name: &str) -> (Cluster, TcpStream) {
    let mut cluster = Cluster::configured(name, 1, "");
    cluster.delay_syncs(100);
    cluster.start_node(1);
    cluster.wait_until_ready();
    let stream = TcpStream::connect(("127.0.0.1", cluster.ports[0][1])).unwrap();
    stream.set_read_timeout(Some(STEP_TIMEOUT)).unwrap();
    (cluster, stream)
}

/// Sends SIGTERM as soon as the key `x` exists. Returns its value.
#[cfg(target_os = "linux")]
fn stop_after_first_write(cluster: &Cluster) -> Option<Reply> {
    let mut value = None;
    cluster.wait_for("the first write", || {
        value = redis(cluster.ports[0][1], "GET x");
        matches!(value, Some(Reply::Text(_)))
    });
    kill_process(
        Pid::from_child(cluster.running[0].as_ref().unwrap()),
        Signal::TERM,
    )
    .unwrap();
    value
}

/// Stops a node that has begun a pipeline of `INCR` and `TTL`, which needs a commit for each pair. Checks that all commands
/// get a reply, and that the counter agrees. Returns the errors, or `None` if the signal came after the pipeline.
#[cfg(target_os = "linux")]
fn errors_of_pipeline_at_stop(pairs: usize) -> Option<Vec<String>> {
    let (mut cluster, mut stream) = slow_node(&format!("stop-in-pipeline-{pairs}"));
    let pair = [encode_resp("INCR x"), encode_resp("TTL x")].concat();
    stream.write_all(&pair.repeat(pairs)).unwrap();
    if stop_after_first_write(&cluster) == Some(Reply::Text(pairs.to_string())) {
        return None;
    }
    let replies: Vec<_> = BufReader::new(stream).lines().map(Result::unwrap).collect();
    assert_eq!(replies.len(), 2 * pairs, "the last reply is {:?}", replies.last());
    assert_eq!(cluster.exit_status(1), Some(0));
    cluster.start_node(1);
    cluster.wait_until_ready();
    let increments = replies.iter().step_by(2).filter(|reply| reply.starts_with(':'));
    assert_eq!(
        redis(cluster.ports[0][1], "GET x"),
        Some(Reply::Text(increments.count().to_string()))
    );
    Some(
        replies
            .into_iter()
            .filter(|reply| reply.starts_with('-'))
            .collect(),
    )
}

#[test]
#[cfg(target_os = "linux")]
fn node_that_is_stopped_finishes_a_short_pipeline() {
    assert_eq!(
        (0..5).find_map(|_| errors_of_pipeline_at_stop(6)),
        Some(Vec::new())
    );
}

/// redis-py sends the commands before a large value in a packet of their own.
#[test]
#[cfg(target_os = "linux")]
fn large_value_that_arrives_during_the_stop_belongs_to_the_pipeline() {
    // Returns `None` if the signal or the value has missed the first commit.
    let replies = || {
        let (mut cluster, mut stream) = slow_node("stop-before-large-value");
        cluster.delay_syncs(500);
        stream.write_all(&encode_resp("INCR x")).unwrap();
        thread::sleep(std::time::Duration::from_millis(100));
        kill_process(
            Pid::from_child(cluster.running[0].as_ref().unwrap()),
            Signal::TERM,
        )
        .unwrap();
        stream
            .write_all(&encode_resp(&format!("SET large {}", "v".repeat(8_000))))
            .ok()?;
        stream.set_nonblocking(true).unwrap();
        stream.peek(&mut [0]).err()?;
        stream.set_nonblocking(false).unwrap();
        Some(BufReader::new(stream).lines().count()).filter(|count| *count > 0)
    };
    assert_eq!((0..5).find_map(|_| replies()), Some(2));
}

#[test]
#[cfg(target_os = "linux")]
fn node_that_is_stopped_answers_the_rest_of_a_long_pipeline_with_errors() {
    let errors = errors_of_pipeline_at_stop(2_500).unwrap();
    assert!(!errors.is_empty());
    assert_eq!(errors.iter().find(|error| !error.starts_with("-TRYAGAIN ")), None);
}

/// A client library would repeat the whole pipeline if the connection ended before its last reply.
#[test]
#[cfg(target_os = "linux")]
fn node_that_is_stopped_answers_a_pipeline_that_arrives_for_seconds_and_then_ends_anyway() {
    let (mut cluster, mut stream) = slow_node("stop-in-slow-pipeline");
    let increment = encode_resp("INCR x");
    let (head, tail) = increment.split_at(5);
    stream.write_all(&[&increment, head].concat()).unwrap();
    stop_after_first_write(&cluster);
    cluster.wait_for_log(&[1], "has stopped");
    thread::sleep(std::time::Duration::from_millis(1_500));
    stream.write_all(&[tail, &increment, head].concat()).unwrap();
    let first_word = |line: std::io::Result<String>| line.unwrap().split(' ').next().unwrap().to_owned();
    let replies: Vec<_> = BufReader::new(stream).lines().map(first_word).collect();
    assert_eq!(replies, [":1", "-TRYAGAIN", "-TRYAGAIN"]);
    assert_eq!(cluster.exit_status(1), Some(0));
}

#[test]
#[cfg(target_os = "linux")]
fn second_signal_ends_a_node_that_waits_for_a_pipeline() {
    let (mut cluster, mut stream) = slow_node("second-signal");
    let increment = encode_resp("INCR x");
    stream.write_all(&[&increment, &increment[..5]].concat()).unwrap();
    stop_after_first_write(&cluster);
    cluster.wait_for_log(&[1], "waits for the pipelines");
    let node = Pid::from_child(cluster.running[0].as_ref().unwrap());
    kill_process(node, Signal::TERM).unwrap();
    assert_eq!(cluster.exit_status(1), Some(130));
}

#[test]
#[cfg(target_os = "linux")]
fn transactions_or_pipelines_that_follow_each_other_get_no_error_at_a_stop_and_are_not_cut() {
    let set = format!("SET x {}", "v".repeat(8_000));
    for (commands, lines_each) in [(vec!["MULTI", &set, "EXEC"], 4), (vec!["INCR x"; 400], 400)] {
        let (cluster, stream) = slow_node("stop-in-loop");
        let batch = Vec::from_iter(commands.into_iter().flat_map(encode_resp));
        let lines = thread::scope(|scope| {
            scope.spawn(|| stop_after_first_write(&cluster));
            let mut lines = Vec::new();
            let mut replies = BufReader::new(&stream).lines().map_while(Result::ok);
            while (&stream).write_all(&batch).is_ok() {
                let Some(first) = replies.next() else { break };
                lines.push(first);
                lines.extend(replies.by_ref().take(lines_each - 1));
            }
            lines
        });
        assert_eq!(lines.iter().find(|line| line.starts_with('-')), None);
        assert!(
            !lines.is_empty() && lines.len() % lines_each == 0,
            "{} lines",
            lines.len()
        );
    }
}
