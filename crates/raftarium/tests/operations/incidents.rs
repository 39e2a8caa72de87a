//! Tests saving, checking and opening incident files of real clusters. All traffic stays on 127.0.0.1.

use crate::page::{ClusterDirectory, Page};
use crate::{STEP_TIMEOUT, agent, eventually};
use raft_node::kv::KeyValue;
use raft_node::raft::{self, RuleSet};
use raft_node::storage::Memory;
use raft_node::transport::Local;
use raft_node::{Node, NodeId, Options};
use raft_sim::{Cluster, Tapes, story};
use raft_tape::{Chunk, Incident, Place};
use serde_json::json;
use std::fs;
use std::io::{BufRead, BufReader};
use std::process::{Output, Stdio};
use std::time::{SystemTime, UNIX_EPOCH};

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Saves an incident and checks it. Returns the output of both commands.
fn save_and_check(directory: &ClusterDirectory) -> (Output, Output) {
    let saved = directory.run("incident save -c cluster.toml monday.incident");
    assert!(saved.status.success(), "{}", text(&saved.stderr));
    (saved, directory.run("incident check monday.incident"))
}

#[track_caller]
fn assert_passes(checked: &Output) {
    let (out, err) = (text(&checked.stdout), text(&checked.stderr));
    assert_eq!(checked.status.code(), Some(0), "{out}{err}");
    assert!(out.contains("all invariants"), "{out}");
}

fn leader(page: &Page, directory: &ClusterDirectory) -> u32 {
    let mut leader = None;
    page.wait_for("a leader", || {
        let leads = |node: &u32| {
            directory
                .state(*node)
                .is_some_and(|state| state["role"] == "leader")
        };
        leader = (1..=3).find(leads);
        leader.is_some()
    });
    leader.unwrap()
}

fn write(page: &Page, node: u32) {
    for _ in 0..20 {
        page.wait_for("a write", || page.submit(node, "incr x").0 == 200);
    }
}

#[test]
fn saved_incident_of_a_healthy_cluster_passes_and_has_no_client_data() {
    let directory = ClusterDirectory::new("incident");
    let page = Page::of_cluster(&directory);
    assert_eq!(page.submit(1, "set name confidential").0, 200);
    let saved = directory.run("incident save -c cluster.toml monday.incident");
    assert!(saved.status.success(), "{}", text(&saved.stderr));
    assert!(
        text(&saved.stdout).contains("nodes 1, 2, 3"),
        "{}",
        text(&saved.stdout)
    );
    let incident = Incident::decode(&fs::read(directory.path.join("monday.incident")).unwrap()).unwrap();
    let has = |bytes: &[u8]| bytes.windows(12).any(|part| part == b"confidential");
    let feed = page.full_feed(&[]);
    assert!(feed.nodes[0].pieces.iter().any(|chunk| has(&chunk.encode())));
    assert!(!incident.pieces.iter().any(|chunk| has(&chunk.encode())));
    let checked = directory.run("incident check monday.incident");
    let out = text(&checked.stdout);
    assert_eq!(checked.status.code(), Some(0), "{out}{}", text(&checked.stderr));
    assert!(
        out.contains("is leader at the end") && out.contains("all invariants"),
        "{out}"
    );
    let written = directory.run("incident test monday.incident --out tests");
    assert!(written.status.success(), "{}", text(&written.stderr));
    let test = fs::read_to_string(directory.path.join("tests/incident_monday.rs")).unwrap();
    assert!(test.contains("fn incident_monday()"), "{test}");
    assert!(directory.path.join("tests/incident_monday.incident").exists());
}

#[test]
fn incident_without_the_leaders_tape_reports_no_violation() {
    let directory = ClusterDirectory::new("no-leader");
    let page = Page::of_cluster(&directory);
    let leader = leader(&page, &directory);
    write(&page, leader);
    page.act_successfully(&json!({ "stop": leader }));
    let (saved, checked) = save_and_check(&directory);
    let missing = format!("node {leader} is missing: it is not running");
    assert!(text(&saved.stderr).contains(&missing), "{}", text(&saved.stderr));
    assert_passes(&checked);
    let missing = format!("the tape of node {leader} is missing");
    assert!(
        text(&checked.stderr).contains(&missing),
        "{}",
        text(&checked.stderr)
    );
}

#[test]
fn incident_with_a_restarted_node_reports_no_violation() {
    let directory = ClusterDirectory::new("restarted");
    let page = Page::of_cluster(&directory);
    let leader = leader(&page, &directory);
    let (restarted, other) = (leader % 3 + 1, (leader + 1) % 3 + 1);
    page.act_successfully(&json!({ "stop": other }));
    // The leader commits these entries because `restarted` stores them too. The tape that shows this is lost
    // when `restarted` is stopped.
    write(&page, leader);
    page.act_successfully(&json!({ "stop": restarted }));
    page.act_successfully(&json!({ "start": restarted }));
    page.act_successfully(&json!({ "start": other }));
    write(&page, leader);
    let (_, checked) = save_and_check(&directory);
    assert_passes(&checked);
}

