//! `raftarium check`: checks the user's own Raft.

mod course;
mod names;
mod report;

use crate::arguments::values::{duration, number};
use crate::error::{Error, reason};
use crate::interrupt::Stop;
use crate::output::progress::Progress;
use crate::output::terminal::{self, say};
use crate::{CommonOptions, Outcome};
use course::Course;
use names::Names;
use raft_check::{Lab, Launch, Limits, Mapping, Problem, Program, Report, Settings, Starter, Topic, Verdict};
use raft_sim::Micros;
use serde_json::Value;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

const MAPPING_BYTES_MAX: u64 = 64 << 10;

const EXAMPLES: &str = "\
Examples:
  Check a program that speaks Maelstrom's lin-kv:
    raftarium check -- python3 raft.py
  Check a solution to MIT's Go lab:
    raftarium check --lab 6.5840/src
  Begin a new Raft:
    raftarium check --starter python
  See a report, for our own Raft with a rule switched off:
    raftarium check --only late-append -- raftarium maelstrom --mutant truncates_only_on_conflict

The trace of each broken rule is saved as EXAM.trace, for `raftarium open`. docs/check.md is the guide.

Exit status: 0 all exams were passed, 1 a rule is broken, 2 the program cannot be checked, 3 none is broken, but some are not written yet or unclear.";

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
// The usage that clap derives from the group lacks the `--`.
#[command(
    override_usage = "raftarium check [OPTIONS] <-- PROGRAM...|--lab <DIR>|--starter <LANGUAGE>|--list>"
)]
#[group(skip)]
#[command(group = clap::ArgGroup::new("subject").required(true).args(["program", "lab", "starter", "list"]))]
pub(crate) struct Args {
    /// The program and its arguments, after `--`.
    #[arg(last = true, value_name = "PROGRAM")]
    program: Vec<OsString>,
    /// Directory of a solution to MIT's Go lab. Needs Go on the PATH.
    #[arg(long, value_name = "DIR")]
    lab: Option<PathBuf>,
    /// Print an empty node in this language.
    #[arg(long, value_name = "LANGUAGE")]
    starter: Option<Language>,
    /// List the exams.
    #[arg(long)]
    list: bool,
    /// Give only this exam, or those of this topic or part of MIT's lab, such as 3A. Can be repeated.
    #[arg(long, value_name = "EXAM|TOPIC|PART")]
    only: Vec<String>,
    /// TOML file with your names for fields that are not recognised.
    #[arg(long, value_name = "FILE")]
    map: Option<PathBuf>,
    /// Leave out the likely cause of a broken rule, and its card.
    #[arg(long)]
    no_hints: bool,
    /// Directory for the traces.
    #[arg(long, value_name = "DIR", default_value = ".")]
    traces: PathBuf,
    /// Time after which the remaining exams are given up.
    #[arg(long, value_name = "DURATION", default_value = "5m", value_parser = duration)]
    time_limit: Micros,
    /// Number of exams at the same time [default: from four per CPU up to 32, by the election timeout].
    #[arg(short, long, value_name = "N", value_parser = number(1..=64_usize))]
    jobs: Option<usize>,
}

#[derive(clap::ValueEnum, Clone, Copy, Debug)]
enum Language {
    Python,
    Go,
    Rust,
}

impl From<Problem> for Error {
    fn from(problem: Problem) -> Self {
        match problem {
            Problem::Interrupted => Self::Interrupted,
            other => Self::Usage(other.to_string()),
        }
    }
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    if let Some(language) = args.starter {
        let starter = match language {
            Language::Python => Starter::Python,
            Language::Go => Starter::Go,
            Language::Rust => Starter::Rust,
        };
        terminal::bytes(starter.source().as_bytes());
        return Ok(Outcome::Success);
    }
    if args.list {
        list(common);
        return Ok(Outcome::Success);
    }
    let report = check(args, stop)?;
    let names = if args.lab.is_some() {
        Names::of_lab()
    } else {
        Names::of_program(report.node_ids.clone())
    };
    let (traces, error) = save_traces(&report, &names, &args.traces);
    let course = args.lab.as_deref().map(Course::of_lab);
    if common.json {
        let mut document = serde_json::json!(report);
        let topics = report.exams.iter().map(|exam| exam.rule.topic);
        add_parts(&mut document, topics, course.unwrap_or(Course::SINCE_2024));
        (document["command"], document["traces"]) = ("check".into(), serde_json::json!(traces));
        document["node_ids"] = names.ids.into();
        terminal::json(&document);
    } else {
        report::print(&report, &args.subject(), &traces, &names, course);
    }
    let outcome = match (report.count(Verdict::Broken), report.count(Verdict::Passed)) {
        (1.., _) => Outcome::Failure,
        (_, passed) if passed < report.exams.len().max(1) => Outcome::Inconclusive,
        _ => Outcome::Success,
    };
    Ok(terminal::outcome(outcome, error.as_ref()))
}

