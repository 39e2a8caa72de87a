//! Story lines about the client that keeps writing. Its ordinary writes share one line; only an outage is news.

mod texts;

use super::command::texts::command;
use super::late_effect::cause_of_wait;
use super::network::Network;
use super::{Line, LineContent};
use crate::conditions::starts_writing;
use raft_sim::kv::ClientRequest;
use raft_sim::{Action, Cluster, Event, EventId, EventKind, Instant, Micros, NodeId, Record, SubmissionId};
use std::collections::BTreeSet;
use std::rc::Rc;

/// Routine writes that were confirmed with no news between them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Writes {
    pub count: u32,
    /// The short forms of the first and the last: "n=4".
    first: String,
    last: String,
    /// The voters that a fault kept from all of them.
    without: Vec<NodeId>,
}

/// Outages with no action between them.
#[derive(Clone, Copy, Debug, Default)]
struct Series {
    count: u32,
    total: Micros,
    ended_at: Instant,
    /// True if no line has told the end of the latest one.
    is_untold: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Traffic {
    /// The latest routine write, with its short form.
    write: Option<(SubmissionId, String)>,
    /// True if the client's latest request was a routine write.
    is_routine: bool,
    /// True once the latest routine write has its answer.
    is_answered: bool,
    is_stalled: bool,
    /// The time at which the writing began, if that was before the first leader.
    early_start: Option<Instant>,
    /// The line of the write that ends an outage. It waits for the line about the outage.
    confirmed: Option<Line>,
    series: Series,
    /// The line about the end of the last outage.
    resumed: Option<EventId>,
    /// Nodes that an action has told to take a snapshot.
    ordered_snapshots: BTreeSet<NodeId>,
}

impl Traffic {
    /// Notes the requests and snapshots that are routine. Returns `true` for these, which get no line.
    pub(super) fn absorb(&mut self, record: &Record, network: &Network, cluster: &Cluster) -> bool {
        match (&record.what, record.node) {
            (
                EventKind::Asked {
                    submission,
                    command: text,
                    ..
                },
                _,
            ) => {
                self.is_routine = cluster.is_routine(*submission);
                if self.is_routine {
                    let request = ClientRequest::parse(text).ok();
                    self.is_answered = false;
                    self.write = Some((*submission, command(request.as_ref(), text)));
                }
                self.is_routine
            }
            (EventKind::Acted(action), _) if starts_writing(action) && network.last_leader_term().0 == 0 => {
                self.early_start.get_or_insert(record.at);
                false
            }
            // Writes that wait for the first leader have not stopped.
            (EventKind::WritesStalled { since } | EventKind::WritesResumed { since }, _) => {
                self.early_start == Some(*since)
            }
            (EventKind::Acted(Action::TakeSnapshot { node }), _) => {
                self.ordered_snapshots.insert(*node);
                false
            }
            (EventKind::Node(Event::SnapshotTaken { .. }), Some(node)) => {
                !self.ordered_snapshots.remove(&node) && self.is_routine
            }
            // A leader keeps offering its snapshot to a follower that is away.
            (
                EventKind::Node(Event::SnapshotSent { peer: to, .. }) | EventKind::SnapshotGivenUp { to },
                Some(node),
            ) => self.is_routine && !network.can_talk(node, *to),
            _ => false,
        }
    }

    pub(super) fn name_of(&self, submission: SubmissionId) -> Option<&String> {
        let (latest, name) = self.write.as_ref()?;
        (*latest == submission).then_some(name)
    }

