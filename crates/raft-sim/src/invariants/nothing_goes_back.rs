//! Nothing Goes Back (figure 2): terms, commit indexes and applied indexes never decrease, and a node votes
//! at most once per term. Persistent state is "updated on stable storage before responding to RPCs", so it
//! also survives a crash. The commit index is volatile and may decrease in a crash.
//!
//! Each message is compared with the sender's disk when it is sent. This detects an unsaved vote even if the
//! node never crashes.

use super::Violation;
use raft::{Envelope, HardState, Index, Message, NodeId, Term};
use serde::Serialize;

/// A value that must not decrease while a node runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum MonotonicValue {
    /// Current term, which must also survive a crash.
    Term,
    /// Vote in the current term. After the node has voted, its vote must not change.
    Vote,
    /// Commit index, which may decrease only in a crash.
    Committed,
    /// Last applied entry. After a crash, it must still be in the log or in the snapshot.
    Applied,
    /// Last entry in the snapshot.
    Snapshot,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct NodeProgress {
    pub(crate) term: Term,
    pub(crate) vote: Option<NodeId>,
    pub(crate) committed: Index,
    pub(crate) applied: Index,
}

/// Compares two observations of a node that did not crash in between.
pub(crate) fn check(node: NodeId, before: &NodeProgress, now: &NodeProgress) -> Option<Violation> {
    let vote = |progress: &NodeProgress| progress.vote.map_or(0, |vote| u64::from(vote.0));
    let vote_changed = before.term == now.term && before.vote.is_some() && before.vote != now.vote;
    let pairs = [
        (
            MonotonicValue::Term,
            before.term.0,
            now.term.0,
            now.term < before.term,
        ),
        (MonotonicValue::Vote, vote(before), vote(now), vote_changed),
        (
            MonotonicValue::Committed,
            before.committed.0,
            now.committed.0,
            now.committed < before.committed,
        ),
        (
            MonotonicValue::Applied,
            before.applied.0,
            now.applied.0,
            now.applied < before.applied,
        ),
    ];
    went_back(node, pairs)
}

fn went_back<const N: usize>(
    node: NodeId,
    pairs: [(MonotonicValue, u64, u64, bool); N],
) -> Option<Violation> {
    let (what, from, to, _) = pairs.into_iter().find(|(_, _, _, back)| *back)?;
    Some(Violation::WentBack { node, what, from, to })
}

/// State that must survive a crash, because other nodes or clients may already depend on it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct PromisedState {
    /// Latest term in which the node sent a message.
    term: Term,
    /// Latest vote that other nodes know, and its term.
    vote: Option<(Term, NodeId)>,
    pub(crate) applied: Index,
    pub(crate) snapshot: Index,
}

impl PromisedState {
    /// Checks that the sender's disk contains the term and vote that a message reveals.
    pub(crate) fn check_sent(&mut self, envelope: &Envelope, disk: HardState) -> Option<Violation> {
        let (node, term) = (envelope.from, envelope.term);
        let vote = match envelope.message {
            // These messages reveal nothing that must be on disk: a pre-vote contains a term that the node
            // has not entered, and the other two only forward a client's request to the leader.
            Message::PreVote { .. }
            | Message::PreVoteReply { .. }
            | Message::ReadIndex { .. }
            | Message::Propose { .. } => return None,
            Message::RequestVote { .. } => Some(node),
            Message::RequestVoteReply { granted: true } => Some(envelope.to),
            _ => None,
        };
        self.term = self.term.max(term);
        if let Some(vote) = vote
            && self.vote.is_none_or(|(before, _)| before < term)
        {
            self.vote = Some((term, vote));
        }
        let saved = disk.term > term || disk.term == term && (vote.is_none() || disk.vote == vote);
        (!saved).then_some(Violation::Unsaved {
            node,
            term,
            vote,
            on_disk: disk.term,
        })
    }

