//! A question, with the answer of the real core.

use super::mistakes::Mistake;
use super::plan::{Kind, Rng};
use super::situation::{self, Delivery, ENTRIES_MAX};
use crate::modes::proof::Proof;
use raft_narration::story::safe::{lacking, rank};
use raft_sim::edits::{Decision, Name, RuleName};
use raft_sim::given::{self, Candidate, Table};
use raft_sim::{Index, LogId, NodeId, Observed, Run};

/// After this many runs, a question need not be a trap. The rarest trap needs some dozens.
const RUNS_MAX: u32 = 2_000;

/// An answer is 1 for yes and 0 for no, an index, or a set with one bit for each node or index.
#[derive(Clone, Debug)]
pub(super) struct Question {
    pub(super) kind: Kind,
    /// The logs from which the run has started.
    pub(super) table: Table,
    /// The run at the moment of the question.
    pub(super) run: Run,
    /// The node that the visitor is, or whose log an examiner asks about.
    pub(super) node: NodeId,
    /// `None` for an examiner's question.
    pub(super) delivery: Option<Delivery>,
    /// What the leader knows of its followers once the reply has arrived.
    pub(super) match_indexes: Vec<(NodeId, u64)>,
    pub(super) candidates: Vec<Candidate>,
    pub(super) options: Vec<u64>,
    pub(super) right: u64,
}

/// The set of the indexes `first..=last`.
pub(super) fn indexes(first: u64, last: u64) -> u64 {
    (first..=last).fold(0, |set, index| set | 1 << index)
}

impl Question {
    /// Plays runs until one has a question in which the wrong rule `trap` gives a wrong answer.
    pub(super) fn draw(kind: Kind, trap: Option<Mistake>, rng: &mut Rng) -> Self {
        // Without this, most plain questions would have the same answer.
        let wants_zero = rng.one_in(2);
        let mut runs = 0;
        loop {
            runs += 1;
            let fits = |question: &Self| match trap {
                _ if runs > RUNS_MAX => true,
                Some(trap) => trap.answer(question) != question.right,
                None => {
                    matches!(kind, Kind::Winners | Kind::Safe)
                        || (question.right == 0
                            || kind == Kind::Commit && question.right == question.options[0])
                            == wants_zero
                }
            };
            let found = situation::logs(rng).and_then(|table| match kind {
                Kind::Winners | Kind::Safe => Some(Self::of_examiner(kind, table))
                    .filter(|question| question.needs_one_election() && fits(question)),
                _ => situation::search(&table, kind, rng, &|run, delivery| {
                    Self::of_node(kind, &table, run, delivery).filter(fits)
                }),
            });
            if let Some(question) = found {
                return question;
            }
        }
    }

    fn of_examiner(kind: Kind, table: Table) -> Self {
        // The log with the most entries on a majority, which includes every safe one.
        let best = table.nodes().max_by_key(|(_, row)| {
            (
                on_nodes(&table, &row.terms, table.rows().len() / 2 + 1),
                row.terms.len(),
            )
        });
        let (node, length) = best.map_or((NodeId(1), 0), |(node, row)| (node, row.terms.len() as u64));
        let candidates = given::candidates(&table);
        let bit = |candidate: &Candidate| 1 << candidate.node.0;
        let (options, right) = match kind {
            Kind::Winners => (
                candidates.iter().map(bit).collect(),
                candidates.iter().filter(|one| one.can_win).map(bit).sum(),
            ),
            _ => ((0..=length).collect(), given::last_safe(&table).0),
        };
        Self {
            kind,
            run: table.start(),
            table,
            node,
            delivery: None,
            match_indexes: Vec::new(),
            candidates,
            options,
            right,
        }
    }

    /// Some entries are lost only after several leaders have overwritten each other, which no sentence explains.
    fn needs_one_election(&self) -> bool {
        self.kind != Kind::Safe
            || self
                .entry(self.right + 1)
                .is_none_or(|entry| self.winner_without(entry).is_some())
    }

    pub(super) fn entry(&self, index: u64) -> Option<LogId> {
        Proof::Loss(self.node, Index(index)).entry(&self.table)
    }

    /// Returns a node that lacks this entry, and can win the next election.
    pub(super) fn winner_without(&self, entry: LogId) -> Option<NodeId> {
        let best = self.best_without(entry)?;
        self.candidates
            .iter()
            .any(|one| one.node == best && one.can_win)
            .then_some(best)
    }

