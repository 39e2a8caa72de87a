//! Notices to the user.

use crate::format::sentence;

/// A notice stays until the user closes it or does something else.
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
}

impl Notice {
    pub(crate) fn new(text: impl Into<String>, offers: &'static [Offer]) -> Self {
        Self {
            text: text.into(),
            offers,
            is_error: false,
        }
    }

    pub(crate) fn error(text: &str) -> Self {
        Self {
            is_error: true,
            ..Self::new(sentence(text), &[])
        }
    }
}
