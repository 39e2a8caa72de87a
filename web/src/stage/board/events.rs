//! What the board says about the latest events: the entries that are compared, the count towards a commit,
//! and the entries that were just overwritten.

use crate::i18n;
use crate::stage::scene::{ReplicaCount, Scene, recent_records, request_text, stores};
use crate::stage::texts;
use raft_narration::story::entry;
use raft_sim::edits::{Name, RuleName};
use raft_sim::kv::ClientRequest;
use raft_sim::raft::{AppendSource, CommitReason, Event, Message, VoteRefusal};
use raft_sim::{
    Cluster, Endpoint, EntryText, EntryView, EventId, EventKind, Index, LogId, MessageContent, MessageId,
    NodeId, NodeView, Observed, Role, Running, StoreEntry, Term, node_name,
};
use std::cmp::Ordering;
use std::ops::RangeInclusive;

/// The number of entries that a count looks through, which limits the work of a frame.
const SEARCHED_ENTRIES_MAX: usize = 64;

/// Two entries that a node compares, with the result in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Comparison {
    pub(crate) cells: [(NodeId, u64); 2],
    pub(crate) result: String,
    /// The append in flight that asks for the comparison, and the entry that it names.
    pub(crate) append: Option<(MessageId, LogId)>,
}

/// The copies of an entry that a leader knows of.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct KnownCopies {
    pub(crate) counted: ReplicaCount,
    pub(crate) term: u64,
    pub(crate) text: String,
}

/// The events that have not faded yet, or those of the step, newest first.
pub(crate) fn recent<'a>(cluster: &'a Cluster, scene: &Scene) -> Vec<(NodeId, &'a Event)> {
    let first = scene.step.as_ref().map(|step| step.event);
    let records = recent_records(cluster, scene.fade).take_while(|record| Some(record.id) >= first);
    let events = records.filter_map(|record| match &record.what {
        EventKind::Node(event) => Some((record.node?, event)),
        _ => None,
    });
    events.collect()
}

/// The comparison that explains the most: a repair, then a refused vote, then a granted one. Appends that
/// simply extend a log, and votes between equal logs, count only if `every_append` is set. While a
/// `selected` message is in flight, only its two nodes are compared, and its own reason comes first.
pub(crate) fn comparison(
    cluster: &Cluster,
    nodes: &[NodeView],
    recent: &[(NodeId, &Event)],
    every_append: bool,
    selected: Option<MessageId>,
    scene: &Scene,
) -> Option<Comparison> {
    let sent = selected.and_then(|name| cluster.carried(name));
    let ends = sent.and(selected).map(|name| [name.from, name.to]);
    // Of the appends in flight, a step explains only the one that follows a refusal.
    let is_of_step = |(name, _): (MessageId, LogId)| {
        scene.part_of(name).is_some() && scene.arrived().is_some_and(|reply| reply.refusal)
    };
    let is_wanted = |compared: &Comparison| {
        ends.map_or(
            scene.step.is_none() || compared.append.is_none_or(is_of_step),
            |ends| {
                compared
                    .cells
                    .iter()
                    .all(|(node, _)| ends.contains(&Endpoint::Node(*node)))
            },
        )
    };
    let find = |of: &dyn Fn(NodeId, &Event) -> Option<Comparison>| {
        recent
            .iter()
            .find_map(|(node, event)| of(*node, event).filter(is_wanted))
    };
    // A refusal and the event that gives its reason have the same cause.
    let answered = || {
        let journal = cluster.journal();
        let causes = journal.get(sent?.event)?.causes.as_slice();
        let effects = causes.iter().flat_map(|cause| {
            let later = (cause.0 + 1..).map_while(|id| journal.get(EventId(id)));
            later.take_while(|record| record.causes.as_slice().contains(cause))
        });
        let mut reasons = effects.filter_map(|record| match &record.what {
            EventKind::Node(event) => refusal(cluster, record.node?, event, true),
            _ => None,
        });
        reasons.find(is_wanted)
    };
    let vote = |voter, event: &Event, unequal: bool| match *event {
        Event::VoteGranted {
            candidate,
            theirs,
            ours,
            ..
        } if candidate != voter && (theirs != ours) == unequal && theirs.index > Index::ZERO => {
            of_vote(cluster, (candidate, theirs), (voter, ours), true)
        }
        _ => None,
    };
    let is_election = nodes.iter().any(|node| {
        node.running == Running::Running && matches!(node.status.role, Role::Candidate | Role::PreCandidate)
    });
    // In a step, the leader has just got a refusal. The result of its next try would seem to contradict that.
    let without_result = |mut compared: Comparison| {
        if scene.step.is_some() && ends.is_none() {
            compared.result = texts::COMPARED_NEXT.into();
        }
        compared
    };
    answered()
        .or_else(|| find(&truncation))
        .or_else(|| find(&edited_vote).filter(|_| is_election))
        .or_else(|| in_flight(cluster, nodes, every_append, &is_wanted).map(without_result))
        .or_else(|| find(&|node, event| refusal(cluster, node, event, is_election)))
        .or_else(|| find(&|voter, event| vote(voter, event, true).filter(|_| is_election)))
        .or_else(|| find(&|voter, event| vote(voter, event, false).filter(|_| is_election && every_append)))
}

