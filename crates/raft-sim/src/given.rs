//! Runs that start from a table of logs, such as figure 7 of the paper.
//!
//! ```
//! use raft_sim::given::{self, Table};
//! use raft_sim::{Index, NodeId};
//!
//! let table = Table::parse("A: 1 2 4\nB: 1 2\nC: 1 2\nD: 1\nE: 1 3")?;
//! assert!(!given::candidates(&table)[3].can_win);
//! assert_eq!(given::last_safe(&table), Index(1));
//! let run = given::prove_loss(&table, NodeId(1), Index(2)).expect("entry 2 is not safe");
//! assert_eq!(run.cluster().leader(), Some(NodeId(5)));
//! # Ok::<(), given::TableError>(())
//! ```

mod error;
mod history;
mod parse;
mod paste;
mod proof;
mod rules;
mod safety;
mod shape;
mod table;
mod votes;

pub use error::TableError;
pub use history::{Election, Holder, Occurs, Refutation, Witness, occurs, occurs_among_more, occurs_later};
pub use paste::Reading;
pub use proof::{NoProof, abandon_proof, prove_election, prove_loss};
pub use safety::{last_safe, safe_terms};
pub use table::{Row, Table};
pub use votes::{Candidate, candidates};

/// Figure 7 of the paper. L is its leader, which has stopped.
pub const FIGURE_7: &str = "\
L: 1 1 1 4 4 5 5 6 6 6 stopped
(a): 1 1 1 4 4 5 5 6 6
(b): 1 1 1 4
(c): 1 1 1 4 4 5 5 6 6 6 6
(d): 1 1 1 4 4 5 5 6 6 6 7 7
(e): 1 1 1 4 4 4 4
(f): 1 1 1 2 2 2 3 3 3 3 3";
/// Figure 8 (c): a majority has entry 2, which can still be lost.
pub const FIGURE_8_C: &str = "A: 1 2 4\nB: 1 2\nC: 1 2\nD: 1\nE: 1 3";
/// Figure 8 (e): a majority has an entry of the latest term.
pub const FIGURE_8_E: &str = "A: 1 2 4\nB: 1 2 4\nC: 1 2 4\nD: 1\nE: 1 3";
