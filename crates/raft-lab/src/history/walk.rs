//! Search for the first difference between two runs. The runs can be two branches, or a run in which a rule of
//! Raft is switched off and the same run with correct Raft.
//!
//! Only news counts, since another setting shifts timers and messages long before it matters. If a run breaks a rule
//! of the paper, every record counts: the first one that differs is the decision of that rule.

use crate::history::branches::{divergence, start_alike};
use raft_narration::conditions::deviations::Deviations;
use raft_narration::conditions::rule::Rule;
use raft_sim::{
    Action, Event, EventId, EventKind, Instant, Micros, Record, Recording, ReplayError, Role, Run, Stamp,
};

/// Outages whose lengths differ by less are the same news.
const OUTAGE_DIFFERENCE_MIN: Micros = Micros::from_millis(50);

/// A search in progress. Before `next`, the runs have no difference.
#[derive(Debug)]
pub struct DifferenceSearch {
    sides: [Run; 2],
    next: [EventId; 2],
    until: Instant,
    /// The time of each run's first leader, once it is known. A run that was only opened has no timeline yet.
    elected_at: [Option<Instant>; 2],
    counts_every_record: bool,
    have_same_start: bool,
}

/// Progress of a search.
#[derive(Debug)]
pub enum SearchProgress {
    /// There are more records to compare.
    NotYet(Box<DifferenceSearch>),
    /// No difference was found. A shorter run is continued up to the end of the longer one for the
    /// comparison.
    Identical,
    Differs(Box<Difference>),
}

/// First difference: the next record of each run after their common part.
#[derive(Clone, Debug, PartialEq)]
pub struct Difference {
    /// One record for each run, or `None` if it has no more news.
    pub sides: [Option<Record>; 2],
    /// `true` if the runs have the very same records before it.
    pub follows_same_records: bool,
}

impl Difference {
    /// Returns the time of the earlier record.
    pub fn at(&self) -> Instant {
        self.first_side().map_or(Instant::ZERO, |(_, record)| record.at)
    }

    /// Returns the earlier record, with the index of its run.
    pub(crate) fn first_side(&self) -> Option<(usize, &Record)> {
        let sides = self.sides.iter().enumerate();
        sides
            .filter_map(|(side, record)| Some((side, record.as_ref()?)))
            .min_by_key(|(_, record)| record.at)
    }
}

impl DifferenceSearch {
    /// Starts comparing two runs, which may have different settings and seeds. Skips the part that is known
    /// to be equal.
    pub fn new(first: &Run, second: &Run) -> Self {
        let until = first.end().max(second.end());
        let shared = match divergence(first, second) {
            Some(divergence) => divergence.at,
            None if start_alike(first, second) => Stamp { at: until, after: 0 },
            None => Stamp::default(),
        };
        Self::along([first.course_before(shared), second.course_before(shared)], until)
    }

    /// Starts comparing two recordings from their beginnings.
    pub fn of(first: &Recording, second: &Recording) -> Result<Self, ReplayError> {
        let until = first.end.at.max(second.end.at);
        Ok(Self::along([Run::open(first)?, Run::open(second)?], until))
    }

    fn along(sides: [Run; 2], until: Instant) -> Self {
        let [first, second] = &sides;
        let end = |run: &Run| run.cluster().journal().end();
        // Start after the records that both runs have already written. These records are equal, because
        // neither run has reached the first difference. Runs with different settings or seeds have written
        // only their startup events, which are not compared.
        let next = [end(first).max(end(second)); 2];
        let deviates = |run: &Run| !Deviations::of(run.cluster()).is_empty();
        let first_leader = |run: &Run| run.timeline().reigns.first().map(|reign| reign.from);
        let skipped_until = first.position().at.max(second.position().at);
        let skipped = sides
            .iter()
            .filter_map(first_leader)
            .find(|at| *at <= skipped_until);
        Self {
            elected_at: [skipped; 2],
            counts_every_record: deviates(first) || deviates(second),
            have_same_start: start_alike(first, second),
            sides,
            next,
            until,
        }
    }

