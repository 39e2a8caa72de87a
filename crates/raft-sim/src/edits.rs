//! Rewritten rules of figure 2: what they decide, and a search for a short run in which they do harm.
//!
//! [`Action::EditRule`](crate::Action::EditRule) gives the real core an expression in place of a rule.
//!
//! ```
//! use raft_sim::edits::{EditSearch, Expression, Harm, RuleName};
//!
//! let half_wins = Expression::parse(RuleName::Win, "2 * votes >= nodes")?;
//! let mut search = EditSearch::new(&[half_wins], 0, EditSearch::EVENTS);
//! while search.step() {}
//! let finding = search.finding().expect("two halves of four nodes each elect a leader");
//! assert!(matches!(finding.harm, Harm::TwoLeaders { .. }));
//! # Ok::<(), raft_sim::edits::ParseError>(())
//! ```

mod archive;
mod explain;
mod generate;
mod harm;
mod script;
mod search;
mod shrink;
mod situation;
mod switches;
mod trial;
mod variant;

pub use explain::{decision_behind, rule_behind};
pub use harm::{Finding, Harm};
pub use raft::edits::*;
pub use search::EditSearch;
pub use switches::SwitchSearch;
