//! Widgets and formatting that several features share.

pub mod blur;
pub mod cards_page;
pub mod clauses;
pub mod dialogs;
pub mod focus;
pub mod frame;
pub mod geometry;
pub mod icons;
pub mod keys;
pub mod link;
pub mod swipe;
pub mod translation;
pub mod why_button;
pub mod widgets;
