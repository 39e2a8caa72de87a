//! Checks what a pipeline sees when it is slow, when the leader crashes, or when its own node stops.

mod client;
mod link;
mod promises;
mod sweep;

use crate::kv::{KeyValue, Reply};
use crate::server::in_memory::PartialRecord;
use crate::simulation::random::Random;
use crate::simulation::store::Cluster;
use crate::simulation::store::given_up::send;
use crate::simulation::store::lifetimes::{ask, run_quietly};
use crate::simulation::store::uneven_clocks::roles;
use raft::{Micros, NodeId};
use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;
use tokio::io::{
    AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader, DuplexStream, Lines, ReadHalf, WriteHalf,
};
use tokio::time::{Instant, sleep};

type Replies = Lines<BufReader<ReadHalf<DuplexStream>>>;

/// Opens a connection that holds so many bytes in each direction.
fn connect_with(
    cluster: &Cluster,
    node: NodeId,
    bytes: usize,
    partial: PartialRecord,
) -> Option<DuplexStream> {
    // All our transports keep the order of forwarded commands.
    cluster.network.state().is_direct = true;
    let mut server = cluster.server(node);
    // The supervisor expects no long pipelines.
    server.is_enabled = false;
    Some(server.running.as_mut()?.server.connect_with(bytes, partial))
}

fn connect(cluster: &Cluster, node: NodeId) -> Option<(Replies, WriteHalf<DuplexStream>)> {
    let stream = connect_with(cluster, node, 16 << 10, PartialRecord::default())?;
    let (reader, writer) = tokio::io::split(stream);
    Some((BufReader::new(reader).lines(), writer))
}

/// Returns the leader, and the follower that will notice its crash first. That one cannot tell what became of its writes.
async fn leader_and_successor(cluster: &Cluster) -> Option<(NodeId, NodeId)> {
    let [leader, successor, _] = roles(cluster)?;
    let reconfigured = (cluster.node(successor)?).reconfigure(|config| {
        config.election_timeout_min = Micros::from_millis(120);
        config.election_timeout_max = Micros::from_millis(140);
    });
    reconfigured.await.ok()?;
    Some((leader, successor))
}

#[test]
fn no_write_of_a_pipeline_runs_behind_one_that_the_crash_of_the_leader_has_lost() {
    const WRITES: usize = 6_000;
    let unknown = Rc::new(Cell::new(0));
    for seed in 0..2 * ::sweep::cases(23) {
        let unknown = unknown.clone();
        run_quietly(async move |cluster| {
            let random = Random::new(seed);
            let (leader, follower) = leader_and_successor(cluster).await?;
            let (mut replies, mut writer) = connect(cluster, follower)?;
            let commands: Vec<_> = (0..WRITES).map(|key| format!("SET key-{key:04} 1\r\n")).collect();
            let send = async {
                // Pieces as a library sends them, or the packets of a link on which the pipeline takes three seconds.
                let (piece_bytes, pause_ms) = match seed % 2 {
                    0 => (commands[0].len() * random.pick(&[100, 400, WRITES]), 0..=10),
                    _ => (1_448, 44..=48),
                };
                for piece in commands.concat().as_bytes().chunks(piece_bytes) {
                    writer.write_all(piece).await.unwrap();
                    sleep(random.millis(pause_ms.clone())).await;
                }
            };
            let receive = async {
                let crash_at = random.between(1..=1_000);
                for count in 1..=WRITES as u64 {
                    let reply = replies.next_line().await.unwrap().unwrap();
                    unknown.update(|unknown| unknown + u64::from(reply.starts_with("-UNKNOWN")));
                    if count == crash_at {
                        cluster.crash(leader);
                    }
                }
            };
            tokio::join!(send, receive);

            writer.write_all(b"SET retry 1\r\n").await.unwrap();
            assert_eq!(replies.next_line().await.unwrap()?, "+OK", "seed {seed}");
            let keys =
                |store: &KeyValue| Vec::from_iter(store.shared_keys(b"key-", b"").map(|key| key.to_vec()));
            let keys = cluster.node(follower)?.read(keys).await.ok()?;
            let last = format!("key-{:04}", keys.len() - 1);
            assert_eq!(String::from_utf8_lossy(keys.last()?), last, "seed {seed}");
            Some(())
        });
    }
    assert!(unknown.get() > 0);
}

