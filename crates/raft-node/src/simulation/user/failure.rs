//! The report of a failed simulation.

use crate::StateMachine;
use crate::simulation::user::Outcome;
use crate::testing::words;
use std::fmt::{self, Write};
use std::path::PathBuf;

/// The number of log entries that a report lists.
const LISTED_ENTRIES_MAX: usize = 20;

/// What a [`Simulation`](super::Simulation) has found. `Debug` and `Display` both print the whole report.
#[non_exhaustive]
pub struct Failure {
    pub seed: u64,
    /// `not deterministic`, `restore does not undo freeze`, `broken invariant` or `panic`. For a durable state machine
    /// also `wrong applied index`, `result depends on the batch`, `restore is not atomic` or `reopen changes the
    /// state`. Or something that went wrong in the nodes, such as `no recovery`.
    pub kind: &'static str,
    /// The commands of the shrunk run in words, in the order of the log.
    pub commands: Vec<String>,
    /// The shrunk run, for `raftarium incident open`. `None` if the file could not be written.
    pub incident: Option<PathBuf>,
    text: String,
}

impl Failure {
    pub(super) fn new<M: StateMachine>(
        Outcome {
            plan,
            report,
            records,
        }: &Outcome,
    ) -> Self {
        let (kind, details) = report.finding.clone().unwrap_or_default();
        let (seed, records) = (plan.seed, records.lock());
        let mut text = format!(
            "{kind}: {details}\n\nSeed {seed}, with {} nodes, shrunk to:\n{plan}",
            plan.nodes
        );
        let log = records.commands.iter();
        let log: Vec<_> = log
            .map(|(index, command)| (index, words::<M>(&command.bytes)))
            .collect();
        let hidden = log.len().saturating_sub(LISTED_ENTRIES_MAX);
        if hidden > 0 {
            let _ = writeln!(text, "  {hidden} earlier commands");
        }
        for (index, command) in &log[hidden..] {
            let _ = writeln!(text, "  entry {index}: {command}");
        }
        let _ = writeln!(text, "To run it again: .seeds({seed}..{})", seed + 1);
        let incident = report.save_incident(seed);
        let _ = match &incident {
            Ok(file) => write!(text, "To see it: raftarium incident open {}", file.display()),
            Err(error) => write!(text, "The run could not be saved: {error}"),
        };
        Self {
            seed,
            kind,
            commands: log.into_iter().map(|(_, command)| command).collect(),
            incident: incident.ok(),
            text,
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl fmt::Debug for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl std::error::Error for Failure {}

/// Puts a command's description and a zero byte before it. The page shows an entry up to that byte.
pub(super) fn with_description<M: StateMachine>(command: &[u8]) -> Vec<u8> {
    let words = words::<M>(command).replace(char::is_control, " ");
    [words.as_bytes(), &[0], command].concat()
}

pub(super) fn without_description(bytes: &[u8]) -> &[u8] {
    bytes.splitn(2, |byte| *byte == 0).last().unwrap_or_default()
}
