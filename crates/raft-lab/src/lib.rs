//! The state of the page. It depends neither on the browser nor on drawing, so its tests run without them.
//!
//! Each group of modules imports only those below it. DESIGN.md describes them.

// A visit to the page: the lab, with the address and the storage around it.
pub mod visit;

// The way in.
pub mod actions;
pub mod command;
mod lab;

// Who directs the run.
pub mod modes;

// The parts, together.
pub mod parts;
pub mod saved;

// The parts, which do not know each other.
pub mod history;
pub mod narration;
pub mod playback;
pub mod selection;

// What the layers above share.
pub mod scenes;
pub mod texts;

pub use crate::lab::Lab;
pub use crate::lab::lessons::LessonPosition;
pub use crate::selection::Selection;

/// Maximum number of events per frame, so that the page stays responsive. The next frame handles the
/// remaining events.
const EVENTS_PER_FRAME_MAX: u64 = 20_000;
