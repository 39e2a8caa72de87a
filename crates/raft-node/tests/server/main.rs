//! Tests of the server through its Redis and HTTP ports, with three nodes in one process.

mod faults;
mod given_up;
mod http;
mod redis;
#[cfg(feature = "scripts")]
mod scripts;
mod sentinel;
mod store;
#[path = "../support/mod.rs"]
mod support;

use raft_node::NodeId;
use raft_node::kv::KeyValue;
use raft_node::server::{ServeError, Server, Settings};
use std::io::{Read, Write};
use std::net::TcpStream;
use std::sync::Arc;
use std::time::{Duration, Instant};
use support::{Client, Connection, LIMIT, Servers, alone, wait_until};

/// Gives node 3 a key that the others lack.
fn differ_at_node_3(id: NodeId, store: &mut KeyValue) {
    if id == NodeId(3) {
        store.run(&[b"SET", b"only-here", b"1"], 0, 0);
    }
}

#[test]
fn every_node_accepts_commands_and_reads_the_latest_value() {
    let cluster = Servers::start(|_| {});
    let mut clients: Vec<_> = (0..3).map(|node| cluster.redis(node)).collect();
    for round in 0..20 {
        assert_eq!(clients[round % 3].ask(&format!("SET x {round}")), "+OK");
        assert_eq!(clients[(round + 1) % 3].ask("GET x"), round.to_string());
    }
}

#[test]
fn reads_in_a_pipeline_see_exactly_the_writes_before_them() {
    let cluster = Servers::start(|_| {});
    let mut client = cluster.redis(cluster.leader_and_others()[1]);
    assert_eq!(client.ask("GETEX x"), "$-1");
    // Short runs of reads go through the log, and long ones do not.
    let (mut commands, mut expected) = (Vec::new(), Vec::new());
    for (value, reads) in (1..).zip([1, 0, 3, 30, 1, 1, 9, 2_000, 1]) {
        commands.extend(["INCR x"].into_iter().chain(vec!["GET x"; reads]));
        commands.extend((reads == 3).then_some("EXISTS x"));
        expected.extend(
            [format!(":{value}")]
                .into_iter()
                .chain(vec![value.to_string(); reads]),
        );
        expected.resize(commands.len(), ":1".to_owned());
    }
    client.send_all(&commands);
    assert!(expected.into_iter().all(|expected| client.answer() == expected));
}

#[test]
fn write_behind_large_reads_waits_until_the_client_has_taken_their_replies() {
    let cluster = Servers::start(|_| {});
    let (mut slow, mut other) = (cluster.redis(0), cluster.redis(1));
    assert_eq!(other.ask("SETRANGE large 999999 x"), ":1000000");
    slow.send_all(&[vec!["GET large"; 100], vec!["DEL large", "GET large"]].concat());
    assert_eq!(slow.answer().len(), 1_000_000);
    std::thread::sleep(Duration::from_millis(300));
    assert_eq!(other.ask("EXISTS large"), ":1");
    assert!((1..100).all(|_| slow.answer().len() == 1_000_000));
    assert_eq!([slow.answer(), slow.answer()], [":1", "$-1"]);
}

#[test]
fn pipelined_commands_are_answered_in_order() {
    let cluster = Servers::start(|_| {});
    let mut client = cluster.redis(1);
    for number in 0..100 {
        client.send(&format!("APPEND log {number},"));
        if number % 10 == 0 {
            client.send("STRLEN log");
        }
    }
    let mut expected = 0;
    for number in 0..100 {
        expected += number.to_string().len() + 1;
        assert_eq!(client.answer(), format!(":{expected}"));
        if number % 10 == 0 {
            assert_eq!(
                client.answer(),
                format!(":{expected}"),
                "a read sees the writes before it"
            );
        }
    }
}

