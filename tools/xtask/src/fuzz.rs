//! `cargo xtask fuzz`: passes random bytes to every decoder. `tools/fuzz` contains the targets, in a
//! separate workspace.
//!
//! Inputs that make a target fail are saved in `tools/fuzz/regressions`. `cargo xtask test` replays them
//! (`tests/compatibility/decoders.rs`). Inputs that reach new code are saved in `target/fuzz-corpus`, and the next run
//! starts with them.

use std::path::PathBuf;

use crate::args::Args;
use crate::failure::Failure;
use crate::tools::{self, CARGO_FUZZ};
use crate::{root, shell};

/// An input that takes longer counts as a failure.
const TIMEOUT_SECONDS: u64 = 20;
/// Memory limit for each target.
const MEMORY_MB: u64 = 1_024;

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let seconds = match args.value("--seconds")? {
        None => 60,
        Some(text) => text.parse().map_err(|_| {
            Failure::usage(
                format!("`--seconds {text}` is not a whole number"),
                "An example: --seconds 60",
            )
        })?,
    };
    let wanted = args.names()?;
    let known = targets()?;
    if let Some(name) = wanted.iter().find(|name| !known.contains(name)) {
        return Err(Failure::usage(
            format!("there is no target `{name}`"),
            format!("The targets are: {}", known.join(", ")),
        ));
    }
    tools::run_in_parallel(vec![CARGO_FUZZ.job().into_iter().collect()])?;
    let directory = build()?;
    println!("| target | inputs | per second | locations reached | failure |\n|---|---:|---:|---:|---|");
    let mut findings = Vec::new();
    for target in if wanted.is_empty() { known } else { wanted } {
        if let Some(finding) = feed(&directory, &target, seconds)? {
            findings.push(finding);
        }
    }
    if findings.is_empty() {
        return Ok(());
    }
    Err(Failure::wrong(
        format!("these inputs make a decoder fail: {}", findings.join(", ")),
        "`cargo test -p raftarium-tests --test compatibility decoders` replays them. The logs are in .tools/logs.",
    ))
}

fn ours() -> PathBuf {
    root::root().join("tools/fuzz")
}

/// Returns the names of the targets, sorted.
fn targets() -> Result<Vec<String>, Failure> {
    let directory = ours().join("targets");
    let entries = std::fs::read_dir(&directory).map_err(Failure::file("reading the folder", &directory))?;
    let mut names: Vec<_> = entries
        .flatten()
        .filter_map(|entry| Some(entry.path().file_stem()?.to_str()?.to_owned()))
        .collect();
    names.sort();
    Ok(names)
}

/// Builds all targets, and returns their directory. The code contains no `unsafe`, so it needs no sanitizer, but
/// overflow checks and assertions are on.
fn build() -> Result<PathBuf, Failure> {
    let target = root::target().join("fuzz");
    let mut cargo = shell::command("cargo");
    cargo.args(["fuzz", "build", "--sanitizer", "none", "--fuzz-dir"]);
    cargo.arg(ours()).arg("--target-dir").arg(&target);
    // The coverage options for libFuzzer are unstable. This variable enables them in a stable compiler.
    cargo.env("RUSTC_BOOTSTRAP", "1");
    shell::run(cargo)?;
    let mut rustc = shell::command("rustc");
    rustc.arg("-vV");
    let host = shell::answer(rustc)
        .and_then(|text| {
            text.lines()
                .find_map(|line| line.strip_prefix("host: ").map(str::to_owned))
        })
        .ok_or_else(|| {
            Failure::missing(
                "`rustc -vV` does not print its target",
                "`cargo xtask doctor` says what is missing.",
            )
        })?;
    Ok(target.join(host).join("release"))
}

/// Runs one target, and prints its statistics. Returns the file with the input that made the target fail, if
/// there is one.
fn feed(directory: &std::path::Path, target: &str, seconds: u64) -> Result<Option<String>, Failure> {
    let corpus = root::target().join("fuzz-corpus").join(target);
    let kept = ours().join("regressions").join(target);
    for directory in [&corpus, &kept] {
        std::fs::create_dir_all(directory).map_err(Failure::file("making the folder", directory))?;
    }
    let mut fuzz = shell::command(&directory.join(target).to_string_lossy());
    fuzz.arg(&corpus).arg(&kept);
    fuzz.arg(format!("-max_total_time={seconds}"));
    fuzz.arg(format!("-timeout={TIMEOUT_SECONDS}"));
    fuzz.arg(format!("-rss_limit_mb={MEMORY_MB}"));
    fuzz.arg(format!("-artifact_prefix={}/", kept.display()));
    fuzz.arg("-print_final_stats=1");
    let log = tools::log_of(&format!("fuzz-{target}"));
    let ended = shell::run_logged(fuzz, &log);
    let text = std::fs::read_to_string(&log).map_err(Failure::file("reading", &log))?;
    let statistics = Statistics::of(&text);
    let finding = match ended {
        Ok(()) => None,
        Err(_) => Some(
            statistics
                .finding
                .clone()
                .unwrap_or_else(|| format!("{target} ended early")),
        ),
    };
    println!(
        "| {target} | {} | {} | {} | {} |",
        statistics.executions,
        statistics.a_second,
        statistics.paths,
        finding.as_deref().unwrap_or("none")
    );
    Ok(finding)
}

/// The statistics that libFuzzer prints.
#[derive(Debug, Default, PartialEq, Eq)]
struct Statistics {
    executions: u64,
    a_second: u64,
    /// Number of code locations that were reached.
    paths: u64,
    /// The file with the input that made the target fail.
    finding: Option<String>,
}

impl Statistics {
    fn of(text: &str) -> Self {
        let after = |label: &str| {
            text.lines()
                .rev()
                .find_map(|line| Some(line.split_once(label)?.1.trim().to_owned()))
        };
        let number = |label: &str| {
            after(label)
                .and_then(|rest| rest.split_whitespace().next()?.parse().ok())
                .unwrap_or(0)
        };
        Self {
            executions: number("stat::number_of_executed_units:"),
            a_second: number("stat::average_exec_per_sec:"),
            paths: number(" cov: "),
            finding: after("Test unit written to "),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Statistics;

    #[test]
    fn statistics_are_read_from_libfuzzers_output() {
        let text = "#65536\tpulse  cov: 412 ft: 900 corp: 80/3kb lim: 4096 exec/s: 9362 rss: 60Mb\n\
                    Test unit written to /kept/link/crash-00\n\
                    stat::number_of_executed_units: 70000\nstat::average_exec_per_sec:     9000\n";
        let statistics = Statistics {
            executions: 70_000,
            a_second: 9_000,
            paths: 412,
            finding: Some("/kept/link/crash-00".into()),
        };
        assert_eq!(Statistics::of(text), statistics);
        assert_eq!(Statistics::of(""), Statistics::default());
    }
}
