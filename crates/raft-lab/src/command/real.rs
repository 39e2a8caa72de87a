//! Commands that are unavailable while the page shows a real cluster. The run of a real cluster has no seed
//! and no recording. While the page watches a real cluster live, it cannot open other runs.

use crate::command::Command;
use crate::texts;
use raft_narration::i18n::Text;

/// The facts about the origin of a run that decide which commands are possible.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RealFacts {
    /// `true` if the run began as the replay of a real cluster.
    pub replays: bool,
    /// `true` if the page watches the real cluster live.
    pub live: bool,
}

/// What a command needs. Not every run of a real cluster provides it.
#[derive(Clone, Copy, Debug)]
pub(super) enum Requirement {
    Nothing,
    Recording,
    Seed,
    OtherRuns,
    /// A cluster that was simulated from its start.
    Simulation,
}

impl RealFacts {
    /// Returns the reason why the command is impossible in this run, or `None` if it is possible.
    pub fn refusal(self, command: Command) -> Option<Text> {
        if self == Self::default() {
            return None;
        }
        self.reason(command)
    }

    fn reason(self, command: Command) -> Option<Text> {
        match command.entry().requirement {
            Requirement::Recording if self.live => Some(texts::NO_RECORDING),
            Requirement::Recording if self.replays => Some(texts::SHARE_THE_FILE),
            Requirement::Seed | Requirement::OtherRuns if self.live => Some(texts::NO_OTHER_RUNS),
            Requirement::Seed if self.replays => Some(texts::NO_SEED),
            Requirement::Simulation => Some(texts::ONLY_SIMULATED),
            Requirement::Nothing | Requirement::Recording | Requirement::Seed | Requirement::OtherRuns => {
                None
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Allowed, Facts};
    use crate::scenes::Scene;

    #[test]
    fn page_watching_a_real_cluster_cannot_share_links_or_open_other_runs() {
        let facts = Facts {
            nodes: 3,
            real: RealFacts {
                replays: true,
                live: true,
            },
            ..Facts::default()
        };
        let text = |command: Command| command.refusal(&facts).unwrap_or_default();
        assert!(text(Command::CopyLink).contains("raftarium incident save"));
        for command in [Command::Reset, Command::Cards, Command::Scene(Scene::StopLeader)] {
            assert_eq!(text(command), texts::NO_OTHER_RUNS.now(), "{command:?}");
        }
        for command in [
            Command::Partition,
            Command::Compare,
            Command::SavePng,
            Command::Why,
        ] {
            assert_eq!(command.refusal(&facts), None, "{command:?}");
        }
    }

    #[test]
    fn incident_replay_cannot_be_saved_but_other_runs_can_be_opened() {
        let facts = Facts {
            nodes: 3,
            allowed: Allowed::in_replay(),
            real: RealFacts {
                replays: true,
                live: false,
            },
            ..Facts::default()
        };
        for command in [
            Command::KeepWriting,
            Command::Save,
            Command::Reset,
            Command::SpreadTimers,
        ] {
            assert!(command.refusal(&facts).is_some(), "{command:?}");
        }
        for command in [Command::Cards, Command::Scene(Scene::StopLeader), Command::Stop] {
            assert_eq!(command.refusal(&facts), None, "{command:?}");
        }
    }
}
