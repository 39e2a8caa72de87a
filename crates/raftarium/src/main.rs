//! `raftarium`: runs Raft clusters, real and simulated. This file has the list of commands, the options that
//! every command accepts, and the exit statuses.

// Arithmetic on times panics on overflow, in release builds too. clippy.toml exempts numbers.
#![cfg_attr(not(test), warn(clippy::arithmetic_side_effects))]

mod arguments;
mod commands;
#[cfg(test)]
mod docs;
mod error;
mod fault_runs;
mod help;
mod interrupt;
mod live;
mod nodes;
mod output;
mod page;
mod recording;

use clap::{CommandFactory, Parser, Subcommand, ValueEnum};
use commands::{
    backup, certs, check, cluster, completions, exhaust, export, incident, link, log, maelstrom, measure,
    members, merge, mutants, node, open, pause, replay, restore, salvage, search, settings, shell, shrink,
    simulate, site, snapshot, transfer, watch,
};
use error::Error;
use interrupt::Stop;
use output::terminal;
use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The commit of this build, or the version if the commit is unknown.
const COMMIT: &str = env!("RAFTARIUM_COMMIT");

/// The version, followed by the commit if it is known.
const VERSION: &str = env!("RAFTARIUM_VERSION");

const EXAMPLES: &str = "\
Examples:
  Watch a simulated cluster in the browser, and break it:
    raftarium open
  Find out which rules your own Raft breaks:
    raftarium check -- python3 raft.py
  Start three real nodes with a page that shows them, and write a key:
    raftarium cluster up
    raftarium shell set x 5
  Run 5000 clusters with random faults, and check every invariant:
    raftarium simulate --seeds 0..5000
  Switch off a rule of Raft, and see which invariant is violated:
    raftarium simulate --mutant vote_checks_log --seeds 0..50
  Find a run with two leaders at once:
    raftarium search two-leaders --out run.json
  Reduce it to the few actions that matter, then read what happens:
    raftarium shrink run.json --goal two-leaders --out small.json
    raftarium replay small.json
  Watch it in the browser:
    raftarium open small.json
  Measure election times and commit latency:
    raftarium measure --nodes 3

A run is one simulation of a cluster, and a recording is a file or link that replays it. A run number (seed) or a recording gives exactly the same run on every machine.

Exit status: 0 success, 1 an invariant was violated or nothing was found, 2 error, 3 inconclusive, 4 a node's disk failed or its data cannot be used, 130 interrupted.";

/// Serves the page on which you watch Raft, checks your own Raft, and runs real or simulated clusters.
#[derive(Parser, Debug)]
#[command(name = "raftarium", version = VERSION, after_help = EXAMPLES, max_term_width = help::WIDTH_MAX)]
struct Args {
    #[command(subcommand)]
    command: Command,
    #[command(flatten)]
    common: CommonOptions,
    #[command(flatten)]
    color: colorchoice_clap::Color,
}

/// The options of all commands.
#[derive(clap::Args, Clone, Debug)]
struct CommonOptions {
    /// Print the result as one JSON document. Simulated times are in microseconds.
    #[arg(long, global = true, help_heading = "Global options")]
    json: bool,
    /// Address of the page that links point to. `raftarium open` serves the default address.
    #[arg(
        long,
        global = true,
        env = "RAFTARIUM_PAGE",
        value_name = "URL",
        value_parser = page::address,
        default_value = page::LOCAL_URL,
        help_heading = "Global options"
    )]
    page: String,
}

