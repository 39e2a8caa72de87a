//! The page of a strip: a run as a few panels, for the verdict about a rule or as a summary.

mod key;
mod picture;
pub mod state;
mod texts;
mod view;
