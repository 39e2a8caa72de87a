//! Prints the results of all libraries as tables, with the limits and goals for this project's core.

use crate::libraries::{
    CORES, Entry, FASTEST, MEMORY_WORKLOAD, OURS, WITH_EVENTS, WITHOUT_PRE_VOTE, WORKLOADS,
};
use crate::measure::Sample;
use crate::workload::Work;

/// The measurements of one library in one workload, one for each round.
#[derive(Default)]
struct Samples(Vec<Sample>);

impl Samples {
    fn median(&self, value: impl Fn(&Sample) -> u64) -> Option<f64> {
        let mut values: Vec<f64> = self
            .0
            .iter()
            .map(|sample| per_unit(value(sample), sample.units))
            .collect();
        values.sort_by(f64::total_cmp);
        values.get(values.len() / 2).copied()
    }

    fn nanoseconds(&self) -> Option<f64> {
        self.median(|sample| sample.nanoseconds)
    }
}

#[allow(clippy::cast_precision_loss, reason = "figures far below 2^52")]
fn per_unit(value: u64, units: u64) -> f64 {
    value as f64 / units as f64
}

/// Runs a workload on these libraries: first a short run of each to warm up, then `rounds` rounds with one
/// run of each.
fn samples(work: Work, cores: &[usize], rounds: usize) -> Vec<Samples> {
    let mut found: Vec<Samples> = CORES.iter().map(|_| Samples::default()).collect();
    for core in cores {
        CORES[*core].run(work.tenth());
    }
    for _ in 0..rounds {
        for core in cores {
            found[*core].0.extend(CORES[*core].run(work));
        }
    }
    found
}

/// The numbers of checked limits, exceeded limits and reached goals.
#[derive(Default)]
pub(crate) struct Score {
    limits: u32,
    missed: u32,
    goals_reached: u32,
}

impl Score {
    fn judge(&mut self, value: f64, limit: f64, goal: f64) -> &'static str {
        self.limits += 1;
        if value <= goal {
            self.goals_reached += 1;
            "goal"
        } else if value <= limit {
            "ok"
        } else {
            self.missed += 1;
            "MISSED"
        }
    }

    pub(crate) fn summary(&self) -> String {
        let reached = self.limits - self.missed;
        format!(
            "{reached} of {} limits kept, {} goals reached",
            self.limits, self.goals_reached
        )
    }
}

fn format_value(value: Option<f64>) -> String {
    value.map_or_else(|| "-".to_owned(), |value| format!("{value:.0}"))
}

fn ratio(value: Option<f64>, to: Option<f64>) -> String {
    match (value, to) {
        (Some(value), Some(to)) => format!("{:.2}", value / to),
        _ => "-".to_owned(),
    }
}

/// Prints a table with a row for each workload: the median time of each library in `rounds` rounds, and this
/// project's time divided by noraft's.
pub(crate) fn times(rounds: usize, entries: &[&Entry], score: &mut Score) {
    println!(
        "Nanoseconds per unit, medians of {rounds} interleaved rounds. The ratio is ours to noraft's.\n"
    );
    println!(
        "| {:<34} | {:>6} | {:>6} | {:>5} | {:>5} | {:>4} | {:<7} | {:>9} | {:>7} | {:>8} | {:>11} |",
        "workload",
        "ours",
        "noraft",
        "ratio",
        "limit",
        "goal",
        "result",
        "omnipaxos",
        "raft-rs",
        "openraft",
        "events cost"
    );
    println!(
        "|{}|---:|---:|---:|---:|---:|---|---:|---:|---:|---:|",
        "-".repeat(36)
    );
    let cores: Vec<usize> = (0..CORES.len())
        .filter(|core| *core != WITHOUT_PRE_VOTE)
        .collect();
    for entry in entries {
        let found = samples(entry.work, &cores, rounds);
        let time = |core: usize| found[core].nanoseconds();
        let (ours, fastest) = (time(OURS), time(FASTEST));
        let (mut limit, mut goal, mut result) = (String::new(), String::new(), "");
        if let (Some(target), Some(ours), Some(fastest)) = (entry.target, ours, fastest) {
            limit = format!("{:.2}", target.limit);
            goal = format!("{:.2}", target.goal);
            result = score.judge(ours / fastest, target.limit, target.goal);
        }
        println!(
            "| {:<34} | {:>6} | {:>6} | {:>5} | {limit:>5} | {goal:>4} | {result:<7} | {:>9} | {:>7} | {:>8} | {:>10}x |",
            entry.what,
            format_value(ours),
            format_value(fastest),
            ratio(ours, fastest),
            format_value(time(2)),
            format_value(time(3)),
            format_value(time(4)),
            ratio(time(WITH_EVENTS), ours),
        );
    }
    println!();
}