    /// Checks a restarted node: its term, its vote, the last entry of its log, and its snapshot.
    pub(crate) fn check(
        &self,
        node: NodeId,
        (term, vote): (Term, Option<NodeId>),
        last: Index,
        snapshot: Index,
    ) -> Option<Violation> {
        let (voted_in, voted) = self.vote.unzip();
        let vote_changed = voted_in == Some(term) && vote != voted;
        let number = |vote: Option<NodeId>| vote.map_or(0, |vote| u64::from(vote.0));
        let pairs = [
            (MonotonicValue::Term, self.term.0, term.0, term < self.term),
            (MonotonicValue::Vote, number(voted), number(vote), vote_changed),
            (
                MonotonicValue::Applied,
                self.applied.0,
                last.0,
                last < self.applied,
            ),
            (
                MonotonicValue::Snapshot,
                self.snapshot.0,
                snapshot.0,
                snapshot < self.snapshot,
            ),
        ];
        went_back(node, pairs)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::{AppendReply, ClusterId, LogId, Round};

    const A: NodeId = NodeId(1);
    const B: NodeId = NodeId(2);
    const C: NodeId = NodeId(3);

    const PROGRESS: NodeProgress = NodeProgress {
        term: Term(3),
        vote: Some(B),
        committed: Index(7),
        applied: Index(5),
    };

    const fn back(what: MonotonicValue, from: u64, to: u64) -> Option<Violation> {
        Some(Violation::WentBack {
            node: A,
            what,
            from,
            to,
        })
    }

    #[test]
    fn unchanged_or_increased_terms_and_indexes_are_accepted() {
        assert_eq!(check(A, &PROGRESS, &PROGRESS), None);
        let grown = NodeProgress {
            term: Term(4),
            vote: None,
            committed: Index(8),
            applied: Index(8),
        };
        assert_eq!(check(A, &PROGRESS, &grown), None);
        let voted = NodeProgress {
            vote: Some(C),
            ..grown
        };
        assert_eq!(check(A, &grown, &voted), None);
    }

    #[test]
    fn decreased_term_or_index_and_changed_vote_are_reported() {
        let now = |change: fn(&mut NodeProgress)| {
            let mut now = PROGRESS;
            change(&mut now);
            check(A, &PROGRESS, &now)
        };
        assert_eq!(now(|now| now.term = Term(2)), back(MonotonicValue::Term, 3, 2));
        assert_eq!(now(|now| now.vote = Some(C)), back(MonotonicValue::Vote, 2, 3));
        assert_eq!(now(|now| now.vote = None), back(MonotonicValue::Vote, 2, 0));
        assert_eq!(
            now(|now| now.committed = Index(6)),
            back(MonotonicValue::Committed, 7, 6)
        );
        assert_eq!(
            now(|now| now.applied = Index(4)),
            back(MonotonicValue::Applied, 5, 4)
        );
    }

    fn envelope(term: u64, message: Message) -> Envelope {
        Envelope {
            from: A,
            to: B,
            cluster: ClusterId(1),
            term: Term(term),
            message,
        }
    }

    const fn disk(term: u64, vote: Option<NodeId>) -> HardState {
        HardState {
            term: Term(term),
            vote,
        }
    }

    const GRANTED: Message = Message::RequestVoteReply { granted: true };
    const REFUSED: Message = Message::RequestVoteReply { granted: false };
    const VOTE_REQUEST: Message = Message::RequestVote {
        last: LogId::ZERO,
        transfer: false,
    };

    fn unsaved(term: u64, message: Message, disk: HardState) -> bool {
        let vote = match message {
            GRANTED => Some(B),
            VOTE_REQUEST => Some(A),
            _ => None,
        };
        let expected = Violation::Unsaved {
            node: A,
            term: Term(term),
            vote,
            on_disk: disk.term,
        };
        match PromisedState::default().check_sent(&envelope(term, message), disk) {
            None => false,
            Some(violation) => {
                assert_eq!(violation, expected);
                true
            }
        }
    }

    #[test]
    fn vote_must_be_on_disk_before_it_is_sent() {
        assert!(!unsaved(3, GRANTED, disk(3, Some(B))));
        assert!(unsaved(3, GRANTED, disk(3, None)));
        assert!(unsaved(3, GRANTED, disk(3, Some(A))));
        assert!(unsaved(3, GRANTED, disk(2, Some(B))));
        assert!(!unsaved(3, VOTE_REQUEST, disk(3, Some(A))));
        assert!(unsaved(3, VOTE_REQUEST, disk(3, Some(B))));
        // With a later term on disk, the node can never vote in term 3 again.
        assert!(!unsaved(3, GRANTED, disk(4, None)));
    }

    #[test]
    fn term_must_be_on_disk_before_it_is_sent() {
        let heartbeat = Message::Heartbeat {
            commit: Index(1),
            round: Round(1),
        };
        let accepted = Message::AppendEntriesReply(AppendReply::Accepted { matched: Index(1) });
        for message in [REFUSED, heartbeat, accepted] {
            assert!(!unsaved(3, message.clone(), disk(3, None)));
            assert!(unsaved(3, message, disk(2, None)));
        }
    }

    #[test]
    fn pre_vote_may_be_sent_before_its_term_is_on_disk() {
        let pre = Message::PreVote { last: LogId::ZERO };
        for message in [
            pre,
            Message::PreVoteReply { granted: true },
            Message::ReadIndex { name: 1 },
        ] {
            assert!(!unsaved(9, message.clone(), disk(2, None)));
            let mut promised = PromisedState::default();
            promised.check_sent(&envelope(9, message), disk(2, None));
            assert_eq!(promised, PromisedState::default());
        }
    }

    /// State of a node that has voted in term 3, sent a message in term 4, applied 5 entries and saved a
    /// snapshot of the first 2.
    fn promised() -> PromisedState {
        let mut promised = PromisedState::default();
        assert_eq!(promised.check_sent(&envelope(3, GRANTED), disk(3, Some(B))), None);
        assert_eq!(promised.check_sent(&envelope(4, REFUSED), disk(4, None)), None);
        promised.check_sent(&envelope(1, VOTE_REQUEST), disk(4, None));
        (promised.applied, promised.snapshot) = (Index(5), Index(2));
        promised
    }

    #[test]
    fn restart_that_loses_a_term_an_applied_entry_or_a_snapshot_is_reported() {
        let check = |term, vote, last, snapshot| {
            promised().check(A, (Term(term), vote), Index(last), Index(snapshot))
        };
        assert_eq!(check(4, None, 5, 2), None);
        assert_eq!(check(5, Some(C), 6, 3), None);
        assert_eq!(check(3, Some(B), 5, 2), back(MonotonicValue::Term, 4, 3));
        assert_eq!(check(4, None, 4, 2), back(MonotonicValue::Applied, 5, 4));
        assert_eq!(check(4, None, 5, 1), back(MonotonicValue::Snapshot, 2, 1));
    }

    #[test]
    fn vote_must_be_the_same_after_a_restart_in_the_same_term() {
        let mut promised = PromisedState::default();
        promised.check_sent(&envelope(3, GRANTED), disk(3, Some(B)));
        let check = |vote| promised.check(A, (Term(3), vote), Index(0), Index(0));
        assert_eq!(check(Some(B)), None);
        assert_eq!(check(None), back(MonotonicValue::Vote, 2, 0));
        assert_eq!(check(Some(C)), back(MonotonicValue::Vote, 2, 3));
        assert_eq!(promised.check(A, (Term(4), Some(C)), Index(0), Index(0)), None);
        // After a second vote in the same term, the first one is still remembered.
        promised.check_sent(&envelope(3, VOTE_REQUEST), disk(3, Some(A)));
        assert_eq!(promised.vote, Some((Term(3), B)));
    }
}
