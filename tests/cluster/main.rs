//! Tests of whole clusters, with scenarios that a user could also try on the page.
//!
//! The tests in `crates/raftarium-core/tests/core` cover a single node in detail. Comments such as "known mistake 19"
//! refer to the numbered table in their `main.rs`.

mod bad_input;
mod five_nodes;
mod members;
mod mutants;
mod operations;
mod partitions;
mod reads;
mod real_cluster;
mod real_order;
mod replay;
mod rewritten_rules;
mod schedules;
mod sessions;
mod snapshots;
