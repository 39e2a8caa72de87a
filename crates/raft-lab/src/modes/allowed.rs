//! The kinds of actions that a mode allows. `raft-lessons` defines the kinds.

use crate::texts;
use raft_lessons::Kind;

/// The kinds of actions that the user may perform, and the reason why the others are forbidden.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Allowed {
    /// One bit per allowed kind. `None` allows all kinds.
    kinds: Option<u16>,
    by: Restriction,
}

/// The reason why some kinds are not allowed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Restriction {
    #[default]
    Challenge,
    /// The actions apply to real nodes.
    RealNodes,
    /// The run is the replay of a real cluster.
    Replay,
}

impl Allowed {
    /// Allows only these kinds, for a challenge.
    pub fn only(kinds: &[Kind]) -> Self {
        Self {
            kinds: Some(kinds.iter().fold(0, |all, kind| all | bit(*kind))),
            by: Restriction::Challenge,
        }
    }

    /// Allows only what the page can do to real nodes.
    pub(crate) fn on_real_nodes() -> Self {
        Self {
            by: Restriction::RealNodes,
            ..Self::only(&[Kind::Cut, Kind::Stop, Kind::Pause, Kind::Submit])
        }
    }

    /// Allows everything except changes to the settings of links, disks, clocks and timeouts. Used for the
    /// replay of a real cluster: an action starts a simulation there, and the real cluster's settings are
    /// unknown.
    pub(crate) const fn in_replay() -> Self {
        Self {
            kinds: Some(!bit(Kind::Settings)),
            by: Restriction::Replay,
        }
    }

    /// Returns the reason why one of these kinds is forbidden, or `None` if all are allowed.
    pub fn refusal(self, kinds: &[Kind]) -> Option<String> {
        let allowed = self.kinds?;
        if kinds.iter().all(|kind| allowed & bit(*kind) != 0) {
            return None;
        }
        Some(self.reason(allowed))
    }

    /// Returns the reason why an action that no challenge can allow is forbidden, if a challenge is open.
    pub(crate) fn challenge_refusal(self) -> Option<String> {
        let allowed = self.kinds.filter(|_| self.by == Restriction::Challenge)?;
        Some(self.reason(allowed))
    }

    fn reason(self, allowed: u16) -> String {
        let all = Kind::WRITTEN.into_iter().map(|(_, kind)| kind);
        match self.by {
            Restriction::Challenge => texts::only(all.filter(|kind| allowed & bit(*kind) != 0)),
            Restriction::RealNodes => texts::NOT_ON_REAL_NODES.to_owned(),
            Restriction::Replay => texts::NO_CONDITIONS.to_owned(),
        }
    }
}

const fn bit(kind: Kind) -> u16 {
    1 << kind as u16
}
