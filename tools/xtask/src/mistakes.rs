//! `cargo xtask mistakes`: adds each known mistake to a copy of the core, and expects the tests for that
//! mistake to fail.
//!
//! This checks the core's tests. `raftarium mutants` checks the simulator's invariants in a similar way: it
//! switches off rules of the core. But more than half of the mistakes do not correspond to such a rule.

mod parse;

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};

use crate::shell::{cmd, root, sh, target};
use parse::{Change, Mistake, Target};

/// A mistake can cause an endless loop. So a test counts as failed if it takes this much longer than twice its usual time.
const TEST_TIMEOUT: Duration = Duration::from_secs(120);

/// Checks the mistakes whose names begin with a word in `only`, or all mistakes if `only` is empty.
pub(crate) fn check(only: &[String]) -> Result<()> {
    let core = root().join("crates/raftarium-core");
    let mistakes = read_all(&core)?;
    check_table(&core, &mistakes)
        .context("the table of known mistakes in the core's tests/core/main.rs is wrong")?;
    let copy = CoreCopy::make(&core)?;
    let chosen: Vec<_> = mistakes
        .iter()
        .filter(|mistake| only.is_empty() || only.iter().any(|word| mistake.name.starts_with(word.as_str())))
        .collect();
    println!("The tests without any mistake:");
    let binaries = copy.build()?;
    let mut timeouts = HashMap::new();
    for test in chosen.iter().flat_map(|mistake| &mistake.tests) {
        if let Entry::Vacant(timeout) = timeouts.entry(&test.name) {
            let started = Instant::now();
            ensure!(
                binaries.passes(test, Duration::MAX)?,
                "`{}` fails even without a mistake",
                test.name
            );
            timeout.insert(2 * started.elapsed() + TEST_TIMEOUT);
        }
    }
    println!("  all pass\nThe tests with each mistake:");
    let mut missed = Vec::new();
    for mistake in &chosen {
        let started = Instant::now();
        let result = copy.with(mistake, |binaries| {
            let passed = mistake
                .tests
                .iter()
                .map(|test| binaries.passes(test, timeouts[&test.name]));
            passed.collect::<Result<Vec<_>, _>>()
        });
        let caught = match result {
            Ok(passed) => !passed.contains(&true),
            Err(failure) => {
                println!("{failure:#}");
                false
            }
        };
        println!(
            "  {:<7} {:<44} {} ({} s)",
            if caught { "fail" } else { "MISSED" },
            mistake.name,
            mistake.broken,
            started.elapsed().as_secs()
        );
        if !caught {
            missed.push(mistake.name.clone());
        }
    }
    ensure!(
        missed.is_empty(),
        "these mistakes could not be made, or no test failed: {}. If the core has changed there, adapt the mistake's \
         file; if the test passed, make it stricter",
        missed.join(", ")
    );
    println!("The tests catch all {} mistakes", chosen.len());
    Ok(())
}

fn read_all(core: &Path) -> Result<Vec<Mistake>> {
    let paths = sh().read_dir(core.join("tests/mistakes"))?;
    paths
        .iter()
        .map(|path| Mistake::parse(path, &sh().read_file(path)?))
        .collect()
}

/// Checks that the table of known mistakes matches the mistake files: each numbered mistake has a row with
/// its tests, and each row has a mistake.
fn check_table(core: &Path, mistakes: &[Mistake]) -> Result<()> {
    let text = sh().read_file(core.join("tests/core/main.rs"))?;
    for mistake in mistakes {
        let Some(number) = mistake.trap else { continue };
        let row = text
            .lines()
            .find(|line| line.starts_with(&format!("//! | {number} |")))
            .with_context(|| format!("it has no row {number}, for {}", mistake.name))?;
        let named = mistake
            .tests
            .iter()
            .map(|test| &test.name)
            .chain([&mistake.broken]);
        for text in named {
            ensure!(row.contains(text), "row {number} does not contain `{text}`");
        }
    }
    let number_of = |line: &str| line.strip_prefix("//! | ")?.split(' ').next()?.parse().ok();
    let mut numbers = text.lines().filter_map(number_of);
    match numbers.find(|number| mistakes.iter().all(|mistake| mistake.trap != Some(*number))) {
        Some(number) => bail!("row {number} has no mistake"),
        None => Ok(()),
    }
}

/// A copy of the core, in a workspace without the other crates.
struct CoreCopy {
    directory: PathBuf,
    /// Prevents other runs from using the directory.
    _lock: fs::File,
}

impl CoreCopy {
    fn make(core: &Path) -> Result<Self> {
        let directory = target().join("mistakes");
        let _lock = lock(&directory)?;
        let copy = directory.join("crates/raftarium-core");
        sh().remove_path(&copy)?;
        copy_all(core, &copy)?;
        copy_all(&root().join("tools/sweep"), &directory.join("tools/sweep"))?;
        let text = sh().read_file("Cargo.toml")?;
        let manifest_lines = text.lines().map(|line| {
            if line.starts_with("members") {
                "members = [\"crates/raftarium-core\"]"
            } else {
                line
            }
        });
        let manifest_lines: Vec<_> = manifest_lines
            .filter(|line| !line.starts_with("exclude"))
            .collect();
        sh().write_file(directory.join("Cargo.toml"), manifest_lines.join("\n"))?;
        sh().copy_file("Cargo.lock", &directory)?;
        Ok(Self { directory, _lock })
    }

