//! Tests the page that shows a real cluster: the state that it displays, its actions on nodes, and who may
//! use it. All traffic stays on 127.0.0.1.

use crate::page::{ClusterDirectory, Page};
use crate::{agent, eventually};
use raft_tape::{Contact, Place, Step, WatchedNode};
#[cfg(target_os = "linux")]
use rustix::process::{Signal, kill_process};
use serde_json::json;
use std::fs;
use std::thread::sleep;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

fn next(node: &WatchedNode) -> (u32, Place) {
    (node.node.0, node.pieces.last().unwrap().next)
}

fn steps(node: &WatchedNode) -> Vec<Step> {
    let steps = node.pieces.iter().flat_map(|chunk| chunk.steps().unwrap());
    steps.map(|(_, step)| step).collect()
}

#[test]
fn live_feed_sends_node_states_once_and_then_only_new_steps() {
    let directory = ClusterDirectory::new("feed");
    let page = Page::of_cluster(&directory);
    let first = page.full_feed(&[]);
    let after: Vec<_> = first.nodes.iter().map(next).collect();
    assert_eq!(after.iter().map(|(node, _)| *node).collect::<Vec<_>>(), [1, 2, 3]);
    for node in &first.nodes {
        assert_eq!(node.contact, Contact::Answers);
        assert_eq!(node.pieces[0].node().unwrap().unwrap().id(), node.node);
        let begin = node.pieces[0].life.epoch + node.pieces[0].since.0;
        assert!(begin < first.now && first.now - begin < 60_000_000);
    }
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_micros();
    assert!(now.abs_diff(first.now.into()) < 2_000_000);
    assert_eq!(page.submit(1, "set x 5").0, 200);
    let has_message = |node: &WatchedNode| steps(node).iter().any(|step| matches!(step, Step::Message(_)));
    page.wait_for("a message at each node", || {
        page.feed(&after).nodes.iter().all(has_message)
    });
    let second = page.full_feed(&after);
    assert!(second.now > first.now);
    for node in &second.nodes {
        assert!(node.pieces.iter().all(|chunk| chunk.state.is_none()));
    }
}

#[test]
fn command_from_the_page_goes_to_the_chosen_node() {
    let directory = ClusterDirectory::new("submit");
    let page = Page::of_cluster(&directory);
    for (command, answer) in [
        ("set x 5", "OK"),
        ("add x 2", "7"),
        ("get x", "7"),
        ("delete x", "1"),
        ("get x", "(nil)"),
        ("mget x y", "\n"),
    ] {
        assert_eq!(
            page.submit(2, command),
            (200, json!({ "answer": answer })),
            "{command}"
        );
    }
    let (status, error) = page.submit(2, "set x");
    assert_eq!(status, 409);
    assert!(error["error"].as_str().unwrap().contains("Write: set"), "{error}");
    assert_eq!(page.submit(4, "get x").0, 400);
    assert_eq!(page.submit(1, " ").0, 400);
    page.act_successfully(&json!({ "stop": 2 }));
    let (status, error) = page.submit(2, "get x");
    assert_eq!(
        (status, error["error"].as_str()),
        (
            409,
            error["error"].as_str().filter(|error| error.contains("node 2"))
        )
    );
}

