//! Compares real nodes with etcd and Redis on this machine. `cargo xtask bench-nodes` builds and runs this
//! program.
//!
//! ```text
//! node-bench compare RAFTARIUM DIR [--rounds N]      print a table of latencies and writes per second
//! node-bench builds DIR ROUNDS RAFTARIUM...          compare builds of our nodes, for example before and after a change
//! node-bench fill RAFTARIUM DIR WRITES               make this number of writes, then restart; print memory, disk and time
//! node-bench memory RAFTARIUM DIR                    write a million keys, then restart; print memory and CPU time
//! node-bench log DIR                                 compare only the log on disk with the crate raft-log
//! node-bench child PROGRAM [ARGUMENT]...             run a program that ends together with this one
//! ```

mod child;
mod client;
mod compare;
mod fill;
mod floor;
mod log_alone;
mod memory;
mod system;
mod workload;

use std::path::Path;
use std::process::ExitCode;

type Error = Box<dyn std::error::Error>;

const ROUNDS: usize = 20;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    match run(&arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run(arguments: &[&str]) -> Result<(), Error> {
    match arguments {
        ["child", program, arguments @ ..] => child::exec_program(program, arguments),
        ["compare", raftarium, directory] => compare::run(Path::new(raftarium), Path::new(directory), ROUNDS),
        ["compare", raftarium, directory, "--rounds", rounds] => {
            compare::run(Path::new(raftarium), Path::new(directory), rounds.parse()?)
        }
        ["builds", directory, rounds, programs @ ..] => {
            compare::builds(Path::new(directory), rounds.parse()?, programs)
        }
        ["fill", raftarium, directory, writes] => {
            fill::run(Path::new(raftarium), Path::new(directory), writes.parse()?)
        }
        ["memory", raftarium, directory] => memory::run(Path::new(raftarium), Path::new(directory)),
        ["log", directory] => log_alone::run(Path::new(directory)),
        _ => Err("usage: node-bench compare RAFTARIUM DIR [--rounds N] | builds DIR ROUNDS RAFTARIUM... | fill RAFTARIUM DIR WRITES | memory RAFTARIUM DIR | log DIR".into()),
    }
}
