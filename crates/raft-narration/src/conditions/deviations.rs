//! How a Raft differs from the paper's.

use crate::conditions::edit_action;
use crate::conditions::variant::Variant;
use raft_sim::edits::Expression;
use raft_sim::given::Table;
use raft_sim::mutants::{Mutant, off_in};
use raft_sim::{Cluster, Rules, Run, Settings};

/// Whatever starts, judges or shows a run takes this whole, so that it cannot forget one kind.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Deviations {
    /// The switches that are off, in the core or in its host.
    pub switches: Vec<&'static Mutant>,
    /// The rules that are rewritten.
    pub edits: Vec<Expression>,
}

impl Deviations {
    pub fn of(cluster: &Cluster) -> Self {
        Self {
            switches: off_in(cluster.settings()).collect(),
            edits: cluster.edits().cloned().collect(),
        }
    }

    /// Returns `true` for the paper's Raft.
    pub const fn is_empty(&self) -> bool {
        self.switches.is_empty() && self.edits.is_empty()
    }

    /// Returns `true` if a switch can overrule what the rules of figure 2 decide. Those of the host cannot.
    pub(crate) fn has_switch_of_core(&self) -> bool {
        let mut settings = Settings::plain();
        self.switches
            .iter()
            .for_each(|switch| switch.switch_off(&mut settings));
        settings.rules != Rules::ALL
    }

    /// Returns these settings with the switches on again.
    pub fn without_switches(&self, mut settings: Settings) -> Settings {
        self.switches
            .iter()
            .for_each(|switch| switch.switch_on(&mut settings));
        settings
    }

    /// Starts a run from these logs, with these deviations. A switch for an extension overrules `variant`.
    pub fn start_at(&self, table: &Table, variant: Variant) -> Run {
        let model = table.start();
        let mut settings = model.cluster().settings().clone();
        self.switches
            .iter()
            .for_each(|switch| switch.switch_off(&mut settings));
        let variant = variant.or_needed_by(&settings);
        let Ok(mut run) = variant.start(settings, model.cluster().seed(), Some(table.action())) else {
            return model;
        };
        for edit in &self.edits {
            drop(run.act(edit_action(edit)));
        }
        run
    }
}
