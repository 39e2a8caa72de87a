//! `raftarium node`: runs one node of a cluster.

use crate::Outcome;
use crate::arguments::values::number;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::nodes::config::Config;
use crate::nodes::process::{self, Permissions};
use crate::output::stderr_queue;
use clap::ValueEnum;
use std::path::PathBuf;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Config file of the cluster: `cluster.toml`, or a legacy `raft.ini`.
    #[arg(short, long = "cluster", value_name = "FILE")]
    cluster: PathBuf,
    /// Number of the node in that file.
    #[arg(short, long, value_name = "N", value_parser = number(1..=u32::MAX))]
    node: u32,
    /// Allow ports beyond loopback that are not encrypted. The password and all values travel in clear, and whoever
    /// reaches the port for the other nodes, or `fan_out`, needs no password.
    #[arg(long, env = "RAFTARIUM_TRUSTED_NETWORK", value_parser = switch)]
    trusted_network: bool,
    /// Has no effect. Scripts for a legacy `raft.ini` use this option.
    #[arg(short, long, value_name = "RUNTIME", hide = true)]
    runtime: Option<Runtime>,
    /// End when the process that started this one ends.
    #[arg(long, hide = true)]
    with_parent: bool,
    /// End when standard input ends, without a transfer of the leadership. Unlike --with-parent, this works on
    /// every system.
    #[arg(long, hide = true)]
    with_input: bool,
    /// Let HTTP clients cut the connections to other nodes.
    #[arg(long, hide = true)]
    faults: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Runtime {
    #[value(name = "ThreadedRuntime")]
    Threaded,
    #[value(name = "AsyncRuntime")]
    Async,
}

/// Templates give a variable without a value as an empty one.
fn switch(value: &str) -> Result<bool, &'static str> {
    match &value.to_ascii_lowercase()[..] {
        "1" | "true" | "yes" | "on" => Ok(true),
        "" | "0" | "false" | "no" | "off" => Ok(false),
        _ => Err("write 1 or 0"),
    }
}

pub(crate) fn run(args: &Args, stop: &Stop) -> Result<Outcome, Error> {
    #[cfg(target_os = "linux")]
    if args.with_parent {
        // Without this, the node would keep running after the test or script that started it is killed.
        let _ = rustix::process::set_parent_process_death_signal(Some(rustix::process::Signal::TERM));
    }
    let cluster_stops = Stop::default();
    if args.with_input {
        cluster_stops.on_end_of_input();
    }
    stderr_queue::start();
    // Operators send SIGHUP to reload a server, and do not expect it to stop.
    #[cfg(unix)]
    crate::interrupt::on_hangup(|| {
        log::warn!("ignores SIGHUP: restart the node to reload its config file and certificates");
    });
    // A node allocates and frees small pieces of memory all the time. With pages of 2 MB, Linux would clear far
    // more memory than the node uses.
    #[cfg(target_os = "linux")]
    let _ = rustix::thread::disable_transparent_huge_pages(true);
    #[cfg(unix)]
    raise_open_files_max();
    let config = Config::read(&args.cluster)?;
    let permissions = Permissions {
        faults: args.faults,
        trusted_network: args.trusted_network,
    };
    process::run(&config, args.node, permissions, stop, &cluster_stops)?;
    stderr_queue::flush();
    Ok(Outcome::Success)
}

/// Allows this process as many open files as an administrator permits. Each client needs one, and the usual
/// limit of 1,024 is only meant for programs that use `select`.
#[cfg(unix)]
fn raise_open_files_max() {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
    // macOS reports no hard limit, but has one. It rejects more than OPEN_MAX, or fails when files are opened.
    const OPEN_MAX: u64 = 10_240;
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let wanted = if cfg!(target_os = "macos") {
        current.max(Some(maximum.unwrap_or(OPEN_MAX).min(OPEN_MAX)))
    } else {
        maximum
    };
    let raised = Rlimit {
        current: wanted,
        maximum,
    };
    // If this fails, the server allows fewer clients.
    let _ = setrlimit(Resource::Nofile, raised);
}
