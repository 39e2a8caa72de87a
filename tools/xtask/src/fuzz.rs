//! `cargo xtask fuzz`: passes random bytes to every decoder. `tools/fuzz` contains the targets, in a
//! separate workspace.
//!
//! Inputs that make a target fail are saved in `tools/fuzz/regressions`. `cargo xtask test` replays them
//! (`tests/compatibility/decoders.rs`). Inputs that reach new code are saved in `target/fuzz-corpus`, and the next run
//! starts with them.

use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};

use crate::flags::Fuzz;
use crate::shell::{self, cmd, sh};
use crate::tools::pinned;

pub(crate) fn run(flags: Fuzz) -> Result<()> {
    let files = sh().read_dir("tools/fuzz/targets")?;
    let name = |file: &PathBuf| Some(file.file_stem()?.to_str()?.to_owned());
    let known: Vec<_> = files.iter().filter_map(name).collect();
    for name in &flags.target {
        ensure!(
            known.contains(name),
            "there is no target `{name}`. The targets are: {}",
            known.join(", ")
        );
    }
    let directory = build()?;
    println!("| target | inputs | per second | locations reached | failure |\n|---|---:|---:|---:|---|");
    let mut findings = Vec::new();
    for target in if flags.target.is_empty() {
        known
    } else {
        flags.target
    } {
        findings.extend(run_target(&directory, &target, flags.seconds.unwrap_or(60))?);
    }
    ensure!(
        findings.is_empty(),
        "these inputs make a decoder fail: {}. `cargo test -p raftarium-tests --test compatibility decoders` replays \
         them. The logs are in {}",
        findings.join(", "),
        directory.display()
    );
    Ok(())
}

/// Builds all targets, and returns their directory. The code contains no `unsafe`, so it needs no sanitizer, but
/// overflow checks and assertions are on.
fn build() -> Result<PathBuf> {
    pinned::install(&[&pinned::CARGO_FUZZ])?;
    let (target, host) = (
        shell::target().join("fuzz"),
        cmd!("rustc --print host-tuple").read()?,
    );
    cmd!("cargo fuzz build --sanitizer none --fuzz-dir tools/fuzz --target {host} --target-dir {target}")
        // The coverage options for libFuzzer are unstable. This variable enables them in a stable compiler.
        .env("RUSTC_BOOTSTRAP", "1")
        .run()?;
    Ok(target.join(host).join("release"))
}

/// Runs one target, and prints its statistics. Returns the file with the input that made the target fail, if
/// there is one. An input also fails if it needs over 20 s or 1 GiB.
fn run_target(directory: &Path, target: &str, seconds: u64) -> Result<Option<String>> {
    let corpus = sh().create_dir(shell::target().join("fuzz-corpus").join(target))?;
    let saved = sh().create_dir(format!("tools/fuzz/regressions/{target}"))?;
    let (program, seconds) = (directory.join(target), seconds.to_string());
    let output = cmd!("{program} {corpus} {saved} -max_total_time={seconds} -timeout=20 -rss_limit_mb=1024 -artifact_prefix={saved}/ -print_final_stats=1")
        .ignore_status()
        .output()?;
    sh().write_file(program.with_extension("log"), &output.stderr)?;
    let statistics = Statistics::of(&String::from_utf8_lossy(&output.stderr));
    let finding =
        (!output.status.success()).then(|| statistics.finding.unwrap_or(format!("{target} ended early")));
    println!(
        "| {target} | {} | {} | {} | {} |",
        statistics.executions,
        statistics.per_second,
        statistics.paths,
        finding.as_deref().unwrap_or("none")
    );
    Ok(finding)
}

/// The statistics that libFuzzer prints.
#[derive(Debug, Default, PartialEq, Eq)]
struct Statistics {
    executions: u64,
    per_second: u64,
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
            per_second: number("stat::average_exec_per_sec:"),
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
            per_second: 9_000,
            paths: 412,
            finding: Some("/kept/link/crash-00".into()),
        };
        assert_eq!(Statistics::of(text), statistics);
        assert_eq!(Statistics::of(""), Statistics::default());
    }
}
