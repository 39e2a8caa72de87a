//! Two lists of sentences: one with every event, and a shorter summary of the run (the story).
//!
//! Sentences are created once and then kept. The feed follows the journal when the run advances, when the
//! user goes back in time, and when another branch is opened.

use crate::i18n;
use crate::story::caption::{STAND_MIN, WRITES_UNTIL_CALM};
use crate::story::lines::{self, Fact, Lines, Repair, State, Unrest};
use raft_sim::story::{Description, Importance, describe_from};
use raft_sim::{Cluster, EventId, Index, Instant, Journal, Micros, NodeId, Record, Term};
use std::collections::VecDeque;
use std::rc::Rc;

/// The maximum number of lines to keep in the list of every event. Older lines are created again when the
/// user goes back in time.
const LINES_MAX: usize = 1_000;

/// A new leader or a second copy outranks other news for this long, which at reading pace is enough to read it.
const PRIORITY: Micros = Micros::from_millis(12);

/// A lost write is not explained again within this many lines.
const LOSS_KNOWN_LINES: usize = 6;

/// An event as a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    pub id: EventId,
    pub at: Instant,
    pub description: Description,
}

/// The story and, on request, a sentence for every event.
#[derive(Debug, Default)]
pub struct Feed {
    lines: VecDeque<Rc<Line>>,
    /// The next journal event to process.
    next: EventId,
    /// True if the feed also creates a sentence for every event. That takes longer than creating only the
    /// story.
    all_events: bool,
    story: Lines,
    /// The actions of the user, in every branch.
    by_user: Vec<Record>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct FeedView {
    /// The story, newest line first.
    pub story: Vec<Rc<lines::Line>>,
    /// Every event, newest first; empty while the story is shown.
    pub lines: Vec<Rc<Line>>,
    /// True if every event is shown.
    pub details: bool,
    /// True if there are older lines that the view does not contain.
    pub more: bool,
}

impl Feed {
    /// Creates a feed for every event, or only for the story.
    pub fn description(all_events: bool) -> Self {
        Self {
            all_events,
            ..Self::default()
        }
    }

    /// Returns a copy of the story alone, to follow a copy of the cluster into its future.
    pub fn fork(&self) -> Self {
        Self {
            story: self.story.fork(),
            by_user: self.by_user.clone(),
            ..Self::default()
        }
    }

    /// Drops all lines. The next update creates them again, for example in another language.
    pub fn clear(&mut self) {
        let by_user = std::mem::take(&mut self.by_user);
        *self = Self {
            by_user,
            ..Self::description(self.all_events)
        };
    }

    /// Notes that the user performed this action. The journal does not tell it from a scripted one.
    pub fn credit_user(&mut self, action: Option<&Record>) {
        self.by_user.extend(action.cloned());
    }

    /// Switches the list of all events on or off.
    pub fn list_every_event(&mut self, all_events: bool, journal: &Journal) {
        if std::mem::replace(&mut self.all_events, all_events) != all_events {
            self.lines.clear();
            self.next = EventId(0);
            if all_events {
                self.update_event_list(journal);
            }
        }
    }

    /// Processes the new records of the journal.
    pub fn follow(&mut self, cluster: &Cluster) {
        self.story.follow(cluster, &self.by_user);
        if self.all_events {
            self.update_event_list(cluster.journal());
        }
    }

    /// Updates the list of all events.
    fn update_event_list(&mut self, journal: &Journal) {
        let end = journal.end();
        while self.lines.back().is_some_and(|line| line.id >= end) {
            self.lines.pop_back();
        }
        self.next = self.next.min(end);
        // The user went back to a time before the first line, so start again where the journal begins.
        if self.lines.is_empty() && self.next > journal.start() {
            self.next = journal.start();
        }
        for record in journal.since(self.next.max(journal.start())) {
            let description = describe_from(journal, record, i18n::language());
            if description.importance > Importance::Noise {
                self.lines.push_back(Rc::new(Line {
                    id: record.id,
                    at: record.at,
                    description,
                }));
            }
        }
        self.next = end;
        while self.lines.len() > LINES_MAX {
            self.lines.pop_front();
        }
    }

