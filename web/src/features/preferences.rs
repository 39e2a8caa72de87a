//! The preferences of the user and of the system.

use crate::browser::theme::Theme;
use crate::browser::{self, storage};
use crate::stage::scene::Motion;

#[derive(Clone, Copy, Debug)]
pub enum Msg {
    Theme(Theme),
    SingleKeys(bool),
    Table(bool),
    Narrate(bool),
}

#[derive(Debug)]
pub struct Preferences {
    pub theme: Theme,
    pub motion: Motion,
    /// `true` if single letters work as keyboard shortcuts.
    pub single_keys: bool,
    /// `true` if the cluster is shown as a table.
    pub table: bool,
    /// `true` if events are announced to screen readers.
    pub narration_on: bool,
}

impl Preferences {
    pub fn load() -> Self {
        Self {
            theme: Theme::remembered(),
            motion: motion(),
            single_keys: storage::single_keys(),
            table: storage::table_view(),
            narration_on: storage::narration(),
        }
    }

    pub fn update(&mut self, msg: Msg) {
        match msg {
            Msg::Theme(theme) => {
                self.theme = theme;
                theme.choose();
            }
            Msg::SingleKeys(on) => {
                self.single_keys = on;
                storage::save_single_keys(on);
            }
            Msg::Table(on) => {
                self.table = on;
                storage::save_table_view(on);
            }
            Msg::Narrate(on) => {
                self.narration_on = on;
                storage::save_narration(on);
            }
        }
    }
}

/// Returns the motion that the system asks for.
pub fn motion() -> Motion {
    if browser::prefers_reduced_motion() {
        Motion::Stepped
    } else {
        Motion::Smooth
    }
}
