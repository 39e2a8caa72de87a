//! Checker that passes events to all invariants and stores the history that they need. It observes a node
//! after each input, its state machine after each entry, each message that is sent, and each answer that a
//! client receives.

#[cfg(test)]
mod tests;

use super::answers_match_log::AnswerChecker;
use super::command_counts::Requests;
use super::committed_stays;
use super::committed_stays::LastCommit;
use super::index_order;
use super::index_order::LogPositions;
use super::membership::Members;
use super::nothing_goes_back;
use super::nothing_goes_back::{NodeProgress, PromisedState};
use super::observed_logs::{LogHashes, ObservedNode};
use super::reference_machine::{ReferenceMachine, hash_command};
use super::requests_answered;
use super::{
    Violation, committed_is_durable, election_safety, leader_append_only, leader_completeness,
    state_machine_safety,
};
use crate::id::SubmissionId;
use crate::kv::Answer;
use crate::sorted::SortedMap;
use raft::{ClientId, Configuration, Entry, Envelope, HardState, Index, LogId, Node, NodeId, Role, Serial};

/// Number of recent entries that are remembered after all nodes have compacted them, because in-flight
/// messages, snapshots and answers may still refer to them.
const ENTRIES_RETAINED: u64 = 10_000;
const SNAPSHOTS_MAX: usize = 1_024;

#[derive(Clone, Debug, Default)]
pub(crate) struct InvariantChecker {
    nodes: Vec<ObservedNode>,
    promised: Vec<PromisedState>,
    log_hashes: LogHashes,
    leaders: election_safety::Leaders,
    leader_commits: leader_completeness::Committed,
    committed: committed_is_durable::Committed,
    holders: LastCommit,
    applied: state_machine_safety::Applied,
    reference: ReferenceMachine,
    /// `None` until a client sends the first request.
    requests: Option<Requests>,
    answer_checker: AnswerChecker,
    /// State hash of the first snapshot at each index. It covers the state machine and its sessions.
    snapshots: SortedMap<Index, u64>,
    members: Members,
    /// `true` if the nodes belong to a real cluster.
    is_real: bool,
    pub(crate) answers: requests_answered::Requests,
}

/// State of a node's disk, apart from the log.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct DiskState {
    /// Last entry in the snapshot on the disk.
    pub(crate) snapshot: Index,
}

/// Outcome of applying an entry to a state machine.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Effect {
    /// Chained hash of all entries up to this one.
    pub(crate) hash: u64,
    /// `true` if the command ran. A repeated command of a session does not run again.
    pub(crate) ran: bool,
    /// Hash of the state machine's content after the entry.
    pub(crate) content_hash: u64,
}

impl InvariantChecker {
    /// `sessions` must be true if log entries contain session data.
    pub(crate) fn new(nodes: u32, sessions: bool) -> Self {
        Self {
            nodes: vec![ObservedNode::new(); nodes as usize],
            promised: vec![PromisedState::default(); nodes as usize],
            reference: ReferenceMachine::new(sessions),
            ..Self::default()
        }
    }

    pub(crate) fn add_node(&mut self) {
        self.nodes.push(ObservedNode::new());
        self.promised.push(PromisedState::default());
    }

    fn promised(&mut self, node: NodeId) -> Option<&mut PromisedState> {
        self.promised.get_mut(node.0 as usize - 1)
    }

    /// Discards the log that was observed before a restart, because a crash may lose entries. The next
    /// `observe` checks the state that must survive a crash.
    pub(crate) fn restarted(&mut self, node: NodeId) {
        if let Some(seen) = self.nodes.get_mut(node.0 as usize - 1) {
            *seen = ObservedNode::new();
        }
        self.answers.restarted(node);
    }

