//! Log Matching (§5.3, figure 3): if two logs contain an entry with the same index and term, then the logs
//! are identical in all entries up through the given index.

use super::Violation;
use super::observed_logs::LogHashes;
use raft::{Index, NodeId, Term};

/// Compares a node's log with the first log in which an entry with this index and term was seen. `hash`
/// covers the node's log up to and including that entry.
pub(crate) fn check(
    node: NodeId,
    index: Index,
    term: Term,
    hash: u64,
    log_hashes: &mut LogHashes,
) -> Option<Violation> {
    match log_hashes.get(index, term) {
        None => {
            log_hashes.insert(index, term, hash);
            None
        }
        Some(known) => (known != hash).then_some(Violation::LogsDiffer { node, index, term }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn different_logs_with_the_same_last_index_and_term_are_reported() {
        let mut log_hashes = LogHashes::default();
        assert_eq!(check(NodeId(1), Index(1), Term(1), 11, &mut log_hashes), None);
        assert_eq!(check(NodeId(2), Index(1), Term(1), 11, &mut log_hashes), None);
        assert_eq!(check(NodeId(2), Index(1), Term(2), 12, &mut log_hashes), None);
        let broken = Violation::LogsDiffer {
            node: NodeId(3),
            index: Index(1),
            term: Term(1),
        };
        assert_eq!(
            check(NodeId(3), Index(1), Term(1), 13, &mut log_hashes),
            Some(broken)
        );
    }
}