#[test]
fn transaction_fails_when_a_watched_key_changes() {
    let cluster = Servers::start(|_| {});
    let (mut client, mut other) = (cluster.redis(0), cluster.redis(2));
    client.ask("SET x 1");
    for (changes, result) in [(false, ":2|2"), (true, "*-1")] {
        assert_eq!(client.ask("WATCH x"), "+OK");
        if changes {
            other.ask("SET x 9");
        }
        assert_eq!(client.ask("MULTI"), "+OK");
        assert_eq!(client.ask("INCR x"), "+QUEUED");
        assert_eq!(client.ask("GET x"), "+QUEUED");
        assert_eq!(client.ask("EXEC"), result);
    }
    client.ask("MULTI");
    assert!(client.ask("INCR").starts_with("-ERR wrong number"));
    assert!(client.ask("EXEC").starts_with("-EXECABORT"));
}

#[test]
fn redis_clients_can_authenticate_and_query_the_server() {
    let cluster = Servers::start(|settings| settings.password = Some("secret".into()));
    let mut client = cluster.redis(0);
    assert!(client.ask("GET x").starts_with("-NOAUTH"));
    assert!(client.ask("HELLO 3 AUTH default wrong").starts_with("-WRONGPASS"));
    let hello = client.ask("HELLO 3 AUTH default secret SETNAME a");
    assert!(
        hello.starts_with("server|raftarium|") && hello.contains("|proto|:3|"),
        "{hello}"
    );
    assert_eq!(client.ask("GET x"), "_");
    for (line, answer) in [
        ("PING", "+PONG"),
        ("ECHO a", "a"),
        ("SELECT 0", "+OK"),
        ("CLIENT SETINFO LIB-NAME x", "+OK"),
        ("CONFIG GET appendonly save", "appendonly|yes|save|"),
    ] {
        assert_eq!(client.ask(line), answer, "{line}");
    }
    assert!(client.ask("LPUSH a b").contains("This server knows APPEND"));
    assert!(client.ask("INFO").contains("state:"));
}

#[test]
fn http_request_on_the_redis_port_is_refused_with_a_reason() {
    let cluster = Servers::start(|_| {});
    let mut stream = TcpStream::connect(cluster.servers[0].redis().unwrap()).unwrap();
    stream.set_read_timeout(Some(LIMIT / 4)).unwrap();
    stream
        .write_all(b"POST / HTTP/1.1\r\nHost: x\r\n\r\n*3\r\n$3\r\nSET\r\n$1\r\nx\r\n$1\r\n1\r\n")
        .unwrap();
    let mut answer = String::new();
    let _ = stream.read_to_string(&mut answer);
    assert!(answer.contains("speaks the Redis protocol"), "{answer}");
    assert_eq!(cluster.redis(0).ask("GET x"), "$-1");
}

#[test]
fn redis_command_on_the_http_port_is_refused_with_a_reason() {
    let cluster = Servers::start(|_| {});
    let mut client = Client::to(cluster.http_address(0));
    assert!(client.ask("GET x").starts_with("-ERR this port speaks HTTP"));
}

#[test]
fn key_expires_even_without_further_writes() {
    let cluster = Servers::start(|_| {});
    let mut client = cluster.redis(0);
    assert_eq!(client.ask("SET x 1 PX 200"), "+OK");
    std::thread::sleep(Duration::from_millis(200));
    wait_until(|| client.ask("EXISTS x") == ":0");
}

#[test]
fn remaining_time_of_a_key_falls_without_further_writes() {
    let cluster = Servers::start(|_| {});
    let mut client = cluster.redis(1);
    assert_eq!(client.ask("SET x 1 PX 100000"), "+OK");
    std::thread::sleep(Duration::from_millis(500));
    let left: u32 = client.ask("PTTL x")[1..].parse().unwrap();
    assert!(left < 99_600, "{left} ms");
}

#[test]
fn repeated_redis_command_with_the_same_id_runs_once() {
    let cluster = Servers::start(|_| {});
    assert_eq!(cluster.redis(0).ask("ONCE order-42 INCR x"), ":1");
    assert_eq!(cluster.redis(1).ask("ONCE order-42 INCR x"), ":1");
}

