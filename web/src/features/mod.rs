//! Features of the page, one directory each. `content` computes the data to show, `view` renders it with yew,
//! `state` has the feature's state, its `Msg` and its `update`, and `texts` contains its texts.
//!
//! No feature knows the shell in `app`. A view reads a [`page::Page`], and `update` returns what it needs from
//! the shell as a [`request::Request`].

pub mod actions;
pub mod autosave;
pub mod branches;
pub mod cards;
pub mod challenges;
pub mod client;
pub mod command_button;
pub mod embed;
pub mod given;
pub mod inspector;
pub mod invariants;
pub mod layout;
pub mod legend;
pub mod lessons;
pub mod live;
pub mod members;
pub mod menu;
pub mod metrics;
pub mod opening;
pub mod page;
pub mod paper;
pub mod pointer;
pub mod practice;
pub mod preferences;
pub mod present;
pub mod remedy;
pub mod request;
pub mod rules;
pub mod scenes;
pub mod search;
pub mod settings;
pub mod share;
pub mod side_panel;
pub mod spacetime;
pub mod step;
pub mod story;
pub mod strip;
pub mod table;
pub mod timeline;
pub mod tour;
pub mod trace;
pub mod why;
