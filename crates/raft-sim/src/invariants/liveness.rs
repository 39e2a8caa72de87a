//! Liveness (§5.2 and §9.3): after all faults are repaired, the cluster elects a leader, the leader commits
//! an entry of its own term (§8), and clients are answered. The checker cannot know when all faults are
//! repaired, so an action starts this check: [`Action::AwaitLife`](crate::Action::AwaitLife).
//! It also starts when a leader accepts a membership change although no majority of the new voters answers.

use super::Violation;
use crate::id::SubmissionId;
use raft::{Instant, LogId, NodeId, Term};
use serde::Serialize;

/// Progress that a cluster failed to make in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum MissingProgress {
    /// No running node is leader.
    Leader,
    /// The leader has committed no entry of its own term, so it does not know which older entries are
    /// committed.
    Commit {
        /// The node that is leader at the deadline.
        leader: NodeId,
    },
    /// A request of the client is still unanswered.
    Answer {
        /// The first unanswered request.
        submission: SubmissionId,
    },
}

impl std::fmt::Display for MissingProgress {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Leader => f.write_str("a leader"),
            Self::Commit { leader } => {
                write!(
                    f,
                    "the first commit by its leader, {}",
                    crate::id::letter(*leader)
                )
            }
            Self::Answer { submission } => write!(f, "an answer to request {}", submission.0),
        }
    }
}

/// Checks the progress at the deadline. `leader` is the leader with its term and last committed entry; `open`
/// is the first request that should have an answer but has none.
pub(crate) fn check(
    since: Instant,
    leader: Option<(NodeId, Term, LogId)>,
    open: Option<SubmissionId>,
) -> Option<Violation> {
    let lacks = match (leader, open) {
        (None, _) => MissingProgress::Leader,
        (Some((leader, term, committed)), _) if committed.term != term => MissingProgress::Commit { leader },
        (_, Some(submission)) => MissingProgress::Answer { submission },
        (Some(_), None) => return None,
    };
    Some(Violation::NotAlive { since, lacks })
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::Index;

    const SINCE: Instant = Instant(5);

    fn lacks(leader: Option<(u64, u64)>, open: Option<u64>) -> Option<MissingProgress> {
        let leader =
            leader.map(|(term, committed)| (NodeId(2), Term(term), LogId::new(Term(committed), Index(9))));
        match check(SINCE, leader, open.map(SubmissionId)) {
            Some(Violation::NotAlive { since: SINCE, lacks }) => Some(lacks),
            None => None,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn liveness_holds_if_leader_has_committed_and_no_request_is_open() {
        assert_eq!(lacks(Some((3, 3)), None), None);
    }

    #[test]
    fn liveness_violation_names_the_missing_progress() {
        let submission = SubmissionId(7);
        assert_eq!(lacks(None, None), Some(MissingProgress::Leader));
        assert_eq!(lacks(None, Some(7)), Some(MissingProgress::Leader));
        assert_eq!(
            lacks(Some((3, 2)), Some(7)),
            Some(MissingProgress::Commit { leader: NodeId(2) })
        );
        assert_eq!(
            lacks(Some((3, 3)), Some(7)),
            Some(MissingProgress::Answer { submission })
        );
        let said = [
            MissingProgress::Leader,
            MissingProgress::Commit { leader: NodeId(2) },
            MissingProgress::Answer { submission },
        ];
        assert_eq!(
            said.map(|lack| lack.to_string()),
            [
                "a leader",
                "the first commit by its leader, B",
                "an answer to request 7"
            ]
        );
    }
}