#[test]
fn nodes_stopped_from_the_page_can_be_started_again() {
    let directory = ClusterDirectory::new("stop");
    let mut page = Page::of_cluster(&directory);
    let after: Vec<_> = page.full_feed(&[]).nodes.iter().map(next).collect();
    assert_eq!(page.submit(2, "set x 5").0, 200);
    page.act_successfully(&json!({ "stop": 2 }));
    let stopped = &page.feed(&after).nodes[1];
    assert_eq!(stopped.contact, Contact::Ended);
    assert!(
        !steps(stopped).is_empty(),
        "what the node did just before it was stopped"
    );
    assert_eq!(
        page.act(&json!({ "stop": 2 })),
        (409, json!({ "error": "node 2 is not running" }))
    );
    page.act_successfully(&json!({ "stop": 1 }));
    page.act_successfully(&json!({ "stop": 3 }));
    // The program must continue without nodes. Give it time to notice that all of them have stopped: it
    // checks its processes every 50 ms.
    sleep(Duration::from_millis(300));
    assert_eq!(
        page.program.try_wait().unwrap(),
        None,
        "the program ended with the last node"
    );
    for node in 1..=3 {
        page.act_successfully(&json!({ "start": node }));
        page.wait_for_contact(node);
    }
    page.wait_for("a leader", || page.submit(2, "get x").0 == 200);
    assert!(page.interrupt());
}

#[cfg(target_os = "linux")]
#[test]
fn up_command_keeps_running_while_a_manually_started_node_runs() {
    let directory = ClusterDirectory::new("by-hand");
    let mut page = Page::of_cluster(&directory);
    let kill = |page: &Page, node| {
        let process = page.process(node).unwrap();
        kill_process(process, Signal::KILL).unwrap();
        // A dying process loses its command line before it closes its ports. Wait until it is reaped.
        let entry = format!("/proc/{}", process.as_raw_nonzero());
        page.wait_for("the end of a node", || !fs::exists(&entry).unwrap());
    };
    kill(&page, 1);
    let mut external_node = directory.command("node -c cluster.toml -n 1").spawn().unwrap();
    page.wait_for("the node", || directory.state(1).is_some());
    kill(&page, 2);
    kill(&page, 3);
    sleep(Duration::from_millis(1_500));
    let ended = page.program.try_wait().unwrap();
    external_node.kill().unwrap();
    external_node.wait().unwrap();
    assert_eq!(ended, None);
    assert!(!page.program.wait().unwrap().success(), "no node runs");
}

#[test]
fn interrupt_also_ends_paused_nodes() {
    let directory = ClusterDirectory::new("pause");
    let mut page = Page::of_cluster(&directory);
    page.act_successfully(&json!({ "pause": 1 }));
    assert_eq!(page.contact(1), Contact::Silent);
    page.act_successfully(&json!({ "resume": 1 }));
    page.wait_for_contact(1);
    page.act_successfully(&json!({ "pause": 3 }));
    let started = Instant::now();
    assert!(page.interrupt());
    // If the paused node did not react to the signal, the program would kill it after 8 seconds.
    assert!(
        started.elapsed() < Duration::from_secs(8),
        "{:?}",
        started.elapsed()
    );
    assert!(!directory.run("shell -c cluster.toml ping").status.success());
}

#[test]
fn cut_link_stays_cut_after_a_restart_of_its_sender() {
    let directory = ClusterDirectory::new("cut");
    let page = Page::of_cluster(&directory);
    let cuts = || {
        let steps = steps(&page.full_feed(&[]).nodes[0]).into_iter();
        let cuts = steps.filter_map(|step| match step {
            Step::Cut(to, cut) => Some((to.0, cut)),
            _ => None,
        });
        cuts.collect::<Vec<_>>()
    };
    assert_eq!(cuts(), []);
    page.act_successfully(&json!({ "cut": [1, 3] }));
    assert_eq!(cuts(), [(3, true)]);
    page.act_successfully(&json!({ "stop": 1 }));
    page.act_successfully(&json!({ "start": 1 }));
    assert_eq!(cuts(), [(3, true)]);
    page.act_successfully(&json!({ "mend": [1, 3] }));
    assert_eq!(cuts(), [(3, true), (3, false)]);
    assert_eq!(page.act(&json!({ "cut": [1, 4] })).0, 400);
}

