//! Comparison of two branches: the current one, in which the user can act, and a second one that is always
//! shown at the same simulated time.

use crate::EVENTS_PER_FRAME_MAX;
use crate::history::History;
use crate::history::branches::BranchId;
use crate::history::walk::{Difference, DifferenceSearch, SearchProgress};
use raft_narration::conditions::rule::Rule;
use raft_narration::conditions::texts;
use raft_narration::conditions::variant::Variant;
use raft_narration::story::feed::Feed;
use raft_sim::{Cluster, EventId, Run};

/// Number of journal records that one step of the search for the first difference compares.
const RECORDS_PER_SEARCH_STEP: u64 = 5_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Side {
    /// The branch in which the user can act.
    #[default]
    Current,
    /// The branch that the current branch is compared with.
    Other,
}

/// A comparison of the current branch with another one.
#[derive(Debug)]
pub struct Compare {
    pub other: BranchId,
    /// The branch that the panels show.
    pub side: Side,
    /// The first difference. In its `sides`, the current branch comes first.
    pub first: FirstDifference,
    feed: Feed,
}

/// Progress of the search for the first difference.
#[derive(Debug)]
pub enum FirstDifference {
    /// The search is running. `None` only while `advance_difference_search` compares the next records.
    Searching(Option<Box<DifferenceSearch>>),
    /// The search has found no difference.
    None,
    Found(Box<Difference>),
}

impl FirstDifference {
    pub fn found(&self) -> Option<&Difference> {
        match self {
            Self::Found(difference) => Some(difference),
            _ => None,
        }
    }
}

impl History {
    pub const fn compared(&self) -> Option<&Compare> {
        self.compare.as_ref()
    }

    /// Returns the cluster of the other branch.
    pub fn other(&self) -> Option<&Cluster> {
        let compare = self.compare.as_ref()?;
        self.branches.get(compare.other)?.run().map(Run::cluster)
    }

    /// Returns the branch that the panels show.
    pub fn side(&self) -> Side {
        self.compare
            .as_ref()
            .map_or(Side::Current, |compare| compare.side)
    }

    /// Returns the run of the other branch, which the second stage shows.
    pub fn other_run(&self) -> Option<&Run> {
        self.branches.get(self.compare.as_ref()?.other)?.run()
    }

    /// Returns the names of the current and the other branch: the settings in which they differ, unless the user has
    /// named them.
    pub fn compared_names(&self) -> Option<[String; 2]> {
        let ids = [self.branches.current(), self.compare.as_ref()?.other];
        let settings = [&self.run, self.other_run()?].map(setting_names);
        Some([0, 1].map(|side| {
            let differing = settings[side]
                .iter()
                .filter(|name| !settings[1 - side].contains(name));
            let differing = Vec::from_iter(differing.map(String::as_str));
            let is_named = (self.branches.get(ids[side])).is_some_and(|branch| branch.custom_name.is_some());
            match is_named || differing.is_empty() {
                true => self.branches.name(ids[side]),
                false => differing.join(", "),
            }
        }))
    }

    /// Returns the cluster that the panels show.
    pub fn viewed(&self) -> &Cluster {
        let other = self.other().filter(|_| self.side() == Side::Other);
        other.unwrap_or_else(|| self.cluster())
    }

    /// Returns the feed of the other branch, if the panels show that one.
    pub(crate) fn viewed_feed(&self) -> Option<&Feed> {
        let compare = self.compare.as_ref()?;
        (compare.side == Side::Other).then_some(&compare.feed)
    }

    /// Lets the feed of the other branch list every event, or only the story.
    pub(crate) fn show_details(&mut self, details: bool) {
        if let Some(compare) = &mut self.compare {
            compare.feed = Feed::description(details);
        }
    }

    /// Returns `false` unless `other` is another branch.
    pub(crate) fn compare_with(&mut self, other: BranchId, details: bool) -> bool {
        if other == self.branches.current() || self.branches.get(other).is_none() {
            return false;
        }
        self.stop_comparing();
        self.compare = Some(Compare {
            other,
            side: Side::Current,
            first: FirstDifference::None,
            feed: Feed::description(details),
        });
        self.restart_comparison();
        true
    }