#[derive(Subcommand, Debug)]
enum Command {
    /// Open the page in the browser, with a new simulated cluster, a recording or a lesson.
    Open(open::Args),
    /// Write the page for your own website, or as one HTML file that works offline.
    Site(site::Args),
    /// Check your own Raft, and name the rules that it breaks.
    Check(check::Args),
    /// Run a cluster of real nodes on this machine.
    Cluster(cluster::Args),
    /// Watch a running cluster in the browser.
    Watch(watch::Args),
    /// Run one real node of a cluster.
    Node(node::Args),
    /// Read and write keys of a running cluster, at a prompt or from a script.
    Shell(shell::Args),
    /// List the members of a running cluster, or change them.
    Members(members::Args),
    /// Make another node the leader.
    Transfer(transfer::Args),
    /// Pause a node, so that it ignores all messages and requests, or resume it.
    Pause(pause::Args),
    /// Save a snapshot of a node's state, so that its log can shrink.
    Snapshot(snapshot::Args),
    /// Save all keys of a running cluster to a file, or verify such a file.
    Backup(backup::Args),
    /// Prepare the data directories of a new cluster from a backup.
    Restore(restore::Args),
    /// Make a backup from the best of the disks and backups that are left, when the majority is lost.
    Salvage(salvage::Args),
    /// Create TLS certificates for the connections of nodes and clients.
    Certs(certs::Args),
    /// Save the recent history of a running cluster to a file, and examine it.
    Incident(incident::Args),
    /// Print the terms, votes and entries in a node's log.
    Log(log::Args),
    /// Simulate clusters with random faults, and check every invariant after every event.
    Simulate(simulate::Args),
    /// Merge the results of several `simulate --out` files.
    Merge(merge::Args),
    /// List the settings for random faults, such as how often nodes crash.
    Settings,
    /// Simulate clusters with random faults until something happens, such as a split vote.
    Search(search::Args),
    /// Reduce a recording to the few actions that matter.
    Shrink(shrink::Args),
    /// Model-check a small cluster: try every order of messages, timeouts and crashes.
    Exhaust(exhaust::Args),
    /// Replay a recording, and print what happens.
    Replay(replay::Args),
    /// Switch off each rule of Raft, and measure how soon an invariant is violated.
    Mutants(mutants::Args),
    /// Measure election times, latency and messages per commit in simulated clusters.
    Measure(measure::Args),
    /// Run our Raft as a node for `check` or for Maelstrom.
    Maelstrom(maelstrom::Args),
    /// Print a link that opens a recording in the page.
    Link(link::Args),
    /// Convert a recording to JSON, a link, packed bytes or a Rust test.
    Export(export::Args),
    /// Print a completion script for your shell.
    Completions(completions::Args),
}

/// The outcome of a command. Each variant is an exit status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    Success,
    /// An invariant was violated, or nothing was found.
    Failure,
    /// Too little happened to draw a conclusion.
    Inconclusive,
    /// Ended by Ctrl-C or SIGTERM.
    Interrupted,
    /// The result was printed, but something else failed, such as writing it to a file.
    Error,
}

impl From<Outcome> for ExitCode {
    fn from(outcome: Outcome) -> Self {
        Self::from(match outcome {
            Outcome::Success => 0,
            Outcome::Failure => 1,
            Outcome::Inconclusive => 3,
            Outcome::Interrupted => 130,
            Outcome::Error => Error::EXIT_STATUS,
        })
    }
}

/// Returns the arguments as typed, up to `--`.
fn raw_arguments() -> impl Iterator<Item = String> {
    let all = std::env::args_os().skip(1);
    all.map(|argument| argument.to_string_lossy().into_owned())
        .take_while(|argument| argument != "--")
}

/// Applies `--color` before parsing, because clap prints help and errors itself.
fn apply_color_option() {
    let mut arguments = raw_arguments().skip_while(|argument| !argument.starts_with("--color"));
    let wanted = match arguments.next().as_deref() {
        Some("--color") => arguments.next(),
        Some(argument) => argument.strip_prefix("--color=").map(str::to_owned),
        None => None,
    };
    if let Some(color) = wanted.and_then(|wanted| clap::ColorChoice::from_str(&wanted, false).ok()) {
        colorchoice_clap::Color { color }.write_global();
    }
}

