//! The tour, the challenges and the glossary.

pub mod announcement;
pub(crate) mod caption;
mod chapter;
pub mod chapters;
pub mod glossary;
pub mod lesson;
pub mod recap;
pub mod state;
pub mod texts;
pub mod view;
