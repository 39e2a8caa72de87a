//! `raftarium log`: prints the terms, votes and log entries that a node has saved in its data directory.

use crate::Outcome;
use crate::error::Error;
use crate::nodes::data_directory;
use crate::output::terminal::{DIM, say};
use raft_node::raft::{Entry, Index, Payload};
use raft_node::storage::Segments;
use std::path::PathBuf;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Data directory of a node, such as raftarium-cluster/node-1. The node may be running.
    #[arg(value_name = "DIR")]
    directory: PathBuf,
    /// Index of the first entry to print.
    #[arg(long, value_name = "ENTRY", default_value_t = 1)]
    from: u64,
}

pub(crate) fn run(args: &Args) -> Result<Outcome, Error> {
    data_directory::check(&args.directory)?;
    let print_write = &mut |write: &raft_node::raft::Write| {
        if let Some(state) = write.hard_state {
            let vote = state
                .vote
                .map_or_else(|| "no vote".to_owned(), |vote| format!("vote for node {vote}"));
            say!("{DIM}term {}, {vote}{DIM:#}", state.term);
        }
        if let Some(snapshot) = &write.snapshot {
            say!(
                "{DIM}a received snapshot replaces everything up to entry {}{DIM:#}",
                snapshot.last.index
            );
        }
        if let Some(first) = write.truncate_from {
            say!("{DIM}the entries from {first} on are removed{DIM:#}");
        }
        let entries = write.entries.starting_at(Index(args.from));
        entries.iter().for_each(|entry| say!("{}", format_entry(&entry)));
    };
    Segments::inspect(&args.directory, print_write).map_err(|error| Error::Node(error.to_string()))?;
    Ok(Outcome::Success)
}

fn format_entry(entry: &Entry<'_>) -> String {
    let what = match entry.payload {
        Payload::Blank => "start of the term".to_owned(),
        Payload::Configuration(bytes) => match raft_node::Configuration::decode(bytes) {
            Ok(members) => format!("members {members:?}"),
            Err(error) => format!("members that cannot be read: {error}"),
        },
        Payload::Command(bytes) => raft_node::describe(bytes),
        _ => "something that this version does not know".to_owned(),
    };
    format!("{:>8} term {:<4} {what}", entry.id.index.0, entry.id.term.0)
}
