//! `cargo xtask bench`: compares the speed of the core with other Raft libraries. Fails if the core needs
//! over 3 % more instructions per command than `tools/bench/instructions.txt` says.
//!
//! `tools/bench` contains the benchmarks. It is a separate workspace, so that the main workspace does not
//! need its dependencies.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

use crate::flags::Bench;
use crate::shell::{cmd, sh, target};
use crate::tools::prerequisites::{Prerequisite, require};

const BASELINE_FILE: &str = "tools/bench/instructions.txt";
/// The measured workloads: single commands, and batches.
const MEASURED_WORKLOADS: &[&str] = &["lat5x16", "batch5x16"];
/// The Raft libraries whose instruction counts are compared: our core and `noraft`.
const CORES: [&str; 2] = ["ours", "noraft"];
/// Builds the benchmark without the libraries that the count of instructions does not need.
const ONLY_NORAFT: &[&str] = &["--no-default-features"];
/// Allowed increase of the instruction count, per mille. Compilers and linkers cause small differences.
const TOLERANCE_PER_MILLE: u64 = 30;

pub(crate) fn run(flags: &Bench) -> Result<()> {
    let only = &flags.only;
    if !flags.instructions && !flags.update {
        let program = build(&[])?;
        let rounds = flags.rounds.iter().flat_map(|rounds| ["--rounds", rounds]);
        cmd!("{program} table {rounds...} {only...}").run()?;
        // The events per second that the simulator handles on one core.
        for profile in ["swarm", "usual", "calm"].iter().filter(|_| only.is_empty()) {
            println!("\nThe simulator, with the profile {profile}:");
            cmd!("cargo run --quiet --release --package raftarium -- simulate --profile {profile} --jobs 1 --seeds 0..3000 --shard 0/1").run()?;
        }
    }
    match (only.is_empty(), flags.update) {
        (false, _) => Ok(()),
        (true, true) => save(),
        (true, false) => check_instructions(),
    }
}

fn build(options: &[&str]) -> Result<PathBuf> {
    let target = target().join("bench");
    cmd!("cargo build --release --locked --manifest-path tools/bench/Cargo.toml --target-dir {target} {options...}").run()?;
    Ok(target.join("release/bench"))
}

/// Instructions per command, for each workload.
type Instructions = BTreeMap<String, u64>;

/// Counts instructions with callgrind, because instruction counts vary much less than times.
fn count(program: &Path, core: &str) -> Result<Instructions> {
    require(&[Prerequisite::Program("valgrind", "valgrind", "valgrind")])?;
    let counted = MEASURED_WORKLOADS.iter().map(|workload| {
        // `measure::measured` is called after the cluster has elected a leader.
        let output = cmd!("valgrind --tool=callgrind --callgrind-out-file=/dev/null --collect-atstart=no --toggle-collect=*measure*measured* {program} once {core} {workload}").output()?;
        let output = String::from_utf8([output.stdout, output.stderr].concat())?;
        let number = |label| {
            number_after(&output, label).filter(|number| *number > 0).with_context(|| {
                format!("callgrind counted nothing for `{workload}`: `measure::measured` must not be inlined")
            })
        };
        Ok(((*workload).to_owned(), number("Collected : ")? / number("units ")?))
    });
    counted.collect()
}

fn number_after(text: &str, label: &str) -> Option<u64> {
    let (_, after) = text.split_once(label)?;
    let digits: String = after.chars().take_while(char::is_ascii_digit).collect();
    digits.parse().ok()
}

fn save() -> Result<()> {
    let mut text = String::from(
        "# The core's instructions per command, counted by callgrind. `cargo xtask bench --update` writes this file.\n",
    );
    for (workload, instructions) in count(&build(ONLY_NORAFT)?, CORES[0])? {
        println!("{workload}: {instructions} instructions per command (saved)");
        text.push_str(&format!("{workload} {instructions}\n"));
    }
    Ok(sh().write_file(BASELINE_FILE, text)?)
}

pub(crate) fn check_instructions() -> Result<()> {
    let program = &build(ONLY_NORAFT)?;
    let saved = read(&sh().read_file(BASELINE_FILE)?)?;
    let (ours, peers) = (count(program, CORES[0])?, count(program, CORES[1])?);
    println!("\n| instructions | ours | saved | noraft | ratio |\n|---|---:|---:|---:|---:|");
    let mut grown = Vec::new();
    for (workload, instructions) in &ours {
        let baseline = saved.get(workload).copied().unwrap_or(0);
        let peer = peers.get(workload).copied().unwrap_or(0).max(1);
        let hundredths = instructions * 100 / peer;
        println!(
            "| {workload} | {instructions} | {baseline} | {peer} | {}.{:02} |",
            hundredths / 100,
            hundredths % 100
        );
        if is_regression(*instructions, baseline) {
            grown.push(format!("{workload} needs {instructions} instead of {baseline}"));
        }
    }
    ensure!(
        grown.is_empty(),
        "the core needs over 3 % more instructions than {BASELINE_FILE} allows: {}. Find the cause with callgrind_annotate, \
         or save the new numbers with `cargo xtask bench --update` and explain them in the commit",
        grown.join("; ")
    );
    Ok(())
}

fn is_regression(instructions: u64, saved: u64) -> bool {
    instructions * 1_000 > saved * (1_000 + TOLERANCE_PER_MILLE)
}

fn read(text: &str) -> Result<Instructions> {
    let lines = text
        .lines()
        .filter(|line| !line.starts_with('#') && !line.trim().is_empty());
    let parse_line = |line: &str| {
        let (workload, instructions) = line.split_once(' ')?;
        Some((workload.to_owned(), instructions.trim().parse().ok()?))
    };
    lines
        .map(|line| {
            parse_line(line)
                .with_context(|| format!("`{line}` in {BASELINE_FILE} is not a workload with a number"))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::{is_regression, number_after, read};

    #[test]
    fn saved_instruction_counts_are_read() {
        let saved = read("# note\nlat5x16 9000\nbatch5x16 900\n").unwrap_or_default();
        assert_eq!(saved.get("lat5x16"), Some(&9_000));
        assert!(read("lat5x16\n").is_err());
    }

    #[test]
    fn instruction_count_may_grow_by_at_most_three_percent() {
        assert!(!is_regression(10_300, 10_000));
        assert!(is_regression(10_301, 10_000));
        assert!(is_regression(1, 0));
    }

    #[test]
    fn instruction_count_is_found_in_the_output_of_callgrind() {
        let output = "units 1000\n==7== Events    : Ir\n==7== Collected : 28123456\n";
        assert_eq!(number_after(output, "Collected : "), Some(28_123_456));
        assert_eq!(number_after(output, "units "), Some(1_000));
    }
}
