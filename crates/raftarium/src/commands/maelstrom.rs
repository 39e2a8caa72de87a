//! `raftarium maelstrom`: runs our core as a node for Maelstrom and for `raftarium check`.

use crate::Outcome;
use crate::arguments::values::number;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::output::terminal;
use raft_check::reference::{Node, Settings};
use raft_sim::raft::{RuleSet, Rules};
use std::io::{BufRead, Read};
use std::sync::mpsc::{RecvTimeoutError, sync_channel};
use std::time::{Duration, Instant};

const LINE_BYTES_MAX: u64 = 16 << 20;
const POLL_INTERVAL: Duration = Duration::from_millis(50);

const EXAMPLES: &str = "\
Examples:
  See what a check reports when a node can vote twice:
    raftarium check --only elections -- raftarium maelstrom --mutant one_vote_per_term

The node speaks Maelstrom's lin-kv on standard input and output, and keeps its state in memory.";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    /// Switch off a rule of the core. `raftarium mutants --list` lists them.
    #[arg(long, value_name = "RULE")]
    mutant: Vec<String>,
    /// Use pre-votes, and step down without a majority.
    #[arg(long)]
    extensions: bool,
    /// Shortest time without a leader before an election.
    #[arg(long, value_name = "N", default_value_t = 150, value_parser = number(10..=60_000_u64))]
    election_timeout_ms: u64,
}

pub(crate) fn run(args: &Args, stop: &Stop) -> Result<Outcome, Error> {
    let mut rules = Rules::ALL;
    for name in &args.mutant {
        let unknown = || {
            Error::Usage(format!(
                "the core has no rule {name:?}: `raftarium mutants --list` lists them"
            ))
        };
        rules.set(name, false).ok_or_else(unknown)?;
    }
    let mut node = Node::new(Settings {
        rules,
        extensions: args.extensions,
        election_timeout: Duration::from_millis(args.election_timeout_ms),
        seed: getrandom::u64().unwrap_or_default(),
    });
    let (sender, lines) = sync_channel(64);
    std::thread::spawn(move || {
        let (mut stdin, mut line) = (std::io::stdin().lock(), String::new());
        while (&mut stdin)
            .take(LINE_BYTES_MAX)
            .read_line(&mut line)
            .is_ok_and(|length| length > 0)
        {
            let _ = sender.send(std::mem::take(&mut line));
        }
    });
    let started = Instant::now();
    while !stop.is_set() {
        let left = node.deadline().map_or(POLL_INTERVAL, |deadline| {
            deadline.saturating_sub(started.elapsed())
        });
        let line = match lines.recv_timeout(left.min(POLL_INTERVAL)) {
            Ok(line) => Some(line),
            Err(RecvTimeoutError::Timeout) => None,
            Err(RecvTimeoutError::Disconnected) => break,
        };
        for output in node.handle(started.elapsed(), line.as_deref()) {
            terminal::bytes(format!("{output}\n").as_bytes());
        }
    }
    Ok(Outcome::Success)
}