#[test]
fn server_refuses_other_websites_and_requests_without_a_valid_token() {
    let directory = ClusterDirectory::new("access");
    let page = Page::of(directory.command("watch -c cluster.toml"));
    let (token, origin) = (
        ("x-raftarium-token", page.token.as_str()),
        format!("http://{}", page.host),
    );
    let status = |headers: &[(&str, &str)]| page.request("/live/feed", headers, "{\"after\":[]}").0;
    assert_eq!(status(&[token]), 200);
    assert_eq!(status(&[token, ("origin", &origin)]), 200);
    assert_eq!(status(&[]), 401);
    assert_eq!(
        status(&[("x-raftarium-token", "0123456789abcdef0123456789abcdef")]),
        401
    );
    assert_eq!(status(&[token, ("origin", "http://example.org")]), 403);
    assert_eq!(status(&[token, ("origin", "null")]), 403);
    assert_eq!(status(&[token, ("host", "example.org")]), 421);
    for host in [
        "example.org:9000",
        "localhost.example.org:9000",
        "localhost:9000.example.org",
    ] {
        assert_eq!(status(&[token, ("host", host)]), 421, "{host}");
    }
    // Through a tunnel, the port differs. Another port than the tunnel's is still another website.
    for host in ["127.0.0.1:9000", "localhost:9000", "[::1]:9000", "localhost"] {
        let from = |origin: &str| status(&[token, ("host", host), ("origin", origin)]);
        assert_eq!(from(&format!("http://{host}")), 200, "{host}");
        assert_eq!(from("http://localhost:9001"), 403, "{host}");
    }
    assert_eq!(page.request("/live/feed", &[token], "{}").0, 400);
    assert_eq!(page.act(&json!({ "explode": 1 })).0, 400);
}

#[test]
fn page_of_a_real_cluster_may_not_be_framed() {
    let directory = ClusterDirectory::new("framed");
    let page = Page::of(directory.command("watch -c cluster.toml"));
    for path in ["/", "/index.html"] {
        let response = agent().get(format!("http://{}{path}", page.host)).call().unwrap();
        assert_eq!(
            response.headers()["content-security-policy"],
            "frame-ancestors 'none'"
        );
    }
}

#[test]
fn live_server_errors_are_in_the_requested_language() {
    let directory = ClusterDirectory::new("german");
    let page = Page::of(directory.command("watch -c cluster.toml"));
    let token = ("x-raftarium-token", page.token.as_str());
    let error = |language| {
        let headers = [token, ("accept-language", language)];
        page.request("/live/act", &headers, "{\"stop\":2}").1
    };
    let contains_text = |answer: &[u8], text: &str| String::from_utf8_lossy(answer).contains(text);
    assert!(contains_text(&error("en"), "this page only watches the cluster"));
    assert!(contains_text(
        &error("de"),
        "Diese Seite kann den Cluster nur beobachten"
    ));
}

#[test]
fn live_server_sends_the_files_of_the_page_and_no_others() {
    let directory = ClusterDirectory::new("files");
    let page = Page::of(directory.command("watch -c cluster.toml"));
    let agent = agent();
    let get = |path: &str, encoding: &str| {
        let request = agent
            .get(format!("http://{}{path}", page.host))
            .header("accept-encoding", encoding);
        let mut response = request.call().unwrap();
        let header = |name| {
            response
                .headers()
                .get(name)
                .map(|value| value.to_str().unwrap().to_owned())
        };
        let headers = [
            header("content-type"),
            header("content-encoding"),
            header("x-content-type-options"),
        ];
        let status = response.status().as_u16();
        (status, headers, response.body_mut().read_to_vec().unwrap())
    };
    let (status, [kind, encoding, sniffing], html) = get("/?live=1", "identity");
    let html = String::from_utf8(html).unwrap();
    assert_eq!((status, kind.as_deref()), (200, Some("text/html; charset=utf-8")));
    assert_eq!((encoding, sniffing.as_deref()), (None, Some("nosniff")));
    assert!(html.contains("Content-Security-Policy"), "{html}");
    let script = html
        .split("src=\"./")
        .nth(1)
        .and_then(|rest| rest.split('"').next())
        .unwrap();
    let (status, [kind, encoding, _], packed) = get(&format!("/{script}"), "gzip, deflate");
    assert_eq!(
        (status, kind.as_deref()),
        (200, Some("text/javascript; charset=utf-8"))
    );
    assert_eq!(encoding.as_deref(), Some("deflate"));
    let (_, _, plain) = get(&format!("/{script}"), "identity");
    assert_eq!(
        miniz_oxide::inflate::decompress_to_vec_zlib(&packed).unwrap(),
        plain
    );
    for path in [
        "/cluster.toml",
        "/%2e%2e/Cargo.toml",
        "/live/feed/x",
        "/etc/passwd",
    ] {
        assert_eq!(get(path, "identity").0, 404, "{path}");
    }
}

