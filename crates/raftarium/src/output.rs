//! Output to the terminal and to files.

pub(crate) mod date;
pub(crate) mod file;
pub(crate) mod format;
pub(crate) mod platform;
pub(crate) mod progress;
pub(crate) mod quote;
pub(crate) mod stderr_queue;
pub(crate) mod terminal;
