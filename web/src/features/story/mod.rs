//! Shows the story of a run and the list of all events, and narrates the story for screen readers.

pub mod narration;
mod texts;
pub mod view;