/// The logs do not explain a vote that a rewritten rule has decided differently.
fn edited_vote(voter: NodeId, event: &Event) -> Option<Comparison> {
    let Event::RuleDecided(decision) = event else {
        return None;
    };
    let last = |name| decision.inputs.get(name).number();
    Some(Comparison {
        cells: [
            (decision.from?, last(Name::LastLogIndex)?),
            (voter, last(Name::MyLastLogIndex)?),
        ],
        result: texts::vote_result(
            texts::YOUR_RULE.now(),
            node_name(voter),
            decision.result.is_true(),
        ),
        append: None,
    })
    .filter(|comparison| comparison.cells.iter().all(|(_, index)| *index > 0))
}

fn truncation(node: NodeId, event: &Event) -> Option<Comparison> {
    let Event::Truncated { first, leader, .. } = *event else {
        return None;
    };
    let index = first.index.0.checked_sub(1).filter(|index| *index > 0)?;
    Some(Comparison {
        cells: [(leader, index), (node, index)],
        result: texts::MATCH.into(),
        append: None,
    })
}

/// A refusal, for as long as its reason can be seen.
fn refusal(cluster: &Cluster, node: NodeId, event: &Event, is_election: bool) -> Option<Comparison> {
    match *event {
        Event::AppendRefused {
            leader,
            previous,
            found,
            ..
        } if cluster.entry(node, previous.index).map(|entry| entry.id.term) == found => {
            Some(of_append(leader, node, previous, found))
        }
        Event::VoteRefused {
            candidate,
            why: VoteRefusal::LogBehind { theirs, ours },
            ..
        } if is_election || cluster.leader().is_none() => {
            of_vote(cluster, (candidate, theirs), (node, ours), false)
        }
        _ => None,
    }
}

fn in_flight(
    cluster: &Cluster,
    nodes: &[NodeView],
    every_append: bool,
    is_wanted: &dyn Fn(&Comparison) -> bool,
) -> Option<Comparison> {
    let mut seen = Vec::new();
    cluster.messages().find_map(|message| {
        let (Endpoint::Node(leader), Endpoint::Node(to)) = (message.name.from, message.name.to) else {
            return None;
        };
        let says = cluster.carried(message.name)?.says;
        let MessageContent::Raft(&Message::AppendEntries { previous, .. }) = says else {
            return None;
        };
        let term = |node, index| cluster.entry(node, index).map(|entry| entry.id.term);
        // A heartbeat of figure 2 changes no log, and is routine unless it will be refused.
        let is_heartbeat = cluster.is_figure_2_only() && message.entries == 0;
        if is_heartbeat && term(to, previous.index).unwrap_or_default() == previous.term {
            return None;
        }
        // A later append to the same node meets a log that the first one has changed.
        if seen.contains(&to) {
            return None;
        }
        seen.push(to);
        let follower = nodes.iter().find(|node| node.id == to)?;
        let status = &follower.status;
        let listens = follower.running == Running::Running && status.term <= message.term;
        let (found, next) = (term(to, previous.index), Index(previous.index.0 + 1));
        let replaces = term(to, next).is_some_and(|own| Some(own) != term(leader, next));
        let is_plain = found == Some(previous.term) && !replaces && !every_append;
        // With a rule off, a leader may count an entry that differs. The board must not say both.
        let is_counted = found.is_some_and(|found| found != previous.term)
            && (nodes.iter()).any(|node| node.id == leader && stores(node, to, previous.index));
        if !listens || is_plain || is_counted || previous.index <= status.base.index {
            return None;
        }
        Some(Comparison {
            append: Some((message.name, previous)),
            ..of_append(leader, to, previous, found)
        })
        .filter(is_wanted)
    })
}

