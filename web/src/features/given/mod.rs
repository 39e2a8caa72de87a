//! The editor in which the user types a table of logs.

pub mod state;
mod texts;
mod undo;
pub mod view;
