//! Tests of tapes, the recordings of nodes: a replay must do exactly what the running node did.

use crate::timeouts;
use raft::{Change, ChangeError, Config, Instant as At, Micros, Role, Status, Step as MembershipStep};
use raft_node::storage::Memory;
use raft_node::transport::Local;
use raft_node::{Command, Frozen, Node, NodeId, Options, RequestError, StateMachine};
use raft_tape::{Chunk, Place, Step, Tape};
use std::collections::BTreeMap;
use std::io::{self, Read};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle, sleep};
use std::time::{Duration, Instant};

const LIMIT: Duration = Duration::from_secs(30);
/// The size in bytes of a tape that keeps all steps of a test.
const LARGE: usize = 1 << 30;

/// A state machine that counts the bytes of all commands.
#[derive(Default)]
struct Bytes(u64);

impl StateMachine for Bytes {
    fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
        self.0 += command.bytes.len() as u64;
        Vec::new()
    }

    fn freeze(&self) -> Frozen {
        let bytes = self.0.to_le_bytes();
        Box::new(move |file| file.write_all(&bytes))
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        let mut bytes = [0; 8];
        data.read_exact(&mut bytes)?;
        self.0 = u64::from_le_bytes(bytes);
        Ok(())
    }
}

/// A running node, and a thread that collects every status that the node reports.
struct Run {
    node: Node<Bytes>,
    watch: JoinHandle<()>,
    seen: Arc<Mutex<Vec<Status>>>,
}

struct Cluster {
    network: Local,
    disks: BTreeMap<NodeId, Memory>,
    runs: BTreeMap<NodeId, Run>,
    /// The running nodes, to which the client threads send their commands.
    nodes: Arc<Mutex<Vec<Node<Bytes>>>>,
    ended: Vec<(Tape, Vec<Status>)>,
}

impl Cluster {
    fn start(tape_bytes: fn(NodeId) -> usize) -> Self {
        let mut cluster = Self {
            network: Local::new(),
            disks: BTreeMap::new(),
            runs: BTreeMap::new(),
            nodes: Arc::default(),
            ended: Vec::new(),
        };
        for id in [1, 2, 3].map(NodeId) {
            cluster.start_node(id, tape_bytes(id));
        }
        cluster
    }

    fn start_node(&mut self, id: NodeId, tape_bytes: usize) {
        let mut options = Options::new(id, [1, 2, 3].map(NodeId));
        options.tape_bytes = tape_bytes;
        options.snapshot_bytes = 400_000;
        options.kept_entries = 20;
        // A small cache, so that the node has to load entries from its disk.
        options.config.entry_cache_bytes_max = 20_000;
        let disk = self.disks.entry(id).or_default().clone();
        let node = Node::start(&options, disk, self.network.join(id), Bytes::default()).unwrap();
        let seen = Arc::new(Mutex::new(Vec::new()));
        let (watched, statuses) = (node.clone(), seen.clone());
        let watch = thread::spawn(move || {
            while let Ok(status) = watched.status().wait() {
                statuses.lock().unwrap().push(status);
                sleep(Duration::from_millis(2));
            }
        });
        self.nodes.lock().unwrap().push(node.clone());
        self.runs.insert(id, Run { node, watch, seen });
    }

    /// Kills a node after it has reported at least 20 statuses that a replay of its tape can reach.
    fn kill(&mut self, id: NodeId) {
        let Run { node, watch, seen } = self.runs.remove(&id).unwrap();
        self.nodes.lock().unwrap().retain(|node| node.id() != id);
        let tape = node.tape().unwrap().clone();
        wait_for(|| {
            let start = read_since(&tape, At::ZERO)[0]
                .node()
                .unwrap()
                .unwrap()
                .last_input();
            let seen = seen.lock().unwrap();
            let replayed = seen.iter().filter(|status| status.input > start).count();
            (replayed >= 20).then_some(())
        });
        node.kill();
        watch.join().unwrap();
        self.ended.push((tape, std::mem::take(&mut seen.lock().unwrap())));
    }

    fn node(&self, id: NodeId) -> &Node<Bytes> {
        &self.runs[&id].node
    }

