//! Searches for a short run in which edited rules do harm.
//!
//! Most runs start from a situation that earlier ones have rarely reached. A run in which no edited rule decides
//! differently is one of the paper's Raft, and harmless, so the moments at which one did are preferred.

use super::archive::{Archive, RUNS_PER_BEGINNING};
use super::generate::{continue_at_random, empty_script, end, node_count};
use super::harm::Finding;
use super::shrink::{Shrinker, cost};
use super::trial::{Failure, Trial};
use super::variant::Variant;
use crate::explore::generate::Rng;
use raft::edits::Expression;

const FAULTS_PER_RUN_MAX: u64 = 10;
const FAULTS_PER_CONTINUATION_MAX: u64 = 4;
/// Setting a cluster up, or copying one, takes about as long as this many events.
const SETUP_EVENTS: u64 = 20;
/// A run looks stuck after this many election timeouts without a commit. [`Finding::of`] then waits much longer.
const STUCK_TIMEOUTS: u64 = 15;
/// The number of finds of which the smallest is kept.
const FINDS: u32 = 6;
/// Shrinking costs more than finding. So only the smallest of this many finds, or of those in this many events, is shrunk.
const BATCH_FINDS: usize = 12;
const BATCH_EVENTS: u64 = 20_000;
/// Fewer, because each attempt to shrink such a run has to wait for it.
const STUCK_FINDS: u32 = 3;
const STUCK_BUDGET_SHARE: u64 = 4;
/// Further finds get a fraction of the budget, because somebody waits for the verdict.
const BUDGET_SHARE_AFTER_FIND: u64 = 7;
/// A run with more actions is only shown if the budget yields no other.
const ACTIONS_MAX: usize = 12;

/// A search in small steps. Its result depends only on its arguments.
pub struct EditSearch {
    variant: Variant,
    wants_stuck: bool,
    rng: Rng,
    events: u64,
    budget: u64,
    /// The number of events at which the search ends: the budget, or less after a find.
    limit: u64,
    runs: u64,
    departing_runs: u64,
    archive: Archive,
    /// The start of the next runs, the number of faults that each adds at most, and how many runs are left.
    beginning: Option<(Trial, u64, u64)>,
    /// Unsafe runs that are not shrunk yet.
    batch: Vec<Failure>,
    batch_ends_at: u64,
    shrinker: Option<Shrinker>,
    unsafe_finds: u32,
    stuck_finds: u32,
    stuck_events: u64,
    best: Option<Failure>,
    /// The judgement of `best`, if rules are edited.
    finding: Option<Finding>,
}

/// A run that is longer than figure 8, with its four terms and one write, is worth a longer search for a better one.
const fn is_long(failure: &Failure) -> bool {
    failure.terms + failure.writes > 5
}

impl EditSearch {
    /// The usual budget, which is enough for some thousand runs.
    pub const EVENTS: u64 = 1_000_000;
    /// The budget of each [round](Self::round) after the first.
    pub const LATER_ROUND_EVENTS: u64 = 2_000_000;

    /// Prepares a search of about `budget` events. Each `seed` gives other runs.
    #[must_use]
    pub fn new(edits: &[Expression], seed: u64, budget: u64) -> Self {
        Self::of(Variant::Edits(edits.to_vec()), seed, budget, true)
    }

    /// Prepares one round of a longer search. Round 0 is the usual search, and gives the first verdict. Later rounds
    /// try other runs, for longer, and look only for unsafe ones. Rounds are independent, so they can run in parallel.
    #[must_use]
    pub fn round(edits: &[Expression], round: u32) -> Self {
        let is_first = round == 0;
        let budget = if is_first {
            Self::EVENTS
        } else {
            Self::LATER_ROUND_EVENTS
        };
        Self::of(Variant::Edits(edits.to_vec()), round.into(), budget, is_first)
    }

    pub(super) fn of(variant: Variant, seed: u64, budget: u64, wants_stuck: bool) -> Self {
        Self {
            variant,
            wants_stuck,
            rng: Rng::new(seed),
            events: 0,
            budget,
            limit: budget,
            runs: 0,
            departing_runs: 0,
            archive: Archive::default(),
            beginning: None,
            batch: Vec::new(),
            batch_ends_at: u64::MAX,
            shrinker: None,
            unsafe_finds: 0,
            stuck_finds: 0,
            stuck_events: 0,
            best: None,
            finding: None,
        }
    }

    /// Plays one run. Returns `false` if the search is over.
    pub fn step(&mut self) -> bool {
        if let Some(shrinker) = self.shrinker.take() {
            self.shrink(shrinker);
        } else if self.batch.len() >= BATCH_FINDS || self.events >= self.batch_ends_at.min(self.limit) {
            self.shrinker = self.batch.drain(..).min_by_key(cost).map(Shrinker::new);
            self.batch_ends_at = u64::MAX;
        } else {
            self.try_new_run();
        }
        self.shrinker.is_some() || !self.batch.is_empty() || self.events < self.limit
    }

    fn next_beginning(&mut self) -> Option<(Trial, u64, u64)> {
        let good_enough = self.best.as_ref().filter(|best| best.harm.rank() == 0);
        let nodes = node_count(&mut self.rng).min(good_enough.map_or(u32::MAX, |best| best.script.nodes));
        let is_fresh = self.rng.one_in(4);
        let known = (!is_fresh)
            .then(|| self.archive.draw(&mut self.rng, nodes))
            .flatten();
        let (mut trial, faults_max) = match known {
            Some(script) => (Trial::of(&self.variant, script)?, FAULTS_PER_CONTINUATION_MAX),
            None => (
                Trial::of(&self.variant, &empty_script(&mut self.rng, nodes))?,
                FAULTS_PER_RUN_MAX,
            ),
        };
        self.events += trial.cluster.events() + SETUP_EVENTS;
        trial.moments.clear();
        Some((trial, faults_max, RUNS_PER_BEGINNING))
    }

