//! Practice: the question below the stage.

mod texts;
pub mod view;