    /// Returns the story, newest line first.
    pub fn story(&self) -> &[Rc<lines::Line>] {
        self.story.newest_first()
    }

    /// Returns the newest line that is not about routine writes, the end of a staging, or a loss that has been told.
    /// A second copy comes first, since nothing else explains why a log has a command twice.
    pub fn latest(&self) -> Option<&Rc<lines::Line>> {
        let is_news = |line: &lines::Line| match line.content.fact {
            Some(Fact::StagingEnds) => false,
            Some(Fact::NeverCommitted) => !self.has_told_loss(line),
            _ => !line.is_routine(),
        };
        let second_copy = self.with_priority(|fact| fact == Fact::AppliedOnce);
        second_copy.or_else(|| self.story().iter().find(|line| is_news(line)))
    }

    /// Returns the line of an election that has just been won.
    pub(super) fn new_leader(&self) -> Option<&Rc<lines::Line>> {
        self.with_priority(|fact| matches!(fact, Fact::Won(..)))
    }

    /// Returns a line that has just stated such a fact, unless an action or a violation has followed it.
    fn with_priority(&self, is_wanted: fn(Fact) -> bool) -> Option<&Rc<lines::Line>> {
        let is_recent = |line: &&Rc<lines::Line>| self.unrest().until.since(line.at) < PRIORITY;
        let recent = self.story().iter().take_while(is_recent);
        let mut ordinary = recent.take_while(|line| {
            let is_violation =
                line.content.state == State::Bad && line.content.fact != Some(Fact::NeverCommitted);
            line.has_causes && !is_violation || line.content.fact == Some(Fact::WritesBegin)
        });
        ordinary.find(|line| line.content.fact.is_some_and(is_wanted))
    }

    /// Returns the line of a leader that has stepped down for the winner of an `election`.
    pub(super) fn step_down_after(&self, election: &lines::Line, winner: NodeId) -> Option<&Rc<lines::Line>> {
        let mut later = self.story().iter().take_while(|line| line.id != election.id);
        later.find(|line| line.content.fact == Some(Fact::Succeeded(winner)))
    }

    pub(super) fn repeats_reason(&self, line: &lines::Line) -> bool {
        self.story.repeats_reason(line) || self.has_told_loss(line)
    }

    /// Returns `true` if a line is about a lost write, and so was an earlier one that stood long enough to be read.
    fn has_told_loss(&self, line: &lines::Line) -> bool {
        let Some(lost) = lost_write(line) else {
            return false;
        };
        let neighbours = self.story().windows(2).skip_while(|pair| pair[0].id != line.id);
        (neighbours.take(LOSS_KNOWN_LINES))
            .any(|pair| lost_write(&pair[1]) == Some(lost) && pair[0].at.since(pair[1].at) >= STAND_MIN)
    }

    /// Returns the number of routine writes since the line that [`Self::latest`] returns.
    pub(super) fn writes_since_news(&self) -> u32 {
        let writes = self.story().first().and_then(|line| line.writes.as_ref());
        writes.map_or(0, |writes| writes.count)
    }

    /// Returns `true` while a leader lowers `nextIndex` by one for each refusal.
    pub fn is_walking_back(&self) -> bool {
        let mut lines = self.story().iter().map(|line| &line.content);
        lines.any(|line| line.fact == Some(Fact::WalksBack) && line.state == State::InProgress)
    }

    pub(super) const fn unrest(&self) -> Unrest {
        self.story.unrest()
    }

    /// Returns the repairs of logs that are the latest news.
    pub fn repairs(&self) -> Vec<Repair> {
        let mut repairs = Vec::new();
        let mut writes = 0;
        for line in self.story() {
            match (&line.writes, line.content.fact) {
                (Some(routine), _) => writes += routine.count,
                (_, Some(Fact::Repaired(repair))) if writes < WRITES_UNTIL_CALM => repairs.push(repair),
                // These lines tell the same repair from another side.
                (_, Some(Fact::NeverCommitted | Fact::CaughtUp)) => {}
                _ => break,
            }
        }
        repairs
    }

