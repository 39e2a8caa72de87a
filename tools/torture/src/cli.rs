//! Command line of the fault tests for real nodes: see `cargo xtask torture --help`.

use clap::Parser;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Command, ExitCode};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use torture::{FAULTS, Plan, Report, TRANSPORTS, run};

/// Environment variable that `enter_namespaces` sets for the restarted program. If it is set, each node gets
/// its own network.
const IN_NAMESPACE_VARIABLE: &str = "TORTURE_INSIDE";

/// Hurt real Raft nodes while clients use them, and check what the clients saw.
#[derive(Parser, Debug)]
#[command(name = "torture", after_help = list())]
struct Args {
    /// The program `raftarium`.
    #[arg(long, value_name = "PATH")]
    program: PathBuf,
    /// Directory for the data of the nodes. It is kept after a failure.
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// Length of the run.
    #[arg(long, value_name = "N", default_value_t = 60)]
    seconds: u64,
    /// Select the faults, and their order [default: random].
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// Cause only this fault. Can be repeated.
    #[arg(long, value_name = "FAULT")]
    only: Vec<String>,
    /// The transport between the nodes [default: chosen by the seed].
    #[arg(long, value_parser = TRANSPORTS)]
    transport: Option<String>,
}

fn list() -> String {
    let lines = FAULTS
        .iter()
        .map(|fault| format!("\n  {:<14} {}", fault.name, fault.help));
    format!("Faults:{}", lines.collect::<String>())
}

pub(crate) fn main() -> ExitCode {
    let args = Args::parse();
    let separate_network = std::env::var_os(IN_NAMESPACE_VARIABLE).is_some();
    if !separate_network {
        enter_namespaces();
    }
    match torture(&args, separate_network) {
        Ok(status) => status,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::from(2)
        }
    }
}

/// Starts this program again in separate namespaces for mounts and processes, if the system permits it. The
/// new process has the permission to create a network for each node, and all nodes end when it ends.
fn enter_namespaces() {
    let words = [
        "--map-root-user",
        "--mount",
        "--pid",
        "--fork",
        "--kill-child",
        "--mount-proc",
    ];
    let mut probe = Command::new("unshare");
    probe.args(words).args(["unshare", "--net", "true"]);
    if !probe.output().is_ok_and(|output| output.status.success()) {
        return;
    }
    if let Ok(program) = std::env::current_exe() {
        let mut unshare = Command::new("unshare");
        unshare.args(words).arg(program).args(std::env::args_os().skip(1));
        // `exec` returns only if it fails.
        let _ = unshare.env(IN_NAMESPACE_VARIABLE, "1").exec();
    }
}

fn torture(args: &Args, separate_network: bool) -> Result<ExitCode, String> {
    if let Some(unknown) = args
        .only
        .iter()
        .find(|name| FAULTS.iter().all(|fault| fault.name != **name))
    {
        return Err(format!("there is no fault {unknown:?}. {}", list()));
    }
    let chosen = FAULTS
        .iter()
        .filter(|fault| args.only.is_empty() || args.only.iter().any(|name| name == fault.name));
    let mut faults = Vec::new();
    for fault in chosen {
        match fault.needs.missing(separate_network) {
            None => faults.push(fault),
            Some(missing) => println!("{} is left out: it needs {missing}.", fault.name),
        }
    }
    if faults.is_empty() {
        return Err("no fault is possible on this machine".to_owned());
    }
    let stop = Arc::new(AtomicBool::new(false));
    let handler = Arc::clone(&stop);
    ctrlc::set_handler(move || handler.store(true, Ordering::Relaxed)).map_err(|error| error.to_string())?;
    let seed = args.seed.unwrap_or_else(|| fastrand::u64(..1_000_000));
    println!("seed {seed}");
    let plan = Plan {
        program: args.program.clone(),
        directory: args.data.join(format!("seed-{seed}")),
        seed,
        length: Duration::from_secs(args.seconds),
        faults,
        transport: args.transport.clone(),
        separate: separate_network,
    };
    if plan.directory.exists() {
        std::fs::remove_dir_all(&plan.directory)
            .map_err(|error| format!("cannot delete {}: {error}", plan.directory.display()))?;
    }
    let report = run(&plan, &stop, &mut |line| println!("{line}"))?;
    print(&report);
    if let Some(failure) = &report.failure {
        println!(
            "\nFAILED with seed {seed}: {failure}\n\nThe data is in {}",
            plan.directory.display()
        );
        return Ok(ExitCode::from(1));
    }
    if report.rows.values().all(|row| row.rounds == 0) {
        println!("\nNo fault happened, so this run says nothing.");
        return Ok(ExitCode::from(3));
    }
    Ok(ExitCode::SUCCESS)
}

fn print(report: &Report) {
    println!("\n{:<14} {:>8} {:>15}", "fault", "happened", "did not happen");
    for (name, row) in &report.rows {
        println!("{name:<14} {:>8} {:>15}", row.rounds, row.missed);
    }
    let Report {
        answered,
        refused,
        unknown,
        ..
    } = report;
    println!("\nRequests: {answered} answered, {refused} refused, {unknown} with an unknown outcome.");
    println!(
        "Histories: {} linearizable, {} not decided.",
        report.held, report.undecided
    );
}