/// Returns the incident of a cluster whose nodes run with `rule` switched off.
fn incident_without(rule: &str) -> Incident {
    let network = Local::new();
    let members = [1, 2, 3].map(NodeId);
    let nodes = members.map(|id| {
        let mut options = Options::new(id, members);
        options.tape_bytes = 1 << 20;
        options.allow_broken_rules = true;
        options.config.rules.set(rule, false).unwrap();
        Node::start(&options, Memory::new(), network.join(id), KeyValue::default()).unwrap()
    });
    nodes[0].wait_for_leader(STEP_TIMEOUT).unwrap();
    let pieces = nodes.iter().flat_map(|node| {
        let tape = node.tape().unwrap();
        tape.read_on(tape.read(Place::default()), usize::MAX).0
    });
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    Incident {
        core: raft::VERSION,
        saved: u64::try_from(now.as_micros()).unwrap(),
        pieces: pieces
            .map(|chunk| Chunk::without_commands(&chunk).unwrap())
            .collect(),
        missing: Vec::new(),
    }
}

#[test]
fn incident_check_reports_the_violated_invariant() {
    let directory = ClusterDirectory::new("broken");
    let incident = incident_without("vote_is_persisted");
    fs::write(directory.path.join("broken.incident"), incident.encode()).unwrap();
    let checked = directory.run("incident check broken.incident");
    let out = text(&checked.stdout);
    assert_eq!(checked.status.code(), Some(1), "{out}{}", text(&checked.stderr));
    assert!(out.contains("violated  Monotonic State: "), "{out}");
    assert!(!out.contains("all invariants"), "{out}");
    assert_eq!(out.matches("violated").count(), 1, "{out}");

    let written = directory.run("incident test broken.incident --out tests");
    assert!(written.status.success(), "{}", text(&written.stderr));
    let test = fs::read_to_string(directory.path.join("tests/incident_broken.rs")).unwrap();
    // The generated test is not compiled here. Instead, check parts of its text, and replay the incident in
    // the same way as the generated test.
    assert!(
        test.contains("include_bytes!(\"incident_broken.incident\")"),
        "{test}"
    );
    assert!(test.contains("assert!(broken.is_empty(), "), "{test}");
    let copy = fs::read(directory.path.join("tests/incident_broken.incident")).unwrap();
    let incident = Incident::decode(&copy).unwrap();
    let tapes = Tapes::new(&incident.pieces, incident.saved).unwrap();
    tapes.close();
    let mut cluster = Cluster::of_tapes(&tapes, 3).unwrap();
    while cluster.step() {}
    let broken = cluster
        .violations()
        .next()
        .map(|(_, violation)| story::broken(violation));
    assert!(out.contains(&broken.unwrap()), "{out}");
}

#[test]
fn incident_open_serves_the_incident_and_starts_the_browser() {
    let directory = ClusterDirectory::new("open");
    fs::write(
        directory.path.join("monday.incident"),
        incident_without("vote_is_persisted").encode(),
    )
    .unwrap();
    // Instead of a browser, this script is started. It writes the address to a file.
    let browser = directory.path.join("xdg-open");
    torture::write_script(&browser, "echo \"$1\" > opened");
    let mut command = directory.command("incident open monday.incident");
    let mut program = command
        .env("PATH", &directory.path)
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(program.stdout.take().unwrap()).lines();
    let first = lines.next().unwrap().unwrap();
    let address = first.strip_prefix("The page: ").unwrap().to_owned();
    assert!(lines.next().unwrap().unwrap().contains("monday.incident"));
    let mut html = agent().get(&address).call().unwrap();
    assert_eq!(html.status(), 200);
    assert!(html.body_mut().read_to_string().unwrap().contains("Raftarium"));
    let (server, token) = address.split_once("?live=").unwrap();
    let ask = |path: &str, token: &str, body: &str| {
        let request = agent().post(format!("{server}live/{path}"));
        request.header("x-raftarium-token", token).send(body).unwrap()
    };
    let mut file = ask("feed", token, "{\"after\":[]}");
    assert_eq!(
        file.body_mut().read_to_vec().unwrap(),
        fs::read(directory.path.join("monday.incident")).unwrap()
    );
    assert_eq!(ask("feed", "", "{\"after\":[]}").status(), 401);
    assert_eq!(
        ask("act", token, "{\"stop\":1}").status(),
        409,
        "there is no cluster"
    );
    let opened = || fs::read_to_string(directory.path.join("opened")).unwrap_or_default();
    assert!(
        eventually(|| opened().trim() == address),
        "no browser was started"
    );
    let process = rustix::process::Pid::from_child(&program);
    rustix::process::kill_process(process, rustix::process::Signal::INT).unwrap();
    assert!(program.wait().unwrap().success());
}

#[test]
fn incident_check_refuses_a_file_that_is_not_an_incident() {
    let directory = ClusterDirectory::new("other");
    let checked = directory.run("incident check cluster.toml");
    assert_eq!(checked.status.code(), Some(2));
    assert!(
        text(&checked.stderr).contains("not an incident"),
        "{}",
        text(&checked.stderr)
    );
}

#[test]
fn error_for_incident_given_as_recording_suggests_incident_open() {
    let directory = ClusterDirectory::new("recording");
    let incident = incident_without("vote_is_persisted");
    fs::write(directory.path.join("monday.incident"), incident.encode()).unwrap();
    for command in ["open", "replay", "link"] {
        let refused = directory.run(&format!("{command} monday.incident"));
        let err = text(&refused.stderr);
        assert_eq!(refused.status.code(), Some(2), "{err}");
        assert!(err.contains("`raftarium incident open`"), "{err}");
    }
}
