//! `cargo xtask test`: runs stages one after the other, and repeats their failures at the end.

mod native;
mod output;
mod released;
mod stages;
mod translations;

use std::collections::BTreeSet;
use std::time::Instant;

use anyhow::{Context, Result, bail, ensure};

use crate::flags::Test;
use crate::shell::{sh, target};
use crate::tools::prerequisites::{Prerequisite, require};
use output::names_failed_test;
pub(crate) use stages::install_tools;
use stages::{CHECK_STAGES, LINTS, TIERS};

/// A name, the work, what it needs from the system, and what it shows.
type Stage = (
    &'static str,
    fn() -> Result<()>,
    &'static [Prerequisite],
    &'static str,
);

/// Why this machine cannot run a stage. The report names it, and the run does not fail.
#[derive(Debug)]
struct NotRun(&'static str);

impl std::fmt::Display for NotRun {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "NOT RUN: {}", self.0)
    }
}

impl std::error::Error for NotRun {}

const OTHER_TESTS: &str = "These tests cover the main job, with a few cases of each sweep. The others:
  cargo test                 every native test, also those of the checker and the nodes
  cargo xtask test --rest    all cases of the checks of safety, then nodes, real clients and the published page";

pub(crate) fn run(flags: &Test) -> Result<()> {
    if flags.list {
        print!("{}", list());
        return Ok(());
    }
    let stages = choose(flags)?;
    run_stages(&stages)?;
    if stages
        .iter()
        .map(|stage| stage.0)
        .eq(TIERS[1].1.iter().map(|stage| stage.0))
    {
        println!("{OTHER_TESTS}");
    }
    Ok(())
}

pub(crate) fn check() -> Result<()> {
    run_stages(CHECK_STAGES)
}

fn list() -> String {
    let line = |(name, .., what): &Stage| format!("  {name:<13}{what}\n");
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
            "nodes" => "native",
            "core-sweeps" => "safety",
            "lab-sweeps" => "sweeps",
            "tables" | "mutants" | "planted" => "ignored",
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
    require(&Vec::from_iter(stages.iter().flat_map(|stage| stage.2).copied()))?;
    let (report, failures) = run_each(stages);
    print!("\n{report}{failures}");
    // .ci/run repeats this after the next tier.
    sh().write_file(target().join("failed-tests.txt"), &failures)?;
    ensure!(failures.is_empty(), "some tests failed");
    Ok(())
}

/// Returns the times and errors of the stages, and the list of failures. A failed lint or installation ends the run, so
/// that nobody waits for the tests to learn of it.
fn run_each(stages: &[Stage]) -> (String, String) {
    let (mut errors, mut table, mut failures) = (String::new(), String::new(), String::new());
    let (started, mut all_passed) = (Instant::now(), 0);
    for (name, work, _, what) in stages {
        println!("\n=== {name}: {what}");
        let (stage_start, result) = (Instant::now(), work());
        if let Some(not_run) = result
            .as_ref()
            .err()
            .and_then(|error| error.downcast_ref::<NotRun>())
        {
            table += &format!("{name:<13}{:>9}{not_run}\n", "");
            continue;
        }
        let verdict = if result.is_ok() { "passed" } else { "FAILED" };
        let (seconds, passed) = (stage_start.elapsed().as_secs(), output::take_passed());
        all_passed += passed;
        table += &format!("{name:<13}{seconds:>5} s  {verdict}\n");
        if let Err(error) = result {
            let error = format!("{error:#}");
            eprintln!("{error}");
            errors += &format!("\n=== Why {name} failed\n{error}\n");
            failures += &format!("FAILED: cargo xtask test --only {name}\n");
            let tests = error.lines().filter(|line| names_failed_test(line));
            failures.extend(BTreeSet::from_iter(
                tests.map(|line| format!("    {}\n", line.trim())),
            ));
            if *name == "tools" || LINTS.iter().any(|lint| lint.0 == *name) {
                break;
            }
        }
    }
    let total = started.elapsed().as_secs();
    table += &format!("{:<13}{total:>5} s  {all_passed} tests passed\n", "total");
    (table + &errors, failures)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::flags::{XtaskCmd, parse};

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
    fn weekly_workflow_runs_every_long_stage() -> Result<()> {
        let workflow = sh().read_file(".github/workflows/weekly.yml")?.replace('\n', " ");
        for (name, ..) in TIERS[3].1 {
            assert!(workflow.contains(&format!("--only {name} ")), "{name}");
        }
        Ok(())
    }

    #[test]
    fn stage_that_cannot_run_is_reported_neither_as_passed_nor_as_failed() {
        let (table, failures) = run_each(&[("loss", || Err(NotRun("no rights").into()), &[], "")]);
        let line = table.lines().next().unwrap_or_default();
        assert!(
            line.starts_with("loss") && line.ends_with("  NOT RUN: no rights"),
            "{table}"
        );
        assert_eq!(failures, "");
    }

    #[test]
    fn failed_lint_or_installation_ends_the_run_but_a_failed_test_does_not() {
        let fails: fn() -> Result<()> = || bail!("it failed");
        let later_stage_runs = |failing| {
            let (table, _) = run_each(&[(failing, fails, &[], ""), ("later", || Ok(()), &[], "")]);
            table.contains("later")
        };
        assert_eq!(
            ["format", "clippy", "tools", "unit"].map(later_stage_runs),
            [false, false, false, true]
        );
    }
}
