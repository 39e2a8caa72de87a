//! Actions on the stage: menus of nodes, cards of messages, tooltips for links, and a selector
//! for the nodes on each side of a partition.

pub mod card;
mod geometry;
pub mod hint;
mod menu;
pub mod menu_button;
pub mod place;
pub mod sides;
pub mod state;
pub mod texts;
mod view;
