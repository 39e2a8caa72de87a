//! `raftarium incident`: saves what the nodes of a running cluster have done lately, and replays it.

mod open;
mod save;
mod test;

use crate::commands::replay::story;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::output::date::Date;
use crate::output::format::{invariant_title, pluralize, seconds};
use crate::output::progress::Progress;
use crate::output::terminal::{self, BAD, BOLD, DIM, GOOD, note, say};
use crate::{CommonOptions, Outcome};
use raft_node::raft::{self, Event, Instant, NodeId, Role};
use raft_sim::{Action, Cluster, EventId, EventKind, Observed, Record, Tapes, Violation, letter};
use raft_tape::{Chunk, Incident};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::time::{self, Duration};

/// Number of events to replay before checking for an interrupt and updating the progress line.
const EVENTS_PER_SLICE: u64 = 10_000;
const SHOW_PROGRESS_AFTER: Duration = Duration::from_secs(1);

const EXAMPLES: &str = "\
Examples:
  Save the latest minutes of a running cluster, without the data of its clients:
    raftarium incident save monday.incident
  Replay them, and check every invariant of Raft:
    raftarium incident check monday.incident
  Watch them in the browser:
    raftarium incident open monday.incident
  Keep them as a Rust test:
    raftarium incident test monday.incident --out tests";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    #[command(subcommand)]
    action: Subcommand,
}

#[derive(clap::Subcommand, Debug)]
enum Subcommand {
    /// Save the recent history of all nodes as an incident file. Client commands are replaced by zeros.
    Save(save::Args),
    /// Replay an incident: print its elections, and check every invariant. The exit status is 1 if one was
    /// violated.
    Check(Check),
    /// Serve the page on this machine, and show the incident there.
    Open(open::Args),
    /// Write a Rust test that replays an incident, and fails if an invariant is violated.
    Test(test::Args),
}

#[derive(clap::Args, Debug)]
struct Check {
    /// File written by `raftarium incident save`.
    #[arg(value_name = "FILE")]
    file: PathBuf,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    match &args.action {
        Subcommand::Save(args) => save::run(args, common, stop),
        Subcommand::Check(args) => check(args, common, stop),
        Subcommand::Open(args) => open::run(args, common, stop),
        Subcommand::Test(args) => test::run(args, common, stop),
    }
}

fn check(args: &Check, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let replay = Replay::read(&args.file, usize::MAX)?;
    if !common.json {
        replay.print_header();
    }
    let mut lines = Vec::new();
    let played = replay.play(stop, |record| {
        if common.json {
            lines.push(story::line(record));
        } else {
            story::print(record);
        }
    })?;
    if common.json {
        terminal::json(&json!({
            "command": "incident check",
            "nodes": replay.nodes,
            "since": replay.tapes.origin(),
            "elections": played.elections,
            "leader": played.leader.map(|leader| leader.0),
            "broken": played.broken.iter().map(|(invariant, description)| json!({ "law": invariant, "says": description })).collect::<Vec<_>>(),
            "story": lines,
        }));
    } else {
        played.print();
    }
    Ok(if played.broken.is_empty() {
        Outcome::Success
    } else {
        Outcome::Failure
    })
}

/// An incident that can be replayed.
struct Replay {
    incident: Incident,
    tapes: Tapes,
    /// The highest node number. The replay has all nodes from 1 to this one.
    nodes: u32,
}

/// The result of a replay.
struct ReplayResult {
    elections: u64,
    /// The leader at the end.
    leader: Option<NodeId>,
    /// All violations, oldest first: the name of the invariant, and an explanation. An invariant can occur
    /// several times.
    broken: Vec<(&'static str, String)>,
}

impl Replay {
    /// Reads a file. `bytes_max` is the maximum uncompressed size.
    fn read(path: &Path, bytes_max: usize) -> Result<Self, Error> {
        let to_error = |problem: String| Error::Results {
            path: path.to_path_buf(),
            problem,
        };
        let bytes = std::fs::read(path).map_err(Error::read(path))?;
        let incident =
            Incident::decode_up_to(&bytes, bytes_max).map_err(|error| to_error(error.to_string()))?;
        if incident.core != raft::VERSION {
            note(&format!(
                "version {} of the core ran on the nodes, and this program has version {}, so the replay can differ",
                incident.core,
                raft::VERSION
            ));
        }
        let tapes =
            Tapes::new(&incident.pieces, incident.saved).map_err(|error| to_error(error.to_string()))?;
        tapes.close();
        let nodes = incident.pieces.iter().map(|chunk| chunk.life.node.0).max();
        Ok(Self {
            tapes,
            nodes: nodes.ok_or_else(|| to_error("it contains no nodes".to_owned()))?,
            incident,
        })
    }

    /// Prints when the incident happened, and the letters that stand for its nodes.
    fn print_header(&self) {
        let names: Vec<_> = (1..=self.nodes)
            .map(|node| letter(NodeId(node)).to_string())
            .collect();
        say!(
            "{BOLD}{} from {}{BOLD:#}; nodes 1 to {} are called {}",
            span(&self.incident.pieces),
            date(self.tapes.origin()),
            self.nodes,
            names.join(", ")
        );
        for missing in &self.incident.missing {
            note(&format!(
                "the tape of node {} is missing: {}",
                missing.node, missing.why
            ));
        }
    }

