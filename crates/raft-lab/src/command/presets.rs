//! Gives each preset a row in the command table.

use crate::command::effect::Effect;
use crate::command::row::entry;
use crate::command::{Command, Entry, Group};
use raft_lessons::Kind;
use raft_narration::conditions::presets::PRESETS;

/// Stands for all presets. Their words come from their own table.
pub(super) const PRESET: Entry = entry(
    Command::Preset(&PRESETS[0]),
    Group::Cluster,
    PRESETS[0].command,
    &[],
    || (PRESETS[0].label, PRESETS[0].help),
    Effect::Preset(&PRESETS[0]),
)
.acts(&[Kind::Settings]);

pub(super) const MORE_ROWS: usize = PRESETS.len() - 1;

/// Returns the rows, with one for each preset in the place of [`PRESET`].
pub(super) const fn expand<const LENGTH: usize>(rows: &[Entry]) -> [Entry; LENGTH] {
    let mut all = [PRESET; LENGTH];
    let mut position = 0;
    let mut added = 0;
    while position < LENGTH {
        all[position] = rows[position - added];
        if matches!(all[position].command, Command::Preset(_)) {
            let preset = &PRESETS[added];
            all[position].command = Command::Preset(preset);
            all[position].name = preset.command;
            all[position].effect = Effect::Preset(preset);
            added += (added < MORE_ROWS) as usize;
        }
        position += 1;
    }
    all
}