/// Prints help or a usage error. With `--json`, prints the error as JSON, too.
fn print_parse_error(error: &clap::Error) -> ExitCode {
    // Ignore a failure, because standard error may be closed.
    let _ = error.print();
    if error.use_stderr() && raw_arguments().any(|argument| argument == "--json") {
        let text = error.render().to_string();
        let text = text.trim_start_matches("error: ");
        let sentence = text.split("\n\nUsage:").next().unwrap_or_default();
        let sentence = sentence
            .split("\n\nFor more information")
            .next()
            .unwrap_or_default();
        let words: Vec<_> = sentence.split_whitespace().collect();
        terminal::json(&serde_json::json!({ "error": words.join(" ") }));
    }
    ExitCode::from(u8::try_from(error.exit_code()).unwrap_or(Error::EXIT_STATUS))
}

/// Runs a command that waits for answers from nodes. Ctrl-C ends it at once.
fn interruptible(
    stop: &Stop,
    command: impl FnOnce() -> Result<Outcome, Error> + Send + 'static,
) -> Result<Outcome, Error> {
    stop.wait_for(command).unwrap_or(Err(Error::Interrupted))
}

fn main() -> ExitCode {
    apply_color_option();
    let definition = help::with_groups(Args::command());
    let Args {
        command,
        common,
        color,
    } = match arguments::free_words::parse(definition, &Vec::from_iter(std::env::args_os())) {
        Ok(args) => args,
        Err(error) => return print_parse_error(&error),
    };
    color.write_global();
    #[cfg(unix)]
    if matches!(command, Command::Node(_)) {
        interrupt::block_hangup();
    }
    let outcome = Stop::on_interrupt().and_then(|stop| match command {
        Command::Check(args) => check::run(&args, &common, &stop),
        Command::Maelstrom(args) => maelstrom::run(&args, &stop),
        Command::Cluster(args) => cluster::run(&args, &stop),
        Command::Watch(args) => watch::run(&args, &common, &stop),
        Command::Node(args) => node::run(&args, &stop),
        Command::Shell(args) => shell::run(args, &common, &stop),
        Command::Members(args) => members::run(args, &common, &stop),
        Command::Transfer(args) => interruptible(&stop, move || transfer::run(&args)),
        Command::Pause(args) => interruptible(&stop, move || pause::run(&args)),
        Command::Snapshot(args) => interruptible(&stop, move || snapshot::run(&args)),
        Command::Backup(args) => backup::run(&args, &stop),
        Command::Restore(args) => restore::run(&args),
        Command::Salvage(args) => salvage::run(&args, &stop),
        Command::Certs(args) => certs::run(&args),
        Command::Incident(args) => incident::run(&args, &common, &stop),
        Command::Log(args) => log::run(&args),
        Command::Simulate(args) => simulate::run(&args, &common, &stop),
        Command::Merge(args) => merge::run(&args, &common, &stop),
        Command::Settings => Ok(settings::run(&common)),
        Command::Search(args) => search::run(&args, &common, &stop),
        Command::Shrink(args) => shrink::run(&args, &common, &stop),
        Command::Exhaust(args) => exhaust::run(&args, &common, &stop),
        Command::Replay(args) => replay::run(&args, &common, &stop),
        Command::Mutants(args) => mutants::run(&args, &common, &stop),
        Command::Measure(args) => measure::run(&args, &common, &stop),
        Command::Link(args) => link::run(&args, &common, &stop),
        Command::Open(args) => open::run(&args, &common, &stop),
        Command::Site(args) => site::run(&args, &common, &stop),
        Command::Export(args) => export::run(&args, &common, &stop),
        Command::Completions(args) => Ok(completions::run(&args)),
    });
    match outcome {
        Ok(outcome) => outcome.into(),
        Err(error) => {
            terminal::error(&error, common.json);
            ExitCode::from(error.status())
        }
    }
}
