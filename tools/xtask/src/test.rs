//! `cargo xtask test`: runs all test stages and prints their results.
//!
//! A failed stage does not stop the others. Only stages that need its result are skipped.

mod count;
mod stages;

use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use crate::args::Args;
use crate::failure::Failure;
use crate::shell;

use count::Count;
use stages::{QUICK_STAGES, STAGES};

struct Stage {
    name: &'static str,
    what: &'static str,
    /// True if the stage runs without `--all`.
    daily: bool,
    /// The stage whose result this one needs.
    needs: Option<&'static str>,
    /// Work for this stage that starts as soon as the named stage has passed, in parallel with other stages. It
    /// must not use Cargo's directory for debug builds, or apt-get while another stage can: both have a lock.
    early: Option<(&'static str, fn())>,
    work: fn(&mut Run) -> Result<(), Failure>,
}

impl Stage {
    const fn after(mut self, stage: &'static str) -> Self {
        self.needs = Some(stage);
        self
    }

    const fn with_early_start(mut self, after: &'static str, work: fn()) -> Self {
        self.early = Some((after, work));
        self
    }
}

/// Runs the commands of a stage, and counts the tests in their output.
#[derive(Default)]
struct Run {
    count: Count,
    /// Names of the failed tests, or the failed command if its output names none.
    failures: Vec<String>,
}

impl Run {
    fn run(&mut self, command: std::process::Command) -> Result<(), Failure> {
        let line = shell::line(&command);
        println!("$ {line}");
        let (text, succeeded) = shell::run_and_keep(command)?;
        let count = Count::read(&text);
        let has_failures = count.failed > 0;
        self.count.add(count);
        if succeeded {
            return Ok(());
        }
        let names = count::failed_tests(&text);
        self.failures.extend(if names.is_empty() {
            vec![line.clone()]
        } else {
            names
        });
        if !has_failures {
            self.count.failed += 1;
        }
        Err(Failure::Program {
            line,
            how: String::from("failed"),
            log: None,
            tail: String::new(),
        })
    }

    /// Runs a test command. Returns an error if the command fails or runs no test.
    fn tests(&mut self, command: std::process::Command) -> Result<(), Failure> {
        let line = shell::line(&command);
        let before = self.count;
        self.run(command)?;
        if self.count == before {
            self.count.failed += 1;
            return Err(Failure::wrong(
                format!("`{line}` ran no tests"),
                "Check its filter: were tests renamed?",
            ));
        }
        Ok(())
    }

    fn cargo_tests(&mut self, words: &str) -> Result<(), Failure> {
        let mut cargo = shell::command("cargo");
        cargo.args(words.split(' '));
        self.tests(cargo)
    }