    /// Replays all events, and passes elections, their causes and violations to `show`.
    fn play(&self, stop: &Stop, mut show: impl FnMut(&Record)) -> Result<ReplayResult, Error> {
        let mut cluster = Cluster::of_tapes(&self.tapes, self.nodes)?;
        let (started, mut progress) = (time::Instant::now(), None::<Progress>);
        let (mut next_to_show, mut elections) = (EventId(0), 0);
        // The invariants that were violated so far. Later violations of the same invariant are not shown,
        // because every event after the first one can cause another.
        let mut broken = Vec::new();
        while cluster.step() {
            for record in cluster.journal().since(next_to_show) {
                elections += u64::from(elects_leader(record));
                let is_repeated = match &record.what {
                    EventKind::Broken(violation) if broken.contains(&violation.invariant()) => true,
                    EventKind::Broken(violation) => {
                        broken.push(violation.invariant());
                        false
                    }
                    _ => false,
                };
                if is_important(record) && !is_repeated {
                    if let Some(progress) = &mut progress {
                        progress.clear();
                    }
                    show(record);
                }
            }
            next_to_show = cluster.journal().end();
            if cluster.events() % EVENTS_PER_SLICE != 0 {
                continue;
            }
            if stop.is_set() {
                return Err(Error::Interrupted);
            }
            if started.elapsed() > SHOW_PROGRESS_AFTER {
                let total = self.tapes.events() as u64;
                let progress =
                    progress.get_or_insert_with(|| Progress::of(Some(total), "events").since(started));
                progress.update(cluster.events(), |_| format!("at {}", seconds(cluster.now())));
            }
        }
        if let Some(progress) = &mut progress {
            progress.clear();
        }
        let explain = |(_, violation): (EventId, &Violation)| {
            (violation.invariant().name(), raft_sim::story::broken(violation))
        };
        Ok(ReplayResult {
            elections,
            leader: cluster.leader(),
            broken: cluster.violations().map(explain).collect(),
        })
    }
}

impl ReplayResult {
    fn print(&self) {
        let leader = self.leader.map_or_else(
            || "no leader at the end".to_owned(),
            |leader| format!("{} is leader at the end", letter(leader)),
        );
        say!("{}; {leader}", pluralize(self.elections, "election"));
        for (position, (invariant, description)) in self.broken.iter().enumerate() {
            let is_same = |(other, _): &&(&str, String)| other == invariant;
            if self.broken[..position].iter().any(|broken| is_same(&broken)) {
                continue;
            }
            let again = self.broken[position + 1..].iter().filter(is_same).count();
            let again = if again == 0 {
                String::new()
            } else {
                format!(" {DIM}({again} more){DIM:#}")
            };
            say!(
                "{BAD}violated{BAD:#}  {BOLD}{}{BOLD:#}: {description}{again}",
                invariant_title(invariant)
            );
        }
        if self.broken.is_empty() {
            say!("{GOOD}passed{GOOD:#}  all invariants");
        }
    }
}

fn elects_leader(record: &Record) -> bool {
    matches!(
        &record.what,
        EventKind::Node(Event::RoleChanged { to: Role::Leader, .. })
    )
}

/// Returns `true` for events that explain elections, and for violations.
fn is_important(record: &Record) -> bool {
    match &record.what {
        EventKind::Acted(action) => !matches!(action, Action::Submit { .. }),
        EventKind::Node(event) => matches!(
            event,
            Event::RoleChanged { .. }
                | Event::TransferBegun { .. }
                | Event::TransferGivenUp { .. }
                | Event::MembershipCommitted { .. }
                | Event::Halted { .. }
        ),
        what => matches!(
            what,
            EventKind::Started { .. }
                | EventKind::Stopped { .. }
                | EventKind::DiskFailed
                | EventKind::Broken(_)
        ),
    }
}

/// Returns the time between the first and the last step of all tapes, such as "2m 3s".
fn span(chunks: &[Chunk]) -> String {
    let unix_time = |chunk: &Chunk, at: Instant| chunk.life.epoch.saturating_add(at.0);
    let first = chunks.iter().filter(|chunk| chunk.state.is_some());
    let first = first.map(|chunk| unix_time(chunk, chunk.since)).min();
    let last = chunks.iter().filter_map(|chunk| {
        let steps = chunk.steps().ok()?;
        steps.last().map(|(at, _)| unix_time(chunk, *at))
    });
    let length = last.max().unwrap_or(0).saturating_sub(first.unwrap_or(0));
    crate::output::format::brief_duration(Duration::from_micros(length))
}

/// Formats a time, given in microseconds since 1970, such as "2026-01-31T12:00:00Z".
fn date(micros: u64) -> String {
    Date::from_unix_time(Duration::from_micros(micros)).with_seconds()
}
