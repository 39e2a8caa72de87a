//! Finds the decision that a harm needs, by replays in which the paper's rules take over.

use super::facts::Turn;
use super::texts;
use crate::conditions::deviations::Deviations;
use crate::conditions::edit_action;
use raft_sim::edits::{Decision, Expression, Harm};
use raft_sim::{
    Action, Cluster, Event, EventId, EventKind, Instant, JumpTo, Micros, NodeId, Recording, Replay, Stamp,
    Stamped,
};

/// A harm is looked for only in this many events, so that the page stays responsive.
const EVENTS_MAX: u64 = 8_000;
/// A replay goes on for this long after the harm, which another decision may only have put off.
const GRACE: Micros = Micros::from_millis(500);
/// The messages of one broadcast arrive within this time.
const BROADCAST: Micros = Micros::from_millis(20);

/// A decision in which a rewritten rule differs from the paper's.
pub(super) struct Departure {
    pub(super) event: EventId,
    node: NodeId,
    decision: Decision,
    at: Instant,
    /// The number of events that the cluster has handled by then.
    events: u64,
    /// The places before and after the step of the decision, each with the number of actions so far.
    around: [(Stamp, usize); 2],
    edits: Vec<Expression>,
}

impl Departure {
    fn turn(&self, frame: &'static str, remark: String) -> Turn {
        Turn {
            events: self.events,
            event: Some(self.event),
            node: self.node,
            decision: self.decision.clone(),
            frame,
            remark,
        }
    }
}

/// Returns the paper's decision where a run and its replay part. `None` if an action lies between that and the decisive
/// departure, because it is then about something else.
pub(super) fn parting(departures: &[Departure], decisive: EventId) -> Option<Turn> {
    let (first, decisive) = (
        departures.first()?,
        departures.iter().find(|one| one.event == decisive)?,
    );
    let mut turn = first.turn(texts::PAPER_DIFFERS.now(), String::new());
    (turn.event, turn.decision.result) = (None, turn.decision.by_paper);
    (first.around[0].1 == decisive.around[0].1).then_some(turn)
}

/// Returns how the Raft of a run differs from the paper's, where that has changed a decision, and the part of the run
/// that was looked at.
pub(super) fn departures(recording: &Recording) -> Option<(Deviations, Vec<Departure>, Recording)> {
    let mut replay = Replay::of(recording, |_| {}).ok()?;
    let mut deviations = Deviations::of(replay.cluster());
    let (mut found, mut actions) = (Vec::new(), 0);
    while replay.cluster().events() < EVENTS_MAX {
        let (before, since) = (
            (replay.cluster().stamp(), actions),
            replay.cluster().journal().end(),
        );
        if !replay.step() {
            break;
        }
        let cluster = replay.cluster();
        for record in cluster.journal().since(since) {
            match (&record.what, record.node) {
                (EventKind::Acted(_), _) => actions += 1,
                (EventKind::Node(Event::RuleDecided(decision)), Some(node)) => {
                    deviations.edits = cluster.edits().cloned().collect();
                    found.push(Departure {
                        event: record.id,
                        node,
                        decision: Decision::clone(decision),
                        at: record.at,
                        events: cluster.events(),
                        around: [before, (cluster.stamp(), actions)],
                        edits: deviations.edits.clone(),
                    });
                }
                _ => {}
            }
        }
    }
    Some((deviations, found, replay.recording()))
}

