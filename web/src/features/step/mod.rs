//! Shows a step: what a node gets, checks, changes and sends.

mod names;
mod texts;
pub mod view;