    fn leader(&self) -> NodeId {
        let leads = |run: &&Run| {
            let status = run.node.status().wait().unwrap();
            status.role == Role::Leader && !status.paused
        };
        wait_for(|| self.runs.values().find(leads).map(|run| run.node.id()))
    }
}

/// Repeats `get` until it returns something. Panics after [`LIMIT`].
#[track_caller]
fn wait_for<T>(mut get: impl FnMut() -> Option<T>) -> T {
    let until = Instant::now() + LIMIT;
    loop {
        if let Some(found) = get() {
            return found;
        }
        assert!(Instant::now() < until, "nothing happened within {LIMIT:?}");
        sleep(Duration::from_millis(5));
    }
}

/// Starts client threads that write and read until `stop` is set, and count the answered commands.
fn clients(cluster: &Cluster, stop: &Arc<AtomicBool>, answered: &Arc<AtomicU64>) -> Vec<JoinHandle<()>> {
    let client = |number: usize| {
        let (nodes, stop, answered) = (cluster.nodes.clone(), stop.clone(), answered.clone());
        move || {
            for round in number.. {
                if stop.load(Ordering::Relaxed) {
                    return;
                }
                let nodes = nodes.lock().unwrap().clone();
                let node = &nodes[round % nodes.len()];
                let length = round * 977 % 8_000;
                let written = node.submit(&vec![7; length]).wait_for(Duration::from_secs(1));
                answered.fetch_add(written.is_ok().into(), Ordering::Relaxed);
                if round % 4 == 0 {
                    let _ = node.read(|bytes| bytes.0).wait_for(Duration::from_secs(1));
                }
            }
        }
    };
    (0..8).map(|number| thread::spawn(client(number))).collect()
}

/// Returns everything that a tape recorded since a time, and possibly some earlier steps. The first chunk
/// contains the state of the node.
fn read_since(tape: &Tape, since: At) -> Vec<Chunk> {
    let (pieces, has_more) = tape.read_on(tape.read_since(since), usize::MAX);
    assert!(!has_more && pieces[0].state.is_some());
    pieces
}

fn steps(pieces: &[Chunk]) -> Vec<u8> {
    pieces.iter().flat_map(|chunk| chunk.steps.clone()).collect()
}

/// Replays chunks, and checks that the replayed node reaches every status in `seen`, which the real node has
/// reported. Returns the number of these statuses, and the replayed node.
fn replay(pieces: &[Chunk], seen: &[Status]) -> (usize, raft::Node) {
    let mut node = pieces[0].node().unwrap().unwrap();
    let seen: Vec<_> = seen
        .iter()
        .filter(|status| status.input > node.last_input())
        .collect();
    let mut next = 0;
    for (now, step) in pieces.iter().flat_map(|chunk| chunk.steps().unwrap()) {
        let is_cut = matches!(step, Step::Cut(..));
        assert!(step.play(&mut node, now) || is_cut, "the replay refuses a step");
        while let Some(expected) = seen.get(next).filter(|status| status.input <= node.last_input()) {
            let status = node.status();
            if status == **expected {
                next += 1;
            } else {
                // Taking the outputs of a node can change its status. In the replay, this is a separate step,
                // so the status may be equal only after the next step.
                assert_eq!(status.input, expected.input, "{expected:#?}\n{status:#?}");
                break;
            }
        }
    }
    assert_eq!(next, seen.len(), "{:#?}\n{:#?}", seen.get(next), node.status());
    (next, node)
}

/// Checks that two replayed nodes have the same committed entries.
fn compare_logs(one: &raft::Node, other: &raft::Node) {
    let committed = one.commit_index().min(other.commit_index());
    for index in (1..=committed.0).map(raft::Index) {
        if let (Some(entry), Some(same)) = (one.log().get(index), other.log().get(index)) {
            assert!(entry == same, "entry {index} differs");
        }
    }
}

