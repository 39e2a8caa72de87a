//! Embedding of this page in a frame (`<iframe>`) of another page.

pub mod host;
pub mod keys;
pub mod lesson;
mod remote;
pub mod state;
pub mod talk;
pub mod texts;
