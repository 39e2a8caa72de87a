//! Break Raft: cards with runs that fail because one rule of Raft is switched off.

pub mod drawing;
pub mod made;
pub mod picture;
pub mod state;
pub mod texts;
pub mod view;
