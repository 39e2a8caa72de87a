//! Rules of Raft that a simulator, such as the page's, can switch off or rewrite.

#[macro_use]
pub(crate) mod deviations;
#[cfg(feature = "mutants")]
pub mod edits;
mod rules;

pub use rules::Rules;
#[cfg(feature = "mutants")]
pub use rules::{Rule, RuleSet};