    /// Returns `true` if a line is about a repair that has removed a write, and another line tells the loss of that write.
    fn repeats_loss(&self, line: &lines::Line) -> bool {
        let Some(Fact::Repaired(repair)) = line.content.fact else {
            return false;
        };
        self.story().iter().map(|other| &other.content).any(|other| {
            (other.fact, other.about.first_entry) == (Some(Fact::NeverCommitted), Some(repair.named))
                && (other.term).is_some_and(|term| (repair.first.term..=repair.last.term).contains(&term))
        })
    }

    /// Returns at most `max_lines` lines, newest first: the story, or all events if `details` is true.
    pub fn view(&self, details: bool, max_lines: usize) -> FeedView {
        if !details {
            // Only the latest routine writes have a row.
            let mut has_routine = false;
            let mut story = (self.story().iter())
                .filter(|line| !line.is_routine() || !std::mem::replace(&mut has_routine, true))
                .filter(|line| !self.repeats_loss(line));
            return FeedView {
                story: story.by_ref().take(max_lines).cloned().collect(),
                more: story.next().is_some(),
                ..FeedView::default()
            };
        }
        let mut events = self.lines.iter().rev();
        FeedView {
            lines: events.by_ref().take(max_lines).cloned().collect(),
            more: events.next().is_some(),
            details,
            ..FeedView::default()
        }
    }
}

/// Returns the entry of the write that a line calls lost or replaced.
fn lost_write(line: &lines::Line) -> Option<(Index, Term)> {
    let about = &line.content.about;
    match line.content.fact? {
        Fact::Repaired(repair) => Some((repair.named, about.copy_term?)),
        Fact::NeverCommitted => about.first_entry.zip(about.copy_term),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Observed, Run, Settings};

    fn all_events() -> Feed {
        Feed::description(true)
    }

    #[test]
    fn story_feed_lists_every_event_only_on_request() {
        let mut cluster = Cluster::new(Settings::plain(), 7).unwrap();
        cluster.run_until(Instant(1_000_000));
        let mut feed = Feed::default();
        feed.follow(&cluster);
        assert!(feed.lines.is_empty() && !feed.story().is_empty());
        feed.list_every_event(true, cluster.journal());
        let mut fresh = all_events();
        fresh.follow(&cluster);
        assert_eq!(ids(&feed), ids(&fresh));
        feed.list_every_event(false, cluster.journal());
        assert!(feed.lines.is_empty());
    }

    fn ids(feed: &Feed) -> Vec<EventId> {
        feed.lines.iter().map(|line| line.id).collect()
    }

    #[test]
    fn story_feed_lines_do_not_depend_on_the_number_of_updates() {
        let mut cluster = Cluster::new(Settings::plain(), 7).unwrap();
        let mut feed = all_events();
        for step in 1..=10 {
            cluster.run_until(Instant(step * 100_000));
            feed.follow(&cluster);
        }
        let followed = ids(&feed);
        let mut fresh = all_events();
        fresh.follow(&cluster);
        assert_eq!(followed, ids(&fresh));
        assert!(followed.is_sorted_by(|a, b| a < b));
        assert!(cluster.now() >= Instant(1_000_000));
    }

    #[test]
    fn going_back_in_time_removes_later_lines_from_the_feed() {
        let mut run = Run::new(Settings::plain(), 7).unwrap();
        let mut feed = all_events();
        run.advance_to(Instant(400_000));
        feed.follow(run.cluster());
        let early = ids(&feed);
        run.advance_to(Instant(2_000_000));
        feed.follow(run.cluster());
        run.seek(Instant(400_000));
        feed.follow(run.cluster());
        assert_eq!(ids(&feed), early);
    }
}
