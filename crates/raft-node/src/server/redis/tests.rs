//! Tests of a connection's limits, over streams with small buffers.

use crate::kv::KeyValue;
use crate::server::Settings;
use crate::server::in_memory::InMemoryServer;
use crate::server::redis::{Connection, PartialRecord, Shared, Socket};
use crate::server::requests::Requests;
use crate::storage::Memory;
use crate::transport::Local;
use crate::{Node, NodeId, Options};
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream};
use tokio::task::JoinHandle;

/// Virtual time is safe only in tests that use no command that waits for the node's threads.
fn start(change: fn(&mut Settings)) -> InMemoryServer {
    let mut settings = Settings::default();
    change(&mut settings);
    InMemoryServer::start(node(), settings)
}

fn node() -> Node<KeyValue> {
    let id = NodeId(1);
    let node = Node::start(
        &Options::new(id, [id]),
        Memory::new(),
        Local::new().join(id),
        KeyValue::default(),
    );
    node.unwrap()
}

fn echo(bytes: usize) -> Vec<u8> {
    format!("*2\r\n$4\r\nECHO\r\n${bytes}\r\n{}\r\n", "x".repeat(bytes)).into_bytes()
}

async fn read_all(mut client: DuplexStream) -> String {
    let mut replies = String::new();
    client.shutdown().await.unwrap();
    client.read_to_string(&mut replies).await.unwrap();
    replies
}

#[tokio::test(start_paused = true)]
async fn client_that_sends_a_long_pipeline_before_it_reads_gets_all_replies() {
    let mut server = start(|_| {});
    let mut client = server.connect();
    client.write_all(&echo(1 << 20).repeat(20)).await.unwrap();
    assert_eq!(read_all(client).await.len(), 20 * ((1 << 20) + 12));
}

#[tokio::test(start_paused = true)]
async fn pipeline_above_the_limit_ends_with_an_error_after_the_replies_so_far() {
    let mut server = start(|_| {});
    let mut client = server.connect();
    client.write_all(&echo(1 << 20).repeat(72)).await.unwrap();
    let replies = read_all(client).await;
    // The stream holds a part of the first four replies, so a fifth command runs.
    let error = &replies[5 * ((1 << 20) + 12)..];
    assert!(error.starts_with("-ERR the pipeline is too long"), "{error:.80}");
}

#[tokio::test(start_paused = true)]
async fn largest_client_is_disconnected_when_all_hold_too_much() {
    let mut server = start(|settings| settings.redis_memory_bytes = 4 << 20);
    let (mut large, mut small) = (server.connect(), server.connect());
    large.write_all(&echo(8 << 20)[..3 << 20]).await.unwrap();
    for _ in 0..3 {
        small.write_all(&echo(1 << 20)).await.unwrap();
        small.read_exact(&mut vec![0; (1 << 20) + 12]).await.unwrap();
    }
    assert!(
        read_all(large)
            .await
            .starts_with("-UNKNOWN the connection is closed")
    );
}

#[tokio::test(start_paused = true)]
async fn client_is_disconnected_unless_it_sends_the_password_in_time() {
    let mut server = start(|settings| settings.password = Some("secret".into()));
    let (mut late, mut known) = (server.connect(), server.connect());
    known
        .write_all(&[b"AUTH secret\r\n", &echo(20_000)[..]].concat())
        .await
        .unwrap();
    late.write_all(b"RESET\r\n").await.unwrap();
    let mut replies = String::new();
    late.read_to_string(&mut replies).await.unwrap();
    assert_eq!(replies, "+RESET\r\n-NOAUTH the password was not sent in time\r\n");
    known.write_all(b"ECHO still\r\n").await.unwrap();
    assert!(read_all(known).await.ends_with("x\r\n$5\r\nstill\r\n"));
}

#[tokio::test(start_paused = true)]
async fn transaction_above_a_limit_gets_one_error_and_is_discarded() {
    let mut server = start(|_| {});
    for commands in [b"GET x\n".repeat(100_002), echo(1 << 20).repeat(20)] {
        let mut client = server.connect();
        client
            .write_all(&[b"MULTI\n", &commands[..], b"EXEC\n"].concat())
            .await
            .unwrap();
        let replies = read_all(client).await;
        let errors: Vec<_> = replies
            .lines()
            .filter(|line| line.starts_with('-'))
            .map(|line| &line[..18])
            .collect();
        assert_eq!(errors, ["-ERR a transaction", "-EXECABORT Transac"]);
    }
}

