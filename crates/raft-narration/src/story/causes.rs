//! Causes and effects of an event, found in the journal.
//!
//! The journal names the trigger of an event: a message that arrived, or a timer that expired. The node's
//! decision also depends on its state, such as the votes that it has counted. To find the causes of that
//! state, this module searches the node's earlier records. It does not run the node again.

use raft_sim::raft::{AppendSource, CommitReason, RoleReason, TimerReason};
use raft_sim::{
    Action, AskReason, Event, EventId, EventKind, Index, Instant, Journal, LossReason, Micros, NodeId,
    Record, Role, SortedMap, Violation,
};
use std::collections::BTreeSet;

/// Maximum number of events that `past` and `effects` return, including the event itself.
const EVENTS_MAX: usize = 600;
/// Maximum number of journal records that are searched for the causes or the effects of one event.
const SEARCHED_RECORDS_MAX: usize = 6_000;
/// `siblings` ignores causes that are more than this number of records before the event.
const SIBLING_DISTANCE_MAX: u64 = 400;
/// A fault can begin this long before an outage: an answer was still on its way, and the client paused after it.
const OUTAGE_DELAY_MAX: Micros = Micros::from_millis(90);

/// Collecting into a set would add a sort to the page's program.
fn set_of(events: &[EventId]) -> BTreeSet<EventId> {
    let mut set = BTreeSet::new();
    set.extend(events);
    set
}

/// Returns an event with its direct and indirect causes. Beyond `EVENTS_MAX`, the earliest are omitted.
pub fn past(journal: &Journal, event: EventId) -> BTreeSet<EventId> {
    let mut found = BTreeSet::new();
    let mut open = set_of(&[event]);
    while let Some(event) = open.pop_last() {
        if found.len() >= EVENTS_MAX {
            break;
        }
        let Some(record) = journal.get(event) else {
            continue;
        };
        if found.insert(event) {
            open.extend(
                direct_causes(journal, record)
                    .into_iter()
                    .filter(|cause| *cause < event),
            );
        }
    }
    found
}

/// Returns the events that began and ended an outage: faults and their ends, the last election, and the commit.
/// The direct causes of `resumed` are only the client's retries. `since` is the confirmation before the outage.
pub fn outage(journal: &Journal, resumed: &Record, since: Instant) -> BTreeSet<EventId> {
    let before = journal.iter().rev().skip_while(|record| record.id >= resumed.id);
    let mut found = set_of(&[resumed.id]);
    let (mut has_commit, mut leader, mut has_timeout) = (false, None, false);
    for record in before.take_while(|record| record.at.plus(OUTAGE_DELAY_MAX) >= since) {
        let is_step = match &record.what {
            EventKind::Acted(action) => {
                action.request().is_none() && !matches!(action, Action::Configure { .. })
            }
            EventKind::Node(Event::Committed {
                why: CommitReason::Majority { .. },
                ..
            }) => !std::mem::replace(&mut has_commit, true),
            EventKind::Node(Event::RoleChanged { to: Role::Leader, .. }) if leader.is_none() => {
                leader = record.node;
                true
            }
            EventKind::Node(Event::RoleChanged {
                why: RoleReason::ElectionTimeout { .. },
                ..
            }) if record.node == leader => !std::mem::replace(&mut has_timeout, true),
            _ => false,
        };
        if is_step {
            found.insert(record.id);
        }
    }
    found
}

/// Returns an event with its direct and indirect effects. Beyond `EVENTS_MAX`, the latest are omitted.
pub fn effects(journal: &Journal, event: EventId) -> BTreeSet<EventId> {
    let mut found = set_of(&[event]);
    for record in journal.since(EventId(event.0 + 1)).take(SEARCHED_RECORDS_MAX) {
        if found.len() >= EVENTS_MAX {
            break;
        }
        if !is_next_write(journal, record)
            && record.causes.as_slice().iter().any(|cause| found.contains(cause))
        {
            found.insert(record.id);
        }
    }
    found
}

