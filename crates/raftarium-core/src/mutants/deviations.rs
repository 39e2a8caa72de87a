//! What a node does wrong when a simulator has switched off a rule. Correct Raft runs none of this.
//!
//! A deviation is one line in the main path. Either a condition names its rule
//! (`&& self.config.rules.votes_counted_once()`), or `if_off!` replaces a result. To read correct Raft, take the
//! first as `true`, and skip the second. Skip the lines for rewritten rules, too: `if_edited!` and `with_edits!`.

use crate::role::state::Campaign;
use crate::{Configuration, Entries, HardState, Index, LogId, Node, NodeId, Outcome, Output, Rules, Term};

/// Runs the deviation if the rule is switched off. Without the feature `mutants`, the compiler removes it.
macro_rules! if_off {
    ($node:ident . $rule:ident => $deviation:expr) => {
        if_off!($node.config.rules, $rule => $deviation)
    };
    ($rules:expr, $rule:ident => $deviation:expr) => {
        if !$rules.$rule() {
            $deviation;
        }
    };
}

/// Lets an [edited rule](crate::edits) answer if the condition holds. Without the feature `mutants`, neither exists.
macro_rules! if_edited {
    ($node:ident . $applies:ident ($($request:expr)?) => $answer:expr) => {
        #[cfg(feature = "mutants")]
        if $node.$applies($($request)?) {
            $answer;
        }
        $(let _ = $request;)?
    };
}

/// A statement that lets an [edited rule](crate::edits) decide. Without the feature `mutants`, it does not exist.
macro_rules! with_edits {
    ($statement:stmt) => {
        #[cfg(feature = "mutants")]
        $statement;
    };
}

impl Rules {
    /// Returns `true` if all three rules for the logs of candidates are on.
    pub(crate) const fn compares_logs(&self) -> bool {
        self.vote_checks_log() && self.log_compared_by_term() && self.log_compared_by_index()
    }
}

/// Compares only the terms, only the indexes, or nothing.
pub(crate) fn is_behind(rules: &Rules, theirs: LogId, ours: LogId) -> bool {
    let compared = |last: LogId| {
        let term = if rules.log_compared_by_term() {
            last.term
        } else {
            Term::ZERO
        };
        let index = if rules.log_compared_by_index() {
            last.index
        } else {
            Index::ZERO
        };
        LogId::new(term, index)
    };
    rules.vote_checks_log() && compared(theirs) < compared(ours)
}

impl HardState {
    /// Without `term_is_persisted`: a restarted node knows only the term of its last entry.
    pub(crate) fn with_term_of(self, last: LogId) -> Self {
        let vote = self.vote.filter(|_| last.term == self.term);
        Self {
            term: last.term,
            vote,
        }
    }
}

impl Campaign {
    /// Without `votes_counted_once`: a duplicate counts as the answer of a voter that has not answered yet.
    pub(crate) fn next_to_answer(&self, from: NodeId, configuration: &Configuration) -> NodeId {
        let mut voters = [from].into_iter().chain(configuration.all_voters());
        voters
            .find(|voter| self.answer_of(*voter).is_none())
            .unwrap_or(from)
    }
}

impl Node {
    /// Without `truncates_only_on_conflict`: an append with nothing new removes all entries after its last one.
    pub(crate) fn first_after(&self, entries: &Entries) -> Option<LogId> {
        let last = entries.last()?.index;
        let has_more = (self.log.base().index..self.log.last().index).contains(&last);
        has_more.then(|| LogId::new(self.term, last.next()))
    }

    /// Without `truncates_conflicts`: conflicting entries stay, and only those after the end of the log are new.
    pub(crate) fn first_beyond_log(&self, entries: &Entries, first_new: Option<LogId>) -> Option<LogId> {
        let (first, next) = (first_new?, self.log.last().index.next());
        (entries.last_index() >= next).then(|| LogId::new(first.term, first.index.max(next)))
    }

    /// Without `truncation_decides_nothing`: tells the clients of removed entries that their commands were
    /// superseded, although another node may still commit them.
    pub(crate) fn fail_truncated(&mut self, first: LogId) {
        while let Some((proposed, ticket)) = self.proposals.next_from(first.index) {
            let outcome = Outcome::Superseded {
                proposed,
                by: first.term,
            };
            self.output(Output::Reply(ticket, outcome), self.causes.clone());
        }
    }

    /// Without `removed_leader_does_not_count`: a leader that is no member counts its own log.
    pub(crate) fn own_id_if_removed(&self) -> Option<NodeId> {
        Some(self.config.id).filter(|id| !self.configuration.is_member(*id))
    }
}
