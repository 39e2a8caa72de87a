//! Tests of the server through its Redis and HTTP ports, with three nodes in one process.

mod faults;
mod http;
mod redis;
#[cfg(feature = "scripts")]
mod scripts;
mod sentinel;
mod store;
#[path = "../support/timeouts.rs"]
mod timeouts;

use raft_node::kv::KeyValue;
use raft_node::server::{Feed, ServeError, Server, Settings};
use raft_node::storage::Memory;
use raft_node::transport::Local;
use raft_node::{Node, NodeId, Options};
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use std::time::Duration;

const LIMIT: Duration = Duration::from_secs(20);

struct Cluster {
    network: Local,
    nodes: Vec<Node<KeyValue>>,
    servers: Vec<Server>,
}

impl Cluster {
    fn start(change: fn(&mut Settings)) -> Self {
        Self::start_with(change, |_, store| store)
    }

    /// Starts a cluster. `change` adjusts the settings of each server, and `begin` returns the initial data
    /// of each node.
    fn start_with(change: fn(&mut Settings), begin: fn(NodeId, KeyValue) -> KeyValue) -> Self {
        let (network, first) = (Local::new(), [1, 2, 3].map(NodeId));
        let mut cluster = Self {
            network: network.clone(),
            nodes: Vec::new(),
            servers: Vec::new(),
        };
        for id in first {
            let feed = Arc::new(Feed::default());
            let mut options = Options::new(id, first);
            options.version = raft_node::kv::VERSION;
            let store = begin(id, feed.store());
            let node = Node::start(&options, Memory::new(), network.join(id), store).unwrap();
            let mut settings = Settings::default();
            (settings.redis, settings.http) = (Some("127.0.0.1:0".into()), Some("127.0.0.1:0".into()));
            change(&mut settings);
            cluster
                .servers
                .push(Server::start(node.clone(), feed, settings).unwrap());
            cluster.nodes.push(node);
        }
        cluster.nodes[0].wait_for_leader(LIMIT).unwrap();
        for node in &cluster.nodes {
            node.reconfigure(timeouts::steady).wait().unwrap();
        }
        wait_until(|| {
            let leaders = [0, 1, 2].map(|node| cluster.nodes[node].status().wait().unwrap().leader);
            leaders[0].is_some() && leaders == [leaders[0]; 3]
        });
        cluster
    }

    /// Returns the positions of all nodes in `nodes`, the leader first.
    fn leader_and_others(&self) -> [usize; 3] {
        let leader = self.nodes[0].wait_for_leader(LIMIT).unwrap().0 as usize - 1;
        [leader, (leader + 1) % 3, (leader + 2) % 3]
    }

    /// Cuts all connections to a node, or restores them if `cut` is false. The node can still send, unless
    /// `both_ways` is set.
    fn cut_off(&self, node: usize, both_ways: bool, cut: bool) {
        for node in self.nodes.iter().filter(|_| cut && both_ways) {
            node.reconfigure(timeouts::quick).wait().unwrap();
        }
        for other in (0..3).filter(|other| *other != node) {
            let (node, other) = (self.nodes[node].id(), self.nodes[other].id());
            self.network.cut(other, node, cut);
            if both_ways {
                self.network.cut(node, other, cut);
            }
        }
    }

    fn redis(&self, node: usize) -> Client {
        Client::to(self.servers[node].redis().unwrap())
    }

    /// Sends a request and returns the whole answer.
    fn http(&self, node: usize, request: &str) -> String {
        let address = self.servers[node].http().unwrap();
        let (head, body) = request.split_once("\n\n").unwrap_or((request, ""));
        let host = if head.contains("Host:") {
            String::new()
        } else {
            format!("\r\nHost: {address}")
        };
        let head = head.replace('\n', "\r\n");
        let mut stream = TcpStream::connect(address).unwrap();
        stream.set_read_timeout(Some(LIMIT)).unwrap();
        let length = body.len();
        write!(
            stream,
            "{head}{host}\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n{body}"
        )
        .unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).unwrap();
        answer
    }
}

struct Client(TcpStream);

impl Client {
    fn to(address: SocketAddr) -> Self {
        let stream = TcpStream::connect(address).unwrap();
        stream.set_read_timeout(Some(LIMIT)).unwrap();
        // By default, the system waits 40 ms before it sends the second part of a command.
        stream.set_nodelay(true).unwrap();
        Self(stream)
    }

