//! Tests the monitor with a state machine that is not our store.

use crate::support::{Response, alone, http};
use crate::{Counter, submit};
use raft_node::raft_tape::Chunk;
use raft_node::server::{ServeError, Server, Settings};
use raft_node::{Node, monitor};

fn node() -> Node<Counter> {
    let node = alone(|options| options.tape_bytes = 1 << 20);
    submit(&node, b"");
    node
}

fn request(server: &Server, start: &str, body: &str) -> Response {
    let request = format!("{start}\nContent-Type: application/json\n\n{body}");
    http(server.http().unwrap(), &request)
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
        let response = request(&server, &format!("GET {path}"), "");
        response.assert_status(200).assert_contains(part);
    }
    let tape = request(&server, "POST /v1/tape", r#"{"seconds": 60}"#).body;
    assert!(Chunk::decode_all(&tape).unwrap()[0].node().unwrap().is_ok());
    request(&server, "POST /v1/members", r#"{"remove": 1}"#).assert_status(404);
    request(&server, "POST /v1/cut", r#"{"to": 2, "cut": true}"#).assert_status(403);
}

#[test]
fn monitor_needs_a_password_and_tls_for_other_machines_and_checks_the_password() {
    let node = node();
    let open = monitor::serve(&node, "0.0.0.0:0");
    assert!(matches!(open, Err(ServeError::NeedsPassword { .. })));
    let mut settings = Settings::default();
    (settings.http, settings.password) = (Some("127.0.0.1:0".to_owned()), Some("secret".to_owned()));
    let mut in_clear = settings.clone();
    in_clear.http = Some("0.0.0.0:0".to_owned());
    let in_clear = monitor::serve_with(&node, in_clear);
    assert!(matches!(in_clear, Err(ServeError::NeedsEncryption { .. })));
    let server = monitor::serve_with(&node, settings).unwrap();
    request(&server, "POST /v1/tape", r#"{"seconds": 60}"#).assert_status(401);
    request(&server, "GET /livez", "").assert_status(200);
}
