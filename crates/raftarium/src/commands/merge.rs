//! `raftarium merge`: merges the result files of `raftarium simulate`.

use crate::commands::simulate::{outcome_of, print_report};
use crate::error::Error;
use crate::fault_runs::results::{Results, json_verdict};
use crate::fault_runs::shard::MissingRuns;
use crate::interrupt::Stop;
use crate::output::file::Destination;
use crate::output::terminal;
use crate::recording::load;
use crate::recording::save::RunDirectory;
use crate::{CommonOptions, Outcome};
use raft_sim::faults::FaultRunOutcome;
use serde::Serialize;
use std::borrow::Cow;
use std::path::{Path, PathBuf};

const EXAMPLES: &str = "\
Example:
  Merge the results of all shards:
    raftarium merge part-*.json

Missing shards are listed. The result is then inconclusive, unless an invariant was violated.

Exit status: 0 passed, 1 an invariant was violated, 2 error, 3 inconclusive, 130 interrupted.";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    /// Files written by `simulate --out`, in any order.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Write the merged results to a file; `-` is standard output.
    #[arg(long, short, value_name = "FILE")]
    out: Option<PathBuf>,
}

/// The output of `raftarium merge --json`.
#[derive(Serialize)]
struct Document<'a> {
    command: &'static str,
    verdict: &'static str,
    missing: &'a [MissingRuns],
    /// The error if the merged results could not be written to their file.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<&'a String>,
    #[serde(flatten)]
    results: &'a Results,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let destination = Destination::of(args.out.as_ref(), common)?;
    let mut merged: Option<Results> = None;
    for path in &args.files {
        let results = read(path, stop)?;
        match &mut merged {
            None => merged = Some(results),
            Some(merged) => merged.merge(results).map_err(|problem| Error::Results {
                path: path.clone(),
                problem,
            })?,
        }
    }
    let results = merged.ok_or_else(|| Error::Usage("name the files to merge".to_owned()))?;
    let written = destination.map_or(Ok(()), |destination| destination.write(results.to_json(), stop));
    let error = written.err().map(|error| error.to_string());
    let missing = results.missing();
    let mut verdict = results.totals.outcome();
    if verdict == FaultRunOutcome::Held && !missing.is_empty() {
        verdict = FaultRunOutcome::Void;
    }
    if common.json {
        terminal::json(&Document {
            command: "merge",
            verdict: json_verdict(verdict),
            missing: &missing,
            error: error.as_ref(),
            results: &results,
        });
    } else {
        let reproductions = results.reproduce_first(&RunDirectory::Temporary, (common, stop));
        print_report(&results, &reproductions, &missing);
    }
    let outcome = if stop.is_set() {
        Outcome::Interrupted
    } else {
        outcome_of(verdict)
    };
    Ok(terminal::outcome(outcome, error.as_ref()))
}

fn read(path: &Path, stop: &Stop) -> Result<Results, Error> {
    let invalid = |problem: String| Error::Results {
        path: path.to_path_buf(),
        problem,
    };
    let bytes = load::read(path, u64::MAX, stop)?;
    let text = raft_sim::text_file::text(&bytes).map_err(|error| invalid(error.to_string()))?;
    if text.trim().is_empty() {
        return Err(invalid("the file is empty".to_owned()));
    }
    let json = raft_sim::text_file::json(&text).unwrap_or(Cow::Borrowed(&text));
    let results: Results = serde_json::from_str(&json).map_err(|error| {
        invalid(format!(
            "this file was not written by `raftarium simulate --out`: {error}"
        ))
    })?;
    if results.format != Results::FORMAT_VERSION {
        return Err(invalid(format!(
            "the file has format {}, but this program reads format {}: use the raftarium that wrote it",
            results.format,
            Results::FORMAT_VERSION
        )));
    }
    results.plan.check()?;
    results.check_counts().map_err(invalid)?;
    Ok(results)
}
