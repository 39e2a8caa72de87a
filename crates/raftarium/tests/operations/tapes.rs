//! Replays the tapes of real nodes, and compares the result with the nodes. All traffic stays on 127.0.0.1.

use crate::STEP_TIMEOUT;
use crate::page::{ClusterDirectory, Page};
use raft_node::raft::{Entry, Role, Status};
use raft_node::storage::Segments;
use raft_sim::{Cluster, NodeId, Tapes, story};
use raft_tape::{Contact, Place};
use rustix::process::{Signal, kill_process};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::env;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::mem::discriminant;
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::{self, sleep};
use std::time::{Duration, Instant};
use torture::{Redis, Reply};

const NODES: u32 = 3;
/// The environment variable with the length of the long test in seconds.
const DURATION_VARIABLE: &str = "RAFTARIUM_REPLAY_SECONDS";
const COMPARE_INTERVAL: Duration = Duration::from_secs(10);
/// The test reads the new steps of the nodes at this interval, as the page does.
const FOLLOW_INTERVAL: Duration = Duration::from_millis(250);
/// Interval between two commands to the same node.
const WRITE_INTERVAL: Duration = Duration::from_millis(100);

/// The hash of each entry in a log, by index.
type Log = BTreeMap<u64, u64>;

fn hash(entry: &Entry<'_>) -> u64 {
    let mut hasher = DefaultHasher::new();
    entry.id.term.0.hash(&mut hasher);
    discriminant(&entry.payload).hash(&mut hasher);
    entry.payload.bytes().hash(&mut hasher);
    hasher.finish()
}

/// Reads the log of a node from its disk. The node may be running.
fn log_on_disk(directory: &Path) -> Log {
    let mut log = Log::new();
    let apply_write = &mut |write: &raft_node::raft::Write| {
        if let Some(first) = write.truncate_from {
            log.split_off(&first.0);
        }
        log.extend(write.entries.iter().map(|entry| (entry.id.index.0, hash(&entry))));
    };
    Segments::inspect(directory, apply_write).unwrap();
    log
}

/// A replay that follows a running cluster, as the page does.
struct LiveReplay<'a> {
    page: &'a Page,
    tapes: Tapes,
    cluster: Cluster,
    positions: BTreeMap<u32, Place>,
    contacts: BTreeMap<u32, Contact>,
    /// The total size of the steps that were read.
    bytes: usize,
    /// The entries that each replayed node has committed.
    committed: BTreeMap<u32, Log>,
    problems: Vec<String>,
}

impl<'a> LiveReplay<'a> {
    fn new(page: &'a Page) -> Self {
        let feed = page.feed(&[]);
        let pieces = feed.nodes.iter().flat_map(|node| node.pieces.clone());
        let tapes = Tapes::new(&pieces.collect::<Vec<_>>(), feed.now).unwrap();
        let cluster = Cluster::of_tapes(&tapes, NODES).unwrap();
        let positions = feed.nodes.iter().filter_map(|node| {
            let last = node.pieces.last()?;
            Some((node.node.0, last.next))
        });
        Self {
            page,
            cluster,
            positions: positions.collect(),
            contacts: BTreeMap::new(),
            bytes: 0,
            committed: BTreeMap::new(),
            problems: Vec::new(),
            tapes,
        }
    }

    /// Reads what the nodes have done since the last call, and replays it.
    fn follow(&mut self) {
        let after: Vec<_> = self
            .positions
            .iter()
            .map(|(node, position)| (*node, *position))
            .collect();
        let feed = self.page.feed(&after);
        for watched in &feed.nodes {
            let node = watched.node.0;
            for chunk in &watched.pieces {
                self.tapes.add(chunk).unwrap();
                self.positions.insert(node, chunk.next);
                self.bytes += chunk.steps.len();
            }
            let before = self.contacts.insert(node, watched.contact);
            if watched.contact == Contact::Ended && before != Some(Contact::Ended) {
                self.tapes.ended(watched.node);
            }
        }
        self.tapes.complete_until(feed.now);
        self.cluster.run_until(self.cluster.playable());
        self.cluster.forget_repeated();
        for node in 1..=NODES {
            self.note_committed(node);
        }
    }

    fn note_committed(&mut self, node: u32) {
        let Some(core) = self.cluster.core(NodeId(node)) else {
            return;
        };
        let committed = self.committed.entry(node).or_default();
        let known = committed.last_key_value().map_or(0, |(index, _)| *index);
        for index in (known + 1..=core.commit_index().0).map(raft_sim::Index) {
            let Some(entry) = core.log().get(index) else {
                let problem = format!("the replay of node {node} has committed entry {index}, but lacks it");
                self.problems.push(problem);
                return;
            };
            committed.insert(index.0, hash(&entry));
        }
    }