/// Returns `true` for a routine write that merely follows the previous one. Causes and effects end there, or they
/// would run through all writes.
fn is_next_write(journal: &Journal, record: &Record) -> bool {
    let mut causes = record
        .causes
        .as_slice()
        .iter()
        .filter_map(|cause| journal.get(*cause));
    matches!(
        record.what,
        EventKind::Asked {
            why: AskReason::Routine,
            ..
        }
    ) && causes.any(|cause| matches!(cause.what, EventKind::Answered { .. }))
}

/// Returns the direct causes of an event: its trigger, earlier events on its node with the same trigger, and
/// the events on which the node based its decision.
fn direct_causes(journal: &Journal, record: &Record) -> BTreeSet<EventId> {
    if is_next_write(journal, record) {
        return BTreeSet::new();
    }
    let mut found = set_of(record.causes.as_slice());
    // An election timer expires because no message arrived from the leader. The only cause is therefore the
    // reason why no message arrived.
    if matches!(record.what, EventKind::TimerFired) {
        found.clear();
        found.extend(silence_causes(journal, record));
        return found;
    }
    if let Some(node) = record.node {
        found.extend(siblings(journal, record, node));
        found.extend(decision_inputs(journal, record, node));
    }
    if let EventKind::Broken(violation) = &record.what {
        found.extend(conflicting_event(journal, record, violation));
    }
    found
}

/// Returns earlier events on the same node with the same trigger.
fn siblings<'a>(
    journal: &'a Journal,
    record: &'a Record,
    node: NodeId,
) -> impl Iterator<Item = EventId> + 'a {
    let causes = record.causes.as_slice();
    let first = causes
        .iter()
        .filter(|cause| record.id.0 - cause.0 <= SIBLING_DISTANCE_MAX)
        .min();
    let records = first.into_iter().flat_map(|first| journal.since(*first));
    let before = records.take_while(|other| other.id < record.id);
    let own = before.filter(move |other| other.node == Some(node) && can_cause(&other.what));
    own.filter(|other| other.causes.as_slice().iter().any(|cause| causes.contains(cause)))
        .map(|other| other.id)
}

/// Returns `true` if an event can cause later ones on the same node.
const fn can_cause(what: &EventKind) -> bool {
    match what {
        EventKind::Node(event) => !matches!(
            event,
            Event::ElectionTimerReset { .. }
                | Event::Withheld { .. }
                | Event::MessageDropped { .. }
                | Event::Discarded { .. }
                | Event::Probing { .. }
                | Event::Streaming { .. }
        ),
        EventKind::Accepted { .. } | EventKind::Applied { .. } | EventKind::Started { .. } => true,
        _ => false,
    }
}

/// Returns earlier events on which the node based this one, such as counted votes.
fn decision_inputs(journal: &Journal, record: &Record, node: NodeId) -> Vec<EventId> {
    let own = || {
        let before = journal.iter().rev().skip_while(|other| other.id >= record.id);
        before
            .take(SEARCHED_RECORDS_MAX)
            .filter(|other| other.node == Some(node))
    };
    match &record.what {
        EventKind::Node(Event::RoleChanged { to, why, .. }) => match why {
            RoleReason::WonElection { .. }
            | RoleReason::WonPreVote { .. }
            | RoleReason::LostElection { .. } => {
                let yes = !matches!(why, RoleReason::LostElection { .. });
                let asked = matches!(why, RoleReason::WonPreVote { .. });
                deciding_votes(own(), asked, yes)
            }
            RoleReason::NoQuorum { .. } => {
                let before = journal.iter().rev().skip_while(|other| other.id >= record.id);
                silent_peers(before.take(SEARCHED_RECORDS_MAX), node)
            }
            _ if *to == Role::Leader => deciding_votes(own(), false, true),
            _ => Vec::new(),
        },
        EventKind::Node(Event::Committed { upto, why, .. }) => {
            let mut found: Vec<EventId> = stored(own(), *upto).into_iter().collect();
            if matches!(why, CommitReason::Majority { .. }) {
                found.extend(storage_confirmations(own(), *upto));
            }
            found
        }
        EventKind::Node(Event::CommitHeldBack { entry, .. }) => {
            let mut found = storage_confirmations(own(), entry.index);
            found.extend(stored(own(), entry.index));
            found
        }
        EventKind::Applied { upto, .. } => own()
            .find(|other| matches!(&other.what, EventKind::Node(Event::Committed { upto: to, .. }) if to >= upto))
            .map(|other| other.id)
            .into_iter()
            .collect(),
        _ => Vec::new(),
    }
}