#[test]
fn page_of_the_watch_command_cannot_stop_nodes() {
    let directory = ClusterDirectory::new("watch");
    let cluster = Page::of_cluster(&directory);
    let mut page = Page::of(directory.command("watch -c cluster.toml"));
    page.wait_for_contact(2);
    assert_eq!(page.submit(2, "set x 5").0, 200);
    let (status, error) = page.act(&json!({ "stop": 2 }));
    assert_eq!(status, 409);
    assert!(error["error"].as_str().unwrap().contains("cluster up"), "{error}");
    cluster.act_successfully(&json!({ "stop": 2 }));
    assert_eq!(page.contact(2), Contact::Ended);
    assert!(page.interrupt());
    assert_eq!(cluster.submit(1, "get x"), (200, json!({ "answer": "5" })));
}

#[test]
fn node_accepts_http_requests_only_for_ip_addresses_and_its_own_host_names() {
    let directory = ClusterDirectory::new("hosts");
    // The node listens on 127.0.0.1. The address 10.78.0.1 is only written in the description of the cluster:
    // this machine does not have it.
    let path = directory.path.join("cluster.toml");
    let text = fs::read_to_string(&path).unwrap();
    let text = text.replace(
        "http = \"127.0.0.1:",
        "listen = \"127.0.0.1\"\nhttp = \"10.78.0.1:",
    );
    fs::write(&path, text).unwrap();
    let mut node = directory.command("node -c cluster.toml -n 1").spawn().unwrap();
    let status = |host: &str| {
        let request = agent().get(format!("http://{}/v1/cluster", directory.http[0]));
        let request = request.header("host", format!("{host}:{}", directory.http[0].port()));
        request.call().ok().map(|response| response.status().as_u16())
    };
    let _ = eventually(|| status("127.0.0.1").is_some());
    let answers = ["10.78.0.1", "10.78.0.2", "example.org"].map(status);
    node.kill().unwrap();
    node.wait().unwrap();
    // Prometheus scrapes pods by address, and DNS rebinding needs a name.
    assert_eq!(answers, [Some(200), Some(200), Some(421)]);
}

#[test]
fn page_gets_an_error_with_the_cause_if_nodes_refuse_to_send_tapes() {
    let directory = ClusterDirectory::with("refused", "password = \"secret\"\n");
    let _cluster = Page::of_cluster(&directory);
    let text = fs::read_to_string(directory.path.join("cluster.toml")).unwrap();
    let text = text.replace("password = \"secret\"\n", "");
    fs::write(directory.path.join("watch.toml"), text).unwrap();
    let page = Page::of(directory.command("watch -c watch.toml"));
    let headers = [("x-raftarium-token", page.token.as_str())];
    let (status, body) = page.request("/live/feed", &headers, "{\"after\":[]}");
    let body = String::from_utf8_lossy(&body);
    assert_eq!(status, 409, "{body}");
    assert!(
        body.contains("node 1 runs, but does not send its tape: the node needs another `password`"),
        "{body}"
    );
}
