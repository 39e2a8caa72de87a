//! Texts of the lab's notices, refusals and explanations.

mod branches;
mod cards;
mod live;
mod members;
mod menu;
mod timeline;
mod tour;

pub use branches::*;
pub(crate) use cards::*;
pub use live::*;
pub use members::*;
pub use menu::*;
pub(crate) use timeline::*;
pub use tour::*;