fn of_append(leader: NodeId, follower: NodeId, previous: LogId, found: Option<Term>) -> Comparison {
    let index = previous.index.0;
    Comparison {
        cells: [(leader, index), (follower, index)],
        result: match found {
            None => texts::missing(node_name(follower), index),
            Some(term) if term == previous.term => texts::MATCH.into(),
            Some(term) => texts::other_term(previous.term.0, term.0),
        },
        append: None,
    }
}

/// Returns `None` once one of the logs has changed, because the words would no longer fit the picture.
fn of_vote(
    cluster: &Cluster,
    candidate: (NodeId, LogId),
    voter: (NodeId, LogId),
    granted: bool,
) -> Option<Comparison> {
    let is_unchanged =
        |(node, last): (NodeId, LogId)| cluster.node(node).is_some_and(|node| node.status.last == last);
    (is_unchanged(candidate) && is_unchanged(voter)).then_some(())?;
    let (theirs, ours) = (candidate.1, voter.1);
    let (newer, older) = (theirs.term.max(ours.term).0, theirs.term.min(ours.term).0);
    let reason = match theirs.index.cmp(&ours.index) {
        _ if newer != older && older > 0 => Some(texts::newer(newer, older)),
        Ordering::Greater => Some(texts::longer(node_name(candidate.0))),
        Ordering::Less => Some(texts::longer(node_name(voter.0))),
        Ordering::Equal => None,
    };
    Some(Comparison {
        cells: [candidate, voter].map(|(node, last)| (node, last.index.0.max(1))),
        result: reason.map_or_else(
            || texts::SAME_LAST.into(),
            |reason| texts::vote_result(&reason, node_name(voter.0), granted),
        ),
        append: None,
    })
}

/// The count that has just committed an entry, or else that of the latest leader with an entry to commit. A
/// no-op alone is not counted: next to an election, its dots would read as votes.
pub(crate) fn count(
    cluster: &Cluster,
    nodes: &[NodeView],
    recent: &[(NodeId, &Event)],
) -> Option<KnownCopies> {
    let entries = |node, first: u64, last: u64| {
        let indices = (first..=last).take(SEARCHED_ENTRIES_MAX);
        indices.filter_map(move |index| cluster.entry(node, Index(index)))
    };
    let is_user_entry = |entry: &EntryView| !entry::is_bookkeeping(entry);
    let done = recent.iter().find_map(|(node, event)| match **event {
        Event::Committed {
            from,
            upto,
            why:
                CommitReason::Majority {
                    holders,
                    voters,
                    entry,
                    ..
                },
        } if entries(*node, from.0 + 1, upto.0).any(|entry| is_user_entry(&entry)) => Some(KnownCopies {
            counted: ReplicaCount {
                entry: upto.0,
                stored: holders as usize,
                needed: voters as usize / 2 + 1,
            },
            term: entry.0,
            text: texts::COMMITTED.into(),
        }),
        _ => None,
    });
    // At a high speed, "committed" would stand under the client's next write.
    let is_latest = |done: &KnownCopies| {
        nodes
            .iter()
            .all(|node| node.status.last.index.0 <= done.counted.entry)
    };
    let done = done.filter(|done| !cluster.is_writing() || is_latest(done));
    done.or_else(|| {
        // A rewritten rule may wait for something else than a majority.
        let is_rewritten = cluster.edits().any(|edit| edit.rule() == RuleName::Commit);
        let leader = cluster.leader().filter(|_| !is_rewritten)?;
        let leader = nodes.iter().find(|node| node.id == leader)?;
        let (term, last) = (leader.status.term, leader.status.last);
        let waiting =
            entries(leader.id, next_to_commit(cluster, leader).0, last.index.0).find(is_user_entry)?;
        // Only the copies of an entry of its own term count for a leader (§5.4.2).
        let mut own = entries(leader.id, waiting.id.index.0, last.index.0).map(|entry| entry.id);
        let own = own.find(|id| id.term == term).unwrap_or(last);
        let counted = ReplicaCount::by(leader, own.index).filter(|_| own.term == term)?;
        let mut text = texts::copies(node_name(leader.id), counted.stored, counted.needed);
        if own != waiting.id {
            text = texts::about_entry(counted.entry, &text);
        }
        Some(KnownCopies {
            counted,
            term: term.0,
            text,
        })
    })
}

pub(crate) fn is_about_earlier_entry(events: &[(NodeId, &Event)], count: &KnownCopies) -> bool {
    events.iter().any(|(_, event)| {
        matches!(event, Event::Matched { matched: last, .. } | Event::Committed { upto: last, .. }
            if last.0 < count.counted.entry)
    })
}

