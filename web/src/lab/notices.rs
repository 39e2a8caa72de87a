//! Notices to the user. A notice stays until the user closes it or does something else.

use crate::lab::command::Command;
use crate::lab::{Lab, Notice, act};

impl Lab {
    pub fn notify(&mut self, text: impl Into<String>, offers: Option<Command>) {
        self.notice = Some(Notice {
            text: text.into(),
            offers,
            also: None,
            is_error: false,
        });
    }

    /// Shows an error.
    pub fn show_error(&mut self, text: impl AsRef<str>) {
        self.notice = Some(Notice {
            text: act::sentence(text.as_ref()),
            offers: None,
            also: None,
            is_error: true,
        });
    }

    pub fn dismiss(&mut self) {
        self.notice = None;
    }
}
