//! The script of the opening: what the page does and says.
//!
//! Both follow from the state of the run, so it does not matter how time advances.
//! Only *Step* holds back the client that keeps writing.

use crate::EVENTS_PER_FRAME_MAX;
use crate::modes::faults::{Fault, PageActions};
use crate::modes::opening::invitations::{self, Invitation};
use crate::modes::opening::stages::{Stage, Stages};
use crate::modes::opening::step::Step;
use crate::modes::opening::{ending, failover, pre_vote, texts, writes};
use crate::playback::pace::Script;
use raft_narration::conditions::split::has_write_in_flight;
use raft_narration::conditions::variant::without_choice;
use raft_narration::conditions::{default_run, past_actions, starts_writing};
use raft_narration::story::caption::Caption;
use raft_narration::topology::running::repairs;
use raft_sim::{Action, Run};

#[derive(Clone, Debug, Default)]
pub(super) struct OpeningScript {
    /// A first-time visitor also gets the captions and the faults.
    pub(super) newcomer: bool,
    /// `true` once the visitor has acted in the lab.
    pub(super) has_visitor_taken_over: bool,
    pub(super) page: PageActions,
}

impl OpeningScript {
    /// Returns the script of a run that was stored, and so does not say which actions were the page's.
    pub(super) fn of_stored(run: &Run) -> Self {
        let mut script = Self {
            newcomer: true,
            ..Self::default()
        };
        let mut again = default_run::start();
        for (position, done) in run.actions().iter().enumerate() {
            if again.actions().len() <= position {
                script.advance(&mut again, done.stamp.at, EVENTS_PER_FRAME_MAX);
            }
            if again.actions().len() <= position {
                drop(again.act(done.action.clone()));
            }
            // In the lab, the page has not acted as it does in the opening.
            if again.actions().get(position) != Some(done) {
                break;
            }
        }
        script
    }

    /// Returns `true` if the run contains nothing but the script.
    pub(super) fn is_untouched(&self, run: &Run) -> bool {
        without_choice(run.actions()).all(|done| self.page.contain(done))
    }

    /// Returns `true` if a run in which nothing else has happened has rested in the lab past the first fault.
    pub(super) fn has_missed_its_turn(&self, run: &Run) -> bool {
        self.is_untouched(run)
            && !Stages::of(run).contain(Stage::Fail)
            && Invitation::offered(run).is_some_and(|invitation| invitation.is_overdue(run))
    }

    /// Returns `true` if the page has nothing left to show in the lab, and the visitor has not acted there.
    pub(super) fn is_visitors_turn(&self, run: &Run) -> bool {
        !self.newcomer
            && !self.has_visitor_taken_over
            && past_actions(run).len() == run.actions().len()
            && invitations::is_at_rest(run)
    }

    /// The client does not start to keep writing while the user steps, because its writes would crowd the steps.
    pub(super) fn act_while_stepping(&mut self, run: &mut Run) {
        if self
            .due(run)
            .is_some_and(|actions| !actions.iter().any(starts_writing))
        {
            self.act(run);
        }
    }

    /// Sends the write that waits for a new leader at the instant of the stop, so that one caption tells both.
    pub(super) fn answer_stop(&mut self, run: &mut Run) {
        if let Some(write) = writes::without_leader(run).filter(|_| self.newcomer) {
            self.page.perform(run, vec![write]);
        }
    }

    fn due(&self, run: &Run) -> Option<Vec<Action>> {
        if !self.newcomer {
            return writes::due_in_lab(run);
        }
        if let Some(action) = writes::due_in_opening(run).or_else(|| failover::due_return(run)) {
            return Some(vec![action]);
        }
        match Invitation::of(run).filter(|invitation| invitation.is_overdue(run))? {
            Invitation::StopLeader(node) => Some(vec![Action::Stop { node }]),
            Invitation::SplitNetwork if has_write_in_flight(run.cluster()) => None,
            Invitation::SplitNetwork => Some(self.page.to_cause(Fault::Split, run)),
            Invitation::Heal | Invitation::Repair(_) => Some(repairs(run.cluster())),
        }
    }

    /// Returns `true` if the page has performed the latest action that is no write.
    fn has_acted_last(&self, run: &Run) -> bool {
        let last = (past_actions(run).iter()).rfind(|done| done.action.request().is_none());
        last.is_some_and(|last| self.page.contain(last))
    }
}

impl Script for OpeningScript {
    /// Never acts in the past, which would discard the future.
    fn act(&mut self, run: &mut Run) {
        if run.is_at_end()
            && let Some(actions) = self.due(run)
        {
            self.page.perform(run, actions);
            self.answer_stop(run);
        }
    }

    fn caption(&self, run: &Run, story: Caption) -> Caption {
        if self.is_visitors_turn(run) {
            return Caption {
                says: texts::YOUR_TURN.into(),
                why: texts::TWO_GESTURES.into(),
                ..Caption::default()
            };
        }
        if !self.newcomer {
            return story;
        }
        let own = match ending::has_come(run) {
            true => Some(ending::sentences(&self.page, run)),
            false => Step::of(run).map(|step| texts::step(step, self.has_acted_last(run))),
        };
        match own {
            Some((says, why)) => Caption {
                says,
                why,
                ..Caption::default()
            },
            None => pre_vote::told_in(self.page.credit(run, story), run),
        }
    }

    fn waits_for_visitor(&self, run: &Run) -> bool {
        self.newcomer && Invitation::of(run).is_some()
    }
}
