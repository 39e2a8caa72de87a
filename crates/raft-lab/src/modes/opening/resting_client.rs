//! The client of the bare address, which rests until the visitor's first fault.

use crate::modes::opening::writes::was_switched;
use raft_narration::conditions::{default_run, is_cut};
use raft_sim::{Action, Cluster, Run, Settings};

#[derive(Debug, Default)]
pub(crate) struct RestingClient {
    /// The seed and the settings of the opening's run, and of those that the visitor has begun from it.
    runs: Vec<(u64, Settings)>,
}

impl RestingClient {
    pub(super) fn of_opening() -> Self {
        let runs = vec![(default_run::SEED, default_run::settings())];
        Self { runs }
    }

    /// Sets whether the client rests in every branch that has this cluster's seed and settings.
    pub(crate) fn set(&mut self, cluster: &Cluster, rests: bool) {
        let start = (cluster.seed(), cluster.settings().clone());
        self.runs.retain(|other| *other != start);
        self.runs.extend(rests.then_some(start));
    }

    pub(crate) fn rests_in(&self, run: &Run) -> bool {
        let cluster = run.cluster();
        let mut runs = self.runs.iter();
        runs.any(|(seed, settings)| *seed == cluster.seed() && settings == cluster.settings())
            && !cluster.is_real()
            && cluster.given().is_none()
            && !was_switched(run)
    }
}

/// Returns `true` for a cut, or a fault of a member. A slow disk has its own command, which starts the client.
pub(crate) fn is_fault(action: &Action, cluster: &Cluster) -> bool {
    match *action {
        Action::Stop { node }
        | Action::ShutDown { node }
        | Action::Pause { node }
        | Action::Suspend { node }
        | Action::TearWrite { node }
        | Action::StallDisk { node }
        | Action::FailDisk { node }
        | Action::WipeDisk { node } => cluster.configuration().is_member(node),
        _ => is_cut(action),
    }
}
