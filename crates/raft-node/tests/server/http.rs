//! Tests of the HTTP port: watches, conditions, timeouts, memory and metrics.

use crate::support::{Connection, Servers, wait_until};
use std::time::{Duration, Instant};

/// With HTTP/1.0, the events are not split into chunks.
fn watch(cluster: &Servers, node: usize, query: &str) -> Connection {
    let request = format!("GET /v1/watch?{query} HTTP/1.0\n\n");
    let mut watch = Connection::open(cluster.http_address(node), &request);
    let head = watch.until("\r\n\r\n");
    // Without it, nginx holds the events back.
    assert!(head.contains("x-accel-buffering: no"), "{head}");
    watch
}

/// Sets a key, and returns its version.
fn put(cluster: &Servers, key: &str, value: &str) -> u64 {
    let response = cluster.http(0, &format!("PUT /v1/keys/{key}\n\n{value}"));
    let tag = response.assert_status(204).header("etag");
    tag.trim_matches('"').parse().unwrap()
}

fn metric(cluster: &Servers, node: usize, name: &str) -> u64 {
    let text = cluster.http(node, "GET /metrics").text;
    let value = text
        .lines()
        .find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    value.unwrap_or_else(|| panic!("{text}")).parse().unwrap()
}

#[test]
fn watch_that_breaks_before_its_first_event_resumes_without_loss() {
    let cluster = Servers::start(|_| {});
    put(&cluster, "x", "old");
    let first = watch(&cluster, 1, "").until("\n\n");
    let id = first.strip_prefix("id: ").unwrap();
    let version = put(&cluster, "x", "new");
    let mut resumed = watch(&cluster, 2, &format!("after={id}"));
    assert_eq!(resumed.until("\n\n"), first);
    let change = format!("event: change\nid: {version}\ndata: [{{\"key\":\"x\",\"value\":\"new\"}}]");
    assert_eq!(resumed.until("\n\n"), change);
}

#[test]
fn keep_alive_of_a_quiet_watch_has_a_recent_id() {
    let cluster = Servers::start(|settings| settings.http_timeout = Duration::from_secs(2));
    let mut watch = watch(&cluster, 1, "prefix=quiet");
    let version = put(&cluster, "other", "1");
    let id = |event: String| event.strip_prefix("id: ").unwrap().parse::<u64>().unwrap();
    wait_until(|| id(watch.until("\n\n")) >= version);
}