    fn best_without(&self, entry: LogId) -> Option<NodeId> {
        let lacking = lacking(&self.table, entry);
        let rows = self.table.nodes().filter(|(node, _)| lacking.contains(node));
        Some(rows.max_by_key(|(_, row)| rank(row))?.0)
    }

    fn of_node(kind: Kind, table: &Table, run: &Run, delivery: Delivery) -> Option<Self> {
        let (last, previous) = (
            delivery.number(Name::MyLastLogIndex),
            delivery.number(Name::PrevLogIndex),
        );
        let agrees = delivery.decisions[0].result.is_true();
        let first_true = |rule, name| {
            let decides = |decision: &&Decision| decision.rule == rule && decision.result.is_true();
            delivery.decisions.iter().find(decides)?.inputs.get(name).number()
        };
        let has_entries = previous > 0 && delivery.message.entries > 0;
        let mut match_indexes = Vec::new();
        let (options, right) = match kind {
            Kind::Vote => (vec![1, 0], agrees.into()),
            Kind::Accept if has_entries => (vec![1, 0], agrees.into()),
            Kind::Delete if has_entries && agrees && (previous + 1..=ENTRIES_MAX).contains(&last) => (
                (1..=last).map(|index| 1 << index).collect(),
                first_true(RuleName::Delete, Name::Index).map_or(0, |first| indexes(first, last)),
            ),
            Kind::Commit => {
                // The leader's own copy counts once it is on its disk, which the picture does not show.
                (run.cluster().node(delivery.to)?.status.durable == Index(last)).then_some(())?;
                let mut core = run.cluster().core(delivery.to)?.clone();
                core.handle(delivery.message.arrives, delivery.input.clone())
                    .ok()?;
                match_indexes = core
                    .status()
                    .progress
                    .iter()
                    .map(|peer| (peer.peer, peer.matched.0))
                    .collect();
                let commit = delivery.number(Name::CommitIndex);
                let options: Vec<_> = (commit..=last).collect();
                (2..=ENTRIES_MAX).contains(&(last - commit)).then_some(())?;
                (options, first_true(RuleName::Commit, Name::N).unwrap_or(commit))
            }
            _ => return None,
        };
        Some(Self {
            kind,
            table: table.clone(),
            run: run.clone(),
            node: delivery.to,
            delivery: Some(delivery),
            match_indexes,
            candidates: Vec::new(),
            options,
            right,
        })
    }

    /// Returns the candidate about which this answer is wrong, or else the winner with the least up-to-date log.
    pub(super) fn candidate(&self, answer: u64) -> Option<&Candidate> {
        let is_misjudged = |one: &&Candidate| (answer ^ self.right) >> one.node.0 & 1 == 1;
        let rows = self.candidates.iter().zip(self.table.rows());
        let weakest = || {
            rows.filter(|(one, _)| one.can_win)
                .min_by_key(|(_, row)| rank(row))
                .map(|(one, _)| one)
        };
        self.candidates.iter().find(is_misjudged).or_else(weakest)
    }

    /// Returns the entry that explains an answer about safe entries: the first that is not safe, or the last that is.
    pub(super) fn deciding_entry(&self, answer: u64) -> Option<LogId> {
        self.entry(self.right + 1)
            .filter(|_| answer >= self.right)
            .or_else(|| self.entry(self.right))
    }

    /// Returns the run that explains an answer to an examiner.
    pub(super) fn proof(&self, answer: u64) -> Option<Proof> {
        if self.kind == Kind::Winners {
            return Some(Proof::Election(self.candidate(answer)?.node));
        }
        let entry = self.deciding_entry(answer)?;
        if !self.table.is_safe(entry) {
            return Some(Proof::Loss(self.node, entry.index));
        }
        self.best_without(entry).map(Proof::Election)
    }
}

/// Returns the number of entries at the start of `log` that at least `count` nodes have.
pub(super) fn on_nodes(table: &Table, log: &[raft_sim::Term], count: usize) -> u64 {
    let copies = |length: usize| {
        table
            .rows()
            .iter()
            .filter(|row| row.terms.starts_with(&log[..length]))
            .count()
    };
    (1..=log.len()).filter(|length| copies(*length) >= count).count() as u64
}
