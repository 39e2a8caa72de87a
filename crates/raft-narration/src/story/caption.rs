//! The caption under the stage: the latest news of the story, or else a state of the cluster, such as a missing
//! majority or a follower that falls behind.

mod disks;
pub(super) mod idle;
mod partial;
mod steady;
pub mod texts;

use crate::conditions::forced_election;
use crate::conditions::rule::Rule;
use crate::conditions::texts::switch_rule;
use crate::i18n;
use crate::nouns::{self, Marked};
use crate::story::about::About;
use crate::story::deviates;
use crate::story::feed::Feed;
use crate::story::lines::{Fact, Line, State};
use crate::topology::islands::groups;
use crate::topology::links::link_across;
use crate::topology::reach::Reach;
use crate::topology::running::{Voters, runs};
use raft_sim::edits::RuleName;
use raft_sim::{Action, Cluster, EventId, Micros, NodeId, Observed, Role, Running};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Caption {
    /// The main sentence, about an event or a state.
    pub says: String,
    /// The reason for the event or state.
    pub why: String,
    /// The event that the caption describes; `None` if it describes a state.
    pub event: Option<EventId>,
    /// The event that "Why?" explains; `None` if nothing in the run caused it.
    pub explained: Option<EventId>,
    /// The story line of that event, identified by the first event of the line.
    pub line: Option<EventId>,
    /// True if it only says that all is well and the client keeps writing.
    pub is_routine: bool,
    pub about: About,
    pub remedy: Option<Remedy>,
    /// True if the run has paused for this caption, and a button lets it continue.
    pub waits: bool,
    /// The two sentences with their nouns marked.
    pub marked: [Marked; 2],
}

/// A button beside the caption that does what it suggests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remedy {
    pub label: String,
    pub actions: Vec<Action>,
}

impl Remedy {
    /// Returns `None` if all nodes are already switched.
    pub fn switch(rule: Rule, on: bool, cluster: &Cluster) -> Option<Self> {
        let (label, actions) = (switch_rule(rule, on), rule.switch(on, cluster));
        (!actions.is_empty()).then_some(Self { label, actions })
    }
}

/// A caption that stands for less than this could not be read even at the slowest pace, so one frame passes over it.
pub const STAND_MIN: Micros = Micros::from_millis(4);

/// The number of routine writes after which the caption of a healthy cluster turns to the writing.
pub(super) const WRITES_UNTIL_CALM: u32 = 3;

impl Caption {
    pub fn of(cluster: &Cluster, feed: &Feed) -> Self {
        Self::with_marks(cluster, feed).without_marks()
    }

    /// Must be called after the sentences have been written or changed.
    pub fn without_marks(mut self) -> Self {
        self.marked[0].take_from(&mut self.says);
        self.marked[1].take_from(&mut self.why);
        self
    }

    fn with_marks(cluster: &Cluster, feed: &Feed) -> Self {
        let news = feed
            .new_leader()
            .and_then(|line| match is_as_elected(line, cluster) {
                true => Some(line),
                false if cluster.is_edited() => None,
                false => feed.step_down_after(line, cluster.leader()?),
            });
        let news: Option<&Line> = news.or_else(|| feed.latest()).map(AsRef::as_ref);
        if let Some(state) = no_majority(cluster).filter(|_| !deviates(cluster)) {
            // Votes that were on their way can still elect a leader.
            let is_told = |line: &&Line| {
                matches!(line.content.fact, Some(Fact::Gesture | Fact::SecondWrite))
                    || is_as_elected(line, cluster)
            };
            return match news.filter(is_told) {
                Some(line) if line.content.fact != Some(Fact::Gesture) => Self::of_line(line),
                Some(line) => Self {
                    why: match is_halved(cluster) {
                        true => format!("{} {}", state.says, texts::WHY_ODD),
                        false => state.says,
                    },
                    about: About::default(),
                    ..Self::of_line(line)
                },
                None => state,
            };
        }
        if let Some(caption) = partial::caption(cluster, feed.unrest()) {
            return caption;
        }
        let is_in_progress = news.is_some_and(|line| line.content.state == State::InProgress);
        let quiet = news.map(|line| feed.unrest().until.since(line.at));
        let writes = feed.writes_since_news();
        let idle = idle::caption(cluster, feed.unrest(), quiet);
        if !is_in_progress
            && let Some(caption) = disks::caption(cluster, news, writes, feed.unrest().until)
                .or_else(|| steady::caption(cluster, writes, quiet).filter(|_| idle.is_none()))
        {
            return caption;
        }
        if let Some(caption) = idle {
            return caption;
        }
        let Some(line) = news else {
            return Self::without_story(cluster);
        };
        let (mut caption, fact) = (Self::of_line(line), line.content.fact);
        if feed.repeats_reason(line) {
            caption.why.clear();
        }
        if let Some(Fact::Removed(node)) = fact {
            caption.remedy = Some(Remedy {
                label: texts::TAKE_OFF_STAGE.into(),
                actions: vec![Action::ShutDown { node }],
            });
        }
        // Leases need check-quorum.
        if let Some(Fact::ForcedInVain(node)) =
            fact.filter(|_| !cluster.is_real() && !cluster.settings().reads.lease)
        {
            caption.remedy = Some(Remedy {
                label: texts::AS_IN_THE_PAPER.into(),
                actions: forced_election::actions(cluster, node),
            });
        }
        if let Some((a, b)) = (caption.about.links_of).and_then(|leader| link_across(cluster, leader)) {
            caption.remedy = Some(Remedy {
                label: texts::cut(a, b),
                actions: vec![Action::CutBoth { a, b }],
            });
        }
        if fact == Some(Fact::Committed)
            && leaders(cluster).len() == 1
            && let Some(leader) = cluster.leader()
        {
            let behind = steady::left_behind(cluster, leader);
            if !behind.is_empty() {
                caption.add_reason(&texts::falls_behind(&behind));
            }
        }
        caption
    }

