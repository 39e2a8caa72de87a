//! `cargo xtask bench`: compares the speed of the core with other Raft libraries. Fails if the core needs
//! over 3 % more instructions per command than `tools/bench/instructions.txt` says.
//!
//! `tools/bench` contains the benchmarks. It is a separate workspace, so that the main workspace does not
//! need its dependencies.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use crate::args::Args;
use crate::failure::Failure;
use crate::tools;
use crate::{root, shell};

/// The measured workloads: single commands, and batches.
const MEASURED: &[&str] = &["lat5x16", "batch5x16"];
/// The Raft libraries whose instruction counts are compared: our core and `noraft`.
const CORES: [&str; 2] = ["ours", "noraft"];
/// Builds the benchmark without the libraries that the count of instructions does not need.
const ONLY_NORAFT: &[&str] = &["--no-default-features"];
/// Allowed increase of the instruction count, per mille. Compilers and linkers cause small differences.
const SLACK_PER_MILLE: u64 = 30;

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let (gate_alone, update) = (args.flag("--instructions"), args.flag("--update"));
    let rounds = args.value("--rounds")?;
    let only = args.values("--only")?;
    args.finish()?;
    if !gate_alone && !update {
        let program = build(&[])?;
        let mut table = shell::command(&program.to_string_lossy());
        table.arg("table");
        if let Some(rounds) = rounds {
            table.args(["--rounds", &rounds]);
        }
        table.args(&only);
        shell::run(table)?;
        if only.is_empty() {
            simulator()?;
        }
    }
    if !only.is_empty() {
        return Ok(());
    }
    if update {
        keep(&build(ONLY_NORAFT)?)
    } else {
        check_instructions()
    }
}

pub(crate) fn check_instructions() -> Result<(), Failure> {
    compare(&build(ONLY_NORAFT)?)
}

/// Measures how many events per second the simulator handles on one processor core, for several kinds of
/// faults.
fn simulator() -> Result<(), Failure> {
    for weather in ["swarm", "usual", "calm"] {
        println!("\nThe simulator, in {weather} weather:");
        let mut cargo = shell::command("cargo");
        cargo.args([
            "run",
            "--quiet",
            "--release",
            "--package",
            "raftarium",
            "--",
            "simulate",
        ]);
        cargo.args([
            "--weather",
            weather,
            "--jobs",
            "1",
            "--seeds",
            "0..3000",
            "--shard",
            "0/1",
        ]);
        shell::run(cargo)?;
    }
    Ok(())
}

fn saved_file() -> PathBuf {
    root::root().join("tools/bench/instructions.txt")
}

fn build(options: &[&str]) -> Result<PathBuf, Failure> {
    let target = root::target().join("bench");
    let mut cargo = shell::command("cargo");
    cargo.args(["build", "--release", "--locked", "--manifest-path"]);
    cargo.arg(root::root().join("tools/bench/Cargo.toml"));
    cargo.arg("--target-dir").arg(&target).args(options);
    shell::run(cargo)?;
    Ok(target.join("release/bench"))
}

/// Instructions per command, for each workload.
type Instructions = BTreeMap<String, u64>;

/// Counts instructions with callgrind, because instruction counts vary much less than times.
fn count(program: &Path, core: &str) -> Result<Instructions, Failure> {
    let counted = MEASURED.iter().map(|workload| {
        let mut valgrind = shell::command("valgrind");
        // Counts only the instructions in `measure::measured`, which is called after the cluster has elected
        // a leader.
        valgrind.args([
            "--tool=callgrind",
            "--callgrind-out-file=/dev/null",
            "--collect-atstart=no",
            "--toggle-collect=*measure*measured*",
        ]);
        valgrind.arg(program).args(["once", core, workload]);
        let output = shell::both_outputs(valgrind)?;
        let (units, instructions) = (
            number_after(&output, "units "),
            number_after(&output, "Collected : "),
        );
        match (units, instructions) {
            (Some(units @ 1..), Some(instructions @ 1..)) => {
                Ok(((*workload).to_owned(), instructions / units))
            }
            _ => Err(Failure::wrong(
                format!("callgrind counted no instructions for `{workload}`"),
                "It counts only inside of `measure::measured` in tools/bench, which must not be inlined.",
            )),
        }
    });
    counted.collect()
}

