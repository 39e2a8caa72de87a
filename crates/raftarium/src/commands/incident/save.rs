//! `raftarium incident save`: reads the tapes of all nodes, and writes them to a file.

use crate::arguments::cluster::ClusterFile;
use crate::commands::incident::span;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::live::tapes::{Start, TapeReader, now};
use crate::nodes::config::Config;
use crate::output::file::Destination;
use crate::output::terminal::{self, note, say};
use crate::{CommonOptions, Outcome};
use raft_node::{NodeId, raft};
use raft_tape::{Chunk, Incident, Missing};
use std::path::PathBuf;
use std::thread;
use std::time::Duration;

/// Time limit for a node to send its whole tape.
const TAPE_TIMEOUT: Duration = Duration::from_secs(60);
/// Time limit for a node to answer a short request.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(clap::Args, Debug)]
pub(super) struct Args {
    #[command(flatten)]
    cluster: ClusterFile,
    /// File to write the incident to.
    #[arg(value_name = "FILE")]
    file: PathBuf,
}

pub(super) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let config = args.cluster.read()?;
    let destination = Destination::of(Some(&args.file), common)?.unwrap_or(Destination::Stdout);
    let incident = stop.wait_for(move || read(config)).ok_or(Error::Interrupted)?;
    for missing in &incident.missing {
        note(&format!("node {} is missing: {}", missing.node, missing.why));
    }
    if incident.pieces.is_empty() {
        return Err(Error::Node(
            "no node has sent a tape, so nothing was saved".to_owned(),
        ));
    }
    if incident.bytes() > Incident::BYTES_MAX {
        note("the incident is too large for the page: use `raftarium incident check` to replay it");
    }
    let mut nodes: Vec<_> = incident.pieces.iter().map(|chunk| chunk.life.node.0).collect();
    nodes.dedup();
    let bytes = incident.encode();
    let (length, span) = (bytes.len(), span(&incident.pieces));
    destination.write(bytes, stop)?;
    if common.json {
        let missing: Vec<_> = incident.missing.iter().map(|missing| missing.node.0).collect();
        terminal::json(&serde_json::json!({
            "command": "incident save", "file": args.file, "bytes": length, "nodes": nodes, "missing": missing,
        }));
    } else {
        let nodes: Vec<_> = nodes.iter().map(u32::to_string).collect();
        say!(
            "{} has the last {span} of nodes {}, in {} KB. It contains no data of clients.",
            args.file.display(),
            nodes.join(", "),
            length.div_ceil(1024)
        );
    }
    Ok(Outcome::Success)
}

/// Reads the tapes of all nodes at the same time.
fn read(config: Config) -> Incident {
    let numbers: Vec<_> = config
        .nodes_by_number()
        .into_iter()
        .map(|(node, _)| node)
        .collect();
    let reader = TapeReader::new(config);
    let tapes: Vec<_> = thread::scope(|scope| {
        let read = |node: u32| {
            let reader = &reader;
            (node, scope.spawn(move || read_tape(reader, node)))
        };
        let reading: Vec<_> = numbers.into_iter().map(read).collect();
        let read = reading.into_iter();
        // `join` returns an error only if the thread has panicked.
        read.map(|(node, tape)| {
            (
                node,
                tape.join()
                    .unwrap_or_else(|_| Err("it cannot be read".to_owned())),
            )
        })
        .collect()
    });
    let mut incident = Incident {
        core: raft::VERSION,
        saved: now(),
        pieces: Vec::new(),
        missing: Vec::new(),
    };
    for (node, tape) in tapes {
        match tape {
            Ok(chunks) => incident.pieces.extend(chunks),
            Err(why) => incident.missing.push(Missing {
                node: NodeId(node),
                why,
            }),
        }
    }
    incident
}

fn read_tape(reader: &TapeReader, node: u32) -> Result<Vec<Chunk>, String> {
    let update = reader
        .check(node, ANSWER_TIMEOUT)
        .and_then(|()| reader.read(node, Start::Beginning, TAPE_TIMEOUT))
        .map_err(|error| error.to_string())?;
    let chunks = update.pieces.iter().map(Chunk::without_commands);
    chunks
        .collect::<Result<_, _>>()
        .map_err(|error| error.to_string())
}
