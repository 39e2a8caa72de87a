//! The invariants panel: the invariants of Raft, and their first violations.

pub mod content;
pub mod texts;
pub mod view;