    fn build(&self) -> Result<TestBinaries> {
        let _there = sh().push_dir(&self.directory);
        // Without optimisation, because compiling takes longer than the tests.
        let cargo_output = cmd!("cargo test --package raftarium-core --features mutants --no-run --lib --test core --config profile.dev.package.raftarium-core.opt-level=0")
            .env("CARGO_TARGET_DIR", self.directory.join("target"))
            .env("RUSTFLAGS", "-Awarnings")
            .ignore_status()
            .read_stderr()?;
        let executable = |of: &str| {
            let line = cargo_output
                .lines()
                .find(|line| line.contains("Executable") && line.contains(of));
            let path = line.and_then(|line| Some(line.rsplit_once('(')?.1.trim_end_matches(')')));
            path.map(|path| self.directory.join(path))
                .with_context(|| format!("cargo has not built {of}:\n{cargo_output}"))
        };
        Ok(TestBinaries {
            lib: executable("src/lib.rs")?,
            core: executable("tests/core/main.rs")?,
        })
    }

    /// Builds the copy with a mistake, calls `callback`, and removes the mistake.
    fn with<T>(&self, mistake: &Mistake, callback: impl FnOnce(&TestBinaries) -> Result<T>) -> Result<T> {
        let mut before = Vec::new();
        let made = mistake.changes.iter().try_for_each(|change| {
            let path = self.directory.join("crates/raftarium-core").join(&change.file);
            let text = sh().read_file(&path)?;
            let changed = make(mistake, change, &text)?;
            before.push((path.clone(), text));
            anyhow::Ok(sh().write_file(&path, changed)?)
        });
        let result = made
            .and_then(|()| self.build())
            .and_then(|binaries| callback(&binaries));
        for (path, text) in before.into_iter().rev() {
            sh().write_file(path, text)?;
        }
        result
    }
}

/// Locks the directory. If another run uses it, waits until that run has ended.
fn lock(directory: &Path) -> Result<fs::File> {
    let file = fs::File::create(sh().create_dir(directory)?.join("lock"))?;
    if file.try_lock().is_err() {
        println!("Waiting for another run of `cargo xtask mistakes` ...");
        file.lock()?;
    }
    Ok(file)
}

fn copy_all(from: &Path, to: &Path) -> Result<()> {
    sh().create_dir(to)?;
    for path in sh().read_dir(from)? {
        if path.is_dir() {
            copy_all(&path, &to.join(path.file_name().unwrap_or_default()))?;
        } else {
            sh().copy_file(path, to)?;
        }
    }
    Ok(())
}

/// Replaces the change's old lines in `text` with the new ones. The old lines must occur exactly once, with
/// any indentation.
fn make(mistake: &Mistake, change: &Change, text: &str) -> Result<String> {
    let lines: Vec<&str> = text.lines().collect();
    let fits = |start: &usize| {
        let candidate = lines[*start..].iter().map(|line| line.trim());
        candidate
            .take(change.old.len())
            .eq(change.old.iter().map(|line| line.trim()))
    };
    let starts: Vec<usize> = (0..lines.len()).filter(fits).collect();
    let [start] = starts[..] else {
        bail!(
            "{}: its old lines occur in {} {} times, not once. The core has changed there: adapt the mistake's file",
            mistake.name,
            change.file,
            starts.len()
        );
    };
    let new = change.new.iter().map(String::as_str);
    let all = lines[..start]
        .iter()
        .copied()
        .chain(new)
        .chain(lines[start + change.old.len()..].iter().copied());
    Ok(all.collect::<Vec<_>>().join("\n") + "\n")
}

/// The test programs: the core's unit tests, and `tests/core`.
struct TestBinaries {
    lib: PathBuf,
    core: PathBuf,
}

impl TestBinaries {
    fn passes(&self, test: &Target, timeout: Duration) -> Result<bool> {
        let program = if test.in_lib { &self.lib } else { &self.core };
        let output = program.with_extension("output");
        let file = fs::File::create(&output)?;
        let mut child = Command::new(program)
            .args(["--exact", &test.name])
            .current_dir(program.parent().unwrap_or(program))
            .env("RUST_BACKTRACE", "0")
            .env("RAFTARIUM_CASES", "all")
            .stdout(file)
            .stderr(Stdio::null())
            .spawn()?;
        let started = Instant::now();
        let status = loop {
            if let Ok(Some(status)) = child.try_wait() {
                break status;
            }
            if started.elapsed() > timeout {
                let _ = child.kill();
                let _ = child.wait();
                return Ok(false);
            }
            thread::sleep(Duration::from_millis(5));
        };
        let output = fs::read_to_string(&output)?;
        ensure!(
            !output.contains("running 0 tests"),
            "there is no test `{}`. Correct the `test:` line of the mistake's file",
            test.name
        );
        Ok(status.success())
    }
}

#[cfg(test)]
mod tests {
    use super::{lock, make, read_all};
    use crate::shell::root;
    use std::fs;

    /// Building each mistake takes too long for the daily tests, but one that no longer fits should not wait.
    #[test]
    fn every_mistake_fits_the_current_core() {
        let core = root().join("crates/raftarium-core");
        for mistake in read_all(&core).unwrap() {
            for change in &mistake.changes {
                let text = fs::read_to_string(core.join(&change.file)).expect(&mistake.name);
                make(&mistake, change, &text).unwrap();
            }
        }
    }

    #[test]
    fn second_run_of_the_mistakes_check_waits_for_the_first() {
        let directory = std::env::temp_dir().join(format!("raftarium-lock-{}", std::process::id()));
        let first = lock(&directory).unwrap();
        let other = fs::File::open(directory.join("lock")).unwrap();
        assert!(other.try_lock().is_err());
        drop(first);
        assert!(other.try_lock().is_ok());
        fs::remove_dir_all(&directory).unwrap();
    }
}
