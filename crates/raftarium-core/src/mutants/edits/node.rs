//! Gives a node edited rules, and evaluates them on its state.

use super::decision::Scope;
use super::{Decision, EditedRules, Inputs, Name, RuleName, Value};
use crate::log::persistence::PersistenceState;
use crate::{Config, Event, Index, Input, Instant, Node, NodeId, Output, RecoverError, Recovered, Term};
use alloc::borrow::ToOwned;
use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;

/// The edited rules of a node, if it has any.
#[derive(Clone, Debug, Default)]
pub(crate) struct Edits {
    pub(crate) rules: Option<Arc<EditedRules>>,
    /// `false` if only the decisions that differ from the paper's are events.
    pub(super) reports_all: bool,
}

/// The values of the names that are not the state of the node.
type Fields<'a> = &'a [(Name, Value)];

struct NodeScope<'a>(&'a Node, Fields<'a>);

impl Scope for NodeScope<'_> {
    #[allow(clippy::wildcard_enum_match_arm, reason = "the other names are fields")]
    fn value_of(&self, name: Name) -> Value {
        let Self(node, fields) = self;
        match name {
            Name::CurrentTerm => node.term.into(),
            Name::VotedFor => node.vote.map_or(Value::None, Value::Node),
            Name::CommitIndex => node.commit.into(),
            Name::MyLastLogIndex => node.log.last().index.into(),
            Name::MyLastLogTerm => node.log.last().term.into(),
            Name::Nodes => Value::count(node.configuration.voters().len()),
            _ => (fields.iter().find(|(field, _)| *field == name)).map_or(Value::None, |(_, value)| *value),
        }
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        self.0.log.term_at(index)
    }
}

#[derive(Clone, Copy)]
pub(super) struct Answer {
    pub(super) result: Value,
    pub(super) by_paper: Value,
}

impl Node {
    /// Lets these rules decide from now on. The switches of [`crate::Rules`] for the same decisions then have no
    /// effect, and the node cannot be serialized. Requires the feature `mutants`.
    pub fn follow_edits(&mut self, rules: Arc<EditedRules>) {
        self.edits.rules = Some(rules);
        // The handler would apply these two switches to the answer of `delete`.
        self.config.rules.truncates_conflicts = true;
        self.config.rules.truncates_only_on_conflict = true;
    }

    /// Like [`Node::recover`], followed by [`Node::follow_edits`]. It accepts a log whose terms are out of order,
    /// which edited rules can leave behind. Requires the feature `mutants`.
    ///
    /// # Errors
    /// The other errors of [`Node::recover`].
    pub fn recover_with_edits(
        config: Config,
        mut recovered: Recovered,
        now: Instant,
        rules: Arc<EditedRules>,
    ) -> Result<Self, RecoverError> {
        let base = recovered.snapshot.as_ref().map(|snapshot| snapshot.last.index);
        let follows =
            recovered.entries.first().map(|first| first.index.previous()) == Some(base.unwrap_or_default());
        let is_unchecked =
            rules.departs_from_paper() && follows && recovered.entries.last_index() <= Index::LAST;
        let unchecked = is_unchecked.then(|| core::mem::take(&mut recovered.entries));
        let mut node = Self::recover(config, recovered, now)?;
        if let Some(entries) = unchecked {
            node.log.append(entries.clone());
            node.durable = PersistenceState::recovered(node.hard_state(), node.log.last().index);
            node.adopt_from(&entries);
        }
        node.follow_edits(rules);
        Ok(node)
    }

    /// Returns what the seven rules would decide about an input, in order. Without edits, they are the paper's.
    /// Requires the feature `mutants`.
    #[must_use]
    pub fn decisions(&self, now: Instant, input: Input) -> Vec<Decision> {
        let mut copy = self.clone();
        copy.outbox.clear();
        copy.follow_edits(self.edits.rules.clone().unwrap_or_default());
        (copy.edits.reports_all, copy.config.events) = (true, true);
        let mut decisions = Vec::new();
        if copy.handle(now, input).is_ok() {
            for (output, _) in copy.outbox {
                if let Output::Event(Event::RuleDecided(decision)) = output {
                    decisions.push(*decision);
                }
            }
        }
        decisions
    }

    /// Returns `true` if the node's checks for impossible messages would hide the harm of an edit.
    pub(crate) fn skips_guards(&self) -> bool {
        (self.edits.rules.as_ref()).is_some_and(|rules| rules.departs_from_paper())
    }

    /// Returns the value of the rule that decides, edited or not.
    pub(super) fn evaluate(&self, rule: RuleName, fields: Fields<'_>) -> Option<Value> {
        let rules = self.edits.rules.as_ref()?;
        Some(rules.get(rule).evaluate_in(&NodeScope(self, fields)))
    }

    /// Returns `None` if the node has no edited rules.
    pub(super) fn ask(&self, rule: RuleName, fields: Fields<'_>) -> Option<Answer> {
        let (rules, scope) = (self.edits.rules.as_ref()?, NodeScope(self, fields));
        let by_paper = rules.papers[rule as usize].evaluate_in(&scope);
        let edit = rules.edits[rule as usize].as_ref();
        let result = edit.map_or(by_paper, |edit| edit.evaluate_in(&scope));
        Some(Answer { result, by_paper })
    }

    pub(super) fn report(
        &mut self,
        rule: RuleName,
        from: Option<NodeId>,
        fields: Fields<'_>,
        answer: Answer,
    ) {
        let Answer { result, by_paper } = answer;
        let is_wanted = self.config.events && (self.edits.reports_all || result != by_paper);
        let Some(rules) = self.edits.rules.as_ref().filter(|_| is_wanted) else {
            return;
        };
        let decision = Decision {
            rule,
            text: rules.get(rule).text().to_owned(),
            from,
            inputs: Inputs::record(rule, &NodeScope(self, fields), &self.log),
            result,
            by_paper,
        };
        self.emit(|| Event::RuleDecided(Box::new(decision)));
    }

    pub(super) fn decide(
        &mut self,
        rule: RuleName,
        from: Option<NodeId>,
        fields: Fields<'_>,
    ) -> Option<Answer> {
        let answer = self.ask(rule, fields)?;
        self.report(rule, from, fields, answer);
        Some(answer)
    }
}
