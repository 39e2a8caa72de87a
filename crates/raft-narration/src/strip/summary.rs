//! The panels of any run: one for each of its latest leaders, just before it stops leading or the next one wins.
//!
//! The timeline knows the leaders and the actions, so only a short stretch before each panel is replayed.

use super::facts::{Fact, Kind, of_action};
use super::logs::{first_loss, views};
use super::{PANELS_MAX, Panel, panels, texts};
use crate::conditions::sets_conditions;
use raft_sim::{Action, Cluster, EventId, Index, Instant, NodeId, Observed, Reign, Run, Stamp, Stamped};

/// Of more faults and changes of members in one panel, only the latest are told.
const FAULTS_MAX: usize = 24;
/// The most entries at the end of a log that are searched for a committed one.
const SEARCHED_MAX: usize = 2_000;

/// Returns the panels, and the number of earlier ones that are left out.
pub(super) fn panels(run: &Run) -> (Vec<Panel>, usize) {
    let reigns = &run.timeline().reigns;
    let omitted = reigns.len().saturating_sub(PANELS_MAX);
    let (mut groups, mut clusters) = (Vec::new(), Vec::<Cluster>::new());
    let mut from = reigns
        .get(omitted)
        .filter(|_| omitted > 0)
        .map_or(Instant::ZERO, |reign| reign.from);
    for position in omitted..reigns.len().max(1) {
        let reign = reigns.get(position);
        let until = match reign.zip(reigns.get(position + 1)) {
            Some((reign, next)) => {
                let end = reign.to.map_or(next.from, |to| to.min(next.from));
                Instant(end.0.saturating_sub(1)).max(reign.from)
            }
            None => run.end(),
        };
        let cluster = cluster_at(run, until);
        groups.push(facts(run, reign, (from, until), &cluster, clusters.last()));
        clusters.push(cluster);
        from = Instant(until.0 + 1);
    }
    (panels::drawn(&groups, &clusters, None), omitted)
}

fn cluster_at(run: &Run, at: Instant) -> Cluster {
    let mut copy = run.course_before(Stamp { at, after: 0 });
    while !copy.is_at_end() && copy.next_at().is_some_and(|next| next <= at) && copy.step_event() {}
    copy.cluster().clone()
}

fn facts(
    run: &Run,
    reign: Option<&Reign>,
    (from, until): (Instant, Instant),
    cluster: &Cluster,
    before: Option<&Cluster>,
) -> Vec<Fact> {
    let fact = |kind, words| Fact::new(EventId::default(), kind, words);
    let all = run.actions();
    let [first, end] = [from, Instant(until.0.saturating_add(1))]
        .map(|at| all.partition_point(|action| action.stamp.at < at));
    let actions = &all[first..end];
    // A preset has a dozen actions, of which the first is told.
    let is_repeat = |at: usize| {
        let pair = &actions[at.saturating_sub(1)..=at];
        at > 0
            && pair[0].stamp.at == pair[1].stamp.at
            && pair.iter().all(|done| sets_conditions(&done.action))
    };
    let writes = actions.iter().filter(|done| is_write(&done.action)).count();
    let repeats = (0..actions.len()).filter(|at| is_repeat(*at)).count();
    let skipped = (actions.len() - writes - repeats).saturating_sub(FAULTS_MAX);
    let added = all[..first].iter().filter(|done| done.action == Action::AddNode);
    let mut newest = added.fold(cluster.settings().nodes, |nodes, _| nodes + 1);
    let (mut facts, mut unsaid) = (Vec::new(), reign);
    let mut tell_win = |facts: &mut Vec<Fact>, at: Instant| {
        if let Some(reign) = unsaid.take_if(|reign| reign.from <= at) {
            facts.push(fact(
                Kind::Win(reign.term),
                texts::wins(reign.leader, reign.term, None),
            ));
        }
    };
    let others = (actions.iter().enumerate()).filter(|(at, done)| !is_repeat(*at) && !is_write(&done.action));
    for (position, (_, Stamped { stamp, action })) in others.enumerate() {
        tell_win(&mut facts, stamp.at);
        newest += u32::from(*action == Action::AddNode);
        if position >= skipped {
            facts.extend(of_action(cluster, EventId::default(), action, NodeId(newest)));
        }
    }
    tell_win(&mut facts, until);
    if reign.is_none() {
        facts.push(fact(Kind::Election, texts::no_leader()));
    }
    let mut note = texts::commands_sent(writes) + &texts::left_out(skipped + repeats);
    if let Some(reign) = reign {
        note += &texts::has_committed(reign.leader, committed_by(reign, cluster));
    }
    for node in views(cluster) {
        if let Some(index) = before.and_then(|before| first_loss(before, cluster, &node)) {
            note += &texts::has_lost(node.id, index);
        }
    }
    let mut violations = run.timeline().broken.iter();
    if let Some((.., violation)) = violations.find(|(at, ..)| (from..=until).contains(at)) {
        note += &texts::violated(violation);
    }
    if let Some(last) = facts.last_mut() {
        last.note = note;
    }
    facts
}

fn is_write(action: &Action) -> bool {
    action.request().is_some()
}

/// Returns the last committed entry of a leader's own term that is still in its log.
fn committed_by(reign: &Reign, cluster: &Cluster) -> Option<Index> {
    let last = cluster.node(reign.leader)?.status.last.index.0;
    let indices = (1..=last).rev().take(SEARCHED_MAX);
    let mut entries = indices.map_while(|index| cluster.entry(reign.leader, Index(index)));
    let found = entries.find(|entry| entry.committed_by_leader && entry.id.term == reign.term);
    found.map(|entry| entry.id.index)
}