/// The first entry of a node that no leader has committed. A restarted node has lost its commit index, so
/// this can be far ahead of it.
fn next_to_commit(cluster: &Cluster, node: &NodeView) -> Index {
    let (mut committed, mut open) = (node.status.commit.0, node.status.last.index.0 + 1);
    while committed + 1 < open {
        let middle = u64::midpoint(committed, open);
        if cluster
            .entry(node.id, Index(middle))
            .is_some_and(|entry| entry.committed_by_leader)
        {
            committed = middle;
        } else {
            open = middle;
        }
    }
    Index(open)
}

/// The entries that a node has just removed from its log: the first and the last.
pub(crate) fn overwritten(
    scene: &Scene,
    recent: &[(NodeId, &Event)],
    node: NodeId,
) -> Option<RangeInclusive<LogId>> {
    if let Some(repair) = scene.repairs.iter().find(|repair| repair.follower == node) {
        return Some(repair.first..=repair.last);
    }
    recent.iter().find_map(|(at, event)| match **event {
        Event::Truncated { first, last, .. } if *at == node => Some(first..=last),
        _ => None,
    })
}

/// An entry that a node has just overwritten or removed.
#[derive(Clone, Debug, Default)]
pub(super) struct LostEntry {
    pub(super) term: u64,
    /// Empty if nothing remembers the entry.
    pub(super) text: String,
    pub(super) is_no_op: bool,
    pub(super) is_routine: bool,
}

/// Returns the first of a node's [`overwritten`] entries, with their indices.
pub(super) fn lost_entries(
    cluster: &Cluster,
    scene: &Scene,
    recent: &[(NodeId, &Event)],
    node: NodeId,
) -> Vec<(u64, LostEntry)> {
    let Some(lost) = overwritten(scene, recent, node) else {
        return Vec::new();
    };
    let indices = (lost.start().index.0..=lost.end().index.0).take(SEARCHED_ENTRIES_MAX);
    indices
        .map(|index| (index, lost_entry(cluster, &lost, index)))
        .collect()
}

/// The log no longer has the entry, so this asks the given logs, the other logs and the journal.
fn lost_entry(cluster: &Cluster, lost: &RangeInclusive<LogId>, index: u64) -> LostEntry {
    let plain = |term: Term, text: String| LostEntry {
        term: term.0,
        text,
        ..LostEntry::default()
    };
    let (first, last) = (*lost.start(), *lost.end());
    let is_match = |id: LogId| {
        let is_end = [first, last].into_iter().find(|end| end.index == id.index);
        id.index.0 == index && is_end.map_or((first.term..=last.term).contains(&id.term), |end| end == id)
    };
    // The entry at this index in a given log that has `end`.
    let given = |end: LogId| {
        cluster.first_logs()?.rows().iter().find_map(|row| {
            let at = |index: u64| row.terms.get(usize::try_from(index.checked_sub(1)?).ok()?);
            let term = at(index).filter(|_| at(end.index.0) == Some(&end.term))?;
            Some(plain(*term, i18n::short_name(&StoreEntry::Given).to_owned()))
        })
    };
    if let Some(entry) = given(last) {
        return entry;
    }
    let mut copies = cluster
        .node_ids()
        .filter_map(|node| cluster.entry(node, Index(index)));
    if let Some(entry) = copies.find(|entry| is_match(entry.id)) {
        return LostEntry {
            is_no_op: entry::is_bookkeeping(&entry),
            is_routine: matches!(&entry.text, EntryText::Command(command) if cluster.is_routine_command(command)),
            ..plain(entry.id.term, entry::label(cluster, &entry))
        };
    }
    let written = cluster
        .journal()
        .iter()
        .rev()
        .find_map(|record| match record.what {
            EventKind::Accepted { submission, entry } if is_match(entry) => {
                // The client remembers only its latest requests.
                let request = cluster
                    .journal()
                    .iter()
                    .rev()
                    .find_map(|record| match &record.what {
                        EventKind::Asked {
                            submission: asked,
                            command,
                            ..
                        } if *asked == submission => ClientRequest::parse(command).ok(),
                        _ => None,
                    })?;
                Some(LostEntry {
                    is_routine: cluster.is_routine(submission),
                    ..plain(entry.term, request_text(&request))
                })
            }
            EventKind::Node(Event::Appended {
                first,
                source: AppendSource::TermStart,
                ..
            }) if is_match(first) => Some(LostEntry {
                is_no_op: true,
                ..plain(first.term, entry::short(&EntryText::Blank))
            }),
            _ => None,
        });
    let nearest = if index == first.index.0 { first } else { last };
    written
        .or_else(|| given(first))
        .unwrap_or_else(|| plain(nearest.term, String::new()))
}
