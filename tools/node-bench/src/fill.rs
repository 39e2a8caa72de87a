//! Measures speed, memory and disk space during a very large number of writes, then the time of a restart of
//! all nodes.

use crate::Error;
use crate::system::{Kind, System};
use crate::workload::{Action, KEYS, Workload};
use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

const CLIENTS: usize = 256;
/// Number of writes that a client sends before it waits for the answers.
const PIPELINE_DEPTH: u64 = 16;
const PARTS: u64 = 10;
/// Time limit for each of the [`PARTS`] parts of the run.
const PART_TIME_LIMIT: Duration = Duration::from_secs(600);

pub(crate) fn run(raftarium: &Path, directory: &Path, writes: u64) -> Result<(), Error> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(async {
        let mut system = System::start(Kind::Raftarium, raftarium, directory).await?;
        println!("| writes | per second | memory of the largest node | disk of the largest node |\n|---:|---:|---:|---:|");
        let mut done = 0;
        for _ in 0..PARTS {
            let part = Workload { action: Action::Write, keys: KEYS, limit: PART_TIME_LIMIT, requests: writes.div_ceil(PARTS), pipeline_depth: PIPELINE_DEPTH };
            let measured = part.run(system.clients(CLIENTS).await?).await?;
            done += measured.requests;
            let (memory, disk) = (memory(&system), disk(&system)?);
            println!("| {done} | {:.0} | {memory} MiB | {disk} MiB |", measured.per_second());
        }
        let started = Instant::now();
        system.restart().await?;
        println!("\n{KEYS} keys. All nodes were killed. After {:.2} s, the cluster accepted writes again.", started.elapsed().as_secs_f64());
        println!("Memory after the restart: {} MiB", memory(&system));
        Ok(())
    })
}

/// Returns the highest memory use of any node so far, in MiB.
fn memory(system: &System) -> u64 {
    let all = system.processes.iter().map(|process| process.status("VmHWM"));
    all.max().unwrap_or(0) >> 10
}

/// Returns the size of the largest data directory, in MiB.
fn disk(system: &System) -> Result<u64, Error> {
    let mut largest = 0;
    for node in fs::read_dir(system.directory.path())? {
        let node = node?.path();
        if node.is_dir() {
            let files = fs::read_dir(node)?.filter_map(|file| file.ok()?.metadata().ok());
            largest = largest.max(files.map(|file| file.len()).sum::<u64>());
        }
    }
    Ok(largest >> 20)
}