    fn send(&mut self, line: &str) {
        self.send_all(&[line]);
    }

    /// Sends several commands without waiting for the answers.
    fn send_all(&mut self, lines: &[&str]) {
        self.send_words(lines.iter().map(|line| line.split(' ').collect()));
    }

    /// Repeats a command until its outcome is known. It must be safe to repeat.
    fn ask_until_known(&mut self, line: &str) -> String {
        let mut answer = String::new();
        wait_until(|| {
            answer = self.ask(line);
            !answer.starts_with("-TRYAGAIN") && !answer.starts_with("-UNKNOWN")
        });
        answer
    }

    /// Sends a script with the number of its keys, these keys, and its arguments.
    #[cfg(feature = "scripts")]
    fn eval(&mut self, script: &str, rest: &str) -> String {
        self.send_words([["EVAL", script].into_iter().chain(rest.split(' ')).collect()]);
        self.answer()
    }

    fn send_words<'a>(&mut self, commands: impl IntoIterator<Item = Vec<&'a str>>) {
        let mut bytes = Vec::new();
        for words in commands {
            bytes.extend(format!("*{}\r\n", words.len()).bytes());
            for word in words {
                bytes.extend(format!("${}\r\n{word}\r\n", word.len()).bytes());
            }
        }
        self.0.write_all(&bytes).unwrap();
    }

    fn ask(&mut self, line: &str) -> String {
        self.send(line);
        self.answer()
    }

    /// Reads one answer, with `|` between the elements of a list.
    fn answer(&mut self) -> String {
        let line = self.line();
        let count = || line[1..].parse::<i64>().unwrap();
        match &line[..1] {
            "$" if count() >= 0 => {
                let mut bytes = vec![0; usize::try_from(count()).unwrap() + 2];
                self.0.read_exact(&mut bytes).unwrap();
                String::from_utf8_lossy(&bytes[..bytes.len() - 2]).into_owned()
            }
            "*" | ">" if count() >= 0 => (0..count()).map(|_| self.answer()).collect::<Vec<_>>().join("|"),
            "%" => (0..2 * count())
                .map(|_| self.answer())
                .collect::<Vec<_>>()
                .join("|"),
            _ => line,
        }
    }

    fn line(&mut self) -> String {
        let mut line = Vec::new();
        while !line.ends_with(b"\r\n") {
            let mut byte = [0];
            self.0.read_exact(&mut byte).unwrap();
            line.push(byte[0]);
        }
        String::from_utf8_lossy(&line[..line.len() - 2]).into_owned()
    }
}

/// Waits until the condition is met. Panics after [`LIMIT`].
#[track_caller]
fn wait_until(mut is_met: impl FnMut() -> bool) {
    let until = std::time::Instant::now() + LIMIT;
    while !is_met() {
        assert!(std::time::Instant::now() < until);
        std::thread::sleep(Duration::from_millis(5));
    }
}

#[test]
fn every_node_accepts_commands_and_reads_the_latest_value() {
    let cluster = Cluster::start(|_| {});
    let mut clients: Vec<_> = (0..3).map(|node| cluster.redis(node)).collect();
    for round in 0..20 {
        assert_eq!(clients[round % 3].ask(&format!("SET x {round}")), "+OK");
        assert_eq!(clients[(round + 1) % 3].ask("GET x"), round.to_string());
    }
}

#[test]
fn reads_in_a_pipeline_see_exactly_the_writes_before_them() {
    let cluster = Cluster::start(|_| {});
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
    let cluster = Cluster::start(|_| {});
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
    let cluster = Cluster::start(|_| {});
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
    let cluster = Cluster::start(|_| {});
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
    let cluster = Cluster::start(|settings| settings.password = Some("secret".into()));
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
    let cluster = Cluster::start(|_| {});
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
    let cluster = Cluster::start(|_| {});
    let mut client = Client::to(cluster.servers[0].http().unwrap());
    assert!(client.ask("GET x").starts_with("-ERR this port speaks HTTP"));
}

#[test]
fn key_expires_even_without_further_writes() {
    let cluster = Cluster::start(|_| {});
    let mut client = cluster.redis(0);
    assert_eq!(client.ask("SET x 1 PX 200"), "+OK");
    std::thread::sleep(Duration::from_millis(200));
    let until = std::time::Instant::now() + LIMIT;
    while client.ask("EXISTS x") != ":0" {
        assert!(std::time::Instant::now() < until, "the key never expires");
    }
}

