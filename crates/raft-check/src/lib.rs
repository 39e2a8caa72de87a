//! Checks any Raft through its messages, and names the rule that it breaks.
//!
//! [`check()`] has three parts:
//!
//! 1. It runs a cluster of the program without faults, and learns from its messages what their fields are called.
//! 2. It gives exams. In each, it plays the peers of one fresh node, and writes their messages with those fields.
//! 3. It runs a cluster under faults, and checks the rules that messages can show.
//!
//! A false alarm is worse than a missed bug, so whatever depends on a guess ends as [`Verdict::CannotTell`].
//!
//! Only [`Program`] and [`Lab`] use processes and a clock. All else works through [`Nodes`], so tests run it in
//! virtual time.

mod buffering;
mod check;
mod cluster_run;
mod consequence;
mod directory;
mod exam;
mod json;
mod lab;
mod lateness;
mod listen;
mod message;
mod missing;
mod nodes;
mod probe;
mod program;
pub mod reference;
mod report;
mod spelling;
mod starter;
mod trace;
mod wire;

pub use check::{Settings, check, exams};
pub use lab::Lab;
pub use nodes::{Launch, Nodes, Output, Problem};
pub use program::{Limits, Program, kill_all};
pub use report::{Finding, Report, Rule, Topic, Verdict};
pub use spelling::Mapping;
pub use starter::Starter;