    /// Starts to check a node of a real cluster from its current state, because its earlier history is
    /// unknown. `runs` is `false` if the node has just started, and `true` if it has been running for some
    /// time. Returns the entry just before the first one that can be checked, and the hash of the log up to
    /// and including that entry. Adds violations to `violations`.
    pub(crate) fn adopt_real_node(
        &mut self,
        node: &Node,
        runs: bool,
        violations: &mut Vec<Violation>,
    ) -> (LogId, u64) {
        let (id, log) = (node.id(), node.log());
        let is_first = self.log_hashes.is_empty();
        self.is_real = true;
        let mut seen = ObservedNode::new();
        seen.anchor(log, &mut self.log_hashes);
        let anchor = (seen.base, seen.base_hash);
        if is_first {
            self.committed = committed_is_durable::Committed::after(anchor.0.index);
            self.applied = state_machine_safety::Applied::after(anchor.0.index);
        }
        if !seen.is_uncheckable {
            seen.note(id, log, anchor.0.index, &mut self.log_hashes, violations);
            while self.committed.last() < node.commit_index()
                && let Some(hash) = seen.hash_at(self.committed.last().next())
            {
                self.committed.add(hash);
                self.applied.add(hash);
            }
        }
        if runs {
            seen.is_new = false;
            seen.role = Some(node.role());
            seen.progress = NodeProgress {
                term: node.term(),
                vote: node.vote(),
                committed: node.commit_index(),
                applied: node.applied_index(),
            };
            if node.role() == Role::Leader {
                violations.extend(self.leaders.check(id, node.term()));
            }
        }
        if let Some(slot) = self.nodes.get_mut(id.0 as usize - 1) {
            *slot = seen;
        }
        anchor
    }

    /// Records whether the replay of a real node is behind the node itself. The commit index of such a replay
    /// is out of date.
    pub(crate) fn set_behind(&mut self, node: NodeId, is_behind: bool) {
        if let Some(seen) = self.nodes.get_mut(node.0 as usize - 1) {
            seen.is_behind = is_behind;
        }
    }

    /// Checks an entry that a node of a real cluster has applied. The values in its state machine are
    /// unknown.
    pub(crate) fn record_real_apply(&mut self, node: NodeId, index: Index, hash: u64) -> Option<Violation> {
        if let Some(promised) = self.promised(node) {
            promised.applied = promised.applied.max(index);
        }
        self.applied.check(node, index, hash)
    }

    /// Called when a simulation continues from the state of a real cluster. State machines and answers to
    /// clients are checked only after the entry `applied`.
    pub(crate) fn simulate_after(&mut self, applied: Index) {
        self.reference.skip_to(applied);
    }

    /// Checks an entry that a node's state machine has applied.
    pub(crate) fn applied(&mut self, node: NodeId, entry: Entry<'_>, effect: Effect) -> Option<Violation> {
        let index = entry.id.index;
        if let Some(promised) = self.promised(node) {
            promised.applied = promised.applied.max(index);
        }
        if let Some(violation) = self.applied.check(node, index, effect.hash) {
            return Some(violation);
        }
        let twice = if index == self.reference.last().next() {
            let twice = self.reference.take(entry, effect.ran);
            twice.or_else(|| self.done(index))
        } else {
            None
        };
        twice.or_else(|| self.reference.check(node, index, effect.content_hash))
    }

    /// Counts a client's request that has reached a node.
    pub(crate) fn requested(&mut self, entry: &[u8]) {
        let command_hash = self.reference.command_hash(entry);
        self.requests.get_or_insert_default().asked(command_hash);
    }

    /// Matches an entry to a client's request. Called once per entry, when the first node applies it.
    fn done(&mut self, index: Index) -> Option<Violation> {
        let command_hash = self.reference.row(index)?.command_hash;
        if command_hash == 0 {
            return None;
        }
        self.requests.as_mut()?.done(command_hash, index)
    }

    /// Checks a state machine that was replaced by a snapshot up to `index`. `hash` is the hash of all
    /// entries in the snapshot, and `content_hash` that of the state machine's content.
    pub(crate) fn installed(
        &mut self,
        node: NodeId,
        index: Index,
        hash: u64,
        content_hash: u64,
    ) -> Option<Violation> {
        if let Some(promised) = self.promised(node) {
            promised.applied = promised.applied.max(index);
        }
        let differs = self.applied.check(node, index, hash);
        differs.or_else(|| self.reference.check(node, index, content_hash))
    }

