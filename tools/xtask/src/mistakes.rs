//! `cargo xtask mistakes`: adds each known mistake to a copy of the core, and expects the tests for that
//! mistake to fail.
//!
//! This checks the core's tests. `raftarium mutants` checks the simulator's invariants in a similar way: it
//! switches off rules of the core. But more than half of the mistakes do not correspond to such a rule.

mod parse;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use crate::args::Args;
use crate::failure::Failure;
use crate::{root, shell};
use parse::{Change, Mistake, Target};

/// A test that takes longer counts as failed, because a mistake can cause an endless loop.
const TIMEOUT: Duration = Duration::from_secs(120);

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let only = args.values("--only")?;
    args.finish()?;
    check(&only).map(|_| ())
}

/// Checks the mistakes whose names begin with a word in `only`, or all mistakes if `only` is empty. Returns
/// the number of checked mistakes.
pub(crate) fn check(only: &[String]) -> Result<u64, Failure> {
    let core = root::root().join("crates/raftarium-core");
    let mistakes = read_all(&core)?;
    check_table(&core, &mistakes)?;
    let copy = Copy::make(&core)?;
    let chosen: Vec<_> = mistakes
        .iter()
        .filter(|mistake| only.is_empty() || only.iter().any(|word| mistake.name.starts_with(word.as_str())))
        .collect();
    println!("The tests without any mistake:");
    let built = copy.build()?;
    for mistake in &chosen {
        for test in &mistake.tests {
            if !built.passes(test)? {
                return Err(Failure::wrong(
                    format!("`{}` fails even without a mistake", test.name),
                    "Fix that first.",
                ));
            }
        }
    }
    println!("  all pass\nThe tests with each mistake:");
    let mut missed = Vec::new();
    for mistake in &chosen {
        let started = Instant::now();
        let result = copy.with(mistake, |built| {
            let passed = mistake.tests.iter().map(|test| built.passes(test));
            passed.collect::<Result<Vec<_>, _>>()
        });
        let caught = match result {
            Ok(passed) => !passed.contains(&true),
            Err(failure) => {
                println!("{failure}");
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
    if missed.is_empty() {
        println!("The tests catch all {} mistakes", chosen.len());
        return Ok(chosen.len() as u64);
    }
    Err(Failure::wrong(
        format!(
            "these mistakes could not be made, or no test failed: {}",
            missed.join(", ")
        ),
        "If the core has changed there, adapt the mistake's file; if the test passed, make it stricter.",
    ))
}

fn read_all(core: &Path) -> Result<Vec<Mistake>, Failure> {
    let directory = core.join("tests/mistakes");
    let entries = fs::read_dir(&directory).map_err(Failure::file("reading", &directory))?;
    let mut paths: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    paths.sort();
    let mistakes = paths.iter().map(|path| {
        let text = fs::read_to_string(path).map_err(Failure::file("reading", path))?;
        Mistake::parse(path, &text)
    });
    mistakes.collect()
}

/// Checks that the table of known mistakes matches the mistake files: each numbered mistake has a row with
/// its tests, and each row has a mistake.
fn check_table(core: &Path, mistakes: &[Mistake]) -> Result<(), Failure> {
    let path = core.join("tests/core/main.rs");
    let text = fs::read_to_string(&path).map_err(Failure::file("reading", &path))?;
    let wrong = |what: String| {
        let remedy = "The table of known mistakes is in crates/raftarium-core/tests/core/main.rs. Its last column has the `broken` lines.";
        Failure::wrong(what, remedy)
    };
    for mistake in mistakes {
        let Some(number) = mistake.trap else { continue };
        let row = text
            .lines()
            .find(|line| line.starts_with(&format!("//! | {number} |")))
            .ok_or_else(|| wrong(format!("the table has no row {number}, for {}", mistake.name)))?;
        let named = mistake
            .tests
            .iter()
            .map(|test| &test.name)
            .chain([&mistake.broken]);
        for text in named {
            if !row.contains(text) {
                return Err(wrong(format!(
                    "row {number} of the table does not contain `{text}`"
                )));
            }
        }
    }
    let number_of = |line: &str| line.strip_prefix("//! | ")?.split(' ').next()?.parse().ok();
    let mut numbers = text.lines().filter_map(number_of);
    match numbers.find(|number| mistakes.iter().all(|mistake| mistake.trap != Some(*number))) {
        Some(number) => Err(wrong(format!("row {number} of the table has no mistake"))),
        None => Ok(()),
    }
}

/// A copy of the core, in a workspace without the other crates.
struct Copy {
    directory: PathBuf,
    /// Prevents other runs from using the directory.
    _lock: fs::File,
}

impl Copy {
    fn make(core: &Path) -> Result<Self, Failure> {
        let directory = root::target().join("mistakes");
        let _lock = lock(&directory)?;
        let copy = directory.join("crates/raftarium-core");
        if copy.exists() {
            fs::remove_dir_all(&copy).map_err(Failure::file("removing", &copy))?;
        }
        copy_all(core, &copy)?;
        let manifest = root::root().join("Cargo.toml");
        let text = fs::read_to_string(&manifest).map_err(Failure::file("reading", &manifest))?;
        let alone = text.lines().map(|line| {
            if line.starts_with("members") {
                "members = [\"crates/raftarium-core\"]"
            } else {
                line
            }
        });
        let alone: Vec<_> = alone.filter(|line| !line.starts_with("exclude")).collect();
        let manifest = directory.join("Cargo.toml");
        fs::write(&manifest, alone.join("\n")).map_err(Failure::file("writing", &manifest))?;
        let lock = root::root().join("Cargo.lock");
        let copied = directory.join("Cargo.lock");
        fs::copy(&lock, &copied).map_err(Failure::file("copying", &lock))?;
        Ok(Self { directory, _lock })
    }

    fn build(&self) -> Result<Built, Failure> {
        let mut command = shell::command("cargo");
        command
            .current_dir(&self.directory)
            .env("CARGO_TARGET_DIR", self.directory.join("target"))
            .env("RUSTFLAGS", "-Awarnings")
            .args([
                "test",
                "--package",
                "raftarium-core",
                "--features",
                "mutants",
                "--no-run",
            ])
            .args(["--lib", "--test", "core"])
            // Without optimisation, because compiling takes longer than the tests.
            .args(["--config", "profile.dev.package.raftarium-core.opt-level=0"]);
        let said = shell::both_outputs(command)?;
        let executable = |of: &str| {
            let line = said
                .lines()
                .find(|line| line.contains("Executable") && line.contains(of));
            let path = line.and_then(|line| Some(line.rsplit_once('(')?.1.trim_end_matches(')')));
            path.map(|path| self.directory.join(path)).ok_or_else(|| {
                Failure::wrong(
                    format!("cargo did not name the test program of {of}"),
                    said.clone(),
                )
            })
        };
        Ok(Built {
            lib: executable("src/lib.rs")?,
            core: executable("tests/core/main.rs")?,
        })
    }

    /// Builds the copy with a mistake, calls `act`, and removes the mistake.
    fn with<T>(
        &self,
        mistake: &Mistake,
        act: impl FnOnce(&Built) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let mut before = Vec::new();
        let made = mistake.changes.iter().try_for_each(|change| {
            let path = self.directory.join("crates/raftarium-core").join(&change.file);
            let text = fs::read_to_string(&path).map_err(Failure::file("reading", &path))?;
            let changed = make(mistake, change, &text)?;
            before.push((path.clone(), text));
            fs::write(&path, changed).map_err(Failure::file("writing", &path))
        });
        let result = made.and_then(|()| self.build()).and_then(|built| act(&built));
        for (path, text) in before.into_iter().rev() {
            fs::write(&path, text).map_err(Failure::file("writing", &path))?;
        }
        result
    }
}

/// Locks the directory. If another run uses it, waits until that run has ended.
fn lock(directory: &Path) -> Result<fs::File, Failure> {
    fs::create_dir_all(directory).map_err(Failure::file("making the folder", directory))?;
    let path = directory.join("lock");
    let file = fs::File::create(&path).map_err(Failure::file("writing", &path))?;
    if file.try_lock().is_err() {
        println!("Waiting for another run of `cargo xtask mistakes` ...");
        file.lock().map_err(Failure::file("locking", &path))?;
    }
    Ok(file)
}

fn copy_all(from: &Path, to: &Path) -> Result<(), Failure> {
    fs::create_dir_all(to).map_err(Failure::file("making the folder", to))?;
    for entry in fs::read_dir(from)
        .map_err(Failure::file("reading", from))?
        .flatten()
    {
        let (path, copy) = (entry.path(), to.join(entry.file_name()));
        if path.is_dir() {
            copy_all(&path, &copy)?;
        } else {
            fs::copy(&path, &copy).map_err(Failure::file("copying", &path))?;
        }
    }
    Ok(())
}

/// Replaces the change's old lines in `text` with the new ones. The old lines must occur exactly once, with
/// any indentation.
fn make(mistake: &Mistake, change: &Change, text: &str) -> Result<String, Failure> {
    let lines: Vec<&str> = text.lines().collect();
    let fits = |place: &usize| {
        let there = lines[*place..].iter().map(|line| line.trim());
        there
            .take(change.old.len())
            .eq(change.old.iter().map(|line| line.trim()))
    };
    let places: Vec<usize> = (0..lines.len()).filter(fits).collect();
    let [place] = places[..] else {
        return Err(Failure::wrong(
            format!(
                "{}: its old lines occur in {} {} times, not once",
                mistake.name,
                change.file,
                places.len()
            ),
            "The core has changed there: adapt the old lines in the mistake's file.",
        ));
    };
    let new = change.new.iter().map(String::as_str);
    let all = lines[..place]
        .iter()
        .copied()
        .chain(new)
        .chain(lines[place + change.old.len()..].iter().copied());
    Ok(all.collect::<Vec<_>>().join("\n") + "\n")
}

/// The test programs: the core's unit tests, and `tests/core`.
struct Built {
    lib: PathBuf,
    core: PathBuf,
}

impl Built {
    fn passes(&self, test: &Target) -> Result<bool, Failure> {
        let program = if test.in_lib { &self.lib } else { &self.core };
        let output = program.with_extension("output");
        let file = fs::File::create(&output).map_err(Failure::file("writing", &output))?;
        let mut child = Command::new(program)
            .args(["--exact", &test.name])
            .current_dir(program.parent().unwrap_or(program))
            .env("RUST_BACKTRACE", "0")
            .stdout(file)
            .stderr(Stdio::null())
            .spawn()
            .map_err(Failure::file("starting", program))?;
        let started = Instant::now();
        let status = loop {
            if let Ok(Some(status)) = child.try_wait() {
                break status;
            }
            if started.elapsed() > TIMEOUT {
                let _ = child.kill();
                let _ = child.wait();
                return Ok(false);
            }
            thread::sleep(Duration::from_millis(5));
        };
        let output = fs::read_to_string(&output).map_err(Failure::file("reading", &output))?;
        if output.contains("running 0 tests") {
            return Err(Failure::wrong(
                format!("there is no test `{}`", test.name),
                "Correct the `test:` line of the mistake's file.",
            ));
        }
        Ok(status.success())
    }
}

#[cfg(test)]
mod tests {
    use super::{lock, make, read_all};
    use crate::root;
    use std::fs;

    /// Building each mistake takes too long for the daily tests, but one that no longer fits should not wait.
    #[test]
    fn every_mistake_fits_the_current_core() {
        let core = root::root().join("crates/raftarium-core");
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