    pub fn reads_like(&self, other: &Self) -> bool {
        (&self.says, &self.why) == (&other.says, &other.why)
    }

    fn of_line(line: &Line) -> Self {
        let mut caption = Self {
            says: line.content.marked[0].as_str().to_owned() + ".",
            event: Some(line.event),
            explained: line.has_causes.then_some(line.event),
            line: Some(line.id),
            about: line.content.about.clone(),
            ..Self::default()
        };
        caption.add_reason(line.content.marked[1].as_str());
        caption
    }

    fn add_reason(&mut self, sentence: &str) {
        if !sentence.is_empty() {
            let space = if self.why.is_empty() { "" } else { " " };
            self.why += &format!("{space}{sentence}.");
        }
    }

    /// Describes the state of the cluster. Used if the story has no lines.
    fn without_story(cluster: &Cluster) -> Self {
        let (says, why) = match cluster.leader() {
            Some(leader) => (
                i18n::still_leader(nouns::node_name(leader)),
                i18n::STILL_LEADER_WHY,
            ),
            None => (i18n::CAPTION_START.to_owned(), i18n::CAPTION_START_WHY),
        };
        Self {
            says,
            why: why.to_owned(),
            ..Self::default()
        }
    }
}

/// Returns `true` if the rule that counts votes or copies is rewritten.
pub fn has_other_quorum(cluster: &Cluster) -> bool {
    cluster
        .edits()
        .any(|edit| matches!(edit.rule(), RuleName::Win | RuleName::Commit))
}

/// Returns the nodes that are known to run as leaders.
fn leaders(cluster: &Cluster) -> Vec<NodeId> {
    let leads = |node: &NodeId| cluster.role(*node) == Some(Role::Leader) && runs(cluster, *node);
    cluster
        .node_ids()
        .filter(|node| leads(node) && !cluster.is_unobserved(*node))
        .collect()
}

/// Returns `true` if the leaders are still those of an election's line. The decision of a rewritten rule is the greater news.
fn is_as_elected(line: &Line, cluster: &Cluster) -> bool {
    let now = cluster
        .leader()
        .map(|leader| Fact::Won(leader, leaders(cluster).len()));
    now.is_some() && line.content.fact == now && cluster.edits().next().is_none()
}

fn no_majority(cluster: &Cluster) -> Option<Caption> {
    // A real cluster can have a voter whose address the page's server does not know.
    if cluster.is_real()
        && cluster
            .configuration()
            .voters()
            .iter()
            .any(|voter| voter.0 > cluster.nodes())
    {
        return None;
    }
    let Voters {
        running,
        all: voters,
        majority,
    } = Voters::of(cluster);
    let group = i18n::voters(voters, voters == cluster.nodes());
    let others = cluster
        .node_ids()
        .filter(|node| cluster.running(*node) != Some(Running::Running));
    let possible = others.filter(|node| may_run(cluster, *node)).count();
    let says = if u64::from(running) + (possible as u64) < u64::from(majority) {
        i18n::no_majority(running, voters, &group, majority)
    } else {
        if most_reachable(cluster) >= majority {
            return None;
        }
        let reach = Reach::of(cluster);
        let groups = groups(cluster.node_ids(), |a, b| {
            !reach.hears(a, b) && !reach.hears(b, a)
        });
        let is_small = |group: &Vec<NodeId>| {
            group.iter().filter(|node| may_run(cluster, **node)).count() < majority as usize
        };
        let are_small = groups.len() > 1 && groups.iter().all(is_small);
        texts::no_majority_reached(are_small.then_some(groups.len()), majority)
    };
    Some(Caption {
        says,
        why: match &leaders(cluster)[..] {
            _ if is_halved(cluster) => format!("{} {}", texts::NEITHER_HALF, texts::WHY_ODD),
            [] => i18n::NO_MAJORITY_WHY.to_owned(),
            leaders => texts::lead_without_majority(leaders),
        },
        ..Caption::default()
    })
}