#[test]
fn http_api_supports_compare_and_set() {
    let cluster = Servers::start(|_| {});
    let send = |node, method: &str, rest: &str| cluster.http(node, &format!("{method} /v1/keys/a/b{rest}"));
    let set = send(0, "PUT", "\nIf-None-Match: *\n\n5");
    let tag = set.assert_status(204).header("etag");
    let got = send(1, "GET", "");
    assert_eq!((got.status, got.header("etag"), &*got.text), (200, tag, "5"));
    send(2, "PUT", "\nIf-None-Match: *\n\n6").assert_status(412);
    let change = format!("PUT /v1/keys/a/b?ttl=100\nIf-Match: {tag}\n\n6");
    cluster.http(2, &change).assert_status(204);
    send(2, "DELETE", &format!("\nIf-Match: {tag}")).assert_status(412);
    let listed = cluster.http(0, "GET /v1/keys?prefix=a");
    listed.assert_contains(r#""keys":["a/b"]"#);
    send(0, "DELETE", "").assert_status(204);
    send(1, "GET", "").assert_status(404);
}

#[test]
fn http_write_that_stores_nothing_is_an_error() {
    let cluster = Servers::start(|_| {});
    for (request, status) in [
        ("PUT /v1/keys/x?ttl=0\n\n5", 400),
        ("PUT /v1/keys/x\nIf-Match: \"5000\"\n\n5", 412),
    ] {
        cluster.http(0, request).assert_status(status);
    }
    assert_eq!(cluster.redis(0).ask("GET x"), "$-1");
}

#[test]
fn repeated_http_request_with_the_same_idempotency_key_runs_once() {
    let cluster = Servers::start(|_| {});
    let request = "PUT /v1/keys/x\nIf-None-Match: *\nIdempotency-Key: 7\n\n5";
    for node in 0..3 {
        cluster.http(node, request).assert_status(204);
    }
}

#[test]
fn resumed_watch_receives_every_change_exactly_once() {
    let cluster = Servers::start(|_| {});
    let mut client = cluster.redis(0);
    client.ask("SET a 0");
    let mut seen = Vec::new();
    let mut last = "0".to_owned();
    for round in 0..5 {
        for number in 0..10 {
            client.ask(&format!("MSET a {} b {round}", round * 10 + number));
            client.ask("SET other 1");
        }
        // Connect to a different node each time.
        let address = cluster.http_address(round % 3);
        let request = format!("GET /v1/watch?prefix=a HTTP/1.1\nHost: {address}\nLast-Event-ID: {last}\n\n");
        let (mut watch, started, mut text) =
            (Connection::open(address, &request), Instant::now(), String::new());
        let expected = if round == 0 { 11 } else { 10 };
        while text.matches("data:").count() < expected || !watch.received.is_empty() {
            assert!(started.elapsed() < LIMIT, "events are missing: {text}");
            text += &(watch.until("\n\n\r\n") + "\n");
        }
        for line in text.lines() {
            if let Some(data) = line.strip_prefix("data: ") {
                seen.push(data.to_owned());
            } else if let Some(id) = line.strip_prefix("id: ") {
                id.clone_into(&mut last);
            }
        }
    }
    let expected = std::iter::once(0)
        .chain(0..50)
        .map(|number| format!(r#"[{{"key":"a","value":"{number}"}}]"#));
    assert_eq!(seen, expected.collect::<Vec<_>>());
}

#[test]
fn http_requests_from_websites_are_refused() {
    let cluster = Servers::start(|_| {});
    for (header, status) in [
        ("Host: evil.example", 421),
        ("Origin: http://evil.example", 403),
        ("Accept: */*", 200),
    ] {
        let response = cluster.http(0, &format!("GET /v1/keys\n{header}"));
        assert_eq!(response.status, status, "{header}: {}", response.text);
    }
    let plain_text_request = "POST /v1/members\nContent-Type: text/plain\n\n{\"remove\":1}";
    cluster.http(0, plain_text_request).assert_status(415);
}

#[test]
fn server_on_a_public_address_requires_a_password() {
    let mut settings = Settings::default();
    settings.redis = Some("0.0.0.0:0".into());
    let refused = Server::start(alone(|_| {}), Arc::default(), settings);
    let refused = refused.unwrap_err().to_string();
    assert!(refused.contains("set a password"), "{refused}");
}

#[test]
fn empty_password_counts_as_none() {
    let mut settings = Settings::default();
    (settings.http, settings.password) = (Some("0.0.0.0:0".into()), Some(String::new()));
    let refused = settings.check();
    assert!(
        matches!(refused, Err(ServeError::NeedsPassword { .. })),
        "{refused:?}"
    );
    let cluster = Servers::start(|settings| settings.password = Some(String::new()));
    assert_eq!(cluster.redis(0).ask("SET x 1"), "+OK");
}

#[test]
fn password_with_a_non_ascii_character_works_in_http() {
    let cluster = Servers::start(|settings| settings.password = Some("Schlüssel".into()));
    let status = |password: &str| {
        // `ureq` refuses to send this header.
        let request =
            format!("GET /v1/cluster HTTP/1.1\nHost: localhost\nAuthorization: Bearer {password}\n\n");
        Connection::open(cluster.http_address(0), &request).status()
    };
    assert_eq!(status("Schlüssel"), 200);
    assert_eq!(status("Schlussel"), 401);
}

#[test]
fn http_api_serves_cluster_state_metrics_and_operator_commands() {
    let cluster = Servers::start(|_| {});
    let state = cluster.http(0, "GET /v1/cluster");
    state.assert_contains(r#""members":[{"#);
    assert_eq!(cluster.http(0, "GET /livez").text, "alive\n");
    assert_eq!(cluster.http(0, "GET /readyz").text, "ready\n");
    let metrics = cluster.http(0, "GET /metrics");
    metrics.assert_contains("raft_has_leader 1\n");
    metrics.assert_contains("raft_sync_seconds_count");
    let transfer = "POST /v1/transfer\nContent-Type: application/json\n\n{\"to\":9}";
    let mut statuses = [0, 1, 2].map(|node| cluster.http(node, transfer).status);
    statuses.sort_unstable();
    // The nodes of this test announce no addresses, so a follower cannot redirect the request to the leader.
    assert_eq!(statuses, [409, 503, 503]);
    for address in ["admin:hunter@127.0.0.1:1", "127.0.0.1:1?password=hunter"] {
        let body = format!(r#"{{"add": 9, "address": "{address}"}}"#);
        let add = format!("POST /v1/members\nContent-Type: application/json\n\n{body}");
        let mut responses = [0, 1, 2].map(|node| cluster.http(node, &add));
        responses.sort_by_key(|response| response.status);
        let [refused, ..] = responses;
        refused.assert_status(400).assert_contains("a user or a password");
        assert!(!refused.text.contains("hunter"), "{}", refused.text);
    }
}

#[test]
fn error_for_a_value_above_the_size_limit_names_the_limit() {
    let cluster = Servers::start(|_| {});
    let mut client = cluster.redis(0);
    let limit = 16 << 20;
    let value = "x".repeat(limit - 100);
    assert_eq!(client.ask(&format!("SET x {value}")), "+OK");
    assert_eq!(client.ask("STRLEN x"), format!(":{}", value.len()));
    let refused = client.ask(&format!("SET x {value}{value}"));
    assert!(refused.contains("16777216 is the limit"), "{refused}");
    // The node refuses this command before the client has sent all of it.
    let refused = client.ask(&format!("SET x {}", "x".repeat(80 << 20)));
    assert!(refused.contains("longer than 32 MiB"), "{refused}");

    let put = |value: &str| cluster.http(1, &format!("PUT /v1/keys/y\n\n{value}"));
    put(&value).assert_status(204);
    let refused = put(&"x".repeat(limit + 1));
    refused.assert_status(413).assert_contains("up to 16 MiB");
    assert_eq!(cluster.redis(2).ask("STRLEN y"), format!(":{}", value.len()));
}
