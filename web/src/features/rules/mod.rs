//! The tab *Rules*: figure 2 with the values of the run, and the search for the harm of an edit.

mod editing;
pub mod state;
mod switches;
pub mod texts;
mod trial;
pub mod view;