    /// Compares the committed entries with those on the disks. Skips entries that are not on the disk, and
    /// returns the number of compared ones.
    fn compare(&mut self, directory: &ClusterDirectory) -> usize {
        let mut compared = 0;
        for (node, committed) in &self.committed {
            let disk = log_on_disk(&directory.path.join(format!("node-{node}")));
            for (index, hash) in committed {
                let Some(on_disk) = disk.get(index) else { continue };
                compared += 1;
                if on_disk != hash {
                    let problem = format!("entry {index} of node {node} differs from the one on its disk");
                    self.problems.push(problem);
                    break;
                }
            }
        }
        compared
    }

    /// Returns the state of the replayed node, for a comparison with [`real_state`].
    fn state(&self, node: u32) -> Option<Value> {
        let Status {
            role,
            term,
            leader,
            last,
            commit,
            applied,
            ..
        } = self.cluster.core(NodeId(node))?.status();
        let role = match role {
            Role::Leader => "leader",
            _ => "follower",
        };
        let leader = leader.map(|leader| leader.0);
        Some(json!([role, term.0, leader, last.index.0, commit.0, applied.0]))
    }
}

/// Returns what a real node reports, in the same form as [`LiveReplay::state`].
fn real_state(directory: &ClusterDirectory, node: u32) -> Option<Value> {
    let state = directory.state(node)?;
    let names = ["role", "term", "leader", "last", "committed", "applied"];
    Some(names.map(|name| state[name].clone()).into_iter().collect())
}

/// Sends commands to a node until `stop` is set, and counts the successful writes.
fn write(port: u16, stop: &AtomicBool, written: &AtomicU64) {
    let (mut client, mut next) = (None::<Redis>, Instant::now());
    for round in 0_u64.. {
        if stop.load(Ordering::Relaxed) {
            return;
        }
        let key = format!("key-{}", round % 50);
        let value = "x".repeat(usize::try_from(round % 200).unwrap());
        let command = match round % 10 {
            0 => vec!["GET", &key],
            1 => vec!["INCR", "counter"],
            _ => vec!["SET", &key, &value],
        };
        if client.is_none() {
            client = Redis::connect(port, Duration::from_secs(5)).ok();
        }
        match client.as_mut().map(|client| client.ask(&command)) {
            Some(Ok(Reply::Word(_) | Reply::Number(_))) => {
                written.fetch_add(1, Ordering::Relaxed);
            }
            Some(Ok(_)) => {}
            Some(Err(_)) | None => client = None,
        }
        next = (next + WRITE_INTERVAL).max(Instant::now());
        sleep(next - Instant::now().min(next));
    }
}

fn leader(directory: &ClusterDirectory) -> Option<u32> {
    let leads = |node: &u32| {
        directory
            .state(*node)
            .is_some_and(|state| state["role"] == "leader")
    };
    (1..=NODES).find(leads)
}

/// Causes a fault, which depends on `number`, and ends it. Returns a description of the fault.
fn inject_fault(directory: &ClusterDirectory, page: &Page, number: usize) -> String {
    let Some(leader) = leader(directory) else {
        return "nothing, because there is no leader".to_owned();
    };
    let other = leader % NODES + 1;
    let inject_and_heal = |begin: Value, end: Value| {
        page.act(&begin);
        sleep(Duration::from_secs(3));
        page.act(&end);
    };
    match number % 5 {
        0 => {
            // Kill the process directly, not through the page. So the page cannot read the last steps of the
            // node's tape before the crash, and they are lost.
            if let Some(process) = page.process(leader) {
                kill_process(process, Signal::KILL).unwrap();
            }
            inject_and_heal(json!({}), json!({ "start": leader }));
            format!("crash of leader {leader}")
        }
        1 => {
            let done = directory.run(&format!("transfer -c cluster.toml {other}"));
            format!("transfer from {leader} to {other}: {}", done.status)
        }
        2 => {
            inject_and_heal(json!({ "stop": other }), json!({ "start": other }));
            format!("stop of follower {other}")
        }
        3 => {
            inject_and_heal(json!({ "pause": leader }), json!({ "resume": leader }));
            format!("pause of leader {leader}")
        }
        _ => {
            inject_and_heal(
                json!({ "cut": [leader, other] }),
                json!({ "mend": [leader, other] }),
            );
            format!("cut from {leader} to {other}")
        }
    }
}

