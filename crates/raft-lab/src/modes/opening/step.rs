//! What the opening's own captions explain. Where none of them is true of the run, the story speaks.

use crate::modes::opening::{failover, partition, teaching};
use raft_narration::conditions::past_actions;
use raft_narration::story::entry::short_content;
use raft_narration::topology::running::{Voters, runs};
use raft_sim::{Action, Cluster, EntryView, Index, Instant, NodeId, Observed, Role, Run, Term};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Step {
    // Elect
    Waiting,
    Candidate(NodeId, Term),
    Voting(NodeId),
    Elected {
        leader: NodeId,
        reaches_all: bool,
    },
    // Write
    EmptyLogs,
    Writing(NodeId),
    Copying(NodeId),
    Committed {
        has_second_copy: bool,
    },
    // Fail
    Stopped(NodeId),
    CandidateAgain(NodeId),
    TookOver(NodeId),
    CommittedWithout(NodeId),
    Returned(NodeId),
    // Split
    CutOff(NodeId),
    WritingOnSmallSide(NodeId),
    ElectedOnLargeSide(NodeId),
    TwoLeaders {
        newer: NodeId,
    },
    // Heal
    Healed,
    SteppedDown {
        older: NodeId,
        newer: NodeId,
    },
    Replaced,
    /// Too few nodes run for an election.
    TooFew,
}

impl Step {
    pub(super) fn of(run: &Run) -> Option<Self> {
        let voters = Voters::of(run.cluster());
        if voters.are_too_few() {
            let last = past_actions(run).last()?;
            let is_first_too_many =
                matches!(last.action, Action::Stop { .. }) && voters.running + 1 == voters.majority;
            // Votes that were on their way can still elect a leader.
            return (is_first_too_many && elected_at(run) <= Some(last.stamp.at)).then_some(Self::TooFew);
        }
        teaching::step(run)
            .or_else(|| failover::step(run))
            .or_else(|| partition::step(run))
    }
}

/// Returns the time of the latest election so far.
pub(super) fn elected_at(run: &Run) -> Option<Instant> {
    let mut starts = run.timeline().reigns.iter().map(|reign| reign.from);
    starts.rfind(|start| *start <= run.cluster().now())
}

/// Returns the running nodes that have this role.
pub(super) fn with_role(cluster: &Cluster, role: Role) -> Vec<NodeId> {
    let has_role = |node: &NodeId| runs(cluster, *node) && cluster.role(*node) == Some(role);
    cluster.node_ids().filter(has_role).collect()
}

/// Returns a node's first entry that the board labels so, such as `x=5`.
pub(super) fn entry_with(cluster: &Cluster, node: NodeId, label: &str) -> Option<EntryView> {
    let mut entries = (1..).map_while(|index| cluster.entry(node, Index(index)));
    entries.find(|entry| short_content(entry) == label)
}
