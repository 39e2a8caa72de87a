//! The challenges: their list, and the panels of the open one.

pub mod content;
pub mod controls;
pub mod state;
pub mod task;
pub mod texts;
pub mod view;
