//! Performs the user's actions on the cluster.

use crate::history::WallLine;
use crate::lab::Lab;
use crate::modes::allowed::Allowed;
use crate::modes::opening::resting_client::is_fault;
use crate::narration::notices::Offer;
use crate::texts;
use raft_narration::i18n;
use raft_narration::topology::links::{Cut, links};
use raft_sim::{Action, NodeId, Observed};

impl Lab {
    /// Returns the kinds of actions that the user may perform.
    pub fn allowed(&self) -> Allowed {
        self.mode().allowed(self.cluster())
    }

    pub(crate) fn refusal(&self, action: &Action) -> Option<String> {
        self.mode().refusal(self.run(), action)
    }

    /// Returns `true` if the next fault starts the client. The opening and the lessons write for themselves.
    pub(crate) fn is_client_resting(&self) -> bool {
        !self.modes.opening.directs_client(self.history()) && self.may_client_wake()
    }

    /// Returns `true` if a fault can start the routine writes, now or after the page's own write.
    pub(crate) fn may_client_wake(&self) -> bool {
        !self.history().has_runs_aside() && self.modes.opening.resting_client.rests_in(self.run())
    }

    /// Performs an action at the current instant. If the run already continues after that instant, this
    /// starts a new branch and keeps the old one. Returns `false` if the action was refused; a notice then
    /// gives the reason.
    pub fn act(&mut self, action: Action) -> bool {
        if let Some(why) = self.refusal(&action) {
            self.notify(why);
            return false;
        }
        let is_in_opening = self.is_in_opening();
        let is_stepping = self.shown_step().is_some() && !self.is_in_lesson();
        // Routine writes would crowd the steps.
        let wakes_client = !is_stepping && self.is_client_resting() && is_fault(&action, self.cluster());
        self.keep_looked_at_run();
        let is_done = self.change(|parts, modes| {
            let mode = modes.current_mut(&parts.history);
            if let Some(is_done) = mode.intercept(parts, &action) {
                return is_done;
            }
            let (history, narration) = (&mut parts.history, &mut parts.narration);
            let acted = match wakes_client {
                true => history.start_writing_and_act(action),
                false => history.act(action),
            };
            let Ok(acted) = acted.map_err(|error| narration.show_error(i18n::error_text(&error))) else {
                return false;
            };
            narration.credit_user(history.cluster().journal().get(acted.event));
            narration.dismiss();
            // In a lesson and in the opening, going back to try again is normal.
            if let Some(left) = acted
                .left_branch
                .filter(|_| !history.is_in_lesson() && !is_in_opening)
            {
                let branches = history.branches();
                let text = texts::branch_forked(&branches.name(left), &branches.name(branches.current()));
                narration.notify(text, &[Offer::PreviousBranch, Offer::Compare]);
            }
            mode.after_action(parts, &acted);
            parts.narration.notify_evicted(acted.evicted.as_deref());
            true
        });
        // Who goes step by step sees what the action changes, such as what a crash loses.
        if is_done && is_stepping && self.shown_step().is_none() {
            self.show_step();
        }
        is_done
    }

    /// Performs the actions in order and stops at the first one that is refused.
    pub fn act_all(&mut self, actions: impl IntoIterator<Item = Action>) {
        actions.into_iter().all(|action| self.act(action));
    }

    /// Performs all actions at the same instant. If one of them is forbidden, performs none and shows the reason.
    pub(crate) fn act_together(&mut self, actions: Vec<Action>) -> bool {
        if let Some(why) = actions.iter().find_map(|action| self.refusal(action)) {
            self.notify(why);
            return false;
        }
        // The first action may start a branch, and the next one would clear the notice about that.
        let mut first_notice = None;
        for action in actions {
            if !self.act(action) {
                return false;
            }
            first_notice = first_notice.or(self.set_notice(None));
        }
        self.set_notice(first_notice);
        true
    }

    /// Cuts a link in both directions, or restores it if either direction is cut.
    pub fn toggle_link(&mut self, a: NodeId, b: NodeId) {
        let links = links(self.cluster().links());
        let is_whole = links
            .iter()
            .any(|link| (link.a, link.b) == (a, b) && link.cut == Cut::None);
        self.act(if is_whole {
            Action::CutBoth { a, b }
        } else {
            Action::MendBoth { a, b }
        });
    }

    /// Separates `group` from all other nodes. `line` is the wall that the user drew, if any.
    pub fn partition(&mut self, group: &[NodeId], line: Option<WallLine>) {
        let others: Vec<_> = self
            .cluster()
            .node_ids()
            .filter(|node| !group.contains(node))
            .collect();
        if group.is_empty() || others.is_empty() {
            return self.show_error(i18n::PARTITION_NEEDS_TWO_SIDES);
        }
        let groups = vec![group.to_owned(), others];
        if self.act(Action::Partition { groups }) {
            self.change(|parts, _| parts.history.show_wall(group, line));
            if self.cluster().is_writing() || self.is_in_opening() {
                self.split_clients();
            }
        }
    }

    /// Keeps the client on one side of the split. A lesson's writes are its own business.
    pub(crate) fn split_clients(&mut self) {
        if !self.is_in_lesson() && !self.cluster().is_real() {
            drop(self.change(|parts, _| parts.history.act(Action::SplitClients)));
        }
    }
}