#[test]
fn replay_reproduces_every_status_that_a_busy_node_reported() {
    // The tape of node 3 is so small that it keeps only the latest steps.
    let mut cluster = Cluster::start(|id| if id == NodeId(3) { 1 } else { LARGE });
    let (stop, answered) = (Arc::default(), Arc::default());
    let clients = clients(&cluster, &stop, &answered);
    let has_answered = |count| {
        let end = answered.load(Ordering::Relaxed) + count;
        wait_for(|| (answered.load(Ordering::Relaxed) >= end).then_some(()));
    };
    has_answered(100);

    let restarted = if cluster.leader() == NodeId(1) {
        NodeId(2)
    } else {
        NodeId(1)
    };
    cluster.kill(restarted);
    has_answered(100);
    cluster.start_node(restarted, LARGE);
    has_answered(100);

    let paused = cluster.leader();
    cluster.node(paused).pause().wait().unwrap();
    cluster.leader();
    cluster.node(paused).resume().wait().unwrap();
    let settings = |config: &mut Config| config.heartbeat_interval = Micros::from_millis(40);
    cluster.node(paused).reconfigure(settings).wait().unwrap();
    has_answered(100);

    cluster.start_node(NodeId(4), LARGE);
    for step in [
        MembershipStep::AddLearner,
        MembershipStep::AddVoter,
        MembershipStep::Remove,
    ] {
        let change = Change::one(step(NodeId(4)));
        wait_for(|| {
            let leader = cluster.node(cluster.leader());
            let changed = leader.change_members(change.clone()).wait_for(LIMIT);
            matches!(
                changed,
                Ok(()) | Err(RequestError::Members(ChangeError::NothingChanges))
            )
            .then_some(())
        });
        has_answered(100);
    }
    wait_for(|| {
        let leader = cluster.leader();
        let next = NodeId(leader.0 % 3 + 1);
        cluster.node(leader).transfer_leadership(next).wait().ok()
    });
    has_answered(600);

    stop.store(true, Ordering::Relaxed);
    clients.into_iter().for_each(|client| client.join().unwrap());
    for id in [1, 2, 3, 4].map(NodeId) {
        cluster.kill(id);
    }
    let mut nodes = Vec::new();
    for (tape, seen) in &cluster.ended {
        let all = read_since(tape, At::ZERO);
        let has_forgotten = all[0].since > At::ZERO;
        assert_eq!(has_forgotten, tape.life().node == NodeId(3), "{tape:?}");
        let (statuses, node) = replay(&all, seen);
        assert!(statuses > 10, "only {statuses} statuses");
        assert!(node.halted().is_some());
        if let Some(part) = all.get(1) {
            let (fewer, same) = replay(&read_since(tape, part.since), seen);
            assert!(fewer < statuses);
            assert_eq!(same.status(), node.status());
        }
        nodes.push(node);
    }
    nodes.iter().for_each(|node| compare_logs(&nodes[0], node));
}

#[test]
fn tape_read_in_parts_contains_each_step_exactly_once() {
    let mut cluster = Cluster::start(|_| LARGE);
    let (stop, answered) = (Arc::default(), Arc::default());
    let clients = clients(&cluster, &stop, &answered);
    let node = cluster.node(NodeId(1)).clone();
    let (tape, mut all) = (node.tape().unwrap().clone(), Vec::new());
    let (mut place, mut complete) = (Place::default(), At::ZERO);
    while answered.load(Ordering::Relaxed) < 1_000 {
        let until = node.recorded_until();
        let (pieces, _) = tape.read_on(tape.read(place), usize::MAX);
        for (at, _) in pieces.iter().flat_map(|chunk| chunk.steps().unwrap()) {
            assert!(at >= complete, "a step of {at:?} came after {complete:?}");
        }
        assert_eq!(pieces.iter().any(|chunk| chunk.state.is_some()), all.is_empty());
        place = pieces.last().map_or(place, |chunk| chunk.next);
        all.extend(pieces);
        complete = until;
    }
    stop.store(true, Ordering::Relaxed);
    clients.into_iter().for_each(|client| client.join().unwrap());
    cluster.kill(NodeId(1));
    all.extend(tape.read_on(tape.read(place), usize::MAX).0);
    assert!(steps(&all) == steps(&read_since(&tape, At::ZERO)));
    let recorded: Vec<_> = all.iter().flat_map(|chunk| chunk.steps().unwrap()).collect();
    let commands = answered.load(Ordering::Relaxed);
    println!(
        "{} steps, {} bytes, {commands} commands",
        recorded.len(),
        tape.bytes()
    );
}