#[test]
fn remaining_time_of_a_key_falls_without_further_writes() {
    let cluster = Cluster::start(|_| {});
    let mut client = cluster.redis(1);
    assert_eq!(client.ask("SET x 1 PX 100000"), "+OK");
    std::thread::sleep(Duration::from_millis(500));
    let left: u32 = client.ask("PTTL x")[1..].parse().unwrap();
    assert!(left < 99_600, "{left} ms");
}

#[test]
fn repeated_redis_command_with_the_same_id_runs_once() {
    let cluster = Cluster::start(|_| {});
    assert_eq!(cluster.redis(0).ask("ONCE order-42 INCR x"), ":1");
    assert_eq!(cluster.redis(1).ask("ONCE order-42 INCR x"), ":1");
}

#[test]
fn http_api_supports_compare_and_set() {
    let cluster = Cluster::start(|_| {});
    let set = cluster.http(0, "PUT /v1/keys/a/b HTTP/1.1\nIf-None-Match: *\n\n5");
    assert!(set.starts_with("HTTP/1.1 204"), "{set}");
    let got = cluster.http(1, "GET /v1/keys/a/b HTTP/1.1");
    assert!(
        got.starts_with("HTTP/1.1 200") && got.ends_with("\r\n\r\n5"),
        "{got}"
    );
    let tag = got.lines().find_map(|line| line.strip_prefix("etag: ")).unwrap();
    assert!(set.contains(tag), "{set}");
    let again = cluster.http(2, "PUT /v1/keys/a/b HTTP/1.1\nIf-None-Match: *\n\n6");
    assert!(again.starts_with("HTTP/1.1 412"), "{again}");
    let changed = cluster.http(
        2,
        &format!("PUT /v1/keys/a/b?ttl=100 HTTP/1.1\nIf-Match: {tag}\n\n6"),
    );
    assert!(changed.starts_with("HTTP/1.1 204"), "{changed}");
    let stale = cluster.http(2, &format!("DELETE /v1/keys/a/b HTTP/1.1\nIf-Match: {tag}"));
    assert!(stale.starts_with("HTTP/1.1 412"), "{stale}");
    assert!(
        cluster
            .http(0, "GET /v1/keys?prefix=a HTTP/1.1")
            .contains(r#""keys":["a/b"]"#)
    );
    assert!(
        cluster
            .http(0, "DELETE /v1/keys/a/b HTTP/1.1")
            .starts_with("HTTP/1.1 204")
    );
    assert!(
        cluster
            .http(1, "GET /v1/keys/a/b HTTP/1.1")
            .starts_with("HTTP/1.1 404")
    );
}

#[test]
fn http_write_that_stores_nothing_is_an_error() {
    let cluster = Cluster::start(|_| {});
    for (request, status) in [
        ("PUT /v1/keys/x?ttl=0 HTTP/1.1\n\n5", 400),
        ("PUT /v1/keys/x HTTP/1.1\nIf-Match: \"5000\"\n\n5", 412),
    ] {
        let answer = cluster.http(0, request);
        assert!(answer.starts_with(&format!("HTTP/1.1 {status}")), "{answer}");
    }
    assert_eq!(cluster.redis(0).ask("GET x"), "$-1");
}

#[test]
fn repeated_http_request_with_the_same_idempotency_key_runs_once() {
    let cluster = Cluster::start(|_| {});
    let request = "PUT /v1/keys/x HTTP/1.1\nIf-None-Match: *\nIdempotency-Key: 7\n\n5";
    for node in 0..3 {
        let answer = cluster.http(node, request);
        assert!(answer.starts_with("HTTP/1.1 204"), "{answer}");
    }
}

#[test]
fn resumed_watch_receives_every_change_exactly_once() {
    let cluster = Cluster::start(|_| {});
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
        let address = cluster.servers[round % 3].http().unwrap();
        let mut stream = TcpStream::connect(address).unwrap();
        stream.set_read_timeout(Some(LIMIT)).unwrap();
        write!(
            stream,
            "GET /v1/watch?prefix=a HTTP/1.1\r\nHost: {address}\r\nLast-Event-ID: {last}\r\n\r\n"
        )
        .unwrap();
        let mut text = String::new();
        let started = std::time::Instant::now();
        let expected = if round == 0 { 11 } else { 10 };
        while text.matches("data:").count() < expected || !text.ends_with("\n\n\r\n") {
            assert!(started.elapsed() < LIMIT, "events are missing: {text}");
            let mut bytes = [0; 4_096];
            let read = stream.read(&mut bytes).unwrap();
            text += &String::from_utf8_lossy(&bytes[..read]);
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
    let cluster = Cluster::start(|_| {});
    let get = "GET /v1/keys HTTP/1.1";
    for (header, status) in [
        ("Host: evil.example", "421"),
        ("Origin: http://evil.example", "403"),
        ("Accept: */*", "200"),
    ] {
        let answer = cluster.http(0, &format!("{get}\n{header}"));
        assert!(
            answer.starts_with(&format!("HTTP/1.1 {status}")),
            "{header}: {answer}"
        );
    }
    let simple = cluster.http(
        0,
        "POST /v1/members HTTP/1.1\nContent-Type: text/plain\n\n{\"remove\":1}",
    );
    assert!(simple.starts_with("HTTP/1.1 415"), "{simple}");
}

#[test]
fn server_on_a_public_address_requires_a_password() {
    let network = Local::new();
    let feed = Arc::new(Feed::default());
    let options = Options::new(NodeId(1), [NodeId(1)]);
    let node = Node::start(&options, Memory::new(), network.join(NodeId(1)), feed.store()).unwrap();
    let mut settings = Settings::default();
    settings.redis = Some("0.0.0.0:0".into());
    let refused = Server::start(node, feed, settings).unwrap_err().to_string();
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
    let cluster = Cluster::start(|settings| settings.password = Some(String::new()));
    assert_eq!(cluster.redis(0).ask("SET x 1"), "+OK");
}

#[test]
fn password_with_a_letter_outside_ascii_works_in_http() {
    let cluster = Cluster::start(|settings| settings.password = Some("Schlüssel".into()));
    let status = |password: &str| {
        let request = format!("GET /v1/cluster HTTP/1.1\nAuthorization: Bearer {password}");
        cluster.http(0, &request)[..12].to_owned()
    };
    assert_eq!(status("Schlüssel"), "HTTP/1.1 200");
    assert_eq!(status("Schlussel"), "HTTP/1.1 401");
}

#[test]
fn http_api_serves_cluster_state_metrics_and_operator_commands() {
    let cluster = Cluster::start(|_| {});
    let state = cluster.http(0, "GET /v1/cluster HTTP/1.1");
    assert!(state.contains(r#""members":[{"#), "{state}");
    assert!(cluster.http(0, "GET /livez HTTP/1.1").ends_with("alive\n"));
    assert!(cluster.http(0, "GET /readyz HTTP/1.1").ends_with("ready\n"));
    let metrics = cluster.http(0, "GET /metrics HTTP/1.1");
    assert!(
        metrics.contains("raft_has_leader 1\n") && metrics.contains("raft_sync_seconds_count"),
        "{metrics}"
    );
    let transfer = |node| {
        let request = "POST /v1/transfer HTTP/1.1\nContent-Type: application/json\n\n{\"to\":9}";
        cluster.http(node, request)
    };
    let answers: Vec<_> = (0..3).map(transfer).collect();
    let count = |start: &str| answers.iter().filter(|answer| answer.starts_with(start)).count();
    // The nodes of this test announce no addresses, so a follower cannot redirect the request to the leader.
    assert_eq!(
        (count("HTTP/1.1 409"), count("HTTP/1.1 503")),
        (1, 2),
        "{answers:?}"
    );
}

#[test]
fn error_for_a_value_above_the_size_limit_names_the_limit() {
    let cluster = Cluster::start(|_| {});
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

    let put = |value: &str| cluster.http(1, &format!("PUT /v1/keys/y HTTP/1.1\n\n{value}"));
    assert!(put(&value).starts_with("HTTP/1.1 204"));
    let refused = put(&"x".repeat(limit + 1));
    assert!(refused.starts_with("HTTP/1.1 413"), "{refused}");
    assert!(refused.contains("up to 16 MiB"), "{refused}");
    assert_eq!(cluster.redis(2).ask("STRLEN y"), format!(":{}", value.len()));
}
