//! `cargo xtask test`: runs stages one after the other, and repeats their failures at the end.

mod native;
mod stages;

use std::collections::BTreeSet;
use std::io::{self, BufRead, BufReader};
use std::process::{Command, Stdio};
use std::time::Instant;

use anyhow::{Context, Result, bail, ensure};

use crate::flags::Test;
use crate::shell::{sh, target};
use stages::{CHECK_STAGES, LINTS, TIERS};
pub(crate) use stages::{install_tools, lint_benchmarks};

/// A name, the work, and what it shows.
type Stage = (&'static str, fn() -> Result<()>, &'static str);

pub(crate) fn run(flags: &Test) -> Result<()> {
    if flags.list {
        print!("{}", list());
        return Ok(());
    }
    run_stages(&choose(flags)?)
}

pub(crate) fn check() -> Result<()> {
    run_stages(CHECK_STAGES)
}

fn list() -> String {
    let line = |(name, _, what): &Stage| format!("  {name:<13}{what}\n");
    let tier = |(command, stages): (&str, &[Stage])| {
        format!("{command}\n{}", String::from_iter(stages.iter().map(line)))
    };
    TIERS.map(tier).concat()
}

fn choose(flags: &Test) -> Result<Vec<Stage>> {
    // Returns the tier of a stage, and its current name.
    let find = |name: &String| {
        let name = match &name[..] {
            "wasm-sim" | "wasm-web" => "wasm",
            "unsplit" => "dist",
            name => name,
        };
        let in_tier = |tier: usize| Some((tier, TIERS[tier].1.iter().find(|stage| stage.0 == name)?.0));
        let found = (0..TIERS.len()).find_map(in_tier);
        found.with_context(|| format!("there is no stage `{name}`. The stages are:\n\n{}", list()))
    };
    let only = flags.only.iter().map(find).collect::<Result<Vec<_>>>()?;
    let from = flags.from.as_ref().map(find).transpose()?;
    let named = match (flags.lints, flags.rest) {
        (true, false) => 0..=0,
        (false, false) => 1..=1,
        (false, true) => 2..=2,
        (true, true) => bail!("give either --lints or --rest"),
    };
    let tiers = match from {
        _ if flags.all || !only.is_empty() => 0..=TIERS.len() - 1,
        Some((tier, _)) if flags.rest => tier..=tier.max(*named.end()),
        Some((tier, _)) => tier..=tier,
        None => named,
    };
    let stages = TIERS[tiers].iter().flat_map(|(_, stages)| *stages);
    Ok(stages
        .skip_while(|stage| from.is_some_and(|(_, name)| name != stage.0))
        .filter(|stage| only.is_empty() || only.iter().any(|(_, name)| *name == stage.0))
        .copied()
        .collect())
}

fn run_stages(stages: &[Stage]) -> Result<()> {
    ensure!(
        cfg!(unix),
        "the tests need Linux or macOS. On Windows, run them in WSL"
    );
    let (report, failures) = run_each(stages);
    print!("\n{report}{failures}");
    // .ci/run repeats this after the next tier.
    sh().write_file(target().join("failed-tests.txt"), &failures)?;
    ensure!(failures.is_empty(), "some tests failed");
    Ok(())
}

/// Returns the times and errors of the stages, and the list of failures. A failed lint ends the run, so that nobody
/// waits for the tests to learn of it.
fn run_each(stages: &[Stage]) -> (String, String) {
    let (mut errors, mut table, mut failures) = (String::new(), String::new(), String::new());
    let started = Instant::now();
    for (name, work, what) in stages {
        println!("\n=== {name}: {what}");
        let (stage_start, result) = (Instant::now(), work());
        let verdict = if result.is_ok() { "passed" } else { "FAILED" };
        table += &format!("{name:<13}{:>5} s  {verdict}\n", stage_start.elapsed().as_secs());
        if let Err(error) = result {
            let error = format!("{error:#}");
            eprintln!("{error}");
            errors += &format!("\n=== Why {name} failed\n{error}\n");
            failures += &format!("FAILED: cargo xtask test --only {name}\n");
            let tests = error.lines().filter(|line| names_failed_test(line));
            failures.extend(BTreeSet::from_iter(
                tests.map(|line| format!("    {}\n", line.trim())),
            ));
            if LINTS.iter().any(|lint| lint.0 == *name) {
                break;
            }
        }
    }
    let total = started.elapsed().as_secs();
    (format!("{table}{:<13}{total:>5} s\n{errors}", "total"), failures)
}