/// Returns the peak memory of this process, in MiB.
fn largest_memory() -> u64 {
    let status = fs::read_to_string("/proc/self/status").unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    let kilobytes = line.and_then(|line| line.split_whitespace().next()?.parse::<u64>().ok());
    kilobytes.unwrap_or_default() / 1_024
}

#[test]
#[ignore = "takes a minute, or as many seconds as the variable RAFTARIUM_REPLAY_SECONDS says; use `--no-capture`"]
fn replay_matches_real_cluster_under_load_and_faults() {
    let seconds = env::var(DURATION_VARIABLE).map_or(60, |seconds| seconds.parse().unwrap());
    let length = Duration::from_secs(seconds);
    let fault_interval = (length / 20).clamp(Duration::from_secs(8), Duration::from_secs(150));
    let directory = ClusterDirectory::with(&format!("replay-{}", std::process::id()), "");
    let mut page = Page::of_cluster(&directory);
    let (stop, written) = (AtomicBool::new(false), AtomicU64::new(0));
    let (started, mut comparisons) = (Instant::now(), 0);
    let mut replay = LiveReplay::new(&page);
    thread::scope(|scope| {
        let (directory, page, stop, written) = (&directory, &page, &stop, &written);
        for port in &directory.redis {
            scope.spawn(move || write(*port, stop, written));
        }
        scope.spawn(move || {
            let mut next = started + fault_interval;
            for number in 0.. {
                while Instant::now() < next {
                    if stop.load(Ordering::Relaxed) {
                        return;
                    }
                    sleep(Duration::from_millis(100));
                }
                let fault = inject_fault(directory, page, number);
                println!("{:>6} s  {fault}", started.elapsed().as_secs());
                next = Instant::now() + fault_interval;
            }
        });
        let (mut compare_at, mut is_saved) = (started + COMPARE_INTERVAL, false);
        while started.elapsed() < length {
            replay.follow();
            if Instant::now() > compare_at {
                compare_at = Instant::now() + COMPARE_INTERVAL;
                comparisons += 1;
                let compared = replay.compare(directory);
                println!(
                    "{:>6} s  {} writes, {} events, {compared} entries compared, {} MB",
                    started.elapsed().as_secs(),
                    written.load(Ordering::Relaxed),
                    replay.cluster.events(),
                    largest_memory()
                );
            }
            let is_wrong = !replay.problems.is_empty() || replay.cluster.violations().next().is_some();
            if is_wrong && !is_saved {
                is_saved = true;
                let saved = directory.run("incident save -c cluster.toml ../replay.incident");
                println!("{}", String::from_utf8_lossy(&saved.stdout));
            }
            sleep(FOLLOW_INTERVAL);
        }
        stop.store(true, Ordering::Relaxed);
    });

    // Without writes, the state of the nodes soon stops changing. The replay must reach the same state.
    let until = Instant::now() + STEP_TIMEOUT;
    let states = loop {
        replay.follow();
        let states: Vec<_> = (1..=NODES)
            .map(|node| (replay.state(node), real_state(&directory, node)))
            .collect();
        if states.iter().all(|(replayed, real)| replayed == real) || Instant::now() > until {
            break states;
        }
        sleep(FOLLOW_INTERVAL);
    };
    comparisons += 1;
    let compared = replay.compare(&directory);
    let LiveReplay {
        cluster,
        tapes,
        bytes,
        committed,
        problems,
        ..
    } = replay;
    let entries: usize = committed.values().map(Log::len).sum();
    let broken: Vec<_> = cluster
        .violations()
        .map(|(event, violation)| format!("{event:?}: {}", story::broken(violation)))
        .collect();
    let term = (1..=NODES).filter_map(|node| Some(cluster.core(NodeId(node))?.term().0));
    println!("duration            {} s", started.elapsed().as_secs());
    println!("writes              {}", written.load(Ordering::Relaxed));
    println!("events              {}", cluster.events());
    println!("terms               {}", term.max().unwrap_or_default());
    println!("comparisons         {comparisons}, the last one of {compared} entries");
    println!("differences         {}", problems.len());
    println!("invariants broken   {}", broken.len());
    println!("bytes per step      {}", bytes / tapes.events());
    println!("largest memory      {} MB", largest_memory());
    assert!(page.interrupt());
    assert_eq!(broken, [""; 0]);
    assert_eq!(problems, [""; 0]);
    assert_eq!(compared, entries, "committed entries are missing on a disk");
    for (replayed, real) in states {
        assert_eq!(replayed, real);
    }
    assert!(written.load(Ordering::Relaxed) > 10 * seconds, "too few writes");
}
