//! Traces: the messages with which `raftarium check` proves that a program breaks a rule.
//!
//! The program is not our core, so a trace cannot be replayed. It contains all that the page shows. A file is JSON.

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trace {
    /// The version of the format. It is the first field, so that it tells a trace from other files.
    pub raftarium_trace: u32,
    pub exam: String,
    /// The rule that is broken.
    pub title: String,
    /// Where the paper has the rule.
    pub section: String,
    /// The card in Break Raft about the rule.
    pub card: Option<String>,
    /// What the messages prove.
    pub reason: String,
    /// The likely cause.
    pub hint: Option<String>,
    /// Only the first node is the user's program. Otherwise, all are.
    pub is_exam: bool,
    pub steps: Vec<Step>,
    /// What the program calls each node. Without these, the texts have letters.
    #[serde(default)]
    pub node_ids: Vec<String>,
    /// The row and the index of the entry that the reason names.
    #[serde(default)]
    pub named_entry: Option<(usize, u32)>,
    /// The steps that are worth a picture.
    #[serde(default)]
    pub panels: Vec<Panel>,
    /// What the mistake puts at risk, if the trace has no card.
    #[serde(default)]
    pub risk: Option<String>,
}

/// A message, and the logs after it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// The time since the start of the run.
    pub ms: u32,
    /// Sender and receiver, such as `B -> you`.
    pub route: String,
    /// The message in words.
    pub text: String,
    /// The message as it was written.
    pub json: String,
    /// What the sender has written to standard error since its previous step.
    pub stderr: Vec<String>,
    /// One for each node.
    pub rows: Vec<Row>,
}

/// What the messages so far prove about a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    pub term: u32,
    pub leads: bool,
    pub commit: u32,
    /// A part of its log, which begins at the same index in all rows.
    pub cells: Vec<Cell>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cell {
    pub index: u32,
    /// `None` if no message has shown the entry.
    pub term: Option<u32>,
    /// Empty if the command is unknown.
    pub text: String,
    /// The node had the entry, and this step shows that it is gone.
    pub is_lost: bool,
}

impl Default for Trace {
    fn default() -> Self {
        Self {
            raftarium_trace: Self::FORMAT,
            exam: String::new(),
            title: String::new(),
            section: String::new(),
            card: None,
            reason: String::new(),
            hint: None,
            is_exam: false,
            steps: Vec::new(),
            node_ids: Vec::new(),
            named_entry: None,
            panels: Vec::new(),
            risk: None,
        }
    }
}

impl Trace {
    pub const FORMAT: u32 = 1;
    pub const BYTES_MAX: usize = 4 << 20;
    /// If the program has written to standard error, a reason has these words, and then those lines, indented.
    pub const STDERR_HEADING: &str = " Its last lines on standard error:";
    pub const STDERR_INDENT: &str = "    ";

    /// Returns `true` if a file begins like a trace.
    #[must_use]
    pub fn is_trace(bytes: &[u8]) -> bool {
        const KEY: &[u8] = b"\"raftarium_trace\"";
        bytes.windows(KEY.len()).take(16).any(|window| window == KEY)
    }

    /// Returns `true` if this version can show the trace, and it is within the limits of a check.
    #[must_use]
    pub fn is_valid(&self) -> bool {
        let fits = |step: &Step| {
            (1..=5).contains(&step.rows.len()) && step.rows.iter().all(|row| row.cells.len() <= 12)
        };
        self.raftarium_trace == Self::FORMAT && self.steps.len() <= 200 && self.steps.iter().all(fits)
    }
}

/// A step that is worth a picture.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Panel {
    /// Its position in [`Trace::steps`].
    pub step: usize,
    pub says: String,
    /// The row of the node that acts, and a few words for what it does. `None` if it fails to do something.
    pub label: Option<(usize, String)>,
    /// The row of the node that it sends a message to.
    pub receiver: Option<usize>,
    /// This is the message that the program has handled wrongly.
    pub is_mishandled: bool,
    /// A voter's row, and that of a candidate that it has voted for in its term. Empty if votes do not matter.
    pub votes: Vec<(usize, usize)>,
}
