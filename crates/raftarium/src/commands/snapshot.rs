//! `raftarium snapshot`: saves a snapshot of a node's state, so that its log can shrink.

use crate::Outcome;
use crate::arguments::cluster::ClusterFile;
use crate::arguments::values::number;
use crate::error::Error;
use crate::nodes::client::Client;
use crate::output::terminal::say;
use serde_json::json as object;
use std::time::Duration;

/// Time limit for a node to save a snapshot.
const SAVE_TIMEOUT: Duration = Duration::from_secs(3_600);

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    #[command(flatten)]
    cluster: ClusterFile,
    /// Node that takes the snapshot.
    #[arg(value_name = "N", value_parser = number(1..=u32::MAX))]
    node: u32,
}

pub(crate) fn run(args: &Args) -> Result<Outcome, Error> {
    let config = args.cluster.read()?;
    config.node(args.node)?;
    Client::with_timeout(&config, SAVE_TIMEOUT).post(Some(args.node), "/v1/snapshot", &object!({}))?;
    say!("Node {} has saved a snapshot.", args.node);
    Ok(Outcome::Success)
}
