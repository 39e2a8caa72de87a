//! The way in which the Raft of a search differs from the paper's.

use crate::Settings;
use crate::mutants::Mutant;
use raft::edits::Expression;

#[derive(Clone, Debug)]
pub(super) enum Variant {
    Edits(Vec<Expression>),
    SwitchesOff(Vec<&'static Mutant>),
}

impl Variant {
    pub(super) fn edits(&self) -> &[Expression] {
        match self {
            Self::Edits(edits) => edits,
            Self::SwitchesOff(_) => &[],
        }
    }

    /// Only edited rules say when they decide differently from the paper's.
    pub(super) const fn reports_departures(&self) -> bool {
        matches!(self, Self::Edits(_))
    }

    /// The cluster has only what figure 2 has: no pre-vote, check-quorum or sessions.
    pub(super) fn settings(&self, nodes: u32, sends_singly: bool) -> Settings {
        let mut settings = Settings::plain();
        (settings.nodes, settings.pre_vote, settings.check_quorum) = (nodes, false, false);
        settings.client.retry_after = None;
        if sends_singly {
            (settings.limits.append_bytes, settings.limits.inflight_messages) = (1, 1);
        }
        if let Self::SwitchesOff(switches) = self {
            switches
                .iter()
                .for_each(|switch| switch.switch_off(&mut settings));
        }
        settings
    }
}