/// Returns the votes that decided an election, and the role change that started it. `asked` is `true` for a
/// pre-vote, and `yes` is `true` if the node won.
fn deciding_votes<'a>(own: impl Iterator<Item = &'a Record>, asked: bool, yes: bool) -> Vec<EventId> {
    let mut found = Vec::new();
    for record in own {
        match &record.what {
            EventKind::Node(Event::VoteCounted { granted, pre, .. }) if *pre == asked && *granted == yes => {
                found.push(record.id);
            }
            EventKind::Node(Event::RoleChanged { .. }) => {
                found.push(record.id);
                break;
            }
            EventKind::Started { .. } => break,
            _ => {}
        }
    }
    found
}

/// Returns the event that put an entry into the node's log.
fn stored<'a>(mut own: impl Iterator<Item = &'a Record>, index: Index) -> Option<EventId> {
    let appends_entry = |record: &&Record| matches!(&record.what, EventKind::Node(Event::Appended { first, last, .. }) if first.index <= index && index <= last.index);
    own.find(appends_entry).map(|record| record.id)
}

/// Returns the events from which the leader learned that an entry is stored: the first one for each other
/// node, and the first one for its own disk.
fn storage_confirmations<'a>(own: impl Iterator<Item = &'a Record>, index: Index) -> Vec<EventId> {
    let mut first: Vec<(Option<NodeId>, EventId)> = Vec::new();
    for record in own {
        let holder = match &record.what {
            EventKind::Node(Event::Matched { peer, matched }) if *matched >= index => Some(*peer),
            EventKind::Flushed { last, .. } if last.index >= index => None,
            // Stop where the leader appended the entry: no node can have stored it earlier.
            EventKind::Node(Event::Appended { first, source, .. })
                if first.index <= index && !matches!(source, AppendSource::Leader(_)) =>
            {
                break;
            }
            EventKind::Started { .. } => break,
            _ => continue,
        };
        match first.iter_mut().find(|(other, _)| *other == holder) {
            Some((_, event)) => *event = record.id,
            None => first.push((holder, record.id)),
        }
    }
    first.into_iter().map(|(_, event)| event).collect()
}

/// Returns the reason why a follower received no message from its leader until the timer expired: the leader
/// was stopped or paused, its events are not known, or a message was lost.
fn silence_causes(journal: &Journal, record: &Record) -> Vec<EventId> {
    let Some(node) = record.node else {
        return Vec::new();
    };
    let since = record.causes.as_slice().first().copied().unwrap_or_default();
    let campaigns = journal.since(record.id).take(8).any(|other| {
        matches!(
            &other.what,
            EventKind::Node(Event::RoleChanged {
                why: RoleReason::ElectionTimeout { .. },
                ..
            })
        ) && other.causes.as_slice().contains(&record.id)
    });
    if !campaigns {
        return Vec::new();
    }
    let before = || {
        journal
            .iter()
            .rev()
            .skip_while(|other| other.id >= record.id)
            .take(SEARCHED_RECORDS_MAX)
    };
    let leader = before().find_map(|other| match &other.what {
        EventKind::Node(
            Event::FollowsLeader { leader, .. }
            | Event::ElectionTimerReset {
                why: TimerReason::HeardLeader { leader },
                ..
            },
        ) if other.node == Some(node) => Some(*leader),
        _ => None,
    });
    let Some(leader) = leader.filter(|leader| *leader != node) else {
        return Vec::new();
    };
    let (mut lost, mut is_observed) = (None, false);
    for other in before() {
        match &other.what {
            EventKind::Unobserved if other.node == Some(leader) && !is_observed => return vec![other.id],
            EventKind::Stopped { .. } | EventKind::Paused if other.node == Some(leader) => {
                return vec![other.id];
            }
            EventKind::Started { .. } | EventKind::Resumed { .. } if other.node == Some(leader) => break,
            EventKind::Lost(packet, why)
                if other.id > since
                    && packet.name.from.node() == Some(leader)
                    && packet.name.to.node() == Some(node)
                    && *why != LossReason::Stopped =>
            {
                lost = Some(other.id);
            }
            EventKind::Lost(..) => {}
            _ => is_observed |= other.node == Some(leader),
        }
    }
    lost.into_iter().collect()
}

