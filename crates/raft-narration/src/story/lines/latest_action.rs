//! What the story remembers about the latest action, to tell what follows from it.

use crate::conditions::sets_conditions;
use raft_sim::{Action, Micros, NodeId};

#[derive(Clone, Debug, Default)]
pub(super) struct LatestAction {
    /// The nodes that were restarted at its instant.
    pub(super) restarted: Vec<NodeId>,
    /// True if the actions of that instant have made the links faster.
    pub(super) has_sped_up: bool,
    /// True if it found a leader with a cut link, or a node that campaigns.
    pub(super) has_healed_leader: bool,
    /// True if an action has set delays, losses or timeouts, and no later one can hold up a leader with a majority.
    pub(super) has_new_conditions: bool,
    /// How often a node has found its leader since.
    pub(super) leaders_found: u32,
}

impl LatestAction {
    /// `is_later` is false for another action of the same instant. `transit_times` are those of the latest messages.
    pub(super) fn replace(&mut self, action: &Action, is_later: bool, transit_times: &[Micros]) {
        self.leaders_found = 0;
        if is_later {
            self.restarted.clear();
            self.has_sped_up = false;
        }
        if let Action::SetAllLinks { settings } = action {
            self.has_sped_up = transit_times.iter().all(|time| settings.latency.0 * 2 < time.0);
        }
        match action {
            Action::Restart { node } => self.restarted.push(*node),
            Action::Stop { node } => self.restarted.retain(|other| other != node),
            Action::StallDisk { .. } | Action::Pause { .. } | Action::Suspend { .. } | Action::Cut { .. } => {
                self.has_new_conditions = false;
            }
            _ => self.has_new_conditions |= sets_conditions(action),
        }
    }
}
