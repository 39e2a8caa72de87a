//! `raftarium watch`: serves a page on this machine that shows a running cluster.

use crate::arguments::cluster::ClusterFile;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::live::{LiveCluster, Server};
use crate::output::terminal::{self, BOLD, DIM, note, say};
use crate::{CommonOptions, Outcome, page};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    #[command(flatten)]
    cluster: ClusterFile,
    /// Port on which to serve the page [default: a free one].
    #[arg(long, value_name = "PORT", default_value_t = 0, hide_default_value = true)]
    port: u16,
    /// Open the page in the browser.
    #[arg(long)]
    open: bool,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let cluster = LiveCluster::new(args.cluster.path.clone(), args.cluster.read()?, None);
    let server = Server::start(args.port, cluster)?;
    let address = server.address();
    if common.json {
        terminal::json(&serde_json::json!({ "command": "watch", "address": address }));
    } else {
        say!("Watch it: {BOLD}{address}{BOLD:#}");
        say!("{DIM}Ctrl-C ends the page. The cluster keeps running.{DIM:#}");
    }
    if args.open
        && let Err(error) = page::browse(address)
    {
        note(&error.to_string());
    }
    stop.wait();
    Ok(Outcome::Success)
}
