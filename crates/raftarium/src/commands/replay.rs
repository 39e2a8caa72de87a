//! `raftarium replay`: replays a recording, and prints its events and violations.

pub(crate) mod story;

use crate::arguments::values::{duration, parse_integer};
use crate::error::Error;
use crate::fault_runs::finding::explanation;
use crate::interrupt::Stop;
use crate::output::format::{group_digits, invariant_title, pluralize, seconds};
use crate::output::terminal::{self, BAD, BOLD, DIM, GOOD, WARN, say};
use crate::recording::load::{RECORDING_PLACEHOLDER, load};
use crate::recording::play::Playback;
use crate::{CommonOptions, Outcome};
use raft_sim::mutants::off_in;
use raft_sim::{EventId, EventKind, Instant, Invariant, Observed, Player, Record, Saved, letter};
use serde::Serialize;
use story::Detail;

const EXAMPLES: &str = "\
Examples:
  Print the important events:
    raftarium replay run.json
  Print every event:
    raftarium replay run.json --story all
  Stop at a simulated time, or after event 4711:
    raftarium replay run.json --until 12.5s
    raftarium replay run.json --until 4711
  Print only the fingerprint and the violations, as JSON:
    raftarium replay run.json --json --story none

Exit status: 0 no violation, 1 an invariant was violated, 2 error, 130 interrupted.";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    /// Recording: a file, a link, or `-` for standard input.
    #[arg(value_name = RECORDING_PLACEHOLDER)]
    recording: String,
    /// Stop at a simulated time (12.5s) or after an event (4711).
    #[arg(long, value_name = "TIME|EVENT", value_parser = until)]
    until: Option<StopPoint>,
    /// Events to print.
    #[arg(long, value_enum, default_value_t = Detail::Brief)]
    story: Detail,
}

#[derive(Clone, Copy, Debug)]
enum StopPoint {
    Time(Instant),
    Event(EventId),
}

/// Parses `--until`: an event number, or a duration such as `12.5s`.
fn until(text: &str) -> Result<StopPoint, String> {
    if let Some(event) = parse_integer(text.trim_start_matches('#')) {
        return Ok(StopPoint::Event(EventId(event)));
    }
    // Users should be able to copy the time of a printed event. These times have fractions, which `duration`
    // does not accept.
    let seconds = text
        .strip_suffix('s')
        .and_then(|number| number.trim().parse().ok());
    let parse_seconds = |seconds| std::time::Duration::try_from_secs_f64(seconds).ok();
    if let Some(micros) = seconds
        .and_then(parse_seconds)
        .and_then(|time| u64::try_from(time.as_micros()).ok())
    {
        return Ok(StopPoint::Time(Instant(micros)));
    }
    duration(text).map(|time| StopPoint::Time(Instant(time.0)))
}

impl StopPoint {
    fn reached(self, player: &Player<'_>) -> bool {
        match self {
            Self::Event(event) => player.cluster().journal().end() > event,
            Self::Time(at) => player.next_at() > at,
        }
    }
}

/// A violation in the JSON output.
#[derive(Clone, Debug, Serialize)]
struct Violation {
    #[serde(rename = "law")]
    invariant: &'static str,
    says: String,
    event: u64,
    at: u64,
    node: Option<u32>,
}

