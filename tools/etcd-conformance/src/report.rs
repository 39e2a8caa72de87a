//! Test results: counts for each file, and every failure in full.

use crate::error::ConformanceError;
use crate::exceptions::{Exception, PORTED_SCRIPTS};
use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;

/// The result of one case.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Everything in the expected output matches.
    Passed,
    /// The expected output is empty or `ok`, and no difference was found. Such cases do not count as passed.
    Silent,
    /// All differences are intended, for these reasons.
    Excepted(Vec<Exception>),
    /// The unexpected differences, each as one line of text.
    Failed(Vec<String>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// Line number of the command.
    pub line: usize,
    pub command: String,
    pub differences: Vec<String>,
}

/// A case with intended differences only.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Excepted {
    /// Line number of the command.
    pub line: usize,
    pub command: String,
    pub reasons: Vec<Exception>,
}

#[derive(Debug)]
pub struct FileReport {
    pub path: PathBuf,
    pub passed: usize,
    /// Number of cases with the result [`Verdict::Silent`].
    pub silent: usize,
    pub failed: Vec<Failure>,
    pub excepted: Vec<Excepted>,
    /// Set if the file could not be read or parsed, so none of its cases were run.
    pub error: Option<ConformanceError>,
}

impl FileReport {
    pub(crate) const fn new(path: PathBuf) -> Self {
        Self {
            path,
            passed: 0,
            silent: 0,
            failed: Vec::new(),
            excepted: Vec::new(),
            error: None,
        }
    }

    pub(crate) fn add(&mut self, line: usize, command: &str, verdict: Verdict) {
        let command = command.to_owned();
        match verdict {
            Verdict::Passed => self.passed += 1,
            Verdict::Silent => self.silent += 1,
            Verdict::Excepted(reasons) => self.excepted.push(Excepted {
                line,
                command,
                reasons,
            }),
            Verdict::Failed(differences) => self.failed.push(Failure {
                line,
                command,
                differences,
            }),
        }
    }

    /// Returns true if the whole file was read and no case failed.
    #[must_use]
    pub fn is_ok(&self) -> bool {
        self.failed.is_empty() && self.error.is_none()
    }
}

#[derive(Debug)]
pub struct Report {
    /// Sorted by path.
    pub files: Vec<FileReport>,
}

impl Report {
    #[must_use]
    pub fn is_ok(&self) -> bool {
        self.files.iter().all(FileReport::is_ok)
    }

    /// Returns the numbers of cases with the results [`Verdict::Passed`], `Failed`, `Excepted` and `Silent`.
    /// A file that cannot be read or parsed counts as one failed case.
    #[must_use]
    pub fn totals(&self) -> (usize, usize, usize, usize) {
        let sum = |of: fn(&FileReport) -> usize| self.files.iter().map(of).sum();
        (
            sum(|file| file.passed),
            sum(|file| file.failed.len() + usize::from(file.error.is_some())),
            sum(|file| file.excepted.len()),
            sum(|file| file.silent),
        )
    }

    /// Returns the number of cases for each exception.
    #[must_use]
    pub fn exceptions(&self) -> BTreeMap<Exception, usize> {
        let mut used = BTreeMap::new();
        for excepted in self.files.iter().flat_map(|file| &file.excepted) {
            for reason in &excepted.reasons {
                *used.entry(*reason).or_insert(0) += 1;
            }
        }
        used
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<_> = self
            .files
            .iter()
            .map(|file| file.path.display().to_string())
            .collect();
        let width = names
            .iter()
            .map(|name| name.chars().count())
            .max()
            .unwrap_or(0)
            .max(5);
        writeln!(f, "{:<width$}  passed  failed  intended   empty", "file")?;
        for (file, name) in self.files.iter().zip(&names) {
            let failed = file.failed.len() + usize::from(file.error.is_some());
            writeln!(
                f,
                "{name:<width$}  {:>6}  {failed:>6}  {:>8}  {:>6}",
                file.passed,
                file.excepted.len(),
                file.silent
            )?;
        }
        let (passed, failed, excepted, silent) = self.totals();
        writeln!(
            f,
            "{:<width$}  {passed:>6}  {failed:>6}  {excepted:>8}  {silent:>6}",
            "total"
        )?;
        let used = self.exceptions();
        if !used.is_empty() {
            writeln!(f, "\nIntended differences, with the number of cases:")?;
        }
        for (exception, count) in used {
            writeln!(f, "{count:>5}  {}: {}", exception.what(), exception.why())?;
        }
        if self.exceptions().contains_key(&Exception::MembershipOnAppend) {
            writeln!(
                f,
                "\nScripts in which a configuration takes effect when it is applied, with their tests in raftarium-core:"
            )?;
            for (script, test) in PORTED_SCRIPTS {
                writeln!(f, "       {script}: etcd_membership::{test}")?;
            }
        }
        for file in &self.files {
            for failure in &file.failed {
                writeln!(
                    f,
                    "\n{}:{}: {}",
                    file.path.display(),
                    failure.line,
                    failure.command
                )?;
                for difference in &failure.differences {
                    writeln!(f, "  {difference}")?;
                }
            }
            if let Some(error) = &file.error {
                writeln!(f, "\n{error}")?;
            }
        }
        Ok(())
    }
}
