//! A violation that a run found, and how to reproduce it.

use crate::CommonOptions;
use crate::fault_runs::plan::Plan;
use crate::interrupt::Stop;
use crate::output::format::{invariant_title, seconds};
use crate::output::terminal::{BAD, BOLD, say};
use crate::recording::save::{RunDirectory, SavedRun};
use raft_sim::faults::{Failure, FaultRun};
use raft_sim::{EventId, Instant, NodeId, Observed, Record, Recording, letter};
use serde::{Deserialize, Serialize};

/// The first violation of a run. Part of the format of `simulate --out`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Finding {
    pub number: u64,
    /// The name of the violated invariant.
    #[serde(rename = "law")]
    pub invariant: String,
    /// A sentence that describes the violation.
    pub says: String,
    /// The id of the journal event that violated the invariant. `None` if no single event did, for example if
    /// the cluster did not recover.
    pub event: Option<u64>,
    /// The simulated time of the violation, in microseconds.
    pub at: u64,
    pub node: Option<u32>,
    /// The number of simulated events up to the violation.
    pub events: u64,
}

/// Returns the sentence that explains an event, or its title if it has no explanation.
pub(crate) fn explanation(record: &Record) -> String {
    let description = raft_sim::story::describe(record);
    description.why.clone().unwrap_or_else(|| description.title())
}

fn describe(failure: &Failure) -> String {
    match failure {
        Failure::Invariant { violation, .. } => raft_sim::story::broken(violation),
        Failure::Dead { lacks, .. } => {
            format!("all faults were repaired, and the cluster still lacked {lacks}")
        }
        Failure::Twice { key, value, .. } => format!("a command was applied twice: {key} is {value}"),
        Failure::Flood { .. } => "the nodes send more and more messages".to_owned(),
        Failure::Differ { .. } => "two state machines that applied the same entries differ".to_owned(),
    }
}

impl Finding {
    /// Returns the first violation of a run, if there is one.
    pub(crate) fn first(number: u64, run: &FaultRun) -> Option<Self> {
        let cluster = run.cluster();
        let failure = run.failures().first()?;
        let mut finding = Self {
            number,
            invariant: String::new(),
            says: describe(failure),
            event: None,
            at: cluster.now().0,
            node: None,
            events: cluster.events(),
        };
        match failure {
            Failure::Invariant { event, violation } => {
                finding.invariant = violation.invariant().name().to_owned();
                finding.event = Some(event.0);
                if let Some(record) = cluster.journal().get(*event) {
                    finding.says = explanation(record);
                    finding.at = record.at.0;
                    finding.node = record.node.map(|node| node.0);
                }
            }
            Failure::Dead { .. } => finding.invariant = "Liveness".to_owned(),
            Failure::Twice { .. } => finding.invariant = "Exactly Once".to_owned(),
            Failure::Flood { .. } => finding.invariant = "no flood of messages".to_owned(),
            Failure::Differ { .. } => finding.invariant = "State Machine Safety".to_owned(),
        }
        Some(finding)
    }

    /// Saves `recording`, if there is one, and returns how to reproduce this finding. Without a recording,
    /// the result contains only the command that repeats the run.
    pub(crate) fn reproduce(
        &self,
        plan: &Plan,
        recording: Option<&Recording>,
        directory: &RunDirectory,
        (common, stop): (&CommonOptions, &Stop),
    ) -> Reproduction {
        let (name, event) = (format!("storm-{}", self.number), self.event.map(EventId));
        Reproduction {
            finding: self.clone(),
            commit: crate::COMMIT,
            again: self.command(plan),
            saved: recording
                .map(|run| SavedRun::in_directory((run, event), (directory, &name), common, stop)),
        }
    }

    /// Returns the command that repeats only this run.
    fn command(&self, plan: &Plan) -> String {
        let next = self.number.saturating_add(1);
        format!(
            "raftarium simulate --seeds {}..{next} {}",
            self.number,
            plan.options()
        )
    }
}

/// A finding, and how to reproduce it. Part of the JSON output.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Reproduction {
    finding: Finding,
    commit: &'static str,
    again: String,
    #[serde(flatten)]
    saved: Option<SavedRun>,
}

impl Reproduction {
    pub(crate) fn print(&self) {
        let Finding {
            number,
            invariant,
            says,
            event,
            at,
            node,
            events: _,
        } = &self.finding;
        say!(
            "{BAD}violated:{BAD:#} {BOLD}{}{BOLD:#} in run {number}: {says}",
            invariant_title(invariant)
        );
        let event = event.map_or_else(String::new, |event| format!("event {event}, "));
        let node = node.map_or_else(String::new, |node| format!(", node {}", letter(NodeId(node))));
        say!("  where    {event}{}{node}", seconds(Instant(*at)));
        say!("  commit   {}", self.commit);
        say!("  rerun    {}", self.again);
        if let Some(saved) = &self.saved {
            saved.print();
        }
    }
}
