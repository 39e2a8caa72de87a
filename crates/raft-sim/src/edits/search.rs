//! Searches for a short run in which edited rules do harm.
//!
//! A run in which no edited rule decides differently is one of the paper's Raft, and harmless. So the search returns to
//! the moments at which one did, and continues from there in other ways.

use super::generate::{continue_at_random, empty_script, up_to_departure};
use super::harm::Finding;
use super::script::{Failure, Script, Trial};
use super::shrink::{Shrinker, cost};
use crate::explore::generate::Rng;
use raft::edits::Expression;

const FAULTS_PER_RUN_MAX: u64 = 10;
const FAULTS_AFTER_DEPARTURE_MAX: u64 = 4;
const CONTINUATIONS_PER_DEPARTURE: u32 = 4;
/// Longer beginnings are not continued: their runs would be too long to show.
const BEGINNING_STEPS_MAX: usize = 30;
/// A run looks stuck after this many election timeouts without a commit. [`Finding::of`] then waits much longer.
const STUCK_TIMEOUTS: u64 = 15;
/// The number of finds of which the smallest is kept.
const FINDS: u32 = 8;
/// Fewer, because each attempt to shrink such a run has to wait for it.
const STUCK_FINDS: u32 = 3;
/// Further finds get a fraction of the budget, because somebody waits for the verdict.
const BUDGET_SHARE_AFTER_FIND: u64 = 7;
/// A run with more actions is only shown if the budget yields no other.
const ACTIONS_MAX: usize = 12;

/// A search in small steps. Its result depends only on its arguments.
pub struct EditSearch {
    edits: Vec<Expression>,
    rng: Rng,
    events: u64,
    budget: u64,
    /// The number of events at which the search ends: the budget, or less after a find.
    limit: u64,
    runs: u64,
    departing_runs: u64,
    /// The steps up to a departure, and how often they are still to be continued.
    beginning: Option<(Script, u32)>,
    shrinker: Option<Shrinker>,
    unsafe_finds: u32,
    stuck_finds: u32,
    best: Option<(Failure, Finding)>,
}

impl EditSearch {
    /// The usual budget, which is enough for some thousand runs.
    pub const EVENTS: u64 = 1_000_000;

    /// Prepares a search of about `budget` events. Each `seed` gives other runs.
    #[must_use]
    pub fn new(edits: &[Expression], seed: u64, budget: u64) -> Self {
        Self {
            edits: edits.to_vec(),
            rng: Rng::new(seed),
            events: 0,
            budget,
            limit: budget,
            runs: 0,
            departing_runs: 0,
            beginning: None,
            shrinker: None,
            unsafe_finds: 0,
            stuck_finds: 0,
            best: None,
        }
    }

    /// Plays one run. Returns `false` if the search is over.
    pub fn step(&mut self) -> bool {
        if let Some(shrinker) = self.shrinker.take() {
            self.shrink(shrinker);
        } else if self.events < self.limit {
            self.try_new_run();
        }
        self.shrinker.is_some() || self.events < self.limit
    }

    fn try_new_run(&mut self) {
        let beginning = self.beginning.take();
        let (script, faults_max) = match &beginning {
            Some((script, _)) => (script.clone(), FAULTS_AFTER_DEPARTURE_MAX),
            None => (empty_script(&mut self.rng), FAULTS_PER_RUN_MAX),
        };
        let Some(mut trial) = Trial::of(&self.edits, &script) else {
            self.limit = 0;
            return;
        };
        continue_at_random(&mut trial, &mut self.rng, faults_max);
        self.beginning = match beginning {
            Some((script, left)) => (left > 1).then(|| (script, left - 1)),
            None => up_to_departure(&trial, &mut self.rng)
                .filter(|script| script.steps.len() <= BEGINNING_STEPS_MAX)
                .map(|script| (script, CONTINUATIONS_PER_DEPARTURE)),
        };
        // Rules that get stuck may also be unsafe, which weighs more. So such a find does not end the search.
        let wants_stuck = self.unsafe_finds == 0 && self.stuck_finds < STUCK_FINDS;
        let failure = self.finish(&mut trial, wants_stuck);
        self.shrinker = failure
            .filter(|failure| self.may_beat_best(failure))
            .map(Shrinker::new);
        self.runs += 1;
        self.departing_runs += u64::from(trial.judge.last_departure.is_some());
    }

    /// Shrinking takes most of the time after the first find, and hardly changes the harm or the number of nodes.
    fn may_beat_best(&self, failure: &Failure) -> bool {
        let kind = |failure: &Failure| (failure.harm.rank(), failure.script.nodes);
        (self.best.as_ref()).is_none_or(|(best, _)| best.actions > ACTIONS_MAX || kind(failure) <= kind(best))
    }

    fn finish(&mut self, trial: &mut Trial, wants_stuck: bool) -> Option<Failure> {
        let failure = trial.finish(wants_stuck.then_some(STUCK_TIMEOUTS));
        // Setting a cluster up takes about as long as twenty events.
        self.events += trial.cluster.events() + 20;
        failure.filter(|_| trial.judge.last_departure.is_some())
    }

    fn shrink(&mut self, mut shrinker: Shrinker) {
        let Some(script) = shrinker.propose() else {
            return self.keep(shrinker.best);
        };
        let wants_stuck = !shrinker.best.harm.is_unsafe();
        let outcome =
            Trial::of(&self.edits, &script).and_then(|mut trial| self.finish(&mut trial, wants_stuck));
        shrinker.take(outcome);
        self.shrinker = Some(shrinker);
    }

    fn keep(&mut self, failure: Failure) {
        let Some(finding) = Finding::of(&failure.recording) else {
            return;
        };
        let is_unsafe = finding.harm.is_unsafe();
        self.unsafe_finds += u32::from(is_unsafe);
        self.stuck_finds += u32::from(!is_unsafe);
        let weight = |failure: &Failure| {
            (
                !failure.harm.is_unsafe(),
                failure.actions > ACTIONS_MAX,
                cost(failure),
            )
        };
        if self
            .best
            .as_ref()
            .is_none_or(|(best, _)| weight(&failure) < weight(best))
        {
            self.best = Some((failure, finding));
        }
        if self
            .finding()
            .is_some_and(|best| best.harm.is_unsafe() && best.actions() <= ACTIONS_MAX)
        {
            let more = if self.unsafe_finds < FINDS {
                self.budget / BUDGET_SHARE_AFTER_FIND
            } else {
                0
            };
            self.limit = self.limit.min(self.events + more);
        }
    }

    /// The smallest harmful run so far. One that is unsafe comes before one that is stuck.
    #[must_use]
    pub fn finding(&self) -> Option<&Finding> {
        self.best.as_ref().map(|(_, finding)| finding)
    }

    /// The number of runs tried, without those that only shrink a find.
    #[must_use]
    pub const fn runs(&self) -> u64 {
        self.runs
    }

    /// The number of those runs in which an edited rule has decided differently from the paper's.
    #[must_use]
    pub const fn departing_runs(&self) -> u64 {
        self.departing_runs
    }

    /// The number of events simulated.
    #[must_use]
    pub const fn events(&self) -> u64 {
        self.events
    }

    /// How much of the search is done, from 0 to 100. It may jump ahead after a find.
    #[must_use]
    pub fn percent(&self) -> u64 {
        (self.events.saturating_mul(100) / self.limit.max(1)).min(100)
    }
}
