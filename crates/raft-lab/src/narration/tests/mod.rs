//! The judges of captions, steps and strips. They are here because they play the lab as a visitor does.

mod history;
pub(crate) mod step;
pub(crate) mod story;
pub(crate) mod strip;

use raft_narration::conditions::presets::{PRESETS, Preset};
use raft_narration::i18n::Language;

pub(crate) fn preset_named(name: &str) -> &'static Preset {
    PRESETS
        .iter()
        .find(|preset| preset.name.of(Language::English) == name)
        .unwrap()
}
