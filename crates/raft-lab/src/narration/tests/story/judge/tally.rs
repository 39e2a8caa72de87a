//! Sorts the findings of a sweep by kind.

use std::collections::BTreeMap;

/// The runs in which each kind was found.
#[derive(Default)]
pub(crate) struct Tally(BTreeMap<String, Vec<String>>);

impl Tally {
    pub(crate) fn add(&mut self, run: &str, findings: impl IntoIterator<Item = String>) {
        // Findings that differ only in names and numbers are of one kind.
        let is_name = |word: &str| {
            word.contains(|ch: char| ch.is_ascii_digit())
                || word.trim_matches(['[', ']', '.', ',']).len() == 1
        };
        for finding in findings {
            let kind: Vec<_> = finding
                .split(' ')
                .map(|word| if is_name(word) { "_" } else { word })
                .collect();
            let runs = self.0.entry(kind.join(" ")).or_default();
            if runs.last().is_none_or(|last| last != run) {
                runs.push(run.to_owned());
            }
        }
    }

    pub(crate) fn assert_empty(&self) {
        for (finding, runs) in &self.0 {
            println!(
                "{} runs, such as {:?}: {finding}",
                runs.len(),
                &runs[..runs.len().min(3)]
            );
        }
        assert_eq!(self.0.len(), 0, "kinds of findings");
    }
}
