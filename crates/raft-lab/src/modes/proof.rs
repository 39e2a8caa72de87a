//! The answers about a table of logs, and the runs that prove them.

use crate::modes::given::texts;
use crate::parts::Parts;
use raft_narration::story::caption::Caption;
use raft_sim::given::{self, Candidate, NoProof, Table};
use raft_sim::{Cluster, Index, Instant, LogId, NodeId, Observed, Run, Term};

/// Each answer is `None` until it is asked for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answers {
    pub candidates: Option<Vec<Candidate>>,
    /// The terms of the safe entries, from index 1.
    pub safe: Option<Vec<Term>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Proof {
    Election(NodeId),
    /// The loss of the entry that this node has at this index.
    Loss(NodeId, Index),
}

impl Proof {
    /// Plays the proof to its end, and rewinds it. Shows an error if that fails.
    pub(crate) fn play(self, table: &Table, parts: &mut Parts) -> Option<Run> {
        let proved = match self {
            Self::Election(node) => given::prove_election(table, node),
            Self::Loss(node, index) => given::prove_loss(table, node, index),
        };
        if proved.as_ref().is_err_and(|why| *why == NoProof::Failed) {
            parts.narration.show_error(texts::PROOF_FAILED.now());
        }
        let mut run = proved.ok()?;
        run.seek(Instant::ZERO);
        Some(run)
    }

    /// Returns the entry whose loss it shows.
    pub(crate) fn entry(self, table: &Table) -> Option<LogId> {
        let Self::Loss(node, index) = self else {
            return None;
        };
        let (_, row) = table.nodes().find(|(other, _)| *other == node)?;
        let (_, &term) = (1..).zip(&row.terms).find(|(at, _)| *at == index.0)?;
        Some(LogId { term, index })
    }

    /// Returns its result at its end. The story tells most of what comes before.
    pub(crate) fn caption(self, table: &Table, cluster: &Cluster, end: Instant) -> Option<Caption> {
        let leader = cluster.leader();
        let (says, why) = match self {
            // The story would tell only how the links are cut, and not what for.
            _ if cluster.links().any(|link| link.cut) => {
                leader.map_or_else(texts::leader_fails, texts::leads_briefly)
            }
            _ if end != cluster.now() => return None,
            Self::Election(node) if leader == Some(node) => texts::has_won(node),
            Self::Election(node) => {
                texts::has_lost(given::candidates(table).iter().find(|one| one.node == node)?)
            }
            Self::Loss(..) => texts::is_lost(table, self.entry(table)?, leader?),
        };
        Some(Caption {
            says,
            why,
            ..Caption::default()
        })
    }
}