    /// Compares up to `records_max` records of each run.
    pub fn step(mut self, records_max: u64) -> SearchProgress {
        for _ in 0..records_max {
            let sides = [0, 1].map(|side| record(&mut self.sides[side], self.next[side], self.until));
            for (elected_at, record) in self.elected_at.iter_mut().zip(&sides) {
                *elected_at = elected_at.or(record.as_ref().and_then(time_of_election));
            }
            let is_skipped =
                [0, 1].map(|side| sides[side].as_ref().is_some_and(|own| !self.counts(side, own)));
            let is_passed = match &sides {
                [None, None] => return SearchProgress::Identical,
                _ if is_skipped.contains(&true) => is_skipped,
                [Some(a), Some(b)] if self.are_alike(a, b) => [true; 2],
                _ => {
                    let has_action = |side: &Record| matches!(side.what, EventKind::Acted(_));
                    let is_fork = self.have_same_start && sides.iter().flatten().any(has_action);
                    return SearchProgress::Differs(Box::new(Difference {
                        sides,
                        follows_same_records: self.counts_every_record || is_fork,
                    }));
                }
            };
            for (next, is_passed) in self.next.iter_mut().zip(is_passed) {
                next.0 += u64::from(is_passed);
            }
        }
        SearchProgress::NotYet(Box::new(self))
    }

    fn counts(&self, side: usize, record: &Record) -> bool {
        let is_news = match &record.what {
            // These are the settings that tell the runs apart.
            EventKind::Acted(action) if Rule::switched_by(action).is_some() => false,
            EventKind::Acted(Action::Configure { .. } | Action::Figure2Only) => self.have_same_start,
            EventKind::Node(Event::RoleChanged { from, to, .. }) => {
                *from == Role::Leader || matches!(to, Role::Candidate | Role::Leader)
            }
            EventKind::Answered { submission, .. } => !self.sides[side].cluster().is_routine(*submission),
            // The wait for the first leader is no outage.
            EventKind::WritesStalled { since } | EventKind::WritesResumed { since } => {
                self.elected_at[side].is_some_and(|at| at <= *since)
            }
            EventKind::Acted(_) | EventKind::Broken(_) | EventKind::ReadAnswered { .. } => true,
            _ => false,
        };
        is_news || self.counts_every_record
    }

    /// The same news may come a little earlier or later, and at another index.
    fn are_alike(&self, a: &Record, b: &Record) -> bool {
        use EventKind::{Acted, Answered, Node, ReadAnswered, WritesResumed, WritesStalled};
        if self.counts_every_record {
            return same(a, b);
        }
        let is_alike = match (&a.what, &b.what) {
            (
                Node(Event::RoleChanged { to, term, .. }),
                Node(Event::RoleChanged {
                    to: role,
                    term: other,
                    ..
                }),
            ) => to == role && term == other,
            (Answered { answer, .. }, Answered { answer: other, .. })
            | (ReadAnswered { answer, .. }, ReadAnswered { answer: other, .. }) => answer == other,
            (WritesStalled { .. }, WritesStalled { .. }) => true,
            (WritesResumed { since }, WritesResumed { since: other }) => {
                a.at.since(*since).0.abs_diff(b.at.since(*other).0) < OUTAGE_DIFFERENCE_MIN.0
            }
            (Acted(_), _) => a.what == b.what && a.at == b.at,
            _ => a.what == b.what,
        };
        is_alike && a.node == b.node
    }
}

/// Plays the run until it has written the record with this id. Returns `None` if there is no such record up
/// to `until`.
fn record(run: &mut Run, event: EventId, until: Instant) -> Option<Record> {
    while run.cluster().journal().end() <= event {
        let before = run.position();
        if before.at > until || (!run.step_event() && run.position() == before) {
            return None;
        }
    }
    run.cluster()
        .journal()
        .get(event)
        .filter(|record| record.at <= until)
        .cloned()
}

fn time_of_election(record: &Record) -> Option<Instant> {
    matches!(
        record.what,
        EventKind::Node(Event::RoleChanged { to: Role::Leader, .. })
    )
    .then_some(record.at)
}

