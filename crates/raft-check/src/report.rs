//! The result of a check.

use raft_tape::Trace;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Topic {
    Elections,
    Replication,
    Commit,
    Reads,
    Restarts,
    Snapshots,
    Cluster,
}

impl Topic {
    /// The letter of the part of MIT's lab that covers the topic. The lab has no reads.
    #[must_use]
    pub const fn part(self) -> Option<char> {
        match self {
            Self::Elections => Some('A'),
            Self::Replication | Self::Commit => Some('B'),
            Self::Restarts | Self::Cluster => Some('C'),
            Self::Snapshots => Some('D'),
            Self::Reads => None,
        }
    }
}

impl std::fmt::Display for Topic {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(&format!("{self:?}").to_lowercase())
    }
}

/// There is no "correct": messages show neither races between threads nor a missing fsync.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    Passed,
    Broken,
    NotWrittenYet,
    CannotTell,
}

/// A rule of Raft, and the exam that checks it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Rule {
    /// The name of the exam.
    pub name: String,
    pub topic: Topic,
    pub title: String,
    /// Where the paper has the rule.
    pub section: String,
    /// The card in Break Raft that shows what happens without the rule.
    #[serde(default)]
    pub card: Option<String>,
    /// The rules of our own core without which it fails this exam: see `raftarium mutants --list`.
    #[serde(default)]
    pub mutants: Vec<String>,
}

impl Rule {
    /// Returns `true` for the name of the exam, its topic, and its part of MIT's lab: `3A`, or `2A` before 2024.
    #[must_use]
    pub fn is_named(&self, name: &str) -> bool {
        let letter = name.strip_prefix(['2', '3']).map(str::to_uppercase);
        let is_part = |part: char| letter == Some(part.to_string());
        self.name == name || self.topic.to_string() == name || self.topic.part().is_some_and(is_part)
    }
}

#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Finding {
    #[serde(flatten)]
    pub rule: Rule,
    pub verdict: Verdict,
    /// What is wrong, what is missing, or what would settle the question. Empty for an exam that was passed.
    pub reason: String,
    /// The likely cause of a broken rule.
    pub hint: Option<String>,
    /// Why a broken rule matters: a sentence that names its card, or says what is at risk.
    pub consequence: Option<String>,
    /// The messages that prove it: a request or an event, and the answer if there is one.
    pub messages: Vec<(String, String)>,
    /// Fields of the program's messages that the checker cannot fill in, if it cannot tell because of them.
    #[serde(skip)]
    pub guessed_fields: Vec<String>,
    /// The sentences of its panels call the nodes A to E.
    #[serde(skip)]
    pub trace: Option<Trace>,
}

impl Finding {
    pub(crate) fn new(rule: &Rule, verdict: Verdict, reason: impl Into<String>) -> Self {
        Self {
            rule: rule.clone(),
            verdict,
            reason: reason.into(),
            hint: None,
            consequence: None,
            messages: Vec::new(),
            guessed_fields: Vec::new(),
            trace: None,
        }
    }
}

#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Report {
    /// The ids that `init` gives the nodes A to E.
    pub node_ids: Vec<String>,
    /// The `type` of each kind of request that was understood.
    pub understood: Vec<String>,
    /// The index of the first entry with a command, as the program counts. `None` if it has sent none.
    pub first_index: Option<i64>,
    pub election_timeout_ms: u128,
    /// A mapping to fill in, if messages that were not understood may be the reason for missing results.
    pub draft_mapping: Option<String>,
    /// The exams that apply to the program, and the cluster run.
    pub exams: Vec<Finding>,
}

impl Report {
    #[must_use]
    pub fn count(&self, verdict: Verdict) -> usize {
        self.exams.iter().filter(|exam| exam.verdict == verdict).count()
    }
}
