//! The timeouts, links and disks to which a run returns after a lesson or a scene has staged something.

use crate::conditions::lab_timing;
use raft_sim::{Action, DiskSettings, LinkSettings, Settings, Timing};

#[derive(Clone, Copy, Debug)]
pub struct UsualConditions {
    pub timing: Timing,
    pub link: LinkSettings,
    pub disk: DiskSettings,
}

impl UsualConditions {
    pub fn of(settings: &Settings) -> Self {
        Self {
            timing: lab_timing(settings),
            link: settings.link,
            disk: settings.disk,
        }
    }

    pub(crate) fn are_set_by(&self, action: &Action) -> bool {
        match action {
            Action::SetTiming { timing, .. } => *timing == self.timing,
            Action::SetAllLinks { settings } | Action::SetLink { settings, .. } => *settings == self.link,
            Action::SetDisk { settings, .. } => *settings == self.disk,
            _ => false,
        }
    }
}
