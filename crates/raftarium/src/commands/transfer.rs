//! `raftarium transfer`: makes another node the leader.

use crate::Outcome;
use crate::arguments::cluster::ClusterFile;
use crate::arguments::values::number;
use crate::error::Error;
use crate::nodes::client::{Client, check};
use crate::output::terminal::say;
use raft_node::NodeId;
use raft_node::raft::TransferError;
use serde_json::json as object;
use std::time::{Duration, Instant};

/// Time limit for a node to become leader after `raftarium transfer`. The old leader gives up after an election
/// timeout.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    #[command(flatten)]
    cluster: ClusterFile,
    /// Node that becomes the leader.
    #[arg(value_name = "N", value_parser = number(1..=u32::MAX))]
    node: u32,
}

pub(crate) fn run(args: &Args) -> Result<Outcome, Error> {
    let config = args.cluster.read()?;
    let client = Client::new(&config);
    let leads_already = TransferError::LeadsAlready {
        node: NodeId(args.node),
    };
    if let Err(refusal) = check(client.send(None, "/v1/transfer", &object!({ "to": args.node }))?)
        && !refusal.to_string().contains(&leads_already.to_string())
    {
        return Err(refusal);
    }
    let started = Instant::now();
    loop {
        let leader = Client::latest(&client.states()?)["leader"].as_u64();
        if leader == Some(args.node.into()) {
            say!("Node {} is leader.", args.node);
            return Ok(Outcome::Success);
        }
        if started.elapsed() > TRANSFER_TIMEOUT {
            let node = args.node;
            return Err(Error::Node(match leader {
                Some(leader) => format!(
                    "node {node} did not become leader: node {leader} is leader. `raftarium members` shows whether node {node} answers"
                ),
                None => format!("node {node} did not become leader, and the cluster has no leader"),
            }));
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}
