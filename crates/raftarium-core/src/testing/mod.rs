//! Support for tests and simulators: digests, invariants, and Raft rules that can be switched off.

#[macro_use]
pub(crate) mod deviations;
#[cfg(feature = "digest")]
mod digest;
#[cfg(feature = "mutants")]
pub mod edits;
mod invariants;
mod rules;

pub use invariants::Violation;
pub use rules::Rules;
#[cfg(feature = "mutants")]
pub use rules::{Rule, RuleSet};
