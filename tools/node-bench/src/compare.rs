//! Measures every system in each round, and prints a table that compares them.

use crate::Error;
use crate::child::ChildProcess;
use crate::client::VALUE_BYTES;
use crate::system::{Kind, System};
use crate::workload::{Action, KEYS, Measurement, Workload};
use std::path::Path;
use std::time::Duration;

const CLIENTS: usize = 256;
const WARM_UP: Duration = Duration::from_millis(500);
/// The time for which a system is measured without interruption.
const TIME_SLICE: Duration = Duration::from_millis(400);
const WRITES_MAX: u64 = 100_000;
/// Reads need keys that exist, and etcd would take long to write more.
const READ_KEYS: u64 = 10_240;
const SYSTEMS: [Kind; 5] = [
    Kind::Floor,
    Kind::ReplicatedFloor,
    Kind::Redis,
    Kind::Raftarium,
    Kind::Etcd,
];

/// A row in the table of further rates.
struct Load {
    name: &'static str,
    action: Action,
    keys: u64,
    clients: usize,
    pipeline_depth: u64,
    is_at_follower: bool,
}

const PIPELINED: Load = Load {
    name: "pipelined writes",
    action: Action::Write,
    keys: KEYS,
    clients: 4,
    pipeline_depth: 64,
    is_at_follower: false,
};
const LOADS: [Load; 5] = [
    Load {
        name: "reads of 256 clients",
        action: Action::Read,
        keys: READ_KEYS,
        clients: CLIENTS,
        pipeline_depth: 1,
        ..PIPELINED
    },
    Load {
        name: "pipelined reads",
        action: Action::Read,
        keys: READ_KEYS,
        ..PIPELINED
    },
    PIPELINED,
    Load {
        name: "scripts on one key, 30 clients at a follower",
        action: Action::Script,
        keys: 1,
        clients: 30,
        pipeline_depth: 1,
        is_at_follower: true,
    },
    Load {
        name: "pipelined scripts on different keys",
        action: Action::Script,
        ..PIPELINED
    },
];

/// The results of a system in one round.
#[derive(Clone, Copy, Debug, Default)]
struct Result {
    /// Median latency of a write with one client, in milliseconds.
    latency: f64,
    latency_99: f64,
    /// Writes per second with many clients.
    rate: f64,
    /// Processor time of the servers per write with many clients, in microseconds.
    cpu: f64,
    /// Number of times that the servers' threads waited per write, with one client.
    waits: f64,
    /// Requests per second for each of [`LOADS`]. etcd has only the first.
    rates: [f64; LOADS.len()],
}

pub(crate) fn run(raftarium: &Path, directory: &Path, rounds: usize) -> std::result::Result<(), Error> {
    let programs = SYSTEMS.map(|kind| (kind, raftarium));
    print(&measure(&programs, directory, rounds)?);
    Ok(())
}

/// Compares several builds of our nodes with each other, and with Redis.
pub(crate) fn builds(directory: &Path, rounds: usize, programs: &[&str]) -> std::result::Result<(), Error> {
    let nodes = programs
        .iter()
        .map(|program| (Kind::Raftarium, Path::new(*program)));
    let systems: Vec<_> = nodes.chain([(Kind::Redis, directory)]).collect();
    let results = measure(&systems, directory, rounds)?;
    println!("Median, range of the middle half of the rounds, and median ratio to Redis:\n");
    println!(
        "| | {} | Redis |\n|---|{}",
        programs.join(" | "),
        "---:|".repeat(systems.len())
    );
    let row = |name: &str, value: &dyn Fn(&Result) -> f64| {
        print!("| {name} |");
        for position in 0..systems.len() {
            let mut values: Vec<_> = results.iter().map(|round| value(&round[position])).collect();
            values.sort_by(f64::total_cmp);
            let [low, middle, high] = [1, 2, 3].map(|quarter| values[values.len() * quarter / 4]);
            let ratio = median(
                results
                    .iter()
                    .map(|round| value(&round[position]) / value(&round[programs.len()])),
            );
            print!(" {middle:.0} ({low:.0} to {high:.0}), {ratio:.2} |");
        }
        println!();
    };
    row("1 client: µs for a write", &|result| result.latency * 1_000.0);
    row("1 client: waits for a write", &|result| result.waits);
    row("writes of 256 clients", &|result| result.rate);
    row("µs of processor time for a write", &|result| result.cpu);
    for (position, load) in LOADS.iter().enumerate() {
        row(load.name, &|result| result.rates[position]);
    }
    Ok(())
}

/// Starts all systems, and measures each of them in every round. Returns the results of each round.
fn measure(
    systems: &[(Kind, &Path)],
    directory: &Path,
    rounds: usize,
) -> std::result::Result<Vec<Vec<Result>>, Error> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(async {
        let mut running = Vec::new();
        for (kind, raftarium) in systems {
            let system = System::start(*kind, raftarium, directory).await?;
            load(&system, 1, WARM_UP).await?;
            if !is_floor(*kind) {
                let every_key = Workload {
                    action: Action::Write,
                    keys: READ_KEYS,
                    limit: Duration::MAX,
                    requests: READ_KEYS,
                    pipeline_depth: 1,
                };
                every_key.run(system.clients(CLIENTS).await?).await?;
            }
            running.push(system);
        }
        let mut results = Vec::new();
        for round in 0..rounds {
            let mut round_results = vec![Result::default(); running.len()];
            // Other programs can slow down the machine at any time. So each round measures all systems within
            // a short time, and starts with a different system.
            for clients in [1, CLIENTS] {
                for turn in 0..running.len() {
                    let position = (turn + round) % running.len();
                    let (system, result) = (&running[position], &mut round_results[position]);
                    if clients == 1 {
                        measure_latency(system, result).await?;
                    } else if !is_floor(system.kind) {
                        measure_rate(system, result).await?;
                        measure_loads(system, result).await?;
                    }
                }
            }
            results.push(round_results);
        }
        Ok(results)
    })
}

