//! The four writes of the opening, and when each is due.

use crate::modes::faults::{event_time, has_led};
use crate::modes::opening::step::elected_at;
use raft_narration::conditions::rule::current_settings;
use raft_narration::conditions::{START_WRITING, past_actions, starts_writing, stops_writing};
use raft_narration::topology::islands::{is_replicating, islands};
use raft_narration::topology::reach::Reach;
use raft_narration::topology::recipient::Recipient;
use raft_narration::topology::running::{Voters, repairs, runs};
use raft_sim::{
    Action, Cluster, Event, EventKind, Instant, Micros, NodeId, Observed, Role, Run, SubmissionState,
    SubmissionView,
};

pub(super) const FIRST: &str = "set x 5";
pub(super) const WITHOUT_LEADER: &str = "set y 2";
pub(super) const ON_SMALL_SIDE: &str = "set x 3";
pub(super) const ON_LARGE_SIDE: &str = "set x 8";

/// Leaves time for some rounds of heartbeats. With this value, the acknowledgements of the first write arrive one by one,
/// and each later election that a watcher sees has one candidate.
const FIRST_AFTER_ELECTION: Micros = Micros::from_millis(250);
/// The empty logs are shown for the rest of that time.
const LOGS_AFTER_ELECTION: Micros = Micros::from_millis(140);
const LOGS_WITH_CUT_LINK: Micros = Micros::from_millis(30);
/// The first election is among the first records of the journal, unless the visitor has prevented it.
const SEARCHED_RECORDS_MAX: usize = 400;
/// Without a write, a follower behind a cut link stays up to date, and takes over when its timer runs out.
const FIRST_WITH_CUT_LINK: Micros = Micros::from_millis(60);
/// A write waits until the last news has been told. A follower behind a cut link times out much later.
const NEWS_STANDS: Micros = Micros::from_millis(10);

/// Returns what a click on the client does: it writes the next value of `x`.
pub fn next_write(run: &Run) -> Action {
    let command = (5..=u32::MAX)
        .map(|value| format!("set x {value}"))
        .find(|command| command != ON_LARGE_SIDE && !was_sent(run, command));
    submit(
        Recipient::Leader.node(run.cluster()),
        &command.unwrap_or_default(),
    )
}

/// Returns what the client does now in the opening. With pre-vote, which a cut link has switched on, it keeps writing.
/// It starts once a leader with a majority has been announced, since no caption would tell it before.
pub(super) fn due_in_opening(run: &Run) -> Option<Action> {
    let cluster = run.cluster();
    let keeps_writing = || {
        was_sent(run, FIRST)
            && current_settings(cluster).pre_vote
            && working_leader(cluster).is_some()
            && elected_at(run).is_some_and(|at| has_stood(cluster, at))
    };
    on_small_side(run)
        .or_else(|| on_large_side(run))
        .or_else(|| first(run))
        .or_else(|| routine(run).filter(|_| keeps_writing()))
}

/// Returns what the client does now in the lab. It leaves the stage to a visitor who types commands.
///
/// A fault in the lab starts the routine writes by itself. They are due here only if it has come before the first write,
/// in the opening, or between two steps.
pub(super) fn due_in_lab(run: &Run) -> Option<Vec<Action>> {
    let has_done = |is_like: fn(&Action) -> bool| past_actions(run).iter().any(|done| is_like(&done.action));
    if was_switched(run) {
        return None;
    }
    let has_fault = !repairs(run.cluster()).is_empty();
    // Such a fault can last, and its cost shows only while the client writes.
    if has_fault && has_done(|action| matches!(action, Action::Pause { .. } | Action::Partition { .. })) {
        let split = (!islands(run).is_empty()).then_some(Action::SplitClients);
        return is_told(run).then(|| [START_WRITING].into_iter().chain(split).collect());
    }
    let action = match has_any_request(run) {
        true => routine(run).filter(|_| has_fault),
        false => first(run),
    };
    Some(vec![action?])
}

