//! Tests the monitor with a state machine that is not our store.

use crate::{Counter, submit};
use raft_node::raft_tape::Chunk;
use raft_node::server::{ServeError, Server, Settings};
use raft_node::storage::Memory;
use raft_node::transport::Local;
use raft_node::{Node, NodeId, Options, monitor};
use std::io::{Read, Write};
use std::net::TcpStream;

fn node() -> Node<Counter> {
    let mut options = Options::new(NodeId(1), [NodeId(1)]);
    options.tape_bytes = 1 << 20;
    let node = Node::start(
        &options,
        Memory::new(),
        Local::new().join(NodeId(1)),
        Counter::default(),
    )
    .unwrap();
    submit(&node, b"");
    node
}

/// Returns the status and the body of the response.
fn request(server: &Server, start: &str, body: &str) -> (u16, Vec<u8>) {
    let (mut stream, mut response) = (TcpStream::connect(server.http().unwrap()).unwrap(), Vec::new());
    let headers = format!("Content-Type: application/json\r\nContent-Length: {}", body.len());
    write!(stream, "{start} HTTP/1.0\r\n{headers}\r\n\r\n{body}").unwrap();
    stream.read_to_end(&mut response).unwrap();
    let end = response
        .windows(4)
        .position(|bytes| bytes == b"\r\n\r\n")
        .unwrap();
    let status = str::from_utf8(&response[9..12]).unwrap().parse().unwrap();
    (status, response.split_off(end + 4))
}

#[tokio::test]
async fn monitor_shows_status_metrics_and_tape_and_can_start_in_async_code() {
    let server = monitor::serve(&node(), "127.0.0.1:0").unwrap();
    for (path, part) in [
        ("/livez", "alive"),
        ("/readyz", "ready"),
        ("/v1/cluster", "\"role\":\"leader\""),
        ("/v1/history", "became leader"),
        ("/metrics", "raft_is_leader 1"),
    ] {
        let (status, body) = request(&server, &format!("GET {path}"), "");
        assert!(
            status == 200 && str::from_utf8(&body).unwrap().contains(part),
            "{path}"
        );
    }
    let (_, tape) = request(&server, "POST /v1/tape", r#"{"seconds": 60}"#);
    assert!(Chunk::decode_all(&tape).unwrap()[0].node().unwrap().is_ok());
    assert_eq!(request(&server, "POST /v1/members", r#"{"remove": 1}"#).0, 404);
    assert_eq!(
        request(&server, "POST /v1/cut", r#"{"to": 2, "cut": true}"#).0,
        403
    );
}

#[test]
fn monitor_needs_a_password_for_other_machines_and_checks_it() {
    let node = node();
    let open = monitor::serve(&node, "0.0.0.0:0");
    assert!(matches!(open, Err(ServeError::NeedsPassword { .. })));
    let mut settings = Settings::default();
    (settings.http, settings.password) = (Some("127.0.0.1:0".to_owned()), Some("secret".to_owned()));
    let server = monitor::serve_with(&node, settings).unwrap();
    assert_eq!(request(&server, "POST /v1/tape", r#"{"seconds": 60}"#).0, 401);
    assert_eq!(request(&server, "GET /livez", "").0, 200);
}
