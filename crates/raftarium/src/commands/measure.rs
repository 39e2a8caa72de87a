//! `raftarium measure`: measures election times, latency, and the number of messages per commit.

mod chart;

use crate::arguments::values::{duration, number, range, threads};
use crate::error::Error;
use crate::fault_runs::batch::{NumberQueue, jobs};
use crate::interrupt::Stop;
use crate::output::file::Destination;
use crate::output::format::{exact_duration, group_digits, pluralize};
use crate::output::progress::Progress;
use crate::output::terminal::{self, BOLD, WARN, say};
use crate::{CommonOptions, Outcome};
use chart::{Curve, format_short, svg};
use raft_sim::metrics::{Distribution, Figures, Trial};
use raft_sim::{LinkSettings, Micros, Settings};
use serde::Serialize;
use std::collections::BTreeMap;
use std::fmt::Write;
use std::num::NonZero;
use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

const EXAMPLES: &str = "\
Examples:
  Measure a cluster of five nodes:
    raftarium measure
  Measure three nodes that are close together, and draw a chart:
    raftarium measure --nodes 3 --latency 2ms --as svg --out figures.svg
  Write the distributions as a table:
    raftarium measure --as csv > figures.csv

In each run, clients send writes at a steady rate. The leader crashes from time to time, and restarts one second later.

- election: from the crash of the leader until there is a new one
- commit: from appending an entry at the leader until it is committed
- answer: from sending a request until the client has the answer
- messages and bytes per commit: all traffic, including heartbeats and elections";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    /// Range of run numbers, excluding B.
    #[arg(long, value_name = "A..B", value_parser = range, default_value = "0..100")]
    seeds: Range<u64>,
    /// Simulated length of each run.
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "60s")]
    time: Micros,
    /// Number of nodes.
    #[arg(long, value_name = "N", default_value_t = 5, value_parser = number(1..=11_u32))]
    nodes: u32,
    /// Average network latency, one way.
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "20ms")]
    latency: Micros,
    /// Largest difference from the average latency [default: 4ms, or the latency if it is smaller].
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    jitter: Option<Micros>,
    /// Lost messages per million.
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = number(0..=1_000_000_u32))]
    loss: u32,
    /// Time between two client requests.
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "20ms")]
    ask_every: Micros,
    /// Time between two crashes of the leader; 0s for no crashes.
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "10s")]
    crash_every: Micros,
    /// Number of threads [default: one per CPU].
    #[arg(long, short, value_name = "N", value_parser = threads)]
    jobs: Option<NonZero<usize>>,
    /// Write the distributions in this format.
    #[arg(long = "as", value_enum, value_name = "FORMAT")]
    form: Option<Form>,
    /// Output file of `--as` [default: standard output, also written as `-`].
    #[arg(long, short, value_name = "FILE", requires = "form")]
    out: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum Form {
    /// A chart of the cumulative distributions.
    Svg,
    /// A table with one row per measured value.
    Csv,
    /// The exact distributions.
    Json,
}

#[derive(Clone, Copy)]
struct Metric {
    /// The name in JSON and CSV.
    key: &'static str,
    /// The name in the printed table and the chart.
    title: &'static str,
    unit: &'static str,
    values: fn(&Figures) -> &Distribution,
}

const METRICS: [Metric; 6] = [
    Metric {
        key: "election",
        title: "election",
        unit: "ms",
        values: |figures| &figures.elections,
    },
    Metric {
        key: "commit",
        title: "commit",
        unit: "ms",
        values: |figures| &figures.commits,
    },
    Metric {
        key: "answer to a write",
        title: "answer to a write",
        unit: "ms",
        values: |figures| &figures.answers,
    },
    Metric {
        key: "answer to a read",
        title: "answer to a read",
        unit: "ms",
        values: |figures| &figures.reads,
    },
    Metric {
        key: "messages a commit",
        title: "messages per commit",
        unit: "",
        values: |figures| &figures.messages,
    },
    Metric {
        key: "bytes a commit",
        title: "bytes per commit",
        unit: "",
        values: |figures| &figures.bytes,
    },
];

/// Distributions store thousandths of a unit: microseconds for "ms", and thousandths of a message or byte.
const THOUSANDTHS_PER_UNIT: f64 = 1e3;

/// The percentiles in the output: their names, and their ranks in thousandths.
const PERCENTILES: [(&str, u64); 4] = [("p50", 500), ("p90", 900), ("p99", 990), ("max", 1_000)];

