//! `raftarium incident open`: serves a page on this machine that shows an incident, and opens it in the
//! browser.

use crate::commands::incident::Replay;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::live::Server;
use crate::output::terminal::{self, BOLD, DIM, note, say};
use crate::{CommonOptions, Outcome, page};
use raft_tape::Incident;
use std::path::PathBuf;

#[derive(clap::Args, Debug)]
pub(super) struct Args {
    /// File written by `raftarium incident save`.
    #[arg(value_name = "FILE")]
    file: PathBuf,
}

pub(super) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    // Read the file here first: if it is damaged, the error message of this command explains more than the
    // page's error message.
    Replay::read(&args.file, Incident::BYTES_MAX)?;
    let server = Server::of_file(0, std::fs::read(&args.file).map_err(Error::read(&args.file))?)?;
    let address = server.address();
    if common.json {
        terminal::json(&serde_json::json!({ "command": "incident open", "address": address }));
    } else {
        say!("The page: {BOLD}{address}{BOLD:#}");
        say!("It shows {}.", args.file.display());
        say!("{DIM}Ctrl-C ends the page.{DIM:#}");
    }
    if let Err(error) = page::browse(address) {
        note(&error.to_string());
    }
    stop.wait();
    Ok(Outcome::Success)
}
