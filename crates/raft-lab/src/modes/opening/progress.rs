//! What the opening's row of controls shows.

pub use crate::modes::opening::invitations::Invitation;
pub use crate::modes::opening::stages::Stage;

use crate::modes::opening::stages::Stages;
use crate::modes::opening::step::Step;
use crate::modes::opening::{ending, teaching, writes};
use raft_narration::conditions::variant::without_choice;
use raft_narration::conditions::{past_actions, starts_writing};
use raft_sim::{Action, Run};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Progress {
    /// The stage that has begun last.
    pub stage: Stage,
    /// All that have begun, in the order in which they did.
    pub begun: Vec<Stage>,
    /// What the strong button offers in place of *Next*.
    pub invitation: Option<Invitation>,
    /// `true` while the caption is the ending.
    pub has_ended: bool,
    /// `true` while the first sentence stands.
    pub is_at_start: bool,
    /// `true` while nothing but writes have been done to the cluster.
    pub is_before_fault: bool,
}

impl Progress {
    pub(super) fn of(run: &Run) -> Self {
        let mut begun = Stages::of(run).in_order();
        if begun == [Stage::Elect] && writes::are_logs_shown(run.cluster()) {
            begun.push(Stage::Write);
        }
        let is_write = |action: &Action| action.request().is_some() || starts_writing(action);
        Self {
            stage: begun.last().copied().unwrap_or_default(),
            begun,
            invitation: Invitation::offered(run),
            has_ended: ending::has_come(run),
            is_at_start: teaching::step(run) == Some(Step::Waiting),
            is_before_fault: without_choice(past_actions(run)).all(|done| is_write(&done.action)),
        }
    }
}