/// The output of `raftarium measure --json`.
#[derive(Serialize)]
struct Document<'a> {
    command: &'static str,
    commit: &'static str,
    interrupted: bool,
    percentiles: BTreeMap<&'static str, BTreeMap<&'static str, Option<u64>>>,
    figures: &'a Figures,
    /// The error if the distributions could not be written to their file.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<&'a String>,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let destination = Destination::of(args.out.as_ref(), common)?;
    // `--json --as json` needs no file: standard output then contains only the distributions, as a valid JSON
    // document.
    if common.json && destination.is_none() && matches!(args.form, Some(Form::Svg | Form::Csv)) {
        return Err(Error::Usage(
            "--json uses standard output: choose a file for the distributions with --out FILE".to_owned(),
        ));
    }
    let trial = args.trial();
    let figures = measure(args, &trial, stop)?;
    let title = format!(
        "{} of {} with {}, latency {} ± {}",
        pluralize(figures.runs, "run"),
        exact_duration(args.time),
        pluralize(u64::from(args.nodes), "node"),
        args.latency,
        args.jitter()
    );
    let mut error = None;
    if let Some(form) = args.form {
        let text = match form {
            Form::Svg => svg(&title, &curves(&figures)),
            Form::Csv => csv(&figures),
            Form::Json => serde_json::to_string_pretty(&figures).unwrap_or_default() + "\n",
        };
        let Some(destination) = destination else {
            say!("{}", text.trim_end());
            return Ok(outcome(stop));
        };
        let written = destination.write(text.into_bytes(), stop);
        error = written.err().map(|error| error.to_string());
    }
    if common.json {
        let percentiles = METRICS.iter().map(|metric| {
            let values = (metric.values)(&figures);
            let percentiles = PERCENTILES.map(|(name, part)| (name, values.per_thousand(part)));
            (metric.key, BTreeMap::from(percentiles))
        });
        terminal::json(&Document {
            command: "measure",
            commit: crate::COMMIT,
            interrupted: stop.is_set(),
            percentiles: percentiles.collect(),
            figures: &figures,
            error: error.as_ref(),
        });
    } else {
        print(&title, &figures);
        if stop.is_set() {
            say!("{WARN}interrupted{WARN:#}: the figures cover the finished runs");
        }
    }
    Ok(terminal::outcome(outcome(stop), error.as_ref()))
}

fn outcome(stop: &Stop) -> Outcome {
    if stop.is_set() {
        Outcome::Interrupted
    } else {
        Outcome::Success
    }
}

impl Args {
    fn jitter(&self) -> Micros {
        let default = Micros::from_millis(4).min(self.latency);
        self.jitter.unwrap_or(default)
    }

    fn trial(&self) -> Trial {
        Trial {
            settings: Settings {
                nodes: self.nodes,
                link: LinkSettings {
                    latency: self.latency,
                    jitter: self.jitter(),
                    loss_per_million: self.loss,
                    ..LinkSettings::default()
                },
                ..Settings::default()
            },
            length: self.time,
            ask_every: self.ask_every,
            crash_every: self.crash_every,
        }
    }
}

/// Simulates one run for each seed, on several threads, and adds up the results.
fn measure(args: &Args, trial: &Trial, stop: &Stop) -> Result<Figures, Error> {
    // Check the settings before the threads start, because the threads ignore errors.
    trial.settings.validate()?;
    let mut progress = Progress::of(Some(args.seeds.end - args.seeds.start), "runs");
    let (seeds, trial) = (Arc::new(NumberQueue::new(&args.seeds)), Arc::new(trial.clone()));
    let (sender, results) = mpsc::channel();
    for _ in 0..jobs(args.jobs).get() {
        let (sender, seeds, trial) = (sender.clone(), Arc::clone(&seeds), Arc::clone(&trial));
        // These threads are not joined. They cannot be interrupted, and end with the program.
        std::thread::spawn(move || {
            while let Some(seed) = seeds.take() {
                if trial.run(seed).is_ok_and(|figures| sender.send(figures).is_err()) {
                    return;
                }
            }
        });
    }
    drop(sender);
    let mut sum = Figures::default();
    while !stop.is_set() {
        match results.recv_timeout(Duration::from_millis(50)) {
            Ok(figures) => sum.merge(&figures),
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => break,
        }
        progress.update(sum.runs, |progress| progress.speed(sum.committed, "commits"));
    }
    progress.clear();
    Ok(sum)
}

fn curves(figures: &Figures) -> Vec<Curve<'_>> {
    let curve = |metric: &Metric| Curve {
        title: metric.title,
        unit: metric.unit,
        values: (metric.values)(figures),
    };
    METRICS.iter().map(curve).collect()
}

/// Formats the distributions as CSV. Each row has a metric, its unit, a value, the number of measurements
/// with this value, and the share of measurements up to it.
fn csv(figures: &Figures) -> String {
    let mut text = "figure,unit,value,count,share\n".to_owned();
    for Metric {
        key, unit, values, ..
    } in METRICS
    {
        let values = values(figures);
        let mut cumulative = 0;
        for (value, count) in values.iter() {
            cumulative += count;
            let share = cumulative as f64 / values.len() as f64;
            let value = value as f64 / THOUSANDTHS_PER_UNIT;
            let _ = writeln!(text, "{key},{unit},{value},{count},{share:.6}");
        }
    }
    text
}

fn print(title: &str, figures: &Figures) {
    say!("{title}");
    say!("");
    let [p50, p90, p99, max] = PERCENTILES.map(|(name, _)| name);
    say!(
        "{BOLD}{:24} {p50:>10} {p90:>10} {p99:>10} {max:>10} {:>10}{BOLD:#}",
        "",
        "count"
    );
    for curve in curves(figures) {
        let [p50, p90, p99, max] = PERCENTILES.map(|(_, part)| {
            let value = curve.values.per_thousand(part);
            value.map_or_else(
                || "-".to_owned(),
                |value| format_short(value as f64 / THOUSANDTHS_PER_UNIT),
            )
        });
        let title = if curve.unit.is_empty() {
            curve.title.to_owned()
        } else {
            format!("{}, {}", curve.title, curve.unit)
        };
        let count = group_digits(curve.values.len());
        say!("{title:24} {p50:>10} {p90:>10} {p99:>10} {max:>10} {count:>10}");
    }
}
