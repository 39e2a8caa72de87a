//! Replays the published tests of etcd's raft against this project's core.
//!
//! The tests are data files: tables for quorums and membership changes, and interaction scripts, which
//! control a cluster of [`raft::Node`]s. The names of the files do not matter.
//!
//! After each command of a script, this crate compares two things with etcd's output: the state of each node
//! (role, term, vote, commit index, log, members, applied entries, and progress if it is printed), and every
//! message that was sent, received or dropped. [`Exception`] lists the intended differences. Each exception
//! allows only the differences that it explains, and only as long as their cause exists. Any other difference
//! is a failure.
//!
//! The scripts need a few adaptations. Ticks become deadlines, and the scripts decide when writes finish and
//! entries are applied. Printed terms are one lower than ours, because our nodes start in the term of the
//! first snapshot. As in etcd, followers reply to commit notifications, and an unanswered append counts as
//! lost as soon as the follower answers a later heartbeat. A heartbeat reply that waits for the disk is
//! counted as an intended difference, and then sent when etcd sends it, so that the rest of the script can be
//! compared exactly.
//!
//! ```
//! let report = etcd_conformance::replay("example".into(), "vote cfg=(1,2,3) votes=(y,y,_)\n----\nVoteWon\n");
//! assert!(report.is_ok());
//! assert_eq!(report.passed, 1);
//! ```

mod confchange;
mod datadriven;
mod error;
mod exceptions;
mod members;
mod quorum;
mod report;
mod run;
mod script;

pub use datadriven::{Argument, Case, Command};
pub use error::{ConformanceError, SyntaxError};
pub use exceptions::{Exception, PORTED_SCRIPTS};
pub use report::{Excepted, Failure, FileReport, Report, Verdict};
pub use run::{replay, run};
