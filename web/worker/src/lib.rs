//! Search that runs in the page's worker: finds a run that meets a goal, and shrinks it.
//!
//! The worker is a separate program, which the page loads only for a search. The page sends it a
//! [`SearchRequest`] and receives [`Report`]s. [`Finder`] does the work in small steps.

mod finder;
mod messages;

pub use finder::Finder;
pub use messages::{EditRequest, Report, SearchRequest, Stage, next_run_number};