/// Knows the lines of nextest, Playwright, `cargo test` and wasm-bindgen.
fn names_failed_test(line: &str) -> bool {
    let line = line.trim();
    ["FAIL [", "TIMEOUT [", "SIG", "✘"]
        .iter()
        .any(|start| line.starts_with(start))
        || (line.starts_with("test ") && line.contains(" ... FAIL"))
}

fn run_checked(command: impl Into<Command>) -> Result<()> {
    output_of(command).map(drop)
}

/// Runs a command with its output on the terminal, and returns its lines. The error has those that explain it.
fn output_of(command: impl Into<Command>) -> Result<Vec<String>> {
    let mut command: Command = command.into();
    let words = [command.get_program()].into_iter().chain(command.get_args());
    let line = Vec::from_iter(words.map(|word| word.to_string_lossy())).join(" ");
    println!("$ {line}");
    let (reader, writer) = io::pipe()?;
    command
        .stdin(Stdio::null())
        .stdout(writer.try_clone()?)
        .stderr(writer);
    let mut child = command
        .spawn()
        .with_context(|| format!("cannot start `{line}`"))?;
    // The command holds the pipe open.
    drop(command);
    let mut output = Vec::new();
    for bytes in BufReader::new(reader).split(b'\n') {
        let text = String::from_utf8_lossy(&bytes?).into_owned();
        println!("{text}");
        output.push(text);
    }
    ensure!(child.wait()?.success(), "`{line}` failed:\n{}", excerpt(&output));
    Ok(output)
}

/// Returns the names of the failed tests, the first lines of each error, and the last lines.
fn excerpt(output: &[String]) -> String {
    let is_error =
        |line: &String| line.contains("panicked at") || line.trim_start().to_lowercase().starts_with("error");
    let is_relevant = |index: &usize| {
        let in_error = output[index.saturating_sub(4)..=*index].iter().any(is_error);
        in_error || names_failed_test(&output[*index]) || index + 10 >= output.len()
    };
    let lines = (0..output.len())
        .filter(is_relevant)
        .map(|index| output[index].chars().take(300).chain(['\n']));
    lines.flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::flags::{XtaskCmd, parse};
    use crate::shell::cmd;

    fn names(options: &str) -> Result<Vec<&'static str>> {
        let Some(XtaskCmd::Test(flags)) =
            parse(format!("test {options}").split_whitespace().map(str::to_owned))?
        else {
            unreachable!()
        };
        Ok(choose(&flags)?.iter().map(|stage| stage.0).collect())
    }

    #[test]
    fn selected_test_stages_run_in_predefined_order() -> Result<()> {
        assert_eq!(
            names("--only webkit --only house --only wasm-web")?,
            ["house", "wasm", "webkit"]
        );
        assert_eq!(names("--from wasm")?, ["wasm", "trunk"]);
        assert!(names("--only nonsense").is_err());
        Ok(())
    }

    #[test]
    fn each_stage_has_one_tier() -> Result<()> {
        let mut all = names("--all")?;
        assert_eq!(
            all,
            [
                names("--lints")?,
                names("")?,
                names("--rest")?,
                names(&format!("--from {}", TIERS[3].1[0].0))?
            ]
            .concat()
        );
        all.sort_unstable();
        assert!(all.is_sorted_by(|one, next| one < next));
        Ok(())
    }

    #[test]
    fn failed_lint_ends_the_run_but_a_failed_test_does_not() {
        let fails: fn() -> Result<()> = || bail!("it failed");
        let later_stage_runs = |failing| {
            let (table, _) = run_each(&[(failing, fails, ""), ("later", || Ok(()), "")]);
            table.contains("later")
        };
        assert_eq!(
            ["format", "clippy", "unit"].map(later_stage_runs),
            [false, false, true]
        );
    }

    #[test]
    fn failed_tests_are_named_for_every_test_runner_however_long_the_output() {
        let failed = [
            "FAIL [   0.010s] ( 3/17) raft-sim::replay fails",
            "SIGABRT [   1.000s] ( 4/17) raft-sim::replay aborts",
            "✘   2 tour.spec.ts:3:1 › a title (1.2s)",
            "test src/lib.rs - (line 3) ... FAILED",
            "test stage::draws ... FAIL",
        ];
        let text = format!(
            "{}\ntest good ... ok\n{}",
            failed.join("\n"),
            "more\n".repeat(100)
        );
        let error = run_checked(cmd!("sh -c 'echo \"$TEXT\" >&2; exit 1'").env("TEXT", text))
            .unwrap_err()
            .to_string();
        assert_eq!(
            Vec::from_iter(error.lines().filter(|line| names_failed_test(line))),
            failed
        );
    }
}