fn work_of(name: &str) -> Option<Work> {
    WORKLOADS
        .iter()
        .find(|entry| entry.name == name)
        .map(|entry| entry.work)
}

fn allocations(core: usize, name: &str) -> Option<f64> {
    let sample = CORES[core].run(work_of(name)?)?;
    Some(per_unit(sample.allocations, sample.units))
}

fn messages(core: usize) -> Option<f64> {
    let sample = CORES[core].run(work_of("elect5")?)?;
    Some(per_unit(sample.messages, sample.units))
}

fn bytes_per_entry(core: usize) -> Option<f64> {
    let sample = CORES[core].run(MEMORY_WORKLOAD)?;
    Some(per_unit(sample.held_bytes, sample.units))
}

/// Measures how long a node needs per entry to catch up if it lacks 200,000 entries, and if it lacks 50,000.
/// Returns the first time divided by the second.
fn catch_up_growth() -> Option<f64> {
    let time = |entries| samples(Work::CatchUp { entries, size: 16 }, &[OURS], 5)[OURS].nanoseconds();
    Some(time(200_000)? / time(50_000)?)
}

/// Prints a table of the results that hardly depend on the speed of the machine: messages, memory,
/// allocations, and the ratio from [`catch_up_growth`].
pub(crate) fn counts(score: &mut Score) {
    let size = |bytes: usize| u32::try_from(bytes).ok().map(f64::from);
    let rows = [
        (
            "messages per election, with pre-vote",
            messages(OURS),
            None,
            34.0,
            34.0,
        ),
        (
            "messages per election, without pre-vote",
            messages(WITHOUT_PRE_VOTE),
            messages(FASTEST),
            26.0,
            26.0,
        ),
        (
            "heap bytes per stored entry of 16 B",
            bytes_per_entry(OURS),
            bytes_per_entry(FASTEST),
            64.0,
            48.0,
        ),
        (
            "size of a message in bytes",
            size(size_of::<raft::Envelope>()),
            size(size_of::<crate::peers::noraft::Message>()),
            72.0,
            64.0,
        ),
        (
            "allocations per commit, 5 nodes",
            allocations(OURS, "lat5x16"),
            allocations(FASTEST, "lat5x16"),
            6.0,
            3.0,
        ),
        (
            "allocations per entry of a batch, 5 nodes",
            allocations(OURS, "batch5x16"),
            allocations(FASTEST, "batch5x16"),
            1.0,
            0.1,
        ),
        (
            "allocations per tick",
            allocations(OURS, "idle5"),
            allocations(FASTEST, "idle5"),
            0.0,
            0.0,
        ),
        (
            "catching up 200,000 / 50,000, per entry",
            catch_up_growth(),
            None,
            1.5,
            1.2,
        ),
    ];
    println!(
        "| {:<41} | {:>7} | {:>7} | {:>5} | {:>5} | {:<7} |",
        "count", "ours", "noraft", "limit", "goal", "result"
    );
    println!("|{}|---:|---:|---:|---:|---|", "-".repeat(43));
    let number = |value: Option<f64>| value.map_or_else(|| "-".to_owned(), |value| format!("{value:.2}"));
    for (what, ours, fastest, limit, goal) in rows {
        let result = ours.map_or("-", |ours| score.judge(ours, limit, goal));
        println!(
            "| {what:<41} | {:>7} | {:>7} | {limit:>5} | {goal:>5} | {result:<7} |",
            number(ours),
            number(fastest)
        );
    }
    println!();
}