/// The output of `raftarium replay --json`.
#[derive(Serialize)]
struct Document {
    command: &'static str,
    fingerprint: String,
    /// True if the replay matches the recording. `null` if the replay stopped early, or if it differs and
    /// another version of the core made the recording.
    agrees: Option<bool>,
    /// The difference between the replay and the recording, in one sentence.
    difference: Option<String>,
    core: u32,
    seed: String,
    nodes: u32,
    actions: usize,
    events: u64,
    at: u64,
    held: Vec<&'static str>,
    #[serde(rename = "broken")]
    violations: Vec<Violation>,
    story: Vec<story::Line>,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let Saved { recording, event, .. } = load(&args.recording, stop)?;
    for rule in off_in(&recording.settings).filter(|_| !common.json) {
        say!(
            "{WARN}rule off{WARN:#}     {BOLD}{}{BOLD:#}: in correct Raft, {}",
            rule.name,
            rule.says
        );
    }
    let mut playback = Playback::new(&args.recording, &recording, stop)?;
    let mut lines = Vec::new();
    let mut violations = Vec::new();
    let mut next_to_print = EventId(0);
    loop {
        let mut records = Vec::new();
        for record in playback.cluster().journal().since(next_to_print) {
            if let StopPoint::Event(last) = args.until.unwrap_or(StopPoint::Event(EventId(u64::MAX)))
                && record.id > last
            {
                break;
            }
            violations.extend(violation(record));
            if !args.story.includes(record) && event != Some(record.id) {
                continue;
            }
            if common.json {
                lines.push(story::line(record));
            } else {
                records.push(record.clone());
            }
        }
        if !records.is_empty() {
            playback.clear_progress();
            records.iter().for_each(story::print);
        }
        next_to_print = playback.cluster().journal().end();
        let reached = args.until.is_some_and(|until| until.reached(playback.player()));
        if reached || !playback.step()? {
            break;
        }
    }
    playback.clear();
    let cluster = playback.cluster();
    let was_not_violated =
        |invariant: &&Invariant| violations.iter().all(|found| found.invariant != invariant.name());
    let document = Document {
        command: "replay",
        fingerprint: cluster.fingerprint().to_string(),
        agrees: playback.player().agrees(),
        difference: playback
            .player()
            .difference()
            .map(|difference| difference.to_string()),
        core: recording.core,
        seed: format!("{:016x}", recording.seed),
        nodes: cluster.nodes(),
        actions: recording.actions.len(),
        events: cluster.events(),
        at: cluster.now().0,
        held: Invariant::ALL
            .iter()
            .filter(was_not_violated)
            .map(|invariant| invariant.name())
            .collect(),
        violations,
        story: lines,
    };
    if common.json {
        terminal::json(&document);
    } else {
        document.print(args.story);
    }
    Ok(if stop.is_set() {
        Outcome::Interrupted
    } else if document.violations.is_empty() {
        Outcome::Success
    } else {
        Outcome::Failure
    })
}

fn violation(record: &Record) -> Option<Violation> {
    let EventKind::Broken(violation) = &record.what else {
        return None;
    };
    Some(Violation {
        invariant: violation.invariant().name(),
        says: explanation(record),
        event: record.id.0,
        at: record.at.0,
        node: record.node.map(|node| node.0),
    })
}

impl Document {
    fn print(&self, story: Detail) {
        if story != Detail::None {
            say!("");
        }
        let agrees = match (&self.difference, self.agrees) {
            (Some(difference), _) => format!("{WARN}{difference}{WARN:#}"),
            (None, Some(_)) => format!("{GOOD}matches the recording{GOOD:#}"),
            (None, None) => format!("{DIM}stopped before the end of the recording{DIM:#}"),
        };
        say!("fingerprint  {BOLD}{}{BOLD:#}  {agrees}", self.fingerprint);
        say!(
            "run          {}, {}, {} in {}, seed {}",
            pluralize(u64::from(self.nodes), "node"),
            pluralize(self.actions as u64, "action"),
            pluralize(self.events, "simulation step"),
            seconds(Instant(self.at)),
            self.seed
        );
        for Violation {
            invariant,
            says,
            event,
            at,
            node,
        } in &self.violations
        {
            let node = node.map_or_else(String::new, |node| {
                format!(", node {}", letter(raft_sim::NodeId(node)))
            });
            say!(
                "{BAD}violated{BAD:#}     {BOLD}{}{BOLD:#}: {says} {DIM}(event {}, {}{node}){DIM:#}",
                invariant_title(invariant),
                group_digits(*event),
                seconds(Instant(*at))
            );
        }
        let checked = if self.violations.is_empty() {
            "all invariants"
        } else {
            "the other invariants"
        };
        let held: Vec<_> = self.held.iter().map(|name| invariant_title(name)).collect();
        say!("{GOOD}passed{GOOD:#}       {checked}: {}", held.join(", "));
    }
}
