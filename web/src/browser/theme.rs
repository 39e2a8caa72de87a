//! Light and dark theme. The choice is an attribute of the root element, and tokens.css defines the colors.

use crate::browser::{matches, storage, window};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Theme {
    /// Follows the system's setting.
    System,
    Light,
    Dark,
}

impl Theme {
    /// Returns the theme saved in an earlier visit.
    pub fn remembered() -> Self {
        match storage::theme().as_deref() {
            Some("light") => Self::Light,
            Some("dark") => Self::Dark,
            _ => Self::System,
        }
    }

    /// Returns the value of the root element's `data-theme` attribute for this theme. `None` for the system's
    /// theme, which needs no attribute.
    pub const fn name(self) -> Option<&'static str> {
        match self {
            Self::System => None,
            Self::Light => Some("light"),
            Self::Dark => Some("dark"),
        }
    }

    /// Returns `true` if the page is dark with this theme.
    pub fn is_dark(self) -> bool {
        match self {
            Self::System => matches("(prefers-color-scheme: dark)"),
            Self::Light => false,
            Self::Dark => true,
        }
    }

    /// Returns the opposite theme: light if the page is dark, else dark.
    pub fn flipped(self) -> Self {
        if self.is_dark() { Self::Light } else { Self::Dark }
    }

    /// Applies and saves the theme.
    pub fn choose(self) {
        storage::save_theme(self.name());
        let root = window()
            .document()
            .and_then(|document| document.document_element());
        let Some(root) = root else { return };
        let _ = match self.name() {
            Some(name) => root.set_attribute("data-theme", name),
            None => root.remove_attribute("data-theme"),
        };
    }
}
