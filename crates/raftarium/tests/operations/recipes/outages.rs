//! Tests that nothing which a client has given up during an outage lands when the outage ends.

use super::{Client, Library, recipe};
use crate::{Cluster, STABLE_TIMEOUT, agent, redis};
use raft_node::raft::draw::mix;
use rustix::process::{Pid, Signal, kill_process};
use std::io::{BufRead, BufReader};
use std::process::Child;
use std::thread;
use std::time::Duration;

/// A node retries a write for five seconds.
const RETRIES_END: Duration = Duration::from_millis(5_200);
const OUTAGES_AT_ONCE: u64 = 3;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Fault {
    /// Leaves the node's connections open, as a power failure does.
    Freeze,
    /// Between the node and the other nodes.
    Cut,
}

/// An outage of node 1. That is the worst case: the clients also lose the sentinel that they ask first.
#[derive(Clone, Copy, Debug)]
struct Outage {
    library: Library,
    fault: Fault,
    is_leader: bool,
    /// Without a length, it ends when the clients have carried on at another node.
    length: Option<Duration>,
}

/// Returns a program that sets a key to ever higher values, and prints each.
fn writer(library: Library) -> String {
    let program = match library {
        Library::RedisPy => {
            "
for value in range(10**9):
    call('SET', 'rising', value)
    print(value)
    time.sleep(0.01)"
        }
        Library::Ioredis | Library::NodeRedis => {
            "
for (let value = 0; ; value++) {
  await call('SET', 'rising', `${value}`);
  console.log(`${value}`);
  await sleep(10);
}"
        }
    };
    define_call(library) + program
}

/// Returns a program that takes the lock with the guide's scripts, and prints its token and who holds the lock a moment
/// later. Against the guide's advice it keeps its owner name, so that only the nodes protect it from a late release.
fn worker(library: Library, owner: &str) -> String {
    let script = |name: &str| {
        let (_, rest) = recipe("register_script")
            .split_once(&format!("{name} = "))
            .unwrap();
        rest.split("\"\"\"").nth(1).unwrap()
    };
    let acquire = format!(
        "'EVAL', {:?}, '2', 'lock', 'token', '{owner}', '600000'",
        script("acquire")
    );
    let release = format!("'EVAL', {:?}, '1', 'lock', '{owner}'", script("release"));
    let program = match library {
        Library::RedisPy => format!(
            "
while True:
    if token := call({acquire}):
        time.sleep(0.03)
        print(token, (call('GET', 'lock') or b'nobody').decode())
        call({release})
    time.sleep(0.02)"
        ),
        Library::Ioredis | Library::NodeRedis => format!(
            "
for (;;) {{
  const token = await call({acquire});
  if (token) {{
    await sleep(30);
    console.log(`${{token}} ${{await call('GET', 'lock')}}`);
    await call({release});
  }}
  await sleep(20);
}}"
        ),
    };
    define_call(library) + &program
}

/// Defines `call`, which repeats a command until its outcome is known.
fn define_call(library: Library) -> String {
    let send = match library {
        Library::RedisPy => {
            return "
def call(*words):
    while True:
        try:
            return r.execute_command(*words)
        except exceptions.ResponseError as error:
            if not str(error).startswith('UNKNOWN'):
                raise"
                .to_owned();
        }
        Library::Ioredis => "redis.call(...words)",
        Library::NodeRedis => "redis.sendCommand(false, words)",
    };
    format!(
        "
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
async function call(...words) {{
  for (;; await sleep(10)) {{
    try {{
      return await {send};
    }} catch (error) {{
      if (!/^(TRYAGAIN|UNKNOWN) /.test(error.message)) throw error;
    }}
  }}
}}"
    )
}

fn signal(process: &Child, signal: Signal) {
    kill_process(Pid::from_child(process), signal).unwrap();
}