#[test]
fn watch_with_an_id_from_the_future_gets_missed_and_then_all_changes() {
    let cluster = Servers::start(|_| {});
    let mut watch = watch(&cluster, 1, "after=5000");
    assert!(watch.until("\n\n").starts_with("event: missed\nid: "));
    put(&cluster, "x", "new");
    watch.until(r#""value":"new""#);
}

#[test]
fn watch_ends_when_its_node_is_paused_or_cut_off() {
    let cluster = Servers::start(|settings| settings.limit = Duration::from_secs(2));
    let [_, paused, cut] = cluster.leader_and_others();
    let watches = [paused, cut].map(|node| (node, watch(&cluster, node, "")));
    cluster.nodes[paused].pause().wait().unwrap();
    cluster.cut_off(cut);
    for (node, mut watch) in watches {
        watch.until(": this node cannot follow the cluster");
        watch.rest();
        cluster.http(node, "GET /v1/watch").assert_status(503);
    }
}

#[test]
fn stalled_http_connections_are_closed() {
    let cluster = Servers::start(|settings| settings.http_timeout = Duration::from_secs(2));
    let stalled = [
        ("", ""),
        ("G", ""),
        ("GET /livez HTTP/1.1\n\n", "HTTP/1.1 200"),
        ("PUT /v1/keys/x HTTP/1.1\nContent-Length: 5\n\n1", "HTTP/1.1 408"),
        (
            "POST /v1/pause HTTP/1.1\nContent-Type: application/json\nContent-Length: 5\n\n{",
            "HTTP/1.1 408",
        ),
    ];
    for (connection, start) in
        stalled.map(|(text, start)| (Connection::open(cluster.http_address(0), text), start))
    {
        let response = connection.rest();
        assert!(response.starts_with(start), "{response}");
    }
}

#[test]
fn client_that_stops_reading_is_disconnected() {
    let cluster = Servers::start(|settings| settings.http_timeout = Duration::from_secs(2));
    put(&cluster, "x", &"x".repeat(1 << 20));
    let mut stalled = Connection::open(
        cluster.http_address(0),
        &"GET /v1/keys/x HTTP/1.1\n\n".repeat(200),
    );
    stalled.until("200 OK");
    // Only the connection that asks for the metrics remains.
    let started = Instant::now();
    wait_until(|| metric(&cluster, 0, "raft_client_connections") == 1);
    assert!(started.elapsed() < Connection::LIMIT);
}

#[test]
fn large_uploads_share_a_budget_that_smaller_requests_do_not_need() {
    let cluster = Servers::start(|settings| settings.limit = Duration::from_secs(2));
    let head = "PUT /v1/keys/x HTTP/1.1\nExpect: 100-continue\nContent-Length: 16777216\n\n";
    let start = || {
        let mut upload = Connection::open(cluster.http_address(0), head);
        (upload.status(), upload)
    };
    let uploads = [(); 4].map(|()| start());
    assert!(uploads.iter().all(|(status, _)| *status == 100));
    assert_eq!(start().0, 503);
    put(&cluster, "small", "1");
    put(&cluster, "medium", &"x".repeat(100_000));
    drop(uploads);
    wait_until(|| start().0 == 100);
}

#[test]
fn chunked_upload_is_stored_whole() {
    let cluster = Servers::start(|_| {});
    let chunks = format!("2710\n{}\n", "x".repeat(10_000)).repeat(5);
    let request = format!("PUT /v1/keys/x HTTP/1.1\nTransfer-Encoding: chunked\n\n{chunks}0\n\n");
    assert_eq!(Connection::open(cluster.http_address(0), &request).status(), 204);
    assert_eq!(cluster.redis(1).ask("STRLEN x"), ":50000");
}

#[test]
fn page_of_long_keys_ends_early_and_names_the_next_one() {
    let cluster = Servers::start(|_| {});
    let mut client = cluster.redis(0);
    for number in 0..60 {
        client.ask(&format!("SET {number:020000} 1"));
    }
    let page = cluster.http(0, "GET /v1/keys");
    assert!(page.text.contains(&format!("\"after\":\"{:020000}\"", 52)));
}

/// RFC 9110, sections 13.1.1, 13.1.2, 13.2.2 and 14.5.
#[test]
fn conditional_requests_follow_the_http_standard() {
    let cluster = Servers::start(|_| {});
    for (request, header, expected) in [
        ("GET x", "If-None-Match: \"V\"", 304),
        ("GET x", "If-None-Match: \"a,b\", W/\"V\"", 304),
        ("GET x", "If-None-Match: *", 304),
        ("GET x", "If-None-Match: \"1\"", 200),
        ("GET x", "If-Match: \"1\"", 412),
        ("GET x", "If-Match: \"1\"\nIf-Match: \"V\"", 200),
        ("GET missing", "If-Match: *", 404),
        ("PUT x", "If-Match: *", 204),
        ("PUT x", "If-Match: V", 204),
        ("PUT x", "If-Match: \"1\", \"V\"", 204),
        ("PUT x", "If-Match: \"0\", \"1\"", 412),
        ("PUT x", "If-Match: W/\"V\"", 412),
        ("PUT x", "If-Match: \"other\"", 412),
        ("PUT x", "If-Match: \"V", 400),
        ("PUT x", "If-Match:", 400),
        ("PUT x", "If-None-Match: W/\"V\"", 412),
        ("PUT x", "If-None-Match: \"1\"", 204),
        ("PUT x", "If-Match: *\nIf-None-Match: \"V\"", 412),
        ("PUT x", "If-Match: \"1\", \"V\"\nIdempotency-Key: a", 400),
        ("PUT x", "Idempotency-Key:", 400),
        ("PUT x", "Content-Range: bytes 0-2/9", 400),
        ("PUT missing", "If-Match: *", 412),
        ("DELETE x", "If-Match: \"0\", \"1\"", 412),
        ("DELETE x", "If-Match: *", 204),
    ] {
        let header = header.replace('V', &put(&cluster, "x", "old").to_string());
        let request = request.replace(' ', " /v1/keys/");
        let response = cluster.http(1, &format!("{request}\n{header}\n\nnew"));
        assert_eq!(response.status, expected, "{request} {header}: {}", response.text);
        let is_unchanged = cluster.redis(2).ask("MGET x missing") == "old|$-1";
        assert_eq!(is_unchanged, expected != 204, "{request} {header}");
    }
}

#[test]
fn idempotency_key_of_another_request_gets_422() {
    let cluster = Servers::start(|_| {});
    wait_until(|| cluster.nodes.iter().all(|node| node.cluster_version() >= 2));
    let send = |request: &str, value: &str| {
        cluster
            .http(0, &format!("{request}\nIdempotency-Key: k1\n\n{value}"))
            .status
    };
    assert_eq!(send("PUT /v1/keys/a", "1"), 204);
    assert_eq!(send("PUT /v1/keys/a", "2"), 422);
    assert_eq!(send("PUT /v1/keys/b", "1"), 422);
    assert_eq!(send("DELETE /v1/keys/a", ""), 422);
    assert_eq!(send("PUT /v1/keys/a", "1"), 204);
    assert_eq!(cluster.redis(1).ask("MGET a b"), "1|$-1");
}

#[test]
fn write_above_the_quota_gets_507_and_a_delete_still_works() {
    let cluster = Servers::start(|settings| settings.quota_bytes = 2_000);
    put(&cluster, "a", "1");
    wait_until(|| metric(&cluster, 0, "raft_store_quota_bytes") == 2_000);
    let large = format!("PUT /v1/keys/b\n\n{}", "x".repeat(2_000));
    cluster.http(0, &large).assert_status(507);
    cluster.http(0, "DELETE /v1/keys/a").assert_status(204);
}

#[test]
fn metrics_can_be_scraped_by_ip_address_and_with_a_password_by_any_name() {
    let scrape = |cluster: &Servers, headers: &str| cluster.http(0, &format!("GET /metrics\n{headers}"));
    let open = Servers::start(|_| {});
    for (host, expected) in [
        ("10.1.2.3:8001", 200),
        ("[fd00::7]", 200),
        ("LOCALHOST", 200),
        ("10.1.2.3.example", 421),
    ] {
        assert_eq!(scrape(&open, &format!("Host: {host}")).status, expected, "{host}");
    }
    let guarded = Servers::start(|settings| settings.password = Some("secret".into()));
    let host = "Host: raftarium.default.svc.cluster.local";
    scrape(&guarded, &format!("{host}\nAuthorization: bearer secret")).assert_status(200);
    let refused = scrape(&guarded, host);
    assert!(
        refused
            .assert_status(401)
            .header("www-authenticate")
            .starts_with("Bearer")
    );
}

#[test]
fn size_of_the_store_is_in_the_metrics_without_a_majority() {
    let cluster = Servers::start(|_| {});
    put(&cluster, "a", &"x".repeat(50_000));
    put(&cluster, "b", "1");
    cluster.cut_off(0);
    wait_until(|| metric(&cluster, 0, "raft_has_leader") == 0);
    assert_eq!(metric(&cluster, 0, "raft_keys"), 2);
    assert!((50_000..60_000).contains(&metric(&cluster, 0, "raft_store_bytes")));
    if cfg!(target_os = "linux") {
        assert!(metric(&cluster, 0, "process_resident_memory_bytes") > 1 << 20);
    }
}

#[test]
fn line_and_headers_of_more_than_32_kib_get_431() {
    let cluster = Servers::start(|_| {});
    for (bytes, status) in [(32_000, 200), (33_000, 431), (45_000, 431), (70_000, 431)] {
        let filler = "x".repeat(bytes);
        for request in [
            format!("GET /livez HTTP/1.1\nFiller: {filler}\n\n"),
            format!("GET /livez?{filler} HTTP/1.1\n\n"),
        ] {
            assert_eq!(
                Connection::open(cluster.http_address(0), &request).status(),
                status,
                "{bytes} bytes"
            );
        }
    }
}

#[test]
fn unknown_path_or_method_gets_an_error_text() {
    let cluster = Servers::start(|_| {});
    for request in ["GET /", "PUT /v1/key/x", "GET /v1/keys/"] {
        cluster
            .http(0, request)
            .assert_status(404)
            .assert_contains(r#"{"error":"there is no such path"#);
    }
    for request in ["POST /v1/keys/x", "PUT /metrics", "PUT /readyz"] {
        let response = cluster.http(0, request);
        response.assert_status(405).assert_contains(r#"{"error":"#);
        assert!(response.header("allow").contains("GET"));
    }
}

#[test]
fn keys_and_values_that_are_not_text_are_exact_on_every_route() {
    let cluster = Servers::start(|_| {});
    let mut watch = watch(&cluster, 0, "prefix=%FF%01");
    let keys: Vec<_> = (0..1_100_u16)
        .map(|number| [&[0xff][..], &number.to_be_bytes()].concat())
        .collect();
    let mut write = redis::cmd("MSET");
    keys.iter().for_each(|key| _ = write.arg(key).arg(key));
    let mut client = cluster.redis(0);
    std::io::Write::write_all(&mut client.0, &write.arg("日本").arg("text").get_packed_command()).unwrap();
    assert_eq!(client.answer(), "+OK");

    let page = |after: &str| {
        let after = after.replace('\u{fffd}', "%EF%BF%BD");
        serde_json::from_str::<serde_json::Value>(
            &cluster.http(0, &format!("GET /v1/keys?after={after}")).text,
        )
        .unwrap()
    };
    let first = page("");
    let second = page(first["after"].as_str().unwrap());
    assert!(second["after"].is_null());
    let listed: Vec<_> = [first, second]
        .iter()
        .flat_map(|page| page["keys"].as_array().unwrap().clone())
        .collect();
    let marked = (0..1_100).map(|number| format!("\u{fffd}hex:ff{number:04x}"));
    assert_eq!(
        listed,
        ["日本".to_owned()].into_iter().chain(marked).collect::<Vec<_>>()
    );
    for key in ["%FF%00%07", "%EF%BF%BDhex:ff0007"] {
        assert_eq!(cluster.http(1, &format!("GET /v1/keys/{key}")).body, keys[7]);
    }
    watch.until("data: [{\"key\":\"\u{fffd}hex:ff0100\",\"value\":\"\u{fffd}hex:ff0100\"}");
}

#[test]
fn misspelt_parameter_fails_a_write_and_gets_a_warning_in_a_read() {
    let cluster = Servers::start(|_| {});
    cluster.http(0, "PUT /v1/keys/x?ttl=60\n\n1").assert_status(204);
    for (request, name) in [
        ("PUT /v1/keys/x?t%22l%0A=5&ttl=60\n\n2", "t%22l%0A"),
        ("PUT /v1/keys/x?TTL=60\n\n2", "TTL"),
        ("DELETE /v1/keys/x?cas=9", "cas"),
    ] {
        let response = cluster.http(0, request);
        response
            .assert_status(400)
            .assert_contains(&format!("the parameter {name} is unknown"));
    }
    assert_eq!(cluster.http(0, "GET /v1/keys/x").body, b"1");
    let response = cluster.http(0, "GET /v1/keys?after=a&prefx=y");
    assert!(
        response
            .assert_contains("\"x\"")
            .header("warning")
            .contains("prefx")
    );
}