    /// Ends the comparison. Returns `true` if there was one.
    pub fn stop_comparing(&mut self) -> bool {
        let Some(compare) = self.compare.take() else {
            return false;
        };
        self.branches.thin_checkpoints(compare.other);
        true
    }

    pub fn show_side(&mut self, side: Side) {
        if let Some(compare) = &mut self.compare {
            compare.side = side;
        }
    }

    /// Restarts the search for the first difference after an action has changed a run.
    pub(crate) fn restart_comparison(&mut self) {
        let Some(compare) = &mut self.compare else { return };
        let Some(other) = self
            .branches
            .get(compare.other)
            .and_then(crate::history::branches::Branch::run)
        else {
            return;
        };
        let walk = DifferenceSearch::new(&self.run, other);
        compare.first = FirstDifference::Searching(Some(Box::new(walk)));
        self.advance_difference_search();
    }

    /// Continues the search for the first difference. Returns `true` if there is more to compare.
    pub fn advance_difference_search(&mut self) -> bool {
        let Some(compare) = &mut self.compare else {
            return false;
        };
        let FirstDifference::Searching(walk) = &mut compare.first else {
            return false;
        };
        let Some(walk) = walk.take() else { return false };
        compare.first = match walk.step(RECORDS_PER_SEARCH_STEP) {
            SearchProgress::NotYet(walk) => FirstDifference::Searching(Some(walk)),
            SearchProgress::Identical => FirstDifference::None,
            SearchProgress::Differs(difference) => FirstDifference::Found(difference),
        };
        self.is_searching_difference()
    }

    pub fn is_searching_difference(&self) -> bool {
        let first = self.compare.as_ref().map(|compare| &compare.first);
        matches!(first, Some(FirstDifference::Searching(_)))
    }

    /// Moves the other branch to the current instant.
    pub(crate) fn sync_compared_run(&mut self) {
        let now = self.now();
        let Some(compare) = &mut self.compare else { return };
        let Some(run) = self.branches.run_mut(compare.other) else {
            return;
        };
        let here = run.position().at;
        if here > now || (here < now && now.0 - here.0 > 1_000_000) {
            run.seek(now);
            run.recollect();
        } else {
            run.advance_within(now, EVENTS_PER_FRAME_MAX);
        }
        if let Some(difference) = compare.first.found().filter(|found| found.follows_same_records) {
            sync_to_same_event(&self.run, run, difference);
        }
        compare.feed.follow(run.cluster());
    }
}

/// Names the settings with which a run ends.
fn setting_names(run: &Run) -> Vec<String> {
    let cluster = run.cluster();
    let rules = Rule::ALL.map(|rule| {
        let mut switches = run
            .actions()
            .iter()
            .filter_map(|done| Rule::switched_by(&done.action));
        let last = switches.rfind(|(switched, _)| *switched == rule);
        texts::rule_state(rule, last.map_or(rule.is_on(cluster.settings()), |(_, on)| on))
    });
    let mut names = vec![texts::variant(Variant::of(cluster)).into()];
    names.extend(rules);
    names.extend(texts::cluster_settings(cluster));
    names
}

/// Moves the other run to the same event as the current run. The same time is not enough, because many events
/// can happen at one instant. Does nothing after the time of the first difference, because later events do
/// not correspond.
fn sync_to_same_event(here: &Run, beside: &mut Run, difference: &Difference) {
    let Some((side, record)) = difference.first_side() else {
        return;
    };
    let (at, parts) = (here.position().at, record.id);
    if at > record.at {
        return;
    }
    let end = here.cluster().journal().end();
    if side == 1 && at == record.at && end <= parts {
        // The first difference is an event that only the other run has. Show the other run at this event.
        beside.seek_event(parts);
    } else if here.actions() == beside.actions() {
        if beside.place() > here.place() {
            beside.go_to(here.place());
        }
    } else if let Some(last) = end.min(parts).0.checked_sub(1)
        && beside.cluster().journal().end() > EventId(last + 1)
    {
        // `go_to` cannot be used here: a place includes the number of actions so far, and the two runs have
        // different actions.
        beside.seek_event(EventId(last));
    }
}