impl Outage {
    fn start_cluster(self, name: &str) -> Cluster {
        let mut cluster = Cluster::configured(name, 3, "");
        // The clients must have left a leader that is cut off before it stops retrying their writes.
        cluster.edit_config(|text| text.replace(STABLE_TIMEOUT, "election_timeout_ms = 500"));
        // A node whose file lacks the leader's address names itself, so clients stay at this follower.
        let leader_address = format!("redis = \"127.0.0.1:{}\"\n", cluster.ports[1][1]);
        cluster.copy_config("follower.toml", |text| text.replace(&leader_address, ""));
        for node in 1..=3 {
            let is_follower = node == 1 && !self.is_leader;
            let file = if is_follower {
                "follower.toml"
            } else {
                "cluster.toml"
            };
            cluster.start_node_with_options(node, file, "--faults");
        }
        cluster.wait_until_ready();
        cluster.make_leader(if self.is_leader { 1 } else { 2 });
        cluster
    }

    fn begin(self, cluster: &Cluster, clients: &[Client]) {
        // A write that a follower has forwarded, but not yet sent, may land late.
        let may_land_late = self.fault == Fault::Freeze && !self.is_leader;
        if self.length.is_some() && !may_land_late {
            return self.set(cluster, true);
        }
        // Begin between two writes, so that the next one waits in the node.
        (clients.iter()).for_each(|client| signal(&client.process, Signal::STOP));
        for _ in 0..5 {
            redis(cluster.ports[0][1], "EVAL return(redis.call('INCR','other')) 0");
        }
        self.set(cluster, true);
        (clients.iter()).for_each(|client| signal(&client.process, Signal::CONT));
    }