fn number_after(text: &str, label: &str) -> Option<u64> {
    let (_, after) = text.split_once(label)?;
    let digits: String = after.chars().take_while(char::is_ascii_digit).collect();
    digits.parse().ok()
}

fn keep(program: &Path) -> Result<(), Failure> {
    tools::valgrind()?;
    let mut text = String::from(
        "# The core's instructions per command, counted by callgrind. `cargo xtask bench --update` writes this file.\n",
    );
    for (workload, instructions) in count(program, CORES[0])? {
        println!("{workload}: {instructions} instructions per command (saved)");
        text.push_str(&format!("{workload} {instructions}\n"));
    }
    let file = saved_file();
    std::fs::write(&file, text).map_err(Failure::file("writing", &file))
}

fn compare(program: &Path) -> Result<(), Failure> {
    tools::valgrind()?;
    let file = saved_file();
    let text = std::fs::read_to_string(&file).map_err(Failure::file("reading", &file))?;
    let kept = read(&text)?;
    let (ours, peers) = (count(program, CORES[0])?, count(program, CORES[1])?);
    println!("\n| instructions | ours | saved | noraft | ratio |\n|---|---:|---:|---:|---:|");
    let mut grown = Vec::new();
    for (workload, instructions) in &ours {
        let was = kept.get(workload).copied().unwrap_or(0);
        let peer = peers.get(workload).copied().unwrap_or(0).max(1);
        let hundredths = instructions * 100 / peer;
        println!(
            "| {workload} | {instructions} | {was} | {peer} | {}.{:02} |",
            hundredths / 100,
            hundredths % 100
        );
        if is_more(*instructions, was) {
            grown.push(format!("{workload} needs {instructions} instead of {was}"));
        }
    }
    if grown.is_empty() {
        return Ok(());
    }
    Err(Failure::wrong(
        format!(
            "the core needs over 3 % more instructions than {} allows: {}",
            root::shown(&file),
            grown.join("; ")
        ),
        "Find the cause with callgrind_annotate, or save the new numbers with `cargo xtask bench --update` and explain them in the commit.",
    ))
}

fn is_more(instructions: u64, kept: u64) -> bool {
    instructions * 1_000 > kept * (1_000 + SLACK_PER_MILLE)
}

fn read(text: &str) -> Result<Instructions, Failure> {
    let lines = text
        .lines()
        .filter(|line| !line.starts_with('#') && !line.trim().is_empty());
    let figure = |line: &str| {
        let (workload, instructions) = line.split_once(' ')?;
        Some((workload.to_owned(), instructions.trim().parse().ok()?))
    };
    lines
        .map(|line| {
            figure(line).ok_or_else(|| {
                Failure::wrong(
                    format!("`{line}` in the saved numbers is not a workload with a number"),
                    "`cargo xtask bench --update` writes the file again.",
                )
            })
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::{is_more, number_after, read};

    #[test]
    fn saved_instruction_counts_are_read() {
        let kept = read("# note\nlat5x16 9000\nbatch5x16 900\n").unwrap_or_default();
        assert_eq!(kept.get("lat5x16"), Some(&9_000));
        assert!(read("lat5x16\n").is_err());
    }

    #[test]
    fn instruction_count_may_grow_by_at_most_three_percent() {
        assert!(!is_more(10_300, 10_000));
        assert!(is_more(10_301, 10_000));
        assert!(is_more(1, 0));
    }

    #[test]
    fn instruction_count_is_found_in_the_output_of_callgrind() {
        let said = "units 1000\n==7== Events    : Ir\n==7== Collected : 28123456\n";
        assert_eq!(number_after(said, "Collected : "), Some(28_123_456));
        assert_eq!(number_after(said, "units "), Some(1_000));
    }
}
