//! Creates the run with which a lesson begins.

use crate::chapter::Chapter;
use raft_sim::given::Table;
use raft_sim::{Action, Run, Settings, SettingsError};

/// What a lesson's run begins with, besides its settings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Start {
    /// The logs that the nodes have.
    pub logs: Option<Table>,
    /// Whether the nodes run figure 2 only.
    pub is_figure_2_only: bool,
}

impl Start {
    pub(crate) fn run(&self, settings: &Settings, seed: u64) -> Result<Run, SettingsError> {
        let table = self.logs.as_ref();
        let settings = table.map_or_else(|| settings.clone(), |table| table.adapt(settings.clone()));
        let mut run = Run::new(settings, seed)?;
        let choice = self.is_figure_2_only.then_some(Action::Figure2Only);
        for action in table.map(Table::action).into_iter().chain(choice) {
            let started = run.act(action);
            assert!(started.is_ok(), "the cluster is new, and fits the table");
        }
        Ok(run)
    }
}

pub(crate) fn chapter_run(chapter: &Chapter, seed: u64) -> Result<Run, SettingsError> {
    // `Run::open` does not fail here, because the parser has already opened the same recording.
    match chapter.recording.as_ref().map(Run::open) {
        Some(Ok(run)) => Ok(run),
        _ => chapter.start.run(&chapter.settings, seed),
    }
}