    fn set(self, cluster: &Cluster, is_on: bool) {
        if self.fault == Fault::Freeze {
            let node = cluster.running[0].as_ref().unwrap();
            return signal(node, if is_on { Signal::STOP } else { Signal::CONT });
        }
        for (from, to) in [(1, 2), (2, 1), (1, 3), (3, 1)] {
            let url = format!("http://127.0.0.1:{}/v1/cut", cluster.ports[from - 1][2]);
            let request = agent().post(url).content_type("application/json");
            let answer = request.send(format!(r#"{{"to": {to}, "cut": {is_on}}}"#));
            assert_eq!(answer.unwrap().status(), 204);
        }
    }

    fn assert_harmless(self, name: &str) {
        let (cluster, library) = (self.start_cluster(name), self.library);
        let url = format!("http://127.0.0.1:{}/v1/watch?prefix=rising", cluster.ports[2][2]);
        let watch = agent().get(url).call().unwrap().into_body().into_reader();
        let history = thread::spawn(|| values_until_end(BufReader::new(watch)));
        let mut clients = [
            Client::start(&cluster, "writer", library, &writer(library)),
            Client::start(&cluster, "a", library, &worker(library, "a")),
            Client::start(&cluster, "b", library, &worker(library, "b")),
        ];
        let wait_for_progress = |clients: &mut [Client], what| {
            (clients.iter_mut()).for_each(|client| client.wait_for_more_lines(&cluster, 3, what));
        };
        wait_for_progress(&mut clients, "the clients to start");
        self.begin(&cluster, &clients);
        match self.length {
            Some(length) => thread::sleep(length),
            // The node must still be retrying the writer's value when the cut heals.
            None if self.fault == Fault::Cut => {
                wait_for_progress(&mut clients[..1], "the writer to carry on");
            }
            None => wait_for_progress(&mut clients, "the clients to carry on"),
        }
        self.set(&cluster, false);
        thread::sleep(RETRIES_END);
        wait_for_progress(&mut clients, "the clients to work after the outage");

        for (client, owner) in clients[1..].iter().zip(["a", "b"]) {
            let mut last = 0;
            for line in client.lines() {
                let (token, holder) = line.split_once(' ').unwrap();
                assert_eq!(holder, owner, "the lock of token {token} was lost: {self:?}");
                let token: u64 = token.parse().unwrap();
                assert!(token > last, "token {token} follows {last}: {self:?}");
                last = token;
            }
        }
        let acknowledged = clients[0].lines().len();
        drop(clients);
        cluster.wait_for("the last write", || cluster.ask(3, "set rising end").is_some());
        let values = history.join().unwrap();
        assert!(values.len() >= acknowledged, "the watch has missed values");
        let fall = values.windows(2).find(|pair| pair[0] > pair[1]);
        assert_eq!(fall, None, "an old value is back: {self:?}");
    }
}

/// Returns the values in the events of a watch, up to the value `end`.
fn values_until_end(watch: impl BufRead) -> Vec<u64> {
    let mut values = Vec::new();
    for line in watch.lines().map(Result::unwrap) {
        match line
            .split_once(r#""value":""#)
            .and_then(|(_, rest)| rest.split_once('"'))
        {
            Some(("end", _)) => return values,
            Some((value, _)) => values.push(value.parse().unwrap()),
            None => {}
        }
    }
    panic!("the watch has ended");
}

fn assert_leader_outage_harmless(library: Library, fault: Fault) {
    let outage = Outage {
        library,
        fault,
        is_leader: true,
        length: None,
    };
    outage.assert_harmless(&format!("{library:?}-{fault:?}"));
}

#[test]
#[ignore = "needs Python with redis-py"]
fn redis_py_leaves_no_late_write_at_a_leader_that_is_cut_off() {
    assert_leader_outage_harmless(Library::RedisPy, Fault::Cut);
}

#[test]
#[ignore = "needs Python with redis-py"]
fn redis_py_leaves_no_late_write_at_a_frozen_leader() {
    assert_leader_outage_harmless(Library::RedisPy, Fault::Freeze);
}

#[test]
#[ignore = "needs Node.js and `npm ci`"]
fn ioredis_leaves_no_late_write_at_a_leader_that_is_cut_off() {
    assert_leader_outage_harmless(Library::Ioredis, Fault::Cut);
}

#[test]
#[ignore = "needs Node.js and `npm ci`"]
fn ioredis_leaves_no_late_write_at_a_frozen_leader() {
    assert_leader_outage_harmless(Library::Ioredis, Fault::Freeze);
}

#[test]
#[ignore = "needs Node.js and `npm ci`"]
fn node_redis_leaves_no_late_write_at_a_leader_that_is_cut_off() {
    assert_leader_outage_harmless(Library::NodeRedis, Fault::Cut);
}

#[test]
#[ignore = "needs Node.js and `npm ci`"]
fn node_redis_leaves_no_late_write_at_a_frozen_leader() {
    assert_leader_outage_harmless(Library::NodeRedis, Fault::Freeze);
}

fn seeded(seed: u64) -> Outage {
    let draw = |salt, count| mix(seed, salt) % count;
    Outage {
        library: match seed % 3 {
            0 => Library::RedisPy,
            1 => Library::Ioredis,
            _ => Library::NodeRedis,
        },
        fault: if draw(1, 2) == 0 {
            Fault::Freeze
        } else {
            Fault::Cut
        },
        is_leader: draw(2, 2) == 0,
        length: Some(Duration::from_millis(draw(3, 8_001))),
    }
}

/// `RAFTARIUM_OUTAGES` sets their number.
#[test]
#[ignore = "needs Python with redis-py, Node.js and `npm ci`"]
fn seeded_outages_put_no_old_value_back_and_take_no_lock_away() {
    let count = std::env::var("RAFTARIUM_OUTAGES").map_or(OUTAGES_AT_ONCE, |count| count.parse().unwrap());
    let fails = |seed: &u64| {
        eprintln!("seed {seed}: {:?}", seeded(*seed));
        std::panic::catch_unwind(|| seeded(*seed).assert_harmless(&format!("outage-{seed}"))).is_err()
    };
    let failed: Vec<u64> = thread::scope(|scope| {
        let seeds = |first| (0..count).filter(move |seed| seed % OUTAGES_AT_ONCE == first);
        let threads: Vec<_> = (0..OUTAGES_AT_ONCE)
            .map(|first| scope.spawn(move || seeds(first).filter(fails).collect::<Vec<_>>()))
            .collect();
        (threads.into_iter().flat_map(|thread| thread.join().unwrap())).collect()
    });
    assert_eq!(failed, [0; 0], "these seeds have failed");
}