/// The client never pauses, so it always seems to be within a pipeline.
#[test]
fn busy_connection_works_again_soon_after_the_crash_of_the_leader() {
    for value_bytes in [10, 8_000] {
        run_quietly(async move |cluster| {
            let (leader, follower) = leader_and_successor(cluster).await?;
            let (mut replies, mut writer) = connect(cluster, follower)?;
            let command = format!("SET x {}\r\n", "v".repeat(value_bytes));
            cluster.crash(leader);
            let send = async {
                for _ in 0..300 {
                    writer.write_all(command.as_bytes()).await.unwrap();
                    sleep(Duration::from_millis(10)).await;
                }
            };
            let receive = async {
                let mut errors = 0;
                for _ in 0..300 {
                    errors += u32::from(replies.next_line().await.unwrap().unwrap() != "+OK");
                }
                errors
            };
            let ((), errors) = tokio::join!(send, receive);
            // At most 0.14 s until the follower gives its leader up, and for large commands another second.
            let errors_max = if value_bytes < 1_000 { 20 } else { 120 };
            assert!((1..=errors_max).contains(&errors), "{errors} errors");
            Some(())
        });
    }
}

/// Runs a pipeline that counts to 30, begins a stop, and sends that pipeline again. The node cannot tell that it is another.
async fn pipeline_at_a_stop(cluster: &Cluster) -> Option<(Replies, WriteHalf<DuplexStream>)> {
    let [_, follower, _] = roles(cluster)?;
    let (mut replies, mut writer) = connect(cluster, follower)?;
    let pipeline = format!("SET y {}\r\n", "v".repeat(7_000)) + &"INCR x\r\n".repeat(30);
    writer.write_all(pipeline.as_bytes()).await.unwrap();
    while replies.next_line().await.unwrap()? != ":30" {}
    cluster.node(follower)?.open_pipelines().refuse_new();
    writer.write_all(pipeline.as_bytes()).await.unwrap();
    Some((replies, writer))
}

async fn counter(cluster: &Cluster) -> Option<Reply> {
    ask(cluster, cluster.leader()?.id().0, "GET x").await
}

/// A client with a short timeout would repeat writes whose replies are held back.
#[test]
fn node_that_is_stopping_sends_replies_as_soon_as_their_writes_are_committed() {
    run_quietly(async |cluster| {
        let (mut replies, mut writer) = pipeline_at_a_stop(cluster).await?;
        let sent = Instant::now();
        while counter(cluster).await? == Reply::Bytes(b"30".into()) {
            assert!(sent.elapsed() < Duration::from_secs(1));
        }
        let committed = Instant::now();
        while replies.next_line().await.unwrap()? != ":60" {}
        assert!(committed.elapsed() < Duration::from_millis(100));
        writer.write_all(b"INCR x\r\n").await.unwrap();
        assert_eq!(replies.next_line().await.unwrap(), None);
        Some(())
    });
}

/// node-redis leaves a tenth of a second after the sentinels have named another node. `nc -N` still reads.
#[test]
fn commands_that_wait_at_a_stop_run_after_their_client_has_closed_unless_the_node_has_handed_over() {
    for (has_handed_over, reply_count, count) in [(true, 0, "30"), (false, 31, "60")] {
        run_quietly(async move |cluster| {
            let (mut replies, mut writer) = pipeline_at_a_stop(cluster).await?;
            if has_handed_over {
                cluster.node(roles(cluster)?[1])?.open_pipelines().note_handover();
            }
            sleep(Duration::from_millis(100)).await;
            writer.shutdown().await.unwrap();
            let mut text = String::new();
            replies.get_mut().read_to_string(&mut text).await.unwrap();
            assert_eq!(text.lines().count(), reply_count);
            sleep(Duration::from_secs(1)).await;
            assert_eq!(counter(cluster).await?, Reply::Bytes(count.into()));
            Some(())
        });
    }
}

/// The client sends `before`, takes the replies, and at once sends `slow`, which arrives only after the node has stopped.
#[test]
fn stop_closes_the_connection_instead_of_an_error_only_if_requests_come_one_at_a_time() {
    let set = "SET x LARGE\n";
    let transaction = "MULTI\nSET x LARGE\nEXEC\n";
    let mut cases = vec![
        (set, 1, set, 0),
        (transaction, 4, transaction, 0),
        ("INCR y\nSET x LARGE\n", 2, set, 1),
        (set, 1, "SET x LARGE\nINCR y\n", 2),
        (set, 1, "SET x LARGE\nINCR ", 1),
        ("SET x LARGE\nMULTI\n", 2, "SET x LARGE\nEXEC\n", 1),
    ];
    if cfg!(feature = "scripts") {
        let script = "EVAL \"return redis.call('SET', 'x', ARGV[1])\" 0 LARGE\n";
        cases.push((script, 1, script, 0));
    }
    for (before, reply_count, slow, error_count) in cases {
        run_quietly(async move |cluster| {
            let [leader, follower, _] = roles(cluster)?;
            let (mut replies, mut writer) = connect(cluster, follower)?;
            let [first, second] = [before, slow].map(|text| text.replace("LARGE", &"v".repeat(7_000)));
            writer.write_all(first.as_bytes()).await.unwrap();
            for _ in 0..reply_count {
                assert!(!replies.next_line().await.unwrap()?.starts_with('-'));
            }
            let (head, tail) = second.as_bytes().split_at(3_000);
            writer.write_all(head).await.unwrap();
            let finish = async {
                sleep(Duration::from_secs(3)).await;
                writer.write_all(tail).await.unwrap();
                let mut text = String::new();
                replies.get_mut().read_to_string(&mut text).await.unwrap();
                text
            };
            let (text, stopped) = tokio::join!(finish, cluster.shut_down(follower, leader));
            let errors = text.lines().filter(|reply| reply.starts_with('-'));
            assert_eq!(errors.count(), error_count, "{before:?}, then {slow:?}: {text:?}");
            stopped
        });
    }
}

