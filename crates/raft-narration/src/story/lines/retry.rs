//! Story lines about a command that the client sends more than once.

mod texts;

use super::command::{Entry, texts::command};
use super::network::Network;
use super::{Line, LineContent, OPEN_LINES_MAX};
use raft_sim::kv::ClientRequest;
use raft_sim::{
    AskReason, Cluster, EventId, EventKind, Index, Instant, Micros, NodeId, PacketKind, Record, SortedMap,
    SubmissionId,
};
use texts::{answered, failed, has_answer, repeated, retried};

/// A retry that crosses the answer to an earlier attempt reaches its node within this time.
const RETRY_IN_FLIGHT: Micros = Micros::from_millis(100);

/// The commands that may still be retried, or committed again.
#[derive(Clone, Debug, Default)]
pub(super) struct Retries(SortedMap<SubmissionId, Attempts>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Retry {
    Ordinary,
    /// The client has turned to another side of a split.
    AcrossSplit,
}

#[derive(Clone, Debug)]
struct Attempts {
    /// The short form: "x+1".
    name: String,
    /// The node that the client last talked to.
    node: NodeId,
    /// The time of its latest request.
    asked_at: Instant,
    /// The first leader that accepted the command.
    first_leader: Option<NodeId>,
    /// Its uncommitted entries, each with the event that appended it.
    pending: Vec<(EventId, Entry)>,
    committed: Vec<Index>,
    told_retry: Option<Retry>,
    /// True if the retry is the last that the story has said about the command.
    is_in_doubt: bool,
    is_answered: bool,
}

impl Retries {
    /// Returns `true` if the record repeats a request that the story has already told.
    pub(super) fn is_retry(&self, record: &Record) -> bool {
        matches!(&record.what, EventKind::Asked { submission, .. } if self.0.contains_key(submission))
    }

    pub(super) fn name_of(&self, submission: SubmissionId) -> Option<&String> {
        Some(&self.0.get(&submission)?.name)
    }

    /// Returns the lines that a record adds.
    pub(super) fn take(&mut self, record: &Record, network: &Network, cluster: &Cluster) -> Vec<Line> {
        let settings = cluster.settings();
        let rules = &settings.host_rules;
        let deduplicates =
            settings.client.sessions && rules.commands_done_once && rules.client_keeps_its_number;
        let mut lines = Vec::new();
        self.begin(record);
        self.0.retain(|submission, attempts| {
            let content = attempts
                .track_exchange(*submission, record, network)
                .map(|content| (record.id, content));
            let mut repeats = attempts.commit(record, network, deduplicates);
            // Under other rules, a session may be forgotten, and the first commit may be overwritten.
            if network.deviates && (deduplicates || cluster.violations().any(|(event, _)| event < record.id))
            {
                repeats.clear();
            }
            lines.extend(content.into_iter().chain(repeats).map(|(id, content)| Line {
                id,
                event: record.id,
                at: record.at,
                content: LineContent::without_marks(content),
                is_request: true,
                has_causes: true,
                writes: None,
            }));
            let may_arrive =
                attempts.told_retry.is_some() && record.at.since(attempts.asked_at) < RETRY_IN_FLIGHT;
            !attempts.is_answered || !attempts.pending.is_empty() || may_arrive
        });
        lines
    }

    fn begin(&mut self, record: &Record) {
        let EventKind::Asked {
            submission,
            node,
            command: text,
            ..
        } = &record.what
        else {
            return;
        };
        let Ok(request @ ClientRequest::Command(_)) = ClientRequest::parse(text) else {
            return;
        };
        self.0.get_or_insert_with(*submission, || Attempts {
            name: command(Some(&request), text),
            node: *node,
            asked_at: record.at,
            first_leader: None,
            pending: Vec::new(),
            committed: Vec::new(),
            told_retry: None,
            is_in_doubt: false,
            is_answered: false,
        });
        if self.0.len() > OPEN_LINES_MAX {
            self.0.pop_first();
        }
    }
}

impl Attempts {
    /// Follows the requests and answers. The client never gives up, so only its first retry gets a line, and the first
    /// that crosses a split.
    fn track_exchange(
        &mut self,
        own_submission: SubmissionId,
        record: &Record,
        network: &Network,
    ) -> Option<LineContent> {
        match &record.what {
            EventKind::Asked {
                submission,
                node,
                why,
                ..
            } if *submission == own_submission => {
                self.asked_at = record.at;
                let before = std::mem::replace(&mut self.node, *node);
                let is_silent = *why == AskReason::NoAnswer;
                let across_to = Some(*node).filter(|node| !network.are_together(before, *node));
                let retry = Some(across_to.map_or(Retry::Ordinary, |_| Retry::AcrossSplit));
                let is_news = is_silent || self.first_leader.is_some() || across_to.is_some();
                if is_news && retry > self.told_retry {
                    self.told_retry = retry;
                    self.is_in_doubt = true;
                    return Some(retried(&self.name, before, is_silent, across_to));
                }
            }
            EventKind::Accepted { submission, entry } if *submission == own_submission => {
                let leader = record.node?;
                self.first_leader.get_or_insert(leader);
                self.pending.push((record.id, Entry::of(*entry, leader)));
            }
            EventKind::Delivered(packet) if packet.kind == PacketKind::Answer(own_submission) => {
                self.node = packet.name.from.node()?;
            }
            EventKind::Answered {
                submission, answer, ..
            } if *submission == own_submission => {
                self.is_answered = true;
                if let Some(content) = failed(&self.name, answer) {
                    return Some(content);
                }
                let Some(first) = self.first_leader.filter(|first| *first != self.node) else {
                    return self.is_in_doubt.then(|| has_answer(&self.name, self.node));
                };
                // The line about a repeated command already says who answers.
                return (self.told_retry.is_some() && self.committed.len() < 2)
                    .then(|| answered(&self.name, self.node, first));
            }
            EventKind::Superseded { submission, .. } | EventKind::Unknown { submission }
                if *submission == own_submission =>
            {
                self.is_answered = true;
            }
            _ => {}
        }
        None
    }

    /// Follows the entries. Returns a line for each commit after the first, with the event that identifies it.
    fn commit(
        &mut self,
        record: &Record,
        network: &Network,
        deduplicates: bool,
    ) -> Vec<(EventId, LineContent)> {
        let mut lines = Vec::new();
        let Some(node) = record.node else { return lines };
        self.pending.retain_mut(|(appended, entry)| {
            if !entry.is_committed_by(node, &record.what, network) {
                return !entry.replaced;
            }
            self.is_in_doubt = false;
            self.committed.push(entry.id.index);
            if self.committed.len() > 1 {
                lines.push((
                    *appended,
                    repeated(&self.name, &self.committed, entry, deduplicates),
                ));
            }
            false
        });
        lines
    }
}
