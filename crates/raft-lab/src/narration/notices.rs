//! Notices to the user.

use raft_narration::format::sentence;

/// The wall time for which the run plays below a notice. One with buttons stays twice as long.
const SHOWN_MICROS: u64 = 10_000_000;

/// A notice stays until the user closes it or does something else, or until it could be read while the run plays.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    pub text: String,
    /// What its buttons do.
    pub offers: &'static [Offer],
    pub is_error: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Offer {
    PreviousBranch,
    Compare,
    UndoDelete,
    GoLive,
    RecentRuns,
    Save,
    StartFresh,
    UpdatePage,
    OpenInLab,
    BackToLesson,
    WithoutLeases,
}

impl Notice {
    pub(crate) fn new(text: impl Into<String>, offers: &'static [Offer]) -> Self {
        Self {
            text: text.into(),
            offers,
            is_error: false,
        }
    }

    /// Returns `None` if the user must not miss it.
    pub(crate) fn shown_micros(&self) -> Option<u64> {
        match self.offers {
            _ if self.is_error => None,
            [Offer::RecentRuns | Offer::Save | Offer::UpdatePage | Offer::BackToLesson] => None,
            [] => Some(SHOWN_MICROS),
            _ => Some(2 * SHOWN_MICROS),
        }
    }

    pub(crate) fn error(text: &str) -> Self {
        Self {
            is_error: true,
            ..Self::new(sentence(text), &[])
        }
    }
}