#[test]
fn stop_waits_25_seconds_for_a_pipeline_that_keeps_arriving_and_not_for_one_that_has_stalled() {
    let unread = "SETRANGE y 100000 v\r\n".to_owned() + &"GET y\r\n".repeat(100);
    let unfinished = "INCR x\r\nSET y ";
    for (commands, keeps_sending, seconds) in [
        (unfinished, true, 25),
        (unfinished, false, 1),
        (&unread, false, 1),
    ] {
        let commands = commands.to_owned();
        run_quietly(async move |cluster| {
            let [leader, follower, _] = roles(cluster)?;
            let (_replies, mut writer) = connect(cluster, follower)?;
            writer.write_all(commands.as_bytes()).await.unwrap();
            let send = async {
                while keeps_sending && writer.write_all(b"v").await.is_ok() {
                    sleep(Duration::from_secs(1)).await;
                }
            };
            let stop = async {
                sleep(Duration::from_secs(60)).await;
                let signal = Instant::now();
                cluster.shut_down(follower, leader).await?;
                Some(signal.elapsed())
            };
            let ((), took) = tokio::join!(send, stop);
            assert_eq!(took?.as_secs(), seconds);
            Some(())
        });
    }
}

/// The pipeline pauses between commands: briefly, around a short packet, or for a full one that was lost.
#[test]
fn no_write_of_a_pipeline_runs_behind_one_that_a_paused_node_has_refused() {
    for pieces in [
        &[(800, 10), (800, 0)][..],
        &[(800, 10), (20, 10), (800, 0)],
        &[(181, 600), (800, 0)],
    ] {
        run_quietly(async move |cluster| {
            let [_, follower, _] = roles(cluster)?;
            let (mut replies, mut writer) = connect(cluster, follower)?;
            cluster.node(follower)?.pause().await.ok()?;
            for &(commands, pause_ms) in pieces {
                writer.write_all(&b"INCR x\r\n".repeat(commands)).await.unwrap();
                sleep(Duration::from_millis(pause_ms)).await;
                cluster.node(follower)?.resume().await.ok()?;
            }
            for _ in 0..pieces.iter().map(|(commands, _)| commands).sum() {
                assert_eq!(
                    replies.next_line().await.unwrap()?,
                    "-TRYAGAIN the node is paused"
                );
            }
            writer.write_all(b"INCR x\r\n").await.unwrap();
            assert_eq!(replies.next_line().await.unwrap()?, ":1");
            Some(())
        });
    }
}

/// Each change between two kinds of commands waits for the network. The client checks the time between two replies.
#[test]
fn slow_pipeline_gets_its_first_replies_while_the_rest_runs() {
    for (seed, other) in (0..).zip(["TTL x", "PING", "ONCE ID SET y 1"].repeat(2)) {
        run_quietly(async move |cluster| {
            let random = Random::new(seed);
            let node = random.pick(&roles(cluster)?);
            cluster.network.state().extra_delay_ms = 60;
            let pair = |id: i64| ["INCR x".to_owned(), other.replace("ID", &id.to_string())];
            let commands: Vec<_> = (1..=80).flat_map(pair).collect();
            let started = Instant::now();
            let replies = cluster.connect(node)?.pipeline(&commands).await;
            assert!(started.elapsed() > Duration::from_secs(5), "seed {seed}");
            assert!(replies.iter().all(Result::is_ok), "seed {seed}: {replies:?}");
            assert_eq!(replies[158], Ok(Reply::Number(80)), "seed {seed}");
            Some(())
        });
    }
}

/// With some of these lengths, the batch ends between the last write and its read.
#[test]
fn protocol_error_comes_after_all_replies_of_a_slow_pipeline() {
    run_quietly(async |cluster| {
        let [leader, ..] = roles(cluster)?;
        cluster.network.state().extra_delay_ms = 60;
        for pairs in 1..=40 {
            let mut client = send(cluster, leader, &("INCR x\nTTL x\n".repeat(pairs) + "*x\r\n")).await;
            let mut replies = String::new();
            client.read_to_string(&mut replies).await.unwrap();
            let error = replies.lines().position(|reply| reply.starts_with('-'));
            assert_eq!(error, Some(2 * pairs), "{replies}");
        }
        Some(())
    });
}
