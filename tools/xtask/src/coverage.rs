//! `cargo xtask coverage`: measures how many lines of the core are run by its own tests and by those of the
//! simulator.
//!
//! The lines of the core's unit tests do not count, because all of them run.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use crate::args::Args;
use crate::failure::Failure;
use crate::{root, shell};

/// Percentage of the core's lines that the tests must run.
const ENOUGH: u64 = 95;

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let shows_lines = args.flag("--lines");
    args.finish()?;
    let tools = tools()?;
    let directory = root::target().join("coverage");
    let profiles = directory.join("profiles");
    if profiles.exists() {
        fs::remove_dir_all(&profiles).map_err(Failure::file("removing", &profiles))?;
    }
    let programs = build(&directory)?;
    for program in &programs {
        println!("Running {}", root::shown(program));
        let mut command = shell::command(&program.to_string_lossy());
        command
            .current_dir(root::root().join("crates/raftarium-core"))
            .env("LLVM_PROFILE_FILE", profiles.join("%p-%m.profraw"))
            .arg("--quiet");
        shell::both_outputs(command)?;
    }
    let merged = directory.join("all.profdata");
    let mut merge = shell::command(&tools.join("llvm-profdata").to_string_lossy());
    merge.args(["merge", "-sparse", "-o"]).arg(&merged).arg(&profiles);
    shell::both_outputs(merge)?;
    let mut export = shell::command(&tools.join("llvm-cov").to_string_lossy());
    export
        .args(["export", "--format=lcov", "--instr-profile"])
        .arg(&merged);
    for program in &programs {
        export.arg("--object").arg(program);
    }
    let said = shell::both_outputs(export)?;
    let files = lines_of(&said, &root::root().join("crates/raftarium-core/src"));
    report(&files, shows_lines)
}

/// Returns the directory with the LLVM tools of this toolchain. Other LLVM versions may not be able to read its
/// coverage profiles.
fn tools() -> Result<PathBuf, Failure> {
    let mut sysroot = shell::command("rustc");
    sysroot.args(["--print", "sysroot"]);
    let sysroot = PathBuf::from(shell::both_outputs(sysroot)?.trim());
    let targets = sysroot.join("lib/rustlib");
    let entries = fs::read_dir(&targets).map_err(Failure::file("reading", &targets))?;
    let mut directories = entries.flatten().map(|entry| entry.path().join("bin"));
    directories
        .find(|directory| directory.join("llvm-cov").exists() && directory.join("llvm-profdata").exists())
        .ok_or_else(|| {
            Failure::missing(
                "the toolchain's llvm-cov and llvm-profdata are not installed",
                "`rustup component add llvm-tools` installs them.",
            )
        })
}

/// Builds the test programs with coverage counters.
fn build(directory: &Path) -> Result<Vec<PathBuf>, Failure> {
    let mut command = shell::command("cargo");
    command
        .env("CARGO_TARGET_DIR", directory)
        .env("RUSTFLAGS", "-Cinstrument-coverage")
        // Build scripts and macros also write coverage profiles. This variable keeps those files out of the
        // checkout.
        .env("LLVM_PROFILE_FILE", directory.join("built-with/%p-%m.profraw"))
        .args([
            "test",
            "--no-run",
            "--lib",
            "--tests",
            "--package",
            "raftarium-core",
            "--package",
            "raft-sim",
        ])
        .args(["--features", "raftarium-core/mutants,raftarium-core/serde"]);
    println!("Building the tests with coverage counters ...");
    let said = shell::both_outputs(command)?;
    let lines = said
        .lines()
        .filter(|line| line.trim_start().starts_with("Executable"));
    let paths = lines.filter_map(|line| Some(line.rsplit_once('(')?.1.trim_end_matches(')')));
    Ok(paths.map(|path| root::root().join(path)).collect())
}

/// Lines of code in each file. The value is true if a test has run the line.
type Files = BTreeMap<PathBuf, BTreeMap<u64, bool>>;

/// Reads the lcov format. A section begins with `SF:FILE`, and has a line `DA:LINE,COUNT` for each line with
/// code. A file has several sections if several test programs contain it.
fn lines_of(lcov: &str, sources: &Path) -> Files {
    let mut files = Files::new();
    let mut current: Option<(PathBuf, u64)> = None;
    for line in lcov.lines() {
        if let Some(file) = line.strip_prefix("SF:") {
            let path = PathBuf::from(file);
            current = path.starts_with(sources).then(|| {
                let tests = first_test_line(&path);
                (path, tests)
            });
        } else if let Some((number, count)) = line.strip_prefix("DA:").and_then(|rest| rest.split_once(','))
            && let (Ok(number), Ok(count), Some((path, tests))) =
                (number.parse::<u64>(), count.parse::<u64>(), &current)
            && number < *tests
        {
            let reached = files.entry(path.clone()).or_default().entry(number).or_default();
            *reached |= count > 0;
        }
    }
    files
}

/// Returns the number of the line at which the unit tests begin (`#[cfg(test)]`), or `u64::MAX` if there are
/// none.
fn first_test_line(path: &Path) -> u64 {
    let text = fs::read_to_string(path).unwrap_or_default();
    let place = text.lines().position(|line| line == "mod tests {");
    place.map_or(u64::MAX, |place| place as u64)
}

fn report(files: &Files, shows_lines: bool) -> Result<(), Failure> {
    let (mut all, mut reached) = (0, 0);
    for (path, lines) in files {
        let missed: Vec<u64> = lines
            .iter()
            .filter(|(_, reached)| !**reached)
            .map(|(line, _)| *line)
            .collect();
        let (count, hit) = (lines.len() as u64, (lines.len() - missed.len()) as u64);
        all += count;
        reached += hit;
        println!(
            "  {:>5} of {count:>5}  {:>5}  {}",
            hit,
            percent(hit, count),
            root::shown(path)
        );
        if shows_lines && !missed.is_empty() {
            let missed: Vec<_> = missed.iter().map(u64::to_string).collect();
            println!("                         not reached: {}", missed.join(", "));
        }
    }
    println!(
        "  {reached:>5} of {all:>5}  {:>5}  all lines of crates/raftarium-core",
        percent(reached, all)
    );
    if all > 0 && reached * 100 >= ENOUGH * all {
        return Ok(());
    }
    Err(Failure::wrong(
        format!(
            "the tests reach {} of the core's lines, but must reach {ENOUGH} %",
            percent(reached, all)
        ),
        "`cargo xtask coverage --lines` lists the others.",
    ))
}

/// Returns the percentage with one decimal, rounded down.
fn percent(part: u64, whole: u64) -> String {
    let tenths = (part * 1_000).checked_div(whole).unwrap_or(0);
    format!("{}.{} %", tenths / 10, tenths % 10)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_is_covered_if_any_test_program_runs_it() {
        let lcov = "SF:/a/src/x.rs\nDA:1,0\nDA:2,0\nend_of_record\nSF:/b/y.rs\nDA:1,1\nend_of_record\nSF:/a/src/x.rs\nDA:1,3\nend_of_record\n";
        let files = lines_of(lcov, Path::new("/a/src"));
        assert_eq!(files.len(), 1);
        let lines: Vec<_> = files[Path::new("/a/src/x.rs")].clone().into_iter().collect();
        assert_eq!(lines, [(1, true), (2, false)]);
        assert_eq!(percent(1, 3), "33.3 %");
    }
}