fn list(common: &CommonOptions) {
    let exams = raft_check::exams();
    if common.json {
        let mut document = serde_json::json!({ "command": "check", "exams": exams });
        add_parts(
            &mut document,
            exams.iter().map(|exam| exam.topic),
            Course::SINCE_2024,
        );
        return terminal::json(&document);
    }
    let width = exams.iter().map(|exam| exam.name.len() + 1).max().unwrap_or(0);
    for exam in exams {
        say!(
            "{:<12} {:<3} {:<width$} {} ({})",
            exam.topic,
            Course::SINCE_2024.part(exam.topic).as_deref().unwrap_or("-"),
            exam.name,
            exam.title,
            exam.section
        );
    }
}

fn add_parts(document: &mut Value, topics: impl Iterator<Item = Topic>, course: Course) {
    for (number, topic) in topics.enumerate() {
        document["exams"][number]["part"] = course.part(topic).into();
    }
}

fn check(args: &Args, stop: &Stop) -> Result<Report, Error> {
    let mut settings = Settings::default();
    if let Some(path) = &args.map {
        let bytes = crate::recording::load::read(path, MAPPING_BYTES_MAX, stop)?;
        let mapping = Mapping::parse(&String::from_utf8_lossy(&bytes));
        settings.mapping = mapping.map_err(|problem| Error::Results {
            path: path.clone(),
            problem,
        })?;
    }
    (settings.only, settings.hints) = (args.only.clone(), !args.no_hints);
    (settings.jobs, settings.has_adapter) = (args.jobs.unwrap_or(settings.jobs), args.lab.is_some());
    settings.adapts_jobs = args.jobs.is_none();
    settings.seed = getrandom::u64().unwrap_or_default();
    let limits = Limits {
        stop: stop.flag(),
        deadline: Instant::now().checked_add(Duration::from_micros(args.time_limit.0)),
    };
    let launch: Box<dyn Launch> = match &args.lab {
        Some(directory) => Box::new(Lab::build(directory, limits)?),
        None => Box::new(Program::new(args.program.clone(), limits)),
    };
    let progress = Mutex::new(None);
    let update = |done: usize, all: usize| {
        let mut progress = progress.lock().unwrap_or_else(PoisonError::into_inner);
        let progress = progress.get_or_insert_with(|| Progress::of(Some(all as u64), "exams"));
        progress.update(done as u64, |_| String::new());
    };
    let report = raft_check::check(&*launch, &settings, &update);
    (progress
        .into_inner()
        .unwrap_or_else(PoisonError::into_inner)
        .iter_mut())
    .for_each(Progress::clear);
    Ok(report?)
}

/// Returns the file of each exam that has a trace, and the first error.
fn save_traces(report: &Report, names: &Names, directory: &Path) -> (report::Traces, Option<String>) {
    let (mut files, mut first_error) = (report::Traces::new(), None);
    for exam in report.exams.iter().map(|exam| names.in_finding(exam)) {
        let Some(trace) = &exam.trace else { continue };
        let path: PathBuf = directory
            .join(format!("{}.trace", trace.exam))
            .components()
            .skip_while(|part| *part == std::path::Component::CurDir)
            .collect();
        let bytes = serde_json::to_vec(trace).unwrap_or_default();
        match std::fs::create_dir_all(directory).and_then(|()| std::fs::write(&path, bytes)) {
            Ok(()) => drop(files.insert(trace.exam.clone(), path.display().to_string())),
            Err(error) => drop(first_error.get_or_insert(format!(
                "cannot write {}: {}. Choose another directory with --traces",
                path.display(),
                reason(&error)
            ))),
        }
    }
    (files, first_error)
}

impl Args {
    /// The arguments that name the program, as a shell needs them.
    fn subject(&self) -> String {
        let option = |name: &str, path: &Option<PathBuf>| {
            path.as_ref()
                .map(|path| format!("{name} {}", report::quoted(&path.to_string_lossy())))
        };
        let words = self
            .program
            .iter()
            .map(|word| report::quoted(&word.to_string_lossy()));
        let program = (!self.program.is_empty())
            .then(|| words.fold("--".to_owned(), |line, word| format!("{line} {word}")));
        let parts: Vec<_> = [option("--map", &self.map), option("--lab", &self.lab), program]
            .into_iter()
            .flatten()
            .collect();
        parts.join(" ")
    }
}
