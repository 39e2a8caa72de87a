//! Lessons that run on a simulated cluster: the chapters of the guided tour, and challenges. A chapter is a
//! text file that describes the steps of the tour (tour stops) with their captions, actions and conditions.
//! This crate draws nothing and contains no Raft code: it acts on a simulated cluster and reads its state.
//!
//! - [`Opened::read`] reads any file that a person opens; [`Lesson::check`] reads a chapter or a challenge.
//! - [`Chapter::parse`] reads a chapter and reports each fault with its line and a correction.
//! - [`Guide`] leads a person through a chapter on a [`Run`](raft_sim::Run). Each tour stop waits for an
//!   event, and the person can go back at any time.
//! - [`Referee`] decides whether a player has solved a [`Challenge`], either during play or from a recording.
//! - [`Card`] is a chapter that plays twice: without one rule of Raft, and with it.
//! - [`LessonLink`] encodes a lesson as a link.
//! - [`autoplay`] plays a chapter automatically and finds tour stops that never end. The tests play every
//!   chapter this way.
//!
//! The file format: `docs/lessons.md`.
#![warn(missing_docs)]

mod action;
pub mod autoplay;
mod board;
mod card;
mod challenge;
mod chapter;
mod condition;
mod decision;
mod event;
mod faults;
mod glossary;
mod guide;
mod lesson;
mod link;
mod look;
mod node_ref;
mod parse;
mod sign;
mod start;
mod tour;

pub use action::LessonAction;
pub use board::{Detail, Note};
pub use card::{Card, DisabledRule};
pub use challenge::{Challenge, Foul, JudgeError, Kind, Referee, Verdict};
pub use chapter::{Caption, Chapter, Claim, Exercise, Loop, Piece, Prediction, Stop};
pub use condition::{Condition, ConditionPart};
pub use decision::{Decision, DecisionKind};
pub use faults::{Fault, Faults};
pub use glossary::{GLOSSARY, Word};
pub use guide::{Guide, GuideError, Progress};
pub use lesson::{Lesson, OpenError, Opened};
pub use link::{LessonLink, LessonLinkError};
pub use look::{Family, Look};
pub use node_ref::{NoSuchNode, NodeNames, NodeRef};
pub use sign::Sign;
pub use start::Start;
pub use tour::{CORE_CHAPTERS, TOUR, tour_successor};

/// Runs the examples in the README as tests.
#[cfg(doctest)]
#[doc = include_str!("../README.md")]
mod readme {}
