//! Groups facts into panels, and chooses the moment that each panel shows.

use super::facts::{Fact, Facts, Focus, Kind};
use super::logs::{Logs, Row};
use super::{PANELS_MAX, Panel, texts};
use raft_sim::{Cluster, EventId, Observed, Recording, Run, Term};

/// Returns the panels, and the number of earlier ones that are left out.
pub(super) fn of_facts(recording: &Recording, facts: Facts, focus: &Focus) -> Option<(Vec<Panel>, usize)> {
    let groups = grouped(facts.list);
    let omitted = groups.len().saturating_sub(PANELS_MAX);
    let mut run = Run::open(recording).ok()?;
    let mut clusters = Vec::new();
    for (position, group) in groups.iter().enumerate().skip(omitted) {
        let next = groups.get(position + 1).and_then(|next| next.first());
        let event = next.map_or(facts.last, |next| moment(group, next.step, &facts.changes));
        run.seek_event(event).then_some(())?;
        clusters.push(run.cluster().clone());
    }
    let mut panels = drawn(&groups[omitted..], &clusters, Some(focus));
    let last = panels.last_mut()?;
    last.why = format!("{} {}", last.why, facts.ending).trim().to_owned();
    Some((panels, omitted))
}

/// There is always at least one group. An action stays with what it has interrupted, and a repair begins the next panel.
fn grouped(facts: Vec<Fact>) -> Vec<Vec<Fact>> {
    let (mut groups, mut group) = (Vec::new(), Vec::<Fact>::new());
    for fact in facts {
        let told = group.iter().rposition(|fact| !fact.kind.is_action());
        if let Some(told) = told.filter(|told| begins_panel(&group, *told, &fact)) {
            let is_framed = group.iter().any(|fact| fact.frame.is_some());
            let staying =
                (group[told + 1..].iter()).take_while(|fact| !is_framed && fact.kind == Kind::Fault);
            let next = group.split_off(told + 1 + staying.count());
            let done = std::mem::replace(&mut group, next);
            let is_first_win_alone = groups.is_empty()
                && matches!(
                    done[..],
                    [Fact {
                        kind: Kind::Win(_),
                        frame: None,
                        ..
                    }]
                );
            if !(is_first_win_alone && matches!(fact.kind, Kind::Win(_))) {
                groups.push(done);
            }
        }
        group.push(fact);
    }
    groups.push(group);
    groups
}

/// `told` is the position of the group's last fact that is no action.
fn begins_panel(group: &[Fact], told: usize, fact: &Fact) -> bool {
    let has = |test: fn(&Fact) -> bool| group.iter().any(test);
    group[told].step != fact.step
        && match fact.kind {
            Kind::Fault | Kind::Repair => false,
            _ if fact.is_decisive => true,
            Kind::Election | Kind::Win(_) => {
                has(|fact| matches!(fact.kind, Kind::Win(_) | Kind::Log | Kind::Loss))
            }
            // The picture could not show both the entry and its loss.
            Kind::Loss => {
                has(|fact| fact.kind == Kind::Log || fact.frame.is_some())
                    && !has(|fact| fact.kind == Kind::Loss)
            }
            Kind::Log => has(|fact| fact.frame.is_some()) && told + 1 < group.len(),
        }
}

/// A framed panel shows its last fact. Any other also shows what the logs have received before the next panel.
fn moment(group: &[Fact], next: EventId, changes: &[EventId]) -> EventId {
    let last = group.last().map_or(next, |fact| fact.step);
    let is_framed = group.iter().any(|fact| fact.frame.is_some());
    let change = changes.iter().rfind(|change| **change < next && !is_framed);
    change.map_or(last, |change| last.max(*change))
}

/// Makes a panel of each group, with the cluster at its moment.
pub(super) fn drawn(groups: &[Vec<Fact>], clusters: &[Cluster], focus: Option<&Focus>) -> Vec<Panel> {
    let mut panels = Vec::new();
    for (position, (group, cluster)) in groups.iter().zip(clusters).enumerate() {
        let mut logs = Logs::of(clusters, position, focus);
        let mut notes = Vec::new();
        let mut frame = None;
        let mut won = None;
        for fact in group {
            // A framed vote has compared the logs already.
            let is_repeat = matches!(fact.kind, Kind::Win(_))
                && group
                    .iter()
                    .any(|other| other.frame.is_some() && other.kind == Kind::Election);
            if !is_repeat && !notes.contains(&fact.note) {
                notes.push(fact.note.clone());
            }
            frame = frame.or(fact.frame);
            if fact.frame.is_some() || logs.message.is_none() {
                logs.message = fact.message;
            }
            if let Kind::Win(term) = fact.kind {
                won = Some(term.0);
            }
        }
        // A node that is cut off may be many terms ahead of what the panel is about.
        let rank = |row: &&Row| {
            (
                logs.message.is_some_and(|(_, to)| to == row.node),
                row.leads,
                row.term,
            )
        };
        let term = won.or(logs.rows.iter().max_by_key(rank).map(|row| row.term));
        let term = term.unwrap_or(0);
        let why =
            notes.concat() + &term_changes(groups, &panels, (term, &logs), focus.and_then(Focus::election));
        panels.push(Panel {
            event: cluster
                .journal()
                .last()
                .map(|record| record.id)
                .unwrap_or_default(),
            at: cluster.journal().last().map_or(cluster.now(), |record| record.at),
            term,
            says: texts::sentences(group),
            why: why.trim_end().to_owned(),
            frame,
            decision: frame.and(focus).and_then(|focus| focus.turn.as_ref()?.event),
            logs,
        });
    }
    panels
}

/// Tells the new terms that no election of the next panel explains. `told` is a term whose votes have their own sentences.
fn term_changes(
    groups: &[Vec<Fact>],
    panels: &[Panel],
    (term, logs): (u64, &Logs),
    told: Option<Term>,
) -> String {
    let wins = |groups: &[Vec<Fact>]| {
        let kinds = groups.iter().flatten().map(|fact| fact.kind);
        Vec::from_iter(kinds.filter_map(|kind| {
            if let Kind::Win(term) = kind {
                Some(term.0)
            } else {
                None
            }
        }))
    };
    let (earlier, own) = (
        wins(&groups[..panels.len()]),
        wins(&groups[panels.len()..=panels.len()]),
    );
    let mut text = String::new();
    if let (Some(before), Some(won)) = (earlier.iter().max(), own.first())
        && before + 1 < *won
        && !wins(groups)
            .iter()
            .any(|other| (before + 1..*won).contains(other))
    {
        text += &texts::had_no_winner(before + 1, won - 1);
    }
    if panels.is_empty()
        && term > 1
        && wins(groups).is_empty()
        && logs.rows.iter().all(|row| row.cells.is_empty())
    {
        text += &texts::had_no_winner(1, term - 1);
    }
    let is_untold = |row: &&Row| {
        let before = panels
            .last()
            .and_then(|panel| panel.logs.rows.iter().find(|old| old.node == row.node));
        let is_new = row.term > before.map_or(term, |old| old.term);
        is_new && !row.is_stopped && !own.contains(&row.term) && told != Some(Term(row.term))
    };
    let mut moved = Vec::from_iter(logs.rows.iter().filter(is_untold));
    moved.sort_by_cached_key(|row| row.term);
    let latest_win = earlier.iter().chain(&own).max();
    for rows in moved.chunk_by(|a, b| a.term == b.term) {
        let (nodes, term) = (Vec::from_iter(rows.iter().map(|row| row.node)), rows[0].term);
        text += &texts::moved_on(&nodes, term, latest_win.is_some_and(|won| *won < term));
    }
    text
}
