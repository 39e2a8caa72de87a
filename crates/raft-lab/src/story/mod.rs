//! The run in sentences: the story, the list of all events, and the caption under the stage.

pub mod about;
pub mod caption;
pub mod causes;
pub mod entry;
pub mod feed;
pub mod lines;
pub mod rules;
pub(crate) mod safe;
pub mod silence;
#[cfg(test)]
pub(crate) mod tests;
pub mod texts;
pub mod why;