    fn try_new_run(&mut self) {
        let Some((mut trial, faults_max, left)) = self.beginning.take().or_else(|| self.next_beginning())
        else {
            self.limit = 0;
            return;
        };
        self.beginning = (left > 1).then(|| (trial.clone(), faults_max, left - 1));
        let events_before = trial.cluster.events();
        continue_at_random(&mut trial, &mut self.rng, faults_max);
        self.archive.add(&trial);
        // The end of a run seldom has its first departure, so it is mostly skipped if there was none yet.
        let failure = (self.may_do_harm(&trial) || self.rng.one_in(4)).then(|| {
            end(&mut trial, &mut self.rng);
            trial.finish(self.looks_for_stuck().then_some(STUCK_TIMEOUTS))
        });
        let failure = failure.flatten().filter(|_| self.may_do_harm(&trial));
        let is_stuck = failure.as_ref().is_some_and(|failure| !failure.harm.is_unsafe());
        self.count(&trial, events_before, is_stuck);
        if let Some(failure) = failure.filter(|failure| self.may_beat_best(failure)) {
            self.take_find(failure);
        }
        self.runs += 1;
        self.departing_runs += u64::from(trial.judge.last_departure.is_some());
    }

    fn take_find(&mut self, failure: Failure) {
        if failure.harm.is_unsafe() {
            self.batch.push(failure);
            self.batch_ends_at = self.batch_ends_at.min(self.events + BATCH_EVENTS);
        } else if self.keep(failure.clone()).is_some() {
            // Most runs that look stuck recover in the end, and are not worth shrinking.
            self.shrinker = Some(Shrinker::new(failure));
        }
    }

    /// Rules that get stuck may also be unsafe, which weighs more. So stuck runs get only a share of the events.
    const fn looks_for_stuck(&self) -> bool {
        self.wants_stuck
            && self.unsafe_finds == 0
            && self.batch.is_empty()
            && self.stuck_finds < STUCK_FINDS
            && self.stuck_events * STUCK_BUDGET_SHARE <= self.events
    }

    const fn count(&mut self, trial: &Trial, events_before: u64, is_stuck: bool) {
        let events = trial.cluster.events() - events_before + SETUP_EVENTS;
        self.events += events;
        if is_stuck {
            self.stuck_events += events;
        }
    }

    const fn may_do_harm(&self, trial: &Trial) -> bool {
        trial.judge.last_departure.is_some() || !self.variant.reports_departures()
    }

    /// Shrinking takes most of the time after the first find, and hardly changes the harm or the number of nodes.
    fn may_beat_best(&self, failure: &Failure) -> bool {
        let kind = |failure: &Failure| (failure.harm.rank(), failure.script.nodes);
        (self.best.as_ref()).is_none_or(|best| {
            best.actions > ACTIONS_MAX
                || kind(failure) <= kind(best) && failure.wins.len() <= best.wins.len() + 1
        })
    }

    fn shrink(&mut self, mut shrinker: Shrinker) {
        let Some((mut trial, events_before)) = shrinker.propose(&self.variant) else {
            return self.take_shrunk(shrinker.best);
        };
        let wants_stuck = !shrinker.best.harm.is_unsafe();
        let outcome = trial.finish(wants_stuck.then_some(STUCK_TIMEOUTS));
        self.count(&trial, events_before, wants_stuck);
        shrinker.take(outcome.filter(|_| self.may_do_harm(&trial)));
        self.shrinker = Some(shrinker);
    }

    /// Returns whether the run is the best so far, or `None` if a replay does not confirm its harm.
    fn keep(&mut self, failure: Failure) -> Option<bool> {
        let finding = match self.variant.reports_departures() {
            true => Some(Finding::of(&failure.recording)?),
            false => None,
        };
        let weight = |failure: &Failure| {
            (
                !failure.harm.is_unsafe(),
                failure.actions > ACTIONS_MAX,
                cost(failure),
            )
        };
        let is_best = (self.best.as_ref()).is_none_or(|best| weight(&failure) < weight(best));
        if is_best {
            (self.best, self.finding) = (Some(failure), finding);
        }
        Some(is_best)
    }

    fn take_shrunk(&mut self, failure: Failure) {
        let is_unsafe = failure.harm.is_unsafe();
        let Some(is_best) = self.keep(failure) else { return };
        if !is_unsafe {
            self.stuck_finds += 1;
            return;
        }
        self.unsafe_finds += 1;
        // The same beginnings would lead to the same find again.
        if !is_best {
            (self.archive, self.beginning) = (Archive::default(), None);
        }
        let more = self.budget / BUDGET_SHARE_AFTER_FIND;
        self.limit = match &self.best {
            Some(best) if best.actions > ACTIONS_MAX => self.budget,
            Some(best) if is_long(best) && is_best => self.budget.min(self.events + 2 * more),
            Some(best) if is_long(best) => self.limit,
            _ if self.unsafe_finds < FINDS => self.limit.min(self.events + more),
            _ => self.limit.min(self.events),
        };
    }

    /// The smallest harmful run so far. One that is unsafe comes before one that is stuck.
    #[must_use]
    pub fn finding(&self) -> Option<&Finding> {
        self.finding.as_ref()
    }

    pub(super) const fn best(&self) -> Option<&Failure> {
        self.best.as_ref()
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

    /// How much of the search is done, from 0 to 100. It may jump after a find.
    #[must_use]
    pub fn percent(&self) -> u64 {
        (self.events.saturating_mul(100) / self.limit.max(1)).min(100)
    }
}