#[test]
fn node_sends_nothing_to_a_node_that_is_cut_off() {
    let cluster = Cluster::start(|_| LARGE);
    cluster.leader();
    for id in (1..=3).map(NodeId) {
        cluster.node(id).reconfigure(timeouts::steady).wait().unwrap();
    }
    let leader = cluster.leader();
    let other = NodeId(leader.0 % 3 + 1);
    let (sender, receiver) = (cluster.node(leader), cluster.node(other));
    receiver.reconfigure(timeouts::quick).wait().unwrap();
    sender.submit(b"first").wait().unwrap();
    sender.cut(other, true).wait().unwrap();
    // Messages that were sent before may still arrive.
    sleep(Duration::from_millis(50));
    let before = receiver.status().wait().unwrap().last;
    for _ in 0..20 {
        sender.submit(b"later").wait().unwrap();
    }
    sender.take_snapshot().wait().unwrap();
    sleep(Duration::from_millis(200));
    assert_eq!(receiver.status().wait().unwrap().last, before);
    let status = sender.status().wait().unwrap();
    assert_eq!(status.role, Role::Leader, "the receiver disturbed the cluster");
    sender.cut(other, false).wait().unwrap();
    wait_for(|| (receiver.status().wait().unwrap().commit >= status.commit).then_some(()));
    let tape = read_since(sender.tape().unwrap(), At::ZERO);
    let recorded = tape.iter().flat_map(|chunk| chunk.steps().unwrap());
    let cuts = recorded.filter_map(|(_, step)| match step {
        Step::Cut(to, cut) => Some((to, cut)),
        _ => None,
    });
    assert_eq!(cuts.collect::<Vec<_>>(), [(other, true), (other, false)]);
}

#[test]
fn entry_cache_of_a_node_with_a_tape_is_at_most_16_mib() {
    let node = |tape_bytes| {
        let mut options = Options::new(NodeId(1), [NodeId(1)]);
        options.tape_bytes = tape_bytes;
        let network = Local::new();
        Node::start(&options, Memory::new(), network.join(NodeId(1)), Bytes::default()).unwrap()
    };
    assert!(node(0).tape().is_none());
    let recorded = node(LARGE);
    for cache in [0, 1 << 30, 1_000] {
        let change = move |config: &mut Config| config.entry_cache_bytes_max = cache;
        recorded.reconfigure(change).wait().unwrap();
    }
    recorded.kill();
    assert_eq!(recorded.status().wait(), Err(RequestError::Stopped));
    let pieces = read_since(recorded.tape().unwrap(), At::ZERO);
    let limits = pieces[0]
        .steps()
        .unwrap()
        .into_iter()
        .filter_map(|(_, step)| match step {
            Step::Reconfigure(config) => Some(config.entry_cache_bytes_max),
            _ => None,
        });
    assert_eq!(limits.collect::<Vec<_>>(), [16 << 20, 16 << 20, 1_000]);
}

