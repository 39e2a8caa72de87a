//! Practice: the question below the stage.

pub mod address;
mod texts;
pub mod view;
