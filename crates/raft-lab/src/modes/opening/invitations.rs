//! What the opening invites a newcomer to do, and when. Each fault is followed to its end before the next is offered.
//!
//! All of it follows from the run, whether the visitor has acted or the page.

use crate::conditions::past_actions;
use crate::i18n::Text;
use crate::modes::faults::{Fault, Patience, Undo, has_cut_leader, is_unharmed};
use crate::modes::opening::script::{OpeningScript, Step, example};
use crate::modes::opening::texts;
use crate::topology::islands::islands;
use crate::topology::recipient::Recipient;
use raft_sim::{Action, Run};

/// The invitations, in the order in which they appear.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Invitation {
    StopLeader,
    CutLink,
    SplitNetwork,
    StopThree,
    SendCommand,
}

impl Invitation {
    pub const ALL: [Self; 5] = [
        Self::StopLeader,
        Self::CutLink,
        Self::SplitNetwork,
        Self::StopThree,
        Self::SendCommand,
    ];

    pub(super) fn fault(self) -> Option<Fault> {
        Fault::ALL.get(self as usize).copied()
    }

    /// Returns what the invitation's button does. A fault needs a leader.
    pub fn actions(self, run: &Run) -> Vec<Action> {
        match self.fault() {
            Some(fault) => fault.actions(run.cluster()),
            None => vec![example(run, Recipient::Leader.node(run.cluster()))],
        }
    }

    /// Returns the position of the first invitation that has not been taken up, with its button, on the stage or by
    /// the page.
    pub(super) fn progress(script: &OpeningScript, run: &Run) -> usize {
        let (mut done, mut stopped) = ([false; Self::ALL.len()], 0);
        for past in past_actions(run) {
            let accepted = match past.action {
                Action::Stop { .. } => {
                    stopped += 1;
                    if stopped < 3 {
                        Self::StopLeader
                    } else {
                        Self::StopThree
                    }
                }
                Action::Restart { .. } => {
                    stopped -= 1;
                    continue;
                }
                _ if has_cut_leader(past, run) => Self::CutLink,
                Action::Partition { .. } => Self::SplitNetwork,
                Action::Submit { .. } if !script.page.contain(past) => Self::SendCommand,
                _ => continue,
            };
            done[accepted as usize] = true;
        }
        done.iter().take_while(|done| **done).count()
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Invitations {
    /// The number of the caption, while its dots take the place of the invitations.
    pub sentence: Option<usize>,
    pub says: Option<Text>,
    /// The invitation whose button is shown, and what it does. It does nothing while its story is being told.
    pub button: Option<(Invitation, Vec<Action>)>,
    pub undo: Option<Undo>,
    /// The explanation of a sign in the picture.
    pub sign: Option<Text>,
}

impl Invitations {
    /// Returns the invitation that waits for the visitor, unless they are asked to undo a fault.
    pub fn open(&self) -> Option<Invitation> {
        let (invitation, actions) = self.button.as_ref()?;
        (!actions.is_empty()).then_some(*invitation)
    }

    /// Returns `true` if the visitor is asked for one thing. After the last invitation, they have a choice.
    pub fn is_asking(&self) -> bool {
        self.says.is_some_and(|says| says != texts::WHAT_NEXT)
    }

    /// Returns the end of the present faults, if the visitor is asked for it.
    pub fn asked_undo(&self) -> Option<&Undo> {
        (self.undo.as_ref()).filter(|_| self.is_asking() && self.says != self.open().map(texts::invitation))
    }

    pub(super) fn of(script: &OpeningScript, run: &Run) -> Self {
        if let Some(number) = script.step(run).and_then(Step::number) {
            return Self {
                sentence: Some(number),
                ..Self::default()
            };
        }
        let (progress, undo) = (Invitation::progress(script, run), Undo::of(run));
        let is_due = Patience::VISITOR.is_over(run);
        // A cut between followers has no story to wait for.
        let fault = undo.as_ref().filter(|_| !is_unharmed(run.cluster()));
        let (says, invitation, is_open) = match (Invitation::ALL.get(progress), fault) {
            (Some(next), None) if is_due => (Some(texts::invitation(*next)), *next, true),
            (next, _) => {
                let is_split = !islands(run).is_empty();
                let says = match &undo {
                    Some(undo) => is_due.then(|| texts::undo(undo, is_split)),
                    None => next.is_none().then_some(texts::WHAT_NEXT),
                };
                (says, Invitation::ALL[progress.saturating_sub(1)], next.is_none())
            }
        };
        let actions = if is_open {
            invitation.actions(run)
        } else {
            Vec::new()
        };
        Self {
            says,
            button: Some((invitation, actions)),
            undo,
            ..Self::default()
        }
    }
}