    /// Returns the news in a record. `newest` is the line in the caption, and `election_at` its time if it is
    /// about an election.
    pub(super) fn news(
        &mut self,
        record: &Record,
        newest: EventId,
        election_at: Option<Instant>,
        network: &Network,
        cluster: &Cluster,
    ) -> Option<Line> {
        // On a lossy network, many writes need a retry. Only the first of a series is news.
        let is_repetition = self.resumed == Some(newest);
        let content = match &record.what {
            EventKind::Acted(action) if starts_writing(action) => {
                self.is_stalled = false;
                texts::starts()
            }
            EventKind::Acted(Action::StopWriting) => texts::stops(),
            EventKind::Acted(Action::FinishWriting) => texts::leaves_writing(),
            // The wait belongs to the conditions that the user has just left.
            EventKind::WritesStalled { since } | EventKind::WritesResumed { since }
                if network.latest_action.has_sped_up && network.has_only_slowed(*since) =>
            {
                self.is_stalled = false;
                return None;
            }
            EventKind::WritesStalled { since } => {
                self.is_stalled = true;
                if network.unrest.since >= self.series.ended_at && !self.series.is_untold {
                    self.series = Series::default();
                }
                // The client notices late. By then the caption may be about the election that ends the outage.
                if is_repetition || election_at >= Some(*since) {
                    return None;
                }
                let (write, name) = self.write.as_ref()?;
                // Or the write is committed, and only its answer is late. A write that is not routine has its own line.
                if network.logs.has_committed(*write) || self.is_answered {
                    return None;
                }
                texts::stalled(
                    name,
                    cause_of_wait(*since, network),
                    network.has_only_slowed(*since),
                )
            }
            EventKind::WritesResumed { since } if network.has_only_slowed(*since) => {
                self.is_stalled = false;
                self.series = Series::default();
                if is_repetition || !network.has_settled_leader() {
                    return None;
                }
                self.resumed = Some(record.id);
                texts::slowed(record.at.since(*since))
            }
            EventKind::WritesResumed { since } => {
                self.is_stalled = false;
                self.series = Series {
                    count: self.series.count.saturating_add(1),
                    total: Micros(self.series.total.0 + record.at.since(*since).0),
                    ended_at: record.at,
                    is_untold: true,
                };
                self.end_of_series(record, network, cluster)?
            }
            EventKind::Answered { .. } if self.series.is_untold && !self.is_stalled => {
                self.end_of_series(record, network, cluster)?
            }
            _ => return None,
        };
        Some(line_of(record, content))
    }

    /// An answer can arrive when its leader is already gone, or about to be replaced. Then a later one tells the outage.
    fn end_of_series(
        &mut self,
        record: &Record,
        network: &Network,
        cluster: &Cluster,
    ) -> Option<LineContent> {
        if !network.has_settled_leader() {
            return None;
        }
        self.series.is_untold = false;
        self.resumed = Some(record.id);
        let is_safe = cluster.violations().all(|(event, _)| event > record.id);
        Some(texts::resumed(self.series, is_safe))
    }

    /// Returns a line for a routine write that is confirmed.
    pub(super) fn confirmation(&mut self, record: &Record, network: &Network) -> Option<Line> {
        if let EventKind::Answered {
            submission, entry, ..
        } = &record.what
            && let Some(name) = self.name_of(*submission)
        {
            let leader = network.leader_in(entry.term);
            let is_away = |node| leader.is_some_and(|leader| !network.can_talk(leader, node));
            let mut without = network.voters();
            without.retain(|node| is_away(*node) && !network.logs.has(*node, *entry));
            let writes = Writes {
                count: 1,
                first: name.clone(),
                last: name.clone(),
                without,
            };
            let content = texts::confirmed(&writes, Some(entry.term));
            self.is_answered = true;
            self.confirmed = Some(Line {
                is_request: true,
                writes: Some(writes),
                ..line_of(record, content)
            });
        }
        let line = self.confirmed.take_if(|_| !self.is_stalled)?;
        Some(Line {
            event: record.id,
            ..line
        })
    }
}

fn line_of(record: &Record, content: LineContent) -> Line {
    Line {
        id: record.id,
        event: record.id,
        at: record.at,
        content: content.without_marks(),
        is_request: false,
        has_causes: !record.causes.as_slice().is_empty(),
        writes: None,
    }
}

/// Joins two lines, if both are about routine writes.
pub(super) fn join(older: &Line, newer: &Line) -> Option<Line> {
    let (before, mut writes) = (older.writes.as_ref()?, newer.writes.clone()?);
    writes.count = writes.count.saturating_add(before.count);
    writes.first.clone_from(&before.first);
    writes.without.retain(|node| before.without.contains(node));
    Some(Line {
        id: older.id,
        content: texts::confirmed(&writes, newer.content.term).without_marks(),
        writes: Some(writes),
        ..*newer
    })
}

/// Joins lines of routine writes that became neighbours when the line between them moved up. Newest line first.
pub(super) fn join_neighbours(lines: &mut Vec<Rc<Line>>) {
    lines.dedup_by(|older, newer| {
        let Some(joined) = join(older, newer) else {
            return false;
        };
        *newer = Rc::new(joined);
        true
    });
}
