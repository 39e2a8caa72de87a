//! Checks the five safety properties of figure 3, and a few related ones, after every step of a cluster.
//!
//! The checker compares each state with earlier ones, so it has to see every step. It returns an error
//! instead of panicking, so that tests with a rule switched off can check which property breaks.

use super::{Cluster, Command};
use raftarium_core::{Index, LogId, NodeId, Outcome, Role, Term, Ticket};
use std::collections::BTreeMap;

/// The term of the previous entry, and the entry's own command. Both must be the same in every log that
/// contains the entry.
type Link = (Term, Command);

#[derive(Default)]
pub struct Invariants {
    leaders: BTreeMap<Term, NodeId>,
    links: BTreeMap<LogId, Link>,
    /// Committed entries, each with the current term of the node that was first to commit it.
    committed: Vec<(LogId, Term)>,
    seen: BTreeMap<NodeId, NodeObservation>,
    /// Number of entries that each node has applied.
    applied: BTreeMap<NodeId, usize>,
    answered: BTreeMap<Ticket, Outcome>,
    /// Number of replies that were checked.
    replies: usize,
}

/// A node's state at the previous check.
#[derive(Default)]
struct NodeObservation {
    revision: u64,
    term: Term,
    commit: Index,
    is_leader: bool,
    last: LogId,
}

/// Returns an entry of a node's log. Reads it from the disk if it is not in memory.
fn entry_at(cluster: &Cluster, node: NodeId, index: Index) -> Option<(Term, Command)> {
    let log = cluster.nodes[&node].log();
    if index > log.dropped() {
        return log.get(index).map(|entry| (entry.id.term, super::command(entry)));
    }
    let position = usize::try_from(index.0).unwrap() - 1;
    cluster.disks[&node].entries.get(position).cloned()
}

type CheckResult = Result<(), String>;

fn require(holds: bool, broken: impl FnOnce() -> String) -> CheckResult {
    if holds { Ok(()) } else { Err(broken()) }
}

impl Invariants {
    /// Forgets the earlier state of a node. Must be called after a crash, because the node may have lost what
    /// was only in memory.
    pub fn restarted(&mut self, node: NodeId) {
        self.seen.remove(&node);
        self.applied.remove(&node);
    }

    pub fn check(&mut self, cluster: &Cluster) -> CheckResult {
        for node in cluster.nodes.keys() {
            self.check_log(cluster, *node)?;
            self.check_commit(cluster, *node)?;
            self.check_leader(cluster, *node)?;
            self.check_applied(cluster, *node)?;
            self.remember(cluster, *node);
        }
        self.check_replies(cluster)
    }

    fn remember(&mut self, cluster: &Cluster, id: NodeId) {
        let node = &cluster.nodes[&id];
        let seen = NodeObservation {
            revision: node.log().revision(),
            term: node.term(),
            commit: node.commit_index(),
            is_leader: node.role() == Role::Leader,
            last: node.log().last(),
        };
        self.seen.insert(id, seen);
    }

    /// Log Matching: "if two logs contain an entry with the same index and term, then the logs are identical
    /// in all entries up through the given index."
    fn check_log(&mut self, cluster: &Cluster, id: NodeId) -> CheckResult {
        let log = cluster.nodes[&id].log();
        if self
            .seen
            .get(&id)
            .is_some_and(|seen| seen.revision == log.revision())
        {
            return Ok(());
        }
        let mut before = Term::ZERO;
        for index in (1..=log.last().index.0).map(Index) {
            let (term, command) =
                entry_at(cluster, id, index).ok_or_else(|| format!("log: {id} has no entry {index}"))?;
            require(log.term_at(index) == Some(term), || {
                format!("log: {id} should know that entry {index} has term {term}")
            })?;
            let (entry, link) = (LogId::new(term, index), (before, command));
            let known = self.links.entry(entry).or_insert_with(|| link.clone());
            require(*known == link, || {
                format!("log matching: {id} has {link:?} at {entry:?}, another log has {known:?}")
            })?;
            before = term;
        }
        Ok(())
    }

    fn check_commit(&mut self, cluster: &Cluster, id: NodeId) -> CheckResult {
        let node = &cluster.nodes[&id];
        let (term, commit, log) = (node.term(), node.commit_index(), node.log());
        if let Some(seen) = self.seen.get(&id) {
            require(commit >= seen.commit && term >= seen.term, || {
                format!("monotonicity: the term or commit index of {id} decreased")
            })?;
        }
        // If the log has not changed, only newly committed entries need a check.
        let unchanged = self.seen.get(&id).filter(|seen| seen.revision == log.revision());
        let from = unchanged.map_or(1, |seen| seen.commit.0 + 1);
        for index in (from..=commit.0).map(Index) {
            let here = LogId::new(log.term_at(index).unwrap_or_default(), index);
            let position = usize::try_from(index.0).unwrap() - 1;
            if let Some((known, _)) = self.committed.get(position) {
                require(*known == here, || {
                    format!("state machine safety: {id} committed {here:?}, others committed {known:?}")
                })?;
            } else {
                self.check_durability(cluster, here)?;
                self.committed.push((here, term));
            }
        }
        Ok(())
    }

