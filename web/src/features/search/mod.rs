//! The search for a run in which a chosen situation occurs.

pub mod task;
pub mod view;
