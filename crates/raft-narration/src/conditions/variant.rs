//! Which Raft a run has: that of figure 2 only, or the core with its extensions.

use raft_sim::mutants::{Mutant, off_in};
use raft_sim::{Action, Cluster, Run, Settings, SettingsError, Stamped};

/// It is fixed for a run. Whatever builds a run from the settings of another one must take this along.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Variant {
    #[default]
    WithExtensions,
    Figure2Only,
}

impl Variant {
    pub const ALL: [Self; 2] = [Self::WithExtensions, Self::Figure2Only];

    pub const fn of(cluster: &Cluster) -> Self {
        if cluster.is_figure_2_only() {
            Self::Figure2Only
        } else {
            Self::WithExtensions
        }
    }

    /// The value of `raft` in an address.
    pub const fn name(self) -> &'static str {
        match self {
            Self::WithExtensions => "extensions",
            Self::Figure2Only => "figure-2",
        }
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|variant| variant.name() == name)
    }

    /// Returns this variant, unless the settings are about something that only the extensions have.
    pub fn or_needed_by(self, settings: &Settings) -> Self {
        if settings.reads.lease || off_in(settings).any(Mutant::needs_extensions) {
            Self::WithExtensions
        } else {
            self
        }
    }

    /// Starts a run. Figure 2 turns pre-vote, check-quorum and leases off. `logs` is the action that gives the nodes their logs.
    pub fn start(self, settings: Settings, seed: u64, logs: Option<Action>) -> Result<Run, SettingsError> {
        match self {
            Self::WithExtensions => self.start_with_exact(settings, seed, logs),
            Self::Figure2Only => self.start_with_exact(settings.for_figure_2(), seed, logs),
        }
    }

    /// Like [`Self::start`], but keeps a pre-vote or check-quorum that the user has turned on.
    pub fn start_with_exact(
        self,
        settings: Settings,
        seed: u64,
        logs: Option<Action>,
    ) -> Result<Run, SettingsError> {
        let mut run = Run::new(settings, seed)?;
        let choice = (self == Self::Figure2Only).then_some(Action::Figure2Only);
        for action in logs.into_iter().chain(choice) {
            drop(run.act(action));
        }
        Ok(run)
    }
}

/// Leaves out the choice of figure 2. A recording stores it as an action, but nobody has done it in the run.
pub fn without_choice(actions: &[Stamped]) -> impl Iterator<Item = &Stamped> {
    actions.iter().filter(|done| done.action != Action::Figure2Only)
}
