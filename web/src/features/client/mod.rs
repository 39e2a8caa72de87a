//! The client: its command form, and the progress of each command.

pub mod content;
pub mod list;
mod notation;
pub mod state;
pub mod submit;
pub mod texts;
pub mod writing;
