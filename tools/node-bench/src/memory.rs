//! Measures the memory that a million keys need, and the CPU time of a restart with them.

use crate::Error;
use crate::child::ChildProcess;
use crate::system::{Kind, System};
use crate::workload::{Action, Workload};
use std::path::Path;
use std::time::Duration;
use tokio::time::sleep;

const KEYS: u64 = 1_000_000;
/// Time for the followers to catch up, and for the allocator to return memory.
const SETTLE_TIME: Duration = Duration::from_secs(3);

pub(crate) fn run(raftarium: &Path, directory: &Path) -> Result<(), Error> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    println!(
        "| largest server, with {KEYS} keys | memory | peak | CPU time to restart | memory after that |"
    );
    println!("|---|---:|---:|---:|---:|");
    let systems = [
        ("Redis", Kind::Redis),
        ("Raftarium", Kind::Raftarium),
        ("Raftarium without a tape", Kind::RaftariumWithoutTape),
    ];
    runtime.block_on(async {
        for (name, kind) in systems {
            let mut system = System::start(kind, raftarium, directory).await?;
            let every_key = Workload {
                action: Action::Write,
                keys: KEYS,
                limit: Duration::MAX,
                requests: KEYS,
                pipeline_depth: 50,
            };
            every_key.run(system.clients(4).await?).await?;
            sleep(SETTLE_TIME).await;
            let (memory, peak) = (mib(&system, "VmRSS"), mib(&system, "VmHWM"));
            system.restart().await?;
            sleep(SETTLE_TIME).await;
            let cpu_ms = 10
                * system
                    .processes
                    .iter()
                    .map(ChildProcess::cpu_time)
                    .max()
                    .unwrap_or(0);
            println!(
                "| {name} | {memory} MiB | {peak} MiB | {cpu_ms} ms | {} MiB |",
                mib(&system, "VmRSS")
            );
        }
        Ok(())
    })
}

fn mib(system: &System, name: &str) -> u64 {
    let all = system.processes.iter().map(|process| process.status(name));
    all.max().unwrap_or(0) >> 10
}
