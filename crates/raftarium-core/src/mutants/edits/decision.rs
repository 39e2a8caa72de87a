//! What a rule has decided, with the values that it was given.

use super::{Name, RuleName, Value};
use crate::{Index, Log, LogId, NodeId, Term};
use alloc::string::String;
use alloc::vec::Vec;

/// The most terms of a log that [`Inputs`] keeps, counted from its end.
const TERMS_MAX: usize = 64;

/// One evaluation of a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub struct Decision {
    /// The rule that has decided.
    pub rule: RuleName,
    /// Its text, edited or not.
    pub text: String,
    /// The sender of the message that it has decided about. `None` for `win` and `commit`.
    pub from: Option<NodeId>,
    /// The values of its names.
    pub inputs: Inputs,
    /// The decision. For `follow`, this is the new commit index, which neither falls nor exceeds the log.
    pub result: Value,
    /// The decision of the paper's rule.
    pub by_paper: Value,
}

/// The values of a rule's names, and the terms of the node's log.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Inputs {
    values: Vec<(Name, Value)>,
    /// The first entry of each term, the latest first.
    terms: Vec<LogId>,
    last: Index,
}

impl Inputs {
    pub(super) fn record(rule: RuleName, scope: &dyn Scope, log: &Log) -> Self {
        Self {
            values: rule.names().map(|name| (name, scope.value_of(name))).collect(),
            terms: log.term_starts().take(TERMS_MAX).collect(),
            last: log.last().index,
        }
    }

    /// The value of a name, or `none` if the rule does not know it.
    #[must_use]
    pub fn get(&self, name: Name) -> Value {
        let found = self.values.iter().find(|(known, _)| *known == name);
        found.map_or(Value::None, |(_, value)| *value)
    }
}

/// Where an expression looks up its values.
pub(super) trait Scope {
    fn value_of(&self, name: Name) -> Value;
    fn term_at(&self, index: Index) -> Option<Term>;
}

impl Scope for Inputs {
    fn value_of(&self, name: Name) -> Value {
        self.get(name)
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        let start = self.terms.iter().find(|start| start.index <= index);
        start.filter(|_| index <= self.last).map(|start| start.term)
    }
}