    /// Durability: an entry is on the disks of a majority when it is committed.
    #[allow(clippy::unused_self, reason = "called like the other checks")]
    fn check_durability(&self, cluster: &Cluster, entry: LogId) -> CheckResult {
        let position = usize::try_from(entry.index.0).unwrap() - 1;
        let disks = cluster.disks.values();
        let holders = disks
            .filter(|disk| {
                disk.entries
                    .get(position)
                    .is_some_and(|(term, _)| *term == entry.term)
            })
            .count();
        require(holders > cluster.disks.len() / 2, || {
            format!("durability: {entry:?} is committed but only on {holders} disks")
        })
    }

    fn check_leader(&mut self, cluster: &Cluster, id: NodeId) -> CheckResult {
        let node = &cluster.nodes[&id];
        if node.role() != Role::Leader {
            return Ok(());
        }
        // Election Safety: "at most one leader can be elected in a given term."
        let (term, log) = (node.term(), node.log());
        let leader = *self.leaders.entry(term).or_insert(id);
        require(leader == id, || {
            format!("election safety: {leader} and {id} are both leaders of term {term}")
        })?;
        let seen = self.seen.get(&id);
        if let Some(seen) = seen.filter(|seen| seen.is_leader && seen.term == term) {
            // Leader Append-Only: "a leader never overwrites or deletes entries in its log."
            return require(log.term_at(seen.last.index) == Some(seen.last.term), || {
                format!("leader append-only: {id} lost {:?}", seen.last)
            });
        }
        // Leader Completeness: "if a log entry is committed in a given term, then that entry will be present
        // in the logs of the leaders for all higher-numbered terms." Entries committed in this term or later
        // may be missing, because a leader may learn late that it won.
        let missing = self
            .committed
            .iter()
            .find(|(entry, by)| *by < term && log.term_at(entry.index) != Some(entry.term));
        require(missing.is_none(), || {
            format!("leader completeness: {id} leads term {term} without {missing:?}")
        })
    }

    /// State Machine Safety: "if a server has applied a log entry at a given index to its state machine, no
    /// other server will ever apply a different log entry for the same index." Also, a node applies the
    /// entries in order, and each only once.
    fn check_applied(&mut self, cluster: &Cluster, id: NodeId) -> CheckResult {
        let applied = &cluster.applied[&id];
        let from = self.applied.insert(id, applied.len()).unwrap_or(0);
        for (position, (entry, command)) in applied.iter().enumerate().skip(from) {
            let committed = self.committed.get(position).map(|(committed, _)| *committed);
            require(committed == Some(*entry), || {
                format!("state machine safety: {id} applied {entry:?} where {committed:?} is committed")
            })?;
            let known = self.links.get(entry).map(|(_, command)| command);
            require(known == Some(command), || {
                format!("state machine safety: {id} applied another command for {entry:?}")
            })?;
        }
        Ok(())
    }

    /// No request is answered twice, and each answer agrees with the committed log.
    fn check_replies(&mut self, cluster: &Cluster) -> CheckResult {
        let new = &cluster.replies[self.replies..];
        self.replies = cluster.replies.len();
        for (ticket, outcome) in new {
            let earlier = self.answered.insert(*ticket, *outcome);
            require(earlier.is_none(), || {
                format!("replies: {ticket:?} was answered twice")
            })?;
            let entry = match outcome {
                Outcome::Applied(entry) => *entry,
                Outcome::Superseded { proposed, .. } => *proposed,
                _ => continue,
            };
            let applied = matches!(outcome, Outcome::Applied(_));
            let committed = self.committed.iter().any(|(committed, _)| *committed == entry);
            require(committed == applied, || {
                format!("replies: {ticket:?} was answered {outcome:?}")
            })?;
            // Terms never decrease within a log. So once an entry of a later term is committed at the same or
            // an earlier index, this entry can no longer be committed.
            let decided = self.committed.iter().any(|(committed, _)| {
                committed.index <= entry.index && committed.term > entry.term
                    || committed.index == entry.index
            });
            require(decided, || {
                format!("replies: {ticket:?} was answered {outcome:?} too early")
            })?;
        }
        Ok(())
    }

    pub fn committed_entries(&self) -> usize {
        self.committed.len()
    }

    pub fn terms_with_leader(&self) -> usize {
        self.leaders.len()
    }

    /// Returns the number of commands whose entry was replaced by another one.
    pub fn superseded(&self) -> usize {
        let superseded = |outcome: &&Outcome| matches!(outcome, Outcome::Superseded { .. });
        self.answered.values().filter(superseded).count()
    }
}