    /// Compares a snapshot, taken or restored, with the first one at the same index. `state` is the hash of
    /// the state machine and its sessions.
    pub(crate) fn snapshot(&mut self, node: NodeId, index: Index, state: u64) -> Option<Violation> {
        let first = *self.snapshots.get_or_insert_with(index, || state);
        if self.snapshots.len() > SNAPSHOTS_MAX {
            self.snapshots.pop_first();
        }
        (first != state).then_some(Violation::MachinesDiffer { node, index })
    }

    /// Checks that the sender's disk contains the term and vote that a message reveals.
    pub(crate) fn check_sent(&mut self, envelope: &Envelope, disk: HardState) -> Option<Violation> {
        self.promised(envelope.from)?.check_sent(envelope, disk)
    }

    /// Checks that a majority still stores the committed entries after a disk has lost data.
    /// `disk_holds(node, index, hash)` returns `true` if the log on the node's disk has this hash up to this
    /// index.
    pub(crate) fn lost(
        &self,
        node: NodeId,
        disk_holds: impl Fn(NodeId, Index, u64) -> bool,
    ) -> Option<Violation> {
        self.holders.check(node, disk_holds)
    }

    /// Last entry that any leader has committed.
    pub(crate) fn committed(&self) -> Index {
        self.committed.last()
    }

    /// Latest committed configuration; `None` while it is the initial one.
    pub(crate) const fn members(&self) -> Option<&Configuration> {
        self.members.latest()
    }

    /// Returns `true` if the committed log has this hash up to `index`.
    pub(crate) fn has_committed(&self, index: Index, hash: Option<u64>) -> bool {
        hash.is_some() && hash == self.committed.hash_at(index)
    }

    /// Hash of a running node's log up to `index`, as last observed. `None` if the log does not contain this
    /// entry.
    pub(crate) fn seen(&self, node: NodeId, index: Index) -> Option<u64> {
        self.nodes.get(node.0 as usize - 1)?.hash_at(index)
    }

    /// Last log entry on which an answer to a client was based. Requests that are sent later must take effect
    /// after this entry.
    pub(crate) const fn latest(&self) -> Index {
        self.answer_checker.latest()
    }

    /// Checks the answer to a command. `after` is the value of `latest` when the client sent the command.
    pub(crate) fn answered(
        &mut self,
        submission: SubmissionId,
        (session_serial, command): (Option<(ClientId, Serial)>, &[u8]),
        (entry, answer): (LogId, &Answer),
        after: Index,
    ) -> Option<Violation> {
        let hashes = (hash_command(session_serial, command), answer.hash());
        let Self {
            answer_checker,
            reference,
            ..
        } = self;
        let wrong_answer = answer_checker.answered(submission, entry, hashes, after, reference);
        let twice = reference.done.answered(submission, entry.index);
        wrong_answer.or(twice)
    }

    /// Checks the answer to a read. The state machine that answered had applied all entries up to `upto`.
    /// `after` is the value of `latest` when the client sent the read.
    pub(crate) fn read(
        &mut self,
        submission: SubmissionId,
        read: (&str, &Answer),
        upto: Index,
        after: Index,
    ) -> Option<Violation> {
        self.answer_checker
            .read(submission, read, upto, after, &self.reference)
    }

    /// Checks an answer which says that the command in `entry` will never be applied.
    pub(crate) fn superseded(&self, submission: SubmissionId, entry: LogId) -> Option<Violation> {
        let hash = self.log_hashes.get(entry.index, entry.term);
        AnswerChecker::superseded(submission, entry, self.has_committed(entry.index, hash))
    }

    /// Drops the data about entries up to `index`, which all nodes have compacted. Keeps the data about the
    /// latest [`ENTRIES_RETAINED`] entries.
    pub(crate) fn forget_upto(&mut self, index: Index) {
        self.log_hashes.forget_upto(index, ENTRIES_RETAINED);
        self.committed.forget_upto(index, ENTRIES_RETAINED);
        self.applied.forget_upto(index, ENTRIES_RETAINED);
        self.reference.forget_upto(index, ENTRIES_RETAINED);
    }

    #[cfg(test)]
    pub(crate) fn forgotten(&self) -> Index {
        self.reference.forgotten()
    }

