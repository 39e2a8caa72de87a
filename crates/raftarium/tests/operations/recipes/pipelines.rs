//! Tests that no library silently repeats a pipeline at a stop or a transfer.

use super::outages::{Fault, Outage};
use super::{Client, Library, MACHINE, outage_count};
use crate::Cluster;
use raft_node::raft::random::mix;
use std::thread;
use std::time::Duration;

/// Each kind of maintenance, with short and long pipelines, with and without reads.
const COMBINATIONS: u64 = 12;
const SHORT_COMMANDS_MAX: usize = 40;
const LONG_COMMANDS_MAX: usize = 5_000;
/// Each read between two writes costs a commit, and node-redis gets the time of four.
const READS_MAX: usize = 2;

/// The programs print `is` and the counter after each pipeline, or `error` and the message.
const PYTHON: &str = "
while True:
    pipeline = r.pipeline(transaction=False)
    for number in range(1, INCREMENTS + 1):
        pipeline.incr('KEY')
        if number % READ_AFTER == 0:
            pipeline.ttl('KEY')
    try:
        print('is', max(pipeline.execute()))
    except exceptions.RedisError as error:
        print('error', repr(error))
    time.sleep(0.001)
";

const JAVASCRIPT: &str = "
for (;;) {
  const pipeline = begin();
  for (let number = 1; number <= INCREMENTS; number++) {
    pipeline.incr('KEY');
    if (number % READ_AFTER === 0) pipeline.ttl('KEY');
  }
  await run(pipeline).then(
    (replies) => console.log(`is ${Math.max(...replies)}`),
    (error) => console.log(`error ${error.message}`),
  );
  await new Promise((resolve) => setTimeout(resolve, 1));
}
";

const IOREDIS: &str = "
const begin = () => redis.pipeline();
const run = async (pipeline) => (await pipeline.exec()).map(([error, reply]) => {
  if (error) throw error;
  return reply;
});";

const NODE_REDIS: &str = "
const begin = () => redis.multi();
const run = (pipeline) => pipeline.execAsPipeline();";

#[derive(Debug)]
struct Round {
    outage: Outage,
    increments: usize,
    /// The number of increments before each read.
    read_after: usize,
    /// The time between the clients' first answers and the outage.
    delay: Duration,
}

impl Round {
    fn seeded(seed: u64) -> Self {
        let draw = |salt, count: usize| usize::try_from(mix(seed, salt) % count as u64).unwrap();
        let is_short = seed.is_multiple_of(2);
        let has_reads = seed % 4 < 2;
        let increments = if is_short {
            2 + draw(1, SHORT_COMMANDS_MAX - 1)
        } else {
            LONG_COMMANDS_MAX - READS_MAX - draw(1, LONG_COMMANDS_MAX - SHORT_COMMANDS_MAX)
        };
        Self {
            outage: Outage {
                library: Library::RedisPy,
                fault: if seed % 3 == 2 {
                    Fault::Transfer
                } else {
                    Fault::Stop
                },
                node: 1,
                is_leader: seed % 3 != 1,
                length: None,
                sync_ms: [0, 2, 20][draw(2, 3)],
            },
            increments,
            read_after: if has_reads {
                increments.div_ceil(READS_MAX)
            } else {
                increments + 1
            },
            delay: Duration::from_millis(draw(3, 500) as u64),
        }
    }

    fn start_clients(&self, cluster: &Cluster) -> [(&'static str, Client); 4] {
        let plain = format!("r = Redis('127.0.0.1', {})", cluster.ports[0][1]);
        [
            ("plain", Library::RedisPy, plain + PYTHON),
            ("redis-py", Library::RedisPy, PYTHON.to_owned()),
            ("ioredis", Library::Ioredis, format!("{IOREDIS}{JAVASCRIPT}")),
            (
                "node-redis",
                Library::NodeRedis,
                format!("{NODE_REDIS}{JAVASCRIPT}"),
            ),
        ]
        .map(|(name, library, program)| {
            let program = program
                .replace("INCREMENTS", &self.increments.to_string())
                .replace("READ_AFTER", &self.read_after.to_string())
                .replace("KEY", name);
            (name, Client::start(cluster, name, library, &program))
        })
    }

    /// The guide warns of this: node-redis leaves a long pipeline as soon as the sentinels name another node.
    fn may_repeat(&self, name: &str) -> bool {
        name == "node-redis" && self.increments > SHORT_COMMANDS_MAX
    }

    /// Returns the number of increments that neither a pipeline nor an error explains.
    fn repeated_increments(&self, client: &Client) -> usize {
        let mut repeated = 0;
        let mut expected_max = 0;
        for line in client.lines("") {
            expected_max += self.increments;
            if let Some(counter) = line.strip_prefix("is ") {
                let counter: usize = counter.parse().unwrap();
                repeated += counter.saturating_sub(expected_max);
                expected_max = counter;
            }
        }
        repeated
    }

    /// Returns the clients that have been harmed.
    fn run(&self, name: &str) -> Vec<&'static str> {
        let mut cluster = self.outage.configure(name);
        (1..=3).for_each(|node| self.outage.start_node(&mut cluster, node));
        cluster.wait_until_ready();
        cluster.make_leader(self.outage.leader());
        let mut clients = self.start_clients(&cluster);
        for (name, client) in &mut clients {
            client.wait_for_more_lines(&cluster, "is ", 1, &format!("{name} to start"));
        }
        thread::sleep(self.delay);
        self.outage.set(&mut cluster, None, true);
        self.outage.set(&mut cluster, None, false);
        let mut harmed = Vec::new();
        for (name, client) in &mut clients {
            client.wait_for_more_lines(&cluster, "is ", 2, &format!("{name} to carry on"));
            let repeated = self.repeated_increments(client);
            let errors = client.lines("error ");
            eprintln!(
                "  {name}: {repeated} repeated, {} errors: {:.90?}",
                errors.len(),
                errors.first()
            );
            let is_cut = errors
                .iter()
                .any(|error| error.to_uppercase().contains("TRYAGAIN"));
            if repeated > 0 && !self.may_repeat(name) || is_cut && self.increments <= SHORT_COMMANDS_MAX {
                harmed.push(*name);
            }
        }
        harmed
    }
}

/// `RAFTARIUM_OUTAGES` can raise the number of rounds.
#[test]
#[ignore = "needs Python with redis-py, Node.js and `npm ci`"]
fn pipeline_at_a_stop_or_a_transfer_runs_once_or_raises_an_error() {
    let _alone = MACHINE.lock();
    let mut failed = Vec::new();
    for seed in 0..outage_count(0).max(COMBINATIONS) {
        let round = Round::seeded(seed);
        eprintln!("seed {seed}: {round:?}");
        let harmed = round.run(&format!("pipelines-{seed}"));
        failed.extend(harmed.into_iter().map(|name| (seed, name)));
    }
    assert!(failed.is_empty(), "seeds and their harmed clients: {failed:?}");
}
