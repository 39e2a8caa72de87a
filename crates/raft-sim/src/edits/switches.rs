//! Searches for a short run in which switched-off rules do harm.

use super::search::EditSearch;
use super::variant::Variant;
use crate::Recording;
use crate::mutants::Mutant;

/// The search of [`EditSearch`], with switches off in place of edits. It looks only for unsafe runs, which
/// [`Harm::of`](super::Harm::of) judges. Switches of what figure 2 lacks, such as snapshots, make no difference in it.
#[non_exhaustive]
pub struct SwitchSearch(EditSearch);

impl SwitchSearch {
    /// The usual budget. It is small, because most switches do no harm in a plain cluster.
    pub const EVENTS: u64 = 300_000;

    /// Prepares a search of about `budget` events. Each `seed` gives other runs.
    #[must_use]
    pub fn new(switches: &[&'static Mutant], seed: u64, budget: u64) -> Self {
        Self(EditSearch::of(
            Variant::SwitchesOff(switches.to_vec()),
            seed,
            budget,
            false,
        ))
    }

    /// Plays one run. Returns `false` if the search is over.
    pub fn step(&mut self) -> bool {
        self.0.step()
    }

    /// The smallest harmful run so far. It ends at the harm.
    #[must_use]
    pub fn recording(&self) -> Option<&Recording> {
        self.0.best().map(|failure| &failure.recording)
    }

    /// The number of actions that this run had before it was shrunk.
    #[must_use]
    pub fn actions_before(&self) -> Option<usize> {
        self.0.best().map(|failure| failure.actions_before)
    }

    /// The number of runs tried, without those that only shrink a find.
    #[must_use]
    pub const fn runs(&self) -> u64 {
        self.0.runs()
    }

    /// The number of events simulated.
    #[must_use]
    pub const fn events(&self) -> u64 {
        self.0.events()
    }
}
