//! Reads the files in `crates/raftarium-core/tests/mistakes`: lines of the core to change, and the tests that must then
//! fail.
//!
//! ```text
//! trap: 16
//! test: elections::duplicate_vote_counts_once
//! broken: a second answer of a voter counts again
//! file: src/role/candidate.rs
//! - if campaign.answer_of(from).is_some() {
//! + if false {
//! ```
//!
//! `trap` is the row in the table of known mistakes (`crates/raftarium-core/tests/core/main.rs`), or `none`. A unit
//! test has the form `test: lib quorum::tests::...`.

use std::path::Path;

use anyhow::{Result, ensure};

pub(crate) struct Mistake {
    pub(crate) name: String,
    pub(crate) trap: Option<u32>,
    pub(crate) tests: Vec<Target>,
    pub(crate) broken: String,
    pub(crate) changes: Vec<Change>,
}

pub(crate) struct Target {
    pub(crate) name: String,
    /// True if this is a unit test.
    pub(crate) in_lib: bool,
}

pub(crate) struct Change {
    /// Path relative to `crates/raftarium-core`.
    pub(crate) file: String,
    pub(crate) old: Vec<String>,
    pub(crate) new: Vec<String>,
}

impl Mistake {
    pub(crate) fn parse(path: &Path, text: &str) -> Result<Self> {
        let name = path
            .file_stem()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        let mut mistake = Self {
            name,
            trap: None,
            tests: Vec::new(),
            broken: String::new(),
            changes: Vec::new(),
        };
        for (number, line) in text.lines().enumerate() {
            ensure!(
                mistake.take(line),
                "{}, line {}: cannot read `{line}`. Each line is `trap: N`, `test: NAME`, `broken: WHAT`, \
                 `file: PATH`, `- OLD` or `+ NEW`",
                path.display(),
                number + 1
            );
        }
        let is_complete = !mistake.tests.is_empty()
            && !mistake.broken.is_empty()
            && !mistake.changes.is_empty()
            && mistake.changes.iter().all(|change| !change.old.is_empty());
        ensure!(
            is_complete,
            "{} is incomplete. It needs a `test:`, `broken:` and `file:` line, and lines with `- `",
            path.display()
        );
        Ok(mistake)
    }

    /// Parses a line of the file. Returns false if the line is invalid.
    fn take(&mut self, line: &str) -> bool {
        if line.is_empty() || line == "trap: none" {
            return true;
        }
        if let Some(test) = line.strip_prefix("test: ") {
            let in_lib = test.starts_with("lib ");
            let name = test.trim_start_matches("lib ").to_owned();
            self.tests.push(Target { name, in_lib });
        } else if let Some(broken) = line.strip_prefix("broken: ") {
            broken.clone_into(&mut self.broken);
        } else if let Some(file) = line.strip_prefix("file: ") {
            self.changes.push(Change {
                file: file.to_owned(),
                old: Vec::new(),
                new: Vec::new(),
            });
        } else if let Some(trap) = line.strip_prefix("trap: ") {
            self.trap = trap.parse().ok();
            return self.trap.is_some();
        } else {
            let Some(change) = self.changes.last_mut() else {
                return false;
            };
            match (line.strip_prefix('-'), line.strip_prefix('+')) {
                (Some(old), _) => change.old.push(old.to_owned()),
                (_, Some(new)) => change.new.push(new.to_owned()),
                _ => return false,
            }
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_line_in_a_mistake_file_is_reported_with_its_number() {
        let text = "trap: 16\ntest: lib a::b\nbroken: it\nfile: src/x.rs\n- old\n+ new\n+ newer\n";
        let mistake = Mistake::parse(Path::new("16_it.mistake"), text).unwrap();
        assert_eq!((mistake.name.as_str(), mistake.trap), ("16_it", Some(16)));
        assert!(mistake.tests[0].in_lib && mistake.tests[0].name == "a::b");
        assert_eq!(
            (mistake.changes[0].old.len(), mistake.changes[0].new.len()),
            (1, 2)
        );
        let invalid = Mistake::parse(Path::new("x"), "trap: 1\nwhat\n");
        assert!(invalid.is_err_and(|error| error.to_string().contains("line 2")));
        assert!(Mistake::parse(Path::new("x"), "trap: 1\n").is_err());
    }
}
