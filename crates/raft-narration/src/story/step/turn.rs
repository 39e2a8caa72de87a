//! Finds the steps of a run. Whether a place ends a step depends only on the run, so that going back undoes going forward.
//!
//! All searches play copies of the run.

use super::{Step, changes, is_input, node_views};
use crate::conditions::usual::UsualConditions;
use raft_sim::raft::DropReason;
use raft_sim::{
    Cluster, Direction, Event, EventId, EventKind, MessageKind, Packet, PacketKind, Place, Record, Run,
};

/// A search gives up after this many events, as it must if nothing happens any more.
const SEARCHED_EVENTS_MAX: u64 = 16_384;
/// A search backwards first looks at this many events. Each further attempt looks at four times as many.
const FIRST_WINDOW_EVENTS: u64 = 64;
/// A step looks back at no more records than this, because a run keeps only 128 after a jump.
pub(super) const RECORDS_KEPT: usize = 120;

/// An action or an event with its immediate effects. For a real node, it is all inputs until its host polls it.
#[derive(Clone, Copy, Debug)]
pub struct Turn {
    pub from: Place,
    pub to: Place,
    /// `false` if *Step* passes over it.
    is_step: bool,
}

/// Returns the next or the previous step.
pub fn neighbour(run: &Run, direction: Direction) -> Option<(Turn, Step)> {
    let here = run.place();
    if direction == Direction::Back {
        // If time has passed since a step, that step is the previous one.
        let cluster = run.cluster();
        let is_later = cluster.stamp().after == 0 && cluster.journal().last()?.at < cluster.stamp().at;
        return latest(run, &|turn| {
            turn.is_step && (turn.to < here || is_later && turn.to == here)
        });
    }
    let mut copy = run.copy_at(here);
    while copy.place().events < here.events + SEARCHED_EVENTS_MAX {
        let turn = play_turn(&mut copy)?;
        if turn.is_step {
            return derive(run, turn);
        }
    }
    None
}

/// Returns the latest event or action as a step, even if *Step* would pass over it.
pub fn containing(run: &Run) -> Option<(Turn, Step)> {
    let here = run.place();
    latest(run, &|turn| here <= turn.to)
}

/// Returns the latest turn that begins before the current place, and fits.
fn latest(run: &Run, fits: &dyn Fn(Turn) -> bool) -> Option<(Turn, Step)> {
    let here = run.place();
    let mut window = FIRST_WINDOW_EVENTS;
    loop {
        let events = here.events.saturating_sub(window);
        let start = run.copy_at(Place { events, actions: 0 });
        let (mut copy, mut found) = (start.copy_at(start.place()), None);
        if copy.cluster().awaits_poll() {
            play_turn(&mut copy)?;
        }
        while copy.place() < here
            && let Some(turn) = play_turn(&mut copy)
        {
            found = Some(turn).filter(|turn| fits(*turn)).or(found);
        }
        if found.is_some() || events == 0 || window >= SEARCHED_EVENTS_MAX {
            return derive(&start, found?);
        }
        window *= 4;
    }
}

fn derive(run: &Run, turn: Turn) -> Option<(Turn, Step)> {
    let mut copy = run.copy_at(turn.from);
    let earlier = copy.cluster().clone();
    let first = earlier.journal().end();
    let handled = copy.watch_until(turn.to);
    Some((turn, Step::of(&earlier, copy.cluster(), first, &handled)?))
}

/// Returns `None` if nothing more happens.
fn play_turn(run: &mut Run) -> Option<Turn> {
    let (from, first) = (run.place(), run.cluster().journal().end());
    let before = node_views(run.cluster());
    while run.step_event() && run.cluster().awaits_poll() {}
    let to = run.place();
    let has_records = run.cluster().journal().end() > first;
    let is_step = has_records
        && !restores_conditions(run, first)
        && (changes::differ(&before, &node_views(run.cluster())) || is_news(run, first));
    (to > from).then_some(Turn { from, to, is_step })
}

/// Returns `true` for an action that only ends what a lesson or a scene has staged.
fn restores_conditions(run: &Run, first: EventId) -> bool {
    let cluster = run.cluster();
    cluster
        .journal()
        .get(first)
        .is_some_and(|record| match &record.what {
            EventKind::Acted(action) => {
                !cluster.is_real() && UsualConditions::of(cluster.settings()).are_set_by(action)
            }
            _ => false,
        })
}

/// Returns `true` if the records since `first` are worth a step, although they change no variable.
fn is_news(run: &Run, first: EventId) -> bool {
    let cluster = run.cluster();
    let records = || cluster.journal().since(first);
    let mut inputs = records().filter(|record| is_input(record)).peekable();
    match inputs.peek().map(|input| &input.what) {
        // One click can be several actions, such as a setting for each node.
        Some(EventKind::Acted(_)) if records().count() == 1 => {
            let next = run.actions().get(run.place().actions);
            next.is_none_or(|next| next.stamp != cluster.stamp())
        }
        // The step that caused a write has already told what waits for it.
        Some(EventKind::Flushed { .. })
            if inputs.all(|input| matches!(input.what, EventKind::Flushed { .. })) =>
        {
            records().any(|record| {
                matches!(record.what, EventKind::Lost(..) | EventKind::Broken(_)) && !is_quiet(record)
            })
        }
        _ if records().any(|record| is_about_repeated_refusal(cluster, record)) => false,
        _ if !records().all(is_quiet) => true,
        _ => records()
            .find(|record| sends_heartbeat(record))
            .is_some_and(|round| {
                let earlier = cluster
                    .journal()
                    .iter()
                    .rev()
                    .skip_while(|record| record.id >= first);
                (earlier.take(RECORDS_KEPT))
                    .take_while(|record| !(sends_heartbeat(record) && record.node == round.node))
                    .all(is_quiet)
            }),
    }
}

/// Returns `true` if a follower repeats its last refusal, or if a leader of Figure 2 ignores such a repetition.
fn is_about_repeated_refusal(cluster: &Cluster, record: &Record) -> bool {
    match record.what {
        EventKind::Node(Event::MessageDropped {
            why: DropReason::Overtaken,
            ..
        }) => cluster.is_figure_2_only(),
        _ => cluster.repeats_refusal(record),
    }
}

pub(super) const fn is_heartbeat(packet: &Packet) -> bool {
    matches!(
        packet.kind,
        PacketKind::Raft(MessageKind::Heartbeat | MessageKind::HeartbeatReply)
    )
}

pub(super) fn sends_heartbeat(record: &Record) -> bool {
    matches!(&record.what, EventKind::Sent(packet) if packet.kind == PacketKind::Raft(MessageKind::Heartbeat))
}

/// Returns `true` for a timer, a heartbeat, or the reply to one.
const fn is_quiet(record: &Record) -> bool {
    match &record.what {
        EventKind::Sent(packet)
        | EventKind::Delivered(packet)
        | EventKind::Waits(packet)
        | EventKind::Lost(packet, _)
        | EventKind::Duplicated { original: packet, .. } => is_heartbeat(packet),
        EventKind::Node(Event::MessageDropped { kind, why, .. }) => {
            matches!(kind, MessageKind::HeartbeatReply)
                || matches!((kind, why), (MessageKind::Heartbeat, DropReason::Paused))
        }
        EventKind::TimerFired | EventKind::Node(Event::ElectionTimerReset { .. }) => true,
        _ => false,
    }
}