/// Returns `true` from shortly before the first write on. The stage has then come to rest when that travels.
pub(super) fn are_logs_shown(cluster: &Cluster) -> bool {
    cluster.submissions().next().is_some() || logs_at(cluster).is_some_and(|at| event_time(cluster) >= at)
}

/// The time at which the empty logs appear. A cut brings the first write forward, and them with it.
pub(super) fn logs_at(cluster: &Cluster) -> Option<Instant> {
    let early = || cluster.journal().iter().take(SEARCHED_RECORDS_MAX);
    let win = early().find(|record| {
        matches!(
            record.what,
            EventKind::Node(Event::RoleChanged { to: Role::Leader, .. })
        )
    })?;
    let usual = win.at.plus(LOGS_AFTER_ELECTION);
    let cut = early().find(|record| matches!(record.what, EventKind::Acted(Action::CutBoth { .. })));
    let soonest = win.at.plus(LOGS_WITH_CUT_LINK);
    Some(cut.map_or(usual, |cut| cut.at.plus(NEWS_STANDS).clamp(soonest, usual)))
}

pub(super) fn has_any_request(run: &Run) -> bool {
    (past_actions(run).iter()).any(|done| done.action.request().is_some())
}

fn first(run: &Run) -> Option<Action> {
    let cluster = run.cluster();
    if was_sent(run, FIRST) || !is_told(run) || is_waiting(cluster) || is_replicating(cluster) {
        return None;
    }
    let leader = working_leader(cluster)?;
    let reigns = &run.timeline().reigns;
    let is_only_leader = reigns.iter().filter(|reign| reign.to.is_none()).count() == 1;
    let wait = match Reach::of(cluster).has_cuts() {
        true => FIRST_WITH_CUT_LINK,
        false => FIRST_AFTER_ELECTION,
    };
    let after_logs = logs_at(cluster).map(|at| at.plus(LOGS_WITH_CUT_LINK));
    let is_due = Some(event_time(cluster)) >= after_logs.max(Some(reigns.last()?.from.plus(wait)));
    (is_only_leader && is_due).then(|| submit(leader, FIRST))
}

/// Returns the write for a leader that has just been stopped.
pub(super) fn without_leader(run: &Run) -> Option<Action> {
    let cluster = run.cluster();
    let last = past_actions(run).last()?;
    let Action::Stop { node } = last.action else {
        return None;
    };
    let is_only_news = cluster.leader().is_none()
        && !cluster.is_writing()
        && !is_waiting(cluster)
        && !Reach::of(cluster).has_cuts()
        && !Voters::of(cluster).are_too_few();
    let is_next = confirmed_at(cluster, FIRST).is_some() && !was_sent(run, WITHOUT_LEADER);
    (is_only_news && is_next && has_led(node, last, run)).then(|| submit(node, WITHOUT_LEADER))
}

/// A client that keeps writing gets its second client from [`Action::SplitClients`].
fn on_small_side(run: &Run) -> Option<Action> {
    let cluster = run.cluster();
    let large_side = cluster.client_side();
    if large_side.is_empty() || cluster.second_client().is_some() || cluster.is_writing() || !is_told(run) {
        return None;
    }
    // A third write that is stuck would show nothing new.
    if named(cluster).filter(|write| !write.state.is_settled()).count() >= 2 {
        return None;
    }
    let node = (cluster.leader()).filter(|leader| !large_side.contains(leader) && runs(cluster, *leader))?;
    let command = ON_SMALL_SIDE.to_owned();
    Some(Action::SubmitOnce { node, command })
}

fn on_large_side(run: &Run) -> Option<Action> {
    let cluster = run.cluster();
    // Without a majority the write would be stuck, and its line would hide the election.
    let leader = working_leader(cluster).filter(|leader| cluster.client_side().contains(leader))?;
    let rival = find(cluster, ON_SMALL_SIDE).filter(|write| !write.state.is_settled())?;
    let is_next = rival.node != leader && !was_sent(run, ON_LARGE_SIDE) && !cluster.is_writing();
    (is_next && is_told(run) && !is_waiting(cluster)).then(|| submit(leader, ON_LARGE_SIDE))
}