/// Compares a cluster without tapes with one that records tapes. In each round, 64 clients write to one
/// cluster for half a second, and then to the other. Neither cluster uses a disk or a network, so recording
/// takes a larger share of the time than in a real cluster.
#[test]
#[ignore = "measures for 20 seconds: use a fast build, and `--no-capture`"]
fn measure_cost_of_recording_a_tape() {
    let clusters = [0, 64 << 20].map(|tape_bytes| {
        let network = Local::new();
        let start = |id| {
            let mut options = Options::new(id, [1, 2, 3].map(NodeId));
            options.tape_bytes = tape_bytes;
            // Nodes with a tape have this limit anyway. Set it for the others too, so that only the tape
            // differs.
            options.config.entry_cache_bytes_max = 16 << 20;
            Node::start(&options, Memory::new(), network.join(id), Bytes::default()).unwrap()
        };
        let nodes = [1, 2, 3].map(NodeId).map(start);
        let leader = nodes[0].wait_for_leader(LIMIT).unwrap();
        (nodes[leader.0 as usize - 1].clone(), nodes)
    });
    let write = |node: &Node<Bytes>| {
        let (until, before) = (Instant::now() + Duration::from_millis(500), processor_time());
        let client = || {
            let mut count = 0_u32;
            while Instant::now() < until {
                count += u32::from(node.submit(&[7; 140]).wait().is_ok());
            }
            count
        };
        let count: u32 = thread::scope(|scope| {
            let clients: Vec<_> = (0..64).map(|_| scope.spawn(client)).collect();
            clients.into_iter().map(|client| client.join().unwrap()).sum()
        });
        (f64::from(count), processor_time() - before)
    };
    let (mut ratios, mut costs) = (Vec::new(), [(0.0, 0.0); 2]);
    for round in 0..40 {
        let first = round % 2;
        let mut counts = [0.0; 2];
        for tape in [first, 1 - first] {
            let (count, time) = write(&clusters[tape].0);
            counts[tape] = count;
            costs[tape] = (costs[tape].0 + count, costs[tape].1 + time);
        }
        ratios.push(counts[1] / counts[0]);
    }
    ratios.sort_by(f64::total_cmp);
    let [without, with] = costs.map(|(count, time)| time / count * 1e6);
    println!(
        "throughput with a tape: {:.3} of that without",
        ratios[ratios.len() / 2]
    );
    println!("processor time for a write: {without:.2} µs without a tape, {with:.2} µs with one");
    for node in &clusters[1].1 {
        let pieces = read_since(node.tape().unwrap(), At::ZERO);
        let (bytes, steps) = pieces.iter().fold((0, 0), |(bytes, steps), chunk| {
            (bytes + chunk.steps.len(), steps + chunk.steps().unwrap().len())
        });
        println!(
            "node {}: {steps} steps with {} bytes each",
            node.id(),
            bytes / steps
        );
    }
}

/// The processor time of this process in seconds, on Linux.
fn processor_time() -> f64 {
    let text = std::fs::read_to_string("/proc/self/stat").unwrap_or_default();
    // The 12th and 13th fields after the process name are the user time and the system time, in hundredths of
    // a second.
    let fields = text.rsplit(')').next().unwrap_or_default().split_whitespace();
    let ticks = fields
        .skip(11)
        .take(2)
        .filter_map(|field| field.parse::<f64>().ok());
    ticks.sum::<f64>() / 100.0
}

#[cfg(feature = "server")]
mod http {
    use super::{LARGE, LIMIT, Local, Memory, replay};
    use raft::{NodeId, Role};
    use raft_node::server::{Feed, Server, Settings};
    use raft_node::{Node, Options};
    use raft_tape::Chunk;
    use std::io::{Read, Write};
    use std::net::TcpStream;
    use std::sync::Arc;
    use std::time::{SystemTime, UNIX_EPOCH};

    fn start(tape_bytes: usize, faults: bool) -> (Node<raft_node::kv::KeyValue>, Server) {
        let (feed, network) = (Arc::new(Feed::default()), Local::new());
        // A cluster with one voter, which can commit commands alone. One test adds node 2 as a learner, but
        // never starts this node.
        let mut options = Options::new(NodeId(1), [NodeId(1)]);
        options.tape_bytes = tape_bytes;
        let node = Node::start(&options, Memory::new(), network.join(NodeId(1)), feed.store()).unwrap();
        node.wait_for_leader(LIMIT).unwrap();
        let mut settings = Settings::default();
        settings.http = Some("127.0.0.1:0".into());
        settings.password = Some("secret".into());
        settings.faults = faults;
        let server = Server::start(node.clone(), feed, settings).unwrap();
        (node, server)
    }

    /// Sends JSON, and returns the head and the body of the answer.
    fn post(server: &Server, path: &str, password: &str, body: &str) -> (String, Vec<u8>) {
        let address = server.http().unwrap();
        let mut stream = TcpStream::connect(address).unwrap();
        stream.set_read_timeout(Some(LIMIT)).unwrap();
        let length = body.len();
        write!(
            stream,
            "POST {path} HTTP/1.1\r\nHost: {address}\r\nAuthorization: Bearer {password}\r\nContent-Type: application/json\r\n\
             Connection: close\r\nContent-Length: {length}\r\n\r\n{body}"
        )
        .unwrap();
        let mut answer = Vec::new();
        stream.read_to_end(&mut answer).unwrap();
        let end = answer.windows(4).position(|bytes| bytes == b"\r\n\r\n").unwrap();
        (
            String::from_utf8(answer[..end].to_vec()).unwrap(),
            answer[end + 4..].to_vec(),
        )
    }