fn same(a: &Record, b: &Record) -> bool {
    (a.at, a.node) == (b.at, b.node) && a.what == b.what && a.causes.as_slice() == b.causes.as_slice()
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{NodeId, Settings};

    const STOP: Action = Action::Stop { node: NodeId(2) };

    fn run(seed: u64) -> Run {
        let mut run = Run::new(Settings::plain(), seed).unwrap();
        run.advance_to(Instant(2_000_000));
        run
    }

    fn walk(mut walk: DifferenceSearch, slice: u64) -> Option<Difference> {
        loop {
            walk = match walk.step(slice) {
                SearchProgress::NotYet(walk) => *walk,
                SearchProgress::Identical => return None,
                SearchProgress::Differs(difference) => return Some(*difference),
            };
        }
    }

    #[test]
    fn first_difference_of_another_setting_is_news_after_the_fault() {
        let [first, second] = [true, false].map(|check_quorum| {
            let mut run = Run::new(
                Settings {
                    check_quorum,
                    ..Settings::plain()
                },
                7,
            )
            .unwrap();
            run.advance_to(Instant(2_000_000));
            let groups = vec![Vec::from_iter(run.cluster().leader())];
            run.act(Action::Partition { groups }).unwrap();
            run.advance_to(Instant(4_000_000));
            run
        });
        assert!(divergence(&first, &second).is_none());
        let difference = walk(DifferenceSearch::new(&first, &second), 50).unwrap();
        assert!(difference.at() > Instant(2_000_000), "{difference:?}");
        let (_, record) = difference.first_side().unwrap();
        assert!(matches!(record.what, EventKind::Node(Event::RoleChanged { .. })));
    }

    #[test]
    fn first_difference_of_a_new_branch_is_the_action_that_started_it() {
        let old = run(7);
        let mut new = old.thinned(4);
        new.seek(Instant(700_000));
        let at = new.position();
        new.act(STOP).unwrap();
        new.advance_to(Instant(1_500_000));
        for slice in [1, 50, u64::MAX] {
            let difference = walk(DifferenceSearch::new(&new, &old), slice).unwrap();
            let [first, second] = &difference.sides;
            let first = first.as_ref().unwrap();
            assert_eq!((first.at, &first.what), (at.at, &EventKind::Acted(STOP)));
            assert_eq!(*second, None, "the old run has no more news");
            assert_eq!(difference.at(), at.at);
            assert_eq!(difference.first_side().unwrap().0, 0);
        }
    }

    /// A search from the beginning of both recordings finds the same difference as a search that starts at
    /// the first different action.
    #[test]
    fn recordings_have_the_same_first_difference_as_their_runs() {
        let old = run(7);
        let mut new = old.clone();
        new.seek(Instant(700_000));
        new.act(STOP).unwrap();
        let recorded = DifferenceSearch::of(&new.recording(), &old.recording()).unwrap();
        assert_eq!(walk(recorded, 10), walk(DifferenceSearch::new(&new, &old), 10));
    }

    /// After a reload, only the current branch has been played. The later start has a checkpoint before it.
    #[test]
    fn outage_before_the_fork_is_no_difference_to_a_run_that_was_only_opened() {
        for start_ms in [1_000, 9_000] {
            let after = |millis: u64| Instant((start_ms + millis) * 1_000);
            let mut old = Run::new(Settings::plain().for_traffic(), 7).unwrap();
            old.advance_to(after(0));
            old.act(raft_narration::conditions::START_WRITING).unwrap();
            let node = old.cluster().leader().unwrap();
            let settings = raft_narration::topology::disks::SLOW;
            old.act(Action::SetDisk { node, settings }).unwrap();
            old.advance_to(after(3_000));
            let mut new = old.clone();
            new.seek(after(700));
            let to = NodeId(node.0 % 5 + 1);
            new.act(Action::Transfer { node, to }).unwrap();
            new.advance_to(after(3_000));
            let opened = Run::open(&old.recording()).unwrap();
            let difference = walk(DifferenceSearch::new(&new, &opened), 1_000).unwrap();
            assert_eq!(difference.at(), after(700));
            assert_eq!(Some(difference), walk(DifferenceSearch::new(&new, &old), 1_000));
        }
    }

    #[test]
    fn action_without_an_effect_counts_as_a_difference_between_runs() {
        let old = run(7);
        let mut new = old.clone();
        new.seek(Instant(700_000));
        new.act(Action::MendAll).unwrap();
        let difference = walk(DifferenceSearch::new(&old, &new), 10).unwrap();
        assert_eq!(difference.first_side().unwrap().0, 1);
    }

    #[test]
    fn run_does_not_differ_from_itself_or_its_continuation() {
        let old = run(7);
        let mut longer = old.clone();
        longer.advance_to(Instant(3_000_000));
        assert_eq!(walk(DifferenceSearch::new(&old, &longer), 1_000), None);
        assert_eq!(walk(DifferenceSearch::new(&old, &old), 1_000), None);
    }

    #[test]
    fn disabled_rule_without_effect_causes_no_difference_but_a_new_seed_does() {
        let difference = walk(DifferenceSearch::new(&run(7), &run(8)), 1_000).unwrap();
        assert!(difference.sides.iter().all(Option::is_some));
        let mut mutant = run(7).recording();
        mutant.settings.rules.vote_checks_log = false;
        // In the first election, all logs are equally long, so disabling the rule has no effect.
        let walked = walk(DifferenceSearch::of(&run(7).recording(), &mutant).unwrap(), 1_000);
        assert_eq!(walked, None);
    }
}