#[tokio::test]
async fn write_waits_for_a_turn_only_if_its_reply_is_large() {
    let settings = Arc::new(Settings {
        limit: Duration::from_secs(60),
        ..Settings::default()
    });
    let requests = Requests::new(node(), settings.limit, Arc::default());
    let shared = Shared::new(&settings, &requests, false);
    let send = |commands: String| {
        let (mut client, server) = tokio::io::duplex(1 << 20);
        tokio::spawn(Connection::run(
            server,
            PartialRecord::default(),
            requests.clone(),
            settings.clone(),
            shared.clone(),
        ));
        tokio::spawn(async move {
            // A write that has to wait would be dropped if its client closed the connection.
            let (commands, mut replies) = (commands + "QUIT\n", String::new());
            client.write_all(commands.as_bytes()).await.unwrap();
            client.read_to_string(&mut replies).await.unwrap();
            replies
        })
    };
    let part = "x".repeat(60_000);
    let fill = |key| format!("APPEND {key} {part}\n").repeat(5);
    let turns = async || {
        (
            shared.large_replies.turn().await,
            shared.large_replies.turn().await,
        )
    };
    send("GETEX none\n".into()).await.unwrap();

    // The store is empty, so only the earlier writes of the pipeline show that the reply will be large.
    let held = turns().await;
    let pipeline = send(fill("a") + "GETEX a\nSET b 1\n");
    tokio::time::sleep(Duration::from_millis(300)).await;
    assert!(!pipeline.is_finished());
    drop(held);
    pipeline.await.unwrap();
    send(fill("gone") + "ONCE 1 GETDEL gone\n").await.unwrap();

    let held = turns().await;
    let large = [
        "GETEX a\n".to_owned(),
        "SET a 1 NX GET\nSET b 1\n".into(),
        "MULTI\nMGET b a\nEXEC\n".into(),
        "ONCE 1 GETDEL gone\n".into(),
        "ONCE 2 GET a\n".into(),
        format!("MULTI\nSET c {part}\nMGET c c c c c\nEXEC\n"),
    ]
    .map(send);
    let small = send("GETEX b\nONCE 3 GET b\nMULTI\nGET b\nEXEC\n".into());
    assert_eq!(small.await.unwrap().matches("$1\r\n1\r\n").count(), 3);
    tokio::time::sleep(Duration::from_millis(300)).await;
    assert_eq!(large.iter().position(JoinHandle::is_finished), None);
    drop(held);
    for client in large {
        assert!(client.await.unwrap().len() > 300_000);
    }
}

#[tokio::test]
async fn writes_that_have_arrived_run_as_one_batch() {
    let settings = Arc::new(Settings::default());
    let requests = Requests::new(node(), settings.limit, Arc::default());
    let shared = Shared::new(&settings, &requests, false);
    let (mut client, server) = tokio::io::duplex(1 << 20);
    let writes = format!("SET a {}\n", "x".repeat(1_000)).repeat(200);
    client.write_all(writes.as_bytes()).await.unwrap();
    let mut socket = Socket::new(server, PartialRecord::default(), shared.read_ahead_bytes.clone());
    socket.transfer(true).await.unwrap();
    Connection::new(&socket, requests, settings, shared)
        .run_batch(&mut socket)
        .await;
    assert_eq!(socket.out.len(), 200 * b"+OK\r\n".len());
}

#[tokio::test]
async fn idle_leader_deletes_expired_request_ids() {
    use crate::kv::{Request, VERSION};
    use crate::{Command, Index, StateMachine};
    let mut store = KeyValue::default();
    // The entries of the start delete only a few of them.
    for index in 1..=1_500 {
        let (id, request) = (index.to_string(), Box::new(Request::Run(vec![b"DEL", b"x"])));
        let bytes = Request::Once {
            id: id.as_bytes(),
            request,
        }
        .encode();
        store.apply(Command {
            index: Index(index),
            time_ms: 1_000,
            version: VERSION,
            bytes: &bytes,
        });
    }
    assert!(store.bytes() > 1_500 * 512);
    let (id, disk) = (NodeId(1), Memory::new());
    let options = Options::new(id, [id]);
    crate::begin_after(Index(1_500), &options, &disk, store).unwrap();
    let node = Node::start(&options, disk, Local::new().join(id), KeyValue::default()).unwrap();
    let _server = InMemoryServer::start(node.clone(), Settings::default());
    let is_empty = async {
        while node.read(KeyValue::bytes).await != Ok(0) {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(30), is_empty)
        .await
        .unwrap();
}

#[tokio::test(start_paused = true)]
async fn client_that_does_not_read_the_replies_to_its_reads_delays_a_stop_by_a_second() {
    let settings = Arc::new(Settings::default());
    let requests = Requests::new(node(), settings.limit, Arc::default());
    let shared = Shared::new(&settings, &requests, false);
    let (mut client, server) = tokio::io::duplex(4_096);
    tokio::spawn(Connection::run(
        server,
        PartialRecord::default(),
        requests.clone(),
        settings,
        shared,
    ));
    client.write_all(&echo(100_000)).await.unwrap();
    tokio::time::sleep(Duration::from_millis(10)).await;
    requests.stops().send_replace(true);
    let closed = tokio::time::timeout(Duration::from_millis(1_100), requests.stops().closed());
    closed.await.unwrap();
}
