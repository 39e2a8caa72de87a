//! Measures every system in each round, and prints a table that compares them.

use crate::Error;
use crate::child::Running;
use crate::client::VALUE_BYTES;
use crate::system::{Kind, System};
use crate::workload::{KEYS, Measured, Workload};
use std::path::Path;
use std::time::Duration;

const CLIENTS: usize = 256;
const WARM_UP: Duration = Duration::from_millis(500);
/// The time for which a system is measured without interruption.
const SLICE: Duration = Duration::from_millis(400);
const WRITES_MAX: u64 = 100_000;
const PIPELINE_CLIENTS: usize = 4;
const PIPELINE_DEPTH: u64 = 64;
/// Reads need keys that exist, and etcd would take long to write more.
const READ_KEYS: u64 = 10_240;
const SYSTEMS: [Kind; 5] = [
    Kind::Floor,
    Kind::ReplicatedFloor,
    Kind::Redis,
    Kind::Raftarium,
    Kind::Etcd,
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
    processor: f64,
    /// Number of times that the servers' threads waited per write, with one client.
    waits: f64,
    /// Reads per second with many clients.
    read_rate: f64,
    /// Writes and reads per second in pipelines, which etcd does not have.
    pipelined_rate: f64,
    pipelined_read_rate: f64,
}

pub(crate) fn run(raftarium: &Path, directory: &Path, rounds: usize) -> std::result::Result<(), Error> {
    let programs = SYSTEMS.map(|kind| (kind, raftarium));
    print(&measure(&programs, directory, rounds)?);
    Ok(())
}

/// Compares several builds of our nodes.
pub(crate) fn builds(directory: &Path, rounds: usize, programs: &[&str]) -> std::result::Result<(), Error> {
    let nodes: Vec<_> = programs
        .iter()
        .map(|program| (Kind::Raftarium, Path::new(*program)))
        .collect();
    let results = measure(&nodes, directory, rounds)?;
    println!(
        "| build | 1 client, median | waits for a write | {CLIENTS} clients | processor time for a write |"
    );
    println!("|---|---:|---:|---:|---:|");
    for (place, program) in programs.iter().enumerate() {
        let median = |value: fn(&Result) -> f64| median(results.iter().map(|round| value(&round[place])));
        println!(
            "| {program} | {:.2} ms | {:.1} | {:.0}/s | {:.0} µs |",
            median(|result| result.latency),
            median(|result| result.waits),
            median(|result| result.rate),
            median(|result| result.processor)
        );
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
                    reads: false,
                    keys: READ_KEYS,
                    limit: Duration::MAX,
                    requests: READ_KEYS,
                    together: 1,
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
                    let place = (turn + round) % running.len();
                    let (system, result) = (&running[place], &mut round_results[place]);
                    if clients == 1 {
                        measure_latency(system, result).await?;
                    } else if !is_floor(system.kind) {
                        measure_rate(system, result).await?;
                        measure_reads_and_pipelines(system, result).await?;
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

async fn load(system: &System, clients: usize, limit: Duration) -> std::result::Result<Measured, Error> {
    let workload = Workload {
        limit,
        reads: false,
        keys: KEYS,
        requests: WRITES_MAX,
        together: 1,
    };
    workload.run(system.clients(clients).await?).await
}

async fn measure_latency(system: &System, result: &mut Result) -> std::result::Result<(), Error> {
    let waits = total(system, Running::waits);
    let measured = load(system, 1, SLICE).await?;
    let millis = |percent| measured.latency(percent).as_secs_f64() * 1_000.0;
    (result.latency, result.latency_99) = (millis(50), millis(99));
    result.waits = (total(system, Running::waits) - waits) / measured.requests as f64;
    Ok(())
}

async fn measure_rate(system: &System, result: &mut Result) -> std::result::Result<(), Error> {
    let processor = total(system, Running::processor_time);
    let measured = load(system, CLIENTS, SLICE).await?;
    result.rate = measured.per_second();
    let processor = total(system, Running::processor_time) - processor;
    result.processor = processor * 10_000.0 / measured.requests as f64;
    Ok(())
}

async fn measure_reads_and_pipelines(system: &System, result: &mut Result) -> std::result::Result<(), Error> {
    let rate = async |reads, clients, together| {
        let keys = if reads { READ_KEYS } else { KEYS };
        let workload = Workload {
            reads,
            keys,
            limit: SLICE,
            requests: u64::from(u32::MAX),
            together,
        };
        Ok::<_, Error>(workload.run(system.clients(clients).await?).await?.per_second())
    };
    result.read_rate = rate(true, CLIENTS, 1).await?;
    if system.kind != Kind::Etcd {
        result.pipelined_read_rate = rate(true, PIPELINE_CLIENTS, PIPELINE_DEPTH).await?;
        result.pipelined_rate = rate(false, PIPELINE_CLIENTS, PIPELINE_DEPTH).await?;
    }
    Ok(())
}

/// Returns the sum of a value over all processes of a system.
fn total(system: &System, value: fn(&Running) -> u64) -> f64 {
    system.processes.iter().map(value).sum::<u64>() as f64
}

pub(crate) fn median(values: impl Iterator<Item = f64>) -> f64 {
    let mut values: Vec<_> = values.collect();
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

fn print(rounds: &[Vec<Result>]) {
    let place = |kind| SYSTEMS.iter().position(|other| *other == kind).unwrap_or(0);
    let [floor, redis, ours, etcd] = [Kind::Floor, Kind::Redis, Kind::Raftarium, Kind::Etcd].map(place);
    let replicated = place(Kind::ReplicatedFloor);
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
        let processor = median(&|round| round[system].processor);
        println!(" {rate:.0}/s | {to_etcd:.2} | {to_redis:.2} | {processor:.0} µs |");
    }
    let to_floor = median(&|round| round[ours].latency / round[replicated].latency);
    println!("\nOne write takes {to_floor:.2} times as long as on three bare servers.\n");
    println!("| per second | Raftarium | Redis | etcd | ratio to Redis |\n|---|---:|---:|---:|---:|");
    let rates: [fn(&Result) -> f64; 3] = [
        |result| result.read_rate,
        |result| result.pipelined_read_rate,
        |result| result.pipelined_rate,
    ];
    let names = ["reads of 256 clients", "pipelined reads", "pipelined writes"];
    for (name, rate) in names.into_iter().zip(rates) {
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
