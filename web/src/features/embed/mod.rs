//! Embedding of this page in a frame (`<iframe>`) of another page.

pub mod host;
pub mod html;
pub mod lesson;
pub mod params;
pub mod state;
pub mod talk;
pub mod texts;