    fn cargo(&mut self, words: &str) -> Result<(), Failure> {
        let mut cargo = shell::command("cargo");
        cargo.args(words.split(' '));
        self.run(cargo)
    }
}

enum Outcome {
    Passed,
    Failed,
    /// The stage was skipped, because it needs the result of the named stage, which did not pass.
    Skipped(&'static str),
}

struct Done {
    stage: &'static Stage,
    outcome: Outcome,
    count: Count,
    failures: Vec<String>,
    took: Duration,
}

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let list = args.flag("--list");
    let only: Vec<String> = args.values("--only")?.into_iter().map(current_name).collect();
    let from = args.value("--from")?.map(current_name);
    // `--all-browsers` is an alias of `--all`, for compatibility with existing scripts.
    let all = args.flag("--all") | args.flag("--all-browsers");
    args.finish()?;
    if list {
        print!("{}", stage_list());
        return Ok(());
    }
    run_stages(&choose(&only, from.as_deref(), all)?)
}

/// `cargo xtask check`: the part of the stages that is quick enough to run after each edit.
pub(crate) fn check(args: Args) -> Result<(), Failure> {
    args.finish()?;
    run_stages(&QUICK_STAGES.iter().collect::<Vec<_>>())
}

fn run_stages(chosen: &[&'static Stage]) -> Result<(), Failure> {
    let started = Instant::now();
    let mut done: Vec<Done> = Vec::new();
    let mut early: Vec<(&str, JoinHandle<()>)> = Vec::new();
    for (at, stage) in chosen.iter().enumerate() {
        for (_, work) in early.extract_if(.., |(name, _)| *name == stage.name) {
            let _ = work.join();
        }
        let result = run_stage(stage, &done);
        let passed = matches!(result.outcome, Outcome::Passed);
        done.push(result);
        for later in chosen.iter().skip(at + 1).filter(|_| passed) {
            if let Some((_, work)) = later.early.filter(|(after, _)| *after == stage.name) {
                early.push((later.name, thread::spawn(work)));
            }
        }
    }
    conclude(&done, started.elapsed())
}

/// Translates former names of stages, for existing scripts.
fn current_name(stage: String) -> String {
    match &stage[..] {
        "wasm-sim" | "wasm-web" => String::from("wasm"),
        _ => stage,
    }
}

fn stage_list() -> String {
    let line = |stage: &Stage| {
        let when = if stage.daily { "" } else { " (only with --all)" };
        format!("{:<10} {}{when}\n", stage.name, stage.what)
    };
    STAGES.iter().map(line).collect()
}

/// Returns the stages to run. `only` can also name stages that normally need `--all`. `from` names the first
/// stage.
fn choose(only: &[String], from: Option<&str>, all: bool) -> Result<Vec<&'static Stage>, Failure> {
    let mut names = only.iter().map(String::as_str).chain(from);
    if let Some(name) = names.find(|name| STAGES.iter().all(|stage| stage.name != *name)) {
        return Err(Failure::usage(
            format!("there is no stage `{name}`"),
            format!("The stages are:\n\n{}", stage_list()),
        ));
    }
    let chosen = |stage: &&Stage| {
        if only.is_empty() {
            all || stage.daily
        } else {
            only.iter().any(|name| name == stage.name)
        }
    };
    let begin = STAGES.iter().position(|stage| Some(stage.name) == from);
    Ok(STAGES[begin.unwrap_or(0)..].iter().filter(chosen).collect())
}

fn run_stage(stage: &'static Stage, before: &[Done]) -> Done {
    let failed = |name: &str| {
        before
            .iter()
            .any(|done| done.stage.name == name && !matches!(done.outcome, Outcome::Passed))
    };
    if let Some(needs) = stage.needs.filter(|needs| failed(needs)) {
        return Done {
            stage,
            outcome: Outcome::Skipped(needs),
            count: Count::default(),
            failures: Vec::new(),
            took: Duration::ZERO,
        };
    }
    println!("\n=== {}: {}", stage.name, stage.what);
    let started = Instant::now();
    let mut run = Run::default();
    let result = (stage.work)(&mut run);
    let took = started.elapsed();
    // A stage without tests counts as one test.
    if run.count == Count::default() {
        match &result {
            Ok(()) => run.count.passed = 1,
            Err(_) => run.count.failed = 1,
        }
    }
    let (outcome, word) = match result {
        Ok(()) => (Outcome::Passed, "passed"),
        Err(failure) => {
            eprintln!("{failure}");
            if run.failures.is_empty() {
                run.failures
                    .extend(failure.to_string().lines().next().map(str::to_owned));
            }
            (Outcome::Failed, "FAILED")
        }
    };
    println!("=== {} {word} after {:.1} s", stage.name, took.as_secs_f64());
    Done {
        stage,
        outcome,
        count: run.count,
        failures: run.failures,
        took,
    }
}

/// Prints the result of each stage and the total. Returns an error if a stage failed.
fn conclude(done: &[Done], took: Duration) -> Result<(), Failure> {
    println!(
        "\n{:<10} {:>9} {:>7} {:>7}",
        "stage", "seconds", "passed", "failed"
    );
    let mut sum = Count::default();
    for Done {
        stage,
        outcome,
        count,
        took,
        ..
    } in done
    {
        let note = match outcome {
            Outcome::Passed => String::new(),
            Outcome::Failed => format!("  FAILED; to repeat it: cargo xtask test --only {}", stage.name),
            Outcome::Skipped(needs) => format!("  skipped, because {needs} failed"),
        };
        println!(
            "{:<10} {:>9.1} {:>7} {:>7}{note}",
            stage.name,
            took.as_secs_f64(),
            count.passed,
            count.failed
        );
        sum.add(*count);
    }
    println!(
        "{:<10} {:>9.1} {:>7} {:>7}  ({} min)\n",
        "total",
        took.as_secs_f64(),
        sum.passed,
        sum.failed,
        took.as_secs().div_ceil(60)
    );

    let count = |is: fn(&Outcome) -> bool| done.iter().filter(|done| is(&done.outcome)).count();
    let failed = count(|outcome| matches!(outcome, Outcome::Failed));
    let skipped = count(|outcome| matches!(outcome, Outcome::Skipped(_)));
    for Done { stage, failures, .. } in done {
        for failure in failures {
            println!("FAILED {}: {failure}", stage.name);
        }
    }
    println!("{} passed, {} failed", sum.passed, sum.failed);
    match failed {
        0 => Ok(()),
        _ => Err(Failure::Checks {
            summary: format!("{failed} of {} stages failed, {skipped} were skipped", done.len()),
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::{STAGES, choose};

    fn names(only: &[&str], from: Option<&str>, all: bool) -> Option<Vec<&'static str>> {
        let only: Vec<String> = only.iter().map(ToString::to_string).collect();
        let chosen = choose(&only, from, all).ok()?;
        Some(chosen.iter().map(|stage| stage.name).collect())
    }

    #[test]
    fn selected_test_stages_run_in_predefined_order() {
        assert_eq!(
            names(&["house", "format"], None, false),
            Some(vec!["format", "house"])
        );
        assert_eq!(names(&["webkit"], None, false), Some(vec!["webkit"]));
        assert_eq!(names(&["nonsense"], None, false), None);
    }

    #[test]
    fn test_command_with_all_option_also_runs_long_stages() {
        assert_eq!(names(&[], Some("e2e"), false), Some(vec!["e2e"]));
        let all = [
            "e2e", "release", "stops", "measure", "firefox", "webkit", "install", "mistakes",
        ];
        assert_eq!(names(&[], Some("e2e"), true), Some(all.to_vec()));
        assert_eq!(
            names(&[], None, true).map(|names| names.len()),
            Some(STAGES.len())
        );
    }

    #[test]
    fn test_stages_run_after_the_stages_that_they_need() {
        for (at, stage) in STAGES.iter().enumerate() {
            let has_run = |needs| STAGES[..at].iter().any(|before| before.name == needs);
            assert!(stage.needs.is_none_or(has_run), "{}", stage.name);
            assert!(
                stage.early.is_none_or(|(after, _)| has_run(after)),
                "{}",
                stage.name
            );
        }
    }
}