/// Returns whether the system is one of the minimal servers, which accept only one client.
const fn is_floor(kind: Kind) -> bool {
    matches!(kind, Kind::Floor | Kind::ReplicatedFloor)
}

async fn load(system: &System, clients: usize, limit: Duration) -> std::result::Result<Measurement, Error> {
    let workload = Workload {
        limit,
        action: Action::Write,
        keys: KEYS,
        requests: WRITES_MAX,
        pipeline_depth: 1,
    };
    workload.run(system.clients(clients).await?).await
}

async fn measure_latency(system: &System, result: &mut Result) -> std::result::Result<(), Error> {
    let waits = total(system, ChildProcess::waits);
    let measured = load(system, 1, TIME_SLICE).await?;
    let millis = |percent| measured.latency(percent).as_secs_f64() * 1_000.0;
    (result.latency, result.latency_99) = (millis(50), millis(99));
    result.waits = (total(system, ChildProcess::waits) - waits) / measured.requests as f64;
    Ok(())
}

async fn measure_rate(system: &System, result: &mut Result) -> std::result::Result<(), Error> {
    let cpu = total(system, ChildProcess::cpu_time);
    let measured = load(system, CLIENTS, TIME_SLICE).await?;
    result.rate = measured.per_second();
    let cpu = total(system, ChildProcess::cpu_time) - cpu;
    result.cpu = cpu * 10_000.0 / measured.requests as f64;
    Ok(())
}

async fn measure_loads(system: &System, result: &mut Result) -> std::result::Result<(), Error> {
    let count = if system.kind == Kind::Etcd { 1 } else { LOADS.len() };
    for (load, rate) in LOADS.iter().zip(&mut result.rates).take(count) {
        if load.action == Action::Script {
            system.load_script().await?;
        }
        let clients = if load.is_at_follower {
            system.follower_clients(load.clients).await?
        } else {
            system.clients(load.clients).await?
        };
        let workload = Workload {
            action: load.action,
            keys: load.keys,
            limit: TIME_SLICE,
            requests: u64::from(u32::MAX),
            pipeline_depth: load.pipeline_depth,
        };
        *rate = workload.run(clients).await?.per_second();
    }
    Ok(())
}

/// Returns the sum of a value over all processes of a system.
fn total(system: &System, value: fn(&ChildProcess) -> u64) -> f64 {
    system.processes.iter().map(value).sum::<u64>() as f64
}

pub(crate) fn median(values: impl Iterator<Item = f64>) -> f64 {
    let mut values: Vec<_> = values.collect();
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

fn print(rounds: &[Vec<Result>]) {
    let position_of = |kind| SYSTEMS.iter().position(|other| *other == kind).unwrap_or(0);
    let [floor, redis, ours, etcd] = [Kind::Floor, Kind::Redis, Kind::Raftarium, Kind::Etcd].map(position_of);
    let replicated = position_of(Kind::ReplicatedFloor);
    // Ratios between systems are calculated for each round, because other programs may have slowed down the
    // machine in some rounds. The table shows the median ratio.
    let median = |value: &dyn Fn(&Vec<Result>) -> f64| median(rounds.iter().map(value));
    println!(
        "\nMedians of {} rounds, values of {VALUE_BYTES} bytes:\n",
        rounds.len()
    );
    println!(
        "| | 1 client, median | 99 % | ratio to the floor | {CLIENTS} clients | ratio to etcd | ratio to Redis | processor time for a write |"
    );
    println!("|---|---:|---:|---:|---:|---:|---:|---:|");
    let names = [
        "one sync and one round trip",
        "the same, copied to a majority of three",
        "Redis, one synced server",
        "Raftarium, three nodes",
        "etcd, three nodes",
    ];
    for (system, name) in names.iter().enumerate() {
        let latency = median(&|round| round[system].latency);
        let latency_99 = median(&|round| round[system].latency_99);
        let to_floor = median(&|round| round[system].latency / round[floor].latency);
        print!("| {name} | {latency:.2} ms | {latency_99:.2} ms | {to_floor:.2} |");
        if is_floor(SYSTEMS[system]) {
            println!(" | | | |");
            continue;
        }
        let rate = median(&|round| round[system].rate);
        let to_etcd = median(&|round| round[system].rate / round[etcd].rate);
        let to_redis = median(&|round| round[system].rate / round[redis].rate);
        let cpu = median(&|round| round[system].cpu);
        println!(" {rate:.0}/s | {to_etcd:.2} | {to_redis:.2} | {cpu:.0} µs |");
    }
    let to_floor = median(&|round| round[ours].latency / round[replicated].latency);
    println!("\nOne write takes {to_floor:.2} times as long as on three bare servers.\n");
    println!("| per second | Raftarium | Redis | etcd | ratio to Redis |\n|---|---:|---:|---:|---:|");
    for (position, Load { name, .. }) in LOADS.iter().enumerate() {
        let rate = |result: &Result| result.rates[position];
        let ratio = median(&|round| rate(&round[ours]) / rate(&round[redis]));
        let [ours, redis, etcd] = [ours, redis, etcd].map(|system| median(&|round| rate(&round[system])));
        let etcd = if etcd > 0.0 {
            format!("{etcd:.0}")
        } else {
            String::new()
        };
        println!("| {name} | {ours:.0} | {redis:.0} | {etcd} | {ratio:.2} |");
    }
}
