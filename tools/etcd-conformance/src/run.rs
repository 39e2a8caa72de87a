//! Finds the test data, and passes each command to the module that replays it.

use crate::confchange::Members;
use crate::datadriven::{self, Case};
use crate::error::ConformanceError;
use crate::quorum;
use crate::report::{FileReport, Report, Verdict};
use crate::script::Script;
use std::fs;
use std::path::{Path, PathBuf};

/// Replays all test data in `path`: one file, or all `.txt` files in a directory and its subdirectories.
///
/// # Errors
/// The path cannot be read, or the directory contains no test data. Errors in a single file are in the report of
/// that file.
pub fn run(path: &Path) -> Result<Report, ConformanceError> {
    fs::metadata(path).map_err(ConformanceError::read(path))?;
    let mut found = Vec::new();
    find(path, &mut found)?;
    found.sort();
    if found.is_empty() {
        return Err(ConformanceError::Empty {
            path: path.to_path_buf(),
        });
    }
    let files = found
        .into_iter()
        .map(|file| {
            let name = file.strip_prefix(path).ok().filter(|name| *name != Path::new(""));
            let name = name.unwrap_or(&file).to_path_buf();
            match read(&file) {
                Ok(text) => replay(name, &text),
                Err(error) => FileReport {
                    error: Some(error),
                    ..FileReport::new(name)
                },
            }
        })
        .collect();
    Ok(Report { files })
}

fn find(path: &Path, found: &mut Vec<PathBuf>) -> Result<(), ConformanceError> {
    if !path.is_dir() {
        found.push(path.to_path_buf());
        return Ok(());
    }
    for entry in fs::read_dir(path).map_err(ConformanceError::read(path))? {
        let entry = entry.map_err(ConformanceError::read(path))?.path();
        let is_text = entry.extension().is_some_and(|extension| extension == "txt");
        if entry.is_dir() || is_text {
            find(&entry, found)?;
        }
    }
    Ok(())
}

fn read(path: &Path) -> Result<String, ConformanceError> {
    let bytes = fs::read(path).map_err(ConformanceError::read(path))?;
    String::from_utf8(bytes).map_err(|error| {
        let valid_length = error.utf8_error().valid_up_to();
        let line = 1 + error.as_bytes()[..valid_length]
            .iter()
            .filter(|byte| **byte == b'\n')
            .count();
        ConformanceError::NotText {
            path: path.to_path_buf(),
            line,
        }
    })
}

/// Replays the text of one file. `name` is the file name in the report.
#[must_use]
pub fn replay(name: PathBuf, text: &str) -> FileReport {
    let cases = match datadriven::parse(text) {
        Ok(cases) => cases,
        Err((line, why)) => {
            return FileReport {
                error: Some(ConformanceError::Syntax {
                    path: name.clone(),
                    line,
                    why,
                }),
                ..FileReport::new(name)
            };
        }
    };
    let mut report = FileReport::new(name);
    let mut members = Members::default();
    let (mut script, mut last) = (Script::new(), 0);
    for case in cases {
        let verdict = match case.command.verb.as_str() {
            "committed" | "vote" => result(&quorum::printed_result(&case), quorum::run(&case)),
            "simple" | "enter-joint" | "leave-joint" => {
                let printed: Vec<_> = case.printed.iter().map(|line| line.trim_end()).collect();
                result(&printed.join("\n"), members.run(&case))
            }
            _ => script.run(&case),
        };
        report.add(case.line, &written(&case), verdict);
        last = case.line;
    }
    let verdict = script.finish();
    if matches!(verdict, Verdict::Failed(_)) {
        report.add(last, "(the state at the end)", verdict);
    }
    report
}

/// Compares the output of a command with the expected output.
fn result(expected: &str, got: Result<String, String>) -> Verdict {
    let got = got.unwrap_or_else(|error| error);
    if got == expected {
        return Verdict::Passed;
    }
    let differences = [("expected", expected), ("got", got.as_str())]
        .into_iter()
        .flat_map(|(side, text)| text.lines().map(move |line| format!("{side}: {line}")))
        .collect();
    Verdict::Failed(differences)
}

fn written(case: &Case) -> String {
    let mut text = case.command.verb.clone();
    for argument in &case.command.arguments {
        text.push(' ');
        text.push_str(&argument.key);
        match argument.values.as_slice() {
            [] => {}
            [value] => text.push_str(&format!("={value}")),
            values => text.push_str(&format!("=({})", values.join(","))),
        }
    }
    for (_, line) in &case.input {
        text.push_str(&format!(" | {line}"));
    }
    text
}
