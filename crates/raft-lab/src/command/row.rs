//! A row of the command table.

use crate::command::effect::Effect;
use crate::command::real::Requirement;
use crate::command::{Command, Facts, Group};
use raft_lessons::Kind;
use raft_narration::i18n::Text;

#[derive(Clone, Copy, Debug)]
pub struct Entry {
    pub command: Command,
    pub group: Group,
    /// The value of `data-command` on the command's buttons.
    pub name: &'static str,
    /// The keyboard shortcuts of the command, using the browser's key names.
    pub keys: &'static [&'static str],
    /// Returns the label and the help. They are not stored in the table, so that the page can load the texts of most
    /// commands after its start.
    words: fn() -> (Text, Text),
    /// Returns `true` if the command makes sense in the current state. A challenge may still forbid it.
    pub possible: fn(&Facts) -> bool,
    /// Explains why the command is not possible, unless that is obvious.
    pub(super) why_not: fn(&Facts) -> Option<String>,
    pub(super) effect: Effect,
    /// The kinds of actions that the command performs.
    pub(super) kinds: &'static [Kind],
    /// `false` for an action that no challenge can allow.
    pub(super) in_challenges: bool,
    pub(super) requirement: Requirement,
    /// `true` if the command needs controls that the opening hides.
    pub needs_full_page: bool,
    pub(super) replaces_run: bool,
}

/// Returns the row of a command that needs nothing.
pub(super) const fn entry(
    command: Command,
    group: Group,
    name: &'static str,
    keys: &'static [&'static str],
    words: fn() -> (Text, Text),
    effect: Effect,
) -> Entry {
    Entry {
        command,
        group,
        name,
        keys,
        words,
        possible: |_| true,
        why_not: |_| None,
        effect,
        kinds: &[],
        in_challenges: true,
        requirement: Requirement::Nothing,
        needs_full_page: false,
        replaces_run: false,
    }
}

impl Entry {
    pub fn label(&self) -> Text {
        self.words().0
    }

    pub fn help(&self) -> Text {
        self.words().1
    }

    fn words(&self) -> (Text, Text) {
        match self.command {
            Command::Preset(preset) => (preset.label, preset.help),
            _ => (self.words)(),
        }
    }

    pub(super) const fn when(self, possible: fn(&Facts) -> bool) -> Self {
        Self { possible, ..self }
    }

    pub(super) const fn otherwise(self, why_not: fn(&Facts) -> Option<String>) -> Self {
        Self { why_not, ..self }
    }

    pub(super) const fn acts(self, kinds: &'static [Kind]) -> Self {
        Self { kinds, ..self }
    }

    pub(super) const fn not_in_challenges(self) -> Self {
        Self {
            in_challenges: false,
            ..self
        }
    }

    pub(super) const fn needs(self, requirement: Requirement) -> Self {
        Self { requirement, ..self }
    }

    pub(super) const fn on_full_page(self) -> Self {
        Self {
            needs_full_page: true,
            ..self
        }
    }

    pub(super) const fn replacing_run(self) -> Self {
        Self {
            replaces_run: true,
            ..self
        }
    }
}