/// Returns the reasons why a leader has not heard from other nodes: they were stopped or paused, or a message
/// was lost. `before` are the events before the leader stepped down, latest first.
fn silent_peers<'a>(before: impl Iterator<Item = &'a Record>, leader: NodeId) -> Vec<EventId> {
    // For each peer, the reason that was found so far, and `true` once the search for this peer is finished.
    let mut peers: SortedMap<NodeId, (Option<EventId>, bool)> = SortedMap::new();
    for record in before {
        match &record.what {
            EventKind::Node(Event::RoleChanged { to: Role::Leader, .. }) if record.node == Some(leader) => {
                break;
            }
            EventKind::Stopped { .. } | EventKind::Paused | EventKind::Unobserved => {
                if let Some(node) = record.node.filter(|node| *node != leader) {
                    let (why, is_found) = peers.get_or_insert_with(node, Default::default);
                    if !*is_found {
                        (*why, *is_found) = (Some(record.id), true);
                    }
                }
            }
            EventKind::Delivered(packet) if record.node == Some(leader) => {
                if let Some(from) = packet.name.from.node() {
                    peers.get_or_insert_with(from, Default::default).1 = true;
                }
            }
            EventKind::Lost(packet, _) => {
                let peer = match (packet.name.from.node(), packet.name.to.node()) {
                    (Some(from), Some(to)) if from == leader => to,
                    (Some(from), Some(to)) if to == leader => from,
                    _ => continue,
                };
                let (why, is_found) = peers.get_or_insert_with(peer, Default::default);
                if !*is_found {
                    *why = Some(record.id);
                }
            }
            _ => {}
        }
    }
    peers.values().filter_map(|(why, _)| *why).collect()
}

/// Returns the earlier event that conflicts with a violation, such as the election of the other leader, or
/// the commit that was undone.
fn conflicting_event(journal: &Journal, record: &Record, violation: &Violation) -> Option<EventId> {
    let mut before = journal.iter().rev().skip_while(|other| other.id >= record.id);
    let leads = |other: &&Record, node: NodeId, in_term| {
        other.node == Some(node)
            && matches!(&other.what, EventKind::Node(Event::RoleChanged { to: Role::Leader, term, .. }) if *term == in_term)
    };
    let commits = |other: &&Record, index: Index| matches!(&other.what, EventKind::Node(Event::Committed { from, upto, why: CommitReason::Majority { .. } }) if *from < index && index <= *upto);
    let found = match violation {
        Violation::TwoLeaders { term, first, second } => {
            let other = if record.node == Some(*first) {
                second
            } else {
                first
            };
            before.find(|record| leads(record, *other, *term))
        }
        Violation::LeaderLacks { index, .. }
        | Violation::CommittedLost { index, .. }
        | Violation::CommittedAgain { index, .. } => before.find(|record| commits(record, *index)),
        Violation::AppliedDiffers { index, node } => before.find(|record| {
            record.node != Some(*node)
                && matches!(&record.what, EventKind::Applied { first, upto } if first <= index && index <= upto)
        }),
        _ => None,
    };
    found.map(|record| record.id)
}

#[cfg(test)]
mod tests;
