//! Tests of the store's expiry and quota through the server.

use crate::support::{Client, Servers, wait_until};
use std::time::Duration;

#[test]
fn no_read_sees_an_expired_key() {
    let cluster = Servers::start(|_| {});
    let mut client = cluster.redis(1);
    let reads = [
        ("GET x", "$-1"),
        ("EXISTS x", ":0"),
        ("TTL x", ":-2"),
        ("DBSIZE", ":0"),
        ("KEYS *", ""),
    ];
    let set = |client: &mut Client| {
        assert_eq!(client.ask("SET x 1 PX 10"), "+OK");
        std::thread::sleep(Duration::from_millis(12));
    };
    for (read, missing) in reads {
        set(&mut client);
        assert_eq!(client.ask(read), missing, "{read}");
    }
    set(&mut client);
    cluster.http(2, "GET /v1/keys/x").assert_status(404);
    set(&mut client);
    cluster.http(0, "GET /v1/keys").assert_contains(r#""keys":[]"#);
}

#[test]
fn quota_of_the_settings_reaches_all_nodes_through_the_log() {
    let cluster = Servers::start(|settings| settings.quota_bytes = 1_000);
    for node in &cluster.nodes {
        wait_until(|| node.read(raft_node::kv::KeyValue::quota).wait() == Ok(1_000));
    }
    let mut client = cluster.redis(2);
    assert_eq!(client.ask("SET x 1"), "+OK");
    assert!(client.ask("SET y 1").starts_with("-OOM"));
    assert!(client.ask("SET-QUOTA 9999").starts_with("-ERR unknown command"));
    assert_eq!(client.ask("DEL x"), ":1");
    assert_eq!(client.ask("SET y 1"), "+OK");
    assert!(client.ask("ONCE a SET-QUOTA 9999").starts_with('-'));
    assert!(client.ask("SET x 1").starts_with("-OOM"));
}
