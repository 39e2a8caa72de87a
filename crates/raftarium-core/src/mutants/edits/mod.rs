//! Seven rules of figure 2 as expressions that a simulator can rewrite. Requires the feature `mutants`.
//!
//! ```
//! use raftarium_core::edits::{EditedRules, Expression, RuleName};
//!
//! let mut rules = EditedRules::default();
//! rules.set(Expression::parse(RuleName::Win, "2 * votes >= nodes")?);
//! assert!(rules.departs_from_paper());
//! # Ok::<(), raftarium_core::edits::ParseError>(())
//! ```
//!
//! After [`Node::follow_edits`](crate::Node::follow_edits), the seven expressions decide. They do not decide about
//! pre-votes, in joint configurations, or about entries that a snapshot has replaced.

mod answers;
mod decision;
mod error;
mod expression;
mod names;
pub(crate) mod node;
mod parse;
mod refusal;
#[cfg(test)]
mod tests;
mod tokens;
mod typed;

pub use decision::{Decision, Inputs};
pub use error::{ParseError, Problem};
pub use expression::{Clause, Expression};
pub use names::{Name, Rpc, RuleName, Type, Value};

/// The seven rules that a node follows. The default has the paper's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EditedRules {
    papers: [Expression; 7],
    /// `None` where the paper's rule holds.
    edits: [Option<Expression>; 7],
    has_departed: bool,
}

impl Default for EditedRules {
    fn default() -> Self {
        Self {
            papers: RuleName::ALL.map(Expression::of_paper),
            edits: Default::default(),
            has_departed: false,
        }
    }
}

impl EditedRules {
    /// Replaces the rule that `expression` was parsed for.
    pub fn set(&mut self, expression: Expression) {
        let slot = expression.rule() as usize;
        let is_edit = !expression.is_same_as(&self.papers[slot]);
        self.has_departed |= is_edit;
        self.edits[slot] = is_edit.then_some(expression);
    }

    /// The expression that decides, edited or not.
    #[must_use]
    pub fn get(&self, rule: RuleName) -> &Expression {
        let slot = rule as usize;
        self.edits[slot].as_ref().unwrap_or(&self.papers[slot])
    }

    /// The expressions that differ from the paper's in more than their spelling.
    pub fn edits(&self) -> impl Iterator<Item = &Expression> {
        self.edits.iter().flatten()
    }

    /// Returns `true` if a rule differs from the paper's, or once did. A node then drops its checks for messages
    /// that no correct node sends, because they would hide the harm of an edit.
    #[must_use]
    pub const fn departs_from_paper(&self) -> bool {
        self.has_departed
    }
}