    fn status_of(answer: &(String, Vec<u8>)) -> (&str, String) {
        let status = answer.0.split(' ').nth(1).unwrap();
        (status, String::from_utf8_lossy(&answer.1).into_owned())
    }

    fn micros() -> u64 {
        u64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_micros()).unwrap()
    }

    #[test]
    fn tape_can_be_read_in_several_http_requests() {
        let (node, server) = start(LARGE, false);
        let earlier = micros();
        let (head, body) = post(&server, "/v1/tape", "secret", r#"{"seconds": 60}"#);
        let now = head
            .lines()
            .find_map(|line| line.strip_prefix("x-now: "))
            .unwrap();
        let now: u64 = now.parse().unwrap();
        // Allow a difference of ten seconds, because the clock of the machine may be corrected during the
        // test.
        assert!(now.abs_diff(earlier) < 10_000_000, "{now} {earlier}");
        assert!(head.contains("x-more: false"), "{head}");
        let pieces = Chunk::decode_all(&body).unwrap();
        assert_eq!(replay(&pieces, &[]).1.role(), Role::Leader);

        node.submit(b"unknown command").wait().unwrap();
        let place = pieces.last().unwrap().next;
        let next = format!(
            r#"{{"after": {{"run": {}, "part": {}, "byte": {}}}}}"#,
            place.run, place.part, place.byte
        );
        let (_, body) = post(&server, "/v1/tape", "secret", &next);
        let more = Chunk::decode_all(&body).unwrap();
        assert!(more[0].state.is_none() && !more[0].steps.is_empty());
        let last = node.status().wait().unwrap().last;
        let (_, body) = post(&server, "/v1/tape", "secret", &next);
        let all = [pieces, Chunk::decode_all(&body).unwrap()].concat();
        assert!(replay(&all, &[]).1.log().last() >= last);
    }

    #[test]
    fn http_error_explains_why_a_tape_or_cut_request_is_refused() {
        let (_node, server) = start(0, false);
        let refused = post(&server, "/v1/tape", "secret", r#"{"seconds": 60}"#);
        let (status, text) = status_of(&refused);
        assert!(
            status == "404" && text.contains("set the size of its tape"),
            "{text}"
        );
        let refused = post(&server, "/v1/tape", "wrong", r#"{"seconds": 60}"#);
        assert_eq!(status_of(&refused).0, "401");
        let refused = post(&server, "/v1/tape", "secret", r#"{"minutes": 1}"#);
        let (status, text) = status_of(&refused);
        assert!(status == "422" && text.contains("`after` or `seconds`"), "{text}");
        let refused = post(&server, "/v1/cut", "secret", r#"{"to": 2, "cut": true}"#);
        let (status, text) = status_of(&refused);
        assert!(status == "403" && text.contains("allow faults"), "{text}");
    }

    #[test]
    fn http_request_can_cut_links_only_to_other_members() {
        let (_node, server) = start(LARGE, true);
        for (body, expected) in [
            (r#"{"to": 1, "cut": true}"#, "409"),
            (r#"{"to": 9, "cut": true}"#, "409"),
            (r#"{"to": 9, "cut": false}"#, "204"),
        ] {
            let answer = post(&server, "/v1/cut", "secret", body);
            assert_eq!(status_of(&answer).0, expected, "{body}");
        }
        let (_, body) = post(
            &server,
            "/v1/members",
            "secret",
            r#"{"add": 2, "address": "nowhere"}"#,
        );
        assert!(body.is_empty(), "{}", String::from_utf8_lossy(&body));
        let answer = post(&server, "/v1/cut", "secret", r#"{"to": 2, "cut": true}"#);
        assert_eq!(status_of(&answer).0, "204");
    }
}