/// Returns the departure that seals the harm: with the paper's rules from there on it does not happen, and with them
/// from the next one on it still does. In a run that is stuck, this is the latest one.
pub(super) fn decisive(recording: &Recording, departures: &[Departure], harm: &Harm) -> Option<Turn> {
    let frame = texts::YOURS_DIFFERS.now();
    if let Harm::Stuck { since } = harm {
        let last = departures.last()?;
        let is_repeat = |other: &&Departure| {
            other.at >= *since
                && (other.decision.rule, other.decision.result) == (last.decision.rule, last.decision.result)
        };
        return Some(last.turn(frame, texts::repeats(departures.iter().filter(is_repeat).count())));
    }
    let harms = |from: &Departure, is_once| {
        let actions = with_paper_from(&recording.actions, from, is_once);
        let end = Stamp {
            at: recording.end.at.plus(GRACE),
            after: 0,
        };
        played(recording, actions, end).is_some_and(|replayed| Harm::of(&replayed).is_some())
    };
    let (mut harmless, mut harmful) = (0, departures.len());
    while harmful - harmless > 1 {
        let middle = usize::midpoint(harmless, harmful);
        match harms(&departures[middle], false) {
            true => harmful = middle,
            false => harmless = middle,
        }
    }
    let found = departures.get(harmless)?;
    // One broadcast can lead several nodes to the same decision. The first of them gets the frame.
    let is_alike = |other: &&Departure| {
        let key = |one: &Departure| {
            (
                one.decision.rule,
                one.decision.from,
                one.decision.result,
                one.around[0].1,
            )
        };
        key(other) == key(found) && other.at.0.abs_diff(found.at.0) <= BROADCAST.0
    };
    let first = departures.iter().find(is_alike)?;
    let mut others = Vec::new();
    for other in departures.iter().filter(is_alike) {
        if other.node != first.node && !others.contains(&other.node) {
            others.push(other.node);
        }
    }
    let framed = if others.is_empty() { found } else { first };
    let is_one_of_several = harmful < departures.len() && harms(framed, true);
    Some(framed.turn(frame, texts::decide_alike(&others, is_one_of_several)))
}

/// Gives the nodes the paper's rules for one step, or from that step on.
fn with_paper_from(actions: &[Stamped], from: &Departure, is_once: bool) -> Vec<Stamped> {
    let mut actions = actions.to_vec();
    let [(before, position), (after, next)] = from.around;
    let mut insert = |position: usize, stamp, edit: &Expression| {
        let action = edit_action(edit);
        actions.insert(position.min(actions.len()), Stamped { stamp, action });
    };
    for edit in from.edits.iter().filter(|_| is_once) {
        insert(next, after, edit);
    }
    for edit in &from.edits {
        insert(position, before, &Expression::of_paper(edit.rule()));
    }
    actions
}

/// Returns the run with the same actions, but the paper's rules. Each edit is taken back at once instead of left out:
/// after an edit, leaders also send the paper's empty appends, and the actions name messages by their number.
pub(super) fn with_paper(recording: &Recording) -> Option<Recording> {
    let mut actions = Vec::new();
    for Stamped { stamp, action } in &recording.actions {
        let undo = match action {
            Action::EditRule { rule, .. } => Some(edit_action(&Expression::of_paper(*rule))),
            _ => None,
        };
        for action in [Some(action.clone()), undo].into_iter().flatten() {
            actions.push(Stamped {
                stamp: *stamp,
                action,
            });
        }
    }
    played(recording, actions, recording.end)
}

/// Returns the run up to its first commit after the other one has got stuck.
pub(super) fn until_next_commit(recording: &Recording, since: Instant) -> Option<Recording> {
    let end = Stamp {
        at: Instant(u64::MAX),
        after: 0,
    };
    let mut replay = replay(recording, recording.actions.clone(), end)?;
    let has_committed = |cluster: &Cluster, from| {
        (cluster.journal().since(from)).any(|record| record.at > since && JumpTo::Commit.matches(record))
    };
    loop {
        let from = replay.cluster().journal().end();
        (replay.cluster().events() <= EVENTS_MAX && replay.step()).then_some(())?;
        if has_committed(replay.cluster(), from) {
            return Some(replay.recording());
        }
    }
}

fn replay(model: &Recording, actions: Vec<Stamped>, end: Stamp) -> Option<Replay> {
    Replay::new(model.settings.clone(), model.seed, actions, end).ok()
}

fn played(model: &Recording, actions: Vec<Stamped>, end: Stamp) -> Option<Recording> {
    let mut replay = replay(model, actions, end)?;
    replay.finish(EVENTS_MAX);
    Some(replay.recording())
}
