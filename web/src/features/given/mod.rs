//! The editor in which the user types a table of logs.

pub mod state;
pub mod texts;
mod undo;
mod view;