fn routine(run: &Run) -> Option<Action> {
    let cluster = run.cluster();
    if was_switched(run) || cluster.leader().is_none() {
        return None;
    }
    (is_told(run) && !is_waiting(cluster) && !is_replicating(cluster)).then_some(START_WRITING)
}

/// Returns the latest leader, if it reaches a majority.
pub(super) fn working_leader(cluster: &Cluster) -> Option<NodeId> {
    (cluster.leader()).filter(|leader| Reach::of(cluster).has_majority(cluster, *leader))
}

/// Returns `true` if the routine writes have been switched on or off.
pub(super) fn was_switched(run: &Run) -> bool {
    (past_actions(run).iter()).any(|done| starts_writing(&done.action) || stops_writing(&done.action))
}

/// Returns `true` once the last action has been told, and the answer to a retry, which may have left a second copy.
pub(super) fn is_told(run: &Run) -> bool {
    let cluster = run.cluster();
    let acted = past_actions(run).last().map(|last| last.stamp.at);
    let retries = named(cluster).filter(|write| write.attempts > 1);
    let news = retries.filter_map(|write| done_at(&write)).chain(acted).max();
    news.is_none_or(|at| has_stood(cluster, at)) && !has_just_committed_second_copy(cluster)
}

/// That can be long after the answer, if a split came between.
fn has_just_committed_second_copy(cluster: &Cluster) -> bool {
    let Some(leader) = cluster.leader().and_then(|leader| cluster.node(leader)) else {
        return false;
    };
    let mut recent = (cluster.journal().iter().rev()).take_while(|record| !has_stood(cluster, record.at));
    !cluster.is_writing()
        && cluster.is_repeat(leader.id, leader.status.commit)
        && recent.any(|record| {
            record.node == Some(leader.id) && matches!(record.what, EventKind::Node(Event::Committed { .. }))
        })
}

/// Returns `true` if the news of an instant has stood long enough for a caption.
pub(super) fn has_stood(cluster: &Cluster, news_at: Instant) -> bool {
    event_time(cluster).since(news_at) >= NEWS_STANDS
}

fn submit(node: NodeId, command: &str) -> Action {
    let command = command.to_owned();
    Action::Submit { node, command }
}

pub(super) fn is_write(action: &Action, wanted: &str) -> bool {
    action.request() == Some(wanted)
}

pub(super) fn was_sent(run: &Run, command: &str) -> bool {
    past_actions(run)
        .iter()
        .any(|done| is_write(&done.action, command))
}

/// Returns the writes that are not routine.
pub(super) fn named(cluster: &Cluster) -> impl Iterator<Item = SubmissionView<'_>> {
    cluster
        .submissions()
        .filter(|write| !cluster.is_routine(write.id))
}

pub(super) fn find<'a>(cluster: &'a Cluster, command: &str) -> Option<SubmissionView<'a>> {
    named(cluster).find(|write| write.command.to_string() == command)
}

pub(super) fn confirmed_at(cluster: &Cluster, command: &str) -> Option<Instant> {
    done_at(&find(cluster, command)?)
}

pub(super) const fn done_at(write: &SubmissionView) -> Option<Instant> {
    match write.state {
        SubmissionState::Done { at, .. } => Some(*at),
        _ => None,
    }
}

/// Returns `true` if the first client waits for a write that is not routine. A pinned one may never get an answer.
pub(super) fn is_waiting(cluster: &Cluster) -> bool {
    let mut open = named(cluster).filter(|write| !write.state.is_settled());
    open.any(|write| Some(write.id) != cluster.second_client() && !cluster.is_pinned(write.id))
}
