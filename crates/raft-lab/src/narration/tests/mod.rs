//! The judges of captions, steps and strips. They are here because they play the lab as a visitor does.

mod history;
pub(crate) mod step;
pub(crate) mod story;
pub(crate) mod strip;
