//! Compares this project's Raft core with other Raft libraries. All run the same workloads in one process.
//! Each round measures every library, so that other programs on the machine slow down all of them equally.
//! `cargo xtask bench` builds and runs this program.
//!
//! ```text
//! bench table [--rounds N] [WORKLOAD]...   print the tables for all workloads, or only for the given ones
//! bench once CORE WORKLOAD                 run a tenth of a workload for a profiler, and print its number of units
//! bench names                              list the values of CORE and WORKLOAD
//! ```

#![cfg_attr(
    not(feature = "all-peers"),
    allow(dead_code, reason = "only `once` is used then")
)]

mod cluster;
mod libraries;
mod machine;
mod measure;
mod peers;
#[cfg(feature = "all-peers")]
mod report;
mod workload;

use libraries::{CORES, Entry, WORKLOADS};
use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: measure::CountingAllocator = measure::CountingAllocator;

const ROUNDS: usize = 9;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    let result = match arguments.as_slice() {
        #[cfg(feature = "all-peers")]
        ["table", "--rounds", rounds, names @ ..] => rounds
            .parse()
            .map_err(|_| format!("--rounds needs a whole number, not `{rounds}`"))
            .and_then(|rounds| table(rounds, names)),
        #[cfg(feature = "all-peers")]
        ["table", names @ ..] => table(ROUNDS, names),
        ["once", core, workload] => once(core, workload),
        ["names"] => {
            println!("cores: {}", CORES.map(|core| core.name).join(" "));
            println!("workloads: {}", WORKLOADS.map(|entry| entry.name).join(" "));
            Ok(())
        }
        _ => Err(
            "usage: bench table [--rounds N] [WORKLOAD]... | bench once CORE WORKLOAD | bench names"
                .to_owned(),
        ),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn workload(name: &str) -> Result<&'static Entry, String> {
    let found = WORKLOADS.iter().find(|entry| entry.name == name);
    found.ok_or_else(|| format!("there is no workload `{name}`; `bench names` lists them"))
}

#[cfg(feature = "all-peers")]
fn table(rounds: usize, names: &[&str]) -> Result<(), String> {
    let named: Vec<&Entry> = names
        .iter()
        .map(|name| workload(name))
        .collect::<Result<_, _>>()?;
    let mut score = report::Score::default();
    if named.is_empty() {
        report::times(rounds, &WORKLOADS.iter().collect::<Vec<_>>(), &mut score);
        report::counts(&mut score);
    } else {
        report::times(rounds, &named, &mut score);
    }
    println!("{}.", score.summary());
    Ok(())
}

fn once(core: &str, name: &str) -> Result<(), String> {
    let core = CORES.iter().find(|known| known.name == core);
    let core = core.ok_or("there is no such core; `bench names` lists them")?;
    let sample = core.run(workload(name)?.work.tenth());
    let sample = sample.ok_or("this core does not support this workload")?;
    println!("units {}", sample.units);
    Ok(())
}