    /// Checks a node after it has handled an input, and adds the violations to `violations`.
    /// `disk_holds(node, index, hash)` returns `true` if the log on the node's disk has this hash up to this
    /// index.
    pub(crate) fn observe(
        &mut self,
        node: &Node,
        disk: DiskState,
        disk_holds: impl Fn(NodeId, Index, u64) -> bool,
        violations: &mut Vec<Violation>,
    ) {
        // In a real cluster, the tape of a leader may be missing or late. Then only its followers show what
        // it has committed.
        let is_leader = |seen: &ObservedNode| {
            seen.role == Some(Role::Leader) && seen.progress.term == node.term() && !seen.is_behind
        };
        let leader_is_known = !self.is_real || self.nodes.iter().any(is_leader);
        let Self {
            nodes,
            promised,
            log_hashes,
            leaders,
            leader_commits,
            committed,
            holders,
            members,
            ..
        } = self;
        let (id, log) = (node.id(), node.log());
        let slot = id.0 as usize - 1;
        let (Some(seen), Some(promised)) = (nodes.get_mut(slot), promised.get_mut(slot)) else {
            return;
        };
        let progress = NodeProgress {
            term: node.term(),
            vote: node.vote(),
            committed: node.commit_index(),
            applied: node.applied_index(),
        };
        members.note(log, progress.committed);
        let term = progress.term;
        let leads = node.role() == Role::Leader;
        let led = seen.role == Some(Role::Leader) && seen.progress.term == term;
        if seen.is_new {
            let last = log.last().index;
            violations.extend(promised.check(id, (term, progress.vote), last, disk.snapshot));
            seen.is_new = false;
        } else {
            violations.extend(nothing_goes_back::check(id, &seen.progress, &progress));
        }
        promised.snapshot = promised.snapshot.max(disk.snapshot);
        // A halted node stops updating its state machine, so its positions may be out of order.
        if node.halted().is_none() {
            let snapshot = node
                .snapshot()
                .map_or(Index::ZERO, |snapshot| snapshot.last.index);
            let marks = LogPositions {
                compacted: log.base().index,
                snapshot,
                saved: disk.snapshot,
                applied: progress.applied,
                committed: progress.committed,
                last: log.last().index,
            };
            violations.extend(index_order::check(id, &marks));
        }
        if leads && !led {
            violations.extend(leaders.check(id, term));
        }
        if seen.must_rebase(log) {
            seen.rebase(log, log_hashes);
        }
        if seen.is_uncheckable {
            (seen.role, seen.progress) = (Some(node.role()), progress);
            return;
        }
        if seen.revision != log.revision() || seen.last != log.last() {
            let common = seen.common(log);
            if leads && led {
                violations.extend(leader_append_only::check(id, term, seen.last.index, common));
            }
            seen.note(id, log, common, log_hashes, violations);
        }
        if leads && !led {
            // Entries in the leader's snapshot count as present if the snapshot matches the committed log.
            let has_base =
                seen.base.index == Index::ZERO || committed.hash_at(seen.base.index) == Some(seen.base_hash);
            let log_hash_at = |index: Index| {
                if index < seen.base.index && has_base {
                    committed.hash_at(index)
                } else {
                    seen.hash_at(index)
                }
            };
            violations.extend(leader_commits.check(id, term, log_hash_at));
        }
        let commit = progress.committed;
        if commit > seen.progress.committed
            && let Some(hash) = seen.hash_at(commit)
        {
            let known = commit.min(committed.last());
            if let (Some(hash), Some(before)) = (seen.hash_at(known), committed.hash_at(known)) {
                violations.extend(committed_stays::check(id, known, hash, before));
            }
            if leads || led {
                leader_commits.note(term, commit, hash);
                holders.note(commit, hash, node.configuration());
                let hashes = |index| seen.hash_at(index);
                let durable = |voter| disk_holds(voter, commit, hash);
                violations.extend(committed.by_leader(id, commit, hashes, node.configuration(), durable));
            } else if leader_is_known {
                violations.extend(committed.by_follower(id, commit, hash));
            } else {
                while committed.last() < commit
                    && let Some(hash) = seen.hash_at(committed.last().next())
                {
                    committed.add(hash);
                }
            }
        }
        (seen.role, seen.progress) = (Some(node.role()), progress);
    }
}
