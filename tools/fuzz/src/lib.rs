//! Fuzz targets: one function for each decoder of untrusted bytes. No input may cause a panic, and a decoded
//! value must stay the same when it is encoded and decoded again.
//!
//! `cargo xtask fuzz` runs the functions with libFuzzer (`targets/`). A test of the main workspace replays
//! the stored inputs in `regressions/`.

mod decoders;
mod files;
mod server;

pub use decoders::*;
pub use files::{lesson, store};
use raft_node::kv;
pub use server::resp;
