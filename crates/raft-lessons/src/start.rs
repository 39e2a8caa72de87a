//! Creates the run with which a lesson begins.

use crate::chapter::{Caption, Chapter};
use raft_sim::{Run, Settings, SettingsError};

/// `about` is the lesson's summary or task, which carries its logs.
pub(crate) fn new_run(settings: &Settings, seed: u64, about: &Caption) -> Result<Run, SettingsError> {
    let Some(table) = about.extras.as_ref().and_then(|extras| extras.logs.as_ref()) else {
        return Run::new(settings.clone(), seed);
    };
    let mut run = Run::new(table.adapt(settings.clone()), seed)?;
    let started = run.act(table.action());
    assert!(started.is_ok(), "the cluster is new, and fits the table");
    Ok(run)
}

pub(crate) fn chapter_run(chapter: &Chapter, seed: u64) -> Result<Run, SettingsError> {
    // `Run::open` does not fail here, because the parser has already opened the same recording.
    match chapter.recording.as_ref().map(Run::open) {
        Some(Ok(run)) => Ok(run),
        _ => new_run(&chapter.settings, seed, &chapter.summary),
    }
}
