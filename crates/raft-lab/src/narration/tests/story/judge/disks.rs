//! The clauses about slow and stalled disks, and when they are true.

use super::Kind::{Effect, Leader, Plain, Trouble};
use super::{Case, Claim};
use raft_sim::raft::RoleReason;
use raft_sim::{Action, Event, EventKind, Instant, NodeId, Observed, SubmissionState};

#[rustfmt::skip]
pub(super) const CLAIMS: &[Claim] = &[
    // Gestures.
    (Plain, "You slowed (N's disk|# disks)", |c| disks_are(c, |node| flush_micros(c, node) >= 50_000)),
    (Plain, "You repaired (N's disk|# disks)", |c| disks_are(c, |node| c.facts.0.disk_settings(node) == Some(c.facts.0.settings().disk))),
    (Plain, "You changed (N's disk|# disks)", |c| disks_are(c, |node| c.facts.0.disk_settings(node) != Some(c.facts.0.settings().disk))),
    (Plain, "You stalled (N's disk|# disks)|N's disk stalls|# disks stall|Nothing more is saved there", |c| disks_are(c, |node| c.facts.0.is_stalled(node))),
    (Plain, "You got (N's disk|# disks) working again|What was waiting is saved now", |c| disks_are(c, |node| !c.facts.0.is_stalled(node))),
    (Effect, "Saving takes SPAN|N's disk takes SPAN for each write", |c| disks_are(c, |node| flush_micros(c, node) / 1_000 == c.number(0))),
    (Effect, "# disks take SPAN for each write", |c| c.facts.nodes(|node| flush_micros(c, node) / 1_000 == c.number(1)).len() as u64 >= c.number(0)),

    // A leader's disk.
    (Effect, "N confirms a write only once its own disk has it", |c| {
        let status = c.facts.0.node(c.node(0)).unwrap().status;
        c.facts.leads(c.node(0)) && c.facts.0.entry(c.node(0), status.applied).is_none_or(|entry| entry.durable)
    }),
    (Effect, "N's slow disk makes each write take SPAN or more", |c| {
        let since = last_change(c, c.node(0));
        let mut later = c.facts.0.submissions().filter(|write| write.since > since);
        c.facts.leads(c.node(0)) && is_faulty(c, c.node(0)) && later.all(|write| match write.state {
            SubmissionState::Done { at, entry, .. } if entry.term.0 == c.facts.term(c.node(0)) => at.since(write.since).0 / 1_000 >= c.number(0),
            _ => true,
        })
    }),
    (Leader, "Heartbeats need no disk, so N (stays leader|still leads)", |c| c.facts.leads(c.node(0))),
    (Plain, "Here a leader steps down after SPAN of that", |c| c.subject(|node| {
        let since = c.facts.0.node(node).unwrap().status.writes_since;
        let overdue = c.facts.0.timing_of(node).heartbeat_interval.0 / 1_000 + c.number(0);
        c.facts.0.settings().limits.disk_stall.0 / 1_000 == c.number(0) && since.is_some_and(|since| c.facts.0.now().since(since).0 / 1_000 <= overdue)
    })),
    (Trouble, "Its disk has not finished a write in time", |c| c.subject(|node| {
        c.facts.events(node).any(|event| matches!(event, Event::RoleChanged { why: RoleReason::DiskStalled { .. }, .. }))
    })),

    // The disks of a majority.
    (Effect, "Writes wait for (N's disk|the disks of NS)", |c| {
        let is_needed = c.all(0, |node| c.facts.leads(node)) || quick_disks(c) < c.facts.majority();
        c.all(0, |node| is_faulty(c, node)) && is_needed && (c.facts.is_waiting() || c.facts.0.is_writing())
    }),
    (Plain, "A majority is # disks, and only # keeps? up", |c| c.words.numbers == [c.facts.majority(), quick_disks(c)]),
    (Effect, "N needs only a majority of the disks", |c| c.facts.leads(c.node(0)) && !c.subjects().contains(&c.node(0))),
    (Effect, "(N's disk costs|The disks of NS cost) the client nothing", |c| {
        c.all(0, |node| is_faulty(c, node)) && c.facts.0.leader().is_some_and(|leader| !is_faulty(c, leader)) && quick_disks(c) >= c.facts.majority()
    }),
    (Leader, "N commits as soon as the # quickest disks have a write", |c| c.facts.leads(c.node(0)) && c.number(0) == c.facts.majority()),
];

/// Returns `true` if this holds for the disk that the caption names first, or else for as many as it counts.
fn disks_are(c: &Case, holds: impl Fn(NodeId) -> bool) -> bool {
    if let Some(nodes) = c.words.nodes.first().or(c.title.nodes.first()) {
        return holds(nodes[0]);
    }
    let count = c.title.numbers.first().or(c.words.numbers.first());
    count.is_some_and(|count| c.facts.nodes(holds).len() as u64 >= *count)
}

fn flush_micros(c: &Case, node: NodeId) -> u64 {
    c.facts.0.disk_settings(node).unwrap().flush.0
}

fn is_faulty(c: &Case, node: NodeId) -> bool {
    c.facts.0.is_stalled(node) || flush_micros(c, node) >= 50_000
}

/// The number of sound disks among the voters that the leader reaches.
fn quick_disks(c: &Case) -> u64 {
    let reached = c
        .facts
        .leaders()
        .into_iter()
        .flat_map(|leader| c.facts.reach(leader));
    reached.filter(|node| !is_faulty(c, *node)).count() as u64
}

fn last_change(c: &Case, of: NodeId) -> Instant {
    let is_change =
        |what: &EventKind| matches!(what, EventKind::Acted(Action::SetDisk { node, .. }) if *node == of);
    let change = c.facts.records().find(|record| is_change(&record.what));
    change.map_or(Instant::ZERO, |record| record.at)
}