/// Returns `true` if all voters run, and a split has left half of them on each side.
fn is_halved(cluster: &Cluster) -> bool {
    let reach = Reach::of(cluster);
    let voters = cluster.configuration().all_voters();
    let sides = groups(voters.iter().copied(), |a, b| {
        !reach.hears(a, b) && !reach.hears(b, a)
    });
    matches!(&sides[..], [one, other] if one.len() == other.len())
        && voters.iter().all(|node| runs(cluster, *node))
}

/// Returns `true` if a node runs, or if it is a real node whose state is not known.
fn may_run(cluster: &Cluster, node: NodeId) -> bool {
    runs(cluster, node) || cluster.is_unobserved(node)
}

/// Returns the largest number of running voters that one node can exchange messages with, including itself.
/// Links that are cut in one direction do not count.
fn most_reachable(cluster: &Cluster) -> u32 {
    let (reach, mut nodes) = (Reach::of(cluster), cluster.configuration().all_voters());
    nodes.retain(|node| may_run(cluster, *node));
    let reached = |from: &NodeId| nodes.iter().filter(|to| reach.are_connected(*from, **to)).count();
    let widest = nodes.iter().map(reached).max().unwrap_or(0);
    u32::try_from(widest).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Action, Settings};

    fn caption_after(actions: impl IntoIterator<Item = Action>) -> String {
        let mut cluster = Cluster::new(Settings::plain(), 7).unwrap();
        for action in actions {
            cluster.act(action).unwrap();
        }
        Caption::of(&cluster, &Feed::default()).says
    }

    #[test]
    fn caption_explains_missing_majority_when_nodes_are_stopped() {
        let stopped = |number| Action::Stop { node: NodeId(number) };
        assert_eq!(
            caption_after([stopped(1), stopped(2), stopped(4)]),
            i18n::no_majority(2, 5, "5 nodes", 3)
        );
    }

    #[test]
    fn caption_about_missing_majority_counts_only_voters() {
        let stopped = |number| Action::Stop { node: NodeId(number) };
        assert_eq!(
            caption_after([Action::AddNode, stopped(1), stopped(2), stopped(4)]),
            i18n::no_majority(2, 5, "5 voters", 3)
        );
    }

    #[test]
    fn caption_names_the_leader_if_the_story_is_empty() {
        let mut run = raft_sim::Run::new(Settings::plain(), 7).unwrap();
        run.advance_to(raft_sim::Instant(3_000_000));
        let leader = run.cluster().leader().unwrap();
        let caption = Caption::of(run.cluster(), &Feed::default());
        assert_eq!(caption.says, i18n::still_leader(raft_sim::node_name(leader)));
    }

    #[test]
    fn caption_explains_missing_majority_when_network_is_split() {
        let groups = vec![
            vec![NodeId(1), NodeId(2)],
            vec![NodeId(3), NodeId(4)],
            vec![NodeId(5)],
        ];
        assert_eq!(
            caption_after([Action::Partition { groups }]),
            "There are three groups, and none is large enough: a majority is three running nodes."
        );
        let groups = vec![vec![NodeId(1), NodeId(2)]];
        assert_eq!(
            caption_after([Action::Partition { groups }]),
            i18n::CAPTION_START.now()
        );
    }

    /// Splits the network, and returns the caption after `millis` milliseconds.
    fn played(settings: Settings, groups: &[&[u32]], millis: u64) -> Caption {
        let mut run = raft_sim::Run::new(settings, 0x2a).unwrap();
        run.advance_to(raft_sim::Instant(400_000));
        let group = |nodes: &&[u32]| nodes.iter().map(|node| NodeId(*node)).collect();
        let groups = groups.iter().map(group).collect();
        run.act(Action::Partition { groups }).unwrap();
        run.advance_to(raft_sim::Instant(400_000 + millis * 1_000));
        let mut feed = Feed::default();
        feed.follow(run.cluster());
        Caption::of(run.cluster(), &feed)
    }

    #[test]
    fn caption_is_the_newest_line_of_the_story() {
        let caption = played(Settings::plain(), &[&[1, 2]], 10);
        assert_eq!(caption.says, "The network is split.");
        assert_eq!(
            caption.why,
            "A and B on one side; C, D and E on the other. A reaches no majority."
        );
    }

    #[test]
    fn caption_names_both_leaders_while_there_are_two() {
        let mut settings = Settings::plain();
        settings.check_quorum = false;
        let caption = played(settings.clone(), &[&[1, 2]], 300);
        assert_eq!(
            caption.says,
            "E is leader of term 2, and A is still leader of term 1."
        );
        let caption = played(settings, &[&[1, 2]], 1_500);
        assert_eq!(caption.says, "There are two leaders, but only E can commit.");
    }
}
