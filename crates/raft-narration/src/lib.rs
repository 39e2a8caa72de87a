//! Turns a run into sentences, steps, explanations and strips. These are functions of a run: they know nothing of the page.
//!
//! DESIGN.md describes them.

// What happened, and why.
pub mod story;
pub mod strip;

// What holds now.
pub mod conditions;
pub mod topology;

// Language.
pub mod format;
pub mod i18n;
pub mod nouns;
